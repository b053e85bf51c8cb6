//! Records when the server of a machine is ready, so that the runner can tell how long a recovery took.

use sim_core::Time;

/// The state of a machine's server after the machine's latest step.
#[non_exhaustive]
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub enum ServerState {
    /// The server does not accept requests yet, or has failed.
    #[default]
    Starting,
    /// The server accepts requests.
    Ready,
    /// An action is shutting the server down, or keeps it down.
    Stopped,
    /// The server has finished, and will not run again.
    Completed,
    /// The machine is ready, but only has other programs, such as a client.
    Absent,
}

/// The state of a server, and when that changed. The times only cover the scheduled part of a run.
#[non_exhaustive]
#[derive(Clone, Copy, Default, Debug)]
pub struct ServerStatus {
    /// The machine sets this after each step.
    pub state: ServerState,
    /// Since when the machine has been up and ready.
    pub ready_since: Option<Time>,
    /// When the server last started after an action had stopped it.
    pub restarted: Option<Time>,
    was_stopped: bool,
}

impl ServerStatus {
    pub(crate) fn finish_event(&mut self, now: Time, is_machine_up: bool) {
        let is_stopped = self.state == ServerState::Stopped;
        if std::mem::replace(&mut self.was_stopped, is_stopped) && !is_stopped {
            self.restarted = Some(now);
        }
        let is_ready = is_machine_up && !is_stopped && self.state != ServerState::Starting;
        self.ready_since = is_ready.then(|| self.ready_since.unwrap_or(now));
    }
}
