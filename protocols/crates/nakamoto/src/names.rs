//! Coverage points, flaws and settings under the names that `sim` prints, so that a search finds the code that uses them.
//!
//! The identifiers behind them cannot change: fingerprints hash the strings, and the variants and fields are public.

use sim_protocol_parts::prelude::*;

use super::Config;
use super::flaw::Flaw;

pub(crate) const EQUAL_WORK_FORK: &str = "tied";
pub(crate) const LONGER_CHAIN_NOT_HEAVIER: &str = "length_misleads";
pub(crate) const BLOCK_REJECTED: &str = "refused";
pub(crate) const SIX_BLOCK_REORG: &str = "six_abandoned";
pub(crate) const ATTACK_STARTED: &str = "attacked";
pub(crate) const PRIVATE_CHAIN_PUBLISHED: &str = "secret_told";
pub(crate) const ATTACK_ABANDONED: &str = "gave_up";

impl Flaw {
    pub(crate) const PREFERS_LENGTH_TO_WORK: Self = Self::CountsBlocks;
    pub(crate) const LAST_SEEN_WINS_TIES: Self = Self::LeavesFirstSeen;
    pub(crate) const COUNTS_STALE_CONFIRMATIONS: Self = Self::CountsOnAnyChain;
    pub(crate) const REORG_DUPLICATES_PAYMENTS: Self = Self::ReturnsUnchecked;
    pub(crate) const NEVER_FETCHES_MISSING_PARENT: Self = Self::NeverAsks;
}

impl Config {
    pub(crate) const fn max_deficit(&self) -> u32 {
        self.gives_up
    }

    pub(crate) const fn max_payments(&self) -> Option<usize> {
        self.most_payments
    }

    pub(crate) const fn publish_delay(&self) -> Duration {
        self.withdrawal
    }
}
