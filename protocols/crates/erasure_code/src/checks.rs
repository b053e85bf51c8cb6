//! The invariant of the object store. Linearizability is checked separately, against the history.

use sim_protocol_parts::prelude::*;

use super::{Record, StorageNode, Version};

/// `data_reconstructible`: the disks hold enough shards to reconstruct the newest version that any client has seen, or
/// a later one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ObjectRecoverability {
    objects: BTreeMap<Key, ObjectState>,
    incarnations: SortedMap<NodeId, u32>,
}

/// The newest version of an object that a client has seen, and the shards that each disk stores.
#[derive(Clone, Default, Hash, Debug)]
struct ObjectState {
    acknowledged: Version,
    /// For each disk, the versions for which it stores a shard.
    disks: SortedMap<NodeId, Vec<Version>>,
}

impl ObjectRecoverability {
    fn check_object(&mut self, node: NodeId, state: &StorageNode, key: Key) -> Result<(), String> {
        let known = self.objects.entry(key).or_default();
        let disk = known.disks.entry(node).or_default();
        disk.clear();
        if let Some(object) = state.objects.get(&key) {
            disk.extend(object.shards.keys());
        }
        if let Some((_, version)) = state.acknowledged.filter(|(of, _)| *of == key) {
            known.acknowledged = known.acknowledged.max(version);
        }
        let (version, needed) = (known.acknowledged, state.quorums.read);
        let held =
            |version: &Version| known.disks.values().filter(|disk| disk.contains(version)).count();
        let later = known.disks.values().flatten().filter(|later| **later >= version);
        if version == Version::default() || later.into_iter().any(|later| held(later) >= needed) {
            return Ok(());
        }
        let left = held(&version);
        Err(format!(
            "cannot reconstruct version {version:?} of {key:?}: too few \
             shards remain ({left} left, {needed} needed)"
        ))
    }
}

impl Invariant<StorageNode> for ObjectRecoverability {
    fn observe(&mut self, step: &Step<'_, StorageNode>) -> Result<(), String> {
        let node = step.node;
        let Some(state) = step.state else {
            // The node crashed during this step, so its state is not available. Count the shards that it had already
            // written durably, because it will recover them.
            for record in step.records() {
                if let Record::Shard(key, version, _) = record {
                    let known = self.objects.entry(*key).or_default();
                    known.disks.entry(node).or_default().push(*version);
                }
            }
            return Ok(());
        };
        if let Some(key) = state.touched {
            self.check_object(node, state, key)?;
        }
        if let Some((key, _)) = state.acknowledged
            && state.touched != Some(key)
        {
            self.check_object(node, state, key)?;
        }
        if self.incarnations.insert(node, step.incarnation) == Some(step.incarnation) {
            return Ok(());
        }
        // The node has restarted and may have lost shards, so check every object again.
        let keys: Vec<Key> = self.objects.keys().copied().collect();
        keys.into_iter().try_for_each(|key| self.check_object(node, state, key))
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, node, version};
    use super::super::{Message, OperationId, Shard};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    #[test]
    fn an_acknowledged_version_needs_as_many_shards_as_it_has_data() {
        let has = |number| {
            let mut node = node(None);
            let task = OperationId::Request(request(1));
            node.deliver_message(1, Message::Store(task, X, version(number, 1), Shard(1)));
            node
        };
        let mut check = ObjectRecoverability::default();
        assert_eq!(check.observe(&step(0, &has(1), &[])), Ok(()));
        let mut acknowledger = has(1);
        acknowledger.acknowledged = Some((X, version(1, 1)));
        let error = check.clone().observe(&step(0, &acknowledger, &[])).expect_err("one shard");
        assert_eq!(
            error,
            "cannot reconstruct version 1/n1 of x: too few shards remain (1 \
             left, 2 needed)"
        );
        assert_eq!(check.observe(&step(1, &has(1), &[])), Ok(()));
        assert_eq!(check.observe(&step(0, &acknowledger, &[])), Ok(()));
        assert!(check.observe(&step(1, &has(2), &[])).is_err(), "one shard of each version");
    }
}
