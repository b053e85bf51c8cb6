//! Finds the short causal chains that led to a violation.

use sim_core::RequestId;

use super::{EventId, EventKind, RunTrace};

/// A chain of causes that led to an event.
#[derive(Clone, Debug)]
pub struct CausalEventChain {
    /// A label for what the chain explains: the name of a node, the ID of an operation, or "the end" of the run.
    pub to: String,
    /// The events in the chain, oldest first. The last element is the event being explained.
    pub links: Vec<EventId>,
}

/// What a chain of events explains.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum ChainTarget {
    /// A step of the node or client with this name.
    Step(String),
    /// The state of the node with this name, after its crashes and role changes.
    State(String),
    /// The outcome of a request.
    Request(RequestId),
    /// A violation that was not detected at any node.
    Violation,
}

impl ChainTarget {
    /// Returns the value of [`CausalEventChain::to`].
    #[must_use]
    pub fn label(&self) -> String {
        match self {
            Self::Step(name) => name.clone(),
            Self::State(name) => format!("the state of {name}"),
            Self::Request(id) => id.to_string(),
            Self::Violation => String::from("the end"),
        }
    }
}

/// The maximum number of events in a chain. A longer chain is cut down to its most recent events, which are the most
/// relevant.
const MAX_LINKS: usize = 16;
/// The maximum number of role changes, crashes and restarts to list for a node.
const MAX_STATES: usize = 6;

impl RunTrace {
    /// Returns a chain of causes for each event that is [directly involved](Self::suspects) in the violation.
    #[must_use]
    pub fn chains(&self) -> Vec<CausalEventChain> {
        let chains = self.chains_by_target().into_iter();
        chains.map(|(target, links)| CausalEventChain { to: target.label(), links }).collect()
    }

    /// Like [`chains`](Self::chains), but with targets instead of their labels.
    #[must_use]
    pub fn chains_by_target(&self) -> Vec<(ChainTarget, Vec<EventId>)> {
        let unanswered = |target: &ChainTarget| {
            let ChainTarget::Request(id) = target else { return None };
            let operation = self.operations.iter().find(|it| it.is_blamed && it.id == *id)?;
            Some(self.unanswered(operation)).filter(|links| !links.is_empty())
        };
        let chains = self.chain_ends().into_iter().map(|(target, last)| {
            let links = unanswered(&target).unwrap_or_else(|| self.causes_leading_to(last));
            (target, links)
        });
        self.restarts().into_iter().chain(chains).collect()
    }

    /// Returns the recent role changes, crashes and restarts of the node on which the violation was detected, or `None`
    /// if those recent events include no crash. A chain of messages alone would not show that the node lost state in a
    /// crash.
    fn restarts(&self) -> Option<(ChainTarget, Vec<EventId>)> {
        let violation = self.violation?;
        let place = self.event(violation).place?;
        let ids = (0..violation.0).map(EventId).filter(|id| self.event(*id).place == Some(place));
        let is_crash = |id: &EventId| matches!(self.event(*id).what, EventKind::Crash { .. });
        let mut links: Vec<EventId> = ids
            .filter(|id| {
                is_crash(id)
                    || matches!(self.event(*id).what, EventKind::Start { .. })
                    || self.becomes(*id).is_some()
            })
            .collect();
        links.drain(..links.len().saturating_sub(MAX_STATES));
        let name = self.name(place);
        links.iter().any(is_crash).then_some((ChainTarget::State(name), links))
    }

    /// Traces the causes of `last` backwards until it reaches a timer, a client action, a node start or a fault.
    /// Returns the events along the way, oldest first.
    fn causes_leading_to(&self, last: EventId) -> Vec<EventId> {
        let mut links = Vec::new();
        let mut at = Some(last);
        while let Some(id) = at.filter(|_| links.len() < MAX_LINKS) {
            let event = self.event(id);
            // A step that resumes after a disk flush adds little information, so omit it unless it changes the node's
            // role.
            let goes_on = matches!(event.what, EventKind::Durable);
            if !goes_on || id == last || self.becomes(id).is_some() {
                links.push(id);
            }
            let is_origin = match event.what {
                EventKind::Timer(_)
                | EventKind::Invoked(_)
                | EventKind::Start { .. }
                | EventKind::Waited => id != last,
                EventKind::FaultBegins { .. } | EventKind::FaultEnds { .. } => true,
                _ => false,
            };
            at = if is_origin { None } else { event.cause.or(event.before) };
        }
        links.reverse();
        links
    }
}
