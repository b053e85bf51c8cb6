//! What a machine that runs programs and the runner tell each other.
//!
//! Both get a [`RunLink`] from the engine: the machine from its `Context`, and the runner from the run's `Continuation`. The
//! machine writes its [`MachineReport`], and the runner gives [`Orders`]. Neither is an event, so neither changes a
//! fingerprint.

use std::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeMap;
use std::net::SocketAddrV4;
use std::rc::{Rc, Weak};

use sim_core::internal::engine::Supervision;
use sim_core::report::FailureKind;
use sim_core::{ClientId, Duration, Time};

use crate::assertions::RunAssertions;
use crate::programs::{Interruption, Program, RunningMachine};
use crate::server::ServerStatus;
use crate::stalls::RunStalls;
use crate::test_load::{MachineTraits, TestLoad};

/// How often a machine that takes part in the later stages looks at [`Orders::stage`].
pub const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// Connects one machine to its run. The default belongs to no run, which suits an installation.
#[derive(Clone, Default)]
pub struct RunLink {
    report: Rc<RefCell<MachineReport>>,
    orders: Rc<Cell<Orders>>,
    faults: Rc<Cell<FaultActivity>>,
    stalls: Rc<RefCell<RunStalls>>,
    load: Rc<RefCell<TestLoad>>,
}

impl RunLink {
    /// Returns the link of the machine that has this supervision.
    #[must_use]
    pub fn of(supervision: &Supervision) -> Self {
        Self {
            report: supervision.of_machine(),
            orders: supervision.of_run(),
            faults: supervision.of_run(),
            stalls: supervision.of_run(),
            load: supervision.of_run(),
        }
    }

    /// Returns the machine's report.
    ///
    /// # Panics
    /// Panics if an earlier result is still in use, so do not keep one while the machine runs.
    #[must_use]
    pub fn report(&self) -> RefMut<'_, MachineReport> {
        self.report.borrow_mut()
    }

    /// Returns what all machines know about declined calls.
    ///
    /// # Panics
    /// See [`report`](Self::report).
    #[must_use]
    pub fn stalls(&self) -> RefMut<'_, RunStalls> {
        self.stalls.borrow_mut()
    }

    /// Returns the load of the run's test commands.
    ///
    /// # Panics
    /// See [`report`](Self::report).
    #[must_use]
    pub fn load(&self) -> RefMut<'_, TestLoad> {
        self.load.borrow_mut()
    }

    /// Returns the current orders.
    #[must_use]
    pub fn orders(&self) -> Orders {
        self.orders.get()
    }

    /// Changes the orders of all machines. Only the runner calls this.
    pub fn order(&self, change: impl FnOnce(&mut Orders)) {
        let mut orders = self.orders.get();
        change(&mut orders);
        self.orders.set(orders);
    }

    /// Returns what is known about the faults of the run.
    #[must_use]
    pub fn faults(&self) -> FaultActivity {
        self.faults.get()
    }

    /// Records that a fault or an operator's action has begun, has ended, or is still having an effect.
    pub fn note_fault(&self) {
        self.faults.update(|it| FaultActivity { changes: it.changes + 1, ..it });
    }

    /// Records that the next [`note_fault`](Self::note_fault) is only about one message.
    pub fn note_lost_message(&self) {
        self.faults.update(|it| FaultActivity { lost_messages: it.lost_messages + 1, ..it });
    }

    /// Records whether any fault is in force. Only the runner calls this.
    pub fn set_fault_active(&self, is_active: bool) {
        self.faults.update(|it| FaultActivity { is_active, ..it });
    }

    /// Records that a program has missed a deadline. Returns whether its node should now stop the run with `failure`.
    #[must_use]
    pub fn enforce_deadline(&self, failure: FailureKind) -> bool {
        self.stalls().missed_deadline = Some(failure);
        !self.orders().ignores_deadlines
    }
}

/// What the runner asks of all machines.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct Orders {
    /// How far the run has got.
    pub stage: Stage,
    /// Whether the ending is waiting for the programs to finish.
    pub are_awaited: bool,
    /// Whether this is the part of a control run in which no action may stop a program.
    pub are_protected: bool,
    /// Whether the run only serves to observe retries, so that no program is ever late.
    pub ignores_deadlines: bool,
    /// For how long a smoke test may still fail in the final check.
    pub smoke_limit: Duration,
    /// The limit of the ending, unless the run has no ending.
    pub ending_limit: Option<Duration>,
    /// The seed of the run, for the settings that seeds take in turn.
    pub seed: u64,
}

