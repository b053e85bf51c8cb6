//! The system under test: a fixed leader executes every request, and the backups pass requests on to it.
//!
//! The handlers return their effects, so that a state machine and an async node can share them.

use std::fmt::Debug;
use std::hash::Hash;

use sim_workloads::prelude::*;

use crate::expected::Variant;

pub(crate) const LEADER: NodeId = NodeId(0);

/// The number of writes after which [`Variant::StopsHalfway`] and [`Variant::ReadsStop`] stop.
const WRITES_BEFORE_STOP: usize = 8;

/// The state machine of a workload.
pub(crate) trait Store: Clone + Default + PartialEq + Hash + Debug + 'static {
    type Request: Clone + Hash + Debug;
    type Reply: Clone + Hash + Debug;

    const IS_READ: fn(&Self::Request) -> bool;
    const USES_FIRST_KEY: fn(&Self::Request) -> bool;

    fn execute(&mut self, id: RequestId, request: &Self::Request) -> Self::Reply;
}

/// A request, and the node that received it from the client.
#[derive(Clone, Hash, Debug)]
pub(crate) struct Call<S: Store> {
    origin: NodeId,
    id: RequestId,
    request: S::Request,
}

#[derive(Clone, Hash, Debug)]
pub(crate) enum Message<S: Store> {
    Forward(Call<S>),
    Prepare(Call<S>),
    PrepareOk(Call<S>),
    Executed(RequestId, S::Reply),
}

#[derive(Clone, Hash, Debug)]
pub(crate) enum Record<S: Store> {
    Commit(RequestId, S::Request),
    /// Keeps a later restart from curing a hang, so that a node that hung is still hanging when the run ends.
    Hung,
}

pub(crate) enum Effect<S: Store> {
    Persist(Record<S>),
    Send(NodeId, Message<S>),
    Reply(RequestId, S::Reply),
    Redirect(RequestId),
    /// The sabotage made the node ignore a request.
    Ignored,
}

#[derive(Debug)]
pub(crate) struct Server<S: Store> {
    me: NodeId,
    nodes: u32,
    variant: Variant,
    store: S,
    /// The reply to each committed request, for deduplication.
    replies: BTreeMap<RequestId, S::Reply>,
    received: u32,
    has_restarted: bool,
    is_hung: bool,
}

impl<S: Store> Server<S> {
    pub(crate) fn new(me: NodeId, nodes: u32, variant: Variant) -> Self {
        let (store, replies) = Default::default();
        Self {
            me,
            nodes,
            variant,
            store,
            replies,
            received: 0,
            has_restarted: false,
            is_hung: false,
        }
    }

    pub(crate) fn is_leader(&self) -> bool {
        self.me == LEADER
    }

    pub(crate) fn ignores_clients(&self) -> bool {
        self.variant == Variant::IntactSilentBackups && !self.is_leader()
    }

    pub(crate) fn restore(&mut self, mut records: Vec<Record<S>>) {
        self.has_restarted = true;
        if self.variant == Variant::Forgets {
            return;
        }
        self.replay(&records);
        if self.variant == Variant::DropsCommit {
            let complete = self.store.clone();
            while self.store == complete && records.pop().is_some() {
                self.replay(&records);
            }
        }
    }

    fn replay(&mut self, records: &[Record<S>]) {
        (self.store, self.replies) = Default::default();
        for record in records {
            match record {
                Record::Commit(id, request) => {
                    self.replies.insert(*id, self.store.execute(*id, request));
                }
                Record::Hung => self.is_hung = true,
            }
        }
    }

    /// `choose` returns a random number below its argument.
    pub(crate) fn on_start(&mut self, choose: impl FnOnce(u64) -> u64) -> Vec<Effect<S>> {
        let may_hang =
            self.variant == Variant::HangsRarely && self.is_leader() && self.has_restarted;
        if may_hang && choose(20) == 0 { self.hang() } else { Vec::new() }
    }

