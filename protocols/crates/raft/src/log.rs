//! The Raft log. Indexes start at 1, and each entry is stored with a digest of the log up to that point. A prefix of
//! the log can be discarded once a snapshot covers it.
//!
//! The log does not record which entries are committed, nor which are on disk.

use std::ops::Deref;

use serde::Serialize;
use sim_protocol_parts::machine::StateMachine;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::sessions::Sessions;

use super::members::MembershipConfig;

/// A Raft term. Terms act as a logical clock that lets nodes detect stale leaders (Raft §5.1). The term is zero before
/// the first election.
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

/// A log index. The first entry has index 1, and 0 stands for the position before it.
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

/// The term and index that uniquely identify an entry. Printed as `term/index`.
///
/// IDs are ordered by term and then by index. Comparing the IDs of two logs' last entries therefore shows which log is
/// more up to date (Raft §5.4.1).
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Display, CustomDebug)]
#[display("{term}/{index}")]
#[debug("{self}")]
#[cfg_attr(feature = "serialize", derive(Serialize, Deserialize))]
pub struct EntryId {
    /// The term in which the entry was created.
    pub term: Term,
    /// The entry's position in the log.
    pub index: Index,
}

/// A reference-counted log entry. All logs that contain the entry share one allocation, so cloning is cheap and the
/// content is hashed only once.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[debug("{:?} of term {}", self.action, self.term)]
#[debug(bound(C: fmt::Debug))]
pub struct Entry<C>(Rc<EntryContent<C>>);

/// The content of an entry.
#[derive(PartialEq, Eq)]
pub struct EntryContent<C> {
    /// The term in which the entry was created.
    pub term: Term,
    /// The entry's payload: a command, a membership change or a no-op.
    pub action: EntryPayload<C>,
    /// A hash of `term` and `action`.
    digest: u64,
}

/// The payload of a log entry.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(Serialize, Deserialize))]
pub enum EntryPayload<C> {
    /// A no-op, which a new leader appends as its first entry. Committing it also commits all earlier entries (Raft
    /// §8).
    #[debug("no-op")]
    Noop,
    /// A new cluster configuration. It takes effect as soon as it is appended, even before it is committed (Raft §6).
    #[debug("members {_0:?}")]
    Members(Rc<MembershipConfig>),
    /// A command for the state machine.
    #[debug("{}{command:?}", if *id == NO_REQUEST { String::new() } else { format!("{id} ") })]
    Command {
        /// The client's request ID. Its number is 0 if the command was [proposed](crate::Raft::propose) without a
        /// client.
        id: RequestId,
        /// The command to apply once the entry is committed.
        command: C,
    },
}

/// The placeholder request ID for commands that do not come from a client. It cannot collide with a real ID, because
/// clients number their requests from 1. A placeholder is used because adding a variant to [`EntryPayload`] would break
/// downstream code that matches on it.
pub(super) const NO_REQUEST: RequestId = RequestId { client: ClientId(0), number: 0 };

/// A batch of log entries to send in a message. All receivers share the same entries rather than copying them.
#[derive(Clone, PartialEq, Eq)]
pub struct Batch<C>(BatchStorage<C>);

/// The storage for a [`Batch`]. Most batches have at most one entry, which is stored inline to avoid an allocation.
#[derive(Clone, PartialEq, Eq)]
enum BatchStorage<C> {
    AtMostOne(Option<Entry<C>>),
    Several(Rc<Vec<Entry<C>>>),
}

/// A node's log, possibly with a discarded prefix.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Log<C> {
    /// The last discarded entry; `0/0` if there is none.
    base: EntryId,
    /// The digest of the log up to `base`.
    base_digest: u64,
    slots: Vec<LogSlot<C>>,
    /// The last entry's ID. It is read on nearly every step, so it is cached along with the digest of the whole log.
    last: EntryId,
    digest: u64,
}

/// A log entry and the digest of the log up to it.
#[derive(Clone, PartialEq, Eq, Hash)]
struct LogSlot<C> {
    entry: Entry<C>,
    /// A hash of the log up to this entry, which checkers use to compare logs. The protocol itself compares only terms
    /// and indexes, as in the paper.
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

    /// Returns the previous index, saturating at zero.
    #[must_use]
    pub const fn previous(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// Advances the index by `entries`.
    #[must_use]
    pub const fn plus(self, entries: usize) -> Self {
        Self(self.0 + entries as u64)
    }

    /// Converts to a zero-based array index. Returns `None` for index 0.
    #[must_use]
    pub fn row(self) -> Option<usize> {
        usize::try_from(self.0).ok()?.checked_sub(1)
    }
}

impl<C: Hash> Entry<C> {
    /// Creates an entry in the given term.
    #[must_use]
    pub fn new(term: Term, action: EntryPayload<C>) -> Self {
        let digest = content(&(term, &action));
        Self(Rc::new(EntryContent { term, action, digest }))
    }
}

impl<C> Deref for Entry<C> {
    type Target = EntryContent<C>;

