//! The text with which every command ends: a list of remarks, and a short verdict line below it.

use std::collections::BTreeMap;

use sim_text::words::{WIDTH, clipped, many, wrapped};

use super::{Verdict, VerdictKind, VerdictReason, VerdictReasonKind};

/// The maximum number of remarks, and of reasons, in a bounded list.
const MAX_ENTRIES: usize = 5;
/// The maximum number of characters of a remark in a bounded list.
const MAX_REMARK_LENGTH: usize = 6 * WIDTH;
/// The maximum number of characters of the reasons in a verdict line.
const MAX_HEADLINE_LENGTH: usize = 120;

/// How much of the list above a verdict line to show.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ListLength {
    /// A few entries, and the number of the others.
    Bounded,
    /// Every entry in full.
    Complete,
}

impl Verdict {
    /// The text of the verdict line, without a label such as `PASSED`. It contains no remark.
    #[must_use]
    pub fn headline(&self) -> String {
        let Some((first, others)) = self.listed_reasons().split_first() else {
            return self.why().join("; ");
        };
        // A reason starts with what happened, and continues with details and advice.
        let ends = ["\n", "; ", ": ", ", because ", ", so "].map(|end| first.text.find(end));
        let end = ends.into_iter().flatten().min().unwrap_or(first.text.len());
        let start = clipped(&first.text[..end], MAX_HEADLINE_LENGTH);
        match others.len() as u64 {
            0 => start,
            more => format!("{start} (and {})", many(more, "more reason")),
        }
    }

    /// The entries above the verdict line: the remarks, any reasons that are too long for that line, and a suggested fix.
    #[must_use]
    pub fn list(&self, length: ListLength) -> Vec<String> {
        let reason = |reason: &VerdictReason| format!("reason: {}", reason.text);
        let mut list = remark_entries(&self.remarks, length);
        list.extend(entries(self.listed_reasons(), length, "more reason", reason));
        // The later reasons often follow from the first.
        let first = self.reasons.first().filter(|_| self.kind == VerdictKind::Inconclusive);
        list.extend(first.and_then(|it| it.kind.suggested_fix()).map(|fix| format!("help: {fix}")));
        list
    }

    /// The wrapped list and verdict line. `style` decorates the `label`, for example with colour codes.
    pub fn lines(
        &self,
        label: &str,
        length: ListLength,
        style: impl Fn(&str) -> String,
    ) -> Vec<String> {
        let mut last = wrapped(&format!("{label}: {}", self.headline()), WIDTH);
        last[0] = last[0].replacen(label, &style(label), 1);
        self.list(length).iter().flat_map(|entry| wrapped_entry(entry, WIDTH)).chain(last).collect()
    }

    /// The reasons, unless they fit into the verdict line. Only missing results can be numerous or long.
    fn listed_reasons(&self) -> &[VerdictReason] {
        let text = self.why().join("; ");
        let fits = text.chars().count() <= MAX_HEADLINE_LENGTH && !text.contains('\n');
        let may_move = matches!(self.kind, VerdictKind::Unmet | VerdictKind::Inconclusive);
        if may_move && !fits { &self.reasons } else { &[] }
    }
}

/// Formats each remark as a `warning` or a `note`.
#[must_use]
pub fn remark_entries(remarks: &[VerdictReason], length: ListLength) -> Vec<String> {
    entries(remarks, length, "more remark", |VerdictReason { kind, text }| {
        let label = if *kind == VerdictReasonKind::Warning { "warning" } else { "note" };
        match length {
            ListLength::Bounded => {
                format!("{label}: {}", clipped(text, MAX_REMARK_LENGTH).replace('\n', " "))
            }
            ListLength::Complete => format!("{label}: {text}"),
        }
    })
}

/// Wraps an entry of the list, and indents every line but the first.
#[must_use]
pub fn wrapped_entry(entry: &str, width: usize) -> Vec<String> {
    let mut lines = wrapped(entry, width - 2);
    lines
        .iter_mut()
        .skip(1)
        .filter(|line| !line.is_empty())
        .for_each(|line| line.insert_str(0, "  "));
    lines
}

fn entries(
    all: &[VerdictReason],
    length: ListLength,
    noun: &str,
    describe: impl Fn(&VerdictReason) -> String,
) -> Vec<String> {
    if length == ListLength::Complete || all.len() <= MAX_ENTRIES {
        return all.iter().map(describe).collect();
    }
    // The kinds take turns, so that many entries of one kind cannot hide the only one of another.
    let (mut counts, mut turns) = (BTreeMap::new(), Vec::new());
    for (index, entry) in all.iter().enumerate() {
        let count = counts.entry(entry.kind).or_insert(0_usize);
        *count += 1;
        turns.push((*count, index));
    }
    turns.sort_unstable();
    turns.truncate(MAX_ENTRIES);
    turns.sort_unstable_by_key(|(_, index)| *index);
    let more = many((all.len() - MAX_ENTRIES) as u64, noun);
    let rest = format!("({more}: see `run --verbose` or the JSON report)");
    turns.iter().map(|(_, index)| describe(&all[*index])).chain([rest]).collect()
}

#[cfg(test)]
mod tests {
    use super::VerdictReasonKind::{Limit, NoProgress, NoViolation, Overloaded, Stuck};
    use super::*;

    #[test]
    fn remarks_are_a_bounded_list_in_which_each_kind_gets_a_turn() {
        let warnings: Vec<_> = (0..20).map(|number| format!("{number}\n").repeat(999)).collect();
        let pass = Verdict::new(VerdictKind::Passed, vec![NoViolation.with_text("fine")]);
        let mut verdict = pass.with_warnings(&warnings);
        verdict.add_remarks([Overloaded.with_text("busy")]);
        let lines = verdict.lines("PASSED", ListLength::Bounded, str::to_owned);
        assert!(lines.len() < 35, "{lines:#?}");
        let rest = "(16 more remarks: see `run --verbose` or the JSON report)";
        assert_eq!(lines[lines.len() - 3..], ["note: busy", rest, "PASSED: fine"]);
        assert_eq!(verdict.list(ListLength::Complete).len(), 21);
    }

    #[test]
    fn the_first_reason_decides_the_suggested_fix() {
        let (idle, stuck) = (NoProgress.with_text("idle"), Stuck.with_text("stuck"));
        let list = |reasons| Verdict::inconclusive(reasons).list(ListLength::Bounded);
        assert!(list(vec![idle.clone(), stuck.clone()])[0].starts_with("help: replay a seed"));
        assert!(list(vec![stuck, idle]).is_empty());
    }

    #[test]
    fn only_long_reasons_move_into_the_list() {
        let mut verdict = Verdict::inconclusive(vec![Stuck.with_text("stuck: A is silent")]);
        assert_eq!(
            verdict.lines("X", ListLength::Bounded, str::to_owned),
            ["X: stuck: A is silent"]
        );
        verdict.add_reasons([Limit.with_text("full\nlog")]);
        assert_eq!(
            verdict.lines("X", ListLength::Bounded, str::to_owned),
            ["reason: stuck: A is silent", "reason: full", "  log", "X: stuck (and 1 more reason)"]
        );
    }
}
