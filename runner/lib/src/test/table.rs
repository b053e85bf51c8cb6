//! Expands a test's `faults: each` into the scenarios of its rows.

use std::ops::ControlFlow;

use sim_run::catalogue::Catalogue;
use sim_scenario::ScenarioSource;
use sim_scenario::each::FaultTable;
use sim_search::fault_table::TablePlan;
use sim_text::words::{WIDTH, wrapped};

use super::{TestError, TestErrorKind, notes};

/// Returns the rows, or `None` if the scenario is not a table that a test can run.
pub(super) fn rows(
    catalogue: &Catalogue,
    source: &ScenarioSource,
) -> Result<Option<Vec<ScenarioSource>>, TestError> {
    // A test weighs each row by itself, but the assertions of programs must be reached by the table as a whole.
    let plan =
        TablePlan::of(catalogue, source)?.filter(|plan| !plan.sample().metadata.runs_programs);
    let Some(plan) = plan else { return Ok(None) };
    // The rows must not depend on `SIM_SEED`, or that would not repeat a failure.
    let table = plan.expand(catalogue, source, None, || ControlFlow::Continue(()))?;
    notes::print(&remarks(&table));
    if let Some(reason) = table.lack_of_faults() {
        return Err(TestError::new(TestErrorKind::Inconclusive, format!("INCONCLUSIVE: {reason}")));
    }
    let rows = table.matrix.cells.iter().zip(&table.scenarios).map(|(cell, text)| {
        // Reports name a scenario by its path. The folder stays the same, for the files to which the scenario refers.
        let mut path = source.path.clone().into_os_string();
        path.push(format!(" ({})", cell.labels.join(", ")));
        ScenarioSource::new(path, text)
    });
    Ok(Some(rows.collect()))
}

fn remarks(table: &FaultTable) -> Vec<String> {
    let skipped =
        (!table.skipped.is_empty()).then(|| format!("not tried: {}", table.skipped.join("; ")));
    let facts = [format!("setup: {}", table.setup)].into_iter().chain(skipped);
    let disabled = table.disabled_checks.iter().map(|setting| format!("disabled: {setting}"));
    let warnings = table.remarks.iter().map(|remark| format!("warning: {remark}"));
    facts.chain(disabled).chain(warnings).flat_map(|it| wrapped(&it, WIDTH)).collect()
}
