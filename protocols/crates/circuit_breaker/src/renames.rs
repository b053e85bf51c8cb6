//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("paid_once", "no_duplicate_payments"),
    Rename::property("left_alone", "no_calls_during_cooldown"),
    Rename::property("opens_for_a_reason", "opens_only_at_threshold"),
    Rename::property("closes_when_answered", "closes_only_after_probe"),
    Rename::property("backs_off", "exponential_backoff"),
    Rename::property("outcome_is_true", "reply_matches_outcome"),
    Rename::property("recovers", "circuits_eventually_close"),
    Rename::flaw("floods_half_open", "unlimited_half_open_probes"),
    Rename::flaw("never_forgives", "failure_count_never_resets"),
    Rename::flaw("counts_stragglers", "late_reply_closes_circuit"),
    Rename::flaw("tries_once", "probe_not_retried"),
    Rename::flaw("rests_by_wall_clock", "cooldown_by_wall_clock"),
    Rename::flaw("pays_again", "retry_not_deduplicated"),
    Rename::flaw("paid_unwritten", "payment_not_durable"),
    Rename::flaw("never_pauses", "no_backoff"),
    Rename::flaw("confirms_the_unanswered", "timeout_reported_as_success"),
    Rename::flaw("counts_own_errors", "client_errors_open_circuit"),
    Rename::point("spared", "call_short_circuited"),
    Rename::point("invalid", "invalid_request_rejected"),
    Rename::point("tried_again", "half_open_probe"),
    Rename::point("late", "late_reply"),
    Rename::point("paid_before", "duplicate_payment_request"),
    Rename::setting("failures", "failure_threshold"),
    Rename::setting("pause", "backoff"),
    Rename::setting("rest", "cooldown"),
    Rename::setting("work", "service_time"),
]);
