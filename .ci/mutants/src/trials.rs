//! Chooses the scenarios and seeds that test each protocol, and runs the protocol's mutants against them.

use std::collections::BTreeSet;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::time::Instant;

use crate::build::{at, files_below};
use crate::rewrite::Mutant;
use crate::sweep::{SimBinary, SweepOptions, SweepResult};

/// The factor by which the event budget is multiplied for a swarm scenario, which is a scenario with randomly generated
/// faults.
const SWARM_FACTOR: u64 = 20;
/// The approximate cost of setting up a run, expressed as an equivalent number of simulated events.
const SETUP_EVENTS: u64 = 200;

/// How a mutant was detected, or why it survived.
pub enum MutantVerdict {
    /// A run violated a property. Holds the names of the scenario and the property.
    Violation(String),
    /// When all of a scenario's seeds were run, an expected coverage point was not reached, a measurement did not meet
    /// its expectation, or the result was inconclusive.
    Expectation(String),
    /// The `sim run` process exceeded its time or memory limit.
    Bound(String),
    /// The mutated code was never executed with values for which the mutation makes a difference.
    Unreached,
    /// Every run was identical to that of the unmutated protocol.
    SameRuns,
    /// Some runs differed from those of the unmutated protocol, but no run failed.
    OtherRuns,
}

/// A range of seeds for one scenario, and the unmutated protocol's results on them.
struct ScenarioTrial {
    scenario: PathBuf,
    seeds: Range<u64>,
    all_seeds: Range<u64>,
    correct: SweepResult,
    seconds: f64,
    reaches: BTreeSet<String>,
    /// The number of mutants that have been tested with this trial. `found` counts how many of them were detected.
    tested: u32,
    found: u32,
}

/// All scenarios and seed ranges against which one protocol's mutants are tested.
pub struct TrialSuite<'a> {
    sim: &'a SimBinary,
    trials: Vec<ScenarioTrial>,
}

impl<'a> TrialSuite<'a> {
    /// Selects the protocol's scenarios, and gives each enough seeds to simulate about `events` events. Counting events
    /// instead of time makes the selection independent of the machine's speed.
    pub fn of(protocol: &str, sim: &'a SimBinary, events: u64) -> Result<Self, String> {
        let mut trials = Self { sim, trials: Vec::new() };
        for scenario in files_below(Path::new("scenarios"))? {
            // Skip the scenarios in `flaws` folders. They expect a deliberate bug to cause a violation, so they also
            // fail if a mutant merely hides that bug.
            if scenario.extension().is_none_or(|it| it != "yaml")
                || scenario.iter().any(|it| it == "flaws")
            {
                continue;
            }
            let text = fs::read_to_string(&scenario).map_err(at(&scenario))?;
            if value(&text, "protocol") != Some(protocol) {
                continue;
            }
            let all_seeds =
                seed_range(&text).ok_or_else(|| at(&scenario)("its seeds are not A..B"))?;
            let is_swarm = value(&text, "swarm").is_some();
            let Some(count) =
                trials.seeds_within_budget(&scenario, &all_seeds, events, is_swarm)?
            else {
                continue;
            };
            // A scenario with random faults (a swarm) has many seeds, so split them into a short trial and a long
            // trial. Most mutants are detected within the first few seeds of some scenario, so the long trial rarely
            // has to run.
            let first = if is_swarm { count.div_ceil(SWARM_FACTOR) } else { count };
            for seeds in [0..first, first..count].into_iter().filter(|seeds| !seeds.is_empty()) {
                trials.add(
                    &scenario,
                    all_seeds.start + seeds.start..all_seeds.start + seeds.end,
                    &all_seeds,
                )?;
            }
        }
        Ok(trials)
    }

    /// Returns how many seeds of the scenario fit in the event budget, or `None` if even a single run is too long.
    fn seeds_within_budget(
        &self,
        scenario: &Path,
        all_seeds: &Range<u64>,
        events: u64,
        is_swarm: bool,
    ) -> Result<Option<u64>, String> {
        // Runs with random faults vary widely in length, so estimate their cost from ten seeds instead of one.
        let (events, probes) = if is_swarm { (events * SWARM_FACTOR, 10) } else { (events, 1) };
        let longest = 4 * events;
        let extra_args = ["--set", &format!("limits.events={longest}")];
        let seeds = all_seeds.start..all_seeds.start + probes;
        let probe = self.sim.run(&SweepOptions {
            scenario,
            seeds,
            seconds: 60,
            variable: ("MUTANT", ""),
            extra_args: &extra_args,
        })?;
        let each = probe.events / probes + SETUP_EVENTS;
        Ok((probe.code.is_some() && each < longest)
            .then(|| (events / each).clamp(1, all_seeds.end - all_seeds.start)))
    }

