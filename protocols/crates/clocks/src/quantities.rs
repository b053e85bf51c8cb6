//! Measurements taken from the nodes' journals at the end of a run.

use sim_protocol_parts::prelude::*;

use super::{ClockNode, Event, EventId, EventTrigger, LogicalClocksSubject};

pub(super) const QUANTITIES: &[MetricDefinition<LogicalClocksSubject>] = &[
    MetricDefinition {
        name: "effect_before_cause",
        about: "the fraction of messages that, according to the wall \
             clocks, are received before they are sent",
        gauge: MeasurementFn::Share(effect_before_cause),
    },
    MetricDefinition {
        name: "wrong_order",
        about: "the fraction of causally related pairs of events on different \
             nodes that wall clocks put in the wrong order",
        gauge: MeasurementFn::Share(wrong_order),
    },
    MetricDefinition {
        name: "concurrent_pairs",
        about: "the fraction of pairs of events on different nodes that are concurrent",
        gauge: MeasurementFn::Share(concurrent_pairs),
    },
    MetricDefinition {
        name: "hybrid_ahead",
        about: "how far the hybrid time of an event is ahead of its node's wall clock",
        gauge: MeasurementFn::Lengths(hybrid_ahead),
    },
];

type Run = RunOf<LogicalClocksSubject>;

/// The journals of the nodes that are up.
struct NodeJournals<'a>(Vec<&'a [Rc<Event>]>);

impl<'a> NodeJournals<'a> {
    fn of(run: &'a Run) -> Self {
        let journal = |machine| run.process(MachineId(machine)).map_or(&[][..], ClockNode::journal);
        Self((0..run.plan().machines()).map(journal).collect())
    }

    fn events(&self) -> impl Iterator<Item = &'a Event> {
        self.0.iter().flat_map(|journal| journal.iter()).map(AsRef::as_ref)
    }

    /// Returns the first `count` events of `node`.
    fn first(&self, node: NodeId, count: u64) -> &'a [Rc<Event>] {
        let journal = self.0.get(node.index()).copied().unwrap_or_default();
        &journal[..journal.len().min(usize::try_from(count).unwrap_or(usize::MAX))]
    }

    fn event(&self, id: EventId) -> Option<&'a Event> {
        self.first(id.node, id.number).last().filter(|event| event.id == id).map(AsRef::as_ref)
    }

    /// Yields pairs of an event and the events on one other node that happened before it. There is a pair for every
    /// combination of event and other node. The pairs are computed from the vector timestamps, whose correctness is
    /// checked by the `vector_order` property.
    fn causes(&self) -> impl Iterator<Item = (&'a Event, &'a [Rc<Event>])> {
        let others = |event: &Event| {
            let me = event.id.node;
            (0..).map(NodeId).take(self.0.len()).filter(move |node| *node != me)
        };
        self.events().flat_map(move |event| {
            others(event).map(move |node| (event, self.first(node, event.stamp.vector.of(node))))
        })
    }
}

fn effect_before_cause(run: &Run) -> (u64, u64) {
    let journals = NodeJournals::of(run);
    let (mut wrong, mut all) = (0, 0);
    for event in journals.events() {
        let EventTrigger::Message(sent) = event.input else { continue };
        let Some(cause) = journals.event(sent).filter(|_| sent.node != event.id.node) else {
            continue;
        };
        wrong += u64::from(event.stamp.wall < cause.stamp.wall);
        all += 1;
    }
    (wrong, all)
}

fn wrong_order(run: &Run) -> (u64, u64) {
    let journals = NodeJournals::of(run);
    // For each event, compute the highest wall-clock reading on its node up to that event. This lets the backward
    // search below stop early, even if the node's clock has jumped.
    let latest_so_far: Vec<Vec<Time>> = journals
        .0
        .iter()
        .map(|journal| {
            let later = |latest: &mut Time, event: &Rc<Event>| {
                *latest = event.stamp.wall.max(*latest);
                Some(*latest)
            };
            journal.iter().scan(Time::ZERO, later).collect()
        })
        .collect();
    let (mut wrong, mut all) = (0, 0);
    for (event, causes) in journals.causes() {
        let Some(last) = causes.last() else { continue };
        let wall = event.stamp.wall;
        let latest = &latest_so_far[last.id.node.index()];
        let suspects = causes.iter().zip(latest).rev().take_while(|(_, latest)| **latest > wall);
        wrong += suspects.filter(|(cause, _)| cause.stamp.wall > wall).count() as u64;
        all += causes.len() as u64;
    }
    (wrong, all)
}

fn concurrent_pairs(run: &Run) -> (u64, u64) {
    let journals = NodeJournals::of(run);
    let ordered: u64 = journals.causes().map(|(_, causes)| causes.len() as u64).sum();
    let count = |events: usize| events as u64 * events.saturating_sub(1) as u64 / 2;
    let on_one_node: u64 = journals.0.iter().map(|journal| count(journal.len())).sum();
    let all = count(journals.events().count()) - on_one_node;
    (all.saturating_sub(ordered), all)
}

fn hybrid_ahead(run: &Run) -> Vec<Duration> {
    let journals = NodeJournals::of(run);
    journals.events().map(|event| event.stamp.hybrid.ahead_of(event.stamp.wall)).collect()
}
