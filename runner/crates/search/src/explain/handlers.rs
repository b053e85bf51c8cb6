//! Locates the code that handled an input.
//!
//! The engine only learns a source position when a handler calls its context. Many of these calls are in helpers that
//! several handlers share, so a position only stands for a handler if no other kind of input reaches it. A step without
//! such a call borrows the position of another step with the same kind of input, and says so.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use sim_core::internal::plan::Endpoint;
use sim_run::process::source_paths::SourceLocation;
use sim_run::process::{source_paths, watch};
use sim_run::trace::run_trace::{Effect, EventId, EventKind, RunTrace};

use super::evidence::{kind_of_input, step_start};
use super::printed::first_word;
use super::recorded::RecordedRun;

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
            short: source_paths::short(line),
            is_approximate: false,
            is_only_here: false,
        }
    }
}

/// The position of each step's handler.
pub(super) struct HandlerPositions<'a> {
    run: &'a RunTrace,
    /// An entry for each step that calls its context. It is `None` if all these calls are in shared code.
    by_step: BTreeMap<EventId, Option<SourceLocation>>,
    /// The latest position for each role and kind of input, on each node and (under `None`) on any node.
    by_input: BTreeMap<(Option<Endpoint>, &'static str, String), SourceLocation>,
}

impl<'a> HandlerPositions<'a> {
    pub(super) fn of(RecordedRun { run, lines, has_packets, .. }: &'a RecordedRun) -> Self {
        if *has_packets {
            // All packets and all timers look alike, so only the code that read an input says anything about it.
            let reader = |id| {
                Some((id, Some(lines.reader(id).filter(|it| source_paths::is_under_test(it))?)))
            };
            let by_step = (0..run.events.len()).map(EventId).filter_map(reader).collect();
            return Self { run, by_step, by_input: BTreeMap::new() };
        }
        let mut calls = BTreeMap::<EventId, Vec<_>>::new();
        let mut inputs = BTreeMap::<SourceLocation, BTreeSet<String>>::new();
        for (id, event) in (0..).map(EventId).zip(&run.events) {
            watch::cancellation_point();
            let step = step_start(run, id);
            for (place, effect) in event.effects.iter().enumerate() {
                let Some(line) = lines.of(id, place) else { continue };
                calls.entry(step).or_default().push((line, effect));
                inputs.entry(line).or_default().insert(input(run, step));
            }
        }
        inputs.retain(|line, _| source_paths::is_under_test(line));
        calls.retain(|_, calls| calls.iter().any(|(line, _)| inputs.contains_key(line)));
        // One handler may take all variants that a message wraps.
        inputs.retain(|_, kinds| {
            kinds.iter().map(|it| first_word(it)).collect::<BTreeSet<_>>().len() == 1
        });
        let (mut by_step, mut by_input) = (BTreeMap::new(), BTreeMap::new());
        for (step, calls) in calls {
            // A short run may use a helper for only one kind of input. Helpers mostly deal with timers and the disk.
            let own = calls.into_iter().filter(|(line, _)| inputs.contains_key(line));
            let own = own.min_by_key(|(line, effect)| {
                (inputs[line].len(), !matches!(effect, Effect::Sent(_) | Effect::Reached(_)))
            });
            by_step.insert(step, own.map(|(line, _)| line));
            if let Some((line, _)) = own {
                let event = run.event(step);
                by_input.extend(
                    [event.place, None].map(|place| ((place, event.role, input(run, step)), line)),
                );
            }
        }
        Self { run, by_step, by_input }
    }

    pub(super) fn runs_code_under_test(&self, step: EventId) -> bool {
        self.by_step.contains_key(&step) || self.get(step).is_some()
    }

    pub(super) fn get(&self, step: EventId) -> Option<SourcePosition> {
        let (event, own) = (self.run.event(step), self.by_step.get(&step).and_then(Option::as_ref));
        // Another node may take a branch that this one never does.
        let similar = |place| self.by_input.get(&(place, event.role, input(self.run, step)));
        let line = own.or_else(|| similar(event.place)).or_else(|| similar(None))?;
        Some(SourcePosition { is_approximate: own.is_none(), ..SourcePosition::of(line) })
    }
}

fn input(run: &RunTrace, step: EventId) -> String {
    match run.event(step).what {
        EventKind::Start { .. } => String::from("start"),
        _ => kind_of_input(run, step),
    }
}
