//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("own_incarnation", "no_invented_incarnations"),
    Rename::property("time_to_refute", "suspected_before_declared_dead"),
    Rename::property("helpers_are_alive", "indirect_pings_via_live_peers"),
    Rename::property("news_is_bounded", "bounded_piggybacking"),
    Rename::flaw("refutes_for_others", "increments_peer_incarnation"),
    Rename::flaw("takes_the_latest", "last_arrival_wins"),
    Rename::flaw("dead_for_ever", "dead_members_cannot_rejoin"),
    Rename::flaw("forsakes_the_dead", "never_probes_dead_members"),
    Rename::flaw("skips_the_last", "never_probes_last_member"),
    Rename::flaw("asks_the_dead", "indirect_pings_via_dead_peers"),
    Rename::point("helped", "indirect_ping_succeeded"),
    Rename::point("outdated", "stale_update"),
    Rename::setting("helpers", "indirect_probes"),
    Rename::setting("news", "max_piggyback"),
    Rename::setting("repeats", "retransmit_multiplier"),
    Rename::setting("suspicion", "suspicion_timeout"),
]);
