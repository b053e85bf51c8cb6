//! Interactive runs. Each change by the user adds an entry to the scenario, which is then rerun from the start.

use sim_core::Duration;
use sim_core::internal::check::builtin;
use sim_scenario::{AddedScenarioEntry, FaultTypeDefinition, ScenarioErrors, ScenarioSource};
use sim_yaml::{Node, in_brackets, scalar};

use crate::catalogue::Catalogue;
use crate::scenario::RunnableScenario;

/// How long a fault lasts unless the user makes it permanent.
pub const FAULT_DURATION: Duration = Duration::from_secs(2);

/// A run to which the user can interactively add faults, requests and decisions.
pub struct EditableRun<'a> {
    catalogue: &'a Catalogue,
    /// The original scenario, rewritten to list explicitly the faults and settings that the seed generated.
    written: ScenarioSource,
    /// The longest time limit of the scenario's liveness properties, if it has any.
    recovery: Option<Duration>,
    /// The seed of the run.
    pub seed: u64,
}

/// The scenario that results from applying the user's changes to a run.
pub struct EditedScenario {
    /// The scenario's text, with the changes applied.
    pub source: ScenarioSource,
    /// The changed scenario, ready to run.
    pub scenario: RunnableScenario,
    /// Whether the liveness properties had to be dropped because the changes leave no quorum.
    pub has_lost_liveness_checks: bool,
}

impl<'a> EditableRun<'a> {
    /// Prepares the run of a scenario with the given seed for interactive editing.
    pub fn new(
        catalogue: &'a Catalogue,
        (source, scenario): (&ScenarioSource, &RunnableScenario),
        seed: u64,
    ) -> Self {
        let text = scenario.as_editable_scenario(&source.text, seed);
        let recovery = scenario.expectations().eventually.iter().map(|(_, within)| *within).max();
        Self { catalogue, written: ScenarioSource { text, ..source.clone() }, recovery, seed }
    }

    /// Applies `changes` to the original run.
    ///
    /// # Errors
    ///
    /// Fails if a change is malformed, or makes the scenario invalid.
    pub fn with(&self, changes: &[AddedScenarioEntry]) -> Result<EditedScenario, ScenarioErrors> {
        let source = match changes {
            [] => self.written.clone(),
            changes => self.with_time_to_recover(self.written.with_added(changes)?, changes)?,
        };
        let refused = match self.catalogue.prepare(&source) {
            Ok(scenario) => {
                return Ok(EditedScenario { source, scenario, has_lost_liveness_checks: false });
            }
            Err(refused) => refused,
        };
        let source = source.without_liveness();
        match self.catalogue.prepare(&source) {
            Ok(scenario) => Ok(EditedScenario { source, scenario, has_lost_liveness_checks: true }),
            Err(_) => Err(refused),
        }
    }

    /// Finds the user-added faults that prevent a liveness property from holding in the modified run. `property` is the
    /// one that the run violated, if any.
    ///
    /// A fault is returned only if making it temporary causes the property to hold. If the protocol does not recover
    /// even after the fault ends, the cause is a bug in the protocol. The `answered_within` property is a special case:
    /// it must hold even during faults, so the fault is removed entirely instead of being made temporary.
    pub fn blocking<'c>(
        &self,
        changes: &'c [AddedScenarioEntry],
        played: &EditedScenario,
        property: Option<&str>,
    ) -> Vec<&'c AddedScenarioEntry> {
        let liveness_checks = played.scenario.expectations().eventually;
        let is_removed = match property {
            Some(builtin::ANSWERED_WITHIN) => true,
            Some(property) if liveness_checks.iter().any(|(liveness, _)| *liveness == property) => {
                false
            }
            None if played.has_lost_liveness_checks => false,
            Some(_) | None => return Vec::new(),
        };
        let is_met_without = |faults: &[&AddedScenarioEntry]| {
            let relieve = |change: &AddedScenarioEntry| match faults.contains(&change) {
                true => ending(change).filter(|_| !is_removed),
                false => Some(change.clone()),
            };
            let changes: Vec<AddedScenarioEntry> = changes.iter().filter_map(relieve).collect();
            self.with(&changes).is_ok_and(|other| {
                let report = other.scenario.worker().run(self.seed);
                let is_same =
                    report.violated().is_some_and(|(violated, _)| Some(violated) == property);
                !other.has_lost_liveness_checks && !is_same
            })
        };
        let is_suspect = |change: &&AddedScenarioEntry| match is_removed {
            true => change.to == "faults",
            false => ending(change).is_some(),
        };
        let mut blamed: Vec<&AddedScenarioEntry> = changes.iter().filter(is_suspect).collect();
        if blamed.is_empty() || !is_met_without(&blamed) {
            return Vec::new();
        }
        // Try to rule out the oldest faults first. If progress is blocked only by the combination of two faults, the
        // more recent fault is the one that gets reported.
        for fault in blamed.clone() {
            let others: Vec<&AddedScenarioEntry> =
                blamed.iter().copied().filter(|other| *other != fault).collect();
            if !others.is_empty() && is_met_without(&others) {
                blamed = others;
            }
        }
        blamed
    }

    /// Makes the run longer if the user's latest change takes effect too close to the end for the liveness properties
    /// to be checked.
    fn with_time_to_recover(
        &self,
        source: ScenarioSource,
        changes: &[AddedScenarioEntry],
    ) -> Result<ScenarioSource, ScenarioErrors> {
        let last_effect = |change| {
            let entry = entry_of(change)?;
            time_of(&entry, "until").or_else(|| time_of(&entry, "at"))
        };
        let tree = sim_yaml::read(&source.text).ok();
        let length = tree.and_then(|tree| time_of(tree.get("run")?, "for"));
        let last = changes.iter().filter_map(last_effect).max();
        let (Some(last), Some(recovery), Some(length)) = (last, self.recovery, length) else {
            return Ok(source);
        };
        let needed = last.saturating_add(recovery);
        if needed < length {
            return Ok(source);
        }
        let seconds = needed.as_nanos() / 1_000_000_000 + 1;
        let overrides = source.overrides.clone();
        Ok(ScenarioSource { overrides, ..source.with_overrides(&[format!("run.for={seconds}s")])? })
    }
}

