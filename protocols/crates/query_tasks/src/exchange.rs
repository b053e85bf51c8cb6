//! The exchange node, which stores the output of each task.

use sim_protocol_parts::prelude::*;

use super::flaw::Flaw;
use super::{Cx, ExecutionId, Message, Record, TaskAttempt};

/// The node that stores task outputs.
#[derive(Clone, Debug)]
pub struct ExchangeNode {
    pub(super) flaw: Option<Flaw>,
    pub(super) outputs: SortedMap<ExecutionId, SortedMap<(u32, u32), u64>>,
}

impl ExchangeNode {
    pub(super) const fn new(flaw: Option<Flaw>) -> Self {
        Self { flaw, outputs: SortedMap::new() }
    }

    pub(super) fn restore(&mut self, record: Record) {
        match record {
            Record::Output(attempt, sum) => self.store(attempt, sum),
            Record::Forgotten(run) => drop(self.outputs.remove(&run)),
        }
    }

    fn store(&mut self, TaskAttempt { run, task, number }: TaskAttempt, sum: u64) {
        self.outputs.entry(run).or_default().insert((task, number), sum);
    }

    pub(super) fn on_start(&self, cx: &mut Cx) {
        if !self.outputs.is_empty() {
            cx.reached("exchange_restarted");
        }
    }

    pub(super) fn on_message(&mut self, cx: &mut Cx, from: NodeId, message: Message) {
        match message {
            Message::Store(attempt, sum) => {
                // Outputs are immutable, so a duplicate is not written again.
                if self.output(attempt).is_none() {
                    self.store(attempt, sum);
                    cx.write(Record::Output(attempt, sum));
                }
                self.make_durable(cx);
                cx.send(from, Message::Stored(attempt));
            }
            Message::Collect(run, selected) => {
                if let Some(sum) = self.add(run, &selected) {
                    cx.send(from, Message::Collected(run, sum));
                }
            }
            Message::Forget(run) => self.forget(cx, run),
            _ => {}
        }
    }

    fn forget(&mut self, cx: &mut Cx, run: ExecutionId) {
        if self.outputs.remove(&run).is_some() {
            cx.write(Record::Forgotten(run));
        }
    }

    pub(super) fn output(&self, TaskAttempt { run, task, number }: TaskAttempt) -> Option<u64> {
        self.outputs.get(&run)?.get(&(task, number)).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{attempt, node, run};
    use super::*;

    #[test]
    fn it_adds_one_output_of_each_task() {
        let adds = |flaw| {
            let mut exchange = node(1, flaw);
            for (task, number, sum) in [(0, 1, 10), (0, 2, 10), (1, 1, 5)] {
                exchange.deliver_message(2, Message::Store(attempt(task, number), sum));
            }
            let selected = [attempt(0, 2), attempt(1, 1)];
            exchange.deliver_message(0, Message::Collect(run(1), selected.into()))
        };
        assert_eq!(adds(None), ["-> n0 Collected(c1:1, 15)"]);
        assert_eq!(adds(Some(Flaw::RetriedTaskCountedTwice)), ["-> n0 Collected(c1:1, 25)"]);
    }

    #[test]
    fn outputs_are_on_disk_until_they_are_forgotten() {
        let mut exchange = node(1, None);
        let stored = exchange.deliver_message(2, Message::Store(attempt(0, 1), 10));
        assert_eq!(stored, ["write Output(c1:1/0.1, 10)", "flush", "-> n2 Stored(c1:1/0.1)"]);
        assert_eq!(exchange.deliver_message(2, Message::Store(attempt(0, 1), 10))[..1], ["flush"]);
        let mut exchange = node(1, None);
        assert_eq!(
            exchange.restart_from([Record::Output(attempt(0, 1), 10)]),
            ["reached exchange_restarted"]
        );
        let collect = Message::Collect(run(1), [attempt(0, 1)].into());
        assert_eq!(exchange.deliver_message(0, collect.clone()), ["-> n0 Collected(c1:1, 10)"]);
        assert_eq!(exchange.deliver_message(0, Message::Forget(run(1))), ["write Forgotten(c1:1)"]);
        assert!(exchange.deliver_message(0, collect).is_empty(), "the outputs were deleted");
    }
}
