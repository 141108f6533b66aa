//! Statements: one enum with a variant for each statement form, annotated with the standard's rule numbers.
//!
//! Constructs are not nested here. A header such as `if (…) then` is an ordinary statement, and the block builder
//! records which statements belong together (see [`super::tree`]).

#![deny(clippy::wildcard_enum_match_arm)]

use camfort_source::Span;
use thin_vec::ThinVec;

use super::control::*;
use super::declaration::*;
use super::expression::{ArgumentList, Expression, Reference};
use super::input_output::InputOutput;
use super::names::{Identifier, Name};

/// A match pattern for the non-executable statements, except those that declare array shapes.
#[macro_export]
macro_rules! shapeless_declarative {
    () => {
        $crate::StatementKind::Program(_)
            | $crate::StatementKind::Module(_)
            | $crate::StatementKind::Submodule { .. }
            | $crate::StatementKind::BlockData(_)
            | $crate::StatementKind::Subroutine(_)
            | $crate::StatementKind::Function(_)
            | $crate::StatementKind::ModuleProcedure { .. }
            | $crate::StatementKind::Entry { .. }
            | $crate::StatementKind::Contains
            | $crate::StatementKind::Use { .. }
            | $crate::StatementKind::Import { .. }
            | $crate::StatementKind::Implicit(_)
            | $crate::StatementKind::ProcedureDeclaration { .. }
            | $crate::StatementKind::Parameter(_)
            | $crate::StatementKind::Data(_)
            | $crate::StatementKind::Equivalence(_)
            | $crate::StatementKind::Namelist(_)
            | $crate::StatementKind::Interface { .. }
            | $crate::StatementKind::DerivedType { .. }
            | $crate::StatementKind::Template { .. }
            | $crate::StatementKind::Require(_)
            | $crate::StatementKind::Instantiate(_)
            | $crate::StatementKind::Deferred(_)
            | $crate::StatementKind::Sequence
            | $crate::StatementKind::TypeBoundProcedure { .. }
            | $crate::StatementKind::Generic { .. }
            | $crate::StatementKind::Final(_)
            | $crate::StatementKind::Enum { .. }
            | $crate::StatementKind::Enumerator(_)
            | $crate::StatementKind::EnumerationType { .. }
            | $crate::StatementKind::Structure { .. }
            | $crate::StatementKind::Union
            | $crate::StatementKind::Map
            | $crate::StatementKind::Format(_)
    };
}

/// A match pattern for the non-executable statements. Most phases treat these statements alike, so adding a statement
/// kind here handles it in all of those phases. Cray pointers are excluded, because they have an effect without being
/// executed.
#[macro_export]
macro_rules! declarative {
    () => {
        $crate::shapeless_declarative!()
            | $crate::StatementKind::TypeDeclaration(_)
            | $crate::StatementKind::Records(_)
            | $crate::StatementKind::AttributeStatement { .. }
            | $crate::StatementKind::Common(_)
    };
}

/// A match pattern for the statements that only transfer control within their program unit, such as GO TO.
#[macro_export]
macro_rules! jump {
    () => {
        $crate::StatementKind::GoTo(_)
            | $crate::StatementKind::ComputedGoTo(..)
            | $crate::StatementKind::AssignedGoTo(..)
            | $crate::StatementKind::ArithmeticIf(..)
            | $crate::StatementKind::Cycle(_)
            | $crate::StatementKind::Exit(_)
    };
}

/// A pattern for END, and for the statements that open or continue an executable construct other than DO.
#[macro_export]
macro_rules! construct_part {
    () => {
        $crate::StatementKind::IfThen(_)
            | $crate::StatementKind::ElseIf(..)
            | $crate::StatementKind::Else(_)
            | $crate::StatementKind::SelectCase(_)
            | $crate::StatementKind::Case { .. }
            | $crate::StatementKind::SelectType(_)
            | $crate::StatementKind::TypeGuard(..)
            | $crate::StatementKind::SelectRank(_)
            | $crate::StatementKind::RankCase(..)
            | $crate::StatementKind::WhereConstruct(_)
            | $crate::StatementKind::ElseWhere(..)
            | $crate::StatementKind::ForallConstruct(_)
            | $crate::StatementKind::Associate(_)
            | $crate::StatementKind::Block
            | $crate::StatementKind::Critical(_)
            | $crate::StatementKind::ChangeTeam { .. }
            | $crate::StatementKind::End { .. }
    };
}

