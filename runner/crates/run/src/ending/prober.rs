//! Advances a run during its ending, and sends each probe until it succeeds or its time is up.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::client::ErrorReply;
use sim_core::history::Outcome;
use sim_core::internal::EndingStep;
use sim_core::internal::engine::{Continuation, OperationView, ProbeRequest};
use sim_core::internal::events::EndingPhase;
use sim_core::internal::rng::RngKey;
use sim_core::{ClientId, Duration, NodeId, Time};

use super::cluster::{ClusterState, active_faults, is_degradation};
use super::rule::EndingRule;
use crate::process::watch;

/// The *light load*: no more probes than this are in progress at once.
const CONCURRENCY: usize = 4;

/// Once its time is up, a probe gets a last attempt through each node, but no more attempts than this.
const LAST_ATTEMPTS: usize = 9;

/// How many closing tasks a client may try in a row. They can fail forever if its node is down.
const CLOSING_TASKS: u32 = 8;

/// The shortest pause between rounds of attempts is the limit divided by this. Conditions are polled as often.
const TICKS: u64 = 128;

/// The ending waits for queues to empty for at most this many times their length. A system's own heartbeats can be
/// enough to overload it.
pub(crate) const BACKLOGS: u64 = 32;

/// Beyond its limit, an ending waits for a backlog for this many times the events of its run, but at least for the second
/// number of events.
const BACKLOG_EVENTS: (u64, u64) = (3, 50_000);

/// How much longer than a successful request a rejection may take.
const REJECTION_MARGIN: Duration = Duration::from_millis(200);

/// The run cannot continue, because a property was violated or the simulator reached a limit.
pub(crate) struct Stopped {
    /// The source location of a panic.
    pub(crate) panic: Option<String>,
}

/// A request that must succeed once.
pub(crate) struct Probe {
    request: Request,
    pub(crate) route: Route,
}

enum Request {
    Fixed(ProbeRequest),
    /// Each attempt draws a request of the next of these kinds.
    Drawn(Vec<usize>),
}

/// How a probe reaches the system.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Route {
    /// Each attempt comes from a client beside the next node.
    AnyNode,
    /// The client is beside this node, and does not retry elsewhere. Any response of the node is enough.
    Pinned(NodeId),
    /// Like `Pinned`, but the node must respond to this very request.
    PinnedRequest(NodeId),
    /// Like `Pinned`, but the request must succeed.
    PinnedSuccess(NodeId),
    /// Like `AnyNode`, but the first reply is lost.
    LosingReply,
    /// Each attempt comes from the next of the workload's own clients.
    WorkloadClient,
}

impl Probe {
    pub(crate) const fn fixed(request: ProbeRequest) -> Self {
        Self { request: Request::Fixed(request), route: Route::AnyNode }
    }

    pub(crate) fn with_route(self, route: Route) -> Self {
        Self { route, ..self }
    }

    pub(crate) fn drawn(kinds: &[usize], route: Route) -> Self {
        Self { request: Request::Drawn(kinds.to_vec()), route }
    }
}

/// A probe that never succeeded.
pub(crate) struct Miss {
    /// The index of the probe.
    pub(crate) probe: usize,
    pub(crate) attempts: usize,
    pub(crate) duration: Duration,
    /// The last of its operations that completed.
    pub(crate) operation: Option<usize>,
}

/// Decides whether a probe, given by its index, is satisfied by a successful operation.
type Accept<'a> = &'a mut dyn FnMut(&dyn Continuation, usize, usize) -> bool;

/// A probe in progress.
struct Pursuit {
    probe: usize,
    began: Time,
    deadline: Time,
    attempts: usize,
    /// How many attempts may still begin after the deadline.
    last_attempts: usize,
    operation: Option<usize>,
    attempt: Option<Attempt>,
    /// When the current attempt is abandoned, or else when the next one begins.
    wakes: Time,
}

/// One operation of a probe. The positions are the lengths of the engine's logs when it began.
#[derive(Clone, Copy)]
struct Attempt {
    client: ClientId,
    first_request: usize,
    first_completion: usize,
}

