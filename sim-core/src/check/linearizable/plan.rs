//! The operations that a search must linearize, ordered by the time at which they return.
//!
//! The plan is computed once per key, before the search starts.

use super::Model;
use super::partition::Event;
use crate::observe::history::{Operation, Outcome};

/// Whether the search must, may or must not include an operation in a linearization.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Requirement {
    /// The operation must take effect before it returns, with its recorded result. If its return is not among the
    /// events, it need not take effect.
    Required,
    /// The operation may take effect at any time after its invocation, with any result, or never.
    Optional,
    /// The operation is ignored.
    Absent,
}

impl Requirement {
    /// The role that follows from an operation's recorded outcome.
    pub(super) fn of<O, R>(_position: u32, operation: &Operation<O, R>) -> Self {
        match operation.outcome {
            Outcome::Ok(_) => Self::Required,
            Outcome::Unknown => Self::Optional,
            Outcome::Refused => Self::Absent,
        }
    }
}

/// A required operation that has been invoked and has not yet returned.
#[derive(Clone, Copy, Debug)]
pub(super) struct PendingOperation {
    /// The operation's index in the history.
    pub(super) operation: u32,
    /// The operation's bit in a configuration. Operations that never overlap share a bit, so the size of a
    /// configuration depends on the concurrency of the history rather than its length.
    pub(super) slot: u32,
}

/// The return of a required operation, by which it must have been linearized.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReturnEvent {
    pub(super) operation: u32,
    pub(super) slot: u32,
    /// The number of optional operations that were invoked before this return.
    pub(super) optional: u32,
    /// The offset in `SearchPlan::open` at which the list of operations pending at this return starts.
    open: u32,
}

/// An operation that may or may not have taken effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct OptionalOperation {
    pub(super) operation: u32,
    /// The most recent identical operation. The earlier one can always replace the later, so they are used in order of
    /// invocation.
    pub(super) duplicate_of: Option<u32>,
    /// The index of the first return from which no operation can distinguish this write from other unobserved writes,
    /// or `u32::MAX` if there is no such return.
    pub(super) interchangeable_from: u32,
}

/// The operations on one key, indexed for the search. Required operations are sorted by return time, and optional ones
/// (which may not have taken effect) by invocation time.
#[derive(Default)]
pub(super) struct SearchPlan {
    returns: Vec<ReturnEvent>,
    /// One list per return, concatenated. Each holds the returning operation, followed by the other pending operations.
    open: Vec<PendingOperation>,
    optional: Vec<OptionalOperation>,
    /// The optional operations that are not blind writes, and so can observe earlier operations.
    observers: Vec<u32>,
    slots: usize,
    /// The currently pending operations while the plan is being built. Afterwards, it holds those that never return.
    running: Vec<PendingOperation>,
    /// The bit positions that are available for reuse while the plan is being built.
    free: Vec<u32>,
}

impl SearchPlan {
    /// Builds the plan for the events of one key, replacing the previous contents.
    pub(super) fn build<M: Model>(
        &mut self,
        events: &[Event],
        operations: &[Operation<M::Operation, M::Result>],
        role: impl Fn(u32, &Operation<M::Operation, M::Result>) -> Requirement,
    ) {
        self.returns.clear();
        self.open.clear();
        self.optional.clear();
        self.observers.clear();
        self.slots = 0;
        self.running.clear();
        self.free.clear();
        for &event in events {
            match event {
                Event::Invoked(position) => match role(position, &operations[position as usize]) {
                    Requirement::Required => self.begin(position),
                    Requirement::Optional => self.add_optional::<M>(position, operations),
                    Requirement::Absent => {}
                },
                Event::Returned(position) => self.finish(position),
            }
        }
    }

    /// The required operations, in order of return.
    pub(super) fn returns(&self) -> &[ReturnEvent] {
        &self.returns
    }

    /// Returns the required operations that are pending at the given return event, starting with the one that returns.
    pub(super) fn open(&self, event: usize) -> &[PendingOperation] {
        let end = self.returns.get(event + 1).map_or(self.open.len(), |next| next.open as usize);
        &self.open[self.returns[event].open as usize..end]
    }

    /// The optional operations, in order of invocation.
    pub(super) fn optional(&self) -> &[OptionalOperation] {
        &self.optional
    }

    /// The optional operations invoked before a return.
    pub(super) fn optional_at(&self, event: usize) -> &[OptionalOperation] {
        &self.optional[..self.returns[event].optional as usize]
    }

    /// The indexes of the optional operations that are not blind writes.
    pub(super) fn observers(&self) -> &[u32] {
        &self.observers
    }

    /// Like [`observers`](Self::observers), but only those invoked before the given return.
    pub(super) fn observers_at(&self, event: usize) -> &[u32] {
        let end = self.returns[event].optional;
        &self.observers[..self.observers.partition_point(|&position| position < end)]
    }

    /// All required operations, including those whose return is not among the events.
    pub(super) fn required(&self) -> impl Iterator<Item = u32> {
        let returned = self.returns.iter().map(|due| due.operation);
        returned.chain(self.running.iter().map(|open| open.operation))
    }

    /// Marks an optional write as interchangeable with the other unobserved writes, starting at the return event
    /// `from`.
    pub(super) fn mark_interchangeable(&mut self, index: usize, from: u32) {
        self.optional[index].interchangeable_from = from;
    }

    /// The number of 64-bit words in the bitset of pending operations.
    pub(super) fn slot_words(&self) -> usize {
        self.slots.div_ceil(64)
    }

    /// The number of words in a bitset of optional operations.
    pub(super) fn optional_words(&self) -> usize {
        self.optional.len().div_ceil(64)
    }

    fn begin(&mut self, operation: u32) {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots += 1;
            to_u32(self.slots - 1)
        });
        self.running.push(PendingOperation { operation, slot });
    }

    fn add_optional<M: Model>(
        &mut self,
        operation: u32,
        operations: &[Operation<M::Operation, M::Result>],
    ) {
        let asked = |position: u32| &operations[position as usize].asked;
        let duplicate_of =
            self.optional.iter().rposition(|s| asked(s.operation) == asked(operation));
        if !M::overwrites(asked(operation)) {
            self.observers.push(to_u32(self.optional.len()));
        }
        self.optional.push(OptionalOperation {
            operation,
            duplicate_of: duplicate_of.map(to_u32),
            interchangeable_from: u32::MAX,
        });
    }

    fn finish(&mut self, operation: u32) {
        let Some(index) = self.running.iter().position(|open| open.operation == operation) else {
            return; // The operation is ignored, or optional.
        };
        let due = self.running.remove(index);
        let (optional, open) = (to_u32(self.optional.len()), to_u32(self.open.len()));
        self.returns.push(ReturnEvent { operation, slot: due.slot, optional, open });
        self.open.push(due);
        self.open.extend_from_slice(&self.running);
        self.free.push(due.slot);
    }
}

/// Narrows an index to the 32 bits in which it is stored.
pub(super) fn to_u32(position: usize) -> u32 {
    u32::try_from(position).expect("fewer than 2^32 operations and configurations")
}
