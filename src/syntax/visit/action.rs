//! Visits the names and expressions in input/output statements, image control statements, and the headers of loops and
//! constructs (clauses 9, 11 and 12).

use super::access::Access;
use super::declaration::{walk_dimensions, walk_names};
use super::expression::walk_type_spec;
use super::visitor::{StatementVisitor, Visitor};
use crate::ast::control::*;
use crate::ast::declaration::Association;
use crate::ast::expression::{ArgumentList, ArgumentValue, Expression, Reference};
use crate::ast::input_output::*;
use crate::ast::names::{Identifier, Name};
use crate::ast::statement::*;

pub(super) fn walk_objects<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, references: &'t [Reference], access: Access) {
    references.iter().for_each(|reference| visitor.reference(reference, access));
}

/// Visits the options of ALLOCATE (R928) and similar statements. STAT= and ERRMSG= are defined, and SOURCE= and MOLD=
/// are read.
pub(super) fn walk_options<'t, V: StatementVisitor<'t> + ?Sized>(
    visitor: &mut V,
    options: &'t [(Identifier, Expression)],
) {
    for (keyword, value) in options {
        let access = status_access(visitor.names().text(keyword.name));
        visitor.expression(value, access);
    }
}

/// Visits a parenthesised option list: R1165 sync-stat-list of CRITICAL and END TEAM.
pub(super) fn walk_option_list<'t, V: StatementVisitor<'t> + ?Sized>(visitor: &mut V, options: &'t ArgumentList) {
    for option in &options.items {
        let Some(value) = option.expression() else { continue };
        let access = option.keyword.map_or(Access::Read, |keyword| status_access(visitor.names().text(keyword.name)));
        visitor.expression(value, access);
    }
}

fn status_access(keyword: &str) -> Access {
    match keyword {
        "stat" | "errmsg" | "acquired_lock" | "pinned" => Access::Specifier,
        "source" | "mold" | "new_index" | "until_count" | "stream" => Access::Read,
        _ => Access::Argument,
    }
}

/// Visits the arguments of an image control statement (R1164 to R1181). The variables that synchronise images are both
/// read and defined.
pub(super) fn walk_image_control<'t, V: StatementVisitor<'t> + ?Sized>(
    visitor: &mut V,
    keywords: Name,
    arguments: &'t ArgumentList,
) {
    let operation = visitor.names().text(keywords);
    for (position, argument) in arguments.items.iter().enumerate() {
        let ArgumentValue::Expression(value) = &argument.value else { continue };
        let access = match (operation, argument.keyword) {
            (_, Some(keyword)) => status_access(visitor.names().text(keyword.name)),
            ("sync all" | "sync images" | "sync memory" | "sync team", None) => Access::Read,
            // R1175: the number of the team, then the variable.
            ("form team", None) if position == 0 => Access::Read,
            // EVENT POST, EVENT WAIT, FORM TEAM, LOCK, UNLOCK, NOTIFY WAIT
            (_, None) => Access::Synchronized,
        };
        visitor.expression(value, access);
    }
}

pub(super) fn walk_input_output<'t, V: StatementVisitor<'t> + ?Sized>(visitor: &mut V, statement: &'t InputOutput) {
    for (keyword, value) in statement.specifiers(visitor.names()) {
        visitor.expression(value, specifier_access(statement.operation, keyword));
    }
    let access = item_access(statement.operation);
    for (position, item) in statement.items.iter().enumerate() {
        // DEFINE FILE unit(records, length, U, variable): the variable has the number of the next record.
        let is_record_number = position % DEFINED_FILE_ITEMS + 1 == DEFINED_FILE_ITEMS;
        let access = if access == Access::Specifier && !is_record_number { Access::Read } else { access };
        visitor.expression(item, access);
    }
}

impl IoOperation {
    /// Returns whether the statement assigns to the variables in its item list, as READ does.
    pub fn is_input(self) -> bool {
        item_access(self) == Access::Input
    }
}

/// Returns the access mode of the items of an I/O statement.
fn item_access(operation: IoOperation) -> Access {
    match operation {
        IoOperation::Read | IoOperation::Accept | IoOperation::Decode | IoOperation::BufferIn => Access::Input,
        IoOperation::Write
        | IoOperation::Print
        | IoOperation::Type
        | IoOperation::Encode
        | IoOperation::Rewrite
        | IoOperation::BufferOut
        | IoOperation::Inquire => Access::Output,
        IoOperation::DefineFile => Access::Specifier,
        IoOperation::Open
        | IoOperation::Close
        | IoOperation::Rewind
        | IoOperation::Backspace
        | IoOperation::EndFile
        | IoOperation::Flush
        | IoOperation::Wait
        | IoOperation::Delete
        | IoOperation::Find
        | IoOperation::UnlockFile => Access::Argument,
    }
}