    fn hang(&mut self) -> Vec<Effect<S>> {
        self.is_hung = true;
        vec![Effect::Persist(Record::Hung)]
    }

    pub(crate) fn on_request(&mut self, id: RequestId, request: S::Request) -> Vec<Effect<S>> {
        let call = Call { origin: self.me, id, request };
        let is_victim = self.me.0 == (self.nodes - 1).min(2);
        self.received += 1;
        match self.variant {
            _ if self.is_leader() => self.accept(call),
            _ if self.is_hung => vec![Effect::Ignored],
            Variant::DeadNode if is_victim => vec![Effect::Ignored],
            Variant::NodeDies if is_victim && self.received == 3 => self.hang(),
            Variant::IntactRedirecting => vec![Effect::Redirect(id)],
            Variant::IntactSilentBackups => Vec::new(),
            _ => vec![Effect::Send(LEADER, Message::Forward(call))],
        }
    }

    pub(crate) fn on_message(&mut self, from: NodeId, message: Message<S>) -> Vec<Effect<S>> {
        match message {
            Message::Forward(call) => self.accept(call),
            _ if self.is_hung => Vec::new(),
            Message::Prepare(call) => vec![Effect::Send(LEADER, Message::PrepareOk(call))],
            Message::PrepareOk(call) if self.variant == Variant::NeedsEveryNode => {
                self.prepare_after(from, call)
            }
            Message::PrepareOk(_) => Vec::new(),
            Message::Executed(id, reply) => vec![Effect::Reply(id, reply)],
        }
    }

    fn accept(&mut self, call: Call<S>) -> Vec<Effect<S>> {
        match self.variant {
            _ if self.ignores(&call) => vec![Effect::Ignored],
            Variant::NeedsEveryNode => self.prepare_after(LEADER, call),
            Variant::IntactSilentBackups => {
                let prepare = |node| Effect::Send(NodeId(node), Message::Prepare(call.clone()));
                (1..self.nodes).map(prepare).chain(self.execute(call.clone())).collect()
            }
            _ => self.execute(call),
        }
    }

    fn ignores(&self, call: &Call<S>) -> bool {
        let is_read = S::IS_READ(&call.request);
        let has_stopped = self.replies.len() >= WRITES_BEFORE_STOP;
        match self.variant {
            Variant::WritesFail => !is_read,
            Variant::ReadsFail => is_read,
            Variant::ReadsStop => is_read && has_stopped,
            Variant::StopsHalfway => has_stopped,
            Variant::ReadOnlyAfterRestart => !is_read && self.has_restarted,
            Variant::HangsAfterRestart => self.has_restarted,
            Variant::DeadKey => S::USES_FIRST_KEY(&call.request),
            Variant::IgnoresRetries => self.replies.contains_key(&call.id),
            _ => self.is_hung,
        }
    }

    /// Sends the request to the backup that follows `node`, or executes it if there is none.
    fn prepare_after(&mut self, node: NodeId, call: Call<S>) -> Vec<Effect<S>> {
        match node.0 + 1 {
            next if next < self.nodes => vec![Effect::Send(NodeId(next), Message::Prepare(call))],
            _ => self.execute(call),
        }
    }

    fn execute(&mut self, Call { origin, id, request }: Call<S>) -> Vec<Effect<S>> {
        let respond = |reply| match origin {
            LEADER => Effect::Reply(id, reply),
            backup => Effect::Send(backup, Message::Executed(id, reply)),
        };
        if let Some(reply) = self.replies.get(&id) {
            return vec![respond(reply.clone())];
        }
        if self.variant == Variant::StoresNothing {
            self.store = S::default();
        }
        let reply = self.store.execute(id, &request);
        // A read can safely be executed twice, so only a server that ignores retries has to remember it.
        if S::IS_READ(&request) && self.variant != Variant::IgnoresRetries {
            return vec![respond(reply)];
        }
        self.replies.insert(id, reply.clone());
        vec![Effect::Persist(Record::Commit(id, request)), respond(reply)]
    }
}
