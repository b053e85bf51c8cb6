//! The reports of the single cells of a grid, or rows of a table.

mod program_failure;

use sim_core::Duration;
use sim_search::verdict::Verdict;

pub use self::program_failure::program_failure;
use super::html::Violations;
use super::no_effect::NoEffect;

/// The report of one cell.
#[derive(Clone)]
pub struct CellReport {
    /// The cell's value on each axis.
    pub label: String,
    /// Its verdict.
    pub verdict: Verdict,
    /// The elapsed wall-clock time.
    pub elapsed: Duration,
    /// Its [brief report](super::human::brief) or its [`program_failure`], unless it passed.
    pub text: Option<String>,
    /// The [causes](super::human::causes) of its violations. This is empty if it has none, or if `text` is never to be
    /// replaced by them.
    pub causes: String,
    /// What the HTML report shows of the violations in a row of a table.
    pub violations: Option<Violations>,
    /// For a row of a table, why its fault had no effect.
    pub no_effect: Option<NoEffect>,
}

/// Joins the reports of the cells that did not pass. After the first cell with a violation, the others only get their
/// causes, unless `is_verbose`.
pub fn joined(reports: &[CellReport], is_verbose: bool) -> String {
    let (mut joined, mut has_example) = (String::new(), false);
    for CellReport { label, text, causes, .. } in reports {
        let Some(text) = text else { continue };
        joined += &match has_example && !is_verbose && !causes.is_empty() {
            true => format!("{causes}\n"),
            false => format!("{label}:\n{text}\n"),
        };
        has_example |= !causes.is_empty();
    }
    joined
}
