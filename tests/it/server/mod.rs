//! Tests of the language server through standard input and output.

use std::collections::VecDeque;
use std::fs;
use std::io::BufReader;
use std::path::Path;
use std::process::{Child, ChildStdin};
use std::sync::mpsc::{Receiver, channel};

use lsp_server::{Message, Notification, Request, RequestId, Response};
use serde_json::{Value, json};

use crate::common::timeout::TIME_LIMIT;
use crate::common::{Folder, KERNEL, git};

mod disk;
mod folders;
mod life_cycle;
mod namelists;

/// A simulated editor.
struct Editor {
    server: Child,
    input: Option<ChildStdin>,
    messages: Receiver<Message>,
    /// Messages that arrived while the test waited for another one.
    early: VecDeque<Message>,
    next_id: i32,
}

impl Editor {
    fn start(folder: &Folder, options: Value) -> Editor {
        Editor::start_with(folder, &[""], json!({}), options)
    }

    /// Starts a server whose workspace folders are some directories of `folder`.
    fn start_with(folder: &Folder, directories: &[&str], capabilities: Value, options: Value) -> Editor {
        let mut command = folder.command(&["server", "--stdio"]);
        command.stdin(std::process::Stdio::piped()).stdout(std::process::Stdio::piped());
        let mut server = command.spawn().unwrap();
        let (sender, messages) = channel();
        let mut output = BufReader::new(server.stdout.take().unwrap());
        std::thread::spawn(move || {
            while let Ok(Some(message)) = Message::read(&mut output) {
                if sender.send(message).is_err() {
                    break;
                }
            }
        });
        let input = server.stdin.take();
        let mut editor = Editor { server, input, messages, early: VecDeque::new(), next_id: 0 };
        let parameters = json!({
            "capabilities": capabilities,
            "workspaceFolders": workspace_folders(folder, directories),
            "initializationOptions": options,
            "processId": null,
        });
        let answer = editor.ask("initialize", parameters).unwrap();
        assert_eq!(answer["serverInfo"]["name"], "camfort-rs");
        editor.tell("initialized", json!({}));
        editor
    }

    fn send(&mut self, message: Message) {
        message.write(self.input.as_mut().unwrap()).unwrap();
    }

    fn tell(&mut self, method: &str, parameters: Value) {
        self.send(Notification::new(method.to_owned(), parameters).into());
    }

    /// Sends a request.
    fn request(&mut self, method: &str, parameters: Value) -> RequestId {
        self.next_id += 1;
        let id = RequestId::from(self.next_id);
        self.send(Request::new(id.clone(), method.to_owned(), parameters).into());
        id
    }

    /// Waits for the first message that matches.
    fn wait<T>(&mut self, extract: impl Fn(&Message) -> Option<T>) -> T {
        if let Some(index) = self.early.iter().position(|message| extract(message).is_some()) {
            return extract(&self.early.remove(index).unwrap()).unwrap();
        }
        loop {
            let message = self.messages.recv_timeout(TIME_LIMIT).unwrap();
            match extract(&message) {
                Some(value) => return value,
                None => self.early.push_back(message),
            }
        }
    }

    /// Waits for the response to a request.
    fn answer(&mut self, id: &RequestId) -> Response {
        self.wait(|message| match message {
            Message::Response(response) if response.id == *id => Some(response.clone()),
            _ => None,
        })
    }

    /// Sends a request. Returns the result, or the code and message of the error.
    fn ask(&mut self, method: &str, parameters: Value) -> Result<Value, (i32, String)> {
        let id = self.request(method, parameters);
        self.answer(&id).response_result.map_err(|error| (error.code, error.message))
    }

    fn open(&mut self, path: &Path, text: &str) {
        self.open_as(path, "fortran", text);
    }

    fn open_as(&mut self, path: &Path, language: &str, text: &str) {
        let document = json!({"uri": uri(path), "languageId": language, "version": 1, "text": text});
        self.tell("textDocument/didOpen", json!({"textDocument": document}));
    }

    fn change(&mut self, path: &Path, version: i32, text: &str) {
        let document = json!({"uri": uri(path), "version": version});
        self.tell("textDocument/didChange", json!({"textDocument": document, "contentChanges": [{"text": text}]}));
    }

    /// Waits for the diagnostics of a version of a document.
    fn diagnostics(&mut self, path: &Path, version: i32) -> Vec<Value> {
        let uri = uri(path);
        self.wait(|message| match message {
            Message::Notification(notification)
                if notification.method == "textDocument/publishDiagnostics"
                    && notification.params["uri"] == *uri
                    && notification.params["version"] == version =>
            {
                Some(notification.params["diagnostics"].as_array().unwrap().clone())
            }
            _ => None,
        })
    }

