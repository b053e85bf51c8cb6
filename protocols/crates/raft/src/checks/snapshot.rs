//! Checks each snapshot against the log entries that it replaces.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::LastObservedValues;
use crate::log::{Entry, EntryId, EntryPayload, Index, Log};
use crate::{Raft, Snapshot};

/// `snapshot_matches_log`: a snapshot equals the result of applying the committed entries that it
/// covers.
///
/// The state machine, the client sessions and the membership are all compared (Raft §7). A snapshot also replaces
/// no more than it covers: a follower that installs one keeps any later entries from its current leader, which may
/// have counted them towards a majority.
///
/// To compute the expected state, the checker replays the committed entries itself. For each node, it resumes from the
/// state that it computed for that node's previous snapshot.
#[derive(Clone, Hash, Debug, Described)]
pub struct SnapshotConsistency<M: StateMachine> {
    /// The committed entries. They are collected only from nodes that use snapshots, to avoid slowing down other runs.
    entries: Vec<Entry<M::Command>>,
    seen: LastObservedValues<Option<ReplayedState<M>>>,
    log_ends: LastObservedValues<EntryId>,
}

/// The state obtained by applying the committed entries up to a certain index.
#[derive(Clone, Hash, Debug)]
struct ReplayedState<M: StateMachine> {
    commit: Index,
    upto: Index,
    /// The index of the last configuration entry applied.
    members: Index,
    machine: M,
    sessions: Sessions<M::Output>,
}

impl<M: StateMachine> Default for SnapshotConsistency<M> {
    fn default() -> Self {
        Self {
            entries: Vec::new(),
            seen: LastObservedValues::default(),
            log_ends: LastObservedValues::default(),
        }
    }
}

impl<M: StateMachine> Invariant<Raft<M>> for SnapshotConsistency<M> {
    fn observe(&mut self, step: &Step<'_, Raft<M>>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        if state.config.snapshot_after.is_none() && state.snapshot.is_none() {
            return Ok(());
        }
        self.check(step, state)
    }
}

impl<M: StateMachine> SnapshotConsistency<M> {
    #[inline(never)]
    fn check(&mut self, step: &Step<'_, Raft<M>>, state: &Raft<M>) -> Result<(), String> {
        let applied = self.seen.row(step.machine.index()).get_or_insert_with(ReplayedState::empty);
        if std::mem::replace(&mut applied.commit, state.commit) != state.commit {
            learn(&mut self.entries, &state.log, state.commit);
        }
        let end = state.log.last();
        let before = self.log_ends.note(step.machine.index(), end);
        let installs =
            |effect: &_| matches!(effect, Effect::Reached { point: "snapshot_installed" });
        if end.index < before.index
            && before.term == state.term
            && step.effects.iter().any(installs)
        {
            return Err(format!(
                "{} installed a snapshot and discarded the entry at term/index {before}, which \
                 the snapshot does not cover",
                step.node
            ));
        }
        match state.snapshot() {
            Some(snapshot) if snapshot.last().index != applied.upto => {
                applied.replay_and_compare(snapshot, &self.entries).map_err(|error| {
                    format!("{}'s snapshot up to term/index {} {error}", step.node, snapshot.last())
                })
            }
            _ => Ok(()),
        }
    }
}

/// Appends a node's newly committed entries to `entries`. This does not check whether nodes disagree about an entry,
/// because `state_machine_safety` already does.
fn learn<C: Clone>(entries: &mut Vec<Entry<C>>, log: &Log<C>, commit: Index) {
    let known = Index(0).plus(entries.len());
    if log.base().index <= known {
        let new = usize::try_from(commit.0.saturating_sub(known.0))
            .expect("the number of entries fits in a usize");
        entries.extend(log.entries_after(known).take(new).cloned());
    }
}

impl<M: StateMachine> ReplayedState<M> {
    fn empty() -> Self {
        let (machine, sessions) = (M::default(), Sessions::default());
        let zero = Index(0);
        Self { commit: zero, upto: zero, members: zero, machine, sessions }
    }

