//! Safety and liveness checks for the replicated log.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::operations::Reply;
use super::wire::Epoch;
use super::{Broker, CONTROLLER, Config, ReplicatedLogNode};

const fn broker<'a>(step: &Step<'a, ReplicatedLogNode>) -> Option<&'a Broker> {
    match step.state {
        Some(ReplicatedLogNode::Broker(broker)) => Some(broker),
        _ => None,
    }
}

/// `one_leader_per_epoch`: each epoch has at most one leader.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneLeaderPerEpoch {
    leaders: SortedMap<Epoch, NodeId>,
}

impl Invariant<ReplicatedLogNode> for OneLeaderPerEpoch {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        let Some(broker) = broker(step).filter(|broker| broker.is_leader()) else { return Ok(()) };
        let epoch = broker.state().epoch;
        let first = *self.leaders.entry(epoch).or_insert(step.node);
        if first == step.node {
            return Ok(());
        }
        Err(format!("{first} and {} both acted as leader in {epoch:?}", step.node))
    }
}

/// Tracks the records confirmed to clients, and checks that the latest leader has them.
#[derive(Clone, Default, Hash, Debug)]
struct ConfirmedRecordTracker {
    latest: Epoch,
    /// The longest log prefix that was confirmed to a client in each epoch. Once the checker has verified that the
    /// latest leader has a prefix, it stores that prefix under the leader's epoch instead.
    records: SortedMap<Epoch, ConfirmedPrefix>,
}

/// A log prefix whose last record was confirmed to a client.
#[derive(Clone, Copy, Hash, Debug)]
struct ConfirmedPrefix {
    end: u64,
    digest: u64,
    /// The request whose reply confirmed the record.
    id: RequestId,
    epoch: Epoch,
}

impl ConfirmedRecordTracker {
    /// Notes the records that `step` confirmed to clients, and checks that the latest leader has all confirmed records.
    /// `offset_in` returns the offset of the record that a reply confirms, if any.
    fn observe(
        &mut self,
        step: &Step<'_, ReplicatedLogNode>,
        offset_in: impl Fn(&Reply) -> Option<u64>,
    ) -> Result<(), String> {
        let Some(broker) = broker(step).filter(|broker| broker.is_leader()) else { return Ok(()) };
        let (epoch, log) = (broker.state().epoch, broker.log());
        for (id, reply) in step.replies() {
            let Some(end) = offset_in(reply).map(|offset| offset + 1) else { continue };
            if let Some(digest) = log.digest(end) {
                self.note(epoch, ConfirmedPrefix { end, digest, id, epoch });
            }
        }
        self.latest = epoch.max(self.latest);
        // Repeat this check on every step of the latest leader, not just its first, because a deposed leader may still
        // confirm records to clients after its successor has taken over.
        while epoch == self.latest
            && let Some((&earlier, &prefix)) = self.records.first_key_value()
            && earlier < epoch
        {
            if log.digest(prefix.end) != Some(prefix.digest) {
                let (node, offset, id, before) =
                    (step.node, prefix.end - 1, prefix.id, prefix.epoch);
                return Err(format!(
                    "{node} became leader in {epoch:?}, but was missing records up to \
                     offset {offset} that had been confirmed to {id} in {before:?}"
                ));
            }
            self.records.remove(&earlier);
            self.note(epoch, prefix);
        }
        Ok(())
    }

    fn note(&mut self, epoch: Epoch, prefix: ConfirmedPrefix) {
        let last = self.records.entry(epoch).or_insert(prefix);
        if prefix.end > last.end {
            *last = prefix;
        }
    }
}

/// `acknowledged_records_durable`: an acknowledged record is in the log of every later leader.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostAcknowledgedRecords(ConfirmedRecordTracker);

impl Invariant<ReplicatedLogNode> for NoLostAcknowledgedRecords {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        self.0.observe(step, |reply| match reply {
            Reply::Offset(offset) => Some(*offset),
            _ => None,
        })
    }
}

/// `consumed_records_durable`: a record that a consumer has read is in the log of every later leader.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostConsumedRecords(ConfirmedRecordTracker);

impl Invariant<ReplicatedLogNode> for NoLostConsumedRecords {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        self.0.observe(step, |reply| match reply {
            Reply::Record { offset, .. } => Some(*offset),
            _ => None,
        })
    }
}

