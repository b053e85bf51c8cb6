//! The timers that stopped. Retries and repairs run on timers, so a goal is often missed because a handler did not set
//! its timer again, or a restart did not.

use std::cmp::Ordering;
use std::collections::BTreeMap;

use sim_core::world::Endpoint;

use super::teller::Told;
use super::{Evidence, Row};
use sim_record::chronicle::lines::Line;
use sim_record::chronicle::{Chronicle, Effect, EventId, Lines, What};

/// The most timers that are shown.
const MOST_TIMERS: usize = 2;

/// The last setting of a timer at a node.
struct Setting {
    line: Option<Line>,
    /// The role of the node then.
    role: &'static str,
    /// The event in which the timer fired, or its process crashed.
    ended: Option<EventId>,
}

/// The timers of a run, but for cancelled ones.
#[derive(Default)]
struct Timers<'a> {
    settings: BTreeMap<(Endpoint, &'a str), Setting>,
    /// By name: how often it fired, and how often it was set again after that.
    firings: BTreeMap<&'a str, (u32, u32)>,
    /// The last role of each node.
    roles: BTreeMap<Endpoint, &'static str>,
}

impl<'a> Timers<'a> {
    fn of(run: &'a Chronicle, lines: &Lines) -> Self {
        let mut timers = Self::default();
        for (id, event) in (0..).map(EventId).zip(&run.events) {
            let Some(node) = event.place else { continue };
            timers.roles.insert(node, event.role);
            match &event.what {
                What::Timer(name) => {
                    timers.firings.entry(name).or_default().0 += 1;
                    timers.settings.entry((node, name)).and_modify(|it| it.ended = Some(id));
                }
                What::Crash { .. } => {
                    let its = timers.settings.iter_mut().filter(|((at, _), _)| *at == node);
                    its.for_each(|(_, it)| it.ended = it.ended.or(Some(id)));
                }
                _ => {}
            }
            for (place, effect) in event.effects.iter().enumerate() {
                match effect {
                    Effect::SetTimer { timer, .. } => {
                        let new =
                            Setting { line: lines.of(id, place), role: event.role, ended: None };
                        let ended =
                            timers.settings.insert((node, timer), new).and_then(|it| it.ended);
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

    /// Whether a timer is mostly set again when it fires. One with an argument belongs to a task, and ends with it.
    fn is_periodic(&self, name: &str) -> bool {
        let (fired, again) = self.firings.get(name).copied().unwrap_or_default();
        !name.contains('(') && again > fired / 2
    }
}

impl Evidence<'_> {
    /// If something failed to happen: the timers that ended for good at a node that is up in the same role. A timer counts
    /// if it is periodic, or has a value of the verdict in its name.
    pub(super) fn stopped_timers(&mut self, lines: &Lines) -> Vec<Row> {
        if !self.focus.is_missing {
            return Vec::new();
        }
        let (run, terms) = (self.run, &mut self.terms);
        let timers = Timers::of(run, lines);
        // Of the nodes at which a timer stopped, the one that the verdict names, or else the last.
        let mut stopped: BTreeMap<&str, (f64, Row)> = BTreeMap::new();
        for (&(node, name), setting) in &timers.settings {
            let Some(ended) = setting.ended else { continue };
            let is_named =
                terms.read(name).iter().any(|it| terms.is_value(*it) && terms.weight(*it) > 0.0);
            if timers.roles[&node] != setting.role || !(is_named || timers.is_periodic(name)) {
                continue;
            }
            let what = match run.event(ended).what {
                What::Crash { .. } => format!("crash cancels timer {name} (never set again)"),
                _ => format!("timer {name} fires (never set again)"),
            };
            let told = Told { gist: what.clone(), what, importance: 1.0 };
            let mut row = Row::new(ended, None, told, setting.line);
            row.terms = terms.read(&format!("{name} at {}", run.name(node)));
            let weight = row.terms.iter().map(|term| terms.weight(*term)).sum();
            let found = (weight, row);
            if stopped.get(name).is_none_or(|other| order(&found, other).is_lt()) {
                stopped.insert(name, found);
            }
        }
        let mut stopped: Vec<(f64, Row)> = stopped.into_values().collect();
        stopped.sort_by(order);
        stopped.into_iter().take(MOST_TIMERS).map(|(_, row)| row).collect()
    }
}

/// The row with the greater weight comes first, and then the later one.
fn order(one: &(f64, Row), other: &(f64, Row)) -> Ordering {
    other.0.total_cmp(&one.0).then(other.1.event.cmp(&one.1.event))
}
