//! The uses of all storage in one unit, by statements and by directives.

use std::sync::OnceLock;

use camfort_interpreter::program::directives::plan::{DataAction, KernelAccess};
use camfort_interpreter::program::directives::{Treatment, concerns_device, is_kernel};
use camfort_interpreter::program::{Entity, EntityKey, Program, ProgramUnit, UnitKey};
use camfort_project::program::calls::{CallResolution, CallSite, DesignatedCalls};
use camfort_semantics::flow::names_in_text;
use camfort_semantics::identity::UnitPath;
use camfort_semantics::procedures::{namelist_symbols, transferred_namelist};
use camfort_semantics::values::accesses::inquired_expressions;
use camfort_source::Span;
use camfort_syntax::directives::{DirectiveApi, DirectiveId};
use camfort_syntax::forms::as_reference;
use camfort_syntax::intrinsics::{LibraryProcedure, library_procedure};
use camfort_syntax::visit::{Access, walk_references, walk_subexpressions};
use camfort_syntax::{ConstructKind, Intent, Reference, StatementId, StatementKind, statement_ids};
use rustc_hash::FxHashMap;

use crate::fault::{Doubt, Place};
use crate::path::{Designator, Extent, Path, Scope};

/// A statement or a directive.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs, reason = "the names say it all")]
pub enum Position {
    Statement(StatementId),
    Directive(DirectiveId),
}

#[derive(Default)]
pub(crate) struct Outline {
    /// The uses of each variable and its components, in the order of the statements and then of the directives.
    pub(crate) uses: FxHashMap<EntityKey, Vec<Use>>,
    pub(crate) aims: Vec<Aim>,
    pub(crate) calls: Vec<Call>,
    /// The variables in the IF clauses of directives.
    pub(crate) switches: Vec<Path>,
}

pub(crate) struct Use {
    pub(crate) place: Place,
    pub(crate) designator: Designator,
    pub(crate) kind: UseKind,
}

#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum UseKind {
    Read,
    /// A kernel gets the value from the host.
    ReadByValue,
    Write,
    Allocate {
        has_source: bool,
    },
    Deallocate,
    /// An actual argument, by the indices of its call and of the argument.
    Argument(usize, usize),
    Item(DataAction),
    /// Something that the analysis does not follow.
    Escape(Doubt),
}

/// A pointer assignment. NULLIFY has no target.
pub(crate) struct Aim {
    pub(crate) place: Place,
    pub(crate) pointer: Path,
    pub(crate) target: Option<Designator>,
}

pub(crate) struct Call {
    pub(crate) place: Place,
    pub(crate) name: String,
    /// The procedures that it may invoke. `None` stands for one that is not known.
    pub(crate) callees: Vec<Option<UnitPath>>,
    pub(crate) arguments: Vec<Actual>,
    /// Whether the callee is an intrinsic procedure or belongs to a known library, and so moves no data.
    pub(crate) is_library: bool,
    /// The position among the calls of its statement.
    number: usize,
    bindings: OnceLock<Vec<Option<Binding>>>,
}

pub(crate) struct Actual {
    /// It is `None` for an expression.
    pub(crate) designator: Option<Designator>,
    /// The intent of the dummy argument, as far as an interface or a library shows it.
    pub(crate) intent: Option<Intent>,
}

/// A callee with a body, and its dummy argument for each actual argument.
pub(crate) struct Binding {
    pub(crate) callee: UnitKey,
    /// Whether another file has a procedure with the same path, which the build for the device may take.
    pub(crate) has_namesake: bool,
    pub(crate) dummies: Vec<Option<Dummy>>,
}

#[derive(Clone, Copy)]
pub(crate) struct Dummy {
    pub(crate) key: EntityKey,
    /// Whether it gets a copy of its actual argument.
    pub(crate) is_copy: bool,
    /// Whether it has a constant size, and its actual argument may have more elements.
    pub(crate) is_part: bool,
}

