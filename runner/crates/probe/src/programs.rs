//! How far the programs that get no requests have got, so that the ending of a run can wait for them.

mod interruptions;

use sim_core::{ClientId, Duration, NodeId, RequestId, Time};

pub use self::interruptions::Interruption;
use crate::machine::MachineReport;

/// The ending waits for a sleep of up to this length. A longer one counts as lasting forever.
pub const LONGEST_SLEEP: Duration = Duration::from_secs(24 * 60 * 60);

/// What a program is for, which determines what it has to show.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Role {
    /// The workload of a crash test, unless it has a `done` line.
    Workload,
    /// A program that drives the test. Without a `done` or `progress` line, only its behaviour shows how far it has got.
    Driver,
    /// A program whose config names the line with which it shows that it has finished.
    LogsDone,
    /// A program whose config names the line with which it shows progress.
    LogsProgress,
    /// A program that may be waiting for others. A program that uses it can show on its behalf that it works.
    Server,
}

/// Whether a program has ended.
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum State {
    /// It is running, or waiting for its next start.
    Unfinished,
    /// It has logged its `done` line, but is still running, so it can still fail or hang.
    Lingering,
    /// It has no work left.
    Finished,
    /// It ended without success while the ending was waiting for it. The text is a phrase such as "it exited with code 1".
    Ended(String),
    /// It failed at some point in the run, which no restart makes up for. The text is a similar phrase.
    Failed(String),
    /// It did not shut down properly when an action asked it to stop. A restart does not clear this state. The string
    /// describes the problem, and suggests a fix.
    FailedShutdown(String),
    /// It failed in a way that an earlier error of its disk does not explain. A restart does not clear this state. The
    /// string describes the problem, and suggests a fix.
    FailedOnBadDisk(String),
}

impl State {
    /// Whether the program has failed in a way that no restart makes up for.
    #[must_use]
    pub const fn has_failed(&self) -> bool {
        matches!(self, Self::Failed(_) | Self::FailedShutdown(_) | Self::FailedOnBadDisk(_))
    }

    /// Whether the program may still finish or make progress.
    #[must_use]
    pub const fn is_running(&self) -> bool {
        matches!(self, Self::Unfinished | Self::Lingering)
    }
}

/// Returns the node to which a client of programs sends its first request. The clients are assigned to the `nodes` in turn.
#[must_use]
pub const fn home_node(client: ClientId, nodes: u32) -> NodeId {
    NodeId(client.0 % nodes)
}

/// Answers the questions about a machine that are too expensive to answer after each step.
pub trait RunningMachine {
    /// Returns the stack traces of the program, as lines to append to a message.
    fn stacks(&self) -> String;

    /// Whether the machine has received this request, and its client program has not replied yet, not even with an error.
    fn is_pending(&self, request: RequestId) -> bool;

    /// Whether a server has neither answered nor cancelled a request whose client has closed the connection.
    fn has_abandoned_request(&self) -> bool;

    /// Counts the current connections from `peer` as unanswered, whatever the server has sent on them so far.
    fn forget_replies_to(&self, peer: NodeId);

    /// Makes each connection whose peer has disappeared fail within seconds of the machine's next step.
    fn detect_dead_connections(&self);

    /// Returns the stack traces of threads that wait for each other's locks, as lines to append to a message.
    fn find_lock_cycle(&self) -> Option<String>;

    /// Describes a forbidden line that a program has begun, but has not completed.
    fn find_cut_off_line(&self) -> Option<String>;
}

/// A program after the latest step of its machine.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct Program {
    /// What the program is for.
    pub role: Role,
    /// Whether it has ended.
    pub state: State,
    /// Whether the machine will take another step without any input.
    pub has_timer: bool,
    /// Whether the machine has sent anything to another node.
    pub has_sent: bool,
    /// Whether it is a server that has accepted a connection, or has had a UDP port.
    pub may_have_served: bool,
    /// The end of its log, to be appended to a message. It is only kept for [`Role::LogsProgress`].
    pub log: String,
    /// When it last started, or continued after a pause.
    pub started: Time,
    /// Whether it has yet to show progress since it last started.
    pub is_starting: bool,
    /// The number of steps that the machine has taken, across restarts.
    pub steps: u64,
    /// The number of the latest step in which the program showed progress, or 0.
    pub last_progress: u64,
    /// The time of the latest scheduled event after which it was still running.
    pub last_running: Time,
}

impl Program {
    /// Whether this is a test that has used the network, and so can show that servers work.
    #[must_use]
    pub fn tests_servers(&self) -> bool {
        self.role != Role::Server && self.has_sent
    }

    /// Whether it has shown progress without serving anyone, as a worker with an unused port for its metrics does.
    #[must_use]
    pub const fn works_unasked(&self) -> bool {
        self.last_progress > 0 && !self.may_have_served
    }
}

impl MachineReport {
    /// Counts a step of the machine, and returns its program for the caller to update.
    pub fn step(&mut self, role: Role, state: State, has_progressed: bool) -> &mut Program {
        let program = self.program.get_or_insert_with(|| Program {
            role,
            state: State::Unfinished,
            has_timer: false,
            has_sent: false,
            may_have_served: false,
            log: String::new(),
            started: Time::ZERO,
            is_starting: true,
            steps: 0,
            last_progress: 0,
            last_running: Time::ZERO,
        });
        program.role = role;
        program.steps += 1;
        if state == State::Lingering && program.state != State::Lingering {
            // Earlier progress does not show that the program has not hung since its `done` line.
            program.last_progress = 0;
        } else if has_progressed {
            program.last_progress = program.steps;
        }
        if !program.state.has_failed() {
            program.state = state;
        }
        program
    }
}
