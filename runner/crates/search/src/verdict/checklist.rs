//! A checklist that tracks each requested check and its result. Every verdict is computed from such a checklist.
//!
//! A [`Checklist`] is created from the requested checks, and each item counts as unchecked until a result is recorded.
//! A passing [`Verdict`] can only be obtained if every item either held or has an [`ExemptionReason`]. Any exemptions
//! are reported with the verdict. If a command fails to check a property, the verdict is therefore inconclusive rather
//! than an accidental pass.

use sim_text::words::{grouped, listed};

use crate::verdict::VerdictReasonKind::{EndedEarly, NothingToCheck, OutsideSearch, TooFewSeeds};
use crate::verdict::property_results::ExpectationKind;
use crate::verdict::{Verdict, VerdictKind, VerdictReason};

/// Identifies a requested check by its kind and name. The name alone is not enough, because a coverage point and a
/// property can have the same name.
pub type ChecklistItem = (ExpectationKind, &'static str);

/// The result of a checklist item.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CheckStatus {
    /// The item was checked and met its expectation.
    Held,
    /// The item was violated: a run showed behaviour that a correct system could not have produced.
    Violated,
    /// An expected event did not happen. Contains a description.
    Unmet(VerdictReason),
    /// The item could not be checked. Contains the reason.
    NotChecked(VerdictReason),
    /// The item was not checked, but the overall verdict can still be a pass.
    Exempt(ExemptionReason),
}

/// The reasons why an item may be left unchecked without making the verdict inconclusive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExemptionReason {
    /// The property is about client requests, but the scenario does not send any. The property was only selected
    /// implicitly, by `always: all`.
    NoRequests,
    /// The liveness property is about an event, such as a write or a membership change, that the scenario need not cause.
    NoOccasion,
    /// The item depends on time or probability, which an exhaustive search does not model.
    OutsideSearch,
    /// The coverage point is only required in sweeps of at least this many seeds.
    FewerSeedsThan(u64),
    /// The scenario's script never finished, because every run ended early with an expected violation.
    CutShort,
}

/// All requested checks, with their results so far.
#[derive(Clone, Debug)]
pub struct Checklist {
    items: Vec<(ChecklistItem, Option<CheckStatus>)>,
    /// Reasons why the runs do not provide enough evidence for a passing verdict, for example that no fault was
    /// injected.
    doubts: Vec<VerdictReason>,
    /// Limitations of what was tested. They do not affect the verdict, but must be reported alongside a passing
    /// verdict.
    gaps: Vec<VerdictReason>,
}

impl Checklist {
    /// Creates a checklist of the requested items, none of which has a result yet.
    pub fn new(requested: impl IntoIterator<Item = ChecklistItem>) -> Self {
        Self {
            items: requested.into_iter().map(|item| (item, None)).collect(),
            doubts: Vec::new(),
            gaps: Vec::new(),
        }
    }

