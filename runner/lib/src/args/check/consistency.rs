//! The guarantees that `--consistency` accepts.

use std::sync::LazyLock;

use clap::ValueEnum;
use clap::builder::PossibleValue;
use sim_histories::{
    CheckRequest, CheckSettings, ConsistencyGuarantee, HistoryError, Model, RecordedHistory,
    inapplicable,
};

/// The value of `--consistency`: either an ordering guarantee or eventual consistency.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ConsistencyArg {
    Ordering(ConsistencyGuarantee),
    Eventual,
}

impl ValueEnum for ConsistencyArg {
    fn value_variants<'a>() -> &'a [Self] {
        static ALL: LazyLock<Vec<ConsistencyArg>> = LazyLock::new(|| {
            ConsistencyGuarantee::all()
                .map(ConsistencyArg::Ordering)
                .chain([ConsistencyArg::Eventual])
                .collect()
        });
        &ALL
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::Ordering(ConsistencyGuarantee::Consistency(consistency)) => consistency.to_possible_value(),
            Self::Ordering(ConsistencyGuarantee::ReadUncommitted) => {
                Some(PossibleValue::new("read-uncommitted").help("No dirty writes (G0)"))
            }
            Self::Ordering(_) => None,
            Self::Eventual => Some(PossibleValue::new("eventual").help(
                "Every acknowledged update is visible by the end of the test (sets, queues and counters)",
            )),
        }
    }
}

impl ConsistencyArg {
    /// Returns the checker settings for the requested guarantee, or for the model's default guarantee if none was
    /// requested.
    pub(crate) fn settings(
        requested: Option<Self>,
        history: &RecordedHistory,
        model: Model,
    ) -> Result<CheckSettings, HistoryError> {
        let (name, checked) = match requested {
            None => return Ok(CheckRequest::of(history, model).into()),
            Some(Self::Eventual) => ("eventual".to_owned(), model.in_the_end()),
            Some(Self::Ordering(guarantee)) => (guarantee.name(), model.in_order()),
        };
        let checked = checked.ok_or_else(|| inapplicable(&name, model))?;
        let mut settings = CheckSettings::from(CheckRequest::of(history, checked));
        if let Some(Self::Ordering(guarantee)) = requested {
            settings.guarantee = guarantee;
        }
        Ok(settings)
    }
}
