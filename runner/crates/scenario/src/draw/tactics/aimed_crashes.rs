//! Crashes that are aimed at the rare steps of Linux programs.
//!
//! A step such as installing a snapshot is only vulnerable for a sync or two, so a crash at a random time hardly ever hits
//! it. Programs log such steps, and a line that a node has never logged before is a good sign of one. This only guides the
//! search: no verdict depends on the line.

use std::ops::Range;

use sim_core::chance::{DelayDistribution, KeyedRng, Probability};
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::Plan;
use sim_core::internal::trigger::{IT, NEW_LOG_LINE, Trigger, TriggeredAction, TriggeredFault};
use sim_core::{Duration, Time};

use super::single_faults;
use crate::model::swarm::Span;

/// The ranges from which a crash draws the number of its line. Some programs log one new line in a run, and others dozens.
pub(super) const LINES: [Span<u64>; 4] = [(1, 1), (2, 5), (6, 20), (21, 60)];

/// Returns the trigger of one crash during `period`, unless that is empty.
pub(super) fn trigger(
    ((shortest, longest), kill_share): (Span<Duration>, Probability),
    (first, last): Span<u64>,
    (period, plan): (Range<Time>, &Plan),
    draw: &mut KeyedRng,
) -> Option<TriggeredFault> {
    let kind = match draw.chance(kill_share) {
        true => FaultKind::Kill { machines: vec![IT] },
        false => FaultKind::Crash { machines: vec![IT], mid_step: false },
    };
    let action = TriggeredAction::Fault(kind);
    (!period.is_empty()).then(|| TriggeredFault {
        nth: Some(first + draw.below(last - first + 1)),
        from: period.start,
        after: single_faults::a_few_syncs(plan),
        lasting: Some(DelayDistribution::Fixed(draw.between(shortest, longest))),
        ..TriggeredFault::set(Trigger::Reached(NEW_LOG_LINE), action, period.end)
    })
}
