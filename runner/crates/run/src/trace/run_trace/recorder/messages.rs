//! Records the sending and delivery of messages.

use std::rc::Rc;

use sim_core::Time;
use sim_core::internal::DeliveryOutcome;
use sim_core::internal::events::NonDeliveryReason;
use sim_core::internal::plan::Endpoint;

use super::TraceRecorder;
use crate::trace::descriptions;
use crate::trace::line::{LineKind, LineStyle, TraceLine};
use crate::trace::run_trace::in_flight::{OutgoingMessage, PendingDelivery};
use crate::trace::run_trace::{DeliveryStatus, Effect, EventId, EventKind, Message, MessageId};

impl TraceRecorder {
    /// Records what the simulated network will do with the message that was just sent, such as deliver it or drop it.
    pub(super) fn delivery(&mut self, time: Time, to: Endpoint, delivery: DeliveryOutcome) {
        self.trace_buffer.delivery(to, delivery);
        let (Some(by), Some(sent)) = (self.now, self.sent.clone()) else { return };
        let lie = self.honest_text(&sent, to);
        let (latency, copy, end) = match delivery {
            DeliveryOutcome::Cut => (None, None, DeliveryStatus::Cut(None)),
            DeliveryOutcome::Lost => (None, None, DeliveryStatus::Lost),
            DeliveryOutcome::Arrives { after, copy } => {
                (Some(after), copy, DeliveryStatus::UnderWay)
            }
        };
        for (latency, is_copy) in [(latency, false)].into_iter().chain(copy.map(|_| (copy, true))) {
            let id = MessageId(self.messages.next());
            let lie = lie.clone();
            self.messages.push(Message { latency, is_copy, lie, ..message(&sent, to, by, end) });
            if let Some(latency) = latency {
                let flight = PendingDelivery { id, by, sent: sent.clone(), was_held: false };
                self.in_flight.insert(to, time.saturating_add(latency), flight);
            }
            self.add(Effect::Sent(id));
        }
    }

    /// If `sent` was forged by a Byzantine node, returns the text of the message that an honest node would have sent
    /// instead.
    fn honest_text(&self, sent: &OutgoingMessage, to: Endpoint) -> Option<Rc<str>> {
        let (Endpoint::Machine(from), Endpoint::Machine(to)) = (sent.from, to) else { return None };
        let honest = self.machines[from.index()].honest.as_ref()?;
        honest.replaced_message(self.environment.plan.identity(to), sent.kind, &sent.text)
    }

    /// Records the delivery of a message whose sending was recorded.
    pub(super) fn delivered(&mut self, time: Time, to: Endpoint, delivery: &PendingDelivery) {
        let PendingDelivery { id, by, .. } = *delivery;
        let received = self.record_event(time, Some(to), EventKind::Received(id), Some(by));
        self.update_delivery(id, |_| DeliveryStatus::Received(received));
    }

    /// Identifies a message that has arrived without formatting it, if no line shows it and no other can be meant.
    pub(super) fn take_without_text(
        &mut self,
        time: Time,
        from: Endpoint,
        to: Endpoint,
    ) -> Option<PendingDelivery> {
        if self.trace_buffer.is_enabled() || !self.has_all_sends() {
            return None;
        }
        self.in_flight.take_only_due((from, to), time)
    }

    fn has_all_sends(&self) -> bool {
        self.excerpt.from == Time::ZERO
    }

    /// Records the delivery of a message from one of the endpoints in `from`.
    pub(super) fn received(
        &mut self,
        time: Time,
        to: Endpoint,
        from: &[Endpoint],
        sent: &OutgoingMessage,
    ) {
        self.trace_buffer.involve(sent.from);
        let has_all_sends = self.has_all_sends();
        let arrives =
            |from: &Endpoint| self.in_flight.take_delivered((*from, to), time, has_all_sends, sent);
        if let Some(delivery) = from.iter().find_map(arrives) {
            return self.delivered(time, to, &delivery);
        }
        assert!(!has_all_sends, "a delivered message has no recorded send");
        // The message was sent before recording began, so there is no send event. Use the delivery event in its place.
        let id = MessageId(self.messages.next());
        let received = self.record_event(time, Some(to), EventKind::Received(id), None);
        self.messages.push(message(sent, to, received, DeliveryStatus::Received(received)));
    }

    pub(super) fn undelivered(
        &mut self,
        time: Time,
        from: Endpoint,
        to: Endpoint,
        why: NonDeliveryReason,
    ) {
        let flight = self.in_flight.take_undeliverable(from, to, time);
        // Only report that a message was postponed if the run has an adversarial scheduler. Without such a scheduler,
        // the delay is just ordinary queueing.
        let is_shown = self.environment.plan.network.scheduler.is_some()
            || !matches!(why, NonDeliveryReason::PutOff { .. });
        if is_shown && self.trace_buffer.is_enabled() {
            let line =
                self.not_delivered((from, to), flight.as_ref().map(|flight| &flight.sent), why);
            self.write_cause(time, Some(to), line);
            self.trace_buffer.involve(from);
        }
        let Some(flight) = flight else { return };
        self.update_delivery(flight.id, |so_far| match (why, so_far) {
            (NonDeliveryReason::Cut, _) => DeliveryStatus::Cut(Some(time)),
            (NonDeliveryReason::Down, _) => DeliveryStatus::Down(time),
            (NonDeliveryReason::Held, DeliveryStatus::Held(since)) => DeliveryStatus::Held(since),
            (NonDeliveryReason::Held, _) => DeliveryStatus::Held(time),
            (NonDeliveryReason::PutOff { .. }, _) => DeliveryStatus::UnderWay,
        });
        match why {
            NonDeliveryReason::Held => self.in_flight.hold(to, flight),
            NonDeliveryReason::PutOff { until } => self.in_flight.insert(to, until, flight),
            NonDeliveryReason::Down => self.unread = Some(flight),
            NonDeliveryReason::Cut => {}
        }
    }

    /// Builds the trace line for an undelivered message.
    fn not_delivered(
        &self,
        (from, to): (Endpoint, Endpoint),
        sent: Option<&OutgoingMessage>,
        why: NonDeliveryReason,
    ) -> TraceLine {
        let what = match sent {
            Some(OutgoingMessage { request: Some(id), is_retry: true, .. }) => {
                format!("{id} retry")
            }
            Some(OutgoingMessage { request: Some(id), text, .. }) => format!("{id} {text}"),
            Some(OutgoingMessage { text, .. }) => text.to_string(),
            None => "a message".into(),
        };
        let text =
            format!("{what}: {}", descriptions::undelivered(&self.environment.endpoint(to), why));
        let op = format!("x  {}", self.environment.endpoint(from));
        TraceLine::new(op, text, sent.map_or(LineKind::Fault, |sent| sent.sort), LineStyle::Dim)
    }

    /// Updates the delivery status of a message.
    pub(super) fn update_delivery(
        &mut self,
        id: MessageId,
        end: impl FnOnce(DeliveryStatus) -> DeliveryStatus,
    ) {
        if let Some(message) = self.messages.get(id.0) {
            message.end = end(message.end);
        }
    }
}

/// Creates a message that is neither forged nor a duplicate, with no latency set.
fn message(sent: &OutgoingMessage, to: Endpoint, by: EventId, end: DeliveryStatus) -> Message {
    let OutgoingMessage { from, kind, request, .. } = *sent;
    let (text, latency, is_copy, lie) = (Rc::clone(&sent.text), None, false, None);
    Message { kind, text, request, from, to, sent: by, latency, is_copy, lie, end }
}
