//! Stores the log and promises of `omnipaxos` on the simulated disk.

use std::cell::{Ref, RefCell};
use std::rc::Rc;

use ::omnipaxos::ballot_leader_election::Ballot;
use ::omnipaxos::storage::{Entry, NoSnapshot, StopSign, Storage, StorageOp, StorageResult};
use sim_core::RequestId;
use sim_protocol_parts::kv::Command;
use sim_raft::Term;

/// A log entry.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(crate) struct Proposal {
    /// The ballot of the leader that appended this entry.
    pub(super) term: Term,
    pub(super) id: RequestId,
    pub(super) command: Command,
}

impl Entry for Proposal {
    type Snapshot = NoSnapshot;
}

/// A change to the persistent state.
#[derive(Clone, Hash, Debug)]
pub(crate) enum StorageChange {
    /// Written each time the node starts. The number of these records is the node's incarnation number.
    Started,
    Promised(Term),
    /// The ballot in which the log was accepted.
    Accepted(Term),
    Decided(usize),
    /// Truncates the log to the given length, and then appends the entries.
    Log(usize, Rc<[Proposal]>),
}

/// The storage backend passed to the library.
#[derive(Clone, Default)]
pub(crate) struct StorageAdapter(Rc<RefCell<PersistentState>>);

/// An in-memory copy of the library's persistent state, and the changes that are not on disk yet.
#[derive(Default)]
struct PersistentState {
    promised: Option<Term>,
    accepted: Option<Term>,
    decided: usize,
    log: Vec<Proposal>,
    unwritten: Vec<StorageChange>,
}

impl PersistentState {
    fn change(&mut self, change: StorageChange) {
        match change {
            StorageChange::Started => {}
            StorageChange::Promised(term) => self.promised = Some(term),
            StorageChange::Accepted(term) => self.accepted = Some(term),
            StorageChange::Decided(entries) => self.decided = entries,
            StorageChange::Log(kept, entries) => {
                self.log.truncate(kept);
                self.log.extend_from_slice(&entries);
            }
        }
    }
}

impl StorageAdapter {
    /// Replays a change recovered from the simulated disk.
    pub(super) fn restore(&self, change: StorageChange) {
        self.0.borrow_mut().change(change);
    }

    /// Removes and returns the changes that have not been written to the simulated disk yet.
    pub(super) fn take_unwritten(&self) -> Vec<StorageChange> {
        std::mem::take(&mut self.0.borrow_mut().unwritten)
    }

    fn change(&self, change: StorageChange) -> StorageResult<()> {
        let mut contents = self.0.borrow_mut();
        contents.unwritten.push(change.clone());
        contents.change(change);
        Ok(())
    }

    fn read(&self) -> Ref<'_, PersistentState> {
        self.0.borrow()
    }
}

/// The error returned by the [`Storage`] methods for snapshots and reconfiguration.
const UNUSED: &str = "this store does not support snapshots or membership changes";

impl Storage<Proposal> for StorageAdapter {
    fn write_atomically(&mut self, changes: Vec<StorageOp<Proposal>>) -> StorageResult<()> {
        // Applying the changes one by one is still atomic, because all changes from one library call are written to
        // disk as a single record.
        changes.into_iter().try_for_each(|change| match change {
            StorageOp::AppendEntry(entry) => self.append_entry(entry),
            StorageOp::AppendEntries(entries) => self.append_entries(entries),
            StorageOp::AppendOnPrefix(kept, entries) => self.append_on_prefix(kept, entries),
            StorageOp::SetPromise(ballot) => self.set_promise(ballot),
            StorageOp::SetDecidedIndex(entries) => self.set_decided_idx(entries),
            StorageOp::SetAcceptedRound(ballot) => self.set_accepted_round(ballot),
            _ => Err(UNUSED.into()),
        })
    }

    fn append_entry(&mut self, entry: Proposal) -> StorageResult<()> {
        self.append_entries(vec![entry])
    }

    fn append_entries(&mut self, entries: Vec<Proposal>) -> StorageResult<()> {
        let length = self.read().log.len();
        self.append_on_prefix(length, entries)
    }

    fn append_on_prefix(&mut self, kept: usize, entries: Vec<Proposal>) -> StorageResult<()> {
        self.change(StorageChange::Log(kept, entries.into()))
    }

    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.change(StorageChange::Promised(term(ballot)))
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.read().promised.map(ballot))
    }

    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.change(StorageChange::Accepted(term(ballot)))
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.read().accepted.map(ballot))
    }

    fn set_decided_idx(&mut self, entries: usize) -> StorageResult<()> {
        self.change(StorageChange::Decided(entries))
    }

    fn get_decided_idx(&self) -> StorageResult<usize> {
        Ok(self.read().decided)
    }

    fn get_entries(&self, from: usize, to: usize) -> StorageResult<Vec<Proposal>> {
        Ok(self.read().log[from..to].to_vec())
    }

    fn get_suffix(&self, from: usize) -> StorageResult<Vec<Proposal>> {
        Ok(self.read().log.get(from..).unwrap_or_default().to_vec())
    }

    fn get_log_len(&self) -> StorageResult<usize> {
        Ok(self.read().log.len())
    }

    fn set_stopsign(&mut self, _: Option<StopSign>) -> StorageResult<()> {
        Err(UNUSED.into())
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(None)
    }

    fn trim(&mut self, _: usize) -> StorageResult<()> {
        Err(UNUSED.into())
    }

    fn set_compacted_idx(&mut self, _: usize) -> StorageResult<()> {
        Err(UNUSED.into())
    }

    fn get_compacted_idx(&self) -> StorageResult<usize> {
        Ok(0)
    }

    fn set_snapshot(&mut self, _: Option<NoSnapshot>) -> StorageResult<()> {
        Err(UNUSED.into())
    }

    fn get_snapshot(&self) -> StorageResult<Option<NoSnapshot>> {
        Ok(None)
    }
}

/// An exclusive upper bound on node numbers. It is used to pack a ballot number and a node number into one integer.
const NODES: u64 = 1_000;

/// Encodes a ballot as a single number. For example, ballot 3 of node 2 is 3002.
pub(super) fn term(ballot: Ballot) -> Term {
    Term(u64::from(ballot.n) * NODES + ballot.pid)
}

fn ballot(Term(term): Term) -> Ballot {
    let n = u32::try_from(term / NODES).expect("the term was derived from a ballot");
    if term == 0 { Ballot::default() } else { Ballot::with(1, n, 0, term % NODES) }
}
