//! Tests for symmetry reduction. When several states differ only in the names of interchangeable nodes, the search
//! explores just one of them, but still counts them all.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use sim_core::client::NoClient;
use sim_core::explore::{Exploration, OrderInsensitive};
use sim_core::internal::explore::{
    ExplorationModel, SearchLimits, SearchResult, SingleThreadedPool, StopReason,
};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, NodeId, NodeSet, Protocol};

/// The set of nodes that have replied to node n0. Each variant stores this set in a different way.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
enum Responders {
    Set(NodeSet),
    Table(OrderInsensitive<BTreeMap<NodeId, u32>>),
    /// A vector indexed by node ID. The engine cannot rename the nodes in this representation.
    Places(Vec<bool>),
}

impl Responders {
    fn note(&mut self, node: NodeId) {
        match self {
            Self::Set(nodes) => {
                nodes.insert(node);
            }
            Self::Table(table) => *table.entry(node).or_default() += 1,
            Self::Places(places) => places[node.index()] = true,
        }
    }
}

/// A test protocol in which node n0 sends a message to all other nodes and records which of them reply.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct PollingNode(Responders);

impl Protocol for PollingNode {
    type Config = Responders;
    type Message = ();
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, cluster: &Cluster<Responders>) -> Self {
        Self(cluster.config(me).clone())
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == NodeId(0) {
            cx.broadcast(());
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, (): ()) {
        if cx.me() == NodeId(0) { self.0.note(from) } else { cx.send(from, ()) }
    }
}

/// A predicate that says whether two nodes are interchangeable.
type SymmetryRelation = fn(&Cluster<Responders>, NodeId, NodeId) -> bool;

const ASKED: SymmetryRelation = |_, one, other| one != NodeId(0) && other != NodeId(0);

/// Exhaustively explores a four-node cluster, using `alike` to decide which nodes are interchangeable.
fn search(notes: Responders, alike: SymmetryRelation) -> SearchResult {
    let mut model = ExplorationModel::<PollingNode, NoClient>::new(Cluster::new(vec![notes; 4]));
    model.alike = alike;
    let go_on = |_: &_| ControlFlow::Continue(());
    let found = Exploration::of(model).run(&SearchLimits::default(), &SingleThreadedPool, go_on);
    let found = found.expect("the model is explorable");
    assert_eq!(found.ending, StopReason::Complete);
    found
}

/// The number of states without symmetry reduction. There are 4 states during startup, with zero to three nodes
/// running. After that, each of n0's three peers is in one of three phases (message in flight, reply in flight, or
/// reply delivered), which gives 27 more.
const ALL: u64 = 4 + 27;

/// The number of states with symmetry reduction, where only the number of nodes in each phase matters.
const DIFFERENT: u64 = 4 + 10;

#[test]
fn states_that_differ_in_names_alone_are_searched_once() {
    for notes in [Responders::Set(NodeSet::new()), Responders::Table(OrderInsensitive::default())] {
        let without = search(notes.clone(), |_, _, _| false);
        assert_eq!((without.states, without.stand_for, without.namings), (ALL, ALL, 1));
        let with = search(notes, ASKED);
        assert_eq!((with.states, with.stand_for, with.namings), (DIFFERENT, ALL, 6));
        assert_eq!(with.depth, without.depth);
    }
}

#[test]
fn a_wrongly_declared_symmetry_changes_the_count() {
    let by_place = search(Responders::Places(vec![false; 4]), ASKED);
    assert_ne!(by_place.stand_for, ALL, "the engine cannot rename a place in a list");
    let too_many = search(Responders::Set(NodeSet::new()), |_, _, _| true);
    assert_ne!(too_many.stand_for, ALL, "n0 behaves unlike the other nodes");
}
