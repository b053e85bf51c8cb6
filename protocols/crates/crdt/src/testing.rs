//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{Alone, request, step};

use super::{Command, Config, DataType, Flaw, Message, Replica};

pub(super) type Node = Alone<Replica>;

pub(super) const X: Key = Key(0);

/// One of three.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 3, Config { flaw, ..Config::default() })
}

/// Two that have only each other.
pub(super) fn pair(flaw: Option<Flaw>) -> [Node; 2] {
    [0, 1].map(|me| Node::new(me, 2, Config { flaw, ..Config::default() }))
}

/// One of three that replicate this type alone.
pub(super) fn typed(data_type: DataType) -> Node {
    Node::new(0, 3, Config { data_type: Some(data_type), ..Config::default() })
}

/// Three replicas, and an invariant that watches what they do.
pub(super) struct Watched<I> {
    replicas: Vec<Replica>,
    incarnations: [u32; 3],
    requests: u32,
    invariant: I,
}

impl<I: Invariant<Replica> + Default> Watched<I> {
    pub(super) fn new(flaw: Option<Flaw>) -> Self {
        let cluster = Cluster::new(vec![Config { flaw, ..Config::default() }; 3]);
        let replicas = (0..3).map(|me| Replica::new(NodeId(me), &cluster)).collect();
        Self { replicas, incarnations: [0; 3], requests: 0, invariant: I::default() }
    }

    /// A client asks a replica for the next thing.
    pub(super) fn ask(&mut self, at: usize, command: Command) -> Result<(), String> {
        self.requests += 1;
        self.ask_again(at, command)
    }

    /// The same request is sent once more.
    pub(super) fn ask_again(&mut self, at: usize, command: Command) -> Result<(), String> {
        let id = request(self.requests);
        self.step(at, |replica, cx| replica.on_request(cx, id, command))
    }

    /// A replica hears all that another one has.
    pub(super) fn tell(&mut self, from: usize, to: usize) -> Result<(), String> {
        let state = Rc::new(self.replicas[from].state().clone());
        let from = NodeId(u32::try_from(from).expect("below three"));
        self.step(to, |replica, cx| {
            replica.on_message(cx, from, Message::State { state, up_to: None })
        })
    }

    /// A replica crashes, and restarts with an empty disk.
    pub(super) fn forget(&mut self, at: usize) -> Result<(), String> {
        let me = self.replicas[at].me;
        let config = self.replicas[at].config;
        self.replicas[at] = Replica::new(me, &Cluster::new(vec![config; 3]));
        self.incarnations[at] += 1;
        self.step(at, |replica, cx| replica.on_start(cx))
    }

    fn step(
        &mut self,
        at: usize,
        run: impl FnOnce(&mut Replica, &mut Context<Replica>),
    ) -> Result<(), String> {
        let replica = &mut self.replicas[at];
        let me = replica.me;
        let mut cx = Context::bare(me, 3);
        run(replica, &mut cx);
        let effects = cx.take_effects();
        let incarnation = self.incarnations[at];
        self.invariant.observe(&Step { incarnation, ..step(me.0, replica, &effects) })
    }
}
