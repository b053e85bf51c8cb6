//! The leader's record of each follower's replication progress.
//!
//! With pipelining (dissertation §10.2.2), each follower is in one of three states, as in etcd's `tracker.Progress`. In
//! the *probing* state, the leader sends one message at a time until it finds the point up to which their logs agree.
//! In the *streaming* state, it sends entries without waiting for replies, for as long as the follower accepts them. In
//! the *installing* state, it waits for the follower to install a snapshot.

use std::num::NonZeroUsize;

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replica::RequestsAwaitingReply;

use super::log::Index;
use super::members::MembershipConfig;

/// The volatile state of a leader.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct LeaderState {
    /// The progress of each member, this node included, indexed by node.
    pub(super) nodes: Vec<FollowerProgress>,
    /// The client requests that this leader has received but not yet answered.
    pub(super) awaited: RequestsAwaitingReply,
}

/// The replication state of one follower.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct FollowerProgress {
    /// The next entry to send.
    pub(super) next: Index,
    /// The last entry known to be on the follower's disk.
    pub(super) matched: Index,
    mode: ReplicationMode,
    /// The last index of each unacknowledged batch, oldest first. Used only while streaming.
    in_flight: VecDeque<Index>,
}

/// How the leader sends entries to a follower.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum ReplicationMode {
    /// Send one message at a time, until the follower accepts a message.
    Probing {
        /// Whether a probe is in flight.
        probe_in_flight: bool,
    },
    /// Send each entry once, with several messages in flight.
    Streaming,
    /// Send no entries until the follower has installed the snapshot.
    Installing,
}

impl LeaderState {
    /// Creates the state of a newly elected leader. The leader optimistically assumes that every follower already has
    /// its log up to `last`, and starts sending from there. All match indexes start at zero, because no follower has
    /// confirmed any entries yet.
    pub(super) fn new(members: &MembershipConfig, last: Index) -> Self {
        Self {
            nodes: vec![FollowerProgress::new(last); members.rows()],
            awaited: RequestsAwaitingReply::default(),
        }
    }

    /// Starts tracking any new members.
    pub(super) fn admit(&mut self, members: &MembershipConfig, last: Index) {
        if self.nodes.len() < members.rows() {
            self.nodes.resize(members.rows(), FollowerProgress::new(last));
        }
    }

    /// Resets the progress of a node that rejoins after being removed, because it may have come back with an empty
    /// disk.
    pub(super) fn readmit(&mut self, node: NodeId, last: Index) {
        if self.matched(node) > Index(0) {
            self.nodes[node.index()] = FollowerProgress::new(last);
        }
    }

    /// Returns the index of the last entry that `member` is known to have stored.
    pub(super) fn matched(&self, member: NodeId) -> Index {
        self.nodes.get(member.index()).map_or(Index(0), |progress| progress.matched)
    }
}

impl FollowerProgress {
    const fn new(last: Index) -> Self {
        Self {
            next: last.next(),
            matched: Index(0),
            mode: ReplicationMode::Probing { probe_in_flight: false },
            in_flight: VecDeque::new(),
        }
    }

    /// Whether more messages may be sent before the next acknowledgement.
    pub(super) fn is_open(&self, pipeline: Option<NonZeroUsize>) -> bool {
        match (self.mode, pipeline) {
            (ReplicationMode::Installing, _) => false,
            (_, None) => true,
            (ReplicationMode::Probing { probe_in_flight }, _) => !probe_in_flight,
            (ReplicationMode::Streaming, Some(window)) => self.in_flight.len() < window.get(),
        }
    }

    /// Returns whether the leader sends new batches to this follower without waiting for earlier batches to be
    /// acknowledged.
    pub(super) const fn is_streaming(&self) -> bool {
        matches!(self.mode, ReplicationMode::Streaming)
    }

    /// Records that the entries `next..=upto` were sent. The range is empty for a heartbeat.
    pub(super) fn sent(&mut self, upto: Index) {
        match &mut self.mode {
            ReplicationMode::Probing { probe_in_flight } => *probe_in_flight = true,
            ReplicationMode::Streaming if upto >= self.next => {
                self.in_flight.push_back(upto);
                self.next = upto.next();
            }
            ReplicationMode::Streaming | ReplicationMode::Installing => {}
        }
    }

    /// Records that a snapshot was sent.
    pub(super) fn sent_snapshot(&mut self) {
        self.mode = ReplicationMode::Installing;
        self.in_flight.clear();
    }

    /// Records an acknowledgement of all entries up to `matched`. The leader's log starts after `base` and ends at
    /// `last`.
    pub(super) fn answered(&mut self, matched: Index, base: Index, last: Index, pipelined: bool) {
        self.matched = matched;
        // `next` must not point beyond the end of the leader's log.
        self.next = self.next.max(matched.next()).min(last.next());
        while self.in_flight.front().is_some_and(|&upto| upto <= matched) {
            self.in_flight.pop_front();
        }
        match self.mode {
            // Keep waiting: this acknowledgement is for older entries, not for the snapshot.
            ReplicationMode::Installing if matched < base => {}
            ReplicationMode::Probing { .. } if matched.next() < self.next => {}
            ReplicationMode::Installing | ReplicationMode::Probing { .. } if pipelined => {
                self.mode = ReplicationMode::Streaming
            }
            ReplicationMode::Installing => {
                self.mode = ReplicationMode::Probing { probe_in_flight: false }
            }
            ReplicationMode::Probing { .. } | ReplicationMode::Streaming => {}
        }
    }

