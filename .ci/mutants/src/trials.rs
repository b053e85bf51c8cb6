//! Chooses the sweeps for each protocol, and runs its mutants against them.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Instant;

use crate::build::{at, files_below};
use crate::rewrite::Mutant;
use crate::sweep::{Outcome, SimBinary, Sweep};

/// A swarm's event budget, as a multiple of an ordinary scenario's.
const SWARM_FACTOR: u64 = 20;
/// The approximate cost of setting up a run, in events.
const SETUP_EVENTS: u64 = 200;

/// The verdict on a mutant.
pub enum Verdict {
    /// A run violated a property. Holds the names of the scenario and the property.
    Violation(String),
    /// A full sweep missed an expected coverage point or measurement, or was inconclusive.
    Expectation(String),
    /// A sweep exceeded its time or memory limit.
    Bound(String),
    /// No sweep reached the mutation with values for which it makes a difference.
    Unreached,
    /// Every run was identical to that of the unmutated protocol.
    SameRuns,
    /// Some runs differed, but all of them passed.
    OtherRuns,
}

/// A range of seeds for one scenario, and the unmutated protocol's results on them.
struct Trial {
    scenario: PathBuf,
    seeds: Range<u64>,
    shipped: Range<u64>,
    correct: Outcome,
    seconds: f64,
    reaches: BTreeSet<String>,
    /// The number of mutants that this trial has run, and how many of them it detected.
    tested: u32,
    found: u32,
}

/// The trials of one protocol.
pub struct Trials<'a> {
    sim: &'a SimBinary,
    trials: Vec<Trial>,
}

impl<'a> Trials<'a> {
    /// Gives each scenario enough seeds for about `events` events. The selection does not depend on the machine's
    /// speed.
    pub fn of(protocol: &str, sim: &'a SimBinary, events: u64) -> Result<Self, String> {
        let mut trials = Self { sim, trials: Vec::new() };
        for scenario in files_below(Path::new("scenarios"))? {
            // Skip the scenarios in `flaws`. They fail if their flaw is not found, which does not mean that the mutant
            // was detected.
            if scenario.extension().is_none_or(|it| it != "yaml")
                || scenario.iter().any(|it| it == "flaws")
            {
                continue;
            }
            let text = fs::read_to_string(&scenario).map_err(at(&scenario))?;
            if value(&text, "protocol") != Some(protocol) {
                continue;
            }
            let shipped =
                shipped_seeds(&text).ok_or_else(|| at(&scenario)("its seeds are not A..B"))?;
            let is_swarm = value(&text, "swarm").is_some();
            let Some(count) = trials.affordable(&scenario, &shipped, events, is_swarm)? else {
                continue;
            };
            // Most mutants fail in the first few seeds of some scenario, so a swarm's other seeds can wait.
            let first = if is_swarm { count.div_ceil(SWARM_FACTOR) } else { count };
            for seeds in [0..first, first..count].into_iter().filter(|seeds| !seeds.is_empty()) {
                trials.add(
                    &scenario,
                    shipped.start + seeds.start..shipped.start + seeds.end,
                    &shipped,
                )?;
            }
        }
        Ok(trials)
    }

    /// Returns how many seeds fit the budget, or `None` if even one is too long.
    fn affordable(
        &self,
        scenario: &Path,
        shipped: &Range<u64>,
        events: u64,
        is_swarm: bool,
    ) -> Result<Option<u64>, String> {
        // Swarm runs vary widely in length, so probe several.
        let (events, probes) = if is_swarm { (events * SWARM_FACTOR, 10) } else { (events, 1) };
        let longest = 4 * events;
        let more = ["--set", &format!("limits.events={longest}")];
        let seeds = shipped.start..shipped.start + probes;
        let probe = self.sim.run(&Sweep {
            scenario,
            seeds,
            seconds: 60,
            variable: ("MUTANT", ""),
            more: &more,
        })?;
        let each = probe.events / probes + SETUP_EVENTS;
        Ok((probe.code.is_some() && each < longest)
            .then(|| (events / each).clamp(1, shipped.end - shipped.start)))
    }

    fn add(
        &mut self,
        scenario: &Path,
        seeds: Range<u64>,
        shipped: &Range<u64>,
    ) -> Result<(), String> {
        let list = self.sim.out.join("reached");
        let variable = ("REACHED", &*list.to_string_lossy());
        #[expect(clippy::disallowed_methods, reason = "real time orders and bounds the trials")]
        let began = Instant::now();
        let correct = self.sim.run(&Sweep {
            scenario,
            seeds: seeds.clone(),
            seconds: 600,
            variable,
            more: &[],
        })?;
        let seconds = began.elapsed().as_secs_f64();
        let must_pass = seeds == *shipped
            || correct.violated.is_some()
            || matches!(correct.code, None | Some(2));
        if must_pass && correct.code != Some(0) {
            return Err(at(scenario)(format!("it fails without a mutant, in the seeds {seeds:?}")));
        }
        let reaches =
            fs::read_to_string(&list).unwrap_or_default().lines().map(str::to_owned).collect();
        let (scenario, shipped) = (scenario.to_owned(), shipped.clone());
        self.trials.push(Trial {
            scenario,
            seeds,
            shipped,
            correct,
            seconds,
            reaches,
            tested: 0,
            found: 0,
        });
        Ok(())
    }

