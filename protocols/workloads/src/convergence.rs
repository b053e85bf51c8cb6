//! The `converges` liveness property, which checks that the replicas of an eventually consistent protocol end up in
//! agreement.

use std::collections::BTreeMap;
use std::fmt::Debug;

use sim_core::check::{LivenessChecker, Step};
use sim_core::subject::{Property, Subject};
use sim_core::{NodeId, Protocol, RequestId, Time};

/// A node that holds a copy of the replicated value. Implement this trait to use the `converges` property.
pub trait Replica: Protocol {
    /// The replicated value: `u64` for a counter, `BTreeSet<u64>` for a set, and any type for the
    /// other workloads.
    type Value: PartialEq + Debug;

    /// Returns the value that a client would get by reading from this node. This method is called after every step.
    fn value(&self) -> Self::Value;
}

/// Tracks the acknowledged updates, all of which must be included in the converged value.
pub(crate) trait AcknowledgedUpdates<P: Replica>: Default {
    /// Records a reply. A request may be answered more than once.
    fn note(&mut self, id: RequestId, reply: &P::Reply);

    /// Describes an acknowledged update that is missing from `value`, or returns `None` if all are included.
    fn missing_from(&self, value: &P::Value) -> Option<String>;
}

/// An implementation that does not track any updates. Use it for workloads in which an acknowledged update may
/// legitimately be overwritten by a later update.
impl<P: Replica> AcknowledgedUpdates<P> for () {
    fn note(&mut self, _: RequestId, _: &P::Reply) {}

    fn missing_from(&self, _: &P::Value) -> Option<String> {
        None
    }
}

/// `converges`: all running nodes end up with the same [value](Replica).
#[must_use]
pub const fn converges<S: Subject<Protocol: Replica>>() -> Property<S> {
    let about = "all running nodes end up with the same value";
    Property::eventually::<Convergence<S::Protocol, ()>>("converges", about)
}

/// A liveness check that holds while all running nodes have the same value, and that value includes every acknowledged
/// update tracked by `A`.
pub(crate) struct Convergence<P: Replica, A> {
    values: BTreeMap<NodeId, P::Value>,
    acknowledged: A,
    since: Option<Time>,
}

impl<P: Replica, A: Default> Default for Convergence<P, A> {
    fn default() -> Self {
        Self { values: BTreeMap::new(), acknowledged: A::default(), since: None }
    }
}

impl<P: Replica, A: AcknowledgedUpdates<P>> Convergence<P, A> {
    /// Returns the value shared by all running nodes, or `None` if they disagree or no node is running.
    fn common(&self) -> Option<&P::Value> {
        let mut values = self.values.values();
        values.next().filter(|first| values.all(|value| value == *first))
    }

    fn update(&mut self, time: Time) {
        let is_met =
            self.common().is_some_and(|value| self.acknowledged.missing_from(value).is_none());
        self.since = is_met.then(|| self.since.unwrap_or(time));
    }
}

impl<P: Replica, A: AcknowledgedUpdates<P>> LivenessChecker<P> for Convergence<P, A> {
    fn observe(&mut self, step: &Step<'_, P>) {
        let mut has_changed = false;
        for (id, reply) in step.replies() {
            self.acknowledged.note(id, reply);
            has_changed = true;
        }
        if let Some(value) = step.state.map(P::value)
            && self.values.get(&step.node) != Some(&value)
        {
            self.values.insert(step.node, value);
            has_changed = true;
        }
        if has_changed {
            self.update(step.time);
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.values.remove(&node);
        self.update(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn must_last(&self) -> bool {
        true
    }

    fn is_undone_by_requests(&self) -> bool {
        true
    }

    fn unmet_precondition(&self) -> Option<String> {
        self.values.is_empty().then(|| "no node is running".into())
    }

    fn waiting_for(&self) -> String {
        let missing = self.common().and_then(|value| self.acknowledged.missing_from(value));
        if let Some(missing) = missing {
            return format!("all nodes agree, but {missing}");
        }
        let values = self.values.iter().map(|(node, value)| format!("{node} has {value:?}"));
        values.collect::<Vec<_>>().join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        let missing = self.common().and_then(|value| self.acknowledged.missing_from(value));
        Some(if missing.is_some() { "lost update" } else { "replicas differ" })
    }
}
