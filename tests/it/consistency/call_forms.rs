//! Every form of call against every analysis that follows calls, with the same fault: a value above 10 reaches a
//! procedure that cannot take it. Each cell must report the fault, and must be silent for the value 10.

use serde_json::Value;

use crate::common::Folder;

/// A way to pass `K` to the dummy argument `k` of a procedure whose body is `FAULT`.
struct Form {
    name: &'static str,
    /// The specification part of the module `tools`, after the type `box`.
    specification: &'static str,
    /// The bindings of the type `box`.
    bindings: &'static str,
    /// Statements of the main program before the call.
    setup: &'static str,
    call: &'static str,
}

const fn form(name: &'static str, specification: &'static str, bindings: &'static str, call: &'static str) -> Form {
    Form { name, specification, bindings, setup: "", call }
}

const FORMS: &[Form] = &[
    form("direct", "", "", "call take(K)"),
    form("keyword", "", "", "call take_second(k=K, self=b)"),
    form("external", "", "", "call outside(K)"),
    form("function", "", "", "x = picked(b, K)"),
    form("generic", "interface any\nmodule procedure take_real, take\nend interface", "", "call any(K)"),
    form(
        "generic namesake",
        "interface take_real\nmodule procedure take_real, take\nend interface",
        "",
        "call take_real(K)",
    ),
    form("generic function", "interface any\nmodule procedure picked\nend interface", "", "x = any(b, K)"),
    form("type-bound", "", "procedure :: put => take_second", "call b%put(K)"),
    form("polymorphic", "", "procedure :: put => take_second", "call any_box%put(K)"),
    form("named pass", "", "procedure, pass(self) :: put => take_first", "call b%put(K)"),
    form("nopass", "", "procedure, nopass :: put => take", "call b%put(K)"),
    form("bound function", "", "procedure :: picked", "x = b%picked(K)"),
    form(
        "generic binding",
        "",
        "procedure, nopass :: take, take_real\ngeneric :: put => take_real, take",
        "call b%put(K)",
    ),
    form("defined operator", "interface operator(.at.)\nmodule procedure picked\nend interface", "", "x = b .at. K"),
    form("extended operator", "interface operator(.lt.)\nmodule procedure picked\nend interface", "", "x = b < K"),
    form("bound operator", "", "procedure :: picked\ngeneric :: operator(*) => picked", "x = b * K"),
    form("assignment", "interface assignment(=)\nmodule procedure assign\nend interface", "", "b = K"),
    form("bound assignment", "", "procedure :: assign\ngeneric :: assignment(=) => assign", "b = K"),
    Form { setup: "local => take", ..form("local pointer", "", "", "call local(K)") },
    Form { setup: "call choose", ..form("module pointer", "", "", "call chosen(K)") },
    form("dummy procedure", "", "", "call apply(take, K)"),
    form("dummy procedure passed on", "", "", "call pass_on(outside, K)"),
];

const TOOLS: &str = "module tools
implicit none
type box
integer :: unused = 0
contains
BINDINGS
end type
SPECIFICATION
procedure(take), pointer :: chosen => null()
contains
subroutine take(k)
integer, intent(in) :: k
FAULT
end subroutine
subroutine take_real(k)
real, intent(in) :: k
end subroutine
subroutine take_first(k, self)
class(box), intent(in) :: self
integer, intent(in) :: k
FAULT
end subroutine
subroutine take_second(self, k)
class(box), intent(in) :: self
integer, intent(in) :: k
FAULT
end subroutine
subroutine assign(self, k)
class(box), intent(inout) :: self
integer, intent(in) :: k
FAULT
end subroutine
real function picked(self, k)
class(box), intent(in) :: self
integer, intent(in) :: k
FAULT
picked = 0
end function
subroutine choose
chosen => take
end subroutine
subroutine apply(action, k)
procedure(take) :: action
integer, intent(in) :: k
call action(k)
end subroutine
subroutine pass_on(action, k)
procedure(take) :: action
integer, intent(in) :: k
call apply_passed(action, k)
end subroutine
subroutine apply_passed(action, k)
procedure(take) :: action
integer, intent(in) :: k
call action(k)
end subroutine
end module
";

const OUTSIDE: &str = "subroutine outside(k)\ninteger, intent(in) :: k\nFAULT\nend subroutine\n";

const MAIN: &str = "program main
use tools
implicit none
external outside
type(box) :: b
class(box), allocatable :: any_box
procedure(take), pointer :: local
integer :: n
real :: x
namelist /sizes/ n
allocate (any_box)
SETUP
open (10, file='run.nml')
read (10, nml=sizes)
CALL
end program
";

const STOPS: &str = "if (k > 10) error stop 'too large'";

/// The command, the body of the procedure, whether the value comes from the data file, and the expected rule.
const ANALYSES: [(&[&str], &str, bool, &str); 3] = [
    (&["shapes"], "real :: row(10)\nrow(k) = 0", false, "A021"),
    (&["requires"], STOPS, false, "R00"),
    (&["inputs", "--check", "run.nml"], STOPS, true, "I002"),
];

/// Returns the rules of the errors that a command reports.
fn errors(folder: &Folder, command: &[&str]) -> Vec<String> {
    let outcome = folder.run(&[command, &["--format", "json", "."]].concat());
    let document: Value = serde_json::from_str(&outcome.output).unwrap_or_else(|_| panic!("{}", outcome.notes));
    let errors = document["findings"].as_array().unwrap().iter().filter(|finding| finding["severity"] == "error");
    errors.map(|finding| finding["code"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn every_analysis_finds_the_fault_through_every_form() {
    let mut failures = Vec::new();
    for form in FORMS {
        for (command, fault, is_read, rule) in ANALYSES {
            for value in ["10", "11"] {
                let tools = TOOLS.replace("BINDINGS", form.bindings).replace("SPECIFICATION", form.specification);
                let call = form.call.replace('K', if is_read { "n" } else { value });
                let folder = Folder::with(&[
                    ("tools.f90", &tools.replace("FAULT", fault)),
                    ("outside.f90", &OUTSIDE.replace("FAULT", fault)),
                    ("main.f90", &MAIN.replace("SETUP", form.setup).replace("CALL", &call)),
                    ("run.nml", &format!("&sizes n = {value} /\n")),
                ]);
                let codes = errors(&folder, command);
                if codes.is_empty() != (value == "10") || codes.iter().any(|code| !code.starts_with(rule)) {
                    failures.push(format!("{} with {value}, {}: {codes:?}", form.name, command[0]));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