/// A statement with its source span.
#[derive(Clone, PartialEq, Debug)]
pub struct Statement {
    /// The form of the statement.
    pub kind: StatementKind,
    /// The span from the statement's label or first character to its last character.
    pub span: Span,
    /// The statement label, if there is one (R611).
    pub label: Option<u32>,
    /// The construct name before the statement (`outer:`).
    pub construct_name: Option<Identifier>,
}

impl Statement {
    /// Returns whether the statement has a label to which control may jump.
    pub fn may_be_branch_target(&self) -> bool {
        self.label.is_some() && !matches!(self.kind, StatementKind::Format(_))
    }
}

/// The form of a statement. A number of the form Rnnn refers to a syntax rule of the Fortran standard.
#[derive(Clone, PartialEq, Debug)]
#[allow(missing_docs, reason = "the fields of a variant are named after what the rule has there")]
pub enum StatementKind {
    // Program units (clauses 14 and 15)
    /// PROGRAM (R1402).
    Program(Identifier),
    /// MODULE (R1405).
    Module(Identifier),
    /// SUBMODULE (R1417), with its name, its ancestor module and its parent submodule.
    Submodule { name: Identifier, ancestor: Identifier, parent: Option<Identifier> },
    /// BLOCK DATA (R1421).
    BlockData(Option<Identifier>),
    /// SUBROUTINE (R1535).
    Subroutine(Box<Subprogram>),
    /// FUNCTION (R1530).
    Function(Box<Subprogram>),
    /// R1539 `module procedure name` (a separate module procedure) or R1506 `[module] procedure [::] names` in an
    /// interface.
    ModuleProcedure { has_module_keyword: bool, names: Vec<Identifier> },
    /// ENTRY (R1541).
    Entry { name: Identifier, dummies: Vec<DummyArgument>, suffix: Suffix },
    /// CONTAINS (R1543).
    Contains,
    /// Any END statement, such as `end`, `end do` or `endprogram x`, but not ENDFILE. Only END TEAM has options
    /// (R1114).
    End { kind: Option<EndKind>, options: Option<ArgumentList>, name: Option<Identifier> },

