//! The invariants and liveness property of sagas, checked against the disk records of all nodes.

use sim_core::check::Subscription;
use sim_protocol_parts::prelude::*;

use super::wire::{Message, Outcome, Record};
use super::{SagaNode, Service};

/// Returns the state of the node that took `step`, or `None` if that node is not a running service.
fn service<'a>(step: &Step<'a, SagaNode>) -> Option<&'a Service> {
    match step.state {
        Some(SagaNode::Service(service)) => Some(service),
        _ => None,
    }
}

/// Tracks which trips hold a reservation at which services.
#[derive(Clone, Default, Hash, Debug)]
struct ReservationTracker {
    /// For each service, its last observed incarnation and the trips that hold a reservation there.
    services: SortedMap<NodeId, (u32, SortedSet<RequestId>)>,
    /// The services that each trip must book, in order. A trip that is not in this map books all services.
    steps: BTreeMap<RequestId, Vec<NodeId>>,
    /// The coordinator's restart count when it was last observed. Used to detect a restart.
    coordinator: u32,
}

impl ReservationTracker {
    /// Updates the tracked reservations using the disk records written in `step`. If the node has just restarted, its
    /// recovered state is used as well. Calls `on_change` for each trip whose reservations changed.
    fn update(&mut self, step: &Step<'_, SagaNode>, mut on_change: impl FnMut(RequestId)) {
        for record in step.records() {
            match *record {
                Record::Steps(id, _, ref steps) => drop(self.steps.insert(id, steps.clone())),
                Record::Done { id, .. } => {
                    self.of(step.node).insert(id);
                    on_change(id);
                }
                Record::Undone(id) => {
                    self.of(step.node).remove(&id);
                    on_change(id);
                }
                _ => {}
            }
        }
        if let Some(SagaNode::Coordinator(node)) = step.state
            && self.coordinator != step.incarnation
        {
            self.coordinator = step.incarnation;
            self.steps.extend(node.trip_steps().map(|(id, steps)| (id, steps.to_vec())));
        }
        if let Some(service) = service(step) {
            let (incarnation, seats) = self.services.entry(step.node).or_default();
            if *incarnation != step.incarnation {
                let found: SortedSet<RequestId> = service.guests().collect();
                let changed = seats.difference(&found).merge(found.difference(seats));
                changed.copied().for_each(on_change);
                (*incarnation, *seats) = (step.incarnation, found);
            }
        }
    }

    fn of(&mut self, service: NodeId) -> &mut SortedSet<RequestId> {
        &mut self.services.entry(service).or_default().1
    }

    /// Iterates over the services that a trip must book, in order. Each service is paired with a flag that says whether
    /// it currently holds a reservation for the trip.
    fn reserved(&self, id: RequestId) -> impl DoubleEndedIterator<Item = (NodeId, bool)> {
        let steps = self.steps.get(&id);
        let defined = steps.into_iter().flatten().map(move |service| {
            let seats = self.services.get(service);
            (*service, seats.is_some_and(|(_, seats)| seats.contains(&id)))
        });
        let all = steps.is_none().then_some(&self.services).into_iter().flatten();
        defined.chain(all.map(move |(service, (_, seats))| (*service, seats.contains(&id))))
    }
}

/// `all_or_nothing`: once a trip's saga has ended, either every service holds a reservation for the
/// trip or none does.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SagaAtomicity {
    seats: ReservationTracker,
    /// For each trip whose saga has ended, whether the trip was successfully booked.
    ended: BTreeMap<RequestId, bool>,
    /// A reusable buffer for the trips that changed in the current step.
    changed: Vec<RequestId>,
}

impl SagaAtomicity {
    fn check(&self, id: RequestId) -> Result<(), String> {
        let Some(&is_booked) = self.ended.get(&id) else { return Ok(()) };
        match self.seats.reserved(id).find(|(_, reserved)| *reserved != is_booked) {
            Some((node, false)) => {
                Err(format!("trip {id} was booked, but {node} held no reservation for it"))
            }
            Some((node, true)) => Err(format!(
                "trip {id} was rolled back, but {node} still held a reservation for it"
            )),
            None => Ok(()),
        }
    }
}

impl Invariant<SagaNode> for SagaAtomicity {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, SagaNode>) -> Result<(), String> {
        self.seats.update(step, |id| self.changed.push(id));
        for record in step.records() {
            if let Record::Ended { id, outcome } = *record {
                self.ended.insert(id, outcome == Outcome::Booked);
                self.changed.push(id);
            }
        }
        let result = self.changed.iter().try_for_each(|id| self.check(*id));
        self.changed.clear();
        result
    }
}

