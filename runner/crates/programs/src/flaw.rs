//! The flaws of the reference solutions: mistakes that a workload must find.

use serde::Deserialize;
use sim_core::subject::Flaws;

/// A flaw: `config: { flaw: counts_in_memory }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Flaw {
    /// A node echoes the request before.
    #[breaks(echoes)]
    #[flaw(trigger = "answered", scenario = "maelstrom/echo")]
    EchoesTheLast,
    /// A reply lacks a field that its workload asks for.
    #[breaks(well_formed)]
    #[flaw(trigger = "answered", scenario = "maelstrom/echo")]
    LeavesOutAField,
    /// Identifiers are counted in memory, and after a crash from the beginning.
    #[breaks(unique_ids)]
    #[flaw(trigger = "answered", scenario = "maelstrom/unique-ids")]
    CountsInMemory,
    /// A message is sent to the other nodes once, and not again if it is lost.
    #[breaks(all_delivered)]
    #[flaw(trigger = "told_again", scenario = "maelstrom/broadcast")]
    TellsOnce,
    /// An element is acknowledged before it is on the disk.
    #[breaks(all_elements)]
    #[flaw(trigger = "restarted", scenario = "maelstrom/crashes/g-set")]
    KeepsElementsInMemory,
    /// An addition that arrives again counts again.
    #[breaks(right_sum)]
    #[flaw(trigger = "told_again", scenario = "maelstrom/pn-counter")]
    CountsAgain,
    /// A log begins after a crash with the offsets of those messages that it lost.
    #[breaks(logs_keep_order)]
    #[flaw(trigger = "restarted", scenario = "maelstrom/crashes/kafka")]
    KeepsLogsInMemory,
    /// A node replies to a read with the last value that it forwarded.
    #[breaks(linearizable)]
    #[flaw(trigger = "forwarded", scenario = "maelstrom/lin-kv")]
    ReadsItsOwnCopy,
    /// A transaction reads what was there before the latest other one.
    #[breaks(strict_serializable)]
    #[flaw(trigger = "forwarded", scenario = "maelstrom/txn-list-append")]
    ReadsAnOldState,
}
