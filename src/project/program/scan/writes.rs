//! The variables that the statements of a file may change, and the procedures that they refer to.

use std::borrow::Cow;

use camfort_semantics::names::{BaseType, PartClass, Resolved, Symbol, SymbolKind};
use camfort_syntax::forms::as_name;
use camfort_syntax::visit::{Access, walk_expressions, walk_references};
use camfort_syntax::{
    Expression, ExpressionKind, Identifier, Intent, NamedGroup, Reference, StatementId, StatementKind, Tree, UnitKind,
    construct_part, declarative, intrinsics, jump,
};

use super::callee::{CalleeForm, CalleeId, CalleeKind, CalleeName, CalleeTable, PassedArgument};
use super::declarations::{data_values, is_null};
use crate::program::calls::{CallForm, CallSite, DesignatedCalls};

/// A designator that a statement may change.
pub(crate) struct VariableWrite<'t> {
    pub statement: StatementId,
    pub reference: Cow<'t, Reference>,
    pub kind: WriteKind<'t>,
}

/// How a statement changes a designator.
pub(crate) enum WriteKind<'t> {
    Assigned(&'t Expression),
    /// ALLOCATE, with the expression of SOURCE= or MOLD=.
    Allocated(Option<&'t Expression>),
    /// DEALLOCATE, NULLIFY or `=> null()`.
    Released,
    /// The array gets new bounds from a pointer assignment or from MOVE_ALLOC.
    Reshaped,
    /// The designator is an actual argument. The flag is false if the interface shows that the callee cannot change its
    /// bounds.
    Passed(PassedArgument, bool),
    /// The designator gets an unknown value, for example by READ.
    Defined,
    /// The designator's value may change at any time, for example through a pointer.
    Aliased,
}

/// A reference that may call a procedure.
pub(crate) struct ProcedureMention<'t> {
    pub statement: StatementId,
    pub reference: &'t Reference,
    pub callee: CalleeId,
    /// Whether the procedure is called, rather than passed as an actual argument or used as a pointer target.
    pub is_called: bool,
    /// Whether the procedure may change the object through which it is called, as `a` in `call a%f()`.
    pub may_change_object: bool,
}

/// The writes and the procedure references of a tree, in the order of its statements.
pub(super) struct FileWrites<'s, 't> {
    tree: &'t Tree,
    /// The call sites of the file; `None` for the text of inactive branches, whose names cannot be resolved.
    calls: Option<&'s DesignatedCalls<'t>>,
    callees: &'s mut CalleeTable,
    pub(super) writes: Vec<VariableWrite<'t>>,
    pub(super) mentions: Vec<ProcedureMention<'t>>,
}

impl<'s, 't> FileWrites<'s, 't> {
    /// Scans some statements of a tree. `is_hidden` tests whether a name occurs in text that is not part of the tree.
    pub(super) fn new(
        tree: &'t Tree,
        statements: impl Iterator<Item = StatementId>,
        calls: Option<&'s DesignatedCalls<'t>>,
        callees: &'s mut CalleeTable,
        is_hidden: &dyn Fn(&str) -> bool,
    ) -> Self {
        let mut collector = FileWrites { tree, calls, callees, writes: Vec::new(), mentions: Vec::new() };
        for id in statements {
            let statement = &tree.statements[id];
            let kind = statement.kind.executed_statement();
            walk_references(&tree.names, &statement.kind, &mut |reference, access| {
                collector.record_reference(id, kind, reference, access);
            });
            match kind {
                StatementKind::PointerAssignment { value, .. } => {
                    collector.record_expression_write(id, value, WriteKind::Aliased)
                }
                StatementKind::Assign(_, variable) => collector.record_name_write(id, *variable, WriteKind::Defined),
                StatementKind::InputOutput(_) => walk_expressions(&tree.names, kind, &mut |expression| {
                    if let ExpressionKind::ImpliedDo(implied_do) = &expression.kind {
                        collector.record_name_write(id, implied_do.variable, WriteKind::Defined);
                    }
                }),
                declarative!() => collector.record_declaration(id, kind, is_hidden),
                // These change only the references that have been visited.
                StatementKind::Assignment { .. }
                | StatementKind::Call { .. }
                | StatementKind::Allocate { .. }
                | StatementKind::Deallocate { .. }
                | StatementKind::Nullify(_)
                | StatementKind::Continue
                | StatementKind::Return(_)
                | StatementKind::Stop { .. }
                | StatementKind::Pause(_)
                | StatementKind::ImageControl { .. }
                | StatementKind::If { .. }
                | StatementKind::Where { .. }
                | StatementKind::Forall { .. }
                | StatementKind::Do { .. }
                | StatementKind::CrayPointer(_)
                | StatementKind::MacroStatement(_)
                | StatementKind::Unparsed(_)
                | jump!()
                | construct_part!() => {}
            }
        }
        collector
    }

