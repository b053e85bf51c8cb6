//! The *ending*: a run continues after its scheduled end until it has shown that the system still works, and still has
//! its data. `docs/reference/ending.md` has the rules.
//!
//! - `rule` applies the scenario's rules for the ending to one run.
//! - `survey` and `stored` find what the run has not shown already.
//! - `prober` sends the requests, and `cluster` knows which nodes can be expected to answer them.
//! - `read_back` looks for the acknowledged writes, and `replicas` compares the nodes.
//! - `problem` describes what went wrong, and `outcome` what has held.
//!
//! Nodes that run programs have further parts, which are in `run::programs`.

pub(crate) mod baseline;
pub(crate) mod cluster;
mod outcome;
pub(crate) mod prober;
pub(crate) mod problem;
pub(crate) mod programs;
mod read_back;
mod replicas;
mod results;
mod rule;
mod stored;
pub(crate) mod survey;

use sim_core::internal::EndingStep;
use sim_core::internal::engine::{Continuation, ProbeRequest};
use sim_core::internal::events::EndingPhase;
use sim_core::internal::fault::FaultKind;
use sim_core::subject::Readiness;
use sim_core::{Duration, NodeId};

use self::cluster::{ClusterState, Sufficiency};
use self::outcome::EndingOutcome;
use self::prober::{Probe, Prober, Route, Stopped};
use self::problem::Problem;
pub(crate) use self::results::RunResults;
pub(crate) use self::rule::EndingRule;
use self::stored::StoredData;
use self::survey::Survey;
use crate::findings::symptom::{Stuck, Symptom};
use crate::findings::{ExcuseKind, Findings, ProblemKind};
use crate::scenario::RunnableScenario;
use crate::scenario::machines::Machines;

/// The results of a run's properties, which the ending can add to.
pub(crate) trait Results {
    /// Checks the run again, and returns whether it still has no violation. `panic` is the source location of a panic
    /// that stopped it.
    fn check_again(&mut self, run: &mut dyn Continuation, panic: Option<String>) -> bool;
    /// Whether a property of the history is not checked yet, and further reads could change that.
    fn needs_reads(&self) -> bool;
    /// Whether a search of the history has reached the bound that applies in the ending.
    fn has_unfinished_search(&self) -> bool {
        false
    }
}

/// Gives a run that has reached its scheduled end an ending, if it needs one.
pub(crate) fn run(
    scenario: &RunnableScenario,
    rule: &EndingRule,
    (run, machines): (&mut dyn Continuation, &Machines),
    results: &mut dyn Results,
) -> (EndingOutcome, Findings) {
    let cluster = ClusterState::of(run, rule);
    let missed = rule.lists_durable.then(|| StoredData::of(run).missed_after_crash(run)).flatten();
    let lasting_fault =
        cluster.has_outage().then(|| Box::new(cluster.lasting_fault(run, rule, scenario.names())));
    let mut ending = Ending::new(scenario, rule, (run, machines), results);
    ending.outcome.has_missed_write = missed.is_some();
    // With one node, no other can have had the write.
    if let Some((write, read)) = missed.filter(|_| ending.prober.run.plan().nodes == 1) {
        ending.findings.loss = Some(ending.lost_write(write, read, false));
    } else if let Err(Stopped { panic }) = ending.conduct(&cluster) {
        // Only the engine's own violations are not among the results yet.
        if ending.prober.run.violation().is_some() {
            ending.results.check_again(ending.prober.run, panic);
        }
        ending.outcome.was_stopped = true;
    }
    ending.outcome.lasting_fault = lasting_fault;
    ending.outcome.has_unfinished_search = ending.results.has_unfinished_search();
    ending.outcome.has_unread_writes = !ending.survey.unread.is_empty();
    ending.outcome.has_continued = ending.prober.has_begun();
    (ending.outcome, ending.findings)
}

/// An ending in progress.
pub(crate) struct Ending<'a> {
    pub(crate) scenario: &'a RunnableScenario,
    pub(crate) rule: &'a EndingRule,
    pub(crate) prober: Prober<'a>,
    pub(crate) machines: &'a Machines,
    pub(crate) survey: Survey,
    pub(crate) findings: Findings,
    outcome: EndingOutcome,
    results: &'a mut dyn Results,
    /// Whether the system is still responsible for its data. It is not after the ending has restarted a node of a
    /// system that keeps everything in memory, in a scenario that itself never restarts one.
    trusts_data: bool,
}

