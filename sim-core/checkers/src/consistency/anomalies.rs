//! Lists all anomalies in a history, rather than stopping at the first.

use super::budget::WorkBudget;
use super::choices::WriterAssignment;
use super::reads::VersionHistory;
use super::{
    ConsistencyModel, Finding, RequiredOrder, TransactionHistory, Verdict, cycle, dependencies,
    inference, proof,
};

impl TransactionHistory {
    /// Returns the anomalies that the consistency model forbids. The result contains every invalid read. For each
    /// strongly connected component of the dependency graph, it also contains one short cycle of each kind. See
    /// [`check_while`](Self::check_while) for the meaning of `budget` and `should_continue`.
    ///
    /// ```
    /// use sim_core::internal::check::consistency::{
    ///     Access, CommitStatus, ConsistencyModel, RequiredOrder, TransactionHistory,
    /// };
    ///
    /// // There are two pairs of transactions. In each pair, neither sees the other's write.
    /// let mut history = TransactionHistory::default();
    /// for (session, read, written) in [(0, 1, 0), (1, 0, 1), (2, 3, 2), (3, 2, 3)] {
    ///     let accesses =
    ///         [Access::Read { object: read, value: None }, Access::Write { object: written, value: 7 }];
    ///     history.add(session, CommitStatus::Committed, 0..9, &accesses);
    /// }
    /// let found = history.anomalies(ConsistencyModel::Serializable, RequiredOrder::Nothing, 1_000, &|| true);
    /// let among: Vec<Vec<u32>> = found.into_iter().map(|found| found.among).collect();
    /// assert_eq!(among, [[0, 1], [2, 3]]);
    /// ```
    #[must_use]
    pub fn anomalies(
        &self,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        budget: u64,
        should_continue: &dyn Fn() -> bool,
    ) -> Vec<Finding> {
        let effort = WorkBudget::new(budget, should_continue);
        let mut found: Vec<Finding> = self.reads.direct_anomalies(level).cloned().collect();
        let sources = self.reads.sources();
        let (versions, wrong) =
            sources.all_versions(&WriterAssignment::new(&sources, &self.transactions));
        found.extend(wrong.into_iter().filter_map(|verdict| match verdict {
            Verdict::Violated(found) => Some(found),
            _ => None,
        }));
        let cycles = self.cycles(&versions, level, required_order, effort);
        let reduced = cycles
            .into_iter()
            .map(|it| proof::reduced(self, &versions, it, effort, (level, required_order)));
        for cycle in reduced {
            if !found.contains(&cycle) {
                found.push(cycle);
            }
        }
        found
    }

    /// Returns the first read that is an anomaly whichever transactions are added later.
    pub fn first_invalid_read(&self, level: ConsistencyModel) -> Option<Finding> {
        self.reads.direct_anomalies(level).next().cloned()
    }

    /// Returns the shortest dependency cycle of any kind. Returns `None` for models weaker than snapshot isolation,
    /// because they allow some cycles.
    pub fn shortest_cycle(
        &self,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        budget: u64,
    ) -> Option<Finding> {
        let sources = self.reads.sources();
        let versions = sources.versions(&WriterAssignment::new(&sources, &self.transactions)).ok();
        let versions = versions.filter(|_| level >= ConsistencyModel::Snapshot)?;
        let edges = dependencies::known(&self.transactions, &versions, level, required_order);
        let found = cycle::of_any_kind(&edges, &versions)?;
        Some(proof::reduced(
            self,
            &versions,
            found,
            WorkBudget::new(budget, &|| true),
            (level, required_order),
        ))
    }

    /// Returns the cycles formed by the observed and inferred dependencies. If there are no cycles, falls back to
    /// searching for a valid order of the transactions.
    fn cycles(
        &self,
        versions: &VersionHistory,
        level: ConsistencyModel,
        required_order: RequiredOrder,
        effort: WorkBudget<'_>,
    ) -> Vec<Finding> {
        let mut found: Vec<Finding> = Vec::new();
        if level >= ConsistencyModel::Snapshot {
            found.extend(cycle::lost_updates(versions).take(cycle::MAX_CYCLES));
            let mut edges =
                dependencies::known(&self.transactions, versions, level, required_order);
            if !edges.has_cycle() {
                // If no order exists, the heuristic that runs between rounds of inference uses up its whole budget.
                let short = effort.at_most(8 * u64::from(edges.count));
                self.infer(versions, &mut edges, short);
            }
            found.extend(cycle::all(&edges, versions));
        } else if level >= ConsistencyModel::ReadCommitted {
            let known = dependencies::known(&self.transactions, versions, level, required_order);
            let all =
                inference::infer(&self.transactions, versions, known, level, effort.unbounded());
            found.extend(all.err().map_or_else(Vec::new, |edges| cycle::all(&edges, versions)));
        }
        if found.is_empty()
            && let Verdict::Violated(one) =
                self.check_versions(versions, level, required_order, effort)
        {
            found.push(one);
        }
        found
    }
}
