//! Commitment: a committed entry is final, every later leader has it, and a reply follows its
//! commitment.

use sim_core::check::Shortcut;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::Seen;
use super::node::Node;
use crate::log::{Index, Log, Term};
use crate::members::Members;

/// The committed log, as a digest for each entry: that of the log up to it at the first node that
/// committed it. `None` if that node had discarded the entry, and no other node had committed it
/// before.
#[derive(Clone, Default, Hash, Debug)]
struct Committed {
    digests: Vec<Option<u64>>,
}

impl Committed {
    fn last(&self) -> Index {
        Index(0).plus(self.digests.len())
    }

    /// Whether a log has the committed entries up to an index. Uncommitted entries are not
    /// compared. A log that has discarded more is compared at its first known digest.
    fn agrees<C>(&self, log: &Log<C>, upto: Index) -> bool {
        let upto = upto.max(log.base().index).min(self.last()).min(log.last().index);
        let known = upto.row().and_then(|row| self.digests[row]);
        known.is_none_or(|digest| log.digest_at(upto).is_none_or(|held| held == digest))
    }

    /// Takes in the committed entries of a node. Returns whether they agree with the known ones.
    #[inline]
    fn extend<C>(&mut self, log: &Log<C>, commit: Index) -> bool {
        let agrees = self.agrees(log, commit);
        if agrees && self.last() < commit {
            self.learn(log, commit);
        }
        agrees
    }

    fn learn<C>(&mut self, log: &Log<C>, commit: Index) {
        let last = commit.min(log.last().index);
        while self.last() < last {
            self.digests.push(log.digest_at(self.last().next()));
        }
    }
}

/// `state_machine_safety`: no two nodes commit different entries at the same index.
///
/// See Raft §5.4.3.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct StateMachineSafety {
    committed: Committed,
    seen: Shortcut<Seen<(Index, u64)>>,
}

impl<N: Node> Invariant<N> for StateMachineSafety {
    fn observe(&mut self, step: &Step<'_, N>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        // The log is compared, too: a committed entry may not be replaced afterwards.
        let now = (state.commit(), state.log().digest());
        if self.seen.is_last(step.seat.index(), now) { Ok(()) } else { self.judge(step, state) }
    }
}

impl StateMachineSafety {
    #[inline(never)]
    fn judge<N: Node>(&mut self, step: &Step<'_, N>, state: &N) -> Result<(), String> {
        let (node, commit) = (step.node, state.commit());
        self.seen.note(step.seat.index(), (commit, state.log().digest()));
        if self.committed.extend(state.log(), commit) {
            Ok(())
        } else {
            Err(format!("{node} and another node committed different logs up to entry {commit}"))
        }
    }
}

/// `leader_completeness`: a leader's log contains every entry that was committed in an earlier
/// term.
///
/// See Raft §5.4.3.
///
/// Only of a *later* term: if votes are delayed for long, a node may become leader of its term after a later term has
/// committed entries.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LeaderCompleteness {
    committed: Committed,
    /// For each term, the highest commit index that a node of that term has had, and the first such
    /// node.
    by_term: BTreeMap<Term, (Index, NodeId)>,
    seen: Seen<(Index, Option<Term>)>,
}

impl<N: Node> Invariant<N> for LeaderCompleteness {
    fn observe(&mut self, step: &Step<'_, N>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let now = (state.commit(), led_by(state));
        if self.seen.is_last(step.seat.index(), now) { Ok(()) } else { self.judge(step, state) }
    }
}

/// The term that a node leads.
fn led_by<N: Node>(state: &N) -> Option<Term> {
    state.is_leader().then(|| state.term())
}

impl LeaderCompleteness {
    #[inline(never)]
    fn judge<N: Node>(&mut self, step: &Step<'_, N>, state: &N) -> Result<(), String> {
        let led = led_by(state);
        let (commit, led_before) = self.seen.note(step.seat.index(), (state.commit(), led));
        if commit != state.commit() && self.committed.extend(state.log(), state.commit()) {
            let upto = state.commit().min(self.committed.last());
            // Nearly always it is the last term, which needs no search.
            let latest = match self.by_term.last_entry() {
                Some(last) if *last.key() == state.term() => last.into_mut(),
                _ => self.by_term.entry(state.term()).or_insert((upto, step.node)),
            };
            if latest.0 < upto {
                *latest = (upto, step.node);
            }
        }
        match led {
            Some(term) if led_before != led => self.has_all_before(step.node, term, state.log()),
            _ => Ok(()),
        }
    }

