//! Chooses the rows of a table: which node gets which fault.

use std::collections::BTreeMap;

use sim_core::{Duration, NodeId, Time};
use sim_text::words::{listed, many};

use super::rehearsal::{NodePresence, Rehearsal};
use super::row::WrittenRow;
use super::selection::RowSelector;
use super::single_fault::SingleFault;
use super::targets::{ALL_NODES, Observation, Target};
use super::template::RowTemplate;
use crate::error::ScenarioErrors;
use crate::read::matrix::{MAX_CELLS, Matrix, MatrixCell};

/// The rows into which `faults: each` expands.
pub struct FaultTable {
    /// The node and the fault of each row. The first row has no fault.
    pub matrix: Matrix,
    /// The scenario of each row.
    pub scenarios: Vec<String>,
    /// The number of moments that the seeds of each row take in turn.
    pub moments: Vec<usize>,
    /// How long each fault lasts.
    pub length: Duration,
    /// How long the long outage and the long pause last, if the table has such a row.
    pub long_length: Option<Duration>,
    /// Whether clients or smoke tests make requests, which give the table its figures.
    pub has_requests: bool,
    /// How many rows follow the first only to kill a smoke test. The others mean nothing unless that is harmless.
    pub killed_tests: usize,
    /// A description of the cluster, the network and the load.
    pub setup: String,
    /// The faults and nodes that have no rows, each with the reason.
    pub skipped: Vec<String>,
    /// The settings that have no effect, and the properties that are left out.
    pub remarks: Vec<String>,
    /// The settings with which the scenario switches off a check. A row simply lacks some of those checks.
    pub disabled_checks: Vec<String>,
}

impl FaultTable {
    /// Returns the reason why the table cannot pass, if no row has a fault.
    #[must_use]
    pub fn lack_of_faults(&self) -> Option<&'static str> {
        (self.scenarios.len() == 1 + self.killed_tests)
            .then_some("every fault was skipped; to try one anyway, list it under `faults.add`")
    }
}

/// A row that has a fault.
type Row = (Target, SingleFault);

