//! The ways in which a statement can access a name or an expression.

/// The mode in which a name, a designator or an expression is accessed.
///
/// The modes are the contexts that the standard distinguishes: the value is used; the variable is defined or becomes
/// undefined (19.6.7, variable definition context); a pointer gets or loses its target (19.6.8, pointer association
/// context); a procedure is called; a name is introduced (19.4, statement and construct entities), declared, or only
/// mentioned.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Access {
    /// The value is read. Only name resolution can determine whether `f(x)` is an array element or a function call.
    Read,
    /// An output item (R1217), whose value is read. The variable of an enclosing implied DO is defined.
    Output,
    /// The variable on the left side of an assignment (R1032), or the variable of an ASSIGN statement.
    Assigned,
    /// The pointer on the left side of a pointer assignment (R1033).
    PointerAssigned,
    /// An object of a NULLIFY statement (R940).
    Nullified,
    /// An object of an ALLOCATE statement (R932).
    Allocated,
    /// An object of a DEALLOCATE statement (R932).
    Deallocated,
    /// An input item (R1216). The variable of an enclosing implied DO is defined.
    Input,
    /// The variable of a DO loop (R1124 do-variable), or of an implied DO in an I/O list (R1220).
    DoVariable,
    /// An index that is local to its construct or implied DO (19.4): R1126 index-name, R776 ac-do-variable or R840
    /// data-i-do-variable.
    Index,
    /// A variable that a specifier defines, perhaps only on an error: STAT=, ERRMSG=, IOSTAT=, IOMSG=, SIZE=, ID=,
    /// NEWUNIT=, ACQUIRED_LOCK=, the results of INQUIRE, the buffer of ENCODE, and the associated variable of DEFINE
    /// FILE.
    Specifier,
    /// The unit of a WRITE statement (R1201 io-unit). An internal file is defined, whereas a unit number is read.
    OutputUnit,
    /// A variable that an image control statement both reads and defines: an event (R1171), lock (R1180), team (R1176)
    /// or notify variable.
    Synchronized,
    /// An actual argument (R1524) of a CALL or of an undefined macro, or the value of a specifier of unknown meaning.
    /// It may be read, defined or both.
    Argument,
    /// R1521 procedure-designator of a CALL, or the name of an undefined macro.
    Called,
    /// A selector (R1105). Every access to the associate name is an access to the selector.
    Selector,
    /// An object in a DATA statement (R839), which has its value when execution begins.
    Initialized,
    /// An object in an EQUIVALENCE statement (R871), which shares its storage with other objects.
    Equivalenced,
    /// A variable that is listed but not used: a member of a namelist group (R869), or a name in a locality
    /// specification (R1130).
    Listed,
    /// An associate name (R1104), which is local to its construct (19.4).
    Bound,
    /// R803 entity-decl, or any other name that a declaration, a procedure header or a USE introduces.
    Declared,
    /// The name of something other than a data object: a type, a module, an interface, a construct or a type-bound
    /// procedure.
    Named,
}

impl Access {
    /// Returns whether this access requires a variable, as opposed to a function reference or a value.
    pub fn requires_variable(self) -> bool {
        match self {
            Access::Assigned
            | Access::PointerAssigned
            | Access::Nullified
            | Access::Allocated
            | Access::Deallocated
            | Access::Input
            | Access::DoVariable
            | Access::Index
            | Access::Specifier
            | Access::Synchronized
            | Access::Initialized
            | Access::Equivalenced => true,
            Access::Read
            | Access::Output
            | Access::OutputUnit
            | Access::Argument
            | Access::Called
            | Access::Selector
            | Access::Listed
            | Access::Bound
            | Access::Declared
            | Access::Named => false,
        }
    }

    /// Returns whether this access may define its variable during execution. Initialisation and equivalence take effect
    /// before that, and an [index](Access::Index) is distinct from an outer variable of its name.
    pub fn may_define(self) -> bool {
        let has_no_effect = matches!(self, Access::Initialized | Access::Equivalenced | Access::Index);
        self.requires_variable() && !has_no_effect || self == Access::Argument
    }

    /// Returns whether this access is to a data object or a called procedure. The names of those entities are valid
    /// even without a declaration.
    pub fn is_object_access(self) -> bool {
        match self {
            Access::Bound | Access::Declared | Access::Named => false,
            Access::Read
            | Access::Output
            | Access::Assigned
            | Access::PointerAssigned
            | Access::Nullified
            | Access::Allocated
            | Access::Deallocated
            | Access::Input
            | Access::DoVariable
            | Access::Index
            | Access::Specifier
            | Access::OutputUnit
            | Access::Synchronized
            | Access::Argument
            | Access::Called
            | Access::Selector
            | Access::Initialized
            | Access::Equivalenced
            | Access::Listed => true,
        }
    }
}
