//! A buffer of text lines that describe a run's events and effects. `sim replay` prints a selection of them.
//!
//! Unlike the entries of the structured trace, entries in this buffer can be printed without earlier entries. The
//! oldest entries can therefore be dropped during a long run, and so can the text of entries that a view will not show.

mod block;
mod outline;
mod retention;

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::internal::DeliveryOutcome;
use sim_core::internal::events::ProcessView;
use sim_core::internal::plan::Endpoint;
use sim_core::{ClientId, MachineId, RequestId, Time};

use crate::trace::line::{LineKind, LineStyle, NetworkFault, TraceLine};
use crate::trace::named_environment::EnvironmentWithNames;
use crate::trace::run_trace::EventId;
use crate::trace::state::StateTransition;
use crate::trace::text_trace_options::TextTraceOptions;

pub use block::{CausalLinks, EventLines};
use outline::Outliner;
pub use outline::{EventOutline, LineOutline};
pub use retention::NotableEvents;

/// What to record for a text trace.
#[derive(Clone)]
pub struct TextCapture<'a> {
    /// The filters of the trace.
    pub options: &'a TextTraceOptions,
    /// The events of a long run whose text is kept, or `None` for all of them.
    pub notable: Option<NotableEvents>,
}

/// The lines of the text trace for one run. A buffer created with `Default` is disabled and records nothing.
#[derive(Default)]
pub struct TraceBuffer {
    /// The completed events that are still in the buffer, oldest first.
    pub blocks: VecDeque<EventOutline>,
    /// The blocks that follow them, which may still change.
    current: Vec<EventLines>,
    outliner: Outliner,
    notable: Option<NotableEvents>,
    /// The position of the first block that has not been compared with `notable`.
    sifted: usize,
    /// The position of the last block of each actor in each role.
    actors: BTreeMap<(Option<Endpoint>, &'static str), usize>,
    /// The position of the last block with each action, not counting banners.
    ops: BTreeMap<String, usize>,
    /// The number of old blocks that were dropped.
    forgotten_blocks: usize,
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
    /// The number of lines in `blocks`.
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

/// The maximum number of lines to keep (about half a gigabyte with their text). Older lines are dropped.
const MAX_LINES: usize = 2_000_000;
/// A run with at most this many lines keeps all of its text (about 20 MB), so that it never has to be repeated.
const MAX_SHORT_RUN: usize = 60_000;
/// The number of latest blocks that keep their text, because they lead to the violation if the run stops at one.
const LATEST_BLOCKS: usize = 2_000;

impl TraceBuffer {
    /// Creates an empty buffer. The options determine which period of the run is recorded, and for which nodes the state
    /// is recorded as well. `messages` are the names of the protocol's message types.
    pub(super) fn new(
        environment: &EnvironmentWithNames,
        messages: &'static [&'static str],
        TextCapture { options, notable }: &TextCapture<'_>,
    ) -> Self {
        let machines = (0..environment.plan.machines()).map(MachineId);
        let machines = machines.filter(|machine| options.shows_state_of(environment, *machine));
        Self {
            times: Some(options.from.unwrap_or(Time::ZERO)..=options.until.unwrap_or(Time::MAX)),
            states: machines.map(|machine| (machine, Rc::default())).collect(),
            outliner: Outliner::new(messages),
            notable: notable.clone(),
            ..Self::default()
        }
    }

    /// The position in the whole run of the block at this index.
    pub const fn position(&self, index: usize) -> usize {
        self.forgotten_blocks + index
    }

    /// The actors of the blocks, each with every role in which it acts.
    pub fn actors(&self) -> impl Iterator<Item = (Option<Endpoint>, &'static str)> {
        self.actors.iter().filter(|(_, last)| **last >= self.forgotten_blocks).map(|(it, _)| *it)
    }

    /// The distinct actions of the lines, not counting banners.
    pub fn ops(&self) -> impl Iterator<Item = &str> {
        self.ops.iter().filter(|(_, last)| **last >= self.forgotten_blocks).map(|(op, _)| &**op)
    }

    /// Whether the buffer records anything. If not, nobody needs to format a line for it.
    pub(super) const fn is_enabled(&self) -> bool {
        self.times.is_some()
    }

    /// The block for the current engine event, if one has been started.
    pub(super) fn open(&mut self) -> Option<&mut EventLines> {
        self.current.last_mut().filter(|_| self.is_open)
    }

    /// Starts the block of lines for a new event. `line` describes the input that caused the event.
    pub(super) fn begin(
        &mut self,
        time: Time,
        actor: Option<Endpoint>,
        role: &'static str,
        line: TraceLine,
    ) {
        if !self.is_enabled() {
            return;
        }
        (self.is_open, self.asking) = (true, None);
        let (event, involved) = (self.event + 1, actor.into_iter().collect());
        let (lines, state, links) = (vec![line], None, self.links);
        self.current.push(EventLines { time, event, actor, role, involved, lines, state, links });
    }

    /// Records that the current engine event includes the trace event `id`, which has this cause.
    pub(super) fn link(&mut self, id: EventId, cause: Option<EventId>) {
        self.links = CausalLinks { last: Some(id), cause: self.links.cause.or(cause) };
        if let Some(block) = self.current.last_mut().filter(|_| self.is_open) {
            block.links = self.links;
        }
    }

    /// Returns the index of the block that caused a block, for example by sending its message.
    pub fn cause_of(&self, index: usize) -> Option<usize> {
        let distance = self.blocks[index].distance_to_cause as usize;
        let found = index.checked_sub(distance).filter(|_| distance > 0)?;
        let may_be_dropped = found == 0 && self.forgotten > 0;
        (!may_be_dropped).then_some(found)
    }

    /// Counts a client, unless the ending added it.
    pub(super) fn count_client(&mut self, client: ClientId) {
        if self.ending_began.is_none() {
            self.clients = self.clients.max(client.0 + 1);
        }
    }

    /// Appends a line that describes an effect to the current event's block of lines.
    pub(super) fn add(&mut self, line: TraceLine) {
        if let Some(block) = self.open() {
            block.lines.push(line);
        }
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
        let (Some((_, asked)), Some(block)) = (&mut self.asking, self.current.last_mut()) else {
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
    }

    /// Marks the end of an engine event. The event's blocks are discarded if they fall outside the time range being
    /// recorded.
    pub(super) fn close(&mut self, number: u64, time: Time) {
        (self.event, self.ended) = (number, time);
        (self.is_open, self.flushing, self.links.cause) = (false, None, None);
        while let Some(last) = self.current.last()
            && last.event == number
            && self.times.as_ref().is_some_and(|times| !times.contains(&last.time))
        {
            self.current.pop();
        }
        self.complete(number);
        while self.lines > MAX_LINES
            && let Some(first) = self.blocks.pop_front()
        {
            self.lines -= first.size();
            self.forgotten += first.lines.len();
            self.forgotten_blocks += 1;
        }
        self.sift();
    }

    /// Rewords the line at which the engine stopped the run, if the reason has turned out not to be a violation.
    pub(super) fn mark_undecided(&mut self) {
        let completed = self.blocks.iter_mut().filter_map(|block| block.text.as_deref_mut());
        let lines = completed.chain(&mut self.current).flat_map(|block| &mut block.lines);
        for line in lines.filter(|line| line.sort == LineKind::Violation) {
            let text = "the run is inconclusive";
            *line = TraceLine::new("STOPPED", text, LineKind::Violation, LineStyle::Warning);
        }
    }

    /// Moves the blocks of the engine events up to `number` to `blocks`.
    pub(super) fn complete(&mut self, number: u64) {
        let count = self.current.partition_point(|block| block.event <= number);
        for block in self.current.drain(..count) {
            let position = self.forgotten_blocks + self.blocks.len();
            self.actors.insert((block.actor, block.role), position);
            for line in block.lines.iter().filter(|_| !block.is_banner()) {
                match self.ops.get_mut(&line.op) {
                    Some(last) => *last = position,
                    None => _ = self.ops.insert(line.op.clone(), position),
                }
            }
            let distance = block.links.cause.map_or(0, |cause| distance_to(cause, &self.blocks));
            let outline = self.outliner.outline(block, u32::try_from(distance).unwrap_or(0));
            self.lines += outline.size();
            self.blocks.push_back(outline);
        }
    }

    /// In a long run, discards the text of the blocks that are neither recent nor notable.
    fn sift(&mut self) {
        let Some(notable) = self.notable.as_mut().filter(|_| self.lines > MAX_SHORT_RUN) else {
            return;
        };
        let first = self.sifted.saturating_sub(self.forgotten_blocks);
        for index in first..self.blocks.len().saturating_sub(LATEST_BLOCKS) {
            let (block, position) = (&mut self.blocks[index], self.forgotten_blocks + index);
            if !notable.includes(position, block) {
                block.text = None;
            }
            self.sifted = position + 1;
        }
    }
}

/// Counts the blocks from the one that includes the trace event `cause` to the last one.
fn distance_to(EventId(cause): EventId, blocks: &VecDeque<EventOutline>) -> usize {
    /// Most causes are this recent, and a binary search of a long run would miss the cache.
    const RECENT: usize = 32;
    let is_earlier = |block: &EventOutline| block.assigned <= cause;
    let recent = blocks.iter().rev().take(RECENT).position(is_earlier);
    recent.unwrap_or_else(|| blocks.len() - blocks.partition_point(is_earlier))
}
