//! Supervises the programs on one simulated machine. Like a service manager, it starts them, reads their logs, and
//! restarts the server if it exits.

mod actions;
mod assertions;
mod client;
mod crash_test;
mod damage;
mod deadlocks;
mod disk_errors;
mod effects;
mod exits;
mod freezing;
mod health;
mod hooks;
mod interface;
mod interruptions;
mod life_cycle;
mod logs;
mod moments;
mod progress;
mod project;
mod readiness;
mod recovery;
mod service;
mod shared;
mod shutdown;
mod stalls;
mod test_commands;
mod volumes;

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rand_chacha::ChaCha8Rng;
use sim_core::files::FileOperation;
use sim_core::internal::fault::ConnectionBreak;
use sim_core::{Duration, RequestId, Time};
use sim_linux::{Command, Guest, JobId, Termination};
use sim_os::{BuiltinFsEntry, Device, Disk, SharedVolume, Snapshot, SyncTicket};
use sim_probe::Probe;
use sim_probe::machine::RunLink;

pub(super) use self::actions::ActionRun;
use self::actions::RunningActions;
use self::crash_test::CrashTestPhase;
use self::disk_errors::DiskErrors;
use self::freezing::FreezeState;
pub(super) use self::interface::{HostInput, HostOutput};
use self::logs::LogLine;
use self::progress::Progress;
use self::recovery::SeenFaults;
use self::service::{ServiceHistory, ServiceState};
pub(super) use self::shared::SharedHost;
use self::test_commands::MachineTests;
use super::plan::{ACTION_LOG, SDK_CHANNEL};
use super::test_run::TestRun;
use super::{ConfigError, LaunchPlan};
use crate::common::log::LogExcerpt;
use crate::common::stalls::StallWatch;
use crate::linux::READY;
use crate::maelstrom::handshake::Handshake;

/// How long to wait before restarting a server that has exited.
const RESTART_DELAY: Duration = Duration::from_secs(1);

/// A timer of a drifting clock can fire slightly late.
const CLOCK_TOLERANCE: Duration = Duration::from_millis(1);

/// The search for loops is expensive. After the first start and the first recovery, it would mostly find the same ones.
const BOOTS_WITH_LOOP_SEARCH: u32 = 2;

/// How many lines of a server's log to include in an error message.
const QUOTED_LINES: usize = 5;

// Moments at which to aim faults. They only count where a scenario declares them as coverage points.
const REPLIED: &str = "replied";
const SYNCING: &str = "syncing";
const WRITING: &str = "writing";

/// The number of the device through which the lines of actions bypass the server's log and the disk.
const ACTION_CHANNEL: u8 = SDK_CHANNEL + 1;
/// The output of the health check and of a hook have the next numbers, and each running test command one of the remaining ones.
const HEALTH_CHANNEL: u8 = ACTION_CHANNEL + 1;
const HOOK_CHANNEL: u8 = HEALTH_CHANNEL + 1;
const TEST_CHANNELS: u8 = HOOK_CHANNEL + 1;

/// The stage that the server has reached in its life cycle.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ServerPhase {
    SettingUp,
    /// The script `prepare` is running.
    Preparing,
    /// That script has ended. It will not be repeated, so its files must become durable.
    SyncingPreparation(SyncTicket),
    Starting(JobId),
    /// The node accepts requests. Holds the server's job, or `None` if the node only runs a client.
    Ready(Option<JobId>),
    RestartsAt(Time),
    Stopping,
    Stopped,
}

impl ServerPhase {
    /// The server's job, unless it is down or shutting down.
    const fn job(self) -> Option<JobId> {
        match self {
            Self::Starting(job) | Self::Ready(Some(job)) => Some(job),
            _ => None,
        }
    }
}

/// What the supervisor knows about a machine. No fault changes it.
#[derive(Default)]
pub(super) struct SupervisorState {
    /// The last action that replaced the server, whose executable is not on the simulated disk.
    upgrade: Option<&'static str>,
    /// Whether the server has started in this run. Until then, each boot runs the script `prepare`.
    has_started: bool,
    /// Whether the machine has sent a packet in this run.
    has_sent: bool,
    /// Whether its programs have reported a true assertion in this run.
    has_asserted: bool,
    boots: u32,
    client_starts: u32,
    service: ServiceHistory,
    /// The hashes of the kinds of lines that the server has logged.
    logged: BTreeSet<u64>,
    /// Whether one of them is newer than the last step.
    has_new_log_line: bool,
    /// Set during the start-up of a run that has one.
    tests: Option<Arc<Mutex<TestRun>>>,
}