/// `logs_match_to_high_watermark`: logs agree up to the high watermark.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CommittedPrefixAgreement {
    /// One entry for each committed record. It holds the digest of the log up to that record, and the first broker
    /// whose high watermark passed the record.
    committed: Vec<(u64, NodeId)>,
    /// The offset up to which each broker's log has been checked, indexed by node.
    compared: Vec<Option<u64>>,
}

impl Invariant<ReplicatedLogNode> for CommittedPrefixAgreement {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        let Some(broker) = broker(step) else { return Ok(()) };
        let (node, end) = (step.node, broker.high_watermark());
        // Check only the newly committed records. The range is empty if a crash has moved the high watermark backwards.
        let before = grow_to(&mut self.compared, node.index()).replace(end).unwrap_or(0);
        for offset in before..end {
            let Some(digest) = broker.log().digest(offset + 1) else { break };
            let row = usize::try_from(offset).unwrap_or(usize::MAX);
            match self.committed.get(row) {
                None => self.committed.push((digest, node)),
                Some(&(known, other)) if known != digest && other == node => {
                    return Err(format!(
                        "{node} committed a different record at offset {offset} than it had before"
                    ));
                }
                Some(&(known, other)) if known != digest => {
                    return Err(format!(
                        "{node} and {other} committed different records at offset {offset}"
                    ));
                }
                Some(_) => {}
            }
        }
        Ok(())
    }
}

/// `no_gaps`: the offsets in a log are consecutive.
#[derive(Clone, Copy, Default, Hash, Debug, Described)]
pub struct ContiguousOffsets;

impl Invariant<ReplicatedLogNode> for ContiguousOffsets {
    /// Checks that the last record's offset equals its position in the log. Records are appended in order, so a gap
    /// anywhere in the log would make the two differ.
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        let Some(log) = broker(step).map(Broker::log) else { return Ok(()) };
        let last = log.end().offset.checked_sub(1);
        match last.and_then(|last| log.get(last)).map(|record| record.offset) {
            Some(offset) if Some(offset) != last => {
                let (node, records) = (step.node, log.end().offset);
                Err(format!(
                    "the offsets in {node}'s log were not consecutive: the log had length \
                     {records}, but ended at offset {offset}"
                ))
            }
            _ => Ok(()),
        }
    }
}

/// `no_duplicate_records`: no request results in two committed records.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoDuplicateRecords {
    offsets: BTreeMap<RequestId, u64>,
    /// The offset up to which committed records have been checked.
    seen: u64,
}

impl Invariant<ReplicatedLogNode> for NoDuplicateRecords {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) -> Result<(), String> {
        let Some(broker) = broker(step) else { return Ok(()) };
        while self.seen < broker.high_watermark()
            && let Some(record) = broker.log().get(self.seen)
        {
            let first = *self.offsets.entry(record.id).or_insert(self.seen);
            if first != self.seen {
                let id = record.id;
                return Err(format!(
                    "{id} was committed twice, at offsets {first} and {}",
                    self.seen
                ));
            }
            self.seen += 1;
        }
        Ok(())
    }
}

/// `all_in_sync`: all replicas are in sync.
///
/// This holds when the controller is up and has registered every replica as in sync.
#[derive(Clone, Hash, Debug, Described)]
pub struct IsrConvergence {
    replicas: usize,
    in_sync: usize,
    since: Option<Time>,
}

impl IsrConvergence {
    /// Creates the checker for `cluster`.
    #[must_use]
    pub const fn new(cluster: &Cluster<Config>) -> Self {
        Self { replicas: cluster.len() - 1, in_sync: 0, since: None }
    }

    fn update(&mut self, time: Time, in_sync: usize) {
        self.in_sync = in_sync;
        self.since = (in_sync == self.replicas).then(|| self.since.unwrap_or(time));
    }
}