    /// Waits until a version of a document has diagnostics with exactly these codes, and returns them.
    fn await_codes(&mut self, path: &Path, version: i32, codes: &[&str]) -> Vec<Value> {
        loop {
            let diagnostics = self.diagnostics(path, version);
            if diagnostics.iter().map(|diagnostic| diagnostic["code"].as_str().unwrap()).eq(codes.iter().copied()) {
                return diagnostics;
            }
        }
    }

    /// Waits for an error that the user sees.
    fn shown_error(&mut self) -> String {
        self.wait(|message| match message {
            Message::Notification(notification) if notification.method == "window/showMessage" => {
                assert_eq!(notification.params["type"], 1);
                Some(notification.params["message"].as_str().unwrap().to_owned())
            }
            _ => None,
        })
    }

    fn save(&mut self, path: &Path) {
        self.tell("textDocument/didSave", json!({"textDocument": {"uri": uri(path)}}));
    }

    /// Returns the code actions for a line.
    fn actions(&mut self, path: &Path, line: u32) -> Vec<Value> {
        let position = json!({"line": line, "character": 0});
        let parameters = json!({
            "textDocument": {"uri": uri(path)}, "range": {"start": position, "end": position}, "context": {"diagnostics": []}
        });
        self.ask("textDocument/codeAction", parameters).unwrap().as_array().unwrap().clone()
    }

    /// Sends a request about a position.
    fn at(&mut self, method: &str, path: &Path, (line, character): (u32, u32)) -> Value {
        let position = json!({"line": line, "character": character});
        self.ask(method, json!({"textDocument": {"uri": uri(path)}, "position": position})).unwrap()
    }

    fn stop(mut self) {
        assert_eq!(self.ask("shutdown", Value::Null), Ok(Value::Null));
        self.tell("exit", Value::Null);
        self.input = None;
        assert!(self.server.wait().unwrap().success());
    }
}

fn uri(path: &Path) -> String {
    format!("file://{}", path.canonicalize().unwrap_or_else(|_| path.to_path_buf()).display())
}

fn workspace_folders(folder: &Folder, directories: &[&str]) -> Value {
    directories.iter().map(|name| json!({"uri": uri(&folder.path(name)), "name": name})).collect()
}

/// Converts a position to a byte offset. The text must have LF line endings and no characters outside the BMP.
fn offset(text: &str, position: &Value) -> usize {
    let line = position["line"].as_u64().unwrap() as usize;
    let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
    start + position["character"].as_u64().unwrap() as usize
}

/// Applies the part of a workspace edit that concerns one file.
fn edited(text: &str, edit: &Value, path: &Path) -> String {
    let mut edits = edit["changes"][uri(path)].as_array().unwrap().clone();
    edits.sort_by_key(|edit| std::cmp::Reverse(offset(text, &edit["range"]["start"])));
    edits.iter().fold(text.to_owned(), |text, edit| {
        let range = offset(&text, &edit["range"]["start"])..offset(&text, &edit["range"]["end"]);
        [&text[..range.start], edit["newText"].as_str().unwrap(), &text[range.end..]].concat()
    })
}

fn titled<'a>(actions: &'a [Value], title: &str) -> &'a Value {
    let matching_action = actions.iter().find(|action| action["title"].as_str().unwrap().starts_with(title));
    matching_action.unwrap_or_else(|| panic!("no '{title}' among {actions:?}"))
}

/// Returns the test kernel with the given specification.
fn specified(comment: &str) -> String {
    KERNEL.replace("    b(i)", &format!("    {comment}\n    b(i)"))
}

const RIGHT: &str = "!= stencil 2*interp(dim=1, at=-1/2) :: a";
const WRONG: &str = "!= stencil readOnce, forward(depth=1, dim=1) :: a";

