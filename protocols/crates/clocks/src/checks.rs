//! Checks the guarantees of each kind of clock against the true causal order of events.

use sim_protocol_parts::prelude::*;
use sim_protocol_parts::rows::grow_to;

use super::causes::CausalGraph;
use super::{ClockNode, EventTimestamps, EventTrigger};

/// Checks that the step's event has a higher timestamp than its direct predecessors.
fn check_increasing<T: Copy + PartialOrd + fmt::Debug>(
    causes: &mut CausalGraph<()>,
    step: &Step<'_, ClockNode>,
    time_of: impl Fn(&EventTimestamps) -> T,
) -> Result<(), String> {
    causes.check(step, |event, causes| {
        let (id, time) = (event.id, time_of(&event.stamp));
        match causes.iter().find(|cause| time_of(&cause.event.stamp) >= time) {
            Some(cause) => {
                let (cause, earlier) = (cause.event.id, time_of(&cause.event.stamp));
                Err(format!(
                    "event {id:?} was stamped {time:?}, which is not later than the \
                     timestamp of its causal predecessor {cause:?} ({earlier:?})"
                ))
            }
            None => Ok(()),
        }
    })
}

/// `lamport_order`: an event has a higher Lamport time than every event that happened before it.
///
/// This is the *clock condition* of Lamport (1978).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct LamportClockCondition(CausalGraph<()>);

impl Invariant<ClockNode> for LamportClockCondition {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        check_increasing(&mut self.0, step, |stamp| stamp.lamport)
    }

    fn corrupted(&mut self, _: NodeId) {
        self.0.disable();
    }
}

/// `vector_order`: one vector time is less than another if and only if its event happened before
/// the other.
///
/// This holds if, for every node, the entry in an event's vector equals the number of that node's events in the event's
/// causal history, counting the event itself (Mattern 1989, theorem 10). The checker computes these counts
/// independently of the nodes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct VectorClockCausality {
    causes: CausalGraph<()>,
    /// A buffer for the expected vector, reused between events.
    counts: Vec<u64>,
}

impl Invariant<ClockNode> for VectorClockCausality {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        let node = step.node.index();
        let counts = &mut self.counts;
        self.causes.check(step, |event, causes| {
            // The event's predecessors have already passed this check, so their vector timestamps can be trusted when
            // computing the expected vector.
            let vectors = || causes.iter().map(|cause| &cause.event.stamp.vector.entries);
            counts.clear();
            counts.resize(vectors().map(Vec::len).fold(node + 1, usize::max), 0);
            for vector in vectors() {
                for (count, &entry) in counts.iter_mut().zip(vector) {
                    *count = entry.max(*count);
                }
            }
            counts[node] += 1;
            if event.id.number != counts[node] {
                return Err(format!(
                    "{:?} is misnumbered: it is event {} on its node",
                    event.id, counts[node]
                ));
            }
            if event.stamp.vector.entries == *counts {
                return Ok(());
            }
            let (id, vector) = (event.id, &event.stamp.vector);
            counts.resize(counts.len().max(vector.nodes), 0);
            Err(format!(
                "event {id:?} has the vector clock {vector:?}, but its causal \
                 history implies {counts:?}"
            ))
        })
    }

    fn corrupted(&mut self, _: NodeId) {
        self.causes.disable();
    }
}

/// `hybrid_order`: an event has a higher hybrid time than every event that happened before it, even
/// across restarts.
///
/// See Kulkarni et al. 2014, theorem 1.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct HybridClockCausality(CausalGraph<()>);

impl Invariant<ClockNode> for HybridClockCausality {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        check_increasing(&mut self.0, step, |stamp| stamp.hybrid)
    }

    fn corrupted(&mut self, _: NodeId) {
        self.0.disable();
    }
}

/// `hybrid_is_max_wall_time`: the hybrid time of an event is the latest wall-clock reading in its
/// causal history.
///
/// In addition, the logical counter is at most the length of the longest causal chain from that wall-clock reading to
/// the event (Kulkarni et al. 2014, theorems 2 to 4).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct HybridClockAccuracy(CausalGraph<LatestWallTime>);

/// The latest wall-clock reading in an event's causal history, and the length of the longest causal chain from that
/// reading to the event.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct LatestWallTime {
    latest: Time,
    chain: u64,
}

