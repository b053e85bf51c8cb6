//! Tracks the seeds that are missing from a sweep's summary because the sweep reached its time limit.

use std::collections::{BTreeMap, BTreeSet};

use sim_run::report::RunReport;
use sim_text::words::listed;

use crate::verdict::summary::SweepSummary;
use crate::verdict::{VerdictReasonKind, ending};

/// The seeds that a sweep started running but did not include in its summary.
#[derive(Clone, Default, Debug)]
pub struct UnfinishedSeeds {
    /// The seeds that were aborted while they were running.
    stopped: BTreeSet<u64>,
    /// The lowest seed that violated each property.
    violated: BTreeMap<&'static str, u64>,
    /// The lowest seed on which the system was stuck or lost data, and which of the two.
    system_failure: Option<(u64, VerdictReasonKind)>,
}

impl UnfinishedSeeds {
    pub(crate) fn stop(&mut self, seed: u64) {
        self.stopped.insert(seed);
    }

    /// Remembers what a finished run found, in case the summary ends before its seed.
    pub(crate) fn finish(&mut self, report: &RunReport) {
        let seed = report.seed;
        if let Some((property, _)) = report.violated() {
            let lowest = self.violated.entry(property).or_insert(seed);
            *lowest = seed.min(*lowest);
        } else {
            let failures =
                ending::system_failures(report).map(|(_, reason)| (seed, reason.kind.into()));
            self.system_failure = failures.chain(self.system_failure).min();
        }
    }

    /// The lowest seed on which the system was stuck or lost data, unless the summary includes it.
    pub(crate) const fn uncounted_system_failure(&self) -> Option<(u64, VerdictReasonKind)> {
        self.system_failure
    }

    /// Removes the violations of properties that `summary` already reports as violated, or that are expected to be
    /// violated.
    pub(crate) fn beyond(mut self, summary: &SweepSummary) -> Self {
        self.violated.retain(|property, _| {
            !summary.failures.contains_key(property) && !summary.is_lesson(property)
        });
        self.system_failure.take_if(|(seed, _)| *seed < summary.seeds.start + summary.ran);
        self
    }

    /// Describes the seeds that were stopped, as in `seeds 3 and 8`.
    pub fn stopped(&self) -> Option<String> {
        const NAMED: usize = 8;
        let mut seeds: Vec<String> = self.stopped.iter().take(NAMED).map(u64::to_string).collect();
        if self.stopped.len() > NAMED {
            seeds.push(format!("{} more", self.stopped.len() - NAMED));
        }
        match &seeds[..] {
            [] => None,
            [seed] => Some(format!("seed {seed}")),
            seeds => Some(format!("seeds {}", listed(seeds))),
        }
    }

    /// Returns each property whose violation is missing from the summary, along with the lowest seed that violated it.
    /// A violation can be missing because the summary is built in seed order and stops at the first aborted seed.
    pub fn uncounted(&self) -> impl Iterator<Item = (u64, &'static str)> {
        self.violated.iter().map(|(property, seed)| (*seed, *property))
    }
}
