//! Formats the result of checking a history, as text or JSON.

mod facts;
pub mod page;
pub mod trace;
mod wording;

use anstyle::{AnsiColor, Style};
use serde_json::{Value as Json, json};
use sim_core::check::Verified;
use sim_histories::{
    Assumption, ConsistencyGuarantee, DependencyEdge, FormattedOperation, Model, RecordedHistory,
    Verdict, ViolationExplanation,
};

use self::facts::HistoryFacts;
use self::wording::{capitalised, explanation_heading, title, weaker};
use crate::terminal::{BAD, GOOD};
use crate::verified::VerifiedCounts;
use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, clipped, grouped, listed, many, readable, wrapped};

const DOUBT: Style = AnsiColor::Magenta.on_default().bold();

/// The result of checking a history, along with all the other data needed for the report.
pub struct CheckedHistory {
    /// The name of the file, as shown to the user.
    pub file: String,
    /// The history that was checked.
    pub history: RecordedHistory,
    /// The history's data type or workload.
    pub model: Model,
    /// The consistency model that was checked. This is unused for workloads such as `bank`, which have a fixed
    /// guarantee.
    pub consistency: ConsistencyGuarantee,
    /// The result of the check.
    pub verdict: Verdict,
    /// If the check was inconclusive, the reason for that.
    pub why: String,
    /// What the checker verified, if it accepted the history.
    pub verified: Option<Verified>,
    /// The assumptions that the verdict depends on.
    pub assumptions: Vec<Assumption>,
    /// Anomalies that the guarantee allows, but that a user may want to know about.
    pub notes: Vec<ViolationExplanation>,
    /// If the check found a violation, this is the strongest of the commonly used consistency models that the history
    /// still satisfies.
    pub keeps: Option<ConsistencyGuarantee>,
    /// The weaker models that were tried before `keeps`, and for which the search was inconclusive.
    pub weaker_undecided: Vec<ConsistencyGuarantee>,
    /// A valid order of the operations, if `--order` was passed.
    pub order: Vec<FormattedOperation>,
    /// All anomalies, if `--anomalies` was passed.
    pub anomalies: Vec<ViolationExplanation>,
    /// The verdicts for all consistency models, if `--anomalies` was passed.
    pub promises: ModelsByVerdict,
}

/// The names of consistency models, grouped by verdict.
#[derive(Default)]
pub struct ModelsByVerdict {
    /// The models that the history violates.
    pub ruled_out: Vec<String>,
    /// The models that the history satisfies.
    pub kept: Vec<String>,
    /// The models for which the check was inconclusive.
    pub unknown: Vec<String>,
}

impl ModelsByVerdict {
    /// Iterates over the non-empty lists of models, pairing each list with its heading in the report.
    fn lists(&self) -> impl Iterator<Item = (&'static str, &[String])> {
        let lists = [
            ("Consistency models violated", &self.ruled_out),
            ("Consistency models satisfied", &self.kept),
            ("Consistency models with no verdict", &self.unknown),
        ];
        lists.into_iter().filter(|(_, names)| !names.is_empty()).map(|(of, names)| (of, &names[..]))
    }
}

/// Formats the verdict for a terminal, including the evidence for any violation.
pub fn text(checked: &CheckedHistory) -> String {
    let CheckedHistory { file, history, model, verdict, notes, anomalies, .. } = checked;
    let operations = many(history.operations() as u64, "operation");
    let processes = match history.processes() {
        1 => "1 process".to_owned(),
        processes => format!("{processes} processes"),
    };
    let mut lines = hanging(&format!("{file}: {}, {operations} by {processes}", model.name()));
    for Assumption { text, .. } in &checked.assumptions {
        lines.extend(hanging(&format!("Assumption: {text}")));
    }
    if let Some(verified) = &checked.verified {
        lines.extend(hanging(&format!(
            "Verified: {}",
            VerifiedCounts::new(verified).phrases().join(", ")
        )));
    }
    lines.extend(HistoryFacts::of(history).text().iter().flat_map(|text| hanging(text)));
    let requirement = checked.requirement().map(|text| hanging(&format!("  {text}")));
    match verdict {
        Verdict::Holds => {
            lines.extend(headline(GOOD, "HOLDS", &checked.satisfied()));
            lines.extend((!checked.order.is_empty()).then(|| "A valid order:".to_owned()));
            for FormattedOperation { process, line, words, .. } in &checked.order {
                let text = format!("  {} {line}, process {process}: {words}", history.counted_by());
                lines.extend(hanging(&readable(&text)));
            }
        }
        Verdict::Exhausted | Verdict::Unknown(_) => {
            lines.extend(headline(DOUBT, "UNKNOWN", &checked.undecided()));
            lines.extend(requirement.into_iter().flatten());
            lines.extend(wrapped(&format!("  {}", readable(&capitalised(&checked.why))), WIDTH));
        }
        Verdict::Violated(found) => {
            let on = found.object.as_ref().map(|object| format!(" on key {}", clipped(object, 40)));
            lines.extend(headline(
                BAD,
                "VIOLATED",
                &(checked.violated() + &on.unwrap_or_default()),
            ));
            lines.extend(requirement.into_iter().flatten());
            lines.push(format!("  Anomaly: {}", title(&found.anomaly)));
            lines.push(String::new());
            lines.extend(table(found, history.counted_by()));
            lines.push(String::new());
            lines.push(format!("  {}", explanation_heading(history.counted_by())));
            for reason in &found.because {
                lines.extend(hanging(&format!("  - {}", readable(&capitalised(reason)))));
            }
            lines.extend(all(anomalies, history.counted_by()));
        }
    }
    for (anomaly, count, first) in kinds(notes) {
        let times = if count == 1 { "once".to_owned() } else { format!("{count} times") };
        let note = format!("Allowed anomaly: {} ({times}). {}", title(anomaly), capitalised(first));
        lines.extend(hanging(&readable(&note)));
    }
    lines.iter().map(|line| format!("{line}\n")).collect()
}