/// What the machines of a run know about its faults. It holds no times, because each machine has its own clock.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct FaultActivity {
    /// Grows whenever a fault or an action begins or ends.
    pub changes: u64,
    /// How many of those changes were messages that were lost or tampered with.
    pub lost_messages: u64,
    /// Whether a fault is in force.
    pub is_active: bool,
}

/// How far a run has got.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Stage {
    /// The run has not reached its scheduled end.
    #[default]
    Scheduled,
    /// The ending has begun, so no more test commands are drawn.
    Ending,
    /// All faults have ended, and each service must have passed a health check that began after them.
    Recovery,
    /// Every node is ready, so the final test command can run.
    FinalCheck,
}

/// What the programs of one machine have done in a run. It survives the machine's crashes.
#[non_exhaustive]
#[derive(Default, Debug)]
pub struct MachineReport {
    /// The latest boot, which is gone while the machine is down. It is `None` unless the node is a Linux machine.
    pub boot: Option<Weak<dyn RunningMachine>>,
    /// The program that must finish or show progress, once it has taken a step.
    pub program: Option<Program>,
    /// Whether the server is ready, and since when.
    pub server: ServerStatus,
    /// The forced ends of the programs, in order.
    pub interruptions: Vec<Interruption>,
    /// When the actions began, unless the node has `control_runs: none`.
    pub action_times: Vec<Time>,
    /// Whether such an action has begun in the current event, whose time is not known yet.
    pub has_new_action: bool,
    /// For each client whose requests the machine has handled, the number of the latest.
    pub latest_requests: BTreeMap<ClientId, u32>,
    /// The assertions of the programs.
    pub assertions: RunAssertions,
    /// Whether the machine is a service that runs no tests, and has exchanged no data since the start-up.
    pub is_unused: bool,
    /// Whether its disk has refused a write or a sync.
    pub has_had_disk_error: bool,
    /// Whether an action has damaged a file.
    pub is_damaged: bool,
    /// Whether a program has done something that could have violated a property.
    pub has_worked: bool,
    /// Why a program had not done that when it last took a step.
    pub idleness: Option<Idleness>,
    /// For each driver that has tried to open TCP connections, the address that it first tried, until any was established.
    pub unreached_addresses: BTreeMap<String, Option<SocketAddrV4>>,
    /// For each driver that has asked for names, the first one, until it has resolved any or established a connection.
    pub unresolved_names: BTreeMap<String, Option<String>>,
    /// The latest delay of a restart policy that backs off.
    pub restart_delay: Duration,
    /// The longest time between two health checks, or zero if there are none.
    pub health_interval: Duration,
    /// Whether the check of a crash test asked for the workload's output, and found none.
    pub has_check_without_input: bool,
    /// The deadline of an unfinished check that may be waiting for another node. The machine does not enforce it.
    pub check_deadline: Option<Time>,
    /// This is set once the servers have become ready in a start-up.
    pub traits: MachineTraits,
    /// Set if the machine needs the last two stages.
    pub final_check: Option<FinalCheck>,
    /// Whether the machine has seen the end of the final check.
    pub is_final_check_over: bool,
    /// Describes a test command that had to be killed so that the final one could run.
    pub overdue_test: Option<String>,
    /// Describes the first line that may or may not be forbidden.
    pub ambiguous_line: Option<String>,
}

/// The times that the ending needs in order to check services and test commands.
#[derive(Clone, Copy, Debug)]
pub struct FinalCheck {
    /// How long the check can take, apart from its smoke tests.
    pub limit: Duration,
    /// The time between two runs of the smoke tests, if there are any.
    pub smoke_interval: Option<Duration>,
    /// How long the services took to become ready for the first time.
    pub first_start: Duration,
}

/// Why the programs of a machine have checked nothing. A later variant is more specific.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Idleness {
    /// No test command that checks the system has exited.
    NoTestEnded,
    /// The final command needs a driver, but none was started.
    NoDriver,
    /// The server is not ready.
    NotReady,
    /// Only `forbid` checks the program, and it has logged nothing.
    EmptyLog,
    /// The workload of a crash test has not written, printed or asserted anything.
    IdleWorkload,
}