    /// Moves `next` back after the follower has rejected a message. The leader then returns to probing, to find the
    /// last entry on which their logs agree.
    pub(super) fn rewind_to(&mut self, next: Index) {
        self.next = next;
        self.mode = ReplicationMode::Probing { probe_in_flight: false };
        self.in_flight.clear();
    }
}

#[cfg(test)]
mod tests {
    use sim_core::{Context, Protocol};

    use super::super::testing::{REQUEST, cx, id, leader};
    use super::super::{Message, Raft, Term, Timer};
    use super::*;
    use sim_protocol_parts::kv::Kv;
    use sim_protocol_parts::testing::request;

    /// Returns a leader with a pipeline depth of two and a batch size of two.
    fn pipelined(terms: &[u64]) -> Raft<Kv> {
        let mut node = leader(1, terms);
        node.config.pipeline = NonZeroUsize::new(2);
        node.config.max_batch = NonZeroUsize::new(2).expect("2 is not zero");
        node
    }

    /// Returns the messages sent to the first follower, in abbreviated form.
    fn sent(cx: &mut Context<Raft<Kv>>) -> Vec<String> {
        let effects = cx.take_effects().into_iter().map(|effect| format!("{effect:?}"));
        let sent =
            effects.filter(|effect| effect.starts_with("-> n1 ") || effect.starts_with("-> *"));
        sent.map(|effect| effect[5..].trim_start().replace("AppendEntries(term 1, ", "(")).collect()
    }

    fn answers(node: &mut Raft<Kv>, matched: u64) -> Vec<String> {
        let mut cx = cx();
        let matched = Index(matched);
        node.on_message(&mut cx, NodeId(1), Message::Appended { term: Term(1), matched });
        sent(&mut cx)
    }

    fn send_request(node: &mut Raft<Kv>, numbers: std::ops::RangeInclusive<u32>) -> Vec<String> {
        let mut cx = cx();
        numbers.for_each(|number| node.on_request(&mut cx, request(number), REQUEST));
        sent(&mut cx)
    }

    fn fire_heartbeat(node: &mut Raft<Kv>) -> Vec<String> {
        let mut cx = cx();
        node.on_timer(&mut cx, Timer::Heartbeat);
        sent(&mut cx)
    }

    #[test]
    fn a_follower_is_sent_one_message_until_it_answers() {
        let mut node = pipelined(&[1]);
        assert_eq!(send_request(&mut node, 1..=2), ["(prev 1/1, 1 entry, commit 0)"]);
        assert_eq!(
            fire_heartbeat(&mut node),
            ["(prev 1/1, 2 entries, commit 0)"],
            "resent, with the new entry"
        );
    }

    #[test]
    fn then_several_messages_are_in_flight_and_new_entries_are_batched() {
        let mut node = pipelined(&[1]);
        send_request(&mut node, 1..=1);
        assert_eq!(answers(&mut node, 2), Vec::<String>::new());
        let two = ["(prev 1/2, 1 entry, commit 2)", "(prev 1/3, 1 entry, commit 2)"];
        assert_eq!(send_request(&mut node, 2..=5), two, "the third waits");
        assert_eq!(
            fire_heartbeat(&mut node),
            ["(prev 1/4, 0 entries, commit 2)"],
            "after all entries in flight"
        );
        assert_eq!(answers(&mut node, 3), ["(prev 1/4, 2 entries, commit 3)"]);
        assert_eq!(answers(&mut node, 3), Vec::<String>::new(), "the window is full");
    }

    #[test]
    fn a_follower_that_lacks_entries_is_probed_again() {
        let mut node = pipelined(&[1]);
        send_request(&mut node, 1..=1);
        answers(&mut node, 2);
        send_request(&mut node, 2..=5);
        let mut cx = cx();
        let rejected = Message::Rejected { term: Term(1), conflict: id(0, 3) };
        node.on_message(&mut cx, NodeId(1), rejected.clone());
        assert!(cx.effects().iter().any(|effect| *effect == "reached pipeline_gap"));
        assert_eq!(sent(&mut cx), ["(prev 1/2, 2 entries, commit 2)"]);
        node.on_message(&mut cx, NodeId(1), rejected);
        assert_eq!(sent(&mut cx), Vec::<String>::new(), "the rejection of the next message");
        assert_eq!(send_request(&mut node, 6..=6), Vec::<String>::new());
        assert_eq!(
            answers(&mut node, 4),
            ["(prev 1/4, 2 entries, commit 4)", "(prev 1/6, 1 entry, commit 4)"]
        );
    }

    #[test]
    fn a_heartbeat_reveals_a_lost_message() {
        let mut node = pipelined(&[1]);
        send_request(&mut node, 1..=1);
        answers(&mut node, 2);
        send_request(&mut node, 2..=2);
        assert_eq!(fire_heartbeat(&mut node), ["(prev 1/3, 0 entries, commit 2)"]);
        let mut follower = Raft { role: super::super::Role::Follower, ..leader(1, &[]) };
        follower.log = node.log.clone();
        follower.log.truncate(Index(3));
        let entries = std::iter::empty::<super::super::Entry<_>>().collect();
        let (term, previous, commit) = (Term(1), id(1, 3), Index(2));
        let mut cx = cx();
        let beat = Message::AppendEntries { term, previous, entries, commit };
        follower.on_message(&mut cx, NodeId(1), beat);
        assert_eq!(cx.effects()[1], "-> n1 Rejected(term 1, conflict 0/3)");
    }
}
