//! State shared between a process and its `Node` handles.

use std::cell::{Cell, RefCell, RefMut};
use std::rc::Rc;
use std::sync::Arc;

use super::host::ConnectionBreak;
use super::mailbox::Mailbox;
use super::sleepers::{SleepQueue, TimerUpdate};
use super::syncs::PendingSyncs;
use super::tasks::CommandQueue;
use super::{Process, Program, Sleep};
use crate::contract::context::{Context, Effect};
use crate::contract::files::model::MountPoint;
use crate::contract::protocol::{Cluster, RecoveredRecords};
use crate::contract::supervision::Supervision;
use crate::values::chance::DelayDistribution;
use crate::values::id::{NodeId, RequestId};

/// The state that a process shares with the `Node` handles of its tasks.
pub(super) struct SharedState<A: Program> {
    pub(super) me: NodeId,
    pub(super) config: A::Config,
    pub(super) mutant: Option<&'static str>,
    /// Holds the engine's context while a step is running. Between steps, it holds a placeholder context whose time is
    /// that of the last step.
    cx: RefCell<Context<Process<A>>>,
    phase: Cell<StepPhase>,
    pub(super) state: RefCell<A::State>,
    pub(super) found: RefCell<RecoveredRecords<A::Record>>,
    pub(super) mount_point: RefCell<Option<Arc<MountPoint>>>,
    pub(super) supervision: RefCell<Option<Supervision>>,
    /// Whether this node crashed before the current process was started.
    pub(super) has_crashed: Cell<bool>,
    /// Whether one of this process's syncs has failed.
    pub(super) has_failed_sync: Cell<bool>,
    pub(super) messages: Rc<Mailbox<(NodeId, A::Message)>>,
    pub(super) requests: Rc<Mailbox<(RequestId, A::Request)>>,
    pub(super) connection_breaks: Rc<Mailbox<ConnectionBreak>>,
    pub(super) sleepers: Rc<RefCell<SleepQueue>>,
    pub(super) syncs: Rc<RefCell<PendingSyncs>>,
    pub(super) commands: Rc<CommandQueue>,
}

/// Whether a process is between steps, in a step, or being dropped.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StepPhase {
    BetweenSteps,
    InStep,
    /// The process is being dropped. Destructors may still record effects, but these are discarded.
    Dropping,
}

impl<A: Program> SharedState<A> {
    pub(super) fn new(me: NodeId, cluster: &Cluster<A::Config>) -> Rc<Self> {
        Rc::new(Self {
            me,
            config: cluster.config(me).clone(),
            mutant: cluster.mutant(me),
            cx: RefCell::new(Context::new(me, cluster.size())),
            phase: Cell::new(StepPhase::BetweenSteps),
            state: RefCell::default(),
            found: RefCell::new(RecoveredRecords::new(Vec::new())),
            mount_point: RefCell::default(),
            supervision: RefCell::default(),
            has_crashed: Cell::new(false),
            has_failed_sync: Cell::new(false),
            messages: Mailbox::new(),
            requests: Mailbox::new(),
            connection_breaks: Mailbox::new(),
            sleepers: Rc::default(),
            syncs: Rc::default(),
            commands: Rc::default(),
        })
    }

    /// Takes ownership of the engine's context at the start of a step.
    pub(super) fn enter(&self, cx: &mut Context<Process<A>>) {
        std::mem::swap(cx, &mut self.cx.borrow_mut());
        self.phase.set(StepPhase::InStep);
    }

    /// Returns the context to the engine, along with the effects that the tasks recorded.
    pub(super) fn leave(&self, cx: &mut Context<Process<A>>) {
        let mut own = self.cx.borrow_mut();
        match self.sleepers.borrow_mut().rearm() {
            None => {}
            Some(TimerUpdate::Cancel) => own.cancel_timer(Sleep),
            Some(TimerUpdate::Set(end, line)) => {
                let delay = DelayDistribution::Fixed(end.since(own.now()));
                own.record_at(line, || Effect::SetTimer { timer: Sleep, delay });
            }
        }
        std::mem::swap(cx, &mut own);
        own.load(self.me, (cx.now(), cx.wall()));
        self.phase.set(StepPhase::BetweenSteps);
    }

    pub(super) fn end(&self) {
        self.phase.set(StepPhase::Dropping);
    }

    pub(super) fn has_halted(&self) -> bool {
        self.cx.borrow().halts()
    }

    /// Borrows the engine's context. Panics if this process is not currently running a step.
    pub(super) fn cx(&self) -> RefMut<'_, Context<Process<A>>> {
        assert!(
            self.phase.get() != StepPhase::BetweenSteps,
            "the handle of {} was used while another node was running: nodes must not share their handles",
            self.me
        );
        self.cx.borrow_mut()
    }
}
