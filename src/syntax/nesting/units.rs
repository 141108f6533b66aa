//! The part of the block builder that opens and closes program units and handles CONTAINS.

use rustc_hash::FxHashMap;

use super::unbalanced::{end_text, unit_text};
use super::{TreeBuilder, end_name, previous_statement};
use crate::ast::names::Name;
use crate::ast::statement::{EndKind, StatementKind};
use crate::ast::tree::{ConstructKind, StatementId, Unit, UnitId, UnitKind};

/// Number of kinds in [`ConstructKind`], of which `Where` is the last.
const CONSTRUCT_KIND_COUNT: usize = ConstructKind::Where as usize + 1;

/// A program unit whose END has not been reached yet.
pub(super) struct OpenUnit {
    pub(super) id: UnitId,
    /// The number of open constructs outside the unit.
    pub(super) outer_construct_count: usize,
    /// Whether an executable statement has been seen in the unit.
    pub(super) has_executable: bool,
    /// The number of open constructs of each kind in the unit, excluding labelled DO loops.
    construct_counts: [u32; CONSTRUCT_KIND_COUNT],
    /// The number of open labelled DO loops in the unit, by label.
    label_counts: FxHashMap<u32, u32>,
    /// The number of open constructs in the unit, by construct name.
    name_counts: FxHashMap<Name, u32>,
}

impl OpenUnit {
    /// Returns whether a construct of this kind is open, ignoring labelled DO loops.
    pub(super) fn has_construct(&self, kind: ConstructKind) -> bool {
        self.construct_counts[kind as usize] > 0
    }

    pub(super) fn has_label(&self, label: u32) -> bool {
        self.label_counts.get(&label).is_some_and(|count| *count > 0)
    }

    pub(super) fn has_name(&self, name: Name) -> bool {
        self.name_counts.get(&name).is_some_and(|count| *count > 0)
    }

    pub(super) fn record_opened(&mut self, kind: ConstructKind, label: Option<u32>, name: Option<Name>) {
        match label {
            Some(label) => *self.label_counts.entry(label).or_default() += 1,
            None => self.construct_counts[kind as usize] += 1,
        }
        if let Some(name) = name {
            *self.name_counts.entry(name).or_default() += 1;
        }
    }

    pub(super) fn record_closed(&mut self, kind: ConstructKind, label: Option<u32>, name: Option<Name>) {
        let label_count = label.and_then(|label| self.label_counts.get_mut(&label));
        let count = label_count.unwrap_or(&mut self.construct_counts[kind as usize]);
        *count = count.saturating_sub(1);
        if let Some(name_count) = name.and_then(|name| self.name_counts.get_mut(&name)) {
            *name_count = name_count.saturating_sub(1);
        }
    }
}

impl TreeBuilder {
    fn open_unit(&mut self, kind: UnitKind, opening: Option<StatementId>, first: StatementId) -> UnitId {
        let id = self.tree.units.next_idx();
        let parent = self.open_units.last().map(|unit| unit.id);
        self.tree.units.push(Unit { kind, opening, first, last: first, contains: None, parent });
        self.open_units.push(OpenUnit {
            id,
            outer_construct_count: self.open_constructs.len(),
            has_executable: false,
            construct_counts: [0; CONSTRUCT_KIND_COUNT],
            label_counts: FxHashMap::default(),
            name_counts: FxHashMap::default(),
        });
        id
    }

    /// Opens a main program that has no PROGRAM statement.
    pub(super) fn open_implicit_main(&mut self, first: StatementId) -> UnitId {
        self.open_unit(UnitKind::MainProgram, None, first)
    }

    /// Opens a PROGRAM, MODULE, SUBMODULE or BLOCK DATA, which no other unit can enclose.
    pub(super) fn open_outermost(&mut self, id: StatementId, kind: UnitKind) {
        self.close_all(id);
        self.open_unit(kind, Some(id), id);
        self.assign_to_innermost(id);
    }

    /// Opens a SUBROUTINE, a FUNCTION or a separate module procedure. Directly inside an interface block, it becomes an
    /// interface body. After CONTAINS, it becomes a contained subprogram. Anywhere else it becomes a top-level unit,
    /// and all open units are closed first.
    pub(super) fn open_procedure(&mut self, id: StatementId, kind: UnitKind) {
        let kind = loop {
            match self.innermost_construct() {
                Some(construct) if self.kind(construct) == ConstructKind::Interface => break UnitKind::InterfaceBody,
                Some(_) => {
                    self.take_contains_from_type();
                    self.close_unended(id);
                }
                None => match self.open_units.last() {
                    // A REQUIREMENT contains the interfaces of its parameters.
                    Some(unit) if self.is_template_without_contains(unit.id) => break UnitKind::InterfaceBody,
                    Some(unit) if self.tree.units[unit.id].contains.is_none() => self.close_unit_unended(id),
                    _ => break kind,
                },
            }
        };
        self.open_unit(kind, Some(id), id);
        self.assign_to_innermost(id);
    }

