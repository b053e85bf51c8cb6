//! The log: entries with indexes from 1, each with a digest of the log up to it. A snapshot may
//! replace the first entries, which are then discarded.
//!
//! The log does not record which entries are committed, nor which are on disk.

use std::ops::Deref;

use serde::Serialize;
use sim_protocol_parts::machine::Machine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::members::Members;

/// A term: the logical clock that reveals stale leaders (Raft §5.1). Zero is the time before the
/// first election.
#[derive(
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Display,
    CustomDebug,
    Deserialize,
)]
#[debug("{_0:?}")]
pub struct Term(pub u64);

/// An index in a log. The first entry has index 1; zero is before it.
#[derive(
    Clone,
    Copy,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Display,
    CustomDebug,
    Deserialize,
)]
#[debug("{_0:?}")]
pub struct Index(pub u64);

/// The identity of an entry: its term, and its index in the log of that term's leader. No two
/// entries share it. Printed `term/index`.
///
/// The order is that of Raft §5.4.1: a log is more up to date if its last entry has a later term,
/// or the same term and a higher index.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Display, CustomDebug)]
#[display("{term}/{index}")]
#[debug("{self}")]
pub struct EntryId {
    /// The term of the leader that made it.
    pub term: Term,
    /// Its index.
    pub index: Index,
}

/// A log entry. A leader makes it once, and all logs share it: it is hashed only once, and a copy
/// is a pointer.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[debug("{:?} of term {}", self.action, self.term)]
#[debug(bound(C: fmt::Debug))]
pub struct Entry<C>(Rc<Content<C>>);

/// The content of an entry.
#[derive(PartialEq, Eq)]
pub struct Content<C> {
    /// The term of the leader that made it.
    pub term: Term,
    /// The action that takes effect once it is committed.
    pub action: Action<C>,
    /// The hash of both.
    digest: u64,
}

/// The action of an entry.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Action<C> {
    /// No operation: a new leader's first entry, which commits those before it (Raft §8).
    #[debug("no-op")]
    Noop,
    /// A new configuration. It is in force at once, committed or not (Raft §6).
    #[debug("members {_0:?}")]
    Members(Rc<Members>),
    /// A command for the state machine.
    #[debug("{}{command:?}", if *id == NO_REQUEST { String::new() } else { format!("{id} ") })]
    Command {
        /// The request of the client. Its number is 0 if the command was [proposed](crate::Raft::propose) without one.
        id: RequestId,
        /// The command.
        command: C,
    },
}

/// Marks a command that no client has sent: clients number their requests from 1. A variant of its own would break the
/// programs that match on [`Action`].
pub(super) const NO_REQUEST: RequestId = RequestId { client: ClientId(0), number: 0 };

/// The entries of a message, shared by all receivers.
#[derive(Clone, PartialEq, Eq)]
pub struct Batch<C>(Entries<C>);

/// Most messages have one entry or none, and need no allocation.
#[derive(Clone, PartialEq, Eq)]
enum Entries<C> {
    AtMostOne(Option<Entry<C>>),
    Several(Rc<[Entry<C>]>),
}

/// A log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Log<C> {
    /// The last discarded entry; `0/0` if there is none.
    base: EntryId,
    /// The digest of the log up to it.
    base_digest: u64,
    slots: Vec<Slot<C>>,
    /// The last entry, and the digest of the whole log: kept here because they are read most often.
    last: EntryId,
    digest: u64,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct Slot<C> {
    entry: Entry<C>,
    /// A hash of the log up to this entry. Checks compare logs by it; it is never sent, because the
    /// protocol must work with the paper's comparison of term and index.
    digest: u64,
}

impl Term {
    /// The term after this one.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }
}

impl Index {
    /// The next index.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The index before this one; zero for zero.
    #[must_use]
    pub const fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// The index so many entries later.
    #[must_use]
    pub const fn plus(self, entries: usize) -> Self {
        Self(self.0 + entries as u64)
    }