    fn deref(&self) -> &EntryContent<C> {
        &self.0
    }
}

/// Hashes the precomputed digest instead of rehashing the content.
impl<C> Hash for Entry<C> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.digest.hash(state);
    }
}

impl<C> EntryContent<C> {
    /// Returns the request ID if the entry holds a client's command.
    #[must_use]
    pub const fn request(&self) -> Option<RequestId> {
        match self.action {
            EntryPayload::Noop
            | EntryPayload::Members(_)
            | EntryPayload::Command { id: NO_REQUEST, .. } => None,
            EntryPayload::Command { id, .. } => Some(id),
        }
    }

    /// Applies the entry's command, unless it is a duplicate. Returns the request ID and output if the command came
    /// from a client.
    #[inline(always)]
    pub(super) fn apply<M: StateMachine<Command = C>>(
        &self,
        machine: &mut M,
        sessions: &mut Sessions<M::Output>,
    ) -> Option<(RequestId, M::Output)> {
        let EntryPayload::Command { id, command } = &self.action else { return None };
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

    /// Creates an empty log whose entries up to and including `base` have already been discarded.
    #[must_use]
    pub const fn behind(base: EntryId, base_digest: u64) -> Self {
        Self { base, base_digest, slots: Vec::new(), last: base, digest: base_digest }
    }

    /// Returns the ID of the last discarded entry, or `0/0` if no entry has been discarded.
    #[must_use]
    pub const fn base(&self) -> EntryId {
        self.base
    }

    /// Returns the ID of the last entry, even if it was discarded, or `0/0` if there is none.
    #[must_use]
    pub const fn last(&self) -> EntryId {
        self.last
    }

    /// Returns the entry at `index`, or `None` if it does not exist or has been discarded.
    #[must_use]
    pub fn entry(&self, index: Index) -> Option<&Entry<C>> {
        Some(&self.slot(index)?.entry)
    }

    /// Returns the ID of the entry at `index`, or `None` if the log has no such entry. The ID of the last discarded
    /// entry (the [base](Self::base)) is still available.
    #[must_use]
    pub fn id(&self, index: Index) -> Option<EntryId> {
        match self.slot(index) {
            Some(slot) => Some(EntryId { term: slot.entry.term, index }),
            None => (index == self.base.index).then_some(self.base),
        }
    }

    /// Returns whether the log contains `entry`. By the Log Matching Property, all logs that contain it also agree on
    /// all earlier entries (Raft §5.3).
    #[must_use]
    pub fn contains(&self, entry: EntryId) -> bool {
        self.id(entry.index) == Some(entry)
    }

    /// The digest of the whole log.
    #[must_use]
    pub const fn digest(&self) -> u64 {
        self.digest
    }

    /// Returns the digest of the log up to and including `index`, or `None` if `index` is before the log's base or
    /// after its last entry.
    #[must_use]
    pub fn digest_at(&self, index: Index) -> Option<u64> {
        match self.slot(index) {
            Some(slot) => Some(slot.digest),
            None => (index == self.base.index).then_some(self.base_digest),
        }
    }

    /// Iterates over the entries after `index` that have not been discarded, oldest first.
    pub fn entries_after(&self, index: Index) -> impl DoubleEndedIterator<Item = &Entry<C>> {
        let from = self.row(index.next()).unwrap_or(0).min(self.slots.len());
        self.slots[from..].iter().map(|slot| &slot.entry)
    }

    /// Iterates over the entries after `previous`, up to `last`. The log must hold all of them.
    pub(super) fn entries_between(
        &self,
        previous: Index,
        last: Index,
    ) -> impl Iterator<Item = &Entry<C>> {
        self.slots_between(previous, last).iter().map(|slot| &slot.entry)
    }

    /// Iterates over the digests at the entries after `previous`, up to `last`. The log must hold all of them.
    pub(super) fn digests_between(
        &self,
        previous: Index,
        last: Index,
    ) -> impl Iterator<Item = u64> {
        self.slots_between(previous, last).iter().map(|slot| slot.digest)
    }

    fn slots_between(&self, previous: Index, last: Index) -> &[LogSlot<C>] {
        let end = |index: Index| {
            usize::try_from(index.0 - self.base.index.0).expect("the log holds the entry")
        };
        &self.slots[end(previous)..end(last)]
    }

    /// Returns the index of the first retained entry whose term is at least `term`, or the next free index if there is
    /// none. Terms never decrease along a log, so this is a binary search.
    #[must_use]
    pub fn first_of(&self, term: Term) -> Index {
        self.base.index.plus(self.slots.partition_point(|slot| slot.entry.term < term)).next()
    }

    /// Removes all entries at or after `from`.
    pub fn truncate(&mut self, from: Index) {
        self.slots.truncate(self.row(from).unwrap_or(0));
        let last = self.slots.last();
        let (term, digest) =
            last.map_or((self.base.term, self.base_digest), |slot| (slot.entry.term, slot.digest));
        self.last = EntryId { term, index: self.base.index.plus(self.slots.len()) };
        self.digest = digest;
    }

    /// Discards all entries up to and including `upto`. Does nothing if the log has no entry at that index.
    pub fn discard(&mut self, upto: Index) {
        let (Some(base), Some(digest)) = (self.id(upto), self.digest_at(upto)) else { return };
        let gone = self.row(upto.next()).expect("an entry in the log is not before its base");
        self.slots.drain(..gone);
        (self.base, self.base_digest) = (base, digest);
    }

    fn slot(&self, index: Index) -> Option<&LogSlot<C>> {
        // The row of a discarded entry wraps around to beyond the end, so one comparison covers both ends.
        let row = index.0.wrapping_sub(self.base.index.0).wrapping_sub(1);
        self.slots.get(usize::try_from(row).ok()?)
    }

    /// Converts a log index to a position in `slots`. Returns `None` for a discarded entry.
    fn row(&self, index: Index) -> Option<usize> {
        usize::try_from(index.0.checked_sub(self.base.index.0)?).ok()?.checked_sub(1)
    }
}

impl<C: Clone + Hash> Log<C> {
    /// Adds an entry at the end, and returns its index.
    #[inline(always)]
    pub fn append(&mut self, entry: Entry<C>) -> Index {
        self.last = EntryId { term: entry.term, index: self.last.index.next() };
        self.digest = content(&(self.digest, &entry));
        self.slots.push(LogSlot { entry, digest: self.digest });
        self.last.index
    }

