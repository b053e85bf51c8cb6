//! Checks the store's correctness. The handling of concurrent values is checked against the nodes' disk records, and
//! the session guarantees are checked against the history of client operations.

use sim_core::check::Subscription;
use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use super::{
    CausalStore, Dot, OperationResult, Record, Request, Siblings, VersionVector, WriteMetadata,
};

/// `no_lost_updates`: a value is overwritten only by a client that has seen it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoLostUpdates {
    keys: BTreeMap<Key, KeyHistory>,
    incarnations: SortedMap<NodeId, u32>,
}

/// The write history of one key.
#[derive(Clone, Default, Hash, Debug)]
struct KeyHistory {
    /// The writes that were legitimately overwritten, meaning that the overwriting client had already seen them.
    overwritten: VersionVector,
    /// The writes whose values have not been overwritten.
    live: SortedSet<Dot>,
    /// The request that produced each write ID. A node that has lost its disk may reuse an ID.
    written: BTreeMap<Dot, RequestId>,
}

impl KeyHistory {
    fn record(&mut self, write: &WriteMetadata, siblings: &Siblings) {
        self.overwritten.merge(&write.over);
        self.live.retain(|dot| !self.overwritten.contains(*dot));
        let is_value = siblings.values.contains_key(&write.dot);
        // If a different request reuses a write ID, treat it as a new write. A client that overwrote the earlier value
        // with that ID has not seen the new value.
        let is_new = self.written.insert(write.dot, write.id) != Some(write.id);
        if is_value && (is_new || !self.overwritten.contains(write.dot)) {
            self.live.insert(write.dot);
        }
    }
}

impl Invariant<CausalStore> for NoLostUpdates {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        if let Some(state) = step.state
            && self.incarnations.insert(step.node, step.incarnation) != Some(step.incarnation)
        {
            // After a restart, record the writes that the node recovered. The checker may not have seen them all,
            // because a write can reach the disk even if a crash interrupts the step that made it.
            for (key, write) in state.written() {
                self.keys.entry(*key).or_default().record(write, &state.copy_of(*key));
            }
        }
        for Record { key, siblings, write } in step.records() {
            let history = self.keys.entry(*key).or_default();
            if let Some(write) = write {
                history.record(write, siblings);
            }
            let is_lost =
                |dot: &&Dot| siblings.seen.contains(**dot) && !siblings.values.contains_key(*dot);
            if let Some(dot) = history.live.iter().find(is_lost) {
                let node = step.node;
                return Err(format!(
                    "{node} discarded write {dot:?} to {key:?}, although no later \
                     write had superseded it"
                ));
            }
        }
        Ok(())
    }
}

/// `no_resurrected_values`: a value that a node has dropped as overwritten never reappears on that
/// node.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoResurrectedValues {
    nodes: SortedMap<NodeId, (u32, BTreeMap<Key, KnownWriteIds>)>,
}

/// The write IDs in a node's entry for one key. A write that is in `seen` but not in `live` has been overwritten.
#[derive(Clone, Default, Hash, Debug)]
struct KnownWriteIds {
    seen: VersionVector,
    live: Vec<Dot>,
}

impl KnownWriteIds {
    fn of(siblings: &Siblings) -> Self {
        Self { seen: siblings.seen.clone(), live: siblings.values.keys().copied().collect() }
    }
}

impl Invariant<CausalStore> for NoResurrectedValues {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, copies) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            // The node has restarted, so reset what the checker knows about it to the values that it recovered from
            // disk.
            let recovered =
                state.copies().iter().map(|(key, copy)| (*key, KnownWriteIds::of(copy)));
            (*incarnation, *copies) = (step.incarnation, recovered.collect());
            return Ok(());
        }
        for record in step.records() {
            let (key, now) = (record.key, &record.siblings);
            let before = copies.entry(key).or_default();
            let is_back = |dot: &&Dot| before.seen.contains(**dot) && !before.live.contains(dot);
            if let Some(dot) = now.values.keys().find(is_back) {
                let (node, value) = (step.node, StoredValue::of(now.values[dot]));
                return Err(format!(
                    "{node} restored {key:?} = {value} (write {dot:?}) after learning \
                     that this value had been overwritten"
                ));
            }
            *before = KnownWriteIds::of(now);
        }
        Ok(())
    }
}

/// `unique_write_ids`: no two writes of a key have the same dot (node and sequence number).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct UniqueWriteIds {
    values: BTreeMap<(Key, Dot), u64>,
}

impl Invariant<CausalStore> for UniqueWriteIds {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        for record in step.records() {
            for (&dot, &value) in record.siblings.values() {
                let key = record.key;
                let first = *self.values.entry((key, dot)).or_insert(value);
                if first != value {
                    let (node, [first, value]) = (step.node, [first, value].map(StoredValue::of));
                    return Err(format!(
                        "{node} stored {key:?} = {value} under the write ID {dot:?}, \
                         which was already used for the value {first}"
                    ));
                }
            }
        }
        Ok(())
    }
}

/// `at_most_once_writes`: a retried write is not executed again.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AtMostOnceWrites {
    written: BTreeSet<RequestId>,
}

