//! Finds out whether a server had hung when it did not respond to a request of its script.
//!
//! The ending cannot repeat such a request, because its write would no longer be unique, and a restart or an action may have
//! cured the server since. A control run can, because it ends before either of those, and its history is not checked.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};

use sim_core::internal::client::ScriptPosition;
use sim_core::internal::engine::{ProbeRequest, Simulator};
use sim_core::internal::id::TaskId;
use sim_core::report::ReasonKind;
use sim_core::{ClientId, NodeId, RequestId, Time};
use sim_probe::programs::home_node;
use sim_scenario::CompiledScenario;

use super::FinishedRun;
use crate::ending::prober::{Probe, Route, Stopped};
use crate::ending::programs::handlers::{OpenRequest, has_response};
use crate::ending::{Ending, EndingRule};
use crate::findings::{Doubt, DoubtKind};
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;
use crate::seed::controls::repetition::{self, just_before};

/// A request as the script describes it.
struct Written {
    at: Time,
    task: TaskId,
    /// The node to which its client sends it first.
    node: NodeId,
}

/// A request of the script that has neither an expectation nor a response.
struct Unanswered {
    request: OpenRequest,
    task: TaskId,
}

/// The time of a request that the server seems to ignore, and what the control run has observed.
type Ignored = (Time, String);

/// Describes a request that was never sent, or that gets no response even without faults.
pub(super) fn examine(run: &FinishedRun<'_>, rule: &EndingRule) -> Option<Doubt> {
    let FinishedRun { scenario, simulation, machines, .. } = *run;
    if !scenario.scenario.kind().programs().has_client
        || scenario.scenario.required_requests.is_empty()
    {
        return None;
    }
    let (unanswered, first_unsent) = open_requests(simulation, machines, scenario, rule);
    let mut cures =
        BTreeSet::from_iter(machines.reports().flat_map(|(_, it)| it.action_times.clone()));
    cures.extend(machines.interruptions().iter().filter_map(|it| it.time));
    let mut by_end = BTreeMap::<Time, Vec<Unanswered>>::new();
    for line in unanswered {
        let cure = cures.range((Excluded(line.request.sent), Unbounded)).next();
        let end = cure.map_or(rule.end, |it| just_before(*it));
        by_end.entry(end).or_default().push(line);
    }
    let problem = by_end.iter().find_map(|(end, requests)| {
        let first_sent = requests[0].request.sent;
        let ignored = repetition::repeat(scenario, rule, *end, |ending| {
            let ignored = ending.examine_requests(requests)?;
            Ok(ignored.or_else(|| {
                Some((first_sent, ending.findings.ranked_doubts().first()?.text.clone()))
            }))
        });
        ignored.unwrap_or_else(|stop| Some((first_sent, stop?.message)))
    });
    let ignored = problem.map(|(sent, text)| {
        let text = format!(
            "the server may have hung: the script's request at {sent} got no response, and in a control run \
             without faults or later actions, {text}\nif the server is only slow, raise `run.ending.limit` and the client \
             program's own timeout; if the request is meant to fail, give it `expect: not_ok`"
        );
        Doubt::new(DoubtKind::Hang, text)
    });
    ignored.or_else(|| {
        let text = format!(
            "the script's request at {} was never sent, because an earlier one was still pending at the end; make `run.for` \
             longer",
            first_unsent?
        );
        Some(Doubt::new(DoubtKind::Untested(ReasonKind::Undecided), text))
    })
}

/// Returns the requests without a response, and the time of the first that was not sent.
fn open_requests(
    run: &dyn Simulator,
    machines: &Machines,
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> (Vec<Unanswered>, Option<Time>) {
    let mut unsent = written_requests(scenario, rule);
    let (mut found, mut index) = (Vec::new(), 0);
    run.operations(&mut |operation| {
        let position = operation
            .script_line
            .map_or(ScriptPosition::Listed(operation.id), ScriptPosition::Line);
        if let Some(Written { task, node, .. }) = unsent.remove(&position)
            && !(operation.has_expectation || has_response(operation))
        {
            found.push(Unanswered {
                request: OpenRequest::new(index, operation, node, machines),
                task,
            });
        }
        index += 1;
    });
    (found, unsent.into_values().map(|it| it.at).min())
}

/// Returns the requests of the script to which a server must respond.
fn written_requests(
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> BTreeMap<ScriptPosition, Written> {
    let CompiledScenario { asks, required_requests, .. } = &scenario.scenario;
    let mut requests = BTreeMap::new();
    let mut add = |position: ScriptPosition, at: Time, task: TaskId, node: NodeId| {
        if at <= rule.end && required_requests.contains(&(at, task)) {
            requests.insert(position, Written { at, task, node });
        }
    };
    let inputs = scenario.inputs(rule.seed, scenario.scenario.draw(rule.seed));
    for (index, line) in inputs.script.iter().enumerate() {
        add(ScriptPosition::Line(index), line.at, line.task, line.through);
    }
    for (client, lines) in (0..).map(ClientId).zip(asks) {
        let node = home_node(client, inputs.plan.nodes);
        for (number, line) in (1..).zip(lines) {
            add(ScriptPosition::Listed(RequestId { client, number }), line.at, line.task, node);
        }
    }
    requests
}

impl Ending<'_> {
    fn examine_requests(&mut self, lines: &[Unanswered]) -> Result<Option<Ignored>, Stopped> {
        let nodes = self.await_responsible_nodes()?;
        let lines = Vec::from_iter(lines.iter().filter(|Unanswered { request, .. }| {
            nodes.contains(&request.node)
                && !has_response(&self.prober.run.operation(request.index))
        }));
        let requests = Vec::from_iter(lines.iter().map(|it| it.request));
        let Some(first) = requests.first() else { return Ok(None) };
        self.forget_replies(&requests, &nodes);
        for line in lines {
            if let Some(text) = self.repeat_request(line)? {
                return Ok(Some((line.request.sent, text)));
            }
        }
        // A successful repetition does not show that the handler of the original request has returned.
        Ok(self.await_handlers(&requests, &nodes)?.map(|text| (first.sent, text)))
    }

    /// Describes the attempts if none of them gets a response.
    fn repeat_request(&mut self, line: &Unanswered) -> Result<Option<String>, Stopped> {
        let route = Route::PinnedSuccess(line.request.node);
        let probe = Probe::fixed(ProbeRequest::Written(line.task)).with_route(route);
        let miss = self.prober.send_all(&[probe])?.pop().filter(|miss| {
            !miss.operation.is_some_and(|it| has_response(&self.prober.run.operation(it)))
        });
        Ok(miss.map(|miss| {
            format!("a new client repeated it, but {}", self.describe_miss(&miss, route))
        }))
    }
}