impl<'a> Ending<'a> {
    pub(crate) fn new(
        scenario: &'a RunnableScenario,
        rule: &'a EndingRule,
        (run, machines): (&'a mut dyn Continuation, &'a Machines),
        results: &'a mut dyn Results,
    ) -> Self {
        let survey = Survey::of(run, rule, results.needs_reads());
        let (outcome, findings) = (EndingOutcome::new(run, rule, &survey), Findings::default());
        let prober = Prober::new(run, rule);
        Self {
            scenario,
            rule,
            prober,
            machines,
            survey,
            findings,
            outcome,
            results,
            trusts_data: true,
        }
    }

    fn conduct(&mut self, cluster: &ClusterState) -> Result<(), Stopped> {
        if let Some(declared) = self.rule.sole_loss.as_ref().filter(|_| cluster.has_sole_loss) {
            self.survey.exempt(&declared.exempt, self.prober.run);
        }
        let last_fault = self.prober.run.last_fault();
        let mut problem = self.attempt(cluster, self.rule.limit)?;
        // A system that has served requests during its outage may only be busy, which the repairs would hide.
        if problem.is_some()
            && cluster.has_outage()
            && survey::served_after(last_fault, self.prober.run)
        {
            let work = survey::abandoned_work(self.prober.run, self.rule);
            if work > self.rule.limit {
                problem = self.attempt_behind_backlog(cluster, work)?;
            }
        }
        if self.excuse_backlog(problem.as_ref()) {
            return Ok(());
        }
        if let Some(Problem::Symptom(symptom)) = problem {
            problem = self.retry_with_short_delays(cluster, symptom)?;
        }
        match problem {
            None if cluster.has_outage() => {
                if self.survey.was_silent && cluster.sufficiency == Sufficiency::Insufficient {
                    self.findings
                        .excuse(ProblemKind::NoProgress, [ExcuseKind::TooFewUp.of_cluster()]);
                }
                self.reconnect(cluster)?;
            }
            None => self.outcome.needs_light_load = self.survey.was_silent,
            Some(problem) => self.repair_and_retry(cluster, problem)?,
        }
        if self.outcome.has_backlog {
            return Ok(());
        }
        self.compare_nodes()?;
        if self.rule.runs_programs {
            self.check_rejections()?;
            self.run_final_check()?;
            self.await_completion()?;
            self.check_lock_cycles();
            self.check_handlers()?;
        }
        if self.prober.has_unchecked_replies || self.rule.runs_programs && self.prober.has_begun() {
            self.check_again()?;
        }
        Ok(())
    }

    /// Like [`attempt`](Self::attempt), with a limit that includes the time for a backlog.
    fn attempt_behind_backlog(
        &mut self,
        cluster: &ClusterState,
        limit: Duration,
    ) -> Result<Option<Problem>, Stopped> {
        self.prober.is_bounded = true;
        let problem = self.attempt(cluster, limit);
        self.prober.is_bounded = false;
        self.prober.limit = self.rule.limit.saturating_add(self.rule.extra_time);
        problem
    }

    /// Ends the ending if its events are used up while the system is still answering, because any problem may then be due to
    /// the backlog. Returns whether it has.
    fn excuse_backlog(&mut self, problem: Option<&Problem>) -> bool {
        self.outcome.has_backlog = problem.is_some()
            && !self.prober.has_events_left()
            && self.prober.is_answering()
            && self.findings.excuse(ProblemKind::NoProgress, [ExcuseKind::Backlog.of_cluster()]);
        self.outcome.has_backlog
    }

    /// Whether the system has to show that it works, and has not failed yet.
    pub(crate) const fn needs_evidence(&self) -> bool {
        !self.findings.has_proof() && !self.rule.may_be_stuck
    }

    /// Programs do not declare their timeouts, or how many syncs a request takes. Only an experiment can therefore tell a
    /// stuck program from one whose disk or network is too slow for it.
    fn retry_with_short_delays(
        &mut self,
        cluster: &ClusterState,
        symptom: Symptom,
    ) -> Result<Option<Problem>, Stopped> {
        let Some(delay) = self.rule.fallback_delay else {
            return Ok(Some(symptom.into()));
        };
        self.prober.set_delays(delay)?;
        // A cluster with too few nodes is tried again after the repairs.
        if cluster.sufficiency == Sufficiency::Insufficient {
            return Ok(Some(symptom.into()));
        }
        let problem = self.attempt(cluster, self.rule.limit)?;
        if problem.is_none() {
            self.findings.excuse(ProblemKind::NoProgress, [ExcuseKind::Overload.of_cluster()]);
            // The workload ran with the long delays, so its failures are not examined either.
            self.survey.was_silent = false;
        }
        Ok(problem)
    }

