//! Messages, and records on disk.

use sim_paxos::Ballot;
use sim_protocol_parts::prelude::*;

/// The index of a place in the log, from one. Paxos decides the entry of each.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug, Display)]
#[debug("{_0:?}")]
pub struct Slot(pub u64);

/// An entry of the log.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Entry<C> {
    /// No operation: it fills a gap.
    #[debug("no-op")]
    Noop,
    /// The command of a client.
    #[debug("{id} {command:?}")]
    Command {
        /// The request of the client.
        id: RequestId,
        /// The command.
        command: C,
    },
}

/// An entry, and the ballot in which it is proposed.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[debug("{entry:?} in ballot {ballot}")]
pub struct Proposal<C> {
    /// The ballot.
    pub ballot: Ballot,
    /// The entry.
    pub entry: Entry<C>,
}

/// A message between nodes.
#[derive(Clone, PartialEq, Eq, Hash, Named)]
pub enum Message<C> {
    /// A candidate asks for the promise to accept nothing in a lower ballot, in any slot.
    Prepare {
        /// The new ballot.
        ballot: Ballot,
        /// The first slot that the candidate has not applied.
        from: Slot,
    },
    /// An acceptor promises that.
    Promise {
        /// The promised ballot.
        ballot: Ballot,
        /// The proposals that it accepted from that slot on, slot by slot.
        accepted: Rc<[Option<Proposal<C>>]>,
        /// The first slot, from the request.
        from: Slot,
    },
    /// A leader asks to accept entries; without entries it is a heartbeat.
    Accept {
        /// The leader's ballot.
        ballot: Ballot,
        /// The slot of the first entry; the others follow.
        from: Slot,
        /// The entries.
        entries: Rc<[Entry<C>]>,
        /// The slot up to which all are chosen.
        chosen: Slot,
    },
    /// An acceptor has accepted entries.
    Accepted {
        /// The ballot in which it did.
        ballot: Ballot,
        /// The slot of the first entry.
        from: Slot,
        /// The slot of the last entry.
        upto: Slot,
    },
    /// An acceptor refuses a request because of a promise.
    Refused {
        /// The ballot that it has promised.
        promised: Ballot,
    },
    /// A node asks for the chosen proposals from a slot on.
    Fetch {
        /// The first slot.
        from: Slot,
    },
    /// The reply to a fetch: chosen proposals.
    Chosen {
        /// The slot of the first proposal.
        from: Slot,
        /// The proposals, as the sender accepted them.
        proposals: Rc<[Proposal<C>]>,
    },
}

/// A record on the disk of a node.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Record<C> {
    /// It promised to accept nothing below this ballot.
    #[debug("Promised({_0})")]
    Promised(Ballot),
    /// It accepted this proposal.
    #[debug("Accepted(slot {_0}: {_1:?})")]
    Accepted(Slot, Proposal<C>),
    /// It fetched this proposal, which is chosen.
    #[debug("Fetched(slot {_0}: {_1:?})")]
    Fetched(Slot, Proposal<C>),
    /// It has applied all slots up to this one. No handler waits until this is durable: a node that
    /// loses it learns from the leader again which slots are chosen.
    #[debug("Chosen(up to slot {_0})")]
    Chosen(Slot),
}

/// The timers of a node.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Named)]
pub enum Timer {
    /// No leader was heard of, or a ballot did not succeed, in time.
    Election,
    /// As leader: the next heartbeat is due.
    Heartbeat,
}

impl Slot {
    /// The slot after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The slot so many after this one.
    #[must_use]
    pub const fn plus(self, slots: usize) -> Self {
        Self(self.0 + slots as u64)
    }

    /// The index of this slot in a table that begins with the first slot.
    ///
    /// # Panics
    /// If the slot is zero, which is before the first.
    #[must_use]
    pub fn row(self) -> usize {
        assert!(self.0 > 0, "slots count from one");
        self.since(Self(1))
    }

    /// The number of slots from an earlier one to this one.
    #[must_use]
    pub fn since(self, earlier: Self) -> usize {
        usize::try_from(self.0.saturating_sub(earlier.0)).expect("it fits in memory")
    }
}

impl<C> Entry<C> {
    /// The request of a command.
    #[must_use]
    pub const fn request(&self) -> Option<RequestId> {
        match self {
            Self::Noop => None,
            Self::Command { id, .. } => Some(*id),
        }
    }
}

/// Messages print the number of their entries: the requests and the records print their content.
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
                write!(f, "(ballot {ballot}, {}, chosen {chosen})", Slots(*from, entries.len()))
            }
            Self::Accepted { ballot, from, upto } => {
                write!(f, "(ballot {ballot}, {})", Slots(*from, upto.next().since(*from)))
            }
            Self::Refused { promised } => write!(f, "(promised {promised})"),
            Self::Fetch { from } => write!(f, "(from slot {from})"),
            Self::Chosen { from, proposals } => write!(f, "({})", Slots(*from, proposals.len())),
        }
    }
}

/// A range of slots: the first one, and their number.
struct Slots(Slot, usize);

impl fmt::Display for Slots {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(from, count) = *self;
        if count == 1 {
            write!(f, "slot {from}")
        } else {
            write!(f, "slots {from} to {}", from.0 + count as u64 - 1)
        }
    }
}
