//! The words with which a scenario asks for a table of single faults.

use sim_yaml::Node;

/// The value of `faults` that asks for the table, and the key under `faults` that also sets the length of a fault.
pub(crate) const EACH: &str = "each";

/// The key under `faults` for the rows that the table would not have.
pub(crate) const ADD: &str = "add";

/// The key under `faults` for the rows to leave out.
pub(crate) const REMOVE: &str = "remove";

/// The key under `faults` for the only rows to run.
pub(crate) const ONLY: &str = "only";

/// The key under `faults` for the bounds of the columns of rows.
pub(crate) const EXPECT: &str = "expect";

/// Returns the word `each` in `faults: each` or `faults: { each: 30s }`.
pub(crate) fn requested(tree: &Node) -> Option<&Node> {
    let faults = tree.get("faults")?;
    let word = faults.entry(EACH).map_or(faults, |(key, _)| key);
    (word.text() == Some(EACH)).then_some(word)
}
