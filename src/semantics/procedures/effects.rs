//! The effects of a statement on scalars: its definitions, possible modifications and uses.

use camfort_syntax::visit::{
    Access, StatementVisitor, Visitor, walk_expression, walk_indices, walk_reference, walk_statement,
    walk_subexpressions,
};
use camfort_syntax::{
    ArgumentValue, Expression, ExpressionKind, Identifier, InputOutput, Intent, Name, NameTable, Part, Reference,
    Statement, StatementId, StatementKind, Tree, construct_part, declarative, jump,
};

use super::heading::ProcedureHeading;
use super::known::KnownProcedures;
use super::namelist::{namelist_symbols, transferred_namelist};
use crate::flow::{
    Definition, DefinitionKind, Effects, FlowPosition, Use, canonical_symbol, is_statement_function, may_be_scalar,
    names_in_text, scalar_variable, scalar_variable_with_symbol, selector_of,
};
use crate::names::{BaseType, PartClass, ProcedureInterface, Resolved, SymbolId, SymbolKind};

/// Collects the effects of a unit's own statements.
pub fn effects(tree: &Tree, resolved: &Resolved, statements: &[StatementId]) -> Effects {
    let known_procedures = KnownProcedures { changes_nothing: &|_| false, argument_effects: &|_| None };
    effects_with_known_callees(tree, resolved, statements, &known_procedures)
}

/// Like [`effects`], but also uses the facts about callees in `known_procedures`.
pub fn effects_with_known_callees(
    tree: &Tree,
    resolved: &Resolved,
    statements: &[StatementId],
    known_procedures: &KnownProcedures<'_>,
) -> Effects {
    let result_variables = result_variables(tree, resolved, statements);
    let mut collector = EffectCollector {
        tree,
        resolved,
        known: known_procedures,
        id: StatementId::default(),
        position: FlowPosition::default(),
        result_variables,
        function_references: Vec::new(),
        is_certain: true,
        in_call: false,
        effects: Effects::with_capacity(statements.len()),
    };
    for (position, &id) in (0..).map(FlowPosition::new).zip(statements) {
        collector.position = position;
        collector.id = id;
        collector.statement(&tree.statements[id]);
        if position + 1 == statements.len() {
            collector.record_result_uses();
        }
    }
    let mut effects = collector.effects;
    effects.deduplicate_uses();
    effects.add_implied_definitions();
    effects.sort_changes();
    effects
}

/// Returns the variables that hold a procedure's results. For a function, these are its result variables and those of
/// its ENTRY statements. For a subroutine, they are the scalar dummy arguments that it may change, except structures.
fn result_variables(tree: &Tree, resolved: &Resolved, statements: &[StatementId]) -> Vec<SymbolId> {
    let Some(&last) = statements.last() else { return Vec::new() };
    let mut results = Vec::new();
    for &id in statements {
        if let StatementKind::Entry { name, suffix, .. } = &tree.statements[id].kind {
            let symbol = resolved.symbol_at(last, suffix.result.unwrap_or(*name).name);
            results.extend(symbol.filter(|&symbol| resolved.symbol(symbol).is_result));
        } else if let Some(unit) = tree.unit_of[id].filter(|&unit| tree.units[unit].opening == Some(id))
            && let Some(heading) = ProcedureHeading::new(tree, resolved, unit)
        {
            let dummies = heading.dummies.iter().filter_map(|dummy| dummy.symbol);
            match heading.result {
                Some(result) => results.extend(result.symbol.filter(|&symbol| resolved.symbol(symbol).is_result)),
                None => results.extend(dummies.filter(|&dummy| is_scalar_output(resolved, dummy))),
            }
        }
    }
    results
}

fn is_scalar_output(resolved: &Resolved, dummy: SymbolId) -> bool {
    let dummy = resolved.symbol(dummy);
    let is_structure = dummy.type_.as_ref().is_some_and(|type_| type_.derived().is_some());
    dummy.shape.is_none() && dummy.intent != Some(Intent::In) && !is_structure
}

