//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("most_work", "mines_on_heaviest_chain"),
    Rename::property("first_seen_kept", "first_seen_wins_ties"),
    Rename::property("spent_once", "no_double_spend_in_chain"),
    Rename::property("work_is_done", "valid_proof_of_work"),
    Rename::property("fair_share", "fair_share_of_blocks"),
    Rename::property("one_chain", "chains_converge"),
    Rename::flaw("counts_blocks", "prefers_length_to_work"),
    Rename::flaw("leaves_first_seen", "last_seen_wins_ties"),
    Rename::flaw("counts_on_any_chain", "counts_stale_confirmations"),
    Rename::flaw("returns_unchecked", "reorg_duplicates_payments"),
    Rename::flaw("never_asks", "never_fetches_missing_parent"),
    Rename::point("tied", "equal_work_fork"),
    Rename::point("length_misleads", "longer_chain_not_heavier"),
    Rename::point("refused", "block_rejected"),
    Rename::point("six_abandoned", "six_block_reorg"),
    Rename::point("attacked", "attack_started"),
    Rename::point("secret_told", "private_chain_published"),
    Rename::point("gave_up", "attack_abandoned"),
    Rename::setting("gives_up", "max_deficit"),
    Rename::setting("most_payments", "max_payments"),
    Rename::setting("withdrawal", "publish_delay"),
]);
