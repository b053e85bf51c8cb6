//! The interface through which the runner gives a run its ending. It is internal to `sim`.

use super::{DrawnTask, OperationView, Simulator, TypedSimulator};
use crate::engine::{Supervision, TaskId};
use crate::observe::history::Value;
use crate::run::node::ProcessStatus;
use crate::run::sim::{Activity, EndingStep, Simulation};
use crate::subject::extension::RequestSlot;
use crate::subject::{ArgumentLimits, DataAccess, Readiness, Subject, TaskOf};
use crate::values::id::{ClientId, NodeId, RequestId};
use crate::values::rng::RngKey;
use crate::values::time::{Duration, Time};

/// A [`Simulator`] whose run can continue after its scheduled end.
pub trait Continuation: Simulator {
    /// Queues a step for the current instant.
    fn queue_step(&mut self, step: EndingStep);
    /// Lets the run continue until `end`. It pauses earlier if a client gets a response or completes an operation.
    fn set_end(&mut self, end: Time);

    /// Adds a client on the machine of a node.
    fn add_client(&mut self, beside: NodeId, timeout: Duration, retry: Duration) -> ClientId;
    /// Returns the number of clients.
    fn client_count(&self) -> u32;
    /// Whether a client has an unfinished task.
    fn is_busy(&self, client: ClientId) -> bool;
    /// Gives a client a task. Returns `false` if there is no such task.
    fn send(&mut self, client: ClientId, request: &ProbeRequest) -> bool;
    /// Returns the accesses of a task without performing it, or `None` if there is no such task.
    fn preview(&self, request: &ProbeRequest) -> Option<Vec<DataAccess>>;

    /// Returns the length of the history.
    fn operation_count(&self) -> usize;
    /// Returns an operation of the history.
    fn operation(&self, index: usize) -> OperationView<'_>;
    /// Returns what an operation of the history reads and writes.
    fn data_accesses(&self, index: usize) -> Vec<DataAccess>;
    /// Returns what clients and nodes have done.
    fn activity(&self) -> &Activity;

    /// Returns the state of a node.
    fn node(&self, node: NodeId) -> NodeView;
    /// Returns where a node reports on its programs, if it runs any. This exists even while the node is down. It cannot be
    /// a field of [`NodeView`], which is `Send`.
    fn supervision(&self, _node: NodeId) -> Option<Supervision> {
        None
    }
    /// Whether a message from one node can reach another now.
    fn delivers(&self, from: NodeId, to: NodeId) -> bool;
    /// Returns the time at which links and nodes of limited capacity will have worked off their current queues.
    fn backlog_ends(&self) -> Time;
}

/// Describes a task for a client of the ending.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub enum ProbeRequest {
    /// A request of the workload, given by its kind and the source of its arguments.
    Drawn(usize, RngKey),
    /// The task of the operation with this index. A generated task is drawn again with the same random numbers and a
    /// new ID, so it keeps its keys, and values that derive from the ID remain unique.
    Repeat(usize),
    /// The protocol's [read](Subject::read_request) of an object.
    Read(Value),
    /// The protocol's [final read](Subject::final_read_request) of an object.
    FinalRead(Value),
    /// The client's [closing task](crate::client::Client::closing_task).
    Closing,
    /// A task that is written in the scenario.
    Written(TaskId),
}

/// The state of one node, as far as it matters to the ending.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct NodeView {
    /// Whether the process is running.
    pub status: ProcessStatus,
    /// What the protocol says about the process, if there is one.
    pub readiness: Option<Readiness>,
    /// Whether the node has ever been Byzantine.
    pub is_byzantine: bool,
    /// Whether syncs can fail.
    pub is_disk_failing: bool,
    /// Whether the node's clock is stopped.
    pub is_clock_stopped: bool,
    /// How often the process has restarted.
    pub restarts: u32,
}

