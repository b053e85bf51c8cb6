//! What a scenario's script expects of its requests.

use std::collections::BTreeMap;
use std::fmt;

use super::ScriptedTask;
use crate::values::id::RequestId;
use crate::values::outcome::Outcome;

/// The expected outcome of a scripted request.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Expectation<R> {
    /// A reply that does not report a failure.
    Success,
    /// Any reply.
    Answered,
    /// This reply.
    Reply(R),
    /// A reply of the [kind](ReplyKind) with this name.
    Kind(&'static str),
    /// The request definitely has no effect.
    Refused,
    /// The request is sent, but its outcome remains unknown.
    NoReply,
    /// The request is refused, or its outcome remains unknown.
    NotOk,
}

/// A word that stands for several replies in a script, and the function that recognises them.
pub type ReplyKind<R> = (&'static str, fn(&R) -> bool);

/// Identifies a scripted request.
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ScriptPosition {
    /// The [`ScriptedTask`] with this index.
    Line(usize),
    /// A task of a workload client. The tasks of each client are numbered from 1.
    Listed(RequestId),
}

impl<R> Expectation<R> {
    /// Whether only a reply can meet the expectation.
    pub const fn needs_reply(&self) -> bool {
        !matches!(self, Self::Refused | Self::NoReply | Self::NotOk)
    }

    /// Converts the expected reply, if there is one.
    pub fn map<T>(self, convert: impl FnOnce(R) -> T) -> Expectation<T> {
        match self {
            Self::Success => Expectation::Success,
            Self::Answered => Expectation::Answered,
            Self::Reply(reply) => Expectation::Reply(convert(reply)),
            Self::Kind(name) => Expectation::Kind(name),
            Self::Refused => Expectation::Refused,
            Self::NoReply => Expectation::NoReply,
            Self::NotOk => Expectation::NotOk,
        }
    }

    /// Whether a request that has not completed by the end of the run meets the expectation.
    pub(crate) const fn allows_unfinished(&self, was_sent: bool) -> bool {
        matches!((self, was_sent), (Self::NotOk, _) | (Self::NoReply, true))
    }
}

impl<R: fmt::Debug> fmt::Display for Expectation<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Success => "ok",
            Self::Answered => "a reply",
            Self::Reply(reply) => return write!(f, "{reply:?}"),
            Self::Kind(name) => name,
            Self::Refused => "refused",
            Self::NoReply => "no reply",
            Self::NotOk => "refused or no reply",
        })
    }
}

/// The expectations of a script, with the protocol's rules for interpreting replies.
pub(crate) struct ScriptChecker<R> {
    pub(crate) expected: BTreeMap<ScriptPosition, Expectation<R>>,
    pub(crate) is_failure: fn(&R) -> bool,
    pub(crate) is_of_kind: fn(&R, &str) -> bool,
}

impl<R: Clone + PartialEq + fmt::Debug> ScriptChecker<R> {
    /// Creates a checker that knows nothing about the protocol, so that every reply is a success.
    pub(crate) fn of<T>(script: &[ScriptedTask<T, R>]) -> Self {
        let expected = script
            .iter()
            .enumerate()
            .filter_map(|(index, line)| Some((ScriptPosition::Line(index), line.expect.clone()?)));
        let expected = expected.collect();
        Self { expected, is_failure: |_| false, is_of_kind: |_, _| false }
    }

    pub(crate) fn is_met(&self, expected: &Expectation<R>, outcome: &Outcome<R>) -> bool {
        let reply = outcome.result();
        match expected {
            Expectation::Success => reply.is_some_and(|reply| !(self.is_failure)(reply)),
            Expectation::Answered => reply.is_some(),
            Expectation::Reply(expected) => reply == Some(expected),
            Expectation::Kind(name) => reply.is_some_and(|reply| (self.is_of_kind)(reply, name)),
            Expectation::Refused => matches!(outcome, Outcome::Refused),
            Expectation::NoReply => matches!(outcome, Outcome::Unknown),
            Expectation::NotOk => reply.is_none(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_expectation_accepts_only_its_outcomes() {
        let checker = ScriptChecker::<i32> {
            expected: BTreeMap::new(),
            is_failure: |reply| *reply < 0,
            is_of_kind: |reply, _| reply % 2 == 0,
        };
        let outcomes = [Outcome::Ok(1), Outcome::Ok(-2), Outcome::Refused, Outcome::Unknown];
        for (expected, accepted) in [
            (Expectation::Success, [true, false, false, false]),
            (Expectation::Answered, [true, true, false, false]),
            (Expectation::Reply(-2), [false, true, false, false]),
            (Expectation::Kind("even"), [false, true, false, false]),
            (Expectation::Refused, [false, false, true, false]),
            (Expectation::NoReply, [false, false, false, true]),
            (Expectation::NotOk, [false, false, true, true]),
        ] {
            let met = outcomes.each_ref().map(|outcome| checker.is_met(&expected, outcome));
            assert_eq!(met, accepted, "{expected}");
        }
    }
}
