//! Reads the lists of mutants that are expected to go undetected ("survivors"), and formats the mutation score report.

use std::collections::{BTreeMap, BTreeSet};

use crate::rewrite::Mutant;
use crate::trials::MutantVerdict;

/// The index of the report column for unexplained mutants. A mutant is unexplained if it went undetected and is not
/// listed as equivalent or harmless.
const UNEXPLAINED: usize = 3;

/// Parses a list of mutants that are expected to go undetected. It has one name per line, and each group of names is
/// followed by an indented reason.
pub fn parse_survivors(list: &str, mutants: &[Mutant]) -> Result<BTreeSet<String>, String> {
    let known: BTreeSet<String> = mutants.iter().map(Mutant::name).collect();
    let (mut names, mut without_reason) = (BTreeSet::new(), None);
    for (line, number) in
        list.lines().chain([""]).zip(1..).filter(|(line, _)| !line.starts_with('#'))
    {
        if line.starts_with(' ') {
            without_reason = None;
        } else if line.is_empty() {
            if let Some(number) = without_reason {
                return Err(format!("line {number} has no reason: write it below, indented"));
            }
        } else if known.contains(line) {
            names.insert(line.to_owned());
            without_reason = Some(number);
        } else {
            return Err(format!(
                "line {number} names no mutant of today's code: correct or remove it"
            ));
        }
    }
    Ok(names)
}

impl MutantVerdict {
    pub const fn is_detected(&self) -> bool {
        matches!(self, Self::Violation(_) | Self::Expectation(_) | Self::Bound(_))
    }

    /// Returns the kind and details of the verdict, as written to `verdicts.tsv`.
    pub fn kind_and_details(&self) -> (&'static str, &str) {
        match self {
            Self::Violation(by) => ("violation", by),
            Self::Expectation(by) => ("expectation", by),
            Self::Bound(by) => ("bound", by),
            Self::Unreached => ("survived", "not reached"),
            Self::SameRuns => ("survived", "the same runs"),
            Self::OtherRuns => ("survived", "other runs"),
        }
    }
}

/// Formats the Markdown report. It lists the undetected mutants that are in neither `equivalent` nor `harmless`, and
/// has a table of each protocol's score.
pub fn report(
    verdicts: &[(Mutant, MutantVerdict)],
    equivalent: &BTreeSet<String>,
    harmless: &BTreeSet<String>,
) -> String {
    let mut text = String::new();
    let mut rows: BTreeMap<&str, [usize; 4]> = BTreeMap::new();
    let mut kinds: BTreeMap<&str, usize> = BTreeMap::new();
    let mut all = [0; 4];
    for (mutant, verdict) in verdicts {
        let Mutant { protocol, file, line, change, .. } = mutant;
        let (kind, how) = verdict.kind_and_details();
        *kinds.entry(kind).or_default() += 1;
        let name = mutant.name();
        let classes = [verdict.is_detected(), equivalent.contains(&name), harmless.contains(&name)];
        let class = classes.iter().position(|is_of_it| *is_of_it).unwrap_or(UNEXPLAINED);
        rows.entry(protocol).or_default()[class] += 1;
        all[class] += 1;
        if class == UNEXPLAINED {
            text += &format!("- protocols/crates/{protocol}/src/{file}:{line} {change}: {how}\n");
        }
    }
    text += "\n| protocol | found | equivalent | harmless | open | raw | without equivalent | and without harmless |\n";
    text += "|---|--:|--:|--:|--:|--:|--:|--:|\n";
    for (protocol, [found, equivalent, harmless, open]) in rows.into_iter().chain([("all", all)]) {
        let missed = [equivalent + harmless + open, harmless + open, open];
        let scores = missed.map(|missed| percentage(found, found + missed)).join(" | ");
        text +=
            &format!("| {protocol} | {found} | {equivalent} | {harmless} | {open} | {scores} |\n");
    }
    let kinds: Vec<String> = kinds.iter().map(|(kind, count)| format!("{kind} {count}")).collect();
    text + "\n" + &kinds.join(", ") + "\n"
}

/// Formats a percentage. It is rounded down, so that a score just below the target does not appear to meet it.
fn percentage(part: usize, whole: usize) -> String {
    (100 * part)
        .checked_div(whole)
        .map_or_else(|| "none".to_owned(), |percentage| format!("{percentage} %"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mutant(change: &str) -> Mutant {
        let [protocol, file, change] = ["toy", "lib.rs", change].map(str::to_owned);
        Mutant { protocol, number: 0, file, line: 7, change }
    }

    #[test]
    fn an_entry_needs_a_reason_and_a_mutant() {
        let read =
            |list| parse_survivors(list, &[mutant("a"), mutant("b")]).map(|names| names.len());
        assert_eq!(read("# A list.\n\ntoy/lib.rs a\ntoy/lib.rs b\n    Both are idle.\n"), Ok(2));
        assert!(read("toy/lib.rs a\n").unwrap_err().starts_with("line 1 has no reason"));
        assert!(
            read("\ntoy/lib.rs c\n    Idle.\n").unwrap_err().starts_with("line 2 names no mutant")
        );
    }

    #[test]
    fn each_list_has_a_score_without_it() {
        let verdicts = [
            (mutant("a"), MutantVerdict::Violation(String::new())),
            (mutant("b"), MutantVerdict::SameRuns),
            (mutant("c"), MutantVerdict::OtherRuns),
            (mutant("d"), MutantVerdict::OtherRuns),
        ];
        let list = |change| BTreeSet::from([mutant(change).name()]);
        let report = report(&verdicts, &list("b"), &list("d"));
        assert!(
            report.starts_with("- protocols/crates/toy/src/lib.rs:7 c: other runs\n\n"),
            "{report}"
        );
        assert!(report.contains("| toy | 1 | 1 | 1 | 1 | 25 % | 33 % | 50 % |"), "{report}");
    }
}
