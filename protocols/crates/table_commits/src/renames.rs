//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("files_exist", "snapshot_files_exist"),
    Rename::property("names_are_new", "unique_file_names"),
    Rename::flaw("keeps_its_reads", "retry_uses_stale_reads"),
    Rename::flaw("repeats_in_doubt", "retry_not_deduplicated"),
    Rename::flaw("deletes_in_doubt", "deletes_files_on_commit_timeout"),
    Rename::flaw("removes_orphans_at_once", "no_orphan_grace_period"),
    Rename::flaw("remembers_the_new", "cleanup_uses_stale_marks"),
    Rename::flaw("trusts_late_lists", "cleanup_uses_stale_file_list"),
    Rename::setting("clean", "cleanup_interval"),
]);