    fn add(
        &mut self,
        scenario: &Path,
        seeds: Range<u64>,
        all_seeds: &Range<u64>,
    ) -> Result<(), String> {
        let list = self.sim.out.join("reached");
        let variable = ("REACHED", &*list.to_string_lossy());
        #[expect(clippy::disallowed_methods, reason = "real time orders and bounds the trials")]
        let began = Instant::now();
        let correct = self.sim.run(&SweepOptions {
            scenario,
            seeds: seeds.clone(),
            seconds: 600,
            variable,
            extra_args: &[],
        })?;
        let seconds = began.elapsed().as_secs_f64();
        let must_pass = seeds == *all_seeds
            || correct.violated.is_some()
            || matches!(correct.code, None | Some(2));
        if must_pass && correct.code != Some(0) {
            return Err(at(scenario)(format!("it fails without a mutant, in the seeds {seeds:?}")));
        }
        let reaches =
            fs::read_to_string(&list).unwrap_or_default().lines().map(str::to_owned).collect();
        let (scenario, all_seeds) = (scenario.to_owned(), all_seeds.clone());
        self.trials.push(ScenarioTrial {
            scenario,
            seeds,
            all_seeds,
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

    /// Runs the trials against `mutant` until one of them detects it. The trials that have so far detected the most
    /// mutants per second run first.
    pub fn test_mutant(&mut self, mutant: &Mutant) -> Result<MutantVerdict, String> {
        let switch = mutant.switch();
        let detection_rate = |trial: &ScenarioTrial| {
            f64::from(trial.found + 1) / f64::from(trial.tested + 2) / trial.seconds
        };
        self.trials.sort_by(|a, b| detection_rate(b).total_cmp(&detection_rate(a)));
        let mut verdict = MutantVerdict::Unreached;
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
            if outcome.deviates_from(&trial.correct) && trial.seeds != trial.all_seeds {
                suspects.push(index);
            }
            if outcome.fingerprints != trial.correct.fingerprints {
                verdict = MutantVerdict::OtherRuns;
            } else if matches!(verdict, MutantVerdict::Unreached) {
                verdict = MutantVerdict::SameRuns;
            }
        }
        let suspects = suspects.into_iter().map(|index| &self.trials[index]);
        let Some(trial) =
            suspects.min_by_key(|trial| trial.correct.events * trial.times(&trial.all_seeds))
        else {
            return Ok(verdict);
        };
        let outcome = trial.run(self.sim, &switch, &trial.all_seeds)?;
        Ok(trial.failure(&outcome, &trial.all_seeds).unwrap_or(verdict))
    }
}

impl ScenarioTrial {
    /// Returns the number of seeds in `seeds` divided by the number of seeds in this trial, rounded up.
    fn times(&self, seeds: &Range<u64>) -> u64 {
        (seeds.end - seeds.start).div_ceil(self.seeds.end - self.seeds.start)
    }

    fn run(
        &self,
        sim: &SimBinary,
        switch: &str,
        seeds: &Range<u64>,
    ) -> Result<SweepResult, String> {
        let seconds = 3 + (5.0 * self.seconds * self.times(seeds) as f64) as u64;
        let variable = ("MUTANT", switch);
        sim.run(&SweepOptions {
            scenario: &self.scenario,
            seeds: seeds.clone(),
            seconds,
            variable,
            extra_args: &[],
        })
    }

    fn failure(&self, outcome: &SweepResult, seeds: &Range<u64>) -> Option<MutantVerdict> {
        let by = |what: &str| format!("{}: {what}", self.scenario.display());
        match (outcome.code, &outcome.violated) {
            (_, Some(property)) => Some(MutantVerdict::Violation(by(property))),
            (None, _) => Some(MutantVerdict::Bound(by("time or memory"))),
            (Some(1..), _) if *seeds == self.all_seeds => {
                Some(MutantVerdict::Expectation(by(outcome.why.as_deref().unwrap_or("no result"))))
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

fn seed_range(scenario: &str) -> Option<Range<u64>> {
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
        let seeds = |run| seed_range(&format!("about: 3 seeds: few\nrun:{run}\n"));
        assert_eq!(seeds(" { for: 2s, seeds: 5..1_000 }"), Some(5..1_000));
        assert_eq!(seeds("\n  seeds: 20"), Some(0..20));
        assert_eq!(seeds(" { for: 2s }"), Some(0..1_000));
        assert_eq!(seeds(" { seeds: many }"), None);
    }
}
