//! Known bugs that can be switched on in the reference solutions. The workloads must detect each of them.

use serde::Deserialize;
use sim_core::subject::Flaws;

/// A known bug that a scenario can enable, as in `config: { flaw: id_counter_not_durable }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Flaw {
    /// A node echoes the previous request instead of the current one.
    #[breaks(echoes)]
    #[flaw(trigger = "answered", scenario = "maelstrom/echo")]
    EchoesPreviousRequest,
    /// A reply omits a field that the workload requires.
    #[breaks(well_formed)]
    #[flaw(trigger = "answered", scenario = "maelstrom/echo")]
    ReplyOmitsField,
    /// The ID counter is kept only in memory, so IDs are reused after a crash.
    #[breaks(unique_ids)]
    #[flaw(trigger = "answered", scenario = "maelstrom/unique-ids")]
    IdCounterNotDurable,
    /// A message is sent to the other nodes only once, and is not resent if it is lost.
    #[breaks(all_delivered)]
    #[flaw(trigger = "told_again", scenario = "maelstrom/broadcast")]
    NoRetransmission,
    /// A node acknowledges adding an element to the set before writing it to disk.
    #[breaks(no_lost_elements)]
    #[flaw(trigger = "restarted", scenario = "maelstrom/crashes/g-set")]
    KeepsElementsInMemory,
    /// A counter update that is delivered twice is applied twice.
    #[breaks(right_sum)]
    #[flaw(trigger = "told_again", scenario = "maelstrom/pn-counter")]
    DuplicatesCounted,
    /// After a crash, a log reuses the offsets of the messages that it lost.
    #[breaks(logs_keep_order)]
    #[flaw(trigger = "restarted", scenario = "maelstrom/crashes/kafka")]
    KeepsLogsInMemory,
    /// A node serves reads from its own copy of the last value that it forwarded, which may be
    /// stale.
    #[breaks(linearizable)]
    #[flaw(trigger = "forwarded", scenario = "maelstrom/lin-kv")]
    StaleLocalReads,
    /// A transaction reads a stale state that omits the most recent transaction.
    #[breaks(strict_serializable)]
    #[flaw(trigger = "forwarded", scenario = "maelstrom/txn-list-append")]
    ReadsAnOldState,
}
