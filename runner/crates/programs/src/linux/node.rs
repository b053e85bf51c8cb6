//! A simulated node that runs a real server.

mod completion;
mod host;
mod ideal_network;
mod installation;
mod large_values;
mod plan;
mod project_state;
mod smoke_tests;
mod start_order;
mod startup;
mod templates;
mod test_run;
mod test_schedule;
mod usage;

use std::cell::{OnceCell, Ref};
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

use sim_core::files::FileOperation;
use sim_core::internal::check::fail_assertion;
use sim_core::internal::fault::ConnectionBreak;
use sim_core::internal::hash;
use sim_core::internal::protocol::machine::{DividedSteps, MachineHooks};
use sim_core::internal::report::{Warning, stop_run, warn};
use sim_core::internal::rng::RngKey;
use sim_core::protocol::{
    Cluster, MessageKindId, RecoveredRecords, StorageFormat, SyncOutcome, Tag,
};
use sim_core::report::{Evidence, Reason, ReasonKind};
use sim_core::subject::{ConfigDiagnosticKind, ConfigDiagnostics, Readiness};
use sim_core::{Context, Duration, NodeId, Protocol, RequestId, Time};
use sim_os::net::Packet;
use sim_os::{Disk, SharedVolume, SyncTicket};
use sim_probe::machine::RunLink;
use sim_text::intern::intern;
use sim_text::secrets::masked;

pub(crate) use self::completion::complete;
use self::host::{ActionRun, Host, HostInput, HostOutput, SharedHost};
use self::installation::ClusterInstallation;
use self::large_values::LargeValues;
use self::plan::LaunchPlan;
pub(crate) use self::plan::review_project;
pub(super) use self::plan::stop_grace_period;
use self::project_state::ProjectState;
use self::test_schedule::TestSchedule;
use super::config::ScheduledTest;
use super::{Config, EXITED};
use crate::common::pause_list::PauseList;
use crate::common::wake::Wake;
use crate::maelstrom::published::ROLES;
use crate::workloads::message::Request;
use crate::workloads::operation::ACTION;

/// An error that prevents a node from running, with the config key that caused it and a suggested fix.
#[derive(Clone)]
struct ConfigError {
    node: NodeId,
    /// The offending key under `config`.
    key: &'static str,
    what: String,
    fix: String,
    /// Set if an assertion failed during the installation, so that the system is to blame and not its config.
    violation: Option<Box<Evidence>>,
    /// Why a run that meets this error is inconclusive.
    kind: ReasonKind,
}

impl ConfigError {
    fn new(
        node: NodeId,
        key: &'static str,
        what: impl Into<String>,
        fix: impl Into<String>,
    ) -> Self {
        Self {
            node,
            key,
            what: masked(&what.into()).into_owned(),
            fix: fix.into(),
            violation: None,
            kind: ReasonKind::Unsupported,
        }
    }

    fn with_kind(self, kind: ReasonKind) -> Self {
        Self { kind, ..self }
    }

    /// Ends the run as inconclusive, unless the problem is the server's fault.
    fn end_run(self) -> ! {
        if let Some(evidence) = self.violation {
            fail_assertion(*evidence);
        }
        let prefix =
            if self.kind.is_simulator_limitation() { "sim cannot simulate this run: " } else { "" };
        stop_run(Reason::new(self.kind, format!("{prefix}{}", self.what)))
    }
}

/// Validates a scenario by installing its cluster, and reports an error if the installation fails.
pub(super) fn review(review: &mut ConfigDiagnostics<'_, Config>) {
    let installation = ClusterInstallation::of(review.cluster());
    if let Ok(installation) = &installation {
        for node in (0..review.cluster().size()).map(NodeId) {
            let plan = installation.plan(node);
            let script = plan.setup.as_ref().map(|command| &command.arguments);
            review.remark(
                node,
                ConfigDiagnosticKind::SetOnce { key: "setup", hash: hash::content(&script) },
                "`setup` only runs during the installation; migrate the data in the new `command`",
            );
            review.remark(
                node,
                ConfigDiagnosticKind::SetOnce { key: "files", hash: hash::content(&plan.files) },
                "files on the disk are only written during the installation; use an absolute path \
                 outside /data, such as /etc/server.conf",
            );
        }
    }
    let listed = review.cluster().config(NodeId(0)).test_schedule.as_deref().unwrap_or_default();
    let check = |it: &ClusterInstallation| {
        TestSchedule::listed(it.plans(), listed).and_then(|_| it.check())
    };
    match installation.and_then(|it| check(&it).map(|()| it)) {
        Ok(installation) => {
            for node in (0..review.cluster().size()).map(NodeId) {
                usage::report(review, node, &installation.plan(node));
            }
        }
        Err(ConfigError { node, key, what, fix, .. }) => {
            review.remark(node, ConfigDiagnosticKind::Unusable { key, fix }, &what);
        }
    }
}