impl Invariant<ClockNode> for HybridClockAccuracy {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        self.0.check(step, |event, causes| {
            // Every hybrid clock starts at time zero. An event whose wall-clock reading is also zero therefore
            // increments the counter, so its chain starts at length 1.
            let wall = event.stamp.wall;
            let own = LatestWallTime { latest: wall, chain: u64::from(wall == Time::ZERO) };
            let after = |cause: LatestWallTime| LatestWallTime { chain: cause.chain + 1, ..cause };
            let reading =
                causes.iter().map(|cause| after(cause.annotation)).fold(own, LatestWallTime::max);
            let (id, time) = (event.id, event.stamp.hybrid);
            let LatestWallTime { latest, chain } = reading;
            if time.time != latest {
                return Err(format!(
                    "event {id:?} was stamped {time:?}, but the latest wall-clock \
                     reading in its causal history is {latest}"
                ));
            }
            if time.counter > chain {
                return Err(format!(
                    "event {id:?} was stamped {time:?}, but its logical counter \
                     should be at most {chain}"
                ));
            }
            Ok(reading)
        })
    }

    fn corrupted(&mut self, _: NodeId) {
        self.0.disable();
    }
}

/// `hybrid_drift_bounded`: a hybrid time is never behind the node's wall clock, nor more than
/// `max_offset` ahead of that clock's latest reading.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct BoundedHybridClockDrift {
    causes: CausalGraph<()>,
    nodes: Vec<HybridTimeBound>,
}

/// Tracks the highest hybrid time that a node may use. `latest` holds this limit, which is the highest reading of the
/// node's wall clock so far plus `max_offset`.
#[derive(Clone, Copy, Default, Hash, Debug)]
struct HybridTimeBound {
    max_offset: Duration,
    latest: Time,
}

impl Invariant<ClockNode> for BoundedHybridClockDrift {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        let bound = grow_to(&mut self.nodes, step.node.index());
        if let Some(state) = step.state {
            bound.max_offset = state.max_offset();
        }
        self.causes.check(step, |event, _| {
            let (id, wall, time) = (event.id, event.stamp.wall, event.stamp.hybrid);
            bound.latest = bound.latest.max(wall.saturating_add(bound.max_offset));
            if time.time < wall {
                return Err(format!(
                    "event {id:?} was stamped {time:?}, which is behind its node's \
                     wall clock ({wall})"
                ));
            }
            if time.time > bound.latest {
                let ahead = time.ahead_of(wall);
                return Err(format!(
                    "event {id:?} was stamped {time:?}, which is {ahead} ahead of its \
                     node's wall clock"
                ));
            }
            Ok(())
        })
    }

    fn corrupted(&mut self, _: NodeId) {
        self.causes.disable();
    }
}

/// `timestamps_never_change`: a client receives the timestamp of its own event, and that timestamp never
/// changes.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct TimestampStability(CausalGraph<()>);

impl Invariant<ClockNode> for TimestampStability {
    fn observe(&mut self, step: &Step<'_, ClockNode>) -> Result<(), String> {
        self.0.check(step, |_, _| Ok(()))?;
        for (request, reply) in step.replies() {
            if reply.input != EventTrigger::Request(request) {
                return Err(format!(
                    "{request} returned {:?}, which is the event of another request",
                    reply.id
                ));
            }
            let Some(event) = self.0.event_by_id(reply.id) else { continue };
            if event.stamp != reply.stamp {
                let (id, now, then) = (reply.id, &reply.stamp, &event.stamp);
                return Err(format!(
                    "{request} returned {id:?} with the timestamp \
                     {now:?}, but that event was originally stamped {then:?}"
                ));
            }
        }
        Ok(())
    }

    fn corrupted(&mut self, _: NodeId) {
        self.0.disable();
    }
}

#[cfg(test)]
mod tests {
    use std::rc::Rc;

    use sim_core::Protocol;
    use sim_core::protocol::{Cluster, Effect};
    use sim_protocol_parts::testing::{request, step};

    use super::super::{
        Config, Event, EventId, EventTimestamps, EventTrigger, HybridTimestamp, LamportTimestamp,
        VectorTimestamp,
    };
    use super::*;

    const fn at(millis: u64) -> Time {
        Time::from_nanos(millis * 1_000_000)
    }

    const SENT: EventId = EventId { node: NodeId(0), number: 1 };

    /// Returns a send event on `n0` and the matching receive event on `n1`, whose wall clock is 5 ms behind. `change`
    /// modifies the timestamps of the receive event.
    fn pair(change: impl FnOnce(&mut EventTimestamps)) -> [Rc<Event>; 2] {
        let hybrid = |counter| HybridTimestamp { time: at(10), counter };
        let sent = EventTimestamps {
            wall: at(10),
            lamport: LamportTimestamp(1),
            vector: VectorTimestamp::with_entries(vec![1]),
            hybrid: hybrid(0),
        };
        let mut received = EventTimestamps {
            wall: at(5),
            lamport: LamportTimestamp(2),
            vector: VectorTimestamp::with_entries(vec![1, 1]),
            hybrid: hybrid(1),
        };
        change(&mut received);
        let id = EventId { node: NodeId(1), number: 1 };
        let sent = Event { id: SENT, input: EventTrigger::Request(request(1)), stamp: sent };
        [sent, Event { id, input: EventTrigger::Message(SENT), stamp: received }].map(Rc::new)
    }

