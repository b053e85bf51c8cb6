//! Lists all anomalies in a history, rather than stopping at the first.

use super::budget::WorkBudget;
use super::choices::Choices;
use super::reads::Versions;
use super::{
    Finding, Level, RequiredOrder, Transactions, Verdict, cycle, dependencies, inference, proof,
};

impl Transactions {
    /// Returns all anomalies that the model forbids: every invalid read, and one short cycle of each kind from each
    /// strongly connected component of the dependency graph. See [`judge_while`](Self::judge_while) for `budget` and
    /// `goes_on`.
    ///
    /// ```
    /// use sim_core::check::consistency::{Access, Fate, RequiredOrder, Level, Transactions};
    ///
    /// // There are two pairs of transactions. In each pair, neither sees the other's write.
    /// let mut history = Transactions::default();
    /// for (session, read, written) in [(0, 1, 0), (1, 0, 1), (2, 3, 2), (3, 2, 3)] {
    ///     let accesses =
    ///         [Access::Read { object: read, value: None }, Access::Write { object: written, value: 7 }];
    ///     history.add(session, Fate::Committed, 0..9, &accesses);
    /// }
    /// let found = history.anomalies(Level::Serializable, RequiredOrder::Nothing, 1_000, &|| true);
    /// let among: Vec<Vec<u32>> = found.into_iter().map(|found| found.among).collect();
    /// assert_eq!(among, [[0, 1], [2, 3]]);
    /// ```
    #[must_use]
    pub fn anomalies(
        &self,
        level: Level,
        keeps: RequiredOrder,
        budget: u64,
        goes_on: &dyn Fn() -> bool,
    ) -> Vec<Finding> {
        let effort = WorkBudget::new(budget, goes_on);
        let mut found: Vec<Finding> = self.reads.direct_anomalies(level).cloned().collect();
        let sources = self.reads.sources();
        let (versions, wrong) = sources.all_versions(&Choices::new(&sources, &self.transactions));
        found.extend(wrong.into_iter().filter_map(|verdict| match verdict {
            Verdict::Violated(found) => Some(found),
            _ => None,
        }));
        let cycles = self.cycles(&versions, level, keeps, effort);
        let reduced = cycles
            .into_iter()
            .map(|it| proof::reduced(self, &versions, it, effort, (level, keeps)));
        for cycle in reduced {
            if !found.contains(&cycle) {
                found.push(cycle);
            }
        }
        found
    }

    /// Returns the shortest dependency cycle of any kind. Returns `None` below snapshot isolation, where some cycles
    /// are allowed.
    pub(super) fn shortest_cycle(
        &self,
        level: Level,
        keeps: RequiredOrder,
        budget: u64,
    ) -> Option<Finding> {
        let sources = self.reads.sources();
        let versions = sources.versions(&Choices::new(&sources, &self.transactions)).ok();
        let versions = versions.filter(|_| level >= Level::Snapshot)?;
        let edges = dependencies::known(&self.transactions, &versions, level, keeps);
        let found = cycle::of_any_kind(&edges, &versions)?;
        Some(proof::reduced(
            self,
            &versions,
            found,
            WorkBudget::new(budget, &|| true),
            (level, keeps),
        ))
    }

    /// Returns the cycles among the known and inferred dependencies. If there are none, falls back on searching for an
    /// order.
    fn cycles(
        &self,
        versions: &Versions,
        level: Level,
        keeps: RequiredOrder,
        effort: WorkBudget<'_>,
    ) -> Vec<Finding> {
        let mut found: Vec<Finding> = Vec::new();
        if level >= Level::Snapshot {
            found.extend(cycle::lost_updates(versions).take(cycle::MAX_CYCLES));
            let mut edges = dependencies::known(&self.transactions, versions, level, keeps);
            if !edges.has_cycle() {
                self.infer(versions, &mut edges, effort);
            }
            found.extend(cycle::all(&edges, versions));
        } else if level >= Level::ReadCommitted {
            let known = dependencies::known(&self.transactions, versions, level, keeps);
            let all =
                inference::infer(&self.transactions, versions, known, level, effort.unbounded());
            found.extend(all.err().map_or_else(Vec::new, |edges| cycle::all(&edges, versions)));
        }
        if found.is_empty()
            && let Verdict::Violated(one) = self.check_versions(versions, level, keeps, effort)
        {
            found.push(one);
        }
        found
    }
}
