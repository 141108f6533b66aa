//! The data flow of a procedure's integer variables.
//!
//! The definitions come from `camfort-semantics`, except for the arguments of functions. In `x = f(i)` with an
//! undeclared `f`, these rules must allow for a change of `i`.

use camfort_semantics::flow::{Definition, DefinitionKind, UnitFlow, Use, unit_flow};
use camfort_semantics::names::PartClass;
use camfort_semantics::procedures::FileProcedures;
use camfort_syntax::visit::Access;
use camfort_syntax::{Intent, StatementId, UnitId};

use super::mentions::{Mention, MentionContext, Mentions};

/// Returns the data flow of a unit. Every read of an integer variable counts as a use, in statements of any kind.
pub(super) fn integer_flow(file: &FileProcedures<'_>, unit: UnitId, mentions: &Mentions<'_>) -> UnitFlow {
    let statements = file.statements(unit);
    let mut effects = file.effects(unit);
    effects.uses.clear();
    // The references decide which function arguments may be defined; they also cover names without a declaration.
    effects.definitions.retain(|definition| definition.kind != DefinitionKind::FunctionArgument);
    for mention in mentions.all().iter().filter(|mention| mention.is_read() && mention.reference.as_name().is_some()) {
        let symbol = file.resolved.symbol(mention.symbol);
        if !symbol.is_scalar_variable() || !symbol.type_.is_some_and(|type_| type_.is_integer()) {
            continue;
        }
        let (position, variable) = (mention.position, effects.variables.intern(mention.symbol, Vec::new()));
        effects.uses.push(Use { position, variable, is_data_flow: false });
        if mention.access != Access::Argument && may_define_argument(file, statements[position.index()], mention) {
            let kind = DefinitionKind::FunctionArgument;
            effects.definitions.push(Definition { position, variable, kind, kills: false });
        }
    }
    effects.sort();
    unit_flow(file.tree, file.resolved, unit, statements.to_vec(), effects)
}

/// Tests whether a reference is an actual argument that a function may define.
fn may_define_argument(file: &FileProcedures<'_>, id: StatementId, mention: &Mention<'_>) -> bool {
    let MentionContext::Argument { procedure, index } = mention.context else { return false };
    let [part] = procedure.parts.as_slice() else { return true };
    let Some(symbol) = file.resolved.symbol_at(id, part.name.name) else { return true };
    if file.resolved.classify_first_part(symbol, part) == PartClass::Unknown {
        return true;
    }
    let interface = file.resolved.symbol(symbol).kind.interface();
    let is_input = interface.zip(procedure.arguments().nth(index)).is_some_and(|(interface, argument)| {
        let dummy = interface.dummy_for(argument, index, &file.tree.names);
        interface.is_pure || dummy.is_some_and(|dummy| dummy.attributes.intent == Some(Intent::In))
    });
    !is_input && !file.is_pure(symbol)
}