    /// Records the variables that may change because they appear in a NAMELIST or DATA statement.
    fn record_declaration(&mut self, id: StatementId, kind: &'t StatementKind, is_hidden: &dyn Fn(&str) -> bool) {
        if let StatementKind::Namelist(groups) = kind {
            groups.iter().for_each(|group| self.record_namelist(id, group, is_hidden));
        } else if let StatementKind::Data(sets) = kind {
            let untracked_objects = sets.iter().filter(|set| data_values(set).is_empty()).flat_map(|set| &set.objects);
            untracked_objects.for_each(|object| self.record_expression_write(id, object, WriteKind::Aliased));
        }
    }

    fn resolved(&self) -> Option<&'t Resolved> {
        self.calls.map(|calls| calls.procedures.resolved)
    }

    fn is_character(&self, id: StatementId, reference: &Reference) -> bool {
        let type_ = self.resolved().and_then(|resolved| resolved.type_of(self.tree, id, reference));
        type_.is_some_and(|type_| type_.base == BaseType::Character)
    }

    fn record_name_write(&mut self, statement: StatementId, name: Identifier, kind: WriteKind<'t>) {
        self.writes.push(VariableWrite { statement, reference: Cow::Owned(Reference::from_name(name)), kind });
    }

    fn record_expression_write(&mut self, statement: StatementId, expression: &'t Expression, kind: WriteKind<'t>) {
        if let ExpressionKind::Reference(reference) = &expression.kind {
            self.writes.push(VariableWrite { statement, reference: Cow::Borrowed(reference), kind });
        }
    }

    fn record_reference(
        &mut self,
        id: StatementId,
        statement: &'t StatementKind,
        reference: &'t Reference,
        access: Access,
    ) {
        let kind = match (access, statement) {
            (Access::Assigned, StatementKind::Assignment { value, .. }) => WriteKind::Assigned(value),
            (Access::PointerAssigned, StatementKind::PointerAssignment { value, .. }) if is_null(self.tree, value) => {
                WriteKind::Released
            }
            (Access::Allocated, StatementKind::Allocate { options, .. }) => {
                let is_model = |keyword: Identifier| matches!(self.tree.names.text(keyword.name), "source" | "mold");
                WriteKind::Allocated(options.iter().find(|(keyword, _)| is_model(*keyword)).map(|(_, model)| model))
            }
            (Access::PointerAssigned | Access::Allocated, _) => WriteKind::Reshaped,
            (Access::Nullified | Access::Deallocated, _) => WriteKind::Released,
            (Access::Assigned | Access::Input | Access::DoVariable | Access::Specifier | Access::Synchronized, _) => {
                WriteKind::Defined
            }
            (Access::OutputUnit, _) if self.is_character(id, reference) => WriteKind::Defined,
            (Access::Equivalenced, _) => WriteKind::Aliased,
            // With resolved names, a write to the associate name counts as a write to the selector.
            (Access::Selector, _) if self.resolved().is_none() => WriteKind::Aliased,
            (Access::Called, _) => return self.record_call(id, reference, true),
            (Access::Read | Access::Output | Access::Argument | Access::Selector | Access::OutputUnit, _) => {
                return self.record_call(id, reference, false);
            }
            (
                Access::Index | Access::Initialized | Access::Listed | Access::Bound | Access::Declared | Access::Named,
                _,
            ) => {
                return;
            }
        };
        self.writes.push(VariableWrite { statement: id, reference: Cow::Borrowed(reference), kind });
    }

    /// Records a reference if it may refer to a procedure, and the arguments that the procedure may change.
    fn record_call(&mut self, id: StatementId, reference: &'t Reference, is_call: bool) {
        let Some(last) = reference.parts.last() else { return };
        let resolved = if reference.parts.len() == 1 { self.resolved() } else { None };
        let symbol = resolved.and_then(|resolved| Some(resolved.symbol(resolved.symbol_at(id, last.name.name)?)));
        let name = self.tree.names.text(last.name.name);
        if !is_call && last.lists.is_empty() {
            if reference.parts.len() == 1 && symbol.is_none_or(may_be_procedure) {
                let callee = self.callees.intern(CalleeName::unresolved(name));
                let (is_called, may_change_object) = (false, false);
                self.mentions.push(ProcedureMention { statement: id, reference, callee, is_called, may_change_object });
            }
            return;
        }
        let class = self.resolved().and_then(|resolved| resolved.classify(self.tree, id, reference).last().copied());
        let form = match class {
            Some(PartClass::Intrinsic) => return self.record_intrinsic(id, reference, is_call),
            Some(PartClass::Function | PartClass::StructureConstructor | PartClass::Unknown) => {
                direct_form(reference, symbol)
            }
            _ if is_call => direct_form(reference, symbol),
            Some(_) => return,
            None => CalleeForm::ArrayOrFunction,
        };
        let (site, resolved) = self.calls.and_then(|calls| calls.callees(id, reference)).unzip();
        let kind = match site {
            Some(site) if site.is_confined_to_c() => CalleeKind::Confined,
            Some(site) if site.form != CallForm::Undeclared => CalleeKind::Procedure,
            None if is_call => CalleeKind::Procedure,
            Some(_) | None => CalleeKind::Data,
        };
        let callee = CalleeName { name: name.to_owned(), form, resolved: resolved.unwrap_or_default(), kind };
        let callee = self.callees.intern(callee);
        let may_change_object = site.is_some_and(CallSite::may_change_object);
        self.mentions.push(ProcedureMention { statement: id, reference, callee, is_called: true, may_change_object });

        self.record_arguments(id, reference, callee, symbol);
    }

    fn record_arguments(&mut self, id: StatementId, call: &'t Reference, callee: CalleeId, symbol: Option<&'t Symbol>) {
        let names = &self.tree.names;
        let form = self.callees.names[callee.index()].form;
        if symbol.is_some_and(|symbol| matches!(symbol.kind, SymbolKind::DerivedType)) {
            return;
        }
        let interface = symbol.and_then(|symbol| symbol.kind.interface());
        // Only an explicit interface can have ALLOCATABLE or POINTER dummy arguments (Fortran 2023, 15.4.2.2).
        let is_implicit = symbol.is_some_and(|symbol| {
            let is_external = !matches!(symbol.kind, SymbolKind::Generic { .. } | SymbolKind::Unknown);
            is_external && form == CalleeForm::Direct && !symbol.use_associated && !symbol.is_doubtful
        });
        let argument_count = call.arguments().count();
        for (position, argument) in call.arguments().enumerate() {
            let Some(actual) = argument.expression().map(strip_by_reference) else { continue };
            let dummy = interface.and_then(|interface| interface.dummy_for(argument, position, names));
            let attributes = dummy.map(|dummy| dummy.attributes);
            let is_input = attributes.is_some_and(|attributes| {
                attributes.value || attributes.intent == Some(Intent::In) && !attributes.pointer
            });
            if is_input || !matches!(actual.kind, ExpressionKind::Reference(_)) {
                continue;
            }
            let keyword = argument.keyword.map(|keyword| names.text(keyword.name).to_owned());
            let passed_argument = PassedArgument { callee, position, keyword, argument_count };
            let may_reshape = attributes.map_or(!is_implicit, |dummy| dummy.allocatable || dummy.pointer);
            self.record_expression_write(id, actual, WriteKind::Passed(passed_argument, may_reshape));
        }
    }

    fn record_intrinsic(&mut self, id: StatementId, reference: &'t Reference, is_call: bool) {
        let names = &self.tree.names;
        let name = reference.parts.first().map_or("", |part| names.text(part.name.name));
        let row = if is_call { intrinsics::subroutine(name) } else { None }.or_else(|| intrinsics::procedure(name));
        for (position, argument) in reference.arguments().enumerate() {
            let dummy = row.and_then(|row| {
                let dummy_names = row.arguments.iter().map(|dummy| dummy.name);
                row.arguments.get(argument.dummy_index(position, dummy_names, names)?)
            });
            let kind = match name {
                "loc" | "c_loc" => WriteKind::Aliased,
                "move_alloc" | "c_f_pointer" => WriteKind::Reshaped,
                _ if dummy.map_or(is_call, |dummy| dummy.intent != Intent::In) => WriteKind::Defined,
                _ => continue,
            };
            if let Some(actual) = argument.expression() {
                self.record_expression_write(id, actual, kind);
            }
        }
    }

    /// Records the members of a namelist group as defined by each READ of the group. If the group can be read outside
    /// its own unit and the internal procedures of that, the members may change at any time.
    fn record_namelist(&mut self, id: StatementId, group: &'t NamedGroup, is_hidden: &dyn Fn(&str) -> bool) {
        let Some(reads) = self.reads_of_group(id, group, is_hidden) else {
            group.entities.iter().for_each(|member| self.record_name_write(id, member.name, WriteKind::Aliased));
            return;
        };
        for read in reads {
            group.entities.iter().for_each(|member| self.record_name_write(read, member.name, WriteKind::Defined));
        }
    }

    /// Returns the statements that may read a namelist group, if all are known and can name its members.
    fn reads_of_group(
        &self,
        id: StatementId,
        group: &NamedGroup,
        is_hidden: &dyn Fn(&str) -> bool,
    ) -> Option<Vec<StatementId>> {
        let (tree, resolved) = (self.tree, self.resolved()?);
        let unit = &tree.units[tree.unit_of[id]?];
        let name = group.name?.name;
        if matches!(unit.kind, UnitKind::Module | UnitKind::Submodule) || is_hidden(tree.names.text(name)) {
            return None;
        }

        let is_read = |&read: &StatementId| {
            matches!(tree.statements[read].kind.executed_statement(), StatementKind::InputOutput(transfer)
                if transfer.operation.is_input() && transfer.format_or_group(&tree.names).and_then(as_name) == Some(name))
        };
        let reads = Vec::from_iter((id.raw()..=unit.last.raw()).map(StatementId::from_raw).filter(is_read));
        let members = |id| group.entities.iter().map(move |member| resolved.symbol_at(id, member.name.name));
        reads.iter().all(|&read| members(read).eq(members(id))).then_some(reads)
    }
}

/// Returns the operand of `%ref` or `%loc`, or else the expression itself.
fn strip_by_reference(actual: &Expression) -> &Expression {
    if let ExpressionKind::PercentFunction(_, operand) = &actual.kind { operand } else { actual }
}

fn may_be_procedure(symbol: &Symbol) -> bool {
    let is_procedure = matches!(
        symbol.kind,
        SymbolKind::Function { .. }
            | SymbolKind::Subroutine { .. }
            | SymbolKind::ExternalProcedure
            | SymbolKind::Generic { .. }
            | SymbolKind::Unknown
    );
    is_procedure && !symbol.is_dummy
}

fn direct_form(reference: &Reference, symbol: Option<&Symbol>) -> CalleeForm {
    let is_indirect =
        |symbol: &Symbol| symbol.is_dummy || symbol.is_pointer || matches!(symbol.kind, SymbolKind::ProcedurePointer);
    match reference.parts.len() {
        1 if symbol.is_some_and(is_indirect) => CalleeForm::Indirect,
        1 => CalleeForm::Direct,
        _ => CalleeForm::Bound,
    }
}
