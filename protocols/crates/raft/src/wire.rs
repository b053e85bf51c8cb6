//! Messages, disk records and timers.

use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;

use super::log::{Batch, Entry, EntryId, Index, Term};
use super::snapshot::Snapshot;

/// A message between nodes. There is no sender field, because the engine passes the true sender to the message handler.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
// With a one-byte discriminant, a clone copies the padding after it in overlapping pieces, which stalls the processor.
#[repr(isize)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
#[cfg_attr(feature = "serialize", serde(bound = "M: crate::SerializableMachine"))]
pub enum Message<M: StateMachine> {
    /// A candidate asks for a vote.
    #[debug(
        "RequestVote(term {term}, last {last}{})",
        if *told { ", leadership transfer" } else { "" }
    )]
    RequestVote {
        /// The candidate's term.
        term: Term,
        /// The last entry in the candidate's log.
        last: EntryId,
        /// Whether the election is part of a leadership transfer (dissertation §3.10).
        told: bool,
    },
    /// The reply to a vote request.
    #[debug("Vote(term {term}, {})", if *granted { "granted" } else { "refused" })]
    Vote {
        /// The voter's term.
        term: Term,
        /// Whether the vote was granted.
        granted: bool,
    },
    /// Replicates log entries. Also serves as the leader's heartbeat.
    #[debug(
        "AppendEntries(term {term}, prev {previous}, {} {}, commit {commit})",
        entries.len(),
        if entries.len() == 1 { "entry" } else { "entries" }
    )]
    AppendEntries {
        /// The leader's term.
        term: Term,
        /// The log entry that immediately precedes `entries`.
        previous: EntryId,
        /// The new entries.
        entries: Batch<M::Command>,
        /// The leader's commit index.
        commit: Index,
    },
    /// A successful reply, confirming that the follower has stored the leader's entries on disk.
    #[debug("Appended(term {term}, match {matched})")]
    Appended {
        /// The follower's term.
        term: Term,
        /// The index up to which the follower's log is known to match the leader's.
        matched: Index,
    },
    /// Rejects an `AppendEntries` request. Either the follower's log does not contain the `previous` entry, or the node
    /// that sent the request is no longer the leader.
    #[debug("Rejected(term {term}, conflict {conflict})")]
    Rejected {
        /// The follower's term.
        term: Term,
        /// Tells the leader where to resume. If the follower has a conflicting entry, this holds that entry's term and
        /// the first index with that term. If the follower's log is too short, this holds term 0 and the index just
        /// past the end of the log.
        conflict: EntryId,
    },
    /// A node asks whether it would get a vote in the next term (dissertation §9.6).
    #[debug("PreVote(term {term}, last {last})")]
    PreVote {
        /// The sender's current term.
        term: Term,
        /// The last entry in the sender's log.
        last: EntryId,
    },
    /// The reply to a pre-vote request.
    #[debug("PreVoted(term {term}, {})", if *granted { "granted" } else { "refused" })]
    PreVoted {
        /// The voter's term.
        term: Term,
        /// Whether the voter would vote for the node in the next term.
        granted: bool,
    },
    /// Sent by a leader to check that the receiver still recognises it as leader (dissertation §6.4).
    #[debug("Confirm(term {term}, round {round})")]
    Confirm {
        /// The leader's term.
        term: Term,
        /// The number of the confirmation round. The follower echoes it in its reply.
        round: u64,
    },
    /// The reply to `Confirm`. If `term` equals the leader's term and `round` is not 0, the follower still recognises
    /// that leader.
    #[debug("Confirmed(term {term}, round {round})")]
    Confirmed {
        /// The follower's term.
        term: Term,
        /// The confirmed round, or 0 if the request was from an earlier term.
        round: u64,
    },
    /// A leader tells its successor to start an election at once (dissertation §3.10).
    #[debug("TimeoutNow(term {term})")]
    TimeoutNow {
        /// The leader's term.
        term: Term,
    },
    /// Sent by a leader when a follower needs entries that the leader has already discarded. The follower replies with
    /// `Appended`.
    #[debug("InstallSnapshot(term {term}, up to {})", snapshot.last())]
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The leader's latest snapshot.
        snapshot: Rc<Snapshot<M>>,
    },
}

