//! Generates and parses the requests of the store.
//!
//! The operations on lists come last in each table. That keeps them out of the default `mix`, and preserves the indexes
//! that saved scripts and random streams refer to.

use itertools::Either;
use sim_core::client::ReplyKind;
use sim_core::history::{GenericOperation, Value};

use super::{Command, Output};
use crate::prelude::*;
use crate::request::{self, Reply, Request};
use crate::{appends, kv, read_back};

/// The operation on lists that replaces each operation on registers in some runs of a swarm.
pub const LIST_SUBSTITUTES: &[(&str, &str)] =
    &[("put", "append"), ("get", "read"), ("delete", "append"), ("cas", "append")];

/// The operations of [`kv::OPERATIONS`], followed by those on lists.
pub const OPERATIONS: OperationTable<Command, Command, Output> = OperationTable {
    names: &["put", "get", "delete", "cas", "append", "read"],
    orders: appends::OPERATIONS.names.len(),
    draw: |kind, limits, id, rng| match kind.checked_sub(kv::OPERATIONS.names.len()) {
        None => kv::draw(kind, limits, id, rng).into(),
        Some(kind) => (appends::OPERATIONS.draw)(kind, limits, id, rng).into(),
    },
    parse: |text, nodes| {
        Ok(parse(&kv::OPERATIONS, text, nodes)?.either(Command::from, Command::from))
    },
    parse_reply: parse_output,
    reading: |_, command, output| Some(reading(command, output)),
};

/// The operations of [`request::OPERATIONS`], followed by those on lists.
pub const OPERATIONS_WITH_ADMIN: OperationTable<Request<Command>, Request<Command>, Reply<Output>> =
    OperationTable {
        names: &[
            "put", "get", "delete", "cas", "transfer", "add", "remove", "learn", "members",
            "append", "read",
        ],
        orders: request::OPERATIONS.orders + OPERATIONS.orders,
        draw: |kind, limits, id, rng| match kind.checked_sub(request::OPERATIONS.names.len()) {
            None => widen((request::OPERATIONS.draw)(kind, limits, id, rng)),
            Some(kind) => {
                Request::Command((appends::OPERATIONS.draw)(kind, limits, id, rng).into())
            }
        },
        parse: |text, nodes| {
            let parsed = parse(&request::OPERATIONS, text, nodes)?;
            Ok(parsed.either(widen, |command| Request::Command(command.into())))
        },
        parse_reply: |text| parse_output(text).map(Reply::Applied),
        reading: |_, request, reply| match request {
            Request::Command(command) => Some(reading(command, reply.and_then(Reply::output))),
            Request::Order(_) => None,
        },
    };

/// Lets `done` stand for the reply to an administrative command as well as to a write.
pub const REPLY_KINDS_WITH_ADMIN: &[ReplyKind<Reply<Output>>] =
    &[("done", |reply| matches!(reply.output(), None | Some(Output::Register(kv::Output::Done))))];

/// Returns the command that reads a register or a list, for `Subject::read_request`.
#[must_use]
pub fn read_request(object: &Value) -> Option<Command> {
    let list = appends::read_request(object).map(Command::from);
    list.or_else(|| read_back::get(object).map(Command::from))
}

fn widen(request: Request<kv::Command>) -> Request<Command> {
    match request {
        Request::Command(command) => Request::Command(command.into()),
        Request::Order(order) => Request::Order(order),
    }
}

/// Parses one of the requests in `table`, or a request for a list.
fn parse<Q, R>(
    table: &OperationTable<Q, Q, R>,
    text: &str,
    nodes: subject::NodeByName<'_>,
) -> Result<Either<Q, appends::Command>, String> {
    let verb = text.split_whitespace().next().unwrap_or_default();
    if appends::OPERATIONS.names.contains(&verb) {
        return appends::parse_command(text).map(Either::Right);
    }
    (table.parse)(text, nodes).map(Either::Left).map_err(|help| match table.names.contains(&verb) {
        true => help,
        false => format!("{help}; for a list, write `append x 7` or `read x`"),
    })
}

fn parse_output(text: &str) -> Result<Output, String> {
    if text.trim_start().starts_with('[') {
        return appends::parse_list(text).map(Output::List);
    }
    kv::parse_output(text).map(Output::Register)
}

fn reading(command: &Command, output: Option<&Output>) -> GenericOperation {
    let output = output.map(Output::split);
    match command.split() {
        Either::Left(command) => kv::reading(command, output.and_then(Either::left)),
        Either::Right(command) => appends::reading(&command, output.and_then(Either::right)),
    }
}