    /// Returns up to `most` entries, starting at `from`.
    #[must_use]
    #[inline(always)]
    pub fn batch(&self, from: Index, most: usize) -> Batch<C> {
        let Some(rest) = self.row(from).and_then(|row| self.slots.get(row..)) else {
            return Batch::EMPTY;
        };
        let entry = |slot: &LogSlot<C>| slot.entry.clone();
        Batch(match &rest[..rest.len().min(most)] {
            few @ ([] | [_]) => BatchStorage::AtMostOne(few.first().map(entry)),
            several => BatchStorage::Several(Rc::new(several.iter().map(entry).collect())),
        })
    }
}

impl<C> Log<C> {
    /// Overrides the digest, so that checkers treat this log as equal to another one with that digest.
    pub(super) fn override_digest(&mut self, digest: u64) {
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
    /// The empty batch.
    pub const EMPTY: Self = Self(BatchStorage::AtMostOne(None));

    /// Creates a batch that shares `entries`, of which there must be at least two.
    pub(super) const fn shared(entries: Rc<Vec<Entry<C>>>) -> Self {
        Self(BatchStorage::Several(entries))
    }
}

impl<C> Deref for Batch<C> {
    type Target = [Entry<C>];

    fn deref(&self) -> &[Entry<C>] {
        match &self.0 {
            BatchStorage::AtMostOne(entry) => entry.as_slice(),
            BatchStorage::Several(entries) => entries,
        }
    }
}

impl<C> Hash for Batch<C> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // Hash like an `Option<&[Entry]>`, because fingerprints and message sizes depend on this encoding.
        (!self.is_empty()).then_some(&self[..]).hash(state);
    }
}

impl<C> FromIterator<Entry<C>> for Batch<C> {
    fn from_iter<I: IntoIterator<Item = Entry<C>>>(entries: I) -> Self {
        let mut entries: Vec<_> = entries.into_iter().collect();
        Self(match entries.len() {
            0 | 1 => BatchStorage::AtMostOne(entries.pop()),
            _ => BatchStorage::Several(entries.into()),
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
            log.append(Entry::new(Term(term), EntryPayload::Noop));
        }
        log
    }

    #[test]
    fn an_empty_log_ends_where_it_begins() {
        let log = log(&[]);
        assert_eq!(log.last(), EntryId::default());
        assert!(log.contains(EntryId::default()), "every log contains the beginning");
        assert_eq!(log.digest(), log.digest_at(Index(0)).expect("index 0 has a digest"));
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
        rest.append(Entry::new(Term(4), EntryPayload::Noop));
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
