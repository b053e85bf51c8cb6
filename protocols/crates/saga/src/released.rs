//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    SkipsWhoIsSilent, GivesUpUndoing, UndoesAllAtOnce, BeginsUnwritten, FailsUnwritten,
    EndsUnwritten, DoneUnwritten, DoesItTwice, ForgetsWhatItUndid,
}
