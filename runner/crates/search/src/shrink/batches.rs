//! Tries many changes in one run, for scenarios whose runs are expensive.
//!
//! Most changes are harmless, so a batch is only split if it loses the failure. Finding `k` harmful changes among `n`
//! takes at most about `2k log(n/k)` runs, and a single run if there is none.

use std::collections::BTreeSet;

use sim_core::internal::hash::content;

use super::draft::CandidateScenario;
use super::search::Shrinker;

/// A change to a scenario.
pub(super) type Edit<'a> = &'a dyn Fn(&Shrinker<'_>, CandidateScenario) -> CandidateScenario;

/// A search that never runs a candidate whose result it knows.
pub(super) struct BatchSearch<'s, 'a> {
    pub(super) search: &'s mut Shrinker<'a>,
    /// The hashes of the candidates that lost the failure.
    rejected: BTreeSet<u64>,
}

impl<'s, 'a> BatchSearch<'s, 'a> {
    pub(super) const fn new(search: &'s mut Shrinker<'a>) -> Self {
        Self { search, rejected: BTreeSet::new() }
    }

    /// Returns whether `candidate` reproduces the failure, and is therefore the current scenario now.
    pub(super) fn accepts(&mut self, candidate: CandidateScenario) -> bool {
        let text = candidate.text();
        let hash = content(&(&text, candidate.seed));
        let is_accepted = text == self.search.best.text()
            || (!self.rejected.contains(&hash) && self.search.try_candidate(candidate));
        if !is_accepted {
            self.rejected.insert(hash);
        }
        is_accepted
    }

    /// Makes as many of `changes` as possible, and returns whether it made any. `candidate` applies some of them to the
    /// current scenario.
    pub(super) fn apply<T>(
        &mut self,
        changes: &[T],
        candidate: &impl Fn(&Shrinker<'_>, &[T]) -> CandidateScenario,
    ) -> bool {
        if changes.is_empty() || self.search.is_over() {
            return false;
        }
        if self.accepts(candidate(self.search, changes)) {
            return true;
        }
        let (first, second) = changes.split_at(changes.len() / 2);
        !first.is_empty() && (self.apply(first, candidate) | self.apply(second, candidate))
    }

    /// Makes as many of `edits` as possible, in their order.
    pub(super) fn edit(&mut self, edits: &[Edit<'_>]) {
        self.apply(edits, &edited);
    }
}

/// Returns the current scenario after all of `edits`.
pub(super) fn edited(search: &Shrinker<'_>, edits: &[Edit<'_>]) -> CandidateScenario {
    edits.iter().fold(search.best.clone(), |draft, edit| edit(search, draft))
}

#[cfg(test)]
mod tests {
    use super::super::testing::with_search;
    use super::*;

    const SPLIT_BRAIN: &str = "\
protocol: raft
nodes: [A, B, C, D]
config: { flaw: half_counts_as_majority }
about: unneeded
resume: seeded
faults: [{ partition: 'A,B | C,D', at: 0s }]
run: { for: 2s, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";

    fn without(search: &Shrinker<'_>, keys: &[&str]) -> CandidateScenario {
        keys.iter().fold(search.best.clone(), |draft, key| draft.with(key, None))
    }

    #[test]
    fn only_the_harmful_change_is_left_out_and_no_candidate_runs_twice() {
        with_search(SPLIT_BRAIN, |search| {
            let (mut batches, keys) = (BatchSearch::new(search), ["about", "config", "resume"]);
            assert!(batches.apply(&keys, &without));
            assert_eq!(keys.map(|key| batches.search.best.has(key)), [false, true, false]);
            let runs = batches.search.budget.spent();
            batches.apply(&keys, &without);
            assert_eq!(batches.search.budget.spent(), runs);
        });
    }
}
