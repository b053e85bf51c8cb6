//! Watches a run without faults, to find out when its system is serving and when each node is busy.

use std::ops::Range;

use sim_core::events::{Effect, Event, Input, Message, Observer};
use sim_core::process::host::PACKET_KINDS;
use sim_core::{Duration, MachineId, NodeId, ProcessStatus, Time};
use sim_probe::server::ServerState;
use sim_scenario::each::{NodePresence, ObservedNode, Rehearsal};

use super::runnable::{RunSetup, RunnableScenario};
use super::startup;
use crate::run::programs::Machines;

/// The packets that a program sees. The kernel sends the others by itself.
const PAYLOADS: [&str; 2] = ["Data", "Datagram"];

/// Runs a seed until the end of `period`. No property is checked, because the first row of the table does that.
pub(super) fn rehearse(runs: &RunnableScenario, seed: u64, period: Range<Time>) -> Rehearsal {
    let watch = |setup: &mut RunSetup| {
        setup.cutoff = period.end;
        setup.observe(ActivityWatcher {
            from: period.start,
            has_packets: runs.facts.messages == PACKET_KINDS,
            has_clients: setup.plan.world.clients.count > 0,
            pending: 0,
            nodes: vec![Activity::default(); setup.plan.world.nodes as usize],
        })
    };
    runs.run_unchecked(seed, watch, |run, watcher| {
        let is_linux = runs.scenario.kind().is_linux();
        let machines = run.continuation().filter(|_| is_linux).map(|run| Machines::of(run));
        let machines = machines.unwrap_or_default();
        let observed = |(node, activity): (u32, &Activity)| ObservedNode {
            busy_at: activity.moment().unwrap_or(period.start),
            role: activity.role,
            presence: match machines.report(NodeId(node)).map(|report| report.server.state) {
                _ if run.status(MachineId(node)) != ProcessStatus::Up => NodePresence::Nothing,
                Some(ServerState::Completed) => NodePresence::Nothing,
                Some(ServerState::Absent) | None => NodePresence::Process,
                Some(_) => NodePresence::Server,
            },
        };
        let nodes = (0..).zip(&watcher.borrow().nodes).map(observed).collect();
        Rehearsal { serving: startup::serving(run).unwrap_or(Time::ZERO), nodes }
    })
}

/// Finds the first input of each node while a request is in progress, and what that node sends next.
struct ActivityWatcher {
    from: Time,
    /// Whether the messages are the packets of a simulated kernel.
    has_packets: bool,
    /// Without clients, any payload counts as a part of a request.
    has_clients: bool,
    /// The number of requests in progress.
    pending: usize,
    nodes: Vec<Activity>,
}

#[derive(Clone, Default)]
struct Activity {
    received: Option<Time>,
    sent: Option<Time>,
    /// The role after the input, or the latest one if there was none.
    role: &'static str,
}

impl Activity {
    /// Halfway between the input and the output, the node has begun its work, but nobody knows the result. If both are in
    /// one step, the output is on its way just afterwards.
    fn moment(&self) -> Option<Time> {
        let received = self.received?;
        let work = self.sent.map_or(Duration::ZERO, |sent| sent.since(received));
        let micros = (received.as_nanos() + work.as_nanos() / 2) / 1_000 + 1;
        Some(Time::ZERO + Duration::from_micros(micros))
    }
}

impl ActivityWatcher {
    fn is_payload(&self, message: &Message<'_>) -> bool {
        !self.has_packets || PAYLOADS.contains(&PACKET_KINDS[usize::from(message.kind.0)])
    }
}

impl Observer for ActivityWatcher {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        match event {
            Event::Invoked { .. } => self.pending += 1,
            Event::Completed { .. } => self.pending -= 1,
            Event::Input { seat, input, .. } if time >= self.from => {
                let is_work = match input {
                    Input::Request { .. } => true,
                    Input::Message { message, .. } => self.is_payload(message),
                    _ => false,
                };
                if is_work && (self.pending > 0 || !self.has_clients) {
                    self.nodes[seat.index()].received.get_or_insert(time);
                }
            }
            Event::Effect { seat, effect } if self.nodes[seat.index()].received.is_some() => {
                let is_output = match effect {
                    Effect::Reply { .. } | Effect::Redirect { .. } => true,
                    Effect::Send { message, .. } => self.is_payload(message),
                    _ => false,
                };
                if is_output {
                    self.nodes[seat.index()].sent.get_or_insert(time);
                }
            }
            Event::Stepped { seat, process } => {
                let node = &mut self.nodes[seat.index()];
                if node.received.is_none_or(|received| received == time) {
                    node.role = process.role;
                }
            }
            _ => {}
        }
    }
}
