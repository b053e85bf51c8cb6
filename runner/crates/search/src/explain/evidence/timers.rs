//! Finds timers that stopped firing because they were never set again. Timers drive retries and repairs, so a liveness
//! violation often means that a handler or a restarted node forgot to set a timer.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use sim_core::world::Endpoint;

use super::describer::RowDescription;
use super::{EvidenceRow, EvidenceSelector};
use crate::explain::StepText;
use sim_record::trace::run_trace::source_locations::SourceLocation;
use sim_record::trace::run_trace::{Effect, EffectSourceLocations, EventId, EventKind, RunTrace};

/// The maximum number of timers to show.
const MAX_TIMERS: usize = 2;

/// Records where a node's timer was last set, and what has happened to it since.
struct TimerState {
    line: Option<SourceLocation>,
    /// The node's role when it set the timer.
    role: &'static str,
    /// The event that ended the timer, if any. Either the timer fired, or its process crashed.
    ended: Option<EventId>,
}

/// Records how often each timer fired during a run, and its state at the end of the run. No state is kept for a timer
/// that was cancelled.
#[derive(Default)]
struct TimerHistory<'a> {
    settings: BTreeMap<(Endpoint, &'a str), TimerState>,
    /// Maps each timer name to two counts: how many times the timer fired, and how many of those times it was
    /// immediately set again.
    firings: BTreeMap<&'a str, (u32, u32)>,
    /// The last role of each node.
    roles: BTreeMap<Endpoint, &'static str>,
}

impl<'a> TimerHistory<'a> {
    fn of(run: &'a RunTrace, lines: &EffectSourceLocations) -> Self {
        let mut timers = Self::default();
        for (id, event) in (0..).map(EventId).zip(&run.events) {
            let Some(node) = event.place else { continue };
            timers.roles.insert(node, event.role);
            match &event.what {
                EventKind::Timer(name) => {
                    timers.firings.entry(name).or_default().0 += 1;
                    timers.settings.entry((node, name)).and_modify(|state| state.ended = Some(id));
                }
                EventKind::Crash { .. } => {
                    let its = timers.settings.iter_mut().filter(|((at, _), _)| *at == node);
                    its.for_each(|(_, state)| state.ended = state.ended.or(Some(id)));
                }
                _ => {}
            }
            for (place, effect) in event.effects.iter().enumerate() {
                match effect {
                    Effect::SetTimer { timer, .. } => {
                        let new =
                            TimerState { line: lines.of(id, place), role: event.role, ended: None };
                        let ended = timers
                            .settings
                            .insert((node, timer), new)
                            .and_then(|state| state.ended);
                        if ended.is_some_and(|ended| run.event(ended).time == event.time) {
                            timers.firings.entry(timer).or_default().1 += 1;
                        }
                    }
                    Effect::CancelTimer { timer } => _ = timers.settings.remove(&(node, timer)),
                    _ => {}
                }
            }
        }
        timers
    }

    /// Returns whether the named timer is periodic, meaning that it is usually set again when it fires. A timer whose
    /// name includes an argument belongs to a single task, and is never considered periodic.
    fn is_periodic(&self, name: &str) -> bool {
        let (fired, again) = self.firings.get(name).copied().unwrap_or_default();
        !name.contains('(') && again > fired / 2
    }
}

impl EvidenceSelector<'_> {
    /// If the run failed to make progress, returns the timers that may be to blame. These are timers that were never
    /// set again, even though their node is still up and has not changed role. A timer is only considered if it is
    /// periodic, or if its name contains a value from the violation message.
    pub(super) fn stopped_timers(&mut self, lines: &EffectSourceLocations) -> Vec<EvidenceRow> {
        if !self.focus.lacks_progress {
            return Vec::new();
        }
        let (run, terms) = (self.run, &mut self.terms);
        let timers = TimerHistory::of(run, lines);
        // If the same timer stopped on several nodes, report only one node. Prefer the node mentioned in the violation,
        // and otherwise the node on which the timer stopped last.
        let mut stopped: BTreeMap<&str, (f64, EvidenceRow)> = BTreeMap::new();
        for (&(node, name), setting) in &timers.settings {
            let Some(ended) = setting.ended else { continue };
            let is_named = terms
                .read(name)
                .iter()
                .any(|term| terms.is_value(*term) && terms.weight(*term) > 0.0);
            if timers.roles[&node] != setting.role || !(is_named || timers.is_periodic(name)) {
                continue;
            }
            let what = match run.event(ended).what {
                EventKind::Crash { .. } => format!("crash cancels timer {name}").into(),
                _ => StepText::timer_fires(name),
            };
            let what = what.with_remark("never set again");
            let description =
                RowDescription { anonymous_text: what.notation.clone(), what, importance: 1.0 };
            let mut row = EvidenceRow::new(ended, None, description, setting.line);
            row.terms = terms.read(&format!("{name} at {}", run.name(node)));
            let weight = row.terms.iter().map(|term| terms.weight(*term)).sum();
            let found = (weight, row);
            if stopped.get(name).is_none_or(|other| order(&found, other).is_lt()) {
                stopped.insert(name, found);
            }
        }
        let mut stopped: Vec<(f64, EvidenceRow)> = stopped.into_values().collect();
        stopped.sort_by(order);
        stopped.into_iter().take(MAX_TIMERS).map(|(_, row)| row).collect()
    }
}

/// Orders rows by descending weight, then by descending time.
fn order(one: &(f64, EvidenceRow), other: &(f64, EvidenceRow)) -> Ordering {
    other.0.total_cmp(&one.0).then(other.1.event.cmp(&one.1.event))
}
