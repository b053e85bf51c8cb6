//! Coverage points, flaws and settings under the names that `sim` prints, so that a search finds the code that uses them.
//!
//! The identifiers behind them cannot change: fingerprints hash the strings, and the variants and fields are public.

use sim_protocol_parts::prelude::*;

use super::Config;
use super::flaw::Flaw;

pub(crate) const OTHER_VALUE_RETURNED: &str = "told_another";
pub(crate) const PROPOSER_PREEMPTED: &str = "outbid";
pub(crate) const HALF_OF_PROMISES_RECEIVED: &str = "half_promised";
pub(crate) const DUPLICATE_PROMISE: &str = "copied_promise";

impl Flaw {
    pub(crate) const BALLOTS_NOT_UNIQUE: Self = Self::BallotsShared;
    pub(crate) const BALLOT_NOT_DURABLE: Self = Self::BallotNotDurable;
    pub(crate) const PROMISE_NOT_DURABLE: Self = Self::PromiseNotDurable;
    pub(crate) const ACCEPTANCE_NOT_DURABLE: Self = Self::AcceptanceNotDurable;
    pub(crate) const DUPLICATE_PROMISES_COUNTED: Self = Self::CopiedPromisesCounted;
    pub(crate) const STALE_PROMISES_COUNTED: Self = Self::StalePromisesCounted;
    pub(crate) const ACCEPTS_AGAINST_PROMISE: Self = Self::AcceptsAgainstPromise;
    pub(crate) const ACCEPTS_ONLY_ABOVE_PROMISE: Self = Self::AcceptsOnlyAbovePromise;
    pub(crate) const ACCEPT_DOES_NOT_RAISE_PROMISE: Self = Self::AcceptanceIsNoPromise;
    pub(crate) const IGNORES_ACCEPTED: Self = Self::IgnoresAccepted;
    pub(crate) const ADOPTS_LOWEST_BALLOT: Self = Self::AdoptsLowest;
    pub(crate) const HALF_COUNTS_AS_MAJORITY: Self = Self::HalfQuorumOfEven;
    pub(crate) const NO_BACK_OFF: Self = Self::NoBackOff;
    pub(crate) const PROPOSES_DEFAULT_VALUE: Self = Self::ProposesNothing;
    pub(crate) const RETURNS_UNCHOSEN_VALUE: Self = Self::AnswersAsAsked;
    pub(crate) const REPLY_SENDERS_NOT_CHECKED: Self = Self::ExerciseAsWritten;
    pub(crate) const IGNORES_BALLOT_ZERO: Self = Self::LectureAsWritten;
    pub(crate) const WAITS_FOR_ALL: Self = Self::WaitsForAll;
}

impl Config {
    pub(crate) const fn learner_timeout(&self) -> DelayDistribution {
        self.ask
    }

    pub(crate) const fn max_round(&self) -> Option<u32> {
        self.last_round
    }

    pub(crate) const fn timeout(&self) -> DelayDistribution {
        self.patience
    }
}
