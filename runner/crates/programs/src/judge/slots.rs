//! The promise of consensus on one value for each slot (Lamport 2001, §2.1).

use std::collections::{BTreeMap, BTreeSet};

use super::{Done, result, shown};
use crate::ask::Ask;

/// All replies about a slot name the same value, and a client has proposed it for that slot.
pub(super) fn one_value_chosen(history: &[Done]) -> Result<(), String> {
    let proposal = |done: &Done| match done.asked {
        Ask::Propose(slot, value) => Some((slot, value)),
        _ => None,
    };
    let proposed: BTreeSet<(u32, u64)> = history.iter().filter_map(proposal).collect();
    let mut chosen = BTreeMap::new();
    for done in history {
        let Some(((slot, _), value)) = proposal(done).zip(result(done)) else { continue };
        if value.as_u64().is_none_or(|value| !proposed.contains(&(slot, value))) {
            return Err(format!(
                "unknown value: no client proposed {value} for slot {slot}{}",
                shown([done])
            ));
        }
        let (first, was) = *chosen.entry(slot).or_insert((done, value));
        if was != value {
            return Err(format!(
                "two values: slot {slot} has {was} for {} and {value} for {}{}",
                first.id,
                done.id,
                shown([first, done])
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
        let judged = |lines| verdict(one_value_chosen(&history(lines)));
        assert_eq!(judged("1 0 9 propose 1 7 => unknown; 2 1 2 propose 1 8 => 7"), "holds");
        assert_eq!(judged("1 0 1 propose 1 7 => 7; 2 2 3 propose 1 8 => 8"), "two values");
        assert_eq!(judged("1 0 1 propose 1 7 => 7; 2 2 3 propose 2 8 => 7"), "unknown value");
    }
}
