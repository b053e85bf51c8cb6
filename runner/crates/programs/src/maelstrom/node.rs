//! A node that runs a program, a reference solution or a built-in service.

use std::fmt;
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};

use sim_core::files::{FileOperation, RecoveredFiles};
use sim_core::internal::check::fail_node;
use sim_core::internal::protocol::machine::MachineHooks;
use sim_core::internal::report::stop_run;
use sim_core::protocol::{Cluster, RecoveredRecords, StorageFormat, SyncOutcome, Tag};
use sim_core::report::{FailureKind, Reason, ReasonKind};
use sim_core::subject::Readiness;
use sim_core::{Context, NodeId, Protocol, RequestId, Time};
use sim_os::{Disk, Effect, SyncTicket};
use sim_probe::Probe;
use sim_probe::machine::RunLink;

use crate::common::log::{LogExcerpt, clipped};
use crate::common::stalls::{SignOfHealth, StallWatch};
use crate::common::wake::Wake;
use crate::maelstrom::config::Config;
use crate::maelstrom::envelope::{Envelope, client, envelope};
use crate::maelstrom::handshake::{self, Handshake};
use crate::maelstrom::published::{MessageToSimulator, PUBLISHED, PublishedState, ROLES, SIM};
use crate::maelstrom::reference::ReferenceSolution;
use crate::maelstrom::running::{RunningProgram, Termination};
use crate::maelstrom::service::{ServiceKind, ServiceState};
use crate::workloads::client::WorkloadNode;
use crate::workloads::message::{Message, Request};
use crate::workloads::wide;

/// A node of the `maelstrom` protocol.
pub struct Node {
    me: NodeId,
    /// The node names that programs see: `n0`, `n1` and so on, or a service name such as `lin-kv`.
    names: Rc<[String]>,
    config: Config,
    process: NodeBackend,
    handshake: Handshake,
    link: RunLink,
    /// Only a Linux program has this.
    stalls: Option<StallWatch<()>>,
    /// The state that the program last published.
    state: Option<PublishedState>,
    /// The file system calls that recreate the files recovered from disk after a restart.
    recovered: Vec<FileOperation>,
    /// The time for which the wake-up timer is currently set, if any.
    wake_time: Option<Time>,
}

/// Traces and explanations show this as the node's state, so it leaves out the simulator's own bookkeeping.
impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Node").field("process", &self.process).field("state", &self.state).finish()
    }
}

/// The implementation that handles a node's messages.
#[derive(Debug)]
enum NodeBackend {
    NotStarted,
    Program(Box<dyn RunningProgram>),
    Service(ServiceState),
    Reference(Box<ReferenceSolution>),
}

/// Whether a node's program has been started in this run.
#[derive(Default)]
struct HasStarted(AtomicBool);

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Wake;
    type Request = Request;
    type Reply = Request;
    type Record = FileOperation;
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;
    const MACHINE: Option<MachineHooks<Self>> = Some(MachineHooks {
        on_kill: Self::on_kill,
        on_clock_jump: Self::on_clock_jump,
        ..MachineHooks::DEFAULT
    });

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let name = |node: u32| {
            let service = cluster.config(NodeId(node)).service;
            service.map_or_else(|| format!("n{node}"), |service| service.name().into())
        };
        Self {
            me,
            names: (0..cluster.size()).map(name).collect(),
            config: cluster.config(me).clone(),
            process: NodeBackend::NotStarted,
            handshake: Handshake::default(),
            link: RunLink::default(),
            stalls: None,
            state: None,
            recovered: Vec::new(),
            wake_time: None,
        }
    }

    fn restore(&mut self, recovered: RecoveredRecords<FileOperation>) {
        self.recovered = recovered.records().collect();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Some(kind) = self.config.service {
            self.process = NodeBackend::Service(ServiceState::new(kind));
            return;
        }
        let Some(program) = self.config.program.clone() else {
            let Config { workload, flaw, .. } = self.config;
            let mut reference =
                ReferenceSolution::new(self.me, self.programs().count(), workload, flaw);
            let mut files = RecoveredFiles::default();
            self.recovered.drain(..).for_each(|call| files.apply(&call));
            reference.start(cx, &files);
            self.process = NodeBackend::Reference(Box::new(reference));
            return;
        };
        let disk =
            Disk::with_files(cx.machine().mount_point.clone(), std::mem::take(&mut self.recovered));
        disk.warn_of_losses();
        self.link = RunLink::of(&cx.machine().supervision());
        let is_first =
            !cx.machine().supervisor_state::<HasStarted>().0.swap(true, Ordering::Relaxed);
        match program.start(self.name(), &self.config, &disk, cx.entropy(), is_first) {
            Ok(running) => self.process = NodeBackend::Program(running),
            Err(end) => self.end(&end),
        }
        let nodes: Vec<&String> = self.programs().collect();
        self.handshake = Handshake::new(self.name(), &nodes, self.config.topology);
        let first = self.handshake.next(cx.now());
        self.deliver(cx, first);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        if let NodeBackend::Reference(reference) = &mut self.process {
            return reference.message(cx, from, &message.value());
        }
        let source = message.source().unwrap_or(&self.names[from.index()]).to_owned();
        if let NodeBackend::Service(service) = &mut self.process {
            let request = message.value();
            let choose =
                |of: usize| usize::try_from(cx.choose(of as u64)).expect("the bound was a usize");
            let mut reply = service.serve(&source, &request, choose);
            reply["in_reply_to"] = request["msg_id"].clone();
            let (me, reply) = (self.name(), wide::print(&reply));
            return self.route(cx, &envelope(me, &source, &reply));
        }
        self.deliver(cx, [(source, message.body().into())]);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, _: Wake) {
        if let NodeBackend::Reference(reference) = &mut self.process {
            return reference.timer(cx);
        }
        self.wake_time = None;
        self.deliver(cx, []);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match &mut self.process {
            NodeBackend::Service(_) => return cx.redirect(id, None),
            NodeBackend::Reference(reference) => {
                return reference.request(cx, id, &request.value());
            }
            NodeBackend::NotStarted | NodeBackend::Program(_) => {}
        }
        self.stalls.iter_mut().for_each(StallWatch::on_request);
        let (client, body) = request.sent_as(id);
        let request = self.handshake.admit(client, body);
        self.deliver(cx, request);
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        let NodeBackend::Program(guest) = &mut self.process else { return };
        let (SyncOutcome::Synced(tag) | SyncOutcome::Failed(tag)) = done;
        guest.complete_sync(SyncTicket(tag.0), matches!(done, SyncOutcome::Synced(_)));
        self.deliver(cx, []);
    }

    fn role(&self) -> &'static str {
        self.state.as_ref().map_or(ROLES[0], |state| state.role)
    }
}

