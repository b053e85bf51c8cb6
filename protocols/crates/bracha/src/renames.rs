//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::point("joined_the_ready", "ready_amplified"),
    Rename::point("false_name", "forged_sender_rejected"),
    Rename::point("two_initials", "conflicting_initials"),
    Rename::point("two_echoes", "conflicting_echoes"),
    Rename::point("copied_echo", "duplicate_echo"),
]);