/// Drives the run during its ending.
pub(crate) struct Prober<'a> {
    pub(crate) run: &'a mut dyn Continuation,
    /// The nodes that probes go through.
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) limit: Duration,
    /// Whether the history has replies that its checkers should see.
    pub(crate) has_unchecked_replies: bool,
    /// Whether `limit` has been extended for a backlog. The extension lapses once the run has reached `last_event`.
    pub(super) is_bounded: bool,
    last_event: u64,
    /// How long a request is pursued without that extension.
    usual_patience: Duration,
    timeout: Duration,
    cutoff: Time,
    delay: Option<Duration>,
    random: RngKey,
    phase: Option<EndingPhase>,
    /// The ending's own clients, by their node, whether they are pinned to it, and their timeout.
    clients: BTreeMap<(NodeId, bool, Duration), Vec<ClientId>>,
    /// The clients that may still hold something, each with the number of closing tasks that it may try.
    closing: BTreeMap<ClientId, u32>,
    /// Those of them that may be idle. An overload leaves thousands of busy ones, which must not be polled after every reply.
    unpolled: BTreeSet<ClientId>,
    /// The number of completions whose clients have been polled.
    polled_completions: usize,
}

impl<'a> Prober<'a> {
    pub(crate) fn new(run: &'a mut dyn Continuation, rule: &EndingRule) -> Self {
        let (events, (factor, least)) = (run.counters().events, BACKLOG_EVENTS);
        Self {
            is_bounded: false,
            usual_patience: rule.limit.saturating_add(rule.extra_time).saturating_add(rule.timeout),
            last_event: events.saturating_add(events.saturating_mul(factor).max(least)),
            run,
            nodes: Vec::new(),
            limit: rule.limit,
            has_unchecked_replies: false,
            timeout: rule.timeout,
            cutoff: rule.cutoff,
            delay: rule.delay,
            random: RngKey::new(rule.seed),
            phase: None,
            clients: BTreeMap::new(),
            closing: BTreeMap::new(),
            unpolled: BTreeSet::new(),
            polled_completions: 0,
        }
    }

    pub(crate) const fn has_begun(&self) -> bool {
        self.phase.is_some()
    }

    /// Stops the load, and lets the clients finish what they are doing.
    pub(crate) fn begin(&mut self) -> Result<(), Stopped> {
        if self.has_begun() {
            return Ok(());
        }
        self.phase = Some(EndingPhase::Begins);
        let mut steps = vec![EndingStep::Phase(EndingPhase::Begins)];
        let degradations = active_faults(self.run).filter(|(_, it)| is_degradation(&it.kind));
        steps.extend(degradations.map(|(index, _)| EndingStep::EndFault(index)));
        steps.extend(self.delay.map(EndingStep::SetDelays));
        self.take_steps(steps)?;
        self.dismiss((0..self.run.client_count()).map(ClientId));
        self.close_clients();
        let deadline = self.run.now().saturating_add(self.timeout);
        while !self.closing.is_empty() && self.run.now() < deadline {
            self.advance(deadline)?;
        }
        // The load is not light until the workload's queues are gone, and the messages that those cause in turn.
        let backlog = self.backlog().as_nanos().saturating_mul(BACKLOGS);
        let deadline = self.run.now().saturating_add(Duration::from_nanos(backlog));
        while self.has_backlog() && self.run.now() < deadline && self.has_events_left() {
            self.pause(self.backlog().min(self.timeout).min(deadline.since(self.run.now())))?;
        }
        Ok(())
    }

    pub(super) fn has_events_left(&self) -> bool {
        self.run.counters().events < self.last_event
    }

    /// Whether the system has recently replied to a request of the workload, even to one that had timed out.
    pub(super) fn is_answering(&self) -> bool {
        let last = self.run.activity().last_backlog_reply;
        last.is_some_and(|last| self.run.now().since(last) <= self.usual_patience)
    }

    fn backlog(&self) -> Duration {
        self.run.backlog_ends().max(self.run.now()).since(self.run.now())
    }

    /// Whether queues at links or nodes of limited capacity would delay a request noticeably.
    pub(crate) fn has_backlog(&self) -> bool {
        self.backlog().as_nanos() > self.timeout.as_nanos() / 8
    }

    /// Returns the latency of the slowest request that the ending has sent successfully.
    pub(crate) fn slowest_success(&self) -> Duration {
        let completed =
            self.run.activity().completed.iter().map(|index| self.run.operation(*index));
        let latencies = completed
            .filter(|it| it.is_success())
            .filter_map(|it| Some(it.ended?.time.since(it.invoked.time)));
        latencies.max().unwrap_or(Duration::ZERO)
    }

    pub(crate) fn announce(&mut self, phase: EndingPhase) -> Result<(), Stopped> {
        self.begin()?;
        if self.phase.replace(phase) != Some(phase) {
            self.run.queue_step(EndingStep::Phase(phase));
        }
        Ok(())
    }

