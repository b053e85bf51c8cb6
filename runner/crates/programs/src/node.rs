//! A node that runs a program, a reference solution or a built-in service.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::rc::Rc;

use serde_json::Value;
use sim_core::check::fail_node;
use sim_core::files::{Call, Files};
use sim_core::protocol::{DiskDone, Medium, Recovered, Tag};
use sim_core::{Cluster, Context, NodeId, Protocol, RequestId, Time};
use sim_os::{Effect, Ticket};

use crate::config::Config;
use crate::envelope::{Line, client, envelope};
use crate::log::{Log, clipped};
use crate::published::{PUBLISHED, ROLES, SIM, SimMessage, State};
use crate::reference::Reference;
use crate::running::{RunningProgram, Termination};
use crate::service::{Kind, Service};
use crate::setup::{self, Setup};
use crate::wide;

/// A message between nodes.
#[derive(Clone, PartialEq, Eq)]
pub struct Message {
    /// A JSON object.
    body: Rc<str>,
    /// The `src` field, if it differs from the sender. A node can forward a request unchanged so that the receiver
    /// replies directly to the client.
    source: Option<Rc<str>>,
}

impl Hash for Message {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.body.hash(state);
        self.source.iter().for_each(|source| source.hash(state));
    }
}

/// The body of a request or a reply.
pub type Request = Message;

impl Message {
    pub(crate) fn new(body: &Value) -> Self {
        Self::from_text(&body.to_string())
    }

    pub(crate) fn from_text(body: &str) -> Self {
        Self { body: body.into(), source: None }
    }

    /// Returns the client's name and the body to deliver for this request, with `msg_id` added.
    pub(crate) fn sent_as(&self, id: RequestId) -> (String, String) {
        let fields = self.body.strip_suffix('}').expect("a request is an object");
        (format!("c{}", id.client.0 + 1), format!("{fields},\"msg_id\":{}}}", id.number))
    }

    pub(crate) fn body(&self) -> &str {
        &self.body
    }

    /// Parses the body.
    pub(crate) fn value(&self) -> Value {
        wide::parse(&self.body).unwrap_or_default()
    }
}

/// Shows the message type, followed by the other fields.
impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Ok(Value::Object(mut fields)) = wide::parse(&self.body) else {
            return f.write_str(&self.body);
        };
        if let Some(Value::String(kind)) = fields.remove("type") {
            write!(f, "{kind}")?;
        }
        for (name, value) in &fields {
            write!(f, " {name} {}", wide::print(value))?;
        }
        self.source.iter().try_for_each(|source| write!(f, " (src {source})"))
    }
}

/// The timer that resumes a sleeping program.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Wake;

impl Wake {
    /// Sets or cancels the timer if the deadline has changed. `set` tracks the current deadline.
    pub(crate) fn reschedule<P: Protocol<Timer = Self>>(
        cx: &mut Context<P>,
        set: &mut Option<Time>,
        deadline: Option<Time>,
    ) {
        if std::mem::replace(set, deadline) != deadline {
            match deadline {
                Some(at) => cx.set_timer(Self, at.since(cx.now().min(at))),
                None => cx.cancel_timer(Self),
            }
        }
    }
}

/// A node of the `maelstrom` protocol.
#[derive(Debug)]
pub struct Node {
    me: NodeId,
    /// The node names that programs see: `n0`, `n1` and so on, or a service name such as `lin-kv`.
    names: Rc<[String]>,
    config: Config,
    process: Process,
    setup: Setup,
    /// The state that the program last published.
    state: Option<State>,
    /// The files recovered after a restart, as the calls that recreate them.
    found: Vec<Call>,
    /// When the timer wakes the program.
    wakes: Option<Time>,
}

#[derive(Debug)]
enum Process {
    NotStarted,
    Program(Box<dyn RunningProgram>),
    Service(Service),
    Reference(Box<Reference>),
}

impl Protocol for Node {
    type Config = Config;
    type Message = Message;
    type Timer = Wake;
    type Request = Request;
    type Reply = Request;
    type Record = Call;
    const DISK: Medium<Call> = Medium::FILES;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let name = |node: u32| {
            let service = cluster.config(NodeId(node)).service;
            service.map_or_else(|| format!("n{node}"), |service| service.name().into())
        };
        Self {
            me,
            names: (0..cluster.size()).map(name).collect(),
            config: cluster.config(me).clone(),
            process: Process::NotStarted,
            setup: Setup::default(),
            state: None,
            found: Vec::new(),
            wakes: None,
        }
    }

    fn restore(&mut self, found: Recovered<Call>) {
        self.found = found.records().collect();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if let Some(kind) = self.config.service {
            self.process = Process::Service(Service::new(kind));
            return;
        }
        let Some(program) = self.config.program.clone() else {
            let Config { workload, flaw, .. } = self.config;
            let mut reference = Reference::new(self.me, self.programs().count(), workload, flaw);
            let mut files = Files::default();
            self.found.drain(..).for_each(|call| files.apply(&call));
            reference.start(cx, &files);
            self.process = Process::Reference(Box::new(reference));
            return;
        };
        let disk = std::mem::take(&mut self.found);
        match program.start(self.name(), &self.config, &disk, cx.entropy()) {
            Ok(running) => self.process = Process::Program(running),
            Err(end) => self.end(&end),
        }
        let nodes: Vec<&String> = self.programs().collect();
        self.setup = Setup::new(self.name(), &nodes, self.config.topology);
        let first = self.setup.next(cx.now());
        self.deliver(cx, first);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        if let Process::Reference(reference) = &mut self.process {
            return reference.message(cx, from, &message.value());
        }
        let source = message.source.as_deref().unwrap_or(&self.names[from.index()]).to_owned();
        if let Process::Service(service) = &mut self.process {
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
        if let Process::Reference(reference) = &mut self.process {
            return reference.timer(cx);
        }
        self.wakes = None;
        self.deliver(cx, []);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match &mut self.process {
            Process::Service(_) => return cx.redirect(id, None),
            Process::Reference(reference) => return reference.request(cx, id, &request.value()),
            Process::NotStarted | Process::Program(_) => {}
        }
        let (client, body) = request.sent_as(id);
        let request = self.setup.admit(client, body);
        self.deliver(cx, request);
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: DiskDone) {
        let Process::Program(guest) = &mut self.process else { return };
        let (DiskDone::Synced(tag) | DiskDone::Failed(tag)) = done;
        guest.complete_sync(Ticket(tag.0), matches!(done, DiskDone::Synced(_)));
        self.deliver(cx, []);
    }

    fn role(&self) -> &'static str {
        self.state.as_ref().map_or(ROLES[0], |state| state.role)
    }
}

