//! Formats the results of `faults: each`: one line for each fault, with its verdict, its outage and its recovery.

use std::collections::{BTreeMap, BTreeSet};

use anstream::adapter::strip_str;
use serde::Serialize;
use sim_core::Duration;
use sim_run::evidence::assertions::list_messages;
use sim_run::measures::service::{ClassCounts, Recovery};
use sim_scenario::each::FaultTable;
use sim_search::verdict::VerdictReasonKind::{AssertionUnreached, Combined, Precondition};
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::durations::{rough, spent};
use sim_text::paths;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, clipped, grouped, listed, many};

use super::grid::{self, MatrixRow};
use super::no_effect::NoEffect;
use super::{facts, human};

/// The width to which a node's label may be clipped, so that the table fits the terminal.
const LEAST_NODE_WIDTH: usize = 12;
const UNKNOWN: &str = "–";

/// Combines the verdicts of the rows. `has_stopped` says that one of them made the remaining rows unnecessary.
pub fn verdict(table: &FaultTable, rows: &[MatrixRow<'_>], has_stopped: bool) -> Verdict {
    let is_complete = rows.len() == table.matrix.cells.len();
    let mut verdict = grid::combined(&table.matrix, rows, "row", has_stopped || is_complete);
    if let Some(text) = problem_without_faults(rows) {
        verdict.add_reasons([Combined.with_text(text)]);
    } else if is_test_fragile(table, rows) {
        let text = "the smoke test does not survive its own interruption, so no fault was tried";
        verdict.add_reasons([Combined.with_text(text)]);
    } else if is_complete && verdict.kind() == VerdictKind::Passed {
        if let Some(text) = table.lack_of_faults() {
            verdict.prevent_pass(Precondition.with_text(text));
        }
        if let Some(text) = unreached_assertions(rows) {
            verdict.prevent_pass(AssertionUnreached.with_text(text));
        }
    }
    verdict.with_warnings(&table.remarks)
}

/// Whether the `rows` so far make the others unnecessary.
pub fn has_stopped(table: &FaultTable, rows: &[MatrixRow<'_>], fail_fast: bool) -> bool {
    let has_failed = rows
        .last()
        .is_some_and(|row| matches!(row.verdict.kind(), VerdictKind::Failed | VerdictKind::Unmet));
    problem_without_faults(rows).is_some()
        || is_test_fragile(table, rows)
        || fail_fast && has_failed
}

/// Any fault can interrupt a smoke test. If that alone may break the test, its failures say nothing about the system.
fn is_test_fragile(table: &FaultTable, rows: &[MatrixRow<'_>]) -> bool {
    let mut killed = rows.iter().skip(1).take(table.killed_tests);
    killed.any(|row| row.verdict.kind() == VerdictKind::Inconclusive)
}

/// Says why no fault was tried, if the reason is the verdict of the first row.
fn problem_without_faults(rows: &[MatrixRow<'_>]) -> Option<&'static str> {
    let first = rows.first()?;
    match first.verdict.kind() {
        VerdictKind::Passed | VerdictKind::Interrupted => None,
        VerdictKind::Inconclusive if first.seeds == 0 => {
            Some("the first row did not finish, so no fault was tried")
        }
        VerdictKind::Failed => Some("the test fails without faults, so no fault was tried"),
        VerdictKind::Unmet | VerdictKind::Inconclusive => {
            Some("the test does not pass without faults, so no fault was tried")
        }
    }
}

fn unreached_assertions(rows: &[MatrixRow<'_>]) -> Option<String> {
    let mut reached = BTreeMap::<&str, bool>::new();
    for (message, is_reached) in rows.iter().flat_map(|row| &row.assertions) {
        *reached.entry(message).or_default() |= is_reached;
    }
    let missing = reached.into_iter().filter(|(_, is_reached)| !is_reached);
    let names = Vec::from_iter(missing.map(|(message, _)| message));
    (!names.is_empty()).then(|| {
        format!(
            "no row reached {}; run more seeds with --seeds, or accept this with `config.optional_assertions`",
            list_messages(&names)
        )
    })
}

/// The table, as the terminal and the HTML report show it. Keep this in sync with `html/report.d.ts`.
#[derive(Serialize)]
pub struct FaultTableView {
    /// Says how long the faults last, and what the times mean.
    caption: String,
    /// Without requests, the table has no figures.
    has_requests: bool,
    /// The cluster, the network and the load.
    setup: String,
    /// What was not tried.
    skipped: Vec<String>,
    /// Why some rows had no effect.
    no_effect: Vec<String>,
    rows: Vec<RowView>,
}

#[derive(Serialize)]
struct RowView {
    node: String,
    fault: String,
    verdict: &'static str,
    #[serde(skip)]
    kind: VerdictKind,
    /// How many of its moments the row has tried.
    moments: Option<String>,
    /// If not, the row has none of the following figures.
    has_effect: bool,
    succeeded: Option<String>,
    outage: Option<ShownTime>,
    recovery: Option<ShownTime>,
}

#[derive(Serialize)]
struct ShownTime {
    text: String,
    length_ns: u64,
}

impl ShownTime {
    fn new(prefix: &str, length: Duration) -> Self {
        Self { text: format!("{prefix}{}", rough(length)), length_ns: length.as_nanos() }
    }

    fn none() -> Self {
        Self { text: "none".into(), length_ns: 0 }
    }
}

impl RowView {
    fn new(row: &MatrixRow<'_>, has_requests: bool, moments: usize) -> Self {
        let [node, fault] = &row.cell.labels[..] else { unreachable!("a table has two axes") };
        let has_effect = row.no_effect.is_none();
        let requests = row.facts.as_ref().filter(|_| has_requests && has_effect);
        let notable = requests.and_then(|facts| Some(facts.notable_outage()?.0.length()));
        let outage = requests
            .filter(|facts| facts.outage.is_some())
            .map(|_| notable.map_or_else(ShownTime::none, |length| ShownTime::new("", length)));
        // The row without a fault has all of its requests, for comparison.
        let counts = requests.map(|facts| facts.during_fault.unwrap_or(facts.requests));
        Self {
            node: node.clone(),
            fault: fault.clone(),
            verdict: row.verdict.kind().name(),
            kind: row.verdict.kind(),
            moments: row.facts.as_ref().filter(|_| moments > 0).map(|facts| {
                match facts.moments.len() {
                    tried if tried == moments => tried.to_string(),
                    tried => format!("{tried}/{moments}"),
                }
            }),
            has_effect,
            succeeded: counts
                .map(|it| format!("{} of {}", grouped(it.succeeded), grouped(it.total()))),
            outage,
            recovery: recovery(row).filter(|_| has_requests).map(|recovery| match recovery {
                // Without an outage, this is only the time until some client's next request.
                Recovery::After(length) if length.is_zero() || notable.is_none() => {
                    ShownTime::none()
                }
                Recovery::After(length) => ShownTime::new("", length),
                Recovery::Slow { factor, length } => ShownTime {
                    text: format!("{}x slower", grouped(factor)),
                    length_ns: length.as_nanos(),
                },
                Recovery::NotWithin(length) => ShownTime::new(">", length),
            }),
        }
    }

    fn cells(&self, has_requests: bool, above: Option<&Self>, node_width: usize) -> Vec<Cell> {
        let is_repeated = above.is_some_and(|above| above.node == self.node);
        let node = if is_repeated { String::new() } else { clipped(&self.node, node_width) };
        let verdict = match human::word(self.kind) {
            _ if self.kind == VerdictKind::Passed => Cell::from(self.verdict),
            (word, style) => Cell::styled(word, style),
        };
        let [outage, recovery] =
            [&self.outage, &self.recovery].map(|time| Some(time.as_ref()?.text.as_str()));
        let figures = [self.succeeded.as_deref(), outage, recovery];
        let figures = figures.into_iter().filter(|_| has_requests && self.has_effect);
        let figures = figures.chain((!self.has_effect).then_some(Some(NoEffect::LABEL)));
        let figures = [self.moments.as_deref()].into_iter().chain(figures);
        let figures = figures.map(|figure| Cell::from(figure.unwrap_or(UNKNOWN)));
        [node.into(), self.fault.as_str().into(), verdict].into_iter().chain(figures).collect()
    }
}

impl FaultTableView {
    /// Collects what is shown of the rows that have run.
    pub fn new(table: &FaultTable, rows: &[MatrixRow<'_>]) -> Self {
        let long = table.long_length.map(|it| format!(" (a long one {it})")).unwrap_or_default();
        let mut caption = format!(
            "Each fault lasts {}{long}, and is tried at several moments of a request.",
            table.length
        );
        caption += match table.has_requests {
            true => " The counts are of the requests that ended during it.",
            // A smoke test only shows itself by passing.
            false if rows.first().is_none_or(|it| it.verdict.kind() != VerdictKind::Passed) => "",
            false => " To measure each outage and recovery, add a test command named `smoke`.",
        };
        if table.has_requests && rows.iter().any(|row| row.seeds > 1) {
            caption += " Each time is the longest of all seeds.";
        }
        let unrun = table.matrix.cells.len() - rows.len();
        let unrun = (unrun > 0)
            .then(|| format!("{} (the table ended early)", many(unrun as u64, "more row")));
        Self {
            caption,
            has_requests: table.has_requests,
            setup: table.setup.clone(),
            skipped: unrun.into_iter().chain(table.skipped.iter().cloned()).collect(),
            no_effect: reasons_for_no_effect(rows),
            rows: (rows.iter().zip(&table.moments))
                .map(|(row, moments)| RowView::new(row, table.has_requests, *moments))
                .collect(),
        }
    }

    /// Formats the headings and the rows. The labels of the nodes get the room that the other columns leave.
    fn lines(&self) -> Vec<String> {
        let widest = self.rows.iter().map(|row| row.node.chars().count()).max().unwrap_or(0);
        let widths = self
            .aligned(widest)
            .into_iter()
            .map(|line| strip_str(&line).to_string().chars().count());
        let excess = widths.max().unwrap_or(0).saturating_sub(WIDTH);
        self.aligned(widest.saturating_sub(excess).max(LEAST_NODE_WIDTH))
    }

    fn aligned(&self, node_width: usize) -> Vec<String> {
        let figures: &[&str] =
            if self.has_requests { &["succeeded", "outage", "recovery"] } else { &[] };
        let headings = ["node", "fault", "verdict", "moments"].iter().chain(figures);
        let mut cells = vec![Vec::from_iter(headings.map(|heading| Cell::from(*heading)))];
        let above = std::iter::once(None).chain(self.rows.iter().map(Some));
        let rows = self.rows.iter().zip(above);
        cells.extend(rows.map(|(row, above)| row.cells(self.has_requests, above, node_width)));
        aligned(&cells)
    }
}

/// Says why rows had no effect, once for each reason.
fn reasons_for_no_effect(rows: &[MatrixRow<'_>]) -> Vec<String> {
    let describe = |reason: NoEffect| {
        let rows = rows.iter().filter(|row| row.no_effect == Some(reason));
        let nodes = BTreeSet::from_iter(rows.map(|row| row.cell.labels[0].as_str()));
        (!nodes.is_empty()).then(|| reason.describe(&listed(&Vec::from_iter(nodes))))
    };
    [NoEffect::UnusedService, NoEffect::NoRefusedWrite].into_iter().filter_map(describe).collect()
}

/// Formats the heading and the table for the terminal.
pub fn terminal_report(
    path: &str,
    table: &FaultTable,
    rows: &[MatrixRow<'_>],
    elapsed: Duration,
) -> String {
    let view = FaultTableView::new(table, rows);
    let seeds = rows.iter().map(|row| row.seeds).sum();
    let (count, seeds) = (many(rows.len() as u64, "row"), many(seeds, "seed"));
    let mut lines =
        vec![format!("{}: {count}, {seeds} in {}", paths::visible(path), spent(elapsed))];
    lines.push(String::new());
    lines.extend(human::about(&view.caption));
    lines.extend(view.lines());

    let mut notes = human::labelled("setup", &view.setup);
    if !view.no_effect.is_empty() {
        notes.extend(human::labelled(NoEffect::LABEL, &view.no_effect.join("; ")));
    }
    if !view.skipped.is_empty() {
        notes.extend(human::labelled("not tried", &view.skipped.join("; ")));
    }
    notes.extend(facts::disabled_in_grid(rows).map(|fact| fact.to_string()));
    lines.push(String::new());
    lines.iter().chain(&notes).map(|line| format!("{line}\n")).collect()
}

/// Formats the table as CSV. A recovery that did not end is left empty, and so are the figures of a row without an effect.
pub fn csv(table: &FaultTable, rows: &[MatrixRow<'_>]) -> anyhow::Result<String> {
    let mut file = csv::Writer::from_writer(Vec::new());
    let counts = ["succeeded", "failed", "unanswered"];
    let during_fault = ["succeeded_during_fault", "ended_during_fault"];
    let headings = [
        &["node", "fault", "verdict", "seeds"][..],
        &counts,
        &["outage_ns", "recovery_ns"],
        &during_fault,
        &["moments_tried", "moments", "no_effect"],
    ];
    file.write_record(headings.concat())?;
    for (row, moments) in rows.iter().zip(&table.moments) {
        let requests = row.facts.as_ref().filter(|_| table.has_requests && row.no_effect.is_none());
        let counts = requests.map(|facts| facts.requests);
        let during_fault = requests.and_then(|facts| facts.during_fault);
        let numbers = [
            Some(row.seeds),
            counts.map(|counts| counts.succeeded),
            counts.map(|counts| counts.failed),
            counts.map(|counts| counts.unanswered),
            requests.and_then(|facts| Some(facts.outage?.0.length().as_nanos())),
            match recovery(row) {
                Some(Recovery::After(length)) => Some(length.as_nanos()),
                Some(Recovery::Slow { .. } | Recovery::NotWithin(_)) | None => None,
            },
            during_fault.map(|counts| counts.succeeded),
            during_fault.map(ClassCounts::total),
            row.facts.as_ref().map(|facts| facts.moments.len() as u64),
            Some(*moments as u64),
        ];
        let numbers = numbers.map(|number| number.map(|it| it.to_string()).unwrap_or_default());
        let words = row.cell.labels.iter().cloned().chain([row.verdict.kind().name().into()]);
        let no_effect = row.no_effect.map_or("", Into::into).to_owned();
        file.write_record(words.chain(numbers).chain([no_effect]))?;
    }
    Ok(String::from_utf8(file.into_inner()?)?)
}

fn recovery(row: &MatrixRow<'_>) -> Option<Recovery> {
    row.facts.as_ref()?.recovery.filter(|_| row.no_effect.is_none())
}