    /// Tries the nodes that are running, but that cut links have kept from showing that they are alive.
    fn reconnect(&mut self, faulty: &ClusterState) -> Result<(), Stopped> {
        let unseen = self.unseen(faulty.cut_off());
        if unseen.is_empty() || self.rule.may_be_stuck {
            return Ok(());
        }
        self.prober.announce(EndingPhase::Repairs)?;
        self.prober.take_steps(vec![EndingStep::Inject(FaultKind::Heal)])?;
        self.prober.limit = self.rule.limit.saturating_add(self.rule.extra_time);
        let cluster = ClusterState::of(self.prober.run, self.rule);
        if let Some(symptom) = self.try_nodes(&cluster)? {
            self.blame(symptom, &cluster);
        }
        Ok(())
    }

    /// Returns those of `nodes` that must respond to clients.
    pub(crate) fn serving(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        nodes.retain(|node| {
            self.prober.run.node(*node).readiness == Some(Readiness::Ready)
                && !self.rule.ignored.contains(node)
        });
        nodes
    }

    /// Returns those of `nodes` that must respond to clients, and have not done so recently.
    fn unseen(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        let (responses, recent) =
            (&self.prober.run.activity().last_response, Some(self.survey.recent));
        nodes.retain(|node| !self.survey.kinds.is_empty() && responses[node.index()] < recent);
        self.serving(nodes)
    }

    fn repair_and_retry(&mut self, faulty: &ClusterState, first: Problem) -> Result<(), Stopped> {
        let repairs = faulty.repairs(self.prober.run, self.rule);
        let is_repaired = !repairs.is_empty();
        if is_repaired {
            self.trusts_data = self.rule.lists_durable
                || self.prober.run.counters().syncs > 0
                || !faulty.needs_first_restart();
            self.prober.announce(EndingPhase::Repairs)?;
            self.prober.take_steps(repairs)?;
            self.survey.recent = self.prober.run.now();
        }
        let cluster = ClusterState::of(self.prober.run, self.rule);
        let work = survey::abandoned_work(self.prober.run, self.rule);
        let limit = self.rule.limit.saturating_add(self.rule.extra_time.max(work));
        let last = if work > self.rule.extra_time {
            self.attempt_behind_backlog(&cluster, limit)?
        } else if is_repaired || limit > self.rule.limit {
            self.attempt(&cluster, limit)?
        } else {
            Some(first.clone())
        };
        if self.excuse_backlog(last.as_ref()) {
            return Ok(());
        }
        match (first, last) {
            (_, Some(Problem::Loss(loss))) => {
                // The write may be on a node that hangs.
                let may_hang = !self.rule.lists_durable && !self.rule.may_be_stuck;
                if may_hang && let Some(symptom) = self.try_nodes(&cluster)? {
                    self.blame(symptom, &cluster);
                    if self.findings.stuck.is_some() {
                        return Ok(());
                    }
                }
                // The write may be on a node that cannot be brought back.
                let is_excused = !self.rule.lists_durable
                    && self.findings.excuse(ProblemKind::MissingWrite, cluster.excuses());
                self.findings.loss = (!is_excused).then_some(loss);
            }
            (Problem::Symptom(first), None) if is_repaired => self.blame(first, faulty),
            (_, Some(Problem::Symptom(_)))
                if self.prober.has_backlog() && self.survey.was_silent =>
            {
                (self.outcome.needs_light_load, self.outcome.never_worked) = (true, true);
            }
            (_, Some(Problem::Symptom(symptom))) => {
                self.outcome.never_worked = true;
                // A node may have halted since the repairs.
                self.blame(symptom, &ClusterState::of(self.prober.run, self.rule));
            }
            (_, None) => self.outcome.needs_light_load = self.survey.was_silent && !is_repaired,
        }
        Ok(())
    }

    /// Records a symptom, unless the state that the cluster was in explains it.
    pub(crate) fn blame(&mut self, symptom: Symptom, cluster: &ClusterState) {
        // Without any request, an outage has not made the system unavailable to anyone.
        let is_unnoticed = cluster.sufficiency == Sufficiency::Insufficient
            && !cluster.is_damaged()
            && self.prober.run.operation_count() == 0;
        if self.rule.may_be_stuck
            || is_unnoticed
            || self.findings.excuse(ProblemKind::NoProgress, cluster.excuses())
        {
            return;
        }
        let among = cluster.has_outage().then(|| cluster.core.clone());
        let is_declared = cluster.sufficiency == Sufficiency::Sufficient;
        self.findings.stuck = Some(Stuck { symptom, among, is_declared });
    }

