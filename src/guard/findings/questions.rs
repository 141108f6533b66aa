//! Words a review as a question: what has changed, and what the reader must check.

use camfort_diagnostics::paths;
use camfort_project::workspace::Side::{self, New, Old};
use camfort_source::limits::Hint;

use crate::align::dimensions::element_count;
use crate::layout::array_report::{ArrayReport, Cause, ComparedUse, Consumer, DataFile, Doubt};
use crate::message::{Message, fortran, message, quoted};
use crate::snapshot::affine::SymbolicSubscript;
use crate::snapshot::subscripts_text;

/// The length of the old and the new bounds, in bytes, beyond which a question describes the change in words.
const MAX_BOUNDS_LENGTH: Hint = 100;

/// Code or data that may depend on the old layout. In real commits, the first kinds were most often the slip.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Destination {
    /// The other operands of an array expression.
    Operands,
    /// A file, by the phrase that names it.
    File(String),
    Other(Doubt),
    /// The procedures with source.
    Procedures,
}

impl Destination {
    pub(super) fn new(report: &ComparedUse) -> Self {
        use Doubt::{Callee, Elements, Extents, Shapes, SharedBounds};
        let doubt = match report.cause {
            Some(Cause::Doubt(doubt)) => doubt,
            Some(Cause::Callee(_)) => return Destination::Other(Callee),
            Some(Cause::Bounds(_)) => Shapes,
            Some(Cause::Header { .. }) | None => Doubt::Layout,
        };
        match (&report.consumer, doubt) {
            (Consumer::Transfer(Some(file)), Elements) => Destination::File(file.name.clone()),
            (Consumer::Namelist, Elements) => Destination::File("the namelist input".to_owned()),
            (Consumer::Procedure, Callee | Extents | Shapes | SharedBounds) => Destination::Procedures,
            (_, Shapes) => Destination::Operands,
            (_, doubt) => Destination::Other(doubt),
        }
    }
}

/// Returns the question about a use. `changed` is the array whose change has raised it.
pub(super) fn question(report: &ComparedUse, changed: &ArrayReport) -> Message {
    let change = change_text(changed).unwrap_or_else(|| report.message.clone());
    let question = match (Destination::new(report), &report.consumer, &report.cause) {
        (_, _, Some(Cause::Callee(procedure))) => message!("Does the call of ", quoted(procedure.text()), " follow?"),
        (Destination::File(_), Consumer::Transfer(Some(file)), _) => return message!(change, file_question(file)),
        (Destination::File(_), ..) => message!("Does old namelist input still set the same elements?"),
        (Destination::Operands, ..) => message!(doubt_question(Doubt::Shapes)),
        (Destination::Procedures, ..) => message!(doubt_question(Doubt::Callee)),
        (Destination::Other(doubt), ..) => message!(doubt_question(doubt)),
    };
    message!(change, ". ", question)
}

/// States the old and the new shape of an array, if it has changed.
fn change_text(array: &ArrayReport) -> Option<Message> {
    let name = quoted(array.array.name());
    let text = |bounds: &[SymbolicSubscript]| fortran(&subscripts_text(bounds));
    if array.was_scalar() {
        return Some(message!(
            name,
            " was a scalar, and now has the bounds ",
            text(&array.new_declaration.as_ref()?.bounds)
        ));
    } else if !array.is_changed() {
        return None;
    }

    let [old, new] = array.bounds.each_ref().map(|bounds| text(bounds));
    let count = |side: Side| match &array.bounds[side][..] {
        [bounds] if array.layout.keeps_indices() => element_count(bounds)?.as_constant(),
        _ => None,
    };
    Some(if let (Some(old), Some(new @ 2..)) = (count(Old), count(New)) {
        message!(name, " now has ", new, " elements, not ", old)
    } else if old == new || old.plain_text().len() + new.plain_text().len() > MAX_BOUNDS_LENGTH {
        message!(name, " has a new layout: ", array.layout.description())
    } else {
        message!(name, " now has the bounds ", new, ", not ", old)
    })
}

fn file_question(DataFile { name, is_read, counterpart }: &DataFile) -> String {
    let (verb, other) = if *is_read { ("needs", "writer") } else { ("has", "reader") };
    let place =
        counterpart.as_ref().map_or_default(|place| format!(" at {}:{}", paths::text(&place.path), place.start.line));
    format!(", so {name} {verb} another layout. Does its {other}{place} follow?")
}

fn doubt_question(doubt: Doubt) -> &'static str {
    match doubt {
        Doubt::Layout | Doubt::Mention => "Must this line follow?",
        Doubt::MovedUse | Doubt::Subscripts | Doubt::NewElements => "Does this use still select the right elements?",
        Doubt::Reach => "Does this use stay within the new bounds?",
        Doubt::Elements => "Are these the right elements, in the right order?",
        Doubt::InitialValue => "Does the array get its values before it is read?",
        Doubt::Iterations => "Does each iteration still get the value that it needs?",
        Doubt::Intrinsic => "Is another result meant here?",
        Doubt::Shapes => "Do these arrays still conform?",
        Doubt::Reallocation => "Should this assignment reallocate its target with another lower bound?",
        Doubt::Extents | Doubt::Callee => "Does the called procedure follow?",
        Doubt::Strides => "Does this work with elements that are not contiguous?",
        Doubt::Alias => "Does the called procedure work without a copy of its argument?",
        Doubt::SharedBounds => "Does the array get the bounds that its uses expect?",
        Doubt::Namesake | Doubt::OtherOwner => "Which array is meant here?",
    }
}
