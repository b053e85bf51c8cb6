//! Helpers for the tests of Paxos.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::{Ballot, Config, Paxos, Proposal, Value};

/// Returns a cluster in which every node is a proposer, an acceptor and a learner.
pub(super) fn cluster(nodes: usize) -> Cluster<Config> {
    Cluster::new(vec![Config::default(); nodes])
}

/// Returns node 0 of a three-node cluster.
pub(super) fn node(flaw: Option<Flaw>) -> TestNode<Paxos> {
    TestNode::new(0, 3, Config { flaw, ..Config::default() })
}

pub(super) const fn ballot(round: u32, proposer: u32) -> Ballot {
    Ballot { round, proposer: NodeId(proposer) }
}

pub(super) const fn proposal(round: u32, proposer: u32, value: u32) -> Proposal {
    Proposal { ballot: ballot(round, proposer), value: Value(value) }
}
