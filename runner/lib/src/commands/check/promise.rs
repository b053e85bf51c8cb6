//! The promises that `--consistency` names.

use std::sync::LazyLock;

use clap::ValueEnum;
use clap::builder::PossibleValue;
use sim_histories::{Consistency, Model, Question, Recorded, Wrong};

/// A promise about the order of all operations, or about the end of the test.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Promise {
    InOrder(Consistency),
    InTheEnd,
}

impl ValueEnum for Promise {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<Promise>> = LazyLock::new(|| {
            let all = Consistency::value_variants().iter().copied().map(Promise::InOrder);
            all.chain([Promise::InTheEnd]).collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::InOrder(consistency) => consistency.to_possible_value(),
            Self::InTheEnd => Some(PossibleValue::new("eventual").help(
                "All that was acknowledged is there in the end: of sets, queues and counters",
            )),
        }
    }
}

impl Promise {
    /// The question whether a history keeps this promise, or what is usually promised of its model.
    pub(super) fn question(
        promise: Option<Self>,
        history: &Recorded,
        model: Model,
    ) -> Result<Question, Wrong> {
        let (name, judged) = match promise {
            None => return Ok(Question::of(history, model)),
            Some(Self::InTheEnd) => ("eventual".to_owned(), model.in_the_end()),
            Some(Self::InOrder(consistency)) => (consistency.name(), model.in_order()),
        };
        let Some(judged) = judged else {
            let what = format!("{name} is no promise about a {}", model.name());
            let help = model.promise().map_or_else(
                || format!("promises are {}", Consistency::all_about(model).join(", ")),
                |promise| format!("what is judged is whether {promise}"),
            );
            return Err(Wrong::Whole { what, help });
        };
        let mut question = Question::of(history, judged);
        if let Some(Self::InOrder(consistency)) = promise {
            question.consistency = consistency;
        }
        Ok(question)
    }
}
