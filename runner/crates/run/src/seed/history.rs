//! The type-erased history of a run's client operations and their results.

use sim_core::history::{GenericOperation, HistoryTimestamp, Outcome as OperationOutcome};
use sim_core::internal::engine::Simulator;
use sim_core::{ClientId, RequestId};
use sim_text::names::NodeNames;

use crate::scenario::RunnableScenario;
use crate::seed::capture::History;
use crate::seed::options::RunOptions;

/// A client operation.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Operation {
    /// The ID of the request, which consists of the client and a sequence number.
    pub id: RequestId,
    /// The operation and its arguments, as text.
    pub request: String,
    /// When the operation was invoked.
    pub invoked: HistoryTimestamp,
    /// When the client got a result or gave up, or `None` if it was still waiting at the end of the run.
    pub ended: Option<HistoryTimestamp>,
    /// How the operation ended.
    pub how: OperationStatus,
    /// The formatted reply, if there was one.
    pub reply: Option<String>,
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
    let mut reply = Vec::new();
    run.operations(&mut |operation| {
        let (how, result) = match operation.outcome {
            OperationOutcome::Ok(result) => (OperationStatus::Ok, Some(result)),
            OperationOutcome::Refused => (OperationStatus::Refused, None),
            OperationOutcome::Unknown => (OperationStatus::Unknown, None),
        };
        reply.push(Operation {
            id: operation.id,
            request: names.format(format_args!("{:?}", operation.request)),
            invoked: operation.invoked,
            ended: operation.ended,
            how,
            reply: result.map(|result| names.format(format_args!("{result:?}"))),
            reading: run.reading(reply.len()),
        });
    });
    reply
}

impl RunnableScenario {
    /// Runs the scenario with the given seed, and returns the operations from its `script` section. Each operation is
    /// labelled with the node that it was sent to or the client that sent it. If there is no script, returns an empty
    /// list without running the scenario.
    pub fn script_history(&self, seed: u64) -> Vec<(String, Operation)> {
        if self.scenario.script.is_empty() && self.scenario.asks.is_empty() {
            return Vec::new();
        }
        let run = self.run(seed, RunOptions::capturing(History));
        let (mut history, report, scripted) = (run.captured, run.report, self.scripted_clients());
        history
            .retain(|it| scripted.contains(&it.client().0) || report.is_late_client(it.client()));
        // Each node that receives scripted requests has its own local client. Local clients get their IDs in node
        // order, starting after the workload's clients.
        let beside: Vec<_> = self.nodes_with_local_client().into_iter().collect();
        let sender = |operation: &Operation| {
            let place = operation.client().0.checked_sub(self.settings().plan.clients.count);
            let late = report.late_clients.iter().find(|(_, late)| **late == operation.client());
            match late.map(|(node, _)| node).or_else(|| beside.get(place? as usize)) {
                Some(node) => self.names().node(*node),
                None => self.names().client(operation.client()),
            }
        };
        history.into_iter().map(|operation| (sender(&operation), operation)).collect()
    }
}
