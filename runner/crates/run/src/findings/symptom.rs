//! The ways in which a system can fail to work.

use sim_core::report::{Evidence, FailureKind};
use sim_core::{NodeId, RequestId};
use sim_text::names::NodeNames;
use sim_text::words::{listed, many};

/// The number of nodes that a message names.
const NAMED: usize = 7;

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
