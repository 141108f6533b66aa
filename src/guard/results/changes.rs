//! Finds the procedures and statements that changed.
//!
//! A statement also counts as changed if a name in it has another type, shape or constant value than before.

use std::hash::{Hash, Hasher};

use camfort_diagnostics::Location;
use camfort_interpreter::program::{Declaration, Entity, File, ProgramUnit};
use camfort_project::workspace::program::SourceFile;
use camfort_semantics::names::{BaseType, ExpressionContext, SymbolKind};
use camfort_syntax::print::{Style, expression_text, statement_text};
use camfort_syntax::visit::{Access, walk_expressions, walk_references, walk_subexpressions};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHashSet, FxHasher};
use similar::{Algorithm, DiffTag, capture_diff_slices};

use super::versions::{NEW, OLD, ProgramPair, Surroundings, is_procedure, units, with_internal_procedures};

/// The depth to which the constants and statement functions in a declaration are followed.
const MAX_DECLARATION_DEPTH: usize = 4;

/// The differences between two versions of one unit, without its internal procedures.
#[derive(Debug)]
pub(super) struct UnitChanges {
    /// The changed, removed and added statements of each version.
    pub(super) statements: [Vec<StatementId>; 2],
    /// Whether the arguments differ in more than their names, kinds and bounds.
    pub(super) has_new_arguments: bool,
}

