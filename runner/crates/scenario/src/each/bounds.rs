//! Reads `faults.expect`, which bounds the columns of rows. A row has its bounds under `expect.measured`, so that its file has
//! the same verdict.

use std::ops::Range;

use sim_yaml::{Node, Value};

use super::selection::RowSelector;
use super::targets::Row;
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{cut, did_you_mean, write};
use crate::model::quantity::{ExpectedRange, QuantityKind};
use crate::model::vocabulary::{FACTS, RECOVERY, SUCCEEDED};

/// The range of one column in the rows that a selector names.
#[derive(Clone)]
pub(super) struct ColumnBound {
    pub(super) rows: RowSelector,
    pub(super) range: ExpectedRange,
    /// The position of the column's name.
    pub(super) span: Range<usize>,
}

impl ColumnBound {
    /// Reads the value of `faults.expect`.
    pub(super) fn parse_all(section: &Node) -> Result<Vec<Self>, ScenarioDiagnostic> {
        let mut bounds = Vec::new();
        let example = "{ db: { longest_outage: 0s..2s } }";
        for (selector, columns) in entries(section, "rows with their bounds", example)? {
            let rows = RowSelector::parse(selector)?;
            for (name, range) in
                entries(columns, "columns with their ranges", "{ recovery: 0s..2s }")?
            {
                bounds.push(Self::parse(rows.clone(), name, range)?);
            }
        }
        Ok(bounds)
    }

    fn parse(rows: RowSelector, key: &Node, value: &Node) -> Result<Self, ScenarioDiagnostic> {
        let (names, text) = (FACTS.map(|[name, _]| name), key.text().unwrap_or_default());
        let Some(name) = names.into_iter().find(|name| *name == text) else {
            let problem =
                ScenarioDiagnostic::at(key.span.clone(), format!("unknown column `{text}`"));
            return Err(problem.help(did_you_mean(text, names, "The columns are")));
        };
        let (kind, example) = match name {
            SUCCEEDED => (QuantityKind::Share, "95%..100%"),
            _ => (QuantityKind::Lengths, "0s..2s"),
        };
        let Some(text) = value.text() else {
            let problem = ScenarioDiagnostic::at(value.span.clone(), "expected a range");
            return Err(problem.help(write(example)));
        };
        let range = ExpectedRange::read(name, kind, text)
            .map_err(|why| ScenarioDiagnostic::from_text(&why).placed(value.span.clone()))?;
        Ok(Self { rows, range, span: key.span.clone() })
    }

    /// A node alone stands for the faults of only that node, because the system cannot be expected to do without others.
    pub(super) fn selects(&self, row @ (target, fault): &Row) -> bool {
        self.rows.selects(row) && (self.rows.fault.is_some() || !target.stops_others(*fault))
    }

    /// Whether the row is selected, and has this column.
    pub(super) fn applies_to(&self, row: &Row) -> bool {
        self.selects(row) && (self.range.name != RECOVERY || row.1.has_end())
    }

    const fn names_node_and_fault(&self) -> bool {
        self.rows.node.is_some() && self.rows.fault.is_some()
    }
}

/// Returns the entries of a map. `~` removes an entry, as it does elsewhere.
fn entries<'n>(
    node: &'n Node,
    what: &str,
    example: &str,
) -> Result<impl Iterator<Item = &'n (Node, Node)> + use<'n>, ScenarioDiagnostic> {
    if node.value != Value::Null && node.entries().is_empty() {
        let problem = ScenarioDiagnostic::at(node.span.clone(), format!("expected {what}"));
        return Err(problem.help(format!("write for example `{example}`")));
    }
    Ok(node.entries().iter().filter(|(_, value)| value.value != Value::Null))
}

/// Returns the range of each column of a row that has one. A bound for the node and the fault replaces those for only one
/// of them, so that a row can be an exception. Otherwise, all bounds apply.
pub(super) fn of_row(
    bounds: &[ColumnBound],
    row: &Row,
) -> Result<Vec<ExpectedRange>, ScenarioDiagnostic> {
    let mut ranges = Vec::new();
    for [column, _] in FACTS {
        let own = bounds.iter().filter(|it| it.range.name == column && it.applies_to(row));
        let has_exception = own.clone().any(ColumnBound::names_node_and_fault);
        let mut own = own.filter(|it| it.names_node_and_fault() == has_exception);
        let Some(first) = own.next() else { continue };
        ranges.push(own.try_fold(first.range.clone(), |range, other| {
            range.intersection(&other.range).ok_or_else(|| {
                let (node, fault) = (&row.0.label, row.1.label());
                let what =
                    format!("`{node} {fault}` must also have its `{column}` in {}", range.text);
                let help = cut().or("give that row an entry of its own");
                ScenarioDiagnostic::at(other.span.clone(), what).help(help)
            })
        })?);
    }
    Ok(ranges)
}
