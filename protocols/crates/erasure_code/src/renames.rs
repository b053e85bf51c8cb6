//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("restorable", "data_reconstructible"),
    Rename::flaw("half_quorum_of_even", "half_counts_as_majority"),
    Rename::flaw("returns_unfinished", "reads_partial_writes"),
    Rename::point("restored", "rebuilt_from_parity"),
    Rename::point("finished", "partial_write_completed"),
    Rename::point("passed_over", "partial_version_skipped"),
    Rename::setting("heal", "repair_interval"),
]);