impl UnitChanges {
    pub(super) fn new(units: [ProgramUnit<'_>; 2], surroundings: &Surroundings) -> Self {
        let [(old_ids, old_hashes), (new_ids, new_hashes)] =
            [OLD, NEW].map(|side| statement_hashes(units[side], side, surroundings));
        let mut statements = [Vec::new(), Vec::new()];
        for operation in capture_diff_slices(Algorithm::Myers, &old_hashes, &new_hashes) {
            if operation.tag() != DiffTag::Equal {
                statements[OLD].extend(
                    old_ids[operation.old_range()].iter().filter_map(|&id| responsible_statement(units[OLD], id)),
                );
                statements[NEW].extend(
                    new_ids[operation.new_range()].iter().filter_map(|&id| responsible_statement(units[NEW], id)),
                );
            }
        }
        let [old, new] = units.map(|unit| Vec::from_iter(unit.dummies().into_iter().chain([unit.result()])));
        let is_reordered = |(position, dummy): (usize, &Option<Entity<'_>>)| {
            let namesake =
                old.iter().position(|own| own.zip(*dummy).is_some_and(|(own, dummy)| own.name() == dummy.name()));
            namesake.is_some_and(|own| own != position)
        };
        let has_new_arguments = !old
            .iter()
            .map(|dummy| dummy.map(kind_of_argument))
            .eq(new.iter().map(|dummy| dummy.map(kind_of_argument)))
            || new.iter().enumerate().any(is_reordered);
        UnitChanges { statements, has_new_arguments }
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.has_new_arguments && self.statements.iter().all(Vec::is_empty)
    }
}

/// Returns the type without its kind, and the rank.
fn kind_of_argument(dummy: Entity<'_>) -> (Option<String>, Option<u8>) {
    let type_name = |type_: camfort_semantics::names::SymbolType| match type_.intrinsic() {
        Some(intrinsic) => Some(intrinsic.category.to_string()),
        None => Some(dummy.file.names.derived_type(type_.derived()?)?.name.clone()),
    };
    (dummy.symbol().type_.and_then(type_name), dummy.symbol().shape.as_ref().map(|shape| shape.rank))
}

/// Returns the statement that must run to test a changed one: the header for a moved END, and the next executable
/// statement for a moved label.
fn responsible_statement(unit: ProgramUnit<'_>, id: StatementId) -> Option<StatementId> {
    let file = unit.file;
    match file.tree.constructs_around(id).next() {
        _ if file.is_executable(id) => Some(id),
        Some(construct) if construct.last == id => Some(construct.headers[0]),
        _ => unit
            .statements()
            .iter()
            .copied()
            .find(|&next| next > id && file.is_executable(next))
            .or_else(|| unit.statements().iter().copied().rfind(|&previous| file.is_executable(previous))),
    }
}

/// Returns the statements that make up the control flow of a unit, and a hash of the meaning of each.
fn statement_hashes(unit: ProgramUnit<'_>, side: usize, surroundings: &Surroundings) -> (Vec<StatementId>, Vec<u64>) {
    let (file, tree) = (unit.file, &unit.file.tree);
    let formats = Vec::from_iter(unit.statements().iter().filter_map(|&id| match tree.statements[id].kind {
        StatementKind::Format(text) => Some((tree.statements[id].label, file.text(text))),
        _ => None,
    }));
    let is_relevant = |&id: &StatementId| {
        let ends_construct = tree
            .constructs_around(id)
            .next()
            .is_some_and(|construct| construct.last == id && file.is_executable(construct.headers[0]));
        let statement = &tree.statements[id];
        file.is_executable(id)
            || ends_construct
            || statement.label.is_some() && !matches!(statement.kind, StatementKind::Format(_))
    };
    let is_operator = |construct: &&Construct| matches!(&tree.statements[construct.headers[0]].kind, StatementKind::Interface { generic: Some(generic), .. } if !matches!(generic, GenericSpec::Name(_)));
    let definitions = tree
        .constructs
        .iter()
        .filter(is_operator)
        .flat_map(|construct| construct.headers[0].index()..construct.last.index());
    let operators = Vec::from_iter(definitions.map(|index| file.source_text(StatementId::new(index))));
    let mut declarations = FxHashMap::default();
    let hash = |id: StatementId| {
        let (statement, mut hasher) = (&tree.statements[id], FxHasher::default());
        (statement.label, statement.construct_name.map(|name| file.text(name.name))).hash(&mut hasher);
        if let StatementKind::Unparsed(_) = statement.kind {
            file.source_text(id).hash(&mut hasher);
        } else if !matches!(statement.kind, StatementKind::End { .. }) {
            statement_text(&statement.kind, &tree.names, Style::Fortran).hash(&mut hasher);
        }
        if let StatementKind::InputOutput(_) = statement.kind.executed_statement() {
            formats.hash(&mut hasher);
        }
        let context = ExpressionContext { tree, resolved: &file.names, statement: id };
        walk_expressions(&tree.names, &statement.kind, &mut |expression| {
            if let ExpressionKind::Literal(literal) = &expression.kind {
                let kind = file.text(literal.text).split_once('_').map_or("", |(_, kind)| kind);
                (
                    context.literal_type(literal).map(|type_| type_.kind.bytes()),
                    surroundings.redeclared_names.contains(kind).then_some(side),
                )
                    .hash(&mut hasher);
            }
        });
        walk_references(&tree.names, &statement.kind, &mut |reference, _| {
            let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
            let entity = Entity { file, id: symbol };
            if entity.symbol().type_.is_some_and(|type_| type_.derived().is_some()) {
                let binding = file.names.binding_of(tree, id, reference).map(|binding| binding.procedure);
                (&operators, binding, context.declared_type(reference).and_then(|type_| type_.bytes()))
                    .hash(&mut hasher);
            }
            declarations.entry(symbol).or_insert_with(|| entity_hash(entity, 0)).hash(&mut hasher);
            let is_shared = entity.symbol().use_associated || entity.symbol().in_common;
            let mut shared_names =
                reference.parts.iter().skip((!is_shared).into()).map(|part| file.text(part.name.name));
            if shared_names.any(|name| surroundings.redeclared_names.contains(name)) {
                side.hash(&mut hasher);
            }
        });
        (id, hasher.finish())
    };
    unit.statements().iter().copied().filter(is_relevant).map(hash).unzip()
}

/// Hashes the properties of an entity that can affect a result.
fn entity_hash(entity: Entity<'_>, depth: usize) -> u64 {
    let (file, symbol, mut hasher) = (entity.file, entity.symbol(), FxHasher::default());
    let is_value =
        matches!(symbol.kind, SymbolKind::Variable | SymbolKind::Parameter(_) | SymbolKind::StatementFunction { .. });
    let type_ = symbol.type_.filter(|_| is_value).map(|type_| match type_.base {
        BaseType::Derived(id) | BaseType::Class(id) => {
            format!("{:?}", file.names.derived_type(id).map(|table| &table.name))
        }
        _ => format!("{:?} {:?} {:?}", type_.intrinsic().map(|own| own.category), type_.bytes(), type_.length),
    });
    (type_, symbol.shape.as_ref().map(|shape| (shape.rank, &shape.bounds)), &symbol.elements).hash(&mut hasher);
    symbol.real_values.iter().flat_map(|values| values.iter()).for_each(|value| value.to_bits().hash(&mut hasher));
    if is_value {
        (symbol.is_pointer, symbol.is_allocatable, symbol.is_value, symbol.is_equivalenced).hash(&mut hasher);
        (symbol.is_saved && !symbol.use_associated, symbol.use_associated, symbol.in_common).hash(&mut hasher);
        let is_reset = symbol.is_allocatable || symbol.type_.is_some_and(|type_| type_.derived().is_some());
        (is_reset && symbol.intent == Some(Intent::Out)).hash(&mut hasher);
    }
    file.names.origin(&file.tree, entity.id).map(|origin| (origin.module, origin.name)).hash(&mut hasher);
    let mut statements = file.declaring_statements(symbol.scope, symbol.name).to_vec();
    match &symbol.kind {
        SymbolKind::Parameter(value) => value.hash(&mut hasher),
        SymbolKind::Generic { specifics, .. } => specifics.hash(&mut hasher),
        SymbolKind::Intrinsic => "intrinsic".hash(&mut hasher),
        SymbolKind::DerivedType => {
            let table = symbol.type_.and_then(|type_| file.names.derived_type(type_.derived()?));
            table.iter().flat_map(|table| &table.components).for_each(|component| component.name.hash(&mut hasher));
        }
        SymbolKind::Variable if symbol.is_equivalenced => {
            let own = entity.owner().map_or(&[][..], ProgramUnit::statements).iter().copied();
            statements.extend(own.filter(|&id| matches!(file.tree.statements[id].kind, StatementKind::Equivalence(_))));
        }
        SymbolKind::StatementFunction { statement } => statements.push(*statement),
        _ => {}
    }
    for id in statements {
        let kind = &file.tree.statements[id].kind;
        // A COMMON block in a header changes for all its users alike.
        let is_own_block = matches!(kind, StatementKind::Common(_))
            && file.tree.source.texts.is_in_root(file.tree.statements[id].span);
        if is_own_block
            || matches!(
                kind,
                StatementKind::Data(_)
                    | StatementKind::Namelist(_)
                    | StatementKind::Equivalence(_)
                    | StatementKind::Assignment { .. }
            )
        {
            statement_text(kind, &file.tree.names, Style::Fortran).hash(&mut hasher);
        }
        if let StatementKind::Assignment { value, .. } = kind {
            hash_expression(file, id, value, depth, &mut hasher);
        }
    }
    hash_declaration(file, &entity.declaration(), depth, &mut hasher);
    hasher.finish()
}

fn hash_declaration(file: &File, declaration: &Declaration<'_>, depth: usize, hasher: &mut FxHasher) {
    let Some(statement) = declaration.statement else { return };
    if let Some(TypeSpecKind::Intrinsic { kind: Some(KindSelector::Kind(kind)), .. }) =
        declaration.type_spec.map(|own| &own.kind)
        && file.names.integer_constant(&file.tree, statement, kind).is_none()
    {
        hash_expression(file, statement, kind, depth, hasher);
    }
    let bounds = declaration.shape.iter().flat_map(|shape| &shape.dimensions).flat_map(|dimension| match dimension {
        DimensionSpec::Explicit(lower, upper) => [lower.as_ref(), Some(upper)],
        DimensionSpec::Colon(lower) | DimensionSpec::Star(lower) => [lower.as_ref(), None],
    });
    for expression in bounds.chain(declaration.values.iter().map(Some)) {
        expression.is_some().hash(hasher);
        expression.into_iter().for_each(|expression| hash_expression(file, statement, expression, depth, hasher));
    }
}

fn hash_expression(file: &File, statement: StatementId, expression: &Expression, depth: usize, hasher: &mut FxHasher) {
    expression_text(expression, &file.tree.names, Style::Fortran).hash(hasher);
    walk_subexpressions(expression, &mut |operand| {
        if let ExpressionKind::Reference(reference) = &operand.kind
            && let Some(id) = file.names.symbol_at(statement, reference.parts[0].name.name)
            && matches!(file.names.symbol(id).kind, SymbolKind::Parameter(_) | SymbolKind::StatementFunction { .. })
            && depth < MAX_DECLARATION_DEPTH
        {
            entity_hash(Entity { file, id }, depth + 1).hash(hasher);
        }
    });
}

/// Returns a hash of the declaration of each variable, constant and component in the modules of a file, by its
/// qualified name.
pub(super) fn module_declarations(file: &File) -> Vec<(String, u64)> {
    let mut hashes = Vec::new();
    for module in units(file).filter(|&unit| !is_procedure(unit)) {
        for &id in module.statements() {
            let StatementKind::TypeDeclaration(declaration) = &file.tree.statements[id].kind else { continue };
            let type_header = file
                .tree
                .constructs_around(id)
                .next()
                .map(|construct| &file.tree.statements[construct.headers[0]].kind);
            for entity in &declaration.entities {
                let name = file.text(entity.name.name);
                if let Some(StatementKind::DerivedType { name: type_name, .. }) = type_header {
                    let alone =
                        TypeDeclaration { entities: vec![entity.clone()], ..TypeDeclaration::clone(declaration) };
                    let mut text = statement_text(
                        &StatementKind::TypeDeclaration(Box::new(alone)),
                        &file.tree.names,
                        Style::Fortran,
                    );
                    if let TypeSpecKind::Intrinsic { kind: Some(KindSelector::Kind(kind)), .. } =
                        &declaration.type_spec.kind
                    {
                        text += &format!("{:?}", file.names.integer_constant(&file.tree, id, kind));
                    }
                    hashes.push((
                        format!("{}%{name}", file.text(type_name.name)),
                        camfort_interpreter::hash::hash_text(text),
                    ));
                } else {
                    hashes
                        .extend(module.declared(name).map(|entity| (entity.qualified_name(), entity_hash(entity, 0))));
                }
            }
        }
    }
    hashes
}

/// Returns the names that a procedure and its internal procedures call, or may call.
pub(super) fn called_names(procedure: ProgramUnit<'_>) -> FxHashSet<&str> {
    let (file, mut names) = (procedure.file, FxHashSet::default());
    for &id in with_internal_procedures(procedure).flat_map(ProgramUnit::statements) {
        walk_references(&file.tree.names, &file.tree.statements[id].kind, &mut |reference, access| {
            let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
            match &file.names.symbol(symbol).kind {
                SymbolKind::Generic { specifics, .. } => names.extend(specifics.iter().map(String::as_str)),
                SymbolKind::Function { .. } | SymbolKind::Subroutine { .. } | SymbolKind::ExternalProcedure
                    if access != Access::Declared =>
                {
                    names.insert(
                        file.names
                            .origin(&file.tree, symbol)
                            .map_or(Entity { file, id: symbol }.name(), |origin| origin.name),
                    );
                }
                _ => {}
            }
        });
    }
    names
}

/// Both versions of a procedure in one configuration.
#[derive(Clone, Copy)]
pub(super) struct Variant<'p> {
    pub(super) pair: &'p ProgramPair<'p>,
    pub(super) units: [ProgramUnit<'p>; 2],
}

impl Variant<'_> {
    /// Returns the statements of a unit of `side` that differ from the other version. All do if that lacks the unit.
    pub(super) fn changed_statements(&self, side: usize, unit: ProgramUnit<'_>) -> Vec<StatementId> {
        match self.changes(side, unit) {
            Some(changes) => changes.statements[side].clone(),
            None => unit.statements().iter().copied().filter(|&id| unit.file.is_executable(id)).collect(),
        }
    }

