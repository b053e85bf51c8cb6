//! Shrinks an anomaly to a small set of transactions that violate the model on their own.
//!
//! A cycle alone is not a proof: the order of two appends may be known only from a third transaction that read both,
//! and one transaction may see another only transitively. Subsets of the history are therefore rechecked until no
//! transaction can be removed.

use super::budget::WorkBudget;
use super::part::SubHistory;
use super::reads::VersionHistory;
use super::{
    Anomaly, CommitStatus, ConsistencyModel, Finding, RequiredOrder, Transactions, Verdict,
};
use crate::check::minimal;

/// Returns a minimal proof of the anomaly, or `found` unchanged if shrinking takes too long.
pub(super) fn reduced(
    history: &Transactions,
    versions: &VersionHistory,
    found: Finding,
    effort: WorkBudget<'_>,
    (level, required_order): (ConsistencyModel, RequiredOrder),
) -> Finding {
    let mut left = effort.at_most(PROOF_STEPS);
    let mut proof = |candidates: &[u32], anomaly: Option<Anomaly>| {
        let near = SubHistory::of(history, versions, candidates);
        // Returns a subset's anomaly, if it has one. The outer `None` means that the budget is exhausted.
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
    // These transactions may show a different anomaly of equal severity, which is also acceptable.
    let likely = with_readers(history, versions, &found.among);
    let all = || (0..).take(history.len()).collect::<Vec<u32>>();
    proof(&likely, None).or_else(|| proof(&all(), Some(found.anomaly))).unwrap_or(found)
}

/// The step limits for a whole proof (a few seconds) and for one subset. A subset that exceeds its limit does not count
/// as a proof.
const PROOF_STEPS: u64 = 1 << 28;
const SUBSET_STEPS: u64 = 1 << 22;

/// The approximate number of steps needed to check one transaction in a subset.
const STEPS: u64 = 64;

/// Extends `among` with the readers of transactions whose outcome is unknown, since only a read proves that they
/// committed.
fn with_readers(history: &Transactions, versions: &VersionHistory, among: &[u32]) -> Vec<u32> {
    let is_open = |index: &u32| history.transactions[*index as usize].fate == CommitStatus::Unknown;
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
