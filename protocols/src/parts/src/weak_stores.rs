//! Checks linearizability for stores that do not guarantee it, so that a scenario can show the difference.

use sim_core::check::Verified;
use sim_core::history::Outcome;
use sim_core::report::Evidence;

use crate::kv::{Command, Kv, Output};
use crate::prelude::*;

/// The `Subject::OPT_IN_PROPERTIES` of such a store.
pub const OPT_IN: &[&str] = &["linearizable"];

/// Declares the property, with a checker from [`checker`].
#[must_use]
pub const fn linearizability<S: Subject>(
    checker: fn() -> subject::HistoryCheckerOf<S>,
) -> Property<S> {
    let about = "every operation appears to take effect at a single instant. This store does not \
                 guarantee that, so `all` leaves it out: list it under `violated`";
    Property::of_the_history(OPT_IN[0], about, checker)
}

/// Creates the checker. `command` returns `None` for an administrative request, and `values` lists what a read returned.
#[must_use]
pub fn checker<O: 'static, R: 'static>(
    command: fn(&O) -> Option<Command>,
    values: fn(&R) -> Vec<u64>,
) -> Box<dyn HistoryChecker<O, R>> {
    Box::new(AsRegisters {
        command,
        values,
        registers: History::default(),
        inner: Kv::linearizable(),
    })
}

/// Translates a history into one of registers, and checks that.
struct AsRegisters<O, R> {
    command: fn(&O) -> Option<Command>,
    values: fn(&R) -> Vec<u64>,
    registers: History<Command, Output>,
    inner: Box<dyn HistoryChecker<Command, Output>>,
}

impl<O, R> AsRegisters<O, R> {
    /// Fails if a read returned siblings, which no register can do.
    fn translate(&mut self, history: &History<O, R>) -> Result<(), Evidence> {
        let mut events = BTreeMap::new();
        for operation in history.operations() {
            let Some(command) = (self.command)(&operation.request) else { continue };
            let id = operation.id;
            let outcome = match (&operation.outcome, command) {
                (Outcome::Refused, _) => Outcome::Refused,
                (Outcome::Unknown, _) => Outcome::Unknown,
                (Outcome::Ok(result), Command::Get { .. }) => match (self.values)(result)[..] {
                    [] => Outcome::Ok(Output::Absent),
                    [value] => Outcome::Ok(Output::Value(value)),
                    ref siblings => {
                        let siblings = siblings.iter().join(" and ");
                        let text = format!(
                            "{id} {command:?} returned {siblings}, but a register has only one value"
                        );
                        return Err(Evidence::wrong_reply(id, text));
                    }
                },
                (Outcome::Ok(_), _) => Outcome::Ok(Output::Done),
            };
            events.insert(operation.invoked, (id, command, None));
            events.extend(operation.ended.map(|ended| (ended, (id, command, Some(outcome)))));
        }
        self.registers.clear();
        for (at, (id, command, outcome)) in events {
            match outcome {
                None => self.registers.invoke(id, command, at.time),
                Some(outcome) => {
                    self.registers.complete(id.client, outcome, at.time);
                }
            }
        }
        Ok(())
    }
}

impl<O, R> HistoryChecker<O, R> for AsRegisters<O, R> {
    fn check(&mut self, history: &History<O, R>, limits: CheckLimits<'_>) -> PropertyResult {
        match self.translate(history) {
            Ok(()) => self.inner.check(&self.registers, limits),
            Err(evidence) => evidence.into(),
        }
    }

    fn verified(&self, _: &History<O, R>) -> Option<Verified> {
        self.inner.verified(&self.registers)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::parse_command;
    use crate::testing::request;

    #[test]
    fn a_read_must_return_only_the_latest_write() {
        for (read, holds) in
            [(vec![2], true), (vec![1], false), (vec![], false), (vec![1, 2], false)]
        {
            let mut history = History::default();
            for (id, text) in (1..).map(request).zip(["put x 1", "put x 2", "retire", "get x"]) {
                history.invoke(id, parse_command(text).ok(), Time::ZERO);
                history.complete(id.client, Outcome::Ok(read.clone()), Time::ZERO);
            }
            let verdict =
                checker(Clone::clone, Clone::clone).check(&history, CheckLimits::default());
            assert_eq!(verdict == PropertyResult::Held, holds, "{read:?}");
        }
    }
}
