//! Executes the steps of individual nodes. This is the only part of the search that holds protocol-specific values.

use std::any::Any;
use std::hash::Hash;
use std::panic::{AssertUnwindSafe, catch_unwind};

use super::Explorable;
use super::budget::StateSpaceBounds;
use super::clients::{ClientChecks, ClientEvent, ClientObservations, ScriptLine, Violation};
use super::counterexample::CounterexampleBuilder;
use super::memo::{CacheMiss, CheckResult, NO_ENVELOPE, StepCache, StepOutcome, number};
use super::model::ExplorationModel;
use super::node_state::{Envelope, HandlerCall, Input, NodeState, StepDecisions, StepResult};
use super::report::{ExplorationError, SearchReport, SearchResult};
use super::search::Transition;
use crate::check::{ExplorableInvariant, Step, builtin};
use crate::contract::choice::Choice;
use crate::contract::client::{Client, ScriptChecker, ScriptedTask};
use crate::contract::context::Effect;
use crate::contract::protocol::{Cluster, Protocol};
use crate::run::panics::panic_message;
use crate::values::hash::{NodePermutation, content};
use crate::values::id::{ClientId, MachineId, NodeId};
use crate::values::integer_map::{IntegerMap, mix};
use crate::values::time::{Duration, Time};

/// The type-erased interface to a [`StepExecutor`].
pub(super) trait DynStepExecutor {
    /// Enables checks on client results. `checkers` must be a [`HistoryCheckers`](super::clients::HistoryCheckers) with
    /// the client's operation and result types.
    fn check_clients(&mut self, checkers: Box<dyn Any>, checks_script: bool);

    /// Adds what the search has not been able to check or exercise to its result.
    fn report(&self, found: SearchResult) -> SearchReport;

    /// Creates the initial states. Returns two lists of state IDs: one for the invariants and one for the nodes.
    fn begin(&mut self, memo: &mut StepCache) -> (Vec<u32>, Vec<u32>);

    /// Handles a cache miss by computing the missing result and storing it in `memo`.
    fn answer(&mut self, miss: CacheMiss, memo: &mut StepCache) -> Result<(), ExplorationError>;

    /// Returns the coverage points that were reached during the given handler call.
    fn points(&self, call: u32) -> Vec<&'static str>;

    /// Re-executes a path, passing each step to `builder`.
    fn replay(&self, route: &[Transition], builder: &mut CounterexampleBuilder);

    /// Looks up a violation by ID, and returns the name of the violated property and an explanation.
    fn violation(&self, violation: u32) -> (&'static str, String);
}

/// Assigns a sequential ID to each distinct value.
struct Interner<T> {
    numbers: IntegerMap,
    values: Vec<T>,
}

impl<T> Interner<T> {
    fn new() -> Self {
        Self { numbers: IntegerMap::default(), values: Vec::new() }
    }

    /// Returns the ID of the value with this hash, inserting the value if it is new.
    fn number(&mut self, hash: u64, value: impl FnOnce() -> T) -> u32 {
        self.numbers.get(hash).unwrap_or_else(|| {
            let new = number(self.values.len());
            self.numbers.insert(hash, new);
            self.values.push(value());
            new
        })
    }