    fn has_all_before<C>(&self, node: NodeId, term: Term, log: &Log<C>) -> Result<(), String> {
        // Among terms with the same index, the earliest: `max_by_key` returns the last maximum, and
        // the order is reversed.
        let earlier = self.by_term.range(..term).rev().max_by_key(|(_, (upto, _))| *upto);
        let Some((earlier, (upto, first))) = earlier else { return Ok(()) };
        let last = log.last();
        if last.index >= *upto && self.committed.agrees(log, *upto) {
            return Ok(());
        }
        Err(format!(
            "{node} is leader of term {term}, but its log (ending at term/index {last}) lacks \
             entries that {first} committed in term {earlier}, up to index {upto}"
        ))
    }
}

/// `commit_monotone`: commit indexes and terms never decrease.
///
/// The commit index of a process stays within its log and never decreases, and the term of a node never decreases, even
/// after a crash. Only a node that is not a member may start again from term 0, with an empty disk.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct CommitMonotone {
    seen: Seen<Marks>,
    /// The highest commit index of any node, and the members at that index.
    highest: Index,
    members: Option<Members>,
}

/// The marks that a process has reached.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash, Debug)]
struct Marks {
    incarnation: u32,
    term: Term,
    commit: Index,
}

impl<N: Node> Invariant<N> for CommitMonotone {
    fn observe(&mut self, step: &Step<'_, N>) -> Result<(), String> {
        let Some(state) = step.state else { return Ok(()) };
        let (incarnation, term, commit) = (step.incarnation, state.term(), state.commit());
        let now = Marks { incarnation, term, commit };
        if commit > self.highest {
            self.highest = commit;
            if self.members.as_ref() != state.committed_members() {
                self.members = state.committed_members().cloned();
            }
        }
        match self.seen.get_mut(step.seat.index()) {
            Some(before) if before.may_become(now) && commit <= state.log().last().index => {
                *before = now;
                Ok(())
            }
            _ => self.judge(step, state),
        }
    }
}

impl Marks {
    /// Whether a process may have had these marks first, and the new ones later.
    #[inline]
    fn may_become(self, now: Self) -> bool {
        self.incarnation == now.incarnation && self.term <= now.term && self.commit <= now.commit
    }
}

impl CommitMonotone {
    #[inline(never)]
    fn judge<N: Node>(&mut self, step: &Step<'_, N>, state: &N) -> Result<(), String> {
        let (incarnation, term, commit) = (step.incarnation, state.term(), state.commit());
        let before = self.seen.note(step.seat.index(), Marks { incarnation, term, commit });
        let (node, last) = (step.node, state.log().last().index);
        let is_outsider = |it: &Members| !it.has_voter(node) && !it.learners().contains(node);
        let starts_again = before.incarnation != incarnation
            && term == Term::default()
            && self.members.as_ref().is_some_and(is_outsider);
        if commit > last {
            Err(format!("{node} has committed entry {commit}, but its log ends at index {last}"))
        } else if term < before.term && !starts_again {
            Err(format!("{node} went back from term {} to term {term}", before.term))
        } else if before.incarnation == incarnation && commit < before.commit {
            Err(format!("{node} went back from commit index {} to {commit}", before.commit))
        } else {
            Ok(())
        }
    }
}

/// `acknowledged_is_committed`: a client gets a reply only when its command is committed.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct AcknowledgedIsCommitted {
    committed: Committed,
    requests: Requests,
    seen: Seen<(Index, Term)>,
    /// Replies of steps that a crash interrupted. The entry may have been committed in that very
    /// step: then every leader of a later term has it, and commits it before its own entries.
    unproven: Vec<(RequestId, Term, NodeId)>,
}

impl<N: Node> Invariant<N> for AcknowledgedIsCommitted {
    fn observe(&mut self, step: &Step<'_, N>) -> Result<(), String> {
        let seat = step.seat.index();
        let same = |state: &N| self.seen.is_last(seat, (state.commit(), state.term()));
        if step.state.is_none_or(same)
            && !step.effects.iter().any(|effect| applied(effect).is_some())
        {
            Ok(())
        } else {
            self.judge(step)
        }
    }
}

