//! Known bugs in implementations of Byzantine agreement that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: keeps_one_relay_per_sender }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "byzantine_generals/swarm_of_seven")]
#[non_exhaustive]
pub enum Flaw {
    /// A general keeps only the last message from each sender, even if earlier ones were relayed
    /// along different paths.
    #[breaks(loyal_commander_obeyed, agreement)]
    #[flaw(trigger = "relayed_twice", scenario = "byzantine_generals/seven_generals")]
    KeepsOneRelayPerSender,
    /// The number of traitors to tolerate is computed from the number of generals, which yields
    /// zero for three generals.
    #[breaks(agreement)]
    #[flaw(
        trigger = "equivocation_proven",
        scenario = "byzantine_generals/three_generals_signed",
        no_swarm
    )]
    UnderestimatesTraitors,
    /// A general accepts a relayed order without verifying who sent it.
    ///
    /// As a result, any general can relay an order in another general's name.
    #[breaks(loyal_commander_obeyed, agreement)]
    #[flaw(
        trigger = "forged_sender_rejected",
        scenario = "byzantine_generals/impersonation",
        swarm = "byzantine_generals/swarm"
    )]
    SenderNotChecked,
    /// An order that carries only the commander's signature is still accepted in the last round.
    #[breaks(agreement)]
    #[flaw(
        trigger = "too_few_signatures",
        scenario = "byzantine_generals/late_signed_order",
        swarm = "byzantine_generals/signed_swarm"
    )]
    SignaturesNotCounted,
}