/// A collector of effects. CALL statements are handled in [`super::called`].
pub(super) struct EffectCollector<'t> {
    pub(super) tree: &'t Tree,
    pub(super) resolved: &'t Resolved,
    pub(super) known: &'t KnownProcedures<'t>,
    pub(super) id: StatementId,
    pub(super) position: FlowPosition,
    result_variables: Vec<SymbolId>,
    /// The references to functions in the statement, each with its interface.
    function_references: Vec<(&'t Part, Option<&'t ProcedureInterface>)>,
    /// Whether the statement is executed whenever it is reached. The action of a logical IF is not.
    pub(super) is_certain: bool,
    /// Whether the variable that is being defined is an argument of a CALL.
    pub(super) in_call: bool,
    pub(super) effects: Effects,
}

impl<'t> StatementVisitor<'t> for EffectCollector<'t> {
    fn names(&self) -> &'t NameTable {
        &self.tree.names
    }

    /// Visits the action of a one-line IF, WHERE or FORALL, which is executed only conditionally.
    fn action(&mut self, action: &'t Statement) {
        let was_certain = std::mem::replace(&mut self.is_certain, false);
        self.kind(&action.kind);
        self.is_certain = was_certain;
    }

    /// Records that an unparsed statement may define every name in its text and call anything.
    fn unparsed_statement(&mut self) {
        self.effects.calls.push(self.position);
        let statement = &self.tree.statements[self.id];
        for name in names_in_text(self.tree, statement) {
            self.define_name(name, DefinitionKind::Unparsed, false);
        }
    }
}

impl<'t> Visitor<'t> for EffectCollector<'t> {
    fn name(&mut self, name: Identifier, access: Access) {
        // The index of FORALL, DO CONCURRENT or an array constructor is distinct from an outer variable of that name.
        if access.is_object_access()
            && !matches!(access, Access::Index | Access::Read | Access::Output | Access::Listed)
        {
            let kills = self.is_certain && matches!(access, Access::Assigned | Access::DoVariable);
            self.define_name(name.name, DefinitionKind::Other, kills);
        }
    }

    fn reference(&mut self, reference: &'t Reference, access: Access) {
        if access == Access::Called {
            return self.call(reference);
        }
        self.record_call(reference);
        if access == Access::OutputUnit {
            self.output_unit(reference);
        } else if access.may_define() {
            let replaces_value = matches!(
                access,
                Access::Assigned | Access::DoVariable | Access::PointerAssigned | Access::Nullified | Access::Input
            );
            self.define(reference, DefinitionKind::Other, self.is_certain && replaces_value);
        }
        walk_reference(self, reference, access);
    }

    fn expression(&mut self, expression: &'t Expression, access: Access) {
        if matches!(access, Access::Read | Access::Selector | Access::Output | Access::Argument) {
            self.record_scalar_use(expression, false);
        }
        // The list of an implied DO may be empty.
        let is_certain = self.is_certain && !matches!(expression.kind, ExpressionKind::ImpliedDo(_));
        let was_certain = std::mem::replace(&mut self.is_certain, is_certain);
        walk_expression(self, expression, access);
        self.is_certain = was_certain;
    }
}

impl<'t> EffectCollector<'t> {
    fn statement(&mut self, statement: &'t Statement) {
        self.kind(&statement.kind);
        // The preprocessor may change this assignment, so it may define more variables, and its value is unknown.
        if matches!(statement.kind, StatementKind::Assignment { .. }) && self.tree.is_fypp_generated(self.id) {
            for name in names_in_text(self.tree, statement) {
                self.define_name(name, DefinitionKind::Unparsed, false);
            }
        }
        self.record_function_effects();
    }