/// `at_most_once_steps`: no service performs its step of a trip twice.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoDuplicateSteps {
    seats: ReservationTracker,
}

impl Invariant<SagaNode> for NoDuplicateSteps {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, SagaNode>) -> Result<(), String> {
        for record in step.records() {
            if let Record::Done { id, .. } = *record
                && self.seats.of(step.node).contains(&id)
            {
                return Err(format!("{} made a second reservation for trip {id}", step.node));
            }
        }
        self.seats.update(step, |_| {});
        Ok(())
    }
}

/// `reverse_compensation_order`: steps are compensated in reverse order.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct ReverseCompensationOrder {
    seats: ReservationTracker,
}

impl Invariant<SagaNode> for ReverseCompensationOrder {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, SagaNode>) -> Result<(), String> {
        for record in step.records() {
            let Record::Undone(id) = *record else { continue };
            let later = self.seats.reserved(id).rev();
            let mut later = later.take_while(|(service, _)| *service != step.node);
            if let Some((last, _)) = later.find(|(_, reserved)| *reserved) {
                return Err(format!(
                    "{} cancelled its reservation for trip {id} before {last} did, although \
                     steps must be undone in reverse order",
                    step.node
                ));
            }
        }
        self.seats.update(step, |_| {});
        Ok(())
    }
}

/// `isolated`: no booking is refused as sold out because of a trip that is later compensated (sagas
/// do not guarantee this, so `all` leaves it out).
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct SagaIsolation {
    days: BTreeMap<RequestId, Key>,
    /// Tracks the trips that were rejected while another trip held a seat. The key is a service and the trip that holds
    /// the seat. The value is the last trip for the same day that the service rejected as sold out.
    rejected_while_held: BTreeMap<(NodeId, RequestId), RequestId>,
}

impl Invariant<SagaNode> for SagaIsolation {
    fn observe(&mut self, step: &Step<'_, SagaNode>) -> Result<(), String> {
        for record in step.records() {
            match *record {
                Record::Begun { id, day } => drop(self.days.insert(id, day)),
                Record::Undone(id) => {
                    if let Some(other) = self.rejected_while_held.get(&(step.node, id)) {
                        return Err(format!(
                            "{} rejected trip {other} as sold out, but later cancelled \
                             the reservation for trip {id}",
                            step.node
                        ));
                    }
                }
                _ => {}
            }
        }
        for message in step.messages() {
            if let (Message::Full(id), Some(service)) = (message, service(step))
                && let Some(day) = self.days.get(id)
            {
                let guests = service.guests_on(*day).map(|guest| ((step.node, guest), *id));
                self.rejected_while_held.extend(guests);
            }
        }
        Ok(())
    }
}

/// `sagas_terminate`: eventually, no trip is partially booked: each has a reservation at every service or at none.
#[derive(Clone, Default, Hash, Debug)]
pub struct SagaTermination {
    seats: ReservationTracker,
    /// The trips that hold reservations at only some of their services.
    partial: SortedSet<RequestId>,
    /// A reusable buffer for the trips that changed in the current step.
    changed: Vec<RequestId>,
    since: Option<Time>,
}

impl LivenessChecker<SagaNode> for SagaTermination {
    fn subscription(&self) -> Subscription {
        Subscription::WRITES
    }

