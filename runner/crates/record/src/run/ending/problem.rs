//! Describes what did not work in an ending.

use sim_core::client::ErrorReply;
use sim_core::history::{Outcome, Value};
use sim_core::report::{Evidence, FailureKind};
use sim_core::subject::DataEffect;
use sim_core::{Duration, NodeId, RequestId, Time};
use sim_text::durations::length;
use sim_text::names::NodeNames;
use sim_text::paths::visible;
use sim_text::words::{clipped, listed, many};

use super::Ending;
use super::prober::{Miss, Route};

/// The number of characters of a request or a reply that a message quotes.
const QUOTED: usize = 120;
/// The number of nodes that a message names.
const NAMED: usize = 7;

/// The first thing that did not work in one attempt.
#[derive(Clone)]
pub(crate) enum Problem {
    Symptom(Symptom),
    Loss(Evidence),
}

/// A way in which a system does not work.
#[derive(Clone)]
pub(crate) enum Symptom {
    NoNodeIsUp,
    NotReady {
        node: NodeId,
        state: String,
    },
    Request {
        id: Option<RequestId>,
        description: String,
    },
    SilentNodes(Vec<NodeId>),
    /// The system serves its workload without faults, but only a light load after them.
    Metastable,
}

impl From<Symptom> for Problem {
    fn from(symptom: Symptom) -> Self {
        Self::Symptom(symptom)
    }
}

/// A symptom that no fault explains.
pub(crate) struct Stuck {
    pub(crate) symptom: Symptom,
    /// The nodes that were up and connected, if there was an outage.
    pub(crate) among: Option<Vec<NodeId>>,
    /// Whether these nodes are known to be enough.
    pub(crate) is_declared: bool,
}

impl Stuck {
    pub(crate) fn evidence(&self, names: &NodeNames) -> Evidence {
        let mut request = None;
        let mut text = match &self.symptom {
            Symptom::NoNodeIsUp => "no node is up".to_owned(),
            Symptom::NotReady { node, state } => format!("{} {state}", names.node(*node)),
            Symptom::Request { id, description } => {
                request = *id;
                description.clone()
            }
            Symptom::SilentNodes(nodes) => {
                format!("{} did not respond to any request (`run.ending.ignore` lists nodes that need not)", node_list(nodes, names))
            }
            Symptom::Metastable => "the system did not recover from its faults until the load stopped, although it serves that load without them".to_owned(),
        };
        if let Some(nodes) = &self.among {
            let state = if nodes.len() == 1 { "was up" } else { "were up and connected" };
            text = format!("while {} {state}, {text}", node_list(nodes, names));
        }
        Evidence::new(FailureKind::Stuck, text).with_requests(request)
    }
}

fn node_list(nodes: &[NodeId], names: &NodeNames) -> String {
    let mut words: Vec<String> = nodes.iter().take(NAMED).map(|node| names.node(*node)).collect();
    words.extend((nodes.len() > NAMED).then(|| many((nodes.len() - NAMED) as u64, "other node")));
    listed(&words)
}

impl Ending<'_> {
    fn quote(&self, value: &dyn std::fmt::Debug) -> String {
        clipped(&self.scenario.names().format(format_args!("{value:?}")), QUOTED)
    }

    /// Describes an operation and its outcome.
    fn describe(&self, index: usize) -> String {
        let operation = self.prober.run.operation(index);
        let accesses = self.prober.run.data_accesses(index);
        let outcome = match (&operation.outcome, operation.error) {
            _ if operation.is_success()
                && matches!(&accesses[..], [only] if only.effect == DataEffect::Reads(Some(Value::Nil))) =>
            {
                "found nothing".to_owned()
            }
            (Outcome::Ok(result), _) => format!("returned {}", self.quote(result)),
            (_, Some(ErrorReply::Failed(error) | ErrorReply::Unreachable(error))) => {
                format!("failed with \"{}\"", visible(&clipped(error, QUOTED)))
            }
            _ => "got no result".to_owned(),
        };
        format!("{} `{}` {outcome}", operation.id, self.quote(operation.asked))
    }

    pub(crate) fn failed_request(&self, miss: &Miss, route: Route) -> Symptom {
        let id = miss.operation.map(|it| self.prober.run.operation(it).id);
        Symptom::Request { id, description: self.describe_miss(miss, route) }
    }

    pub(crate) fn describe_miss(&self, miss: &Miss, route: Route) -> String {
        let request = match route {
            Route::LosingReply => "a request whose first reply was lost",
            Route::WorkloadClient => "a request from the workload's own clients",
            Route::Pinned(node) | Route::PinnedRequest(node) | Route::PinnedSuccess(node) => {
                &format!("a request to {}", self.scenario.names().node(node))
            }
            Route::AnyNode => "a request",
        };
        let last = miss.operation.map(|index| format!(": {}", self.describe(index)));
        format!(
            "{request} failed {} in {} under a light load{}",
            many(miss.attempts as u64, "time"),
            length(Duration::from_millis(miss.duration.as_millis())),
            last.unwrap_or_default()
        )
    }

    pub(crate) fn lost_write(&self, write: usize, read: usize, is_sum: bool) -> Evidence {
        let symptom = if is_sum {
            "no node's sum includes it and all earlier ones"
        } else {
            "it can no longer be read"
        };
        let (run, write) = (&*self.prober.run, self.prober.run.operation(write));
        let text = format!(
            "lost write: {} `{}` was acknowledged at {}, but {symptom}: {}",
            write.id,
            self.quote(write.asked),
            length(write.ended.unwrap_or(write.invoked).time.since(Time::ZERO)),
            self.describe(read)
        );
        Evidence::anomaly(FailureKind::LOST_WRITE, text)
            .with_requests([write.id, run.operation(read).id])
    }
}