#[test]
fn diagnostics_follow_unsaved_edits() {
    let folder = Folder::with(&[("a.f90", &specified(RIGHT))]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &specified(RIGHT));
    assert_eq!(editor.diagnostics(&path, 1), Vec::<Value>::new());
    editor.change(&path, 2, &specified(WRONG));
    let diagnostics = editor.diagnostics(&path, 2);
    assert_eq!(
        (diagnostics.len(), &diagnostics[0]["code"], &diagnostics[0]["severity"]),
        (1, &json!("S010"), &json!(1))
    );
    // The subscript that is wrong is underlined.
    assert_eq!(diagnostics[0]["range"]["start"], json!({"line": 5, "character": 18}));
    assert!(diagnostics[0]["message"].as_str().unwrap().contains("Inferred: stencil 2*interp"));
    // Type one character after a character that takes two UTF-16 units.
    editor.change(&path, 3, &specified(WRONG).replace("subroutine step", "! 𝔸\nsubroutine step"));
    editor.diagnostics(&path, 3);
    let range = json!({"start": {"line": 0, "character": 4}, "end": {"line": 0, "character": 4}});
    let parameters = json!({
        "textDocument": {"uri": uri(&path), "version": 4}, "contentChanges": [{"range": range, "text": "\n"}]
    });
    editor.tell("textDocument/didChange", parameters);
    assert_eq!(editor.diagnostics(&path, 4)[0]["range"]["start"]["line"], 7);
    editor.stop();
    assert_eq!(fs::read_to_string(&path).unwrap(), specified(RIGHT));
}

/// Slow rules are reported after a pause in typing, together with the earlier findings.
#[test]
fn an_edit_of_a_weight_is_seen_at_once() {
    let text = "module m\nreal :: w\ncontains\nsubroutine set_up\nw = 0.5\nend subroutine\nsubroutine s(a, b)\n\
        real :: a(9), b(9)\ndo i = 2, 9\n!= stencil interp(dim=1, at=-1/2) :: a\nb(i) = w*a(i) + 0.5*a(i-1)\nend do\n\
        end subroutine\nend module\n";
    let folder = Folder::with(&[("a.f90", text)]);
    let (mut editor, path) = (Editor::start(&folder, json!({})), folder.path("a.f90"));
    editor.open(&path, text);
    assert_eq!(editor.diagnostics(&path, 1), Vec::<Value>::new());
    editor.change(&path, 2, &format!("! moved\n{text}"));
    assert_eq!(editor.diagnostics(&path, 2), Vec::<Value>::new());
    editor.change(&path, 3, &text.replace("w = 0.5", "w = 0.25"));
    assert_eq!(editor.diagnostics(&path, 3)[0]["code"], "S030");
    editor.stop();
}

#[test]
fn a_limited_scheme_has_the_verdicts_of_check_and_the_notes_of_infer() {
    let right = fs::read_to_string(crate::common::root().join("corpus/schemes/limited.f90")).unwrap();
    let folder = Folder::with(&[("a.f90", &right)]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &right);
    editor.await_codes(&path, 1, &[]);
    let line = right.lines().position(|line| line.contains("face(i) = sum")).unwrap();
    let hover = editor.at("textDocument/hover", &path, (line as u32, 6)).to_string();
    assert!(hover.contains("order=5, points=-2..2, cells, limited"), "{hover}");

    editor.change(&path, 2, &right.replace("[0.1, 0.6, 0.3]/", "[0.3, 0.6, 0.1]/"));
    editor.await_codes(&path, 2, &["S030"]);
    let faulty = right.replace("(beta + 1e-20))**2)", "(beta + 1e-20)**2))");
    editor.change(&path, 3, &faulty.replace("!= stencil", "!"));
    editor.await_codes(&path, 3, &["S031"]);
    editor.stop();
}

#[test]
fn shape_errors_are_reported_in_unsaved_text() {
    let folder = Folder::with(&[("a.f90", "end\n")]);
    let path = folder.path("a.f90");
    let text = specified("!= stencil readOnce, forward(depth=1, dim=1) :: a").replace("real ::", "real :: c(3),");
    let faulty_source = text.replace("end do", "end do\n  c(4) = 0");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &faulty_source);
    let codes = |diagnostics: &[Value]| -> Vec<String> {
        diagnostics.iter().map(|diagnostic| diagnostic["code"].as_str().unwrap().to_owned()).collect()
    };
    assert_eq!(codes(&editor.diagnostics(&path, 1)), ["S010"]);
    let all_codes = codes(&editor.diagnostics(&path, 1));
    assert!(all_codes.len() == 2 && all_codes[0] == "S010" && all_codes[1].starts_with('A'), "{all_codes:?}");
    editor.change(&path, 2, &text);
    assert_eq!(codes(&editor.diagnostics(&path, 2)), ["S010"]);
    editor.stop();
}