    /// The row of this entry in a table that begins with the first entry; `None` for zero.
    #[must_use]
    pub fn row(self) -> Option<usize> {
        usize::try_from(self.0).ok()?.checked_sub(1)
    }
}

impl<C: Hash> Entry<C> {
    /// An entry that a leader makes in its term.
    #[must_use]
    pub fn new(term: Term, action: Action<C>) -> Self {
        let digest = content(&(term, &action));
        Self(Rc::new(Content { term, action, digest }))
    }
}

impl<C> Deref for Entry<C> {
    type Target = Content<C>;

    fn deref(&self) -> &Content<C> {
        &self.0
    }
}

/// Hashes the digest in place of the content.
impl<C> Hash for Entry<C> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl<C> Content<C> {
    /// The request of a command.
    #[must_use]
    pub const fn request(&self) -> Option<RequestId> {
        match self.action {
            Action::Noop | Action::Members(_) | Action::Command { id: NO_REQUEST, .. } => None,
            Action::Command { id, .. } => Some(id),
        }
    }

    /// Applies its command, unless that is a duplicate of an earlier request. Returns the request and the output, if a
    /// client sent the command.
    #[inline]
    pub(super) fn apply<M: Machine<Command = C>>(
        &self,
        machine: &mut M,
        sessions: &mut Sessions<M::Output>,
    ) -> Option<(RequestId, M::Output)> {
        let Action::Command { id, command } = &self.action else { return None };
        if *id == NO_REQUEST {
            machine.apply(command);
            return None;
        }
        Some((*id, sessions.apply(machine, *id, command)?))
    }
}

impl<C> Log<C> {
    /// An empty log.
    #[must_use]
    pub const fn new() -> Self {
        Self::behind(EntryId { term: Term(0), index: Index(0) }, EMPTY)
    }

    /// A log that begins after a discarded entry, with the digest up to it, and has no entries.
    #[must_use]
    pub const fn behind(base: EntryId, base_digest: u64) -> Self {
        Self { base, base_digest, slots: Vec::new(), last: base, digest: base_digest }
    }

    /// The last discarded entry; `0/0` if there is none. The log begins after it.
    #[must_use]
    pub const fn base(&self) -> EntryId {
        self.base
    }

    /// The identity of the last entry, even if it is discarded; `0/0` if there is none.
    #[must_use]
    pub const fn last(&self) -> EntryId {
        self.last
    }

    /// The entry at an index, unless it is missing or discarded.
    #[must_use]
    pub fn entry(&self, index: Index) -> Option<&Entry<C>> {
        Some(&self.slots.get(self.row(index)?)?.entry)
    }

    /// The identity of the entry at an index; also of the last discarded entry, and of the
    /// beginning, at zero.
    #[must_use]
    pub fn id(&self, index: Index) -> Option<EntryId> {
        let term = if index == self.base.index { self.base.term } else { self.entry(index)?.term };
        Some(EntryId { term, index })
    }

    /// Whether it contains an entry. If so, it has the same earlier entries as every other log that
    /// contains it: the Log Matching Property (Raft §5.3).
    #[must_use]
    pub fn contains(&self, entry: EntryId) -> bool {
        self.id(entry.index) == Some(entry)
    }

    /// The digest of the whole log.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// The digest of the log up to an index, unless that entry is missing or discarded.
    #[must_use]
    pub fn digest_at(&self, index: Index) -> Option<u64> {
        if index == self.base.index {
            return Some(self.base_digest);
        }
        self.slots.get(self.row(index)?).map(|slot| slot.digest)
    }

    /// The entries after an index, oldest first, except for discarded ones.
    pub fn entries_after(&self, index: Index) -> impl DoubleEndedIterator<Item = &Entry<C>> {
        let from = self.row(index.next()).unwrap_or(0).min(self.slots.len());
        self.slots[from..].iter().map(|slot| &slot.entry)
    }

    /// The index of the first entry with at least this term, except for discarded ones; the next
    /// free index if there is none. Terms never decrease along a log, so this is a binary search.
    #[must_use]
    pub fn first_of(&self, term: Term) -> Index {
        self.base.index.plus(self.slots.partition_point(|slot| slot.entry.term < term)).next()
    }

