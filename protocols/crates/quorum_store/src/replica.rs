//! The replica role. A replica stores a copy of each key and handles reads and writes from coordinators. It never
//! overwrites a copy with an older version.

use sim_protocol_parts::prelude::*;

use super::QuorumStore;
use super::wire::{Message, Record, VersionedValue};

impl QuorumStore {
    /// Returns the local copy of `key`, or `VersionedValue::NOTHING` if there is none.
    pub(super) fn copy(&self, key: Key) -> VersionedValue {
        self.copies.get(&key).copied().unwrap_or(VersionedValue::NOTHING)
    }

    /// Sends the local copy of `key` to a coordinator.
    pub(super) fn on_read(&self, cx: &mut Context<Self>, from: NodeId, id: RequestId, key: Key) {
        cx.send(from, Message::Value { id, key, stored: self.copy(key) });
    }

    /// Stores a coordinator's write if it is newer than the local copy. The write is always acknowledged, even if it is
    /// a duplicate or out of date.
    pub(super) fn on_write(
        &mut self,
        cx: &mut Context<Self>,
        from: NodeId,
        id: RequestId,
        key: Key,
        stored: VersionedValue,
    ) {
        if stored.version < self.copy(key).version {
            cx.reached("late_write");
        }
        self.store_newer(cx, key, stored);
        cx.send(from, Message::Written { id, version: stored.version });
    }

    /// Durably stores a version of `key`, unless this replica already has the same or a newer version.
    pub(super) fn store(&mut self, cx: &mut Context<Self>, key: Key, stored: VersionedValue) {
        if !self.update_if_newer(key, stored) {
            return;
        }
        cx.write(Record { key, stored, chosen_for: None });
        self.make_durable(cx);
    }

    /// Replaces the in-memory copy of `key` if `stored` is newer. Returns whether the copy was replaced.
    pub(super) fn update_if_newer(&mut self, key: Key, stored: VersionedValue) -> bool {
        let is_newer = stored.version > self.copy(key).version;
        if is_newer {
            self.insert(key, stored);
        }
        is_newer
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{Node, X, node, stored};
    use super::*;
    use sim_protocol_parts::testing::request;

    fn write(node: &mut Node, number: u64, by: u32, value: u64) -> Vec<String> {
        let stored = stored(number, by, value);
        node.deliver_message(1, Message::Write { id: request(1), key: X, stored })
    }

    #[test]
    fn an_acknowledged_write_is_durable() {
        let mut node = node(0, None);
        let durable = ["write Copy(x = 7 (1/n1))", "flush", "-> n1 Written(c1#1, 1/n1)"];
        assert_eq!(write(&mut node, 1, 1, 7), durable);
        let again = node.deliver_message(2, Message::Read { id: request(2), key: X });
        assert_eq!(again, ["-> n2 Value(c1#2, x = 7 (1/n1))"]);
    }

    #[test]
    fn an_older_version_is_acknowledged_but_not_stored() {
        let mut correct = node(0, None);
        write(&mut correct, 2, 1, 7);
        let late = ["reached late_write", "-> n1 Written(c1#1, 1/n2)"];
        assert_eq!(write(&mut correct, 1, 2, 6), late);
        assert_eq!(write(&mut correct, 2, 1, 7), ["-> n1 Written(c1#1, 2/n1)"], "a duplicate");
        assert_eq!(
            write(&mut correct, 2, 2, 8).len(),
            3,
            "node names order versions with equal numbers"
        );
        assert_eq!(correct.copy(X), stored(2, 2, 8));
        let mut flawed = node(0, Some(Flaw::LateWriteOverwrites));
        write(&mut flawed, 2, 1, 7);
        assert_eq!(write(&mut flawed, 1, 2, 6)[1], "write Copy(x = 6 (1/n2))");
    }
}