impl Outline {
    pub(crate) fn new<'p>(
        program: &'p Program<'p>,
        unit: ProgramUnit<'p>,
        standard: DirectiveApi,
        is_in_focus: bool,
    ) -> Outline {
        let mut builder =
            Builder { program, unit, is_in_focus, outline: Outline::default(), kernels: FxHashMap::default() };
        let code = unit.file.parallel_code();
        let directives = Vec::from_iter(unit.directives().filter(|(_, one)| one.api == standard && !one.is_end));
        for &(id, _) in directives.iter().filter(|(_, directive)| is_kernel(directive)) {
            let statements = code.region(id).into_iter().flat_map(|region| statement_ids(&region.statements));
            builder.kernels.extend(statements.map(|statement| (statement, id)));
        }

        // The bounds in a declaration are evaluated too.
        let is_evaluated = |&id: &StatementId| {
            let is_declaration = matches!(unit.file.tree.statements[id].kind, StatementKind::TypeDeclaration(_));
            unit.file.is_executable(id)
                || is_declaration
                    && !unit.is_module()
                    && unit.file.tree.constructs_around(id).all(|one| one.kind != ConstructKind::DerivedType)
        };
        let statements = Vec::from_iter(unit.statements().iter().copied().filter(is_evaluated));
        let calls = designated_calls(unit, statements.iter().copied());
        statements.iter().for_each(|&id| builder.add_statement(id, &calls));
        directives.into_iter().filter(|(_, one)| concerns_device(one)).for_each(|(id, _)| builder.add_directive(id));
        builder.outline
    }

    /// Returns the uses of a path and of the objects that contain it.
    pub(crate) fn uses_of<'o>(&'o self, path: &'o Path) -> impl Iterator<Item = &'o Use> {
        self.uses.get(&path.root).into_iter().flatten().filter(|used| path.after(&used.designator.path).is_some())
    }

    /// Returns the places that may change a path.
    pub(crate) fn changes_of<'o>(&'o self, path: &'o Path) -> impl Iterator<Item = Place> {
        let changes = |used: &&Use| match used.kind {
            UseKind::Argument(call, position) => self.calls[call].arguments[position].intent != Some(Intent::In),
            kind => matches!(kind, UseKind::Write | UseKind::Escape(_)),
        };
        self.uses_of(path).filter(changes).map(|used| used.place)
    }

    /// Returns whether a use or a pointer assignment concerns a path.
    pub(crate) fn mentions(&self, path: &Path) -> bool {
        let mut aimed = self.aims.iter().flat_map(|aim| aim.target.iter().map(|one| &one.path).chain([&aim.pointer]));
        self.uses_of(path).next().is_some() || aimed.any(|object| path.after(object).is_some())
    }
}

fn designated_calls(unit: ProgramUnit<'_>, statements: impl Iterator<Item = StatementId>) -> DesignatedCalls<'_> {
    DesignatedCalls::of_statements(unit.file.procedures(), statements)
}

impl Call {
    /// Returns a binding for each callee, or `None` for one without a body. This reads the files of the callees.
    pub(crate) fn bindings<'c, 'p>(&'c self, program: &'p Program<'p>) -> &'c [Option<Binding>] {
        self.bindings.get_or_init(|| {
            let (Some(unit), Position::Statement(id)) = (program.unit(self.place.unit), self.place.position) else {
                return vec![None];
            };
            let calls = designated_calls(unit, [id].into_iter());
            let site = calls.designations(id).nth(self.number).map(|(site, _)| site);
            let bind =
                |path: &Option<UnitPath>| self.bind(program, site?, program.callee_at(unit.file, path.as_ref()?)?);
            self.callees.iter().map(bind).collect()
        })
    }

    fn bind<'p>(&self, program: &'p Program<'p>, site: &CallSite<'_>, callee: ProgramUnit<'_>) -> Option<Binding> {
        let dummies = program.signature(callee).dummies();
        let positions = site.associate(dummies.iter().map(|dummy| dummy.map_or("*", Entity::name)));
        let bind = |(position, actual): (Option<usize>, &Actual)| {
            let dummy = callee.declared((*dummies.get(position?)?)?.name())?;
            let is_packed = |designator: &Designator| designator.has_gaps && dummy.is_sequence();
            let variable = actual.designator.as_ref().filter(|actual| actual.path.components.is_empty());
            let actual_size = variable.and_then(|actual| actual.path.root(program)?.symbol().byte_size());
            Some(Dummy {
                is_part: dummy.is_sequence()
                    && dummy.symbol().byte_size().is_some_and(|size| Some(size) != actual_size),
                key: dummy.key(),
                is_copy: dummy.symbol().is_value || actual.designator.as_ref().is_none_or(is_packed),
            })
        };
        Some(Binding {
            callee: callee.key(),
            has_namesake: program.has_namesake(callee),
            dummies: positions.into_iter().zip(&self.arguments).map(bind).collect(),
        })
    }
}

struct Builder<'p> {
    program: &'p Program<'p>,
    unit: ProgramUnit<'p>,
    is_in_focus: bool,
    outline: Outline,
    /// The kernel around each statement that has one.
    kernels: FxHashMap<StatementId, DirectiveId>,
}

