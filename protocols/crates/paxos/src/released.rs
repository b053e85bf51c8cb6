//! The parts that programs use which were written against 0.1.0.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    BallotsShared, BallotNotDurable, PromiseNotDurable, AcceptanceNotDurable, CopiedPromisesCounted,
    StalePromisesCounted, AcceptsAgainstPromise, AcceptsOnlyAbovePromise, AcceptanceIsNoPromise,
    IgnoresAccepted, AdoptsLowest, HalfQuorumOfEven, NoBackOff, ProposesNothing, AnswersAsAsked,
    ExerciseAsWritten, LectureAsWritten,
}
