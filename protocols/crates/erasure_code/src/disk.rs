//! Stores shards on a node's disk. A shard is kept until a later version of its object is *complete*, meaning that a
//! write quorum has stored that version.

use sim_protocol_parts::prelude::*;

use super::{Cx, Message, OperationId, Record, Shard, StorageNode, Timer, Version};

impl StorageNode {
    /// Stores a shard durably, unless a write quorum has already stored a later version.
    pub(super) fn store(&mut self, cx: &mut Cx, key: Key, version: Version, shard: Shard) {
        self.touched = Some(key);
        if version < self.objects.entry(key).or_default().complete {
            return cx.reached("late_shard");
        }
        if self.insert_shard(key, version, shard) {
            self.persist(cx, Record::Shard(key, version, shard));
        }
    }

    /// Records that a write quorum has stored `version`. If this node does not have its shard of that version, it keeps
    /// its older shards until the missing shard has been rebuilt.
    pub(super) fn complete(&mut self, cx: &mut Cx, key: Key, version: Version) {
        if self.finish(key, version) {
            self.touched = Some(key);
            cx.write(Record::Complete(key, version));
        }
    }

    /// Records in memory that a write quorum has stored `version`, and drops the shards of older versions. Does nothing
    /// if this disk has no shard of `version`. Returns whether anything changed.
    pub(super) fn finish(&mut self, key: Key, version: Version) -> bool {
        let object = self.objects.entry(key).or_default();
        let is_new = object.complete < version && object.shards.contains_key(&version);
        if is_new {
            object.complete = version;
            object.shards.retain(|old, _| *old >= version);
        }
        is_new
    }

    /// Sends a random peer a list of the objects on this disk, with the latest complete version number of each.
    pub(super) fn send_inventory(&self, cx: &mut Cx) {
        let complete = |(key, object): (&Key, &super::Object)| (*key, object.complete);
        let inventory = Rc::new(self.objects.iter().map(complete).collect());
        let other = cx.sample(1);
        cx.multicast(other, Message::Inventory(inventory));
        cx.set_timer(Timer::Heal, self.config.repair_interval);
    }

    /// Starts rebuilding the local shard of `key` if a peer has reported a newer complete version.
    pub(super) fn heal_if_behind(&mut self, cx: &mut Cx, key: Key, version: Version) {
        let is_behind = self.objects.get(&key).is_none_or(|object| object.complete < version);
        if version.number > 0 && is_behind && self.heals() {
            self.begin(cx, OperationId::Heal(key), key, None);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::flaw::Flaw;
    use super::super::testing::{X, node, version};
    use super::*;
    use sim_core::NodeId;
    use sim_protocol_parts::testing::request;

    const TASK: OperationId = OperationId::Request(request(1));

    fn store(number: u64) -> Message {
        Message::Store(TASK, X, version(number, 1), Shard(number))
    }

    #[test]
    fn a_disk_keeps_a_version_until_a_later_one_is_complete() {
        let keeps = |flaw| {
            let mut node = node(flaw);
            let stored = ["write Shard(x, 1/n1, 1)", "flush", "-> n1 Stored(Request(c1#1), 1/n1)"];
            assert_eq!(node.deliver_message(1, store(1)), stored);
            node.deliver_message(1, store(2));
            node.objects[&X].shards.len()
        };
        assert_eq!(keeps(None), 2);
        assert_eq!(keeps(Some(Flaw::OverwritesInPlace)), 1);
        let mut node = node(None);
        node.deliver_message(1, store(1));
        assert!(
            node.deliver_message(1, Message::Complete(X, version(2, 1))).is_empty(),
            "it lacks the shard"
        );
        node.deliver_message(1, store(2));
        assert_eq!(
            node.deliver_message(1, Message::Complete(X, version(2, 1))),
            ["write Complete(x, 2/n1)"]
        );
        assert_eq!(node.objects[&X].shards.len(), 1);
        assert_eq!(
            node.deliver_message(1, store(1)),
            ["reached late_shard", "-> n1 Stored(Request(c1#1), 1/n1)"]
        );
    }

    #[test]
    fn a_disk_restores_a_shard_that_another_one_shows_to_be_missing() {
        let inventory = || Message::Inventory(Rc::new([(X, version(2, 1))].into()));
        assert!(node(Some(Flaw::NeverHeals)).deliver_message(1, inventory()).is_empty());
        let mut node = node(None);
        assert_eq!(node.deliver_message(1, inventory()), ["-> * Find(Heal(x), x)"]);
        let shards = super::super::code::split(7, 2);
        for (disk, shard) in [1, 2].map(|disk| (disk, super::super::code::shard(&shards, disk))) {
            let shards = [(version(2, 1), shard)].into();
            let object = super::super::Object { complete: version(2, 1), shards };
            node.deliver_message(u32::from(disk), Message::Found(OperationId::Heal(X), object));
        }
        assert_eq!(node.objects[&X].shards, [(version(2, 1), Shard(7))].into());
        assert_eq!(node.me, NodeId(0));
        assert!(node.deliver_message(1, inventory()).is_empty());
    }
}
