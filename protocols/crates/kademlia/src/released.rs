//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ReplacesTheOldest, KeepsItsPlace, SubtractsIds, StopsWithoutProgress, StoresAtTheFirst,
    CountsTheSilent, WaitsForTheSilent, AnswersWithTheNearest, IgnoresNewcomers, NeverRepublishes,
    JoinsHalfway,
}
