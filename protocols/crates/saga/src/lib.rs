//! Sagas (Garcia-Molina and Salem 1987). A saga is a long-running transaction that holds no locks. If one of its steps
//! fails, it undoes (*compensates*) the steps that have already completed.
//!
//! `README.md`, which `sim list saga` prints, has the assumptions and references.
//!
//! # Guarantees
//!
//! In this example, a client books a trip, which requires a booking with each of several services in turn. Eventually,
//! the trip is booked either with all of the services or with none, even if nodes crash and messages are lost. Each
//! service performs its step at most once, and steps are compensated in reverse order.
//!
//! Because sagas hold no locks, they do **not** provide isolation. Seats are taken as soon as they are booked, before
//! the whole trip is confirmed. Another client may therefore find a day sold out because of a trip that is later
//! cancelled.
//!
//! # How it works
//!
//! The coordinator calls the services in order. If a service is sold out or times out, the coordinator asks each
//! service to undo its step, starting with the service that failed and working backwards. A service that timed out must
//! be included, because it may have performed its step anyway, or may do so when a delayed request arrives. For the
//! same reason, a service remembers every cancellation, even if it has not yet received the booking.
//!
//! The coordinator logs the start of a trip, the start of compensation and the outcome, but not the individual steps.
//! After a crash, it starts the trip again from the first service, and any service that has already performed its step
//! simply confirms it again. If the crash happened during compensation, the coordinator starts compensating again from
//! the last service.
//!
//! A saga *definition* is a named, ordered list of services. The coordinator logs each definition. It also logs a
//! trip's list of steps before it starts the trip, so changing a definition does not affect trips in progress. A
//! booking that does not name a definition uses all of the services.
//!
//! # Differences from the paper
//!
//! * In the paper, a saga runs against a single database on behalf of one client, and the database keeps the saga's
//!   log. Here, the services are separate nodes, and each service records the steps that it has performed.
//! * There are no save points, so compensation always continues all the way back to the trip's first step.

mod checks;
mod coordinator;
mod definitions;
mod early;
mod flaw;
mod highlight;
mod renames;
mod rules;
mod service;
mod subject;
#[cfg(test)]
mod testing;
mod usage;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{
    NoDuplicateSteps, ReverseCompensationOrder, SagaAtomicity, SagaIsolation, SagaTermination,
};
pub use self::coordinator::Coordinator;
pub use self::flaw::Flaw;
pub use self::service::Service;
pub use self::subject::SagaSubject;
pub use self::wire::{
    BookingRequest, Message, Outcome, Record, Reply, Request, SagaDefinitionName, Timer,
};

sim_protocol_parts::engine!(SagaSubject);

/// The ID of the coordinator node. All other nodes are services, and a trip is booked with them in order of node ID.
pub const COORDINATOR: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// How long the coordinator waits for a service before retrying.
    pub retry: Duration,
    /// The number of unanswered requests to one service after which the coordinator gives up on a trip.
    pub attempts: u32,
    /// The number of seats that each service has per day.
    pub seats: usize,
    /// The known bug to switch on, if any.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { retry: Duration::from_millis(100), attempts: 3, seats: 3, flaw: None }
    }
}

/// A node that acts as either the coordinator or a service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum SagaNode {
    /// Executes and compensates the steps of each trip.
    Coordinator(Coordinator),
    /// Performs one step of each trip.
    Service(Service),
}

impl Protocol for SagaNode {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = Reply;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        match me {
            COORDINATOR => {
                let services = cluster.peers(me).into_iter().collect();
                Self::Coordinator(Coordinator::new(config, services))
            }
            _ => Self::Service(Service::new(config)),
        }
    }

    fn restore(&mut self, found: RecoveredRecords<Record>) {
        for record in found.records() {
            match self {
                Self::Coordinator(coordinator) => coordinator.restore(record),
                Self::Service(service) => service.restore(&record),
            }
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self {
            Self::Coordinator(coordinator) => coordinator.resume(cx),
            Self::Service(service) => service.resume(cx),
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match (self, message) {
            (Self::Service(node), Message::Do { id, day }) => node.on_do(cx, id, day),
            (Self::Service(node), Message::Undo(id)) => node.on_undo(cx, id),
            (Self::Coordinator(node), Message::Done(id)) => node.on_done(cx, from, id),
            (Self::Coordinator(node), Message::Full(id)) => node.on_full(cx, from, id),
            (Self::Coordinator(node), Message::Undone(id)) => node.on_undone(cx, from, id),
            // Ignore messages meant for another role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Silence(id): Timer) {
        if let Self::Coordinator(coordinator) = self {
            coordinator.on_timeout(cx, id);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_request(cx, id, request),
            Self::Service(_) => cx.redirect(id, Some(COORDINATOR)),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Coordinator(_) => "coordinator",
            Self::Service(_) => "service",
        }
    }
}
