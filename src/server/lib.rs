//! The language server, which reports findings and inferred specifications as the user types.
//!
//! The listening thread ([`serve`]) updates the `documents` and adds jobs to a `queue`. The `worker` thread analyses
//! the newest text of a document, publishes its diagnostics, and computes the `answers` to requests. The `background`
//! thread runs slower analyses while the user is not typing. An open document replaces its file everywhere, even if it
//! is unsaved. Findings in an included file are reported when that file is open. A document that is not Fortran is a
//! data file; `namelist` answers the requests about its groups.
//!
//! A *position* here is the protocol's, in UTF-16 code units. `lines` converts it to and from source positions.

mod actions;
mod answers;
mod background;
mod comparison;
mod completion;
mod diagnostics;
mod documents;
mod hover;
mod lines;
mod namelist;
mod queue;
mod regions;
mod settings;
mod symbols;
mod transport;
mod worker;

use std::collections::BTreeSet;
use std::path::PathBuf;

use anyhow::Context;
use camfort_project::workspace::{Driver, files};
use gen_lsp_types::{
    CancelParams, CodeActionKind, CodeActionOptions, CompletionOptions, DidChangeTextDocumentParams,
    DidChangeWatchedFilesParams, DidCloseTextDocumentParams, DidOpenTextDocumentParams, DidSaveTextDocumentParams, Id,
    InitializeParams, InitializeResult, PublishDiagnosticsParams, RenameOptions, Save, ServerCapabilities, ServerInfo,
    TextDocumentSync, TextDocumentSyncKind, TextDocumentSyncOptions, WorkspaceFolders,
};
use lsp_server::{Connection, ErrorCode, Message, Notification, Request, RequestId, Response};
use serde::de::DeserializeOwned;

use background::DiagnosticBoard;
use documents::{Documents, OpenDocument, document_path, is_fortran};
use queue::{Job, JobQueue};
use settings::STACK_BYTES;

pub use settings::{DataSettings, GuardSettings, LoadSettings, ServerSettings};
pub use transport::stdio;
use worker::{Worker, cancelled_response};

/// Serves an editor until it shuts the server down.
///
/// # Errors
///
/// If the editor violates the protocol.
pub fn serve(connection: &Connection, driver: Driver, load_settings: &LoadSettings<'_>) -> anyhow::Result<()> {
    let (id, parameters) = initialize_request(connection)?;
    let roots = workspace_roots(&parameters);
    let options = serde_json::to_value(&parameters.initialization_options).unwrap_or_default();
    let wants_hints = options.get("inlayHints").and_then(serde_json::Value::as_bool);
    let guard_base = options.get("guard").and_then(serde_json::Value::as_str).map(str::to_owned);
    let result = InitializeResult {
        capabilities: capabilities(wants_hints.unwrap_or(false)),
        server_info: Some(ServerInfo::new("camfort-rs".to_owned(), Some(env!("CARGO_PKG_VERSION").to_owned()))),
    };
    connection.initialize_finish(id, serde_json::to_value(result)?)?;
    let (documents, queue) = (Documents::default(), JobQueue::default());
    let sender = connection.sender.clone();
    let board = DiagnosticBoard::new(sender.clone());
    let worker =
        Worker { documents: &documents, queue: &queue, sender, board, load_settings, roots, driver, guard_base };
    std::thread::scope(|scope| {
        let builder = std::thread::Builder::new().stack_size(STACK_BYTES);
        let thread = builder.spawn_scoped(scope, || worker.run()).context("no thread could be started")?;
        let listener = Listener { connection, documents: &documents, queue: &queue };
        let result = listener.listen();
        queue.close();
        let _ = thread.join();
        result
    })
}

/// Waits for a valid `initialize` request, and answers an invalid one with an error.
fn initialize_request(connection: &Connection) -> anyhow::Result<(RequestId, InitializeParams)> {
    loop {
        let (id, parameters) = connection.initialize_start()?;
        match serde_json::from_value(parameters) {
            Ok(parameters) => return Ok((id, parameters)),
            Err(error) => {
                let response = Response::new_err(id, ErrorCode::InvalidParams as i32, error.to_string());
                connection.sender.send(response.into())?;
            }
        }
    }
}

#[allow(deprecated, reason = "older editors know no folders")]
fn workspace_roots(parameters: &InitializeParams) -> Vec<PathBuf> {
    match &parameters.workspace_folders_initialize_params.workspace_folders {
        Some(WorkspaceFolders::WorkspaceFolderList(folders)) if !folders.is_empty() => {
            folders.iter().map(|folder| document_path(&folder.uri)).collect()
        }
        _ => parameters.root_uri.iter().map(document_path).collect(),
    }
}