    fn kind(&mut self, kind: &'t StatementKind) {
        use StatementKind as Kind;
        match kind {
            Kind::Assignment { target, value } if !is_statement_function(self.resolved, self.id, target) => {
                self.assignment(target, value);
            }
            // It is not executed here, but its callees are called wherever it is referenced.
            Kind::Assignment { target: _, value } => self.expression(value, Access::Read),
            Kind::InputOutput(transfer) => self.transfer(transfer, kind),
            Kind::Return(_) => {
                walk_statement(self, kind);
                self.record_result_uses();
            }
            // The access of each of their names determines what these do.
            Kind::PointerAssignment { .. }
            | Kind::If { .. }
            | Kind::Call { .. }
            | Kind::Allocate { .. }
            | Kind::Deallocate { .. }
            | Kind::Nullify(_)
            | Kind::Assign(..)
            | Kind::Continue
            | Kind::Stop { .. }
            | Kind::Pause(_)
            | Kind::ImageControl { .. }
            | Kind::MacroStatement(_)
            | Kind::Unparsed(_)
            | Kind::Do { .. }
            | Kind::Where { .. }
            | Kind::Forall { .. }
            | jump!()
            | construct_part!() => walk_statement(self, kind),
            // These are not executed; the functions in the bounds of what they declare are called when the unit is
            // entered.
            declarative!() | Kind::CrayPointer(_) => walk_statement(self, kind),
        }
    }

    /// Records a use of the unit's result variables, because their values are returned to the caller.
    fn record_result_uses(&mut self) {
        let results = std::mem::take(&mut self.result_variables);
        results.iter().for_each(|&symbol| self.record_use((symbol, Vec::new()), true));
        self.result_variables = results;
    }

    /// Records an input/output statement. If the statement may end before reading all items, no item is certainly
    /// defined.
    fn transfer(&mut self, transfer: &'t InputOutput, kind: &'t StatementKind) {
        let mut specifiers = transfer.specifiers(&self.tree.names);
        let may_end_early = specifiers.any(|(keyword, _)| matches!(keyword, "err" | "end" | "eor" | "iostat"));
        let is_certain = self.is_certain && !may_end_early;
        let was_certain = std::mem::replace(&mut self.is_certain, is_certain);
        walk_statement(self, kind);
        self.is_certain = was_certain;
        if transfer.operation.is_input()
            && let Some(group) = transferred_namelist(self.tree, self.resolved, self.id, transfer)
        {
            self.namelist(group);
        }
    }

    /// Records the io-unit of WRITE (R1201). A variable that is not an integer may be an internal file.
    fn output_unit(&mut self, unit: &Reference) {
        let symbol = unit.as_name().and_then(|name| self.resolved.symbol_at(self.id, name.name));
        let type_ = symbol.and_then(|symbol| self.resolved.symbol(symbol).type_);
        if type_.is_none_or(|type_| type_.base != BaseType::Integer) {
            self.define(unit, DefinitionKind::Other, false);
        }
    }

    /// Records that reading a namelist group may define all its variables. For a use-associated group, the READ may
    /// define every variable that a call could change.
    fn namelist(&mut self, group: Name) {
        let members = namelist_symbols(self.tree, self.resolved, self.id, group);
        if members.is_empty() {
            self.effects.calls.push(self.position);
        }
        members.into_iter().for_each(|member| self.define_symbol(member, DefinitionKind::Other, false));
    }

    fn assignment(&mut self, target: &'t Reference, value: &'t Expression) {
        self.define(target, DefinitionKind::Assignment, self.is_certain);
        self.record_value_uses(value, Self::record_call);
        walk_indices(target, &mut |expression| {
            self.record_scalar_use(expression, true);
            self.record_call_in(expression);
        });
    }

