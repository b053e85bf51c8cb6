//! What a run without a fault tells the table about the nodes.

use std::net::Ipv4Addr;
use std::ops::Range;

use sim_core::internal::timing::EffectClass;
use sim_core::{Duration, NodeId, Time};

/// What a run without a fault has shown about a period of time.
#[derive(Clone, Default, Debug)]
pub struct Rehearsal {
    /// The period.
    pub period: Range<Time>,
    /// The time by which each node had served each kind of request that it served at all.
    pub serving: Time,
    /// Whether the run stopped early, so that the first row will not pass.
    pub has_stopped: bool,
    /// How long the slowest smoke test takes, if there is one.
    pub smoke_length: Option<Duration>,
    /// Each node, in order.
    pub nodes: Vec<ObservedNode>,
}

impl Rehearsal {
    /// Whether the nodes served requests without exchanging a message or writing anything, as they do once a protocol has made
    /// its only decision.
    #[must_use]
    pub fn only_has_replies(&self) -> bool {
        let mut effects = self.nodes.iter().flat_map(|node| &node.effects).peekable();
        effects.peek().is_some() && effects.all(|class| *class == EffectClass::Request)
    }

    /// Treats all the work of each node as a part of the first request, together with one request that follows it.
    #[must_use]
    pub fn of_single_decision(mut self) -> Self {
        const REQUEST_AND_REPLY: usize = 2;
        for ObservedNode { effects, of_first_request, .. } in &mut self.nodes {
            let work = effects.iter().rposition(|class| *class != EffectClass::Request);
            *of_first_request =
                effects.len().min(work.map_or(0, |last| last + 1) + REQUEST_AND_REPLY);
        }
        self
    }
}

/// A restart whose effects the table needs to know, in order to kill the node after some of them.
pub struct Restart {
    /// The scenario of the row. Its fault that waits for an effect is to be left out.
    pub scenario: String,
    /// The node that restarts.
    pub node: NodeId,
    /// The period in which its effects count, which begins just before the restart.
    pub period: Range<Time>,
}

/// One node in a [`Rehearsal`].
#[derive(Clone, Debug)]
pub struct ObservedNode {
    /// The node's effects since the first request of the period began.
    pub effects: Vec<EffectClass>,
    /// How many of them it had by the end of one request, which is one with a write if there was any.
    pub of_first_request: usize,
    /// When it first sent or received a message from then on.
    pub first_message: Option<Time>,
    /// What the node is, if it is a Linux machine.
    pub traits: NodeTraits,
    /// The node's role when that request began.
    pub role: &'static str,
    /// What was running on the node.
    pub presence: NodePresence,
    /// The time from which the system has to survive the loss of this node, if it ever has to.
    pub may_be_lost_from: Option<Time>,
}

/// What decides which further rows a Linux machine gets.
#[derive(Clone, Debug)]
pub struct NodeTraits {
    /// Whether it runs a smoke test, and no part of the system.
    pub is_smoke_tester: bool,
    /// Whether it runs commands that must not fail during a fault.
    pub has_drivers: bool,
    /// Whether it is a service that another one depends on.
    pub has_dependants: bool,
    /// The dependants that Compose starts without waiting until this service is ready.
    pub early_dependants: Vec<NodeId>,
    /// The services that it depends on, directly or not, if a restart policy can start it without them.
    pub skipped_dependencies: Vec<NodeId>,
    /// An unused address, if it is a service that could return with one.
    pub spare_address: Option<Ipv4Addr>,
}

/// What is running on a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum NodePresence {
    /// The node has not started, or its program has finished for good.
    Nothing,
    /// A process that cannot receive a signal.
    Process,
    /// A Linux program.
    Server,
}
