//! A worker, which executes tasks and is stateless apart from its timers.

use super::{Config, Cx, EXCHANGE, Message, RowRange, TaskAttempt, Timer};

/// A node that executes tasks.
#[derive(Clone, Copy, Debug)]
pub struct Worker {
    pub(super) config: Config,
}

impl Worker {
    pub(super) fn on_message(&self, cx: &mut Cx, message: Message) {
        match message {
            Message::Execute(attempt, rows) => {
                cx.set_timer(Timer::Work(attempt, rows), self.config.task_duration);
            }
            Message::Stored(attempt) => self.report(cx, attempt, true),
            _ => {}
        }
    }

    /// Sends a finished task's output to the exchange. The worker never retransmits: if a message is lost, the
    /// coordinator times out and starts another attempt.
    pub(super) fn finish(&self, cx: &mut Cx, attempt: TaskAttempt, rows: RowRange) {
        cx.send(EXCHANGE, Message::Store(attempt, rows.sum()));
        self.report(cx, attempt, false);
    }
}