    /// Returns the changes of a unit of `side`, or `None` if the other version lacks the unit.
    pub(super) fn changes(&self, side: usize, unit: ProgramUnit<'_>) -> Option<std::sync::Arc<UnitChanges>> {
        let other = self.counterpart(side, unit)?;
        Some(self.pair.changes(if side == OLD { [unit, other] } else { [other, unit] }))
    }

    pub(super) fn counterpart(&self, side: usize, unit: ProgramUnit<'_>) -> Option<ProgramUnit<'_>> {
        let (own, other) = (self.units[side], self.units[1 - side]);
        match unit.host_procedure() {
            _ if unit.key() == own.key() => Some(other),
            Some(host) if host.key() == own.key() => {
                with_internal_procedures(other).skip(1).find(|inner| inner.name() == unit.name())
            }
            _ => self.pair.counterpart(side, unit, Some(other.file)),
        }
    }

    /// Returns the changed statements of the procedure and its internal procedures in one version.
    pub(super) fn own_changes(&self, side: usize) -> impl Iterator<Item = StatementId> {
        with_internal_procedures(self.units[side]).flat_map(move |unit| self.changed_statements(side, unit))
    }
}

/// A procedure that both versions have, and that changed itself or calls one in its file that did.
pub(super) struct ChangedProcedure<'p> {
    /// The procedure in each configuration in which it has changed statements. If there is none, the first in which it
    /// exists.
    pub(super) variants: Vec<Variant<'p>>,
    pub(super) has_new_arguments: bool,
    /// A change that no run can test, as a clause.
    pub(super) untestable_change: Option<&'static str>,
    has_changed_statements: bool,
    /// The edited procedures of the same file that this one calls directly, unless it is edited itself.
    pub(super) edited_callees: Vec<ProgramUnit<'p>>,
}