#[test]
fn file_local_rules_run_at_each_edit_and_have_quick_fixes() {
    let folder = Folder::with(&[("a.f90", "end\n")]);
    let (path, text) = (folder.path("a.f90"), crate::lint::command::TWIN_SLIP);
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, text);
    let diagnostics = editor.diagnostics(&path, 1);
    assert!(diagnostics.len() == 1 && diagnostics[0]["code"] == "T001", "{diagnostics:?}");
    assert!(diagnostics[0]["message"].as_str().unwrap().ends_with("Use 'h(i,j-1)'"), "{diagnostics:?}");
    let actions = editor.actions(&path, 7);
    for (version, title) in (2..).zip(["Change the code to 'h(i,j-1)'", "Allow T001 here"]) {
        editor.change(&path, version, &edited(text, &titled(&actions, title)["edit"], &path));
        assert_eq!(editor.diagnostics(&path, version), Vec::<Value>::new(), "{title}");
    }
    editor.stop();
}

#[test]
fn missing_modules_are_one_diagnostic() {
    let folder = Folder::with(&[("a.f90", "end\n")]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, "subroutine s\n  use ocean\n  use ice\nend\nsubroutine t\n  use ocean\nend\n");
    let messages: Vec<Value> =
        editor.diagnostics(&path, 1).iter().map(|diagnostic| diagnostic["message"].clone()).collect();
    assert_eq!(messages, ["Module 'ocean' was not found\nModule 'ice' was not found"]);
    editor.stop();
}

#[test]
fn inactive_branches_have_diagnostics() {
    let folder = Folder::with(&[("a.F90", "end\n")]);
    let path = folder.path("a.F90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &format!("#ifdef SLOPES\n{}#endif\n", crate::lint::command::TWIN_SLIP));
    let diagnostics = editor.diagnostics(&path, 1);
    assert!(diagnostics.len() == 1 && diagnostics[0]["code"] == "T001", "{diagnostics:?}");
    assert!(diagnostics[0]["message"].as_str().unwrap().contains("when SLOPES is defined"), "{diagnostics:?}");
    editor.stop();
}

#[test]
fn the_primary_configuration_is_published_first() {
    let folder = Folder::with(&[("a.F90", "end\n")]);
    let path = folder.path("a.F90");
    let text = format!("{}#ifdef SLOPES\n{}#endif\n", specified(WRONG), crate::lint::command::TWIN_SLIP);
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &text);
    let first = editor.diagnostics(&path, 1);
    assert!(first.len() == 1 && first[0]["code"] == "S010", "{first:?}");
    let complete = editor.await_codes(&path, 1, &["S010", "T001"]);

    // The finding in the branch stays, on its new line, until the branch has been analysed again.
    editor.change(&path, 2, &format!("! moved\n{}", text.replace(WRONG, RIGHT).replace("SLOPES", "WALLS")));
    let first = editor.diagnostics(&path, 2);
    let line = |diagnostic: &Value| diagnostic["range"]["start"]["line"].as_u64().unwrap();
    assert_eq!(
        (first.len(), &first[0]["message"], line(&first[0])),
        (1, &complete[1]["message"], line(&complete[1]) + 1)
    );
    let complete = editor.diagnostics(&path, 2);
    assert!(complete[0]["message"].as_str().unwrap().contains("when WALLS is defined"), "{complete:?}");
    editor.stop();
}

/// With the option `guard`, stale array uses are reported in saved files.
#[test]
fn stale_uses_are_reported_on_request() {
    let module = "module fields\n  real :: temp(20,10)\nend module\n";
    let user = "subroutine heat\n  use fields\n  temp(1,2) = 0\nend subroutine\n";
    let folder = Folder::with(&[("fields.f90", module), ("heat.f90", user)]);
    for arguments in [&["init", "--quiet", "."][..], &["add", "."], &["commit", "--quiet", "--message", "Before"]] {
        git(&folder, ".", arguments, "");
    }
    fs::write(folder.path("fields.f90"), module.replace("20,10", "10,20")).unwrap();
    let path = folder.path("heat.f90");
    let mut editor = Editor::start(&folder, json!({"guard": "HEAD"}));
    editor.open(&path, user);
    assert!(editor.diagnostics(&path, 1).is_empty());
    let diagnostics = editor.diagnostics(&path, 1);
    assert_eq!((diagnostics.len(), &diagnostics[0]["code"]), (1, &"G002".into()), "{diagnostics:?}");
    assert_eq!(diagnostics[0]["range"]["start"], json!({"line": 2, "character": 7}));
    editor.stop();
}

