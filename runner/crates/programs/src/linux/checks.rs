//! Lists the properties of the `linux` protocol, and defines those that concern the servers themselves.

use sim_core::check::{Invariant, Step, Subscription};
use sim_core::subject::{Described, Property};

use super::{RealServerSubject, Server};
use crate::workloads::checks::{self, with_workloads};

/// A client program can implement any workload, so these include the properties of all of them.
pub(super) const PROPERTIES: &[Property<RealServerSubject>] = with_workloads![
    Property::of_the_history(
        "balanced",
        "no money is created or lost, and no account is overdrawn (for `transfer` requests)",
        checks::balanced
    ),
    Property::of_the_history(
        "no_lost_messages",
        "every acknowledged element is dequeued or drained (for `enqueue` requests)",
        checks::no_lost_messages
    ),
    Property::invariant::<NoUnexpectedExit>(),
    Property::invariant::<ReportedAssertions>(),
];

/// `stays_up`: no server ends, deadlocks or loses a child process to a crash, unless its disk has failed or was damaged.
#[derive(Clone, Default, Hash, Described)]
struct NoUnexpectedExit;

impl Invariant<Server> for NoUnexpectedExit {
    fn observe(&mut self, step: &Step<'_, Server>) -> Result<(), String> {
        step.state.and_then(Server::unexpected_exit).map_or(Ok(()), |exit| Err(exit.into()))
    }
}

/// `assertions`: no assertion or `check` command fails, and no forbidden line is logged (always checked).
///
/// A node ends the run itself when one fails, so that no scenario can overlook it. This only declares the name.
#[derive(Clone, Default, Hash, Described)]
struct ReportedAssertions;

impl Invariant<Server> for ReportedAssertions {
    fn observe(&mut self, _: &Step<'_, Server>) -> Result<(), String> {
        Ok(())
    }

    fn subscription(&self) -> Subscription {
        Subscription::to(&[])
    }
}
