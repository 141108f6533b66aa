//! Runs the program on inputs that could exhaust time or memory, so that a test fails instead of hanging.

use std::fs::{self, File};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use super::Ran;

/// The time after which a run counts as endless. It is far more than any run needs, even on a busy machine.
pub const TIME_LIMIT: Duration = Duration::from_secs(120);

/// The resident memory, in kB, beyond which a run is stopped.
const MEMORY_LIMIT: u64 = 3_000_000;

/// Runs a command without input. Stops it and panics if it exceeds the limit on time or memory.
pub fn run_limited(mut command: Command) -> Ran {
    // Files, unlike pipes, need no reader while the command runs.
    let folder = tempfile::tempdir().unwrap();
    let (output, notes) = (folder.path().join("output"), folder.path().join("notes"));
    command.stdin(Stdio::null()).stdout(File::create(&output).unwrap()).stderr(File::create(&notes).unwrap());
    let (mut child, start) = (command.spawn().unwrap(), Instant::now());
    let status = loop {
        if let Some(status) = child.try_wait().unwrap() {
            break status;
        }
        let (time, memory) = (start.elapsed(), resident_memory(child.id()).unwrap_or(0));
        if time > TIME_LIMIT || memory > MEMORY_LIMIT {
            child.kill().unwrap();
            child.wait().unwrap();
            panic!("the cost grows too fast with the input: stopped after {time:.0?} at {memory} kB: {command:?}");
        }
        std::thread::sleep(Duration::from_millis(5));
    };
    let [output, notes] = [output, notes].map(|path| fs::read_to_string(path).expect("the output is valid text"));
    Ran { status: status.code().unwrap_or_else(|| panic!("{status}: {command:?}\n{notes}")), output, notes }
}

/// Returns the resident memory of a process in kB, on systems that have `/proc`.
fn resident_memory(process: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?.split_whitespace().next()?.parse().ok()
}
