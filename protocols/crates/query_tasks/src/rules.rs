//! The rules that the protocol's correctness depends on.
//!
//! Each function implements one rule and explains why it is needed. The correct behaviour comes first, followed by
//! any deliberate bugs (variants of `Flaw`) that a scenario can enable to break the rule.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{
    COORDINATOR, Coordinator, Cx, ExchangeNode, ExecutionId, Message, TaskAttempt, Worker,
};

impl Coordinator {
    /// Returns the initial value of the execution counter. It must exceed all numbers used before a crash, because the
    /// exchange may still hold outputs under those.
    pub(super) fn first_number(&self, now: Time) -> u64 {
        if self.flaw != Some(Flaw::BeginsAtOne) { now.as_nanos() } else { 0 }
    }

    /// Reruns a task that has timed out, because its worker may be dead and the result must include all rows.
    #[track_caller]
    pub(super) fn retry(&mut self, cx: &mut Cx, run: ExecutionId, task: u32, has_others: bool) {
        let omits_task = self.flaw == Some(Flaw::AnswersWithout) && has_others;
        if !omits_task && self.flaw != Some(Flaw::WaitsForTheDead) {
            self.execute_again(cx, run, task);
        } else if omits_task {
            self.collect(cx, run);
        }
    }
}

/// Returns the round-robin index of the worker for an attempt. Each retry uses the next worker, since the previous one
/// may be dead.
pub(super) fn turn(task: u32, attempts: u32, flaw: Option<Flaw>) -> usize {
    let turn = if flaw != Some(Flaw::AsksTheSame) { task + attempts } else { task };
    turn as usize
}

impl Worker {
    /// Reports a task as finished only once its output is stored, because the message carrying the output may be lost.
    #[track_caller]
    pub(super) fn report(&self, cx: &mut Cx, attempt: TaskAttempt, is_stored: bool) {
        let is_finished = is_stored != (self.flaw == Some(Flaw::FinishesBeforeStoring));
        if is_finished {
            cx.send(COORDINATOR, Message::Finished(attempt));
        }
    }
}

impl ExchangeNode {
    /// Syncs an output before it is acknowledged, because the coordinator relies on it even if the exchange crashes.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Cx) {
        if self.flaw != Some(Flaw::KeepsOutputsInMemory) {
            cx.flush();
        }
    }

    /// Sums the selected outputs, or returns `None` if any is missing. Other outputs are ignored, since a task may have
    /// run twice.
    pub(super) fn add(&self, run: ExecutionId, selected: &[TaskAttempt]) -> Option<u64> {
        if self.flaw != Some(Flaw::CountsEveryAttempt) {
            return selected.iter().map(|attempt| self.output(*attempt)).sum();
        }
        self.outputs.get(&run).map(|outputs| outputs.values().sum())
    }
}
