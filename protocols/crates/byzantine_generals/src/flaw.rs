//! Known bugs in implementations of Byzantine agreement that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: overwrites_relays }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "byzantine_generals/swarm_of_seven")]
#[non_exhaustive]
pub enum Flaw {
    /// A general keeps only the last message from each sender, even if earlier ones were relayed
    /// along different paths.
    #[breaks(loyal_commander_obeyed, same_order)]
    #[flaw(trigger = "relayed_twice", scenario = "byzantine_generals/seven")]
    OverwritesRelays,
    /// The number of traitors to tolerate is computed from the number of generals, which yields
    /// zero for three generals.
    #[breaks(same_order)]
    #[flaw(trigger = "traitor_proven", scenario = "byzantine_generals/signed_by_three", no_swarm)]
    TraitorsByNumber,
    /// A general accepts a relayed order without verifying who sent it.
    ///
    /// As a result, any general can relay an order in another general's name.
    #[breaks(loyal_commander_obeyed, same_order)]
    #[flaw(
        trigger = "false_name",
        scenario = "byzantine_generals/in_anothers_name",
        swarm = "byzantine_generals/swarm"
    )]
    SenderNotChecked,
    /// An order that carries only the commander's signature is still accepted in the last round.
    #[breaks(same_order)]
    #[flaw(
        trigger = "too_few_signatures",
        scenario = "byzantine_generals/signed_late",
        swarm = "byzantine_generals/signed_swarm"
    )]
    SignaturesNotCounted,
}