/// What is known about the data on a disk. After a wipe, that data is neither expected nor an excuse for an exit.
#[derive(Default)]
struct DiskNotes {
    /// The output of a crash test's workload, once that has started.
    printed: Option<String>,
    is_damaged: bool,
}

/// A simulated machine that runs a real server, its client program, or both.
pub(super) struct Host {
    pub(super) plan: Arc<LaunchPlan>,
    pub(super) phase: ServerPhase,
    guest: Guest,
    probe: Option<Probe>,
    pub(super) link: RunLink,
    supervisor: Arc<Mutex<SupervisorState>>,
    server_log: LogExcerpt,
    /// The client program, if it is running. It is only started on the first request, because starting it is expensive.
    client: Option<JobId>,
    client_log: LogExcerpt,
    /// The state of the `init` handshake with the client program, including the requests that are queued until the
    /// client replies.
    handshake: Handshake,
    has_requests: bool,
    /// The requests to which the client program has not replied yet, including those that have timed out.
    pending_requests: BTreeSet<RequestId>,
    is_installing: bool,
    is_killed: bool,
    freeze: FreezeState,
    /// Whether the machine is in the run's start-up, or is waiting for it.
    pub(super) is_starting_up: bool,
    pub(super) is_setup_complete: bool,
    /// How far the machine's clocks are ahead of the engine's, because of the start-up.
    pub(super) head_start: Duration,
    now: Time,
    progress: Progress,
    /// Whether the server has logged its `done` line since it last started.
    is_done: bool,
    service: ServiceState,
    faults: SeenFaults,
    tests: MachineTests,
    pending_syncs: u32,
    disk_errors: DiskErrors,
    actions: RunningActions,
    shutdown: Option<shutdown::Shutdown>,
    pub(super) stalls: StallWatch<JobId>,
    crash_test: CrashTestPhase,
    reported_points: BTreeSet<&'static str>,
    events: Vec<HostOutput>,
}

impl Host {
    pub(super) fn boot(
        plan: Arc<LaunchPlan>,
        (disk, volumes): (&Disk, &[SharedVolume]),
        (supervisor, link): (Arc<Mutex<SupervisorState>>, RunLink),
        random: ChaCha8Rng,
    ) -> Result<Self, ConfigError> {
        let guest = Guest::on_disk(plan.image.clone(), plan.machine.clone(), disk, random);
        let mut host = Self {
            guest: guest.map_err(|end| not_simulated(&plan, &end))?,
            probe: Probe::current(),
            phase: ServerPhase::Stopped,
            server_log: LogExcerpt::quoting(QUOTED_LINES),
            client: None,
            client_log: LogExcerpt::default(),
            handshake: Handshake::new(
                plan.host(),
                &plan.machine.hosts.iter().collect::<Vec<_>>(),
                None,
            ),
            has_requests: false,
            pending_requests: BTreeSet::new(),
            events: Vec::new(),
            is_installing: false,
            is_killed: false,
            freeze: FreezeState::Running,
            is_starting_up: false,
            is_setup_complete: false,
            head_start: Duration::ZERO,
            now: Time::ZERO,
            progress: Progress::default(),
            is_done: false,
            service: ServiceState::default(),
            faults: SeenFaults::default(),
            tests: MachineTests::default(),
            pending_syncs: 0,
            disk_errors: DiskErrors::default(),
            actions: RunningActions::default(),
            shutdown: None,
            stalls: StallWatch::new(link.clone()),
            crash_test: CrashTestPhase::Idle,
            reported_points: BTreeSet::new(),
            supervisor,
            link,
            plan,
        };
        host.guest.mount_volumes(volumes).map_err(|end| not_simulated(&host.plan, &end))?;
        host.supervisor().boots += 1;
        if host.plan.cluster.has_workload() || host.supervisor().boots > BOOTS_WITH_LOOP_SEARCH {
            host.guest.skip_searches_for_rare_races();
        }
        if host.plan.has_sdk {
            host.listen_to_sdks()?;
        }
        if !host.plan.actions.is_empty() {
            host.install(ACTION_LOG, BuiltinFsEntry::Device(Device::Channel(ACTION_CHANNEL)))?;
        }
        Ok(host)
    }

