//! Hashes of the meanings of statements, expressions and declarations, by which the two versions are compared.
//!
//! Equal text has another meaning if a name in it has another type, shape or constant value than before.

use std::cell::RefCell;
use std::hash::{Hash, Hasher};

use camfort_interpreter::program::{Declaration, Entity, File, ProgramUnit};
use camfort_semantics::names::{BaseType, ExpressionContext, SymbolId, SymbolKind};
use camfort_syntax::print::{Style, expression_text, statement_text};
use camfort_syntax::visit::{walk_expressions, walk_references, walk_subexpressions};
use camfort_syntax::*;
use rustc_hash::{FxHashMap, FxHasher};

use super::versions::{Surroundings, is_procedure, units};

/// The depth to which the constants and statement functions in a declaration are followed.
const MAX_DECLARATION_DEPTH: usize = 4;

/// The meanings of the statements of one version of a unit.
pub(super) struct Meanings<'m> {
    pub(super) unit: ProgramUnit<'m>,
    side: usize,
    surroundings: &'m Surroundings,
    /// The unit's FORMAT statements with their labels.
    formats: Vec<(Option<u32>, &'m str)>,
    /// The statements of the file that define operators.
    operators: Vec<&'m [u8]>,
    declarations: RefCell<FxHashMap<SymbolId, u64>>,
}

impl<'m> Meanings<'m> {
    pub(super) fn new(unit: ProgramUnit<'m>, side: usize, surroundings: &'m Surroundings) -> Self {
        let (file, tree) = (unit.file, &unit.file.tree);
        let formats = Vec::from_iter(unit.statements().iter().filter_map(|&id| match tree.statements[id].kind {
            StatementKind::Format(text) => Some((tree.statements[id].label, file.text(text))),
            _ => None,
        }));
        let is_operator = |construct: &&Construct| match &tree.statements[construct.headers[0]].kind {
            StatementKind::Interface { generic: Some(generic), .. } => !matches!(generic, GenericSpec::Name(_)),
            _ => false,
        };
        let interfaces = tree.constructs.iter().filter(is_operator);
        let definitions = interfaces.flat_map(|construct| construct.headers[0].index()..construct.last.index());
        let operators = definitions.map(|index| file.source_text(StatementId::new(index))).collect();
        Meanings { unit, side, surroundings, formats, operators, declarations: RefCell::default() }
    }

    pub(super) fn statement(&self, id: StatementId) -> u64 {
        let mut hasher = self.hasher_with_labels(id);
        self.add_kind(id, &self.unit.file.tree.statements[id].kind, &mut hasher);
        hasher.finish()
    }

    /// Hashes a statement without the value that it assigns, its condition and the bounds of its loop.
    pub(super) fn frame(&self, id: StatementId) -> u64 {
        let mut hasher = self.hasher_with_labels(id);
        self.add_frame(id, &self.unit.file.tree.statements[id].kind, &mut hasher);
        hasher.finish()
    }

    pub(super) fn expression(&self, id: StatementId, expression: &Expression) -> u64 {
        let mut hasher = FxHasher::default();
        expression_text(expression, &self.unit.file.tree.names, Style::Fortran).hash(&mut hasher);
        walk_subexpressions(expression, &mut |operand| {
            self.add_literal(id, operand, &mut hasher);
            if let ExpressionKind::Reference(reference) = &operand.kind {
                self.add_reference(id, reference, &mut hasher);
            }
        });
        hasher.finish()
    }

    fn hasher_with_labels(&self, id: StatementId) -> FxHasher {
        let (file, mut hasher) = (self.unit.file, FxHasher::default());
        let statement = &file.tree.statements[id];
        (statement.label, statement.construct_name.map(|name| file.text(name.name))).hash(&mut hasher);
        hasher
    }

    #[expect(clippy::wildcard_enum_match_arm, reason = "all of any other statement is its frame")]
    fn add_frame(&self, id: StatementId, kind: &StatementKind, hasher: &mut FxHasher) {
        use StatementKind as Kind;
        std::mem::discriminant(kind).hash(hasher);
        match kind {
            Kind::Assignment { target, .. } | Kind::Do { control: DoControl::Counted { variable: target, .. }, .. } => {
                let span = target.span();
                self.expression(id, &Expression { kind: ExpressionKind::Reference(target.clone()), span }).hash(hasher)
            }
            Kind::If { action, .. } | Kind::Where { action, .. } => self.add_frame(id, &action.kind, hasher),
            Kind::IfThen(_) | Kind::ElseIf(..) | Kind::Do { control: DoControl::While(_), .. } => {}
            Kind::WhereConstruct(_) | Kind::ElseWhere(Some(_), _) => {}
            _ => self.add_kind(id, kind, hasher),
        }
    }

    fn add_kind(&self, id: StatementId, kind: &StatementKind, hasher: &mut FxHasher) {
        let (file, names) = (self.unit.file, &self.unit.file.tree.names);
        if let StatementKind::Unparsed(_) = kind {
            file.source_text(id).hash(hasher);
        } else if !matches!(kind, StatementKind::End { .. }) {
            statement_text(kind, names, Style::Fortran).hash(hasher);
        }
        if let StatementKind::InputOutput(_) = kind.executed_statement() {
            self.formats.hash(hasher);
        }
        walk_expressions(names, kind, &mut |expression| self.add_literal(id, expression, hasher));
        walk_references(names, kind, &mut |reference, _| self.add_reference(id, reference, hasher));
    }

    fn context(&self, statement: StatementId) -> ExpressionContext<'m> {
        ExpressionContext { tree: &self.unit.file.tree, resolved: &self.unit.file.names, statement }
    }

    /// Adds the kind of an expression that is a literal.
    fn add_literal(&self, id: StatementId, expression: &Expression, hasher: &mut FxHasher) {
        let ExpressionKind::Literal(literal) = &expression.kind else { return };
        let kind = self.unit.file.text(literal.text).split_once('_').map_or("", |(_, kind)| kind);
        self.context(id).literal_type(literal).map(|type_| type_.kind.bytes()).hash(hasher);
        self.surroundings.redeclared_names.contains(kind).then_some(self.side).hash(hasher);
    }

    /// Adds the declarations of the names in a reference, apart from those in its subscripts.
    fn add_reference(&self, id: StatementId, reference: &Reference, hasher: &mut FxHasher) {
        let file = self.unit.file;
        let Some(symbol) = file.names.symbol_at(id, reference.parts[0].name.name) else { return };
        let entity = Entity { file, id: symbol };
        if entity.symbol().type_.is_some_and(|type_| type_.derived().is_some()) {
            let binding = file.names.binding_of(&file.tree, id, reference).map(|binding| binding.procedure);
            let bytes = self.context(id).declared_type(reference).and_then(|type_| type_.bytes());
            (&self.operators, binding, bytes).hash(hasher);
        }
        self.declarations.borrow_mut().entry(symbol).or_insert_with(|| entity_hash(entity, 0)).hash(hasher);
        let is_shared = entity.symbol().use_associated || entity.symbol().in_common;
        let mut shared_names = reference.parts.iter().skip((!is_shared).into()).map(|part| file.text(part.name.name));
        if shared_names.any(|name| self.surroundings.redeclared_names.contains(name)) {
            self.side.hash(hasher);
        }
    }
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
        (symbol.intent == Some(Intent::Out)).hash(&mut hasher);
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