impl WorkloadNode for Node {
    const HAS_ADAPTER: bool = false;
}

impl Node {
    fn on_kill(&mut self) -> Vec<(NodeId, Message)> {
        if let NodeBackend::Program(program) = &mut self.process {
            program.kill();
        }
        Vec::new()
    }

    fn on_clock_jump(&mut self) -> Option<Wake> {
        let NodeBackend::Program(program) = &self.process else { return None };
        program.awaits_date().then(|| {
            // The engine moves the timer, so the next step must set it again.
            self.wake_time = None;
            Wake
        })
    }

    pub(crate) fn name(&self) -> &str {
        &self.names[self.me.index()]
    }

    pub(crate) const fn state(&self) -> Option<&PublishedState> {
        self.state.as_ref()
    }

    pub(crate) const fn is_service(&self) -> bool {
        self.config.service.is_some()
    }

    pub(crate) fn readiness(&self) -> Readiness {
        match self.handshake.awaited() {
            Some(kind) => Readiness::Waiting(format!("has not replied to `{kind}`")),
            None if self.is_service() => Readiness::TakesNoRequests,
            None => Readiness::Ready,
        }
    }

    fn node(&self, name: &str) -> Option<NodeId> {
        let index = self.names.iter().position(|known| known == name)?;
        u32::try_from(index).ok().map(NodeId)
    }

    /// Returns the names of all nodes except the built-in services.
    fn programs(&self) -> impl Iterator<Item = &String> {
        let services =
            [ServiceKind::LinKv, ServiceKind::SeqKv, ServiceKind::LwwKv, ServiceKind::LinTso]
                .map(ServiceKind::name);
        self.names.iter().filter(move |name| !services.contains(&name.as_str()))
    }

    /// Delivers `(sender, body)` messages to the program, and runs it until it blocks.
    fn deliver(
        &mut self,
        cx: &mut Context<Self>,
        messages: impl IntoIterator<Item = (String, String)>,
    ) {
        let mut messages: Vec<(String, String)> = messages.into_iter().collect();
        loop {
            let NodeBackend::Program(guest) = &mut self.process else { return };
            guest.set_clocks(cx.now(), cx.wall(), cx.machine().wall_deficit);
            for (from, body) in messages {
                guest.push_input(&envelope(&from, &self.names[self.me.index()], &body));
            }
            let end = guest.run();
            let effects = guest.take_effects();
            let deadline = guest.deadline();
            if let Some(calls) = guest.take_declined_calls() {
                let calls = calls.into_iter().map(|call| ((), call));
                let watch = self.stalls.get_or_insert_with(|| StallWatch::new(self.link.clone()));
                watch.on_step(cx.now(), calls, deadline);
            }
            effects.into_iter().for_each(|effect| self.apply(cx, effect));
            if let Some(end) = end {
                self.end(&end);
            }
            if let Some(stalls) = &mut self.stalls {
                stalls.publish(
                    self.me,
                    self.handshake.awaited().is_none(),
                    SignOfHealth::OwnReplies,
                );
            }
            messages = self.handshake.next(cx.now());
            if messages.is_empty() {
                return self.wake_at(cx, deadline);
            }
        }
    }

