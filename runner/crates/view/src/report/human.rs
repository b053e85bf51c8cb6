//! The terminal report of a sweep: properties, totals, and each violation with its replay command. It is 80 columns
//! wide, and only problems and the verdict are coloured.

mod script;
mod untested;

use std::collections::{BTreeMap, BTreeSet};

use anstyle::Style;
use sim_core::check::{Violation, builtin};
use sim_core::counters::Counters;

use crate::report::fault_counts::faults;
use crate::report::figures::EstimateReport;
use crate::report::{Difference, FinalVerdict, Report, Session, VerdictKind};
use crate::terminal::{BAD, DOUBTFUL, GOOD};
use sim_record::blamed::operations_in;
use sim_record::measure::QuantityKind;
use sim_record::property_results::{
    ExpectationKind, ExpectationStatus, PropertyResult, groups, property_results,
};
use sim_record::run::stopwatch::{pace, speed_up};
use sim_record::summary::{Failure, FailureGroup, Failures, Summary};
use sim_scenario::Source;
use sim_text::durations::{rough, spent};
use sim_text::paths::visible;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, grouped, hex, many, wrapped};

/// The width of the column with the labels.
const INDENT: usize = 12;
/// The number of failing seeds that are listed.
const SEEDS: usize = 8;
/// The maximum number of signatures to show per property. `summary.json` lists them all.
const MAX_GROUPS: usize = 5;
/// The maximum number of lines to show from a violation message. A replay shows the rest.
const MESSAGE_LINES: usize = 12;

/// The whole summary, with colours, which the output stream removes if they are not wanted.
pub fn summary(report: &Report<'_>, session: &Session<'_>) -> String {
    let mut lines = header(report, session);
    lines.push(String::new());
    lines.extend(about(report.about));
    lines.extend(script::script(report, session));
    lines.extend(properties(report.summary, &report.prepared.invariants()));
    lines.push(String::new());
    lines.extend(measured(report.summary));
    lines.extend(exercised(report.summary));
    lines.extend(untested(report));
    lines.extend(coverage(report.summary));
    lines.push(String::new());
    lines.extend(about_the_sweep(report, session));
    lines.extend(failures(report, session));
    lines.extend(difference(report));
    lines.push(String::new());
    lines.extend(verdict(&report.ending));
    joined(&lines)
}

/// The summary for `--quiet`: the violations and the verdict.
pub fn brief(report: &Report<'_>, session: &Session<'_>) -> String {
    let mut lines = failures(report, session);
    lines.extend(difference(report));
    if !lines.is_empty() {
        lines.remove(0);
        lines.push(String::new());
    }
    lines.extend(verdict(&report.ending));
    joined(&lines)
}

