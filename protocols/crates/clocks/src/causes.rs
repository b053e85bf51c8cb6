//! Reconstructs the true happened-before relation from the steps that the nodes take. This lets the checkers verify
//! timestamps without relying on any node's clock.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::ClockNode;
use super::wire::{Event, EventId, EventTrigger, Message};

/// The events of a run, each annotated with a value of type `F` that a checker computes.
#[derive(Clone, Hash, Debug)]
pub(super) struct CausalGraph<F> {
    /// The events, indexed by node and then by event number.
    events: Vec<Vec<Option<AnnotatedEvent<F>>>>,
    /// The latest event of each node.
    latest: Vec<Option<EventId>>,
    /// For each node, the event that it was processing when it crashed. It is not yet known whether this event reached
    /// the disk.
    interrupted: SortedMap<NodeId, Rc<Event>>,
    /// Whether checking is disabled. This is set when a node becomes Byzantine, because such a node could refer to
    /// events that never happened.
    is_disabled: bool,
}

/// An event, and the value that a checker computed for it.
#[derive(Clone, Hash, Debug)]
pub(super) struct AnnotatedEvent<F> {
    pub(super) event: Rc<Event>,
    pub(super) annotation: F,
}

impl<F> Default for CausalGraph<F> {
    fn default() -> Self {
        let (events, latest, interrupted) = (Vec::new(), Vec::new(), SortedMap::new());
        Self { events, latest, interrupted, is_disabled: false }
    }
}

impl<F> CausalGraph<F> {
    /// If the step produced an event, calls `rule` with that event and its direct predecessors. These are the previous
    /// event on the same node and, for a received message, the send event. Checking direct predecessors is enough,
    /// because the ordering then holds for the whole causal history by transitivity.
    pub(super) fn check(
        &mut self,
        step: &Step<'_, ClockNode>,
        rule: impl FnOnce(&Event, &[&AnnotatedEvent<F>]) -> Result<F, String>,
    ) -> Result<(), String> {
        let Some(event) = self.event(step).filter(|_| !self.is_disabled) else { return Ok(()) };
        let before = *grow_to(&mut self.latest, step.node.index());
        let sent = match event.input {
            EventTrigger::Message(sent) => Some(sent),
            EventTrigger::Request(_) => None,
        };
        let known = |id: Option<EventId>| self.get(id?);
        let annotation = match (known(before), known(sent)) {
            (Some(before), Some(sent)) => rule(&event, &[before, sent]),
            (Some(one), None) | (None, Some(one)) => rule(&event, &[one]),
            (None, None) => rule(&event, &[]),
        }?;
        let EventId { node, number } = event.id;
        self.latest[step.node.index()] = Some(event.id);
        let events = grow_to(&mut self.events, node.index());
        *grow_to(events, number as usize) = Some(AnnotatedEvent { event, annotation });
        Ok(())
    }

    /// Returns the event that occurred in this step. After a restart, this may instead be the event that the crash
    /// interrupted, if the node recovered it from disk.
    fn event(&mut self, step: &Step<'_, ClockNode>) -> Option<Rc<Event>> {
        let made = step.effects.iter().find_map(|effect| match effect {
            Effect::Write { record } => Some(record),
            Effect::Send { message: Message(event), .. } => Some(event),
            _ => None,
        });
        let Some(event) = made else {
            // The first step after a crash shows whether the interrupted event reached the disk.
            let state = step.state?;
            let event = self.interrupted.remove(&step.node)?;
            return (state.journal().last() == Some(&event)).then_some(event);
        };
        let has_happened = step.state.is_some()
            || step.records().next().is_some()
            || step.messages().next().is_some();
        if !has_happened {
            self.interrupted.insert(step.node, event.clone());
        }
        has_happened.then(|| event.clone())
    }

    /// Looks up an event by its ID.
    pub(super) fn event_by_id(&self, id: EventId) -> Option<&Event> {
        self.get(id).map(|known| &*known.event)
    }

    fn get(&self, id: EventId) -> Option<&AnnotatedEvent<F>> {
        self.events.get(id.node.index())?.get(id.number as usize)?.as_ref()
    }

