//! What the engine and a node that runs programs need from each other, beyond the contract of a state machine.
//!
//! Such a node stands for a whole machine: its operating system still acts while its processes are paused, and after they
//! were killed. The engine calls the node's [`MachineHooks`], and the node reads the engine's [`MachineContext`].

use std::any::Any;
use std::sync::Arc;

use super::Protocol;
use crate::contract::files::model::MountPoint;
use crate::contract::process::host::ConnectionBreak;
use crate::contract::supervision::Supervision;
use crate::values::id::NodeId;
use crate::values::time::Duration;

/// Messages with their receivers.
type Outgoing<M> = Vec<(NodeId, M)>;

/// The functions through which the engine reaches a node's operating system. See [`Protocol::MACHINE`].
#[derive(Debug)]
pub struct MachineHooks<P: Protocol> {
    /// Set if a step ends after the first system call with an effect while the engine [counts
    /// them](MachineContext::counts_effects). The engine then need not discard effects that a program has already seen.
    pub divided_steps: Option<DividedSteps<P>>,
    /// Returns the messages that the operating system sends when the process is killed, in order to close its connections.
    pub on_kill: fn(&mut P) -> Outgoing<P::Message>,
    /// Returns the operating system's reply to a message for a process that was killed, such as a TCP reset.
    pub reply_when_killed: fn(&P::Message) -> Option<P::Message>,
    /// Called when a pause begins.
    pub on_pause: fn(&mut P),
    /// Whether a paused node only runs its operating system. If so, it still gets messages and timers.
    pub runs_only_kernel: fn(&P) -> bool,
    /// Called when a pause ends. If this returns a timer, that fires at once, so that the node can act.
    pub on_resume: fn(&mut P) -> Option<P::Timer>,
    /// Breaks the machine's TCP connections, and returns a timer that then fires at once, so that the node can act.
    /// Returns `None` if the machine has no TCP.
    pub on_connection_break: fn(&mut P, ConnectionBreak) -> Option<P::Timer>,
    /// Called when the wall clock has jumped. If this returns a timer, that fires at once, so that the operating system can
    /// move its deadlines.
    pub on_clock_jump: fn(&mut P) -> Option<P::Timer>,
    /// Whether an operator's action has stopped the server that the process supervises. The node then counts as down.
    pub is_stopped_by_action: fn(&P) -> bool,
}

impl<P: Protocol> MachineHooks<P> {
    /// Hooks that do nothing.
    pub const DEFAULT: Self = Self {
        divided_steps: None,
        on_kill: |_| Vec::new(),
        reply_when_killed: |_| None,
        on_pause: |_| {},
        runs_only_kernel: |_| false,
        on_resume: |_| None,
        on_connection_break: |_, _| None,
        on_clock_jump: |_| None,
        is_stopped_by_action: |_| false,
    };
}

/// What the engine asks a node that [divides its steps](MachineHooks::divided_steps) after each of them.
#[derive(Debug)]
pub struct DividedSteps<P> {
    /// Whether a test began a request in the last step.
    pub has_begun_request: fn(&P) -> bool,
    /// Whether the node has logged a new kind of line since the last call.
    pub take_new_log_line: fn(&mut P) -> bool,
}

impl<P: Protocol> DividedSteps<P> {
    /// The hooks of `P`, if it divides its steps.
    pub(crate) const HOOKS: Option<Self> = match P::MACHINE {
        Some(machine) => machine.divided_steps,
        None => None,
    };
}

/// Whether `P` has neither hooks nor files. Its [`restore`](Protocol::restore) then rebuilds its state, instead of keeping
/// the records for a program to read.
pub(crate) const fn is_plain_state_machine<P: Protocol>() -> bool {
    P::MACHINE.is_none() && P::DISK.files.is_none()
}

/// What the engine tells a node about its machine. Unless a field says otherwise, it is only set if the disk holds files.
pub struct MachineContext {
    /// The place where the process can attach a file system. Only valid in [`Protocol::on_start`].
    pub mount_point: Option<Arc<MountPoint>>,
    pub(crate) supervision: Option<Supervision>,
    /// Whether the limit on nodes that are down lets an operator's action stop this node's server. Only valid in
    /// [`Protocol::on_request`].
    pub may_stop_server: bool,
    /// Whether any fault has begun in this run.
    pub has_had_fault: bool,
    /// Whether the engine is counting effects. Only set if the node [divides its steps](MachineHooks::divided_steps).
    pub counts_effects: bool,
    /// How far the wall clock is before the start of the run, which [`wall`](crate::Context::wall) cannot show.
    pub wall_deficit: Duration,
}

impl MachineContext {
    /// The values before the engine has set any.
    pub(crate) const INITIAL: Self = Self {
        mount_point: None,
        supervision: None,
        may_stop_server: true,
        has_had_fault: false,
        counts_effects: false,
        wall_deficit: Duration::ZERO,
    };

    /// Returns the values that stand outside this machine. Only valid in [`Protocol::on_start`], on a node that has hooks
    /// or files.
    #[must_use]
    pub fn supervision(&self) -> Supervision {
        self.supervision.clone().unwrap_or_default()
    }

    /// Returns one value of the machine's [supervision](Self::supervision), such as its installed executables.
    #[must_use]
    pub fn supervisor_state<T: Any + Send + Sync + Default>(&self) -> Arc<T> {
        Arc::clone(&self.supervision().of_machine::<Arc<T>>())
    }
}
