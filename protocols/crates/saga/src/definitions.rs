//! Named saga definitions. A definition lists the steps of a saga, and a booking refers to it by name.

use sim_core::context::EffectAdapter;
use sim_protocol_parts::prelude::*;

use super::{BookingRequest, COORDINATOR, Config, Message, Outcome, Record, SagaNode, Timer};

/// The name by which a booking refers to a saga definition.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, CustomDebug)]
#[debug("{_0}")]
pub struct SagaDefinitionName(pub String);

/// A client's request.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[non_exhaustive]
pub enum Request {
    /// Books a seat at every service, in node order.
    #[debug("{_0:?}")]
    Book(BookingRequest),
    /// Books a trip using the named definition.
    #[debug("{_0:?} as {_1:?}")]
    BookAs(BookingRequest, SagaDefinitionName),
    /// Defines a saga that books a seat at each of these services, in order. Trips in progress keep their original
    /// steps.
    #[debug("define {_0:?} {}", _1.iter().format(","))]
    Define(SagaDefinitionName, Vec<NodeId>),
}

/// The reply to a client.
#[derive(Clone, Copy, PartialEq, Eq, CustomDebug)]
#[non_exhaustive]
pub enum Reply {
    /// The trip's saga has ended with this outcome.
    #[debug("{_0:?}")]
    Ended(Outcome),
    /// The definition has been stored durably.
    #[debug("defined")]
    Defined,
    /// No definition has the requested name.
    #[debug("unknown")]
    Unknown,
}

/// A record on disk.
#[derive(Clone, PartialEq, Eq, CustomDebug)]
#[non_exhaustive]
pub enum NamedSagaRecord {
    /// A record of a saga's progress.
    #[debug("{_0:?}")]
    Saga(Record),
    /// A new or updated definition.
    #[debug("Defined({_0}, {_1:?}, {})", _2.iter().format(","))]
    Defined(RequestId, SagaDefinitionName, Vec<NodeId>),
    /// Records that a booking was rejected because its definition did not exist. This ensures that a delayed duplicate
    /// of the request is also rejected.
    #[debug("Unknown({_0})")]
    Unknown(RequestId),
    /// The definition and steps of a trip that is about to start.
    #[debug("Steps({_0}, {_1:?}, {})", _2.iter().format(","))]
    Steps(RequestId, SagaDefinitionName, Vec<NodeId>),
}

/// A saga node that also supports named definitions.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct NamedSagaNode(pub(super) SagaNode);

/// Gives the invariants uniform access to [`SagaNode`] and [`NamedSagaNode`].
pub trait SagaProtocol: Protocol<Message = Message> {
    /// Returns the underlying coordinator or service.
    fn saga(&self) -> &SagaNode;

    /// Extracts the saga record from `record`, if it contains one.
    fn record(record: &Self::Record) -> Option<Record>;

    /// If `record` stores the steps of a new trip, returns the trip's ID and the services that it will call. No such
    /// record is written for a trip that uses the default steps.
    fn steps(record: &Self::Record) -> Option<(RequestId, &[NodeId])> {
        let _ = record;
        None
    }
}

impl SagaProtocol for SagaNode {
    fn saga(&self) -> &SagaNode {
        self
    }

    fn record(record: &Record) -> Option<Record> {
        Some(*record)
    }
}

impl SagaProtocol for NamedSagaNode {
    fn saga(&self) -> &SagaNode {
        &self.0
    }

    fn record(record: &NamedSagaRecord) -> Option<Record> {
        match record {
            NamedSagaRecord::Saga(record) => Some(*record),
            _ => None,
        }
    }

    fn steps(record: &NamedSagaRecord) -> Option<(RequestId, &[NodeId])> {
        match record {
            NamedSagaRecord::Steps(id, _, steps) => Some((*id, steps)),
            _ => None,
        }
    }
}

/// Converts the effects of the inner [`SagaNode`] to effects of [`NamedSagaNode`].
struct SagaEffectAdapter;

impl EffectAdapter<SagaNode> for SagaEffectAdapter {
    type Outer = NamedSagaNode;

    fn message(&mut self, message: Message) -> Message {
        message
    }

    fn timer(&mut self, timer: Timer) -> Timer {
        timer
    }

    fn record(&mut self, record: Record) -> NamedSagaRecord {
        NamedSagaRecord::Saga(record)
    }

    fn reply(&mut self, cx: &mut Context<NamedSagaNode>, id: RequestId, outcome: Outcome) {
        cx.reply(id, Reply::Ended(outcome));
    }
}

