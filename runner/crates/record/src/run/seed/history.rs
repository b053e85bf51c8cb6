//! The type-erased history of a run's client operations and their results.

use sim_core::engine::Simulator;
use sim_core::history::{GenericOperation, HistoryTimestamp, Outcome as OperationOutcome};
use sim_core::id::{ClientId, RequestId};

use sim_text::names::NodeNames;

/// A client operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Operation {
    /// The ID of the request, which consists of the client and a sequence number.
    pub id: RequestId,
    /// The operation and its arguments, as text.
    pub asked: String,
    /// When the operation was invoked.
    pub invoked: HistoryTimestamp,
    /// When the client got a result or gave up, or `None` if it was still waiting at the end of the run.
    pub ended: Option<HistoryTimestamp>,
    /// How the operation ended.
    pub how: OperationStatus,
    /// The formatted reply, if there was one.
    pub told: Option<String>,
    /// A protocol-independent representation of the operation, if the protocol provides one.
    pub reading: Option<GenericOperation>,
}

/// How an operation ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum OperationStatus {
    /// The client received a reply.
    Ok,
    /// The operation definitely had no effect.
    Refused,
    /// The operation may or may not have taken effect.
    Unknown,
}

impl OperationStatus {
    /// Returns `ok`, `refused` or `unknown`.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Refused => "refused",
            Self::Unknown => "unknown",
        }
    }
}

impl Operation {
    /// The client that invoked the operation.
    #[must_use]
    pub const fn client(&self) -> ClientId {
        self.id.client
    }
}

/// Returns the client operations of a finished run, in the order in which they were invoked.
pub(crate) fn operations_of(run: &dyn Simulator, names: &NodeNames) -> Vec<Operation> {
    let mut told = Vec::new();
    run.operations(&mut |operation| {
        let (how, result) = match operation.outcome {
            OperationOutcome::Ok(result) => (OperationStatus::Ok, Some(result)),
            OperationOutcome::Refused => (OperationStatus::Refused, None),
            OperationOutcome::Unknown => (OperationStatus::Unknown, None),
        };
        told.push(Operation {
            id: operation.id,
            asked: names.format(format_args!("{:?}", operation.asked)),
            invoked: operation.invoked,
            ended: operation.ended,
            how,
            told: result.map(|result| names.format(format_args!("{result:?}"))),
            reading: run.reading(told.len()),
        });
    });
    told
}
