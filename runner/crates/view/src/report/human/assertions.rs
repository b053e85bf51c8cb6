//! The section of the terminal report that shows the assertions of programs.

use std::collections::BTreeMap;

use sim_run::evidence::assertions::{AssertionStatus, AssertionTally};
use sim_search::verdict::summary::SweepSummary;
use sim_text::words::{clipped, grouped, many};

use super::layout::Layout;
use super::{labelled, paragraph};

/// The maximum number of characters of a message. `summary.json` has all of it.
const MAX_LENGTH: usize = 200;

/// Counts the assertions by their result. A verbose report also has the tally of each.
pub(super) fn assertions(summary: &SweepSummary, layout: Layout) -> Vec<String> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for (status, tally) in summary.assertions() {
        groups.entry((status, tally.is_known_failure)).or_default().push(tally);
    }
    let counts = groups
        .iter()
        .map(|(status, group)| format!("{} {}", grouped(group.len() as u64), phrase(*status)));
    let mut lines = paragraph("assertions", &counts.collect::<Vec<_>>());
    if layout.is_verbose {
        for (status, group) in groups {
            lines.extend(group.into_iter().flat_map(|tally| labelled("", &row(status, tally))));
        }
    }
    lines
}

const fn phrase((status, is_known_failure): (AssertionStatus, bool)) -> &'static str {
    match status {
        AssertionStatus::Violated if is_known_failure => "failed as known",
        AssertionStatus::Violated => "violated",
        AssertionStatus::Unreached => "unreached",
        AssertionStatus::HeldWithoutFaults => "held only without faults",
        AssertionStatus::HeldInInstallation => "held in the installation",
        AssertionStatus::Held => "held",
    }
}

fn row(status: (AssertionStatus, bool), tally: &AssertionTally) -> String {
    let runs = match (tally.violated, tally.held) {
        (0, 0) => String::new(),
        (0, runs) | (runs, 0) => format!(" in {}", many(runs, "run")),
        (violated, held) => format!(" in {}, held in {}", many(violated, "run"), grouped(held)),
    };
    format!("{}{runs}: {:?}", phrase(status), clipped(&tally.message, MAX_LENGTH))
}