#[test]
fn an_array_is_explained_in_words_and_as_a_picture() {
    let text = "\
subroutine step(a, b, n)
  integer :: n, i, j
  real :: a(n, n), b(n, n), west
  do j = 2, n - 1
    do i = 2, n - 1
      west = a(i-1, j)
      b(i, j) = west + a(i+1, j) + a(i, j-1) + a(i, j+1)
    end do
  end do
end subroutine
";
    let folder = Folder::with(&[("a.f90", text)]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, text);
    let hover = editor.at("textDocument/hover", &path, (6, 25));
    let value = hover["contents"]["value"].as_str().unwrap();
    assert!(value.contains("`a` is read at offsets (-1, 0), (0, -1), (0, 1), (1, 0)"), "{value}");
    assert!(value.contains("dim 2: +1   ·   1   ·\n  dim 2:  0   1   ·   1\n"), "{value}");
    assert!(value.contains("`stencil 4*value + diff2(dim=1) + diff2(dim=2) :: a`"), "{value}");
    // A reference that reaches the statement through a scalar counts as one of its reads.
    let scalar_hover = editor.at("textDocument/hover", &path, (5, 14));
    // The axes follow after a rule, once the background thread has inferred them.
    assert_eq!(
        scalar_hover["contents"]["value"].as_str().unwrap().split("\n---\n").next(),
        value.split("\n---\n").next()
    );
    assert_eq!(scalar_hover["range"]["start"], json!({"line": 5, "character": 13}));
    assert_eq!(editor.at("textDocument/hover", &path, (0, 3)), Value::Null);
    editor.stop();
}

#[test]
fn a_finding_can_be_repaired_rewritten_or_allowed() {
    let text = specified(WRONG);
    let folder = Folder::with(&[("a.f90", &text)]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &text);
    let actions = editor.actions(&path, 5);
    let repaired = edited(&text, &titled(&actions, "Change the code to 'a(i+1)'")["edit"], &path);
    assert!(repaired.contains("a(i) + a(i+1)"), "{repaired}");
    let rewritten = edited(&text, &titled(&actions, "Replace the specification")["edit"], &path);
    assert_eq!(rewritten, specified(RIGHT));
    let allowed = edited(&text, &titled(&actions, "Allow S010 here")["edit"], &path);
    assert!(allowed.contains("    ! camfort: allow(S010)\n    b(i)"), "{allowed}");
    for (version, text) in (2..).zip([repaired, rewritten, allowed]) {
        editor.change(&path, version, &text);
        assert_eq!(editor.diagnostics(&path, version), Vec::<Value>::new(), "{text}");
    }
    editor.stop();
}

#[test]
fn no_specification_is_offered_in_a_fragment() {
    let folder = Folder::with(&[("a.f90", "module m\ncontains\ninclude 'b.f90'\nend\n"), ("b.f90", KERNEL)]);
    let path = folder.path("b.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, KERNEL);
    assert_eq!(editor.actions(&path, 4), Vec::<Value>::new());
    editor.stop();
}

#[test]
fn inferred_specifications_are_inserted() {
    let text = format!("{KERNEL}{}", KERNEL.replace("step", "other"));
    let folder = Folder::with(&[("a.f90", &text)]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, json!({"inlayHints": true}));
    editor.open(&path, &text);
    let actions = editor.actions(&path, 4);
    let inserted = edited(&text, &titled(&actions, "Insert the inferred specification")["edit"], &path);
    assert_eq!(inserted, format!("{}{}", specified(RIGHT), KERNEL.replace("step", "other")));
    let whole_range = json!({"start": {"line": 0, "character": 0}, "end": {"line": 99, "character": 0}});
    let hints =
        editor.ask("textDocument/inlayHint", json!({"textDocument": {"uri": uri(&path)}, "range": whole_range}));
    assert_eq!(hints.unwrap().as_array().unwrap().len(), 2);
    editor.change(&path, 2, &inserted);
    let symbols = editor.ask("textDocument/documentSymbol", json!({"textDocument": {"uri": uri(&path)}})).unwrap();
    assert_eq!(symbols[0]["name"], RIGHT.trim_start_matches("!= "));
    assert!(editor.actions(&path, 5).is_empty());
    editor.stop();
}

const REGIONS: &str = "\
module shapes
  != region :: near = backward(depth=1, dim=1)
end module
";

fn user_of_regions() -> String {
    specified("!= stencil readOnce, near :: a").replace("  integer", "  use shapes\n  integer")
}

#[test]
fn region_variables_are_found_and_renamed_across_files() {
    let folder = Folder::with(&[("shapes.f90", REGIONS), ("a.f90", &user_of_regions())]);
    let (path, module) = (folder.path("a.f90"), folder.path("shapes.f90"));
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &user_of_regions());
    assert_eq!(editor.diagnostics(&path, 1), Vec::<Value>::new());
    let location = editor.at("textDocument/definition", &path, (5, 26));
    assert_eq!(
        (&location["uri"], &location["range"]["start"]),
        (&json!(uri(&module)), &json!({"line": 1, "character": 15}))
    );
    let rename = |editor: &mut Editor, name: &str| {
        let position = json!({"line": 5, "character": 26});
        let parameters = json!({"textDocument": {"uri": uri(&path)}, "position": position, "newName": name});
        editor.ask("textDocument/rename", parameters)
    };
    let edit = rename(&mut editor, "close").unwrap();
    assert_eq!(edited(REGIONS, &edit, &module), REGIONS.replace("near", "close"));
    assert_eq!(edited(&user_of_regions(), &edit, &path), user_of_regions().replace("near", "close"));
    assert_eq!(rename(&mut editor, "1st").unwrap_err().0, -32803);
    assert_eq!(editor.at("textDocument/prepareRename", &path, (0, 0)), Value::Null);
    editor.stop();
}

