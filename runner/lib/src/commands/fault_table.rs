//! Implements `sim run` for a scenario that has `faults: each`. It saves the scenario of each row, and runs them as a grid.

use std::cell::RefCell;
use std::ops::ControlFlow;
use std::rc::Rc;
use std::sync::atomic::Ordering;

use sim_record::run::process::stopwatch::Stopwatch;
use sim_record::run::scenario::prepared::PreparedScenario;
use sim_scenario::ScenarioSource;
use sim_scenario::each::FaultTable;
use sim_search::fault_table::TablePlan;
use sim_search::progress::StatusLine;
use sim_view::report::grid;

use super::matrix;
use super::results::{self, ResultsFolder};
use super::run::{ScenarioJob, seeds};

pub(super) fn run(task: &ScenarioJob<'_>, plan: &TablePlan) -> anyhow::Result<()> {
    let clock = Stopwatch::start();
    let out = ResultsFolder::new(&task.args.out, &task.planned.source);
    let prepared = expand(task, plan).and_then(|table| Ok((save_rows(task, &out, &table)?, table)));
    let (rows, table) = prepared.inspect_err(|_| results::withdraw_pass(&out))?;
    matrix::run(task, &table.matrix, &rows, Some(&table), clock)
}

fn expand(task: &ScenarioJob<'_>, plan: &TablePlan) -> anyhow::Result<FaultTable> {
    let ScenarioJob { catalogue, args, planned, stop, .. } = *task;
    let status = Rc::new(RefCell::new(StatusLine::new(args.quiet)));
    let line = Rc::clone(&status);
    let on_progress = move || {
        line.borrow_mut().update(|_| "running without faults, to choose their times".into());
        match stop.load(Ordering::Relaxed) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    };
    let table = plan.expand(catalogue, &planned.source, seeds(args, plan.sample()), on_progress);
    status.borrow().over();
    Ok(table?)
}

/// Writes the scenario of each row, and prepares it to run.
fn save_rows(
    task: &ScenarioJob<'_>,
    out: &ResultsFolder,
    table: &FaultTable,
) -> anyhow::Result<Vec<(ScenarioSource, Box<dyn PreparedScenario>)>> {
    let mut rows = Vec::new();
    for (place, (cell, text)) in table.matrix.cells.iter().zip(&table.scenarios).enumerate() {
        let folder = out.cell(&grid::folder(&task.planned.source.name, place, &cell.labels));
        let row = ScenarioSource::new(results::write_row_scenario(&folder, text)?, text);
        let scenario = task.catalogue.prepare(&row)?;
        rows.push((row, scenario));
    }
    Ok(rows)
}
