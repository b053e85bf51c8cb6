//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("same_order", "agreement"),
    Rename::property("relays_are_sound", "relay_paths_valid"),
    Rename::property("decided", "termination"),
    Rename::flaw("overwrites_relays", "keeps_one_relay_per_sender"),
    Rename::flaw("traitors_by_number", "underestimates_traitors"),
    Rename::point("false_name", "forged_sender_rejected"),
    Rename::point("out_of_time", "order_in_wrong_round"),
    Rename::point("traitor_proven", "equivocation_proven"),
]);
