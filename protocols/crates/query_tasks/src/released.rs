//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    CountsEveryAttempt, AnswersWithout, FinishesBeforeStoring, KeepsOutputsInMemory, BeginsAtOne,
    WaitsForTheDead, AsksTheSame,
}
