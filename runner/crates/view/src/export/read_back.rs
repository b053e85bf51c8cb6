//! Checks an exported history as `sim check` would, and compares the verdict with that of the run.

use sim_core::check::consistency::Anomaly;
use sim_histories::{CheckRequest, HistoryError, Model, RecordedHistory, Settings, Verdict};

use sim_record::outcome::{Outcome, Verdict as RunVerdict};

/// The properties of protocols that `sim check` can check too, each with the name of its workload or consistency model.
/// Stronger ones come first.
const EQUIVALENTS: [(&str, &str); 15] = [
    ("linearizable", "linearizable"),
    ("strict_serializable", "strict-serializable"),
    ("strictly_serializable", "strict-serializable"),
    ("serializable", "serializable"),
    ("snapshot_isolation", "snapshot-isolation"),
    ("causal", "causal"),
    ("read_committed", "read-committed"),
    ("read_your_writes", "read-your-writes"),
    ("monotonic_reads", "monotonic-reads"),
    ("echoes", "echo"),
    ("unique_ids", "unique-ids"),
    ("all_delivered", "broadcast"),
    ("all_elements", "g-set"),
    ("right_sum", "pn-counter"),
    ("logs_keep_order", "kafka"),
];

/// The budget for transactions, whose search counts far smaller steps than that for single objects.
const TRANSACTION_BUDGET: u64 = 1 << 26;

/// How the verdict of `sim check` on an export relates to that of the run.
pub(super) enum Comparison {
    /// The verdicts agree, provided that the file requests this check.
    Same { check: Option<&'static str> },
    /// The applicable check does not reach a verdict.
    Inconclusive { check: Option<&'static str>, why: String },
    /// The export is accurate, but the verdicts concern different properties.
    Unrelated { why: String },
    /// The export cannot be read, or it misrepresents the run.
    Unusable { why: String },
}

/// Whether a model that the user has defined applies to an export. `sim check` prefers it to all others.
pub(super) fn has_own_model(text: &str, models: &[Model]) -> bool {
    !models.is_empty()
        && sim_histories::read(text.as_bytes(), None)
            .is_ok_and(|history| models.iter().any(|model| model.describes(&history)))
}

/// Compares an export with the outcome of its run, whose scenario checks these properties.
pub(super) fn compare(text: &str, outcome: &Outcome, properties: &[&str]) -> Comparison {
    let compared = sim_histories::read(text.as_bytes(), None)
        .and_then(|mut history| compared(&mut history, outcome, properties));
    compared.unwrap_or_else(|wrong| Comparison::Unusable { why: reason(wrong) })
}

fn compared(
    history: &mut RecordedHistory,
    outcome: &Outcome,
    properties: &[&str],
) -> Result<Comparison, HistoryError> {
    let violated = match &outcome.verdict {
        RunVerdict::Violated(violation) => Some(violation.property),
        _ => None,
    };
    let passed = matches!(outcome.verdict, RunVerdict::Passed);
    let among = |names: &[&str]| EQUIVALENTS.into_iter().find(|(it, _)| names.contains(it));
    let equivalent =
        among(violated.as_slice()).or_else(|| among(&outcome.judged)).or_else(|| among(properties));
    let property = equivalent.map(|(property, _)| property);

    // The default check is the strongest one, so a file only asks for another if it needs to.
    let usual = CheckRequest::about(history).map(Settings::from);
    let other = equivalent
        .and_then(|(_, name)| Some((name, Settings::named(history, name).ok()?)))
        .filter(|(_, settings)| usual.as_ref().ok() != Some(settings));
    let by_default = usual.and_then(|settings| verdict(history, settings));
    let (check, found) = match (other, by_default) {
        (_, Ok(Verdict::Holds)) if passed => (None, Verdict::Holds),
        (None, found) => (None, found?),
        (Some((name, settings)), by_default) => match (verdict(history, settings)?, by_default) {
            // A protocol's `serializable` or `snapshot_isolation` may include real-time order.
            (Verdict::Holds, Ok(found @ Verdict::Violated(_))) if violated == property => {
                (None, found)
            }
            (found, _) => (Some(name), found),
        },
    };

    let held = property.filter(|property| outcome.judged.contains(property));
    Ok(match (found, held, violated) {
        (Verdict::Violated(_), Some(held), _) => Comparison::Unusable {
            why: format!(
                "{held} held in the run, but the history would appear to violate it, because the \
                 format cannot express what each operation guarantees"
            ),
        },
        (Verdict::Violated(found), ..)
            if property.is_none() && found.anomaly == Anomaly::GarbageRead.to_string() =>
        {
            let why = "some reads return something other than a single value that was written";
            Comparison::Unusable { why: why.to_owned() }
        }
        (Verdict::Holds | Verdict::Unknown(_), _, Some(violated)) if property == Some(violated) => {
            let why = format!("the run violated {violated}, but this format cannot show the violation");
            Comparison::Unusable { why }
        }
        (Verdict::Holds | Verdict::Unknown(_), _, Some(violated)) => Comparison::Unrelated {
            why: format!("the run violated {violated}, which `sim check` does not check"),
        },
        (Verdict::Holds, ..) if passed => Comparison::Same { check },
        (Verdict::Violated(_), _, Some(_)) => Comparison::Same { check },
        (Verdict::Unknown(why), ..) => Comparison::Inconclusive { check, why },
        (Verdict::Exhausted, ..) if held.is_some() || property.is_some() && violated == property => {
            let why = "the search for a valid order of the operations takes a long time";
            Comparison::Inconclusive { check, why: why.to_owned() }
        }
        (Verdict::Violated(_), ..) if passed => Comparison::Unrelated {
            why: "the run passed, but it was not checked for the strong consistency that `sim check` \
                  expects by default"
                .to_owned(),
        },
        _ => Comparison::Unrelated {
            why: "either the run or the check of its history was inconclusive".to_owned(),
        },
    })
}

/// Checks the history with a step budget rather than a time limit, so that the export is the same on every machine.
fn verdict(history: &mut RecordedHistory, mut settings: Settings) -> Result<Verdict, HistoryError> {
    if settings.model.has_transactions() {
        settings.budget = TRANSACTION_BUDGET;
    }
    Ok(history.check(&settings, &|| true)?.verdict)
}

/// The error without its line number, which would refer to a file that may never be written.
fn reason(wrong: HistoryError) -> String {
    let what = match wrong {
        HistoryError::File(error) => error.to_string(),
        HistoryError::Text { what, .. } | HistoryError::Whole { what, .. } => what,
    };
    let rest = what.strip_prefix("line ").and_then(|rest| rest.split_once(": "));
    format!("reading it back fails with \"{}\"", rest.map_or(&*what, |(_, rest)| rest))
}
