//! The story of one run: the output of `sim replay`.
//!
//! A story is a list of causes, each with its effects below it. It is written after the run, because the selection
//! depends on the end of the run. It does not judge the run, and it does not change it: a run that is followed has the
//! same fingerprint.

mod block;
mod ending;
mod labels;
mod opening;
pub(crate) mod paint;
mod recorder;
mod select;

#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::io;
use std::ops::Range;

use sim_core::Time;
use sim_core::events::{Event, Follower};
use sim_core::world::World;

use crate::record::line::Tone;
use crate::record::named_world::NamedWorld;
use crate::record::notes;
use crate::record::outcome::{Outcome, Verdict};
use crate::record::story_options::StoryOptions;
use crate::text::names::Names;

use block::Block;
use opening::{Opening, opening};
use paint::{Columns, Printer};
use recorder::Memory;

/// The story of one run.
pub(crate) struct Story {
    options: StoryOptions,
    named: NamedWorld,
    messages: &'static [&'static str],
    operations: &'static [&'static str],
    lessons: Vec<&'static str>,
    /// Whether the script has the operations of all clients, and not only of additional ones.
    scripted: Range<u32>,
    opening: Opening,
    /// The time of the last event.
    ended: Time,
    blocks: VecDeque<Block>,
    /// The number of lines that are kept, and of those that were dropped because there were too many.
    lines: usize,
    forgotten: usize,
    memory: Memory,
}

/// A longer story loses its beginning. This many lines take about half a gigabyte.
const MOST_LINES: usize = 2_000_000;

impl Story {
    pub(crate) fn new(names: &Names, options: StoryOptions) -> Self {
        Self {
            options,
            named: NamedWorld::new(names.clone(), World::calm(0, Time::ZERO)),
            messages: &[],
            operations: &[],
            lessons: Vec::new(),
            scripted: 0..0,
            opening: Opening::default(),
            ended: Time::ZERO,
            blocks: VecDeque::new(),
            lines: 0,
            forgotten: 0,
            memory: Memory::default(),
        }
    }

    /// Sets the protocol's names for its kinds of messages, in the order of their numbers, and for its operations.
    /// Without them, a message is of the kind that its printed form begins with.
    pub(crate) const fn speaking(
        mut self,
        messages: &'static [&'static str],
        operations: &'static [&'static str],
    ) -> Self {
        (self.messages, self.operations) = (messages, operations);
        self
    }

    /// Sets the properties that the scenario expects to be violated.
    pub(crate) fn teaching(mut self, lessons: Vec<&'static str>) -> Self {
        self.lessons = lessons;
        self
    }

    /// Sets the clients whose operations stand in the script, by their numbers. The plot shows these.
    pub(crate) const fn scripted(mut self, clients: Range<u32>) -> Self {
        self.scripted = clients;
        self
    }

    /// The run begins. The opening shows what its seed drew, if that differs from the scenario.
    pub(crate) fn opens(&mut self, seed: u64, world: &World, base: &World, constants: &str) {
        self.named =
            NamedWorld::new(self.named.names.clone().continued(world.nodes), world.clone());
        self.opening = opening(seed, &self.named, base, (constants, self.operations));
    }

    /// Writes the story: its opening, the selected lines, and its ending.
    pub(crate) fn tell(&self, outcome: &Outcome, out: &mut dyn io::Write) -> io::Result<()> {
        let printer = Printer { color: self.options.color, width: self.options.width.max(40) };
        let violation = match &outcome.verdict {
            Verdict::Violated(violation) => Some(violation),
            Verdict::Passed | Verdict::Inconclusive { .. } => None,
        };
        if violation.is_none() && self.options.around_violation.is_some() {
            printer.paragraph(out, "(no violation in this run)", Tone::Dim)?;
            return ending::write(self, outcome, &printer, out);
        }
        let mut opening = self.opening.told(self.ended, violation.is_some());
        if self.has_further_clients() {
            opening.insert(
                1,
                "further clients send the requests that arrive while these are busy".into(),
            );
        }
        for line in opening {
            printer.paragraph(out, &line, Tone::Plain)?;
        }
        let columns = Columns::of(&self.blocks, &self.named, printer.width);
        printer.legend(out, &columns)?;
        if self.forgotten > 0 {
            let gone = format!(
                "(the first {} lines are not kept: select a part with --from and --until)",
                self.forgotten
            );
            printer.paragraph(out, &gone, Tone::Dim)?;
        }
        select::selection(self, violation).write(self, &printer, &columns, out)?;
        ending::write(self, outcome, &printer, out)
    }

    /// Whether an open load needed more clients than the scenario has.
    fn has_further_clients(&self) -> bool {
        let known = self.named.world.clients.count.max(self.scripted.end);
        let lines = self.blocks.iter().flat_map(|block| &block.lines);
        known > 0 && lines.filter_map(|line| line.request).any(|request| request.client.0 >= known)
    }

    /// An event is over: drops it if it is outside the selected time.
    fn close(&mut self, number: u64, time: Time) {
        self.memory.event_over(number, time);
        self.ended = time;
        notes::clear();
        let (from, until) = (self.options.from, self.options.until);
        while let Some(last) = self.blocks.back()
            && last.event == number
            && (from.is_some_and(|from| last.time < from)
                || until.is_some_and(|until| last.time > until))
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

impl Follower for Story {
    fn happened(&mut self, time: Time, event: &Event<'_>) {
        self.record(time, event);
    }

    fn event_over(&mut self, number: u64, time: Time, _: u64) {
        self.close(number, time);
    }
}
