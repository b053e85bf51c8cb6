//! The wording of verdicts, shared by the terminal and HTML reports.

use sim_histories::ConsistencyGuarantee;

use super::CheckedHistory;

impl CheckedHistory {
    /// Returns the text to print after `HOLDS:` when the history passes the check.
    pub(super) fn satisfied(&self) -> String {
        match self.model.promise() {
            Some(requirement) => requirement.to_owned(),
            None if is_adjective(self.consistency) => self.consistency.name(),
            None => self.claim(true),
        }
    }

    /// Returns the text to print after `VIOLATED:` when the history fails the check.
    pub(super) fn violated(&self) -> String {
        match self.model.promise() {
            None if is_adjective(self.consistency) => format!("not {}", self.consistency.name()),
            _ => self.claim(false),
        }
    }

    /// Returns the text to print after `UNKNOWN:` when the check is inconclusive.
    pub(super) fn undecided(&self) -> String {
        format!("cannot tell whether {}", self.claim(true))
    }

    /// Returns a phrase such as "the history is linearizable", or its negation if `passes` is false.
    pub(super) fn claim(&self, passes: bool) -> String {
        let (is, satisfies) =
            if passes { ("is", "satisfies") } else { ("is not", "does not satisfy") };
        let name = in_prose(self.consistency);
        match self.model.promise() {
            Some(_) => format!("the history {is} valid for the {} workload", self.model.name()),
            None if is_adjective(self.consistency) => format!("the history {is} {name}"),
            None => format!("the history {satisfies} {name}"),
        }
    }

    /// If the history was checked against a workload's model, returns a line stating what that workload requires.
    pub(super) fn requirement(&self) -> Option<String> {
        self.model.promise().map(|requirement| format!("Requirement: {requirement}"))
    }
}

/// Returns whether the guarantee's name is an adjective, such as `linearizable`, and so can follow "the history is".
fn is_adjective(guarantee: ConsistencyGuarantee) -> bool {
    guarantee.name().ends_with("izable")
}

/// Returns the name of a consistency model as it should appear in a sentence, such as "causal consistency".
fn in_prose(guarantee: ConsistencyGuarantee) -> String {
    match guarantee.name() {
        name if name == "sequential" || name == "causal" => format!("{name} consistency"),
        name => name,
    }
}

/// Returns sentences that name the strongest model that the history does satisfy, and the models left undecided.
pub(super) fn weaker(checked: &CheckedHistory) -> impl Iterator<Item = String> {
    let holds = (checked.keeps)
        .map(|it| format!("The history does satisfy a weaker consistency model: {}.", it.name()));
    let names: Vec<String> = checked.weaker_undecided.iter().map(|it| it.name()).collect();
    let undecided = names.first().map(|first| {
        let names = names.join(", ");
        format!(
            "Undecided weaker models: {names}. To check one in full, pass --consistency {first}."
        )
    });
    holds.into_iter().chain(undecided)
}

/// Returns the heading for the explanation of a violation. `place` is either `line` or `index`, depending on how the
/// explanation refers to operations.
pub(super) fn explanation_heading(place: &str) -> String {
    format!("Explanation (each operation is identified by its {place} in the file):")
}

/// Converts an anomaly's internal name into the title shown to users. JSON output and saved failures use the internal
/// name.
pub(super) fn title(anomaly: &str) -> &str {
    match anomaly {
        "these operations fit in no order" | "no possible order" => {
            "no valid order of these operations exists"
        }
        "garbage read" => "garbage read (a value that was never written)",
        "own write missed" => "a transaction missed its own write",
        "write seen without an earlier one" => "a write was visible before an earlier one",
        "element missing at the end" => "element missing from a final read",
        "counter out of bounds" => "impossible counter value",
        "poll skip" => "a poll skipped messages",
        "precommitted read" => "read of an uncommitted message",
        "unseen message" => "a message was never polled",
        name => name,
    }
}

/// Turns a clause into a sentence, with a capital letter and a full stop.
pub(super) fn capitalised(clause: &str) -> String {
    let mut letters = clause.chars();
    letters
        .next()
        .map_or_else(String::new, |first| format!("{}{}.", first.to_uppercase(), letters.as_str()))
}
