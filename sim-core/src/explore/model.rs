//! The input of a search: a cluster, its script and its invariants.

use std::fmt;

use super::budget::StateSpaceBounds;
use crate::check::ExplorableInvariant;
use crate::contract::client::{Client, ScriptedTask};
use crate::contract::protocol::{Cluster, Protocol};
use crate::values::id::NodeId;

/// The input of an exhaustive search: a small cluster, its client requests and the invariants to check.
pub struct ExplorationModel<P: Protocol, C: Client<P>> {
    /// The nodes and their configs.
    pub cluster: Cluster<P::Config>,
    /// The client requests. Each client sends its requests in order, one at a time, but requests from different clients
    /// can interleave in any way. Their expected results are only checked on request.
    pub script: Vec<ScriptedTask<C::Task, C::Reply>>,
    /// The invariants to check, each paired with its name.
    pub invariants: Vec<(&'static str, Box<dyn ExplorableInvariant<P>>)>,
    /// Limits on the number of crashes, duplicated messages and timer firings in each explored run.
    pub budget: StateSpaceBounds,
    /// Decides whether two nodes are interchangeable, for symmetry reduction. See
    /// [`Subject::alike`](crate::subject::Subject::alike).
    pub alike: fn(&Cluster<P::Config>, NodeId, NodeId) -> bool,
    /// Decides whether a reply reports a failure. See [`Subject::is_failure`](crate::subject::Subject::is_failure).
    pub is_failure: fn(&C::Reply) -> bool,
    /// Decides whether a reply is of the named [kind](crate::subject::Subject::REPLY_KINDS).
    pub is_of_kind: fn(&C::Reply, &str) -> bool,
}

impl<P: Protocol, C: Client<P>> ExplorationModel<P, C> {
    /// Creates a model with no requests and no interchangeable nodes. Its bounds allow no crashes, duplicated messages
    /// or timer firings.
    #[must_use]
    pub fn new(cluster: Cluster<P::Config>) -> Self {
        let (script, invariants) = (Vec::new(), Vec::new());
        Self {
            cluster,
            script,
            invariants,
            budget: StateSpaceBounds::default(),
            alike: |_, _, _| false,
            is_failure: |_| false,
            is_of_kind: |_, _| false,
        }
    }
}

impl<P: Protocol, C: Client<P>> fmt::Debug for ExplorationModel<P, C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names: Vec<&str> = self.invariants.iter().map(|(name, _)| *name).collect();
        f.debug_struct("Model")
            .field("cluster", &self.cluster)
            .field("script", &self.script)
            .field("invariants", &names)
            .field("budget", &self.budget)
            .finish_non_exhaustive()
    }
}