    pub(crate) fn set_delays(&mut self, delay: Duration) -> Result<(), Stopped> {
        self.begin()?;
        self.take_steps(vec![EndingStep::SetDelays(delay)])
    }

    pub(crate) fn take_steps(&mut self, steps: Vec<EndingStep>) -> Result<(), Stopped> {
        steps.into_iter().for_each(|step| self.run.queue_step(step));
        self.advance(self.run.now())
    }

    /// Ends the crashes, pauses and outages that remain.
    pub(crate) fn end_all_faults(&mut self, rule: &EndingRule) -> Result<(), Stopped> {
        let repairs = ClusterState::of(self.run, rule).repairs(self.run, rule);
        if repairs.is_empty() {
            return Ok(());
        }
        self.announce(EndingPhase::Repairs)?;
        self.take_steps(repairs)
    }

    /// Continues the run until `time`, or until something happens to a client.
    fn advance(&mut self, time: Time) -> Result<(), Stopped> {
        self.advance_with(time, |run| watch::resume(run))
    }

    /// Like `advance`, but leaves it to `resume` to process the events.
    fn advance_with(
        &mut self,
        time: Time,
        resume: impl FnOnce(&mut dyn Continuation) -> Option<String>,
    ) -> Result<(), Stopped> {
        if self.run.now() >= self.cutoff && time > self.cutoff {
            return Err(Stopped { panic: None });
        }
        self.run.set_end(time.min(self.cutoff));
        let panic = resume(self.run);
        if self.run.violation().is_some() {
            return Err(Stopped { panic });
        }
        watch::report_progress(self.run);
        self.close_clients();
        Ok(())
    }

    /// Lets these clients release what they hold, as soon as they are idle.
    fn dismiss(&mut self, clients: impl IntoIterator<Item = ClientId>) {
        for client in clients {
            self.closing.insert(client, CLOSING_TASKS);
            self.unpolled.insert(client);
        }
    }

    fn close_clients(&mut self) {
        let completed = &self.run.activity().completed[self.polled_completions..];
        self.polled_completions += completed.len();
        self.unpolled.extend(completed.iter().map(|index| self.run.operation(*index).id.client));
        while let Some(client) = self.unpolled.pop_first() {
            let Some(tasks) = self.closing.get_mut(&client) else { continue };
            if !self.run.is_busy(client) {
                *tasks -= 1;
                if *tasks == 0 || !self.run.send(client, &ProbeRequest::Closing) {
                    self.closing.remove(&client);
                }
            }
        }
    }

    pub(crate) fn pause(&mut self, length: Duration) -> Result<(), Stopped> {
        self.begin()?;
        let end = self.run.now().saturating_add(length);
        while self.run.now() < end {
            self.advance(end)?;
        }
        Ok(())
    }

    /// Like `pause`, but stops after the first event that makes `condition` false.
    pub(crate) fn run_while(
        &mut self,
        length: Duration,
        condition: impl Fn(&dyn Continuation) -> bool,
    ) -> Result<(), Stopped> {
        self.begin()?;
        let end = self.run.now().saturating_add(length);
        while self.run.now() < end && condition(self.run) {
            self.advance_with(end, |run| watch::step(run).1)?;
        }
        // This completes the current instant, and makes it the end of the run.
        self.advance(self.run.now())
    }

    /// Returns how long the ending waits for something to happen by itself.
    pub(crate) const fn patience(&self) -> Duration {
        self.limit.saturating_add(self.timeout)
    }

    /// Continues the run until a condition holds, or the limit and a timeout have passed.
    pub(crate) fn wait_until(
        &mut self,
        condition: impl FnMut(&dyn Continuation) -> bool,
    ) -> Result<(), Stopped> {
        self.wait_longer(Duration::ZERO, condition)
    }

    /// Like [`wait_until`](Self::wait_until), with a limit that is longer by `extra_time`.
    pub(crate) fn wait_longer(
        &mut self,
        extra_time: Duration,
        mut condition: impl FnMut(&dyn Continuation) -> bool,
    ) -> Result<(), Stopped> {
        let deadline = self.run.now().saturating_add(self.patience()).saturating_add(extra_time);
        while !condition(self.run) && self.run.now() < deadline {
            self.pause(self.ticks(1))?;
        }
        Ok(())
    }

    fn ticks(&self, count: u64) -> Duration {
        Duration::from_nanos((self.limit.max(self.timeout).as_nanos() / TICKS).max(1) * count)
    }

