//! Named saga definitions. A definition lists the steps of a saga, and a booking refers to it by name.

use sim_protocol_parts::prelude::*;

use super::wire::{Record, Reply, Request, SagaDefinitionName};
use super::{Coordinator, SagaNode};

impl Coordinator {
    /// Stores a definition, or starts a trip with the steps that the request selects.
    pub(super) fn on_request(
        &mut self,
        cx: &mut Context<SagaNode>,
        id: RequestId,
        request: Request,
    ) {
        match request {
            Request::Book(trip) => self.book(cx, id, trip),
            // This request is a retry, so keep the steps that were chosen for the trip the first time.
            Request::BookAs(trip, _) if self.knows(id) => self.book(cx, id, trip),
            Request::BookAs(..) if self.has_answered(id) => cx.reply(id, Reply::Unknown),
            Request::BookAs(trip, name) => {
                let Some(steps) = self.definitions.get(&name).cloned() else {
                    cx.persist(Record::Unknown(id));
                    self.answer(id);
                    return cx.reply(id, Reply::Unknown);
                };
                // This record is flushed together with the `Begun` record that follows.
                cx.write(Record::Steps(id, name.clone(), steps.clone()));
                self.pin_steps(id, name, steps);
                self.book(cx, id, trip);
            }
            Request::Define(name, steps) => {
                if !self.has_answered(id) {
                    cx.persist(Record::Defined(id, name.clone(), steps.clone()));
                    self.define(id, name, steps);
                }
                cx.reply(id, Reply::Defined);
            }
        }
    }

    pub(super) fn define(&mut self, id: RequestId, name: SagaDefinitionName, steps: Vec<NodeId>) {
        self.answer(id);
        self.definitions.insert(name, steps);
    }

    /// Records the steps of a trip that is about to start, so that later changes to its definition do not affect it.
    pub(super) fn pin_steps(
        &mut self,
        id: RequestId,
        name: SagaDefinitionName,
        steps: Vec<NodeId>,
    ) {
        self.trip_steps.insert(id, (name, steps));
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{ID, X};
    use super::super::{BookingRequest, Config, Message, Outcome};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    fn name() -> SagaDefinitionName {
        SagaDefinitionName("tour".into())
    }

    fn define(node: &mut TestNode<SagaNode>, number: u32, steps: &[u32]) -> Vec<String> {
        let steps = steps.iter().copied().map(NodeId).collect();
        node.deliver_request(number, Request::Define(name(), steps))
    }

    /// Creates the coordinator of a cluster with three services, and defines a saga named `tour` that calls service 3
    /// and then service 1.
    fn coordinator() -> TestNode<SagaNode> {
        let mut node = TestNode::new(0, 4, Config::default());
        let defined = ["write Defined(c1#1, tour, n3,n1)", "flush", "=> c1#1 defined"];
        assert_eq!(define(&mut node, 1, &[3, 1]), defined);
        node
    }

    fn sent(effects: Vec<String>) -> Vec<String> {
        effects.into_iter().filter(|effect| effect.starts_with("->")).collect()
    }

    #[test]
    fn a_trip_visits_the_services_of_its_definition_in_their_order() {
        let mut node = coordinator();
        let id = request(2);
        let begins = node.deliver_request(2, Request::BookAs(BookingRequest(X), name()));
        assert_eq!(begins[0], "write Steps(c1#2, tour, n3,n1)");
        assert_eq!(sent(begins), ["-> n3 Do(c1#2, x)"]);
        assert_eq!(sent(node.deliver_message(3, Message::Done(id))), ["-> n1 Do(c1#2, x)"]);
        assert_eq!(sent(node.deliver_message(1, Message::Full(id))), ["-> n1 Undo(c1#2)"]);
        assert_eq!(sent(node.deliver_message(1, Message::Undone(id))), ["-> n3 Undo(c1#2)"]);
        let ends = node.deliver_message(3, Message::Undone(id));
        assert_eq!(ends.last(), Some(&"=> c1#2 sold_out".to_owned()));
        let other = node.deliver_request(
            3,
            Request::BookAs(BookingRequest(X), SagaDefinitionName("walk".into())),
        );
        assert_eq!(other, ["write Unknown(c1#3)", "flush", "=> c1#3 unknown"]);
        assert_eq!(
            sent(node.deliver_request(4, Request::Book(BookingRequest(X)))),
            ["-> n1 Do(c1#4, x)"]
        );
    }

    #[test]
    fn a_trip_keeps_the_steps_with_which_it_began() {
        let mut node = coordinator();
        node.deliver_request(2, Request::BookAs(BookingRequest(X), name()));
        define(&mut node, 3, &[2]);
        assert_eq!(define(&mut node, 1, &[3, 1]), ["=> c1#1 defined"], "a delayed retry");
        assert_eq!(sent(node.deliver_message(3, Message::Done(request(2)))), ["-> n1 Do(c1#2, x)"]);
        assert_eq!(
            sent(node.deliver_request(4, Request::BookAs(BookingRequest(X), name()))),
            ["-> n2 Do(c1#4, x)"]
        );
    }

    #[test]
    fn a_restarted_coordinator_knows_the_steps_of_a_trip() {
        let steps = Record::Steps(ID, name(), vec![NodeId(2), NodeId(1)]);
        let begun = Record::Begun { id: ID, day: X };
        let failed = Record::Failed { id: ID, outcome: Outcome::GivenUp };
        let mut node: TestNode<SagaNode> = TestNode::new(0, 4, Config::default());
        assert_eq!(sent(node.restart_from([steps, begun, failed])), ["-> n1 Undo(c1#1)"]);
    }
}
