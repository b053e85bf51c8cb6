//! Classifies a violation of linearizability.
//!
//! A [`Model`](super::Model) does not say what its operations mean, so the anomaly is inferred from how the model
//! displays its requests, results and states.

use std::cmp::Ordering;

use super::counterexample::{ConflictingState, Counterexample, FormattedOperation};
use crate::values::report::{Evidence, FailureKind};

impl Counterexample {
    /// Returns the kind of anomaly, the conflicting requests and the explanation.
    #[must_use]
    pub fn evidence(&self) -> Evidence {
        let kind = self
            .anomaly()
            .map_or(FailureKind::WrongReply, |name| FailureKind::Anomaly(name.into()));
        Evidence::new(kind, self.to_string())
            .with_requests(self.shown().iter().map(|operation| operation.id))
    }

    fn anomaly(&self) -> Option<&'static str> {
        let ConflictingState { state, expected } = self.states.first()?;
        let is_read =
            ["get", "read"].iter().any(|verb| self.stuck.verb().eq_ignore_ascii_case(verb));
        if is_read || state == expected {
            // A read that conflicts with no other operation returned a value that no write could have produced.
            return Some(if self.window.len() == 1 {
                "garbage read"
            } else {
                FailureKind::STALE_READ
            });
        }
        let shown = self.shown();
        if shown.iter().any(|one| shown.iter().any(|other| one.is_concurrent_duplicate_of(other))) {
            return Some("one reply twice");
        }
        // Treat the object as a counter. If the result overshoots the expected value, an update was applied twice. If it
        // falls short, an update was lost.
        let number = |value: &str| value.parse::<i128>().ok();
        let (state, expected) = (number(state)?, number(expected)?);
        match number(&self.stuck.reply)?.cmp(&expected) {
            Ordering::Equal => None,
            side if side == expected.cmp(&state) => Some("duplicate write"),
            _ => Some("lost write"),
        }
    }
}

impl FormattedOperation {
    fn verb(&self) -> &str {
        self.request.split(|letter: char| !letter.is_alphabetic()).next().unwrap_or_default()
    }

    /// Whether `other` is a separate, concurrent operation with the same kind and result.
    fn is_concurrent_duplicate_of(&self, other: &Self) -> bool {
        let precedes = |one: &Self, other: &Self| {
            one.ended.is_some_and(|ended| ended.time <= other.invoked.time)
        };
        let overlap = !precedes(self, other) && !precedes(other, self);
        self.id != other.id && overlap && (self.verb(), &self.reply) == (other.verb(), &other.reply)
    }
}
