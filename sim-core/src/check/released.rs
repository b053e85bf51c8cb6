//! Thin wrappers that keep the APIs of earlier releases working.

use super::HistoryVerdict;
use crate::values::report::{Evidence, FailureKind, PropertyResult, ReasonKind};

impl From<HistoryVerdict> for PropertyResult {
    fn from(verdict: HistoryVerdict) -> Self {
        match verdict {
            HistoryVerdict::Holds => Self::Held,
            HistoryVerdict::Violated(text) => Evidence::new(FailureKind::Unclassified, text).into(),
            HistoryVerdict::Unknown(text) => Self::not_checked(ReasonKind::Undecided, text),
        }
    }
}

impl From<PropertyResult> for HistoryVerdict {
    fn from(result: PropertyResult) -> Self {
        match result {
            PropertyResult::Held => Self::Holds,
            PropertyResult::Violated(evidence) => Self::Violated(evidence.text),
            PropertyResult::NotChecked(reason) => Self::Unknown(reason.text),
        }
    }
}
