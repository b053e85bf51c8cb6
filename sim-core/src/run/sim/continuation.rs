//! Lets a run continue after its scheduled end. The caller decides what happens there, one [`EndingStep`] at a time.

use std::collections::VecDeque;

use super::triggers::ArmedTriggers;
use super::{Event, RunState, Simulation};
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::contract::supervision::Supervision;
use crate::environment::fault::{Fault, FaultKind, FaultOrigin};
use crate::environment::network::{EndpointIndex, Link};
use crate::environment::plan::RunLimits;
use crate::observe::trace::{EndingPhase, TraceEvent};
use crate::run::node::Node;
use crate::values::id::{ClientId, MachineId, NodeId};
use crate::values::time::{Duration, Time};

/// Something that the ending of a run does. Each step is an event, so observers see it and its panics are caught.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum EndingStep {
    /// Announces a phase. [`EndingPhase::Begins`] must be the first step. It stops the workload, the script, message loss
    /// and the deadlines of liveness properties, and keeps further faults from beginning.
    Phase(EndingPhase),
    /// Applies a fault, such as a restart.
    Inject(FaultKind),
    /// Ends the fault with this index.
    EndFault(u32),
    /// Makes every message and every sync take this long.
    SetDelays(Duration),
    /// Starts the task that a client has been given.
    StartTask(ClientId),
    /// Loses the next reply to a client.
    LoseReply(ClientId),
}

/// What the engine records about clients and nodes for the ending.
#[non_exhaustive]
#[derive(Default, Debug)]
pub struct Activity {
    /// For each node, when it last responded to a client that had not given up.
    pub last_response: Vec<Option<Time>>,
    /// For each node, when it last sent a message to another node during the ending.
    pub last_message: Vec<Option<Time>>,
    /// When a reply last reached one of the workload's clients during the ending, even if that client had given up.
    pub last_backlog_reply: Option<Time>,
    /// The sender and the receiver of each request of the ending.
    pub requests: Vec<(ClientId, NodeId)>,
    /// The indexes of the operations that completed during the ending.
    pub completed: Vec<usize>,
    /// Whether a client timed out although a node had replied to it.
    pub has_lost_reply: bool,
}

/// The state of a run's ending.
#[derive(Default)]
pub(super) struct EndingState {
    pub(super) has_begun: bool,
    pub(super) activity: Activity,
    pub(super) loses_reply_to: Option<ClientId>,
    /// The steps that have an event in the queue, oldest first.
    steps: VecDeque<EndingStep>,
}

impl EndingState {
    pub(super) fn new(nodes: u32) -> Self {
        let mut state = Self::default();
        state.activity.last_response.resize(nodes as usize, None);
        state
    }
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    pub(crate) fn queue_ending_step(&mut self, step: EndingStep) {
        self.state.ending.steps.push_back(step);
        self.queue.push_first(self.state.now, Event::Ending);
    }

    pub(crate) const fn set_end(&mut self, end: Time) {
        self.state.plan.end = end;
    }

    pub(crate) const fn activity(&self) -> &Activity {
        &self.state.ending.activity
    }

    pub(crate) fn node(&self, node: NodeId) -> &Node<P> {
        &self.nodes[node.index()]
    }

    pub(crate) fn supervision(&self, node: NodeId) -> Supervision {
        self.state.supervisions.of(MachineId(node.0))
    }

    pub(crate) fn delivers(&self, from: NodeId, to: NodeId) -> bool {
        self.state.network.delivers(Link { from: EndpointIndex(from.0), to: EndpointIndex(to.0) })
    }

    pub(crate) fn backlog_ends(&self) -> Time {
        self.state.network.backlog_ends()
    }

    #[cold]
    pub(super) fn take_ending_step(&mut self) {
        match self.state.ending.steps.pop_front().expect("each event has its step") {
            EndingStep::Phase(phase) => self.begin_phase(phase),
            EndingStep::Inject(kind) => {
                let fault = self.state.add_fault(kind);
                self.begin_fault(fault);
            }
            EndingStep::EndFault(fault) => {
                self.end_fault(fault);
                self.state.cancelled_faults.insert(fault);
                self.state.last_fault = self.state.now;
            }
            EndingStep::SetDelays(delay) => {
                self.state.plan.disk.fsync = delay.into();
                self.state.network.set_latency(delay.into());
            }
            EndingStep::StartTask(client) => self.start_queued_tasks(client),
            EndingStep::LoseReply(client) => self.state.ending.loses_reply_to = Some(client),
        }
    }

    fn begin_phase(&mut self, phase: EndingPhase) {
        self.emit(|| TraceEvent::Ending { phase });
        if phase == EndingPhase::Begins {
            self.state.begin_ending();
            (self.workload, self.scheduler) = (None, None);
            self.stop_clients();
            self.set_should_stop_workload(true);
            for node in &mut self.nodes {
                node.pending_crash = None;
            }
            self.update_hooks();
        }
    }
}

impl RunState {
    fn begin_ending(&mut self) {
        self.ending.has_begun = true;
        self.ending.activity.last_message.resize(self.plan.nodes as usize, None);
        self.plan.until.clear();
        // A scenario's own limit on events is meant for its scheduled length.
        let allowed = self.plan.limits.events.max(RunLimits::default().events);
        self.plan.limits.events = self.counters.events.saturating_add(allowed);
        self.deadlines.stop();
        self.network.stop_losses();
        self.swap = self.swap.take().filter(|swap| swap.done().is_some());
        self.armed = ArmedTriggers::default();
        self.armed.expires = Time::MAX;
        let pending = (0..).zip(&self.plan.faults).filter(|(_, fault)| fault.at > self.now);
        self.cancelled_faults.extend(pending.map(|(index, _)| index));
    }

    /// Adds a fault that begins now, and returns its index.
    fn add_fault(&mut self, kind: FaultKind) -> u32 {
        let index = u32::try_from(self.plan.faults.len()).expect("a run has fewer than 2³² faults");
        let origin = FaultOrigin::Triggered;
        self.plan.faults.push(Fault { at: self.now, until: None, kind, origin });
        self.last_fault = self.now;
        index
    }

    /// During the ending, returns control to the caller once the current instant is over.
    #[inline]
    pub(super) const fn pause_ending(&mut self) {
        if self.ending.has_begun {
            self.plan.end = self.now;
        }
    }
}
