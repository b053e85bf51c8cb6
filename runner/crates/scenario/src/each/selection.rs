//! Reads the selectors under `faults`, which name rows by their node, their fault or both.

use std::ops::Range;

use sim_text::words::listed;
use sim_yaml::{Node, Value};

use super::single_fault::SingleFault;
use super::targets::Row;
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::write;

/// An entry such as `db`, `pause` or `db power cut`.
#[derive(Clone)]
pub(super) struct RowSelector {
    /// A node, a role or `all`. Without it, the entry selects the fault on every node.
    pub(super) node: Option<String>,
    /// Without it, the entry selects every fault of the node.
    pub(super) fault: Option<SingleFault>,
    pub(super) span: Range<usize>,
}

impl RowSelector {
    /// Reads one entry, or a list of them.
    pub(super) fn parse_list(entries: &Node) -> Result<Vec<Self>, ScenarioDiagnostic> {
        match &entries.value {
            Value::Null => Ok(Vec::new()),
            Value::List(_) => entries.items().iter().map(Self::parse).collect(),
            Value::Scalar { .. } | Value::Map(_) => Ok(vec![Self::parse(entries)?]),
        }
    }

    /// Reads an entry. Whatever is not a fault names a node, because the rows are only known after the rehearsal.
    pub(super) fn parse(entry: &Node) -> Result<Self, ScenarioDiagnostic> {
        let span = entry.span.clone();
        let Some(text) = entry.text().map(str::trim).filter(|it| !it.is_empty()) else {
            let what = "expected a node, a fault or both, such as `A pause`";
            return Err(ScenarioDiagnostic::at(span, what).help(write("pause")));
        };
        let split = |fault: SingleFault| match text.strip_suffix(fault.label())? {
            "" => Some((None, fault)),
            node => Some((Some(node.strip_suffix(' ')?.trim()), fault)),
        };
        // `long pause` also ends in `pause`.
        let readings = SingleFault::ALL.into_iter().filter_map(split);
        let (node, fault) = readings
            .max_by_key(|(_, fault)| fault.label().len())
            .map_or((Some(text), None), |(node, fault)| (node, Some(fault)));
        Ok(Self { node: node.map(String::from), fault, span })
    }

    pub(super) fn selects(&self, (target, fault): &Row) -> bool {
        self.fault.is_none_or(|own| own == *fault)
            && self.node.as_deref().is_none_or(|name| target.is_named(name))
    }

    /// Whether this entry of `faults.remove` selects the row, or the simpler fault that the row builds on.
    pub(super) fn removes(&self, row @ (target, fault): &Row) -> bool {
        self.selects(row) || fault.basis().is_some_and(|it| self.selects(&(target.clone(), it)))
    }

    /// Returns the error for an entry that selects none of the `rows`, with the names that would.
    pub(super) fn unmatched(&self, rows: &[Row]) -> ScenarioDiagnostic {
        let of_node = |row: &&Row| Self { fault: None, ..self.clone() }.selects(row);
        let own = distinct(rows.iter().filter(of_node).map(|row| row.1.label()));
        let help = match &self.node {
            _ if rows.is_empty() => "remove it, because no row has a fault".into(),
            Some(node) if !own.is_empty() => format!("the faults of {node} are {}", quoted(&own)),
            _ => format!(
                "the nodes are {}, and the faults are {}",
                quoted(&distinct(rows.iter().map(|row| row.0.label.as_str()))),
                quoted(&distinct(rows.iter().map(|row| row.1.label())))
            ),
        };
        ScenarioDiagnostic::at(self.span.clone(), "this table has no such row").help(help)
    }
}

/// The changes that a scenario makes to the rows of its table.
#[derive(Clone, Default)]
pub(super) struct RowSelection {
    pub(super) added: Vec<RowSelector>,
    pub(super) removed: Vec<RowSelector>,
    /// Unless this is empty, the rows that it does not select are left out.
    pub(super) only: Vec<RowSelector>,
}

fn distinct<'a>(names: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = Vec::new();
    for name in names {
        if !seen.contains(&name) {
            seen.push(name);
        }
    }
    seen
}

/// Lists all the names, because a fault that is left out would seem not to exist.
fn quoted(names: &[&str]) -> String {
    listed(&Vec::from_iter(names.iter().map(|name| format!("`{name}`"))))
}