impl Invariant<CausalStore> for AtMostOnceWrites {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        for write in step.records().filter_map(|record| record.write.as_ref()) {
            if !self.written.insert(write.id) {
                return Err(format!("{} executed write {} a second time", step.node, write.id));
            }
        }
        Ok(())
    }
}

/// `acknowledged_writes_durable`: after a crash, a node still has every write that it has acknowledged.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WriteDurability {
    nodes: SortedMap<NodeId, (u32, BTreeMap<Key, VersionVector>)>,
}

impl Invariant<CausalStore> for WriteDurability {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, acknowledged) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            *incarnation = step.incarnation;
            for (&key, acknowledged) in &*acknowledged {
                if !state.copy_of(key).seen.covers(acknowledged) {
                    let node = step.node;
                    return Err(format!(
                        "{node} lost acknowledged writes to {key:?} in a crash (it had \
                         acknowledged versions up to {acknowledged:?})"
                    ));
                }
            }
        }
        for record in step.records().filter(|record| record.write.is_some()) {
            if step.replies().next().is_some() {
                acknowledged.insert(record.key, record.siblings.seen.clone());
            }
        }
        Ok(())
    }
}

/// `session_guarantees`: a read reflects every write to the key that the client has previously made or read at any
/// node. This combines *monotonic reads* and *read your writes* (Terry et al. 1994). In particular, no reply contains a
/// value that its client has replaced.
#[derive(Clone, Copy, Default, Debug)]
pub struct SessionGuarantees;

impl HistoryChecker<Request, OperationResult> for SessionGuarantees {
    fn check(
        &mut self,
        history: &History<Request, OperationResult>,
        _: CheckLimits<'_>,
    ) -> PropertyResult {
        for operation in history.operations() {
            let Outcome::Ok(result) = &operation.outcome else { continue };
            let Request { command, seen } = &operation.request;
            if command.is_read() && !result.seen.covers(seen) {
                let (id, knows) = (operation.id, &result.seen);
                return Evidence::wrong_reply(
                    id,
                    format!(
                        "request {id} (`{command:?}`) returned the stale result `{result:?}`: it \
                     reflected the writes [{knows:?}], but the client had already seen [{seen:?}]"
                    ),
                )
                .into();
            }
        }
        replaced_value(history).map_or(PropertyResult::Held, PropertyResult::from)
    }
}

/// Finds a reply with a value that its client had received, and has since replaced. This trusts no version vector.
fn replaced_value(history: &History<Request, OperationResult>) -> Option<Evidence> {
    // A script may write a value twice, which can bring it back.
    let mut writes: BTreeMap<(Key, u64), u32> = BTreeMap::new();
    for operation in history.operations() {
        if let Command::Put { key, value } = operation.request.command {
            *writes.entry((key, value)).or_default() += 1;
        }
    }
    let mut received: BTreeMap<(ClientId, Key), Vec<u64>> = BTreeMap::new();
    let mut replaced: BTreeMap<(ClientId, Key, u64), RequestId> = BTreeMap::new();
    for operation in history.operations() {
        let Outcome::Ok(result) = &operation.outcome else { continue };
        let (id, command) = (operation.id, operation.request.command);
        let (client, key) = (id.client, command.key());
        let received = received.entry((client, key)).or_default();
        if !command.is_read() {
            let unique = received.drain(..).filter(|value| writes.get(&(key, *value)) == Some(&1));
            replaced.extend(unique.map(|value| ((client, key, value), id)));
        }
        for &value in &result.values {
            if let Some(write) = replaced.get(&(client, key, value)) {
                let value = StoredValue::of(value);
                let text = format!(
                    "request {id} (`{command:?}`) returned the value {value}, which the client had \
                     replaced with request {write}"
                );
                return Some(Evidence::wrong_reply(id, text));
            }
            if !received.contains(&value) {
                received.push(value);
            }
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the requests of one client. Each comes with the values of its reply.
    fn holds(requests: &[(Command, &[u64])]) -> bool {
        let (mut history, seen) = (History::default(), VersionVector::default());
        for (number, (command, values)) in (1..).zip(requests) {
            let id = RequestId { client: ClientId(0), number };
            history.invoke(id, Request { command: *command, seen: seen.clone() }, Time::ZERO);
            let result = OperationResult { values: values.to_vec(), seen: seen.clone() };
            history.complete(id.client, Outcome::Ok(result), Time::ZERO);
        }
        matches!(SessionGuarantees.check(&history, CheckLimits::default()), PropertyResult::Held)
    }

    #[test]
    fn a_replaced_value_does_not_return() {
        let key = Key(0);
        let (put, delete) = (Command::Put { key, value: 1 }, Command::Delete { key });
        let get = Command::Get { key };
        assert!(holds(&[(put, &[1]), (delete, &[]), (get, &[])]));
        assert!(!holds(&[(put, &[1]), (delete, &[]), (get, &[1])]));
        assert!(!holds(&[(put, &[1]), (delete, &[1])]));
        assert!(holds(&[(put, &[1]), (delete, &[]), (put, &[1])]));
    }
}
