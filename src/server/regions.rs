//! Finds the declaration of a region variable, and renames it.

use std::collections::HashMap;
use std::path::{Path, PathBuf};

use camfort_diagnostics::paths;
use camfort_project::analysis::Session;
use camfort_stencil::assist::RegionMention;
use camfort_stencil::{Assist, AssistOutcome};
use gen_lsp_types::{Location, Position, TextEdit, Uri, WorkspaceEdit};

use super::lines::{PositionMap, contains_position};

/// Finds the declaration and the uses of a region variable that a document mentions. Other files are read through the
/// session.
pub(super) struct RegionNavigator<'r> {
    pub path: &'r Path,
    pub uri: &'r Uri,
    pub outcome: &'r AssistOutcome,
    pub positions: &'r PositionMap<'r>,
    pub session: &'r Session<'r, Assist>,
}

impl RegionNavigator<'_> {
    /// Returns the mention of a region variable at a position.
    pub(super) fn mention(&self, position: Position) -> Option<&RegionMention> {
        let cursor = self.positions.line_column(position);
        self.outcome.regions.iter().find(|mention| contains_position(&mention.location, cursor))
    }

    /// Returns the location at which the region variable at a position is declared.
    pub(super) fn declaration(&self, position: Position) -> Option<Location> {
        let cursor_mention = self.mention(position)?;
        let is_wanted =
            |mention: &&RegionMention| mention.is_declaration && mention.variable == cursor_mention.variable;
        if cursor_mention.file == self.path {
            let declaration = self.outcome.regions.iter().find(is_wanted)?;
            return Some(Location { uri: self.uri.clone(), range: self.positions.range(&declaration.location) });
        }
        let (text, mentions) = self.mentions_in(&cursor_mention.file)?;
        let declaration = mentions.iter().find(is_wanted)?;
        let range = PositionMap::new(&text).range(&declaration.location);
        Some(Location { uri: paths::uri(&cursor_mention.file).into(), range })
    }

    /// Returns the edits that rename the region variable at a position in all files.
    ///
    /// # Errors
    ///
    /// If there is no region variable there, or a file already has a region variable with the new name.
    pub(super) fn rename(&self, position: Position, name: &str) -> Result<WorkspaceEdit, String> {
        let variable = &self.mention(position).ok_or("there is no region variable here")?.variable;
        let mut changes: HashMap<Uri, Vec<TextEdit>> = HashMap::new();
        changes.extend(self.edits(self.uri, self.positions, &self.outcome.regions, variable, name)?);
        for path in self.other_files_containing(&variable.name) {
            if let Some((text, mentions)) = self.mentions_in(&path) {
                let (uri, positions): (Uri, _) = (paths::uri(&path).into(), PositionMap::new(&text));
                changes.extend(self.edits(&uri, &positions, &mentions, variable, name)?);
            }
        }
        Ok(WorkspaceEdit { changes: Some(changes), ..WorkspaceEdit::default() })
    }

    /// Returns the edits that rename the region variable in one file, if the file mentions it.
    fn edits(
        &self,
        uri: &Uri,
        positions: &PositionMap<'_>,
        mentions: &[RegionMention],
        variable: &camfort_stencil::assist::RegionVariable,
        name: &str,
    ) -> Result<Option<(Uri, Vec<TextEdit>)>, String> {
        let edit =
            |mention: &RegionMention| TextEdit { range: positions.range(&mention.location), new_text: name.into() };
        let edits: Vec<TextEdit> = mentions.iter().filter(|mention| mention.variable == *variable).map(edit).collect();
        let is_taken = |mention: &RegionMention| mention.variable.name == name.to_ascii_lowercase();
        if !edits.is_empty() && variable.name != name.to_ascii_lowercase() && mentions.iter().any(is_taken) {
            return Err(format!("'{}' already has a region variable '{name}'", uri.as_ref()));
        }
        Ok((!edits.is_empty()).then(|| (uri.clone(), edits)))
    }

    /// Returns the other files of the project that contain a word.
    fn other_files_containing(&self, word: &str) -> Vec<PathBuf> {
        let project = self.session.project();
        let has_word = |path: &&PathBuf| {
            let bytes = project.options().files.read(path).unwrap_or_default();
            memchr::memmem::find(&bytes.to_ascii_lowercase(), word.as_bytes()).is_some()
        };
        project.paths().iter().filter(|path| *path != self.path).filter(has_word).cloned().collect()
    }

    /// Returns the text of another file, and the region variables that it mentions.
    fn mentions_in(&self, path: &Path) -> Option<(String, Vec<RegionMention>)> {
        let view = self.session.project().read(path).ok()?;
        let mentions = self.session.query(|assist, context| assist.regions(&view, context));
        Some((String::from_utf8_lossy(view.bytes()).into_owned(), mentions))
    }
}

/// Checks that a word is a valid name for a region variable.
///
/// # Errors
///
/// If the name is invalid.
pub(super) fn check_name(name: &str) -> Result<(), String> {
    let starts_with_letter = name.starts_with(|first: char| first.is_ascii_alphabetic());
    if starts_with_letter && name.chars().all(|character| character.is_ascii_alphanumeric() || character == '_') {
        return Ok(());
    }
    Err(format!("'{name}' is not a valid name: use a letter followed by letters, digits or underscores"))
}
