//! Recognises the packets and steps that only serve TCP or the test, and so say nothing about a program or a service.

use std::collections::BTreeSet;

use sim_run::trace::run_trace::{Effect, EventId, EventKind, Message, MessageId, RunTrace};

use super::EvidenceSelector;

fn has_no_data(message: &Message) -> bool {
    ["Syn", "SynAck", "Ack", "Probe", "Fin"].contains(&message.kind)
}

/// Returns the segments that TCP has sent before. The text of each has its ports and its position in the stream.
pub(super) fn retransmissions(run: &RunTrace) -> BTreeSet<MessageId> {
    let mut seen = BTreeSet::new();
    let messages = (0..).map(MessageId).zip(&run.messages);
    let repeated =
        messages.filter(|(_, it)| it.kind == "Data" && !seen.insert((it.from, it.to, &it.text)));
    repeated.map(|(id, _)| id).collect()
}

impl EvidenceSelector<'_> {
    /// Whether a step shows nothing that the code under test has received, sent, written, published or logged.
    pub(super) fn is_only_transport(&self, step: EventId) -> bool {
        if !self.recorded.has_packets {
            return false;
        }
        let event = self.run.event(step);
        if self.recorded.is_service() && self.is_only_forwarding(step) {
            return true;
        }
        let is_plumbing =
            |id| has_no_data(self.run.message(id)) || self.retransmissions.contains(&id);
        let has_input = match event.what {
            EventKind::Received(id) => {
                !is_plumbing(id) || self.recorded.lines.reader(step).is_some()
            }
            EventKind::Timer(_) => false,
            _ => true,
        };
        let has_published = !self.recorded.is_linux && !self.changes.in_step(step).is_empty();
        !has_input
            && !has_published
            && event.effects.iter().all(|effect| match effect {
                Effect::Sent(id) => is_plumbing(*id),
                _ => matches!(effect, Effect::SetTimer { .. } | Effect::CancelTimer { .. }),
            })
    }

    /// Whether a step only concerns the test's own way to the service: it redirects a client to the node that forwards
    /// requests, or it receives a request and does not act on it yet.
    fn is_only_forwarding(&self, step: EventId) -> bool {
        let event = self.run.event(step);
        let has_request =
            matches!(event.what, EventKind::Received(id) if self.run.message(id).request.is_some());
        let is_redirect = |it: &Effect| matches!(it, Effect::Sent(id) if self.run.message(*id).kind == "redirect");
        (has_request || event.effects.iter().any(is_redirect))
            && self.changes.in_step(step).is_empty()
            && event.effects.iter().all(|effect| match effect {
                Effect::SetTimer { .. } | Effect::CancelTimer { .. } => true,
                Effect::Note(_) => has_request,
                _ => is_redirect(effect),
            })
    }

    /// Whether to leave out a packet that `event` sends.
    pub(super) fn hides_packet(&self, event: EventId, id: MessageId) -> bool {
        let (run, packet) = (self.run, self.run.message(id));
        // Opening a connection may be all that a request causes at first.
        let forwards_request = matches!(run.event(event).what, EventKind::Received(input) if run.message(input).request.is_some());
        let is_of_interest =
            if self.recorded.is_linux { packet.end.trouble().is_some() } else { forwards_request };
        self.recorded.has_packets && has_no_data(packet) && !is_of_interest
    }
}
