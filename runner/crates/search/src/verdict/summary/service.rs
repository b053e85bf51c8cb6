//! Gives reports the [facts](sim_run::measures::service) of a sweep.

use sim_run::measures::extent::Extent;
use sim_run::report::RunReport;
use sim_run::report::service::{Successes, SweepService};

use super::SweepSummary;

impl SweepSummary {
    /// Returns the facts about the requests, or `None` if a shard did not record them.
    pub fn service(&self) -> Option<&SweepService> {
        Some(&self.service).filter(|service| service.runs == self.ran)
    }

    /// Returns how long the runs and their faults lasted, if every run measured that.
    pub fn extent(&self) -> Option<&Extent> {
        Some(&self.service.extent).filter(|extent| extent.runs == self.ran && self.ran > 0)
    }

    /// Returns the entries of `expect.may_lose`.
    pub fn exemptions(&self) -> &[String] {
        &self.conditions.exemptions
    }

    /// Returns the measurements of the requests that succeeded. In a shard that did not record them, any reply counts.
    pub fn successes(&self) -> Successes {
        self.service.successes.clone().unwrap_or_else(|| self.replies())
    }

    /// Returns the settings with which the scenario switches off a check.
    pub fn disabled_checks(&self) -> &[String] {
        &self.conditions.disabled_checks
    }

    pub(super) fn replies(&self) -> Successes {
        let latencies = self.latencies.clone();
        Successes { latencies, served: self.served, throughput: self.throughput }
    }

    /// Adds a run, whose replies must not have been added yet.
    pub(super) fn add_service(&mut self, report: &RunReport) {
        let Self { service, latencies, served, throughput, .. } = self;
        let (served, throughput) = (*served, *throughput);
        service.add(report, || Successes { latencies: latencies.clone(), served, throughput });
    }
}