/// Formats the verdict on a file that was not read to its end, for the reason `why`.
pub fn unread(file: &str, why: &str) -> String {
    let mut lines = headline(DOUBT, "UNKNOWN", &format!("{file} was not read to its end"));
    lines.extend(wrapped(&format!("  {}", readable(&capitalised(why))), WIDTH));
    lines.join("\n")
}

/// Formats what is known about other consistency models. This follows the [`text`] of a violation.
pub fn other_models(checked: &CheckedHistory) -> String {
    let lists = checked.promises.lists().map(|(of, names)| format!("{of}: {}", names.join(", ")));
    let lines: Vec<String> = weaker(checked).chain(lists).flat_map(|it| hanging(&it)).collect();
    if lines.is_empty() { String::new() } else { format!("\n{}\n", lines.join("\n")) }
}

/// Groups anomalies by kind. For each kind, returns its name, the number of occurrences, and the explanation of the
/// first occurrence.
fn kinds(found: &[ViolationExplanation]) -> Vec<(&str, usize, &str)> {
    let mut kinds: Vec<(&str, usize, &str)> = Vec::new();
    for ViolationExplanation { anomaly, because, .. } in found {
        match kinds.iter_mut().find(|(kind, ..)| kind == anomaly) {
            Some((_, count, _)) => *count += 1,
            None => kinds.push((anomaly, 1, because.first().map_or("", |first| first))),
        }
    }
    kinds
}

/// Wraps text with a hanging indent, so that continuation lines do not look like new items.
fn hanging(text: &str) -> Vec<String> {
    if text.chars().count() <= WIDTH {
        return vec![text.to_owned()];
    }
    let mut lines = wrapped(text, WIDTH - 2);
    lines.iter_mut().skip(1).for_each(|line| line.insert_str(0, "  "));
    lines
}

/// Formats a coloured verdict followed by its description.
fn headline(style: Style, word: &str, text: &str) -> Vec<String> {
    let mut lines = hanging(&format!("{word}: {text}"));
    lines[0] = lines[0].replacen(word, &format!("{style}{word}{style:#}"), 1);
    lines
}

/// Formats the list of all anomalies, with the location and explanation of each.
fn all(anomalies: &[ViolationExplanation], place: &str) -> Vec<String> {
    // Omit the list if there is only one anomaly, because that anomaly has already been shown with the verdict.
    if anomalies.len() < 2 {
        return Vec::new();
    }
    let mut lines =
        vec![String::new(), format!("All {} anomalies:", grouped(anomalies.len() as u64))];
    for ViolationExplanation { anomaly, object, operations, because, .. } in anomalies {
        let on = object.as_ref().map_or_else(String::new, |object| format!(" on key {object}"));
        let places: Vec<String> =
            operations.iter().map(|operation| format!("{place} {}", operation.line)).collect();
        let anomaly = title(anomaly);
        lines.extend(wrapped(&format!("  {anomaly}{on}: {}", listed(&places)), WIDTH));
        for reason in because {
            lines.extend(hanging(&format!("    - {}", readable(&capitalised(reason)))));
        }
    }
    lines
}

