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
    /// Returns the initial value of the counter from which execution IDs are assigned. It must be higher than any value
    /// used before a crash, because the exchange node may still hold outputs with the old IDs.
    pub(super) fn first_number(&self, now: Time) -> u64 {
        if self.config.flaw != Some(Flaw::ReusesQueryIds) { now.as_nanos() } else { 0 }
    }

    /// Reruns a task that has timed out, because its worker may have crashed. The task cannot be skipped, since the
    /// query result must include all rows.
    #[track_caller]
    pub(super) fn retry(&mut self, cx: &mut Cx, run: ExecutionId, task: u32, has_others: bool) {
        let omits_task = self.config.flaw == Some(Flaw::OmitsStragglerRows) && has_others;
        if !omits_task && self.config.flaw != Some(Flaw::FailedTaskNotRetried) {
            self.execute_again(cx, run, task);
        } else if omits_task {
            self.collect(cx, run);
        }
    }
}

/// Returns the round-robin index of the worker that should run a task. Each retry moves on to the next worker, in case
/// the previous worker has crashed.
pub(super) fn turn(task: u32, attempts: u32, flaw: Option<Flaw>) -> usize {
    let turn = if flaw != Some(Flaw::RetriesOnDeadWorker) { task + attempts } else { task };
    turn as usize
}

impl Worker {
    /// Tells the coordinator that a task has finished, but only after the exchange node has confirmed that it stored
    /// the output. Sending the output is not enough, because the message may be lost.
    #[track_caller]
    pub(super) fn report(&self, cx: &mut Cx, attempt: TaskAttempt, is_stored: bool) {
        let is_finished = is_stored != (self.config.flaw == Some(Flaw::FinishesBeforeStoring));
        if is_finished {
            cx.send(COORDINATOR, Message::Finished(attempt));
        }
    }
}

impl ExchangeNode {
    /// Syncs a task's output to disk before it is acknowledged. The coordinator assumes that an acknowledged output
    /// survives a crash of the exchange node.
    #[track_caller]
    pub(super) fn make_durable(&self, cx: &mut Cx) {
        if self.flaw != Some(Flaw::KeepsOutputsInMemory) {
            cx.flush();
        }
    }

    /// Sums the outputs of the attempts in `selected`, or returns `None` if any of them is missing. Other attempts are
    /// ignored, so that a task that ran twice is not counted twice.
    pub(super) fn add(&self, run: ExecutionId, selected: &[TaskAttempt]) -> Option<u64> {
        if self.flaw != Some(Flaw::RetriedTaskCountedTwice) {
            return selected.iter().map(|attempt| self.output(*attempt)).sum();
        }
        self.outputs.get(&run).map(|outputs| outputs.values().sum())
    }
}