    /// Replays the entries that `snapshot` covers, and checks that the resulting state matches the snapshot.
    #[inline(never)]
    fn replay_and_compare(
        &mut self,
        snapshot: &Snapshot<M>,
        entries: &[Entry<M::Command>],
    ) -> Result<(), String> {
        let last = snapshot.last().index;
        if last < self.upto {
            *self = Self { commit: self.commit, ..Self::empty() };
        }
        let rows = self.upto.next().row().zip(last.row());
        let Some(new) = rows.and_then(|(first, last)| entries.get(first..=last)) else {
            return Err(format!("covers more than the {} committed entries", entries.len()));
        };
        for entry in new {
            self.upto = self.upto.next();
            match &entry.action {
                EntryPayload::Noop => {}
                EntryPayload::Members(_) => self.members = self.upto,
                EntryPayload::Command { .. } => {
                    drop(entry.apply(&mut self.machine, &mut self.sessions))
                }
            }
        }
        if *snapshot.machine() != self.machine {
            Err("does not match the state produced by its entries".into())
        } else if *snapshot.sessions() != self.sessions {
            Err("does not match the client sessions produced by its entries".into())
        } else if snapshot.members().0 != self.members {
            Err(format!("does not match the membership set by entry {}", self.members))
        } else {
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU64;
    use std::rc::Rc;

    use sim_core::Protocol;

    use super::super::testing::observe;
    use super::*;
    use crate::Timer;
    use crate::flaw::Flaw;
    use crate::testing::{client_entry, cx, flawed, node};
    use sim_protocol_parts::kv::Kv;

    /// Returns the state of a node before and after it takes a snapshot. The node's log has `requests` entries, and the
    /// first `applied` of them have been applied.
    fn taken(requests: u32, applied: u64, flaw: Option<Flaw>) -> (Raft<Kv>, Raft<Kv>) {
        let mut node = node(&[]);
        node.config.snapshot_after = NonZeroU64::new(2);
        node.flaw = flaw;
        for number in 1..=requests {
            node.log.append(client_entry(1, number));
        }
        node.commit = Index(applied);
        node.apply_committed(&mut cx());
        let before = node.clone();
        node.on_timer(&mut cx(), Timer::Snapshot);
        (before, node)
    }

    fn result(flaw: Option<Flaw>) -> Result<(), String> {
        let (before, after) = taken(3, 2, flaw);
        let mut check = SnapshotConsistency::default();
        observe(&mut check, 0, 0, &before, &[])?;
        observe(&mut check, 0, 0, &after, &[])
    }

    #[test]
    fn a_snapshot_has_the_state_after_the_committed_entries() {
        assert_eq!(result(None), Ok(()));
        let error = result(Some(Flaw::SnapshotIndexTooHigh)).expect_err("more than is committed");
        assert_eq!(
            error,
            "n0's snapshot up to term/index 1/3 covers more than the 2 committed entries"
        );
        let error =
            result(Some(Flaw::SnapshotWithoutSessions)).expect_err("the sessions are missing");
        assert_eq!(
            error,
            "n0's snapshot up to term/index 1/2 does not match the client sessions produced by \
             its entries"
        );
    }

    #[test]
    fn installing_a_snapshot_keeps_later_entries_of_the_current_term() {
        let install = |term, kept| {
            let mut check = SnapshotConsistency::default();
            observe(&mut check, 0, 0, &taken(3, 2, None).0, &[])?;
            let after = Raft { term: crate::Term(term), ..taken(kept, 2, None).1 };
            observe(&mut check, 0, 0, &after, &[Effect::Reached { point: "snapshot_installed" }])
        };
        assert_eq!(install(1, 3), Ok(()));
        assert_eq!(install(2, 2), Ok(()), "a later leader may overrule the entry");
        assert!(install(1, 2).is_err_and(|error| error.contains("entry at term/index 1/3")));
    }

    #[test]
    fn an_installed_snapshot_is_checked_too() {
        let (before, after) = taken(3, 2, None);
        let mut check = SnapshotConsistency::default();
        assert_eq!(observe(&mut check, 0, 0, &before, &[]), Ok(()));
        assert_eq!(observe(&mut check, 1, 0, &after, &[]), Ok(()));
        let mut wrong = after.clone();
        let snapshot = Rc::make_mut(wrong.snapshot.as_mut().expect("the node has a snapshot"));
        *snapshot = taken(3, 1, None).1.snapshot().expect("the node has a snapshot").clone();
        assert_eq!(observe(&mut check, 1, 0, &wrong, &[]), Ok(()), "an older one");
        let other = flawed(Flaw::SnapshotWithoutSessions, before);
        let mut other = Raft { log: after.log.clone(), ..other };
        other.machine = Kv::default();
        other.snapshot = None;
        other.on_timer(&mut cx(), Timer::Snapshot);
        let error = observe(&mut check, 2, 0, &other, &[]).expect_err("an empty machine");
        assert_eq!(
            error,
            "n0's snapshot up to term/index 1/2 does not match the state produced by its entries"
                .replace("n0", "n2")
        );
    }
}
