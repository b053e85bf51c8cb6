//! A checklist that tracks each requested check and its result. Every verdict is computed from such a checklist.
//!
//! A [`Checklist`] is created from the requested checks, and each item counts as unchecked until a result is recorded.
//! A [`PassingVerdict`] can only be obtained if every item either held or has an [`ExemptionReason`]. Any exemptions
//! are reported with the verdict. If a command fails to check a property, the verdict is therefore inconclusive rather
//! than an accidental pass.

use sim_core::subject::Renames;
use sim_text::words::{grouped, listed};

use crate::property_results::ExpectationKind;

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
    Unmet(String),
    /// The item could not be checked. Contains the reason.
    NotChecked(String),
    /// The item was not checked, but the overall verdict can still be a pass.
    Exempt(ExemptionReason),
}

/// The reasons why an item may be left unchecked without making the verdict inconclusive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ExemptionReason {
    /// The property is about client requests, but the scenario does not send any. The property was only selected
    /// implicitly, by `always: all`.
    NoRequests,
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
    doubts: Vec<String>,
    /// Limitations of what was tested. They do not affect the verdict, but must be reported alongside a passing
    /// verdict.
    gaps: Vec<String>,
    /// The names under which the verdict shows the items.
    renames: Renames,
}

/// The overall verdict of a checklist.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ChecklistVerdict {
    /// Every item held or is exempt.
    Passed(PassingVerdict),
    /// At least one item was violated.
    Violated,
    /// No item was violated, but some expectations were not met. Contains a description of each unmet expectation.
    Unmet(Vec<String>),
    /// Nothing failed, but the evidence is insufficient for the given reasons.
    Inconclusive(Vec<String>),
}

/// A value that proves that every requested check either held or was exempt. It can only be created by
/// [`Checklist::conclusion`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PassingVerdict {
    exceptions: Vec<String>,
}

impl ChecklistVerdict {
    /// Returns the exit code that a command uses to report this verdict.
    #[must_use]
    pub const fn exit_code(&self) -> u8 {
        match self {
            Self::Passed(_) => 0,
            Self::Violated | Self::Unmet(_) => 1,
            Self::Inconclusive(_) => 3,
        }
    }
}

impl PassingVerdict {
    /// Returns sentences that describe the exempt items and other limitations. They must be printed with the verdict.
    #[must_use]
    pub fn exceptions(self) -> Vec<String> {
        self.exceptions
    }
}

