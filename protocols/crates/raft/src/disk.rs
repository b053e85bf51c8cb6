//! Persistence and recovery. State is "updated on stable storage before responding to RPCs" (Raft, Figure 2), although
//! a leader may write and replicate entries in parallel (dissertation §10.2.1).

use sim_core::protocol::{RecoveredEntry, SyncOutcome, Tag};
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::log::{Entry, Index};
use super::wire::Record;
use super::{Raft, Role};

/// Whether a leader waits for its disk before it sends entries: `config: { disk: parallel }`.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiskWriteMode {
    /// The leader sends entries only after syncing them to its own disk.
    #[default]
    Wait,
    /// The leader sends entries while writing them, and counts itself towards the majority once they are synced
    /// (dissertation §10.2.1). Entries that arrive during a sync are batched into the next one.
    Parallel,
}

/// The entries at the end of a leader's log that are not durable yet.
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub(super) struct UnsyncedEntries {
    /// The first unsynced entry, if any.
    pub(super) first: Option<Index>,
    /// The tag of the sync in progress and the index of the last entry that it covers, or `None` if no sync is in
    /// progress.
    syncing: Option<(Tag, Index)>,
    /// The number of syncs started so far, which is used to give each sync a unique tag.
    syncs: u64,
}

impl<M: StateMachine> Raft<M> {
    /// Appends an entry to the in-memory log and writes it to disk, without flushing.
    #[inline(always)]
    pub(super) fn append(&mut self, cx: &mut Context<Self>, entry: Entry<M::Command>) {
        self.write_vote(cx);
        let previous = self.log.last();
        cx.write(Record::Append { previous, entry: entry.clone() });
        self.unflushed = true;
        self.note_appended(previous.index.next(), &entry.action);
        self.log.append(entry);
    }

    /// Removes the entries from index `from` onwards from the in-memory log, and records the truncation on disk without
    /// flushing.
    pub(super) fn truncate(&mut self, cx: &mut Context<Self>, from: Index) {
        self.write_vote(cx);
        cx.write(Record::Truncate { from });
        self.unflushed = true;
        self.log.truncate(from);
        if self.note_truncated(from) {
            cx.reached("reconfiguration_reverted");
        }
    }

    /// Writes the term and vote if they have changed. They are written before any entry of that term, so that recovery
    /// never finds an entry from an unknown term.
    #[inline(always)]
    fn write_vote(&mut self, cx: &mut Context<Self>) {
        if std::mem::take(&mut self.vote_unwritten) {
            cx.write(self.vote_record());
            self.unflushed = true;
        }
    }

    /// Records that the node's whole state, including its term and vote, has been written to disk but not yet flushed.
    pub(super) fn note_all_written(&mut self) {
        self.vote_unwritten = false;
        self.unflushed = true;
    }

    /// Waits until this step's changes are durable. Call this before sending a message, because the receiver relies on
    /// those changes surviving a crash of this node.
    #[inline]
    pub(super) fn flush(&mut self, cx: &mut Context<Self>) {
        if self.vote_unwritten || self.unflushed {
            self.flush_now(cx);
        }
    }

    fn flush_now(&mut self, cx: &mut Context<Self>) {
        self.write_vote(cx);
        self.unflushed = false;
        cx.flush();
        // The flush makes all earlier writes durable, including any log entries that were still being synced
        // asynchronously.
        self.tail.first = None;
        self.tail.syncing = None;
    }

    /// Waits until the whole log is durable, including entries that this node wrote asynchronously as leader. An
    /// acknowledged entry must never be lost.
    pub(super) fn flush_all(&mut self, cx: &mut Context<Self>) {
        self.unflushed |= self.tail.first.is_some();
        self.flush(cx);
    }

    /// Persists the entry that the leader has just appended. Depending on `config.disk`, this either waits for a flush
    /// or syncs the entry asynchronously.
    pub(super) fn save(&mut self, cx: &mut Context<Self>) {
        if self.config.disk == DiskWriteMode::Wait {
            return self.flush(cx);
        }
        // No blocking flush is needed. The term and vote have been durable since the election, and the entries are
        // synced asynchronously below.
        self.unflushed = false;
        let last = self.log.last().index;
        self.tail.first.get_or_insert(last);
        if self.tail.syncing.is_none() {
            self.sync(cx);
        }
    }

    /// Starts a single sync for the entries after `upto`, which were appended while the previous sync was in progress.
    fn sync_rest(&mut self, cx: &mut Context<Self>, upto: Index) {
        let last = self.log.last().index;
        if upto < last {
            if upto.next() < last {
                cx.reached("entries_synced_together");
            }
            self.tail.first = Some(upto.next());
            self.sync(cx);
        }
    }

    fn sync(&mut self, cx: &mut Context<Self>) {
        self.tail.syncs += 1;
        let tag = Tag(self.tail.syncs);
        self.tail.syncing = Some((tag, self.log.last().index));
        cx.sync(tag);
    }

