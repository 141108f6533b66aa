//! The jobs that the listening thread passes to the worker.
//!
//! Requests take priority over diagnostics. A document is queued once however often it changes, so only its newest text
//! is analysed. Other documents that a change may affect are analysed while the user is not typing.

use std::collections::{BTreeSet, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::{Condvar, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use lsp_server::{Request, RequestId};

/// The idle time after which the user is assumed to have stopped typing.
pub(super) const IDLE_DELAY: Duration = Duration::from_millis(400);

/// A unit of work for the worker thread.
#[derive(Debug)]
pub(super) enum Job {
    /// Read the configuration and all files again.
    Configure,
    /// Reread files that changed on disk, and recheck all open documents.
    Refresh(BTreeSet<PathBuf>),
    /// Answer a request about a document.
    Answer(Request, PathBuf),
    /// Analyse a document.
    Check(PathBuf),
}

/// The pending jobs.
#[derive(Debug, Default)]
pub(super) struct JobQueue {
    state: Mutex<QueueState>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct QueueState {
    needs_configuration: bool,
    changed_files: BTreeSet<PathBuf>,
    requests: VecDeque<(Request, PathBuf)>,
    documents: VecDeque<PathBuf>,
    /// The request that is being answered, and whether it was cancelled.
    running_request: Option<(RequestId, bool)>,
    /// Whether to recheck the other documents once the queue has been idle for a while.
    refresh_when_idle: bool,
    is_closed: bool,
}

impl JobQueue {
    fn lock(&self) -> MutexGuard<'_, QueueState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn add(&self, job: Job) {
        let mut state = self.lock();
        match job {
            Job::Configure => state.needs_configuration = true,
            Job::Refresh(files) => state.changed_files.extend(files),
            Job::Answer(request, path) => state.requests.push_back((request, path)),
            Job::Check(path) if state.documents.contains(&path) => {}
            Job::Check(path) => state.documents.push_back(path),
        }
        self.changed.notify_one();
    }

    /// Returns a job to the queue after it was taken but not run.
    pub(super) fn put_back(&self, job: Job) {
        let mut state = self.lock();
        match job {
            Job::Answer(request, path) => state.requests.push_front((request, path)),
            Job::Check(path) if state.documents.contains(&path) => {}
            Job::Check(path) => state.documents.push_front(path),
            project_job @ (Job::Configure | Job::Refresh(_)) => {
                drop(state);
                self.add(project_job);
            }
        }
    }

    /// Cancels a request, and returns its id if the worker had not started on it.
    pub(super) fn cancel(&self, id: &RequestId) -> Option<RequestId> {
        let mut state = self.lock();
        if let Some((running_id, is_cancelled)) = &mut state.running_request
            && running_id == id
        {
            *is_cancelled = true;
            return None;
        }
        let position = state.requests.iter().position(|(request, _)| request.id == *id)?;
        state.requests.remove(position).map(|(request, _)| request.id)
    }

    /// Waits for the next job. Returns `None` after `close`.
    pub(super) fn next(&self) -> Option<Job> {
        let mut state = self.lock();
        loop {
            if state.is_closed {
                return None;
            }
            if std::mem::take(&mut state.needs_configuration) {
                return Some(Job::Configure);
            }
            if !state.changed_files.is_empty() {
                return Some(Job::Refresh(std::mem::take(&mut state.changed_files)));
            }
            if let Some((request, path)) = state.requests.pop_front() {
                state.running_request = Some((request.id.clone(), false));
                return Some(Job::Answer(request, path));
            }
            if let Some(path) = state.documents.pop_front() {
                return Some(Job::Check(path));
            }
            if !state.refresh_when_idle {
                state = self.changed.wait(state).unwrap_or_else(PoisonError::into_inner);
                continue;
            }
            let wait_result = self.changed.wait_timeout(state, IDLE_DELAY).unwrap_or_else(PoisonError::into_inner);
            state = wait_result.0;
            if wait_result.1.timed_out() {
                state.refresh_when_idle = false;
                return Some(Job::Refresh(BTreeSet::new()));
            }
        }
    }

    /// Schedules a recheck of all open documents for when the queue has been idle for a while.
    pub(super) fn refresh_when_idle(&self) {
        self.lock().refresh_when_idle = true;
    }

    /// Ends the current request, and returns whether its answer is still wanted.
    pub(super) fn end_request(&self) -> bool {
        self.lock().running_request.take().is_none_or(|(_, is_cancelled)| !is_cancelled)
    }

    /// Drops the pending check of a document that was closed.
    pub(super) fn forget(&self, path: &Path) {
        self.lock().documents.retain(|document| document != path);
    }

    /// Signals that no more jobs will be added.
    pub(super) fn close(&self) {
        self.lock().is_closed = true;
        self.changed.notify_all();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(id: i32) -> Request {
        Request::new(RequestId::from(id), "textDocument/hover".to_owned(), ())
    }

    #[test]
    fn requests_come_first_and_a_document_waits_once() {
        let queue = JobQueue::default();
        let path = PathBuf::from("/a.f90");
        queue.add(Job::Check(path.clone()));
        queue.add(Job::Check(path.clone()));
        queue.add(Job::Answer(request(1), path.clone()));
        assert!(matches!(queue.next(), Some(Job::Answer(..))));
        assert!(queue.end_request());
        assert!(matches!(queue.next(), Some(Job::Check(_))));
        queue.add(Job::Check(path.clone()));
        queue.forget(&path);
        queue.close();
        assert!(queue.next().is_none());
    }

    #[test]
    fn cancelled_requests_are_not_answered() {
        let queue = JobQueue::default();
        for id in [1, 2] {
            queue.add(Job::Answer(request(id), PathBuf::new()));
        }
        assert!(matches!(queue.next(), Some(Job::Answer(..))));
        assert_eq!(queue.cancel(&RequestId::from(1)), None);
        assert!(!queue.end_request());
        assert_eq!(queue.cancel(&RequestId::from(2)), Some(RequestId::from(2)));
        assert_eq!(queue.cancel(&RequestId::from(3)), None);
    }
}
