//! Records the events of a run and links each to its cause.
//!
//! This is the only observer that tracks message deliveries, operations and roles. It produces either a structured
//! trace or a text trace. For a text trace, it keeps only the data that later events refer to, so memory use stays
//! bounded in long runs.

mod clients;
mod ending;
mod faults;
mod messages;
mod steps;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use sim_core::chance::DelayDistribution;
use sim_core::internal::check::Violation;
use sim_core::internal::engine::ProtocolMetadata;
use sim_core::internal::events::{Event as EngineEvent, Input, Observer};
use sim_core::internal::plan::Endpoint;
use sim_core::protocol::Tag;
use sim_core::{ClientId, MachineId, RequestId, Time};
use tracing::Level;

use self::clients::PendingOperation;
use super::forged::HonestMessages;
use super::highlights::{DisplayedState, DisplayedStateFn, RecordedBlocks};
use super::in_flight::{DeliveryTracker, OutgoingMessage, PendingDelivery};
use super::indexed_list::CountingList;
use super::source_locations::{EffectSourceLocations, SourceLocationRecorder};
use super::state_allowance::{StateAllowance, Unrecorded};
use super::state_changes::StateTracker;
use super::{
    Effect, Event, EventId, EventKind, Message, Operation, RunTrace, TraceCaptureOptions,
    TraceDetail,
};
use crate::process::{log_capture, source_paths};
use crate::report::RunReport;
use crate::trace::line::{LineKind, LineStyle, TraceLine};
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::state::StateHistory;
use crate::trace::trace_buffer::{TextCapture, TraceBuffer};

/// Builds a trace from the engine's events.
pub struct TraceRecorder {
    environment: EnvironmentWithNames,
    kinds: &'static [&'static str],
    events: CountingList<Event>,
    /// The effects of the last event. Collecting them here lets the event allocate exactly what it needs, once.
    effects: Vec<Effect>,
    messages: CountingList<Message>,
    operations: CountingList<Operation>,
    violation: Option<EventId>,
    trace_buffer: TraceBuffer,
    in_flight: DeliveryTracker,
    machines: Vec<ProcessTraceState>,
    /// The most recent event of each client.
    clients: Vec<Option<EventId>>,
    /// The number of the last completed engine event.
    number: u64,
    /// The most recent trace event that was recorded while handling the current engine event. Any effects that follow
    /// are attached to this trace event.
    now: Option<EventId>,
    /// The message that was just sent. It is held here until the engine reports whether the network will deliver it.
    sent: Option<OutgoingMessage>,
    /// The message that has just reached a process that is down. Its machine may still reply.
    unread: Option<PendingDelivery>,
    open: BTreeMap<RequestId, PendingOperation>,
    excerpt: TraceCaptureOptions,
    /// The protocol's function that selects fields and log entries for display, if those are being recorded.
    highlight: Option<DisplayedStateFn>,
    blocks: RecordedBlocks,
    /// Set when the number of recorded events exceeds the limit in `excerpt`.
    is_full: Rc<Cell<bool>>,
    /// Decides which states are recorded.
    pub(crate) allowance: StateAllowance,
    /// The complete states, if the caller has asked for them by setting this field.
    pub(crate) states: Option<StateHistory>,
    /// The source locations of the effects, if the caller has asked for them by setting this field.
    pub(crate) lines: Option<SourceLocationRecorder>,
}

/// The recorder's state for one process.
#[derive(Default)]
struct ProcessTraceState {
    last: Option<EventId>,
    role: &'static str,
    /// Whether the disk is currently rejecting writes.
    refuses: bool,
    /// The start time of the most recent step.
    since: Time,
    state: StateTracker,
    unrecorded: Unrecorded,
    highlighted: DisplayedState,
    /// The event that set each timer, keyed by timer name.
    timers: BTreeMap<Rc<str>, EventId>,
    /// The delay of the latest timer, with its text. Most timers are set again with the same delay.
    delay: Option<(DelayDistribution, Rc<str>)>,
    /// For each pending disk sync, the event in which the process requested it.
    syncs: BTreeMap<Tag, EventId>,
    /// The step that is waiting for a flush.
    waiting: Option<EventId>,
    /// The messages that an honest node would have sent in this step. Only set if the node is Byzantine and deviates
    /// from the protocol in this step.
    honest: Option<HonestMessages>,
}

