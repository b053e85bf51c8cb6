//! Finds out whether a server had hung when it did not respond to a request of its script.
//!
//! The ending cannot repeat such a request, because its write would no longer be unique, and a restart or an action may have
//! cured the server since. A control run can, because it ends before either of those, and its history is not checked.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::{Excluded, Unbounded};

use sim_core::client::{ErrorReply, ScriptPosition};
use sim_core::engine::{Continuation, OperationView, ProbeRequest, Simulator, TaskId};
use sim_core::id::ClientId;
use sim_core::{NodeId, RequestId, Time};
use sim_probe::programs::{Programs, home_node};
use sim_probe::work;
use sim_scenario::CompiledScenario;

use super::cluster::{ClusterState, Sufficiency};
use super::completion::machine;
use super::control::{self, NoResults, end_faults, just_before};
use super::prober::{Probe, Route, Stopped};
use super::{Ending, EndingRule};
use crate::run::runnable::RunnableScenario;
use crate::run::watch;

/// A request as the script describes it.
struct Written {
    at: Time,
    task: TaskId,
    /// The node to which its client sends it first. One without a client program redirects it.
    node: NodeId,
}

/// A request of the script that has neither an expectation nor a response.
struct Unanswered {
    /// The index of its operation.
    index: usize,
    task: TaskId,
    node: NodeId,
    sent: Time,
}

/// The time of a request that the server seems to ignore, and what the control run has observed.
type Ignored = (Time, String);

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
    if !scenario.scenario.ending.has_real_servers {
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
                Ending::new(scenario, rule, run, &mut NoResults).examine_requests(requests)
            });
            result.unwrap_or_else(|_| Some((requests[0].sent, run.violation()?.message.clone())))
        })
    });
    let ignored = problem.map(|(sent, text)| {
        format!(
            "the server may have hung: the script's request at {sent} got no response, and in a control run \
             without faults or later actions, {text}\nif the server is only slow, raise `run.ending.limit` and the client \
             program's own timeout; if the request is meant to fail, give it `expect: not_ok`"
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
        if let Some(Written { task, node, .. }) = unsent.remove(&position)
            && !(operation.has_expectation || has_response(operation))
        {
            let sent = operation.invoked.time;
            let node = programs.receivers.get(&operation.id.client).copied().unwrap_or(node);
            found.push(Unanswered { index, task, node, sent });
        }
        index += 1;
    });
    (found, unsent.into_values().map(|it| it.at).min())
}

/// Returns each request of the script. This leaves out operators' actions, which can correctly take longer than a
/// client's timeout.
fn written_requests(
    scenario: &RunnableScenario,
    rule: &EndingRule,
) -> BTreeMap<ScriptPosition, Written> {
    let CompiledScenario { script, asks, scripted_actions, .. } = &scenario.scenario;
    let mut requests = BTreeMap::new();
    let mut add = |position: ScriptPosition, at: Time, task: TaskId, node: NodeId| {
        if at <= rule.end && !scripted_actions.contains(&task) {
            requests.insert(position, Written { at, task, node });
        }
    };
    let written = BTreeSet::from_iter(script.iter().map(|line| (line.at, line.task)));
    let plan = scenario.plan(rule.seed);
    for (index, line) in plan.script.iter().enumerate() {
        // The plan also has the lines that the seed has generated.
        if written.contains(&(line.at, line.task)) {
            add(ScriptPosition::Line(index), line.at, line.task, line.through);
        }
    }
    for (client, lines) in (0..).map(ClientId).zip(asks) {
        let node = home_node(client, plan.world.nodes);
        for (number, line) in (1..).zip(lines) {
            add(ScriptPosition::Listed(RequestId { client, number }), line.at, line.task, node);
        }
    }
    requests
}

impl Ending<'_> {
    fn examine_requests(&mut self, requests: &[Unanswered]) -> Result<Option<Ignored>, Stopped> {
        end_faults(&mut self.prober, self.rule)?;
        // A node that does not become ready fails its request below.
        self.await_readiness(&ClusterState::of(self.prober.run, self.rule).core)?;
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if cluster.sufficiency == Sufficiency::Insufficient {
            return Ok(None);
        }
        let mut nodes = cluster.core.clone();
        nodes.retain(|node| !(cluster.has_damaged_disk(*node) || self.rule.ignored.contains(node)));
        let requests = Vec::from_iter(requests.iter().filter(|it| {
            nodes.contains(&it.node) && !has_response(&self.prober.run.operation(it.index))
        }));
        // A handler may have hung in the middle of its reply. The connections of the repetitions are not suspected of that,
        // because some servers only close a connection when they accept the next one.
        for peer in BTreeSet::from_iter(requests.iter().map(|it| it.node)) {
            nodes
                .iter()
                .filter_map(|node| machine(*node))
                .for_each(|it| it.forget_replies_to(peer));
        }
        for request in &requests {
            if let Some(text) = self.repeat_request(request)? {
                return Ok(Some((request.sent, text)));
            }
        }
        self.await_original_requests(&requests, &nodes)
    }

    /// Describes the attempts if none of them gets a response.
    fn repeat_request(&mut self, request: &Unanswered) -> Result<Option<String>, Stopped> {
        let route = Route::PinnedSuccess(request.node);
        let probe = Probe::fixed(ProbeRequest::Written(request.task)).with_route(route);
        let miss = self.prober.send_all(&[probe])?.pop().filter(|miss| {
            !miss.operation.is_some_and(|it| has_response(&self.prober.run.operation(it)))
        });
        Ok(miss.map(|miss| {
            format!("a new client repeated it, but {}", self.describe_miss(&miss, route))
        }))
    }

    /// A successful repetition does not show that the handler of the original request has returned. If it has not, either the
    /// client program is still waiting, or it has given up and left an open connection on one of `nodes`.
    fn await_original_requests(
        &mut self,
        requests: &[&Unanswered],
        nodes: &[NodeId],
    ) -> Result<Option<Ignored>, Stopped> {
        let Some(first) = requests.first() else { return Ok(None) };
        let find_pending = |run: &dyn Continuation| {
            requests.iter().find(|request| {
                machine(request.node)
                    .is_some_and(|it| it.is_pending(run.operation(request.index).id))
            })
        };
        self.prober.wait_until(|run| find_pending(run).is_none())?;
        if let Some(request) = find_pending(self.prober.run) {
            return Ok(Some((
                request.sent,
                self.describe_now(request.node, "was still waiting for its result"),
            )));
        }
        // A client program may report its failure before the server learns that the connection is closed.
        self.prober.pause(self.rule.timeout)?;
        let mut suspects = nodes.to_vec();
        self.prober.wait_until(|_| {
            suspects.retain(|node| machine(*node).is_some_and(|it| it.has_abandoned_request()));
            suspects.is_empty()
        })?;
        let state = "had still not closed a connection whose client had given up";
        Ok(suspects.first().map(|node| (first.sent, self.describe_now(*node, state))))
    }

    fn describe_now(&self, node: NodeId, state: &str) -> String {
        format!("at {}, {} {state}", self.prober.run.now(), self.scenario.names().node(node))
    }
}