    /// Handles the completion or failure of a sync.
    pub(super) fn on_synced(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        match (done, self.tail.syncing) {
            (SyncOutcome::Failed(_), _) => self.write_state_again(cx),
            (SyncOutcome::Synced(tag), Some((awaited, upto))) if tag == awaited => {
                self.tail.syncing = None;
                self.tail.first = None;
                self.sync_rest(cx, upto);
            }
            // Ignore this sync, because a later flush has already made its entries durable.
            (SyncOutcome::Synced(_), _) => {}
        }
        if let Role::Leader(_) = self.role {
            self.advance_commit(cx);
        }
    }

    /// Rewrites the node's whole state to disk after a failed sync. Simply retrying the sync would not help, because
    /// the buffered data has already been lost (Rebello et al. 2020, *Can Applications Recover from fsync Failures?*).
    /// If the rewrite also fails, the engine crashes the node.
    fn write_state_again(&mut self, cx: &mut Context<Self>) {
        cx.reached("disk_lost_entries");
        self.write_all(cx);
        self.flush(cx);
    }

    /// Restores the state from the records on the disk.
    pub(super) fn restore_records(&mut self, found: RecoveredRecords<Record<M>>) {
        for found in found {
            match found {
                RecoveredEntry::Record(record) => self.restore_record(record),
                // A torn write can be ignored: it was never flushed, so no other node relies on it.
                RecoveredEntry::Torn => {}
                RecoveredEntry::Corrupt => self.disk_is_corrupt = true,
            }
        }
    }

    /// Restores the state from one record.
    fn restore_record(&mut self, record: Record<M>) {
        match record {
            Record::Snapshot { snapshot, base, digest } => {
                self.restore_snapshot(snapshot, base, digest);
            }
            Record::Vote { term, vote } => (self.term, self.vote) = (term, vote),
            Record::Truncate { from } => self.truncate_in_memory(from),
            Record::Append { previous, entry } => {
                // Skip this entry if an earlier record that it depends on was lost in the crash. This is safe because
                // neither record can have been flushed, so no other node relies on them.
                if self.log.contains(previous) && entry.term <= self.term {
                    self.truncate_in_memory(previous.index.next());
                    self.note_appended(previous.index.next(), &entry.action);
                    self.log.append(entry);
                }
            }
        }
    }