    /// Opens a TEMPLATE or REQUIREMENT, which is a unit inside the specification part of another unit.
    pub(super) fn open_template(&mut self, id: StatementId) {
        self.close_constructs(id);
        self.open_unit(UnitKind::Template, Some(id), id);
        self.assign_to_innermost(id);
    }

    /// Moves a CONTAINS statement to the enclosing unit when the type definition that received it turns out to lack END
    /// TYPE.
    fn take_contains_from_type(&mut self) {
        let (Some(construct), Some(unit)) = (self.innermost_construct(), self.open_units.last()) else { return };
        let unit = &mut self.tree.units[unit.id];
        let construct = &mut self.tree.constructs[construct];
        if construct.kind == ConstructKind::DerivedType && unit.contains.is_none() && construct.headers.len() > 1 {
            unit.contains = construct.headers.pop();
        }
    }

    /// Handles `module procedure …` and `procedure …`.
    pub(super) fn add_procedure_names(&mut self, id: StatementId, module: bool) {
        let in_interface =
            self.innermost_construct().is_some_and(|construct| self.kind(construct) == ConstructKind::Interface);
        let statement = &mut self.tree.statements[id];
        if in_interface && let StatementKind::TypeBoundProcedure { bindings, .. } = &statement.kind {
            let names = bindings.iter().map(|binding| binding.name).collect();
            statement.kind = StatementKind::ModuleProcedure { has_module_keyword: false, names };
        }
        let is_single = matches!(&statement.kind, StatementKind::ModuleProcedure { names, .. } if names.len() == 1);
        let in_contains = self.open_units.iter().any(|unit| self.tree.units[unit.id].contains.is_some());
        if module && is_single && in_contains && !in_interface {
            return self.open_procedure(id, UnitKind::ModuleProcedure);
        }
        self.ensure_unit(id);
        self.assign_to_innermost(id);
    }

    fn is_template_without_contains(&self, unit: UnitId) -> bool {
        let unit = &self.tree.units[unit];
        unit.kind == UnitKind::Template && unit.contains.is_none()
    }

    /// Records a CONTAINS statement for the open type definition, or else for the unit.
    pub(super) fn add_contains(&mut self, id: StatementId) {
        let unit = self.ensure_unit(id);
        let in_type =
            self.innermost_construct().filter(|construct| self.kind(*construct) == ConstructKind::DerivedType);
        if let Some(construct) = in_type
            && let headers = &mut self.tree.constructs[construct].headers
            && headers.len() == 1
        {
            headers.push(id);
            return self.assign_to_innermost(id);
        }
        self.close_constructs(id);
        self.tree.units[unit].contains.get_or_insert(id);
        self.assign_to_innermost(id);
    }

    /// Handles an END INTERFACE inside an interface body that lacks its own END, by closing that body.
    pub(super) fn leave_interface_body(&mut self, id: StatementId, end_kind: EndKind) {
        while end_kind == EndKind::Interface
            && self.open_units.last().is_some_and(|unit| {
                !unit.has_construct(ConstructKind::Interface)
                    && self.tree.units[unit.id].kind == UnitKind::InterfaceBody
            })
        {
            self.close_unit_unended(id);
        }
    }

    /// Handles END, END SUBROUTINE and similar statements.
    pub(super) fn end_of_unit(&mut self, id: StatementId, end_kind: Option<EndKind>) {
        let unit_index = match end_kind {
            None => self.open_units.len().checked_sub(1),
            Some(end_kind) => self.ended_unit(id, end_kind),
        };
        if let Some(unit_index) = unit_index {
            while self.open_units.len() > unit_index + 1 {
                self.close_unit_unended(id);
            }
            self.check_unit_end(id, end_kind);
        } else if self.open_units.is_empty()
            && matches!(end_kind, None | Some(EndKind::Program))
            && !self.has_main_program()
        {
            // An END statement alone is a main program.
            self.open_implicit_main(id);
        } else {
            self.report_surplus_end(id, end_kind);
            return self.assign_to_innermost(id);
        }
        self.close_constructs(id);
        self.assign_to_innermost(id);
        self.close_unit(id);
    }

    fn has_main_program(&self) -> bool {
        self.tree.units.iter().any(|unit| unit.kind == UnitKind::MainProgram)
    }

    fn report_surplus_end(&mut self, id: StatementId, end_kind: Option<EndKind>) {
        match end_kind {
            None => self.report_unbalanced(id, "END without its opening statement".to_owned()),
            Some(end_kind) => {
                self.report_surplus(id, end_kind, format!("{} without its opening statement", end_text(end_kind)))
            }
        }
    }

