//! The invariants of siblings, checked on the records that nodes write to disk; and the session
//! guarantees, judged on the history.

use sim_core::history::Outcome;
use sim_protocol_parts::client::MayBeRead;
use sim_protocol_parts::prelude::*;

use super::{CausalStore, Dot, Record, Request, Siblings, Told, VersionVector, Write};

/// `nothing_unseen_is_lost`: a value is overwritten only by a client that has seen it.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NothingUnseenIsLost {
    keys: BTreeMap<Key, KeyHistory>,
    incarnations: BTreeMap<NodeId, u32>,
}

/// The writes of a key.
#[derive(Clone, Default, Hash, Debug)]
struct KeyHistory {
    /// The writes that were overwritten by clients which had seen them.
    overwritten: VersionVector,
    /// The values that were not overwritten.
    standing: BTreeSet<Dot>,
    /// The request of each write. A node that has lost its disk may use a dot twice.
    written: BTreeMap<Dot, RequestId>,
}

impl KeyHistory {
    fn note(&mut self, write: &Write, siblings: &Siblings) {
        self.overwritten.merge(&write.over);
        self.standing.retain(|dot| !self.overwritten.contains(*dot));
        let is_value = siblings.values.contains_key(&write.dot);
        // A client that overwrote the first value of a dot had not seen the second one.
        let is_new = self.written.insert(write.dot, write.id) != Some(write.id);
        if is_value && (is_new || !self.overwritten.contains(write.dot)) {
            self.standing.insert(write.dot);
        }
    }
}

impl Invariant<CausalStore> for NothingUnseenIsLost {
    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        if let Some(state) = step.state
            && self.incarnations.insert(step.node, step.incarnation) != Some(step.incarnation)
        {
            // The disk may have kept a write of a step that a crash interrupted.
            for (key, write) in state.written() {
                self.keys.entry(*key).or_default().note(write, &state.copy_of(*key));
            }
        }
        for Record { key, siblings, write } in step.records() {
            let history = self.keys.entry(*key).or_default();
            if let Some(write) = write {
                history.note(write, siblings);
            }
            let is_lost =
                |dot: &&Dot| siblings.seen.contains(**dot) && !siblings.values.contains_key(*dot);
            if let Some(dot) = history.standing.iter().find(is_lost) {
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

/// `overwritten_stays_away`: a value that a node has dropped as overwritten never reappears on that
/// node.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OverwrittenStaysAway {
    nodes: BTreeMap<NodeId, (u32, BTreeMap<Key, Siblings>)>,
}

impl Invariant<CausalStore> for OverwrittenStaysAway {
    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, copies) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            // The copies that the process found on its disk.
            (*incarnation, *copies) = (step.incarnation, state.copies().clone());
            return Ok(());
        }
        for record in step.records() {
            let (key, now) = (record.key, &record.siblings);
            let before = copies.entry(key).or_default();
            let is_back =
                |dot: &&Dot| before.seen.contains(**dot) && !before.values.contains_key(*dot);
            if let Some(dot) = now.values.keys().find(is_back) {
                let (node, value) = (step.node, now.values[dot]);
                return Err(format!(
                    "{node} restored {key:?} = {value} (write {dot:?}) after learning \
                     that this value had been overwritten"
                ));
            }
            before.clone_from(now);
        }
        Ok(())
    }
}

/// `one_value_per_dot`: no two writes of a key have the same dot (node and sequence number).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OneValuePerDot {
    values: BTreeMap<(Key, Dot), u64>,
}

impl Invariant<CausalStore> for OneValuePerDot {
    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        for record in step.records() {
            for (&dot, &value) in &record.siblings.values {
                let key = record.key;
                let first = *self.values.entry((key, dot)).or_insert(value);
                if first != value {
                    let node = step.node;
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

/// `written_once`: a retried write is not executed again.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct WrittenOnce {
    written: BTreeSet<RequestId>,
}

impl Invariant<CausalStore> for WrittenOnce {
    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        for write in step.records().filter_map(|record| record.write.as_ref()) {
            if !self.written.insert(write.id) {
                return Err(format!("{} executed write {} a second time", step.node, write.id));
            }
        }
        Ok(())
    }
}

/// `answered_is_kept`: after a crash, a node still has every write that it has acknowledged.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AnsweredIsKept {
    nodes: BTreeMap<NodeId, (u32, BTreeMap<Key, VersionVector>)>,
}

impl Invariant<CausalStore> for AnsweredIsKept {
    fn observe(&mut self, step: &Step<'_, CausalStore>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, told) = self.nodes.entry(step.node).or_default();
        if *incarnation != step.incarnation {
            *incarnation = step.incarnation;
            for (&key, told) in &*told {
                if !state.copy_of(key).seen.covers(told) {
                    let node = step.node;
                    return Err(format!(
                        "{node} lost acknowledged writes to {key:?} in a crash (it had \
                         acknowledged versions up to {told:?})"
                    ));
                }
            }
        }
        for record in step.records().filter(|record| record.write.is_some()) {
            if step.replies().next().is_some() {
                told.insert(record.key, record.siblings.seen.clone());
            }
        }
        Ok(())
    }
}

/// `shows_what_was_seen`: a read covers all writes of its key that the client has made or read
/// before, at any node: *monotonic reads* and *read your writes* (Terry et al. 1994).
#[derive(Clone, Copy, Default, Debug)]
pub struct ShowsWhatWasSeen;

impl Judge<Request, Told> for ShowsWhatWasSeen {
    fn judge(&mut self, history: &History<Request, Told>) -> Judgement {
        for operation in history.operations() {
            let Outcome::Ok(told) = &operation.outcome else { continue };
            let Request { command, seen } = &operation.asked;
            if command.is_read() && !told.seen.covers(seen) {
                let (id, knows) = (operation.id, &told.seen);
                return Judgement::Violated(format!(
                    "request {id} (`{command:?}`) returned the stale result `{told:?}`: it \
                     reflected the writes [{knows:?}], but the client had already seen [{seen:?}]"
                ));
            }
        }
        Judgement::Holds
    }
}
