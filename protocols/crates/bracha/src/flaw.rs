//! Known bugs in implementations of reliable broadcast. A scenario can switch on any one of them.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: echo_by_majority }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "bracha/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Echoes from half of the nodes count as a quorum, so two quorums may have only Byzantine
    /// nodes in common.
    #[breaks(one_ready_value)]
    #[flaw(trigger = "Echo", scenario = "bracha/equivocation")]
    EchoByMajority,
    /// Receiving `Ready` from f + 1 nodes does not make a node send its own, so some honest nodes
    /// may never deliver.
    #[breaks(totality)]
    #[flaw(trigger = "ready_amplified", scenario = "bracha/selectively_silent_node")]
    NoAmplification,
    /// A second echo from the same node is counted as if it came from another node.
    #[breaks(one_ready_value, integrity)]
    #[flaw(trigger = "duplicate_echo", scenario = "bracha/equivocation_and_replay")]
    DuplicateEchoesCounted,
    /// A node accepts an initial value for a broadcast without verifying who sent it.
    ///
    /// As a result, any node can start a broadcast in another node's name.
    #[breaks(integrity)]
    #[flaw(trigger = "forged_sender_rejected", scenario = "bracha/impersonation")]
    SenderNotChecked,
    /// The echo quorum is always 2f + 1, which lets two values reach a quorum in a six-node
    /// cluster.
    #[breaks(one_ready_value, agreement)]
    #[flaw(trigger = "delivered", scenario = "bracha/six_nodes", name = "echo_2f_plus_1")]
    #[serde(rename = "echo_2f_plus_1")]
    Echo2fPlus1,
}