    fn get(&self, number: u32) -> &T {
        &self.values[number as usize]
    }
}

/// The inputs that led to one particular outcome of a step. They are kept so that the step can be replayed.
struct StepInputs<P: Protocol, C: Client<P>> {
    local: u32,
    input: Input<P, C>,
    environment: StepDecisions,
}

/// The state of a checker on one explored execution path.
enum CheckerState<P: Protocol, C: Client<P>> {
    Invariant(&'static str, Box<dyn ExplorableInvariant<P>>),
    Clients(ClientObservations<C::Request, C::Reply>),
}

/// A part of a step that the checkers observe.
enum Observation<P: Protocol, C: Client<P>> {
    Handler(HandlerCall<P>),
    Clients(Vec<ClientEvent<C::Request, C::Reply>>),
}

/// Runs a node's handlers to find every possible outcome of a step that is not yet cached.
pub(super) struct StepExecutor<P: Protocol, C: Client<P>> {
    cluster: Cluster<P::Config>,
    /// For each node, the script lines of its client, with their indexes in the full script.
    scripts: Vec<Vec<(usize, C::Task)>>,
    clients: Vec<Option<ClientId>>,
    /// All permutations of the interchangeable nodes, for symmetry reduction.
    names: Vec<NodePermutation>,
    budget: StateSpaceBounds,
    locals: Interner<NodeState<P, C>>,
    envelopes: Interner<Envelope<P>>,
    /// All distinct checker states seen so far.
    checker_states: Interner<CheckerState<P, C>>,
    calls: Vec<Observation<P, C>>,
    client_checks: ClientChecks<C::Request, C::Reply>,
    sources: Vec<StepInputs<P, C>>,
    violations: Vec<(&'static str, String)>,
    /// The invariant checkers in their initial state, before they have observed any step.
    fresh: Vec<(&'static str, Box<dyn ExplorableInvariant<P>>)>,
    /// The bitwise union of the costs of all inputs so far.
    costs: u64,
    /// Whether there has been no request, message or timer among the inputs so far.
    is_idle: bool,
}

/// The maximum number of alternatives that the search enumerates for one choice.
const MAX_CHOICES: u64 = 1_000;

impl<P: Explorable, C: Client<P> + Clone + Hash> StepExecutor<P, C> {
    pub(super) fn new(model: ExplorationModel<P, C>, names: Vec<NodePermutation>) -> Self {
        let nodes = model.cluster.len();
        let mut scripts: Vec<Vec<(usize, C::Task)>> = vec![Vec::new(); nodes];
        for (place, ScriptedTask { through, task, .. }) in model.script.iter().enumerate() {
            scripts[through.index()].push((place, task.clone()));
        }
        // Assign client IDs in the same way as a simulation does.
        let mut ids = (0..).map(ClientId);
        let clients = scripts.iter().map(|script| match script.is_empty() {
            true => None,
            false => ids.next(),
        });
        let clients: Vec<Option<ClientId>> = clients.collect();
        for (name, invariant) in &model.invariants {
            let is_local = invariant.cluster_condition().is_none();
            assert!(is_local, "`{name}` looks at all nodes, so a search cannot check it");
        }
        let script_checker = ScriptChecker {
            is_failure: model.is_failure,
            is_of_kind: model.is_of_kind,
            ..ScriptChecker::of(&model.script)
        };
        let lines = model.script.into_iter().map(|ScriptedTask { at, through, task, .. }| {
            let client = clients[through.index()].expect("each line of the script has a client");
            ScriptLine { client, at, task: format!("{task:?}") }
        });
        Self {
            client_checks: ClientChecks::new(lines.collect(), script_checker),
            clients,
            scripts,
            names,
            cluster: model.cluster,
            budget: model.budget,
            locals: Interner::new(),
            envelopes: Interner::new(),
            checker_states: Interner::new(),
            calls: Vec::new(),
            sources: Vec::new(),
            violations: Vec::new(),
            fresh: model.invariants,
            costs: 0,
            is_idle: true,
        }
    }

    fn local(&mut self, local: NodeState<P, C>, memo: &mut StepCache) -> u32 {
        let is_down = local.starts();
        let hash = content(&local);
        if let Some(known) = self.locals.numbers.get(hash) {
            let same = self.locals.get(known).process == local.process;
            assert!(same, "two different processes have the same hash: {:?}", local.process);
            return known;
        }
        memo.is_down.push(is_down);
        memo.parts.locals.push(terms(&self.names, &|names| names.hash(&local)));
        self.locals.number(hash, || local)
    }

    fn envelope(&mut self, envelope: Envelope<P>, memo: &mut StepCache) -> u32 {
        let hash = content(&envelope);
        if let Some(known) = self.envelopes.numbers.get(hash) {
            return known;
        }
        memo.envelopes.push((envelope.to.0, envelope.is_copied()));
        memo.links.push(content(&(envelope.from, envelope.receiver())));
        for is_second in [false, true] {
            let part = terms(&self.names, &|names| names.hash(&(&envelope, is_second)));
            memo.parts.in_flight.push(part);
        }
        self.envelopes.number(hash, || envelope)
    }

    /// Returns the inputs other than messages that the node could handle next. Each is paired with the amount that it
    /// uses of the search budget.
    fn inputs(&self, local: &NodeState<P, C>) -> Vec<(Input<P, C>, u64)> {
        if local.process.is_none() {
            return if local.starts() { vec![(Input::Start, 0)] } else { Vec::new() };
        }
        let mut inputs = Vec::new();
        for timer in &local.timers {
            if let Some(cost) = self.budget.timer(&format!("{timer:?}")) {
                inputs.push((Input::Timer(*timer), cost));
            }
        }
        for which in 0..local.syncs.len() {
            inputs.push((Input::Synced(which), 0));
        }
        if let Some(idle) = local.client.as_ref().filter(|client| !client.is_busy)
            && let Some((line, task)) = self.scripts[local.me.index()].get(idle.begun)
        {
            inputs.push((Input::Ask(*line, task.clone()), 0));
        }
        if let Some(cost) = self.budget.crash() {
            inputs.push((Input::Crash, cost));
        }
        inputs
    }

    /// Finds every possible outcome of handling an input. This covers every combination of the handler's random
    /// choices, and every mid-step crash that leads to a different result.
    fn explore(
        &mut self,
        local: u32,
        input: &Input<P, C>,
        spends: u64,
        memo: &mut StepCache,
    ) -> Result<(), ExplorationError> {
        self.costs |= spends;
        self.is_idle &= matches!(input, Input::Start | Input::Crash | Input::Synced(_));
        let mut picks = Vec::new();
        loop {
            let environment = StepDecisions { picks, ..StepDecisions::default() };
            let result = self.execute(local, input, &environment)?;
            let choices = result.as_ref().map_or_else(|_| Vec::new(), |it| it.choices.clone());
            if let (Ok(result), Some(cost)) = (&result, self.budget.crash()) {
                for cut in result.calls.first().map_or_else(Vec::new, |call| cuts(&call.effects)) {
                    let environment = StepDecisions { cut: Some(cut), ..environment.clone() };
                    let result = self.execute(local, input, &environment)?;
                    self.add_all(local, input, environment, result, spends + cost, memo)?;
                }
            }
            self.add_all(local, input, environment, result, spends, memo)?;
            let Some(next) = next(&choices) else { return Ok(()) };
            picks = next;
        }
    }

    /// Records the outcomes of a step. If the node crashes during the step, there is a separate outcome for each state
    /// that its disk could be left in.
    fn add_all(
        &mut self,
        local: u32,
        input: &Input<P, C>,
        mut environment: StepDecisions,
        mut result: Result<StepResult<P, C>, String>,
        spends: u64,
        memo: &mut StepCache,
    ) -> Result<(), ExplorationError> {
        loop {
            let ways =
                |result: &StepResult<P, C>| result.left.iter().map(|it| it.way).collect::<Vec<_>>();
            let other = result.as_ref().ok().and_then(|result| next(&ways(result)));
            self.add(local, input, environment.clone(), result, spends, memo);
            let Some(left) = other else { return Ok(()) };
            environment.left = left;
            result = self.execute(local, input, &environment)?;
        }
    }

    /// Executes a step. If a handler panics, the inner result holds the panic message.
    fn execute(
        &self,
        number: u32,
        input: &Input<P, C>,
        environment: &StepDecisions,
    ) -> Result<Result<StepResult<P, C>, String>, ExplorationError> {
        let local = self.locals.get(number);
        let execute = |environment: &StepDecisions| {
            let step = || local.step(&self.cluster, &self.clients, input, environment);
            let said = |panic: Box<dyn Any + Send>| {
                format!("a handler panicked: {}", panic_message(&*panic))
            };
            catch_unwind(AssertUnwindSafe(step)).map_err(said)
        };
        let result = match execute(environment) {
            Ok(result) => result,
            Err(message) => return Ok(Err(message)),
        };
        if let Some(choice) = result.choices.iter().find(|choice| choice.of > MAX_CHOICES) {
            return Err(ExplorationError::Chooses { node: local.me, of: choice.of });
        }
        // The search does not model time, so a step must not depend on the clock. Check this by repeating the step at a
        // later time and comparing the results.
        let later = Time::ZERO + Duration::from_secs(1_000_000);
        let again = execute(&StepDecisions { clock: later, ..environment.clone() });
        let is_same = again.is_ok_and(|again| {
            content(&again.local) == content(&result.local)
                && content(&again.sent) == content(&result.sent)
        });
        if is_same { Ok(Ok(result)) } else { Err(ExplorationError::GoesByTime { node: local.me }) }
    }

    fn add(
        &mut self,
        local: u32,
        input: &Input<P, C>,
        environment: StepDecisions,
        result: Result<StepResult<P, C>, String>,
        spends: u64,
        memo: &mut StepCache,
    ) {
        self.sources.push(StepInputs { local, input: input.clone(), environment });
        let result = match result {
            Ok(result) => result,
            Err(message) => {
                let broken = Some(self.violate(builtin::NO_PANIC, message));
                return memo.add(
                    &[],
                    &[],
                    StepOutcome { broken, ..StepOutcome::new(local, spends) },
                );
            }
        };
        let sent: Vec<u32> = result.sent.into_iter().map(|it| self.envelope(it, memo)).collect();
        let first = number(self.calls.len());
        let reached = |effect: &Effect<P>| matches!(effect, Effect::Reached { .. });
        let has_new_coverage = result.calls.iter().any(|call| call.effects.iter().any(reached));
        self.calls.extend(result.calls.into_iter().map(Observation::Handler));
        if self.client_checks.is_enabled() && !result.events.is_empty() {
            self.calls.push(Observation::Clients(result.events));
        }
        let calls: Vec<u32> = (first..number(self.calls.len())).collect();
        let outcome = StepOutcome::new(self.local(result.local, memo), spends);
        memo.add(&sent, &calls, StepOutcome { has_new_coverage, ..outcome });
    }

    fn violate(&mut self, property: &'static str, message: String) -> u32 {
        self.violations.push((property, message));
        number(self.violations.len() - 1)
    }

    fn check(&mut self, memory: u32, call: u32, memo: &mut StepCache) -> CheckResult {
        let check_result = match (self.checker_states.get(memory), &self.calls[call as usize]) {
            (CheckerState::Invariant(name, invariant), Observation::Handler(call)) => {
                let (name, mut invariant) = (*name, invariant.copy());
                let step = Step {
                    time: Time::ZERO,
                    machine: MachineId(call.node.0),
                    node: call.node,
                    incarnation: call.incarnation,
                    state: call.state.as_ref(),
                    effects: &call.effects,
                };
                let check = &mut || invariant.observe(&step).map_err(|message| (name, message));
                without_panic(name, check).map(|()| self.memory(name, invariant, memo))
            }
            (CheckerState::Clients(observed), Observation::Clients(events)) => {
                let mut observed = observed.clone();
                let check = &mut || {
                    self.client_checks.observe(&mut observed, events)?;
                    let is_known = self.checker_states.numbers.get(content(&observed)).is_some();
                    if is_known { Ok(()) } else { self.client_checks.check(&observed) }
                };
                without_panic("a checker of the history", check)
                    .map(|()| self.observed(observed, memo))
            }
            _ => Ok(memory),
        };
        match check_result {
            Ok(memory) => CheckResult::Holds(memory),
            Err((property, message)) => CheckResult::Broken(self.violate(property, message)),
        }
    }

    fn memory(
        &mut self,
        name: &'static str,
        invariant: Box<dyn ExplorableInvariant<P>>,
        memo: &mut StepCache,
    ) -> u32 {
        let hash = content(&(name, invariant.memory()));
        if let Some(known) = self.checker_states.numbers.get(hash) {
            return known;
        }
        let part = terms(&self.names, &|names| content(&(name, invariant.memory_under(names))));
        memo.parts.checker_states.push(part);
        self.checker_states.number(hash, || CheckerState::Invariant(name, invariant))
    }

    fn observed(
        &mut self,
        observed: ClientObservations<C::Request, C::Reply>,
        memo: &mut StepCache,
    ) -> u32 {
        let hash = content(&observed);
        if let Some(known) = self.checker_states.numbers.get(hash) {
            return known;
        }
        memo.parts.checker_states.push(terms(&self.names, &|names| names.hash(&observed)));
        self.checker_states.number(hash, || CheckerState::Clients(observed))
    }
}

impl<P: Explorable, C: Client<P> + Clone + Hash> DynStepExecutor for StepExecutor<P, C> {
    fn check_clients(&mut self, checkers: Box<dyn Any>, checks_script: bool) {
        let checkers = checkers.downcast().expect("the checkers have the client's types");
        self.client_checks.enable(*checkers, checks_script);
    }

    fn report(&self, found: SearchResult) -> SearchReport {
        SearchReport {
            found,
            unchecked: self.client_checks.unchecked(),
            unfired_timers: self.budget.unfired_timers(self.costs),
            is_idle: self.is_idle,
        }
    }

    fn begin(&mut self, memo: &mut StepCache) -> (Vec<u32>, Vec<u32>) {
        let invariants = std::mem::take(&mut self.fresh);
        let mut checker_states: Vec<u32> =
            invariants.into_iter().map(|(name, it)| self.memory(name, it, memo)).collect();
        if self.client_checks.is_enabled() {
            checker_states.push(self.observed(self.client_checks.initial(), memo));
        }
        let nodes = self.cluster.size();
        let local = |node| NodeState::new(NodeId(node), &self.cluster, self.clients[node as usize]);
        let locals: Vec<NodeState<P, C>> = (0..nodes).map(local).collect();
        (checker_states, locals.into_iter().map(|local| self.local(local, memo)).collect())
    }

    fn answer(&mut self, miss: CacheMiss, memo: &mut StepCache) -> Result<(), ExplorationError> {
        match miss {
            CacheMiss::Moves { local, envelope: NO_ENVELOPE } => {
                for (input, spends) in self.inputs(self.locals.get(local)) {
                    self.explore(local, &input, spends, memo)?;
                }
                memo.store_moves(local, NO_ENVELOPE);
            }
            CacheMiss::Moves { local, envelope } => {
                let input = Input::Receive(self.envelopes.get(envelope).clone());
                self.explore(local, &input, 0, memo)?;
                memo.store_moves(local, envelope);
            }
            CacheMiss::Check { memory, call } => {
                let check_result = self.check(memory, call, memo);
                memo.store_check(memory, call, check_result);
            }
        }
        Ok(())
    }

    fn points(&self, call: u32) -> Vec<&'static str> {
        let Observation::Handler(call) = &self.calls[call as usize] else { return Vec::new() };
        let points = call.effects.iter().filter_map(|effect| match effect {
            Effect::Reached { point } => Some(*point),
            _ => None,
        });
        points.collect()
    }

    fn replay(&self, route: &[Transition], builder: &mut CounterexampleBuilder) {
        for &step in route {
            let StepInputs { local, input, environment } = &self.sources[step.outcome as usize];
            let result = self.execute(*local, input, environment).ok().and_then(Result::ok);
            builder.add(self.locals.get(*local).me, step, input, environment, result.as_ref());
        }
    }

    fn violation(&self, violation: u32) -> (&'static str, String) {
        self.violations[violation as usize].clone()
    }
}

/// Runs a checker. If the checker panics, the panic is reported as a violation.
fn without_panic(
    checker: &str,
    check: &mut dyn FnMut() -> Result<(), Violation>,
) -> Result<(), Violation> {
    catch_unwind(AssertUnwindSafe(check)).unwrap_or_else(|panic| {
        Err((builtin::NO_PANIC, format!("{checker} panicked: {}", panic_message(&*panic))))
    })
}

/// For each permutation of the node IDs, returns what a value contributes to the hash of the global state. Returns an
/// empty slice if no nodes are interchangeable.
fn terms(names: &[NodePermutation], hash: &dyn Fn(&NodePermutation) -> u64) -> Box<[u64]> {
    let names = if names.len() > 1 { names } else { &[] };
    names.iter().map(|names| mix(hash(names))).collect()
}

/// Returns the next combination of choices, or `None` if all have been tried.
fn next(choices: &[Choice]) -> Option<Vec<u64>> {
    let last = choices.iter().rposition(|choice| choice.picked + 1 < choice.of)?;
    let mut picks: Vec<u64> = choices[..=last].iter().map(|choice| choice.picked).collect();
    picks[last] += 1;
    Some(picks)
}

/// Returns the positions in `effects` at which a mid-step crash is worth exploring. There is one after each effect that
/// sends something or makes data durable, except for the last effect. If the protocol uses files, there is also one
/// just before each flush, when the most unsynced writes could be lost.
fn cuts<P: Protocol>(effects: &[Effect<P>]) -> Vec<usize> {
    let matters = |effect: &Effect<P>| {
        matches!(
            effect,
            Effect::Send { .. } | Effect::Flush | Effect::Reply { .. } | Effect::Redirect { .. }
        )
    };
    let has_files = P::DISK.files.is_some();
    let syncs = |effect: &Effect<P>| has_files && matches!(effect, Effect::Flush);
    (1..effects.len()).filter(|&cut| matters(&effects[cut - 1]) || syncs(&effects[cut])).collect()
}
