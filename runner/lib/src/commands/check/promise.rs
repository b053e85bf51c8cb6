//! The guarantees that `--consistency` accepts.

use std::sync::LazyLock;

use clap::ValueEnum;
use clap::builder::PossibleValue;
use sim_histories::{
    CheckRequest, Guarantee, HistoryError, Model, RecordedHistory, Settings, inapplicable,
};

/// The value of `--consistency`: either an ordering guarantee or eventual consistency.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ConsistencyArg {
    InOrder(Guarantee),
    InTheEnd,
}

impl ValueEnum for ConsistencyArg {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<ConsistencyArg>> = LazyLock::new(|| {
            Guarantee::all()
                .map(ConsistencyArg::InOrder)
                .chain([ConsistencyArg::InTheEnd])
                .collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::InOrder(Guarantee::Consistency(consistency)) => consistency.to_possible_value(),
            Self::InOrder(Guarantee::ReadUncommitted) => {
                Some(PossibleValue::new("read-uncommitted").help("No dirty writes (G0)"))
            }
            Self::InOrder(_) => None,
            Self::InTheEnd => Some(PossibleValue::new("eventual").help(
                "Every acknowledged update is visible by the end of the test (sets, queues and counters)",
            )),
        }
    }
}

impl ConsistencyArg {
    /// The settings that check this guarantee or, if there is none, the usual one for the model.
    pub(super) fn settings(
        promise: Option<Self>,
        history: &RecordedHistory,
        model: Model,
    ) -> Result<Settings, HistoryError> {
        let (name, checked) = match promise {
            None => return Ok(CheckRequest::of(history, model).into()),
            Some(Self::InTheEnd) => ("eventual".to_owned(), model.in_the_end()),
            Some(Self::InOrder(guarantee)) => (guarantee.name(), model.in_order()),
        };
        let checked = checked.ok_or_else(|| inapplicable(&name, model))?;
        let mut settings = Settings::from(CheckRequest::of(history, checked));
        if let Some(Self::InOrder(guarantee)) = promise {
            settings.guarantee = guarantee;
        }
        Ok(settings)
    }
}
