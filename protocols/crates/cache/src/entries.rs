//! Cache entries: lookup, filling, invalidation, expiry and eviction.

use sim_protocol_parts::prelude::*;

use super::{CacheNode, Cx, Lease, Row, Timer};

/// A cache entry for one key.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Entry {
    /// The lease that a coordinator must present in order to fill this entry.
    pub lease: Lease,
    /// When the entry expires, according to the node's clock.
    pub expires: Time,
    /// The cached row, or `None` until the entry is filled.
    pub row: Option<Row>,
}

impl Entry {
    /// Returns whether the cached row may be older than `version`. An empty entry always counts as possibly older,
    /// because a message that would fill it with an older row may still be in flight.
    fn may_be_older(&self, version: u64) -> bool {
        self.row.is_none_or(|row| row.version < version)
    }
}

impl CacheNode {
    /// Returns the cached row for `key`. On a cache miss, returns a lease that allows the caller to fill the entry.
    pub(super) fn get(&mut self, cx: &mut Cx, key: Key) -> Result<Row, Lease> {
        let (now, expires) = (cx.now(), self.expiry(cx));
        if self.entries.get(&key).is_none_or(|entry| now >= entry.expires) {
            self.lease.0 += 1;
            self.entries.insert(key, Entry { lease: self.lease, expires, row: None });
        }
        self.touch(cx, key);
        let entry = self.entries.get(&key).expect("the most recently used entry is never evicted");
        self.served = entry.row.map(|row| (key, row));
        entry.row.ok_or(entry.lease)
    }

    /// Returns the expiry time for an entry created now.
    pub(super) fn expiry(&self, cx: &Cx) -> Time {
        cx.now().saturating_add(self.config.ttl)
    }

    /// Marks `key` as recently used, and evicts the least recently used entries if the cache is over capacity.
    pub(super) fn use_entry(&mut self, cx: &mut Cx, key: Key) {
        let Some(capacity) = self.config.capacity else { return };
        self.recency.touch(key);
        while self.entries.len() > capacity.get()
            && let Some(oldest) = self.recency.pop()
        {
            if let Some(entry) = self.entries.remove(&oldest) {
                cx.reached("evicted");
                self.statistics.evicted += u64::from(entry.row.is_some());
            }
        }
    }

    /// Stores `row` in the entry for `key`, provided that `lease` is still valid.
    pub(super) fn fill(&mut self, cx: &mut Cx, key: Key, row: Row, lease: Lease) {
        let Some(entry) = self.leased_entry(cx, key, lease) else {
            cx.reached("late_fill");
            return self.invalidate(cx, key, row.version);
        };
        if !entry.may_be_older(row.version) {
            return;
        }
        self.statistics.filled += u64::from(entry.row.is_none());
        let entry = self.filled(cx, key, entry, row);
        self.entries.insert(key, entry);
    }

    /// Drops the entry for `key` if it may be older than `version`. Dropping an entry also revokes its lease.
    pub(super) fn invalidate(&mut self, cx: &mut Cx, key: Key, version: u64) {
        if self.entries.get(&key).is_some_and(|entry| entry.may_be_older(version)) {
            cx.reached("invalidated");
            self.entries.remove(&key);
        }
    }

    /// Drops all expired entries.
    pub(super) fn sweep(&mut self, cx: &mut Cx) {
        let (now, before) = (cx.now(), self.entries.len());
        self.entries.retain(|_, entry| now < entry.expires);
        if self.entries.len() < before {
            cx.reached("expired");
        }
        cx.set_timer(Timer::Sweep, self.config.ttl);
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroUsize;

    use sim_core::{Duration, NodeId, Protocol};

    use super::super::flaw::Flaw;
    use super::super::testing::{Node, X, node, row};
    use super::super::{Config, Message};
    use super::*;
    use sim_protocol_parts::testing::request;

    fn get(node: &mut Node) -> Vec<String> {
        node.deliver_message(2, Message::Get(request(9), X))
    }

    fn fill(node: &mut Node, version: u64, lease: u64) -> Vec<String> {
        node.deliver_message(2, Message::Fill(request(1), X, row(version, 7), Lease(lease)))
    }

    #[test]
    fn an_invalidation_ends_the_lease() {
        let late = |flaw| {
            let mut node = node(1, flaw);
            assert_eq!(get(&mut node), ["-> n2 Miss(c1#9, Lease(1))"]);
            let invalidate = Message::Invalidate(request(2), X, 2);
            assert_eq!(
                node.deliver_message(2, invalidate),
                ["reached invalidated", "-> n2 Ack(c1#2, x, 2)"]
            );
            fill(&mut node, 1, 1);
            get(&mut node)
        };
        assert_eq!(late(None), ["-> n2 Miss(c1#9, Lease(2))"]);
        assert_eq!(late(Some(Flaw::FillsWithoutLease)), ["-> n2 Hit(c1#9, 7 (version 1))"]);
    }

    #[test]
    fn a_copy_is_replaced_only_by_a_newer_one() {
        let mut node = node(1, None);
        get(&mut node);
        assert_eq!(fill(&mut node, 2, 1), ["-> n2 Ack(c1#1, x, 2)"]);
        fill(&mut node, 1, 1);
        assert_eq!(get(&mut node), ["-> n2 Hit(c1#9, 7 (version 2))"]);
        let of_another_lease =
            ["reached late_fill", "reached invalidated", "-> n2 Ack(c1#1, x, 3)"];
        assert_eq!(fill(&mut node, 3, 5), of_another_lease);
        assert_eq!(get(&mut node), ["-> n2 Miss(c1#9, Lease(2))"]);
    }

    #[test]
    fn the_time_to_live_counts_from_the_lease() {
        let after = |millis| Time::ZERO.saturating_add(Duration::from_millis(millis));
        let reads_late = |flaw| {
            let mut node = node(1, flaw);
            let mut deliver_at = |millis, message| {
                node.call_handler(|node, cx| {
                    cx.set_clocks(after(millis), after(millis));
                    node.on_message(cx, NodeId(2), message);
                })
            };
            let get = || Message::Get(request(9), X);
            deliver_at(0, get());
            deliver_at(500, Message::Fill(request(1), X, row(1, 7), Lease(1)));
            assert_eq!(deliver_at(999, get()), ["-> n2 Hit(c1#9, 7 (version 1))"]);
            deliver_at(1_000, get()).remove(0)
        };
        assert_eq!(reads_late(None), "-> n2 Miss(c1#9, Lease(2))");
        for flaw in [Flaw::TtlStartsOnArrival, Flaw::ReadRenewsTtl] {
            assert_eq!(reads_late(Some(flaw)), "-> n2 Hit(c1#9, 7 (version 1))");
        }
    }

    #[test]
    fn a_full_node_evicts_the_least_recently_used_entry() {
        let config = Config { capacity: NonZeroUsize::new(2), ..Config::default() };
        let mut node = Node::new(1, 4, config);
        let mut get = |key| node.deliver_message(2, Message::Get(request(9), Key(key)));
        for key in [0, 1, 0] {
            assert_eq!(get(key).len(), 1);
        }
        assert_eq!(get(2)[0], "reached evicted");
        assert_eq!(get(0), ["-> n2 Miss(c1#9, Lease(1))"], "the entry was not evicted");
        assert_eq!(get(1)[0], "reached evicted");
        assert_eq!(
            node.deliver_message(2, Message::Fill(request(1), Key(2), row(1, 7), Lease(3)))[0],
            "reached late_fill"
        );
    }
}
