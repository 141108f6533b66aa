//! Searches the whole program for an external procedure, and for the statements that assign or allocate a variable.
//!
//! Parsing every file would take longer than the runs. A scan of the bytes first finds the few files that matter.

use std::sync::{Arc, PoisonError};

use camfort_semantics::names::{SymbolKind, nearest_files};
use camfort_source::{contains_word, is_name_byte};
use camfort_syntax::visit::{Access, walk_references, walk_subexpressions};
use camfort_syntax::*;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::{Entity, EntityKey, File, FileId, Program, ProgramUnit, Site};
use crate::hash::{hash_text, mix};

/// The maximum number of files that are parsed to answer one question.
const MAX_CANDIDATES: usize = 4;

/// The ways in which a word can appear in a line.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Mention {
    /// After SUBROUTINE or FUNCTION.
    Defined,
    /// Before `=`, perhaps with subscripts, in a line that is not a declaration.
    Assigned,
    /// Before a parenthesis, in an ALLOCATE statement.
    Allocated,
}

/// The statements that mention a variable in one way, or `None` if the search was given up.
pub(super) type SearchResults = FxHashMap<(EntityKey, Mention), Option<Arc<[Site]>>>;

/// For each word and kind of mention, the files that have it.
#[derive(Debug, Default)]
pub(super) struct WordIndex(FxHashMap<u64, SmallVec<[FileId; 2]>>);

impl WordIndex {
    fn add_file(&mut self, id: FileId, text: &[u8]) {
        let (mut is_allocation, mut is_continued) = (false, false);
        for line in text.split(|&byte| byte == b'\n') {
            let line = line.split(|&byte| byte == b'!').next().unwrap_or(line);
            let continues_fixed_form = line.starts_with(b"     ") && line.get(5).is_some_and(|&byte| byte != b' ');
            is_allocation &= is_continued || continues_fixed_form || line.trim_ascii().is_empty();
            is_continued = line.trim_ascii_end().ends_with(b"&") || is_continued && line.trim_ascii().is_empty();
            let is_declaration = line.windows(2).any(|pair| pair == b"::");
            let (mut rest, mut previous) = (line, &[][..]);
            while let Some(start) = rest.iter().position(u8::is_ascii_alphabetic) {
                let length = rest[start..].iter().take_while(|&&byte| is_name_byte(byte)).count();
                let word = &rest[start..start + length];
                rest = rest[start + length..].trim_ascii_start();
                is_allocation |= word == b"allocate";
                let mention = if matches!(previous, b"subroutine" | b"function") {
                    Some(Mention::Defined)
                } else if is_allocation && rest.starts_with(b"(") {
                    Some(Mention::Allocated)
                } else {
                    (!is_declaration && precedes_assignment(rest)).then_some(Mention::Assigned)
                };
                if let Some(mention) = mention {
                    let files = self.0.entry(mix(hash_text(word), mention as u64)).or_default();
                    files.extend((files.last() != Some(&id)).then_some(id));
                }
                previous = word;
            }
        }
    }
}

/// Returns whether a text starts with the `=` of an assignment, perhaps after subscripts.
fn precedes_assignment(mut text: &[u8]) -> bool {
    if text.starts_with(b"(") {
        let mut depth = 0;
        let closes = |&byte: &u8| {
            depth += i32::from(byte == b'(') - i32::from(byte == b')');
            depth == 0
        };
        text = text.iter().position(closes).map_or(&[][..], |end| text[end + 1..].trim_ascii_start());
    }
    text.starts_with(b"=") && !matches!(text.get(1), Some(b'=' | b'>'))
}

/// A piece of syntax, with the statement in whose scope it is evaluated.
pub(crate) type Located<'p, T> = (&'p File, StatementId, &'p T);

