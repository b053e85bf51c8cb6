//! Invariants of the quorum store. Linearizability is checked separately, against the history.

use sim_core::check::Subscription;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Record, Version, VersionedValue};
use super::{Config, QuorumStore};

/// `acknowledged_writes_on_quorum`: a write quorum of replicas has each acknowledged write, or a newer one, on
/// disk.
#[derive(Clone, Hash, Debug, Described)]
pub struct WriteQuorumDurability {
    quorum: usize,
    disks: Vec<DiskModel>,
    /// For each client, the most recent write to which a version has been assigned, stored as (request number, key,
    /// version).
    chosen: SortedMap<ClientId, (u32, Key, Version)>,
}

/// A model of a node's disk, reconstructed from the node's effects.
#[derive(Clone, Default, Hash, Debug)]
struct DiskModel {
    incarnation: Option<u32>,
    durable: BTreeMap<Key, Version>,
    /// Records that have been written but not yet flushed.
    buffered: Vec<Record>,
}

impl WriteQuorumDurability {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub fn new(cluster: &Cluster<Config>) -> Self {
        let quorum = cluster.config(NodeId(0)).quorums(cluster.len()).write;
        Self { quorum, disks: vec![DiskModel::default(); cluster.len()], chosen: SortedMap::new() }
    }
}

