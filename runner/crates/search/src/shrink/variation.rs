//! Draws runs that resemble a shrunk one.
//!
//! A shrunk scenario is fitted to one version of the code: its faults strike just after a timeout, and its schedule
//! counts messages and effects. Other seeds alone rarely make up for an edit, because little is left to chance. A
//! variation therefore also changes those times and counts. It keeps the order of all faults and requests, so no faults
//! overlap that did not before.

use std::collections::BTreeMap;

use sim_core::Duration;
use sim_core::chance::KeyedRng;
use sim_core::internal::rng::RngKey;
use sim_scenario::ending::disabled_section;
use sim_scenario::regression::{DELAY, RegressionSettings, VariedPart};
use sim_scenario::{ScenarioErrors, ScenarioSource};
use sim_yaml::{Node, scalar};

use super::draft::{CandidateScenario, kind, length, node_as_map, path};
use super::outages::time;
use super::pauses;
use super::times::{instants, moved};

/// A scenario, and the ways in which it may vary.
pub(super) struct Variations {
    exact: CandidateScenario,
    /// The scenario with its random ranges, and with only those pinned decisions that are faults.
    pub(super) unpinned: CandidateScenario,
    settings: RegressionSettings,
}

impl Variations {
    /// Fails if an override under `unpinned` is invalid.
    pub(super) fn new(
        draft: &CandidateScenario,
        settings: &RegressionSettings,
        has_ending: bool,
    ) -> Result<Self, ScenarioErrors> {
        let mut schedule = draft.list("schedule").to_vec();
        // With another seed, the step of a pinned crash may come so late that no system could meet the deadline.
        schedule.retain(|pin| pin.get("crash").is_none() || !has_deadline(draft));
        // A listed pause names an address in one build, so it would miss the race in any other.
        let mut exact = pauses::unpinned(draft.with("regression", None))
            .with_list("schedule", schedule.clone());
        if !has_ending {
            // Leaving out the schedule must not add an ending, for which the scenario was not shrunk.
            exact = exact.with_ending(Some(disabled_section()));
        }
        schedule.retain(|pin| {
            ["crash", "drop", "copy", "left"].iter().any(|key| pin.get(key).is_some())
        });
        let mut unpinned = exact.with_list("schedule", schedule);
        // An override cannot add a key to a node that is only a name.
        if settings.unpinned.iter().any(|it| it.starts_with("nodes.")) {
            let nodes = unpinned.list("nodes").iter().map(node_as_map).collect();
            unpinned = unpinned.with_list("nodes", nodes);
        }
        let text = unpinned.text();
        let source =
            ScenarioSource::new("regression.unpinned", text).with_overrides(&settings.unpinned)?;
        let unpinned = draft.reparsed(&source.text);
        Ok(Self { exact, unpinned, settings: settings.clone() })
    }

    /// Returns the scenario with the seed of a variation, and no other change.
    pub(super) fn reseeded(&self, number: u32) -> CandidateScenario {
        let first = self.settings.first_seed.unwrap_or_else(|| self.exact.seed.wrapping_add(1));
        self.exact.with_seed(first.wrapping_add(number.into()) % u64::MAX)
    }

    /// Returns the variation with this number.
    pub(super) fn draw(&self, number: u32) -> CandidateScenario {
        let mut draws = Draws { rng: RngKey::new(number.into()).draw(), settings: &self.settings };
        let mut draft = self.reseeded(number);
        if draws.varies(VariedPart::Schedule) {
            // Real servers have no pins to move or to keep.
            draft = match draws.rng.below(if draft.kind.is_linux() { 1 } else { 3 }) {
                0 => self.unpinned.with_seed(draft.seed),
                1 => draws.move_pins(&draft),
                _ => draft,
            };
        }
        let varies_gaps =
            draws.varies(VariedPart::LongerGaps) || draws.varies(VariedPart::ShorterGaps);
        if varies_gaps && draws.rng.below(4) > 0 {
            draft = draws.scale_gaps(&draft);
        }
        draft
    }
}

pub(super) fn has_deadline(draft: &CandidateScenario) -> bool {
    draft.at(&path(&["expect", "eventually"])).is_some()
}