fn joined(lines: &[String]) -> String {
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// The scenario and its seeds: `scenarios/partition.yaml (protocol raft): 10,000 seeds in 12.3s`.
fn header(report: &Report<'_>, session: &Session<'_>) -> Vec<String> {
    let seeds = seeds_of(report.summary);
    let (path, protocol) = (visible(report.path), report.protocol);
    let elapsed = spent(session.elapsed);
    let mut lines = vec![format!("{path} (protocol {protocol}): {seeds} in {elapsed}")];
    for one in report.overrides {
        lines.push(format!("  with {one}"));
    }
    if let Some(roles) = report.prepared.roles() {
        let roles = wrapped(&format!("initial roles: {roles}"), WIDTH - 2);
        lines.extend(roles.iter().map(|line| format!("  {line}")));
    }
    lines
}

/// The description of a scenario, followed by an empty line.
pub(super) fn about(text: &str) -> Vec<String> {
    let mut lines = wrapped(text.trim(), WIDTH);
    lines.extend((!lines.is_empty()).then(String::new));
    lines
}

/// Describes the seeds that ran, such as `100 seeds (500..600)`.
pub fn seeds_of(summary: &Summary) -> String {
    match (summary.ran, summary.seeds.start) {
        (0, _) => String::from("no seeds"),
        (1, from) => format!("seed {from}"),
        (ran, 0) => many(ran, "seed"),
        (ran, from) => format!("{} ({from}..{})", many(ran, "seed"), from + ran),
    }
}

fn properties(summary: &Summary, invariants: &[&str]) -> Vec<String> {
    let mut before = None;
    let row = |row: &PropertyResult| {
        let label =
            if before.replace(row.tense) == Some(row.tense) { "" } else { row.tense.name() };
        let name = match row.within {
            Some(within) => format!("{} within {within}", row.property),
            None if row.tense == ExpectationKind::Measured => {
                format!("{} {}", row.property, summary.compared(row.property).0)
            }
            None if row.tense == ExpectationKind::Often => {
                format!("{} in {}", row.property, summary.least(row.property))
            }
            None if row.property == builtin::SCRIPT => "script expectations".into(),
            None => row.property.into(),
        };
        [
            format!("{label:INDENT$}").trim_end().into(),
            name.into(),
            standing(row, summary, invariants),
        ]
    };
    let mut rows: Vec<[Cell; 3]> = property_results(summary).iter().map(row).collect();
    if let Some(row) = rows.first_mut() {
        // Aligns this block with the next one.
        let label = std::mem::take(&mut row[0]);
        row[0] = label.at_least(INDENT - 2);
    }
    let mut lines = aligned(&rows);
    let is_partly_checked = |row: &PropertyResult| {
        row.tense == ExpectationKind::Eventually
            && row.how == ExpectationStatus::Held
            && row.runs < summary.ran
    };
    let last = property_results(summary).iter().rposition(is_partly_checked);
    if let Some(last) = last.filter(|_| summary.broken_runs() == 0) {
        let why = "(not checked if a run ends too soon after its last fault)";
        lines.insert(last + 1, format!("{:INDENT$}{why}", ""));
    }
    lines
}

/// The result of a property, in a few words.
fn standing(row: &PropertyResult, summary: &Summary, invariants: &[&str]) -> Cell {
    let runs = many(row.runs, "run");
    let of = many(summary.ran, "run");
    let broken = grouped(row.broken);
    match (row.tense, row.how) {
        (ExpectationKind::Violated, ExpectationStatus::Held) => {
            format!("violated in {broken} of {of}, as expected").into()
        }
        (ExpectationKind::Violated, ExpectationStatus::Unmet) => {
            Cell::styled(format!("NOT VIOLATED in {of}"), BAD)
        }
        (_, ExpectationStatus::Broken) => {
            Cell::styled(format!("VIOLATED in {broken} of {of}"), BAD)
        }
        (ExpectationKind::Measured, how) => {
            let (_, value) = summary.compared(row.property);
            match how {
                ExpectationStatus::Unmet => Cell::styled(format!("OUT OF RANGE: {value}"), BAD),
                ExpectationStatus::Held => format!("in range: {value}").into(),
                _ if value.is_empty() => Cell::styled("NEVER MEASURED", DOUBTFUL),
                _ => {
                    let enough = grouped(summary.expectations.enough_seeds);
                    Cell::styled(format!("{value}: OUT OF RANGE, run {enough} seeds"), DOUBTFUL)
                }
            }
        }
        (ExpectationKind::Often, ExpectationStatus::Unmet) => {
            Cell::styled(format!("REACHED IN ONLY {runs}"), BAD)
        }
        (ExpectationKind::Sometimes | ExpectationKind::Often, ExpectationStatus::Held) => {
            let times = if row.times == 1 { "once".into() } else { many(row.times, "time") };
            format!("reached in {} of {of} ({times})", grouped(row.runs)).into()
        }
        (ExpectationKind::Sometimes, ExpectationStatus::Unmet) => {
            Cell::styled(format!("NEVER REACHED in {of}"), BAD)
        }
        (ExpectationKind::Often, _) => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("only {runs} (enforced with {enough}+ seeds)").into()
        }
        (ExpectationKind::Sometimes, _) => {
            let enough = grouped(summary.expectations.enough_seeds);
            format!("not reached (an error with {enough}+ seeds)").into()
        }
        (_, ExpectationStatus::Undecided) => {
            let undecided = many(row.undecided, "run");
            Cell::styled(
                format!("UNDECIDED in {undecided}, held in {}", grouped(row.runs)),
                DOUBTFUL,
            )
        }
        // An invariant was checked at every step until another violation ended the run, but that proves little.
        (_, ExpectationStatus::NotJudged)
            if summary.broken_runs() == summary.ran && summary.ran > 0 =>
        {
            match row.property {
                property if invariants.contains(&property) => {
                    "no violation before the runs stopped"
                }
                builtin::SCRIPT => "unfinished: another property failed",
                _ => "not checked: another property failed",
            }
            .into()
        }
        (_, ExpectationStatus::NotJudged) => Cell::styled("NEVER CHECKED", DOUBTFUL),
        (ExpectationKind::Eventually, _) if row.runs < summary.ran => {
            let others = grouped(summary.ran - row.runs);
            format!("held in {runs}, not checked in {others}").into()
        }
        _ => format!("held in {runs}").into(),
    }
}

