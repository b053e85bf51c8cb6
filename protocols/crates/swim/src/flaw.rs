//! Known bugs in implementations of SWIM that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: no_suspicion }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "swim/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// A member that misses a single probe is declared dead at once, with no chance to show that
    /// it is alive.
    #[breaks(suspected_before_declared_dead)]
    #[flaw(trigger = "PingReq", scenario = "swim/lossy")]
    NoSuspicion,
    /// A member that learns it is suspected does not refute it, so the others keep treating it as
    /// dead.
    #[breaks(accuracy)]
    #[flaw(trigger = "refuted", scenario = "swim/paused")]
    NeverRefutes,
    /// A member increments the incarnation number of a peer that replies to it, although only the
    /// peer itself may do so.
    #[breaks(no_invented_incarnations)]
    #[flaw(trigger = "refuted", scenario = "swim/lossy")]
    IncrementsPeerIncarnation,
    /// The last message to arrive is treated as the newest, so a stale update overrides a
    /// refutation.
    #[breaks(
        views_never_regress,
        accuracy,
        completeness,
        suspected_before_declared_dead,
        bounded_piggybacking
    )]
    #[flaw(trigger = "stale_update", scenario = "swim/lossy")]
    LastArrivalWins,
    /// A declaration of death is final, and a member that was only slow never comes back.
    #[breaks(accuracy)]
    #[flaw(trigger = "declared_dead", scenario = "swim/paused")]
    DeadMembersCannotRejoin,
    /// Members that were declared dead are never pinged again, so the cluster stays split after a
    /// partition heals.
    #[breaks(accuracy)]
    #[flaw(trigger = "declared_dead", scenario = "swim/partition")]
    NeverProbesDeadMembers,
    /// The last member in the list is never pinged, so its crash goes unnoticed.
    #[breaks(completeness)]
    #[flaw(trigger = "Ping", scenario = "swim/crashes")]
    NeverProbesLastMember,
    /// Dead members are asked to send indirect pings, so the target is wrongly declared dead too.
    #[breaks(indirect_pings_via_live_peers, accuracy)]
    #[flaw(trigger = "PingReq", scenario = "swim/most_members_dead")]
    IndirectPingsViaDeadPeers,
}