impl Protocol for NamedSagaNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = NamedSagaRecord;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        Self(SagaNode::new(me, cluster))
    }

    fn restore(&mut self, found: RecoveredRecords<NamedSagaRecord>) {
        for entry in found.records() {
            match (&mut self.0, entry) {
                (SagaNode::Coordinator(node), NamedSagaRecord::Saga(record)) => {
                    node.restore(&record)
                }
                (SagaNode::Service(node), NamedSagaRecord::Saga(record)) => node.restore(&record),
                (SagaNode::Coordinator(node), NamedSagaRecord::Defined(id, name, steps)) => {
                    node.define(id, name, steps);
                }
                (SagaNode::Coordinator(node), NamedSagaRecord::Steps(id, name, steps)) => {
                    node.pin_steps(id, name, steps);
                }
                (SagaNode::Coordinator(node), NamedSagaRecord::Unknown(id)) => node.answer(id),
                (SagaNode::Service(_), _) => {}
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.within(&mut SagaEffectAdapter, |cx| self.0.on_start(cx));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        cx.within(&mut SagaEffectAdapter, |cx| self.0.on_message(cx, from, message));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: Timer) {
        cx.within(&mut SagaEffectAdapter, |cx| self.0.on_timer(cx, timer));
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        let SagaNode::Coordinator(node) = &mut self.0 else {
            return cx.redirect(id, Some(COORDINATOR));
        };
        let trip = match request {
            Request::Book(trip) => trip,
            // This request is a retry, so keep the steps that were chosen for the trip the first time.
            Request::BookAs(trip, _) if node.knows(id) => trip,
            Request::BookAs(..) if node.has_answered(id) => return cx.reply(id, Reply::Unknown),
            Request::BookAs(trip, name) => {
                let Some(steps) = node.definitions.get(&name).cloned() else {
                    cx.persist(NamedSagaRecord::Unknown(id));
                    node.answer(id);
                    return cx.reply(id, Reply::Unknown);
                };
                // This record is flushed together with the `Begun` record that follows.
                cx.write(NamedSagaRecord::Steps(id, name.clone(), steps.clone()));
                node.pin_steps(id, name, steps);
                trip
            }
            Request::Define(name, steps) => {
                if !node.has_answered(id) {
                    cx.persist(NamedSagaRecord::Defined(id, name.clone(), steps.clone()));
                    node.define(id, name, steps);
                }
                return cx.reply(id, Reply::Defined);
            }
        };
        cx.within(&mut SagaEffectAdapter, |cx| self.0.on_request(cx, id, trip));
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        self.0.role()
    }
}

/// The variants that wrap a plain [`SagaNode`] value have the same hash as the wrapped value. A run's fingerprint
/// includes the hashes of its requests, replies and records, so this leaves the fingerprint unchanged for runs that do
/// not use named definitions.
impl Hash for Request {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Book(trip) => trip.hash(state),
            Self::BookAs(trip, name) => (trip, name).hash(state),
            Self::Define(name, steps) => (name, steps).hash(state),
        }
    }
}

impl Hash for Reply {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Ended(outcome) => outcome.hash(state),
            Self::Defined => "defined".hash(state),
            Self::Unknown => "unknown".hash(state),
        }
    }
}

impl Hash for NamedSagaRecord {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Self::Saga(record) => record.hash(state),
            Self::Unknown(id) => ("unknown", id).hash(state),
            Self::Defined(id, name, steps) | Self::Steps(id, name, steps) => {
                (std::mem::discriminant(self), id, name, steps).hash(state);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{ID, X};
    use super::*;
    use sim_protocol_parts::testing::{TestNode, request};

    fn name() -> SagaDefinitionName {
        SagaDefinitionName("tour".into())
    }

    fn define(node: &mut TestNode<NamedSagaNode>, number: u32, steps: &[u32]) -> Vec<String> {
        let steps = steps.iter().copied().map(NodeId).collect();
        node.deliver_request(number, Request::Define(name(), steps))
    }

    /// Creates the coordinator of a cluster with three services, and defines a saga named `tour` that calls service 3
    /// and then service 1.
    fn coordinator() -> TestNode<NamedSagaNode> {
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
        let steps = NamedSagaRecord::Steps(ID, name(), vec![NodeId(2), NodeId(1)]);
        let begun = NamedSagaRecord::Saga(Record::Begun { id: ID, day: X });
        let failed = NamedSagaRecord::Saga(Record::Failed { id: ID, outcome: Outcome::GivenUp });
        let mut node: TestNode<NamedSagaNode> = TestNode::new(0, 4, Config::default());
        assert_eq!(sent(node.restart_from([steps, begun, failed])), ["-> n1 Undo(c1#1)"]);
    }
}