/// Formats the measured quantities and any theoretical predictions.
fn measured(summary: &Summary) -> Vec<String> {
    let (mut rows, mut lengths): (Vec<[Cell; 4]>, Vec<String>) = (Vec::new(), Vec::new());
    for figures in summary.estimates.iter().map(EstimateReport::of) {
        let label = Cell::from(if rows.is_empty() { "measured" } else { "" }).at_least(INDENT - 2);
        let shown = figures.shown();
        let interval =
            shown.interval.map(|interval| format!("(95% CI: {interval})")).unwrap_or_default();
        rows.push([label, figures.name.into(), shown.value.into(), interval.into()]);
        if let Some((source, law)) = figures.law.map(|law| law.source).zip(shown.law) {
            let sigmas = shown.sigmas.unwrap_or_default();
            rows.push(["".into(), format!("  {source}").into(), law.into(), sigmas.into()]);
        }
        let Some([half, most, all]) = shown.lengths else { continue };
        let what =
            if figures.sort == QuantityKind::Point { " first reached at" } else { " distribution" };
        let half = format!("{}{what}: p50 {half}", figures.name);
        lengths.extend(paragraph("", &[half, format!("p99 {most}"), format!("max {all}")]));
    }
    let mut lines = aligned(&rows);
    lines.extend(lengths);
    if !lines.is_empty() {
        lines.push(String::new());
    }
    lines
}

/// The totals that show what the runs exercised, without which a passed sweep proves nothing.
fn exercised(summary: &Summary) -> Vec<String> {
    let totals = &summary.totals;
    let faults = faults(totals.faults, totals.cut_steps);
    let mut kinds: Vec<(&str, u64)> = summary
        .expectations
        .words
        .messages
        .iter()
        .copied()
        .zip(totals.kinds.iter().copied())
        .collect();
    kinds.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
    let mut lines = schedule(summary);
    lines.extend(paragraph("faults", &faults));
    lines.extend(traffic(totals, &kinds));
    if summary.expectations.has_clients {
        let ok = summary.latencies.count();
        let requests = [
            ("answered", ok),
            ("refused", summary.refused),
            ("with unknown outcome", summary.unknown),
        ];
        lines.extend(paragraph("requests", &breakdown("in total", &requests)));
        if let Some(waited) = summary.reached.get(builtin::CLIENT_BUSY) {
            let waited = format!("{} had to wait for a busy client", many(waited.times, "request"));
            lines.extend(paragraph("", &[waited]));
        }
        let [median, most] = [500, 990].map(|permille| summary.latencies.permille(permille));
        if let (Some(median), Some(most)) = (median, most) {
            let longest = rough(summary.latencies.longest());
            let (median, most) = (rough(median), rough(most));
            lines.push(format!("{:INDENT$}p50 {median}, p99 {most}, max {longest}", "latency"));
        }
    }
    lines
}