fn capabilities(wants_hints: bool) -> ServerCapabilities {
    let kinds = vec![CodeActionKind::QuickFix, CodeActionKind::RefactorRewrite];
    let actions = CodeActionOptions { code_action_kinds: Some(kinds), ..CodeActionOptions::default() };
    let trigger_characters = Some(["&", "$", "%"].map(str::to_owned).to_vec());
    ServerCapabilities {
        text_document_sync: Some(TextDocumentSync::Options(TextDocumentSyncOptions {
            open_close: Some(true),
            change: Some(TextDocumentSyncKind::Incremental),
            save: Some(Save::Bool(true)),
            ..TextDocumentSyncOptions::default()
        })),
        completion_provider: Some(CompletionOptions { trigger_characters, ..CompletionOptions::default() }),
        hover_provider: Some(true.into()),
        definition_provider: Some(true.into()),
        document_symbol_provider: Some(true.into()),
        code_action_provider: Some(actions.into()),
        rename_provider: Some(RenameOptions { prepare_provider: Some(true), ..RenameOptions::default() }.into()),
        inlay_hint_provider: wants_hints.then(|| true.into()),
        ..ServerCapabilities::default()
    }
}

/// The thread that receives messages.
struct Listener<'l> {
    connection: &'l Connection,
    documents: &'l Documents,
    queue: &'l JobQueue,
}

impl Listener<'_> {
    /// Receives messages until the editor shuts down or disconnects.
    fn listen(&self) -> anyhow::Result<()> {
        for message in &self.connection.receiver {
            match message {
                Message::Request(request) => {
                    if self.connection.handle_shutdown(&request)? {
                        return Ok(());
                    }
                    self.request(request);
                }
                Message::Notification(notification) => self.notification(notification),
                Message::Response(_) => {}
            }
        }
        Ok(())
    }

    fn request(&self, request: Request) {
        let uri = request.params.pointer("/textDocument/uri").and_then(serde_json::Value::as_str);
        match uri.map(|uri| document_path(&uri.into())) {
            Some(path) => self.queue.add(Job::Answer(request, path)),
            None => self.send(answers::unsupported(request).into()),
        }
    }

    /// Handles a notification. Unknown and malformed notifications are ignored.
    fn notification(&self, notification: Notification) {
        let method = notification.method.clone();
        match method.as_str() {
            "textDocument/didOpen" => with_parameters(notification, |parameters| self.open(parameters)),
            "textDocument/didChange" => with_parameters(notification, |parameters: DidChangeTextDocumentParams| {
                let identifier = parameters.text_document;
                let path = document_path(&identifier.text_document_identifier.uri);
                self.documents.change(&path, identifier.version, parameters.content_changes);
                self.queue.add(Job::Check(path));
            }),
            "textDocument/didSave" => with_parameters(notification, |parameters: DidSaveTextDocumentParams| {
                self.refresh([document_path(&parameters.text_document.uri)]);
            }),
            "textDocument/didClose" => with_parameters(notification, |parameters| self.close(parameters)),
            "workspace/didChangeWatchedFiles" => {
                with_parameters(notification, |parameters: DidChangeWatchedFilesParams| {
                    self.refresh(parameters.changes.iter().map(|change| document_path(&change.uri)));
                })
            }
            "workspace/didChangeConfiguration" => self.queue.add(Job::Configure),
            "$/cancelRequest" => with_parameters(notification, |parameters: CancelParams| {
                let id = match parameters.id {
                    Id::Int(number) => RequestId::from(number),
                    Id::String(text) => RequestId::from(text),
                };
                if let Some(id) = self.queue.cancel(&id) {
                    self.send(cancelled_response(id).into());
                }
            }),
            _ => {}
        }
    }

    fn open(&self, parameters: DidOpenTextDocumentParams) {
        let item = parameters.text_document;
        let path = document_path(&item.uri);
        let is_saved = files::read(&path).is_ok_and(|bytes| bytes == item.text.as_bytes());
        let language = serde_json::to_string(&item.language_id).unwrap_or_default().to_ascii_lowercase();
        let is_fortran = is_fortran(&path, &language, &item.text);
        let (uri, version, text) = (item.uri, item.version, item.text.into());
        let document = OpenDocument { uri, version, text, is_fortran };
        self.documents.open(path.clone(), document);
        if is_saved {
            self.queue.add(Job::Check(path));
        } else {
            // Other files may depend on this one.
            self.refresh([path]);
        }
    }

    fn close(&self, parameters: DidCloseTextDocumentParams) {
        let path = document_path(&parameters.text_document.uri);
        self.queue.forget(&path);
        if let Some(uri) = self.documents.close(&path) {
            let empty_diagnostics = PublishDiagnosticsParams { uri, version: None, diagnostics: Vec::new() };
            self.send(Notification::new("textDocument/publishDiagnostics".to_owned(), empty_diagnostics).into());
            self.refresh([path]);
        }
    }

    /// Schedules the work for files that changed on disk. These files may include new files and the configuration file.
    fn refresh(&self, paths: impl IntoIterator<Item = PathBuf>) {
        let paths: BTreeSet<PathBuf> = paths.into_iter().collect();
        let is_configuration =
            |path: &PathBuf| path.file_name().is_some_and(|name| name == "camfort.toml" || name == "fpm.toml");
        self.queue.add(if paths.iter().any(is_configuration) { Job::Configure } else { Job::Refresh(paths) });
    }

    fn send(&self, message: Message) {
        let _ = self.connection.sender.send(message);
    }
}

/// Passes the parameters of a notification to `handler`, if they are valid.
fn with_parameters<P: DeserializeOwned>(notification: Notification, handler: impl FnOnce(P)) {
    if let Ok(parameters) = serde_json::from_value(notification.params) {
        handler(parameters);
    }
}
