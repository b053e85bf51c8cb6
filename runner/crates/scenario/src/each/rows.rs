//! Chooses the rows of a table: which node gets which fault.

use sim_core::id::NodeId;
use sim_core::time::{Duration, Time};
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
    /// Whether clients send requests.
    pub has_clients: bool,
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
        (self.scenarios.len() == 1)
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
        let outage = all.clone().filter(|all| system.tolerates(all, SingleFault::PowerCut));
        let is_beyond_limit = outage.is_some() && system.has_crash_limit;
        chosen.extend(outage.filter(|_| !is_beyond_limit).map(|all| (all, SingleFault::PowerCut)));
        self.add_rows(&mut chosen, (&targets, all.as_ref()), &present)?;
        forbidden.retain(|row| !contains(&chosen, row));
        let forbidden = describe(&forbidden, &chosen);
        let lacks_outage =
            is_beyond_limit && chosen.iter().all(|(target, _)| target.label != ALL_NODES);
        let removed = self.remove_rows(&mut chosen)?;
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

        let cells = rows.iter().map(|row| MatrixCell::labelled(row.labels.clone().into()));
        Ok(FaultTable {
            matrix: Matrix { axes: vec!["node".into(), "fault".into()], cells: cells.collect() },
            moments: rows.iter().map(|row| row.moments).collect(),
            scenarios: rows.into_iter().map(|row| row.scenario).collect(),
            length: self.length,
            has_clients: self.has_clients(),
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
            if selected.is_empty() {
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

    /// Removes the rows under `faults.remove`, and returns the entries of that list.
    fn remove_rows(&self, rows: &mut Vec<Row>) -> Result<Vec<String>, ScenarioErrors> {
        let removed = &self.selection.removed;
        let selects =
            |entry: &RowSelector, (target, fault): &Row| target.is_selected(*fault, entry);
        if let Some(entry) =
            removed.iter().find(|entry| !rows.iter().any(|row| selects(entry, row)))
        {
            return Err(entry.unmatched.clone());
        }
        rows.retain(|row| !removed.iter().any(|entry| selects(entry, row)));
        let describe = |entry: &RowSelector| match &entry.node {
            Some(node) => format!("{node} {}", entry.fault.label()),
            None => entry.fault.label().into(),
        };
        Ok(removed.iter().map(describe).collect())
    }
}

fn contains(rows: &[Row], (target, fault): &Row) -> bool {
    rows.iter().any(|(other, its)| other.label == target.label && its == fault)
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