/// The keys of a schedule entry that hold a duration, each with the key of `longest` that limits it.
pub(super) const PINNED_DURATIONS: [(&str, &str); 3] =
    [("delay", DELAY), ("copy", DELAY), ("lasting", "crash")];

/// The most by which a variation postpones all faults and requests.
const LATEST_START: Duration = Duration::from_secs(3);

/// The random choices of one variation.
struct Draws<'a> {
    rng: KeyedRng,
    settings: &'a RegressionSettings,
}

impl Draws<'_> {
    fn varies(&self, part: VariedPart) -> bool {
        self.settings.vary.contains(&part)
    }

    /// Draws a factor between a half and two, in thousandths.
    fn factor(&mut self) -> u64 {
        let longer = 1_000 + self.rng.below(1_001);
        let is_shorter = !self.varies(VariedPart::LongerGaps)
            || (self.varies(VariedPart::ShorterGaps) && self.rng.below(2) == 0);
        if is_shorter { 1_000_000 / longer } else { longer }
    }

    fn longest(&self, kind: &str) -> u64 {
        self.settings.longest.get(kind).map_or(0, |time| time.as_nanos())
    }

    /// Makes up for other timeouts. An edit may change all of them alike, each in its own way, or only one.
    fn scale_gaps(&mut self, draft: &CandidateScenario) -> CandidateScenario {
        let faults = draft.list("faults");
        let nanos = |fault: &Node, key| length(fault.get(key)).map(Duration::as_nanos);
        let mut ends = instants(draft);
        if has_deadline(draft) {
            // A deadline counts from the last fault, so later requests keep their distance from that fault.
            let last =
                faults.iter().filter_map(|it| nanos(it, "until").or_else(|| nanos(it, "at"))).max();
            ends.retain(|end| Some(*end) <= last);
        }
        let with_slack = |fault: &Node| {
            let span = nanos(fault, "at").unwrap_or(0)..nanos(fault, "until")?;
            let slack =
                self.longest(kind(fault)?).saturating_sub(span.end.saturating_sub(span.start));
            Some((span, slack))
        };
        let mut slacks: Vec<_> = faults.iter().filter_map(with_slack).collect();
        let (mode, common) = (self.rng.below(3), self.factor());
        // A long gap is more likely to contain a timeout.
        let chosen = self.rng.below(ends.last().copied().unwrap_or(0).max(1));
        let (mut new_times, mut start) = (BTreeMap::from([(0, 0_u64)]), 0);
        // An edit may also put a delay before everything, which no factor of a short first gap makes up for.
        let starts_later = self.varies(VariedPart::LongerGaps) && self.rng.below(8) == 0;
        let mut delay = if starts_later { self.rng.below(LATEST_START.as_nanos()) } else { 0 };
        for end in ends {
            let factor = match mode {
                0 => common,
                1 => self.factor(),
                _ if (start..end).contains(&chosen) => common,
                _ => 1_000,
            };
            let mut active: Vec<_> =
                slacks.iter_mut().filter(|(span, _)| span.contains(&start)).collect();
            let room = active.iter().map(|(_, slack)| *slack).min().unwrap_or(u64::MAX);
            let gap = scaled(end - start, factor).saturating_add(std::mem::take(&mut delay));
            let gap = gap.min(room.saturating_add(end - start));
            active.iter_mut().for_each(|(_, slack)| *slack -= gap.saturating_sub(end - start));
            new_times.insert(end, new_times[&start].saturating_add(gap));
            start = end;
        }
        let draft = moved(draft, |at| {
            let (old, new) = new_times.range(..=at).next_back().expect("time zero is listed");
            new.saturating_add(at - old)
        });
        if mode == 0 { self.scale_pins(&draft, common) } else { draft }
    }

    fn scale_pins(&self, draft: &CandidateScenario, factor: u64) -> CandidateScenario {
        let mut schedule = draft.list("schedule").to_vec();
        for pin in &mut schedule {
            for (key, limit) in PINNED_DURATIONS {
                let old = length(pin.get(key)).map(Duration::as_nanos);
                pin.set(
                    key,
                    old.map(|old| time(scaled(old, factor).min(self.longest(limit).max(old)))),
                );
            }
        }
        draft.with_list("schedule", schedule)
    }

    /// Makes up for added or removed messages and effects, which shift all pins of one kind of event alike.
    fn move_pins(&mut self, draft: &CandidateScenario) -> CandidateScenario {
        let (mut shifts, mut pins) = (BTreeMap::new(), BTreeMap::new());
        for pin in draft.list("schedule") {
            let Some((key, event, nth)) = anchor(pin) else { return draft.clone() };
            let name = event.rsplit(' ').next();
            let doubled = nth.saturating_mul(2);
            let numbers = match *shifts.entry(name).or_insert_with(|| self.rng.below(10)) {
                0 => vec![],
                // The value may be impossible for another choice.
                _ if key == "choice" => vec![nth],
                1 => vec![nth.saturating_sub(1)],
                2 => vec![nth.saturating_add(1)],
                3 => vec![1 + self.rng.below(doubled.saturating_add(1))],
                // A message that is now sent twice is only held back if both copies are.
                4 if key == "message" => vec![doubled.saturating_sub(1), doubled],
                _ => vec![nth],
            };
            for number in numbers {
                let (mut moved, event) = (pin.clone(), format!("{event}#{}", number.max(1)));
                match moved.get_mut("when") {
                    Some(step) => self.move_crash(step, &event),
                    None => moved.set(key, Some(scalar(&event))),
                }
                pins.insert((key, pin.get("crash").and_then(Node::text), event), moved);
            }
        }
        draft.with_list("schedule", pins.into_values().collect())
    }

    fn move_crash(&mut self, step: &mut Node, event: &str) {
        step.set("step", Some(scalar(event)));
        let effects = step.get("after_effect").and_then(|it| it.text()?.parse::<u32>().ok());
        if let Some(effects) = effects.filter(|_| self.rng.below(2) == 0) {
            let effects = self.rng.below(u64::from(effects) + 3);
            step.set("after_effect", Some(scalar(effects.to_string())));
        }
    }
}

