//! Programs that are Linux executables or scripts, which [`sim_linux`] runs.

use std::path::Path;

use rand_chacha::ChaCha8Rng;
use sim_core::{Duration, Time};
use sim_linux::{Command, Guest, JobId, SDK_VARIABLES, StartKind};
use sim_os::{Disk, Effect, SyncTicket};
use sim_probe::assertions::AssertionOutcome;

use crate::common::log::LogExcerpt;
use crate::common::notices::{DEADLOCKED, warn_of};
use crate::common::reports::SdkAssertion;
use crate::maelstrom::config::Config;
use crate::maelstrom::running::{RunningProgram, Termination};

/// A program that is ready to be started.
pub(crate) struct Executable(sim_linux::Executable);

impl Executable {
    /// Loads a program file, or returns `None` if it is not a Linux program.
    pub(crate) fn new(file: &Path, contents: &[u8]) -> Option<Result<Self, String>> {
        sim_linux::Executable::recognises(file, contents).then(|| {
            let executable = sim_linux::Executable::new(file, contents);
            executable.map(Self).map_err(|why| format!("cannot run {}: {why}", file.display()))
        })
    }

    pub(crate) fn check_image(&self, paths: &[String]) -> Result<(), String> {
        self.0.image(paths).map(drop)
    }

    pub(crate) fn start(
        &self,
        name: &str,
        config: &Config,
        disk: &Disk,
        random: ChaCha8Rng,
        is_first: bool,
    ) -> Result<Box<dyn RunningProgram>, Termination> {
        let machine = sim_linux::GuestOptions {
            pauses: config.pauses,
            hosts: vec![name.into()],
            disk_model: config.fsync.model(),
            trace_calls: config.strace,
            sdk_channel_on_demand: Some(0),
            ..sim_linux::GuestOptions::default()
        };
        let image = self.0.image(&config.image).map_err(Termination::Unsupported)?;
        let mut guest = Guest::on_disk(image, machine, disk, random)?;
        guest.skip_searches_for_rare_races();
        config.pause_only.0.iter().for_each(|pauses| guest.pause_only(pauses));
        let sdk_variables =
            SDK_VARIABLES.iter().filter(|(name, _)| !config.env.contains_key(*name));
        let sdk_variables = sdk_variables.map(|(name, value)| format!("{name}={value}"));
        let command = Command {
            executable: self.0.clone(),
            arguments: config.args.clone(),
            environment: config.environment().chain(sdk_variables).collect(),
            is_server: false,
        };
        // A restart happens at another time in each run, and Python reads the clock early on.
        let job = if is_first {
            guest.spawn_repeatably(&command, StartKind::FirstOfNode)?
        } else {
            guest.spawn(&command)?
        };
        Ok(Box::new(LinuxProcess {
            guest,
            job,
            owes_output: false,
            log: LogExcerpt::default(),
            stack: String::new(),
            effects: Vec::new(),
        }))
    }
}

struct LinuxProcess {
    guest: Guest,
    job: JobId,
    /// Whether the program has received a message since it last sent one.
    owes_output: bool,
    log: LogExcerpt,
    stack: String,
    /// The effects that `run` has already searched for assertions.
    effects: Vec<Effect>,
}

impl std::fmt::Debug for LinuxProcess {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.guest.fmt(f)
    }
}

impl RunningProgram for LinuxProcess {
    fn set_clocks(&mut self, monotonic: Time, wall: Time, wall_deficit: Duration) {
        self.guest.set_wall_deficit(wall_deficit);
        self.guest.set_clocks(monotonic, wall);
    }

    fn push_input(&mut self, line: &str) {
        self.guest.machine().push_input(line);
        self.owes_output = true;
    }

    fn complete_sync(&mut self, ticket: SyncTicket, is_durable: bool) {
        self.guest.machine().complete_sync(ticket, is_durable);
    }

    fn run(&mut self) -> Option<Termination> {
        let end = self.guest.run().map_or_else(Some, |exit| Some(exit?.end));
        self.guest.take_notices().iter().for_each(warn_of);
        self.effects.extend(self.guest.machine().take_effects());
        if let Some(failure) = self.effects.iter().find_map(failed_assertion) {
            return Some(failure);
        }
        if let Some(end) = end {
            self.stack = self.guest.take_stack();
            return Some(end.into());
        }
        let is_stuck = self.guest.is_deadlocked(self.job)
            && (self.owes_output || self.guest.has_unread_input(self.job));
        is_stuck.then(|| {
            self.stack = self.guest.kill_deadlocked(self.job);
            Termination::Failed(DEADLOCKED.into())
        })
    }

    fn take_effects(&mut self) -> Vec<Effect> {
        let mut effects = std::mem::take(&mut self.effects);
        effects.extend(self.guest.machine().take_effects());
        effects.retain(|effect| !matches!(effect, Effect::Channel(..)));
        for effect in &effects {
            match effect {
                Effect::Log(line) | Effect::ServerLog(line) | Effect::Channel(_, line) => {
                    self.log.add(line)
                }
                // The program sent a message, so any error that it logged earlier was not fatal. Merely taking another
                // step would not prove this, because a failing program takes several steps to exit.
                Effect::Output(_) => {
                    self.log.clear_error();
                    self.owes_output = false;
                }
                Effect::Disk(_) | Effect::Barrier(_) => {}
            }
        }
        effects
    }

    fn take_declined_calls(&mut self) -> Option<Vec<String>> {
        Some(self.guest.take_declined_calls().into_iter().map(|(_, call)| call).collect())
    }

    fn stack(&self) -> &str {
        &self.stack
    }

    fn kill(&mut self) {
        self.guest.kill_all();
    }

    fn deadline(&self) -> Option<Time> {
        self.guest.deadline()
    }

    fn awaits_date(&self) -> bool {
        self.guest.awaits_date()
    }

    fn log(&mut self) -> LogExcerpt {
        self.log.with(&self.guest.machine().incomplete_log_line())
    }
}

/// Returns how the program ends if `effect` is a false or unreadable assertion of one of Antithesis's SDKs.
fn failed_assertion(effect: &Effect) -> Option<Termination> {
    let Effect::Channel(_, record) = effect else { return None };
    match SdkAssertion::parse(record).transpose()? {
        Ok(assertion) => (assertion.outcome() == AssertionOutcome::Violated)
            .then(|| Termination::Failed(format!("an assertion failed: {}", assertion.message))),
        Err(error) => {
            Some(Termination::Unsupported(format!("it wrote an invalid assertion ({error})")))
        }
    }
}

impl From<sim_linux::Termination> for Termination {
    fn from(end: sim_linux::Termination) -> Self {
        match end {
            sim_linux::Termination::Exited(code) => Self::Exited(code.into()),
            sim_linux::Termination::Failed(limit) => Self::OverCapacity(limit),
            sim_linux::Termination::Killed(_) => Self::Failed(end.to_string()),
            sim_linux::Termination::Unsupported(why) => Self::Unsupported(why),
        }
    }
}
