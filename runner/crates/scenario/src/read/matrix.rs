//! Expands the `matrix` section into one scenario per combination of values.
//!
//! Each combination is called a cell. A cell's values are applied to the scenario just like `--set` overrides. The cell
//! can therefore be run and replayed on its own, and its errors are reported in the same way as for any other scenario.

use std::ops::Range;

use sim_yaml::{Node, Value, in_brackets};

use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::overrides;
use crate::read::source::ScenarioSource;
use crate::read::splice::{self, TextReplacement};
use crate::read::yaml;

/// One combination of values in a matrix.
#[derive(Clone, Debug)]
pub struct MatrixCell {
    /// For each axis of the matrix, the label of the value that this cell uses.
    pub labels: Vec<String>,
    /// The cell's overrides, as `key=value`.
    pub overrides: Vec<String>,
    /// The source position of each override.
    places: Vec<Range<usize>>,
}

/// A scenario's parameter matrix.
#[derive(Clone, Debug)]
pub struct Matrix {
    /// The names of the axes.
    pub axes: Vec<String>,
    /// All cells, with the last axis varying fastest.
    pub cells: Vec<MatrixCell>,
}

impl Matrix {
    /// Reads a scenario's matrix, if it has one.
    ///
    /// # Errors
    ///
    /// If the `matrix` section is malformed, returns all of its errors. The values in the cells are not validated until
    /// later.
    pub fn of(source: &ScenarioSource) -> Result<Option<Self>, ScenarioErrors> {
        // Leave syntax errors to the scenario parser, which reports them in more detail.
        let Ok(tree) = yaml::parse(&source.text) else { return Ok(None) };
        let Some(grid) = tree.get("matrix").filter(|grid| grid.value != Value::Null) else {
            return Ok(None);
        };
        let mut problems = Vec::new();
        let matrix = matrix(grid, &mut problems);
        if problems.is_empty() { Ok(Some(matrix)) } else { Err(source.errors(problems)) }
    }

    /// Returns one scenario for each cell of the matrix. These scenarios omit the `matrix` section, because parsing it
    /// again for every cell would take quadratic time.
    ///
    /// # Errors
    /// Fails if a value cannot be inserted at its path.
    pub fn scenarios(
        &self,
        source: &ScenarioSource,
    ) -> Result<Vec<ScenarioSource>, ScenarioErrors> {
        let plain = ScenarioSource { text: without_grid(&source.text), ..source.clone() };
        self.cells.iter().map(|cell| cell.scenario(source, plain.clone())).collect()
    }
}

impl MatrixCell {
    /// Creates a cell whose scenario does not come from overrides.
    pub(crate) const fn labelled(labels: Vec<String>) -> Self {
        Self { labels, overrides: Vec::new(), places: Vec::new() }
    }

    fn scenario(
        &self,
        written: &ScenarioSource,
        plain: ScenarioSource,
    ) -> Result<ScenarioSource, ScenarioErrors> {
        let mut source = plain;
        for (given, place) in self.overrides.iter().zip(&self.places) {
            source.text = overrides::apply(&source.text, given).map_err(|refusal| {
                let (overrides::OverrideError::Override(problem)
                | overrides::OverrideError::Scenario(problem)) = refusal;
                written.errors(vec![problem.placed(place.clone())])
            })?;
            source.overrides.push(given.clone());
        }
        Ok(source)
    }
}

/// Blanks out the `matrix` section, preserving line numbers.
fn without_grid(text: &str) -> String {
    let Ok(tree) = yaml::parse(text) else { return text.into() };
    let grid = splice::set(text, &tree, &["matrix"], "~");
    let Ok(TextReplacement { at, with }) = grid else { return text.into() };
    let lines = "\n".repeat(text[at.clone()].matches('\n').count());
    format!("{}{with}{lines}{}", &text[..at.start], &text[at.end..])
}

fn matrix(grid: &Node, problems: &mut Vec<ScenarioDiagnostic>) -> Matrix {
    let mut matrix = Matrix {
        axes: Vec::new(),
        cells: vec![MatrixCell { labels: Vec::new(), overrides: Vec::new(), places: Vec::new() }],
    };
    if grid.entries().is_empty() {
        problems.push(
            ScenarioDiagnostic::at(grid.span.clone(), "`matrix` must contain at least one axis")
                .help(EXAMPLE),
        );
    }
    for (name, values) in grid.entries() {
        let name = name.text().unwrap_or_default();
        let choices = choices(name, values, problems);
        if matrix.cells.len().saturating_mul(choices.len()) > MAX_CELLS {
            let what = "this matrix produces too many combinations";
            problems
                .push(ScenarioDiagnostic::at(grid.span.clone(), what).help("the limit is 1_000"));
            return matrix;
        }
        let with = |cell: &MatrixCell, choice: &MatrixCell| MatrixCell {
            labels: [&cell.labels[..], &choice.labels].concat(),
            overrides: [&cell.overrides[..], &choice.overrides].concat(),
            places: [&cell.places[..], &choice.places].concat(),
        };
        let cells = matrix.cells.iter();
        matrix.cells =
            cells.flat_map(|cell| choices.iter().map(move |choice| with(cell, choice))).collect();
        matrix.axes.push(name.into());
    }
    matrix
}

