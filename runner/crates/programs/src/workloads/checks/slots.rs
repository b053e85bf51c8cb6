//! Checks the safety properties of consensus: each slot has at most one chosen value, and that value was proposed
//! (Lamport 2001, §2.1).

use std::collections::{BTreeMap, BTreeSet};

use sim_core::report::Evidence;

use super::{HistoryEntry, evidence, result};
use crate::workloads::operation::Operation;

/// Checks that all replies for a slot contain the same value, and that a client proposed this value for that slot.
pub(crate) fn one_value_chosen(history: &[HistoryEntry]) -> Result<(), Evidence> {
    let proposal = |entry: &HistoryEntry| match entry.request {
        Operation::Propose(slot, value) => Some((slot, value)),
        _ => None,
    };
    let proposed: BTreeSet<(u32, u64)> = history.iter().filter_map(proposal).collect();
    let mut chosen = BTreeMap::new();
    for entry in history {
        let Some(((slot, _), value)) = proposal(entry).zip(result(entry)) else { continue };
        if value.as_u64().is_none_or(|value| !proposed.contains(&(slot, value))) {
            return Err(evidence(
                "unknown value",
                &format!("no client proposed {value} for slot {slot}"),
                &[entry],
            ));
        }
        let (first, was) = *chosen.entry(slot).or_insert((entry, value));
        if was != value {
            return Err(evidence(
                "two values",
                &format!("slot {slot} has {was} for {} and {value} for {}", first.id, entry.id),
                &[first, entry],
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::tests::{history, verdict};
    use super::*;

    #[test]
    fn a_slot_has_one_of_its_proposals() {
        let verdict_of = |lines| verdict(one_value_chosen(&history(lines)));
        assert_eq!(verdict_of("1 0 9 propose 1 7 => unknown; 2 1 2 propose 1 8 => 7"), "holds");
        assert_eq!(verdict_of("1 0 1 propose 1 7 => 7; 2 2 3 propose 1 8 => 8"), "two values");
        assert_eq!(verdict_of("1 0 1 propose 1 7 => 7; 2 2 3 propose 2 8 => 7"), "unknown value");
    }
}
