//! Finds the steps in which a violation shows. The data is followed backwards from these.

use std::collections::{BTreeMap, BTreeSet};

use sim_run::trace::run_trace::{DeliveryStatus, EventId, EventKind, Operation, RunTrace};

use super::data_flow::{DataFlow, INPUT, LastChanges, POSSIBLE};
use super::{kind_of_input, step_start};
use crate::explain::printed::{values, words};
use crate::explain::stall::settled_at;

/// The number of replies to start from. An anomaly only becomes visible with its last operations.
const MAX_REPLIES: usize = 3;
/// The initial distance of a stuck node's last input of each kind.
const LAST_INPUT: f64 = 2.5;

/// What a violation says about its run.
pub(super) struct Symptoms {
    /// The step that violated the property, if it was detected in a step.
    pub(super) violating_step: Option<EventId>,
    /// That step, and those that sent the offending replies, latest first.
    pub(super) steps: Vec<EventId>,
    /// The last event that can have contributed.
    pub(super) last: EventId,
    /// Whether the violation is a lack of progress: a liveness violation or a missing reply.
    pub(super) lacks_progress: bool,
    /// Whether the violation names any operation.
    pub(super) has_operations: bool,
    /// The words of the violation's message and operations.
    pub(super) words: BTreeSet<String>,
}

impl Symptoms {
    pub(super) fn of(run: &RunTrace, violation: EventId, message: &str, is_stuck: bool) -> Self {
        let event = run.event(violation);
        let violating_step = event
            .cause
            .or(event.before)
            .filter(|_| event.place.is_some())
            .map(|it| step_start(run, it));
        let blamed: Vec<&Operation> = run.operations.iter().filter(|it| it.is_blamed).collect();
        let reply = |operation: &&Operation| match run.event(operation.completed?).what {
            EventKind::Received(id) => Some(step_start(run, run.message(id).sent)),
            _ => {
                step_start(run, run.event(operation.completed.filter(|_| operation.is_ok)?).cause?)
                    .into()
            }
        };
        let replies = blamed.iter().rev().filter_map(reply);
        let mut steps: Vec<EventId> = violating_step.into_iter().chain(replies).collect();
        let lacks_progress = is_stuck || steps.is_empty();
        let last = blamed.iter().map(|it| it.completed.unwrap_or(violation)).max();
        // A concurrent operation that took effect may only be refused afterwards.
        let refused = run.operations.iter().filter(|it| !it.is_ok && Some(it.invoked) < last);
        let last = last.max(refused.filter_map(|it| reply(&it)).max());
        let last = last.filter(|_| event.place.is_none() && !lacks_progress);
        steps.truncate(MAX_REPLIES + usize::from(violating_step.is_some()));
        let operations =
            blamed.iter().flat_map(|it| [&*it.request, it.reply.as_deref().unwrap_or("")]);
        let words = operations.chain([message]).flat_map(words).map(str::to_owned);
        Self {
            violating_step,
            steps,
            last: last.unwrap_or(violation),
            lacks_progress,
            has_operations: !blamed.is_empty(),
            words: words.chain(blamed.iter().map(|it| it.id.to_string())).collect(),
        }
    }

    /// Whether a text contains one of the violation's values.
    pub(super) fn shares_value_with(&self, text: &str) -> bool {
        values(text).any(|value| self.words.contains(value))
    }

    /// Returns the steps to start from, each with its initial distance.
    pub(super) fn origins(
        &self,
        run: &RunTrace,
        flow: &DataFlow,
        shapes: &BTreeMap<EventId, String>,
    ) -> Vec<(EventId, f64)> {
        let mut origins: Vec<_> = self.steps.iter().map(|step| (*step, 0.0)).collect();
        for (node, last) in &flow.nodes {
            origins
                .extend(self.words.iter().filter_map(|it| Some((*last.by_value.get(it)?, INPUT))));
            if self.lacks_progress
                || (!self.has_operations && self.words.contains(&run.name(*node)))
            {
                origins.extend(last.steps().map(|step| (step, POSSIBLE)));
            }
        }
        if self.lacks_progress {
            // The last input of each kind shows how a node is stuck, and the first step like it may show why.
            let first: BTreeMap<_, _> =
                shapes.iter().rev().map(|(step, shape)| (shape, *step)).collect();
            let input =
                |step: &EventId| ((run.event(*step).place, kind_of_input(run, *step)), *step);
            let inputs: BTreeMap<_, _> = shapes.keys().map(input).collect();
            let steps = inputs.into_values().flat_map(|step| [step, first[&shapes[&step]]]);
            origins.extend(steps.map(|step| (step, LAST_INPUT)));
        }
        origins
    }

    /// Returns two lists of steps at which the data of a stuck cluster stopped flowing, latest first: a message gave a
    /// path its final value, or the last message of its kind on a link was lost. Such a step can look routine, and yet
    /// be the one that the cluster never recovers from.
    pub(super) fn dead_ends(&self, run: &RunTrace, flow: &DataFlow) -> [Vec<EventId>; 2] {
        if !self.lacks_progress {
            return Default::default();
        }
        // What still happens after this time appears in the summary of what repeats.
        let stuck_since = settled_at(run, run.event(self.last).time);
        let is_settled = |step: &EventId| run.event(*step).time < stuck_since;
        let is_from_node = |step: &EventId| matches!(run.event(*step).what, EventKind::Received(id) if run.message(id).request.is_none());
        let changes = flow.nodes.values().flat_map(|LastChanges { by_path, .. }| by_path.values());
        let changes: BTreeSet<EventId> =
            changes.copied().filter(is_from_node).filter(is_settled).collect();

        let mut links = BTreeSet::new();
        let messages = run.messages.iter().rev().filter(|it| it.request.is_none());
        let lost = messages
            .filter(|it| links.insert((it.from, it.to, it.kind)))
            .filter(|it| !matches!(it.end, DeliveryStatus::Received(_) | DeliveryStatus::UnderWay));
        let lost = lost.map(|it| step_start(run, it.sent)).filter(is_settled).collect();
        [changes, lost].map(|steps| steps.into_iter().rev().collect())
    }
}
