//! Helpers for the unit tests.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request, step};

use super::{Command, Config, DataType, Flaw, Message, Replica};

pub(super) type Node = TestNode<Replica>;

pub(super) const X: Key = Key(0);

/// Creates one replica of a three-node cluster.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 3, Config { flaw, ..Config::default() })
}

/// Creates both replicas of a two-node cluster.
pub(super) fn pair(flaw: Option<Flaw>) -> [Node; 2] {
    [0, 1].map(|me| Node::new(me, 2, Config { flaw, ..Config::default() }))
}

/// Creates one replica of a three-node cluster that supports only `data_type`.
pub(super) fn typed(data_type: DataType) -> Node {
    Node::new(0, 3, Config { data_type: Some(data_type), ..Config::default() })
}

/// A test cluster of three replicas. The invariant `I` is checked after each step that a replica takes.
pub(super) struct TestCluster<I> {
    replicas: Vec<Replica>,
    incarnations: [u32; 3],
    requests: u32,
    invariant: I,
}

impl<I: Invariant<Replica> + Default> TestCluster<I> {
    pub(super) fn new(flaw: Option<Flaw>) -> Self {
        let cluster = Cluster::new(vec![Config { flaw, ..Config::default() }; 3]);
        let replicas = (0..3).map(|me| Replica::new(NodeId(me), &cluster)).collect();
        Self { replicas, incarnations: [0; 3], requests: 0, invariant: I::default() }
    }

    /// Sends a new request to replica `at`.
    pub(super) fn submit(&mut self, at: usize, command: Command) -> Result<(), String> {
        self.requests += 1;
        self.retry(at, command)
    }

    /// Retries the previous request.
    pub(super) fn retry(&mut self, at: usize, command: Command) -> Result<(), String> {
        let id = request(self.requests);
        self.step(at, |replica, cx| replica.on_request(cx, id, command))
    }

    /// Delivers the full state of replica `from` to replica `to`.
    pub(super) fn sync(&mut self, from: usize, to: usize) -> Result<(), String> {
        let state = Rc::new(self.replicas[from].state().clone());
        let from = NodeId(u32::try_from(from).expect("the cluster has three nodes"));
        self.step(to, |replica, cx| {
            replica.on_message(cx, from, Message::State { state, up_to: None })
        })
    }

    /// Restarts a replica with an empty disk.
    pub(super) fn restart_empty(&mut self, at: usize) -> Result<(), String> {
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
