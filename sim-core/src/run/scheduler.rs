//! Adversarial schedulers, which delay messages but never alter or drop them.
//!
//! In the model of Fischer, Lynch and Paterson (1985, §2), an adversary that can see the whole system state chooses
//! which message is received next, but every message must be received eventually. In this simulator, a message first
//! travels with its normal latency. When it is about to be delivered, the scheduler may delay it once, by a fixed
//! duration. A scheduler therefore cannot prevent a message from arriving.

use crate::contract::protocol::Protocol;
use crate::run::node::Node;
use crate::values::id::NodeId;

/// A function that decides whether to delay a message that is about to be delivered.
pub type DelayPredicate<P> = fn(&DueMessage<'_, P>) -> bool;

/// A message that is about to be delivered. This type also lets the scheduler inspect the state of every node (rule 9
/// in the crate docs).
///
/// ```
/// use sim_core::subject::{DelayPredicate, DueMessage};
/// # use sim_core::internal::Simulation;
/// # use sim_core::internal::example::MaxGossipNode;
/// # use sim_core::{Duration, MachineId, Time};
/// # let mut setup = sim_core::internal::example::asking(&[7]);
///
/// /// Delays numbers that the receiver does not know yet.
/// fn keep_in_the_dark(due: &DueMessage<'_, MaxGossipNode>) -> bool {
///     let (_, receiver) = due.processes().find(|(node, _)| *node == due.to).expect("it is up");
///     receiver.seen < *due.message
/// }
/// #
/// # let late = Duration::from_millis(20);
/// # setup.schedulers = vec![("keep_in_the_dark", keep_in_the_dark as DelayPredicate<MaxGossipNode>)];
/// # setup.plan.network.scheduler = Some(("keep_in_the_dark", late));
/// # let mut run = Simulation::new(setup);
/// # while run.process(MachineId(2)).is_none_or(|node| node.seen < 7) && run.next_event() {}
/// # // Without the delay it would arrive after 11 ms: `n0` broadcasts at 10 ms, and a message takes
/// # // 1 ms.
/// # assert_eq!(run.now(), Time::ZERO + Duration::from_millis(11) + late);
/// ```
pub struct DueMessage<'a, P: Protocol> {
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The message that is about to be delivered.
    pub message: &'a P::Message,
    pub(crate) nodes: &'a [Node<P>],
}

impl<'a, P: Protocol> DueMessage<'a, P> {
    /// Iterates over the running processes and their node IDs.
    pub fn processes(&self) -> impl Iterator<Item = (NodeId, &'a P)> + use<'a, P> {
        self.nodes.iter().filter_map(|node| Some((node.identity, node.process.as_ref()?)))
    }
}
