//! The `regression` section, which turns the one run of a shrunk scenario into a small sweep of similar runs.

use std::collections::BTreeMap;

use sim_core::Duration;
use sim_yaml::{Node, list, map, scalar};

use crate::model::tree::{has_config, has_config_key};

/// What a variation may change, besides the seed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum VariedPart {
    /// The entries of `schedule` are left out, or applied to other occurrences of their events.
    Schedule,
    /// The gaps between faults and requests grow.
    LongerGaps,
    /// The gaps between faults and requests shrink.
    ShorterGaps,
}

impl VariedPart {
    pub(crate) const ALL: [(&str, Self); 3] = [
        ("schedule", Self::Schedule),
        ("longer_gaps", Self::LongerGaps),
        ("shorter_gaps", Self::ShorterGaps),
    ];
}

/// The variations that run in addition to a scenario's own seeds.
#[non_exhaustive]
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct RegressionSettings {
    /// The number of variations.
    pub variations: u32,
    /// What they may change.
    pub vary: Vec<VariedPart>,
    /// How long each kind of fault may become, by its name or [`DELAY`]. Other kinds never get longer.
    pub longest: BTreeMap<String, Duration>,
    /// Overrides that restore the random ranges which the schedule replaced.
    pub unpinned: Vec<String>,
    /// The seed of the first variation. By default, it is the one after the scenario's own.
    pub first_seed: Option<u64>,
    /// One in this many variations failed when the race was shrunk.
    pub one_in: Option<u32>,
    /// The message of the `always` assertion that failed. The scenario or one of its variations must reach it.
    pub assertion: Option<String>,
    /// Whether shrinking ran out of budget.
    pub stopped_early: bool,
    /// The variation to run in place of the scenario.
    pub only: Option<u32>,
}

/// The key of `longest` that limits the scheduled delay of a message.
pub const DELAY: &str = "delay";

impl RegressionSettings {
    /// Returns the settings that run a scenario on this many more seeds.
    pub fn of_seeds(variations: u32) -> Self {
        Self { variations, ..Self::default() }
    }

    /// Returns how many variations find a race 99 times in 100, if its rate is known. For a rate of 1/N, 5N variations all miss
    /// it with a probability below e^-5.
    pub fn needed_variations(&self) -> Option<u32> {
        self.one_in.map(|number| number.saturating_mul(5))
    }

    /// Writes the section, without the keys that have their defaults.
    pub fn section(&self) -> Node {
        let vary = VariedPart::ALL.iter().filter(|(_, part)| self.vary.contains(part));
        let longest = self.longest.iter();
        let longest = longest.map(|(kind, time)| (kind.as_str(), scalar(time.to_string())));
        let lists = [
            ("vary", list(vary.map(|(name, _)| scalar(*name)).collect())),
            ("longest", map(longest)),
            ("unpinned", list(self.unpinned.iter().map(scalar).collect())),
        ];
        let mut section = map([("variations", scalar(self.variations.to_string()))]);
        for (key, value) in lists {
            let is_empty = value.items().is_empty() && value.entries().is_empty();
            section.set(key, (!is_empty).then_some(value));
        }
        section.set("first_seed", self.first_seed.map(|seed| scalar(seed.to_string())));
        section.set("one_in", self.one_in.map(|number| scalar(number.to_string())));
        section.set("assertion", self.assertion.as_deref().map(scalar));
        section.set("stopped_early", self.stopped_early.then(|| scalar("true")));
        section.set("only", self.only.map(|number| scalar(number.to_string())));
        section
    }
}

/// Whether a scenario lists pauses, or is a regression in one of the modes that shrinking gives to a race and its variations.
pub(crate) fn is_shrunk_race(tree: &Node) -> bool {
    let has_variations_of_race = |regression: &Node| {
        has_config(tree, "pauses", |it| match it.text() {
            Some("atomics" | "memory") => true,
            _ => it.boolean() == Some(true) && regression.get("first_seed").is_some(),
        })
    };
    has_config_key(tree, "pause_only") || tree.get("regression").is_some_and(has_variations_of_race)
}
