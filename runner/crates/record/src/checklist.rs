//! The basis of every verdict: a list of everything that was asked for, with the result of each item.
//!
//! A [`Checklist`] starts from the request, not from the results, and an item counts as not checked until a result is
//! recorded for it. A [`Pass`] can only come from a checklist in which every item held or has an [`Exemption`], and it
//! carries those exemptions. So a command that forgets a property is inconclusive, and cannot pass by accident.

use sim_text::words::{grouped, listed};

use crate::property_results::Tense;

/// Something that was asked for. A coverage point may have the name of a property, so the tense is part of it.
pub type Item = (Tense, &'static str);

/// The result of an item.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Status {
    /// It was evaluated, and is as expected.
    Held,
    /// There is evidence that a correct system could not have produced.
    Violated,
    /// Something that was expected did not happen, which this sentence describes.
    Unmet(String),
    /// There is no result, for the reason in this sentence.
    NotChecked(String),
    /// There is no result, and a pass does not need one.
    Exempt(Exemption),
}

/// The only reasons for which an item without a result does not prevent a pass.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Exemption {
    /// It came from `always: all`, and is about requests, of which the scenario has none.
    NoRequests,
    /// It is about time or probability, which an exhaustive search does not model.
    OutsideSearch,
    /// It is a coverage point, which the scenario only requires of a sweep with this many seeds.
    FewerSeedsThan(u64),
    /// It is the script, and every run ended earlier with a violation that the scenario expects.
    CutShort,
}

/// Everything that was asked for, with the results so far.
#[derive(Clone, Debug)]
pub struct Checklist {
    items: Vec<(Item, Option<Status>)>,
    /// Reasons why the evidence as a whole is too weak.
    doubts: Vec<String>,
    /// Gaps in the evidence that do not prevent a pass, but that it must mention.
    gaps: Vec<String>,
}

/// What a checklist comes to.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Conclusion {
    /// Every item held or is exempt.
    Passed(Pass),
    /// An item is violated.
    Violated,
    /// No item is violated, but these expectations are not met.
    Unmet(Vec<String>),
    /// Nothing failed, but for these reasons that proves too little.
    Inconclusive(Vec<String>),
}

/// Evidence that nothing was left out. Only [`Checklist::conclusion`] creates one.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Pass {
    exceptions: Vec<String>,
}

impl Conclusion {
    /// The exit code of a command with this verdict.
    #[must_use]
    pub const fn exit_code(&self) -> u8 {
        match self {
            Self::Passed(_) => 0,
            Self::Violated | Self::Unmet(_) => 1,
            Self::Inconclusive(_) => 3,
        }
    }
}

impl Pass {
    /// The exempt items, as sentences that the verdict must include.
    #[must_use]
    pub fn exceptions(self) -> Vec<String> {
        self.exceptions
    }
}

impl Checklist {
    /// A checklist in which nothing is checked yet.
    pub fn new(requested: impl IntoIterator<Item = Item>) -> Self {
        Self {
            items: requested.into_iter().map(|item| (item, None)).collect(),
            doubts: Vec::new(),
            gaps: Vec::new(),
        }
    }

