//! Reads `faults.add` and `faults.remove`, which select rows by their fault, or by their node and fault.

use sim_yaml::{Node, Value};

use super::single_fault::SingleFault;
use crate::error::suggestion::cut;
use crate::error::{ScenarioDiagnostic, ScenarioErrors};
use crate::read::source::ScenarioSource;

/// An entry such as `pause` or `db power cut`.
#[derive(Clone)]
pub(super) struct RowSelector {
    /// A node, a role or `all`. Without it, the entry selects the fault on every node.
    pub(super) node: Option<String>,
    pub(super) fault: SingleFault,
    /// The error for an entry that turns out to select nothing. The rows are only known after the rehearsal.
    pub(super) unmatched: ScenarioErrors,
}

/// The changes that a scenario makes to the rows of its table.
#[derive(Clone, Default)]
pub(super) struct RowSelection {
    pub(super) added: Vec<RowSelector>,
    pub(super) removed: Vec<RowSelector>,
}

/// Reads one entry, or a list of them.
pub(super) fn parse(
    source: &ScenarioSource,
    entries: &Node,
) -> Result<Vec<RowSelector>, ScenarioErrors> {
    match &entries.value {
        Value::Null => Ok(Vec::new()),
        Value::List(_) => entries.items().iter().map(|entry| parse_entry(source, entry)).collect(),
        Value::Scalar { .. } | Value::Map(_) => Ok(vec![parse_entry(source, entries)?]),
    }
}

fn parse_entry(source: &ScenarioSource, entry: &Node) -> Result<RowSelector, ScenarioErrors> {
    let error = |what| ScenarioDiagnostic::at(entry.span.clone(), what);
    let text = entry.text().unwrap_or_default();
    let split = |fault: SingleFault| match text.strip_suffix(fault.label())? {
        "" => Some((None, fault)),
        node => Some((Some(node.strip_suffix(' ')?.trim().to_owned()), fault)),
    };
    // `long pause` also ends in `pause`.
    let readings = SingleFault::ALL.into_iter().filter_map(split);
    let Some((node, fault)) = readings.max_by_key(|(_, fault)| fault.label().len()) else {
        let faults = sim_text::suggest::list(SingleFault::ALL.map(SingleFault::label), "and");
        let problem = error("expected a fault, or a node and a fault, such as `A pause`");
        return Err(source.errors(vec![problem.help(format!("the faults are {faults}"))]));
    };
    let help =
        cut().because("without it, the report shows the nodes and the faults that there are");
    let unmatched = source.errors(vec![error("this table has no such row").help(help)]);
    Ok(RowSelector { node, fault, unmatched })
}
