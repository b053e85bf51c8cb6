//! Coverage points, flaws and settings under the names that `sim` prints, so that a search finds the code that uses them.
//!
//! The identifiers behind them cannot change: fingerprints hash the strings, and the variants and fields are public.

use sim_protocol_parts::prelude::*;

use super::Config;
use super::flaw::Flaw;

pub(crate) const DUPLICATE_REQUEST_ANSWERED: &str = "answered_again";
pub(crate) const CONFLICTING_PROPOSALS: &str = "two_proposals";
pub(crate) const COMMITTED_OUT_OF_ORDER: &str = "committed_early";
pub(crate) const COMMIT_CERTIFICATE_RECEIVED: &str = "told_what_is_committed";
pub(crate) const PRIMARY_TIMED_OUT: &str = "out_of_patience";
pub(crate) const INVALID_VIEW_CHANGE: &str = "unsound_view_change";
pub(crate) const BATCH_REPROPOSED: &str = "carried_over";

impl Flaw {
    pub(crate) const VOTES_NOT_PER_DIGEST: Self = Self::VotesNotPerDigest;
    pub(crate) const PRIMARY_COUNTS_AS_PREPARER: Self = Self::PrimaryCountsAsPreparer;
    pub(crate) const COMMIT_QUORUM_2F: Self = Self::CommitQuorumTooSmall;
    pub(crate) const NO_WATER_MARKS: Self = Self::NoWaterMarks;
    pub(crate) const NEW_VIEW_IGNORES_CERTIFICATES: Self = Self::NewViewIgnoresCertificates;
    pub(crate) const SEQUENCE_REUSE: Self = Self::SequenceReuse;
    pub(crate) const EXECUTES_OUT_OF_ORDER: Self = Self::ExecutesOutOfOrder;
    pub(crate) const SIGNS_DIGEST_ONLY: Self = Self::SignsDigestOnly;
    pub(crate) const ANY_MESSAGE_RESETS_TIMEOUT: Self = Self::SignOfLifeSuffices;
    pub(crate) const OLDEST_CERTIFICATE_WINS: Self = Self::OldestCertificateWins;
    pub(crate) const QUORUM_2F_PLUS_1: Self = Self::Quorum2fPlus1;
    pub(crate) const NO_VIEW_CHANGE_TIMER: Self = Self::NeverSuspects;
    pub(crate) const PRIMARY_NEVER_ROTATES: Self = Self::RoleIsFixed;
    pub(crate) const TIMEOUT_NEVER_RESETS: Self = Self::StaysPatient;
    pub(crate) const RETRY_NOT_DEDUPLICATED: Self = Self::ExecutesAgain;
}

impl Config {
    pub(crate) const fn view_change_timeout(&self) -> Duration {
        self.patience
    }

    pub(crate) const fn status_interval(&self) -> Duration {
        self.status
    }
}