    /// Stops checking, because the guarantees do not hold once a node is Byzantine.
    pub(super) const fn disable(&mut self) {
        self.is_disabled = true;
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use sim_core::internal::client::ScriptedTask;
    use sim_core::internal::fault::{Fault, FaultKind};
    use sim_core::internal::plan::Plan;
    use sim_core::internal::rng::RngKey;
    use sim_core::internal::{Simulation, SimulationSetup};
    use sim_core::protocol::{Cluster, RecoveredRecords};
    use sim_core::{Duration, MachineId, Protocol, Time};
    use sim_protocol_parts::client::StickyClient;
    use sim_protocol_parts::testing::{request, step};

    use super::super::{Config, EventTimestamps, Request};
    use super::*;

    fn at(millis: u64) -> Time {
        Time::ZERO + Duration::from_millis(millis)
    }

    /// Runs three nodes with skewed clocks, one of which crashes, and returns all their events.
    fn journals(seed: u64) -> Vec<Rc<Event>> {
        let mut plan = Plan::calm(3, at(200));
        plan.network.link.latency = (Duration::from_millis(1)..=Duration::from_millis(20)).into();
        plan.clocks.skew = (Duration::ZERO, Duration::from_millis(50));
        let kind = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: true };
        plan.faults.push(Fault::new(at(50), Some(at(60)), kind));
        let cluster = Cluster::new(vec![Config::default(); 3]);
        let mut setup =
            SimulationSetup::<ClockNode, StickyClient<Request>>::new(seed, plan, cluster);
        let mut draw = RngKey::new(seed).draw();
        let mut node = || NodeId([0, 1, 2][draw.below(3) as usize]);
        for step in 0..25 {
            let (through, task) = (node(), Request::Send(node()));
            setup.script.push(ScriptedTask { at: at(step * 5), through, task, expect: None });
        }
        let mut run = Simulation::new(setup);
        run.run();
        let journal =
            |machine| run.process(MachineId(machine)).expect("the node is up").journal().to_vec();
        (0..3).flat_map(journal).collect()
    }

    /// Returns all events that happened before `of`, found by a graph search.
    fn search(events: &[Rc<Event>], of: EventId) -> BTreeSet<EventId> {
        let (mut found, mut open) = (BTreeSet::new(), vec![of]);
        while let Some(id) = open.pop() {
            let Some(event) = events.iter().find(|event| event.id == id) else { continue };
            let before = EventId { number: id.number - 1, ..id };
            let sent = match event.input {
                EventTrigger::Message(sent) => sent,
                EventTrigger::Request(_) => before,
            };
            open.extend([before, sent].into_iter().filter(|cause| found.insert(*cause)));
        }
        found
    }

    #[test]
    fn clocks_agree_with_a_search_of_all_chains_of_causes() {
        let (mut causes, mut concurrent, mut wrong, mut ahead) = (0, 0, 0, Duration::ZERO);
        for seed in 0..3 {
            let events = journals(seed);
            let searched = events.iter().map(|event| (event, search(&events, event.id)));
            let searched: Vec<_> = searched.collect();
            for ((other, before), one) in
                searched.iter().flat_map(|pair| events.iter().map(move |one| (pair, one)))
            {
                let [EventTimestamps { wall, lamport, vector, hybrid }, later] =
                    [&one.stamp, &other.stamp];
                let is_cause = before.contains(&one.id);
                assert_eq!(vector < &later.vector, is_cause, "{one:?} {other:?}");
                assert!(!is_cause || (lamport < &later.lamport && hybrid < &later.hybrid));
                assert!(!is_cause || one.place() < other.place());
                assert!(one.id == other.id || one.place() != other.place(), "a total order");
                causes += u32::from(is_cause);
                concurrent += u32::from(!is_cause && lamport < &later.lamport);
                wrong += u32::from(is_cause && wall > &later.wall);
                ahead = hybrid.ahead_of(*wall).max(ahead);
            }
        }
        assert!(causes > 100 && concurrent > 100 && wrong > 10, "{causes} {concurrent} {wrong}");
        // A hybrid timestamp can be ahead of the node's wall clock by at most the largest difference between any two
        // wall clocks (Kulkarni et al. 2014, corollary 1). In this test, that difference is 100 ms.
        let (least, most) = (Duration::from_millis(50), Duration::from_millis(100));
        assert!((least..=most).contains(&ahead), "{ahead}");
    }

    #[test]
    fn an_event_that_a_crash_cut_short_counts_if_the_disk_has_kept_it() {
        let cluster = Cluster::new(vec![Config::default()]);
        let id = EventId { node: NodeId(0), number: 1 };
        let input = EventTrigger::Request(request(1));
        let event = Rc::new(Event { id, input, stamp: EventTimestamps::default() });
        for kept in [false, true] {
            let mut causes = CausalGraph::default();
            let mut observe = |step: &Step<'_, ClockNode>| {
                causes.check(step, |_, _| Ok(())).expect("the rule accepts every event");
                causes.event_by_id(id).is_some()
            };
            let mut node = ClockNode::new(NodeId(0), &cluster);
            let writes = [Effect::Write { record: event.clone() }];
            assert!(!observe(&Step { state: None, ..step(0, &node, &writes) }));
            let found = kept.then(|| sim_core::protocol::RecoveredEntry::Record(event.clone()));
            node.restore(RecoveredRecords::new(found.into_iter().collect()));
            assert_eq!(observe(&step(0, &node, &[])), kept);
        }
    }
}