    /// Tries everything that the run has not shown, and returns the first thing that does not work.
    pub(crate) fn attempt(
        &mut self,
        cluster: &ClusterState,
        limit: Duration,
    ) -> Result<Option<Problem>, Stopped> {
        self.prober.limit = limit;
        if cluster.core.is_empty() {
            let Survey { kinds, repeats, unread, .. } = &self.survey;
            let has_work =
                self.rule.runs_programs || kinds.len() + repeats.len() + unread.len() > 0;
            return Ok(has_work.then_some(Symptom::NoNodeIsUp.into()));
        }
        if let Some(symptom) = self.await_readiness(&cluster.core)? {
            return Ok(Some(symptom.into()));
        }
        let nodes = self.serving(cluster.core.clone());
        self.prober.nodes = if nodes.is_empty() { cluster.core.clone() } else { nodes };
        if let Some(problem) = self.read_back()? {
            return Ok(Some(problem));
        }
        if self.rule.may_be_stuck {
            return Ok(None);
        }
        let first_probe = self.prober.run.operation_count();
        if let Some(symptom) = self.try_requests(cluster)? {
            return Ok(Some(symptom.into()));
        }
        if let Some(symptom) = self.try_ignored_requests(cluster)? {
            return Ok(Some(symptom.into()));
        }
        if let Some(symptom) = self.try_each_kind_on_each_node(cluster)? {
            return Ok(Some(symptom.into()));
        }
        // A write only works if it can be read.
        if self.rule.reads_back && self.prober.run.operation_count() > first_probe {
            self.survey.add_writes_from(first_probe, self.prober.run, self.rule);
            if let Some(problem) = self.read_back_probes()? {
                return Ok(Some(problem));
            }
        }
        Ok(self.try_nodes(cluster)?.map(Problem::from))
    }

    /// Repeats each unanswered request through the node that ignored it, which must now respond.
    fn try_ignored_requests(&mut self, cluster: &ClusterState) -> Result<Option<Symptom>, Stopped> {
        let mut ignored = self.survey.ignored.clone();
        ignored.retain(|(_, node)| {
            cluster.core.contains(node)
                && !cluster.has_damaged_disk(*node)
                && !self.serving(vec![*node]).is_empty()
        });
        let probes = Vec::from_iter(ignored.iter().map(|&(index, node)| {
            Probe::fixed(ProbeRequest::Repeat(index)).with_route(Route::PinnedRequest(node))
        }));
        let miss = self.prober.send_all(&probes)?.pop();
        // The node may have learnt in the meantime that it was removed.
        let miss = miss.filter(|miss| !self.serving(vec![ignored[miss.probe].1]).is_empty());
        Ok(miss.map(|miss| self.failed_request(&miss, probes[miss.probe].route)))
    }

    /// The clients of programs keep to one node, so no other node makes up for a kind of request that it ignores.
    pub(crate) fn try_each_kind_on_each_node(
        &mut self,
        cluster: &ClusterState,
    ) -> Result<Option<Symptom>, Stopped> {
        if !self.rule.runs_programs {
            return Ok(None);
        }
        let mut probes = Vec::new();
        for node in self.serving(cluster.core.clone()) {
            let kinds = self.survey.kinds.iter().filter(|_| !cluster.has_damaged_disk(node));
            probes.extend(kinds.map(|kind| Probe::drawn(&[*kind], Route::PinnedRequest(node))));
        }
        let miss = self.prober.send_all(&probes)?.pop();
        Ok(miss.map(|miss| self.failed_request(&miss, probes[miss.probe].route)))
    }

    /// Waits for the working nodes to be ready. Returns `false`, and records the symptom, if one does not become ready.
    pub(crate) fn require_readiness(&mut self) -> Result<bool, Stopped> {
        let cluster = ClusterState::of(self.prober.run, self.rule);
        let Some(symptom) = self.await_readiness(&cluster.core)? else { return Ok(true) };
        self.blame(symptom, &cluster);
        Ok(false)
    }

