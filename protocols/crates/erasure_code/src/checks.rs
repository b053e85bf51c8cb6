//! The invariant of the object store. Linearizability is judged by the history.

use sim_protocol_parts::prelude::*;

use super::{Node, Record, Version};

/// `restorable`: the disks hold enough shards to reconstruct the newest version that any client has seen, or a later
/// one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct Restorable {
    objects: BTreeMap<Key, Known>,
    incarnations: BTreeMap<NodeId, u32>,
}

#[derive(Clone, Default, Hash, Debug)]
struct Known {
    acknowledged: Version,
    /// The versions of which each disk has a shard.
    disks: BTreeMap<NodeId, Vec<Version>>,
}

impl Restorable {
    fn look(&mut self, node: NodeId, state: &Node, key: Key) -> Result<(), String> {
        let known = self.objects.entry(key).or_default();
        let shards = state.objects.get(&key).map(|object| object.shards.keys().copied());
        known.disks.insert(node, shards.into_iter().flatten().collect());
        if let Some((_, version)) = state.acknowledged.filter(|(of, _)| *of == key) {
            known.acknowledged = known.acknowledged.max(version);
        }
        let (version, needed) = (known.acknowledged, state.quorums.read);
        let held =
            |version: &Version| known.disks.values().filter(|it| it.contains(version)).count();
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

impl Invariant<Node> for Restorable {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        let node = step.node;
        let Some(state) = step.state else {
            // It crashed within the step, and finds on its disk what was durable by then.
            for record in step.records() {
                if let Record::Shard(key, version, _) = record {
                    let known = self.objects.entry(*key).or_default();
                    known.disks.entry(node).or_default().push(*version);
                }
            }
            return Ok(());
        };
        let told = state.acknowledged.map(|(key, _)| key);
        let mut keys: Vec<Key> = state.touched.into_iter().chain(told).collect();
        if self.incarnations.insert(node, step.incarnation) != Some(step.incarnation) {
            // It has restarted, and may have lost shards of every object.
            keys.extend(self.objects.keys());
        }
        keys.into_iter().try_for_each(|key| self.look(node, state, key))
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{X, node, version};
    use super::super::{Message, Shard, Task};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    #[test]
    fn an_acknowledged_version_needs_as_many_shards_as_it_has_data() {
        let has = |number| {
            let mut node = node(None);
            let task = Task::Request(request(1));
            node.hears(1, Message::Store(task, X, version(number, 1), Shard(1)));
            node
        };
        let mut check = Restorable::default();
        assert_eq!(check.observe(&step(0, &has(1), &[])), Ok(()));
        let mut told = has(1);
        told.acknowledged = Some((X, version(1, 1)));
        let error = check.clone().observe(&step(0, &told, &[])).expect_err("one shard");
        assert_eq!(
            error,
            "cannot reconstruct version 1/n1 of x: too few shards remain (1 \
             left, 2 needed)"
        );
        assert_eq!(check.observe(&step(1, &has(1), &[])), Ok(()));
        assert_eq!(check.observe(&step(0, &told, &[])), Ok(()));
        assert!(check.observe(&step(1, &has(2), &[])).is_err(), "one shard of each version");
    }
}
