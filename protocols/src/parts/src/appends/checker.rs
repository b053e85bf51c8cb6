//! Checks that a history of lists is linearizable.
//!
//! Every reply shows its own place in the order of a list's operations, so no search is needed. The history of a list is
//! linearizable if and only if each reply meets these conditions:
//!
//! 1. It agrees with every other reply at the positions that both have.
//! 2. Each of its elements appears once, and comes from an append that had been sent and was not refused.
//! 3. It contains whatever had been returned before its request was sent.
//! 4. If its request is an append, it ends with that element.

use sim_core::check::Verified;
use sim_core::history::{self, Outcome};
use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};

use super::{Command, List};
use crate::prelude::*;

type Operation = history::Operation<Command, List>;

/// Creates the checker.
#[must_use]
pub fn linearizable() -> Box<dyn HistoryChecker<Command, List>> {
    Box::new(Checker { verified: Verified::NOTHING })
}

struct Checker {
    /// What the last evaluation verified.
    verified: Verified,
}

impl HistoryChecker<Command, List> for Checker {
    fn check(&mut self, history: &History<Command, List>, _: CheckLimits<'_>) -> PropertyResult {
        self.verified = Verified::NOTHING;
        let mut lists = BTreeMap::<Key, ListHistory<'_>>::new();
        for operation in history.operations() {
            self.verified.reads += 1;
            if operation.request.element.is_some() {
                self.verified.count_write(matches!(operation.outcome, Outcome::Ok(_)));
            }
            lists.entry(operation.request.key).or_default().add(operation);
        }
        let mut result = PropertyResult::Held;
        for list in lists.values_mut() {
            if let Some(repeated) = list.repeated {
                let text = format!(
                    "{} repeats the element of an earlier request; give each append to a list its own element",
                    describe(repeated)
                );
                result = PropertyResult::not_checked(ReasonKind::Precondition, text);
            } else if let Err(evidence) = list.check() {
                return evidence.into();
            }
            self.verified.observed_writes += list.observed_writes();
        }
        result
    }

    fn verified(&self, _: &History<Command, List>) -> Option<Verified> {
        Some(self.verified)
    }
}

/// The operations on one list.
#[derive(Default)]
struct ListHistory<'a> {
    /// The request that appends each element.
    appends: BTreeMap<u64, &'a Operation>,
    /// An append whose element is not unique, which makes the replies ambiguous.
    repeated: Option<&'a Operation>,
    replies: Vec<Reply<'a>>,
}

#[derive(Clone, Copy)]
struct Reply<'a> {
    operation: &'a Operation,
    /// The position of the reply among the events of the history.
    order: u64,
    elements: &'a [u64],
}

impl<'a> ListHistory<'a> {
    fn add(&mut self, operation: &'a Operation) {
        if let Some(element) = operation.request.element {
            let append = self.appends.entry(element).or_insert(operation);
            // A script may send a refused request again.
            if is_refused(append) {
                *append = operation;
            } else if append.invoked != operation.invoked && !is_refused(operation) {
                self.repeated.get_or_insert(operation);
            }
        }
        if let (Outcome::Ok(list), Some(ended)) = (&operation.outcome, operation.ended) {
            self.replies.push(Reply { operation, order: ended.order, elements: list.elements() });
        }
    }

    fn check(&mut self) -> Result<(), Evidence> {
        self.replies.sort_unstable_by_key(|reply| reply.order);
        // The replies that were longer than all before them. Each is a prefix of the next.
        let mut longest: Vec<Reply<'_>> = Vec::new();
        let mut returned = BTreeSet::new();
        for &reply in &self.replies {
            reply.check_own_element()?;
            let known = longest.last().map_or(&[][..], |last| last.elements);
            let common = common_prefix(known, reply.elements);
            // This is the first reply that returned the element at which this one ends or differs.
            let longer = longest.get(longest.partition_point(|it| it.elements.len() <= common));
            if let Some(&longer) = longer {
                self.check_against(reply, longer, common)?;
            } else if common < reply.elements.len() {
                for &element in &reply.elements[common..] {
                    self.check_source(reply, element, !returned.insert(element))?;
                }
                longest.push(reply);
            }
        }
        Ok(())
    }

