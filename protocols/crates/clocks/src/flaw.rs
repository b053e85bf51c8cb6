//! Known bugs in implementations of logical clocks. A scenario can switch on any one of them.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: hybrid_ignores_local_counter }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "clocks/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Events are ordered by wall-clock time, which can put an effect before its cause.
    ///
    /// The wall-clock reading is used as the Lamport time.
    #[breaks(lamport_order)]
    #[flaw(trigger = "effect_before_cause", scenario = "clocks/causality_inversions")]
    OrdersByWallClock,
    /// Receiving a message does not advance the Lamport clock, so the send and receive events can
    /// have the same timestamp.
    #[breaks(lamport_order)]
    #[flaw(trigger = "lamport_clock_advanced", scenario = "clocks/clock_skew")]
    ReceiptDoesNotTick,
    /// Merging two vector clocks truncates the longer one, which drops the entries of nodes that
    /// joined later.
    #[breaks(vector_order)]
    #[flaw(trigger = "longer_vector", scenario = "clocks/nodes_join")]
    MergeTruncatesVector,
    /// A retried request returns the current time instead of the timestamp of its event.
    #[breaks(timestamps_never_change)]
    #[flaw(trigger = "duplicate_request", scenario = "clocks/restarts")]
    RetryGetsNewTimestamp,
    /// A message is sent before its event is on disk, so after a crash another event reuses its
    /// timestamp.
    #[breaks(lamport_order, vector_order, hybrid_order, timestamps_never_change)]
    #[flaw(trigger = "Message", scenario = "clocks/restarts")]
    SendsBeforeSync,
    /// The hybrid counter continues from the sender's counter, even when the receiver's time is
    /// later.
    #[breaks(hybrid_order, hybrid_is_max_wall_time)]
    #[flaw(trigger = "local_hybrid_time_ahead", scenario = "clocks/clock_skew")]
    HybridIgnoresLocalCounter,
    /// After a crash, the hybrid clock is reset to the wall clock, which can move it backwards.
    #[breaks(hybrid_order, hybrid_is_max_wall_time)]
    #[flaw(trigger = "wall_clock_behind", scenario = "clocks/restarts")]
    RestartsFromWallClock,
    /// Any timestamp is accepted, so one wall clock that is far ahead drags every hybrid clock
    /// forward.
    #[breaks(hybrid_drift_bounded)]
    #[flaw(trigger = "too_far_ahead", scenario = "clocks/clock_far_ahead")]
    NoMaxOffsetCheck,
    /// The hybrid counter is not reset when the wall clock advances, so it grows until it
    /// overflows.
    #[breaks(hybrid_is_max_wall_time)]
    #[flaw(trigger = "Message", scenario = "clocks/clock_skew")]
    CounterNeverReset,
}