/// The message counts, grouped so that the parts on each line add up to a stated total.
///
/// `sent` and `delivered` count only messages between nodes, and `delivered` includes duplicates. The other counters
/// also include the requests and replies of clients, so they are not parts of `sent`.
fn traffic(totals: &Counters, kinds: &[(&str, u64)]) -> Vec<String> {
    let mut lines = Vec::new();
    if totals.sent > 0 {
        let (sent, delivered) = (grouped(totals.sent), grouped(totals.delivered));
        let items = match totals.sent.checked_sub(totals.delivered) {
            Some(rest) if totals.duplicated == 0 => breakdown(
                "sent between nodes",
                &[("delivered", totals.delivered), ("not delivered", rest)],
            ),
            _ => vec![format!(
                "{sent} sent between nodes ({delivered} deliveries, counting duplicates)"
            )],
        };
        lines.extend(paragraph("messages", &items));
        if kinds.len() > 1 {
            lines.extend(paragraph("  by type", &counted(kinds.iter().copied())));
        }
    }
    let dropped = [
        ("by random loss", totals.lost),
        ("on cut links", totals.cut),
        ("at crashed nodes", totals.to_the_down),
    ];
    let what = match dropped.iter().map(|(_, count)| count).sum::<u64>() {
        1 => "message, including client traffic",
        _ => "messages, including client traffic",
    };
    lines.extend(paragraph("dropped", &breakdown(what, &dropped)));
    let others =
        [("duplicated", "", totals.duplicated), ("held back", " on stalled links", totals.held)];
    for (label, place, count) in others.into_iter().filter(|(.., count)| *count > 0) {
        let messages = many(count, "message");
        lines.push(format!("{label:INDENT$}{messages}{place} (client traffic included)"));
    }
    lines
}

/// A total and its parts: `12 in total: 10 answered`, `2 refused`. Empty if all parts are zero.
fn breakdown(what: &str, parts: &[(&str, u64)]) -> Vec<String> {
    let total = grouped(parts.iter().map(|(_, count)| count).sum());
    let mut items = counted(parts.iter().copied());
    if let Some(first) = items.first_mut() {
        *first = format!("{total} {what}: {first}");
    }
    items
}

/// Formats the coverage: the inputs that each role handled, the role transitions, and anything that no run exercised.
fn coverage(summary: &Summary) -> Vec<String> {
    let Some(coverage) = &summary.coverage else { return Vec::new() };
    let words = &summary.expectations.words;
    let roles: BTreeSet<&str> = coverage.handled.keys().map(|(role, _)| *role).collect();
    // Sort the roles in declaration order, with undeclared ones last.
    let order = |role: &&str| words.roles.iter().position(|known| known == role);
    let mut roles: Vec<&str> = roles.into_iter().collect();
    roles.sort_by_key(|role| order(role).unwrap_or(usize::MAX));
    let what: BTreeSet<&str> = coverage.handled.keys().map(|(_, what)| what.as_str()).collect();
    let mut lines = vec![String::new()];
    let times = |role: &str, what: &str| {
        let seen = coverage.handled.iter().find(|((by, it), _)| *by == role && it == what);
        seen.map_or_else(|| String::from("-"), |(_, seen)| grouped(seen.times))
    };
    let column = |role: &str| {
        let cells = what.iter().map(|what| times(role, what).len());
        cells.chain([role.len()]).max().unwrap_or(0)
    };
    let widest = what.iter().map(|what| what.len()).max().unwrap_or(0).max(INDENT - 2);
    let line = |label: &str, cells: &mut dyn Iterator<Item = (usize, String)>| {
        let cells: String = cells.map(|(width, cell)| format!("  {cell:>width$}")).collect();
        format!("{label:widest$}{cells}")
    };
    let heading = &mut roles.iter().map(|role| (column(role), String::from(*role)));
    lines.push(line("handled by", heading));
    for what in &what {
        lines.push(line(what, &mut roles.iter().map(|role| (column(role), times(role, what)))));
    }
    let mut turns: BTreeMap<(&str, &str), u64> = BTreeMap::new();
    for ((from, into, _), seen) in &coverage.turns {
        *turns.entry((from, into)).or_default() += seen.times;
    }
    let turns: Vec<String> = turns
        .into_iter()
        .map(|((from, into), times)| format!("{from} -> {into} {}", grouped(times)))
        .collect();
    lines.extend(paragraph("transitions", &turns));
    lines.extend(by_category("not covered", coverage.never(words, &summary.reached)));
    lines
}

/// Lists the conditions that a swarm never exercised. This is skipped for other scenarios, which are narrow on purpose.
fn untested(report: &Report<'_>) -> Vec<String> {
    if report.summary.ran == 0 || !Source::new(report.name, report.text).has_swarm() {
        return Vec::new();
    }
    let mut lines = paragraph("not varied", report.prepared.unvaried());
    lines.extend(by_category("never seen", untested::never_seen(report.summary)));
    lines
}

