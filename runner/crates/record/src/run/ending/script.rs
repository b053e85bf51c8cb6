//! Finds out whether a server had hung when it did not respond to a request of its script.
//!
//! The ending cannot repeat such a request, because its write would no longer be unique, and a restart or an action may have
//! cured the server since. A control run can, because it ends before either of those, and its history is not checked.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};

use sim_core::client::{ErrorReply, ScriptPosition};
use sim_core::engine::{OperationView, ProbeRequest, Simulator, TaskId};
use sim_core::id::ClientId;
use sim_core::{NodeId, RequestId, Time};
use sim_probe::programs::Programs;
use sim_probe::work;
use sim_scenario::CompiledScenario;

use super::cluster::{ClusterState, Sufficiency};
use super::control::{self, NoResults, end_faults, just_before};
use super::prober::{Probe, Route, Stopped};
use super::{Ending, EndingRule};
use crate::run::runnable::RunnableScenario;
use crate::run::watch;

/// A request of the script that has neither an expectation nor a response.
struct Unanswered {
    /// The index of its operation.
    index: usize,
    task: TaskId,
    node: NodeId,
    sent: Time,
}

const fn has_response(operation: &OperationView<'_>) -> bool {
    operation.is_answered() || matches!(operation.error, Some(ErrorReply::Failed(_)))
}

/// Describes a request that was never sent, or that gets no response even without faults. This must not be called during a run.
pub(super) fn find_ignored_request(
    run: &dyn Simulator,
    programs: &Programs,
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> Option<String> {
    if scenario.scenario.script.is_empty() && scenario.scenario.asks.is_empty() {
        return None;
    }
    let (unanswered, first_unsent) = open_requests(run, programs, scenario, rule);
    let mut cures = BTreeSet::from_iter(programs.action_times.iter().copied());
    cures.extend(programs.interruptions().iter().filter_map(|it| it.time));
    let mut by_end = BTreeMap::<Time, Vec<Unanswered>>::new();
    for request in unanswered {
        let cure = cures.range((Excluded(request.sent), Unbounded)).next();
        let end = cure.map_or(rule.end, |it| just_before(*it));
        by_end.entry(end).or_default().push(request);
    }
    let problem = by_end.iter().find_map(|(end, requests)| {
        control::repeat(scenario, rule, *end, |run| {
            let (result, _) = work::collect(|| {
                watch::resume(run);
                Ending::new(scenario, rule, run, &mut NoResults).repeat_requests(requests)
            });
            result.unwrap_or_else(|_| Some((requests[0].sent, run.violation()?.message.clone())))
        })
    });
    let ignored = problem.map(|(sent, text)| {
        format!(
            "the server may have hung: the script's request at {sent} got no response, and when a control run repeated it \
             without faults or later actions, {text}\nif the request is meant to fail, give it `expect: not_ok`"
        )
    });
    ignored.or_else(|| {
        Some(format!(
            "the script's request at {} was never sent, because an earlier one was still pending at the end; make `run.for` \
             longer",
            first_unsent?
        ))
    })
}

/// Returns the requests without a response, and the time of the first that was not sent.
fn open_requests(
    run: &dyn Simulator,
    programs: &Programs,
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> (Vec<Unanswered>, Option<Time>) {
    let mut unsent = written_requests(scenario, rule);
    let (mut found, mut index) = (Vec::new(), 0);
    run.operations(&mut |operation| {
        let position = operation
            .script_line
            .map_or(ScriptPosition::Listed(operation.id), ScriptPosition::Line);
        if let Some((_, task)) = unsent.remove(&position)
            && !(operation.has_expectation || has_response(operation))
            && let Some(&node) = programs.receivers.get(&operation.id.client)
        {
            found.push(Unanswered { index, task, node, sent: operation.invoked.time });
        }
        index += 1;
    });
    // The shrinker turns a random workload into lines with `by`. Like that workload, they may stop at the end, if the ending
    // has requests of its own.
    unsent
        .retain(|position, _| rule.kinds.is_empty() || matches!(position, ScriptPosition::Line(_)));
    (found, unsent.into_values().map(|(at, _)| at).min())
}

/// Returns the time and task of each request of the script. This leaves out operators' actions, which may outlast their requests.
fn written_requests(
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> BTreeMap<ScriptPosition, (Time, TaskId)> {
    let CompiledScenario { script, asks, scripted_actions, .. } = &scenario.scenario;
    let mut requests = BTreeMap::new();
    let mut add = |position: ScriptPosition, at: Time, task: TaskId| {
        if at <= rule.end && !scripted_actions.contains(&task) {
            requests.insert(position, (at, task));
        }
    };
    let written = BTreeSet::from_iter(script.iter().map(|line| (line.at, line.task)));
    for (index, line) in scenario.plan(rule.seed).script.iter().enumerate() {
        // The plan also has the lines that the seed has generated.
        if written.contains(&(line.at, line.task)) {
            add(ScriptPosition::Line(index), line.at, line.task);
        }
    }
    for (client, lines) in (0..).map(ClientId).zip(asks) {
        for (number, line) in (1..).zip(lines) {
            add(ScriptPosition::Listed(RequestId { client, number }), line.at, line.task);
        }
    }
    requests
}

impl Ending<'_> {
    /// Returns the time of the first request that still gets no response, and a description of the attempts.
    fn repeat_requests(
        &mut self,
        requests: &[Unanswered],
    ) -> Result<Option<(Time, String)>, Stopped> {
        end_faults(&mut self.prober, self.rule)?;
        // A node that does not become ready fails its request below.
        self.await_readiness(&ClusterState::of(self.prober.run, self.rule).core)?;
        let cluster = ClusterState::of(self.prober.run, self.rule);
        for &Unanswered { index, task, node, sent } in requests {
            let is_excused = cluster.sufficiency == Sufficiency::Insufficient
                || !cluster.core.contains(&node)
                || cluster.has_damaged_disk(node)
                || self.rule.ignored.contains(&node);
            if is_excused || has_response(&self.prober.run.operation(index)) {
                continue;
            }
            let route = Route::PinnedSuccess(node);
            let probe = Probe::fixed(ProbeRequest::Written(task)).with_route(route);
            if let Some(miss) = self.prober.send_all(&[probe])?.pop()
                && !miss.operation.is_some_and(|it| has_response(&self.prober.run.operation(it)))
            {
                return Ok(Some((sent, self.describe_miss(&miss, route))));
            }
        }
        Ok(None)
    }
}