impl TraceRecorder {
    /// Creates a recorder for a structured trace.
    pub(crate) fn for_causal_trace(
        environment: EnvironmentWithNames,
        metadata: &ProtocolMetadata,
        excerpt: &TraceCaptureOptions,
    ) -> Self {
        let highlight = (excerpt.detail == TraceDetail::Highlights).then_some(metadata.highlight);
        Self { highlight, ..Self::new(environment, metadata.messages, excerpt.clone(), None) }
    }

    /// Creates a recorder for a text trace. `messages` are the names of the protocol's message types.
    pub fn for_text_trace(
        environment: EnvironmentWithNames,
        messages: &'static [&'static str],
        capture: &TextCapture<'_>,
    ) -> Self {
        let trace_buffer = TraceBuffer::new(&environment, messages, capture);
        Self::new(
            environment,
            &[],
            TraceCaptureOptions { detail: TraceDetail::Causes, ..TraceCaptureOptions::default() },
            Some(trace_buffer),
        )
    }

    fn new(
        environment: EnvironmentWithNames,
        kinds: &'static [&'static str],
        excerpt: TraceCaptureOptions,
        trace_buffer: Option<TraceBuffer>,
    ) -> Self {
        Self {
            kinds,
            events: CountingList::new(trace_buffer.is_none()),
            effects: Vec::new(),
            messages: CountingList::new(trace_buffer.is_none()),
            operations: CountingList::new(trace_buffer.is_none()),
            violation: None,
            trace_buffer: trace_buffer.unwrap_or_default(),
            in_flight: DeliveryTracker::default(),
            machines: (0..environment.plan.machines())
                .map(|_| ProcessTraceState::default())
                .collect(),
            environment,
            clients: Vec::new(),
            number: 0,
            now: None,
            sent: None,
            unread: None,
            open: BTreeMap::new(),
            excerpt,
            highlight: None,
            blocks: RecordedBlocks::new(),
            is_full: Rc::default(),
            allowance: StateAllowance::complete(),
            states: None,
            lines: None,
        }
    }

    /// Returns a shared flag that is set once the number of events exceeds the limit.
    pub(crate) fn is_full(&self) -> Rc<Cell<bool>> {
        Rc::clone(&self.is_full)
    }

    /// Returns the recorded lines of the text trace, and the settings and node names that are needed to format them.
    pub fn into_lines(mut self) -> (TraceBuffer, EnvironmentWithNames) {
        self.trace_buffer.complete(u64::MAX);
        (self.trace_buffer, self.environment)
    }

    /// Rewords the line at which the engine stopped the run, if the reason has turned out not to be a violation.
    pub(crate) fn mark_undecided(&mut self) {
        self.trace_buffer.mark_undecided();
    }

    /// Finishes the structured trace, and returns it with the source locations of its effects.
    pub(crate) fn finish(mut self, report: RunReport) -> (RunTrace, EffectSourceLocations) {
        let blamed = report.offending_requests();
        let mut operations =
            std::mem::replace(&mut self.operations, CountingList::new(false)).into_vec();
        if let Some(violation) = &report.violation() {
            for operation in &mut operations {
                operation.is_blamed = blamed.contains(&operation.id);
            }
            if self.violation.is_none() {
                // The client history is checked after the run, so no event was recorded for this violation. Use the
                // completion of the last operation in the evidence as its cause.
                let blamed = operations.iter().filter(|operation| operation.is_blamed);
                self.now = blamed.filter_map(|operation| operation.completed).max();
                self.number = violation.event.saturating_sub(1);
                self.violated(violation.time, violation);
            }
        }
        self.complete_last_event();
        let machines = (0..self.environment.plan.machines())
            .map(|machine| Endpoint::Machine(MachineId(machine)));
        let clients = (0..).map(ClientId).zip(&self.clients).map(|(id, _)| Endpoint::Client(id));
        let trace = RunTrace {
            places: machines.chain(clients).collect(),
            names: self.environment.names,
            plan: self.environment.plan,
            kinds: self.kinds,
            events: self.events.into_vec(),
            messages: self.messages.into_vec(),
            operations,
            violation: self.violation,
            outcome: report,
        };
        (trace, self.lines.unwrap_or_default().finish())
    }

    /// Whether an event should be recorded.
    fn is_wanted(&self, time: Time, what: &EngineEvent<'_>) -> bool {
        let TraceCaptureOptions { from, until, .. } = self.excerpt;
        let always = matches!(
            what,
            EngineEvent::FaultBegins { .. }
                | EngineEvent::FaultEnds { .. }
                | EngineEvent::Crashed { .. }
                | EngineEvent::Input { input: Input::Start { .. }, .. }
                | EngineEvent::Violated { .. }
        );
        always || from <= time && time <= until
    }

    fn record(&mut self, time: Time, what: &EngineEvent<'_>) {
        let unread = self.unread.take();
        match what {
            EngineEvent::Input { machine, input, process } => {
                self.input(time, *machine, input, process)
            }
            EngineEvent::Effect { machine, effect } => {
                if let Some(delivery) = unread {
                    self.delivered(time, Endpoint::Machine(*machine), &delivery);
                }
                self.effect(*machine, effect);
            }
            EngineEvent::Delivery { to, delivery } => self.delivery(time, *to, *delivery),
            EngineEvent::Durable { machine } => self.durable(time, *machine),
            EngineEvent::Stepped { machine, process } => self.stepped(time, *machine, process),
            EngineEvent::Undelivered { to, from, why } => self.undelivered(time, *from, *to, *why),
            EngineEvent::FaultBegins { fault } => self.fault(time, fault, true),
            EngineEvent::FaultEnds { fault } => self.fault(time, fault, false),
            EngineEvent::Sprung { machine, fault } => self.fault_triggered(time, *machine, fault),
            EngineEvent::Deviated { machine, honest, forged } => {
                self.deviated(*machine, honest, forged)
            }
            EngineEvent::Crashed { machine, cut } => self.crashed(time, *machine, *cut),
            EngineEvent::DiskLost { machine, writes } => self.disk_lost(time, *machine, writes),
            EngineEvent::Invoked { id, request } => self.invoked(time, *id, *request),
            EngineEvent::RequestSent { id, request, to } => {
                self.request_sent(time, *id, *request, *to)
            }
            EngineEvent::Answered { from, id, answer, .. } => {
                self.answered(time, *from, *id, answer)
            }
            EngineEvent::Completed { id, request, outcome } => {
                self.completed(time, *id, *request, outcome);
            }
            EngineEvent::Violated { violation } => self.violated(time, violation),
            EngineEvent::Ending { phase } => self.ending_phase(time, *phase),
            // Other events are not recorded. If a fault drops or delays a message, the delivery event that follows
            // shows it.
            _ => {}
        }
    }

    /// Records a new event. Effects that are recorded afterwards are attached to this event.
    fn record_event(
        &mut self,
        time: Time,
        place: Option<Endpoint>,
        what: EventKind,
        cause: Option<EventId>,
    ) -> EventId {
        let id = EventId(self.events.next());
        self.complete_last_event();
        self.is_full.set(id.0 >= self.excerpt.most_events);
        self.trace_buffer.link(id, cause);
        // Global events are independent of each other, so they have no predecessor.
        let before = place.and_then(|place| self.last(place).replace(id));
        self.events.push(Event {
            number: self.number + 1,
            time,
            place,
            what,
            cause: cause.filter(|cause| Some(*cause) != before),
            before,
            role: self.role(place),
            effects: Vec::new(),
            changed: Vec::new(),
        });
        self.now = Some(id);
        self.sent = None;
        id
    }

    fn complete_last_event(&mut self) {
        if let Some(last) = self.events.last() {
            last.effects = self.effects.split_off(0);
            last.changed.shrink_to_fit();
        }
    }

    /// Whether the structured trace has this much detail.
    fn keeps(&self, detail: TraceDetail) -> bool {
        self.excerpt.detail >= detail
    }

    /// Records an effect of the last event.
    fn add(&mut self, effect: Effect) {
        let detail = match effect {
            Effect::Sent(_) | Effect::Becomes(_) => TraceDetail::Messages,
            _ => TraceDetail::Effects,
        };
        let Some(now) = self.now.filter(|_| self.keeps(detail)) else { return };
        // Do not assign a source location to a log message. The pending location belongs to the next effect that is not
        // a log message.
        if let Some(lines) = self.lines.as_mut().filter(|_| !matches!(effect, Effect::Note(_))) {
            lines.causes(now, self.effects.len());
        }
        self.effects.push(effect);
    }

    /// Starts a new block of lines in the text trace. `line` describes the event, and the event's effects are added
    /// below it.
    fn write_cause(&mut self, time: Time, place: Option<Endpoint>, line: TraceLine) {
        self.trace_buffer.begin(time, place, displayed_role(self.role(place)), line);
    }

    /// Adds a line to the text trace, in the block of lines for the current engine event. Starts a new block if that
    /// event does not have one yet.
    fn write(&mut self, time: Time, place: Option<Endpoint>, line: TraceLine) {
        match self.trace_buffer.open() {
            Some(_) => self.trace_buffer.add(line),
            None => self.write_cause(time, place, line),
        }
    }

    fn role(&self, place: Option<Endpoint>) -> &'static str {
        match place {
            Some(Endpoint::Machine(machine)) => self.machines[machine.index()].role,
            Some(Endpoint::Client(_)) | None => "",
        }
    }

    /// The most recent event at a node or client.
    fn last(&mut self, place: Endpoint) -> &mut Option<EventId> {
        match place {
            Endpoint::Machine(machine) => &mut self.machines[machine.index()].last,
            Endpoint::Client(client) => {
                if self.clients.len() <= client.index() {
                    self.clients.resize(client.index() + 1, None);
                    self.trace_buffer.count_client(client);
                }
                &mut self.clients[client.index()]
            }
        }
    }

    fn violated(&mut self, time: Time, violation: &Violation) {
        let (place, property) = (violation.machine.map(Endpoint::Machine), violation.property);
        self.write(
            time,
            place,
            TraceLine::new("VIOLATED", property, LineKind::Violation, LineStyle::Violation),
        );
        let what = EventKind::Violation {
            property,
            message: self.environment.names.rename(&violation.message),
        };
        self.violation = Some(self.record_event(time, place, what, self.now));
    }

    /// Attaches pending log messages to the current event. If there is no current event, the messages are kept until
    /// the next event.
    fn attach_log_messages(&mut self) {
        if self.now.is_none() {
            return;
        }
        for note in log_capture::take() {
            let (op, line_style) = match note.level {
                Level::ERROR => ("error", LineStyle::Warning),
                Level::WARN => ("warning", LineStyle::Warning),
                _ => ("note", LineStyle::Milestone),
            };
            let text = note.text(&self.environment.names);
            let is_detail = note.level > Level::INFO;
            self.trace_buffer.add(TraceLine {
                is_detail,
                ..TraceLine::new(op, &text, LineKind::Note, line_style)
            });
            self.add(Effect::Note(text));
        }
    }
}

