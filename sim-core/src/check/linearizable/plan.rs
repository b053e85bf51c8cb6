//! The operations that a search must linearize, ordered by the time at which they return.
//!
//! The plan is computed once per key, before the search starts.

use super::Model;
use super::partition::Event;
use crate::observe::history::{Operation, Outcome};

/// Whether the search must, may or must not include an operation in a linearization.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum InclusionRequirement {
    /// The operation must take effect before it returns, and must produce its recorded result. However, if the events
    /// being checked do not include its return, it does not have to take effect at all.
    Required,
    /// The operation may take effect at any time after its invocation, with any result, or never.
    Optional,
    /// The operation is ignored.
    Absent,
}

impl InclusionRequirement {
    /// Determines whether an operation is required, optional or ignored, based on its recorded outcome.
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
    /// The position of this operation's bit in the bitset that is stored in each search state. Operations that do not
    /// overlap in time can share a position, so the size of the bitset depends on how many operations are concurrent,
    /// not on the length of the history.
    pub(super) slot: u32,
}

/// The event in which a required operation returns. The operation must be linearized before this event.
#[derive(Clone, Copy, Debug)]
pub(super) struct ReturnEvent {
    pub(super) operation: u32,
    pub(super) slot: u32,
    /// The number of optional operations that were invoked before this return.
    pub(super) optional: u32,
    /// The start of this event's list of pending operations, as an offset into `SearchPlan::open`.
    open: u32,
}

/// An operation that may or may not have taken effect.
#[derive(Clone, Copy, Debug)]
pub(super) struct OptionalOperation {
    pub(super) operation: u32,
    /// The most recent earlier operation that is identical to this operation, if any. The earlier operation can be
    /// linearized wherever the later operation can, so the search only tries identical operations in order of
    /// invocation.
    pub(super) duplicate_of: Option<u32>,
    /// The index of the return event at which this write becomes interchangeable with other unobserved writes, meaning
    /// that no remaining operation can tell them apart. This is `u32::MAX` if that never happens.
    pub(super) interchangeable_from: u32,
}

/// The operations on one key, indexed for the search. Required operations are sorted by return time. Optional
/// operations, which may or may not have taken effect, are sorted by invocation time.
#[derive(Default)]
pub(super) struct SearchPlan {
    returns: Vec<ReturnEvent>,
    /// The lists of operations that are pending at each return event, concatenated into one vector. Each list starts
    /// with the operation that is returning.
    open: Vec<PendingOperation>,
    optional: Vec<OptionalOperation>,
    /// The optional operations whose behaviour can depend on earlier operations. This is all of them except for blind
    /// writes, which ignore the previous state.
    observers: Vec<u32>,
    slots: usize,
    /// While the plan is being built, this holds the operations that have been invoked but have not returned yet. Once
    /// the plan is complete, only the operations that never return are left.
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
        role: impl Fn(u32, &Operation<M::Operation, M::Result>) -> InclusionRequirement,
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
                    InclusionRequirement::Required => self.begin(position),
                    InclusionRequirement::Optional => self.add_optional::<M>(position, operations),
                    InclusionRequirement::Absent => {}
                },
                Event::Returned(position) => self.finish(position),
            }
        }
    }

    /// The required operations, in order of return.
    pub(super) fn returns(&self) -> &[ReturnEvent] {
        &self.returns
    }

    /// Returns the required operations that are pending at the given return event. The first element is the operation
    /// that is returning.
    #[inline]
    pub(super) fn open(&self, event: usize) -> &[PendingOperation] {
        let end = self.returns.get(event + 1).map_or(self.open.len(), |next| next.open as usize);
        &self.open[self.returns[event].open as usize..end]
    }

    /// The optional operations, in order of invocation.
    pub(super) fn optional(&self) -> &[OptionalOperation] {
        &self.optional
    }

    /// Returns the optional operations that were invoked before the given return event.
    pub(super) fn optional_at(&self, event: usize) -> &[OptionalOperation] {
        &self.optional[..self.returns[event].optional as usize]
    }

    /// Returns the indexes of the optional operations that can depend on the previous state, which excludes blind
    /// writes.
    pub(super) fn observers(&self) -> &[u32] {
        &self.observers
    }

    /// Like [`observers`](Self::observers), but only includes operations that were invoked before the given return
    /// event.
    #[inline]
    pub(super) fn observers_at(&self, event: usize) -> &[u32] {
        let end = self.returns[event].optional;
        &self.observers[..self.observers.partition_point(|&position| position < end)]
    }

    /// Iterates over all required operations, including any that have not returned by the end of the events being
    /// checked.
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

    #[inline]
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
        let request = |position: u32| &operations[position as usize].request;
        let duplicate_of =
            self.optional.iter().rposition(|s| request(s.operation) == request(operation));
        if !M::overwrites(request(operation)) {
            self.observers.push(to_u32(self.optional.len()));
        }
        self.optional.push(OptionalOperation {
            operation,
            duplicate_of: duplicate_of.map(to_u32),
            interchangeable_from: u32::MAX,
        });
    }

    #[inline]
    fn finish(&mut self, operation: u32) {
        let Some(index) = self.running.iter().position(|open| open.operation == operation) else {
            return; // The operation is ignored, or optional.
        };
        // Most operations overlap with no other on their key, and even an empty copy costs a call.
        let is_alone = self.running.len() == 1;
        let due = if is_alone { self.running.swap_remove(0) } else { self.running.remove(index) };
        let (optional, open) = (to_u32(self.optional.len()), to_u32(self.open.len()));
        self.returns.push(ReturnEvent { operation, slot: due.slot, optional, open });
        self.open.push(due);
        if !is_alone {
            self.open.extend_from_slice(&self.running);
        }
        self.free.push(due.slot);
    }
}

/// Converts an index to `u32` for compact storage. Panics if it does not fit.
#[inline]
pub(super) fn to_u32(position: usize) -> u32 {
    u32::try_from(position).expect("fewer than 2^32 operations and configurations")
}
