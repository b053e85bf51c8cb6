//! The invariant of the query engine, and the judge of its answers.

use sim_core::history::Outcome;
use sim_protocol_parts::prelude::*;

use super::{Attempt, Message, Node, Record, Rows, Run, Sum, Total};

/// `outputs_exist`: the coordinator selects only task outputs that the exchange node has stored.
#[derive(Clone, Default, Hash, Debug, Described)]
pub struct OutputsExist {
    stored: BTreeMap<Run, BTreeSet<Attempt>>,
    /// The latest incarnation of the exchange that has finished a step.
    incarnation: u32,
}

impl Invariant<Node> for OutputsExist {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        // A write that a crash cut short may have reached the disk, which only the next process shows.
        if let Some(Node::Exchange(exchange)) = step.state
            && std::mem::replace(&mut self.incarnation, step.incarnation) != step.incarnation
        {
            for (&run, outputs) in &exchange.outputs {
                let attempts = outputs.keys().map(|&(task, number)| Attempt { run, task, number });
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
            let is_missing = |it: &&Attempt| !stored.is_some_and(|stored| stored.contains(it));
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

/// `counted_once`: an answer has each row of its query once.
pub(super) struct CountedOnce;

impl Judge<Sum, Total> for CountedOnce {
    fn judge(&mut self, history: &History<Sum, Total>) -> Judgement {
        for operation in history.operations() {
            let Outcome::Ok(Total(told)) = operation.outcome else { continue };
            let (Sum(rows), id) = (operation.asked, operation.id);
            let right = Rows { after: 0, to: rows }.sum();
            if told != right {
                let off =
                    if told > right { "were counted more than once" } else { "were not counted" };
                return Judgement::Violated(format!(
                    "{id} (`sum {rows}`) returned {told} instead of {right}: some rows {off}"
                ));
            }
        }
        Judgement::Holds
    }
}

#[cfg(test)]
mod tests {
    use sim_core::context::Destination;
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
        let mut check = OutputsExist::default();
        assert!(check.observe(&step(0, &coordinator, &selects)).is_err());
        assert!(check.observe(&step(1, &exchange, &stores)).is_ok());
        assert!(check.observe(&step(0, &coordinator, &selects)).is_ok());
    }
}
