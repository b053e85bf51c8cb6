//! Log compaction with snapshots (Raft §7, dissertation chapter 5).

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::Raft;
use super::log::{EntryId, Index, Log, Term};
use super::members::MembershipConfig;
use super::wire::{Message, Record, Timer};

/// The state that results from applying a prefix of the log. A node that has the snapshot can discard that prefix.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("snapshot up to {last}")]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
#[cfg_attr(feature = "serialize", serde(bound = "M: crate::SerializableMachine"))]
pub struct Snapshot<M: StateMachine> {
    /// The last entry included in the snapshot.
    last: EntryId,
    /// The digest of the log up to `last`. Only checkers use it.
    digest: u64,
    /// The configuration in force at `last`, with the index at which it took effect.
    members: (Index, Rc<MembershipConfig>),
    machine: M,
    /// The client sessions. Without them, a request that the snapshot already includes would be applied again if the
    /// client retried it (dissertation §6.3).
    sessions: Sessions<M::Output>,
}

impl<M: StateMachine> Snapshot<M> {
    /// Returns the last entry included in the snapshot.
    #[must_use]
    pub const fn last(&self) -> EntryId {
        self.last
    }

    /// Returns the state machine as of the last included entry.
    #[must_use]
    pub const fn machine(&self) -> &M {
        &self.machine
    }

    /// Returns the configuration as of the last included entry, with the index at which it took effect.
    #[must_use]
    pub const fn members(&self) -> &(Index, Rc<MembershipConfig>) {
        &self.members
    }

    pub(super) const fn sessions(&self) -> &Sessions<M::Output> {
        &self.sessions
    }
}

/// Taking and restoring snapshots.
impl<M: StateMachine> Raft<M> {
    /// Schedules a snapshot if enough entries have been applied since the previous snapshot. The snapshot is taken in a
    /// separate step so that it does not delay replies.
    pub(super) fn plan_snapshot(&self, cx: &mut Context<Self>) {
        let due = self.config.snapshot_after.is_some_and(|after| {
            let taken = self.snapshot.as_ref().map_or(Index(0), |snapshot| snapshot.last.index);
            self.applied.0 - taken.0 >= after.get()
        });
        if due || cx.buggify("needless_snapshot") {
            cx.set_timer(Timer::Snapshot, Duration::ZERO);
        }
    }

    /// Takes a snapshot. The log keeps the entries since the *previous* snapshot, so that slightly lagging followers
    /// can still catch up from the log.
    pub(super) fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        let upto = self.covered();
        let (Some(last), Some(digest)) = (self.log.id(upto), self.log.digest_at(upto)) else {
            return;
        };
        let members = self.configurations.in_force(upto).clone();
        let (machine, sessions) = (self.machine.clone(), self.covered_sessions());
        let snapshot = Snapshot { last, digest, members, machine, sessions };
        cx.reached("snapshot_taken");
        if let Some(before) = self.snapshot.replace(Rc::new(snapshot)) {
            self.log.discard(before.last.index);
        }
        self.write_all(cx);
        self.flush(cx);
    }

    /// Overwrites the disk with the current snapshot, term, vote and log.
    pub(super) fn write_all(&mut self, cx: &mut Context<Self>) {
        let mut records = Vec::new();
        if let Some(snapshot) = &self.snapshot {
            let base = self.log.base();
            let digest = self.log.digest_at(base.index).expect("a log has a digest for its base");
            records.push(Record::Snapshot { snapshot: Rc::clone(snapshot), base, digest });
        }
        records.push(self.vote_record());
        let mut previous = self.log.base();
        for entry in self.log.entries_after(previous.index) {
            records.push(Record::Append { previous, entry: entry.clone() });
            previous = EntryId { term: entry.term, index: previous.index.next() };
        }
        cx.checkpoint(records);
        self.note_all_written();
    }

    /// Restores the snapshot, which is the first record on the disk.
    pub(super) fn restore_snapshot(
        &mut self,
        snapshot: Rc<Snapshot<M>>,
        base: EntryId,
        digest: u64,
    ) {
        self.log = Log::behind(base, digest);
        self.adopt(snapshot);
    }

    /// Resets the applied state and the membership to those in `snapshot`.
    fn adopt(&mut self, snapshot: Rc<Snapshot<M>>) {
        let last = snapshot.last.index;
        self.configurations.begin_with(snapshot.members.clone(), last);
        self.apply_latest_configuration();
        self.commit = last;
        self.applied = last;
        self.machine = snapshot.machine.clone();
        self.sessions = snapshot.sessions.clone();
        self.snapshot = Some(snapshot);
    }
}