/// Splits an entry such as `message: A -> B Vote#3` into its key, its event and the occurrence.
fn anchor(pin: &Node) -> Option<(&'static str, &str, u64)> {
    ["message", "choice", "sync", "left", "step"].into_iter().find_map(|key| {
        let (event, nth) = pin.get("when").unwrap_or(pin).get(key)?.text()?.rsplit_once('#')?;
        Some((key, event, nth.trim().parse().ok()?))
    })
}

/// Multiplies a time by a factor in thousandths. A time that is not zero never becomes zero.
const fn scaled(nanos: u64, factor: u64) -> u64 {
    (nanos / 1_000).saturating_mul(factor).saturating_add(nanos % 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_race_is_looked_for_at_all_accesses_even_without_its_list() {
        for config in ["pauses: atomics", "pauses: true, pause_only: []"] {
            let draft =
                CandidateScenario::new(&format!("protocol: linux\nconfig: {{ {config} }}\n"), 0);
            let variations =
                Variations::new(&draft, &RegressionSettings::of_seeds(2), true).unwrap();
            let config = variations.draw(1).get("config").map(sim_yaml::in_brackets);
            assert_eq!(config.as_deref(), Some("{ pauses: memory }"));
        }
    }

    #[test]
    fn variations_keep_the_order_of_events_the_limits_and_the_deadline() {
        let text = "\
script: [{ at: 1500ms, through: A, do: a }, { at: 5s, through: A, do: b }]
faults: [{ pause: A, at: 1s, until: 2s }, { crash: B, at: 3s, until: 4s }]
run: { for: 9s }
expect: { eventually: { converged: 3s } }
";
        let mut settings = RegressionSettings::of_seeds(50);
        settings.vary = vec![VariedPart::LongerGaps];
        settings.longest.insert("pause".into(), Duration::from_millis(1_200));
        let variations =
            Variations::new(&CandidateScenario::new(text, 0), &settings, false).unwrap();
        let pauses = (0..50).map(|number| {
            let times = instants(&variations.draw(number));
            assert_eq!([times[4] - times[3], times[5] - times[4]], [1_000_000_000; 2]);
            times[2] - times[0]
        });
        assert_eq!(pauses.max(), Some(1_200_000_000));
    }
}