impl Invariant<QuorumStore> for WriteQuorumDurability {
    fn observe(&mut self, step: &Step<'_, QuorumStore>) -> Result<(), String> {
        let disk = &mut self.disks[step.node.index()];
        if let Some(state) = step.state
            && disk.incarnation != Some(step.incarnation)
        {
            // The node has just started, so the values in its memory are exactly what it recovered from disk. Rebuild
            // the disk model from them.
            let durable = state.copies().iter().map(|(&key, stored)| (key, stored.version));
            let (incarnation, buffered) = (Some(step.incarnation), Vec::new());
            *disk = DiskModel { incarnation, durable: durable.collect(), buffered };
        }
        for effect in step.effects {
            let disk = &mut self.disks[step.node.index()];
            match effect {
                Effect::Write { record } => disk.buffered.push(*record),
                Effect::Flush => {
                    for Record { key, stored, chosen_for } in disk.buffered.drain(..) {
                        let has = disk.durable.entry(key).or_insert(stored.version);
                        *has = stored.version.max(*has);
                        if let Some(id) = chosen_for {
                            self.chosen.insert(id.client, (id.number, key, stored.version));
                        }
                    }
                }
                Effect::Reply { request, .. } => {
                    let Some(&(number, key, version)) = self.chosen.get(&request.client) else {
                        continue;
                    };
                    if number != request.number {
                        continue;
                    }
                    let has = |disk: &&DiskModel| {
                        disk.durable.get(&key).is_some_and(|has| *has >= version)
                    };
                    let held = self.disks.iter().filter(has).count();
                    if held < self.quorum {
                        let quorum = self.quorum;
                        return Err(format!(
                            "{request} was acknowledged when key {key:?} had been stored \
                             on only {held} of the required {quorum} disks"
                        ));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// `no_stale_versions_returned`: a request never returns a version older than one that was returned
/// before the request began.
///
/// This implies that ordering operations by version gives a valid linearization (Lynch 1996, Lemma 13.16).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoStaleReads {
    /// The newest version of each key that a client received.
    answered: BTreeMap<Key, Version>,
    /// Maps each client to the number of its latest request and the oldest version that this request may return. That
    /// version is the newest that any client had received when the coordinator started the request.
    asked: SortedMap<ClientId, (u32, Option<Version>)>,
}

impl Invariant<QuorumStore> for NoStaleReads {
    fn observe(&mut self, step: &Step<'_, QuorumStore>) -> Result<(), String> {
        for message in step.messages() {
            let Message::Read { id, key } = message else { continue };
            let answered = self.answered.get(key).copied();
            let asked = self.asked.entry(id.client).or_insert((id.number, answered));
            if asked.0 < id.number {
                *asked = (id.number, answered);
            }
        }
        for (id, _) in step.replies() {
            let Some((key, version)) = step.state.and_then(|state| state.answer_to(id)) else {
                continue;
            };
            if let Some(&(number, Some(before))) = self.asked.get(&id.client)
                && number == id.number
                && version < before
            {
                return Err(format!(
                    "{id} returned version {version:?} of {key:?} after a client had \
                     already seen the newer version {before:?}"
                ));
            }
            let answered = self.answered.entry(key).or_insert(version);
            *answered = version.max(*answered);
        }
        Ok(())
    }
}

/// `versions_never_regress`: no replica replaces a version with an older one.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct MonotonicVersions {
    latest: BTreeMap<(NodeId, Key), Version>,
}

impl Invariant<QuorumStore> for MonotonicVersions {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, QuorumStore>) -> Result<(), String> {
        for &Record { key, stored: VersionedValue { version, .. }, .. } in step.records() {
            let latest = self.latest.entry((step.node, key)).or_insert(version);
            if version < *latest {
                let node = step.node;
                return Err(format!(
                    "{node} replaced version {latest:?} of {key:?} with the older version \
                     {version:?}"
                ));
            }
            *latest = version;
        }
        Ok(())
    }
}

/// `one_value_per_version`: replicas with the same version of a key have the same value.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneValuePerVersion {
    values: BTreeMap<Key, SortedMap<Version, Option<u64>>>,
}

impl Invariant<QuorumStore> for OneValuePerVersion {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, QuorumStore>) -> Result<(), String> {
        for &Record { key, stored, .. } in step.records() {
            let values = self.values.entry(key).or_default();
            let first = *values.entry(stored.version).or_insert(stored.value);
            if first != stored.value {
                let (node, first) = (step.node, VersionedValue { value: first, ..stored });
                return Err(format!(
                    "{node} stored {key:?} = {stored:?}, but another node stored \
                     {first:?} under the same version"
                ));
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use sim_core::check::LivenessChecker;

    use super::super::testing::{GET, X, node, stored};
    use super::*;
    use sim_protocol_parts::copies::ReplicaConvergence;
    use sim_protocol_parts::kv::Output;
    use sim_protocol_parts::testing::{request, step};

    fn writes(stored: VersionedValue, chosen: bool) -> Effect<QuorumStore> {
        let chosen_for = chosen.then_some(request(1));
        Effect::Write { record: Record { key: X, stored, chosen_for } }
    }

    #[test]
    fn a_write_is_acknowledged_when_two_of_three_have_it_on_disk() {
        let nodes = [0, 1].map(|me| node(me, None));
        let answers = || [Effect::Reply { request: request(1), reply: Output::Done }];
        let mut check = WriteQuorumDurability::new(&Cluster::new(vec![Config::default(); 3]));
        let chooses = [writes(stored(1, 0, 7), true), Effect::Flush];
        assert_eq!(check.observe(&step(0, &nodes[0], &chooses)), Ok(()));
        let buffers = [writes(stored(1, 0, 7), false)];
        assert_eq!(check.observe(&step(1, &nodes[1], &buffers)), Ok(()));
        let error = check.clone().observe(&step(0, &nodes[0], &answers())).expect_err("one");
        let expected =
            "c1#1 was acknowledged when key x had been stored on only 1 of the required 2 disks";
        assert_eq!(error, expected);
        assert_eq!(check.observe(&step(1, &nodes[1], &[Effect::Flush])), Ok(()));
        assert_eq!(check.observe(&step(0, &nodes[0], &answers())), Ok(()));
    }

    #[test]
    fn a_later_read_returns_no_older_version() {
        use sim_core::protocol::Destination;

        let asks = |number| {
            let message = Message::Read { id: request(number), key: X };
            [Effect::Send { to: Destination::Others, message }]
        };
        let answers = |number| [Effect::Reply { request: request(number), reply: Output::Absent }];
        let nodes = [1, 2].map(|number| {
            let mut node = node(0, None);
            node.deliver_request(number, GET);
            node
        });
        let mut newer = node(0, None);
        newer
            .deliver_message(1, Message::Write { id: request(9), key: X, stored: stored(1, 1, 7) });
        newer.deliver_request(1, GET);
        let mut check = NoStaleReads::default();
        assert_eq!(check.observe(&step(0, &newer, &asks(1))), Ok(()));
        assert_eq!(check.clone().observe(&step(0, &nodes[0], &answers(1))), Ok(()), "the first");
        assert_eq!(check.observe(&step(0, &newer, &answers(1))), Ok(()));
        assert_eq!(check.observe(&step(0, &nodes[1], &asks(2))), Ok(()));
        let error = check.observe(&step(0, &nodes[1], &answers(2))).expect_err("older");
        assert!(
            error.ends_with(
                "version 0/n0 of x after a client had already seen the newer version 1/n1"
            ),
            "{error}"
        );
    }

    #[test]
    fn versions_rise_and_each_has_one_value() {
        let node = node(0, None);
        let (mut rise, mut one) = (MonotonicVersions::default(), OneValuePerVersion::default());
        let newer = [writes(stored(2, 1, 7), false)];
        assert_eq!(rise.observe(&step(0, &node, &newer)), Ok(()));
        assert_eq!(one.observe(&step(0, &node, &newer)), Ok(()));
        let error = rise.observe(&step(0, &node, &[writes(stored(2, 0, 7), false)]));
        assert_eq!(
            error.expect_err("older"),
            "n0 replaced version 2/n1 of x with the older version 2/n0"
        );
        let error = one.observe(&step(1, &node, &[writes(stored(2, 1, 8), false)]));
        assert_eq!(
            error.expect_err("two"),
            "n1 stored x = 8 (2/n1), but another node stored 7 (2/n1) under the same version"
        );
    }

    #[test]
    fn liveness_is_met_when_all_replicas_are_equal() {
        let mut nodes = [0, 1].map(|me| node(me, None));
        let liveness: &mut dyn LivenessChecker<QuorumStore> = &mut ReplicaConvergence::default();
        for (me, node) in (0..).zip(&nodes) {
            liveness.observe(&step(me, node, &[]));
        }
        assert!(liveness.met_since().is_some());
        let write = || Message::Write { id: request(1), key: X, stored: stored(1, 2, 7) };
        let written = [writes(stored(1, 2, 7), false)];
        nodes[0].deliver_message(2, write());
        liveness.observe(&step(0, &nodes[0], &written));
        assert_eq!(liveness.met_since(), None);
        assert_eq!(liveness.waiting_for(), "n0 stores {x: 1/n2}; n1 stores {}");
        nodes[1].deliver_message(2, write());
        liveness.observe(&step(1, &nodes[1], &written));
        assert!(liveness.met_since().is_some());
    }
}
