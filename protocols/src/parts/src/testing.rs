//! Helpers for the tests of all protocols.

use std::ops::{Deref, DerefMut};

use sim_core::history::Outcome;
use sim_core::protocol::RecoveredEntry;

use crate::prelude::*;

/// Formats the effects recorded in `cx`.
pub fn formatted_effects<P: Protocol>(cx: &Context<P>) -> Vec<String> {
    cx.effects().iter().map(|effect| format!("{effect:?}")).collect()
}

/// Returns the ID of request `number` from the first client.
pub const fn request(number: u32) -> RequestId {
    RequestId { client: ClientId(0), number }
}

/// Builds a completed step of node `me` at time 1 ns, for passing to a checker.
pub fn step<'a, P: Protocol>(me: u32, state: &'a P, effects: &'a [Effect<P>]) -> Step<'a, P> {
    let (time, machine, node) = (Time::from_nanos(1), MachineId(me), NodeId(me));
    Step { time, machine, node, incarnation: 0, state: Some(state), effects }
}

/// A node driven directly by a test, without the engine. Each method calls a handler and returns its formatted effects.
#[derive(Clone, Debug)]
pub struct TestNode<P> {
    node: P,
    me: NodeId,
    nodes: u32,
}

impl<P: Protocol> TestNode<P> {
    /// Creates node `me` in a cluster of `nodes` identically configured nodes.
    pub fn new(me: u32, nodes: u32, config: P::Config) -> Self {
        let me = NodeId(me);
        let cluster = Cluster::new(vec![config; nodes as usize]);
        Self { node: P::new(me, &cluster), me, nodes }
    }

    /// Calls any handler with a new context.
    pub fn call_handler(&mut self, run: impl FnOnce(&mut P, &mut Context<P>)) -> Vec<String> {
        let mut cx = Context::bare(self.me, self.nodes);
        run(&mut self.node, &mut cx);
        formatted_effects(&cx)
    }

    /// Restarts the node with these records on its disk.
    pub fn restart_from(&mut self, records: impl IntoIterator<Item = P::Record>) -> Vec<String> {
        let records = records.into_iter().map(RecoveredEntry::Record).collect();
        self.node.restore(RecoveredRecords::new(records));
        self.boot()
    }

    /// Starts the node.
    pub fn boot(&mut self) -> Vec<String> {
        self.call_handler(|node, cx| node.on_start(cx))
    }

    /// Delivers a message from node `from`.
    pub fn deliver_message(&mut self, from: u32, message: P::Message) -> Vec<String> {
        self.call_handler(|node, cx| node.on_message(cx, NodeId(from), message))
    }

    /// Fires a timer, whether or not it was set.
    pub fn fire_timer(&mut self, timer: P::Timer) -> Vec<String> {
        self.call_handler(|node, cx| node.on_timer(cx, timer))
    }

    /// Delivers a request from the first client.
    pub fn deliver_request(&mut self, number: u32, request: P::Request) -> Vec<String> {
        self.call_handler(|node, cx| node.on_request(cx, self::request(number), request))
    }
}

impl<P> Deref for TestNode<P> {
    type Target = P;

    fn deref(&self) -> &P {
        &self.node
    }
}

impl<P> DerefMut for TestNode<P> {
    fn deref_mut(&mut self) -> &mut P {
        &mut self.node
    }
}

/// Parses a history such as `write 1 => done; read => 1`, in which each operation has its own client. An outcome can
/// also be `refused`, or `?` if it is unknown.
pub fn sequential_history<Q, R>(
    operations: &OperationTable<Q, Q, R>,
    script: &str,
) -> History<Q, R> {
    let mut history = History::default();
    for (client, line) in (0..).map(ClientId).zip(script.split("; ")) {
        let (request, reply) = line.split_once(" => ").expect("a request and its outcome");
        let request = (operations.parse)(request, &|_| None).expect(request);
        let outcome = match reply {
            "?" => Outcome::Unknown,
            "refused" => Outcome::Refused,
            reply => Outcome::Ok((operations.parse_reply)(reply).expect(reply)),
        };
        history.invoke(RequestId { client, number: 1 }, request, Time::ZERO);
        history.complete(client, outcome, Time::ZERO);
    }
    history
}