    /// Applies one of the program's effects to the simulation.
    fn apply(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Output(line) => self.route(cx, &line),
            Effect::Log(line) | Effect::ServerLog(line) | Effect::Channel(_, line) => {
                if let Some(probe) = Probe::current() {
                    probe.log("stderr", &line);
                }
                tracing::info!(target: "stderr", "{line}")
            }
            Effect::Disk(call) => cx.write(call),
            Effect::Barrier(SyncTicket(number)) => cx.sync(Tag(number)),
        }
    }

    /// Sets the timer for the program's own deadline or the handshake timeout, whichever is earlier.
    fn wake_at(&mut self, cx: &mut Context<Self>, deadline: Option<Time>) {
        if let Some(why) = self.handshake.overdue(cx.now())
            && self.link.enforce_deadline(FailureKind::NodeFailure)
        {
            if let Some(excuse) = self.stalls.as_ref().and_then(|it| it.excuse("it")) {
                self.end(&Termination::Unsupported(excuse));
            }
            self.fail(&why);
        }
        let timeout = self.handshake.deadline().filter(|at| *at > cx.now());
        let deadline = deadline.into_iter().chain(timeout).min();
        Wake::reschedule(cx, &mut self.wake_time, deadline);
    }

    /// Ends the run because the program has terminated. A node's program is expected to run forever.
    fn end(&mut self, end: &Termination) -> ! {
        let (kind, why) = match end {
            Termination::Exited(_) | Termination::Failed(_) => self.fail(&end.to_string()),
            Termination::OverCapacity(why) => (ReasonKind::Limit, format!("{why}{}", self.stack())),
            Termination::Unsupported(why) => {
                (ReasonKind::Unsupported, format!("{why}{}{}", self.log(), self.stack()))
            }
        };
        let text = format!("sim cannot simulate the program on {}: {why}", self.name());
        stop_run(Reason::new(kind, text))
    }

    /// Fails the run with the reason `why`, followed by an excerpt from the program's log and its stack.
    fn fail(&mut self, why: &str) -> ! {
        let log = self.log();
        fail_node(format!("the program on {} {why}{log}{}", self.name(), self.stack()))
    }

    fn stack(&self) -> &str {
        if let NodeBackend::Program(guest) = &self.process { guest.stack() } else { "" }
    }

    fn log(&mut self) -> LogExcerpt {
        match &mut self.process {
            NodeBackend::Program(guest) => guest.log(),
            _ => LogExcerpt::default(),
        }
    }

    /// Routes a line of the program's output to its destination.
    fn route(&mut self, cx: &mut Context<Self>, line: &str) {
        let me = self.name();
        let message: Envelope<'_> = serde_json::from_str(line).unwrap_or_else(|error| {
            fail_node(format!(
                "{me} wrote a line to standard output that is not a valid message ({}); \
                 write logs to standard error instead: {}",
                clipped(&error.to_string()),
                clipped(line)
            ))
        });
        let exists = |name: &str| {
            self.node(name).is_some() || client(name).is_some() || name == handshake::CLIENT
        };
        if message.dest != SIM
            && let Err(why) = crate::maelstrom::envelope::check(line, exists)
        {
            fail_node(format!(
                "{me} sent an invalid message; {}: {}",
                clipped(&why),
                clipped(line)
            ));
        }
        let body = message.body.get();
        if let Some(node) = self.node(&message.dest) {
            let is_other = |source: &String| {
                source != me && (self.node(source).is_some() || client(source).is_some())
            };
            let source = message.src.filter(is_other).map(Rc::from);
            return cx.send(node, Message::with_source(body, source));
        }
        if message.dest == SIM {
            return self.publish(cx, body);
        }
        if message.dest == handshake::CLIENT {
            return self.handshake.on_reply(body).unwrap_or_else(|why| self.fail(&why));
        }
        let Some(client) = client(&message.dest) else {
            let (to, line) = (clipped(&message.dest), clipped(line));
            fail_node(format!("{me} sent a message to {to:?}, but there is no such node: {line}"))
        };
        let Some(number) = message.in_reply_to() else {
            fail_node(format!(
                "{me} replied to {} without `in_reply_to`, the `msg_id` of the request: {}",
                message.dest,
                clipped(line)
            ))
        };
        self.stalls.iter_mut().for_each(|stalls| stalls.on_reply(body));
        cx.reply(RequestId { client, number }, Message::from_text(body));
    }

    /// Handles a message addressed to `sim`. Programs use this special destination to report their state and coverage
    /// points to the simulator.
    fn publish(&mut self, cx: &mut Context<Self>, body: &str) {
        match MessageToSimulator::read(body) {
            Ok(MessageToSimulator::Reached(point)) => cx.reached(point),
            Ok(MessageToSimulator::State(state)) => {
                self.state = Some(state);
                cx.reached(PUBLISHED);
            }
            Err(why) => fail_node(format!("{} sent `{SIM}` {}: {why}", self.name(), clipped(body))),
        }
    }
}