impl LivenessChecker<ReplicatedLogNode> for IsrConvergence {
    fn observe(&mut self, step: &Step<'_, ReplicatedLogNode>) {
        if let Some(ReplicatedLogNode::Controller(controller)) = step.state {
            self.update(step.time, controller.state().isr.len());
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        if node == CONTROLLER {
            self.update(time, 0);
        }
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        format!("{} of {} replicas are in sync", self.in_sync, self.replicas)
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replica out of sync")
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Effect;

    use super::super::testing::{Node, node, record, registered};
    use super::super::wire::{DiskRecord, Message};
    use super::*;
    use sim_protocol_parts::testing::{request, step};

    /// Creates a broker that is the leader in `epoch`. Its log has one record for each element of `epochs`, which gives
    /// the epoch in which that record was written.
    fn leader(me: u32, epoch: u64, epochs: &[u64]) -> Node {
        let mut node = node(me, None);
        let records = (0..).zip(epochs).map(|(offset, epoch)| record(offset, *epoch));
        node.restart_from(records.map(DiskRecord::Appended));
        node.deliver_message(0, Message::LeaderAndIsr(registered(epoch, me, &[me])));
        node
    }

    #[test]
    fn an_epoch_has_one_leader() {
        let mut check = OneLeaderPerEpoch::default();
        assert_eq!(check.observe(&step(1, &leader(1, 1, &[]), &[])), Ok(()));
        assert_eq!(check.observe(&step(2, &leader(2, 2, &[]), &[])), Ok(()));
        let error =
            check.observe(&step(3, &leader(3, 2, &[]), &[])).expect_err("the nodes conflict");
        assert_eq!(error, "n2 and n3 both acted as leader in epoch 2");
    }

    #[test]
    fn a_later_leader_has_all_acknowledged_records_also_those_of_a_deposed_one() {
        let acknowledges =
            |offset| [Effect::Reply { request: request(1), reply: Reply::Offset(offset) }];
        let mut check = NoLostAcknowledgedRecords::default();
        let (first, next) = (leader(1, 1, &[1, 1]), leader(2, 2, &[1]));
        assert_eq!(check.observe(&step(1, &first, &acknowledges(0))), Ok(()));
        assert_eq!(check.observe(&step(2, &next, &[])), Ok(()), "it has the first record");
        assert_eq!(check.observe(&step(1, &first, &acknowledges(1))), Ok(()));
        let error = check.observe(&step(2, &next, &[])).expect_err("the second record is missing");
        let expected = "n2 became leader in epoch 2, but was missing records up to offset 1 that had \
             been confirmed to c1#1 in epoch 1";
        assert_eq!(error, expected);
        let reads =
            [Effect::Reply { request: request(1), reply: Reply::Record { value: 2, offset: 1 } }];
        let mut check = NoLostConsumedRecords::default();
        assert_eq!(check.observe(&step(1, &first, &acknowledges(1))), Ok(()));
        assert_eq!(check.observe(&step(2, &next, &[])), Ok(()), "no consumer has read it");
        assert_eq!(check.observe(&step(1, &first, &reads)), Ok(()));
        assert!(check.observe(&step(2, &next, &[])).is_err());
    }

    #[test]
    fn committed_records_are_the_same_and_each_request_has_one() {
        let mut same = CommittedPrefixAgreement::default();
        assert_eq!(same.observe(&step(1, &leader(1, 1, &[1, 1]), &[])), Ok(()));
        assert_eq!(same.observe(&step(2, &leader(2, 2, &[1]), &[])), Ok(()));
        let error =
            same.observe(&step(3, &leader(3, 3, &[1, 2]), &[])).expect_err("the logs differ");
        let expected = "n3 and n1 committed different records at offset 1";
        assert_eq!(error, expected);

        let mut node = node(1, None);
        let again = super::super::Record { offset: 1, ..record(0, 1) };
        node.restart_from([record(0, 1), again].map(DiskRecord::Appended));
        let state = registered(1, 1, &[1]);
        node.deliver_message(0, Message::LeaderAndIsr(state));
        let error =
            NoDuplicateRecords::default().observe(&step(1, &node, &[])).expect_err("two records");
        assert_eq!(error, "c1#1 was committed twice, at offsets 0 and 1");
        assert_eq!(ContiguousOffsets.observe(&step(1, &node, &[])), Ok(()));
        node.restart_from([DiskRecord::Appended(record(5, 1))]);
        let error = ContiguousOffsets.observe(&step(1, &node, &[])).expect_err("a gap");
        assert_eq!(
            error,
            "the offsets in n1's log were not consecutive: the log had length 3, but ended at \
             offset 5"
        );
    }

    #[test]
    fn liveness_is_met_when_the_controller_has_registered_all_replicas() {
        let mut liveness = IsrConvergence::new(&Cluster::new(vec![Config::default(); 4]));
        let mut controller = node(0, None);
        controller.boot();
        liveness.observe(&step(0, &controller, &[]));
        assert!(liveness.met_since().is_some());
        controller.fire_timer(super::super::Timer::Silence(NodeId(3)));
        liveness.observe(&step(0, &controller, &[]));
        assert_eq!(liveness.met_since(), None);
        assert_eq!(liveness.waiting_for(), "2 of 3 replicas are in sync");
    }
}