    pub(crate) fn await_readiness(&mut self, nodes: &[NodeId]) -> Result<Option<Symptom>, Stopped> {
        // A service may take at least twice as long to recover as its first start took.
        let first_start = self.machines.final_check().map(|it| it.first_start).unwrap_or_default();
        let start = self.prober.run.now();
        let is_waiting = |node: &NodeId| {
            matches!(self.prober.run.node(*node).readiness, Some(Readiness::Waiting(_)))
        };
        let intervals = self.machines.health_intervals(nodes.iter().copied().filter(is_waiting));
        let earliest = start.saturating_add(first_start + first_start);
        loop {
            let before = self.prober.run.now();
            let symptom = self.await_readiness_once(nodes, intervals)?;
            let now = self.prober.run.now();
            // A service cannot recover while its restart policy makes it wait, so that time does not count.
            let has_waited = before >= start.saturating_add(self.machines.restart_delays());
            if symptom.is_none() || now >= earliest && has_waited || now == before {
                self.findings.readiness.get_or_insert_with(|| (now, symptom.is_none()));
                return Ok(symptom);
            }
        }
    }

    fn await_readiness_once(
        &mut self,
        nodes: &[NodeId],
        extra_time: Duration,
    ) -> Result<Option<Symptom>, Stopped> {
        let mut waiting = nodes.to_vec();
        waiting.retain(|node| !self.rule.ignored.contains(node));
        let mut symptom = None;
        self.prober.wait_longer(extra_time, |run| {
            symptom = None;
            waiting.retain(|&node| {
                let Some(Readiness::Waiting(state)) = run.node(node).readiness else {
                    return false;
                };
                symptom.get_or_insert(Symptom::NotReady { node, state });
                true
            });
            waiting.is_empty()
        })?;
        Ok(symptom)
    }

    fn try_requests(&mut self, cluster: &ClusterState) -> Result<Option<Symptom>, Stopped> {
        let Survey { kinds, unproven_kinds, repeats, was_silent, .. } = &self.survey;
        let drawn = unproven_kinds.iter().map(|kind| Probe::drawn(&[*kind], Route::AnyNode));
        let repeated = repeats.iter().map(|index| Probe::fixed(ProbeRequest::Repeat(*index)));
        let mut probes: Vec<Probe> = drawn.chain(repeated).collect();
        let mut miss = self.prober.send_all(&probes)?.pop();
        // An outage may have cut off the workload's clients, or the nodes that they insist on.
        if miss.is_none() && !cluster.has_outage() {
            // The ending's clients run beside their nodes, whereas those of the workload also need a round trip.
            let one_way = sim_scenario::slow_case(self.prober.run.plan().network.link.latency);
            let slowest =
                self.prober.slowest_success().saturating_add(one_way).saturating_add(one_way);
            let is_in_time =
                slowest.saturating_add(slowest) < self.prober.run.plan().clients.timeout;
            let routes = [
                (*was_silent && is_in_time).then_some(Route::WorkloadClient),
                self.survey.has_lost_reply.then_some(Route::LosingReply),
            ];
            probes = routes.into_iter().flatten().map(|route| Probe::drawn(kinds, route)).collect();
            miss = self.prober.send_all(&probes)?.pop();
        }
        Ok(miss.map(|miss| self.failed_request(&miss, probes[miss.probe].route)))
    }

    pub(crate) fn try_nodes(&mut self, cluster: &ClusterState) -> Result<Option<Symptom>, Stopped> {
        let (mut nodes, kinds) = (self.unseen(cluster.core.clone()), &self.survey.kinds);
        nodes.retain(|node| !cluster.has_damaged_disk(*node));
        let probes: Vec<_> =
            nodes.iter().map(|it| Probe::drawn(kinds, Route::Pinned(*it))).collect();
        let mut silent: Vec<NodeId> =
            self.prober.send_all(&probes)?.iter().map(|miss| nodes[miss.probe]).collect();
        // A node may have learnt in the meantime that it was removed.
        silent.retain(|node| {
            let readiness = self.prober.run.node(*node).readiness;
            matches!(readiness, None | Some(Readiness::Ready | Readiness::Waiting(_)))
        });
        silent.sort_unstable();
        Ok((!silent.is_empty()).then_some(Symptom::SilentNodes(silent)))
    }

    fn check_again(&mut self) -> Result<(), Stopped> {
        self.prober.has_unchecked_replies = false;
        let has_history = self.prober.run.operation_count() > 0;
        if (self.trusts_data || !has_history) && !self.results.check_again(self.prober.run, None) {
            return Err(Stopped { panic: None });
        }
        Ok(())
    }
}
