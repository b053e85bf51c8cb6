//! The invariants of the write-ahead log. They examine disk writes, client replies and the state recovered after a
//! crash. Each node has its own independent log.

use sim_core::files::FileOperation;
use sim_protocol_parts::prelude::*;

use super::WriteAheadLog;
use super::format::{Entry, VerificationMode};

/// Decodes the log entry that `effect` writes, if any.
fn entry(effect: &Effect<WriteAheadLog>) -> Option<Entry> {
    match effect {
        Effect::Write { record: FileOperation::Write { file, bytes, .. } }
            if file.starts_with("log.") =>
        {
            Entry::decode(bytes, VerificationMode::Checksum)
        }
        _ => None,
    }
}

/// The last observed incarnation of a process, used to detect restarts.
#[derive(Clone, Default, Hash, Debug)]
struct RestartDetector(u32);

impl RestartDetector {
    /// Returns the recovered state if this is the first complete step after a restart.
    fn restarted<'a>(&mut self, step: &Step<'a, WriteAheadLog>) -> Option<&'a WriteAheadLog> {
        let state = step.state.filter(|_| step.incarnation > self.0)?;
        self.0 = step.incarnation;
        Some(state)
    }
}

/// `acknowledged_writes_durable`: after a crash, the store still has every change that was confirmed to a
/// client.
///
/// This must hold even if the disk has reported errors.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostWrites(SortedMap<NodeId, AcknowledgedWrites>);

impl Invariant<WriteAheadLog> for NoLostWrites {
    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        self.0.entry(step.node).or_default().observe(step)
    }
}

/// Tracks the writes that one node has acknowledged.
#[derive(Clone, Default, Hash, Debug)]
struct AcknowledgedWrites {
    incarnation: RestartDetector,
    /// Two request numbers for each client: its latest request that was written to the log, and its latest request that
    /// was both logged and acknowledged.
    requests: SortedMap<ClientId, (u32, u32)>,
}

impl AcknowledgedWrites {
    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        if let Some(state) = self.incarnation.restarted(step) {
            let answered = self.requests.iter().map(|(&client, &(_, number))| (client, number));
            let mut ids = answered.map(|(client, number)| RequestId { client, number });
            let is_lost = |id: &RequestId| id.number > 0 && !state.state().sessions().is_past(*id);
            if let Some(id) = ids.find(is_lost) {
                return Err(format!("{} lost the acknowledged write {id} in a restart", step.node));
            }
        }
        for effect in step.effects {
            if let Some(Entry { operation, .. }) = entry(effect) {
                let logged = &mut self.requests.entry(operation.id.client).or_default().0;
                *logged = operation.id.number.max(*logged);
            }
            if let Effect::Reply { request: RequestId { client, number }, .. } = effect
                && let Some((logged, answered)) = self.requests.get_mut(client)
                && logged == number
            {
                *answered = *number;
            }
        }
        Ok(())
    }
}

/// `recovers_log_prefix`: after a crash, the store's state is exactly the result of applying a prefix
/// of the log in order.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct PrefixConsistentRecovery(SortedMap<NodeId, RecoverableStateTracker>);

impl Invariant<WriteAheadLog> for PrefixConsistentRecovery {
    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        self.0.entry(step.node).or_default().observe(step)
    }
}

/// Tracks the states that a node is allowed to be in after it recovers from a crash.
#[derive(Clone, Default, Hash, Debug)]
struct RecoverableStateTracker {
    incarnation: RestartDetector,
    /// The digest of each prefix of the log.
    log: Vec<u64>,
}

impl RecoverableStateTracker {
    fn digest(&self, length: u64) -> Option<u64> {
        let last = usize::try_from(length).ok()?.checked_sub(1);
        last.map_or(Some(0), |last| self.log.get(last).copied())
    }

    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        if let Some(state) = self.incarnation.restarted(step) {
            let (node, found) = (step.node, state.state());
            let length = found.length();
            if self.digest(length) != Some(found.digest()) {
                return Err(format!(
                    "the state that {node} recovered did not match the result of \
                     replaying its log up to entry {length}"
                ));
            }
            self.log.truncate(usize::try_from(length).expect("the length fits in usize"));
        }
        for Entry { lsn, operation } in step.effects.iter().filter_map(entry) {
            let before = self.digest(lsn - 1).ok_or_else(|| {
                format!("{} appended entry {lsn}, but the previous entry was missing", step.node)
            })?;
            let digest = operation.digest(before);
            // Only discard the digests of later entries if this entry has changed. When an entry is written again after
            // a failed sync, the entries after it stay in the file and may survive a crash.
            if self.digest(lsn) != Some(digest) {
                self.log.truncate(usize::try_from(lsn - 1).expect("the length fits in usize"));
                self.log.push(digest);
            }
        }
        Ok(())
    }
}

