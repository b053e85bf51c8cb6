//! A type-erased simulation that reuses its buffers from one run to the next.

mod continuation;

use std::cell::{Cell, Ref, RefCell};
use std::fmt::Debug;
use std::panic::Location;
use std::rc::Rc;

pub use self::continuation::{Continuation, NodeView, ProbeRequest};
use super::admin::AdminWorkload;
use super::drawn::RequestGeneratorArgs;
use super::inputs::{RunInputs, ScriptLineCallback, TaskCallback, TaskSource};
use super::missing_methods::MissingMethods;
use super::value_store::TypedValueStore;
use crate::check::durability::{RestoreAudit, TwinChecker};
use crate::check::{CheckLimits, Verified, builtin};
use crate::contract::client::{ErrorReply, ScriptPosition};
use crate::contract::protocol::Protocol;
use crate::contract::supervision::SleepSites;
use crate::environment::plan::Plan;
use crate::environment::timing::TimingLog;
use crate::observe::events::{Observer, ObserverAdapter};
use crate::observe::history::{DataFlow, GenericOperation, HistoryTimestamp, Outcome};
use crate::observe::violation::Violation;
use crate::run::counters::RunCounters;
use crate::run::node::ProcessStatus;
use crate::run::sim::{Simulation, SimulationSetup, Workload};
use crate::subject::extension::RequestSlot;
use crate::subject::{
    ArgumentLimits, CheckerFactory, HistoryCheckerOf, MeasurementFn, Subject, TaskOf,
};
use crate::values::id::{MachineId, NodeId, RequestId, TaskId};
use crate::values::report::PropertyResult;
use crate::values::rng::{KeyedRng, RngKey};
use crate::values::time::{Duration, Time};

/// A type-erased [`Simulation`] of one protocol. It can execute many runs, one after another, and reuses its buffers
/// between them.
pub trait Simulator {
    /// Whether the protocol is a service. See [`Protocol::IS_SERVICE`].
    fn is_service(&self) -> bool;
    /// If the run's plan [asks for it](Plan::seeds_hash_maps), returns the seed for the keys of hash maps. The caller
    /// must apply it, because the keys belong to the thread.
    fn hash_seed(&self) -> Option<u64>;
    /// Returns a cell that holds, for the rest of this run, the monotonic clock and the wall clock of the node whose
    /// code is running. Returns `None` for nodes that get their clocks from a simulated operating system.
    fn share_clocks(&mut self) -> Option<Rc<Cell<(Time, Time)>>>;
    /// Starts a new run, discarding the previous one.
    fn begin(&mut self, inputs: RunInputs);
    /// Attaches an observer to the current run.
    fn follow(&mut self, observer: Box<dyn Observer>);
    /// Runs to the end, or to the first violation.
    fn run(&mut self);
    /// Processes at most `events` events, and returns `true` if the run is not yet finished. A simulator that cannot be
    /// interrupted [runs](Self::run) to the end instead.
    fn run_some(&mut self, events: u64) -> bool;

    /// Returns the interface for continuing a finished run, if the simulator has one.
    fn continuation(&mut self) -> Option<&mut dyn Continuation>;

