//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    AnswersBeforeSync, SyncsAgain, NoDirectorySync, NoChecksum, GoesOnAfterGap, KeepsTheTail,
    CoversWaiting, MarkerBeforeSnapshot, TruncatesBeforeMarker, NeverTruncates,
}