    /// A checklist of safety properties whose checkers have all given a result.
    pub fn of_results(results: impl IntoIterator<Item = (&'static str, Status)>) -> Self {
        let mut checklist = Self::new([]);
        results
            .into_iter()
            .for_each(|(name, status)| checklist.record((Tense::Always, name), status));
        checklist
    }

    /// The items that have no result yet.
    #[must_use]
    pub fn open(&self) -> Vec<Item> {
        self.items.iter().filter(|(_, status)| status.is_none()).map(|(item, _)| *item).collect()
    }

    /// Records a result. An item that nobody asked for is added, because a panic is a violation in any scenario.
    pub fn record(&mut self, item: Item, status: Status) {
        match self.items.iter_mut().find(|(known, _)| *known == item) {
            Some((_, known)) => *known = Some(status),
            None => self.items.push((item, Some(status))),
        }
    }

    /// Records reasons why the evidence as a whole is too weak for a pass.
    pub fn doubt(&mut self, reasons: impl IntoIterator<Item = String>) {
        self.doubts.extend(reasons);
    }

    /// Records gaps in the evidence that a pass must mention.
    pub fn qualify(&mut self, gaps: impl IntoIterator<Item = String>) {
        self.gaps.extend(gaps);
    }

    /// The first safety or liveness property that was not checked, with the reason.
    #[must_use]
    pub fn unchecked_property(&self) -> Option<(&'static str, String)> {
        let is_property = |tense| matches!(tense, Tense::Always | Tense::Eventually);
        self.unchecked()
            .find(|((tense, _), _)| is_property(*tense))
            .map(|((_, name), why)| (name, why))
    }

    /// The verdict.
    #[must_use]
    pub fn conclusion(&self) -> Conclusion {
        let statuses = || self.items.iter().filter_map(|(_, status)| status.as_ref());
        if statuses().any(|status| *status == Status::Violated) {
            return Conclusion::Violated;
        }
        let unmet = statuses().filter_map(|status| match status {
            Status::Unmet(why) => Some(why.clone()),
            _ => None,
        });
        let unmet: Vec<String> = unmet.collect();
        if !unmet.is_empty() {
            return Conclusion::Unmet(unmet);
        }
        let mut doubts = self.doubts.clone();
        for (_, why) in self.unchecked() {
            if !doubts.contains(&why) {
                doubts.push(why);
            }
        }
        if !doubts.is_empty() {
            return Conclusion::Inconclusive(doubts);
        }
        let exceptions = self.exceptions();
        if statuses().any(|status| *status == Status::Held) {
            return Conclusion::Passed(Pass { exceptions });
        }
        Conclusion::Inconclusive(
            [String::from("nothing was checked")].into_iter().chain(exceptions).collect(),
        )
    }

    fn unchecked(&self) -> impl Iterator<Item = (Item, String)> {
        self.items.iter().filter_map(|(item, status)| match status {
            None => Some((*item, format!("{} was never checked", item.1))),
            Some(Status::NotChecked(why)) => Some((*item, why.clone())),
            Some(_) => None,
        })
    }

    /// One sentence for each kind of exemption.
    fn exceptions(&self) -> Vec<String> {
        let mut groups: Vec<(Exemption, Vec<&str>)> = Vec::new();
        for ((_, name), status) in &self.items {
            let Some(Status::Exempt(exemption)) = status else { continue };
            match groups.iter_mut().find(|(known, _)| known == exemption) {
                Some((_, names)) => names.push(name),
                None => groups.push((*exemption, vec![name])),
            }
        }
        let exempt = groups.iter().map(|(exemption, names)| exemption.sentence(names));
        exempt.chain(self.gaps.iter().cloned()).collect()
    }
}

impl Exemption {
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

    const SAFE: Item = (Tense::Always, "safe");
    const LIVE: Item = (Tense::Eventually, "live");

    fn conclusion(results: &[(Item, Status)]) -> Conclusion {
        let mut checklist = Checklist::new([SAFE, LIVE]);
        results.iter().for_each(|(item, status)| checklist.record(*item, status.clone()));
        checklist.conclusion()
    }

    #[test]
    fn an_item_without_a_result_prevents_a_pass() {
        let forgotten = Conclusion::Inconclusive(vec!["live was never checked".into()]);
        assert_eq!(conclusion(&[(SAFE, Status::Held)]), forgotten);
        let passed = Conclusion::Passed(Pass { exceptions: Vec::new() });
        assert_eq!(conclusion(&[(SAFE, Status::Held), (LIVE, Status::Held)]), passed);
    }

    #[test]
    fn a_pass_names_its_exemptions_and_needs_something_that_held() {
        let exempt = Status::Exempt(Exemption::OutsideSearch);
        let Conclusion::Passed(pass) = conclusion(&[(SAFE, Status::Held), (LIVE, exempt.clone())])
        else {
            panic!("an exemption does not prevent a pass")
        };
        assert!(pass.exceptions()[0].starts_with("live was not checked, because"));
        let nothing = conclusion(&[(SAFE, exempt.clone()), (LIVE, exempt)]);
        assert!(
            matches!(nothing, Conclusion::Inconclusive(why) if why[0] == "nothing was checked")
        );
    }

    #[test]
    fn a_violation_counts_even_if_nobody_asked_for_the_property() {
        let panic = ((Tense::Always, "no_panic"), Status::Violated);
        assert_eq!(conclusion(&[panic]), Conclusion::Violated);
    }
}
