//! Selects the restarts that belong in the evidence, and the writes lost in the preceding crashes.

use super::{Evidence, EvidenceRow};
use sim_record::chronicle::{Effect, EventKind};

impl Evidence<'_> {
    /// Returns the restarts between the best steps that may have made a node lose data, most relevant first.
    ///
    /// One loss of writes is included even if it happened at an unrelated node: the node that replies need not be the
    /// one that stores the data, and raw file contents share no terms with a violation message.
    pub(super) fn restarts(&self, best: &[&EvidenceRow]) -> Vec<&EvidenceRow> {
        let place = |it: &EvidenceRow| self.run.event(it.event).place;
        let blamed = self.run.operations.iter().filter(|it| it.is_blamed);
        let first = best.iter().map(|it| it.event).chain(blamed.map(|it| it.invoked)).min();
        let last = best.iter().map(|it| it.event).max();
        let is_between = |it: &&EvidenceRow| {
            matches!(self.run.event(it.event).what, EventKind::Start { found: Some(_) })
                && it.place.is_none()
                && self.focus.is_cause(it.event)
                && first < Some(it.event)
                && Some(it.event) <= last
        };
        let restarts: Vec<&EvidenceRow> = self.rows.iter().filter(is_between).collect();
        let is_followed = |restart: &EvidenceRow| {
            best.iter().any(|it| place(it) == place(restart) && it.event >= restart.event)
        };
        let is_preceded = |restart: &EvidenceRow| {
            best.iter().any(|it| place(it) == place(restart) && it.event < restart.event)
        };
        let lossy = restarts.iter().filter_map(|it| Some((*it, self.loss_before(it)?)));
        // For a lack of progress, every step counts as a possible cause, so only consider nodes that appear in later
        // evidence.
        let lossy = lossy.filter(|(restart, _)| is_followed(restart) || !self.focus.lacks_progress);
        let weight = |loss: &EvidenceRow| self.relevance(&loss.terms);
        let lossy = lossy.max_by(|one, other| {
            let order = is_followed(one.0).cmp(&is_followed(other.0));
            order.then(weight(one.1).total_cmp(&weight(other.1)))
        });
        let mut followed = restarts.iter().copied().rev().filter(|it| is_followed(it));
        let lossy_restart = lossy.map(|(restart, _)| restart).filter(|it| is_followed(it));
        let main = lossy_restart.or_else(|| followed.next());
        let elsewhere = followed.find(|it| main.map(place) != Some(place(it)) && is_preceded(it));
        [lossy.map(|(_, loss)| loss), main, elsewhere].into_iter().flatten().collect()
    }

    /// The last writes that the previous process of this node lost.
    fn loss_before(&self, restart: &EvidenceRow) -> Option<&EvidenceRow> {
        let place = self.run.event(restart.event).place;
        let earlier = &self.rows[..self.rows.partition_point(|it| it.event < restart.event)];
        let here = earlier.iter().rev().filter(|it| self.run.event(it.event).place == place);
        here.take_while(|it| !matches!(self.run.event(it.event).what, EventKind::Start { .. }))
            .find(|it| matches!(it.effect(self.run), Some(Effect::Loses { .. })))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use sim_record::run::catalogue::Catalogue;
    use sim_record::variation::Variation;
    use sim_scenario::Source;

    /// This happens with a tokio service, whose replies come from the node that runs its client.
    #[test]
    fn lost_writes_are_shown_though_all_other_evidence_is_at_another_node() {
        let scenarios = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios");
        let source = Source::read(scenarios.join("raft/flaws/unsynced_tail.yaml")).unwrap();
        let scenario = Catalogue::from_iter(sim_protocols::engines()).prepare(&source).unwrap();
        let (run, lines) = scenario.chronicle_with_lines(0, &Variation::default(), false);
        let evidence = Evidence::of(&run, &lines, &run.past_of_violation()).unwrap();
        let at_b = evidence.rows.iter().filter(|it| run.whose(it.event) == "B");
        let shown = evidence.restarts(&at_b.collect::<Vec<_>>());
        let shown: Vec<(String, &str)> =
            shown.iter().map(|it| (run.whose(it.event), it.what.as_str())).collect();
        assert_eq!(shown, [("C".to_owned(), "disk: loses Append(1/1 no-op)")]);
    }
}