/// Returns the access mode of a specifier's value: R1205, R1209, R1213, R1223, R1227, R1229, R1231 and extensions.
fn specifier_access(operation: IoOperation, keyword: &str) -> Access {
    match (operation, keyword) {
        (_, "iostat" | "iomsg" | "size" | "newunit" | "associatevariable") => Access::Specifier,
        (IoOperation::Read | IoOperation::Write, "id") => Access::Specifier,
        (IoOperation::Write | IoOperation::Rewrite, "unit") => Access::OutputUnit,
        (IoOperation::Encode, "buffer") => Access::Specifier,
        (IoOperation::Decode, "buffer") => Access::Read,
        // These are the label and the inputs of INQUIRE. All other specifiers are its results.
        (IoOperation::Inquire, "unit" | "file" | "id" | "err") => Access::Read,
        (IoOperation::Inquire, _) => Access::Specifier,
        (
            _,
            "unit" | "fmt" | "nml" | "rec" | "pos" | "advance" | "asynchronous" | "blank" | "decimal" | "delim" | "pad"
            | "round" | "sign" | "err" | "end" | "eor" | "id" | "file" | "name" | "status" | "access" | "form" | "recl"
            | "position" | "action" | "encoding" | "leading_zero" | "convert" | "type" | "dispose" | "disp"
            | "recordtype" | "blocksize" | "buffercount" | "buffered" | "carriagecontrol" | "maxrec" | "recordsize"
            | "mode" | "share" | "title" | "organization" | "defaultfile" | "initialsize" | "extendsize" | "key",
        ) => Access::Read,
        _ => Access::Argument,
    }
}

pub(super) fn walk_do_control<'t, V: StatementVisitor<'t> + ?Sized>(visitor: &mut V, control: &'t DoControl) {
    match control {
        DoControl::Forever => {}
        DoControl::Counted { variable, lower, upper, step } => {
            visitor.reference(variable, Access::DoVariable);
            let bounds = [lower, upper].into_iter().chain(step);
            bounds.for_each(|bound| visitor.expression(bound, Access::Read));
        }
        DoControl::While(condition) => visitor.expression(condition, Access::Read),
        DoControl::Concurrent(header) => walk_header(visitor, header),
    }
}

/// Visits the names and expressions in the header of a FORALL or DO CONCURRENT.
pub(super) fn walk_header<'t, V: StatementVisitor<'t> + ?Sized>(visitor: &mut V, header: &'t ConcurrentHeader) {
    let ConcurrentHeader { type_spec, controls, mask, locality } = header;
    type_spec.iter().for_each(|type_spec| walk_type_spec(visitor, type_spec));
    for control in controls {
        visitor.name(control.variable, Access::Index);
        let bounds = [&control.lower, &control.upper].into_iter().chain(&control.step);
        bounds.for_each(|bound| visitor.expression(bound, Access::Read));
    }
    mask.iter().for_each(|mask| visitor.expression(mask, Access::Read));
    for locality in locality {
        // R1130 DEFAULT (NONE) has no variables.
        if visitor.names().text(locality.keyword.name) != "default" {
            walk_names(visitor, &locality.names, Access::Listed);
        }
    }
}

pub(super) fn walk_case_range<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, range: &'t CaseRange) {
    match range {
        CaseRange::Value(value) => visitor.expression(value, Access::Read),
        CaseRange::Range(lower, upper) => {
            lower.iter().chain(upper).for_each(|bound| visitor.expression(bound, Access::Read));
        }
    }
}

pub(super) fn walk_selector<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, selector: &'t Selector) {
    visitor.expression(&selector.selector, Access::Selector);
    walk_names(visitor, &selector.name, Access::Bound);
}

pub(super) fn walk_associations<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, associations: &'t [Association]) {
    for association in associations {
        association.coshape.iter().for_each(|coshape| walk_dimensions(visitor, &coshape.dimensions));
        visitor.expression(&association.selector, Access::Selector);
        visitor.name(association.name, Access::Bound);
    }
}

pub(super) fn walk_type_guard<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, guard: &'t TypeGuard) {
    match guard {
        TypeGuard::TypeIs(type_spec) | TypeGuard::ClassIs(type_spec) => walk_type_spec(visitor, type_spec),
        TypeGuard::Default => {}
    }
}

pub(super) fn walk_rank_case<'t, V: Visitor<'t> + ?Sized>(visitor: &mut V, case: &'t RankCase) {
    match case {
        RankCase::Rank(rank) => visitor.expression(rank, Access::Read),
        RankCase::Star | RankCase::Default => {}
    }
}
