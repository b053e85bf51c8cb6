//! Checks a protocol's invariants against event logs produced by external implementations of that protocol.
//!
//! Each node's state is reconstructed from the events that it logged. The invariants are checked against that state
//! after every event, just as they are checked after every step of a simulation.

use std::any::Any;

use erased_serde::{Deserializer, Serialize as Writable};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::RunnableSubject;
use crate::check::Step;
use crate::contract::protocol::{Cluster, Protocol};
use crate::observe::events::ProcessView;
use crate::observe::tracer::TraceCodec;
use crate::subject::{CheckerFactory, ConfigOf, InvariantOf, Subject};
use crate::values::id::{MachineId, NodeId};
use crate::values::time::Time;

/// Reconstructs the state of each node from the events in a trace.
pub trait StateReconstructor<P: Protocol>: Default + 'static {
    /// An event that a node logs.
    type Event: Serialize + DeserializeOwned;

    /// The invariants that can be checked from these events. Each is paired with the name of an event that the trace
    /// must contain for the check to be meaningful.
    const CHECKS: &'static [[&'static str; 2]];

    /// Applies an event to a node, and returns the node's new state and its number of restarts. `named` resolves the
    /// node names that appear in the event.
    ///
    /// # Errors
    ///
    /// Returns an error if the event is inconsistent with earlier events.
    fn apply(
        &mut self,
        node: NodeId,
        event: Self::Event,
        named: &mut dyn FnMut(&str) -> NodeId,
    ) -> Result<(&P, u32), String>;

    /// Returns the events that a node would log when changing from its previous state to `state`.
    fn tell(
        &mut self,
        node: NodeId,
        state: &P,
        has_restarted: bool,
        name: &dyn Fn(NodeId) -> String,
    ) -> Vec<Self::Event>;
}

/// Creates a checker for the event logs of other implementations of `S`. Use this as the value of [`Subject::TRACER`].
///
/// ```
/// # use std::collections::BTreeMap;
/// # use sim_core::internal::engine::StateReconstructor;
/// # use sim_core::internal::example::{MaxGossipNode, MaxGossipSubject};
/// # use sim_core::protocol::Cluster;
/// # use sim_core::{Duration, Protocol};
/// use serde::de::value::{Error, MapDeserializer};
/// use sim_core::internal::engine;
/// use sim_core::NodeId;
/// # #[derive(Default)]
/// # struct LoggedNodes(BTreeMap<NodeId, MaxGossipNode>);
/// # impl StateReconstructor<MaxGossipNode> for LoggedNodes {
/// #     type Event = BTreeMap<String, u64>;
/// #     const CHECKS: &'static [[&'static str; 2]] = &[];
/// #     fn apply(
/// #         &mut self,
/// #         node: NodeId,
/// #         event: Self::Event,
/// #         _: &mut dyn FnMut(&str) -> NodeId,
/// #     ) -> Result<(&MaxGossipNode, u32), String> {
/// #         let new = || MaxGossipNode::new(NodeId(0), &Cluster::new(vec![Duration::ZERO]));
/// #         let state = self.0.entry(node).or_insert_with(new);
/// #         state.seen = *event.get("heard").ok_or("write `heard`")?;
/// #         Ok((state, 0))
/// #     }
/// #     fn tell(
/// #         &mut self,
/// #         _: NodeId,
/// #         _: &MaxGossipNode,
/// #         _: bool,
/// #         _: &dyn Fn(NodeId) -> String,
/// #     ) -> Vec<Self::Event> {
/// #         Vec::new()
/// #     }
/// # }
///
/// let mut tracer = engine::tracer::<MaxGossipSubject, LoggedNodes>();
/// let mut read = |event: [(&'static str, u64); 1]| {
///     let event = MapDeserializer::<_, Error>::new(event.into_iter());
///     let event = &mut <dyn erased_serde::Deserializer<'_>>::erase(event);
///     tracer.read(NodeId(0), event, &mut |_| NodeId(0))
/// };
/// assert_eq!(read([("heard", 7)]), Ok(Vec::new()));
/// assert_eq!(read([("said", 7)]), Err("write `heard`".into()));
/// ```
///
/// # Panics
///
/// Panics if an invariant named in [`StateReconstructor::CHECKS`] is not one of the protocol's invariants.
#[must_use]
pub fn tracer<S: RunnableSubject, T: StateReconstructor<S::Protocol>>() -> Box<dyn TraceCodec> {
    let cluster = Cluster::new(vec![ConfigOf::<S>::default()]);
    let mut invariants = Vec::new();
    for [name, _] in T::CHECKS {
        let property = S::PROPERTIES.iter().find(|property| property.name == *name);
        match property.map(|property| &property.check) {
            Some(CheckerFactory::Invariant(make)) => invariants.push((*name, make(&cluster))),
            _ => panic!("{} has no invariant named `{name}`", S::NAME),
        }
    }
    Box::new(TypedTraceCodec::<S, T> { nodes: T::default(), invariants })
}

/// The implementation of [`TraceCodec`] for the protocol `S`.
struct TypedTraceCodec<S: Subject, T> {
    nodes: T,
    /// The invariants that have not been violated so far.
    invariants: Vec<(&'static str, InvariantOf<S>)>,
}

impl<S: Subject, T: StateReconstructor<S::Protocol>> TraceCodec for TypedTraceCodec<S, T> {
    fn checks(&self) -> &'static [[&'static str; 2]] {
        T::CHECKS
    }

    fn read(
        &mut self,
        node: NodeId,
        event: &mut dyn Deserializer<'_>,
        named: &mut dyn FnMut(&str) -> NodeId,
    ) -> Result<Vec<(&'static str, String)>, String> {
        let event = erased_serde::deserialize(event).map_err(|wrong| wrong.to_string())?;
        let (state, incarnation) = self.nodes.apply(node, event, named)?;
        let (time, machine, state) = (Time::ZERO, MachineId(node.0), Some(state));
        let step = Step { time, machine, node, incarnation, state, effects: &[] };
        let mut violated = Vec::new();
        self.invariants.retain_mut(|(name, invariant)| match invariant.observe(&step) {
            Ok(()) => true,
            Err(message) => {
                violated.push((*name, message));
                false
            }
        });
        Ok(violated)
    }

    fn write(
        &mut self,
        node: NodeId,
        process: &ProcessView<'_>,
        has_restarted: bool,
        name: &dyn Fn(NodeId) -> String,
        out: &mut dyn FnMut(&dyn Writable),
    ) {
        let state: &dyn Any = process.state;
        let state = state.downcast_ref().expect("a process of this protocol");
        for event in self.nodes.tell(node, state, has_restarted, name) {
            out(&event);
        }
    }
}
