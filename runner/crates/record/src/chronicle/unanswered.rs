//! Why an operation got no answer. A timeout has no cause but time, so this looks for what did not arrive.

use sim_core::world::Endpoint;

use super::{Chronicle, Effect, End, EventId, Operation, What};

/// The most deliveries of a request that is sent again and again.
const MOST_DELIVERIES: usize = 3;

impl Chronicle {
    /// The events that explain why an operation got no answer until its client gave up: where its request arrived last,
    /// and what then did not arrive. Empty if it was answered or refused.
    pub(super) fn unanswered(&self, operation: &Operation) -> Vec<EventId> {
        let Some(end) = operation.completed else { return Vec::new() };
        if operation.is_ok || !matches!(self.event(end).what, What::Waited) {
            return Vec::new();
        }
        let requests = self.messages.iter().filter(|message| {
            message.request == Some(operation.id) && matches!(message.to, Endpoint::Seat(_))
        });
        let mut deliveries: Vec<EventId> = requests
            .map(|message| match message.end {
                End::Received(event) => event,
                _ => message.sent,
            })
            .filter(|event| *event < end)
            .collect();
        let is_node = |id: &EventId| matches!(self.event(*id).place, Some(Endpoint::Seat(_)));
        // The node that got the request last may have waited for others.
        let got = deliveries.iter().rev().copied().find(is_node);
        let since = (operation.invoked.0..end.0).map(EventId).rev();
        let waited = got.and_then(|got| {
            let place = self.event(got).place;
            since.filter(|id| self.event(*id).place == place).find(|id| self.lacks(*id))
        });
        let mut links = deliveries.split_off(deliveries.len().saturating_sub(MOST_DELIVERIES));
        links.extend(got.into_iter().chain(waited).chain([operation.invoked, end]));
        links.sort_unstable();
        links.dedup();
        links
    }

    /// Whether a message that an event sent did not arrive.
    fn lacks(&self, id: EventId) -> bool {
        !self.undelivered(id).is_empty()
    }

    /// The messages of an event that did not arrive, each with its receivers: `-> B, C RequestVote(term 2) (cut)`.
    #[doc(hidden)]
    pub fn undelivered(&self, id: EventId) -> Vec<String> {
        let mut found: Vec<(String, Vec<String>)> = Vec::new();
        for effect in &self.event(id).effects {
            let Effect::Sent(message) = effect else { continue };
            let message = self.message(*message);
            let Some(fate) = message.end.trouble() else { continue };
            let said = format!("{} ({fate})", self.said(message));
            let to = self.name(message.to);
            match found.iter_mut().find(|(known, _)| *known == said) {
                Some((_, receivers)) => receivers.push(to),
                None => found.push((said, vec![to])),
            }
        }
        found.into_iter().map(|(said, to)| format!("-> {} {said}", to.join(", "))).collect()
    }
}
