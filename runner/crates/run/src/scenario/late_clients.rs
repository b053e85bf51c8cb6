//! Sends the requests of the script's lines that have `late_client`.
//!
//! The engine creates the clients of a script when a run begins, and numbers them before those that a `rate` adds. A
//! client's number seeds its random choices and is part of its requests, so a line for one more node alters the run from
//! its start. The engine therefore never sees a line with `late_client`. When the line is due, its request goes to a
//! client that is added in the same way as those of the ending.

use std::cell::{Cell, Ref, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::panic::Location;
use std::rc::Rc;

use sim_core::check::{CheckLimits, Verified};
use sim_core::history::{DataFlow, GenericOperation};
use sim_core::internal::ProcessStatus;
use sim_core::internal::check::Violation;
use sim_core::internal::check::durability::RestoreAudit;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::counters::RunCounters;
use sim_core::internal::decide::{DecisionHook, SharedDecider};
use sim_core::internal::engine::{
    Activity, Continuation, EndingStep, MetricValue, NodeView, OperationView, ProbeRequest,
    ResultId, RunInputs, Simulator, Supervision, TaskId,
};
use sim_core::internal::events::Observer;
use sim_core::internal::plan::{Plan, SeedChange};
use sim_core::internal::timing::TimingLog;
use sim_core::report::PropertyResult;
use sim_core::subject::DataAccess;
use sim_core::{ClientId, Duration, MachineId, NodeId, Time};

use crate::choices::chained::chained;

pub(super) type Line = ScriptedTask<TaskId, ResultId>;

/// The lines with `late_client` of one run.
pub(crate) struct LateScript {
    /// The lines that are not yet due, in chronological order.
    pub(crate) lines: VecDeque<Line>,
    pub(crate) clients: Rc<RefCell<LateClients>>,
}

/// The clients that have been added so far, by their nodes.
#[derive(Default)]
pub(crate) struct LateClients(pub(crate) BTreeMap<NodeId, ClientId>);

impl DecisionHook for LateClients {
    /// In a closed loop, the engine would let such a client join the workload once it has its reply.
    fn gap(&mut self, client: ClientId, drawn: Duration) -> Duration {
        if self.0.values().any(|late| *late == client) { Duration::MAX } else { drawn }
    }
}

impl LateScript {
    #[inline]
    pub(super) fn new(lines: &[Line]) -> Option<Self> {
        (!lines.is_empty()).then(|| Self { lines: lines.to_vec().into(), clients: Rc::default() })
    }

    /// Makes the run's clock stop at the time of each line. Switching to the seed that is in use has no other effect.
    pub(super) fn prepare(&self, inputs: &mut RunInputs) {
        for line in &self.lines {
            let earlier = inputs.plan.reseeds.iter().filter(|change| change.at <= line.at);
            let seed = earlier.max_by_key(|change| change.at).map_or(inputs.seed, |it| it.seed);
            inputs.plan.reseeds.push(SeedChange { at: line.at, seed });
        }
        let clients = Rc::clone(&self.clients) as SharedDecider;
        inputs.decider = chained(inputs.decider.take(), Some(clients));
    }
}

/// A run that sends the requests of a [`LateScript`] as it advances.
pub(super) struct RunWithLateClients<'a> {
    pub(super) run: &'a mut dyn Continuation,
    pub(super) script: LateScript,
}

impl RunWithLateClients<'_> {
    fn send_due_requests(&mut self) {
        let LateScript { lines, clients } = &mut self.script;
        while let Some(line) = lines.front().filter(|line| line.at <= self.run.now()) {
            let settings = &self.run.plan().clients;
            let (timeout, retry) = (settings.timeout, settings.retry);
            let add = || self.run.add_client(line.through, timeout, retry);
            let client = *clients.borrow_mut().0.entry(line.through).or_insert_with(add);
            self.run.send(client, &ProbeRequest::Written(line.task));
            lines.pop_front();
        }
    }
}