/// Sending snapshots to followers that are too far behind.
impl<M: StateMachine> Raft<M> {
    /// Builds an `InstallSnapshot` message, for a follower that needs entries that the leader has already discarded.
    pub(super) fn install_snapshot(&self) -> Message<M> {
        let snapshot = self.snapshot.as_ref().expect("a snapshot covers the discarded entries");
        Message::InstallSnapshot { term: self.term, snapshot: Rc::clone(snapshot) }
    }

    /// Installs the leader's snapshot unless it is outdated. If the log contains the snapshot's last entry, the entries
    /// after it are kept (§7).
    pub(super) fn on_install_snapshot(
        &mut self,
        cx: &mut Context<Self>,
        leader: NodeId,
        term: Term,
        snapshot: Rc<Snapshot<M>>,
    ) {
        if !self.follow(cx, leader, term) {
            return;
        }
        let last = snapshot.last;
        if self.is_outdated(last) {
            cx.reached("late_snapshot_ignored");
        } else {
            cx.reached("snapshot_installed");
            if self.log.contains(last) {
                self.log.discard(last.index);
            } else {
                self.note_truncated(Index(0));
                self.log = Log::behind(last, snapshot.digest);
            }
            self.adopt(snapshot);
            self.write_all(cx);
        }
        self.flush_all(cx);
        cx.send(leader, Message::Appended { term, matched: last.index });
    }
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU64;

    use sim_core::Protocol;
    use sim_core::protocol::{Effect, RecoveredEntry, RecoveredRecords};

    use super::super::Batch;
    use super::super::flaw::Flaw;
    use super::super::testing::{client_entry, cx, flawed, id, in_term, leader, node};
    use super::*;
    use sim_protocol_parts::kv::Kv;

    /// Returns a node in term 1 whose log has `requests` entries, of which `applied` are applied.
    fn with(requests: u32, applied: u64) -> Raft<Kv> {
        let mut node = in_term(1, node(&[]));
        node.config.snapshot_after = NonZeroU64::new(2);
        for number in 1..=requests {
            node.log.append(client_entry(1, number));
        }
        node.commit = Index(applied);
        node.apply_committed(&mut cx());
        node
    }

