//! The known bugs that a scenario can switch on.

use sim_protocol_parts::prelude::*;

/// A known bug that a scenario can enable, as in `config: { flaw: tie_by_arrival }`.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize, Flaws)]
#[serde(rename_all = "snake_case")]
#[flaw(swarm = "shared_text/swarm")]
#[non_exhaustive]
pub enum Flaw {
    /// Letters typed at the same position are ordered by arrival, which differs between nodes.
    #[breaks(same_edits_same_text, keeps_its_place, same_text)]
    #[flaw(trigger = "typed_at_one_place", scenario = "shared_text/two_words")]
    TieByArrival,
    /// Concurrent insertions at the end of the text interleave.
    #[breaks(words_stay_whole, keeps_its_place)]
    #[flaw(trigger = "typed_at_one_place", scenario = "shared_text/two_words")]
    InterleavesWords,
    /// An erased letter leaves no tombstone, although other users may still type next to it.
    #[breaks(
        keeps_its_place,
        same_edits_same_text,
        words_stay_whole,
        shows_what_was_typed,
        same_text
    )]
    #[flaw(trigger = "typed_beside_erased", scenario = "shared_text/offline")]
    ForgetsErased,
    /// A duplicate of an edit is mistaken for the next edit in the sequence, which is then ignored.
    #[breaks(same_edits_same_text, words_stay_whole, keeps_its_place, answered_is_kept, same_text)]
    #[flaw(trigger = "heard_again", scenario = "shared_text/lossy")]
    CountsCopies,
    /// A node that receives an edit also acknowledges all earlier edits, so any that it missed are
    /// never resent.
    #[breaks(same_edits_same_text, words_stay_whole, keeps_its_place, same_text)]
    #[flaw(trigger = "heard_too_early", scenario = "shared_text/lossy")]
    TakesTheLatest,
    /// A node ignores the deletion of a letter that it has not received yet, so the letter stays
    /// visible.
    #[breaks(same_edits_same_text, same_text, shows_what_was_typed)]
    #[flaw(trigger = "heard_too_early", scenario = "shared_text/lossy")]
    DropsEarlyErasures,
    /// A node broadcasts edits before they are on disk, and reuses their IDs after a crash.
    #[breaks(answered_is_kept, one_edit_per_name, same_edits_same_text, same_text)]
    #[flaw(trigger = "Edits", scenario = "shared_text/offline")]
    TellsBeforeItStores,
    /// Lost edits are not sent again, so a node that was disconnected never receives them.
    #[breaks(same_text)]
    #[flaw(trigger = "told_again", scenario = "shared_text/offline")]
    TellsOnce,
    /// Letters are sorted by position identifiers, as in Logoot, so words typed at the same
    /// position interleave.
    #[breaks(words_stay_whole)]
    #[flaw(trigger = "typed_at_one_place", scenario = "shared_text/two_words")]
    PositionPaths,
    /// Two letters can be assigned the same position identifier, which makes it impossible to
    /// insert between them.
    ///
    /// This is the same as the `position_paths` flaw, except that position identifiers do not include a node ID.
    #[breaks(keeps_its_place, words_stay_whole)]
    #[flaw(trigger = "typed_at_one_place", scenario = "shared_text/between")]
    NoSiteInPath,
    /// Erased letters are kept forever, so a text of constant length uses more and more memory.
    #[breaks(few_tombstones)]
    #[flaw(trigger = "collected", scenario = "shared_text/tombstones", no_swarm)]
    KeepsTombstones,
    /// A node overwrites its state with a peer's state instead of merging the two, and loses its
    /// local edits.
    #[breaks(
        answered_is_kept,
        same_edits_same_text,
        shows_what_was_typed,
        one_edit_per_name,
        same_text
    )]
    #[flaw(trigger = "heard_again", scenario = "shared_text/states")]
    ReplacesTheState,
}
