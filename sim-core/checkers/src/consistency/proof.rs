//! Reduces an anomaly to a small set of transactions that is enough, by itself, to violate the consistency model.
//!
//! The transactions in a dependency cycle are not always enough to prove a violation. For example, the order of two
//! appends may only be known from a third transaction that read both, or one transaction may depend on another only
//! indirectly. This module therefore reruns the checker on smaller and smaller subsets of the history, until no more
//! transactions can be removed.

use super::budget::WorkBudget;
use super::part::SubHistory;
use super::reads::VersionHistory;
use super::{
    Anomaly, CommitStatus, ConsistencyModel, Finding, RequiredOrder, TransactionHistory, Verdict,
};
use crate::minimal;

/// Reduces `found` to a minimal set of transactions that still shows an anomaly. Returns `found` unchanged if this
/// takes too long.
pub(super) fn reduced(
    history: &TransactionHistory,
    versions: &VersionHistory,
    found: Finding,
    effort: WorkBudget<'_>,
    (level, required_order): (ConsistencyModel, RequiredOrder),
) -> Finding {
    let mut left = effort.at_most(PROOF_STEPS);
    let mut proof = |candidates: &[u32], anomaly: Option<Anomaly>| {
        if effort.is_cancelled() {
            return None;
        }
        let near = SubHistory::of(history, versions, candidates);
        // Checks a subset of the transactions. Returns `Some(Some(_))` if it has an anomaly, `Some(None)` if no anomaly
        // was found, and `None` if the step budget is exhausted.
        let mut check_subset = |indexes: &[u32]| {
            let part = SubHistory::of(&near.history, &near.versions, indexes);
            left.spend(STEPS * (1 + indexes.len() as u64))?;
            let effort = left.at_most(SUBSET_STEPS);
            Some(match part.history.check_versions(&part.versions, level, required_order, effort) {
                Verdict::Violated(it) => Some(part.whole(it)),
                _ => None,
            })
        };
        let indexes: Vec<u32> = (0..).zip(candidates).map(|(index, _)| index).collect();
        let anomaly = anomaly.or_else(|| Some(check_subset(&indexes)??.anomaly))?;
        let is_match = |found: Option<Finding>| found.is_some_and(|found| found.anomaly == anomaly);
        // Once the budget is exhausted, accept every subset so that the search ends quickly.
        let kept = minimal::part(&indexes, |indexes| check_subset(indexes).is_none_or(is_match));
        check_subset(&kept).flatten().map(|proof| near.named(proof))
    };
    // First try just the transactions involved in the anomaly, plus their readers. It is fine if this subset shows a
    // different anomaly of equal severity.
    let likely = with_readers(history, versions, &found.among);
    let all = || (0..).take(history.len()).collect::<Vec<u32>>();
    proof(&likely, None).or_else(|| proof(&all(), Some(found.anomaly))).unwrap_or(found)
}

/// `PROOF_STEPS` limits the total work spent on minimising an anomaly to a few seconds, and `SUBSET_STEPS` limits the
/// work for one subset. A subset that cannot be checked within its limit is treated as having no anomaly.
const PROOF_STEPS: u64 = 1 << 28;
const SUBSET_STEPS: u64 = 1 << 22;

/// The approximate number of steps needed to check one transaction in a subset.
const STEPS: u64 = 64;

/// Returns the transactions in `among`, plus the readers of any of them whose outcome is unknown. Those readers are
/// needed because they are the only evidence that such a transaction committed.
fn with_readers(
    history: &TransactionHistory,
    versions: &VersionHistory,
    among: &[u32],
) -> Vec<u32> {
    let is_open =
        |index: &u32| history.transactions[*index as usize].status == CommitStatus::Unknown;
    let open: Vec<u32> = among.iter().copied().filter(is_open).collect();
    let mut all = among.to_vec();
    for object in versions.objects.iter().filter(|_| !open.is_empty()) {
        if object.writers[..object.ordered].iter().any(|writer| open.contains(writer)) {
            all.extend(object.longest_reader());
        }
        let is_read = |source: &Option<u32>| source.is_some_and(|source| open.contains(&source));
        let readers = object.reads.iter().filter(|(_, source)| is_read(source));
        all.extend(readers.take(MAX_READERS).map(|(reader, _)| *reader));
    }
    all.sort_unstable();
    all.dedup();
    all
}

/// The maximum number of readers to include for each object.
const MAX_READERS: usize = 100;