/// A simulated node that runs a real server. Its state lasts until the node crashes.
pub(crate) struct Server {
    plan: Arc<LaunchPlan>,
    installation: Arc<ClusterInstallation>,
    /// The files that were found after a restart. The first start uses the installed disk instead.
    recovered: Option<Vec<FileOperation>>,
    host: Option<Rc<SharedHost>>,
    link: RunLink,
    test_schedule: Option<Vec<ScheduledTest>>,
    pause_only: PauseList,
    large_values: LargeValues,
    full_blocks: Vec<bool>,
    role: &'static str,
    /// The time at which the node's wake-up timer will fire, or `None` if the timer is not set.
    wake_time: Option<Time>,
    action_key: RngKey,
    has_disk_error: bool,
    /// Whether a test began a request in the last step, or the machine restarted in it.
    has_begun_request: bool,
    /// How often the server has failed after a fault of its disk.
    excused_failures: u32,
    unexpected_exit: Option<String>,
}

impl Protocol for Server {
    type Config = Config;
    type Message = Packet;
    type Timer = Wake;
    type Request = Request;
    type Reply = Request;
    type Record = FileOperation;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;
    const MACHINE: Option<MachineHooks<Self>> = Some(MachineHooks {
        divided_steps: Some(DividedSteps {
            has_begun_request: |node| node.has_begun_request,
            take_new_log_line: |node| node.host().is_some_and(|host| host.take_new_log_line()),
        }),
        on_kill: Self::on_kill,
        reply_when_killed: Packet::refusal_after_kill,
        on_pause: Self::on_pause,
        runs_only_kernel: |node| node.host().is_some_and(|host| host.is_frozen()),
        on_resume: Self::on_resume,
        on_connection_break: Self::on_connection_break,
        on_clock_jump: Self::on_clock_jump,
        is_stopped_by_action: |node| node.host().is_some_and(|host| host.is_stopped_by_action()),
    });

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let installation = ClusterInstallation::of(cluster).unwrap_or_else(|it| it.end_run());
        Self {
            plan: installation.plan(me),
            installation,
            recovered: None,
            host: None,
            link: RunLink::default(),
            test_schedule: cluster.config(NodeId(0)).test_schedule.clone(),
            pause_only: cluster.config(me).pause_only.clone(),
            large_values: LargeValues::new(cluster.config(me).large_values),
            full_blocks: cluster.config(me).full_blocks.clone(),
            role: ROLES[0],
            wake_time: None,
            action_key: RngKey::new(cluster.seed(me)),
            has_disk_error: false,
            has_begun_request: false,
            excused_failures: 0,
            unexpected_exit: None,
        }
    }

    fn restore(&mut self, found: RecoveredRecords<FileOperation>) {
        self.recovered = Some(found.records().collect());
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        let supervision = cx.machine().supervision();
        self.link = RunLink::of(&supervision);
        self.large_values.join_run(supervision.of_run());
        let project = supervision.of_run::<ProjectState>();
        let installation = self.installation.keeping_addresses(&project.first_addresses());
        self.installation = installation.unwrap_or_else(|it| it.end_run());
        self.plan = self.installation.plan(cx.me());
        let disk = match self.recovered.take() {
            Some(files) => Disk::with_files(cx.machine().mount_point.clone(), files),
            None => {
                let installed = self.installation.disk(cx.me(), &mut self.link.report());
                let installed = installed.unwrap_or_else(|it| it.end_run());
                Disk::with_snapshot(cx.machine().mount_point.clone(), &installed)
            }
        };
        disk.warn_of_losses();
        let outside = (cx.machine().supervisor_state(), self.link.clone());
        let volumes = supervision.of_run::<OnceCell<Vec<SharedVolume>>>();
        let volumes =
            volumes.get_or_init(|| self.installation.volumes().unwrap_or_else(|it| it.end_run()));
        let host = Host::boot(self.plan.clone(), (&disk, volumes), outside, cx.entropy());
        let mut host = host.unwrap_or_else(|it| it.end_run());
        host.copy_test_files().unwrap_or_else(|it| it.end_run());
        host.join_project(&project, self.installation.plans());
        self.pause_only.0.iter().for_each(|pauses| host.pause_only(pauses));
        self.plan.warnings.iter().for_each(|text| warn(Warning::new(masked(text), masked(text))));
        host.set_wall_deficit(cx.machine().wall_deficit);
        host.is_starting_up = self.plan.cluster.has_startup() && !host.resume_tests(cx.now());
        let host = self.host.insert(Rc::new(host.into()));
        let earlier_boot = self.link.report().boot.replace(Rc::<SharedHost>::downgrade(host));
        if !host.borrow().is_starting_up {
            self.step(cx, HostInput::Start);
            // The effects of a restart can then be counted, even if no request reaches the node.
            self.has_begun_request |= earlier_boot.is_some();
            return;
        }
        let plans = self.installation.plans();
        let schedule = || match &self.test_schedule {
            Some(entries) => TestSchedule::listed(plans, entries),
            None => Ok(TestSchedule::drawn(plans, self.action_key.about(hash::content("tests")))),
        };
        let wall = cx.wall() + installation::time_limit(&self.plan);
        startup::join(&supervision.of_run(), host, wall, plans, schedule)
            .unwrap_or_else(|it| it.end_run());
        // By then, the last node has started too.
        Wake::reschedule(cx, &mut self.wake_time, Some(cx.now() + Duration::from_micros(1)));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, packet: Packet) {
        self.link.report().is_unused &= packet.bytes().is_empty();
        self.step(cx, HostInput::Packet(from, packet));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, _: Wake) {
        self.wake_time = None;
        self.step(cx, HostInput::Timer);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        let body = request.value();
        if let Some(name) = body["name"].as_str().filter(|_| body["type"] == ACTION) {
            // Unlike a choice of the context, this stays the same when shrinking removes an earlier action.
            let draw = self.action_key.about(cx.now().as_nanos()).draw();
            let may_stop_server = cx.machine().may_stop_server;
            let run = ActionRun { id, name: intern(name), role: self.role, may_stop_server, draw };
            self.link.report().has_new_action |= self.plan.allows_control_runs();
            self.step(cx, HostInput::Action(run));
        } else if self.plan.client.is_some() {
            self.link.report().latest_requests.insert(id.client, id.number);
            let request = self.large_values.mark(body, self.action_key).unwrap_or(request);
            self.step(cx, HostInput::Request(id, request));
        } else if !self.plan.cluster.has_client {
            self.plan
                .error("client", "a request was sent, but no node has a `client`".into(), "")
                .end_run();
        } else {
            cx.redirect(id, None);
        }
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        let (SyncOutcome::Synced(Tag(ticket)) | SyncOutcome::Failed(Tag(ticket))) = done;
        let is_durable = matches!(done, SyncOutcome::Synced(_));
        self.step(cx, HostInput::Synced { ticket: SyncTicket(ticket), is_durable });
    }

    fn kind(packet: &Packet) -> MessageKindId {
        packet.kind()
    }

    fn role(&self) -> &'static str {
        self.role
    }
}