    /// Creates a checklist from the names and results of safety properties that have already been checked.
    pub fn of_results(results: impl IntoIterator<Item = (&'static str, CheckStatus)>) -> Self {
        let mut checklist = Self::new([]);
        results
            .into_iter()
            .for_each(|(name, status)| checklist.record((ExpectationKind::Always, name), status));
        checklist
    }

    /// The items that have no result yet.
    #[must_use]
    pub fn open(&self) -> Vec<ChecklistItem> {
        self.items.iter().filter(|(_, status)| status.is_none()).map(|(item, _)| *item).collect()
    }

    /// Records the result of an item. If the item was not requested, it is added to the checklist, because some
    /// violations, such as panics, are failures in every scenario.
    pub fn record(&mut self, item: ChecklistItem, status: CheckStatus) {
        match self.items.iter_mut().find(|(known, _)| *known == item) {
            Some((_, known)) => *known = Some(status),
            None => self.items.push((item, Some(status))),
        }
    }

    /// Records reasons why the runs do not provide enough evidence to pass. Any such reason turns a passing verdict
    /// into an inconclusive verdict.
    pub fn doubt(&mut self, reasons: impl IntoIterator<Item = VerdictReason>) {
        self.doubts.extend(reasons);
    }

    /// Records limitations of what was tested. They do not affect the verdict, but must be reported alongside a passing
    /// verdict.
    pub fn qualify(&mut self, gaps: impl IntoIterator<Item = VerdictReason>) {
        self.gaps.extend(gaps);
    }

    /// Returns the name of the first safety or liveness property that was not checked, and the reason why.
    #[must_use]
    pub fn unchecked_property(&self) -> Option<(&'static str, String)> {
        let is_property =
            |kind| matches!(kind, ExpectationKind::Always | ExpectationKind::Eventually);
        self.unchecked()
            .find(|((kind, _), _)| is_property(*kind))
            .map(|((_, name), why)| (name, why.text))
    }

    /// Computes the overall verdict. It is left to the caller to describe what held or was violated.
    #[must_use]
    pub fn conclusion(&self) -> Verdict {
        let statuses = || self.items.iter().filter_map(|(_, status)| status.as_ref());
        if statuses().any(|status| *status == CheckStatus::Violated) {
            return Verdict::new(VerdictKind::Failed, Vec::new());
        }
        let unmet = statuses().filter_map(|status| match status {
            CheckStatus::Unmet(why) => Some(why.clone()),
            _ => None,
        });
        let unmet: Vec<VerdictReason> = unmet.collect();
        if !unmet.is_empty() {
            return Verdict::new(VerdictKind::Unmet, unmet);
        }
        let mut doubts = self.doubts.clone();
        for (_, why) in self.unchecked() {
            if !doubts.contains(&why) {
                doubts.push(why);
            }
        }
        if !doubts.is_empty() {
            return Verdict::inconclusive(doubts);
        }
        let mut verdict = match statuses().any(|status| *status == CheckStatus::Held) {
            true => Verdict::new(VerdictKind::Passed, Vec::new()),
            false => Verdict::inconclusive(vec![NothingToCheck.with_text("nothing was checked")]),
        };
        verdict.has_exemptions = statuses().any(|status| matches!(status, CheckStatus::Exempt(_)));
        verdict.add_remarks(self.exceptions());
        verdict
    }

    fn unchecked(&self) -> impl Iterator<Item = (ChecklistItem, VerdictReason)> {
        self.items.iter().filter_map(|(item, status)| match status {
            None => {
                let name = item.1;
                Some((*item, NothingToCheck.with_text(format!("{name} was never checked"))))
            }
            Some(CheckStatus::NotChecked(why)) => Some((*item, why.clone())),
            Some(_) => None,
        })
    }

    /// Returns one reason for each kind of exemption that applies, followed by the other recorded limitations.
    fn exceptions(&self) -> Vec<VerdictReason> {
        let mut groups: Vec<(ExemptionReason, Vec<&str>)> = Vec::new();
        for ((_, name), status) in &self.items {
            let Some(CheckStatus::Exempt(exemption)) = status else { continue };
            match groups.iter_mut().find(|(known, _)| known == exemption) {
                Some((_, names)) => names.push(name),
                None => groups.push((*exemption, vec![name])),
            }
        }
        let exempt = groups.iter().map(|(exemption, names)| exemption.reason(names));
        exempt.chain(self.gaps.iter().cloned()).collect()
    }
}

impl ExemptionReason {
    fn reason(self, names: &[&str]) -> VerdictReason {
        let (s, were) = if names.len() == 1 { ("", "was") } else { ("s", "were") };
        let names = listed(names);
        match self {
            Self::NoRequests => NothingToCheck.with_text(format!(
                "{names} {were} not checked, because the scenario has no requests"
            )),
            Self::NoOccasion => NothingToCheck.with_text(format!(
                "{names} {were} not checked, because no run that checks liveness had a write or other change to \
                 wait for"
            )),
            Self::OutsideSearch => OutsideSearch.with_text(format!(
                "{names} {were} not checked, because the search does not model time or probability"
            )),
            Self::FewerSeedsThan(seeds) => TooFewSeeds.with_text(format!(
                "coverage point{s} {names} {were} missed (coverage is only enforced with {} or more \
                 seeds)",
                grouped(seeds)
            )),
            Self::CutShort => {
                EndedEarly.with_text("the violation ended every run before the script finished")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAFE: ChecklistItem = (ExpectationKind::Always, "safe");
    const LIVE: ChecklistItem = (ExpectationKind::Eventually, "live");

    fn conclusion(results: &[(ChecklistItem, CheckStatus)]) -> Verdict {
        let mut checklist = Checklist::new([SAFE, LIVE]);
        results.iter().for_each(|(item, status)| checklist.record(*item, status.clone()));
        checklist.conclusion()
    }

    #[test]
    fn an_item_without_a_result_prevents_a_pass() {
        let forgotten =
            Verdict::inconclusive(vec![NothingToCheck.with_text("live was never checked")]);
        assert_eq!(conclusion(&[(SAFE, CheckStatus::Held)]), forgotten);
        let passed = Verdict::new(VerdictKind::Passed, Vec::new());
        assert_eq!(conclusion(&[(SAFE, CheckStatus::Held), (LIVE, CheckStatus::Held)]), passed);
    }

    #[test]
    fn a_pass_names_its_exemptions_and_needs_something_that_held() {
        let exempt = CheckStatus::Exempt(ExemptionReason::OutsideSearch);
        let pass = conclusion(&[(SAFE, CheckStatus::Held), (LIVE, exempt.clone())]);
        assert_eq!((pass.kind(), pass.remarks()[0].kind), (VerdictKind::Passed, OutsideSearch));
        assert!(pass.remarks()[0].text.starts_with("live was not checked, because"));
        let nothing = conclusion(&[(SAFE, exempt.clone()), (LIVE, exempt)]);
        assert_eq!(nothing.kind(), VerdictKind::Inconclusive);
        assert_eq!(nothing.reasons()[0], NothingToCheck.with_text("nothing was checked"));
    }

    #[test]
    fn a_violation_counts_even_if_nobody_asked_for_the_property() {
        let panic = ((ExpectationKind::Always, "no_panic"), CheckStatus::Violated);
        assert_eq!(conclusion(&[panic]).kind(), VerdictKind::Failed);
    }
}
