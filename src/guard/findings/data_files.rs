//! Names the file of an I/O statement that needs a review, and finds a statement at the other end of that file.

use camfort_diagnostics::Location;
use camfort_syntax::print::{Style, expression_text};
use camfort_syntax::{InputOutput, IoOperation, StatementId, StatementKind, Tree};
use rustc_hash::FxHashMap;

use crate::layout::array_report::{ArrayReport, Consumer, DataFile, UseClass};
use crate::record::Sources;

/// Adds its file to each review of an item of an I/O statement.
pub(super) fn name_files(sources: Sources<'_>, arrays: &mut [ArrayReport]) {
    let mut by_statement = FxHashMap::default();
    for report in arrays.iter_mut().flat_map(|array| &mut array.uses) {
        if let (UseClass::NotCompared, Consumer::Transfer(file)) = (report.class, &mut report.consumer) {
            let look_up = || data_file(sources, &report.location.location());
            file.clone_from(by_statement.entry(report.statement_location.location()).or_insert_with(look_up));
        }
    }
}

fn data_file(sources: Sources<'_>, item: &Location) -> Option<DataFile> {
    let views = sources.recordings.project.read(&item.path).ok()?.all_builds();
    let mut transfers = views.iter().flat_map(|view| transfers(view.tree()));
    let transfer = transfers.find(|transfer| transfer.location().encloses(item))?;

    let is_read = transfer.statement.operation == IoOperation::Read;
    let file = transfer.file();
    let name = match (&file, transfer.text("unit").as_deref()) {
        (Some(file), _) if file.starts_with(['\'', '"']) && !file.contains("//") => file.clone(),
        (Some(file), _) => format!("the file `{file}`"),
        (None, None | Some("*" | "5" | "6")) => format!("the standard {}", if is_read { "input" } else { "output" }),
        (None, Some(unit)) => format!("the file on unit `{unit}`"),
    };
    let wanted = if is_read { IoOperation::Write } else { IoOperation::Read };
    let counterpart = file.as_deref().and_then(file_name).and_then(|name| first_transfer(sources, name, wanted));
    Some(DataFile { name, is_read, counterpart })
}

/// Returns the first statement of the program that reads or writes a file with a name.
fn first_transfer(sources: Sources<'_>, name: &str, operation: IoOperation) -> Option<Location> {
    let Sources { recordings, versions, .. } = sources;
    let has_name = |text: &[u8]| text.windows(name.len()).any(|part| part == name.as_bytes());
    let mut files =
        versions.new.files.iter().filter(|file| versions.new.read(file).is_some_and(|text| has_name(&text.bytes)));
    files.find_map(|file| {
        let view = recordings.project.read(&file.path).ok()?;
        let mut transfers = transfers(view.tree()).filter(|transfer| transfer.statement.operation == operation);
        Some(transfers.find(|transfer| transfer.file().as_deref().and_then(file_name) == Some(name))?.location())
    })
}

/// Returns the last character constant in the value of FILE=, unless that is only an extension.
fn file_name(expression: &str) -> Option<&str> {
    expression.rsplit(['\'', '"']).nth(1).filter(|name| !name.is_empty() && !name.starts_with('.'))
}

/// An I/O statement in its tree.
struct Transfer<'t> {
    tree: &'t Tree,
    id: StatementId,
    statement: &'t InputOutput,
}

fn transfers(tree: &Tree) -> impl DoubleEndedIterator<Item = Transfer<'_>> {
    tree.statements.iter_enumerated().filter_map(move |(id, statement)| {
        let StatementKind::InputOutput(statement) = statement.kind.executed_statement() else { return None };
        Some(Transfer { tree, id, statement })
    })
}

impl Transfer<'_> {
    fn location(&self) -> Location {
        Location::from_span(&self.tree.source.texts, self.tree.statements[self.id].span)
    }

    /// Returns the value of a specifier as text.
    fn text(&self, keyword: &str) -> Option<String> {
        let names = &self.tree.names;
        Some(expression_text(self.statement.specifier(names, keyword)?, names, Style::Fortran))
    }

    /// Returns the value of FILE= in the last OPEN of the unit before this statement, in the same procedure.
    fn file(&self) -> Option<String> {
        let unit = self.text("unit")?;
        let opens_unit = |open: &Transfer<'_>| {
            open.statement.operation == IoOperation::Open
                && open.id < self.id
                && self.tree.unit_of[open.id] == self.tree.unit_of[self.id]
                && open.text("unit").or_else(|| open.text("newunit")).as_ref() == Some(&unit)
        };
        transfers(self.tree).rfind(opens_unit)?.text("file")
    }
}
