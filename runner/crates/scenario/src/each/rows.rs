//! Chooses the rows of a table: which node gets which fault.

use std::collections::BTreeMap;

use sim_core::internal::timing::EffectClass;
use sim_core::{Duration, NodeId, Time};
use sim_text::words::{listed, many};

use super::bounds;
use super::rehearsal::{NodePresence, ObservedNode, Rehearsal, Restart};
use super::row::WrittenRow;
use super::selection::RowSelection;
use super::single_fault::SingleFault;
use super::targets::{ALL_NODES, Observation, Row, Target};
use super::template::RowTemplate;
use crate::error::suggestion::cut;
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::matrix::{MAX_CELLS, Matrix, MatrixCell};

/// The rows into which `faults: each` expands.
pub struct FaultTable {
    /// The node and the fault of each row. The first row has no fault.
    pub matrix: Matrix,
    /// The scenario of each row.
    pub scenarios: Vec<String>,
    /// The number of moments that the seeds of each row take in turn.
    pub moments: Vec<usize>,
    /// What the fault of each row is about.
    pub subjects: Vec<RowSubject>,
    /// How long each fault lasts.
    pub length: Duration,
    /// How long the faults of the long rows last, if the table has any.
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

/// What must be in use for the fault of a row to have an effect.
#[derive(Clone, Copy, Default, Debug)]
pub struct RowSubject {
    /// The node that gets the fault, if it is a particular one.
    pub node: Option<NodeId>,
    /// Whether the fault only affects writes that need space.
    pub is_full_disk: bool,
}

/// The rows that a scenario has left out.
struct OmittedRows {
    /// The names of those under `faults.remove`.
    removed: Vec<String>,
    /// The number of the others that are not under `faults.only`.
    unlisted: usize,
}

impl RowTemplate {
    /// Builds the table for a system whose start-up is over at `serving`. The faults begin in the period of `rehearsal`.
    /// `rehearse` returns the effects of a restart.
    ///
    /// # Errors
    /// Fails if there would be more rows than a grid can have, or if the scenario names a row that does not exist.
    pub fn table(
        &self,
        serving: Time,
        rehearsal: &Rehearsal,
        rehearse: impl Fn(Restart) -> Result<Vec<EffectClass>, ScenarioErrors>,
    ) -> Result<FaultTable, ScenarioErrors> {
        let system = &self.system;
        let observed = self.without_bystanders(&rehearsal.nodes);
        let nodes = (0..).map(NodeId).zip(&observed);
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
        // A rehearsal that has failed or was interrupted lacks rows, and an error about those would hide that.
        let is_incomplete = rehearsal.has_stopped || rehearsal.nodes.is_empty();
        let error = |problem| self.source.errors(vec![problem]);
        let strict = |problem| if is_incomplete { Ok(()) } else { Err(error(problem)) };
        self.add_rows(&mut chosen, (&targets, all.as_ref()), &present).or_else(strict)?;
        forbidden.retain(|row| !contains(&chosen, row));
        optional.retain(|row| !contains(&chosen, row));
        self.check_selection(&chosen, &optional, &forbidden).or_else(strict)?;
        let optional = describe_optional(&optional, &chosen);
        let forbidden = describe(&forbidden, &chosen);
        let lacks_outage = is_beyond_limit
            && !chosen.iter().any(|(target, fault)| {
                target.label == ALL_NODES && *fault == SingleFault::PowerCut
            });
        let OmittedRows { removed, unlisted } = self.remove_rows(&mut chosen);
        self.check_bounds(&chosen).or_else(strict)?;
        // The first row has no fault.
        if chosen.len() + 1 > MAX_CELLS {
            return Err(self.too_large.clone());
        }
        let labels = [ALL_NODES.into(), "no fault".into()];
        let mut rows = Vec::new();
        let times = (serving.min(rehearsal.period.start), &rehearsal.period);
        for row @ (target, fault) in &chosen {
            let bounds = bounds::of_row(&self.bounds, row).map_err(error)?;
            let mut target = target.clone();
            if *fault == SingleFault::KillInRestart && !is_incomplete {
                target.effects = rehearse(self.restart(times, &target))?;
            }
            rows.push(self.row(times, &target, *fault, &bounds));
        }
        let calm = rows.iter().map(|row| row.calm).max().unwrap_or(Time::ZERO);
        let (scenario, _) = self.first_row_until(serving, calm);
        rows.insert(
            0,
            WrittenRow { labels, scenario, moments: 0, subject: RowSubject::default(), calm },
        );

        let mut skipped = Vec::new();
        let mut skip = |what: Vec<String>, why: &str| {
            skipped.extend((!what.is_empty()).then(|| format!("{} ({why})", listed(&what))));
        };
        let names =
            |nodes: &[Observation<'_>]| nodes.iter().map(|it| system.names.node(it.0)).collect();
        skip(removed, "in `faults.remove`");
        if unlisted > 0 {
            skip(vec![many(unlisted as u64, "row")], "not in `faults.only`");
        }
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
        let seeds = self.seeds_of(None, 0);
        let untried = (self.behaviours().len() as u64).saturating_sub(seeds.end - seeds.start);
        if untried > 0 && chosen.iter().any(|(_, fault)| *fault == SingleFault::Byzantine) {
            skip(vec![many(untried, "Byzantine behaviour")], "each needs a seed");
        }

        let cells = rows.iter().map(|row| MatrixCell::labelled(row.labels.clone().into()));
        Ok(FaultTable {
            matrix: Matrix { axes: vec!["node".into(), "fault".into()], cells: cells.collect() },
            moments: rows.iter().map(|row| row.moments).collect(),
            subjects: rows.iter().map(|row| row.subject).collect(),
            scenarios: rows.into_iter().map(|row| row.scenario).collect(),
            length: self.length,
            long_length: chosen.iter().any(|row| row.1.is_long()).then(|| self.long_length()),
            has_requests: self.has_requests(),
            killed_tests: chosen.iter().filter(|row| row.1 == SingleFault::KilledTest).count(),
            setup: self.setup.clone(),
            skipped,
            remarks: self.remarks.clone(),
            disabled_checks: self.disabled_checks.clone(),
        })
    }

    const fn has_requests(&self) -> bool {
        self.has_clients() || self.has_smoke_test
    }

    /// Keeps the row of one service from stopping others that are spared, or are not running.
    fn without_bystanders(&self, nodes: &[ObservedNode]) -> Vec<ObservedNode> {
        let system = &self.system;
        let may_stop = |node: &NodeId| {
            nodes[node.index()].presence != NodePresence::Nothing && !system.spared.contains(node)
        };
        let mut nodes = nodes.to_vec();
        for ObservedNode { traits, .. } in &mut nodes {
            traits.early_dependants.retain(|node| may_stop(node) && !system.has_crash_limit);
            traits.skipped_dependencies.retain(may_stop);
        }
        nodes
    }

    /// Appends the rows under `faults.add`. An entry can name one of the usual targets, `all`, or any running node. Without
    /// a fault, it stands for the rows that such a node has by default.
    fn add_rows(
        &self,
        rows: &mut Vec<Row>,
        (targets, all): (&[Target], Option<&Target>),
        present: &[Observation<'_>],
    ) -> Result<(), ScenarioDiagnostic> {
        let system = &self.system;
        let possible = |target: &Target| {
            let faults = SingleFault::ALL.into_iter().filter(|it| system.can_have(target, *it));
            Vec::from_iter(faults.map(|fault| (target.clone(), fault)))
        };
        let usual = Vec::from_iter(targets.iter().flat_map(possible));
        let of_nodes = Vec::from_iter(present.iter().flat_map(|it| possible(&system.single(*it))));
        let outage = all.map(|all| (all.clone(), SingleFault::PowerCut));
        for entry in &self.selection.added {
            let is_selected = |row @ (target, fault): &Row| {
                let is_default =
                    system.tolerates(target, *fault) && target.why_optional(*fault).is_none();
                entry.selects(row) && (entry.fault.is_some() || is_default)
            };
            let candidates = usual.iter().chain(outage.iter().filter(|_| entry.node.is_some()));
            let mut selected = Vec::from_iter(candidates.filter(|row| is_selected(row)));
            if selected.is_empty() && entry.node.is_some() {
                selected.extend(of_nodes.iter().filter(|row| is_selected(row)));
            }
            if selected.is_empty() && !rows.iter().any(|row| entry.selects(row)) {
                return Err(entry.unmatched(&[&usual[..], &of_nodes, &rows[..]].concat()));
            }
            for row in selected {
                if !contains(rows, row) {
                    rows.push(row.clone());
                }
            }
        }
        Ok(())
    }

    /// Fails if an entry under `faults.remove` or `faults.only` selects no row.
    fn check_selection(
        &self,
        chosen: &[Row],
        optional: &[Row],
        forbidden: &[Row],
    ) -> Result<(), ScenarioDiagnostic> {
        // Whether a row is optional can depend on the rehearsal, and that must not make a scenario invalid.
        let removable = [chosen, optional].concat();
        for entry in &self.selection.removed {
            if !removable.iter().any(|row| entry.removes(row)) {
                return Err(entry.unmatched(&removable));
            }
        }
        let mut entries = self.selection.only.iter();
        match entries.find(|entry| !chosen.iter().any(|row| entry.selects(row))) {
            Some(entry) if optional.iter().chain(forbidden).any(|row| entry.selects(row)) => {
                Err(entry.unmatched(chosen).help("list it under `faults.add` too"))
            }
            Some(entry) => Err(entry.unmatched(chosen)),
            None => Ok(()),
        }
    }

    /// Applies `faults.remove` and `faults.only` to the rows that `faults.add` does not select.
    fn remove_rows(&self, rows: &mut Vec<Row>) -> OmittedRows {
        let RowSelection { added, removed, only } = &self.selection;
        let is_added = |row: &Row| added.iter().any(|entry| entry.selects(row));
        let is_removed = |row: &Row| !is_added(row) && removed.iter().any(|it| it.removes(row));
        let is_listed =
            |row: &Row| only.is_empty() || is_added(row) || only.iter().any(|it| it.selects(row));
        let removed = Vec::from_iter(rows.extract_if(.., |row| is_removed(row)));
        let removed = describe(&removed, rows);
        OmittedRows { removed, unlisted: rows.extract_if(.., |row| !is_listed(row)).count() }
    }

    /// Fails if an entry under `faults.expect` would check nothing.
    fn check_bounds(&self, rows: &[Row]) -> Result<(), ScenarioDiagnostic> {
        for bound in &self.bounds {
            let error = |what| ScenarioDiagnostic::at(bound.span.clone(), what);
            if !self.has_requests() {
                let help = "add `clients`, or a test command named `smoke`";
                return Err(error("this table has no requests to measure").help(help));
            } else if !rows.iter().any(|row| bound.rows.selects(row)) {
                return Err(bound.rows.unmatched(rows));
            } else if !rows.iter().any(|row| bound.selects(row)) {
                let what = "each row of this node also stops other services";
                return Err(error(what).help("name the fault too"));
            } else if !rows.iter().any(|row| bound.applies_to(row)) {
                let help = cut().because("its fault never ends");
                return Err(error("this row has no recovery").help(help));
            }
        }
        Ok(())
    }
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

/// Names the `missing` rows as an entry of `faults.add` would. A fault or a node that no `chosen` row has is enough.
fn describe(missing: &[Row], chosen: &[Row]) -> Vec<String> {
    let mut names = Vec::new();
    for (target, fault) in missing {
        let name = if chosen.iter().all(|(_, other)| other != fault) {
            fault.label().into()
        } else if chosen.iter().all(|(other, _)| other.label != target.label)
            && missing.iter().filter(|(other, _)| other.label == target.label).count() > 1
        {
            target.label.clone()
        } else {
            format!("{} {}", target.label, fault.label())
        };
        if !names.contains(&name) {
            names.push(name);
        }
    }
    names
}