/// `bounded_log_size`: checkpoints are taken on time, and remove the log segments that they cover.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct BoundedLogLength;

impl Invariant<WriteAheadLog> for BoundedLogLength {
    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (node, since) = (step.node, state.since_snapshot());
        if since >= u64::from(state.config.checkpoint_every.get()) {
            return Err(format!(
                "{node} applied {since} entries after its last snapshot without taking a new one"
            ));
        }
        match state.covered(state.snapshot) {
            Some(first) => Err(format!(
                "{node} retained segment log.{first}, although its snapshot already covered \
                 that segment"
            )),
            None => Ok(()),
        }
    }
}

/// `obsolete_segments_deleted`: every log segment that is covered by the snapshot is removed from disk.
///
/// This only checks the segments that a node has written since it last started.
#[derive(Clone, Default, Hash, Debug, Described)]
pub(super) struct NoObsoleteSegments(SortedMap<(NodeId, u32), SortedSet<u64>>);

impl Invariant<WriteAheadLog> for NoObsoleteSegments {
    fn observe(&mut self, step: &Step<'_, WriteAheadLog>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let files = self.0.entry((step.node, step.incarnation)).or_default();
        for call in step.records() {
            let (FileOperation::Write { file, .. } | FileOperation::Remove { file }) = call else {
                continue;
            };
            let Some(Ok(first)) = file.strip_prefix("log.").map(str::parse) else { continue };
            match call {
                FileOperation::Remove { .. } => files.remove(&first),
                _ => files.insert(first),
            };
        }
        // Each segment ends where the next segment begins. So if two segments both start at or before entry
        // `snapshot + 1`, the earlier segment is completely covered by the snapshot.
        let mut begun = files.range(..=state.snapshot + 1);
        match (begun.next(), begun.next()) {
            (Some(first), Some(_)) => Err(format!(
                "{} has not removed segment log.{first}, which its snapshot already covers",
                step.node
            )),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::files::RecoveredFiles;

    use super::super::testing::TestStore;
    use super::*;
    use sim_protocol_parts::testing::step;

    #[test]
    fn each_node_has_a_log_of_its_own() {
        let (mut past, mut kept) = (PrefixConsistentRecovery::default(), NoLostWrites::default());
        let stores = [(0, "put x 1"), (1, "put y 2")].map(|(client, command)| {
            let (mut node, _) = TestStore::starting(100, RecoveredFiles::default());
            node.deliver_request(client, command);
            node.synced(1);
            node
        });
        for (me, node) in (0..).zip(&stores) {
            let bytes = node.files.read("log.1").expect("the segment exists").to_vec();
            let record = FileOperation::Write { file: "log.1".into(), at: 0, bytes };
            let request = RequestId { client: ClientId(me), number: 1 };
            let output = sim_protocol_parts::kv::Output::Done;
            let effects = [Effect::Write { record }, Effect::Reply { request, reply: output }];
            assert_eq!(past.observe(&step(me, &node.process, &effects)), Ok(()));
            assert_eq!(kept.observe(&step(me, &node.process, &effects)), Ok(()));
        }
        let mut restart = |me, found: &TestStore| {
            let (node, _) = TestStore::starting(100, found.files.clone());
            let step = Step { incarnation: 1, ..step(me, &node.process, &[]) };
            past.observe(&step).and_then(|()| kept.observe(&step))
        };
        assert_eq!(restart(0, &stores[0]), Ok(()));
        let error = restart(1, &stores[0]).expect_err("the log of another node");
        assert_eq!(
            error,
            "the state that n1 recovered did not match the result of replaying its log up to \
             entry 1"
        );
    }

    #[test]
    fn a_segment_that_the_snapshot_covers_is_removed() {
        let begins = |file: &str| Effect::Write {
            record: FileOperation::Write { file: file.into(), at: 0, bytes: Vec::new() },
        };
        let (mut check, (mut node, _)) =
            (NoObsoleteSegments::default(), TestStore::starting(1, RecoveredFiles::default()));
        assert_eq!(check.observe(&step(0, &node.process, &[begins("log.1")])), Ok(()));
        node.deliver_request(0, "put x 1");
        node.synced(1);
        let error = check.clone().observe(&step(0, &node.process, &[begins("log.2")]));
        assert_eq!(
            error,
            Err("n0 has not removed segment log.1, which its snapshot already covers".into())
        );
        let removes = Effect::Write { record: FileOperation::Remove { file: "log.1".into() } };
        assert_eq!(check.observe(&step(0, &node.process, &[removes, begins("log.2")])), Ok(()));
    }
}