    /// Returns the index of the open unit that an END statement closes. The unit is matched by kind and name, or else
    /// by kind. An END for the wrong kind of procedure closes the innermost procedure.
    fn ended_unit(&self, id: StatementId, end_kind: EndKind) -> Option<usize> {
        let name = end_name(&self.tree.statements[id]);
        let has_same_kind = |unit: &OpenUnit| self.unit_end_kind(unit.id) == end_kind;
        let has_same_name = |unit: &OpenUnit| self.may_be_named(unit.id, name);
        let is_procedure = |end_kind| matches!(end_kind, EndKind::Subroutine | EndKind::Function | EndKind::Procedure);
        let same_sort = |unit: &OpenUnit| is_procedure(end_kind) && is_procedure(self.unit_end_kind(unit.id));
        let innermost = self.open_units.last()?;
        self.open_units
            .iter()
            .rposition(|unit| has_same_kind(unit) && has_same_name(unit))
            .or_else(|| (same_sort(innermost) && has_same_name(innermost)).then_some(self.open_units.len() - 1))
            .or_else(|| self.open_units.iter().rposition(has_same_kind))
            .or_else(|| same_sort(innermost).then_some(self.open_units.len() - 1))
    }

    /// Reports an END whose kind or name differs from that of the innermost unit.
    fn check_unit_end(&mut self, id: StatementId, end_kind: Option<EndKind>) {
        let (Some(end_kind), Some(unit)) = (end_kind, self.open_units.last()) else { return };
        let (unit, name) = (unit.id, end_name(&self.tree.statements[id]));
        if self.unit_end_kind(unit) != end_kind || !self.may_be_named(unit, name) {
            let quoted_name = name.map_or(String::new(), |name| format!(" '{}'", self.tree.names.text(name)));
            self.report_unbalanced(
                id,
                format!("{}{quoted_name} ends {}", end_text(end_kind), unit_text(&self.tree, unit)),
            );
        }
    }

    /// Returns whether the name in an END statement fits a unit. A missing name on either side fits.
    fn may_be_named(&self, unit: UnitId, name: Option<Name>) -> bool {
        name.is_none() || self.tree.unit_name(unit).is_none_or(|unit_name| Some(unit_name) == name)
    }

    /// Returns the kind of END that a unit needs.
    fn unit_end_kind(&self, unit: UnitId) -> EndKind {
        let unit = &self.tree.units[unit];
        let opening = unit.opening.map(|id| &self.tree.statements[id].kind);
        match (unit.kind, opening) {
            (UnitKind::InterfaceBody, Some(StatementKind::Function(_))) | (UnitKind::Function, _) => EndKind::Function,
            (UnitKind::InterfaceBody, _) | (UnitKind::Subroutine, _) => EndKind::Subroutine,
            (UnitKind::MainProgram, _) => EndKind::Program,
            (UnitKind::Module, _) => EndKind::Module,
            (UnitKind::Submodule, _) => EndKind::Submodule,
            (UnitKind::BlockData, _) => EndKind::BlockData,
            (UnitKind::Template, Some(StatementKind::Template { is_requirement: true, .. })) => EndKind::Requirement,
            (UnitKind::Template, _) => EndKind::Template,
            (UnitKind::ModuleProcedure, _) => EndKind::Procedure,
        }
    }

    /// Closes the open constructs of the innermost unit before `next_statement`, and reports their missing ends.
    fn close_constructs(&mut self, next_statement: StatementId) {
        while self.innermost_construct().is_some() {
            self.close_unended(next_statement);
        }
    }

    fn close_unit(&mut self, last: StatementId) {
        if let Some(unit) = self.open_units.pop() {
            let unit = &mut self.tree.units[unit.id];
            unit.last = last.max(unit.first);
        }
    }

    /// Closes the innermost unit and its constructs before `next_statement`, and reports their missing ends.
    ///
    /// A missing END is not reported for a main program without PROGRAM. Statements with neither a header nor an END
    /// are assumed to be a fragment that other files include.
    fn close_unit_unended(&mut self, next_statement: StatementId) {
        self.close_constructs(next_statement);
        let Some(unit) = self.open_units.last().map(|unit| unit.id) else { return };
        if let Some(opening) = self.tree.units[unit].opening {
            let text = format!("{} has no {}", unit_text(&self.tree, unit), end_text(self.unit_end_kind(unit)));
            self.report_unbalanced(opening, text);
        }
        self.close_unit(previous_statement(next_statement));
    }

    /// Closes all open units and constructs before `next_statement`.
    pub(super) fn close_all(&mut self, next_statement: StatementId) {
        while !self.open_units.is_empty() {
            self.close_unit_unended(next_statement);
        }
    }
}