impl Server {
    fn host(&self) -> Option<Ref<'_, Host>> {
        self.host.as_ref().map(|host| host.borrow())
    }

    fn on_kill(&mut self) -> Vec<(NodeId, Packet)> {
        self.host.take().map(|host| host.borrow_mut().kill()).unwrap_or_default()
    }

    fn on_pause(&mut self) {
        self.host.iter().for_each(|host| host.borrow_mut().freeze());
    }

    fn on_resume(&mut self) -> Option<Wake> {
        let was_frozen = self.host.as_ref()?.borrow_mut().thaw();
        was_frozen.then(|| self.give_up_timer())
    }

    fn on_connection_break(&mut self, how: ConnectionBreak) -> Option<Wake> {
        self.host.as_ref()?.borrow_mut().break_connections(how);
        Some(self.give_up_timer())
    }

    fn on_clock_jump(&mut self) -> Option<Wake> {
        let awaits_date = self.host()?.awaits_date();
        awaits_date.then(|| self.give_up_timer())
    }

    /// Returns the timer for the engine to move. The next step then sets it again.
    const fn give_up_timer(&mut self) -> Wake {
        self.wake_time = None;
        Wake
    }

    /// Returns a description of how the server exited. Returns `None` if it has not exited, or if it exited after a
    /// disk error.
    pub(super) fn unexpected_exit(&self) -> Option<&str> {
        self.unexpected_exit.as_deref()
    }

    pub(super) fn readiness(&self) -> Readiness {
        match self.host() {
            // After a single failure, the restart may still succeed.
            Some(host) if self.excused_failures > 1 && !host.is_ready() => Readiness::Halted,
            Some(host) => host.readiness(),
            None => Readiness::Waiting("has not started".into()),
        }
    }

    fn step(&mut self, cx: &mut Context<Self>, input: HostInput) {
        let mut host =
            self.host.as_ref().expect("a node starts before it gets other input").borrow_mut();
        if host.is_starting_up {
            self.plan
                .failed_startup(
                    "with test commands or a compose file, every node must be up at time 0; remove `start: later`, and \
                     move requests and faults after that time",
                )
                .end_run();
        }
        if let HostInput::Request(..) = input {
            host.stalls.on_request();
            self.link.report().is_unused = false;
        }
        if cx.machine().has_had_fault {
            host.note_disturbance();
        }
        host.divide_steps(cx.machine().counts_effects);
        host.choose_full_blocks(&self.full_blocks);
        host.set_wall_deficit(cx.machine().wall_deficit);
        // Shift the wall clock forward to a time after the installation finished, so that the installed files do not
        // have timestamps in the future.
        let head_start = host.head_start;
        let now = cx.now() + head_start;
        let wall = cx.wall() + installation::time_limit(&self.plan) + head_start;
        let to_engine_time = |at: Time| at.max(Time::ZERO + head_start) - head_start;
        if host.is_frozen() {
            self.has_begun_request = false;
            let (packets, deadline) = host.step_kernel(now, wall, input);
            packets.into_iter().for_each(|(to, packet)| cx.send(to, packet));
            return Wake::reschedule(cx, &mut self.wake_time, deadline.map(to_engine_time));
        }
        let events = host.step(now, wall, input).unwrap_or_else(|it| it.end_run());
        host.publish_stalls(cx.me(), &events);
        host.publish_progress();
        self.has_begun_request = host.take_begun_request(&events);
        let deadline = host.deadline().map(to_engine_time);
        self.has_disk_error = host.has_bad_disk();
        drop(host);
        events.into_iter().for_each(|event| self.apply(cx, event));
        Wake::reschedule(cx, &mut self.wake_time, deadline);
    }

    fn apply(&mut self, cx: &mut Context<Self>, event: HostOutput) {
        match event {
            HostOutput::Send(to, packet) => {
                self.link.report().is_unused &= packet.bytes().is_empty();
                cx.send(to, packet);
            }
            HostOutput::Write(call) => cx.write(call),
            HostOutput::Sync(SyncTicket(ticket)) => cx.sync(Tag(ticket)),
            HostOutput::Reply(id, reply) => cx.reply(id, reply),
            HostOutput::Reached(point) => cx.reached(point),
            HostOutput::Role(role) => self.role = role,
            HostOutput::ServerLog(line) => tracing::info!(target: "server", "{}", masked(&line)),
            HostOutput::ClientLog(line) => tracing::info!(target: "client", "{}", masked(&line)),
            HostOutput::ActionLog(line) => tracing::info!(target: "action", "{}", masked(&line)),
            HostOutput::TestLog(line) => tracing::info!(target: "test", "{}", masked(&line)),
            HostOutput::AssertionFailed(evidence) => fail_assertion(evidence),
            HostOutput::ChildCrashed(report) => self.on_failure(report),
            HostOutput::Exited(report) => {
                cx.reached(EXITED);
                self.role = ROLES[0];
                self.on_failure(report);
            }
        }
    }

    fn on_failure(&mut self, report: String) {
        if self.has_disk_error {
            self.excused_failures += 1;
            let text = "a server ended after a fault of its disk, which `stays_up` allows even if it never recovers";
            warn(Warning::new("excused exit", text));
        } else {
            self.unexpected_exit = Some(report);
        }
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_ready = self.host().is_some_and(|host| host.is_ready());
        f.debug_struct("Server").field("role", &self.role).field("ready", &is_ready).finish()
    }
}
