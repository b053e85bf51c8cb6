//! Decides how much the terminal report shows, so that a failure fits on one screen.
//!
//! No layout omits an override, the facts, the remarks, a pinned key, a measurement, or the name of a property that was not checked.
//! A report with many of those is longer than a screen.

use anstream::adapter::strip_str;

use sim_text::words::WIDTH;

/// The number of rows for a report with one violated property.
const SCREEN: usize = 30;
/// The additional rows for each further violated property.
const ROWS_PER_VIOLATION: usize = 10;

/// The optional parts of a report.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    /// Whether to show the totals, a row for each property, and each follow-up command in full.
    pub(super) is_verbose: bool,
    /// Whether to show how the failures were classified: by their anomaly, and by the steps before the violation.
    pub(super) explains_groups: bool,
    /// The number of failure groups to describe for each property. `summary.json` lists them all.
    pub(super) groups: usize,
    /// Whether to name what no run exercised, instead of counting it.
    pub(super) names_unseen: bool,
    /// Whether to show the initial roles, and the settings that the failing seed drew.
    pub(super) has_context: bool,
    /// Whether to name the properties that held, instead of counting them.
    pub(super) names_results: bool,
    /// The number of lines of a violation's message. `sim replay` prints all of them.
    pub(super) message_lines: usize,
    /// The number of scripted requests.
    pub(super) requests: usize,
    /// Whether empty lines separate the sections.
    pub(super) is_spaced: bool,
    /// Whether to list the result files, which the suggested command does not need.
    pub(super) has_files: bool,
}

/// The ways to shorten a report, starting with the one that loses the least.
const REDUCTIONS: [fn(&mut Layout); 10] = [
    |layout| layout.names_unseen = false,
    |layout| layout.groups = 1,
    |layout| layout.has_context = false,
    |layout| layout.names_results = false,
    |layout| layout.message_lines = 8,
    |layout| layout.requests = 6,
    |layout| layout.is_spaced = false,
    |layout| layout.has_files = false,
    |layout| layout.requests = 3,
    |layout| layout.message_lines = 4,
];

impl Layout {
    pub(super) const VERBOSE: Self = Self {
        is_verbose: true,
        explains_groups: true,
        groups: 5,
        names_unseen: true,
        has_context: true,
        names_results: true,
        message_lines: 12,
        requests: 14,
        is_spaced: true,
        has_files: true,
    };

    /// Returns the most detailed layout in which `render` fits on a screen, or else the shortest one. A report without
    /// violations is not shortened, because its gaps are its main result.
    pub(super) fn fitting(violations: usize, render: impl Fn(Self) -> Vec<String>) -> Self {
        let mut layout = Self { is_verbose: false, explains_groups: false, ..Self::VERBOSE };
        let Some(further) = violations.checked_sub(1) else { return layout };
        for reduce in REDUCTIONS {
            if rows(&render(layout)) <= SCREEN + further * ROWS_PER_VIOLATION {
                break;
            }
            reduce(&mut layout);
        }
        layout
    }
}

/// The width of a line, without its colour codes.
pub(super) fn columns(line: &str) -> usize {
    strip_str(line).map(sim_text::words::columns).sum()
}

/// Counts the rows that the lines fill. Commands and paths are left for the terminal to wrap, so that they can be copied.
fn rows(lines: &[String]) -> usize {
    lines.iter().map(|line| columns(line).div_ceil(WIDTH).max(1)).sum()
}
