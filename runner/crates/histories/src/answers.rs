//! Tells a request that the system declined from one that failed. Jepsen's clients record both as `:fail`.

use std::collections::BTreeMap;

use crate::operations::is_missing_key;
use crate::symbols::Symbol;
use crate::{Call, CallBody, Outcome, RecordedHistory};

/// The functions that a working system may decline.
const CONDITIONAL: [&str; 5] = ["cas", "dequeue", "acquire", "release", "transfer"];

/// Parts of the errors that name an unmet condition. Each test has its own errors, so the list cannot be complete, and
/// any other error counts as a failure.
const UNMET_CONDITIONS: [&str; 11] = [
    "precondition",
    "mismatch",
    "casfail",
    "comparefail",
    "notfound",
    "notexist",
    "empty",
    "held",
    "alreadylocked",
    "negative",
    "insufficient",
];

/// The number of needless refusals that is too many to be explained by concurrent writes.
const NEEDLESS_REFUSALS: usize = 3;

impl RecordedHistory {
    /// Yields the function of each request, with its error, if the file gives one, unless it succeeded or was declined.
    #[doc(hidden)]
    pub fn answers(&self) -> impl Iterator<Item = (&str, Result<(), Option<String>>)> {
        self.requests().map(|call| {
            (
                self.function(call),
                if self.is_answered(call) { Ok(()) } else { Err(self.error_of(call)) },
            )
        })
    }

    /// Whether `cas` never succeeded or stopped succeeding, although several of the refused ones expected the last value
    /// that was written. A check of consistency ignores refused operations, so it would not notice.
    #[doc(hidden)]
    #[must_use]
    pub fn refuses_every_cas(&self) -> bool {
        let calls_of =
            |function| self.calls.iter().filter(move |call| self.function(call) == function);
        if calls_of("cas").next().is_none() {
            return false;
        }
        let last_success = calls_of("cas")
            .filter(|call| call.took_effect())
            .map(|call| call.ended.unwrap_or(call.invoked))
            .max();
        let written: BTreeMap<_, _> = calls_of("write")
            .filter(|call| call.is_ok() && Some(call.invoked) > last_success)
            .filter_map(|call| {
                let write = self.decode_single(call).ok()?;
                Some(((write.object, call.ended?), write.argument))
            })
            .collect();
        let is_needless = |call: &&Call| {
            self.decode_single(call).is_ok_and(|cas| {
                let expected = self.symbols.items(cas.argument).and_then(<[Symbol]>::first);
                let last = written.range((cas.object, 0)..(cas.object, call.invoked)).next_back();
                last.is_some_and(|(_, value)| Some(value) == expected)
            })
        };
        let refused = calls_of("cas").filter(|call| call.outcome == Outcome::Failed);
        if last_success.is_none() {
            return refused.filter(is_needless).count() >= NEEDLESS_REFUSALS;
        }
        // The system has shown that it can do it, so only refusals that no outage or concurrent write explains count.
        refused
            .filter(|call| self.is_answered(call) && self.is_alone(call))
            .filter(is_needless)
            .count()
            >= 2 * NEEDLESS_REFUSALS
    }

    /// Whether the previous call had ended when this one began, and this one ended before the next.
    fn is_alone(&self, call: &Call) -> bool {
        let index = self.calls.partition_point(|other| other.invoked < call.invoked);
        let neighbours = &self.calls[index.saturating_sub(1)..self.calls.len().min(index + 2)];
        neighbours.windows(2).all(|pair| pair[0].ended.is_some_and(|end| end <= pair[1].invoked))
    }

    /// The calls that are meant to succeed. The `crash` of Jepsen's Kafka workload restarts a client, and never does.
    pub(crate) fn requests(&self) -> impl Iterator<Item = &Call> {
        self.calls.iter().filter(|call| self.function(call) != "crash")
    }

    pub(crate) fn function(&self, call: &Call) -> &str {
        match call.body {
            CallBody::One { function, .. } => self.symbols.written(function),
            CallBody::Transaction { .. } => "txn",
        }
    }

    pub(crate) fn error_of(&self, call: &Call) -> Option<String> {
        (call.error != Symbol::NIL).then(|| self.symbols.text(call.error))
    }

    /// Whether a call's error contains one of `words`, ignoring case and punctuation.
    pub(crate) fn error_mentions(&self, call: &Call, words: &[&str]) -> bool {
        self.error_of(call).is_some_and(|mut error| {
            error.retain(char::is_alphabetic);
            error.make_ascii_lowercase();
            words.iter().any(|word| error.contains(word))
        })
    }

    /// Whether a call succeeded or was declined.
    pub(crate) fn is_answered(&self, call: &Call) -> bool {
        match call.outcome {
            Outcome::Ok => true,
            Outcome::Unknown => false,
            Outcome::Failed if CONDITIONAL.contains(&self.function(call)) => {
                call.error == Symbol::NIL || self.error_mentions(call, &UNMET_CONDITIONS)
            }
            Outcome::Failed => {
                self.error_of(call).is_some_and(|error| is_missing_key(error.as_bytes()))
            }
        }
    }
}
