//! Names the cause of a run that exceeds a limit: a timer that repeats at one instant, or a storm of messages.
//!
//! The cause is read from the timers and the queue once the limit is reached, so other runs pay nothing. No run is
//! stopped earlier on suspicion, because a long loop or a flood may still end by itself.

use std::collections::BTreeMap;
use std::fmt::Debug;

use super::state::RunState;
use super::{Event, Simulation};
use crate::check::builtin;
use crate::contract::client::Client;
use crate::contract::protocol::Protocol;
use crate::run::queue::MAX_PENDING;
use crate::values::id::NodeId;
use crate::values::report::{Evidence, FailureKind};

/// Fewer events at one instant may well be a coincidence, such as the start of all nodes.
const MIN_LOOP: u64 = 100;
/// The number of messages in flight for each pair of nodes from which they are called a storm.
const STORM_PER_LINK: u64 = 100;
/// If the queue is full with fewer messages for each pair of nodes, the cluster may simply be too large to simulate.
const VIOLATION_PER_LINK: u64 = 100_000;
const MAX_QUOTED_CHARACTERS: usize = 80;

/// The work that a run still had to do when it reached a limit.
#[derive(Default)]
struct PendingWork<'a> {
    /// The timers that are due at this instant, with their node and the number of times that they were set.
    due_timers: Vec<(NodeId, &'a dyn Debug, u64)>,
    /// For each kind of message, the number in flight and an example.
    messages: BTreeMap<u8, (u64, &'a dyn Debug)>,
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Stops a run that has exceeded a limit on events, or filled the queue.
    #[cold]
    pub(super) fn stop_runaway(&mut self) {
        let mut pending = PendingWork::default();
        for node in &self.nodes {
            for (timer, count) in node.timers.due_at(self.state.now) {
                pending.due_timers.push((node.identity, timer, count));
            }
        }
        for event in self.queue.pending() {
            if let Event::Message { message, .. } | Event::Scheduled { message, .. } = event {
                pending.add_message(P::kind(message).0, message);
            }
        }
        let evidence = pending.evidence(&self.state);
        self.violate(builtin::NO_RUNAWAY, None, evidence);
    }
}

impl<'a> PendingWork<'a> {
    fn add_message(&mut self, kind: u8, message: &'a dyn Debug) {
        self.messages.entry(kind).or_insert((0, message)).0 += 1;
    }

    fn evidence(&self, run: &RunState) -> Evidence {
        let limits = run.plan.limits;
        let exceeded = |limit: u64, when, key| {
            format!("more than {limit} events {when}; if this is expected, raise limits.{key}")
        };
        let (kind, mut text) = if run.at_this_instant > limits.events_at_one_instant {
            let limit = limits.events_at_one_instant.into();
            (FailureKind::Livelock, exceeded(limit, "at one instant", "events_at_one_instant"))
        } else if run.counters.events > limits.events {
            (FailureKind::EventLimit, exceeded(limits.events, "in one run", "events"))
        } else if self.messages_per_link(run) >= VIOLATION_PER_LINK {
            (FailureKind::MessageStorm, format!("more than {MAX_PENDING} events are pending"))
        } else {
            let text =
                format!("more than {MAX_PENDING} events are pending; use fewer nodes or requests");
            (FailureKind::EventLimit, text)
        };
        // A repeating timer comes first, because it also causes a storm if its handler sends a message.
        if let Some(cause) = self.repeating_timer(run).or_else(|| self.storm(run)) {
            text = format!("{cause}\n{text}");
        }
        Evidence::new(kind, text)
    }

    fn repeating_timer(&self, run: &RunState) -> Option<String> {
        let (node, timer, _) = self.due_timers.iter().max_by_key(|(.., count)| *count)?;
        // The counts cover the whole run, so assume that every earlier event was one of these timers.
        let now = u64::from(run.at_this_instant);
        let earlier = run.counters.events.saturating_sub(now);
        let repetitions: u64 =
            self.due_timers.iter().map(|(.., count)| count.saturating_sub(1)).sum();
        (repetitions.min(run.counters.timers).saturating_sub(earlier) >= MIN_LOOP).then(|| {
            format!(
                "{node} keeps setting its timer `{}` again for the same instant, so time cannot \
                 advance. A timer fires exactly at its deadline: test `now >= deadline`, or set it later",
                quoted(timer)
            )
        })
    }

    fn storm(&self, run: &RunState) -> Option<String> {
        let (_, example) = self.messages.values().max_by_key(|(count, _)| *count)?;
        (self.messages_per_link(run) >= STORM_PER_LINK).then(|| {
            format!(
                "a storm of {} messages is in flight, such as `{}`. Look for a handler that \
                 answers each message with several more",
                self.in_flight(),
                quoted(example)
            )
        })
    }

    fn in_flight(&self) -> u64 {
        self.messages.values().map(|(count, _)| count).sum()
    }

    fn messages_per_link(&self, run: &RunState) -> u64 {
        self.in_flight() / u64::from(run.plan.nodes).pow(2).max(1)
    }
}

fn quoted(value: &dyn Debug) -> String {
    let mut text = format!("{value:?}");
    if let Some((end, _)) = text.char_indices().nth(MAX_QUOTED_CHARACTERS) {
        text.replace_range(end.., "…");
    }
    text
}