    // Specification part (clauses 7, 8, 14, 15)
    /// USE (R1409). `nature` is `intrinsic` or `non_intrinsic`, and `has_only` is set if there is an ONLY list.
    Use { nature: Option<Identifier>, module: Identifier, has_only: bool, items: Vec<UseItem> },
    /// IMPORT (R867). `mode` is `only`, `none` or `all`.
    Import { mode: Option<Identifier>, names: Vec<Identifier> },
    /// IMPLICIT (R863).
    Implicit(ImplicitRule),
    /// A type declaration of variables (R801), components (R737) or DEC records.
    TypeDeclaration(Box<TypeDeclaration>),
    /// A DEC RECORD statement that names several structures: `record /a/ x, /b/ y`.
    Records(Vec<TypeDeclaration>),
    /// R1512, R741: `procedure(interface), attributes :: names`.
    ProcedureDeclaration {
        interface: Option<TypeSpecOrName>,
        attributes: ThinVec<Attribute>,
        entities: ThinVec<Entity>,
    },
    /// A statement that gives one attribute to a list of entities (R827-R862), such as `allocatable x(:)`,
    /// `save /c/, x`, `dimension a(3)`, `external f` or `private`. `blocks` holds the common blocks in the list, such
    /// as `/c/`.
    AttributeStatement {
        attribute: Attribute,
        entities: Vec<Entity>,
        blocks: ThinVec<Identifier>,
        generics: ThinVec<GenericSpec>,
    },
    /// PARAMETER (R851), including the extension without parentheses.
    Parameter(Vec<(Identifier, Expression)>),
    /// DATA (R837).
    Data(Vec<DataSet>),
    /// COMMON (R873).
    Common(Vec<NamedGroup>),
    /// EQUIVALENCE (R870).
    Equivalence(Vec<EquivalenceSet>),
    /// NAMELIST (R868).
    Namelist(Vec<NamedGroup>),
    /// INTERFACE or ABSTRACT INTERFACE (R1503), with its generic specification, if any.
    Interface { is_abstract: bool, generic: Option<GenericSpec> },
    /// The TYPE statement that begins a derived type definition (R727).
    DerivedType { attributes: Vec<Attribute>, name: Identifier, parameters: Vec<Identifier> },
    /// SEQUENCE (R731).
    Sequence,
    /// R749: `procedure(interface), attributes :: a => b, …` in a type's CONTAINS part.
    TypeBoundProcedure { interface: Option<Identifier>, attributes: Vec<Attribute>, bindings: Vec<Binding> },
    /// GENERIC, in a type (R751) or in a specification part (R1510).
    Generic { attributes: Vec<Attribute>, spec: GenericSpec, targets: Vec<Identifier> },
    /// FINAL (R753).
    Final(Vec<Identifier>),
    /// `enum, bind(c)` (R760). Fortran 2023 allows a name.
    Enum { attributes: Vec<Attribute>, name: Option<Identifier> },
    /// ENUMERATOR (R761).
    Enumerator(Vec<(Identifier, Option<Expression>)>),
    /// ENUMERATION TYPE (Fortran 2023, R766).
    EnumerationType { attributes: Vec<Attribute>, name: Identifier },
    /// F202Y `template name(parameters)` or `requirement name(parameters)`.
    Template { is_requirement: bool, name: Identifier, parameters: Vec<Identifier> },
    /// F202Y `require addable(t, plus)`, stored as the text after the keyword.
    Require(Name),
    /// F202Y `instantiate add_t(real), only: add_real => addit`, stored as the text after the keyword.
    Instantiate(Name),
    /// F202Y `type, deferred :: t` or `deferred procedure(f) :: g`, stored as text without a leading DEFERRED.
    Deferred(Name),
    /// DEC `structure /name/ entities`.
    Structure { name: Option<Identifier>, entities: Vec<Entity> },
    /// DEC `union`.
    Union,
    /// DEC `map`.
    Map,
    /// Cray `pointer (p, x)`.
    CrayPointer(Vec<CrayPointer>),
    /// FORMAT (R1301), with the text between its outer parentheses as an interned string.
    Format(Name),

    // Actions (clauses 9 to 12)
    /// An assignment (R1032). A statement function (R1544) looks the same, and is distinguished after name resolution.
    Assignment { target: Reference, value: Expression },
    /// A pointer assignment (R1033). Any bounds, as in `p(1:n) => a`, are the last parenthesised list of `target`.
    PointerAssignment { target: Reference, value: Expression },
    /// CALL (R1521). `launch` is the list between `<<<` and `>>>`, if the call launches a kernel of CUDA Fortran.
    Call { procedure: Reference, launch: Option<ArgumentList> },
    /// ALLOCATE (R927).
    Allocate { type_spec: Option<Box<TypeSpec>>, objects: Vec<Reference>, options: Vec<(Identifier, Expression)> },
    /// DEALLOCATE (R941).
    Deallocate { objects: Vec<Reference>, options: Vec<(Identifier, Expression)> },
    /// NULLIFY (R939).
    Nullify(Vec<Reference>),
    /// GO TO (R1157), with its label.
    GoTo(u32),
    /// A computed GO TO (R1158), with its labels and the selecting expression.
    ComputedGoTo(Vec<u32>, Box<Expression>),
    /// Fortran 77 assigned GO TO with its optional list of labels.
    AssignedGoTo(Identifier, Vec<u32>),
    /// Fortran 77 ASSIGN.
    Assign(u32, Identifier),
    /// Fortran 77 arithmetic IF, with the labels for a negative, zero and positive value.
    ArithmeticIf(Box<Expression>, [u32; 3]),
    /// CONTINUE (R1159).
    Continue,
    /// CYCLE (R1133), with its construct name, if any.
    Cycle(Option<Identifier>),
    /// EXIT (R1156), with its construct name, if any.
    Exit(Option<Identifier>),
    /// RETURN (R1542), with the index of an alternate return, if any.
    Return(Option<Box<Expression>>),
    /// STOP (R1160) or ERROR STOP (R1161), with the stop code and the value of `quiet=`.
    Stop { is_error_stop: bool, code: Option<Box<Expression>>, quiet: Option<Box<Expression>> },
    /// Fortran 77 PAUSE.
    Pause(Option<Box<Expression>>),
    /// READ, WRITE, PRINT, OPEN, CLOSE, … (clause 12).
    InputOutput(Box<InputOutput>),
    /// SYNC, EVENT, LOCK, FORM TEAM, FAIL IMAGE, NOTIFY WAIT (clause 11.6). `keywords` holds the statement's keywords,
    /// joined by one blank.
    ImageControl { keywords: Name, arguments: Option<ArgumentList> },

