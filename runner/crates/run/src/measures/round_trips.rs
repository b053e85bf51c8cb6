//! Counts the round trips between a request and its reply. Every two sequential message hops count as one round trip.

use std::collections::BTreeMap;

use sim_core::history::Outcome;
use sim_core::internal::events::{Effect, Event, Input, Observer};
use sim_core::{MachineId, NodeId, RequestId, Time};

/// Observes a run, and counts the network round trips that were needed to answer each client request.
#[derive(Default)]
pub(crate) struct RoundTripRecorder {
    /// For each step, the index of the step that sent the message being handled, or `None` if the step did not handle a
    /// message.
    caused_by_step: Vec<Option<usize>>,
    /// The most recent step of each process.
    last: BTreeMap<MachineId, usize>,
    /// The step that sent each message, keyed by sender and content hash.
    sent: BTreeMap<(MachineId, u64), usize>,
    /// For each request, the number of steps that had been taken when it was first sent.
    requested_at: BTreeMap<RequestId, usize>,
    /// For each request and node, the number of sequential message hops that led to the node's latest reply.
    answers: BTreeMap<(RequestId, NodeId), u64>,
    received: BTreeMap<RequestId, u64>,
    hops: u64,
    answered: u64,
}

impl RoundTripRecorder {
    /// Returns the mean number of round trips per reply as `(numerator, denominator)`. The numerator is the total
    /// number of hops, and the denominator is twice the number of replies.
    pub(crate) const fn round_trips(&self) -> (u64, u64) {
        (self.hops, self.answered * 2)
    }

    /// Counts the messages on the causal path from a request to this process's reply, including the request and the
    /// reply.
    fn hops_to_reply(&self, id: RequestId, machine: MachineId) -> u64 {
        // Follow the chain of messages back only as far as the request. Messages sent before the request are not on its
        // critical path.
        let since = self.requested_at.get(&id).copied().unwrap_or(0);
        let back = std::iter::successors(self.last.get(&machine).copied(), |step| {
            self.caused_by_step[*step]
        });
        1 + back.take_while(|step| *step >= since).count() as u64
    }
}

impl Observer for RoundTripRecorder {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::RequestSent { id, .. } => {
                self.requested_at.entry(*id).or_insert(self.caused_by_step.len());
            }
            Event::Input { machine, input, .. } => {
                let caused_by_step = match input {
                    Input::Message { from, message } => {
                        self.sent.get(&(*from, message.payload.content())).copied()
                    }
                    // The completion of a disk sync continues the previous step, so it does not count as a new hop.
                    Input::Disk { .. } => return,
                    _ => None,
                };
                self.last.insert(*machine, self.caused_by_step.len());
                self.caused_by_step.push(caused_by_step);
            }
            Event::Effect { machine, effect: Effect::Send { message, .. } } => {
                if let Some(&step) = self.last.get(machine) {
                    self.sent.insert((*machine, message.payload.content()), step);
                }
            }
            Event::Effect { machine, effect: Effect::Reply { request, .. } } => {
                let hops = self.hops_to_reply(*request, *machine);
                self.answers.insert((*request, NodeId(machine.0)), hops);
            }
            Event::Answered { id, from, .. } => {
                if let Some(hops) = self.answers.remove(&(*id, *from)) {
                    self.received.insert(*id, hops);
                }
            }
            Event::Completed { id, outcome: Outcome::Ok(_), .. } => {
                if let Some(hops) = self.received.remove(id) {
                    self.hops += hops;
                    self.answered += 1;
                }
            }
            _ => {}
        }
    }
}