impl ChangedProcedure<'_> {
    pub(super) fn is_edited(&self) -> bool {
        self.has_changed_statements || self.has_new_arguments || self.untestable_change.is_some()
    }

    /// Returns the procedure in the new version.
    pub(super) fn unit(&self) -> ProgramUnit<'_> {
        self.variants[0].units[NEW]
    }
}

/// Returns the location of a statement of a file.
pub(super) fn location(file: &File, id: StatementId) -> Location {
    Location::from_span(&file.tree.source.texts, file.tree.statements[id].span)
}

/// Returns the changed procedures of a file of the new version, given its configurations.
pub(super) fn changed_procedures<'p>(source: &SourceFile, pairs: &[&'p ProgramPair<'p>]) -> Vec<ChangedProcedure<'p>> {
    let is_compared = |unit: ProgramUnit<'_>| {
        is_procedure(unit) && unit.host_procedure().is_none()
            || unit.file.tree.units[unit.id].kind == UnitKind::BlockData
    };
    let mut all_variants: Vec<Vec<Variant<'p>>> = Vec::new();
    for &pair in pairs {
        let paths = pair.surroundings.paths_of(source);
        let [old_file, new_file] = [OLD, NEW].map(|side| pair.programs[side].file_at(paths[side]?));
        for unit in new_file.into_iter().flat_map(units).filter(|&unit| is_compared(unit)) {
            let Some(old) = pair.counterpart(NEW, unit, old_file) else { continue };
            let variant = Variant { pair, units: [old, unit] };
            match all_variants.iter_mut().find(|variants| variants[0].units[NEW].path() == unit.path()) {
                Some(variants) => variants.push(variant),
                None => all_variants.push(vec![variant]),
            }
        }
    }
    let describe = |mut variants: Vec<Variant<'p>>| {
        let initial_values =
            |unit: ProgramUnit<'p>| Vec::from_iter(unit.statements().iter().map(|&id| unit.file.source_text(id)));
        let untestable_change = match variants[0].units {
            [old, new] if !is_procedure(new) => {
                (initial_values(old) != initial_values(new)).then_some("the initial values in COMMON may have changed")
            }
            _ => (uncompiled_lines(&variants, OLD) != uncompiled_lines(&variants, NEW))
                .then_some("lines changed that no preprocessor configuration compiles"),
        };
        let has_new_arguments = variants.iter().any(|variant| variant.pair.changes(variant.units).has_new_arguments);
        let is_changed =
            |variant: &Variant<'p>| variant.own_changes(OLD).chain(variant.own_changes(NEW)).next().is_some();
        let has_changed_statements = variants.iter().any(is_changed);
        if has_changed_statements {
            variants.retain(is_changed)
        } else {
            variants.truncate(1)
        }
        ChangedProcedure {
            variants,
            has_new_arguments,
            untestable_change,
            has_changed_statements,
            edited_callees: Vec::new(),
        }
    };
    let mut procedures = Vec::from_iter(all_variants.into_iter().map(describe));
    let edited_units =
        Vec::from_iter(procedures.iter().filter(|own| own.is_edited()).map(|own| own.variants[0].units[NEW]));
    for caller in procedures.iter_mut().filter(|own| !own.is_edited()) {
        let unit = caller.variants[0].units[NEW];
        let names = called_names(unit);
        let is_called = |callee: &&ProgramUnit<'_>| callee.file.id == unit.file.id && names.contains(callee.name());
        let callees = edited_units.iter().filter(|_| unit.file.tree.subprogram(unit.id).is_some()).filter(is_called);
        caller.edited_callees = callees.copied().collect();
    }
    procedures.retain(|procedure| procedure.is_edited() || !procedure.edited_callees.is_empty());
    procedures
}