    /// Returns the environment of the run.
    fn plan(&self) -> &Plan;
    /// Returns the current simulated time. This is the time of the most recent event, or the run's end time if that has
    /// been reached.
    fn now(&self) -> Time;
    /// Returns the property violation that stopped the run, if any.
    fn violation(&self) -> Option<&Violation>;
    /// Returns the result that stopped the run, if any. See [`Simulation::stopped_by`].
    fn stopped_by(&self) -> Option<PropertyResult>;
    /// Creates a violation whose timestamp is the end of the run. This is for properties that are checked afterwards,
    /// on the complete history.
    fn violation_at_end(&self, property: &'static str, message: String) -> Violation;
    /// Returns the names of the liveness properties that were checked. A property counts as checked if its deadline
    /// falls within the run, or if it only had to hold once and did.
    fn checked_liveness(&self) -> Vec<&'static str>;
    /// If a liveness property could not be checked because its precondition was not met, returns the property's name
    /// and the reason.
    fn unchecked_liveness(&self) -> Option<(&'static str, String)>;
    /// Returns the [missing occasion](crate::check::LivenessChecker::missing_occasion) of a liveness property.
    fn missing_occasion(&self, property: &str) -> Option<&'static str>;
    /// Returns what `state_is_restored` has seen, if the plan asks for that property and it applies to the protocol.
    fn restore_audit(&self) -> Option<Ref<'_, RestoreAudit>>;
    /// Names each kind of timer that a node has set, and says whether one of that kind has fired.
    fn timer_kinds(&self) -> Vec<(String, bool)>;
    /// Returns the positions at which a service has waited for a timer, and whether one of those waits has ended.
    fn sleep_sites(&self) -> Vec<(&'static Location<'static>, bool)>;
    /// Returns a hash of all events so far.
    fn fingerprint(&self) -> u64;
    /// Counters of events, messages and faults.
    fn counters(&self) -> &RunCounters;
    /// Returns the time at which each coverage point was first reached, in the same order as in [`RunCounters`].
    fn first_reached(&self) -> &[Time];
    /// Returns the status of a machine, such as up, paused or down.
    fn status(&self, machine: MachineId) -> ProcessStatus;
    /// Returns the role of the process on a machine, or `None` if no process is running there.
    fn role(&self, machine: MachineId) -> Option<&'static str>;

    /// Returns the last time at which a fault began or ended.
    fn last_fault(&self) -> Time;
    /// Whether a fault was still active when the run reached its end.
    fn has_lasting_fault(&self) -> bool;
    /// What became of the run's [`timing`](Plan::timing), if it has any.
    fn timing(&self) -> Option<&TimingLog>;

    /// Calls `show` with each client operation, in invocation order.
    fn operations(&self, show: &mut dyn FnMut(&OperationView<'_>));
    /// Returns what the operation at index `place` wrote and read. See [`Subject::data_flow`].
    fn data_flow(&self, place: usize) -> DataFlow;
    /// Returns the arrival time of each request that has not been sent yet because its client is busy with an earlier
    /// request.
    fn waiting(&self) -> Vec<Time>;
    /// If [`Plan::swaps_a_reply`] is set and a reply was replaced, returns the kind of request that it answered.
    fn swapped(&self) -> Option<&str>;
    /// Returns the operation at index `place` in a protocol-independent form, for generic checkers and tools.
    fn reading(&self, place: usize) -> Option<GenericOperation>;
    /// Checks the run's history against the named property, and gives up at the given limits. The checker is
    /// reused for later runs, unless it panics.
    ///
    /// # Panics
    /// If the protocol has no such property.
    fn check(&mut self, property: &str, limits: CheckLimits<'_>) -> PropertyResult;
    /// Returns what the checker of `property` verified, after it has accepted the history. See
    /// [`HistoryChecker::verified`](crate::check::HistoryChecker::verified).
    fn verified(&self, property: &str) -> Option<Verified>;
    /// Returns this run's value for the protocol-defined quantity called `name`.
    fn quantity(&self, name: &str) -> Option<MetricValue>;
}

/// A type-erased view of one client operation in the history.
#[non_exhaustive]
#[derive(Debug)]
pub struct OperationView<'a> {
    /// The request ID.
    pub id: RequestId,
    /// The operation that the client invoked.
    pub request: &'a dyn Debug,
    /// The time at which the workload handed the request to the client. This is earlier than `invoked` if the client
    /// was still busy with another request.
    pub arrived: Time,
    /// When the operation was invoked.
    pub invoked: HistoryTimestamp,
    /// When the client got the result or gave up, or `None` if it was still waiting at the end of the run.
    pub ended: Option<HistoryTimestamp>,
    /// The outcome that the client observed.
    pub outcome: Outcome<&'a dyn Debug>,
    /// The kind of a randomly generated operation, as an index into the protocol's operation names. This is `None` for a
    /// scripted operation.
    pub kind: Option<usize>,
    /// The node whose response ended the operation. Without such a response, this is the last node that the client tried.
    pub node: Option<NodeId>,
    /// The error reply that ended the operation, if the client reported one.
    pub error: Option<&'a ErrorReply>,
    /// Whether the result [reports a failure](Subject::is_failure).
    pub reports_failure: bool,
    /// Whether the script expects an outcome for the operation.
    pub has_expectation: bool,
    /// The index in [`RunInputs::script`](super::RunInputs::script) of the line that the operation came from, if any.
    pub script_line: Option<usize>,
}

impl OperationView<'_> {
    /// Whether the operation returned a result, or was [declined](ErrorReply::Declined).
    #[must_use]
    #[inline]
    pub const fn is_answered(&self) -> bool {
        matches!(self.outcome, Outcome::Ok(_)) || matches!(self.error, Some(ErrorReply::Declined))
    }

    /// Whether the operation shows that the system works: it was answered, and the answer does not report a failure.
    #[must_use]
    #[inline]
    pub const fn is_success(&self) -> bool {
        self.is_answered() && !self.reports_failure
    }
}

/// The value of a quantity in one run.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MetricValue {
    /// A ratio, as numerator and denominator.
    Share(u64, u64),
    /// A list of plain numbers, which may be empty.
    Numbers(Vec<u64>),
    /// A list of measured durations, which may be empty.
    Lengths(Vec<Duration>),
}

/// What is needed to generate a task again.
#[derive(Clone, Copy)]
struct DrawnTask {
    kind: usize,
    random: RngKey,
}

/// Chooses the kind of each generated task.
struct OperationMix {
    weights: OperationWeights,
    /// The administrative requests, and the weights that apply after them.
    admin: Option<(AdminWorkload, OperationWeights)>,
}

impl OperationMix {
    fn new(mix: &[u32], admin: Option<AdminWorkload>) -> Self {
        let later = admin.as_ref().map(|admin| OperationWeights::new(&admin.later_mix));
        Self { weights: OperationWeights::new(mix), admin: admin.zip(later) }
    }

    #[inline]
    fn draw(&self, draw: &mut KeyedRng) -> usize {
        let Some((admin, later)) = &self.admin else { return self.weights.draw(draw) };
        let kind = if admin.tasks.is_over() { later } else { &self.weights }.draw(draw);
        admin.tasks.push(admin.requests.operations.contains(&kind));
        kind
    }
}

/// The implementation of [`Simulator`] for the protocol `S`.
pub(super) struct TypedSimulator<'a, S: Subject> {
    values: &'a TypedValueStore<S>,
    /// Each task that was randomly generated in the current run.
    drawn: Rc<RefCell<Vec<DrawnTask>>>,
    simulation: Option<Simulation<S::Protocol, S::Client>>,
    checkers: Vec<(&'static str, HistoryCheckerOf<S>)>,
    /// The properties whose checkers have seen the history of the current run.
    checked: Vec<&'static str>,
    hash_seed: Option<u64>,
    restore_audit: Option<Rc<RefCell<RestoreAudit>>>,
}

impl<'a, S: Subject> TypedSimulator<'a, S> {
    pub(super) fn new(values: &'a TypedValueStore<S>) -> Self {
        Self {
            values,
            drawn: Rc::default(),
            simulation: None,
            checkers: Vec::new(),
            checked: Vec::new(),
            hash_seed: None,
            restore_audit: None,
        }
    }

    fn simulation(&self) -> &Simulation<S::Protocol, S::Client> {
        self.simulation.as_ref().expect("`begin` must be called first")
    }

    fn setup(
        &self,
        inputs: RunInputs,
        admin: Option<AdminWorkload>,
    ) -> SimulationSetup<S::Protocol, S::Client> {
        let safety_only = inputs.plan.safety_only;
        let cluster = self.values.cluster_to_run(&inputs.cluster);
        let admin_tasks = admin.as_ref().map(|admin| Rc::clone(&admin.tasks));
        let workload =
            self.workload(inputs.load, inputs.on_task, inputs.on_draw, &inputs.plan, admin);
        let mut setup = SimulationSetup::new(inputs.seed, inputs.plan, cluster);
        setup.workload = workload;
        setup.admin_tasks = admin_tasks;
        setup.is_failure = S::is_failure;
        for config in &inputs.upgrades {
            setup.upgrades.push(self.values.config_of(*config).clone());
        }
        for line in &inputs.script {
            setup.script.push(self.values.scripted(line));
        }
        for forgery in S::FORGERIES {
            setup.forgeries.push((forgery.name, forgery.forge));
        }
        for scheduler in S::SCHEDULERS {
            setup.schedulers.push((scheduler.name, scheduler.puts_off));
        }
        for required in &inputs.properties {
            let named =
                |property: &&crate::subject::Property<S>| property.name == required.property;
            let property = S::PROPERTIES.iter().find(named);
            match (property.map(|property| &property.check), required.within) {
                (Some(CheckerFactory::Invariant(make)), _) => {
                    setup.invariants.push((required.property, make(&setup.cluster)));
                }
                (Some(CheckerFactory::Liveness(make)), Some(within)) if !safety_only => {
                    setup.liveness_checks.push((required.property, within, make(&setup.cluster)));
                }
                _ => {}
            }
        }
        if const { S::DERIVED_KIND.is_some() || S::HAS_DERIVED_ROLES } {
            setup.invariants.push((builtin::NO_PANIC, Box::new(MissingMethods::<S>::new())));
        }
        if safety_only {
            setup.plan.reply_within = None;
        }
        setup.decider = inputs.decider;
        setup
    }

    /// Returns the random workload of a protocol that has an extension.
    fn extended_workload(
        &self,
        on_draw: Option<ScriptLineCallback>,
        plan: &Plan,
        admin: Option<AdminWorkload>,
    ) -> Option<Rc<Workload<TaskOf<S>>>> {
        let (extension, declared) = (S::EXTENSION?, self.values.declared.clone());
        let names = declared.all_operations(S::OPERATIONS.names);
        let mix = OperationMix::new(&plan.clients.mix, admin);
        let limits = ArgumentLimits { keys: plan.clients.keys, nodes: plan.nodes };
        let tasks = Rc::clone(&self.drawn);
        Some(Rc::new(move |id, draw| {
            let (kind, position) = (mix.draw(draw), tasks.borrow().len());
            tasks.borrow_mut().push(DrawnTask { kind, random: draw.key() });
            let slot = RequestSlot { operation: names[kind], id, position, limits };
            let task = extension.draw(&slot, &declared, draw);
            if let Some(on_draw) = &on_draw {
                on_draw(format!("{task:?}"));
            }
            task
        }))
    }

    fn workload(
        &self,
        load: TaskSource,
        on_task: Option<TaskCallback>,
        on_draw: Option<ScriptLineCallback>,
        plan: &Plan,
        admin: Option<AdminWorkload>,
    ) -> Option<Rc<Workload<TaskOf<S>>>> {
        self.drawn.borrow_mut().clear();
        let next: Rc<Workload<TaskOf<S>>> = match load {
            TaskSource::Listed(listed) => {
                let task = |task: &TaskId| self.values.task_of(*task).clone();
                let tasks: Vec<Vec<TaskOf<S>>> =
                    listed.iter().map(|tasks| tasks.iter().map(task).collect()).collect();
                Rc::new(move |id, _| {
                    let (client, index) = (id.client.index(), id.number as usize - 1);
                    if let Some(admin) = &admin {
                        admin.tasks.push(admin.requests.scripted.contains(&listed[client][index]));
                    }
                    tasks[client][index].clone()
                })
            }
            TaskSource::Drawn if plan.clients.count == 0 => return None,
            TaskSource::Drawn if const { S::EXTENSION.is_some() } => {
                self.extended_workload(on_draw, plan, admin)?
            }
            TaskSource::Drawn => {
                let mix = OperationMix::new(&plan.clients.mix, admin);
                let scope = ArgumentLimits { keys: plan.clients.keys, nodes: plan.nodes };
                let tasks = Rc::clone(&self.drawn);
                Rc::new(move |id, draw| {
                    let kind = mix.draw(draw);
                    tasks.borrow_mut().push(DrawnTask { kind, random: draw.key() });
                    let drawn = RequestGeneratorArgs::new(kind, scope, id, draw);
                    let task = (S::OPERATIONS.draw)(kind, scope, id, draw);
                    if let Some(on_draw) = &on_draw {
                        on_draw(drawn.line(&task));
                    }
                    task
                })
            }
        };
        Some(match on_task {
            None => next,
            Some(on_task) => Rc::new(move |id, draw| {
                let task = next(id, draw);
                on_task(id, &task);
                task
            }),
        })
    }
}

impl<S: Subject> Simulator for TypedSimulator<'_, S> {
    fn is_service(&self) -> bool {
        S::Protocol::IS_SERVICE
    }

    fn hash_seed(&self) -> Option<u64> {
        self.hash_seed
    }

    fn share_clocks(&mut self) -> Option<Rc<Cell<(Time, Time)>>> {
        let has_own_clocks = S::Protocol::IS_SERVICE || S::RUNS_PROGRAMS;
        self.simulation.as_mut().filter(|_| !has_own_clocks).map(Simulation::share_clocks)
    }

    fn begin(&mut self, mut inputs: RunInputs) {
        self.hash_seed = inputs.plan.seeds_hash_maps.then_some(inputs.seed);
        let client_expectations = std::mem::take(&mut inputs.client_expectations);
        let admin = AdminWorkload::take_from(&mut inputs);
        let restore_check = inputs.restore_check.take();
        let mut setup = self.setup(inputs, admin);
        self.checked.clear();
        self.restore_audit = None;
        // The constant condition spares other protocols the checker's code.
        if const { TwinChecker::<S::Protocol>::APPLIES && !S::RUNS_PROGRAMS }
            && let Some(exemptions) = restore_check
        {
            let audit = Rc::new(RefCell::new(RestoreAudit::new(exemptions)));
            self.restore_audit = Some(Rc::clone(&audit));
            setup.invariants.push((builtin::STATE_IS_RESTORED, Box::new(TwinChecker::new(audit))));
        }
        let simulation = match &mut self.simulation {
            Some(simulation) => {
                simulation.restart(setup);
                simulation
            }
            empty => empty.insert(Simulation::new(setup)),
        };
        let checker = &mut simulation.script_checker;
        checker.is_of_kind = TypedValueStore::<S>::is_of_kind;
        for (id, expected) in client_expectations {
            checker.expected.insert(ScriptPosition::Listed(id), self.values.expectation(expected));
        }
        if const { !S::SOMETIMES.is_empty() } {
            simulation.watch_points(S::SOMETIMES);
        }
    }

    fn follow(&mut self, observer: Box<dyn Observer>) {
        let simulation = self.simulation.as_mut().expect("`begin` must be called first");
        simulation.follow(Box::new(ObserverAdapter(observer)));
    }

    fn run(&mut self) {
        self.simulation.as_mut().expect("`begin` must be called first").run();
    }

    fn run_some(&mut self, events: u64) -> bool {
        self.simulation.as_mut().expect("`begin` must be called first").run_some(events)
    }

    fn plan(&self) -> &Plan {
        self.simulation().plan()
    }

    fn now(&self) -> Time {
        self.simulation().now()
    }

    fn violation(&self) -> Option<&Violation> {
        self.simulation().violation()
    }

    fn stopped_by(&self) -> Option<PropertyResult> {
        self.simulation().stopped_by().cloned()
    }

    fn violation_at_end(&self, property: &'static str, message: String) -> Violation {
        self.simulation().violation_at_end(property, message)
    }

    fn checked_liveness(&self) -> Vec<&'static str> {
        self.simulation().checked_liveness().collect()
    }

