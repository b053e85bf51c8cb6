//! The decisions on which the protocol's correctness depends.
//!
//! Each function makes one decision, and its comment explains why that decision matters. The correct behaviour comes
//! first, followed by deliberately wrong variants (*flaws*) that a scenario can enable.

use sim_protocol_parts::prelude::*;

use super::config::{Config, QuorumSizes};
use super::flaw::Flaw;
use super::{Cx, Object, Record, Shard, StorageNode, Version};

/// Returns the quorum sizes. A write quorum contains at least as many disks as there are data shards. It also contains
/// more than half of the disks, so that any two write quorums overlap.
pub(super) fn quorums(config: &Config, disks: usize) -> QuorumSizes {
    let quorums = config.quorums(disks);
    match config.flaw {
        // Bug: with a quorum of exactly half the disks, two quorums may have no disk in common.
        Some(Flaw::HalfCountsAsMajority) => QuorumSizes { write: quorums.read, ..quorums },
        // Bug: waiting for every disk lets a single failed disk block all writes.
        Some(Flaw::WaitsForAll) => QuorumSizes { write: disks, ..quorums },
        _ => quorums,
    }
}

impl StorageNode {
    /// Returns whether a read finishes an interrupted write before returning its value. This is required, because the
    /// next read might otherwise return an older value.
    pub(super) fn completes_unfinished(&self) -> bool {
        self.config.flaw != Some(Flaw::ReadsPartialWrites)
    }

    /// Returns the object's shard for exactly this version. Decoding shards from different versions together would
    /// produce a value that was never written.
    pub(super) fn shard_of<'a>(&self, object: &'a Object, version: Version) -> Option<&'a Shard> {
        let shard = object.shards.get(&version);
        if self.config.flaw == Some(Flaw::MixesVersions) {
            object.shards.values().last()
        } else {
            shard
        }
    }

    /// Makes a shard durable before it is acknowledged, because the coordinator relies on it surviving a crash.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Cx, record: Record) {
        cx.write(record);
        if self.config.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Adds a shard, and returns whether it is new. Older shards are kept until the new version is complete, so that
    /// the previous value can still be read if the write is interrupted.
    pub(super) fn insert_shard(&mut self, key: Key, version: Version, shard: Shard) -> bool {
        let object = self.objects.entry(key).or_default();
        let is_new = object.shards.insert(version, shard).is_none();
        if self.config.flaw == Some(Flaw::OverwritesInPlace) {
            object.shards.retain(|old, _| *old >= version);
        }
        is_new
    }

    /// Returns whether this node rebuilds missing shards. Rebuilding is necessary because each missing shard reduces
    /// the number of failures that an object can survive.
    pub(super) fn heals(&self) -> bool {
        self.config.flaw != Some(Flaw::NeverHeals)
    }
}
