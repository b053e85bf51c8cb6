//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    ReplacesTheOldest, KeepsItsPlace, SubtractsIds, StopsWithoutProgress, StoresAtTheFirst,
    CountsTheSilent, WaitsForTheSilent, AnswersWithTheNearest, IgnoresNewcomers, NeverRepublishes,
    JoinsHalfway,
}
