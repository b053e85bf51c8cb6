//! Describes how a system did, whatever the verdict, with one line for each fact.

use std::fmt;

use serde::Serialize;
use sim_core::{Duration, Time};
use sim_run::measures::extent::Extent;
use sim_run::measures::service::{ClassCounts, Recovery};
use sim_run::report::service::{NodeSighting, SweepService};
use sim_search::verdict::summary::SweepSummary;
use sim_text::durations::rough;
use sim_text::words::{WIDTH, grouped, listed, many};

use super::grid::MatrixRow;

/// The width of a label.
const INDENT: usize = 12;
/// The width of the text beside it.
const ROOM: usize = WIDTH - INDENT;

/// One line of the facts.
#[derive(Clone, Debug)]
pub struct Fact {
    label: &'static str,
    text: String,
}

impl Fact {
    /// Formats the line for use below a heading. It is no wider for that.
    pub(super) fn indented(&self) -> String {
        format!("  {:width$}{}", self.label, self.text, width = INDENT - 2)
    }
}

impl fmt::Display for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:INDENT$}{}", self.label, self.text)
    }
}

/// Returns the lines for a terminal.
pub fn lines(summary: &SweepSummary) -> Vec<String> {
    of_sweep(summary).iter().map(Fact::to_string).collect()
}

pub(super) fn of_sweep(summary: &SweepSummary) -> Vec<Fact> {
    let service = summary.service();
    let extent = summary.extent();
    present([
        ("requests", service.and_then(requests)),
        ("fault", service.and_then(during_fault)),
        ("recovery", service.and_then(slowdown)),
        ("nodes", service.and_then(nodes)),
        ("longest", extent.map(longest)),
        // A violation ends its run early, before timers that would have fired.
        ("timers", extent.filter(|_| !summary.has_failed()).and_then(unfired_timers)),
        ("disabled", disabled(summary.disabled_checks())),
    ])
}