    fn observe(&mut self, step: &Step<'_, SagaNode>) {
        self.seats.update(step, |id| self.changed.push(id));
        for id in self.changed.drain(..) {
            match self.seats.reserved(id).map(|(_, reserved)| reserved).all_equal() {
                true => self.partial.remove(&id),
                false => self.partial.insert(id),
            };
        }
        self.since = self.partial.is_empty().then(|| self.since.unwrap_or(step.time));
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    fn waiting_for(&self) -> String {
        match self.partial.first() {
            Some(id) => format!("trip {id} has reservations at only some of the services"),
            None => {
                "every trip has a reservation at either all of the services or none of them".into()
            }
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(if self.partial.is_empty() { "too late" } else { "partial trip" })
    }
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;
    use sim_core::protocol::{Destination, Effect};

    use super::super::testing::{ID, X, node};
    use super::*;
    use sim_protocol_parts::testing::step;

    fn writes(records: &[Record]) -> Vec<Effect<SagaNode>> {
        records.iter().map(|record| Effect::Write { record: record.clone() }).collect()
    }

    const DONE: Record = Record::Done { id: ID, day: X };
    const UNDONE: Record = Record::Undone(ID);

    const fn ended(outcome: Outcome) -> Record {
        Record::Ended { id: ID, outcome }
    }

    /// Tests invariant `I` on a synthetic run. Two services start, and then each record in `records` is written by the
    /// node that it is paired with.
    fn run_check<I: Invariant<SagaNode> + Default>(
        records: &[(u32, Record)],
    ) -> Result<(), String> {
        let mut check = I::default();
        let starts = [1, 2].map(|service| (service, None));
        let wrote = records.iter().map(|(node, record)| (*node, Some(record.clone())));
        starts.into_iter().chain(wrote).try_for_each(|(me, record)| {
            check.observe(&step(me, &*node(me, None), &writes(record.as_slice())))
        })
    }

    #[test]
    fn all_services_have_a_seat_or_none() {
        const BOOKED: Record = ended(Outcome::Booked);
        const SOLD_OUT: Record = ended(Outcome::SoldOut);
        let run_check = run_check::<SagaAtomicity>;
        assert_eq!(run_check(&[(1, DONE), (2, DONE), (0, BOOKED)]), Ok(()));
        assert_eq!(run_check(&[(1, DONE), (1, UNDONE), (0, SOLD_OUT)]), Ok(()));
        let error = run_check(&[(1, DONE), (0, BOOKED)]).expect_err("n2 has no reservation");
        assert_eq!(error, "trip c1#1 was booked, but n2 held no reservation for it");
        let error =
            run_check(&[(0, SOLD_OUT), (1, DONE)]).expect_err("the step came after the end");
        assert_eq!(error, "trip c1#1 was rolled back, but n1 still held a reservation for it");
    }

    #[test]
    fn a_seat_outlives_a_crash() {
        let mut check = SagaAtomicity::default();
        let mut observe = |me, incarnation, state: &SagaNode, record: Record| {
            let effects = writes(&[record]);
            check.observe(&Step { incarnation, ..step(me, state, &effects) })
        };
        let mut service = node(1, None);
        assert_eq!(observe(1, 0, &service, DONE), Ok(()));
        assert_eq!(observe(0, 0, &node(0, None), ended(Outcome::Booked)), Ok(()));
        let other = Record::Undone(RequestId { client: ClientId(1), number: 1 });
        assert!(observe(1, 1, &service, other.clone()).is_err(), "the seat was lost in the crash");
        service.restart_from([DONE]);
        assert_eq!(observe(1, 2, &service, other), Ok(()));
    }

    #[test]
    fn no_step_is_performed_twice_and_steps_are_undone_in_reverse_order() {
        assert!(run_check::<NoDuplicateSteps>(&[(1, DONE), (2, DONE), (1, UNDONE)]).is_ok());
        assert!(run_check::<NoDuplicateSteps>(&[(1, DONE), (1, DONE)]).is_err());
        let run_check = run_check::<ReverseCompensationOrder>;
        assert_eq!(run_check(&[(1, DONE), (2, DONE), (2, UNDONE), (1, UNDONE)]), Ok(()));
        let error = run_check(&[(1, DONE), (2, DONE), (1, UNDONE)]).expect_err("n2 has its seat");
        assert_eq!(
            error,
            "n1 cancelled its reservation for trip c1#1 before n2 did, although steps must be \
             undone in reverse order"
        );
    }

    #[test]
    fn a_client_is_rejected_because_of_a_trip_that_is_undone_later() {
        let (mut check, mut service) = (SagaIsolation::default(), node(1, None));
        service.restart_from([DONE]);
        let id = RequestId { client: ClientId(1), number: 1 };
        let begun = writes(&[Record::Begun { id, day: X }]);
        assert_eq!(check.observe(&step(0, &*node(0, None), &begun)), Ok(()));
        let full = Effect::Send { to: Destination::Others, message: Message::Full(id) };
        assert_eq!(check.observe(&step(1, &*service, &[full])), Ok(()));
        let error = check.observe(&step(1, &*service, &writes(&[UNDONE])));
        assert_eq!(
            error,
            Err("n1 rejected trip c2#1 as sold out, but later cancelled the reservation for \
                 trip c1#1"
                .into())
        );
    }

    #[test]
    fn no_trip_may_stay_half_booked() {
        let mut liveness = SagaTermination::default();
        let mut update = |me, records: &[Record]| {
            liveness.observe(&step(me, &*node(me, None), &writes(records)));
            liveness.met_since().is_some()
        };
        assert!(update(1, &[]) && update(2, &[]));
        assert!(!update(1, &[DONE]) && update(2, &[DONE]));
        assert!(!update(2, &[UNDONE]) && update(1, &[UNDONE]));
    }
}
