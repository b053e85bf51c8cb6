//! Selects which node restarts to show in the explanation of a failure, along with the disk writes that were lost in
//! the crashes before them.

use super::{EvidenceRow, EvidenceSelector};
use sim_record::trace::run_trace::{Effect, EventKind};

impl EvidenceSelector<'_> {
    /// Returns the restarts and lost disk writes that happened between the rows in `best`, most relevant first.
    ///
    /// The result includes one case of lost writes even if it happened on a node that seems unrelated to the violation.
    /// Such a loss is easy to overlook, because the node that replies to clients may not be the node that stores the
    /// data, and raw file contents never match the words in a violation message.
    pub(super) fn restarts(&self, best: &[&EvidenceRow]) -> Vec<&EvidenceRow> {
        let place = |row: &EvidenceRow| self.run.event(row.event).place;
        let blamed = self.run.operations.iter().filter(|operation| operation.is_blamed);
        let first =
            best.iter().map(|row| row.event).chain(blamed.map(|operation| operation.invoked)).min();
        let last = best.iter().map(|row| row.event).max();
        let is_between = |row: &&EvidenceRow| {
            row.is_restart(self.run)
                && self.focus.is_cause(row.event)
                && first < Some(row.event)
                && Some(row.event) <= last
        };
        let restarts: Vec<&EvidenceRow> = self.rows.iter().filter(is_between).collect();
        let is_followed = |restart: &EvidenceRow| {
            best.iter().any(|row| place(row) == place(restart) && row.event >= restart.event)
        };
        let is_preceded = |restart: &EvidenceRow| {
            best.iter().any(|row| place(row) == place(restart) && row.event < restart.event)
        };
        let lossy = restarts.iter().filter_map(|row| Some((*row, self.loss_before(row)?)));
        // If the failure is a lack of progress, any restart could be the cause. In that case, keep a restart only if a
        // later event on the same node has been selected as evidence.
        let lossy = lossy.filter(|(restart, _)| is_followed(restart) || !self.focus.lacks_progress);
        let weight = |loss: &EvidenceRow| self.relevance(&loss.terms);
        let lossy = lossy.max_by(|one, other| {
            let order = is_followed(one.0).cmp(&is_followed(other.0));
            order.then(weight(one.1).total_cmp(&weight(other.1)))
        });
        let mut followed = restarts.iter().copied().rev().filter(|row| is_followed(row));
        let lossy_restart = lossy.map(|(restart, _)| restart).filter(|row| is_followed(row));
        let main = lossy_restart.or_else(|| followed.next());
        let elsewhere =
            followed.find(|row| main.map(place) != Some(place(row)) && is_preceded(row));
        [lossy.map(|(_, loss)| loss), main, elsewhere].into_iter().flatten().collect()
    }

    /// Returns the evidence row for the last time that the node lost disk writes before `restart`.
    fn loss_before(&self, restart: &EvidenceRow) -> Option<&EvidenceRow> {
        let place = self.run.event(restart.event).place;
        let earlier = &self.rows[..self.rows.partition_point(|row| row.event < restart.event)];
        let here = earlier.iter().rev().filter(|row| self.run.event(row.event).place == place);
        here.take_while(|row| !matches!(self.run.event(row.event).what, EventKind::Start { .. }))
            .find(|row| matches!(row.effect(self.run), Some(Effect::Loses { .. })))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::explain::recorded::RecordedRun;
    use sim_record::run::catalogue::Catalogue;
    use sim_record::run::variation::RunVariation;
    use sim_scenario::ScenarioSource;

    /// Tests that lost writes are shown even if all other evidence comes from a different node. This happens in a tokio
    /// service, where replies come from the node that runs the client library rather than the node that lost the data.
    #[test]
    fn lost_writes_are_shown_though_all_other_evidence_is_at_another_node() {
        let scenarios = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios");
        let source = ScenarioSource::read(scenarios.join("raft/flaws/unsynced_tail.yaml")).unwrap();
        let scenario = Catalogue::from_iter(sim_protocols::engines()).prepare(&source).unwrap();
        let recorded = RecordedRun::new(&*scenario, 0, &RunVariation::default(), false);
        let run = &recorded.run;
        let evidence = EvidenceSelector::of(&recorded, &run.past_of_violation()).unwrap();
        let at_b = evidence.rows.iter().filter(|row| run.whose(row.event) == "B");
        let shown = evidence.restarts(&at_b.collect::<Vec<_>>());
        let shown: Vec<(String, &str)> =
            shown.iter().map(|row| (run.whose(row.event), row.what.notation.as_str())).collect();
        assert_eq!(shown, [("C".to_owned(), "disk: loses Append(1/1 no-op)")]);
    }
}
