//! Tells a request that the system declined from one that failed. Jepsen's clients record both as `:fail`.

use std::collections::BTreeMap;

use crate::operations::is_missing_key;
use crate::symbols::Symbol;
use crate::{Call, CallBody, Outcome, RecordedHistory};

/// The functions that a working system may decline.
const CONDITIONAL: [&str; 5] = ["cas", "dequeue", "acquire", "release", "transfer"];

/// Parts of the errors that name an unmet condition. Each test has its own errors, so the list cannot be complete, and
/// no verdict may depend on an error that is missing from it.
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

/// The same for a queue or a lock, whose replicas may take a while to learn of a change.
const NEEDLESS_REFUSALS_OF_TAKER: usize = 10;

/// How a recorded request ended.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RequestResult {
    /// It completed with `:ok`, or found that its key does not exist.
    Succeeded,
    /// Its condition was not met. No check of consistency covers that, so it counts neither as a success nor as a failure.
    Declined,
    /// It completed with `:fail` for any other reason.
    Failed,
    /// It completed with `:info`.
    Unanswered,
    /// It never completed.
    Pending,
}

/// A recorded request. Its times are positions among the events, unless the history [has times](RecordedHistory::has_timestamps).
#[non_exhaustive]
#[derive(Clone, Copy, Debug)]
pub struct TimedRequest {
    /// When it was sent.
    pub sent: u64,
    /// When it completed, or else when the history ends.
    pub ended: u64,
    /// How it ended.
    pub result: RequestResult,
}

impl RecordedHistory {
    /// Yields the function of each request, with its error, if the file gives one, unless it succeeded. A refused `cas` is
    /// left out, because [`refuses_every_cas`](Self::refuses_every_cas) tells whether it should have succeeded.
    pub fn answers(&self) -> impl Iterator<Item = (&str, Result<(), Option<String>>)> {
        let counted = self
            .requests()
            .filter(|call| call.outcome != Outcome::Failed || self.function(call) != "cas");
        counted.map(|call| {
            let is_success = self.result_of(call) == RequestResult::Succeeded;
            (self.function(call), if is_success { Ok(()) } else { Err(self.error_of(call)) })
        })
    }

    /// Whether every event has a time in nanoseconds.
    #[must_use]
    pub const fn has_timestamps(&self) -> bool {
        self.last_time.is_some()
    }

    /// Returns the requests in the order in which they were sent.
    #[must_use]
    pub fn timed_requests(&self) -> Vec<TimedRequest> {
        let last_event = self.calls.iter().map(|call| call.ended.unwrap_or(call.invoked)).max();
        let end = self.last_time.or(last_event).unwrap_or(0);
        let timed = |call: &Call| {
            let [sent, ended] = match self.last_time {
                Some(_) => call.times,
                None => [call.invoked, call.ended.unwrap_or(end)],
            };
            let ended = if call.ended.is_some() { ended } else { end };
            TimedRequest { sent, ended, result: self.result_of(call) }
        };
        let mut requests: Vec<TimedRequest> = self.requests().map(timed).collect();
        requests.sort_by_key(|request| request.sent);
        requests
    }

    /// Whether `cas` never succeeded or stopped succeeding, although several of the refused ones expected the last value
    /// that was written. A check of consistency ignores refused operations, so it would not notice.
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
        let refused =
            calls_of("cas").filter(|call| self.result_of(call) == RequestResult::Declined);
        if last_success.is_none() {
            return refused.filter(is_needless).count() >= NEEDLESS_REFUSALS;
        }
        // The system has shown that it can do it, so only refusals that no outage or concurrent write explains count.
        refused.filter(|call| self.is_alone(call)).filter(is_needless).count()
            >= 2 * NEEDLESS_REFUSALS
    }

    /// Returns a function that has kept being declined since it last succeeded, although the model allowed it: `dequeue` with
    /// an element in the queue, or `acquire` of a free lock.
    #[must_use]
    pub fn needlessly_declined(&self) -> Option<&'static str> {
        let pairs = [("dequeue", "enqueue", 0), ("acquire", "release", 1)];
        let is_stuck = |&(taker, giver, initial): &(&str, &str, usize)| {
            self.needless_refusals(taker, giver, initial) >= NEEDLESS_REFUSALS_OF_TAKER
        };
        pairs.into_iter().find(is_stuck).map(|(taker, ..)| taker)
    }

    /// Counts the declined calls of `taker` since its last success, during which its object certainly had something to take.
    /// An object starts with `initial` items, and `giver` adds one.
    fn needless_refusals(&self, taker: &str, giver: &str, initial: usize) -> usize {
        // For each object, when items were certainly added, and when they may have been taken.
        let mut objects: BTreeMap<Symbol, (Vec<u64>, Vec<u64>)> = BTreeMap::new();
        let mut declined = Vec::new();
        for call in &self.calls {
            let function = self.function(call);
            if function == "drain" && call.outcome != Outcome::Failed {
                return 0;
            }
            let is_relevant = function == taker || function == giver;
            let Some(Ok(single)) = is_relevant.then(|| self.decode_single(call)) else { continue };
            let (given, taken) = objects.entry(single.object).or_default();
            match self.result_of(call) {
                _ if function == giver => given.extend(call.ended.filter(|_| call.is_ok())),
                RequestResult::Declined => declined.push((single.object, call)),
                RequestResult::Failed => {}
                result => {
                    taken.push(call.invoked);
                    if result == RequestResult::Succeeded {
                        declined.clear();
                    }
                }
            }
        }
        objects.values_mut().for_each(|(given, _)| given.sort_unstable());
        let is_needless = |(object, call): &&(Symbol, &Call)| {
            let (given, taken) = &objects[object];
            initial + given.partition_point(|ended| *ended < call.invoked)
                > taken.partition_point(|invoked| Some(*invoked) < call.ended)
        };
        declined.iter().filter(is_needless).count()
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

    /// Whether a call may have failed only because its condition was not met, whatever its error says.
    pub(crate) fn may_be_declined(&self, call: &Call) -> bool {
        call.outcome == Outcome::Failed && CONDITIONAL.contains(&self.function(call))
    }

    pub(crate) fn result_of(&self, call: &Call) -> RequestResult {
        let is_unmet = || call.error == Symbol::NIL || self.error_mentions(call, &UNMET_CONDITIONS);
        let is_missing = || self.error_of(call).is_some_and(|it| is_missing_key(it.as_bytes()));
        match call.outcome {
            Outcome::Ok => RequestResult::Succeeded,
            Outcome::Unknown if call.ended.is_none() => RequestResult::Pending,
            Outcome::Unknown => RequestResult::Unanswered,
            Outcome::Failed if self.may_be_declined(call) && is_unmet() => RequestResult::Declined,
            Outcome::Failed if is_missing() => RequestResult::Succeeded,
            Outcome::Failed => RequestResult::Failed,
        }
    }
}