    /// Checks a reply that lacks the element which an `earlier` reply has at `position`. That is only valid for a read or
    /// an append that took effect before that element, and whose reply was overtaken.
    fn check_against(
        &self,
        reply: Reply<'_>,
        earlier: Reply<'_>,
        position: usize,
    ) -> Result<(), Evidence> {
        let missing = earlier.elements[position];
        let is_concurrent = reply.operation.invoked.order < earlier.order;
        let other = reply.elements.get(position);
        if let Some(&other) = other {
            self.check_source(reply, other, reply.elements[..position].contains(&other))?;
        }
        let name = match other {
            None if is_concurrent => return Ok(()),
            None => FailureKind::STALE_READ,
            Some(_) if is_concurrent || reply.elements.contains(&missing) => "incompatible order",
            Some(_) => FailureKind::LOST_WRITE,
        };
        let instead = other.map_or_else(|| "nothing".to_owned(), u64::to_string);
        let timing = if is_concurrent { "" } else { ", before that request was sent" };
        let problem = format!(
            "which has {instead} in place of {missing}\n{}{timing}",
            earlier.describe(position)
        );
        let requests = [earlier.operation.id, self.appends[&missing].id];
        let others = requests.into_iter().dedup().filter(|id| *id != reply.operation.id);
        Err(reply.anomaly(name, position, &problem).with_requests(others))
    }

    /// Checks that a request accounts for an element of a reply.
    fn check_source(
        &self,
        reply: Reply<'_>,
        element: u64,
        is_duplicate: bool,
    ) -> Result<(), Evidence> {
        let append = self.appends.get(&element).filter(|it| it.invoked.order < reply.order);
        let (name, problem) = match append {
            None => ("garbage read", format!("but no request had appended {element}")),
            Some(append) if is_refused(append) => {
                ("aborted read", format!("but {} was refused", describe(append)))
            }
            Some(_) if is_duplicate => ("duplicate write", format!("which has {element} twice")),
            Some(_) => return Ok(()),
        };
        let position = reply.elements.iter().rposition(|it| *it == element);
        let position = position.expect("the reply has the element");
        let other = append.map(|append| append.id).filter(|id| *id != reply.operation.id);
        Err(reply.anomaly(name, position, &problem).with_requests(other))
    }

    /// Counts the appends that another operation observed.
    fn observed_writes(&self) -> u64 {
        let of_others = |reply: &Reply<'_>| {
            reply.elements.len().saturating_sub(reply.operation.request.element.is_some().into())
        };
        self.replies.iter().map(of_others).max().unwrap_or(0) as u64
    }
}

impl Reply<'_> {
    fn check_own_element(self) -> Result<(), Evidence> {
        match self.operation.request.element {
            Some(element) if self.elements.last() != Some(&element) => {
                let reply = self.describe(self.elements.len());
                let text = format!("{reply}, which does not end with {element}");
                Err(Evidence::wrong_reply(self.operation.id, text))
            }
            _ => Ok(()),
        }
    }

    fn anomaly(self, name: &'static str, position: usize, problem: &str) -> Evidence {
        let text = format!("{}, {problem}", self.describe(position));
        Evidence::new(FailureKind::Anomaly(name.into()), text).with_requests([self.operation.id])
    }

    /// Describes the request, and the part of its reply around `position`.
    fn describe(self, position: usize) -> String {
        const CONTEXT: usize = 2;
        let shown =
            position.saturating_sub(CONTEXT)..self.elements.len().min(position + CONTEXT + 1);
        let before = if shown.start > 0 { "... " } else { "" };
        let after = if shown.end < self.elements.len() { " ..." } else { "" };
        let elements = self.elements[shown].iter().format(" ");
        format!("{} returned [{before}{elements}{after}]", describe(self.operation))
    }
}

fn common_prefix(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

const fn is_refused(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Refused)
}

fn describe(operation: &Operation) -> String {
    format!("{} `{:?}`", operation.id, operation.request)
}