/// Maps the default role, `node`, to an empty string.
fn displayed_role(role: &'static str) -> &'static str {
    if role == "node" { "" } else { role }
}

impl Observer for TraceRecorder {
    fn happened(&mut self, time: Time, what: &EngineEvent<'_>) {
        if let Some(lines) = &mut self.lines {
            lines.record_event(what);
        }
        if !self.is_wanted(time, what) {
            if let EngineEvent::Input { machine, process, .. }
            | EngineEvent::Stepped { machine, process } = what
            {
                self.machines[machine.index()].role = process.role;
            }
        } else if log_capture::logs_precede(what) {
            self.record(time, what);
            self.attach_log_messages();
        } else {
            self.attach_log_messages();
            self.record(time, what);
        }
    }

    fn caused_by(&mut self, place: Endpoint, lines: &[source_paths::SourceLocation]) {
        if let Some(recorder) = &mut self.lines {
            recorder.set_pending(place, lines);
        }
    }

    fn read_by(&mut self, line: source_paths::SourceLocation) {
        if let Some((lines, event)) = self.lines.as_mut().zip(self.now) {
            lines.reads(event, line);
        }
    }

    fn event_over(&mut self, number: u64, time: Time, _: u64) {
        self.number = number;
        self.now = None;
        self.sent = None;
        self.unread = None;
        self.trace_buffer.close(number, time);
        log_capture::clear();
    }
}