    fn truncate_in_memory(&mut self, from: Index) {
        self.log.truncate(from);
        self.note_truncated(from);
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{NodeId, Protocol};

    use super::super::flaw::Flaw;
    use super::super::testing::{REQUEST, client_entry, cx, flawed, id, in_term, leader, node};
    use super::super::{Message, Term};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::{formatted_effects, request};

    fn parallel() -> Raft<Kv> {
        let mut node = leader(1, &[]);
        node.config.disk = DiskWriteMode::Parallel;
        node
    }

    /// Delivers a client request and returns the leader's effects.
    fn send_request(node: &mut Raft<Kv>, number: u32) -> Vec<String> {
        let mut cx = cx();
        node.on_request(&mut cx, request(number), REQUEST);
        formatted_effects(&cx)
    }

    fn reports(node: &mut Raft<Kv>, done: SyncOutcome) -> Vec<String> {
        let mut cx = cx();
        node.on_disk(&mut cx, done);
        formatted_effects(&cx)
    }

    fn appended(node: &mut Raft<Kv>, from: u32, matched: u64) {
        let message = Message::Appended { term: Term(1), matched: Index(matched) };
        node.on_message(&mut cx(), NodeId(from), message);
    }

    #[test]
    fn a_leader_sends_while_its_disk_works() {
        let mut node = parallel();
        assert_eq!(
            send_request(&mut node, 1),
            [
                "write Append(1/1 c1#1 put x 1)",
                "sync 1",
                "-> * AppendEntries(term 1, prev 0/0, 1 entry, commit 0)",
            ]
        );
    }

    #[test]
    fn a_leader_counts_itself_when_its_disk_has_synced() {
        let mut node = parallel();
        send_request(&mut node, 1);
        appended(&mut node, 1, 1);
        assert_eq!(node.commit, Index(0), "one of three");
        let effects = reports(&mut node, SyncOutcome::Synced(Tag(1)));
        assert_eq!(effects, ["reached entry_committed", "=> c1#1 done"]);

        let mut node = parallel();
        send_request(&mut node, 1);
        appended(&mut node, 1, 1);
        appended(&mut node, 2, 1);
        assert_eq!(node.commit, Index(1), "the two followers are a majority");

        let mut node = flawed(Flaw::LeaderCountsUnsynced, parallel());
        send_request(&mut node, 1);
        appended(&mut node, 1, 1);
        assert_eq!(node.commit, Index(1));
    }

    #[test]
    fn entries_that_arrive_during_a_sync_are_synced_together() {
        let mut node = parallel();
        for number in 1..=3 {
            node.log.append(client_entry(1, 0));
            node.save(&mut cx());
            assert_eq!((node.tail.syncs, node.durable()), (1, Index(0)), "entry {number}");
        }
        let effects = reports(&mut node, SyncOutcome::Synced(Tag(1)));
        assert_eq!(effects, ["reached entries_synced_together", "sync 2"]);
        assert_eq!(node.durable(), Index(1));
        assert!(reports(&mut node, SyncOutcome::Synced(Tag(2))).is_empty());
        assert_eq!(node.durable(), Index(3));
    }

    #[test]
    fn a_deposed_leader_acknowledges_only_durable_entries() {
        let mut node = parallel();
        send_request(&mut node, 1);
        let entries = [client_entry(1, 1)].into_iter().collect();
        let (previous, commit) = (id(0, 0), Index(0));
        let message = Message::AppendEntries { term: Term(2), previous, entries, commit };
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), message);
        let last = cx.effects().len() - 3;
        assert_eq!(
            cx.effects()[last..],
            ["write Vote(term 2, no vote)", "flush", "-> n1 Appended(term 2, match 1)"]
        );
        // This node already knows term 2, so it has nothing new to write. It must still flush its unsynced entry before
        // acknowledging it.
        let mut node = in_term(2, Raft { role: Role::Follower, ..parallel() });
        node.log.append(client_entry(1, 1));
        node.save(&mut cx);
        cx.take_effects();
        let (entries, commit) = ([client_entry(1, 1)].into_iter().collect(), Index(0));
        let message = Message::AppendEntries { term: Term(2), previous, entries, commit };
        node.on_message(&mut cx, NodeId(1), message);
        assert_eq!(cx.effects()[1..], ["flush", "-> n1 Appended(term 2, match 1)"]);
        assert!(reports(&mut node, SyncOutcome::Synced(Tag(1))).is_empty(), "an old report");
    }

    #[test]
    fn after_a_failed_sync_the_state_is_written_again() {
        let mut node = parallel();
        node.vote = Some(NodeId(0));
        send_request(&mut node, 1);
        assert_eq!(
            reports(&mut node, SyncOutcome::Failed(Tag(1))),
            [
                "reached disk_lost_entries",
                "checkpoint [Vote(term 1, for n0), Append(1/1 c1#1 put x 1)]",
                "flush",
            ]
        );
        assert_eq!(node.durable(), Index(1), "the flush covers the entry");
    }

    #[test]
    fn flawed_entries_are_acknowledged_before_they_are_durable() {
        let mut node = flawed(Flaw::FollowerAcksBeforeSync, in_term(1, node(&[])));
        let (previous, commit) = (id(0, 0), Index(0));
        let entries = [client_entry(1, 1)].into_iter().collect();
        let message = Message::AppendEntries { term: Term(1), previous, entries, commit };
        let mut cx = cx();
        node.on_message(&mut cx, NodeId(1), message);
        let answered = ["-> n1 Appended(term 1, match 1)", "flush"];
        assert_eq!(cx.effects()[2..], answered);
    }

    #[test]
    fn a_node_with_a_corrupt_disk_does_not_start() {
        let vote = RecoveredEntry::Record(Record::Vote { term: Term(3), vote: Some(NodeId(1)) });
        let started = |found: Vec<RecoveredEntry<Record<Kv>>>, flaw| {
            let (mut node, mut cx) = (node(&[]), cx());
            node.flaw = flaw;
            node.restore(RecoveredRecords::new(found));
            node.on_start(&mut cx);
            formatted_effects(&cx)
        };
        let corrupt = vec![vote.clone(), RecoveredEntry::Corrupt];
        assert_eq!(started(corrupt.clone(), None), ["reached corrupt_disk", "halt"]);
        let goes_on = ["reached restarted_with_vote", "timer Election in 150ms..300ms"];
        assert_eq!(
            started(vec![vote, RecoveredEntry::Torn], None),
            goes_on,
            "a torn write was never acknowledged"
        );
        let flawed = started(corrupt, Some(Flaw::IgnoresCorruption));
        assert_eq!(flawed[1..], goes_on);
    }

    #[test]
    fn a_state_that_was_written_again_is_restored() {
        let mut node = parallel();
        send_request(&mut node, 1);
        let mut cx = cx();
        node.write_all(&mut cx);
        let effects = cx.take_effects();
        let [Effect::Checkpoint { records }] = &effects[..] else { panic!("{effects:?}") };
        let found = records.iter().cloned().map(RecoveredEntry::Record).collect();
        let mut again = super::super::testing::node(&[]);
        again.restore(RecoveredRecords::new(found));
        assert_eq!((again.term, again.vote, again.log), (node.term, node.vote, node.log));
    }
}
