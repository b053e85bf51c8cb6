//! Messages, timers and disk records.

use sim_paxos::Ballot;
use sim_protocol_parts::prelude::*;

/// A position in the log, starting at 1. Each slot is decided by one instance of Paxos.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct Slot(pub u64);

/// An entry of the log.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Entry<C> {
    /// A no-op, which fills a gap in the log.
    #[debug("no-op")]
    Noop,
    /// A client's command.
    #[debug("{id} {command:?}")]
    Command {
        /// The ID of the client's request.
        id: RequestId,
        /// The command to apply to the state machine.
        command: C,
    },
}

/// An entry, and the ballot in which it is proposed.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{entry:?} in ballot {ballot}")]
pub struct Proposal<C> {
    /// The ballot of the leader that proposed the entry.
    pub ballot: Ballot,
    /// The proposed log entry.
    pub entry: Entry<C>,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message<C> {
    /// A candidate asks acceptors to promise not to accept a lower ballot in any slot.
    Prepare {
        /// The new ballot.
        ballot: Ballot,
        /// The first slot that the candidate has not applied.
        from: Slot,
    },
    /// An acceptor promises not to accept any lower ballot.
    Promise {
        /// The promised ballot.
        ballot: Ballot,
        /// The acceptor's accepted proposal for each slot, starting at `from`.
        accepted: Rc<[Option<Proposal<C>>]>,
        /// The first slot, copied from the `Prepare` message.
        from: Slot,
    },
    /// A leader asks acceptors to accept entries. With no entries, this is a heartbeat.
    Accept {
        /// The leader's ballot.
        ballot: Ballot,
        /// The slot of the first entry. The rest occupy consecutive slots.
        from: Slot,
        /// The log entries to accept.
        entries: Rc<[Entry<C>]>,
        /// The leader knows that an entry has been chosen for every slot up to and including this slot.
        chosen: Slot,
    },
    /// An acceptor has accepted entries.
    Accepted {
        /// The ballot in which the entries were accepted.
        ballot: Ballot,
        /// The slot of the first entry.
        from: Slot,
        /// The slot of the last entry.
        upto: Slot,
    },
    /// An acceptor rejects a request because it has promised a higher ballot.
    Refused {
        /// The ballot that the acceptor has promised.
        promised: Ballot,
    },
    /// A node requests the chosen proposals starting at a slot.
    Fetch {
        /// The first slot whose chosen entry the sender is missing.
        from: Slot,
    },
    /// The reply to a `Fetch` message, containing proposals that have been chosen.
    Chosen {
        /// The slot of the first proposal.
        from: Slot,
        /// The chosen proposals for consecutive slots. Each includes a ballot in which its entry was accepted.
        proposals: Rc<[Proposal<C>]>,
    },
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record<C> {
    /// The node has promised not to accept any ballot lower than this one.
    #[debug("Promised({_0})")]
    Promised(Ballot),
    /// The node has accepted this proposal.
    #[debug("Accepted(slot {_0}: {_1:?})")]
    Accepted(Slot, Proposal<C>),
    /// The node has fetched this chosen proposal.
    #[debug("Fetched(slot {_0}: {_1:?})")]
    Fetched(Slot, Proposal<C>),
    /// The node has applied all slots up to and including the given slot. This record is not flushed. If it is lost in
    /// a crash, the node learns from the leader again which slots are chosen.
    #[debug("Chosen(up to slot {_0})")]
    Chosen(Slot),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// The node has not heard from a leader in time, or its own ballot has timed out.
    Election,
    /// The leader's next heartbeat is due.
    Heartbeat,
}

impl Slot {
    /// Returns the slot after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// Returns the slot that is `slots` positions after this one.
    #[must_use]
    pub const fn plus(self, slots: usize) -> Self {
        Self(self.0 + slots as u64)
    }

    /// Returns the zero-based index of this slot.
    ///
    /// # Panics
    ///
    /// Panics if the slot is zero.
    #[must_use]
    pub fn row(self) -> usize {
        assert!(self.0 > 0, "slots count from one");
        self.since(Self(1))
    }

    /// Returns the distance from `earlier` to `self` in slots, or zero if `self` is not after `earlier`.
    #[must_use]
    pub fn since(self, earlier: Self) -> usize {
        usize::try_from(self.0.saturating_sub(earlier.0)).expect("a slot count fits in a usize")
    }
}

impl<C> Entry<C> {
    /// Returns the request ID of a command, or `None` for a no-op.
    #[must_use]
    pub const fn request(&self) -> Option<RequestId> {
        match self {
            Self::Noop => None,
            Self::Command { id, .. } => Some(*id),
        }
    }
}

/// Formats a message with slot ranges and counts instead of full log entries. A trace already shows the entries as part
/// of client requests and disk records.
impl<C> fmt::Debug for Message<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())?;
        match self {
            Self::Prepare { ballot, from } => write!(f, "(ballot {ballot}, from slot {from})"),
            Self::Promise { ballot, accepted, .. } => {
                let accepted = accepted.iter().flatten().count();
                write!(f, "(ballot {ballot}, {accepted} accepted)")
            }
            Self::Accept { ballot, entries, chosen, .. } if entries.is_empty() => {
                write!(f, "(ballot {ballot}, nothing, chosen {chosen})")
            }
            Self::Accept { ballot, from, entries, chosen } => {
                write!(f, "(ballot {ballot}, {}, chosen {chosen})", SlotRange(*from, entries.len()))
            }
            Self::Accepted { ballot, from, upto } => {
                write!(f, "(ballot {ballot}, {})", SlotRange(*from, upto.next().since(*from)))
            }
            Self::Refused { promised } => write!(f, "(promised {promised})"),
            Self::Fetch { from } => write!(f, "(from slot {from})"),
            Self::Chosen { from, proposals } => {
                write!(f, "({})", SlotRange(*from, proposals.len()))
            }
        }
    }
}

/// A range of slots, given by its start and length.
struct SlotRange(Slot, usize);

impl fmt::Display for SlotRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(from, count) = *self;
        if count == 1 {
            write!(f, "slot {from}")
        } else {
            write!(f, "slots {from} to {}", from.0 + count as u64 - 1)
        }
    }
}
