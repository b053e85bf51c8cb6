//! A worker: it executes tasks, and has no state but its timers.

use super::flaw::Flaw;
use super::{Attempt, Config, Cx, EXCHANGE, Message, Rows, Timer};

/// A node that executes tasks.
#[derive(Clone, Copy, Debug)]
pub struct Worker {
    pub(super) config: Config,
    /// Its flaw, if any.
    pub(super) flaw: Option<Flaw>,
}

impl Worker {
    pub(super) fn on_message(&self, cx: &mut Cx, message: Message) {
        match message {
            Message::Execute(attempt, rows) => {
                cx.set_timer(Timer::Work(attempt, rows), self.config.work);
            }
            Message::Stored(attempt) => self.report(cx, attempt, true),
            _ => {}
        }
    }

    /// The task is executed. A message that is lost from here on costs another attempt.
    pub(super) fn finish(&self, cx: &mut Cx, attempt: Attempt, rows: Rows) {
        cx.send(EXCHANGE, Message::Store(attempt, rows.sum()));
        self.report(cx, attempt, false);
    }
}
