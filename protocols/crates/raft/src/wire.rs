//! Messages, and records on disk.

use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;

use super::log::{Batch, Entry, EntryId, Index, Term};
use super::snapshot::Snapshot;

/// A message between nodes. It does not name its sender: the network reports the true one (rule 9).
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug, Named)]
pub enum Message<M: Machine> {
    /// A candidate asks for a vote.
    #[debug(
        "RequestVote(term {term}, last {last}{})",
        if *told { ", leadership transfer" } else { "" }
    )]
    RequestVote {
        /// The candidate's term.
        term: Term,
        /// The last entry of its log.
        last: EntryId,
        /// Whether its leader told it to start the election (dissertation §3.10).
        told: bool,
    },
    /// The reply to a vote request.
    #[debug("Vote(term {term}, {})", if *granted { "granted" } else { "refused" })]
    Vote {
        /// The voter's term.
        term: Term,
        /// Whether the voter votes for the candidate in that term.
        granted: bool,
    },
    /// A leader sends entries; without entries it is a heartbeat.
    #[debug(
        "AppendEntries(term {term}, prev {previous}, {} {}, commit {commit})",
        entries.len(),
        if entries.len() == 1 { "entry" } else { "entries" }
    )]
    AppendEntries {
        /// The leader's term.
        term: Term,
        /// The entry before the new ones.
        previous: EntryId,
        /// The new entries.
        entries: Batch<M::Command>,
        /// The leader's commit index.
        commit: Index,
    },
    /// The follower has the entries on its disk.
    #[debug("Appended(term {term}, match {matched})")]
    Appended {
        /// The follower's term.
        term: Term,
        /// The last entry up to which its log is known to equal the leader's.
        matched: Index,
    },
    /// The follower lacks the entry before the new ones, or the sender is no longer the leader.
    #[debug("Rejected(term {term}, conflict {conflict})")]
    Rejected {
        /// The follower's term.
        term: Term,
        /// The term of the follower's entry at that index, with the first index of that term. If
        /// the log is too short: term 0, with the index after its last entry.
        conflict: EntryId,
    },
    /// A node asks whether it would get a vote in the next term (dissertation §9.6).
    #[debug("PreVote(term {term}, last {last})")]
    PreVote {
        /// Its present term.
        term: Term,
        /// The last entry of its log.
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
    /// A leader asks for a confirmation that it still leads (dissertation §6.4).
    #[debug("Confirm(term {term}, round {round})")]
    Confirm {
        /// The leader's term.
        term: Term,
        /// The number of the round.
        round: u64,
    },
    /// The reply to that: the receiver still leads if the term is its own.
    #[debug("Confirmed(term {term}, round {round})")]
    Confirmed {
        /// The follower's term.
        term: Term,
        /// The confirmed round; 0 for a leader of an earlier term.
        round: u64,
    },
    /// A leader tells its successor to start an election at once (dissertation §3.10).
    #[debug("TimeoutNow(term {term})")]
    TimeoutNow {
        /// The leader's term.
        term: Term,
    },
    /// A leader sends a snapshot in place of entries that it has discarded. The reply is
    /// `Appended`.
    #[debug("InstallSnapshot(term {term}, up to {})", snapshot.last())]
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The snapshot.
        snapshot: Rc<Snapshot<M>>,
    },
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Record<M: Machine> {
    /// The present term, and this node's vote in it.
    Vote {
        /// The term.
        term: Term,
        /// The candidate, if it has voted.
        vote: Option<NodeId>,
    },
    /// All entries from this index on are removed.
    Truncate {
        /// The index.
        from: Index,
    },
    /// An entry of the log. It names the entry before it, so that the remains of an unflushed write
    /// are not taken for a valid log.
    Append {
        /// The entry before it.
        previous: EntryId,
        /// The entry.
        entry: Entry<M::Command>,
    },
    /// A snapshot, which replaces the entries before the log.
    Snapshot {
        /// The snapshot.
        snapshot: Rc<Snapshot<M>>,
        /// The discarded entry after which the log begins. The snapshot may also cover later
        /// entries, which are still in the log.
        base: EntryId,
        /// The digest of the log up to that entry.
        digest: u64,
    },
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// No leader was heard of, or an election did not succeed, in time.
    Election,
    /// The next heartbeat is due.
    Heartbeat,
    /// The time for a majority to reply to its leader is over.
    Quorum,
    /// The time for a leadership transfer is over.
    Transfer,
    /// A snapshot is due.
    Snapshot,
}

impl<M: Machine> Message<M> {
    /// The sender's term, which is in every message (Raft §5.1).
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

impl<M: Machine> fmt::Debug for Record<M> {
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
    use crate::log::Action;
    use sim_protocol_parts::kv::{Command, Key, Kv};
    use sim_protocol_parts::testing::request;

    #[test]
    fn a_message_is_no_larger_than_a_cache_line() {
        assert!(size_of::<Message<Kv>>() <= 64, "{}", size_of::<Message<Kv>>());
    }

    #[test]
    fn messages_and_records_print_as_on_a_whiteboard() {
        let id = |term, index| EntryId { term: Term(term), index: Index(index) };
        let request = request(7);
        let action = Action::Command { id: request, command: Command::Get { key: Key(0) } };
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
