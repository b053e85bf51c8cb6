//! Decides after which steps a trace records the whole state of a process.
//!
//! A state tends to grow during a run, so formatting it after every step takes quadratic time. The limits count bytes
//! and not seconds, so that a run always has the same trace.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use sim_core::RequestId;

use crate::report::RunReport;

/// The bytes of formatted states for a trace that is examined step by step. Without a limit, a long run would take
/// hours to record.
const COMPLETE_BYTES: usize = 1 << 30;
/// The bytes for a timeline, which take about a second to format and compare.
const SAMPLED_BYTES: usize = 24 << 20;
/// Beyond those, each step of a process earns this many bytes towards its next state.
const BYTES_PER_STEP: usize = 128;
/// The number of events before a violation, and of offending requests, whose states are always recorded.
const NEAR_VIOLATION: usize = 32;

/// The bytes that remain for recording every step, and what to record after that.
pub(crate) struct StateAllowance {
    remaining: usize,
    samples: Option<Samples>,
}

/// The steps that are recorded regardless of their cost.
struct Samples {
    /// The numbers of engine events.
    events: Option<RangeInclusive<u64>>,
    /// A step is recorded if it replies to one of these.
    requests: BTreeSet<RequestId>,
}

/// What one process has done since its state was last recorded.
#[derive(Default)]
pub(super) struct Unrecorded {
    /// The size of that state, less what the steps since then have earned.
    debt: usize,
    has_offending_reply: bool,
}

impl StateAllowance {
    /// Records every step up to a generous limit, and none after it. An explanation needs this, because a gap would
    /// attribute a change to the wrong step.
    pub(crate) const fn complete() -> Self {
        Self { remaining: COMPLETE_BYTES, samples: None }
    }

    /// Records every step up to a small limit, and then only at intervals and near the violation. `report` is that of
    /// an earlier execution of the same run.
    pub(crate) fn sampled(report: &RunReport) -> Self {
        let last = report.violation().map(|violation| violation.event);
        let events = last.map(|last| last.saturating_sub(NEAR_VIOLATION as u64)..=last);
        let requests = report.offending_requests().iter().rev().take(NEAR_VIOLATION).copied();
        let samples = Samples { events, requests: requests.collect() };
        Self { remaining: SAMPLED_BYTES, samples: Some(samples) }
    }

    /// Notes that the current step of a process replies to `request`.
    pub(super) fn note_reply(&self, process: &mut Unrecorded, request: RequestId) {
        process.has_offending_reply |=
            self.samples.as_ref().is_some_and(|samples| samples.requests.contains(&request));
    }

    /// Calls `format` if the state after a step in the engine event `number` is to be recorded.
    pub(super) fn spend(
        &mut self,
        process: &mut Unrecorded,
        number: u64,
        format: impl FnOnce() -> String,
    ) -> Option<String> {
        process.debt = process.debt.saturating_sub(BYTES_PER_STEP);
        let is_sample = |samples: &Samples| {
            process.debt == 0
                || process.has_offending_reply
                || samples.events.as_ref().is_some_and(|events| events.contains(&number))
        };
        if self.remaining == 0 && !self.samples.as_ref().is_some_and(is_sample) {
            return None;
        }
        let printed = format();
        self.remaining = self.remaining.saturating_sub(printed.len());
        *process = Unrecorded { debt: printed.len(), has_offending_reply: false };
        Some(printed)
    }

    /// Whether no further state will be recorded.
    pub(super) const fn is_exhausted(&self) -> bool {
        self.remaining == 0 && self.samples.is_none()
    }
}

#[cfg(test)]
mod tests {
    use sim_core::ClientId;

    use super::*;

    fn sampled(remaining: usize, events: Option<RangeInclusive<u64>>) -> StateAllowance {
        StateAllowance { remaining, samples: Some(Samples { events, requests: BTreeSet::new() }) }
    }

    /// Returns the number and size of each recorded state, for a process whose state grows by ten bytes in each step.
    fn recorded(mut allowance: StateAllowance, steps: u64) -> Vec<(u64, usize)> {
        let mut process = Unrecorded::default();
        let step = |number| {
            let printed =
                allowance.spend(&mut process, number, || " ".repeat(10 * number as usize))?;
            Some((number, printed.len()))
        };
        (1..=steps).filter_map(step).collect()
    }

    #[test]
    fn a_run_that_is_ten_times_as_long_formats_at_most_twelve_times_as_much() {
        let bytes = |steps: u64| -> usize {
            let allowance = sampled(SAMPLED_BYTES, Some(steps - NEAR_VIOLATION as u64..=steps));
            recorded(allowance, steps).iter().map(|(_, size)| size).sum()
        };
        let (short, long) = (bytes(10_000), bytes(100_000));
        assert!(short < 2 * SAMPLED_BYTES, "{short}");
        assert!(long <= 12 * short, "{short} and {long}");
    }

    #[test]
    fn beyond_the_allowance_states_are_recorded_at_intervals_and_near_the_violation() {
        let states = recorded(sampled(10_000, Some(997..=1_000)), 1_000);
        let numbers: Vec<u64> = states.into_iter().map(|(number, _)| number).collect();
        assert_eq!(numbers[..45], Vec::from_iter(1..=45));
        assert!(numbers.ends_with(&[997, 998, 999, 1_000]), "{numbers:?}");
        let later = numbers.iter().filter(|number| (500..997).contains(*number)).count();
        assert!((5..15).contains(&later), "{numbers:?}");
    }

    #[test]
    fn a_reply_to_an_offending_request_is_recorded() {
        let request = |number| RequestId { client: ClientId(0), number };
        let samples = Samples { events: None, requests: BTreeSet::from([request(2)]) };
        let mut allowance = StateAllowance { remaining: 1, samples: Some(samples) };
        let mut process = Unrecorded::default();
        let are_recorded = [0, 1, 2, 3].map(|number| {
            allowance.note_reply(&mut process, request(number));
            allowance.spend(&mut process, number.into(), || " ".repeat(10_000)).is_some()
        });
        assert_eq!(are_recorded, [true, false, true, false]);
    }

    #[test]
    fn a_complete_trace_has_no_gaps() {
        let allowance = StateAllowance { remaining: 10_000, ..StateAllowance::complete() };
        assert_eq!(recorded(allowance, 1_000).last(), Some(&(45, 450)));
    }
}
