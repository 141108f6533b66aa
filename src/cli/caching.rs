//! How a run uses the cache: it reuses stored results, and replays the output of an earlier run if the inputs
//! have not changed.

use std::ffi::OsString;
use std::hash::Hash;
use std::sync::Arc;

use camfort_project::workspace::{Cache, InputLog, InputRecord, ResultCache, SourceOptions, digest};

use super::Exit;
use super::settings::Settings;
use super::terminal::{Terminal, Transcript};

/// The inputs of a run, its output and its exit status.
type StoredRun = (InputRecord, Transcript, Exit);

/// The cache, and the log of the files that this run reads.
#[derive(Debug)]
pub(super) struct RunCache {
    cache: Arc<Cache>,
    log: Arc<InputLog>,
    /// The key under which the output is to be stored.
    output_key: Option<u128>,
}

impl RunCache {
    /// Opens the cache, and makes the settings log all files that are read. Returns `None` if the user has no cache
    /// directory, or if some files are preprocessed by an external command, whose inputs are unknown.
    pub(super) fn open(settings: &mut Settings) -> Option<RunCache> {
        if settings.source.per_file.overrides().iter().any(|files| files.expansion.is_some()) {
            return None;
        }
        let source = &settings.source;
        let fact_locations: Vec<&str> = settings.facts.iter().map(|fact| fact.location.as_str()).collect();
        let read_options = (&source.undefines, &*source.build, source.roots.projects(), source.omission);
        let stencils = &settings.stencils;
        let options_without_keys = (stencils.solver, stencils.fixed, &stencils.levels);
        let scope = (settings.to_toml(), fact_locations, read_options, options_without_keys);
        let cache = Arc::new(Cache::open(Cache::directory()?, &scope).ok()?);
        Some(RunCache { cache, log: InputLog::start(&mut settings.source), output_key: None })
    }

    /// Prints the output of an earlier run with the same arguments and inputs, and returns its exit status. If there
    /// was no such run, starts to record the output of this one. `circumstances` must cover everything else that
    /// affects the output.
    ///
    /// # Errors
    ///
    /// If the output cannot be written.
    pub(super) fn replay_or_record(
        &mut self,
        circumstances: &impl Hash,
        terminal: &mut Terminal,
    ) -> anyhow::Result<Option<Exit>> {
        let arguments: Vec<OsString> = std::env::args_os().collect();
        let key = digest(&(arguments, circumstances));
        let stored_run: Option<StoredRun> = self.cache.get(key);
        if let Some((_, transcript, exit)) = stored_run.filter(|(inputs, ..)| self.log.is_current(inputs)) {
            tracing::info!("no input has changed: repeating the output of an earlier run");
            terminal.replay(&transcript)?;
            return Ok(Some(exit));
        }
        self.output_key = Some(key);
        terminal.start_transcript();
        Ok(None)
    }

    /// Returns the stored results for the files as they are now.
    pub(super) fn results(&self) -> ResultCache {
        ResultCache::new(Some(Arc::clone(&self.cache)), Arc::clone(&self.log))
    }

    /// Returns the stored results for another version of the files, and makes its `options` log what they read.
    pub(super) fn results_for(&self, options: &mut SourceOptions) -> ResultCache {
        ResultCache::new(Some(Arc::clone(&self.cache)), InputLog::start(options))
    }

    /// Ends the run: stores the run's output if all of it was recorded. Returns a note for the user if the cache could
    /// not be used.
    pub(super) fn close(self, exit: Exit, terminal: &mut Terminal) -> Option<String> {
        if let Some((key, transcript)) = self.output_key.zip(terminal.take_transcript())
            && exit != Exit::Failure
            && !self.log.has_seen_change()
        {
            self.cache.put::<StoredRun>(key, &(self.log.record(), transcript, exit));
        }
        self.cache.close()
    }
}