    fn install(&mut self, path: &str, entry: BuiltinFsEntry) -> Result<(), ConfigError> {
        self.guest.machine().fs().install(path.trim_start_matches('/'), entry).map_err(|_| {
            self.plan.error("files", format!("{path} cannot be created"), "put no files in /dev")
        })
    }

    fn supervisor(&self) -> MutexGuard<'_, SupervisorState> {
        self.supervisor.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn notes<R>(&mut self, access: impl FnOnce(&mut DiskNotes) -> R) -> R {
        self.guest.machine().fs().disk().with_notes(access)
    }

    /// Sets how far the node's wall clock is before the start of the run.
    pub(super) fn set_wall_deficit(&mut self, deficit: Duration) {
        self.guest.set_wall_deficit(deficit);
    }

    /// Sets the clocks, handles an input, and runs the programs.
    pub(super) fn step(
        &mut self,
        now: Time,
        wall: Time,
        input: HostInput,
    ) -> Result<Vec<HostOutput>, ConfigError> {
        let has_thawed = self.take_thaw();
        let was_node_paused = has_thawed || self.was_paused(now);
        self.progress.was_paused = was_node_paused || self.now < self.actions.paused_until;
        // A program that is the test must shut down in time, which it cannot do during a pause of its node.
        if was_node_paused && self.shutdown.is_some() && self.is_command_the_test() {
            self.renew_grace_period(now);
        }
        self.excuse_delays_of_check(now, was_node_paused);
        self.excuse_delays_of_giving_up(now);
        self.now = now;
        self.guest.set_clocks(now, wall.saturating_add(self.plan.date_offset));
        self.look_at_faults(now);
        if has_thawed {
            self.resume_health_checks(now);
            self.excuse_pause_of_hooks(now);
        }
        let result = self.advance(now, input);
        let events = std::mem::take(&mut self.events);
        // A program often exits right after a failed assertion, which must not turn the violation into an error.
        let has_failed = events.iter().any(|event| matches!(event, HostOutput::AssertionFailed(_)));
        if has_failed { Ok(events) } else { result.map(|()| events) }
    }

    /// Whether the step at `now` comes late, which only happens if a fault has paused the node.
    fn was_paused(&self, now: Time) -> bool {
        self.deadline().is_some_and(|due| due.max(self.now).saturating_add(CLOCK_TOLERANCE) < now)
    }

    fn advance(&mut self, now: Time, input: HostInput) -> Result<(), ConfigError> {
        self.guest.update_volumes().map_err(|end| not_simulated(&self.plan, &end))?;
        self.kill_overdue_script(now);
        self.kill_after_grace_period(now)?;
        self.accept(now, input)?;
        self.update_project();
        let exit = self.guest.run();
        // What the programs did after a conflict proves nothing, so this precedes their effects.
        self.check_volume_conflict()?;
        self.count_disk_errors();
        let ended_job = exit.as_ref().ok().and_then(|it| Some(it.as_ref()?.job));
        let is_cut_short = matches!(&exit, Ok(Some(exit)) if self.is_cut_short(exit));
        if exit != Ok(None) && !is_cut_short || self.has_parked_server() {
            self.flush_output(ended_job);
        }
        self.flush_crash_test(ended_job);
        self.guest
            .machine()
            .take_effects()
            .into_iter()
            .try_for_each(|effect| self.on_effect(effect))?;
        if self.guest.is_in_write() {
            self.reach_if_declared(WRITING);
        }
        self.check_incomplete_lines();
        let stack = self.guest.take_stack();
        let with_stack = |error: ConfigError| ConfigError { what: error.what + &stack, ..error };
        let key = if self.phase == ServerPhase::SettingUp { "setup" } else { "command" };
        let exit =
            exit.map_err(|end| with_stack(ConfigError { key, ..not_simulated(&self.plan, &end) }))?;
        let packets = self.take_packets();
        if !packets.is_empty() {
            self.supervisor().has_sent = true;
            self.excuse_network_of_check();
        }
        self.events.extend(packets.into_iter().map(|(to, packet)| HostOutput::Send(to, packet)));
        self.guest.take_notices().iter().try_for_each(|notice| self.on_notice(notice))?;
        self.record_declined_calls(now);
        if let Some(exit) = exit {
            self.on_exit(now, exit, &stack).map_err(with_stack)?;
        }
        self.end_deadlocks(now)?;
        self.advance_service(now)?;
        self.advance_tests(now)?;
        self.advance_crash_test(now)?;
        self.serve_waiting_requests(now)
    }