#[test]
fn a_module_that_is_open_and_not_saved_is_seen_by_others() {
    let folder = Folder::with(&[("shapes.f90", REGIONS), ("a.f90", &user_of_regions())]);
    let (path, module) = (folder.path("a.f90"), folder.path("shapes.f90"));
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&module, REGIONS);
    editor.open(&path, &user_of_regions());
    assert_eq!(editor.diagnostics(&path, 1), Vec::<Value>::new());
    // The other document is analysed again, although it was not edited.
    editor.change(&module, 2, &REGIONS.replace("near", "far"));
    assert_eq!(editor.diagnostics(&path, 1)[0]["code"], "S002");
    editor.change(&path, 2, &user_of_regions());
    assert_eq!(editor.diagnostics(&path, 2)[0]["code"], "S002");
    // After a document is closed, the file on disk applies again.
    editor.tell("textDocument/didClose", json!({"textDocument": {"uri": uri(&module)}}));
    editor.change(&path, 3, &user_of_regions());
    assert_eq!(editor.diagnostics(&path, 3), Vec::<Value>::new());
    editor.stop();
}

#[test]
fn every_request_is_answered_once_cancelled_or_not() {
    let body: String = (0..400).map(|number| specified(RIGHT).replace("step", &format!("step{number}"))).collect();
    let folder = Folder::with(&[("a.f90", &body)]);
    let path = folder.path("a.f90");
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &body);
    let position = json!({"line": 5, "character": 18});
    let parameters = json!({"textDocument": {"uri": uri(&path)}, "position": position});
    let ids: Vec<RequestId> = (0..20).map(|_| editor.request("textDocument/hover", parameters.clone())).collect();
    for number in 0..10 {
        editor.tell("$/cancelRequest", json!({"id": 2 + number}));
    }
    let codes: Vec<Option<i32>> =
        ids.iter().map(|id| editor.answer(id).response_result.err().map(|error| error.code)).collect();
    assert!(codes[..10].contains(&Some(-32800)), "{codes:?}");
    assert!(codes.iter().all(|code| matches!(code, None | Some(-32800))), "{codes:?}");
    assert!(codes[10..].iter().all(Option::is_none), "{codes:?}");
    assert_eq!(editor.ask("textDocument/foldingRange", parameters.clone()).unwrap_err().0, -32601);
    assert_eq!(editor.ask("textDocument/hover", json!({"textDocument": {"uri": uri(&path)}})).unwrap_err().0, -32602);
    let unknown = json!({"textDocument": {"uri": "file:///nowhere.f90"}, "position": position});
    assert_eq!(editor.ask("textDocument/hover", unknown).unwrap_err().0, -32602);
    editor.stop();
}

#[test]
fn the_configuration_holds_and_is_read_again_when_it_changes() {
    let folder = Folder::with(&[("a.f90", &specified(WRONG)), ("camfort.toml", "[rules]\nS010 = \"off\"\n")]);
    let (path, config) = (folder.path("a.f90"), folder.path("camfort.toml"));
    let mut editor = Editor::start(&folder, Value::Null);
    editor.open(&path, &specified(WRONG));
    assert_eq!(editor.diagnostics(&path, 1), Vec::<Value>::new());
    fs::write(&config, "[rules]\nS010 = \"warning\"\n").unwrap();
    editor.tell("workspace/didChangeWatchedFiles", json!({"changes": [{"uri": uri(&config), "type": 2}]}));
    assert_eq!(editor.diagnostics(&path, 1)[0]["severity"], 2);
    fs::write(&config, "nonsense = 1\n").unwrap();
    editor.tell("workspace/didChangeConfiguration", json!({"settings": null}));
    let error = editor.shown_error();
    assert!(error.contains("camfort.toml:1:1"), "{error}");
    editor.stop();
}