/// Returns the facts of a grid, for the reports that do not have its tables. They are those of the cell with the longest outage.
pub fn of_grid(rows: &[MatrixRow<'_>]) -> Vec<Fact> {
    let cells = rows.iter().rev().filter_map(|row| Some((row, row.facts.as_ref()?)));
    let cells = cells.filter(|(_, service)| service.outage.is_some());
    let worst = cells.max_by_key(|(_, service)| {
        [service.notable_outage(), service.outage].map(|it| it.map(|(outage, _)| outage.length()))
    });
    let slow = rows.iter().find_map(|row| {
        Some(format!("in [{}], {}", row.cell.labels.join(", "), slowdown(row.facts.as_ref()?)?))
    });
    let mut facts = present([
        ("cell", worst.map(|(row, _)| row.cell.labels.join(", "))),
        ("requests", worst.and_then(|(_, service)| requests(service))),
        ("recovery", slow),
    ]);
    facts.extend(disabled_in_grid(rows));
    facts
}

/// Names the checks that any cell switches off.
pub(super) fn disabled_in_grid(rows: &[MatrixRow<'_>]) -> Option<Fact> {
    let mut checks = Vec::from_iter(rows.iter().flat_map(|row| row.disabled_checks.clone()));
    checks.sort_unstable();
    checks.dedup();
    present([("disabled", disabled(&checks))]).pop()
}

fn present(facts: impl IntoIterator<Item = (&'static str, Option<String>)>) -> Vec<Fact> {
    facts.into_iter().filter_map(|(label, text)| Some(Fact { label, text: text? })).collect()
}

/// Returns the first of the `texts` that fits beside a label, or else the last one.
fn fitting(texts: impl IntoIterator<Item = String>) -> Option<String> {
    let texts = Vec::from_iter(texts);
    let fitting = texts.iter().find(|text| text.chars().count() <= ROOM).cloned();
    fitting.or_else(|| texts.last().cloned())
}

fn requests(service: &SweepService) -> Option<String> {
    let counts = service.requests;
    let share = counts.share().or_else(|| counts.backlog().map(|_| "0".into()))?;
    let total = format!(" of {}", grouped(counts.total()));
    let pending = counts.backlog().map(|count| format!(", {} pending", grouped(count)));
    let pending = pending.unwrap_or_default();
    let describe = |total: &str, name: &str| {
        let outage = service.notable_outage().map(|(outage, seed)| {
            let start = rough(outage.start().since(Time::ZERO));
            format!("; {name} {} at {start}, seed {seed}", rough(outage.length()))
        });
        let wait = || Some(format!("; longest wait {}", rough(service.outage?.0.length())));
        format!("{share}{total} succeeded{pending}{}", outage.or_else(wait).unwrap_or_default())
    };
    fitting([
        describe(&total, "longest outage"),
        describe("", "longest outage"),
        describe("", "outage"),
    ])
}

/// Describes a smoke test that stayed slow after the fault.
fn slowdown(service: &SweepService) -> Option<String> {
    let Recovery::Slow { factor, .. } = service.recovery? else { return None };
    Some(format!("a pass takes {} times as long as before the fault", grouped(factor)))
}

/// Gives the figures of a table's row, when its scenario runs by itself.
fn during_fault(service: &SweepService) -> Option<String> {
    let counts = service.during_fault.filter(|counts| counts.total() > 0).map(|counts| {
        format!(
            "{} of {} requests succeeded during it",
            grouped(counts.succeeded),
            grouped(counts.total())
        )
    });
    let moments = service.moments.len() as u64;
    let moments = (moments > 0).then(|| format!("tried at {}", many(moments, "moment")));
    [moments, counts].into_iter().flatten().reduce(|one, other| format!("{one}; {other}"))
}

fn nodes(service: &SweepService) -> Option<String> {
    let sightings = [(&service.stopped, "stopped serving"), (&service.behind, "fell behind")];
    let describe = |has_details: bool| {
        let described = sightings.iter().filter_map(|(sighting, verb)| {
            let NodeSighting { runs, seed, fact, .. } = sighting.as_ref()?;
            let names = match &fact.nodes[..] {
                [first, rest @ ..] if rest.len() > 2 => format!("{first} and {} more", rest.len()),
                names => listed(names),
            };
            let (since, runs) = (rough(Duration::from_nanos(fact.since_ns)), many(*runs, "run"));
            Some(match has_details {
                true => format!("{names} {verb} at {since}, seed {seed} ({runs})"),
                false => format!("{names} {verb}, seed {seed}"),
            })
        });
        described.collect::<Vec<_>>().join("; ")
    };
    fitting([describe(true), describe(false)]).filter(|text| !text.is_empty())
}

fn longest(extent: &Extent) -> String {
    let run = rough(extent.longest_run());
    match extent.longest_fault().max(extent.longest_slowdown()) {
        Duration::ZERO => format!("run {run}"),
        fault => format!("run {run}; fault {}", rough(fault)),
    }
}

fn unfired_timers(extent: &Extent) -> Option<String> {
    fitting_list(
        "set, but never fired: ",
        &Vec::from_iter(extent.unfired_timers().map(String::from)),
    )
}

fn disabled(checks: &[String]) -> Option<String> {
    fitting_list("", checks)
}

/// Lists as many `names` as fit after `lead`, and counts the others.
fn fitting_list(lead: &str, names: &[String]) -> Option<String> {
    fitting((1..=names.len()).rev().map(|shown| match names.len() - shown {
        0 => format!("{lead}{}", names.join(", ")),
        more => format!("{lead}{} and {more} more", names[..shown].join(", ")),
    }))
}

/// The facts in a JSON report.
#[derive(Serialize)]
pub(super) struct JsonFacts {
    /// This is absent if a shard did not record it.
    #[serde(flatten)]
    requests: Option<ClassCounts>,
    longest_outage: Option<JsonOutage>,
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery: Option<Recovery>,
    #[serde(skip_serializing_if = "Option::is_none")]
    during_fault: Option<JsonDuringFault>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    moments: Vec<u32>,
    stopped_serving: Option<JsonNodes>,
    stayed_behind: Option<JsonNodes>,
    disabled: Vec<String>,
    #[serde(flatten)]
    extent: Option<JsonExtent>,
}

#[derive(Serialize)]
struct JsonExtent {
    longest_run_ns: u64,
    longest_fault_ns: u64,
    longest_slowdown_ns: u64,
    unfired_timers: Vec<String>,
}

#[derive(Serialize)]
struct JsonOutage {
    seed: String,
    start_ns: u64,
    length_ns: u64,
}

#[derive(Serialize)]
struct JsonDuringFault {
    succeeded: u64,
    ended: u64,
}

#[derive(Serialize)]
struct JsonNodes {
    runs: u64,
    seed: String,
    nodes: Vec<String>,
    since_ns: u64,
}

impl JsonFacts {
    pub(super) fn new(service: Option<&SweepService>, disabled: &[String]) -> Self {
        let nodes = |NodeSighting { runs, seed, fact, .. }: &NodeSighting| JsonNodes {
            runs: *runs,
            seed: seed.to_string(),
            nodes: fact.nodes.clone(),
            since_ns: fact.since_ns,
        };
        Self {
            requests: service.map(|it| it.requests),
            longest_outage: service.and_then(|it| it.outage).map(|(outage, seed)| JsonOutage {
                seed: seed.to_string(),
                start_ns: outage.start().as_nanos(),
                length_ns: outage.length().as_nanos(),
            }),
            recovery: service.and_then(|it| it.recovery),
            during_fault: service.and_then(|it| it.during_fault).map(|counts| JsonDuringFault {
                succeeded: counts.succeeded,
                ended: counts.total(),
            }),
            moments: service.iter().flat_map(|it| it.moments.iter().copied()).collect(),
            stopped_serving: service.and_then(|it| it.stopped.as_ref()).map(nodes),
            stayed_behind: service.and_then(|it| it.behind.as_ref()).map(nodes),
            disabled: disabled.to_vec(),
            extent: None,
        }
    }

    pub(super) fn of_sweep(summary: &SweepSummary) -> Self {
        let extent = summary.extent().map(|extent| JsonExtent {
            longest_run_ns: extent.longest_run().as_nanos(),
            longest_fault_ns: extent.longest_fault().as_nanos(),
            longest_slowdown_ns: extent.longest_slowdown().as_nanos(),
            unfired_timers: extent.unfired_timers().map(String::from).collect(),
        });
        Self { extent, ..Self::new(summary.service(), summary.disabled_checks()) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_disabled_checks_still_take_one_line() {
        let checks = Vec::from_iter((0..9).map(|number| format!("not property_{number}")));
        assert_eq!(disabled(&[]), None);
        assert_eq!(disabled(&checks[..2]).unwrap(), "not property_0, not property_1");
        assert!(disabled(&checks).unwrap().ends_with("not property_2 and 6 more"));
    }
}
