//! Expands a scenario that has `faults: each` into a grid, and saves the scenario of each row.

use std::cell::RefCell;
use std::ops::{ControlFlow, Range};
use std::rc::Rc;
use std::sync::atomic::{AtomicBool, Ordering};

use sim_run::catalogue::Catalogue;
use sim_scenario::ScenarioSource;
use sim_scenario::each::FaultTable;
use sim_search::fault_table::TablePlan;
use sim_search::progress::StatusLine;
use sim_view::report::grid;

use super::matrix::{Cell, Grid};
use crate::args::RunArgs;
use crate::results::{self, ResultsFolder};

/// A table whose rows are ready to run.
pub(super) struct SavedTable {
    table: FaultTable,
    rows: Vec<Cell>,
    folder: ResultsFolder,
}

impl SavedTable {
    /// Runs the rehearsals, and saves the rows under `out`. They have these `seeds`, or else their own.
    pub(super) fn new(
        catalogue: &Catalogue,
        (source, plan): (&ScenarioSource, &TablePlan),
        (seeds, out): (Option<Range<u64>>, &ResultsFolder),
        (is_quiet, stop): (bool, &'static AtomicBool),
    ) -> anyhow::Result<Self> {
        let status = Rc::new(RefCell::new(StatusLine::new(is_quiet)));
        let line = Rc::clone(&status);
        let on_progress = move || {
            line.borrow_mut().update(|_| "running without faults, to choose their moments".into());
            match stop.load(Ordering::Relaxed) {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        };
        let table = plan.expand(catalogue, source, seeds, on_progress);
        status.borrow().over();
        let save = |table: FaultTable| {
            let (out, mut rows) = (out.clone().hold_for_rows(&table.scenarios)?, Vec::new());
            for (place, (cell, text)) in table.matrix.cells.iter().zip(&table.scenarios).enumerate()
            {
                let folder = out.cell(&grid::folder(&source.name, place, &cell.labels));
                let row = ScenarioSource::new(results::write_row_scenario(&folder, text)?, text);
                let scenario = catalogue.prepare(&row)?;
                rows.push((row, scenario));
            }
            anyhow::Ok(Self { table, rows, folder: out })
        };
        table.map_err(Into::into).and_then(save).inspect_err(|_| results::withdraw_pass(out))
    }

    /// The folder that has the rows. They stay there for as long as this value or a clone of it exists.
    pub(super) const fn folder(&self) -> &ResultsFolder {
        &self.folder
    }

    pub(super) fn grid(&self) -> Grid<'_> {
        Grid { matrix: &self.table.matrix, cells: &self.rows, faults: Some(&self.table) }
    }
}

/// Returns the seeds that the command line gives every row, or `None` if each row keeps its own.
pub(super) fn seeds(args: &RunArgs, plan: &TablePlan) -> Option<Range<u64>> {
    let seeds = super::run::seeds(args, plan.sample());
    (args.seeds().is_some() || seeds != plan.sample().seeds()).then_some(seeds)
}