/// Parses a change as a YAML map, if it is valid.
fn entry_of(change: &AddedScenarioEntry) -> Option<Node> {
    sim_yaml::read(&format!("{{ {change} }}")).ok()
}

/// Parses the value of `key` as a duration.
fn time_of(entry: &Node, key: &str) -> Option<Duration> {
    entry.get(key)?.text()?.parse().ok()
}

/// If `change` adds a permanent fault, returns a copy in which the fault has an end time. Otherwise returns `None`.
fn ending(change: &AddedScenarioEntry) -> Option<AddedScenarioEntry> {
    let mut entry = entry_of(change).filter(|_| change.to == "faults")?;
    if entry.get("until").is_some() || FaultTypeDefinition::is_instant_entry(&entry) {
        return None;
    }
    let until = time_of(&entry, "at")?.saturating_add(FAULT_DURATION);
    entry.set("until", Some(scalar(format!("{}ns", until.as_nanos()))));
    Some(AddedScenarioEntry { to: change.to, entry: in_brackets(&entry) })
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    /// Loads the named built-in scenario, creates an editable run of it with seed 0, and passes that run to `test`.
    fn play(name: &str, test: impl FnOnce(&EditableRun<'_>)) {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios");
        let source = ScenarioSource::read(folder.join(name).with_extension("yaml")).unwrap();
        let catalogue = Catalogue::from_iter(sim_protocols::engines());
        let scenario = catalogue.prepare(&source).unwrap_or_else(|errors| panic!("{errors}"));
        test(&EditableRun::new(&catalogue, (&source, &scenario), 0));
    }

    /// Runs with `faults` added. Returns the violated property, whether liveness was checked, and the faults that were
    /// found to block progress.
    fn result(
        playable: &EditableRun<'_>,
        faults: &[&str],
    ) -> (Option<&'static str>, bool, Vec<String>) {
        let added = |entry: &&str| AddedScenarioEntry { to: "faults", entry: (*entry).into() };
        let changes: Vec<AddedScenarioEntry> = faults.iter().map(added).collect();
        let played = playable.with(&changes).unwrap_or_else(|errors| panic!("{errors}"));
        let property = played.scenario.worker().run(0).violated().map(|(property, _)| property);
        let blamed = playable.blocking(&changes, &played, property);
        (
            property,
            !played.has_lost_liveness_checks,
            blamed.into_iter().map(AddedScenarioEntry::to_string).collect(),
        )
    }

    #[test]
    fn correct_raft_recovers_from_any_fault_that_ends_however_late_it_comes() {
        let scenarios = [
            ("raft/playground", ["A", "B", "C,D,E"], 12_000),
            ("partition", ["A", "B", "C"], 20_000),
            ("raft/leader_dies", ["node1", "node2", "node3,node4,node5"], 9_000),
        ];
        for (name, [one, other, rest], end) in scenarios {
            let faults = [
                format!("crash: {one}"),
                format!("pause: {other}"),
                format!("clock_stops: {one}"),
                format!("cut: {other} -> {one}"),
                format!("partition: '{one},{other} | {rest}'"),
            ];
            play(name, |playable| {
                for at in [0, 2_001, 4_500, end - 1] {
                    for fault in &faults {
                        let entry = format!("{fault}, at: {at}ms, until: {}ms", at + 2_000);
                        let expected = (None, true, Vec::new());
                        assert_eq!(result(playable, &[&entry]), expected, "{name}: {entry}");
                    }
                }
            });
        }
    }

    #[test]
    fn only_the_permanent_fault_that_blocks_a_liveness_property_is_blamed() {
        play("raft/playground", |playable| {
            let pause = "pause: A, at: 3s";
            let faults =
                ["crash: B, at: 1s, until: 2s", pause, "crash: C, at: 4s", "restart: C, at: 5s"];
            assert_eq!(result(playable, &faults), (Some("same_log"), true, vec![pause.into()]));
        });
    }

    #[test]
    fn the_fault_that_takes_the_quorum_away_is_blamed() {
        play("raft/playground", |playable| {
            let split = "partition: 'A,B | C,D | E', at: 3s";
            assert_eq!(result(playable, &[split]), (None, false, vec![split.into()]));
        });
    }

    #[test]
    fn no_fault_is_blamed_for_a_safety_violation() {
        play("raft/flaws/no_read_index", |playable| {
            let (property, _, blamed) = result(playable, &["cut: C -> B, at: 250ms"]);
            assert_eq!((property, blamed), (Some("linearizable"), Vec::new()));
        });
    }
}
