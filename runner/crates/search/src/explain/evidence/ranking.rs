//! Orders the steps of a run by their [distance](super::data_flow) from the violation.
//!
//! Even a short chain of causes has more steps than fit on a screen, and most of them run code that works. A routine step
//! therefore counts as further away, and an unusual one as nearer. The constants are in units of distance. They were
//! fitted to half of the built-in flaws, and `.ci/run nightly diagnosis` evaluates them on the other half.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{Effect, EventId, EventKind};

use super::data_flow::{DataFlow, POSSIBLE};
use super::shapes::shapes_with;
use super::{EvidenceSelector, PassingRunCoverage, kind_of_input};

/// The number of steps in the full explanation, besides those that it always has.
const MAX_STEPS: usize = 24;
/// The number of symptoms, and of failed syncs, that come before all other steps.
const MAX_FIRST: usize = 2;
/// The number of a stuck cluster's last changes that are shown, however routine they look.
const FINAL_CHANGES: usize = 3;
/// The lowest rank of the step whose decision the explanation suggests to change.
const DECISION_RANK: usize = 6;

/// Added each time that the number of steps with the same [shape](super::shapes) doubles.
const REPEATED: f64 = 1.5;
/// Added for each step of the same shape that ranks better.
const REDUNDANT: f64 = 1.0;
/// Added each time that the number of events between a step and the symptoms doubles, beyond `RECENT_EVENTS`.
const EARLY: f64 = 0.75;
const RECENT_EVENTS: f64 = 50.0;
/// Added to a node's first start, which every run has.
const START: f64 = 4.0;
/// Subtracted for a rare event: a coverage point or a message out of order. Further ones count less.
const RARE: f64 = 3.0;
/// Subtracted for the latest dead end of a stuck cluster. Earlier ones count less, and only `MAX_DEAD_ENDS` count at all.
const DEAD_END: f64 = 4.0;
const MAX_DEAD_ENDS: usize = 4;
/// Subtracted for a restart, a loss of data, or a step of a stuck cluster that sends nothing.
const INTERRUPTION: f64 = 2.0;
/// Subtracted for a race, and for a shape that no passing run has.
const SUSPICIOUS: f64 = 1.5;

/// A step that the explanation may show.
pub(super) struct Candidate {
    step: EventId,
    shape: String,
    distance: f64,
    /// Whether the step is one of the last that changed a stuck cluster's state.
    is_final_change: bool,
}

/// Counts an occurrence of `key`, and returns how many there have been.
fn count<K: Ord>(counts: &mut BTreeMap<K, f64>, key: K) -> f64 {
    *counts.entry(key).and_modify(|count| *count += 1.0).or_insert(1.0)
}