impl<S: Subject> TypedSimulator<'_, S> {
    fn simulation_mut(&mut self) -> &mut Simulation<S::Protocol, S::Client> {
        self.simulation.as_mut().expect("`begin` must be called first")
    }

    fn task(&self, request: &ProbeRequest, id: RequestId) -> Option<TaskOf<S>> {
        let (simulation, drawn) = (self.simulation(), self.drawn.borrow());
        let (DrawnTask { kind, random }, position) = match *request {
            ProbeRequest::Drawn(kind, random) => (DrawnTask { kind, random }, drawn.len()),
            ProbeRequest::Repeat(operation) => {
                match simulation.request_log().operations[operation].task {
                    Some(task) => (*drawn.get(task as usize)?, task as usize),
                    None => return simulation.scripted_task(operation),
                }
            }
            ProbeRequest::Read(ref object) => return S::read_request(object),
            ProbeRequest::FinalRead(ref object) => return S::final_read_request(object),
            ProbeRequest::Closing => return simulation.closing_task(id.client),
            ProbeRequest::Written(task) => return Some(self.values.task_of(task).clone()),
        };
        let plan = simulation.plan();
        let limits = ArgumentLimits { keys: plan.clients.keys, nodes: plan.nodes };
        let Some(extension) = S::EXTENSION else {
            return Some((S::OPERATIONS.draw)(kind, limits, id, &mut random.draw()));
        };
        let operation = self.values.declared.all_operations(S::OPERATIONS.names)[kind];
        let slot = RequestSlot { operation, id, position, limits };
        Some(extension.draw(&slot, &self.values.declared, &mut random.draw()))
    }
}

impl<S: Subject> Continuation for TypedSimulator<'_, S> {
    fn queue_step(&mut self, step: EndingStep) {
        self.simulation_mut().queue_ending_step(step);
    }

    fn set_end(&mut self, end: Time) {
        self.simulation_mut().set_end(end);
    }

    fn add_client(&mut self, beside: NodeId, timeout: Duration, retry: Duration) -> ClientId {
        self.simulation_mut().add_probe_client(beside, timeout, retry)
    }

    fn client_count(&self) -> u32 {
        self.simulation().client_count()
    }

    fn is_busy(&self, client: ClientId) -> bool {
        self.simulation().is_busy(client)
    }

    fn send(&mut self, client: ClientId, request: &ProbeRequest) -> bool {
        let Some(task) = self.task(request, self.simulation().next_task_id(client)) else {
            return false;
        };
        self.simulation_mut().give_task(client, task);
        self.queue_step(EndingStep::StartTask(client));
        true
    }

    fn preview(&self, request: &ProbeRequest) -> Option<Vec<DataAccess>> {
        let id = RequestId { client: ClientId(self.client_count()), number: 1 };
        let operation = self.simulation().invocation_of(self.task(request, id)?);
        Some(operation.map_or_else(Vec::new, |operation| S::data_accesses(id, &operation, None)))
    }

    fn operation_count(&self) -> usize {
        self.simulation().history().operations().len()
    }

    #[inline(always)]
    fn operation(&self, index: usize) -> OperationView<'_> {
        let (simulation, drawn) = (self.simulation(), self.drawn.borrow());
        let (operation, log) =
            (&simulation.history().operations()[index], simulation.request_log());
        let record = &log.operations[index];
        OperationView {
            id: operation.id,
            request: &operation.request,
            arrived: record.arrived,
            invoked: operation.invoked,
            ended: operation.ended,
            outcome: operation.outcome.untyped(),
            kind: record.task.and_then(|task| Some(drawn.get(task as usize)?.kind)),
            node: record.node,
            error: log.errors.get(index).and_then(Option::as_ref),
            has_expectation: record.has_expectation,
            script_line: record.line.map(|line| line as usize),
            reports_failure: operation.outcome.result().is_some_and(S::is_failure),
        }
    }

    fn data_accesses(&self, index: usize) -> Vec<DataAccess> {
        let operation = &self.simulation().history().operations()[index];
        S::data_accesses(operation.id, &operation.request, operation.outcome.result())
    }

    fn activity(&self) -> &Activity {
        self.simulation().activity()
    }

    fn supervision(&self, node: NodeId) -> Option<Supervision> {
        S::RUNS_PROGRAMS.then(|| self.simulation().supervision(node))
    }

    fn node(&self, node: NodeId) -> NodeView {
        let node = self.simulation().node(node);
        NodeView {
            status: node.status,
            readiness: node.process.as_ref().map(S::readiness),
            is_byzantine: node.is_byzantine,
            is_disk_failing: node.disk.may_refuse(),
            is_clock_stopped: node.clock.is_stopped(self.now()),
            restarts: node.incarnation,
        }
    }

    fn delivers(&self, from: NodeId, to: NodeId) -> bool {
        self.simulation().delivers(from, to)
    }

    fn backlog_ends(&self) -> Time {
        self.simulation().backlog_ends()
    }
}
