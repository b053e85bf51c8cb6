//! The flaws of reliable broadcast that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: echo_by_majority }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "bracha/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Half of the nodes are enough echoes, and two halves may share only Byzantine nodes.
    #[breaks(one_ready_value)]
    #[flaw(trigger = "Echo", scenario = "bracha/equivocation")]
    EchoByMajority,
    /// A node does not join f + 1 that are ready, so that one may deliver alone.
    #[breaks(totality)]
    #[flaw(trigger = "joined_the_ready", scenario = "bracha/mute_towards_some")]
    NoAmplification,
    /// A second echo of the same node counts as another node's.
    #[breaks(one_ready_value, integrity)]
    #[flaw(trigger = "copied_echo", scenario = "bracha/equivocation_and_replay")]
    DuplicateEchoesCounted,
    /// A node accepts a value in the name of an origin that did not send it.
    ///
    /// Any node can begin a broadcast in the name of another.
    #[breaks(integrity)]
    #[flaw(trigger = "false_name", scenario = "bracha/in_anothers_name")]
    SenderNotChecked,
    /// 2f + 1 echoes are enough, and not only of 3f + 1 nodes: of six, two values may have them.
    ///
    /// A value needs 2f + 1 echoes, whatever the number of nodes.
    #[breaks(one_ready_value, agreement)]
    #[flaw(trigger = "delivered", scenario = "bracha/six_nodes", name = "echo_2f_plus_1")]
    Echo2fPlus1,
}