    // Constructs: headers and one-line forms (clause 11 and 10.2)
    /// R1139 one-line IF.
    If { condition: Expression, action: Box<Statement> },
    /// `if (…) then` (R1135).
    IfThen(Expression),
    /// ELSE IF (R1136).
    ElseIf(Expression, Option<Identifier>),
    /// ELSE (R1137).
    Else(Option<Identifier>),
    /// DO (R1121, R1122), with the label of its terminal statement, if any, and the loop control.
    Do { label: Option<u32>, control: DoControl },
    /// SELECT CASE (R1141).
    SelectCase(Expression),
    /// CASE (R1142). An empty `ranges` means CASE DEFAULT.
    Case { ranges: Vec<CaseRange>, name: Option<Identifier> },
    /// SELECT TYPE (R1153).
    SelectType(Box<Selector>),
    /// TYPE IS, CLASS IS or CLASS DEFAULT (R1154).
    TypeGuard(TypeGuard, Option<Identifier>),
    /// SELECT RANK (R1149).
    SelectRank(Box<Selector>),
    /// A RANK case of SELECT RANK (R1150).
    RankCase(RankCase, Option<Identifier>),
    /// R1041 one-line WHERE.
    Where { mask: Expression, action: Box<Statement> },
    /// The WHERE that opens a construct (R1043).
    WhereConstruct(Expression),
    /// ELSEWHERE, with a mask (R1047) or without (R1048).
    ElseWhere(Option<Expression>, Option<Identifier>),
    /// R1055 one-line FORALL.
    Forall { header: Box<ConcurrentHeader>, action: Box<Statement> },
    /// The FORALL that opens a construct (R1051).
    ForallConstruct(Box<ConcurrentHeader>),
    /// ASSOCIATE (R1103).
    Associate(Vec<Association>),
    /// BLOCK (R1108).
    Block,
    /// CRITICAL (R1117), with its options.
    Critical(Option<ArgumentList>),
    /// CHANGE TEAM (R1112).
    ChangeTeam { team: Box<Expression>, associations: Vec<Association>, options: Vec<(Identifier, Expression)> },

    // Forms outside the standard
    /// An undefined macro used as a statement: `FATAL_ERROR(msg)`.
    MacroStatement(Reference),
    /// A statement that could not be parsed, with the reason.
    Unparsed(String),
}

