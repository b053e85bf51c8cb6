//! A protocol whose requests and messages are lists of actions.

use std::fmt;

use serde::{Deserialize, Serialize};
use sim_core::protocol::{Cluster, RecoveredRecords, SyncOutcome, Tag};
use sim_core::{Context, Duration, NodeId, Protocol, RequestId, Time};

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub(crate) enum Action {
    Send(u32, Vec<Self>),
    Multicast(Vec<u32>, Vec<Self>),
    Broadcast(Vec<Self>),
    SetTimer(u32, Duration),
    CancelTimer(u32),
    Write(u32),
    Checkpoint(Vec<u32>),
    Sync(u64),
    Flush,
    /// Answers the latest request with this node's ID.
    Reply,
    Redirect(Option<u32>),
    Halt,
    Panic,
    /// Only this node takes the action.
    On(u32, Box<Self>),
    /// Sends a message of this size.
    SendPadding(u32, usize),
    Ignore(Padding),
}

#[derive(Clone, Hash, Serialize, Deserialize)]
pub(crate) struct Padding(pub(crate) String);

impl fmt::Debug for Padding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.0.len())
    }
}

#[derive(Clone, Default, Debug)]
pub(crate) struct Script {
    pub(crate) restored: Option<Vec<u32>>,
    pub(crate) requests: Vec<RequestId>,
    pub(crate) messages: usize,
    pub(crate) started: Time,
    pub(crate) random: Vec<u64>,
    pub(crate) was_buggified: bool,
}

impl Script {
    fn perform(&mut self, cx: &mut Context<Self>, action: Action) {
        let latest = || *self.requests.last().expect("there has been a request");
        match action {
            Action::Send(to, actions) => cx.send(NodeId(to), actions),
            Action::Multicast(to, actions) => {
                cx.multicast(to.into_iter().map(NodeId).collect(), actions);
            }
            Action::Broadcast(actions) => cx.broadcast(actions),
            Action::SetTimer(timer, delay) => cx.set_timer(timer, delay),
            Action::CancelTimer(timer) => cx.cancel_timer(timer),
            Action::Write(record) => cx.write(record),
            Action::Checkpoint(records) => cx.checkpoint(records),
            Action::Sync(tag) => cx.sync(Tag(tag)),
            Action::Flush => cx.flush(),
            Action::Reply => cx.reply(latest(), cx.me()),
            Action::Redirect(to) => cx.redirect(latest(), to.map(NodeId)),
            Action::Halt => cx.halt(),
            Action::Panic => panic!("the script says so"),
            Action::On(node, action) if cx.me() == NodeId(node) => self.perform(cx, *action),
            Action::SendPadding(to, size) => {
                cx.send(NodeId(to), vec![Action::Ignore(Padding("x".repeat(size)))]);
            }
            Action::On(..) | Action::Ignore(_) => {}
        }
    }
}

impl Protocol for Script {
    type Config = ();
    type Message = Vec<Action>;
    type Timer = u32;
    type Request = Vec<Action>;
    type Reply = NodeId;
    type Record = u32;

    fn new(me: NodeId, cluster: &Cluster<()>) -> Self {
        Self { started: cluster.now(), random: vec![cluster.seed(me)], ..Self::default() }
    }

    fn restore(&mut self, found: RecoveredRecords<u32>) {
        self.restored = Some(found.records().collect());
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        self.was_buggified = (0..100).any(|_| cx.buggify("site"));
        self.random.push(cx.choose(u64::MAX));
        cx.cancel_timer(0);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, actions: Vec<Action>) {
        self.messages += 1;
        actions.into_iter().for_each(|action| self.perform(cx, action));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: u32) {
        cx.write(timer);
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, actions: Vec<Action>) {
        self.requests.push(id);
        self.random.push(cx.choose(u64::MAX));
        actions.into_iter().for_each(|action| self.perform(cx, action));
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, _: SyncOutcome) {
        cx.flush();
    }
}