    /// Removes all entries from an index on.
    pub fn truncate(&mut self, from: Index) {
        self.slots.truncate(self.row(from).unwrap_or(0));
        let last = self.slots.last();
        let (term, digest) =
            last.map_or((self.base.term, self.base_digest), |slot| (slot.entry.term, slot.digest));
        self.last = EntryId { term, index: self.base.index.plus(self.slots.len()) };
        self.digest = digest;
    }

    /// Discards all entries up to an index, if that entry is in the log.
    pub fn discard(&mut self, upto: Index) {
        let (Some(base), Some(digest)) = (self.id(upto), self.digest_at(upto)) else { return };
        let gone = self.row(upto.next()).expect("it was found, so it is not before the base");
        self.slots.drain(..gone);
        (self.base, self.base_digest) = (base, digest);
    }

    /// The row of the entry at an index, unless it is discarded.
    fn row(&self, index: Index) -> Option<usize> {
        usize::try_from(index.0.checked_sub(self.base.index.0)?).ok()?.checked_sub(1)
    }
}

impl<C: Clone + Hash> Log<C> {
    /// Adds an entry at the end, and returns its index.
    pub fn append(&mut self, entry: Entry<C>) -> Index {
        self.last = EntryId { term: entry.term, index: self.last.index.next() };
        self.digest = content(&(self.digest, &entry));
        self.slots.push(Slot { entry, digest: self.digest });
        self.last.index
    }

    /// At most so many entries, beginning at an index.
    #[must_use]
    pub fn batch(&self, from: Index, most: usize) -> Batch<C> {
        let Some(rest) = self.row(from).and_then(|row| self.slots.get(row..)) else {
            return Batch::EMPTY;
        };
        let entry = |slot: &Slot<C>| slot.entry.clone();
        Batch(match &rest[..rest.len().min(most)] {
            few @ ([] | [_]) => Entries::AtMostOne(few.first().map(entry)),
            several => Entries::Several(several.iter().map(entry).collect()),
        })
    }
}

impl<C> Log<C> {
    /// Equates the log up to its last entry with another one, of which only this digest is known.
    pub(super) fn equate(&mut self, digest: u64) {
        if let Some(last) = self.slots.last_mut() {
            last.digest = digest;
            self.digest = digest;
        }
    }
}

impl<C> Default for Log<C> {
    fn default() -> Self {
        Self::new()
    }
}

impl<C> Batch<C> {
    /// No entries.
    pub const EMPTY: Self = Self(Entries::AtMostOne(None));
}

impl<C> Deref for Batch<C> {
    type Target = [Entry<C>];

    fn deref(&self) -> &[Entry<C>] {
        match &self.0 {
            Entries::AtMostOne(entry) => entry.as_slice(),
            Entries::Several(entries) => entries,
        }
    }
}

impl<C> Hash for Batch<C> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Fingerprints and sizes know a batch as an optional list.
        (!self.is_empty()).then_some(&self[..]).hash(state);
    }
}

impl<C> FromIterator<Entry<C>> for Batch<C> {
    fn from_iter<I: IntoIterator<Item = Entry<C>>>(entries: I) -> Self {
        let mut entries: Vec<_> = entries.into_iter().collect();
        Self(match entries.len() {
            0 | 1 => Entries::AtMostOne(entries.pop()),
            _ => Entries::Several(entries.into()),
        })
    }
}

impl<C: fmt::Debug> fmt::Debug for Batch<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

impl<C: fmt::Debug> fmt::Debug for Log<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if f.alternate() {
            write!(f, "{}", self.last())?;
            let last = self.entry(self.last().index);
            return last.map_or(Ok(()), |last| write!(f, " {:?}", last.action));
        }
        write!(f, "log {}", self.last())
    }
}

/// The digest of a log without entries.
const EMPTY: u64 = 0;

#[cfg(test)]
mod tests {
    use super::*;

