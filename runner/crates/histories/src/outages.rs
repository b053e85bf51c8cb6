//! Finds the part of a system that never worked, or that stopped working for good.
//!
//! A simulated run continues until it has shown that the system still works. A recorded history cannot, so the failures
//! at its end must speak for themselves: no fault may explain them, and there must be far more of them than the system
//! has ever recovered from.

use std::collections::BTreeMap;
use std::fmt;

use crate::symbols::Symbol;
use crate::{Call, CallBody, Outcome, RecordedHistory, RequestResult};

/// The number of consecutive failures that is more than bad luck.
const ENOUGH_FAILURES: u64 = 10;

/// One brief outage fails all requests that are in progress, however many clients there are. This many of the failures
/// must therefore each have begun after the previous one ended.
const ENOUGH_ROUNDS: u64 = 4;

/// Requests that kept failing until the end of a history.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outage {
    requests: String,
    /// Where the last of these requests succeeded, if any did.
    last_success: Option<String>,
    failures: u64,
    error: Option<String>,
}

impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "no {} succeeded in {} attempts", self.requests, self.failures)?;
        if let Some(location) = &self.last_success {
            write!(f, " after {location}")?;
        }
        self.error.as_ref().map_or(Ok(()), |error| write!(f, " (last error: {error})"))
    }
}

/// The failures of a group of requests since its last success.
#[derive(Clone, Copy, Default)]
struct Streak<'a> {
    last_success: Option<&'a Call>,
    /// The first and the last failure.
    span: Option<[&'a Call; 2]>,
    failures: u64,
    /// The failures that no fault explains.
    unexplained: u64,
    /// How many of those followed one another without overlapping, and the last that did.
    rounds: u64,
    last_round: Option<&'a Call>,
    /// The most unexplained failures that a success has followed.
    longest_recovered: u64,
    /// The number of successes in the whole history at the last failure.
    successes_before: u64,
}

impl<'a> Streak<'a> {
    fn add(&mut self, call: &'a Call, is_success: bool, is_explained: bool) {
        if is_success {
            let longest_recovered = self.longest_recovered.max(self.unexplained);
            *self = Self { last_success: Some(call), longest_recovered, ..Self::default() };
        } else {
            self.span = Some([self.span.map_or(call, |[first, _]| first), call]);
            self.failures += 1;
            self.unexplained += u64::from(!is_explained);
            if !is_explained && self.last_round.is_none_or(|last| last.ended <= Some(call.invoked))
            {
                (self.rounds, self.last_round) = (self.rounds + 1, Some(call));
            }
        }
    }

    const fn has_stopped(&self, longest_recovered: u64) -> bool {
        self.unexplained >= ENOUGH_FAILURES
            && self.rounds >= ENOUGH_ROUNDS
            && self.unexplained > 2 * longest_recovered
    }

    const fn has_never_worked(&self) -> bool {
        self.last_success.is_none() && self.failures >= ENOUGH_FAILURES
    }
}

/// The streaks of all requests, and of each function, node and key.
#[derive(Default)]
struct Streaks<'a> {
    all: Streak<'a>,
    functions: BTreeMap<&'a str, Streak<'a>>,
    nodes: BTreeMap<Symbol, Streak<'a>>,
    keys: BTreeMap<Symbol, Streak<'a>>,
}

impl<'a> Streaks<'a> {
    fn of(history: &'a RecordedHistory) -> Self {
        let (mut streaks, mut successes, mut keys) = (Self::default(), 0, Vec::new());
        // A request that was still pending at the end may have been about to succeed.
        let ended = history.requests().filter(|call| call.ended.is_some());
        for call in ended.filter(|call| !history.may_be_declined(call)) {
            let is_success = history.result_of(call) == RequestResult::Succeeded;
            successes += u64::from(is_success);
            streaks.all.add(call, is_success, call.meets_fault);
            streaks.functions.entry(history.function(call)).or_default().add(
                call,
                is_success,
                call.meets_fault,
            );
            // A node that rejects a request may only be pointing to its leader.
            if call.node != Symbol::NIL && (is_success || call.outcome == Outcome::Unknown) {
                streaks.nodes.entry(call.node).or_default().add(call, is_success, call.meets_fault);
            }
            keys_of(history, call, &mut keys);
            for key in &keys {
                // Tests retire their keys, so a key's last requests can fall into an outage of the whole system.
                let streak = streaks.keys.entry(*key).or_default();
                let is_general =
                    std::mem::replace(&mut streak.successes_before, successes) == successes;
                streak.add(call, is_success, call.meets_fault || is_general);
            }
        }
        streaks
    }
}

/// Replaces the contents of `keys` with the distinct keys of a call.
fn keys_of(history: &RecordedHistory, call: &Call, keys: &mut Vec<Symbol>) {
    keys.clear();
    match call.body {
        CallBody::Transaction { from, to } => keys
            .extend(history.accesses[from as usize..to as usize].iter().map(|access| access.key)),
        CallBody::One { .. } => keys.extend(
            history
                .decode_single(call)
                .ok()
                .map(|single| single.object)
                .filter(|key| *key != Symbol::NIL),
        ),
    }
    keys.sort_unstable();
    keys.dedup();
}

impl RecordedHistory {
    /// Returns the widest group of requests that never worked or stopped working for good: all of them, or those of one
    /// function, node or key.
    #[must_use]
    pub fn outage(&self) -> Option<Outage> {
        // Formats without times do not say which requests came last.
        if !self.format.has_times() || self.calls.iter().all(Call::is_ok) {
            return None;
        }
        let Streaks { all, functions, nodes, keys } = Streaks::of(self);
        let is_dead = |streak: &Streak<'_>| {
            streak.has_never_worked() || streak.has_stopped(streak.longest_recovered)
        };
        // One key has too few requests to show how many failures are usual, and all of them may fall into one fault.
        let usual = keys.values().map(|streak| streak.longest_recovered).max().unwrap_or(0);
        let length = self.calls.last()?.invoked;
        let is_dead_key = |streak: &Streak<'_>| {
            let is_long_lived = streak
                .span
                .is_some_and(|[first, last]| last.invoked.abs_diff(first.invoked) > length / 2);
            streak.has_stopped(usual) || streak.has_never_worked() && is_long_lived
        };
        let (requests, streak) = if is_dead(&all) {
            ("request".to_owned(), all)
        } else if let Some((name, streak)) = functions.into_iter().find(|(_, it)| is_dead(it)) {
            (format!("`{name}` request"), streak)
        } else if let Some((node, streak)) = nodes.into_iter().find(|(_, it)| is_dead(it)) {
            (format!("request to node {}", self.symbols.brief(node)), streak)
        } else {
            let (key, streak) = keys.into_iter().find(|(_, it)| is_dead_key(it))?;
            (format!("request for key {}", self.symbols.brief(key)), streak)
        };
        let [_, last] = streak.span?;
        Some(Outage {
            requests,
            last_success: streak.last_success.map(|call| self.location(call.last_line())),
            failures: streak.failures,
            error: (last.error != Symbol::NIL).then(|| self.symbols.brief(last.error)),
        })
    }
}
