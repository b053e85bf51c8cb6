//! The tables and plots of a scenario matrix, as embedded in the HTML report.

use anstream::adapter::strip_str;
use serde::Serialize;

use super::Violations;
use crate::report::cell_report::CellReport;
use crate::report::fault_table::FaultTableView;
use crate::report::grid::{MatrixRow, Table, rounding_note, tables};
use crate::report::plot::Plot;
use sim_scenario::Matrix;

/// What the HTML report shows of a scenario matrix. Keep this in sync with `report.d.ts`.
#[derive(Serialize)]
pub struct GridDetails {
    about: String,
    failures: String,
    sections: Vec<Section>,
    note: Option<&'static str>,
    /// The table of `faults: each`, which replaces the sections.
    faults: Option<FaultTableView>,
    /// For each of its rows, the violations.
    violations: Vec<Option<Violations>>,
}

/// A table, and the plots of the same quantity.
#[derive(Serialize)]
struct Section {
    table: Table,
    plots: Vec<Plot>,
}

impl GridDetails {
    /// Collects the results of a matrix. `failures` is the terminal report of the cells that did not pass.
    pub fn new(
        about: &str,
        matrix: &Matrix,
        rows: &[MatrixRow<'_>],
        mut plots: Vec<Plot>,
        failures: &str,
    ) -> Self {
        let tables = tables(matrix, rows);
        let note = rounding_note(&tables);
        let sections = tables.into_iter().map(|table| Section {
            plots: plots.extract_if(.., |plot| Some(plot.measure) == table.measure).collect(),
            table,
        });
        let failures = plain(failures);
        Self {
            about: about.into(),
            failures,
            sections: sections.collect(),
            note,
            faults: None,
            violations: Vec::new(),
        }
    }

    /// Like [`new`](Self::new), for the table of `faults: each`.
    pub fn of_faults(table: FaultTableView, failures: &str, rows: &[CellReport]) -> Self {
        let (failures, faults) = (plain(failures), Some(table));
        let violations = rows.iter().map(|row| row.violations.clone()).collect();
        Self {
            about: String::new(),
            failures,
            sections: Vec::new(),
            note: None,
            faults,
            violations,
        }
    }
}

fn plain(report: &str) -> String {
    strip_str(report.trim_end()).to_string()
}