    fn log(terms: &[u64]) -> Log<u64> {
        let mut log = Log::new();
        for &term in terms {
            log.append(Entry::new(Term(term), Action::Noop));
        }
        log
    }

    #[test]
    fn an_empty_log_ends_where_it_begins() {
        let log = log(&[]);
        assert_eq!(log.last(), EntryId::default());
        assert!(log.contains(EntryId::default()), "every log contains the beginning");
        assert_eq!(log.digest(), log.digest_at(Index(0)).expect("the beginning"));
        assert!(log.batch(Index(1), 64).is_empty());
    }

    #[test]
    fn a_digest_covers_all_entries_up_to_its_own() {
        let (a, b) = (log(&[1, 1, 3]), log(&[1, 2, 3]));
        assert_eq!(a.digest_at(Index(1)), b.digest_at(Index(1)));
        assert_ne!(a.digest(), b.digest(), "only the last entries are alike");
        let mut cut = a.clone();
        cut.truncate(Index(3));
        assert_eq!(cut, log(&[1, 1]));
        assert_eq!(Some(cut.digest()), a.digest_at(Index(2)));
    }

    #[test]
    fn the_first_entry_of_a_term_is_found() {
        let log = log(&[1, 1, 3, 3, 4]);
        let first = [1, 2, 3, 4, 5].map(|term| log.first_of(Term(term)).0);
        assert_eq!(first, [1, 3, 3, 5, 6]);
    }

    #[test]
    fn a_batch_holds_no_more_than_it_may() {
        let log = log(&[1, 2, 3]);
        assert_eq!(log.batch(Index(2), 64).len(), 2);
        assert_eq!(log.batch(Index(1), 2).len(), 2);
        assert_eq!(log.batch(Index(4), 64), Batch::EMPTY);
        assert_eq!(log.batch(Index(9), 64), Batch::EMPTY);
    }

    #[test]
    fn a_log_whose_beginning_was_discarded_goes_on_as_before() {
        let whole = log(&[1, 1, 3, 3, 4]);
        let mut rest = whole.clone();
        rest.discard(Index(3));
        let id = |term, index| EntryId { term: Term(term), index: Index(index) };
        assert_eq!((rest.base(), rest.last()), (id(3, 3), id(4, 5)));
        assert_eq!(rest.digest(), whole.digest());
        assert_eq!(rest.digest_at(Index(3)), whole.digest_at(Index(3)));
        assert_eq!(rest.digest_at(Index(2)), None);
        assert!(rest.contains(id(3, 3)) && rest.contains(id(3, 4)) && !rest.contains(id(1, 2)));
        assert_eq!((rest.entry(Index(3)), rest.entry(Index(4))), (None, whole.entry(Index(4))));
        assert_eq!(rest.entries_after(Index(0)).count(), 2);
        assert_eq!(rest.entries_after(Index(4)).count(), 1);
        assert_eq!(rest.batch(Index(4), 64), whole.batch(Index(4), 64));
        assert!(rest.batch(Index(3), 64).is_empty());
        assert_eq!((rest.first_of(Term(2)), rest.first_of(Term(4))), (Index(4), Index(5)));
        rest.discard(Index(1));
        rest.discard(Index(9));
        assert_eq!(rest.base(), id(3, 3), "missing entries cannot be discarded");
        rest.truncate(Index(5));
        assert_eq!(rest.last(), id(3, 4));
        rest.discard(Index(4));
        assert_eq!((rest.last(), Some(rest.digest())), (id(3, 4), whole.digest_at(Index(4))));
        rest.append(Entry::new(Term(4), Action::Noop));
        assert_eq!((rest.last(), rest.digest()), (id(4, 5), whole.digest()));
    }

    #[test]
    fn the_later_term_is_more_up_to_date_and_of_equal_terms_the_longer_log() {
        let id = |term, index| EntryId { term: Term(term), index: Index(index) };
        assert!(id(2, 1) > id(1, 9));
        assert!(id(2, 2) > id(2, 1));
        assert!(id(2, 2) >= id(2, 2));
    }
}