    /// Like [`send`](Self::send), for probes that any success satisfies.
    pub(crate) fn send_all(&mut self, probes: &[Probe]) -> Result<Vec<Miss>, Stopped> {
        let mut has_replies = false;
        let misses = self.send(EndingPhase::Probes, probes, &mut |_, _, _| {
            has_replies = true;
            true
        });
        self.has_unchecked_replies |= has_replies;
        misses
    }

    /// Sends each probe until it is satisfied. Returns the first that never is or, of pinned probes, all of those.
    pub(crate) fn send(
        &mut self,
        phase: EndingPhase,
        probes: &[Probe],
        accept: Accept<'_>,
    ) -> Result<Vec<Miss>, Stopped> {
        let (mut misses, mut pursuits, mut waiting) = (Vec::new(), Vec::new(), 0..probes.len());
        // A system that is tested with a single client need not cope with concurrent requests.
        let concurrency = if self.run.plan().clients.count == 1 { 1 } else { CONCURRENCY };
        if !probes.is_empty() {
            self.announce(phase)?;
        }
        loop {
            let free = concurrency - pursuits.len();
            pursuits.extend(
                waiting.by_ref().take(free).map(|index| self.pursue(index, &probes[index])),
            );
            for pursuit in &mut pursuits {
                if pursuit.attempt.is_none() && pursuit.wakes <= self.run.now() {
                    self.start_attempt(pursuit, &probes[pursuit.probe]);
                }
            }
            let Some(next) = pursuits.iter().map(|it| it.wakes).min() else { return Ok(misses) };
            // The events are only counted between steps.
            let step = self.is_bounded.then(|| self.run.now().saturating_add(self.timeout));
            self.advance(next.min(step.unwrap_or(next)))?;
            pursuits.retain_mut(|it| !self.is_satisfied(it, probes[it.probe].route, accept));
            let is_exhausted = self.is_bounded && !self.has_events_left();
            let is_over = |it: &mut Pursuit| {
                is_exhausted && self.run.now().since(it.began) >= self.usual_patience
                    || it.attempt.is_none() && it.last_attempts == 0
            };
            for Pursuit { probe, attempts, began, operation, .. } in
                pursuits.extract_if(.., is_over)
            {
                misses.push(Miss {
                    probe,
                    attempts,
                    duration: self.run.now().since(began),
                    operation,
                });
            }
            if misses.iter().any(|miss| !matches!(probes[miss.probe].route, Route::Pinned(_))) {
                let clients = pursuits.iter().filter_map(|it| Some(it.attempt?.client));
                self.dismiss(clients);
                return Ok(misses);
            }
        }
    }

    fn pursue(&self, index: usize, probe: &Probe) -> Pursuit {
        let now = self.run.now();
        Pursuit {
            probe: index,
            began: now,
            deadline: now.saturating_add(self.limit),
            attempts: 0,
            last_attempts: self.round(probe.route).min(LAST_ATTEMPTS),
            operation: None,
            attempt: None,
            wakes: now,
        }
    }

    /// Returns the number of attempts after which a probe has taken each of its ways.
    fn round(&self, route: Route) -> usize {
        match route {
            Route::Pinned(_) | Route::PinnedRequest(_) | Route::PinnedSuccess(_) => 1,
            Route::AnyNode | Route::LosingReply => self.nodes.len(),
            Route::WorkloadClient => self.run.plan().clients.count as usize,
        }
    }

    fn start_attempt(&mut self, pursuit: &mut Pursuit, probe: &Probe) {
        let (now, turn) =
            (self.run.now(), (pursuit.probe + pursuit.attempts) % self.round(probe.route));
        // The last attempts wait longer, so that a system that is merely slow is not called stuck.
        let extra = if now >= pursuit.deadline { self.limit } else { Duration::ZERO };
        let timeout = self.timeout.saturating_add(extra);
        let client = match probe.route {
            Route::Pinned(node) | Route::PinnedRequest(node) | Route::PinnedSuccess(node) => {
                self.idle_client(node, true, timeout)
            }
            Route::AnyNode | Route::LosingReply => {
                self.idle_client(self.nodes[turn], false, timeout)
            }
            Route::WorkloadClient => ClientId(turn as u32),
        };
        if probe.route == Route::LosingReply {
            self.run.queue_step(EndingStep::LoseReply(client));
        }
        self.random = self.random.about(1);
        let request = match &probe.request {
            Request::Fixed(request) => request,
            Request::Drawn(kinds) => {
                &ProbeRequest::Drawn(kinds[pursuit.attempts % kinds.len()], self.random)
            }
        };
        assert!(self.run.send(client, request), "the protocol has the request {request:?}");
        let activity = self.run.activity();
        let (first_request, first_completion) = (activity.requests.len(), activity.completed.len());
        pursuit.attempt = Some(Attempt { client, first_request, first_completion });
        pursuit.attempts += 1;
        // The first request on each way may fail on a connection that a crash has broken.
        let is_repeated = pursuit.attempts > self.round(probe.route).min(LAST_ATTEMPTS);
        pursuit.last_attempts -= usize::from(now >= pursuit.deadline && is_repeated);
        // Not every client gives up by itself.
        pursuit.wakes = now.saturating_add(self.limit).saturating_add(timeout);
    }

