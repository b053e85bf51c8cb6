//! The former names that stored files can contain. Only the migration of those files reads this table.

use sim_core::subject::{Rename, Renames};

pub(crate) const RENAMES: Renames = Renames::new(&[
    Rename::property("all_elements", "no_lost_elements"),
    Rename::flaw("echoes_the_last", "echoes_previous_request"),
    Rename::flaw("leaves_out_a_field", "reply_omits_field"),
    Rename::flaw("counts_in_memory", "id_counter_not_durable"),
    Rename::flaw("tells_once", "no_retransmission"),
    Rename::flaw("counts_again", "duplicates_counted"),
    Rename::flaw("reads_its_own_copy", "stale_local_reads"),
]);
