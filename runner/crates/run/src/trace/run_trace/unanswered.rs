//! Explains why an operation timed out. The causal history of a timeout does not show why no reply came, so this module
//! looks for messages that were never delivered instead.

use sim_core::internal::plan::Endpoint;

use super::{DeliveryStatus, Effect, EventId, EventKind, Message, Operation, RunTrace};

/// The maximum number of delivery attempts to show for a retried request.
const MAX_DELIVERIES: usize = 3;

impl RunTrace {
    /// Returns the events that explain why `operation` timed out. These are the last few deliveries of its request, and
    /// a step whose outgoing messages were lost. Returns an empty list if the operation was answered or refused.
    pub(super) fn unanswered(&self, operation: &Operation) -> Vec<EventId> {
        let Some(end) = operation.completed else { return Vec::new() };
        if operation.is_ok || !matches!(self.event(end).what, EventKind::Waited) {
            return Vec::new();
        }
        let requests = self.messages.iter().filter(|message| {
            message.request == Some(operation.id) && matches!(message.to, Endpoint::Machine(_))
        });
        let mut deliveries: Vec<EventId> = requests
            .map(|message| match message.end {
                DeliveryStatus::Received(event) => event,
                _ => message.sent,
            })
            .filter(|event| *event < end)
            .collect();
        let is_node = |id: &EventId| matches!(self.event(*id).place, Some(Endpoint::Machine(_)));
        // The last node to receive the request may have been waiting for other nodes, so look for messages that it sent
        // but that never arrived.
        let got = deliveries.iter().rev().copied().find(is_node);
        let since = (operation.invoked.0..end.0).map(EventId).rev();
        let waited = got.and_then(|got| {
            let place = self.event(got).place;
            since
                .filter(|id| self.event(*id).place == place)
                .find(|id| self.has_undelivered_message(*id))
        });
        let mut links = deliveries.split_off(deliveries.len().saturating_sub(MAX_DELIVERIES));
        links.extend(got.into_iter().chain(waited).chain([operation.invoked, end]));
        links.sort_unstable();
        links.dedup();
        links
    }

    /// Whether any message sent by this event went undelivered.
    fn has_undelivered_message(&self, id: EventId) -> bool {
        !self.undelivered(id).is_empty()
    }

    /// Returns the messages that were sent during an event but never delivered. Equal messages with the same outcome
    /// are listed once, with all their receivers.
    pub fn undelivered(&self, id: EventId) -> Vec<(&Message, Vec<Endpoint>)> {
        let mut found: Vec<(&Message, Vec<Endpoint>)> = Vec::new();
        for effect in &self.event(id).effects {
            let Effect::Sent(message) = effect else { continue };
            let message = self.message(*message);
            let Some(why) = message.end.trouble() else { continue };
            let is_same = |other: &Message| {
                other.end.trouble() == Some(why) && self.said(other) == self.said(message)
            };
            match found.iter_mut().find(|(other, _)| is_same(other)) {
                Some((_, receivers)) => receivers.push(message.to),
                None => found.push((message, vec![message.to])),
            }
        }
        found
    }
}