impl<'p> Builder<'p> {
    fn scope(&self, statement: StatementId) -> Scope<'p> {
        Scope { program: self.program, file: self.unit.file, statement, names: &self.unit.file.tree.names }
    }

    fn place(&self, position: Position, span: Span) -> Place {
        Place { unit: self.unit.key(), position, span, is_in_focus: self.is_in_focus }
    }

    fn add(&mut self, place: Place, designator: Designator, kind: UseKind) {
        self.outline.uses.entry(designator.path.root).or_default().push(Use { place, designator, kind });
    }

    /// Adds a use of a variable that no reference shows.
    fn add_entity(&mut self, place: Place, entity: Entity<'p>, kind: UseKind) {
        if let Some(path) = Path::new(self.program, entity, [].into_iter()) {
            let extent = Extent::Part;
            self.add(place, Designator { path, extent, object_extent: extent, has_gaps: false }, kind);
        }
    }

    fn add_statement(&mut self, id: StatementId, calls: &DesignatedCalls<'p>) {
        let file = self.unit.file;
        let statement = &file.tree.statements[id];
        // The spans of the references that are not plain reads or writes.
        let mut special = Vec::new();
        for (number, (site, callees)) in calls.designations(id).enumerate() {
            special.extend(site.arguments.iter().filter_map(|argument| Some(argument.reference()?.span())));
            self.add_call(site, number, callees);
        }
        self.add_unnamed_uses(id);
        let inquired = inquired_expressions(statement.kind.executed_statement(), &file.tree.names);
        special.extend(inquired.filter_map(as_reference).map(Reference::span));
        let has_source = matches!(statement.kind.executed_statement(), StatementKind::Allocate { options, .. }
            if options.iter().any(|(keyword, _)| file.text(keyword.name) == "source"));
        if let StatementKind::PointerAssignment { target: pointer, value: target } = statement.kind.executed_statement()
        {
            special.extend(as_reference(target).map(Reference::span));
            self.add_aim(id, pointer, as_reference(target));
        }

        walk_references(&file.tree.names, &statement.kind, &mut |reference, access| {
            let context = file.context(id);
            if let Some((intrinsic, arguments)) = context.intrinsic(reference) {
                let dummies = || intrinsic.arguments.iter().map(|dummy| dummy.name);
                for (position, argument) in arguments.items.iter().enumerate() {
                    let is_inspected =
                        intrinsic.only_inspects(argument.dummy_index(position, dummies(), &file.tree.names));
                    special.extend(argument.reference().filter(|_| is_inspected).map(Reference::span));
                }
            }
            let kind = match access {
                _ if special.contains(&reference.span()) => return,
                Access::Nullified => return self.add_aim(id, reference, None),
                Access::Allocated => UseKind::Allocate { has_source },
                Access::Deallocated => UseKind::Deallocate,
                Access::Assigned | Access::Input | Access::Specifier => UseKind::Write,
                Access::Read | Access::Output | Access::Argument => UseKind::Read,
                _ => return,
            };
            self.add_reference(id, reference, kind);
        });
    }

    /// Adds the uses in a namelist group, and in a statement that was not parsed.
    fn add_unnamed_uses(&mut self, id: StatementId) {
        let file = self.unit.file;
        let statement = &file.tree.statements[id];
        let place = self.place(Position::Statement(id), statement.span);
        let kind = statement.kind.executed_statement();
        if let StatementKind::Unparsed(_) | StatementKind::MacroStatement(_) = kind {
            let scope = self.scope(id);
            for entity in names_in_text(&file.tree, statement).filter_map(|name| scope.entity(name)) {
                self.add_entity(place, entity, UseKind::Escape(Doubt::NotModelled));
            }
        } else if let StatementKind::InputOutput(transfer) = kind
            && let Some(group) = transferred_namelist(&file.tree, &file.names, id, transfer)
        {
            let kind = if transfer.operation.is_input() { UseKind::Write } else { UseKind::Read };
            for member in namelist_symbols(&file.tree, &file.names, id, group) {
                self.add_entity(place, Entity { file, id: member }, kind);
            }
        }
    }

    fn add_reference(&mut self, id: StatementId, reference: &Reference, mut kind: UseKind) {
        let (file, scope) = (self.unit.file, self.scope(id));
        let Some(mut designator) = scope.designator(reference) else { return };
        if let Some((&kernel, entity)) = self.kernels.get(&id).zip(file.entity_at(id, reference)) {
            match self.program.kernel_access(kernel, entity) {
                KernelAccess::Shared => {}
                KernelAccess::ByValue if kind != UseKind::Write => kind = UseKind::ReadByValue,
                KernelAccess::ByValue | KernelAccess::Private => return,
            }
        }
        let is_masked = matches!(file.tree.statements[id].kind.executed_statement(), StatementKind::Where { .. })
            || file.tree.constructs_around(id).any(|construct| construct.kind == ConstructKind::Where);
        if is_masked {
            designator.extent = designator.extent.max(Extent::Swept);
        }
        self.add(self.place(Position::Statement(id), reference.span()), designator, kind);
    }

    fn add_aim(&mut self, id: StatementId, pointer: &Reference, target: Option<&Reference>) {
        let scope = self.scope(id);
        let place = self.place(Position::Statement(id), pointer.span());
        let designated = target.and_then(|target| scope.designator(target));
        let Some(pointer) = scope.designator(pointer) else { return };
        let is_null = |target: &Reference| self.unit.file.text(target.parts[0].name.name) == "null";
        if designated.is_none() && target.is_some_and(|target| !is_null(target)) {
            self.add(place, pointer, UseKind::Escape(Doubt::Alias));
        } else {
            self.outline.aims.push(Aim { place, pointer: pointer.path, target: designated });
        }
    }

    fn add_call(&mut self, site: &CallSite<'p>, number: usize, mut callees: Vec<Option<UnitPath>>) {
        let (id, call) = (site.statement, self.outline.calls.len());
        let library = library_procedure(site.name);
        let positions = site.positions();
        let mut arguments = Vec::new();
        for (index, argument) in site.arguments.iter().enumerate() {
            let declared = site.interface.and_then(|interface| interface.dummies.get(positions[index]?));
            let intent = match library {
                Some(LibraryProcedure::ChangesOnly(outputs)) if !site.has_keywords() && !outputs.contains(&index) => {
                    Some(Intent::In)
                }
                _ => declared.and_then(|dummy| dummy.attributes.intent),
            };
            let designator = argument.reference().and_then(|reference| self.scope(id).designator(reference));
            arguments.push(Actual { designator, intent });

            let kind = match site.name {
                "c_f_pointer" | "move_alloc" => UseKind::Escape(Doubt::Alias),
                name if name.starts_with("acc_") || name.starts_with("omp_target") => {
                    UseKind::Escape(Doubt::NotModelled)
                }
                _ => UseKind::Argument(call, index),
            };
            argument.reference().into_iter().for_each(|reference| self.add_reference(id, reference, kind));
        }

        if callees.is_empty() {
            callees.push(None);
        }
        self.outline.calls.push(Call {
            place: self.place(Position::Statement(id), site.span),
            name: site.name.to_owned(),
            callees,
            arguments,
            is_library: library.is_some() || site.resolution == CallResolution::Intrinsic,
            number,
            bindings: OnceLock::new(),
        });
    }

    fn add_directive(&mut self, id: DirectiveId) {
        let (file, code) = (self.unit.file, self.unit.file.parallel_code());
        let directive = &code.directives.all[id];
        let statement = directive.next_statement.min(self.unit.end());
        let scope = Scope { names: &code.directives.names, ..self.scope(statement) };
        let is_modelled = !matches!(code.treatment(id), Treatment::NotModelled(_));
        if let Some(condition) = &file.plan(id).condition {
            walk_subexpressions(&condition.expression, &mut |operand| {
                let designator = as_reference(operand).and_then(|reference| scope.designator(reference));
                self.outline.switches.extend(designator.map(|designator| designator.path));
            });
        }
        // A kernel that only implies a copy of an absent variable acts on it as the host would.
        let items = file.plan(id).data.iter();
        for item in items.filter(|item| !is_modelled || !item.is_implied || item.action == DataAction::Require) {
            let Some(mut designator) = scope.designator(&item.reference) else { continue };
            if item.is_implied {
                designator.extent = Extent::Whole;
            }
            let kind = if is_modelled { UseKind::Item(item.action) } else { UseKind::Escape(Doubt::NotModelled) };
            self.add(self.place(Position::Directive(id), item.reference.span()), designator, kind);
        }
    }
}