/// The request whose command a reply reports as applied. Reads that bypass the log are judged by
/// `linearizable`.
fn applied<N: Node>(effect: &Effect<N>) -> Option<RequestId> {
    match effect {
        Effect::Reply { request, reply } if N::is_applied(reply) => Some(*request),
        _ => None,
    }
}

impl AcknowledgedIsCommitted {
    #[inline(never)]
    fn judge<N: Node>(&mut self, step: &Step<'_, N>) -> Result<(), String> {
        let seat = step.seat.index();
        if let Some(state) = step.state {
            let (commit, _) = self.seen.note(seat, (state.commit(), state.term()));
            if commit != state.commit() {
                self.learn(state.log(), state.commit())?;
            }
        }
        for request in step.effects.iter().filter_map(applied) {
            if self.requests.contains(request) {
                continue;
            }
            if step.state.is_some() {
                return Err(format!("{} replied to {request}, which is not committed", step.node));
            }
            let (_, term) = *self.seen.row(seat);
            self.unproven.push((request, term, step.node));
        }
        Ok(())
    }

    fn learn<C>(&mut self, log: &Log<C>, commit: Index) -> Result<(), String> {
        let known = self.committed.last();
        // A conflict with other nodes is reported by `state_machine_safety`.
        if !self.committed.extend(log, commit) || self.committed.last() == known {
            return Ok(());
        }
        let new = self.committed.last().0 - known.max(log.base().index).0;
        let new = usize::try_from(new).expect("it fits in memory");
        for entry in log.entries_after(known).take(new) {
            if let Some((request, term, node)) =
                self.unproven.iter().find(|(_, term, _)| *term < entry.term)
            {
                return Err(format!(
                    "{node} replied to {request} in term {term}, but term {} began without it",
                    entry.term
                ));
            }
            if let Some(id) = entry.request() {
                self.requests.insert(id);
                self.unproven.retain(|(request, ..)| *request != id);
            }
        }
        Ok(())
    }
}

/// A set of requests, with one bit each.
#[derive(Clone, Default, Hash, Debug)]
struct Requests {
    clients: Vec<Vec<u64>>,
}

impl Requests {
    fn insert(&mut self, id: RequestId) {
        let (row, word, bit) = Self::place(id);
        *grow_to(grow_to(&mut self.clients, row), word) |= bit;
    }

    fn contains(&self, id: RequestId) -> bool {
        let (row, word, bit) = Self::place(id);
        self.clients.get(row).and_then(|words| words.get(word)).is_some_and(|bits| bits & bit != 0)
    }

