//! Exports a history in the formats that `sim check` reads. Each export is checked before it is written, to make sure
//! that `sim check` cannot reach a different verdict than the simulation did.
//!
//! The `jepsen` and `elle` formats are only useful as input to a checker, so exporting to them fails if the output
//! would lead a checker to the wrong verdict. The `history` format is also useful as plain data, so exporting to it
//! always succeeds.

use sim_histories::{Model, NO_CHECK};
use sim_run::recording::Recording;
use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::capture;
use sim_run::seed::history::{Operation, OperationStatus};
use sim_run::seed::options::RunOptions;
use sim_text::words::{clipped, many};

use super::read_back::{self, VerdictComparison};
use super::{ExportFormat, elle, jepsen, lines, maelstrom};

/// The advice to show when a history cannot be exported in the requested format.
const ALTERNATIVES: &str =
    "Use --export history for the operations as plain data, or --export events for the whole run";

/// Exports the client operations of a run. It also holds the run's report, because checking the exported history must
/// give the same verdict.
pub(super) struct HistoryExporter<'a> {
    operations: Vec<Operation>,
    is_maelstrom: bool,
    report: RunReport,
    /// The properties that the scenario checks.
    properties: Vec<&'static str>,
    /// The models that the user has defined.
    models: &'a [Model],
}

impl<'a> HistoryExporter<'a> {
    /// Collects the history by running `seed`, or by replaying `recording` if one is given.
    pub(super) fn record(
        scenario: &RunnableScenario,
        seed: u64,
        recording: Option<&Recording>,
        models: &'a [Model],
    ) -> Result<Self, String> {
        let retraced = recording.map(|recording| scenario.retrace(seed, recording)).transpose();
        let retraced = retraced.map_err(|why| format!("the file is corrupt: {why}"))?;
        let run = scenario.run(seed, RunOptions::capturing(capture::History).replaying(recording));
        let report = retraced.map_or(run.report, |retraced| retraced.outcome);
        let expectations = scenario.expectations();
        Ok(Self {
            operations: run.captured,
            is_maelstrom: maelstrom::PROTOCOLS.contains(&scenario.metadata.name),
            report,
            properties: [expectations.always, expectations.violated].concat(),
            models,
        })
    }

    /// Formats the history, and adds any caveats for the user to `notes`.
    ///
    /// # Errors
    /// Fails if a checker could not use the export. The error suggests an alternative.
    pub(super) fn export(
        &self,
        notation: ExportFormat,
        notes: &mut Vec<String>,
    ) -> Result<String, String> {
        let is_data = notation == ExportFormat::History;
        let format = notation.name();
        let refusal = |why: String| format!("cannot export this run as {format}: {why}");
        let (known, unknown): (Vec<&Operation>, Vec<&Operation>) =
            self.operations.iter().partition(|operation| self.expresses(notation, operation));
        // If a user-defined model applies to this history, export all of the operations. Such a model can parse an
        // operation from its printed text, even if the operation has no structured representation.
        if notation == ExportFormat::Jepsen && !self.is_maelstrom && !self.models.is_empty() {
            let text = jepsen::text(&self.operations);
            if read_back::has_user_model(&text, self.models) {
                return Ok(text);
            }
        }
        let nothing_to_check = match (known.first(), unknown.first()) {
            (Some(_), _) => None,
            (None, None) => Some("no client sent a request in this run".to_owned()),
            (None, Some(first)) => {
                Some(format!("there is no model for operations such as {}", quoted(first)))
            }
        };
        let text = match (notation, &nothing_to_check) {
            (ExportFormat::History, _) => lines::history(&self.operations, self.is_maelstrom),
            (_, Some(why)) if unknown.is_empty() => {
                return Err(refusal(format!("{why}. Use --export events for the whole run")));
            }
            (_, Some(why)) => return Err(refusal(format!("{why}. {ALTERNATIVES}"))),
            _ => self.edn(notation, known.into_iter().cloned().collect()).map_err(refusal)?,
        };
        if let (Some(first), None) = (unknown.first(), &nothing_to_check) {
            let (count, first) = (many(unknown.len() as u64, "operation"), quoted(first));
            let action = match is_data {
                true => format!("`sim check` will skip {count} in the history export"),
                false => format!("the {format} export leaves out {count}"),
            };
            let example = if unknown.len() == 1 { ":" } else { ", such as" };
            notes.push(format!(
                "{action} that cannot be checked as a read or a write{example} {first}"
            ));
        }
        let comparison = match nothing_to_check {
            Some(why) => VerdictComparison::Unusable { why },
            None if read_back::has_user_model(&text, self.models) => return Ok(text),
            None => read_back::compare(&text, &self.report, &self.properties),
        };
        let check = match comparison {
            VerdictComparison::Same { check } => check,
            VerdictComparison::Inconclusive { check, why } => {
                notes.push(format!(
                    "`sim check` may reach no verdict on the {format} export: {why}"
                ));
                check
            }
            VerdictComparison::Unrelated { why } => {
                notes.push(format!(
                    "`sim check` cannot check the {format} export unless you pass --consistency or \
                     --model: {why}"
                ));
                Some(NO_CHECK)
            }
            VerdictComparison::Unusable { why } if is_data => {
                notes.push(format!("`sim check` cannot check the history export: {why}"));
                Some(NO_CHECK)
            }
            VerdictComparison::Unusable { why } => {
                return Err(refusal(format!("{why}. {ALTERNATIVES}")));
            }
        };
        Ok(with_check_name(text, notation, check))
    }

