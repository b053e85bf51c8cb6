//! The rules on which the object store rests. Each begins with its reason and the correct line; the flaws that break it
//! follow.

use sim_protocol_parts::prelude::*;

use super::config::{Config, Quorums};
use super::flaw::Flaw;
use super::{Cx, Node, Object, Record, Shard, Version};

/// A write quorum has as many disks as there are data shards, or more than half: any two share a disk.
pub(super) fn quorums(config: &Config, disks: usize, flaw: Option<Flaw>) -> Quorums {
    let quorums = config.quorums(disks);
    match flaw {
        // Two halves have no disk in common.
        Some(Flaw::HalfQuorumOfEven) => Quorums { write: quorums.read, ..quorums },
        // One dead disk prevents all writes.
        Some(Flaw::WaitsForAll) => Quorums { write: disks, ..quorums },
        _ => quorums,
    }
}

impl Node {
    /// A version whose write has not ended is completed before a client gets it: the next reader may not find it.
    pub(super) fn completes_unfinished(&self) -> bool {
        self.flaw != Some(Flaw::ReturnsUnfinished)
    }

    /// The shard that a disk has of a version. Shards of different versions give a value that was never written.
    pub(super) fn shard_of<'a>(&self, object: &'a Object, version: Version) -> Option<&'a Shard> {
        let mixes = self.flaw == Some(Flaw::MixesVersions);
        if mixes { object.shards.values().last() } else { object.shards.get(&version) }
    }

    /// The coordinator counts on an acknowledged shard even after a crash of this disk.
    #[track_caller]
    pub(super) fn persist(&self, cx: &mut Cx, record: Record) {
        cx.write(record);
        if self.flaw != Some(Flaw::AcknowledgesBeforeSync) {
            cx.flush();
        }
    }

    /// Adds a shard beside those of earlier versions. These go when the new version is complete: if its write is
    /// interrupted, enough shards of the last one remain. Returns whether the shard is new.
    pub(super) fn keep(&mut self, key: Key, version: Version, shard: Shard) -> bool {
        let object = self.objects.entry(key).or_default();
        if self.flaw == Some(Flaw::OverwritesInPlace) {
            object.shards.retain(|old, _| *old >= version);
        }
        object.shards.insert(version, shard).is_none()
    }

    /// A disk restores each shard that it lacks: without it, one disk less may fail.
    pub(super) fn heals(&self) -> bool {
        self.flaw != Some(Flaw::NeverHeals)
    }
}