    /// Emits the last line of a job that has ended, or of the server, if that has no newline.
    fn flush_output(&mut self, job: Option<JobId>) {
        match job.and_then(|job| self.channel_of(job)) {
            Some(channel) => self.guest.machine().flush_channel(channel),
            None => self.guest.machine().flush_server_log(),
        }
    }

    /// Returns the channel of a job's output, if it is a health check, a hook or a test command.
    fn channel_of(&self, job: JobId) -> Option<u8> {
        if self.service.health.job() == Some(job) {
            Some(HEALTH_CHANNEL)
        } else if self.service.hooks.job() == Some(job) {
            Some(HOOK_CHANNEL)
        } else {
            self.tests.channel_of(job)
        }
    }

    /// Adds an output to those of the next step.
    pub(super) fn defer(&mut self, output: HostOutput) {
        self.events.push(output);
    }

    pub(super) fn write_before_start(&mut self, operation: &FileOperation) {
        self.guest.machine().fs().disk().execute_before_start(operation);
    }

    /// Returns the time at which the host must next be stepped, assuming that no input arrives before then.
    pub(super) fn deadline(&self) -> Option<Time> {
        let restart = if let ServerPhase::RestartsAt(at) = self.phase { Some(at) } else { None };
        [
            self.guest.deadline(),
            restart,
            self.actions.deadline(),
            self.shutdown_deadline(),
            self.crash_test.deadline(),
            self.service.next_step(),
            self.tests.deadline(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    pub(super) const fn is_stopped_by_action(&self) -> bool {
        self.actions.has_stopped_server
    }

    /// Returns an excerpt of the server's log to include in an error message.
    pub(super) const fn server_log(&self) -> &LogExcerpt {
        &self.server_log
    }

    /// Adds the server's last line to its log if that has no newline, such as a prompt. It is not matched with patterns.
    pub(super) fn flush_log(&mut self) {
        if let Some(line) = self.guest.take_last_line() {
            self.server_log.add(&line);
        }
    }

    /// Returns a snapshot of the disk, as if all files had been synced.
    pub(super) fn disk(&mut self) -> Snapshot {
        self.guest.machine().fs().to_snapshot()
    }

    pub(super) fn break_connections(&mut self, how: ConnectionBreak) {
        self.guest.break_connections(how);
    }

    pub(super) fn awaits_date(&self) -> bool {
        self.guest.awaits_date()
    }

    pub(super) fn pause_only(&mut self, pauses: &[sim_probe::Pause]) {
        self.guest.pause_only(pauses);
    }

    fn accept(&mut self, now: Time, input: HostInput) -> Result<(), ConfigError> {
        self.is_installing |= matches!(input, HostInput::SetUp);
        if self.is_installing {
            self.guest.disable_pauses();
        }
        match input {
            HostInput::SetUp => match self.spawn(|plan| plan.setup.as_ref())? {
                Some(_) => self.phase = ServerPhase::SettingUp,
                None => self.finish_setup()?,
            },
            HostInput::Start if self.postpone_start(now) => {}
            HostInput::Start => {
                self.crash_test = CrashTestPhase::Waiting;
                let has_started = self.supervisor().has_started;
                match self.spawn(|plan| plan.prepare.as_ref().filter(|_| !has_started))? {
                    Some(_) => self.phase = ServerPhase::Preparing,
                    None => self.start_server()?,
                }
            }
            HostInput::Action(run) => {
                self.note_disturbance();
                self.begin_action(now, run)?;
            }
            HostInput::Test(test) => self.start_test(test)?,
            HostInput::Stop => self.stop()?,
            HostInput::SyncAll => self.sync_all()?,
            HostInput::Timer if matches!(self.phase, ServerPhase::RestartsAt(at) if at <= now) => {
                self.start_server()?
            }
            HostInput::Timer => {}
            HostInput::Packet(from, packet) => self.receive_packet(from, packet),
            HostInput::Request(id, request) => {
                let (from, body) = request.sent_as(id);
                let admitted = self.handshake.admit(from, body);
                self.send_to_client(admitted);
                self.has_requests = true;
                self.pending_requests.insert(id);
            }
            HostInput::Synced { ticket, is_durable } => {
                self.pending_syncs = self.pending_syncs.saturating_sub(1);
                self.disk_errors.failed_syncs += u64::from(!is_durable);
                self.guest.machine().complete_sync(ticket, is_durable);
                if self.phase == ServerPhase::SyncingPreparation(ticket) {
                    self.start_server()?;
                }
            }
        }
        Ok(())
    }

    fn sync_all(&mut self) -> Result<(), ConfigError> {
        self.guest.machine().fs().sync_all().map_err(|_| {
            let what = format!("the files on {} exceed the limits of its disk", self.plan.host());
            self.plan.error("command", what, "write less data")
        })
    }

    /// Starts the command that `which` selects from the launch plan. Returns `None` if that command is not configured.
    fn spawn(
        &mut self,
        which: impl FnOnce(&LaunchPlan) -> Option<&Command>,
    ) -> Result<Option<JobId>, ConfigError> {
        which(&self.plan.clone()).map(|command| self.start(command)).transpose()
    }

    fn start(&mut self, command: &Command) -> Result<JobId, ConfigError> {
        self.guest.spawn(command).map_err(|end| not_simulated(&self.plan, &end))
    }

    fn start_logged(&mut self, command: &Command, channel: u8) -> Result<JobId, ConfigError> {
        self.guest.spawn_logged(command, channel).map_err(|end| not_simulated(&self.plan, &end))
    }

    fn finish_setup(&mut self) -> Result<(), ConfigError> {
        self.copy_test_files()?;
        self.start_server()
    }

    /// Call this once after each boot. An installation runs `setup` first, which may copy from `/app` or need an empty folder.
    pub(super) fn copy_test_files(&mut self) -> Result<(), ConfigError> {
        if !self.plan.copies_project {
            return Ok(());
        }
        self.guest.copy_files_on_write().map_err(|end| not_simulated(&self.plan, &end))
    }

    fn start_server(&mut self) -> Result<(), ConfigError> {
        // The log of a service that keeps restarting must still show why.
        if self.plan.service.is_none() {
            self.server_log = LogExcerpt::quoting(QUOTED_LINES);
        }
        self.is_done = false;
        if self.plan.crash_test.is_none() {
            self.progress = Progress::default();
        }
        self.end_outage();
        self.allow_giving_up();
        self.supervisor().has_started = true;
        let upgrade = self.supervisor().upgrade;
        // A program with a `done` or `progress` line is the test itself, so the installation must not do its work.
        let is_skipped = self.has_completed()
            || self.is_installing && self.plan.awaits_line() && !self.plan.cluster.has_client;
        let server = self.plan.server_after(upgrade).filter(|_| !is_skipped);
        let job = server.map(|it| self.guest.spawn_main(it)).transpose();
        let job = job.map_err(|end| not_simulated(&self.plan, &end))?;
        let is_on_its_own = !self.plan.cluster.is_driven() && self.plan.service.is_none();
        if let Some(job) = job.filter(|_| is_on_its_own && !self.is_installing) {
            self.await_children(job);
        }
        match job {
            Some(job) if self.plan.service.is_some() => {
                self.phase = ServerPhase::Starting(job);
                self.on_service_start(self.now)?;
            }
            Some(job) if self.plan.ready.is_some() => self.phase = ServerPhase::Starting(job),
            job => self.become_ready(job),
        }
        Ok(())
    }

    fn become_ready(&mut self, server: Option<JobId>) {
        self.phase = ServerPhase::Ready(server);
        self.events.extend(server.map(|_| HostOutput::Reached(READY)));
    }

    fn stop(&mut self) -> Result<(), ConfigError> {
        if let Some(client) = self.client.take() {
            self.guest.kill_job(client);
        }
        self.cancel_health_check();
        self.service.deadline = None;
        let Some(server) = self.phase.job() else {
            self.phase = ServerPhase::Stopped;
            return Ok(());
        };
        // `forbid` does not apply to the shutdown of an installation.
        self.report_cut_off_line();
        self.begin_shutdown(server, None)
    }

    fn reach_if_declared(&mut self, point: &'static str) {
        if self.plan.points_without_pattern.contains(&point) {
            self.events.push(HostOutput::Reached(point));
        }
    }
}

/// Whether a command ended because it is missing, is not executable or cannot be simulated.
const fn cannot_run(end: &Termination) -> bool {
    matches!(end, Termination::Exited(126 | 127) | Termination::Unsupported(_))
}

fn not_simulated(plan: &LaunchPlan, end: &Termination) -> ConfigError {
    let what = format!("a program on {} cannot run: {end}", plan.host());
    plan.error(
        "command",
        what,
        "look for a setting that avoids this; docs/reference/linux.md lists the limits",
    )
}