impl RowTemplate {
    /// Builds the table for a system whose start-up is over at `serving`. The faults begin in the period of `rehearsal`.
    ///
    /// # Errors
    /// Fails if there would be more rows than a grid can have, or if the scenario adds or removes a row that cannot exist.
    pub fn table(
        &self,
        serving: Time,
        rehearsal: &Rehearsal,
    ) -> Result<FaultTable, ScenarioErrors> {
        let system = &self.system;
        let nodes = (0..).map(NodeId).zip(&rehearsal.nodes);
        let (present, absent): (Vec<_>, Vec<_>) =
            nodes.partition(|(_, it)| it.presence != NodePresence::Nothing);
        let (spared, eligible): (Vec<_>, Vec<_>) =
            present.iter().copied().partition(|(node, _)| system.spared.contains(node));
        let targets = system.targets(&eligible);
        let all = (eligible.len() > 1).then(|| system.all(&eligible));

        let pairs = targets.iter().flat_map(|it| SingleFault::ALL.map(|fault| (it.clone(), fault)));
        let (mut chosen, mut forbidden): (Vec<Row>, Vec<Row>) = pairs
            .filter(|(target, fault)| system.can_have(target, *fault))
            .partition(|(target, fault)| system.tolerates(target, *fault));
        let mut optional =
            Vec::from_iter(chosen.extract_if(.., |(it, fault)| it.why_optional(*fault).is_some()));
        let outage = all.clone().filter(|all| system.tolerates(all, SingleFault::PowerCut));
        let is_beyond_limit = outage.is_some() && system.has_crash_limit;
        chosen.extend(outage.filter(|_| !is_beyond_limit).map(|all| (all, SingleFault::PowerCut)));
        let testers = present.iter().filter(|(_, it)| it.traits.is_smoke_tester);
        let lacks_tester = self.has_smoke_test && testers.clone().next().is_none();
        if system.kind.is_linux() && !eligible.is_empty() {
            chosen.splice(..0, testers.map(|it| (system.single(*it), SingleFault::KilledTest)));
            // Containers share the clock of their host, so the tests get the same step.
            let steps = [SingleFault::ClockForwards, SingleFault::ClockBack];
            chosen.extend(steps.map(|fault| (system.all(&present), fault)));
        }
        // A rehearsal that has failed lacks rows, and an error about those would hide its failure.
        let strict = |error| if rehearsal.has_stopped { Ok(()) } else { Err(error) };
        self.add_rows(&mut chosen, (&targets, all.as_ref()), &present).or_else(strict)?;
        forbidden.retain(|row| !contains(&chosen, row));
        optional.retain(|row| !contains(&chosen, row));
        self.check_removals(&[&chosen[..], &optional].concat()).or_else(strict)?;
        let optional = describe_optional(&optional, &chosen);
        let forbidden = describe(&forbidden, &chosen);
        let lacks_outage = is_beyond_limit
            && !chosen.iter().any(|(target, fault)| {
                target.label == ALL_NODES && *fault == SingleFault::PowerCut
            });
        let removed = self.remove_rows(&mut chosen);
        // The first row has no fault.
        if chosen.len() + 1 > MAX_CELLS {
            return Err(self.too_large.clone());
        }
        let labels = [ALL_NODES.into(), "no fault".into()];
        let mut rows = vec![WrittenRow { labels, scenario: self.first_row(serving).0, moments: 0 }];
        let times = (serving.min(rehearsal.period.start), &rehearsal.period);
        rows.extend(chosen.iter().map(|(target, fault)| self.row(times, target, *fault)));

        let mut skipped = Vec::new();
        let mut skip = |what: Vec<String>, why: &str| {
            skipped.extend((!what.is_empty()).then(|| format!("{} ({why})", listed(&what))));
        };
        let names =
            |nodes: &[Observation<'_>]| nodes.iter().map(|it| system.names.node(it.0)).collect();
        skip(removed, "in `faults.remove`");
        skip(forbidden, "outside the fault model");
        optional.into_iter().for_each(|(why, rows)| skip(rows, why));
        if lacks_tester {
            skip(
                vec![SingleFault::KilledTest.label().into()],
                "the smoke test runs beside a server",
            );
        }
        skip(names(&spared), "spared from faults");
        skip(names(&absent), "not running");
        if lacks_outage {
            skip(vec!["the power cut of all nodes".into()], "beyond the limit of `down`");
        }
        let seeds = self.seeds_of(0);
        let untried = (self.behaviours().len() as u64).saturating_sub(seeds.end - seeds.start);
        if untried > 0 && chosen.iter().any(|(_, fault)| *fault == SingleFault::Byzantine) {
            skip(vec![many(untried, "Byzantine behaviour")], "each needs a seed");
        }

        let count = |fault| chosen.iter().filter(|row| row.1 == fault).count();
        let cells = rows.iter().map(|row| MatrixCell::labelled(row.labels.clone().into()));
        Ok(FaultTable {
            matrix: Matrix { axes: vec!["node".into(), "fault".into()], cells: cells.collect() },
            moments: rows.iter().map(|row| row.moments).collect(),
            scenarios: rows.into_iter().map(|row| row.scenario).collect(),
            length: self.length,
            long_length: (count(SingleFault::LongOutage) + count(SingleFault::LongPause) > 0)
                .then(|| self.long_length()),
            has_requests: self.has_clients() || self.has_smoke_test,
            killed_tests: count(SingleFault::KilledTest),
            setup: self.setup.clone(),
            skipped,
            remarks: self.remarks.clone(),
            disabled_checks: self.disabled_checks.clone(),
        })
    }

    /// Appends the rows under `faults.add`. An entry can name one of the usual targets, `all`, or any running node.
    fn add_rows(
        &self,
        rows: &mut Vec<Row>,
        (targets, all): (&[Target], Option<&Target>),
        present: &[Observation<'_>],
    ) -> Result<(), ScenarioErrors> {
        let system = &self.system;
        for entry in &self.selection.added {
            let fault = entry.fault;
            let all = all.filter(|_| entry.node.is_some() && fault == SingleFault::PowerCut);
            let candidates = targets.iter().chain(all);
            let mut selected =
                Vec::from_iter(candidates.filter(|it| it.is_selected(fault, entry)).cloned());
            if selected.is_empty() {
                let nodes = present.iter().map(|it| system.single(*it));
                selected.extend(nodes.filter(|it| entry.node.as_ref() == Some(&it.label)));
            }
            selected.retain(|target| system.can_have(target, fault));
            if selected.is_empty() && !rows.iter().any(|row| selects(entry, row)) {
                return Err(entry.unmatched.clone());
            }
            for row in selected.into_iter().map(|target| (target, fault)) {
                if !contains(rows, &row) {
                    rows.push(row);
                }
            }
        }
        Ok(())
    }

    /// Fails if an entry under `faults.remove` selects none of the `rows`.
    fn check_removals(&self, rows: &[Row]) -> Result<(), ScenarioErrors> {
        let mut entries = self.selection.removed.iter();
        let unmatched = entries.find(|entry| !rows.iter().any(|row| selects(entry, row)));
        unmatched.map_or(Ok(()), |entry| Err(entry.unmatched.clone()))
    }

    /// Removes the rows under `faults.remove`, and returns the entries of that list.
    fn remove_rows(&self, rows: &mut Vec<Row>) -> Vec<String> {
        let removed = &self.selection.removed;
        rows.retain(|row| !removed.iter().any(|entry| selects(entry, row)));
        let describe = |entry: &RowSelector| match &entry.node {
            Some(node) => format!("{node} {}", entry.fault.label()),
            None => entry.fault.label().into(),
        };
        removed.iter().map(describe).collect()
    }
}

fn selects(entry: &RowSelector, (target, fault): &Row) -> bool {
    target.is_selected(*fault, entry)
}

fn contains(rows: &[Row], (target, fault): &Row) -> bool {
    rows.iter().any(|(other, its)| other.label == target.label && its == fault)
}

/// Names the `optional` rows, grouped by the reason why they were left out.
fn describe_optional(optional: &[Row], chosen: &[Row]) -> Vec<(&'static str, Vec<String>)> {
    let mut groups = BTreeMap::<_, Vec<Row>>::new();
    for row in optional {
        groups.entry(row.0.why_optional(row.1).unwrap_or_default()).or_default().push(row.clone());
    }
    groups.into_iter().map(|(why, rows)| (why, describe(&rows, chosen))).collect()
}

/// Names the `missing` rows as an entry of `faults.add` would. A fault that no `chosen` row has needs no node.
fn describe(missing: &[Row], chosen: &[Row]) -> Vec<String> {
    let mut names = Vec::new();
    for (target, fault) in missing {
        let name = match chosen.iter().any(|(_, other)| other == fault) {
            true => format!("{} {}", target.label, fault.label()),
            false => fault.label().into(),
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}