    /// Records the scalars that flow into the value of an expression, and passes the expression's other references to
    /// `visit_reference`.
    pub(super) fn record_value_uses(&mut self, value: &'t Expression, visit_reference: fn(&mut Self, &'t Reference)) {
        // The statement functions that the value refers to, directly or through others.
        let mut functions: Vec<StatementId> = Vec::new();
        walk_subexpressions(value, &mut |expression| {
            let ExpressionKind::Reference(reference) = &expression.kind else { return };
            match scalar_variable(self.tree, self.resolved, self.id, reference) {
                Some(scalar) => self.record_use(scalar, true),
                None => {
                    self.collect_statement_function(expression, &mut functions);
                    visit_reference(self, reference);
                }
            }
        });
        let mut next = 0;
        while let Some(&function) = functions.get(next) {
            next += 1;
            let tree = self.tree;
            let StatementKind::Assignment { target, value } = &tree.statements[function].kind else { continue };
            walk_subexpressions(value, &mut |expression| {
                if !is_dummy_of(target, expression) {
                    self.record_scalar_use(expression, true);
                }
                self.collect_statement_function(expression, &mut functions);
            });
        }
    }

    /// If an expression references a statement function, adds the statement that defines the function to `definitions`.
    fn collect_statement_function(&self, expression: &Expression, definitions: &mut Vec<StatementId>) {
        let ExpressionKind::Reference(reference) = &expression.kind else { return };
        let Some(first) = reference.parts.first().filter(|first| !first.lists.is_empty()) else { return };
        let symbol = self.resolved.symbol_at(self.id, first.name.name);
        if let Some(SymbolKind::StatementFunction { statement }) =
            symbol.map(|symbol| &self.resolved.symbol(symbol).kind)
            && !definitions.contains(statement)
        {
            definitions.push(*statement);
        }
    }

    /// Records that the statement uses a scalar, and whether the scalar's value flows into the statement's results.
    pub(super) fn record_use(&mut self, (symbol, components): (SymbolId, Vec<Name>), is_data_flow: bool) {
        let variable = self.effects.variables.intern(symbol, components);
        self.effects.uses.push(Use { position: self.position, variable, is_data_flow });
    }

    /// Records the use of an expression that is a scalar variable.
    pub(super) fn record_scalar_use(&mut self, expression: &Expression, is_data_flow: bool) {
        if let ExpressionKind::Reference(reference) = &expression.kind
            && let Some(scalar) = scalar_variable(self.tree, self.resolved, self.id, reference)
        {
            self.record_use(scalar, is_data_flow);
        }
    }

    /// Records the definition of the scalar that `target` denotes. An array element does not count as a scalar
    /// definition, but the containing variable or array is always recorded as changed.
    pub(super) fn define(&mut self, target: &Reference, kind: DefinitionKind, kills: bool) {
        let first = target.parts.first().map(|part| part.name.name);
        let Some(symbol) = first.and_then(|name| self.resolved.symbol_at(self.id, name)) else { return };
        if may_be_scalar(target)
            && let Some((symbol, components)) =
                scalar_variable_with_symbol(self.tree, self.resolved, self.id, target, symbol)
        {
            let variable = self.effects.variables.intern(symbol, components);
            let kind = if self.in_call { DefinitionKind::CallArgument } else { kind };
            // A substring or a parent component leaves the rest of the variable as it was.
            let kills = kills
                && target.parts.iter().all(|part| part.lists.is_empty())
                && !target.parts.last().is_some_and(|last| self.resolved.is_parent_component(last));
            self.effects.definitions.push(Definition { position: self.position, variable, kind, kills });
        }
        self.record_change(symbol);
    }

    /// Records that a variable may change. For an associate name, the variable that contains its selector may change
    /// too (19.6.7).
    fn record_change(&mut self, symbol: SymbolId) {
        let mut changed_symbol = canonical_symbol(self.resolved, symbol);
        self.effects.changes.push((changed_symbol, self.position));
        while let Some((statement, selector)) = selector_of(self.tree, self.resolved, changed_symbol)
            && let ExpressionKind::Reference(Reference { parts }) = &selector.kind
            && let Some(first) = parts.first()
            && let Some(variable) = self.resolved.symbol_at(statement, first.name.name)
            && variable != changed_symbol
        {
            changed_symbol = canonical_symbol(self.resolved, variable);
            self.effects.changes.push((changed_symbol, self.position));
        }
    }

    fn define_name(&mut self, name: Name, kind: DefinitionKind, kills: bool) {
        if let Some(symbol) = self.resolved.symbol_at(self.id, name) {
            self.define_symbol(symbol, kind, kills);
        }
    }

    /// Records a definition of a variable as a whole. `kills` says whether it certainly replaces the earlier value.
    pub(super) fn define_symbol(&mut self, symbol: SymbolId, kind: DefinitionKind, kills: bool) {
        let symbol = canonical_symbol(self.resolved, symbol);
        let variable = self.effects.variables.intern(symbol, Vec::new());
        self.effects.definitions.push(Definition { position: self.position, variable, kind, kills });
        self.record_change(symbol);
    }

    /// Records a variable that is passed to a function, which may change it.
    fn record_function_argument(&mut self, expression: &Expression) {
        match &expression.kind {
            ExpressionKind::Reference(reference) => self.define(reference, DefinitionKind::FunctionArgument, false),
            ExpressionKind::PercentFunction(_, argument) => self.record_function_argument(argument),
            ExpressionKind::Conditional(branches, default_value) => {
                branches.iter().for_each(|(_, value)| self.record_function_argument(value));
                self.record_function_argument(default_value);
            }
            // These expressions are plain values.
            ExpressionKind::Literal(_)
            | ExpressionKind::Complex(_)
            | ExpressionKind::Substring(..)
            | ExpressionKind::Parenthesised(_)
            | ExpressionKind::Unary(..)
            | ExpressionKind::Binary(_)
            | ExpressionKind::ArrayConstructor { .. }
            | ExpressionKind::ImpliedDo(_)
            | ExpressionKind::Star
            | ExpressionKind::Nil
            | ExpressionKind::Repeat(..) => {}
        }
    }

    /// Records the function call if the expression itself is one. Calls in its operands and arguments are not recorded.
    fn record_call_in(&mut self, expression: &'t Expression) {
        if let ExpressionKind::Reference(reference) = &expression.kind {
            self.record_call(reference);
        }
    }

    /// Records the function that a reference calls, excluding nested calls.
    fn record_call(&mut self, reference: &'t Reference) {
        if reference.parts.iter().all(|part| part.lists.is_empty()) {
            return;
        }
        let classes = self.resolved.classify(self.tree, self.id, reference);
        for (part, class) in reference.parts.iter().zip(classes) {
            let symbol = || self.resolved.symbol_at(self.id, part.name.name);
            if class == PartClass::Function && !symbol().is_some_and(|symbol| self.is_pure(symbol)) {
                let named = if reference.parts.len() == 1 { symbol() } else { None };
                let interface = named.and_then(|symbol| self.resolved.symbol(symbol).kind.interface());
                self.function_references.push((part, interface.map(|interface| &**interface)));
            }
        }
    }

    /// Records that the referenced non-intrinsic functions may change their arguments and non-local variables.
    fn record_function_effects(&mut self) {
        if self.function_references.is_empty() {
            return;
        }
        self.effects.calls.push(self.position);
        let functions = std::mem::take(&mut self.function_references);
        for (function, interface) in functions {
            for (position, argument) in function.lists.iter().flat_map(|list| &list.items).enumerate() {
                let ArgumentValue::Expression(value) = &argument.value else { continue };
                let dummy = interface.and_then(|interface| interface.dummy_for(argument, position, &self.tree.names));
                // The target of a pointer may change in spite of INTENT(IN), and so may that of a pointer component.
                let is_input = dummy.is_some_and(|dummy| {
                    dummy.attributes.intent == Some(Intent::In)
                        && !dummy.attributes.pointer
                        && dummy.type_.is_some_and(|type_| type_.intrinsic().is_some())
                });
                if !is_input {
                    self.record_function_argument(value);
                }
                walk_subexpressions(value, &mut |subexpression| self.record_scalar_use(subexpression, false));
            }
        }
    }

    fn is_pure(&self, function: SymbolId) -> bool {
        let kind = &self.resolved.symbol(function).kind;
        let is_declared = matches!(kind, SymbolKind::Function { interface: Some(interface) } if interface.is_pure);
        is_declared || (self.known.changes_nothing)(function)
    }
}

/// Returns whether an expression is a dummy argument of the statement function whose left side is `target`, such as `x`
/// in `f(x) = ...`.
fn is_dummy_of(target: &Reference, expression: &Expression) -> bool {
    let ExpressionKind::Reference(reference) = &expression.kind else { return false };
    let mut dummies = target.arguments().filter_map(|dummy| dummy.reference()?.as_name());
    reference.as_name().is_some_and(|name| dummies.any(|dummy| dummy.name == name.name))
}