    fn idle_client(&mut self, node: NodeId, is_pinned: bool, timeout: Duration) -> ClientId {
        let clients = self.clients.entry((node, is_pinned, timeout)).or_default();
        if let Some(idle) = clients.iter().find(|client| !self.run.is_busy(**client)) {
            return *idle;
        }
        // A longer timeout must not make clients retry if the scenario's clients never do.
        let usual = &self.run.plan().clients;
        let retry = if is_pinned || usual.retry >= usual.timeout { timeout } else { usual.retry };
        let client = self.run.add_client(node, timeout, retry);
        clients.push(client);
        client
    }

    /// Looks at the current attempt of a probe, and ends it if it is over.
    fn is_satisfied(&mut self, pursuit: &mut Pursuit, route: Route, accept: Accept<'_>) -> bool {
        let Some(Attempt { client, first_request, first_completion }) = pursuit.attempt else {
            return false;
        };
        let (run, activity) = (&*self.run, self.run.activity());
        let mut completed = activity.completed[first_completion..].iter().copied();
        let operation = completed.find(|index| run.operation(*index).id.client == client);
        let has_succeeded = operation
            .is_some_and(|it| run.operation(it).is_success() && accept(run, pursuit.probe, it));
        let requests = activity.requests[first_request..].iter();
        let mut receivers = requests.filter(|(from, _)| *from == client).map(|(_, to)| *to);
        let is_satisfied = match route {
            // The node may also have had another one reply, or be one that clients never send to.
            Route::Pinned(node) => {
                activity.last_response[node.index()] >= Some(pursuit.began)
                    || has_succeeded && receivers.clone().all(|to| to == node)
                    || operation.is_some() && receivers.all(|to| to != node)
            }
            Route::PinnedRequest(node) => {
                operation.is_some_and(|it| self.is_response(&run.operation(it)))
                    || receivers.any(|to| to != node)
            }
            // A client that does not retry cannot get a second reply.
            Route::LosingReply => has_succeeded || operation.is_some() && receivers.count() <= 1,
            Route::AnyNode | Route::WorkloadClient | Route::PinnedSuccess(_) => has_succeeded,
        };
        if is_satisfied || operation.is_some() || run.now() >= pursuit.wakes {
            (pursuit.attempt, pursuit.operation) = (None, operation.or(pursuit.operation));
            pursuit.wakes = run.now().saturating_add(self.backoff(pursuit, route));
            self.dismiss([client]);
            self.close_clients();
        }
        is_satisfied
    }

    /// An adapter reports any exception as a failure to reach its server. Only the delay tells a timeout from a rejection, such as
    /// that of a write by a replica.
    fn is_response(&self, operation: &OperationView<'_>) -> bool {
        match (operation.error, operation.ended) {
            (Some(ErrorReply::Unreachable(_)), Some(ended)) => {
                let limit = self.slowest_success().saturating_add(REJECTION_MARGIN);
                ended.time.since(operation.invoked.time) < limit
            }
            (error, _) => !matches!(operation.outcome, Outcome::Unknown) || error.is_some(),
        }
    }

    /// Returns the pause before the next attempt. It is random, so that probes do not keep aborting each other.
    fn backoff(&self, pursuit: &Pursuit, route: Route) -> Duration {
        let round = self.round(route);
        if !pursuit.attempts.is_multiple_of(round) {
            return Duration::ZERO;
        }
        let ticks = 1 << (pursuit.attempts / round - 1).min(4);
        self.random
            .about(pursuit.probe as u64)
            .draw()
            .between(self.ticks(ticks), self.ticks(2 * ticks))
    }
}
