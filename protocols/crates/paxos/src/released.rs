//! Names kept for compatibility with earlier releases.

sim_protocol_parts::released_flaws! {
    crate::flaw::Flaw:
    BallotsShared, BallotNotDurable, PromiseNotDurable, AcceptanceNotDurable, CopiedPromisesCounted,
    StalePromisesCounted, AcceptsAgainstPromise, AcceptsOnlyAbovePromise, AcceptanceIsNoPromise,
    IgnoresAccepted, AdoptsLowest, HalfQuorumOfEven, NoBackOff, ProposesNothing, AnswersAsAsked,
    ExerciseAsWritten, LectureAsWritten,
}