/// Parses the alternatives for one axis of the matrix. An axis is either a list of values for a single setting, or a
/// map from labels to groups of overrides.
fn choices(axis: &str, values: &Node, problems: &mut Vec<ScenarioDiagnostic>) -> Vec<MatrixCell> {
    let choices: Vec<MatrixCell> = match &values.value {
        Value::List(values) => values.iter().map(|value| plain(axis, value)).collect(),
        Value::Map(named) => {
            named.iter().map(|(name, keys)| together(name, keys, problems)).collect()
        }
        Value::Null | Value::Scalar { .. } => Vec::new(),
    };
    if choices.is_empty() {
        let what = format!("matrix axis `{axis}` must list at least one value");
        problems.push(ScenarioDiagnostic::at(values.span.clone(), what).help(EXAMPLE));
    }
    choices
}

fn plain(key: &str, value: &Node) -> MatrixCell {
    let (place, value) = (value.span.clone(), in_brackets(value));
    MatrixCell {
        overrides: vec![format!("{key}={value}")],
        labels: vec![value],
        places: vec![place],
    }
}

fn together(name: &Node, keys: &Node, problems: &mut Vec<ScenarioDiagnostic>) -> MatrixCell {
    let label = name.text().unwrap_or_default();
    if !matches!(keys.value, Value::Map(_) | Value::Null) {
        let what = format!("`{label}` must set at least one key");
        let help = format!("list keys and their values, as in {label}: {{ network.loss: 5% }}");
        problems.push(ScenarioDiagnostic::at(keys.span.clone(), what).help(help));
    }
    let set = |(key, value): &(Node, Node)| {
        format!("{}={}", key.text().unwrap_or_default(), in_brackets(value))
    };
    MatrixCell {
        labels: vec![label.into()],
        overrides: keys.entries().iter().map(set).collect(),
        places: keys.entries().iter().map(|(key, _)| key.span.clone()).collect(),
    }
}

pub(crate) const MAX_CELLS: usize = 1_000;
const EXAMPLE: &str = "list a key and its values, as in matrix: { network.loss: [0%, 5%, 10%] }";

#[cfg(test)]
mod tests {
    use super::*;

    fn cells(grid: &str) -> Result<Vec<String>, String> {
        let source = ScenarioSource::new("x.yaml", format!("protocol: raft\nmatrix: {grid}\n"));
        let matrix = Matrix::of(&source).map_err(|errors| errors.to_string())?;
        let cells = matrix.expect("the scenario has a matrix").cells.into_iter();
        Ok(cells
            .map(|cell| format!("{}: {}", cell.labels.join(" "), cell.overrides.join(" ")))
            .collect())
    }

    #[test]
    fn cells_form_a_cartesian_product() {
        let grid =
            "{ network.loss: [0%, 5%], danger: { none: {}, crash: { faults: [{ crash: A }] } } }";
        assert_eq!(
            cells(grid).unwrap(),
            [
                "0% none: network.loss=0%",
                "0% crash: network.loss=0% faults=[{ crash: A }]",
                "5% none: network.loss=5%",
                "5% crash: network.loss=5% faults=[{ crash: A }]",
            ]
        );
    }

    #[test]
    fn a_cell_has_its_values_and_no_grid() {
        let text = "a: 1\nmatrix:\n  # both\n  a: [2, \"x\\ny\"]\nb: 2\n";
        let source = ScenarioSource::new("x.yaml", text);
        let matrix =
            Matrix::of(&source).expect("the matrix is valid").expect("the scenario has a matrix");
        let scenarios = matrix.scenarios(&source).unwrap_or_else(|errors| panic!("{errors}"));
        let texts: Vec<&str> = scenarios.iter().map(|source| source.text.as_str()).collect();
        assert_eq!(texts, ["a: 2\nmatrix: ~\n\n\nb: 2\n", "a: \"x\\ny\"\nmatrix: ~\n\n\nb: 2\n"]);
    }

    #[test]
    fn an_invalid_path_is_reported_in_the_matrix() {
        let source = ScenarioSource::new("x.yaml", "a: 1\nmatrix: { a.b: [2] }\n");
        let matrix =
            Matrix::of(&source).expect("the matrix is valid").expect("the scenario has a matrix");
        let errors = matrix.scenarios(&source).expect_err("`a` has no keys").to_string();
        assert!(
            errors.starts_with(
                "x.yaml:2:17: cannot set a key inside `a`: its value, `1`, is not a map"
            ),
            "{errors}"
        );
    }

    #[test]
    fn a_grid_without_values_is_refused() {
        for (grid, what) in [
            ("{}", "at least one axis"),
            ("{ nodes: 3 }", "`nodes` must list at least one value"),
            ("{ nodes: [] }", "`nodes` must list at least one value"),
            ("{ danger: { loss: 5% } }", "`loss` must set at least one key"),
        ] {
            let errors = cells(grid).unwrap_err();
            assert!(errors.contains(what), "{errors}");
        }
        let many: Vec<String> = (0..40).map(|number| number.to_string()).collect();
        let many = many.join(", ");
        let errors = cells(&format!("{{ a: [{many}], b: [{many}] }}")).unwrap_err();
        assert!(errors.contains("too many combinations"), "{errors}");
    }
}
