//! The query engine's invariant, and a history checker that verifies query results.

use sim_core::history::Outcome;
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::prelude::*;

use super::{ExecutionId, Message, Node, QueryResult, Record, RowRange, SumQuery, TaskAttempt};

/// `selected_outputs_exist`: the coordinator selects only task outputs that the exchange node has stored.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct NoMissingOutputs {
    stored: SortedMap<ExecutionId, SortedSet<TaskAttempt>>,
    /// The incarnation (restart count) of the exchange node when it last completed a step.
    incarnation: u32,
}

impl Invariant<Node> for NoMissingOutputs {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        // When the exchange restarts, record all the outputs that it recovered. A write that was interrupted by the
        // crash may still have reached the disk, and this is our first chance to see it.
        if let Some(Node::Exchange(exchange)) = step.state
            && std::mem::replace(&mut self.incarnation, step.incarnation) != step.incarnation
        {
            for (&run, outputs) in &exchange.outputs {
                let attempts =
                    outputs.keys().map(|&(task, number)| TaskAttempt { run, task, number });
                self.stored.entry(run).or_default().extend(attempts);
            }
        }
        for record in step.records() {
            match record {
                Record::Output(attempt, _) => {
                    self.stored.entry(attempt.run).or_default().insert(*attempt);
                }
                Record::Forgotten(run) => drop(self.stored.remove(run)),
            }
        }
        for message in step.messages() {
            let Message::Collect(run, selected) = message else { continue };
            let stored = self.stored.get(run);
            let is_missing =
                |attempt: &&TaskAttempt| !stored.is_some_and(|stored| stored.contains(attempt));
            if let Some(attempt) = selected.iter().find(is_missing) {
                return Err(format!(
                    "task attempt {attempt:?} was treated as finished, but its output had \
                     not been stored"
                ));
            }
        }
        Ok(())
    }
}

/// `rows_counted_once`: a result counts each row of its query exactly once.
pub(super) struct ExactlyOnceChecker;

impl HistoryChecker<SumQuery, QueryResult> for ExactlyOnceChecker {
    fn check(
        &mut self,
        history: &History<SumQuery, QueryResult>,
        _: CheckLimits<'_>,
    ) -> PropertyResult {
        for operation in history.operations() {
            let Outcome::Ok(QueryResult(actual)) = operation.outcome else { continue };
            let (SumQuery(rows), id) = (operation.request, operation.id);
            let expected = RowRange { after: 0, to: rows }.sum();
            if actual != expected {
                let off = if actual > expected {
                    "were counted more than once"
                } else {
                    "were not counted"
                };
                return Evidence::wrong_reply(id, format!(
                    "{id} (`sum {rows}`) returned {actual} instead of {expected}: some rows {off}"
                )).into();
            }
        }
        PropertyResult::Held
    }
}

#[cfg(test)]
mod tests {
    use sim_core::protocol::Destination;
    use sim_protocol_parts::testing::step;

    use super::super::EXCHANGE;
    use super::super::testing::{attempt, node, run};
    use super::*;

    #[test]
    fn a_selected_output_must_be_stored() {
        let (coordinator, exchange) = (node(0, None), node(1, None));
        let selects = [Effect::Send {
            to: Destination::One(EXCHANGE),
            message: Message::Collect(run(1), [attempt(0, 1)].into()),
        }];
        let stores = [Effect::Write { record: Record::Output(attempt(0, 1), 5) }];
        let mut check = NoMissingOutputs::default();
        assert!(check.observe(&step(0, &coordinator, &selects)).is_err());
        assert!(check.observe(&step(1, &exchange, &stores)).is_ok());
        assert!(check.observe(&step(0, &coordinator, &selects)).is_ok());
    }
}