    const fn place(id: RequestId) -> (usize, usize, u64) {
        (id.client.index(), id.number as usize / 64, 1 << (id.number % 64))
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{see, see_interrupted};
    use super::*;
    use crate::Raft;
    use crate::testing::{asked, committed, in_term, leader, node};
    use sim_protocol_parts::kv::{Kv, Output};
    use sim_protocol_parts::request::Reply;
    use sim_protocol_parts::testing::request;

    /// A node with these requests in its log, all of one term.
    fn with(term: u64, requests: &[u32]) -> Raft<Kv> {
        let mut node = node(&[]);
        for &number in requests {
            node.log.append(asked(term, number));
        }
        in_term(term, node)
    }

    fn reply(number: u32) -> Effect<Raft<Kv>> {
        Effect::Reply { request: request(number), reply: Reply::Applied(Output::Done) }
    }

    #[test]
    fn two_nodes_commit_equal_logs_or_one_a_prefix() {
        let mut check = StateMachineSafety::default();
        assert_eq!(see(&mut check, 0, 0, &committed(2, node(&[1, 1, 2])), &[]), Ok(()));
        assert_eq!(see(&mut check, 1, 0, &committed(1, node(&[1, 3])), &[]), Ok(()));
        assert_eq!(see(&mut check, 2, 0, &committed(3, node(&[1, 1, 3])), &[]), Ok(()));
        let error = see(&mut check, 0, 0, &committed(3, node(&[1, 1, 2])), &[]).expect_err("two");
        assert_eq!(error, "n0 and another node committed different logs up to entry 3");
    }

    #[test]
    fn a_committed_entry_may_not_be_replaced() {
        let mut check = StateMachineSafety::default();
        assert_eq!(see(&mut check, 0, 0, &committed(2, node(&[1, 1])), &[]), Ok(()));
        assert!(see(&mut check, 0, 0, &committed(2, node(&[1, 3])), &[]).is_err());
    }

    #[test]
    fn a_new_leader_has_the_committed_entries_of_earlier_terms() {
        let mut check = LeaderCompleteness::default();
        assert_eq!(see(&mut check, 0, 0, &committed(2, leader(1, &[1, 1, 1])), &[]), Ok(()));
        assert_eq!(
            see(&mut check, 1, 0, &leader(2, &[1, 1, 2]), &[]),
            Ok(()),
            "the third entry was not committed"
        );
        let error = see(&mut check, 2, 0, &leader(3, &[1]), &[]).expect_err("too short");
        let expected = "n2 is leader of term 3, but its log (ending at term/index 1/1) lacks \
                        entries that n0 committed in term 1, up to index 2";
        assert_eq!(error, expected);
        assert!(see(&mut check, 0, 1, &leader(4, &[1, 2, 2]), &[]).is_err(), "another second one");
    }

    #[test]
    fn a_leader_elected_late_may_lack_entries_of_later_terms() {
        let mut check = LeaderCompleteness::default();
        let later = committed(2, in_term(6, leader(6, &[4, 6])));
        assert_eq!(see(&mut check, 0, 0, &committed(1, leader(4, &[4])), &[]), Ok(()));
        assert_eq!(see(&mut check, 0, 0, &later, &[]), Ok(()));
        assert_eq!(see(&mut check, 1, 0, &leader(5, &[4, 5]), &[]), Ok(()));
        assert!(see(&mut check, 2, 0, &leader(5, &[]), &[]).is_err(), "it lacks that of term 4");
    }

    #[test]
    fn the_commit_index_and_the_term_go_one_way() {
        let mut check = CommitMonotone::default();
        assert_eq!(see(&mut check, 0, 0, &committed(2, node(&[1, 2])), &[]), Ok(()));
        assert_eq!(see(&mut check, 0, 1, &node(&[1, 2]), &[]), Ok(()), "lost in a crash");
        assert_eq!(see(&mut check, 0, 1, &committed(1, node(&[1, 2])), &[]), Ok(()));
        let back = see(&mut check, 0, 1, &node(&[1, 2]), &[]).expect_err("commit");
        assert_eq!(back, "n0 went back from commit index 1 to 0");
        let back = see(&mut check, 0, 2, &node(&[1]), &[]).expect_err("term");
        assert_eq!(back, "n0 went back from term 2 to term 1");
        let beyond = see(&mut check, 1, 0, &committed(2, node(&[1])), &[]).expect_err("beyond");
        assert_eq!(beyond, "n1 has committed entry 2, but its log ends at index 1");
    }

    #[test]
    fn a_reply_follows_the_commitment() {
        let mut check = AcknowledgedIsCommitted::default();
        let one = committed(1, with(1, &[1, 2]));
        assert_eq!(see(&mut check, 0, 0, &with(1, &[1]), &[]), Ok(()));
        assert_eq!(see(&mut check, 0, 0, &one, &[reply(1)]), Ok(()), "in the same step");
        assert_eq!(see(&mut check, 1, 0, &with(1, &[1]), &[reply(1)]), Ok(()), "known elsewhere");
        let error = see(&mut check, 0, 0, &one, &[reply(2)]).expect_err("too early");
        assert_eq!(error, "n0 replied to c1#2, which is not committed");
    }

    #[test]
    fn a_reply_of_an_interrupted_step_is_judged_by_the_next_term() {
        for (kept, verdict) in [(true, true), (false, false)] {
            let mut check = AcknowledgedIsCommitted::default();
            assert_eq!(see(&mut check, 0, 0, &with(1, &[1]), &[]), Ok(()));
            assert_eq!(
                see_interrupted(&mut check, 0, &[reply(1)]),
                Ok(()),
                "perhaps committed just now"
            );
            let mut next = with(1, if kept { &[1] } else { &[] });
            next.log.append(asked(2, 2));
            let next = committed(next.log.last().index.0, in_term(2, next));
            let judged = see(&mut check, 1, 0, &next, &[]);
            assert_eq!(judged.is_ok(), verdict, "{judged:?}");
        }
    }
}