/// Formats non-empty lists of names under one label, starting each on a new line: `messages: Ping, Pong`.
fn by_category(mut label: &str, sorts: Vec<(&str, Vec<&str>)>) -> Vec<String> {
    let mut lines = Vec::new();
    for (sort, words) in sorts {
        let mut words: Vec<String> = words.into_iter().map(String::from).collect();
        words[0] = format!("{sort}: {}", words[0]);
        lines.extend(paragraph(std::mem::take(&mut label), &words));
    }
    lines
}

/// Shows how many runs applied each scheduled decision, or just a total if the schedule is long.
fn schedule(summary: &Summary) -> Vec<String> {
    const SHOWN: usize = 8;
    let decisions = &summary.expectations.schedule;
    if decisions.len() > SHOWN {
        let taken = summary.taken.iter().filter(|runs| **runs > 0).count() as u64;
        let all = many(decisions.len() as u64, "decision");
        return paragraph("schedule", &[format!("{} of {all} applied", grouped(taken))]);
    }
    let rows = decisions.iter().zip(&summary.taken).enumerate();
    let rows: Vec<[Cell; 3]> = rows
        .map(|(place, ((_, anchor), &runs))| {
            let label = if place == 0 { "schedule" } else { "" };
            let taken = match runs {
                0 => Cell::styled(String::from("NEVER APPLIED"), DOUBTFUL),
                runs => format!("applied in {}", many(runs, "run")).into(),
            };
            [Cell::from(label).at_least(INDENT - 2), anchor.as_str().into(), taken]
        })
        .collect();
    aligned(&rows)
}

/// Formats the non-zero counts, as in `1,234 delivered`.
fn counted<'a>(counts: impl Iterator<Item = (&'a str, u64)>) -> Vec<String> {
    counts
        .filter(|(_, count)| *count > 0)
        .map(|(name, count)| format!("{} {name}", grouped(count)))
        .collect()
}

/// Formats a labelled list, wrapping only between items.
pub(super) fn paragraph(label: &str, items: &[String]) -> Vec<String> {
    let mut lines = Vec::new();
    let mut line = format!("{label:INDENT$}");
    let mut is_new = true;
    for (position, item) in items.iter().enumerate() {
        let comma = if position + 1 < items.len() { "," } else { "" };
        let needed =
            line.chars().count() + usize::from(!is_new) + item.chars().count() + comma.len();
        if !is_new && needed > WIDTH {
            lines.push(std::mem::replace(&mut line, " ".repeat(INDENT)));
            is_new = true;
        }
        line.push_str(if is_new { "" } else { " " });
        line.push_str(item);
        line.push_str(comma);
        is_new = false;
    }
    lines.extend((!is_new).then_some(line));
    lines
}

fn about_the_sweep(report: &Report<'_>, session: &Session<'_>) -> Vec<String> {
    let summary = report.summary;
    let speed = [
        pace(summary.ran, " seeds", session.elapsed),
        match speed_up(summary.simulated_ns, session.elapsed) {
            0 => String::from("slower than real time"),
            times => format!("{}x real time", grouped(times)),
        },
        many(session.jobs as u64, "thread"),
    ];
    let mut lines = paragraph("speed", &speed);
    let mut fingerprint = hex(summary.fingerprint);
    if let Some(twice) = report.determinism.as_ref().filter(|twice| twice.difference.is_none()) {
        let seeds = many(twice.seeds, "seed");
        fingerprint.push_str(&format!("; {seeds} ran twice with the same result"));
    }
    lines.push(format!("{:INDENT$}{fingerprint}", "fingerprint"));
    if let Some((folder, kept)) = &session.results {
        let summary = folder.join("summary.json");
        let kept = match kept {
            0 => String::new(),
            _ => format!(", failures/ ({})", many(*kept as u64, "file")),
        };
        lines.push(format!("{:INDENT$}{}{kept}", "results", summary.display()));
    }
    lines
}