impl Node {
    pub(crate) fn name(&self) -> &str {
        &self.names[self.me.index()]
    }

    pub(crate) const fn state(&self) -> Option<&State> {
        self.state.as_ref()
    }

    pub(crate) const fn is_service(&self) -> bool {
        self.config.service.is_some()
    }

    fn node(&self, name: &str) -> Option<NodeId> {
        let place = self.names.iter().position(|known| known == name)?;
        u32::try_from(place).ok().map(NodeId)
    }

    /// Returns the names of all nodes except the built-in services.
    fn programs(&self) -> impl Iterator<Item = &String> {
        let services = [Kind::LinKv, Kind::SeqKv, Kind::LwwKv, Kind::LinTso].map(Kind::name);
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
            let Process::Program(guest) = &mut self.process else { return };
            guest.set_clocks(cx.now(), cx.wall());
            for (from, body) in messages {
                guest.push_input(&envelope(&from, &self.names[self.me.index()], &body));
            }
            let end = guest.run();
            let effects = guest.take_effects();
            let deadline = guest.deadline();
            effects.into_iter().for_each(|effect| self.apply(cx, effect));
            if let Some(end) = end {
                self.end(&end);
            }
            messages = self.setup.next(cx.now());
            if messages.is_empty() {
                return self.wake_at(cx, deadline);
            }
        }
    }

    /// Applies one of the program's effects to the simulation.
    fn apply(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Output(line) => self.route(cx, &line),
            Effect::Log(line) | Effect::ServerLog(line) => {
                tracing::info!(target: "stderr", "{line}")
            }
            Effect::Disk(call) => cx.write(call),
            Effect::Barrier(Ticket(number)) => cx.sync(Tag(number)),
        }
    }

    /// Sets the timer for the program's own deadline or the handshake timeout, whichever is earlier.
    fn wake_at(&mut self, cx: &mut Context<Self>, deadline: Option<Time>) {
        if let Some(why) = self.setup.overdue(cx.now()) {
            self.fail(&why);
        }
        let deadline = deadline.into_iter().chain(self.setup.deadline()).min();
        Wake::reschedule(cx, &mut self.wakes, deadline);
    }

    /// Ends the run because the program has ended.
    fn end(&mut self, end: &Termination) -> ! {
        if let Termination::Unsupported(why) = end {
            fail_node(format!("sim cannot simulate the program on {}: {why}", self.name()));
        }
        self.fail(&end.to_string())
    }

    /// Ends the run because the program ended or misbehaved, and quotes its log.
    fn fail(&mut self, why: &str) -> ! {
        let log = match &mut self.process {
            Process::Program(guest) => guest.log(),
            _ => Log::default(),
        };
        fail_node(format!("the program on {} {why}{log}", self.name()))
    }

    /// Routes a line of the program's output to its destination.
    fn route(&mut self, cx: &mut Context<Self>, line: &str) {
        let me = self.name();
        let message: Line<'_> = serde_json::from_str(line).unwrap_or_else(|error| {
            fail_node(format!(
                "{me} wrote a line to standard output that is not a valid message ({}); \
                 write logs to standard error instead: {}",
                clipped(&error.to_string()),
                clipped(line)
            ))
        });
        let exists = |name: &str| {
            self.node(name).is_some() || client(name).is_some() || name == setup::CLIENT
        };
        if message.dest != SIM
            && let Err(why) = crate::envelope::check(line, exists)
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
            return cx.send(node, Message { body: body.into(), source });
        }
        if message.dest == SIM {
            return self.publish(cx, body);
        }
        if message.dest == setup::CLIENT {
            return self.setup.replied(body).unwrap_or_else(|why| self.fail(&why));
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
        cx.reply(RequestId { client, number }, Message::from_text(body));
    }

    /// Handles a message to the special node `sim`.
    fn publish(&mut self, cx: &mut Context<Self>, body: &str) {
        match SimMessage::read(body) {
            Ok(SimMessage::Reached(point)) => cx.reached(point),
            Ok(SimMessage::State(state)) => {
                self.state = Some(state);
                cx.reached(PUBLISHED);
            }
            Err(why) => fail_node(format!("{} sent `{SIM}` {}: {why}", self.name(), clipped(body))),
        }
    }
}
