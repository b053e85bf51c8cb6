//! Helpers for the tests of the replicated log.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::{TestNode, request};

use super::flaw::Flaw;
use super::wire::{Epoch, LeaderAndIsr, LogEnd, Record};
use super::{Config, Log, ReplicatedLogNode};

pub(super) type Node = TestNode<ReplicatedLogNode>;

/// Creates node `me` of a four-node cluster, in which node 0 is the controller.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 4, Config { flaw, ..Config::default() })
}

/// Builds a `LeaderAndIsr` whose epoch equals its version.
pub(super) fn registered(version: u64, leader: u32, isr: &[u32]) -> LeaderAndIsr {
    let isr: NodeSet = isr.iter().copied().map(NodeId).collect();
    LeaderAndIsr { version, epoch: Epoch(version), leader: Some(NodeId(leader)), isr }
}

pub(super) const fn end(offset: u64, epoch: u64) -> LogEnd {
    LogEnd { offset, epoch: Epoch(epoch) }
}

/// Builds the record at `offset`, produced by request number `offset + 1`.
pub(super) fn record(offset: u32, epoch: u64) -> Record {
    let id = request(offset + 1);
    Record { offset: u64::from(offset), epoch: Epoch(epoch), id, value: u64::from(id.number) }
}

/// Builds a log with one record for each element of `epochs`.
pub(super) fn log(epochs: &[u64]) -> Log {
    let mut log = Log::default();
    (0..).zip(epochs).for_each(|(offset, epoch)| log.append(record(offset, *epoch)));
    log
}
