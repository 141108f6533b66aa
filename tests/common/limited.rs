//! Runs a command within limits on time and memory, so that a test fails instead of hanging.

use std::io::{Read, Write};
use std::process::{Command, Stdio};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use super::Ran;
use super::timeout::TIME_LIMIT;

/// The resident memory, in kB, beyond which a run is stopped.
const MEMORY_LIMIT: u64 = 3_000_000;

/// Runs a command with the given standard input. Stops it and panics if it exceeds the limit on time or memory.
pub fn run_limited(mut command: Command, input: &str) -> Ran {
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let readers = [read_all(child.stdout.take().unwrap()), read_all(child.stderr.take().unwrap())];
    // The program may close its input without reading it, so a write error is not a failure.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let start = Instant::now();
    let status = loop {
        if let Some(status) = child.try_wait().unwrap() {
            break status;
        }
        let (time, memory) = (start.elapsed(), resident_memory(child.id()).unwrap_or(0));
        if time > TIME_LIMIT || memory > MEMORY_LIMIT {
            child.kill().unwrap();
            child.wait().unwrap();
            panic!("the run was stopped after {time:.0?} at {memory} kB: {command:?}");
        }
        // Each look costs time too, so a long run is watched less often.
        std::thread::sleep((time / 16).clamp(Duration::from_millis(4), Duration::from_millis(50)));
    };
    let [output, stderr] = readers.map(|reader| reader.join().unwrap().expect("the output is valid text"));
    // A panic while facts are collected changes neither the findings nor the exit status of most runs.
    assert!(!stderr.contains("internal error"), "{command:?}\n{stderr}");
    // The check of an edit is a safety net. No test may need it.
    assert!(!stderr.contains("please report this"), "{command:?}\n{stderr}");
    Ran { status: status.code().unwrap_or_else(|| panic!("{status}: {command:?}\n{stderr}")), output, notes: stderr }
}

/// Reads a pipe to its end on a thread of its own, so that the command never blocks on a full pipe.
fn read_all(pipe: impl Read + Send + 'static) -> JoinHandle<std::io::Result<String>> {
    std::thread::spawn(move || std::io::read_to_string(pipe))
}

/// Returns the resident memory of a process in kB, on systems that have `/proc`.
fn resident_memory(process: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?.parse().ok()
}
