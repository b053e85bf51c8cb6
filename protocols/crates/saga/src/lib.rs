//! Sagas: long transactions that hold no locks; when a step fails, the finished ones are
//! compensated (Garcia-Molina and Salem 1987).
//!
//! # Guarantees
//!
//! A trip is booked at one service after another. In the end it is booked at all of them or at
//! none, even if nodes crash and messages are lost, and each service performs its step once. Steps
//! are compensated in reverse order.
//!
//! Sagas do **not** isolate: the seats of a trip are taken while it is under way, so another client
//! may be told that a day is full because of a trip that is compensated later. That is the price of
//! holding no locks.
//!
//! # How it works
//!
//! The coordinator sends a request to one service after another. If a service has no seat, or does
//! not answer for too long, the coordinator compensates the trip: from this service back to the
//! first, each undoes its step. A service that did not answer may have performed its step
//! nevertheless, or may perform it later, when a delayed copy of the request arrives. So it is told
//! to undo the step too, and a service remembers each trip that it was told to undo, even if the
//! request for it has not arrived yet.
//!
//! The coordinator logs that a trip has begun, that it is being compensated, and its outcome, but
//! not how far it is. After a crash it starts again at the first service, and services that have
//! performed their step confirm it once more; or it compensates from the last service.
//!
//! A definition names the services of one kind of trips, and their order. The coordinator logs it, and logs the steps of
//! each such trip before that begins: they stay the same when the kind is defined anew. A request without a definition
//! visits all services.
//!
//! # Assumptions
//!
//! Nodes crash and restart with their disks; messages are lost, delayed, duplicated and reordered.
//! No node is Byzantine. A service can undo each of its steps at any later time.
//!
//! # Differences from the paper
//!
//! * There a saga belongs to one client of one database, which keeps its log. Here services are
//!   separate nodes, and each keeps a record of the steps that it has performed.
//! * There are no save points: compensation goes back to the beginning.
//!
//! # Read first
//!
//! Hector Garcia-Molina and Kenneth Salem, *Sagas*, SIGMOD 1987, §2 and §4.

mod checks;
mod coordinator;
mod early;
pub mod flaw;
mod kinds;
mod released;
mod rules;
mod service;
mod subject;
#[cfg(test)]
mod testing;
mod wire;

use sim_protocol_parts::prelude::*;

pub use self::checks::{AllOrNothing, AllSettled, DoneOnce, Isolated, LastFirst, Settled};
pub use self::coordinator::Coordinator;
pub use self::kinds::{Entry, Name, Node, Reply, Request, Sagas};
pub use self::released::Flaw;
pub use self::service::Service;
pub use self::subject::{KindsOfTrips, Trips};
pub use self::wire::{Message, Outcome, Record, Timer, Trip};

sim_protocol_parts::engine!(KindsOfTrips);

/// The coordinator: the first node. All others are services, in the order in which trips visit
/// them.
pub const COORDINATOR: NodeId = NodeId(0);

/// The settings of a node.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// Time after which the coordinator repeats a request to a service.
    pub retry: Duration,
    /// Unanswered requests to one service after which a trip is given up.
    pub attempts: u32,
    /// Seats per day and service.
    pub seats: usize,
    /// The flaw to run with.
    pub flaw: Option<Flaw>,
}

impl Default for Config {
    fn default() -> Self {
        Self { retry: Duration::from_millis(100), attempts: 3, seats: 3, flaw: None }
    }
}

/// A node: the coordinator or a service.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Saga {
    /// Leads trips from service to service.
    Coordinator(Coordinator),
    /// Performs one step of each trip.
    Service(Service),
}

impl Protocol for Saga {
    type Config = Config;
    type Message = Message;
    type Timer = Timer;
    type Request = Trip;
    type Reply = Outcome;
    type Record = Record;

    fn new(me: NodeId, cluster: &Cluster<Config>) -> Self {
        let config = *cluster.config(me);
        let flaw = released::flaw_of(cluster.mutant(me), config.flaw);
        match me {
            COORDINATOR => {
                let services = cluster.peers(me).into_iter().collect();
                Self::Coordinator(Coordinator::new(config, flaw, services))
            }
            _ => Self::Service(Service::new(config, flaw)),
        }
    }

    fn restore(&mut self, found: Recovered<Record>) {
        for record in found.records() {
            match self {
                Self::Coordinator(coordinator) => coordinator.restore(&record),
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
            // Sent to the wrong role.
            _ => {}
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, Timer::Silence(id): Timer) {
        if let Self::Coordinator(coordinator) = self {
            coordinator.on_timeout(cx, id);
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, trip: Trip) {
        match self {
            Self::Coordinator(coordinator) => coordinator.on_request(cx, id, trip),
            Self::Service(_) => cx.redirect(id, Some(COORDINATOR)),
        }
    }

    fn kind(message: &Message) -> Kind {
        message.kind()
    }

    fn role(&self) -> &'static str {
        match self {
            Self::Coordinator(_) => "coordinator",
            Self::Service(_) => "service",
        }
    }
}