impl EvidenceSelector<'_> {
    /// Measures the distance of each step that tells the reader something.
    pub(super) fn measure(&self) -> Vec<Candidate> {
        let (run, symptoms) = (self.run, &self.symptoms);
        let flow = DataFlow::of(run, &self.describer, &self.changes, symptoms.last);
        let mut shapes = shapes_with(run, &self.changes);
        let (mut origins, reorderings) =
            (symptoms.origins(run, &flow, &shapes), self.reorderings());
        let mut dead_ends = BTreeMap::<EventId, f64>::new();
        let [final_changes, lost_messages] = symptoms.dead_ends(run, &flow);
        for steps in [&final_changes, &lost_messages] {
            for (&step, number) in steps.iter().zip(1_u32..).take(MAX_DEAD_ENDS) {
                origins.push((step, POSSIBLE));
                dead_ends.entry(step).or_insert_with(|| f64::from(number).sqrt().recip());
            }
        }
        let onset = dead_ends.keys().next_back().or_else(|| symptoms.steps.iter().min());
        let (mut repetitions, mut points) = (BTreeMap::new(), BTreeMap::new());
        let candidate = |(step, distance): (EventId, f64)| {
            let shape = shapes.remove(&step).unwrap_or_default();
            let reached = self.describer.all_effects(step).filter_map(|effect| match effect {
                Effect::Reached(point) => Some(count(&mut points, *point).recip()),
                _ => None,
            });
            let rarity = reached.fold(0.0, f64::max) + reorderings.get(&step).unwrap_or(&0.0);
            let lead = onset.map_or(0, |onset| onset.0.saturating_sub(step.0)) as f64;
            let is_start = matches!(run.event(step).what, EventKind::Start { found: None });
            let distance = distance
                + REPEATED * count(&mut repetitions, shape.clone()).log2()
                + START * f64::from(is_start)
                + EARLY * (1.0 + lead / RECENT_EVENTS).log2()
                - DEAD_END * dead_ends.get(&step).unwrap_or(&0.0)
                - RARE * rarity
                - INTERRUPTION * f64::from(self.is_interruption(step))
                - SUSPICIOUS * f64::from(flow.races.contains(&step));
            let is_final_change = final_changes.iter().take(FINAL_CHANGES).any(|it| *it == step);
            Candidate { step, shape, distance, is_final_change }
        };
        let steps = flow.distances(&origins).into_iter();
        steps.filter(|(step, _)| self.is_informative(*step)).map(candidate).collect()
    }

    /// Returns the steps that acted on a late, overtaken or duplicated message, each with a rarity of at most 1.
    fn reorderings(&self) -> BTreeMap<EventId, f64> {
        let mut by_kind = BTreeMap::<_, Vec<_>>::new();
        for step in (0..=self.symptoms.last.0).map(EventId) {
            let writes =
                self.describer.all_effects(step).any(|it| matches!(it, Effect::Write { .. }));
            if (writes || !self.changes.in_step(step).is_empty())
                && self.describer.unusual(step).is_some()
            {
                by_kind.entry(kind_of_input(self.run, step)).or_default().push(step);
            }
        }
        let rarity = |steps: &[EventId]| (steps.len() as f64).cbrt().recip();
        by_kind.values().flat_map(|steps| steps.iter().map(|step| (*step, rarity(steps)))).collect()
    }

    fn is_interruption(&self, step: EventId) -> bool {
        let mut effects = self.describer.all_effects(step);
        match self.run.event(step).what {
            EventKind::Start { found: Some(_) } => true,
            EventKind::Received(_) | EventKind::Timer(_) => {
                self.symptoms.lacks_progress && !effects.any(|it| matches!(it, Effect::Sent(_)))
            }
            _ => effects.any(|it| matches!(it, Effect::Loses { .. })),
        }
    }

    /// The steps of the nodes already show what ordinary clients do, and a crash is listed among the faults.
    fn is_informative(&self, step: EventId) -> bool {
        let event = self.run.event(step);
        match (event.place, &event.what) {
            _ if self.is_only_transport(step) => false,
            (Some(Endpoint::Client(_)), _) => self.handlers.runs_code_under_test(step),
            (_, EventKind::Start { found: None } | EventKind::Crash { .. }) => {
                !event.effects.is_empty()
            }
            _ => true,
        }
    }

    /// Returns the steps to show, most important first.
    pub(super) fn ranked(
        &self,
        passing: &PassingRunCoverage,
        first_difference: Option<EventId>,
        decision: Option<EventId>,
    ) -> Vec<EventId> {
        let nearest = self.nearest(passing);
        let mut nodes = BTreeSet::new();
        let failed_syncs = nearest
            .iter()
            .filter(|it| self.run.is_failed_sync(**it) && nodes.insert(self.run.event(**it).place));
        let first = (first_difference.iter())
            .chain(self.symptoms.steps.iter().take(MAX_FIRST))
            .chain(failed_syncs.take(MAX_FIRST))
            .chain(&self.related)
            .chain(self.stopped_timers.keys())
            .chain(self.candidates.iter().rev().filter(|it| it.is_final_change).map(|it| &it.step));
        let all = first
            .chain(nearest.iter().take(MAX_STEPS))
            .chain(&self.symptoms.steps)
            .chain(self.views.keys());
        let mut seen = BTreeSet::new();
        let mut steps: Vec<EventId> = all.copied().filter(|step| seen.insert(*step)).collect();
        if let Some(decision) = decision.filter(|it| self.run.event(*it).place.is_some()) {
            let rank = steps.iter().position(|step| *step == decision).unwrap_or(steps.len());
            steps.retain(|step| *step != decision);
            steps.insert(rank.min(DECISION_RANK), decision);
        }
        steps
    }

    fn nearest(&self, passing: &PassingRunCoverage) -> Vec<EventId> {
        let distance =
            |it: &Candidate| it.distance - SUSPICIOUS * f64::from(passing.lacks_shape(&it.shape));
        // The sorts are stable, so the later of two equal steps comes first.
        let mut steps: Vec<_> = self.candidates.iter().rev().map(|it| (distance(it), it)).collect();
        steps.sort_by(|one, other| one.0.total_cmp(&other.0));
        let mut better = BTreeMap::new();
        for (distance, candidate) in &mut steps {
            *distance += REDUNDANT * count(&mut better, &candidate.shape);
        }
        steps.sort_by(|one, other| one.0.total_cmp(&other.0));
        steps.into_iter().map(|(_, candidate)| candidate.step).collect()
    }
}