    fn unchecked_liveness(&self) -> Option<(&'static str, String)> {
        self.simulation().unchecked_liveness()
    }

    fn missing_occasion(&self, property: &str) -> Option<&'static str> {
        self.simulation().missing_occasion(property)
    }

    fn restore_audit(&self) -> Option<Ref<'_, RestoreAudit>> {
        self.restore_audit.as_deref().map(RefCell::borrow)
    }

    fn timer_kinds(&self) -> Vec<(String, bool)> {
        self.simulation().timer_kinds()
    }

    fn sleep_sites(&self) -> Vec<(&'static Location<'static>, bool)> {
        if !S::Protocol::IS_SERVICE {
            return Vec::new();
        }
        self.simulation().supervision(NodeId(0)).of_run::<SleepSites>().all()
    }

    fn fingerprint(&self) -> u64 {
        self.simulation().fingerprint()
    }

    fn counters(&self) -> &RunCounters {
        self.simulation().counters()
    }

    fn first_reached(&self) -> &[Time] {
        self.simulation().first_reached()
    }

    fn status(&self, machine: MachineId) -> ProcessStatus {
        self.simulation().status(machine)
    }

    fn role(&self, machine: MachineId) -> Option<&'static str> {
        self.simulation().process(machine).map(Protocol::role)
    }

    fn last_fault(&self) -> Time {
        self.simulation().last_fault()
    }

    fn has_lasting_fault(&self) -> bool {
        self.simulation().history().faults_ended().is_none()
    }

    fn operations(&self, show: &mut dyn FnMut(&OperationView<'_>)) {
        for index in 0..self.operation_count() {
            show(&self.operation(index));
        }
    }

    fn timing(&self) -> Option<&TimingLog> {
        self.simulation().timing_log()
    }

    fn continuation(&mut self) -> Option<&mut dyn Continuation> {
        Some(self)
    }

    fn data_flow(&self, place: usize) -> DataFlow {
        let operation = &self.simulation().history().operations()[place];
        S::data_flow(operation.id, &operation.request, operation.outcome.result())
    }

    fn waiting(&self) -> Vec<Time> {
        self.simulation().waiting().collect()
    }

    fn swapped(&self) -> Option<&str> {
        self.simulation().swapped()
    }

    fn reading(&self, place: usize) -> Option<GenericOperation> {
        let operation = &self.simulation().history().operations()[place];
        (S::OPERATIONS.reading)(operation.id, &operation.request, operation.outcome.result())
    }

    fn check(&mut self, property: &str, limits: CheckLimits<'_>) -> PropertyResult {
        let place = self.checkers.iter().position(|(name, _)| *name == property);
        // Remove the checker from the cache while it runs. If it panics, it is then dropped instead of being reused.
        let (name, mut checker) = match place {
            Some(place) => self.checkers.swap_remove(place),
            None => new_checker::<S>(property).expect("the protocol has this property"),
        };
        let result = if place.is_some() && self.checked.contains(&name) {
            checker.check_again(self.simulation().history(), limits)
        } else {
            self.checked.push(name);
            checker.check(self.simulation().history(), limits)
        };
        self.checkers.push((name, checker));
        result
    }

    fn verified(&self, property: &str) -> Option<Verified> {
        let (_, checker) = self.checkers.iter().find(|(name, _)| *name == property)?;
        checker.verified(self.simulation().history())
    }

    fn quantity(&self, name: &str) -> Option<MetricValue> {
        let quantity = S::QUANTITIES.iter().find(|quantity| quantity.name == name)?;
        Some(match quantity.gauge {
            MeasurementFn::Share(share) | MeasurementFn::Mean(share) => {
                let (part, whole) = share(self.simulation());
                MetricValue::Share(part, whole)
            }
            MeasurementFn::Numbers(numbers) => MetricValue::Numbers(numbers(self.simulation())),
            MeasurementFn::Lengths(lengths) => MetricValue::Lengths(lengths(self.simulation())),
        })
    }
}

fn new_checker<S: Subject>(property: &str) -> Option<(&'static str, HistoryCheckerOf<S>)> {
    let property = S::PROPERTIES.iter().find(|known| known.name == property)?;
    match property.check {
        CheckerFactory::History(make) => Some((property.name, make())),
        CheckerFactory::Invariant(_) | CheckerFactory::Liveness(_) => None,
    }
}

/// The relative frequencies with which the workload generates each kind of operation.
struct OperationWeights {
    weights: Vec<u32>,
    sum: u64,
}

impl OperationWeights {
    fn new(weights: &[u32]) -> Self {
        let sum = weights.iter().map(|&weight| u64::from(weight)).sum();
        Self { weights: weights.to_vec(), sum }
    }

    /// Picks the index of an operation at random, according to the weights.
    fn draw(&self, draw: &mut KeyedRng) -> usize {
        let mut ticket = draw.below(self.sum);
        let operation = self.weights.iter().position(|&weight| {
            let rest = ticket.checked_sub(weight.into());
            ticket = rest.unwrap_or(ticket);
            rest.is_none()
        });
        operation.expect("the ticket is below the sum of the weights")
    }
}
