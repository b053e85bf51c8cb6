//! Reads the evidence in the shards of release `1ed99455`, whose checkers counted nothing and whose runs had no ending.

use std::borrow::Cow;
use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use sim_core::check::Verified;

use super::{RequestCounts, RequestEvidence, SweepEvidence};
use crate::verdict::assertions::AssertionTallies;

/// What such shards show. It applies to every property of the history.
#[derive(Clone, Default, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub(super) struct EarlierEvidence {
    /// Lower bounds, because the shards only say whether anything was written and read.
    pub(super) verified: Verified,
    /// Whether requests had stopped succeeding at the end of some run.
    pub(super) has_stopped: bool,
}

impl EarlierEvidence {
    pub(super) fn merge(&mut self, other: &Self) {
        self.verified += other.verified;
        self.has_stopped |= other.has_stopped;
    }
}

/// The evidence in a shard of any release.
#[derive(Deserialize)]
pub(super) struct StoredEvidence {
    runs: u64,
    requests: StoredRequests,
    #[serde(default)]
    verified: BTreeMap<Cow<'static, str>, Verified>,
    #[serde(default)]
    assertions: AssertionTallies,
    #[serde(default)]
    has_message_in_ending: bool,
    earlier: Option<EarlierEvidence>,
    recovery: Option<Recovery>,
}

#[derive(Deserialize)]
struct StoredRequests {
    kinds: BTreeMap<String, RequestCounts>,
    #[serde(default)]
    writes: Progress,
    #[serde(default)]
    reads: Progress,
    #[serde(default)]
    has_other: bool,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Progress {
    #[default]
    NotTried,
    Tried,
    Achieved,
}

#[derive(Deserialize)]
struct Recovery {
    groups: Vec<RunGroup>,
    #[serde(default)]
    stopped_kinds: BTreeMap<String, IgnoredAny>,
}

#[derive(Deserialize)]
struct RunGroup {
    stalled: u64,
}

impl From<StoredEvidence> for SweepEvidence {
    fn from(
        StoredEvidence {
            runs,
            requests,
            verified,
            assertions,
            has_message_in_ending,
            earlier,
            recovery,
        }: StoredEvidence,
    ) -> Self {
        let StoredRequests { kinds, writes, reads, has_other } = requests;
        let converted = recovery.map(|Recovery { groups, stopped_kinds }| {
            let mut verified = Verified::NOTHING;
            verified.writes = u64::from(writes != Progress::NotTried);
            verified.acknowledged_writes = u64::from(writes == Progress::Achieved);
            verified.reads = u64::from(reads != Progress::NotTried);
            verified.observed_writes = u64::from(reads == Progress::Achieved);
            verified.other_replies = u64::from(has_other);
            let has_stopped =
                groups.iter().any(|group| group.stalled > 0) || !stopped_kinds.is_empty();
            EarlierEvidence { verified, has_stopped }
        });
        Self {
            has_message_in_ending,
            runs,
            requests: RequestEvidence { kinds },
            verified,
            assertions,
            earlier: earlier.or(converted),
        }
    }
}
