//! Records client operations, requests and replies.

use std::fmt::Debug;

use sim_core::client::NodeResponse;
use sim_core::history::Outcome;
use sim_core::internal::plan::Endpoint;
use sim_core::{ClientId, MachineId, NodeId, RequestId, Time};
use sim_text::durations;

use super::TraceRecorder;
use crate::trace::descriptions;
use crate::trace::line::{LineKind, LineStyle, LineTopic, TraceLine};
use crate::trace::run_trace::in_flight::OutgoingMessage;
use crate::trace::run_trace::{Effect, EventId, EventKind, Operation};

/// An operation that has not completed yet.
pub(super) struct PendingOperation {
    /// The operation's index in the trace.
    number: usize,
    since: Time,
    /// The text of the most recent request sent for this operation.
    request: String,
    /// Whether the most recent request repeats an earlier one.
    is_retry: bool,
}

impl TraceRecorder {
    pub(super) fn invoked(&mut self, time: Time, id: RequestId, request: &dyn Debug) {
        let (me, request) = (Some(Endpoint::Client(id.client)), self.environment.print(request));
        if self.trace_buffer.is_enabled() {
            let text = format!("{id} {request}");
            let line = TraceLine::new("invokes", text, LineKind::Operation, LineStyle::Plain);
            self.write_cause(time, me, line.about(id));
            self.trace_buffer.mark_send(Some(id));
        }
        let invoked = self.record_event(time, me, EventKind::Invoked(id), self.now);
        let open = self.begin_operation(time, id, request, invoked);
        self.open.insert(id, open);
    }

    fn begin_operation(
        &mut self,
        since: Time,
        id: RequestId,
        request: String,
        invoked: EventId,
    ) -> PendingOperation {
        let (number, text) = (self.operations.next(), request.clone());
        let (completed, reply, is_ok, is_blamed) = (None, None, false, false);
        self.operations.push(Operation {
            id,
            request,
            invoked,
            completed,
            reply,
            is_ok,
            is_blamed,
        });
        PendingOperation { number, since, request: text, is_retry: false }
    }

    /// Records a client request, which may be a first attempt, a copy for another node, or a retry.
    pub(super) fn request_sent(
        &mut self,
        time: Time,
        id: RequestId,
        request: &dyn Debug,
        to: NodeId,
    ) {
        self.current_client_event(time, id.client);
        let me = Endpoint::Client(id.client);
        let printed = self.environment.print(request);
        let request = TraceLine::new("", &printed, LineKind::Client, LineStyle::Plain).about(id);
        let (mut is_on_a_line, mut is_retry) = (false, false);
        if let Some(open) = self.open.get_mut(&id) {
            let is_same = open.request == printed;
            is_on_a_line = is_same && self.trace_buffer.is_sending_request(id);
            is_retry = if is_on_a_line { open.is_retry } else { is_same };
            (open.request, open.is_retry) = (printed, is_retry);
        }
        self.sent =
            Some(OutgoingMessage { is_retry, ..OutgoingMessage::of(me, "request", &request) });
        if !self.trace_buffer.is_enabled() {
            return;
        }
        if !is_on_a_line {
            let text = format!("{id} {}", if is_retry { "retry" } else { &request.text });
            self.write(time, Some(me), TraceLine { text, ..request });
            self.trace_buffer.mark_send(Some(id));
        }
        self.trace_buffer
            .add_request_receiver(&self.environment.node(to), self.environment.plan.nodes);
    }

    pub(super) fn answered(
        &mut self,
        time: Time,
        from: NodeId,
        id: RequestId,
        answer: &NodeResponse<&dyn Debug>,
    ) {
        let me = Endpoint::Client(id.client);
        // Consider every process with the sender's identity, because a Byzantine node can run as two processes.
        let machines = (0..self.environment.plan.machines()).map(MachineId);
        let machines = machines.filter(|machine| self.environment.plan.identity(*machine) == from);
        let machines: Vec<Endpoint> = machines.map(Endpoint::Machine).collect();
        if let Some(delivery) = self.take_without_text(time, machines[0], me) {
            return self.delivered(time, me, &delivery);
        }
        let (text, line_style) = descriptions::answer(&self.environment, answer);
        let line = TraceLine::new(
            format!("<= {}", self.environment.node(from)),
            text,
            LineKind::Client,
            line_style,
        )
        .about(id);
        let kind = match answer {
            NodeResponse::Reply(_) => "reply",
            NodeResponse::Redirect(_) => "redirect",
        };
        let sent = OutgoingMessage::of(machines[0], kind, &line);
        self.write_cause(time, Some(me), TraceLine { text: format!("{id} {}", line.text), ..line });
        self.received(time, me, &machines, &sent);
    }

    pub(super) fn completed(
        &mut self,
        time: Time,
        id: RequestId,
        request: &dyn Debug,
        outcome: &Outcome<&dyn Debug>,
    ) {
        let now = self.current_client_event(time, id.client);
        // If the operation is not being tracked, it was invoked before recording started, so create its entry now.
        let open = self.open.remove(&id).unwrap_or_else(|| {
            self.begin_operation(time, id, self.environment.print(request), now)
        });
        self.add(Effect::Completed(id));
        if let Some(operation) = self.operations.get(open.number) {
            operation.completed = Some(now);
            operation.reply = Some(self.environment.names.format(format_args!("{outcome}")));
            operation.is_ok = matches!(outcome, Outcome::Ok(_));
        }
        if !self.trace_buffer.is_enabled() {
            return;
        }
        let (me, request) = (Some(Endpoint::Client(id.client)), self.environment.print(request));
        let after = durations::length(time.since(open.since));
        let mut topic = LineTopic::Other;
        let (op, text, line_style) = match outcome {
            Outcome::Ok(reply) => {
                let reply = self.environment.print(reply);
                let latency = format!(" after {after}");
                let text = format!("{id} {request} = {reply}{latency}");
                topic = LineTopic::Reply { latency_bytes: latency.len() };
                // If the previous trace line shows a reply that is identical to the operation's result, merge the reply
                // and the completion into one line.
                if let Some(block) = self.trace_buffer.open().filter(|block| block.actor == me)
                    && let [line] = block.lines.as_mut_slice()
                    && line.text == format!("{id} {reply}")
                {
                    (line.text, line.line_style, line.sort, line.topic) =
                        (text, LineStyle::Good, LineKind::Operation, topic);
                    return;
                }
                ("ok", text, LineStyle::Good)
            }
            Outcome::Refused => (
                "refused",
                format!("{id} {request} after {after}; it had no effect"),
                LineStyle::Warning,
            ),
            Outcome::Unknown => {
                let text = format!("{id} {request} after {after}; it may still take effect");
                ("no reply", text, LineStyle::Warning)
            }
        };
        let line = TraceLine::new(op, text, LineKind::Operation, line_style);
        self.write(time, me, line.about(id).with_topic(topic));
    }

    /// Returns the event that the client is currently handling. If there is none, the client can only be acting because
    /// of a timeout, so this records a timeout event.
    fn current_client_event(&mut self, time: Time, client: ClientId) -> EventId {
        let me = Endpoint::Client(client);
        let last = *self.last(me);
        let now = self.now.filter(|now| Some(*now) == last);
        now.unwrap_or_else(|| self.record_event(time, Some(me), EventKind::Waited, self.now))
    }
}
