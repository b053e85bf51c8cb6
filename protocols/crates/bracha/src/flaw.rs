//! The flaws of reliable broadcast that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: echo_by_majority }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "bracha/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Echoes from half of the nodes count as a quorum, so two quorums may have only Byzantine
    /// nodes in common.
    #[breaks(one_ready_value)]
    #[flaw(trigger = "Echo", scenario = "bracha/equivocation")]
    EchoByMajority,
    /// A node does not send `Ready` after f + 1 others have, so one honest node may deliver while
    /// the rest never do.
    #[breaks(totality)]
    #[flaw(trigger = "joined_the_ready", scenario = "bracha/mute_towards_some")]
    NoAmplification,
    /// A second echo from the same node is counted as if it came from another node.
    #[breaks(one_ready_value, integrity)]
    #[flaw(trigger = "copied_echo", scenario = "bracha/equivocation_and_replay")]
    DuplicateEchoesCounted,
    /// A node accepts an initial value without checking that it came from the origin of the
    /// broadcast.
    ///
    /// Any node can begin a broadcast in the name of another.
    #[breaks(integrity)]
    #[flaw(trigger = "false_name", scenario = "bracha/in_anothers_name")]
    SenderNotChecked,
    /// The echo quorum is 2f + 1 whatever the cluster size, so with six nodes two values can both
    /// reach a quorum.
    ///
    /// A value needs 2f + 1 echoes, whatever the number of nodes.
    #[breaks(one_ready_value, agreement)]
    #[flaw(trigger = "delivered", scenario = "bracha/six_nodes", name = "echo_2f_plus_1")]
    Echo2fPlus1,
}
