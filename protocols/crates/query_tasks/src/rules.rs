//! The rules on which the queries rest. Each begins with its reason and the correct line; the flaws that break it follow.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Attempt, COORDINATOR, Coordinator, Cx, Exchange, Message, Run, Worker};

impl Coordinator {
    /// The number after which those of executions begin: above the ones from before a crash, because the exchange may have
    /// outputs with these names.
    pub(super) fn first_number(&self, now: Time) -> u64 {
        if self.flaw == Some(Flaw::BeginsAtOne) { 0 } else { now.as_nanos() }
    }

    /// A task is executed again when its worker is silent for too long: the worker may be dead, and the sum needs all rows.
    #[track_caller]
    pub(super) fn retry(&mut self, cx: &mut Cx, run: Run, task: u32, has_others: bool) {
        match self.flaw {
            Some(Flaw::WaitsForTheDead) => {}
            Some(Flaw::AnswersWithout) if has_others => self.collect(cx, run),
            _ => self.execute_again(cx, run, task),
        }
    }
}

/// Which worker gets a task: at each attempt the next one, since the last one may be dead.
pub(super) fn turn(task: u32, attempts: u32, flaw: Option<Flaw>) -> usize {
    let turn = if flaw == Some(Flaw::AsksTheSame) { task } else { task + attempts };
    turn as usize
}

impl Worker {
    /// A task is finished when its output is stored: before that, the message with the output may be lost.
    #[track_caller]
    pub(super) fn report(&self, cx: &mut Cx, attempt: Attempt, is_stored: bool) {
        let is_finished = is_stored != (self.flaw == Some(Flaw::FinishesBeforeStoring));
        if is_finished {
            cx.send(COORDINATOR, Message::Finished(attempt));
        }
    }
}

impl Exchange {
    /// The coordinator counts on a stored output even after a crash of this node.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Cx) {
        if self.flaw != Some(Flaw::KeepsOutputsInMemory) {
            cx.flush();
        }
    }

    /// The sum of the selected outputs, if all are there: one of each task, which may have been executed twice.
    pub(super) fn add(&self, run: Run, selected: &[Attempt]) -> Option<u64> {
        if self.flaw == Some(Flaw::CountsEveryAttempt) {
            return self.outputs.get(&run).map(|outputs| outputs.values().sum());
        }
        selected.iter().map(|attempt| self.output(*attempt)).sum()
    }
}