impl Checklist {
    /// Creates a checklist of the requested items, none of which has a result yet.
    pub fn new(requested: impl IntoIterator<Item = ChecklistItem>) -> Self {
        Self {
            items: requested.into_iter().map(|item| (item, None)).collect(),
            doubts: Vec::new(),
            gaps: Vec::new(),
            renames: Renames::NONE,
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
    pub fn doubt(&mut self, reasons: impl IntoIterator<Item = String>) {
        self.doubts.extend(reasons);
    }

    /// Records limitations of what was tested. They do not affect the verdict, but must be reported alongside a passing
    /// verdict.
    pub fn qualify(&mut self, gaps: impl IntoIterator<Item = String>) {
        self.gaps.extend(gaps);
    }

    /// Returns the name of the first safety or liveness property that was not checked, and the reason why.
    #[must_use]
    pub fn unchecked_property(&self) -> Option<(&'static str, String)> {
        let is_property =
            |tense| matches!(tense, ExpectationKind::Always | ExpectationKind::Eventually);
        self.unchecked()
            .find(|((tense, _), _)| is_property(*tense))
            .map(|((_, name), why)| (name, why))
    }

    /// Shows the items under their current names.
    pub(crate) fn with_renames(self, renames: Renames) -> Self {
        Self { renames, ..self }
    }

    /// Computes the overall verdict.
    #[must_use]
    pub fn conclusion(&self) -> ChecklistVerdict {
        let statuses = || self.items.iter().filter_map(|(_, status)| status.as_ref());
        if statuses().any(|status| *status == CheckStatus::Violated) {
            return ChecklistVerdict::Violated;
        }
        let unmet = statuses().filter_map(|status| match status {
            CheckStatus::Unmet(why) => Some(why.clone()),
            _ => None,
        });
        let unmet: Vec<String> = unmet.collect();
        if !unmet.is_empty() {
            return ChecklistVerdict::Unmet(unmet);
        }
        let mut doubts = self.doubts.clone();
        for (_, why) in self.unchecked() {
            if !doubts.contains(&why) {
                doubts.push(why);
            }
        }
        if !doubts.is_empty() {
            return ChecklistVerdict::Inconclusive(doubts);
        }
        let exceptions = self.exceptions();
        if statuses().any(|status| *status == CheckStatus::Held) {
            return ChecklistVerdict::Passed(PassingVerdict { exceptions });
        }
        ChecklistVerdict::Inconclusive(
            [String::from("nothing was checked")].into_iter().chain(exceptions).collect(),
        )
    }

    fn unchecked(&self) -> impl Iterator<Item = (ChecklistItem, String)> {
        self.items.iter().filter_map(|(item, status)| match status {
            None => {
                Some((*item, format!("{} was never checked", self.renames.expectation(item.1))))
            }
            Some(CheckStatus::NotChecked(why)) => Some((*item, why.clone())),
            Some(_) => None,
        })
    }

    /// Returns one sentence for each kind of exemption that applies, followed by the other recorded limitations.
    fn exceptions(&self) -> Vec<String> {
        let mut groups: Vec<(ExemptionReason, Vec<&str>)> = Vec::new();
        for ((_, name), status) in &self.items {
            let Some(CheckStatus::Exempt(exemption)) = status else { continue };
            let name = self.renames.expectation(name);
            match groups.iter_mut().find(|(known, _)| known == exemption) {
                Some((_, names)) => names.push(name),
                None => groups.push((*exemption, vec![name])),
            }
        }
        let exempt = groups.iter().map(|(exemption, names)| exemption.sentence(names));
        exempt.chain(self.gaps.iter().cloned()).collect()
    }
}

impl ExemptionReason {
    fn sentence(self, names: &[&str]) -> String {
        let (s, were) = if names.len() == 1 { ("", "was") } else { ("s", "were") };
        let names = listed(names);
        match self {
            Self::NoRequests => {
                format!("{names} {were} not checked, because the scenario has no requests")
            }
            Self::OutsideSearch => format!(
                "{names} {were} not checked, because the search does not model time or probability"
            ),
            Self::FewerSeedsThan(seeds) => format!(
                "coverage point{s} {names} {were} missed (coverage is only enforced with {} or more \
                 seeds)",
                grouped(seeds)
            ),
            Self::CutShort => {
                String::from("the violation ended every run before the script finished")
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAFE: ChecklistItem = (ExpectationKind::Always, "safe");
    const LIVE: ChecklistItem = (ExpectationKind::Eventually, "live");

    fn conclusion(results: &[(ChecklistItem, CheckStatus)]) -> ChecklistVerdict {
        let mut checklist = Checklist::new([SAFE, LIVE]);
        results.iter().for_each(|(item, status)| checklist.record(*item, status.clone()));
        checklist.conclusion()
    }

    #[test]
    fn an_item_without_a_result_prevents_a_pass() {
        let forgotten = ChecklistVerdict::Inconclusive(vec!["live was never checked".into()]);
        assert_eq!(conclusion(&[(SAFE, CheckStatus::Held)]), forgotten);
        let passed = ChecklistVerdict::Passed(PassingVerdict { exceptions: Vec::new() });
        assert_eq!(conclusion(&[(SAFE, CheckStatus::Held), (LIVE, CheckStatus::Held)]), passed);
    }

    #[test]
    fn a_pass_names_its_exemptions_and_needs_something_that_held() {
        let exempt = CheckStatus::Exempt(ExemptionReason::OutsideSearch);
        let ChecklistVerdict::Passed(pass) =
            conclusion(&[(SAFE, CheckStatus::Held), (LIVE, exempt.clone())])
        else {
            panic!("an exemption does not prevent a pass")
        };
        assert!(pass.exceptions()[0].starts_with("live was not checked, because"));
        let nothing = conclusion(&[(SAFE, exempt.clone()), (LIVE, exempt)]);
        assert!(
            matches!(nothing, ChecklistVerdict::Inconclusive(why) if why[0] == "nothing was checked")
        );
    }

    #[test]
    fn a_violation_counts_even_if_nobody_asked_for_the_property() {
        let panic = ((ExpectationKind::Always, "no_panic"), CheckStatus::Violated);
        assert_eq!(conclusion(&[panic]), ChecklistVerdict::Violated);
    }
}
