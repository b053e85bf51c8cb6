//! The flaws of clocks that a scenario can configure.

use sim_protocol_parts::prelude::*;

/// A flaw: `config: { flaw: keeps_senders_counter }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "clocks/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Events are ordered by wall clocks, which puts effects before their causes.
    ///
    /// The Lamport time is the reading of the wall clock.
    #[breaks(lamport_order)]
    #[flaw(trigger = "effect_before_cause", scenario = "clocks/which_came_first")]
    OrdersByWallClock,
    /// The receipt of a message gets the same Lamport time as its sending.
    #[breaks(lamport_order)]
    #[flaw(trigger = "caught_up", scenario = "clocks/wrong_clocks")]
    ReceiptDoesNotTick,
    /// Vectors are merged up to the shorter one, and nodes that joined later are forgotten.
    #[breaks(vector_order)]
    #[flaw(trigger = "longer_vector", scenario = "clocks/nodes_join")]
    StopsAtShorterVector,
    /// A retried request is answered with the time of the clocks, not of its event.
    #[breaks(final_stamps)]
    #[flaw(trigger = "asked_again", scenario = "clocks/restarts")]
    TellsTheLiveClock,
    /// A message leaves before its event is on disk; after a crash another one has its time.
    ///
    /// A node sends a message before it writes the event.
    #[breaks(lamport_order, vector_order, hybrid_order, final_stamps)]
    #[flaw(trigger = "Message", scenario = "clocks/restarts")]
    TellsBeforeItWrites,
    /// The hybrid counter goes on from the sender's one, though the node's time is later.
    #[breaks(hybrid_order, hybrid_is_latest_reading)]
    #[flaw(trigger = "own_time_later", scenario = "clocks/wrong_clocks")]
    KeepsSendersCounter,
    /// After a crash the hybrid clock starts from the wall clock, which may be behind.
    #[breaks(hybrid_order, hybrid_is_latest_reading)]
    #[flaw(trigger = "wall_clock_behind", scenario = "clocks/restarts")]
    RestartsFromWallClock,
    /// One wall clock that is far ahead takes the hybrid clocks of all nodes with it.
    ///
    /// A node accepts any hybrid time.
    #[breaks(hybrid_near_wall)]
    #[flaw(trigger = "too_far_ahead", scenario = "clocks/far_ahead")]
    AcceptsAnyTime,
    /// The hybrid counter goes on when the wall clock has advanced, until it overflows.
    #[breaks(hybrid_is_latest_reading)]
    #[flaw(trigger = "Message", scenario = "clocks/wrong_clocks")]
    CounterNeverReset,
}