    /// Returns the total number of seeds in all trials.
    pub fn seeds(&self) -> u64 {
        self.trials.iter().map(|trial| trial.seeds.end - trial.seeds.start).sum()
    }

    /// Runs a mutant until a trial fails, starting with the trials that have detected the most mutants per second.
    pub fn judge(&mut self, mutant: &Mutant) -> Result<Verdict, String> {
        let switch = mutant.switch();
        let detection_rate = |trial: &Trial| {
            f64::from(trial.found + 1) / f64::from(trial.tested + 2) / trial.seconds
        };
        self.trials.sort_by(|a, b| detection_rate(b).total_cmp(&detection_rate(a)));
        let mut verdict = Verdict::Unreached;
        let mut suspects = Vec::new();
        for (index, trial) in self.trials.iter_mut().enumerate() {
            if !trial.reaches.contains(&switch) {
                continue;
            }
            let outcome = trial.run(self.sim, &switch, &trial.seeds)?;
            trial.tested += 1;
            if let Some(found) = trial.failure(&outcome, &trial.seeds) {
                trial.found += 1;
                return Ok(found);
            }
            if outcome.departs_from(&trial.correct) && trial.seeds != trial.shipped {
                suspects.push(index);
            }
            if outcome.fingerprints != trial.correct.fingerprints {
                verdict = Verdict::OtherRuns;
            } else if matches!(verdict, Verdict::Unreached) {
                verdict = Verdict::SameRuns;
            }
        }
        let suspects = suspects.into_iter().map(|index| &self.trials[index]);
        let Some(trial) =
            suspects.min_by_key(|trial| trial.correct.events * trial.times(&trial.shipped))
        else {
            return Ok(verdict);
        };
        let outcome = trial.run(self.sim, &switch, &trial.shipped)?;
        Ok(trial.failure(&outcome, &trial.shipped).unwrap_or(verdict))
    }
}

impl Trial {
    /// Returns the size of `seeds` as a multiple of this trial's own range, rounded up.
    fn times(&self, seeds: &Range<u64>) -> u64 {
        (seeds.end - seeds.start).div_ceil(self.seeds.end - self.seeds.start)
    }

    fn run(&self, sim: &SimBinary, switch: &str, seeds: &Range<u64>) -> Result<Outcome, String> {
        let seconds = 3 + (5.0 * self.seconds * self.times(seeds) as f64) as u64;
        let variable = ("MUTANT", switch);
        sim.run(&Sweep {
            scenario: &self.scenario,
            seeds: seeds.clone(),
            seconds,
            variable,
            more: &[],
        })
    }

    fn failure(&self, outcome: &Outcome, seeds: &Range<u64>) -> Option<Verdict> {
        let by = |what: &str| format!("{}: {what}", self.scenario.display());
        match (outcome.code, &outcome.violated) {
            (_, Some(property)) => Some(Verdict::Violation(by(property))),
            (None, _) => Some(Verdict::Bound(by("time or memory"))),
            (Some(1..), _) if *seeds == self.shipped => {
                Some(Verdict::Expectation(by(outcome.why.as_deref().unwrap_or("no result"))))
            }
            _ => None,
        }
    }
}

/// Returns the text after a top-level key in a scenario, without any comment.
fn value<'a>(scenario: &'a str, key: &str) -> Option<&'a str> {
    let rest = scenario.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(':'))?;
    rest.split('#').next().map(str::trim)
}

fn shipped_seeds(scenario: &str) -> Option<Range<u64>> {
    let Some((_, rest)) = scenario.split_once("\nrun:")?.1.split_once("seeds: ") else {
        return Some(0..1_000);
    };
    let seeds = rest.split([',', ' ', '}', '\n']).next()?.replace('_', "");
    let (first, end) = seeds.split_once("..").unwrap_or(("0", &seeds));
    Some(first.parse().ok()?..end.parse().ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seeds_are_read_in_each_form() {
        let seeds = |run| shipped_seeds(&format!("about: 3 seeds: few\nrun:{run}\n"));
        assert_eq!(seeds(" { for: 2s, seeds: 5..1_000 }"), Some(5..1_000));
        assert_eq!(seeds("\n  seeds: 20"), Some(0..20));
        assert_eq!(seeds(" { for: 2s }"), Some(0..1_000));
        assert_eq!(seeds(" { seeds: many }"), None);
    }
}