/// Returns the code lines of one version of a procedure that are inactive in all its variants, without their blanks.
fn uncompiled_lines(variants: &[Variant<'_>], side: usize) -> Vec<Vec<u8>> {
    let unit = variants[0].units[side];
    let (tree, text) = (&unit.file.tree, unit.file.tree.source.texts.root());
    let [first, last] = [tree.units[unit.id].first, tree.units[unit.id].last].map(|id| tree.statements[id].span);
    if !tree.source.texts.is_in_root(first) || !tree.source.texts.is_in_root(last) {
        return Vec::new();
    }
    let is_inactive = |&line: &u32| {
        let offset = text.line_start(line);
        variants.iter().all(|variant| {
            variant.units[side]
                .file
                .tree
                .source
                .inactive_spans
                .iter()
                .any(|span| (span.start..span.end).contains(&offset))
        })
    };
    let is_comment = |line: &[u8]| {
        tree.source.form == camfort_source::SourceForm::Fixed && matches!(line.first(), Some(b'c' | b'C' | b'*'))
    };
    let code = |line: &[u8]| {
        Vec::from_iter(
            line.iter()
                .take_while(|&&byte| byte != b'!')
                .filter(|byte| !byte.is_ascii_whitespace())
                .map(u8::to_ascii_lowercase),
        )
    };
    let lines = (text.line_at(first.start)..text.line_at(last.start)).filter(is_inactive).map(|line| text.line(line));
    lines
        .filter(|line| !is_comment(line))
        .map(code)
        .filter(|line| !line.is_empty() && !line.starts_with(b"#"))
        .collect()
}
