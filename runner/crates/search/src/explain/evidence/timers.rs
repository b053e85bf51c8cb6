//! Finds timers that stopped firing because they were never set again. Timers drive retries and repairs, so a liveness
//! violation often means that a handler or a restarted node forgot to set a timer.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::internal::plan::Endpoint;
use sim_run::trace::run_trace::{Effect, EventId, EventKind, RunTrace};

use super::symptoms::Symptoms;
use crate::explain::StepText;

/// The maximum number of timers to show.
const MAX_TIMERS: usize = 2;

/// Records what has happened to a node's timer since it was last set.
struct TimerState {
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
    fn of(run: &'a RunTrace) -> Self {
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
            for effect in &event.effects {
                match effect {
                    Effect::SetTimer { timer, .. } => {
                        let new = TimerState { role: event.role, ended: None };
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

/// If the run lacks progress, describes the steps that ended a timer which was never set again, although its node is up
/// and has the same role. A timer only counts if it is periodic, or if its name contains a value from the violation.
pub(super) fn stopped_timers(run: &RunTrace, symptoms: &Symptoms) -> BTreeMap<EventId, StepText> {
    if !symptoms.lacks_progress {
        return BTreeMap::new();
    }
    let timers = TimerHistory::of(run);
    let stopped = timers.settings.iter().filter_map(|(&(node, name), setting)| {
        let (ended, is_named) = (setting.ended?, symptoms.shares_value_with(name));
        let is_missed =
            timers.roles[&node] == setting.role && (is_named || timers.is_periodic(name));
        is_missed.then(|| (is_named, symptoms.words.contains(&run.name(node)), ended, name))
    });
    // Prefer the timers and nodes that the violation mentions, and then the latest. Each timer is reported for one node.
    let (stopped, mut names) = (stopped.collect::<BTreeSet<_>>(), BTreeSet::new());
    let describe = |(.., ended, name): (bool, bool, EventId, &str)| {
        let text = match run.event(ended).what {
            EventKind::Crash { .. } => format!("crash cancels timer {name}").into(),
            _ => StepText::timer_fires(name),
        };
        (ended, text.with_remark("never set again"))
    };
    stopped
        .into_iter()
        .rev()
        .filter(|(.., name)| names.insert(*name))
        .take(MAX_TIMERS)
        .map(describe)
        .collect()
}