/// The violated properties, each with the command that replays a violation.
fn failures(report: &Report<'_>, session: &Session<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for (property, failures) in groups(report.summary) {
        let Some(shown) = report.summary.shown(property) else { continue };
        let style = if report.summary.is_lesson(property) { GOOD } else { BAD };
        let room = WIDTH.saturating_sub(property.chars().count() + " violated on ".len());
        let seeds = seeds(failures, room);
        lines.push(String::new());
        lines.push(format!("{style}{property}{style:#} violated on {seeds}"));
        let anomalies = report.summary.anomalies(property).into_iter();
        let mut ways: Vec<_> =
            anomalies.map(|(name, way)| (format!("anomaly: {name}"), way)).collect();
        if ways.is_empty() {
            ways.extend(failures.ways().into_iter().map(|(it, way)| (it.in_words(), way)));
        }
        match &ways[..] {
            [] => lines.extend(example(shown)),
            ways => lines.extend(failure_groups(ways)),
        }
        lines.push(format!("  {}", session.replay(report, shown.seed)));
    }
    lines
}

/// Lists the failure groups, with the message from the shortest run in the largest group.
fn failure_groups(ways: &[(String, &FailureGroup)]) -> Vec<String> {
    let mut lines = Vec::new();
    let told = ways.len().min(MAX_GROUPS);
    for (place, (signature, way)) in ways[..told].iter().enumerate() {
        let cheapest = &way.cheapest;
        let (runs, events) = (many(way.count, "run"), many(cheapest.violation.event, "event"));
        let line = match (ways.len(), place) {
            (1, _) => format!("  {signature}"),
            (_, 0) => format!("  {signature} ({runs})"),
            _ => format!("  {signature} ({runs}; shortest: seed {}, {events})", cheapest.seed),
        };
        lines.extend(wrapped(&line, WIDTH));
        if place == 0 {
            lines.extend(example(cheapest));
        }
    }
    if ways.len() > told {
        let (more, of) = (ways.len() - told, &ways[told..]);
        let runs = of.iter().map(|(_, way)| way.count).sum();
        let more = many(more as u64, "more failure pattern");
        lines.push(format!("  and {more}, in {}", many(runs, "run")));
    }
    lines
}

/// Formats the time, node and message of one failure.
pub(super) fn example(failure: &Failure) -> Vec<String> {
    let Violation { time, event, message, .. } = &failure.violation;
    let who = failure.culprit.as_ref().map(|node| format!(" on {node}")).unwrap_or_default();
    let events = many(*event, "event");
    let mut lines = vec![format!("  seed {} at {time}{who}, after {events}:", failure.seed)];
    let visible = |c: char| if c.is_control() && c != '\n' { ' ' } else { c };
    let message: String = message.chars().map(visible).collect();
    let message = abridged(wrapped(message.trim_end(), WIDTH - 4));
    lines.extend(message.iter().map(|line| format!("    {line}").trim_end().into()));
    lines
}

/// Shortens a violation message. The offending operations may be buried in a long list, so priority goes to the
/// operations that a later sentence mentions, and then to the sentences themselves.
fn abridged(message: Vec<String>) -> Vec<String> {
    if message.len() <= MESSAGE_LINES {
        return message;
    }
    let is_sentence = |line: &&String| !line.starts_with(' ');
    let sentences: Vec<&str> =
        message.iter().skip(1).filter(is_sentence).map(String::as_str).collect();
    let named = operations_in(&sentences.join("\n"));
    let worth = |place: usize| match &message[place] {
        _ if place == 0 => 0,
        line if !is_sentence(&line) && !operations_in(line).is_disjoint(&named) => 1,
        line if is_sentence(&line) => 2,
        _ => 3,
    };
    let mut places: Vec<usize> = (0..message.len()).collect();
    places.sort_by_key(|place| worth(*place));
    places.truncate(MESSAGE_LINES);
    places.sort_unstable();
    let mut lines = Vec::new();
    let mut next = 0;
    for place in places {
        lines.extend((place > next).then(|| String::from("…")));
        lines.push(message[place].clone());
        next = place + 1;
    }
    lines.extend((next < message.len()).then(|| String::from("…")));
    lines
}

/// Lists as many of the lowest failing seeds as fit: `12 seeds: 48, 213 (+10 more)`.
fn seeds(failures: &Failures, room: usize) -> String {
    let lowest: Vec<String> =
        failures.lowest.iter().take(SEEDS).map(|failure| failure.seed.to_string()).collect();
    let list = |named: usize| {
        let (seeds, more) = (lowest[..named].join(", "), failures.count - named as u64);
        match (failures.count, more) {
            (1, _) => format!("seed {seeds}"),
            (count, 0) => format!("{} seeds: {seeds}", grouped(count)),
            (count, more) => {
                format!("{} seeds: {seeds} (+{} more)", grouped(count), grouped(more))
            }
        }
    };
    let fitting = (1..=lowest.len()).rev().map(list).find(|text| text.chars().count() <= room);
    fitting.unwrap_or_else(|| list(lowest.len().min(1)))
}