    fn take_snapshot(node: &mut Raft<Kv>) -> Vec<Effect<Raft<Kv>>> {
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Snapshot);
        cx.take_effects()
    }

    fn more(node: &mut Raft<Kv>, number: u32) {
        node.log.append(client_entry(1, number));
        node.commit = node.log.last().index;
        node.apply_committed(&mut cx());
    }

    /// Delivers the snapshot of node `from` to `node`. Returns the resulting effects, except for the first, which only
    /// resets the election timer.
    fn receive_snapshot(node: &mut Raft<Kv>, from: &Raft<Kv>) -> Vec<String> {
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), from.install_snapshot());
        cx.effects()[1..].iter().map(|effect| format!("{effect:?}")).collect()
    }

    #[test]
    fn a_snapshot_is_taken_in_a_step_of_its_own_when_enough_was_applied() {
        let mut node = with(3, 1);
        let plans = |node: &mut Raft<Kv>, commit| {
            let mut cx = cx();
            node.commit = Index(commit);
            node.apply_committed(&mut cx);
            cx.effects().iter().any(|effect| format!("{effect:?}").starts_with("timer Snapshot"))
        };
        assert!(!plans(&mut node, 1));
        assert!(plans(&mut node, 2));
        assert_eq!(
            take_snapshot(&mut node),
            [
                "reached snapshot_taken",
                "checkpoint [Snapshot(up to 1/2, log after 0/0), Vote(term 1, no vote), \
                 Append(1/1 c1#1 put x 1), Append(1/2 c1#2 put x 1), Append(1/3 c1#3 put x 1)]",
                "flush",
            ]
        );
        assert!(!plans(&mut node, 3), "not so soon");
    }

    #[test]
    fn entries_are_discarded_one_snapshot_later() {
        let mut node = with(2, 2);
        take_snapshot(&mut node);
        assert_eq!(node.log.base(), id(0, 0));
        more(&mut node, 3);
        take_snapshot(&mut node);
        assert_eq!((node.log.base(), node.log.last()), (id(1, 2), id(1, 3)));
    }

    #[test]
    fn a_node_restarts_from_its_snapshot() {
        let mut node = with(2, 2);
        take_snapshot(&mut node);
        more(&mut node, 3);
        let effects = take_snapshot(&mut node);
        let Effect::Checkpoint { records } = &effects[1] else { panic!("{effects:?}") };
        let mut again = in_term(0, super::super::testing::node(&[]));
        again.config = node.config.clone();
        again.restore(RecoveredRecords::new(
            records.iter().cloned().map(RecoveredEntry::Record).collect(),
        ));
        assert_eq!(again, node);
        let mut cx = cx();
        again.on_start(&mut cx);
        assert_eq!(cx.effects()[0], "reached restarted_from_snapshot");
    }

    /// Creates a leader in term 1 that has discarded its first two log entries.
    fn compacted() -> Raft<Kv> {
        let mut node = with(2, 2);
        take_snapshot(&mut node);
        more(&mut node, 3);
        take_snapshot(&mut node);
        Raft { role: leader(1, &[1, 1, 1]).role, ..node }
    }

    #[test]
    fn a_follower_that_lacks_discarded_entries_gets_the_snapshot() {
        let mut node = compacted();
        let mut cx = cx();
        let rejects = |conflict| Message::Rejected { term: Term(1), conflict };
        node.on_message(&mut cx, NodeId(1), rejects(id(0, 3)));
        node.on_message(&mut cx, NodeId(1), rejects(id(0, 1)));
        let entries = "-> n1 AppendEntries(term 1, prev 1/2, 1 entry, commit 3)";
        let snapshot = "-> n1 InstallSnapshot(term 1, up to 1/3)";
        let sent = [entries, "reached fast_log_backtracking", "reached snapshot_sent", snapshot];
        assert_eq!(cx.effects(), sent);
        cx.take_effects();
        node.on_timer(&mut cx, Timer::Heartbeat);
        assert!(cx.effects().iter().any(|effect| *effect == snapshot), "until it is answered");
        let matched = Index(3);
        node.on_message(&mut cx, NodeId(1), Message::Appended { term: Term(1), matched });
        cx.take_effects();
        node.on_timer(&mut cx, Timer::Heartbeat);
        let beat = "-> * AppendEntries(term 1, prev 1/3, 0 entries, commit 3)";
        assert_eq!(cx.effects()[0], beat);
    }

    #[test]
    fn a_follower_keeps_later_entries_unless_they_conflict_with_the_snapshot() {
        let from = compacted();
        let mut same = with(4, 1);
        assert_eq!(
            receive_snapshot(&mut same, &from),
            [
                "reached snapshot_installed",
                "checkpoint [Snapshot(up to 1/3, log after 1/3), Vote(term 1, no vote), \
                 Append(1/4 c1#4 put x 1)]",
                "flush",
                "-> n1 Appended(term 1, match 3)",
            ]
        );
        assert_eq!(
            (same.commit, same.applied, same.machine()),
            (Index(3), Index(3), from.machine())
        );
        assert_eq!(same.log.last(), id(1, 4));

        let mut other = in_term(1, node(&[0, 0, 0, 0]));
        receive_snapshot(&mut other, &from);
        assert_eq!((other.log.base(), other.log.last()), (id(1, 3), id(1, 3)));
        assert_eq!(other.log.digest(), from.log.digest());
    }

    #[test]
    fn an_outdated_snapshot_changes_nothing() {
        let from = compacted();
        let mut ahead = with(4, 4);
        let answer = ["reached late_snapshot_ignored", "-> n1 Appended(term 1, match 3)"];
        assert_eq!(receive_snapshot(&mut ahead, &from), answer);
        assert_eq!(ahead.commit, Index(4));
        let mut ahead = flawed(Flaw::LateSnapshotInstalled, with(4, 4));
        receive_snapshot(&mut ahead, &from);
        assert_eq!(ahead.commit, Index(3));
    }

    #[test]
    fn entries_that_the_snapshot_covers_are_not_appended_again() {
        let mut node = with(0, 0);
        receive_snapshot(&mut node, &compacted());
        let entries: Batch<_> = (2..=4).map(|number| client_entry(1, number)).collect();
        let (previous, commit) = (id(1, 1), Index(3));
        let message = Message::AppendEntries { term: Term(1), previous, entries, commit };
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), message);
        let one = ["write Append(1/4 c1#4 put x 1)", "flush", "-> n1 Appended(term 1, match 4)"];
        assert_eq!(cx.effects()[1..], one);
    }

    #[test]
    fn flawed_a_snapshot_covers_less_than_it_claims() {
        let mut node = flawed(Flaw::SnapshotIndexTooHigh, with(3, 2));
        take_snapshot(&mut node);
        assert_eq!(node.snapshot().expect("the node took a snapshot").last(), id(1, 3));
        let mut node = flawed(Flaw::SnapshotWithoutSessions, with(3, 2));
        take_snapshot(&mut node);
        assert_eq!(
            *node.snapshot().expect("the node took a snapshot").sessions(),
            Sessions::default()
        );
    }
}
