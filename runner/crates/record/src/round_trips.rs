//! Counts the round trips between a request and its reply. Every two sequential message hops count as one round trip.

use std::collections::BTreeMap;

use sim_core::Time;
use sim_core::events::{Effect, Event, Input, Observer};
use sim_core::history::Outcome;
use sim_core::id::{NodeId, RequestId, Seat};

/// Counts the round trips of a run.
#[derive(Default)]
pub(crate) struct RoundTripRecorder {
    /// For each step that handled a message, the index of the step that sent it.
    led_by: Vec<Option<usize>>,
    /// The most recent step of each process.
    last: BTreeMap<Seat, usize>,
    /// The step that sent each message, keyed by sender and content hash.
    sent: BTreeMap<(Seat, u64), usize>,
    /// The step count at the time each request was first sent.
    asked: BTreeMap<RequestId, usize>,
    /// The number of sequential hops up to each node's latest reply to a request.
    answers: BTreeMap<(RequestId, NodeId), u64>,
    received: BTreeMap<RequestId, u64>,
    hops: u64,
    answered: u64,
}

impl RoundTripRecorder {
    /// The mean number of round trips as a ratio: the total hops over twice the number of replies.
    pub(crate) const fn round_trips(&self) -> (u64, u64) {
        (self.hops, self.answered * 2)
    }

    /// The number of sequential hops from a request to this process's reply, including both.
    fn until_answer(&self, id: RequestId, seat: Seat) -> u64 {
        // Messages sent before the request are not on its critical path.
        let since = self.asked.get(&id).copied().unwrap_or(0);
        let back = std::iter::successors(self.last.get(&seat).copied(), |step| self.led_by[*step]);
        1 + back.take_while(|step| *step >= since).count() as u64
    }
}

impl Observer for RoundTripRecorder {
    fn happened(&mut self, _: Time, event: &Event<'_>) {
        match event {
            Event::Asked { id, .. } => {
                self.asked.entry(*id).or_insert(self.led_by.len());
            }
            Event::Input { seat, input, .. } => {
                let led_by = match input {
                    Input::Message { from, message } => {
                        self.sent.get(&(*from, message.payload.content())).copied()
                    }
                    // A sync completion continues the previous step.
                    Input::Disk { .. } => return,
                    _ => None,
                };
                self.last.insert(*seat, self.led_by.len());
                self.led_by.push(led_by);
            }
            Event::Effect { seat, effect: Effect::Send { message, .. } } => {
                if let Some(&step) = self.last.get(seat) {
                    self.sent.insert((*seat, message.payload.content()), step);
                }
            }
            Event::Effect { seat, effect: Effect::Reply { request, .. } } => {
                let hops = self.until_answer(*request, *seat);
                self.answers.insert((*request, NodeId(seat.0)), hops);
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