impl Program<'_> {
    fn files_with(&self, word: &str, mention: Mention) -> &[FileId] {
        let index = self.words.get_or_init(|| {
            let mut index = WordIndex::default();
            for (id, path) in self.paths.iter_enumerated() {
                index.add_file(id, &self.project.options().files.read(path).unwrap_or_default().to_ascii_lowercase());
            }
            index
        });
        index.0.get(&mix(hash_text(word), mention as u64)).map_or(&[], |files| files)
    }

    /// Returns the external procedure with a lower-case name. Of several, only one that is nearest to `user` counts.
    pub(crate) fn external<'a>(&'a self, user: &'a File, name: &str) -> Option<ProgramUnit<'a>> {
        let defined_in = |file: &'a File| {
            let id = file.unit(None, name).filter(|&id| file.tree.subprogram(id).is_some())?;
            Some(ProgramUnit { file, id })
        };
        defined_in(user).or_else(|| {
            let candidates = self.files_with(name, Mention::Defined).iter().take(2 * MAX_CANDIDATES);
            let units = Vec::from_iter(candidates.filter_map(|&id| defined_in(self.file(id)?)));
            let paths = Vec::from_iter(units.iter().map(|unit| self.paths[unit.file.id]));
            let [nearest] = nearest_files(&paths, &user.tree.source.texts.root().path)[..] else { return None };
            Some(units[nearest])
        })
    }

    /// Returns the statements that assign or allocate a variable. Returns `None` if there are too many files to search,
    /// or if a namelist may assign the variable.
    fn statements_with(&self, variable: Entity<'_>, mention: Mention) -> Option<Arc<[Site]>> {
        let table = || self.mentions.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (variable.key(), mention);
        let known = table().get(&key).cloned();
        known.unwrap_or_else(|| {
            let sites = self.search_statements(variable, mention).map(Arc::from);
            table().entry(key).or_insert(sites).clone()
        })
    }

    fn search_statements(&self, variable: Entity<'_>, mention: Mention) -> Option<Vec<Site>> {
        let mut others = Vec::from_iter(
            self.files_with(variable.name(), mention).iter().copied().filter(|&id| id != variable.file.id),
        );
        if others.len() > MAX_CANDIDATES {
            // The farthest files are usually tests and tools, with variables of their own.
            let own_path = self.paths[variable.file.id];
            let nearness =
                |&id: &FileId| self.paths[id].iter().zip(own_path).take_while(|(one, other)| one == other).count();
            let (least, most) = (others.iter().map(nearness).min(), others.iter().map(nearness).max());
            others.retain(|id| least == most || Some(nearness(id)) > least);
        }
        if others.len() > MAX_CANDIDATES {
            return None;
        }
        let (qualified_name, mut sites) = (variable.qualified_name(), Vec::new());
        for file in others.into_iter().filter_map(|id| self.file(id)).chain([variable.file]) {
            let Some(name) = file.tree.names.get(variable.name()) else { continue };
            let is_variable = |symbol| Entity { file, id: symbol }.qualified_name() == qualified_name;
            for (id, statement) in file.tree.statements.iter_enumerated() {
                if !contains_word(file.source_text(id), variable.name().as_bytes()) {
                    continue;
                }
                if let (StatementKind::Namelist(groups), Mention::Assigned) = (&statement.kind, mention)
                    && groups.iter().flat_map(|group| &group.entities).any(|entity| entity.name.name == name)
                {
                    return None;
                }
                walk_references(&file.tree.names, &statement.kind, &mut |reference, access| {
                    let is_wanted =
                        if mention == Mention::Allocated { access == Access::Allocated } else { defines(access) };
                    if is_wanted
                        && reference.parts[0].name.name == name
                        && file.names.symbol_at(id, name).is_some_and(is_variable)
                    {
                        sites.push(file.site(id));
                    }
                });
            }
        }
        Some(sites)
    }

    /// Returns whether the program has no statement that assigns or reads into a variable. A call may still change it.
    pub(crate) fn is_never_assigned(&self, variable: Entity<'_>) -> bool {
        self.statements_with(variable, Mention::Assigned).is_some_and(|sites| sites.is_empty())
    }

    /// Returns the value in the only assignment to a module or COMMON variable, as in `i1 = imax + 1`, if that value
    /// depends only on other such variables.
    pub(crate) fn only_definition(&self, variable: Entity<'_>) -> Option<Located<'_, Expression>> {
        let [Site { file, statement }] = self.statements_with(variable, Mention::Assigned)?[..] else { return None };
        let file = self.file(file)?;
        let StatementKind::Assignment { target, value } = &file.tree.statements[statement].kind else { return None };
        target.as_name()?;
        // A constant is usually a default, which the configuration or a call replaces.
        (global_variable_count(file, statement, value)? > 0).then_some((file, statement, value))
    }

    /// Returns the bounds with which a module variable is allocated, if all its ALLOCATE statements agree.
    pub(crate) fn allocation(&self, variable: Entity<'_>) -> Option<Located<'_, ArgumentList>> {
        let mut objects = Vec::new();
        for site in self.statements_with(variable, Mention::Allocated)?.iter() {
            objects.extend(allocated_objects(self.file(site.file)?, site.statement, variable.name()));
        }
        objects.retain(|(_, _, object)| object.parts.len() == 1);
        common_bounds(&objects)
    }
}

/// Returns the bounds with which a file allocates components of this name, if all its ALLOCATE statements agree.
pub(crate) fn component_allocation<'a>(file: &'a File, name: &str) -> Option<Located<'a, ArgumentList>> {
    let objects = file.allocations.iter().flat_map(|&id| allocated_objects(file, id, name));
    common_bounds(&Vec::from_iter(objects.filter(|(_, _, object)| object.parts.len() > 1)))
}