/// A record on a node's disk.
#[derive(Clone, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
#[cfg_attr(feature = "serialize", serde(bound = "M: crate::SerializableMachine"))]
pub enum Record<M: StateMachine> {
    /// The current term and vote.
    Vote {
        /// The node's current term.
        term: Term,
        /// The candidate voted for, if any.
        vote: Option<NodeId>,
    },
    /// Removes a suffix of the log.
    Truncate {
        /// The index of the first removed entry.
        from: Index,
    },
    /// A log entry. It identifies its predecessor, so that recovery can detect gaps left by unflushed writes.
    Append {
        /// The preceding entry.
        previous: EntryId,
        /// The appended entry.
        entry: Entry<M::Command>,
    },
    /// A snapshot that replaces the discarded prefix of the log.
    Snapshot {
        /// The node's latest snapshot.
        snapshot: Rc<Snapshot<M>>,
        /// The last entry that was discarded. The remaining log starts immediately after it. The snapshot may also
        /// cover some later entries that are still in the log.
        base: EntryId,
        /// The digest of the log up to `base`.
        digest: u64,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The election timeout has elapsed without contact from a leader or a successful election.
    Election,
    /// The next heartbeat is due.
    Heartbeat,
    /// The leader must check that a majority has replied recently.
    Quorum,
    /// A leadership transfer has timed out.
    Transfer,
    /// A snapshot is due.
    Snapshot,
}

impl<M: StateMachine> Message<M> {
    /// Returns the sender's term. Every message includes it (Raft §5.1).
    #[must_use]
    pub const fn term(&self) -> Term {
        match *self {
            Self::RequestVote { term, .. }
            | Self::Vote { term, .. }
            | Self::AppendEntries { term, .. }
            | Self::Appended { term, .. }
            | Self::Rejected { term, .. }
            | Self::PreVote { term, .. }
            | Self::PreVoted { term, .. }
            | Self::Confirm { term, .. }
            | Self::Confirmed { term, .. }
            | Self::TimeoutNow { term }
            | Self::InstallSnapshot { term, .. } => term,
        }
    }
}

impl<M: StateMachine> fmt::Debug for Record<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Vote { term, vote: Some(candidate) } => {
                write!(f, "Vote(term {term}, for {candidate})")
            }
            Self::Vote { term, vote: None } => write!(f, "Vote(term {term}, no vote)"),
            Self::Truncate { from } => write!(f, "Truncate(from {from})"),
            Self::Append { previous, entry } => {
                let id = EntryId { term: entry.term, index: previous.index.next() };
                write!(f, "Append({id} {:?})", entry.action)
            }
            Self::Snapshot { snapshot, base, .. } => {
                write!(f, "Snapshot(up to {}, log after {base})", snapshot.last())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::EntryPayload;
    use sim_protocol_parts::kv::{Command, Key, Kv};
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_message_is_no_larger_than_a_cache_line() {
        assert!(size_of::<Message<Kv>>() <= 64, "{}", size_of::<Message<Kv>>());
    }

    #[test]
    fn messages_and_records_print_compactly() {
        let id = |term, index| EntryId { term: Term(term), index: Index(index) };
        let request = request(7);
        let action = EntryPayload::Command { id: request, command: Command::Get { key: Key(0) } };
        let entry = Entry::new(Term(2), action);
        let messages: [Message<Kv>; 5] = [
            Message::RequestVote { term: Term(2), last: id(1, 5), told: false },
            Message::Vote { term: Term(2), granted: true },
            Message::AppendEntries {
                term: Term(2),
                previous: id(1, 5),
                entries: [entry.clone()].into_iter().collect(),
                commit: Index(4),
            },
            Message::Appended { term: Term(2), matched: Index(6) },
            Message::Rejected { term: Term(2), conflict: id(1, 3) },
        ];
        assert_eq!(
            messages.map(|message| format!("{message:?}")),
            [
                "RequestVote(term 2, last 1/5)",
                "Vote(term 2, granted)",
                "AppendEntries(term 2, prev 1/5, 1 entry, commit 4)",
                "Appended(term 2, match 6)",
                "Rejected(term 2, conflict 1/3)",
            ]
        );
        let record = Record::<Kv>::Append { previous: id(1, 5), entry };
        assert_eq!(format!("{record:?}"), "Append(2/6 c1#7 get x)");
        let snapshot = crate::testing::snapshot_of(2);
        assert_eq!(format!("{snapshot:?}"), "InstallSnapshot(term 1, up to 1/2)");
    }

    #[test]
    fn every_kind_of_message_has_its_name() {
        let name = |message: Message<Kv>| {
            assert!(format!("{message:?}").starts_with(&format!("{}(", message.name())));
        };
        let (term, last) = (Term(1), EntryId::default());
        name(Message::RequestVote { term, last, told: true });
        name(Message::Vote { term: Term(1), granted: false });
        let (previous, entries, commit) = (EntryId::default(), Batch::EMPTY, Index(0));
        name(Message::AppendEntries { term: Term(1), previous, entries, commit });
        name(Message::Appended { term: Term(1), matched: Index(0) });
        name(Message::Rejected { term: Term(1), conflict: EntryId::default() });
        name(Message::PreVote { term, last });
        name(Message::PreVoted { term, granted: true });
        name(Message::Confirm { term, round: 1 });
        name(Message::Confirmed { term, round: 1 });
        name(Message::TimeoutNow { term });
        name(crate::testing::snapshot_of(2));
    }
}