    /// Whether a format can express an operation in a way that a checker understands.
    fn expresses(&self, notation: ExportFormat, operation: &Operation) -> bool {
        operation.reading.as_ref().is_some_and(|reading| {
            // Exclude reads without a single result, such as those that return several concurrent versions. In EDN,
            // they would appear to have returned `nil`.
            let lacks_value = operation.how == OperationStatus::Ok
                && reading.function == "read"
                && reading.found.is_none();
            !lacks_value || notation == ExportFormat::History || self.is_maelstrom
        })
    }

    /// Formats structured operations in one of the EDN formats.
    fn edn(&self, notation: ExportFormat, operations: Vec<Operation>) -> Result<String, String> {
        match (notation, self.is_maelstrom) {
            (ExportFormat::Elle, false) => elle::text(&operations),
            (_, false) if jepsen::mixes_kinds(&operations) => {
                let why = "its clients use both transactions and single operations, which one Jepsen \
                           history cannot mix. Use --export elle instead";
                Err(why.to_owned())
            }
            (_, false) => Ok(jepsen::text(&operations)),
            (_, true) => {
                let is_transaction = |it: &&Operation| {
                    it.reading.as_ref().is_some_and(|reading| reading.function == "txn")
                };
                match operations.iter().find(|operation| !is_transaction(operation)) {
                    Some(other) if notation == ExportFormat::Elle => Err(format!(
                        "Elle checks transactions, and {} is not one. Use --export jepsen instead",
                        quoted(other)
                    )),
                    _ => Ok(maelstrom::text(operations)),
                }
            }
        }
    }
}

/// Formats an operation for use in an error message.
pub(super) fn quoted(operation: &Operation) -> String {
    format!("`{}` ({})", clipped(&operation.request, 60), operation.id)
}

/// Adds an extra key to the first operation in the export, to tell `sim check` which check to run. A key is used
/// because other tools ignore unknown keys, whereas a comment or header could break their parsers.
fn with_check_name(mut text: String, notation: ExportFormat, check: Option<&str>) -> String {
    if let (Some(check), Some(end)) = (check, text.find("}\n")) {
        let field = match notation {
            ExportFormat::History => format!(r#","sim_check":"{check}""#),
            _ => format!(r#", :sim-check "{check}""#),
        };
        text.insert_str(end, &field);
    }
    text
}