/// Returns the objects of an ALLOCATE statement whose last part has a name.
fn allocated_objects<'a>(file: &'a File, id: StatementId, name: &str) -> Vec<Located<'a, Reference>> {
    let StatementKind::Allocate { objects, .. } = file.tree.statements[id].kind.executed_statement() else {
        return Vec::new();
    };
    let has_name = |object: &&Reference| object.parts.last().is_some_and(|part| file.text(part.name.name) == name);
    objects.iter().filter(has_name).map(|object| (file, id, object)).collect()
}

fn common_bounds<'a>(objects: &[Located<'a, Reference>]) -> Option<Located<'a, ArgumentList>> {
    let bounds = |&(file, id, object): &Located<'a, Reference>| Some((file, id, object.parts.last()?.lists.first()?));
    let text = |object| {
        bounds(object).map(|(file, id, list)| file.tree.excerpt(id, list.span).replace(' ', "").to_lowercase())
    };
    let first = objects.first()?;
    objects.iter().all(|object| text(object) == text(first)).then(|| bounds(first))?
}

fn defines(access: Access) -> bool {
    matches!(access, Access::Assigned | Access::Input | Access::DoVariable | Access::Specifier)
}

/// Returns the number of module and COMMON variables in an expression. Returns `None` if the expression needs anything
/// but those, constants and intrinsic functions.
pub(crate) fn global_variable_count(file: &File, statement: StatementId, expression: &Expression) -> Option<usize> {
    let mut count = Some(0);
    walk_subexpressions(expression, &mut |operand| {
        let ExpressionKind::Reference(reference) = &operand.kind else { return };
        let symbol = file.names.symbol_at(statement, reference.parts[0].name.name).map(|id| file.names.symbol(id));
        count = match symbol.map(|symbol| (&symbol.kind, symbol.use_associated || symbol.in_common)) {
            Some((SymbolKind::Variable, true)) => count.map(|count| count + 1),
            Some((SymbolKind::Parameter(_) | SymbolKind::Intrinsic, _)) => count,
            _ => None,
        };
    });
    count
}
