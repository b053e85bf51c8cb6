//! The transcript of a run: its causes, each with its effects, as lines of text. A story is a selection of it.
//!
//! The recorder of the run writes it. Unlike a chronicle, no part of it refers to an earlier one, so the transcript of a
//! long run can drop its beginning.

mod block;

use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::rc::Rc;

use sim_core::events::Process;
use sim_core::world::Endpoint;
use sim_core::{Fate, RequestId, Seat, Time};

use super::line::{Line, NetworkFault};
use super::named_world::NamedWorld;
use super::state::Change;
use super::story_options::StoryOptions;

pub(crate) use block::Block;

/// The transcript of one run. The default one stays empty.
#[derive(Default)]
pub(crate) struct Transcript {
    pub(crate) blocks: VecDeque<Block>,
    /// The number of lines that were dropped because there were too many.
    pub(crate) forgotten: usize,
    /// The time of the last event.
    pub(crate) ended: Time,
    /// The number of clients, up to the last one that took part. The HTML timeline has a lane for each.
    pub(crate) clients: u32,
    /// The times whose events it keeps.
    times: Option<RangeInclusive<Time>>,
    /// The number of lines that are kept.
    lines: usize,
    /// The number of the last event of the queue that is over.
    event: u64,
    /// The seats whose states it keeps, each with its state before its last step.
    states: BTreeMap<Seat, Rc<str>>,
    /// Whether the last block belongs to the current event of the queue.
    is_open: bool,
    /// The place in that block of the line that sends a message.
    sending: usize,
    /// The request of that line, if a client sends one, and the number of nodes that it was sent to.
    asking: Option<(RequestId, u32)>,
    /// The seat whose last line says that it waits for its disk.
    flushing: Option<Seat>,
}

/// A longer transcript loses its beginning. This many lines take about half a gigabyte.
const MOST_LINES: usize = 2_000_000;

impl Transcript {
    /// A transcript with the times and the states that these options select.
    pub(crate) fn new(named: &NamedWorld, options: &StoryOptions) -> Self {
        let seats = (0..named.world.seats()).map(Seat);
        let seats = seats.filter(|seat| options.tells_state_of(named, *seat));
        Self {
            times: Some(options.from.unwrap_or(Time::ZERO)..=options.until.unwrap_or(Time::MAX)),
            states: seats.map(|seat| (seat, Rc::default())).collect(),
            ..Self::default()
        }
    }

    /// The block of the current event of the queue, once it has one.
    pub(super) fn open(&mut self) -> Option<&mut Block> {
        self.blocks.back_mut().filter(|_| self.is_open)
    }

    /// Begins a block with a cause.
    pub(super) fn begin(
        &mut self,
        time: Time,
        actor: Option<Endpoint>,
        role: &'static str,
        line: Line,
    ) {
        if self.times.is_none() {
            return;
        }
        (self.is_open, self.asking) = (true, None);
        self.lines += 1;
        let (event, involved) = (self.event + 1, actor.into_iter().collect());
        let (lines, state) = (vec![line], None);
        self.blocks.push_back(Block { time, event, actor, role, involved, lines, state });
    }

    /// Adds an effect of the last cause.
    pub(super) fn add(&mut self, line: Line) {
        let Some(block) = self.open() else { return };
        block.lines.push(line);
        self.lines += 1;
    }

    /// The last cause comes from this sender.
    pub(super) fn involve(&mut self, sender: Endpoint) {
        if let Some(block) = self.open() {
            block.involved.insert(sender);
        }
    }

    /// The last line sends a message, whose fates follow: this request, if a client sends it.
    pub(super) fn sends(&mut self, request: Option<RequestId>) {
        let Some(block) = self.open() else { return };
        self.sending = block.lines.len() - 1;
        self.asking = request.map(|request| (request, 0));
    }

    /// Whether the line that sends is one of this request.
    pub(super) fn is_asking(&self, request: RequestId) -> bool {
        self.asking.is_some_and(|(id, _)| self.is_open && id == request)
    }

    /// The request of that line goes to one more of so many nodes.
    pub(super) fn asks(&mut self, name: &str, nodes: u32) {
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

    /// The fate of that line's message on its way to one receiver.
    pub(super) fn fate(&mut self, to: Endpoint, fate: Fate) {
        let sending = self.sending;
        let Some(block) = self.open() else { return };
        block.involved.insert(to);
        let fault = match fate {
            Fate::Cut => Some(NetworkFault::Cut),
            Fate::Lost => Some(NetworkFault::Lost),
            Fate::Arrives { copy, .. } => copy.map(|_| NetworkFault::Twice),
        };
        let line = &mut block.lines[sending];
        line.receivers += 1;
        line.fates.extend(fault.map(|fault| (to, fault)));
    }

    /// The last line says that this seat waits for its disk.
    pub(super) const fn flushes(&mut self, seat: Seat) {
        self.flushing = Some(seat);
    }

    /// A step continues. If its last line says that it waits, and no time has passed, that line is corrected.
    pub(super) fn did_not_wait(&mut self, seat: Seat, instead: &str) {
        if self.flushing.take() == Some(seat)
            && let Some(line) = self.open().and_then(|block| block.lines.last_mut())
        {
            line.text = instead.into();
        }
    }

    /// A step begins.
    pub(super) fn state_before(&mut self, seat: Seat, process: &Process<'_>, named: &NamedWorld) {
        if let Some(before) = self.states.get_mut(&seat) {
            *before = named.state(process).into();
        }
    }

    /// A step is complete.
    pub(super) fn state_after(&mut self, seat: Seat, process: &Process<'_>, named: &NamedWorld) {
        let Some(before) = self.states.get(&seat).cloned() else { return };
        let Some(block) = self.open() else { return };
        let after = named.state(process);
        // Thousands of steps without a change share one text.
        let after = if *before == after { Rc::clone(&before) } else { after.into() };
        block.state = Some(Change { before, after });
        self.lines += Block::STATE_LINES;
    }

    /// An event of the queue is over: drops it if it is outside the selected time.
    pub(super) fn close(&mut self, number: u64, time: Time) {
        (self.event, self.ended) = (number, time);
        (self.is_open, self.flushing) = (false, None);
        while let Some(last) = self.blocks.back()
            && last.event == number
            && self.times.as_ref().is_some_and(|times| !times.contains(&last.time))
        {
            self.lines -= last.size();
            self.blocks.pop_back();
        }
        while self.lines > MOST_LINES
            && let Some(first) = self.blocks.pop_front()
        {
            self.lines -= first.size();
            self.forgotten += first.lines.len();
        }
    }
}
