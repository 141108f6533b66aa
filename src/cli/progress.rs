//! The line that shows the progress of a long run: `analysing files: 12 of 241, 3s so far`.
//!
//! It gives no percentage and no remaining time, because steps and files differ too much in their cost.

use std::io::{self, IsTerminal};
use std::time::Duration;

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressFinish, ProgressStyle};

/// The delay before the line appears.
const DELAY: Duration = Duration::from_secs(1);

/// The line of progress. It appears only if standard error is a terminal, and is removed when it is dropped.
#[derive(Debug)]
pub(super) struct Progress(ProgressBar);

impl Progress {
    /// Starts the clock. A separate thread draws the line, because one item may take long.
    pub(super) fn new(first_step: &str, is_enabled: bool) -> Self {
        let style = ProgressStyle::with_template("{msg}, {elapsed} so far")
            .unwrap_or_else(|_| ProgressStyle::default_spinner());
        let line = ProgressBar::hidden()
            .with_style(style)
            .with_message(first_step.to_owned())
            .with_finish(ProgressFinish::AndClear);
        if is_enabled && io::stderr().is_terminal() {
            let weak_line = line.downgrade();
            std::thread::spawn(move || {
                std::thread::sleep(DELAY);
                if let Some(line) = weak_line.upgrade().filter(|line| !line.is_finished()) {
                    line.set_draw_target(ProgressDrawTarget::stderr());
                    line.enable_steady_tick(DELAY / 4);
                }
            });
        }
        Progress(line)
    }

    /// Names the current step.
    pub(super) fn show(&self, step: &str) {
        self.0.set_message(step.to_owned());
    }

    /// Names the current step, with the number of its items that are done. Any work after the last item has no count.
    pub(super) fn show_count(&self, step: &str, done: usize, total: usize) {
        self.0.set_message(if done < total { format!("{step}: {done} of {total}") } else { step.to_owned() });
    }

    /// Begins a step, and returns the function to call after each of its items.
    pub(super) fn counter(&self, step: &'static str, total: usize) -> impl FnMut() {
        let mut done = 0;
        self.show_count(step, done, total);
        move || {
            done += 1;
            self.show_count(step, done, total);
        }
    }

    /// Hides the line while a closure prints.
    pub(super) fn suspend<T>(&self, print: impl FnOnce() -> T) -> T {
        self.0.suspend(print)
    }

    /// Removes the line.
    pub(super) fn finish(&self) {
        self.0.finish_and_clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_is_named_at_once_and_never_shown_as_complete() {
        let progress = Progress::new("starting", false);
        assert_eq!(progress.0.message(), "starting");
        let mut advance = progress.counter("reading", 2);
        for expected in ["reading: 0 of 2", "reading: 1 of 2", "reading", "reading"] {
            assert_eq!(progress.0.message(), expected);
            advance();
        }
    }
}