    fn node(me: NodeId) -> ClockNode {
        ClockNode::new(me, &Cluster::new(vec![Config::default(); 3]))
    }

    fn check<I: Invariant<ClockNode> + Default>(events: &[Rc<Event>]) -> Result<(), String> {
        let mut check = I::default();
        events.iter().try_for_each(|event| {
            let effects = [Effect::Write { record: event.clone() }, Effect::Flush];
            check.observe(&step(event.id.node.0, &node(event.id.node), &effects))
        })
    }

    #[test]
    fn a_receive_event_must_be_later_than_its_send_event() {
        let right = pair(|_| {});
        assert_eq!(check::<LamportClockCondition>(&right), Ok(()));
        assert_eq!(check::<HybridClockCausality>(&right), Ok(()));
        let error =
            check::<LamportClockCondition>(&pair(|stamp| stamp.lamport = LamportTimestamp(1)));
        assert_eq!(
            error,
            Err("event n1#1 was stamped 1, which is not later than the timestamp \
                 of its causal predecessor n0#1 (1)"
                .into())
        );
        let error = check::<HybridClockCausality>(&pair(|stamp| stamp.hybrid.time = at(5)));
        assert_eq!(
            error,
            Err("event n1#1 was stamped 5.000ms+1, which is not later than the \
                 timestamp of its causal predecessor n0#1 (10.000ms+0)"
                .into())
        );
    }

    #[test]
    fn a_vector_counts_all_causes_and_no_others() {
        assert_eq!(check::<VectorClockCausality>(&pair(|_| {})), Ok(()));
        for vector in [vec![0, 1], vec![2, 1], vec![1, 1, 1]] {
            let error = check::<VectorClockCausality>(&pair(|stamp| {
                stamp.vector = VectorTimestamp::with_entries(vector)
            }));
            assert!(
                error
                    .expect_err("the vector is wrong")
                    .ends_with("but its causal history implies [1, 1]")
            );
        }
    }

    #[test]
    fn a_wrong_hybrid_time_or_counter_is_detected() {
        assert_eq!(check::<HybridClockAccuracy>(&pair(|_| {})), Ok(()));
        let error = check::<HybridClockAccuracy>(&pair(|stamp| stamp.hybrid.time = at(11)));
        assert_eq!(
            error,
            Err("event n1#1 was stamped 11.000ms+1, but the latest wall-clock \
                 reading in its causal history is 10.000ms"
                .into())
        );
        let error = check::<HybridClockAccuracy>(&pair(|stamp| stamp.hybrid.counter = 2));
        assert_eq!(
            error,
            Err("event n1#1 was stamped 10.000ms+2, but its logical counter should be at most 1"
                .into())
        );
    }

    #[test]
    fn a_hybrid_time_is_near_the_wall_clock() {
        let verdict = |millis| {
            check::<BoundedHybridClockDrift>(&pair(|stamp| stamp.hybrid.time = at(millis)))
        };
        assert_eq!(verdict(505), Ok(()));
        let error = "event n1#1 was stamped 506.000ms+1, which is 501ms ahead of its \
                     node's wall clock";
        assert_eq!(verdict(506), Err(error.into()));
        assert_eq!(
            verdict(4),
            Err("event n1#1 was stamped 4.000ms+1, which is behind its node's \
                 wall clock (5.000ms)"
                .into())
        );
    }

    #[test]
    fn a_client_gets_the_stamp_of_its_event() {
        let [sent, _] = pair(|_| {});
        let answer = |reply| [Effect::Reply { request: request(1), reply }];
        let mut check = TimestampStability::default();
        let node = node(NodeId(0));
        let write = [Effect::Write { record: sent.clone() }, Effect::Flush];
        assert_eq!(check.observe(&step(0, &node, &write)), Ok(()));
        assert_eq!(check.observe(&step(0, &node, &answer((*sent).clone()))), Ok(()));
        let later = EventTimestamps { lamport: LamportTimestamp(2), ..sent.stamp.clone() };
        let reply = answer(Event { stamp: later, ..*sent });
        let error = check.observe(&step(0, &node, &reply)).expect_err("another stamp");
        assert!(
            error.starts_with("c1#1 returned n0#1 with the timestamp wall 10.000ms, Lamport 2"),
            "{error}"
        );
    }
}