/// Implements methods by calling those of `self.run`.
macro_rules! forward {
    (&mut self: $(fn $name:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {
        $(fn $name(&mut self, $($argument: $type),*) $(-> $result)? {
            self.run.$name($($argument),*)
        })*
    };
    (&self: $(fn $name:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {
        $(fn $name(&self, $($argument: $type),*) $(-> $result)? {
            self.run.$name($($argument),*)
        })*
    };
}

#[deny(clippy::missing_trait_methods)]
impl Simulator for RunWithLateClients<'_> {
    fn run(&mut self) {
        while self.run_some(u64::MAX) {}
    }

    fn run_some(&mut self, mut events: u64) -> bool {
        while events > 0 && !self.script.lines.is_empty() {
            if !self.run.run_some(1) {
                // The script stops with the run, even if an ending follows.
                self.script.lines.clear();
                return false;
            }
            self.send_due_requests();
            events -= 1;
        }
        self.run.run_some(events)
    }

    fn continuation(&mut self) -> Option<&mut dyn Continuation> {
        Some(self)
    }

    forward! { &mut self:
        fn share_clocks() -> Option<Rc<Cell<(Time, Time)>>>;
        fn begin(inputs: RunInputs);
        fn follow(observer: Box<dyn Observer>);
        fn check(property: &str, limits: CheckLimits<'_>) -> PropertyResult;
    }

    forward! { &self:
        fn is_service() -> bool;
        fn hash_seed() -> Option<u64>;
        fn plan() -> &Plan;
        fn now() -> Time;
        fn violation() -> Option<&Violation>;
        fn stopped_by() -> Option<PropertyResult>;
        fn violation_at_end(property: &'static str, message: String) -> Violation;
        fn checked_liveness() -> Vec<&'static str>;
        fn unchecked_liveness() -> Option<(&'static str, String)>;
        fn missing_occasion(property: &str) -> Option<&'static str>;
        fn restore_audit() -> Option<Ref<'_, RestoreAudit>>;
        fn timer_kinds() -> Vec<(String, bool)>;
        fn sleep_sites() -> Vec<(&'static Location<'static>, bool)>;
        fn fingerprint() -> u64;
        fn counters() -> &RunCounters;
        fn first_reached() -> &[Time];
        fn status(machine: MachineId) -> ProcessStatus;
        fn role(machine: MachineId) -> Option<&'static str>;
        fn last_fault() -> Time;
        fn has_lasting_fault() -> bool;
        fn timing() -> Option<&TimingLog>;
        fn operations(show: &mut dyn FnMut(&OperationView<'_>));
        fn data_flow(place: usize) -> DataFlow;
        fn waiting() -> Vec<Time>;
        fn swapped() -> Option<&str>;
        fn reading(place: usize) -> Option<GenericOperation>;
        fn verified(property: &str) -> Option<Verified>;
        fn quantity(name: &str) -> Option<MetricValue>;
    }
}

#[deny(clippy::missing_trait_methods)]
impl Continuation for RunWithLateClients<'_> {
    /// A control run may begin its ending early, which also stops the script.
    fn queue_step(&mut self, step: EndingStep) {
        self.script.lines.clear();
        self.run.queue_step(step);
    }

    forward! { &mut self:
        fn set_end(end: Time);
        fn add_client(beside: NodeId, timeout: Duration, retry: Duration) -> ClientId;
        fn send(client: ClientId, request: &ProbeRequest) -> bool;
    }

    forward! { &self:
        fn client_count() -> u32;
        fn is_busy(client: ClientId) -> bool;
        fn preview(request: &ProbeRequest) -> Option<Vec<DataAccess>>;
        fn operation_count() -> usize;
        fn operation(index: usize) -> OperationView<'_>;
        fn data_accesses(index: usize) -> Vec<DataAccess>;
        fn activity() -> &Activity;
        fn node(node: NodeId) -> NodeView;
        fn supervision(node: NodeId) -> Option<Supervision>;
        fn delivers(from: NodeId, to: NodeId) -> bool;
        fn backlog_ends() -> Time;
    }
}
