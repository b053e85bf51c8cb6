//! The history of client operations and their results, which is the input to consistency checkers.

mod data_flow;
pub(crate) mod deliveries;
mod projection;
mod reading;

pub use data_flow::DataFlow;
use deliveries::RequestDelivery;
pub use reading::{Access, GenericOperation, Value};

pub use crate::values::outcome::Outcome;

use crate::values::id::{ClientId, RequestId};
use crate::values::time::Time;

/// The timestamp of an invocation or completion. A sequence number orders events that have the same simulated time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct HistoryTimestamp {
    /// The simulated time.
    pub time: Time,
    /// The sequence number of this event among all invocations and completions in the run.
    pub order: u64,
}

/// An entry in a history: a client operation with its start and end times and its outcome.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Operation<O, R> {
    /// The ID of the request.
    pub id: RequestId,
    /// The operation that the client invoked.
    pub request: O,
    /// When the operation was invoked.
    pub invoked: HistoryTimestamp,
    /// When the client got the result or gave up; `None` if it was still waiting at the end of the
    /// run.
    pub ended: Option<HistoryTimestamp>,
    /// The outcome, which is [`Outcome::Unknown`] while the client is waiting.
    pub outcome: Outcome<R>,
}

/// Every operation of a run, in order of invocation.
///
/// ```
/// use sim_core::history::{History, Outcome};
/// use sim_core::{ClientId, Duration, RequestId, Time};
///
/// let (id, at) = (RequestId { client: ClientId(0), number: 1 }, Duration::from_millis);
/// let mut history = History::default();
/// history.invoke(id, "put", Time::ZERO + at(1));
/// assert_eq!(history.open(id.client).map(|operation| operation.request), Some("put"));
/// history.complete(id.client, Outcome::Ok("done"), Time::ZERO + at(2));
/// assert!(history.open(id.client).is_none());
/// assert_eq!(history.operations()[0].outcome, Outcome::Ok("done"));
/// ```
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct History<O, R> {
    operations: Vec<Operation<O, R>>,
    /// The index of each client's pending operation, if any. A client has at most one operation in progress.
    open: Vec<Option<usize>>,
    pub(crate) deliveries: deliveries::DeliveryLog,
    moments: u64,
    faults_ended: Option<Time>,
}

impl<O, R> Default for History<O, R> {
    fn default() -> Self {
        Self {
            operations: Vec::new(),
            open: Vec::new(),
            deliveries: deliveries::DeliveryLog::default(),
            moments: 0,
            faults_ended: Some(Time::ZERO),
        }
    }
}

impl<O, R> History<O, R> {
    /// The operations, in order of invocation.
    #[must_use]
    pub fn operations(&self) -> &[Operation<O, R>] {
        &self.operations
    }

    /// Returns the time at which the run's last fault ended, or `None` if a fault was still active at the end of the
    /// run. To check the final state, only use reads that began long enough after this time for the system to have
    /// converged.
    #[must_use]
    pub const fn faults_ended(&self) -> Option<Time> {
        self.faults_ended
    }

    pub(crate) const fn set_faults_ended(&mut self, time: Option<Time>) {
        self.faults_ended = time;
    }

    /// Returns when a process received a request, or `None` if none did. This is only recorded for nodes with files.
    #[doc(hidden)]
    #[must_use]
    pub fn delivery(&self, id: RequestId) -> Option<RequestDelivery> {
        self.deliveries.get(id)
    }

    /// Returns the operation that `client` has in progress, if any.
    #[must_use]
    pub fn open(&self, client: ClientId) -> Option<&Operation<O, R>> {
        Some(&self.operations[self.open_index(client)?])
    }

    /// Returns the index of the operation that `client` has in progress, if any.
    pub(crate) fn open_index(&self, client: ClientId) -> Option<usize> {
        *self.open.get(client.index())?
    }

    /// Records the invocation of an operation.
    ///
    /// # Panics
    ///
    /// Panics if the client's previous operation has not completed. A client performs only one operation at a time.
    pub fn invoke(&mut self, id: RequestId, request: O, time: Time) {
        let client = id.client.index();
        if self.open.len() <= client {
            self.open.resize(client + 1, None);
        }
        assert!(
            self.open[client].is_none(),
            "{id} was invoked while its client still had a pending operation"
        );
        self.open[client] = Some(self.operations.len());
        let invoked = self.moment(time);
        let outcome = Outcome::Unknown;
        self.operations.push(Operation { id, request, invoked, ended: None, outcome });
    }

    /// Records the outcome of a client's pending operation, and returns the operation.
    ///
    /// # Panics
    ///
    /// Panics if the client has no pending operation.
    pub fn complete(
        &mut self,
        client: ClientId,
        outcome: Outcome<R>,
        time: Time,
    ) -> &Operation<O, R> {
        let open = self.open.get_mut(client.index()).and_then(Option::take);
        let position = open.expect("a client can only complete an operation that it has invoked");
        let ended = self.moment(time);
        let operation = &mut self.operations[position];
        operation.ended = Some(ended);
        operation.outcome = outcome;
        operation
    }

    /// Removes all operations, keeping the allocations.
    pub fn clear(&mut self) {
        self.operations.clear();
        self.open.clear();
        self.deliveries = deliveries::DeliveryLog::default();
        self.moments = 0;
    }

    /// The number of invocations and completions so far.
    pub(crate) const fn moments(&self) -> u64 {
        self.moments
    }

    fn moment(&mut self, time: Time) -> HistoryTimestamp {
        self.moments += 1;
        HistoryTimestamp { time, order: self.moments }
    }
}
