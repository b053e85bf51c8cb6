//! Locates the code that handled an input.
//!
//! The engine only learns a source position when a handler calls its context. A step without effects therefore borrows
//! the position of another step with the same kind of input, and says so.

use std::collections::BTreeMap;

use serde::Serialize;
use sim_core::world::Endpoint;

use super::evidence::{kind_of_input, step_start};
use super::recorded::RecordedRun;
use sim_record::trace::run_trace::source_locations::{self, SourceLocation};
use sim_record::trace::run_trace::{EventId, EventKind, RunTrace};

/// A position in the code under test.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
#[non_exhaustive]
pub struct SourcePosition {
    /// The path and the line number, such as `protocols/crates/raft/src/election.rs:211`.
    pub line: String,
    /// The short form, such as `election.rs:211`.
    #[serde(skip)]
    pub short: String,
    /// Whether the position is that of another step with the same kind of input.
    pub is_approximate: bool,
    /// Whether the most similar passing run never executes this line.
    pub is_only_here: bool,
}

impl SourcePosition {
    pub(super) fn of(line: SourceLocation) -> Self {
        Self {
            line: format!("{}:{}", line.file(), line.line()),
            short: source_locations::short(line),
            is_approximate: false,
            is_only_here: false,
        }
    }
}

/// The position of the first effect of each step.
pub(super) struct HandlerPositions<'a> {
    run: &'a RunTrace,
    by_step: BTreeMap<EventId, SourceLocation>,
    /// The latest position for each role and kind of input, on each node and (under `None`) on any node.
    by_input: BTreeMap<(Option<Endpoint>, (&'static str, String)), SourceLocation>,
}

impl<'a> HandlerPositions<'a> {
    pub(super) fn of(RecordedRun { run, lines, .. }: &'a RecordedRun) -> Self {
        let mut by_step = BTreeMap::new();
        for (event, line) in lines.iter().filter(|(_, it)| source_locations::is_under_test(it)) {
            by_step.entry(step_start(run, event)).or_insert(line);
        }
        let mut by_input = BTreeMap::new();
        for (&step, &line) in &by_step {
            by_input.extend(
                [run.event(step).place, None].map(|place| ((place, input(run, step)), line)),
            );
        }
        Self { run, by_step, by_input }
    }

    pub(super) fn get(&self, step: EventId) -> Option<SourcePosition> {
        let own = self.by_step.get(&step);
        // Another node may take a branch that this one never does.
        let similar = |place| self.by_input.get(&(place, input(self.run, step)));
        let line = own.or_else(|| similar(self.run.event(step).place)).or_else(|| similar(None))?;
        Some(SourcePosition { is_approximate: own.is_none(), ..SourcePosition::of(line) })
    }
}

fn input(run: &RunTrace, step: EventId) -> (&'static str, String) {
    // One kind of message may wrap those of an embedded protocol, as in `Broker(Fetch(…))`.
    let mut kind = kind_of_input(run, step);
    if let EventKind::Received(id) = run.event(step).what {
        let names = run.message(id).text.split_inclusive('(');
        kind.extend(
            names.take_while(|name| name.trim_end_matches('(').chars().all(char::is_alphabetic)),
        );
    }
    (run.event(step).role, kind)
}