/// Formats the operations as a table, with a bar showing when each was in progress.
fn table(found: &ViolationExplanation, place: &str) -> Vec<String> {
    let hidden = found.operations.len().saturating_sub(SHOWN);
    let operations = &found.operations[..found.operations.len() - hidden];
    let mut moments: Vec<u64> = operations
        .iter()
        .flat_map(|operation| [Some(operation.open.0), operation.open.1])
        .flatten()
        .collect();
    moments.sort_unstable();
    let column = |moment: u64| moments.partition_point(|other| *other < moment);
    let bar = |(begins, ends): (u64, Option<u64>)| {
        let from = column(begins);
        let (to, end) = ends.map_or((moments.len(), '…'), |ends| (column(ends), '┤'));
        format!("{}├{}{end}", " ".repeat(from), "─".repeat(to.saturating_sub(from + 1)))
    };
    let room = WIDTH.saturating_sub(moments.len() + 24).max(30);
    let rows_of = |operation: &FormattedOperation| {
        let FormattedOperation { process, line, returned, open, words } = operation;
        let lines =
            returned.map_or_else(|| line.to_string(), |returned| format!("{line}-{returned}"));
        let mut first = [format!("  {lines}"), clipped(process, 8), bar(*open)];
        let row = |words: String| {
            let [lines, process, bar] = std::mem::take(&mut first);
            [lines, process, bar, words].map(Cell::from)
        };
        wrapped(&readable(words), room).into_iter().map(row).collect::<Vec<[Cell; 4]>>()
    };
    let dimmed = |text: String| Cell::styled(text, Style::new().dimmed());
    let heading = [&format!("  {place}"), "process", "time", "operation"];
    let heading = heading.map(|text| dimmed(text.to_owned()));
    let rows: Vec<[Cell; 4]> =
        std::iter::once(heading).chain(operations.iter().flat_map(rows_of)).collect();
    let mut lines = aligned(&rows);
    if hidden > 0 {
        lines.push(format!("  and {hidden} more"));
    }
    lines
}

/// The maximum number of operations to show.
const SHOWN: usize = 16;

/// Formats the verdict as a JSON object.
pub fn json(checked: &CheckedHistory) -> Json {
    let CheckedHistory { file, history, model, consistency, verdict, notes, keeps, .. } = checked;
    let promised = match model.promise() {
        Some(_) if model.is_eventual() => "eventual".to_owned(),
        Some(_) => "invariant".to_owned(),
        None => consistency.name(),
    };
    let word = match verdict {
        Verdict::Holds => "holds",
        Verdict::Violated(_) => "violated",
        Verdict::Exhausted | Verdict::Unknown(_) => "unknown",
    };
    let mut object = json!({
        "file": file,
        "format": history.format().name(),
        "model": model.name(),
        "consistency": promised,
        "operations": history.operations(),
        "verdict": word,
        "facts": HistoryFacts::of(history).json(),
    });
    let assumption = |it: &Assumption| json!({ "name": it.name, "text": it.text });
    object["assumptions"] = checked.assumptions.iter().map(assumption).collect();
    if let Some(verified) = &checked.verified {
        object["verified"] = json!(VerifiedCounts::new(verified));
    }
    if let Some(promise) = model.promise() {
        let note =
            |(anomaly, count, first)| json!({ "anomaly": anomaly, "count": count, "first": first });
        object["promise"] = json!(promise);
        object["notes"] = kinds(notes).into_iter().map(note).collect();
    }
    match verdict {
        Verdict::Holds if checked.order.is_empty() => {}
        Verdict::Holds => object["order"] = checked.order.iter().map(operation).collect(),
        Verdict::Exhausted | Verdict::Unknown(_) => object["why"] = json!(checked.why),
        Verdict::Violated(found) => {
            evidence(&mut object, found);
            if !checked.anomalies.is_empty() {
                let anomaly = |found| {
                    let mut object = json!({});
                    evidence(&mut object, found);
                    object
                };
                object["anomalies"] = checked.anomalies.iter().map(anomaly).collect();
                object["ruled_out"] = json!(checked.promises.ruled_out);
                object["holds"] = json!(checked.promises.kept);
            }
            object["keeps"] = json!(keeps.map(ConsistencyGuarantee::name));
            object["weaker_undecided"] =
                checked.weaker_undecided.iter().map(|it| it.name()).collect();
        }
    }
    object
}

fn operation(
    FormattedOperation { process, line, returned, words, .. }: &FormattedOperation,
) -> Json {
    json!({ "process": process, "line": line, "returned": returned, "operation": words })
}

/// Adds fields to `object` that describe an anomaly and the operations that demonstrate it.
fn evidence(object: &mut Json, found: &ViolationExplanation) {
    object["anomaly"] = json!(found.anomaly);
    object["object"] = json!(found.object);
    object["violating"] = found.operations.iter().map(operation).collect();
    object["because"] = json!(found.because);
    let line = |place: usize| found.operations.get(place).map(|operation| operation.line);
    let edge =
        |it: &DependencyEdge| json!({ "from": line(it.from), "to": line(it.to), "kind": it.kind });
    object["cycle"] = found.cycle.iter().map(edge).collect();
}
