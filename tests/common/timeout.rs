//! The time limit of tests. The unit tests of the crates include this file too.

use std::io::Write;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::Duration;

/// The time after which a run counts as endless. It only guards against hangs, so it is over ten times as long as any
/// run needs. The work of a test is bounded by counts.
pub(crate) const TIME_LIMIT: Duration = Duration::from_secs(1200);

/// Ends the test program with a failure unless the result is dropped within [`TIME_LIMIT`]. A test of growth that
/// does not run a command needs this, because a thread cannot be stopped on its own.
#[must_use]
pub(crate) fn time_limit() -> Sender<()> {
    let (guard, receiver) = channel();
    let thread = std::thread::current();
    std::thread::spawn(move || {
        if receiver.recv_timeout(TIME_LIMIT) == Err(RecvTimeoutError::Timeout) {
            // The test runner would hide the output of `eprintln!`.
            let _ = writeln!(std::io::stderr(), "test {} exceeded {TIME_LIMIT:?}", thread.name().unwrap_or_default());
            std::process::exit(101);
        }
    });
    guard
}
