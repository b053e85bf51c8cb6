//! Repeats the failures of shards that another build ran. Their counts stand, but their seeds may give other runs here.

use std::collections::BTreeMap;

use sim_run::report::RunReport;

use super::{Failure, SweepSummary};
use crate::verdict::{VerdictReason, VerdictReasonKind};

impl SweepSummary {
    /// Runs the seeds of the `most` failures to keep of each property. Returns a remark for each one that does not violate its
    /// property again.
    pub fn repeat_failures(
        &mut self,
        most: usize,
        mut run: impl FnMut(u64) -> RunReport,
    ) -> Vec<VerdictReason> {
        let (mut repeated, mut remarks) = (BTreeMap::new(), Vec::new());
        for &property in self.failures.keys() {
            for Failure { seed, violation: stored, .. } in self.to_keep(property, most) {
                let run = run(*seed);
                match run.violation().filter(|it| it.property == property) {
                    Some(violation) => drop(repeated.insert(*seed, Failure::new(&run, violation))),
                    None => remarks.push(VerdictReasonKind::NotRepeated.with_text(format!(
                        "this build cannot repeat seed {seed}, so that failure is not saved. In its shard, it violated \
                         {property}: {}",
                        stored.message.lines().next().unwrap_or_default()
                    ))),
                }
            }
        }
        self.repeated_failures = Some(repeated);
        remarks
    }

    /// Whether a failing seed that is kept also fails in this build, so that a command can show it.
    #[must_use]
    pub fn is_repeatable(&self, seed: u64) -> bool {
        self.repeated_failures.as_ref().is_none_or(|repeated| repeated.contains_key(&seed))
    }

    /// Returns those of the failures [to keep](Self::to_keep) that this build produces, as it produces them.
    #[must_use]
    pub fn to_save(&self, property: &str, most: usize) -> Vec<&Failure> {
        let kept = self.to_keep(property, most);
        let Some(repeated) = &self.repeated_failures else { return kept };
        kept.iter().filter_map(|failure| repeated.get(&failure.seed)).collect()
    }
}