/// The contents of a statement that several phases need, such as its selectors or its declarations.
enum StatementContent<'t> {
    /// The statement that a one-line IF, WHERE or FORALL governs.
    Action(&'t Statement),
    /// The `name => selector` pairs of ASSOCIATE or CHANGE TEAM.
    Associations(&'t [Association]),
    /// The selector of SELECT TYPE or SELECT RANK.
    Selector(&'t Selector),
    /// Type declarations, whose entities and attributes may specify shapes.
    Declarations(&'t [TypeDeclaration]),
    AttributedEntities(&'t Attribute, &'t [Entity]),
    Groups(&'t [NamedGroup]),
    CrayPointers(&'t [CrayPointer]),
    /// A statement with no action, associations, selector or type declarations.
    Other,
}

impl StatementKind {
    /// Returns the statement that a one-line IF, WHERE or FORALL governs.
    pub fn action(&self) -> Option<&Statement> {
        if let StatementContent::Action(action) = self.content() { Some(action) } else { None }
    }

    /// Returns the action of a one-line IF, WHERE or FORALL, or else the statement itself.
    pub fn executed_statement(&self) -> &StatementKind {
        self.action().map_or(self, |action| &action.kind)
    }

    /// Returns the variable, the first value, the limit and the step of each counted loop that the statement opens.
    pub fn loop_controls(&self) -> Vec<(Identifier, &Expression, &Expression, Option<&Expression>)> {
        if let StatementKind::Do { control: DoControl::Counted { variable, lower, upper, step }, .. } = self {
            return Vec::from_iter(variable.as_name().map(|name| (name, &**lower, &**upper, step.as_deref())));
        }
        let (StatementKind::Do { control: DoControl::Concurrent(header), .. }
        | StatementKind::Forall { header, .. }
        | StatementKind::ForallConstruct(header)) = self
        else {
            return Vec::new();
        };
        header
            .controls
            .iter()
            .map(|control| (control.variable, &control.lower, &control.upper, control.step.as_ref()))
            .collect()
    }

    /// Returns the selectors (R1105) of the construct's associate names, in order.
    pub fn selectors(&self) -> impl Iterator<Item = &Expression> {
        let associations =
            if let StatementContent::Associations(associations) = self.content() { associations } else { &[] };
        let selector =
            if let StatementContent::Selector(selector) = self.content() { Some(&selector.selector) } else { None };
        associations.iter().map(|association| &association.selector).chain(selector)
    }

    /// Returns the declared entities that have a shape (R815). The shape follows the entity's name, or else comes from
    /// a DIMENSION attribute.
    pub fn shapes(&self) -> Vec<(&Entity, &ArraySpec)> {
        let (entities, shared_shape): (Vec<&Entity>, Option<&ArraySpec>) = match self.content() {
            StatementContent::Declarations(declarations) => {
                // Records, of which there may be several, have no attributes.
                let attributes = declarations.iter().flat_map(|declaration| &declaration.attributes);
                let entities = declarations.iter().flat_map(|declaration| &declaration.entities);
                (entities.collect(), attributes.filter_map(Attribute::dimension).next())
            }
            StatementContent::AttributedEntities(attribute, entities) => {
                (entities.iter().collect(), attribute.dimension())
            }
            StatementContent::Groups(groups) => (groups.iter().flat_map(|group| &group.entities).collect(), None),
            StatementContent::CrayPointers(pointers) => {
                (pointers.iter().map(|pointer| &pointer.pointee).collect(), None)
            }
            StatementContent::Action(_)
            | StatementContent::Associations(_)
            | StatementContent::Selector(_)
            | StatementContent::Other => return Vec::new(),
        };
        entities.into_iter().filter_map(|entity| Some((entity, entity.shape.as_ref().or(shared_shape)?))).collect()
    }

    /// Returns whether this opens the block of a construct for all remaining cases, as ELSE and CASE DEFAULT do.
    pub fn is_default_branch(&self) -> bool {
        use StatementKind as Kind;
        matches!(self, Kind::Else(_) | Kind::ElseWhere(None, _))
            || matches!(self, Kind::TypeGuard(TypeGuard::Default, _) | Kind::RankCase(RankCase::Default, _))
            || matches!(self, Kind::Case { ranges, .. } if ranges.is_empty())
    }

    fn content(&self) -> StatementContent<'_> {
        use StatementKind as Kind;
        match self {
            Kind::If { action, .. } | Kind::Where { action, .. } | Kind::Forall { action, .. } => {
                StatementContent::Action(action)
            }
            Kind::Associate(associations) | Kind::ChangeTeam { associations, .. } => {
                StatementContent::Associations(associations)
            }
            Kind::SelectType(selector) | Kind::SelectRank(selector) => StatementContent::Selector(selector),
            Kind::TypeDeclaration(declaration) => StatementContent::Declarations(std::slice::from_ref(declaration)),
            Kind::Records(declarations) => StatementContent::Declarations(declarations),
            Kind::AttributeStatement { attribute, entities, .. } => {
                StatementContent::AttributedEntities(attribute, entities)
            }
            Kind::Common(groups) => StatementContent::Groups(groups),
            Kind::CrayPointer(pointers) => StatementContent::CrayPointers(pointers),
            shapeless_declarative!()
            | Kind::End { .. }
            | Kind::Assignment { .. }
            | Kind::PointerAssignment { .. }
            | Kind::Call { .. }
            | Kind::Allocate { .. }
            | Kind::Deallocate { .. }
            | Kind::Nullify(_)
            | Kind::Assign(..)
            | Kind::Continue
            | Kind::Return(_)
            | Kind::Stop { .. }
            | Kind::Pause(_)
            | Kind::InputOutput(_)
            | Kind::ImageControl { .. }
            | Kind::IfThen(_)
            | Kind::ElseIf(..)
            | Kind::Else(_)
            | Kind::Do { .. }
            | Kind::SelectCase(_)
            | Kind::Case { .. }
            | Kind::TypeGuard(..)
            | Kind::RankCase(..)
            | Kind::WhereConstruct(_)
            | Kind::ElseWhere(..)
            | Kind::ForallConstruct(_)
            | Kind::Block
            | Kind::Critical(_)
            | Kind::MacroStatement(_)
            | Kind::Unparsed(_)
            | jump!() => StatementContent::Other,
        }
    }
}

/// A selector with an optional associate name: `[name =>] selector`.
#[derive(Clone, PartialEq, Debug)]
pub struct Selector {
    /// The associate name.
    pub name: Option<Identifier>,
    /// The expression whose type or rank is tested.
    pub selector: Expression,
}

/// The interface in a `procedure(…)` declaration: either the name of an interface or a result type.
#[derive(Clone, PartialEq, Debug)]
pub enum TypeSpecOrName {
    /// An interface name.
    Name(Identifier),
    /// A type.
    Type(TypeSpec),
}

/// A SUBROUTINE or FUNCTION statement.
#[derive(Clone, PartialEq, Debug)]
pub struct Subprogram {
    /// The prefixes in order, such as PURE, excluding the result type.
    pub prefixes: Vec<Prefix>,
    /// The type before FUNCTION.
    pub result_type: Option<TypeSpec>,
    /// The procedure's name.
    pub name: Identifier,
    /// The deferred arguments in braces that make the subprogram a template procedure (F202Y).
    pub deferred_arguments: Vec<Identifier>,
    /// `*8` after a function's name (an extension).
    pub length: Option<Length>,
    /// Dummy arguments.
    pub dummies: Vec<DummyArgument>,
    /// The RESULT and BIND clauses.
    pub suffix: Suffix,
}

impl Subprogram {
    /// Returns whether the subprogram is declared to be pure (R1527, clause 15.7): PURE, SIMPLE, or ELEMENTAL and not
    /// IMPURE.
    pub fn is_pure(&self) -> bool {
        let has_prefix = |prefix: Prefix| self.prefixes.contains(&prefix);
        has_prefix(Prefix::Pure)
            || has_prefix(Prefix::Simple)
            || (has_prefix(Prefix::Elemental) && !has_prefix(Prefix::Impure))
    }
}

/// The RESULT and BIND clauses after a procedure's dummy arguments (R1532 suffix).
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Suffix {
    /// `result(name)`.
    pub result: Option<Identifier>,
    /// `bind(c, …)`.
    pub bind: Option<ArgumentList>,
}

/// The kind of construct or unit that an END statement ends.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "each is named after what it ends")]
pub enum EndKind {
    Program,
    Module,
    Submodule,
    BlockData,
    Template,
    Requirement,
    Subroutine,
    Function,
    Procedure,
    Interface,
    Type,
    Enum,
    EnumerationType,
    Structure,
    Union,
    Map,
    If,
    Do,
    Select,
    Where,
    Forall,
    Associate,
    Block,
    Critical,
    Team,
}

/// The contents of an IMPLICIT statement (R863).
#[derive(Clone, PartialEq, Debug)]
pub enum ImplicitRule {
    /// `none`, with the list `(type, external)` if any.
    None(Vec<Identifier>),
    /// Each type with its ranges of initial letters, as in `real (a-h)`. The letters are in lower case, and may be `$`
    /// or `_` as an extension.
    Types(Vec<(TypeSpec, Vec<(u8, u8)>)>),
}

/// R801 type-declaration-stmt.
#[derive(Clone, PartialEq, Debug)]
pub struct TypeDeclaration {
    /// The declared type.
    pub type_spec: TypeSpec,
    /// The attributes, which apply to all entities.
    pub attributes: Vec<Attribute>,
    /// The declared entities.
    pub entities: Vec<Entity>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_are_small() {
        // A large file has a hundred thousand statements and a million expressions, so their size affects cache
        // behaviour.
        assert!(size_of::<Expression>() <= 56, "{}", size_of::<Expression>());
        assert!(size_of::<Statement>() <= 136, "{}", size_of::<Statement>());
        assert!(size_of::<Entity>() <= 96, "{}", size_of::<Entity>());
    }
}
