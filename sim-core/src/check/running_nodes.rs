//! Properties that are plain functions of all running nodes.

use std::fmt;
use std::hash::{Hash, Hasher};

use super::{ExplorableInvariant, Invariant, LivenessChecker, Step};
use crate::contract::protocol::Protocol;
use crate::values::id::NodeId;
use crate::values::time::Time;

/// A condition on all running nodes. If it does not hold, it returns an explanation in one sentence.
pub type ClusterCondition<P> = fn(&RunningNodes<'_, P>) -> Result<(), String>;

/// The name of a coverage point, and the condition on all running nodes under which a run reaches it.
pub(crate) type ClusterPoint<P> = (&'static str, fn(&RunningNodes<'_, P>) -> bool);

/// The states of the nodes that are up or paused, without any Byzantine ones.
///
/// An invariant does not see a node while it waits for a [flush](crate::Context::flush), because that step is not yet
/// complete. List a function like this one under `always` or `eventually` in `#[subject(…)]`:
///
/// ```
/// use sim_core::check::RunningNodes;
/// # use sim_core::internal::example::{asking, MaxGossipNode};
///
/// fn all_know_seven(nodes: &RunningNodes<MaxGossipNode>) -> Result<(), String> {
///     match nodes.iter().find(|(_, node)| node.seen != 7) {
///         Some((id, node)) => Err(format!("{id} knows only {}", node.seen)),
///         None => Ok(()),
///     }
/// }
/// ```
pub struct RunningNodes<'a, P> {
    now: Time,
    machines: usize,
    process: &'a dyn Fn(usize) -> Option<(NodeId, &'a P)>,
}

impl<'a, P: Protocol> RunningNodes<'a, P> {
    pub(crate) fn new(
        now: Time,
        machines: usize,
        process: &'a dyn Fn(usize) -> Option<(NodeId, &'a P)>,
    ) -> Self {
        Self { now, machines, process }
    }

    /// Iterates over the nodes and their states.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, &'a P)> + Clone + use<'a, P> {
        (0..self.machines).filter_map(self.process)
    }

    /// Returns the state of a node, if it is running.
    #[must_use]
    pub fn get(&self, node: NodeId) -> Option<&'a P> {
        self.iter().find_map(|(id, state)| (id == node).then_some(state))
    }

    /// The true simulated time, from which the nodes' clocks may differ.
    #[must_use]
    pub const fn now(&self) -> Time {
        self.now
    }

    /// Creates the checker of an invariant: `condition` must hold after every step.
    #[must_use]
    pub fn always(condition: ClusterCondition<P>) -> Box<dyn ExplorableInvariant<P>> {
        Box::new(Always(condition))
    }

    /// Creates the checker of a liveness property: once faults and requests have ended, `condition` must become true
    /// and stay true.
    #[must_use]
    pub fn eventually(condition: ClusterCondition<P>) -> Box<dyn LivenessChecker<P>> {
        Box::new(Eventually { condition, met_since: None, last_reason: None, last_undone: None })
    }
}

impl<P: Protocol> fmt::Debug for RunningNodes<'_, P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

struct Always<P>(ClusterCondition<P>);

impl<P> Clone for Always<P> {
    fn clone(&self) -> Self {
        Self(self.0)
    }
}

impl<P> Hash for Always<P> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<P: Protocol> Invariant<P> for Always<P> {
    fn observe(&mut self, _: &Step<'_, P>) -> Result<(), String> {
        Ok(())
    }

    fn cluster_condition(&self) -> Option<ClusterCondition<P>> {
        Some(self.0)
    }
}

struct Eventually<P> {
    condition: ClusterCondition<P>,
    /// The time since which the condition has held, or why it does not hold. This is `None` while no node is running.
    met_since: Option<Result<Time, String>>,
    /// Why the condition was false the last time, before its latest evaluation.
    last_reason: Option<String>,
    last_undone: Option<Time>,
}

impl<P: Protocol> LivenessChecker<P> for Eventually<P> {
    fn observe(&mut self, _: &Step<'_, P>) {}

    fn observes_cluster(&self) -> bool {
        true
    }

    fn observe_cluster(&mut self, nodes: &RunningNodes<'_, P>) {
        let before = self.met_since();
        let since = before.unwrap_or(nodes.now);
        if let Some(Err(reason)) = self.met_since.take() {
            self.last_reason = Some(reason);
        }
        self.met_since = nodes.iter().next().map(|_| (self.condition)(nodes).map(|()| since));
        if before.is_some() && matches!(self.met_since, Some(Err(_))) {
            self.last_undone = Some(nodes.now);
        }
    }

    fn last_undone(&self) -> Option<Time> {
        self.last_undone
    }

    fn met_since(&self) -> Option<Time> {
        self.met_since.as_ref()?.as_ref().ok().copied()
    }

    fn must_last(&self) -> bool {
        true
    }

    fn is_undone_by_requests(&self) -> bool {
        true
    }

    fn unmet_precondition(&self) -> Option<String> {
        self.met_since.is_none().then(|| self.waiting_for())
    }

    fn waiting_for(&self) -> String {
        match &self.met_since {
            None => "no node is running".into(),
            Some(Ok(since)) => match &self.last_reason {
                Some(reason) => format!("until {since}, {reason}"),
                None => format!("no node was running until {since}"),
            },
            Some(Err(reason)) => reason.clone(),
        }
    }
}
