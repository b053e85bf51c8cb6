//! A buffer of text lines that describe a run's events and effects. `sim replay` prints a selection of them.
//!
//! Unlike the entries of the structured trace, entries in this buffer can be printed without earlier entries. The
//! oldest entries can therefore be dropped during a long run.

mod block;

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::internal::DeliveryOutcome;
use sim_core::internal::events::ProcessView;
use sim_core::internal::plan::Endpoint;
use sim_core::{ClientId, MachineId, RequestId, Time};

use crate::trace::line::{NetworkFault, TraceLine};
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::run_trace::EventId;
use crate::trace::state::StateTransition;
use crate::trace::text_trace_options::TextTraceOptions;

pub use block::{CausalLinks, EventLines};

/// The lines of the text trace for one run. A buffer created with `Default` is disabled and records nothing.
#[derive(Default)]
pub struct TraceBuffer {
    /// The lines of each event that is still in the buffer, oldest first.
    pub blocks: VecDeque<EventLines>,
    /// The number of old lines that were dropped to keep the buffer within `MAX_LINES`.
    pub forgotten: usize,
    /// The time of the last event.
    pub ended: Time,
    /// The highest number of any client that has taken part in the run before its ending.
    pub clients: u32,
    /// The time at which the ending began, if it has.
    pub ending_began: Option<Time>,
    /// The time range to record, or `None` if recording is disabled.
    times: Option<RangeInclusive<Time>>,
    /// The number of lines currently in the buffer.
    lines: usize,
    /// The number of the last completed engine event.
    event: u64,
    /// For each process whose state is shown, its most recently observed state. Empty until the process first starts.
    states: BTreeMap<MachineId, Rc<str>>,
    /// Whether the last block belongs to the current engine event.
    is_open: bool,
    /// The index, within the last block, of the most recent line that describes a message being sent.
    sending: usize,
    /// The ID of the client request that was just sent, and the number of nodes that it has been sent to so far. `None`
    /// if the most recently sent message was not a client request.
    asking: Option<(RequestId, u32)>,
    /// The process that the last line shows as waiting for a disk flush, or `None` if the last line is about something
    /// else.
    flushing: Option<MachineId>,
    /// The links of the current engine event.
    links: CausalLinks,
}

/// The maximum number of lines to keep (about half a gigabyte). Older lines are dropped.
const MAX_LINES: usize = 2_000_000;

impl TraceBuffer {
    /// Creates an empty buffer. `options` determines which period of the run is recorded, and for which nodes the state
    /// is recorded as well.
    pub fn new(environment: &EnvironmentWithNames, options: &TextTraceOptions) -> Self {
        let machines = (0..environment.plan.machines()).map(MachineId);
        let machines = machines.filter(|machine| options.shows_state_of(environment, *machine));
        Self {
            times: Some(options.from.unwrap_or(Time::ZERO)..=options.until.unwrap_or(Time::MAX)),
            states: machines.map(|machine| (machine, Rc::default())).collect(),
            ..Self::default()
        }
    }

    /// The block for the current engine event, if one has been started.
    pub(super) fn open(&mut self) -> Option<&mut EventLines> {
        self.blocks.back_mut().filter(|_| self.is_open)
    }

    /// Starts the block of lines for a new event. `line` describes the input that caused the event.
    pub fn begin(
        &mut self,
        time: Time,
        actor: Option<Endpoint>,
        role: &'static str,
        line: TraceLine,
    ) {
        if self.times.is_none() {
            return;
        }
        (self.is_open, self.asking) = (true, None);
        self.lines += 1;
        let (event, involved) = (self.event + 1, actor.into_iter().collect());
        let (lines, state, links) = (vec![line], None, self.links);
        self.blocks.push_back(EventLines {
            time,
            event,
            actor,
            role,
            involved,
            lines,
            state,
            links,
        });
    }

    /// Records that the current engine event includes the trace event `id`, which has this cause.
    pub(super) fn link(&mut self, id: EventId, cause: Option<EventId>) {
        self.links = CausalLinks { last: Some(id), cause: self.links.cause.or(cause) };
        if let Some(block) = self.blocks.back_mut().filter(|_| self.is_open) {
            block.links = self.links;
        }
    }

    /// Returns the index of the block that caused a block, for example by sending its message.
    pub fn cause_of(&self, index: usize) -> Option<usize> {
        let cause = self.blocks[index].links.cause?;
        let found = self.blocks.partition_point(|block| block.links.last < Some(cause));
        let may_be_dropped = found == 0 && self.forgotten > 0;
        (found < index && !may_be_dropped).then_some(found)
    }

    /// Counts a client, unless the ending added it.
    pub(super) fn count_client(&mut self, client: ClientId) {
        if self.ending_began.is_none() {
            self.clients = self.clients.max(client.0 + 1);
        }
    }