#[test]
fn findings_in_the_baseline_are_not_published() {
    let folder = Folder::with(&[("a.f90", &specified(WRONG)), ("camfort.toml", "baseline = \"known.txt\"\n")]);
    folder.run(&["lint", "--write-baseline"]);
    let mut editor = Editor::start(&folder, Value::Null);
    for (name, count) in [("a.f90", 0), ("b.f90", 1)] {
        editor.open(&folder.path(name), &specified(WRONG));
        assert_eq!(editor.diagnostics(&folder.path(name), 1).len(), count);
    }
    editor.stop();
}

/// Frames the body of a message.
fn framed(body: &str) -> String {
    format!("Content-Length: {}\r\n\r\n{body}", body.len())
}

#[test]
fn a_message_that_cannot_be_read_is_answered_and_the_next_one_is_served() {
    let initialize = |id: i32, parameters: Value| {
        framed(&json!({"id": id, "method": "initialize", "params": parameters}).to_string())
    };
    let input = [
        initialize(1, json!(7)),
        initialize(2, json!({"capabilities": {}, "processId": null})),
        framed(r#"{"method": "initialized", "params": {}}"#),
        framed("{not JSON"),
        framed(r#"{"id": 3, "method": 5}"#),
        format!("Content-Length: {}\r\n\r\n{}", u64::MAX, "x".repeat(5000)),
        "Content-Length: -1\r\n\r\n{}".to_owned(),
        "Content-Type: text\r\n\r\n{}".to_owned(),
        framed(r#"{"id": 4, "method": "shutdown"}"#),
        framed(r#"{"method": "exit"}"#),
    ];
    let outcome = Folder::with(&[]).run_with_input(&["server"], &input.concat());
    assert_eq!(outcome.status, 0, "{}", outcome.notes);
    let bodies = outcome.output.split("Content-Length: ").filter_map(|message| message.split_once("\r\n\r\n"));
    let describe = |body: Value| format!("{} {}", body["id"], body["error"]["code"]);
    let mut answers: Vec<String> = bodies.map(|(_, body)| describe(serde_json::from_str(body).unwrap())).collect();
    answers.sort();
    assert_eq!(answers[..4], ["1 -32602", "2 null", "3 -32600", "4 null"]);
    assert_eq!(answers[4..], ["null -32700"; 4]);
}

#[test]
fn a_document_with_an_unpaired_surrogate_is_analysed() {
    let folder = Folder::with(&[("a.f90", KERNEL)]);
    let (mut editor, path) = (Editor::start(&folder, json!({})), folder.path("a.f90"));
    let text = format!("! MARK \\ud800\n{}", specified("!= stencil readOnce, pointed(dim=1) :: a"));
    let document = json!({"uri": uri(&path), "languageId": "fortran", "version": 1, "text": text});
    let message = json!({"method": "textDocument/didOpen", "params": {"textDocument": document}});
    let body = message.to_string().replace("MARK", r"\ud83d \udc00 \ud83d\ud83d\ude00");
    std::io::Write::write_all(editor.input.as_mut().unwrap(), framed(&body).as_bytes()).unwrap();
    assert_eq!(editor.diagnostics(&path, 1)[0]["code"], "S010");
    editor.stop();
}

#[test]
fn axes_are_reported_and_shown_under_the_pointer() {
    let text = include_str!("../../fixtures/lint/marked/axes/warm_rain_order.f90");
    let folder = Folder::with(&[("a.f90", text)]);
    let (mut editor, path) = (Editor::start(&folder, json!({})), folder.path("a.f90"));
    editor.open(&path, text);
    while !editor.diagnostics(&path, 1).iter().any(|diagnostic| diagnostic["code"] == "X002") {}
    let hover = editor.at("textDocument/hover", &path, (11, 16));
    let axes = "Axes of **ground\\_rain**:\n\n- dimension 1: the axis of 'nlon'\n- dimension 2: the axis of 'nlat'\n";
    assert_eq!(hover["contents"]["value"], axes);
    editor.stop();
}

#[test]
fn rules_that_need_the_whole_program_have_quick_fixes() {
    let text = include_str!("../../fixtures/lint/marked/axes/warm_rain_order.f90");
    let folder = Folder::with(&[("a.f90", text)]);
    let (mut editor, path) = (Editor::start(&folder, json!({})), folder.path("a.f90"));
    editor.open(&path, text);
    while !editor.diagnostics(&path, 1).iter().any(|diagnostic| diagnostic["code"] == "X002") {}
    let actions = editor.actions(&path, 37);
    let repaired = edited(text, &titled(&actions, "Change the code to 'k,j'")["edit"], &path);
    assert_eq!(repaired, text.replace("rho(i,j,k)", "rho(i,k,j)"));
    let allowed = edited(text, &titled(&actions, "Allow X002 here")["edit"], &path);
    assert!(allowed.contains("! camfort: allow(X002)\n          rate = "), "{allowed}");
    // A fix for the previous version is not offered.
    editor.change(&path, 2, &repaired);
    assert!(editor.actions(&path, 37).iter().all(|action| action["kind"] != "quickfix"));
    editor.stop();
}

#[test]
fn findings_of_shapes_move_with_their_lines_until_they_are_replaced() {
    let text = "program p\n  real :: a(3)\n  a(4) = 0\nend\n";
    let folder = Folder::with(&[("a.f90", text)]);
    let (mut editor, path) = (Editor::start(&folder, json!({})), folder.path("a.f90"));
    let lines = |diagnostics: Vec<Value>| -> Vec<Value> {
        diagnostics.iter().map(|diagnostic| diagnostic["range"]["start"]["line"].clone()).collect()
    };
    editor.open(&path, text);
    assert!(editor.diagnostics(&path, 1).is_empty());
    assert_eq!(lines(editor.diagnostics(&path, 1)), [2]);
    editor.change(&path, 2, &format!("! A comment\n{}", text.replace("a(3)", "a(4)")));
    assert_eq!(lines(editor.diagnostics(&path, 2)), [3]);
    assert!(editor.diagnostics(&path, 2).is_empty());
    editor.stop();
}

#[cfg(feature = "long-tests")]
mod long {
    use super::*;

    impl Editor {
        /// Types a text at the start of a line.
        fn insert(&mut self, path: &Path, version: i32, line: u32, text: &str) {
            let position = json!({"line": line, "character": 0});
            let change = json!({"range": {"start": position, "end": position}, "text": text});
            let document = json!({"uri": uri(path), "version": version});
            self.tell("textDocument/didChange", json!({"textDocument": document, "contentChanges": [change]}));
        }
    }

    /// Returns a document of procedures with 20 lines each.
    fn long_document(procedures: usize) -> String {
        let procedure = |number: usize| {
            format!(
                "subroutine step{number}(a, b, c, n)\n  integer :: n, i, j\n  real :: a(n,n), b(n,n), c(n)\n  real :: sum\n\
                 do j = 2, n - 1\n  do i = 2, n - 1\n\
                 != stencil readOnce, centered(depth=1, dim=1)*pointed(dim=2) :: a\n\
                 b(i,j) = a(i-1,j) + a(i,j) + a(i+1,j)\n  end do\n  end do\n  sum = 0\n  do i = 1, n\n\
                 sum = sum + c(i)\n  end do\n  if (sum > 0) then\n    call step{number}(b, a, c, n)\n  end if\n\
                 do i = 2, n\n  c(i) = c(i-1) + b(i,1)\n  end do\nend subroutine\n"
            )
        };
        (0..procedures).map(procedure).collect()
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn memory_is_flat_over_3_000_edits() {
        let resident = |editor: &Editor| -> u64 {
            let status = fs::read_to_string(format!("/proc/{}/status", editor.server.id())).unwrap();
            let line = status.lines().find(|line| line.starts_with("VmRSS:")).unwrap();
            line.split_whitespace().nth(1).unwrap().parse().unwrap()
        };
        let folder = Folder::with(&[]);
        let path = folder.path("short.f90");
        let mut editor = Editor::start(&folder, Value::Null);
        editor.open(&path, &long_document(10));
        let mut after = Vec::new();
        for version in 2..3_002 {
            // Insert and delete a line alternately.
            match version % 2 {
                0 => editor.insert(&path, version, 8, "b(i,j) = a(i-1,j)\n"),
                _ => editor.change(&path, version, &long_document(10)),
            }
            editor.diagnostics(&path, version);
            if version % 1000 == 1 {
                after.push(resident(&editor));
            }
        }
        editor.stop();
        assert!(after[2] < after[0] + after[0] / 10, "{after:?}");
    }
}
