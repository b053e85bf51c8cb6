//! Finds timers that stopped. Retries and repairs run on timers, so a liveness violation often means that a handler or
//! a restarted node did not set a timer again.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use sim_core::world::Endpoint;

use super::describer::RowDescription;
use super::{EvidenceRow, EvidenceSelector};
use sim_record::run_trace::source_locations::SourceLocation;
use sim_record::run_trace::{Effect, EffectSourceLocations, EventId, EventKind, RunTrace};

/// The maximum number of timers to show.
const MAX_TIMERS: usize = 2;

/// The state of a node's timer since it was last set.
struct TimerState {
    line: Option<SourceLocation>,
    /// The node's role when it set the timer.
    role: &'static str,
    /// The event in which the timer fired, or its process crashed.
    ended: Option<EventId>,
}

/// The final state and the firing counts of a run's timers. Cancelled timers have no final state.
#[derive(Default)]
struct TimerHistory<'a> {
    settings: BTreeMap<(Endpoint, &'a str), TimerState>,
    /// For each timer name: how often the timer fired, and how often it was immediately set again.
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

    /// Whether a timer is usually set again when it fires. A timer with an argument belongs to a single task, so it
    /// does not count as periodic.
    fn is_periodic(&self, name: &str) -> bool {
        let (fired, again) = self.firings.get(name).copied().unwrap_or_default();
        !name.contains('(') && again > fired / 2
    }
}

impl EvidenceSelector<'_> {
    /// If the run failed to make progress, returns the timers that were never set again although their node is still up
    /// and in the same role. Only periodic timers, and those whose name contains a value from the violation message,
    /// are considered.
    pub(super) fn stopped_timers(&mut self, lines: &EffectSourceLocations) -> Vec<EvidenceRow> {
        if !self.focus.lacks_progress {
            return Vec::new();
        }
        let (run, terms) = (self.run, &mut self.terms);
        let timers = TimerHistory::of(run, lines);
        // If a timer stopped at several nodes, prefer the node that the violation names, and otherwise the latest stop.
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
                EventKind::Crash { .. } => format!("crash cancels timer {name} (never set again)"),
                _ => format!("timer {name} fires (never set again)"),
            };
            let description =
                RowDescription { anonymous_text: what.clone(), what, importance: 1.0 };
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
