//! The former and the current form of each name that has changed since its release.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::point("joined_the_ready", "ready_amplified"),
    Rename::point("false_name", "forged_sender_rejected"),
    Rename::point("two_initials", "conflicting_initials"),
    Rename::point("two_echoes", "conflicting_echoes"),
    Rename::point("copied_echo", "duplicate_echo"),
]);