    /// Appends a line that describes an effect to the current event's block of lines.
    pub(super) fn add(&mut self, line: TraceLine) {
        let Some(block) = self.open() else { return };
        block.lines.push(line);
        self.lines += 1;
    }

    /// Records the sender of the message that started the current block.
    pub(super) fn involve(&mut self, sender: Endpoint) {
        if let Some(block) = self.open() {
            block.involved.insert(sender);
        }
    }

    /// Records that the last line describes a sent message, so that the message's delivery outcomes can be added to
    /// that line. If the message is a client request, `request` is its ID.
    pub(super) fn mark_send(&mut self, request: Option<RequestId>) {
        let Some(block) = self.open() else { return };
        self.sending = block.lines.len() - 1;
        self.asking = request.map(|request| (request, 0));
    }

    /// Returns whether `request` is the most recently sent message in the current block.
    pub(super) fn is_sending_request(&self, request: RequestId) -> bool {
        self.asking.is_some_and(|(id, _)| self.is_open && id == request)
    }

    /// Adds the node `name` to the receivers on the line for the request that was just sent. Once the request has gone
    /// to all `nodes` nodes, the list is replaced with `*`.
    pub(super) fn add_request_receiver(&mut self, name: &str, nodes: u32) {
        let (Some((_, asked)), Some(block)) = (&mut self.asking, self.blocks.back_mut()) else {
            return;
        };
        *asked += 1;
        let op = &mut block.lines[self.sending].op;
        *op = match *asked {
            1 => format!("=> {name}"),
            all if all == nodes => "=> *".into(),
            _ => format!("{op},{name}"),
        };
    }

    /// Records whether the network loses, duplicates or delivers the message that was just sent to `to`.
    pub(super) fn delivery(&mut self, to: Endpoint, delivery: DeliveryOutcome) {
        let sending = self.sending;
        let Some(block) = self.open() else { return };
        block.involved.insert(to);
        let fault = match delivery {
            DeliveryOutcome::Cut => Some(NetworkFault::Cut),
            DeliveryOutcome::Lost => Some(NetworkFault::Lost),
            DeliveryOutcome::Arrives { copy, .. } => copy.map(|_| NetworkFault::Twice),
        };
        let line = &mut block.lines[sending];
        line.receivers += 1;
        line.deliveries.extend(fault.map(|fault| (to, fault)));
    }

    /// Records that the last line shows this process waiting for a flush.
    pub(super) const fn mark_flush(&mut self, machine: MachineId) {
        self.flushing = Some(machine);
    }

    /// If the process's flush finished without any delay, replaces the text of its "waiting" line with `instead`.
    pub(super) fn replace_flush_line(&mut self, machine: MachineId, instead: &str) {
        if self.flushing.take() == Some(machine)
            && let Some(line) = self.open().and_then(|block| block.lines.last_mut())
        {
            line.text = instead.into();
        }
    }

    /// Saves a process's state at the start of a step. On a restart, the state from before the crash is kept instead,
    /// so that the trace shows what the process lost or recovered incorrectly.
    pub(super) fn state_before(
        &mut self,
        machine: MachineId,
        process: &ProcessView<'_>,
        environment: &EnvironmentWithNames,
        is_restart: bool,
    ) {
        if let Some(before) = self.states.get_mut(&machine)
            && (!is_restart || before.is_empty())
        {
            *before = environment.state(process).into();
        }
    }

    /// Records a process's state at the end of a step.
    pub(super) fn state_after(
        &mut self,
        machine: MachineId,
        process: &ProcessView<'_>,
        environment: &EnvironmentWithNames,
    ) {
        let Some(before) = self.states.get(&machine).cloned() else { return };
        let after = environment.state(process);
        // Many steps leave the state unchanged. In that case, reuse the existing string instead of storing a copy.
        let after = if *before == after { Rc::clone(&before) } else { after.into() };
        self.states.insert(machine, Rc::clone(&after));
        let Some(block) = self.open() else { return };
        block.state = Some(StateTransition { before, after });
        self.lines += EventLines::STATE_LINES;
    }

    /// Marks the end of an engine event. The event's blocks are discarded if they fall outside the time range being
    /// recorded.
    pub(super) fn close(&mut self, number: u64, time: Time) {
        (self.event, self.ended) = (number, time);
        (self.is_open, self.flushing, self.links.cause) = (false, None, None);
        while let Some(last) = self.blocks.back()
            && last.event == number
            && self.times.as_ref().is_some_and(|times| !times.contains(&last.time))
        {
            self.lines -= last.size();
            self.blocks.pop_back();
        }
        while self.lines > MAX_LINES
            && let Some(first) = self.blocks.pop_front()
        {
            self.lines -= first.size();
            self.forgotten += first.lines.len();
        }
    }
}
