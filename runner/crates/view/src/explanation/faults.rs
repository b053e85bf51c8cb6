//! Formats the faults between the steps of an explanation.

use std::collections::BTreeMap;

use sim_run::trace::run_trace::RunTrace;
use sim_search::explain::{EventSummary, Explanation};

use super::layout::{Detail, fitted, hanging};
use super::{time, with_short_durations};

/// The short explanation has a line for this many faults, of which `MAX_ACTIVE` are reserved for those that were still
/// active at the violation. The others are the latest ones.
const MAX_FAULTS: usize = 4;
const MAX_ACTIVE: usize = 2;

/// Adds the faults to the lines of `events`, unless they are there as steps. Returns a note if any are omitted.
pub(super) fn insert(
    explanation: &Explanation,
    detail: Detail,
    events: &mut BTreeMap<usize, Vec<String>>,
) -> Option<String> {
    let is_brief = detail == Detail::Brief;
    let is_wanted = |it: &&EventSummary| {
        it.time() <= time(explanation.broken_ns)
            && !(events.contains_key(&it.event) || (is_brief && it.is_planned_end))
    };
    let mut faults: Vec<_> = explanation.fault_events.iter().rev().filter(is_wanted).collect();
    let active = || explanation.faults.iter().rev().take(MAX_ACTIVE);
    faults.sort_by_key(|fault| active().all(|it| it.event != fault.event));
    // Saying that one fault is missing would take as much room as showing it.
    let most = match explanation.has_every_step {
        true => usize::MAX,
        false => detail.limit(MAX_FAULTS + usize::from(faults.len() == MAX_FAULTS + 1)),
    };
    for fault in faults.iter().take(most) {
        let head = format!("{} {} ", fault.time(), RunTrace::place_label(&fault.who));
        let until = fault
            .lasts_until
            .filter(|_| is_brief)
            .map(|end| format!(", until {end}"))
            .unwrap_or_default();
        let layout = |text: &str| hanging(&head, &format!("{text}{until}"));
        events.insert(
            fault.event,
            fitted(
                &with_short_durations(&fault.what.prose),
                detail.limit(if until.is_empty() { 1 } else { 2 }),
                layout,
            ),
        );
    }
    faults.get(most).map(|fault| format!("(Some faults up to {} are not shown.)", fault.time()))
}
