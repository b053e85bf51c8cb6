//! Checks a history of the store. Linearizability is a local property, so the registers and the lists can each go to
//! their own checker.

use itertools::Either;
use sim_core::check::Verified;
use sim_core::history::Operation;
use sim_core::report::{Evidence, PropertyResult};

use super::{Command, Output};
use crate::appends::{self, List};
use crate::kv;
use crate::prelude::*;
use crate::request::{Reply, Request};

/// A request or a reply that belongs to exactly one of the two checkers.
pub(super) trait Routed: fmt::Debug + 'static {
    type ForRegisters;
    type ForLists;

    fn route(&self) -> Either<Self::ForRegisters, Self::ForLists>;
}

/// Extends a checker of registers to lists.
pub(super) fn linearizable<Q, R>(
    registers: Box<dyn HistoryChecker<Q::ForRegisters, R::ForRegisters>>,
) -> Box<dyn HistoryChecker<Q, R>>
where
    Q: Routed<ForLists = appends::Command>,
    R: Routed<ForLists = List>,
{
    Box::new(Checker::<Q, R> {
        registers,
        lists: appends::linearizable(),
        verified: Verified::NOTHING,
    })
}

struct Checker<Q: Routed, R: Routed> {
    registers: Box<dyn HistoryChecker<Q::ForRegisters, R::ForRegisters>>,
    lists: Box<dyn HistoryChecker<Q::ForLists, R::ForLists>>,
    /// What the last evaluation verified.
    verified: Verified,
}

impl<Q: Routed, R: Routed> Checker<Q, R> {
    /// `is_continued` says whether the history continues that of the previous call.
    fn check_parts(
        &mut self,
        history: &History<Q, R>,
        limits: CheckLimits<'_>,
        is_continued: bool,
    ) -> PropertyResult {
        self.verified = Verified::NOTHING;
        let registers = history.project(|it| it.route().left(), |it| it.route().left());
        let lists = history.project(|it| it.route().right(), |it| it.route().right());
        let (registers, lists) = match (registers, lists) {
            (Ok(registers), Ok(lists)) => (registers, lists),
            (Err(mismatch), _) | (_, Err(mismatch)) => return wrong_kind(mismatch).into(),
        };
        let results = if is_continued {
            (self.registers.check_again(&registers, limits), self.lists.check_again(&lists, limits))
        } else {
            (self.registers.check(&registers, limits), self.lists.check(&lists, limits))
        };
        self.verified += self.registers.verified(&registers).unwrap_or_default();
        self.verified += self.lists.verified(&lists).unwrap_or_default();
        match results {
            (PropertyResult::Held, result) | (_, result @ PropertyResult::Violated(_)) => result,
            (result, _) => result,
        }
    }
}

impl<Q: Routed, R: Routed> HistoryChecker<Q, R> for Checker<Q, R> {
    fn check(&mut self, history: &History<Q, R>, limits: CheckLimits<'_>) -> PropertyResult {
        self.check_parts(history, limits, false)
    }

    /// After a reply of the wrong kind, the parts have not seen this history. But that reply is then found again.
    fn check_again(&mut self, history: &History<Q, R>, limits: CheckLimits<'_>) -> PropertyResult {
        self.check_parts(history, limits, true)
    }

    fn verified(&self, _: &History<Q, R>) -> Option<Verified> {
        Some(self.verified)
    }
}

fn wrong_kind<Q: Routed, R: Routed>((operation, reply): (&Operation<Q, R>, &R)) -> Evidence {
    let Operation { id, request, .. } = operation;
    let text =
        format!("{id} `{request:?}` returned `{reply:?}`, which is not an answer to that request");
    Evidence::wrong_reply(*id, text)
}

impl Routed for Command {
    type ForRegisters = kv::Command;
    type ForLists = appends::Command;

    fn route(&self) -> Either<kv::Command, appends::Command> {
        self.split().map_left(|command| *command)
    }
}

impl Routed for Output {
    type ForRegisters = kv::Output;
    type ForLists = List;

    fn route(&self) -> Either<kv::Output, List> {
        self.split().map_left(|output| *output).map_right(List::clone)
    }
}

impl Routed for Request<Command> {
    type ForRegisters = Request<kv::Command>;
    type ForLists = appends::Command;

    fn route(&self) -> Either<Self::ForRegisters, appends::Command> {
        match self {
            Self::Command(command) => command.route().map_left(Request::Command),
            Self::Order(order) => Either::Left(Request::Order(order.clone())),
        }
    }
}

impl Routed for Reply<Output> {
    type ForRegisters = Reply<kv::Output>;
    type ForLists = List;

    fn route(&self) -> Either<Self::ForRegisters, List> {
        match self {
            Self::Applied(output) => output.route().map_left(Reply::Applied),
            Self::Read(output) => output.route().map_left(Reply::Read),
            Self::Done => Either::Left(Reply::Done),
        }
    }
}
