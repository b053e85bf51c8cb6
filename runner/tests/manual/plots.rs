//! Tests that each plot in `results/reference` is drawn from the table beside it, which needs no sweep.
//!
//! After a change to a table or to the drawing code, `BLESS=1 cargo test --workspace --test manual plots` redraws them.

use std::fs;
use std::path::{Path, PathBuf};

use sim_runner::Catalogue;
use sim_scenario::{BuiltInScenarios, Matrix, ScenarioSource};
use sim_search::verdict::summary::SweepSummary;
use sim_view::report::figures::EstimateReport;
use sim_view::report::grid::MatrixRow;
use sim_view::report::plot::{Plot, plots};
use sim_view::report::service::ServiceMetrics;

use crate::{files, pages, root};

#[test]
fn the_stored_plots_are_drawn_from_the_stored_tables() {
    let (catalogue, reference) = (Catalogue::standard(), root().join("results/reference"));
    let mut expected: Vec<PathBuf> = Vec::new();
    for source in stored_grids() {
        let table = reference.join(&source.name).join("matrix.csv");
        for (name, svg) in draw(&catalogue, &source, &table).iter().map(Plot::file) {
            let plot = table.with_file_name(name);
            if std::env::var_os("BLESS").is_some() {
                fs::write(&plot, &svg).expect("the plot can be written");
            }
            let is_current = fs::read_to_string(&plot).is_ok_and(|stored| stored == svg);
            assert!(
                is_current,
                "{} does not show its table: redraw it with BLESS=1",
                plot.display()
            );
            expected.push(plot);
        }
        expected.push(table);
    }
    expected.sort();
    // `sim run` also draws distributions, which the tables do not have and Git ignores.
    let mut stored = files(&reference, &["csv", "svg"]);
    stored.retain(|path| !path.to_string_lossy().ends_with("_within.svg"));
    assert_eq!(stored, expected, "each stored file comes from a command in the manual");
}

/// Returns the scenario of each command in the manual that writes to `results/reference`, with its overrides.
fn stored_grids() -> Vec<ScenarioSource> {
    let built_in = BuiltInScenarios::new(sim_scenarios::FILES);
    let pages = pages();
    let commands = pages
        .iter()
        .flat_map(|(_, text)| text.lines())
        .filter_map(|line| line.strip_prefix("sim run ")?.strip_suffix(" --out results/reference"));
    let scenario = |command: &str| {
        let words: Vec<&str> = command.split(' ').collect();
        let settings = words.windows(2).filter(|pair| pair[0] == "--set");
        let overrides: Vec<String> = settings.map(|pair| pair[1].into()).collect();
        // The test runs in another folder than the command, and every shipped scenario is also built in.
        let name = words[0].trim_start_matches("scenarios/").trim_end_matches(".yaml");
        let source = ScenarioSource::find(name, built_in);
        source.and_then(|source| source.with_overrides(&overrides)).expect(command)
    };
    commands.map(scenario).collect()
}

/// Draws the plots of a grid from its table. Only the kinds of the quantities and the sources of their predictions come
/// from the scenario.
fn draw(catalogue: &Catalogue, source: &ScenarioSource, table: &Path) -> Vec<Plot> {
    let matrix = Matrix::of(source).expect("the grid is valid").expect("the scenario is a grid");
    let scenarios = matrix.scenarios(source).expect("the cells are valid");
    let mut reader = csv::Reader::from_path(table).expect("the table is stored");
    let columns = reader.headers().expect("the table has a header").clone();
    let records: Vec<_> = reader.records().map(|record| record.expect("a row")).collect();
    let labels = records.iter().map(|record| Vec::from_iter(record.iter().take(matrix.axes.len())));
    let cells = Vec::from_iter(matrix.cells.iter().map(|cell| cell.labels.clone()));
    assert_eq!(cells, Vec::from_iter(labels), "{} has the cells of its grid", table.display());

    let mut rows = Vec::new();
    for ((cell, scenario), record) in matrix.cells.iter().zip(&scenarios).zip(&records) {
        let scenario = catalogue.prepare(scenario).expect("the cell is valid");
        let field = |name: &str| record[columns.iter().position(|it| it == name)?].parse().ok();
        let quantities = scenario.expectations().measures;
        let no_runs = SweepSummary::of(&scenario, 0..1, 0);
        rows.push(MatrixRow {
            assertions: Vec::new(),
            file: None,
            no_effect: None,
            cell,
            verdict: no_runs.verdict(),
            seeds: 0,
            service: ServiceMetrics::of(&no_runs),
            successes: ServiceMetrics::of_successes(&no_runs),
            facts: None,
            disabled_checks: Vec::new(),
            figures: quantities.iter().map(|it| EstimateReport::from_table(it, field)).collect(),
            reached: [].into(),
            expected_violations: Vec::new(),
        });
    }
    plots(&matrix, &rows).expect("the plots can be drawn")
}
