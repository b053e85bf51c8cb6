//! The flaws of the generals that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: overwrites_relays }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Flaws)]
#[flaw(swarm = "byzantine_generals/swarm_of_seven")]
#[non_exhaustive]
pub enum Flaw {
    /// Only the last message of each general is kept, whichever path it came on.
    #[breaks(loyal_commander_obeyed, same_order)]
    #[flaw(trigger = "relayed_twice", scenario = "byzantine_generals/seven")]
    OverwritesRelays,
    /// M follows from the number of generals, so that three tolerate no traitor.
    #[breaks(same_order)]
    #[flaw(trigger = "traitor_proven", scenario = "byzantine_generals/signed_by_three", no_swarm)]
    TraitorsByNumber,
    /// A general accepts an order that another relays in a third one's name.
    ///
    /// Any general can relay an order in the name of another.
    #[breaks(loyal_commander_obeyed, same_order)]
    #[flaw(
        trigger = "false_name",
        scenario = "byzantine_generals/in_anothers_name",
        swarm = "byzantine_generals/swarm"
    )]
    SenderNotChecked,
    /// An order counts in the last round with the commander's signature alone.
    ///
    /// An order counts with too few signatures.
    #[breaks(same_order)]
    #[flaw(
        trigger = "too_few_signatures",
        scenario = "byzantine_generals/signed_late",
        swarm = "byzantine_generals/signed_swarm"
    )]
    SignaturesNotCounted,
}