/// A seed whose two runs differ, and where they diverge.
fn difference(report: &Report<'_>) -> Vec<String> {
    let found = report.determinism.as_ref().and_then(|found| found.difference.as_ref());
    let Some(Difference { seed, parting }) = found else { return Vec::new() };
    let mut lines = vec![String::new()];
    lines.push(format!("{DOUBTFUL}not deterministic{DOUBTFUL:#}: two runs of seed {seed} differ"));
    match parting {
        Some(parting) => {
            lines.push(format!("  they diverge at event {}:", grouped(parting.event as u64)));
            for (which, what) in [("run 1", &parting.first), ("run 2", &parting.second)] {
                let what = what.as_deref().unwrap_or("(the run had ended)");
                let what = wrapped(what, WIDTH - 11);
                let labels = std::iter::once(which).chain(std::iter::repeat(""));
                for (label, line) in labels.zip(what) {
                    lines.push(format!("    {label:<5}  {line}"));
                }
            }
            if parting.first == parting.second {
                lines.push(String::from("  the difference is not visible in these lines"));
            }
        }
        None => lines.push(String::from(
            "  two more runs were identical, so the result depends on earlier runs",
        )),
    }
    lines
}

/// A verdict as it is printed, and its style.
pub(super) const fn word(word: VerdictKind) -> (&'static str, Style) {
    match word {
        VerdictKind::Passed => ("PASSED", GOOD),
        VerdictKind::Failed => ("FAILED", BAD),
        VerdictKind::Unmet => ("UNMET", BAD),
        VerdictKind::Inconclusive => ("INCONCLUSIVE", DOUBTFUL),
        VerdictKind::Interrupted => ("INTERRUPTED", DOUBTFUL),
    }
}

/// The last line: the verdict and its reasons.
pub fn verdict(ending: &FinalVerdict) -> Vec<String> {
    let (word, style) = word(ending.word);
    let text = format!("{word}: {}", ending.why.join("; "));
    let mut lines = wrapped(&text, WIDTH);
    if let Some(first) = lines.first_mut() {
        *first = first.replacen(word, &format!("{style}{word}{style:#}"), 1);
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortened_message_keeps_the_offending_operations() {
        let mut message = vec![String::from("these 20 fit in no order")];
        message.extend((1..=20).map(|number| format!("  c1#{number} put x {number}")));
        assert_eq!(
            abridged(message.clone())[1],
            "  c1#1 put x 1",
            "the first ones, if none is named"
        );
        message.push(String::from("no order lets c1#17 be told 3:"));
        message.push(String::from("  in state 4 it would be told 4"));
        let shown = abridged(message);
        assert_eq!(shown[0], "these 20 fit in no order");
        let at_fault = ["…", "  c1#17 put x 17", "…", "no order lets c1#17 be told 3:", "…"];
        assert!(shown.ends_with(&at_fault.map(String::from)), "{shown:?}");
        assert_eq!(shown.iter().filter(|line| *line != "…").count(), MESSAGE_LINES);
    }

    #[test]
    fn message_counts_add_up_to_a_stated_total() {
        // Most of the messages that found their receiver down were requests, which `sent` does not count.
        let totals =
            Counters { sent: 430, delivered: 20, cut: 5, to_the_down: 430, ..Counters::default() };
        let expected = [
            "messages    430 sent between nodes: 20 delivered, 410 not delivered",
            "  by type   400 Ping, 30 Pong",
            "dropped     435 messages, including client traffic: 5 on cut links,",
            "            430 at crashed nodes",
        ];
        assert_eq!(traffic(&totals, &[("Ping", 400), ("Pong", 30)]), expected);
        let totals = Counters { sent: 10, delivered: 12, duplicated: 3, ..Counters::default() };
        let expected = [
            "messages    10 sent between nodes (12 deliveries, counting duplicates)",
            "duplicated  3 messages (client traffic included)",
        ];
        assert_eq!(traffic(&totals, &[]), expected);
    }
}
