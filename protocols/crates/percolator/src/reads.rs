//! Snapshot reads.

use std::mem;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::transactions::{List, ReadResults};

use super::PercolatorNode;
use super::versions::VersionLookup;
use super::wire::{Reply, Timestamp};

/// A request to read from a snapshot.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{keys:?} at {at:?}")]
pub struct SnapshotRead {
    /// The timestamp of the snapshot to read from. This is the transaction's start timestamp.
    pub at: Timestamp,
    /// The keys to read.
    pub keys: Vec<Key>,
}

impl PercolatorNode {
    /// Answers a read, or queues it until the conflicting locks are released.
    pub(super) fn on_read(&mut self, cx: &mut Context<Self>, id: RequestId, read: SnapshotRead) {
        if self.must_wait(&read) {
            cx.reached("read_waited");
            self.waiting.insert(id, read);
            return;
        }
        let found: Option<Vec<_>> =
            read.keys.iter().map(|&key| Some((key, self.list_at(cx, key, read.at)?))).collect();
        cx.reply(
            id,
            match found {
                Some(found) => Reply::Found { at: read.at, found: ReadResults(found) },
                None => Reply::Forgotten { at: read.at },
            },
        );
    }

    /// Retries the queued reads after a lock has been released.
    pub(super) fn retry_reads(&mut self, cx: &mut Context<Self>) {
        for (id, read) in mem::take(&mut self.waiting) {
            self.on_read(cx, id, read);
        }
    }

    /// Returns the value of `key` in snapshot `at`, or `None` if that version has been discarded.
    fn list_at(&self, cx: &mut Context<Self>, key: Key, at: Timestamp) -> Option<List> {
        let Some(versions) = self.keys.get(&key) else { return Some(List::default()) };
        if versions.latest().is_some_and(|latest| latest.end > at) {
            cx.reached("old_version_read");
        }
        match versions.latest_matching(|version| self.is_visible(version, at)) {
            VersionLookup::Visible(version) => Some(version.list.clone()),
            VersionLookup::Unwritten => Some(List::default()),
            VersionLookup::Forgotten => {
                cx.reached("snapshot_too_old");
                self.discarded_value()
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, commit, node, prewrite};
    use super::super::wire::Request;
    use super::*;

    const X: Key = Key(0);

    fn reads(node: &mut Node, number: u32, at: u64) -> Vec<String> {
        node.deliver_request(
            number,
            Request::Read(SnapshotRead { at: Timestamp(at), keys: vec![X] }),
        )
    }

    /// Returns a node on which one transaction has appended to key `x`, with start timestamp 1 and commit timestamp 3.
    fn written(flaw: Option<Flaw>) -> Node {
        let mut node = node(0, flaw);
        node.deliver_request(1, prewrite(1, X, &[7]));
        node.deliver_request(1, commit(1, 3));
        node
    }

    #[test]
    fn a_snapshot_includes_what_committed_before_it_and_not_what_only_began() {
        let before = ["reached old_version_read", "=> c1#2 Found(x [] at @2)"];
        assert_eq!(reads(&mut written(None), 2, 2), before);
        assert_eq!(reads(&mut written(None), 2, 4), ["=> c1#2 Found(x [c1#7] at @4)"]);
        let mut flawed = written(Some(Flaw::VisibilityByStartTimestamp));
        assert_eq!(reads(&mut flawed, 2, 2)[1], "=> c1#2 Found(x [c1#7] at @2)");
    }

    #[test]
    fn a_read_waits_for_a_transaction_that_may_end_before_its_snapshot() {
        let mut node = written(None);
        node.deliver_request(1, prewrite(5, X, &[7, 8]));
        assert_eq!(
            reads(&mut node, 2, 4),
            ["=> c1#2 Found(x [c1#7] at @4)"],
            "the lock is newer than the snapshot"
        );
        assert_eq!(reads(&mut node, 2, 6), ["reached read_waited"]);
        let answered = node.deliver_request(1, commit(5, 7));
        let before =
            ["reached old_version_read", "=> c1#2 Found(x [c1#7] at @6)", "=> c1#1 Committed(@5)"];
        assert_eq!(answered[3..], before);
    }

    #[test]
    fn a_version_that_is_no_longer_kept_is_not_an_empty_list() {
        let mut node = node(0, None);
        for start in (1..=17).step_by(2) {
            node.deliver_request(
                1,
                prewrite(start, X, &[u32::try_from(start).expect("at most 17")]),
            );
            node.deliver_request(1, commit(start, start + 1));
        }
        let effects = reads(&mut node, 2, 3);
        assert_eq!(effects[1..], ["reached snapshot_too_old", "=> c1#2 Forgotten(@3)"]);
        assert_eq!(reads(&mut node, 2, 4)[1], "=> c1#2 Found(x [c1#3] at @4)");
    }
}
