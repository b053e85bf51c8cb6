//! Helpers for the tests of primary-backup replication.

use sim_protocol_parts::kv::{Command, Kv};
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::testing::TestNode;

use super::flaw::Flaw;
use super::wire::View;
use super::{Config, PrimaryBackupNode};

pub(super) type Node = TestNode<PrimaryBackupNode<Kv>>;

pub(super) const PUT: Command = Command::Put { key: Key(0), value: 1 };
pub(super) const GET: Command = Command::Get { key: Key(0) };

/// Creates node `me` in a cluster of four. Node 0 is the view service.
pub(super) fn node(me: u32, flaw: Option<Flaw>) -> Node {
    Node::new(me, 4, Config { flaw, ..Config::default() })
}

pub(super) const fn view(number: u64, primary: u32, backup: Option<u32>) -> View {
    let backup = match backup {
        Some(backup) => Some(NodeId(backup)),
        None => None,
    };
    View { number, primary: Some(NodeId(primary)), backup }
}
