//! Builds the schedule for a run and the expected results for a sweep. Only the parts that do not depend on the
//! protocol are built here.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::internal::schedule::{DecisionSchedule, ScheduledDecision};
use sim_core::{ClientId, Time};
use sim_scenario::vocabulary::ProtocolVocabulary;
use sim_scenario::{CompiledScenario, ScenarioSettings};

use crate::measures::measure::MeasuredQuantity;
use crate::scenario::expectations::Expectations;

/// Builds a schedule from the scenario's own schedule, the times of the scripted requests, and the extra decisions in
/// `more`. If two decisions conflict, the later entry takes precedence.
pub(super) fn schedule_with(
    settings: &ScenarioSettings,
    asked: &[Vec<Time>],
    more: &[ScheduledDecision],
) -> Option<Rc<RefCell<DecisionSchedule>>> {
    let chosen = settings.schedule.iter().map(|decision| decision.chosen.clone());
    let gaps = (0..).map(ClientId).zip(asked).flat_map(|(client, times)| gaps(client, times));
    let chosen: Vec<ScheduledDecision> = chosen.chain(gaps).chain(more.iter().cloned()).collect();
    (!chosen.is_empty()).then(|| Rc::new(RefCell::new(DecisionSchedule::new(&chosen))))
}

/// Collects everything that a sweep's summary needs to know about the scenario's expectations and its protocol.
pub(super) fn expectations(
    scenario: &CompiledScenario,
    words: ProtocolVocabulary,
    measures: Vec<MeasuredQuantity>,
    scripted: u64,
) -> Expectations {
    let CompiledScenario { settings, rules, .. } = scenario;
    let expect = &settings.expect;
    Expectations {
        always: expect.always.clone(),
        eventually: expect.eventually.clone(),
        sometimes: expect.sometimes.clone(),
        often: expect.often.clone(),
        violated: expect.violated.clone(),
        enough_seeds: settings.seeds.end - settings.seeds.start,
        has_clients: rules.evidence.needs_reply,
        scripted,
        planned: scenario.planned_faults(),
        measures,
        words,
        schedule: settings.schedule.iter().map(|d| (d.line, d.anchor.clone())).collect(),
        triggers: settings.triggers[..rules.faults.triggers].to_vec(),
    }
}

/// Returns schedule entries that set the delays between a client's requests, so that the client sends one request at
/// each of `times` and then stops.
fn gaps(client: ClientId, times: &[Time]) -> impl Iterator<Item = ScheduledDecision> {
    let mut last = Time::ZERO;
    let gaps = times.iter().map(move |&at| {
        let gap = at.since(last);
        last = at;
        gap
    });
    let gaps = (1..).zip(gaps.chain([sim_core::Duration::MAX]));
    gaps.map(move |(nth, is)| ScheduledDecision::Gap { client, nth, is })
}
