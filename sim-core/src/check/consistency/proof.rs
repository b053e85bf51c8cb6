//! Few transactions that violate a promise by themselves.
//!
//! A cycle alone is no proof: the order of two appends may be known from a third transaction that read both, and a
//! transaction may have seen another one through those between them. So parts of the history are judged like the whole, until
//! no transaction can be left out.

use super::effort::Effort;
use super::part::Part;
use super::reads::Versions;
use super::{Anomaly, Fate, Finding, Keeps, Level, Transactions, Verdict};
use crate::check::minimal;

/// The same anomaly, proved by such a part. As it was found, if the search for one takes too long.
pub(super) fn reduced(
    history: &Transactions,
    versions: &Versions,
    found: Finding,
    effort: Effort<'_>,
    (level, keeps): (Level, Keeps),
) -> Finding {
    let mut left = effort.at_most(EXPLANATION);
    let mut proof = |candidates: &[u32], anomaly: Option<Anomaly>| {
        let near = Part::of(history, versions, candidates);
        // The anomaly of a part, if it has one; `None` if there is no effort left to tell.
        let mut judged = |places: &[u32]| {
            let part = Part::of(&near.history, &near.versions, places);
            left.spend(STEPS * (1 + places.len() as u64))?;
            let effort = left.at_most(HARD);
            Some(match part.history.judge_versions(&part.versions, level, keeps, effort) {
                Verdict::Violated(it) => Some(part.whole(it)),
                _ => None,
            })
        };
        let places: Vec<u32> = (0..).zip(candidates).map(|(place, _)| place).collect();
        let anomaly = anomaly.or_else(|| Some(judged(&places)??.anomaly))?;
        let is_it = |found: Option<Finding>| found.is_some_and(|found| found.anomaly == anomaly);
        // Without effort, any answer ends the search.
        let kept = minimal::part(&places, |places| judged(places).is_none_or(is_it));
        judged(&kept).flatten().map(|proof| near.named(proof))
    };
    // The same transactions can have another anomaly that is as grave.
    let likely = with_readers(history, versions, &found.among);
    let all = || (0..).take(history.len()).collect::<Vec<u32>>();
    proof(&likely, None).or_else(|| proof(&all(), Some(found.anomaly))).unwrap_or(found)
}

/// How many steps may be spent on a proof: some seconds; and on a part of the history. If that takes more, it is no proof.
const EXPLANATION: u64 = 1 << 28;
const HARD: u64 = 1 << 22;

/// How many steps a transaction of a part costs, about.
const STEPS: u64 = 64;

/// The transactions, and those that read from the ones of unknown outcome: only that tells that these took effect.
fn with_readers(history: &Transactions, versions: &Versions, among: &[u32]) -> Vec<u32> {
    let is_open = |place: &u32| history.transactions[*place as usize].fate == Fate::Unknown;
    let open: Vec<u32> = among.iter().copied().filter(is_open).collect();
    let mut all = among.to_vec();
    for object in versions.objects.iter().filter(|_| !open.is_empty()) {
        if object.writers[..object.ordered].iter().any(|writer| open.contains(writer)) {
            all.extend(object.longest_reader());
        }
        let is_read = |source: &Option<u32>| source.is_some_and(|source| open.contains(&source));
        let readers = object.reads.iter().filter(|(_, source)| is_read(source));
        all.extend(readers.take(FEW).map(|(reader, _)| *reader));
    }
    all.sort_unstable();
    all.dedup();
    all
}

/// So many readers of an object are enough.
const FEW: usize = 100;
