//! Parses histories from a compact notation, and converts them for the checker.

use std::fmt;

use sim_core::history::{Access, GenericOperation, History, Outcome, Value};
use sim_core::{ClientId, RequestId, Time};

/// An access to a list.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Operation {
    Read(char, Vec<u64>),
    Append(char, u64),
}

/// How a transaction ended.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum TransactionOutcome {
    Committed,
    /// The client was told that the transaction did not run.
    Refused,
    /// The transaction ran, but aborted because of the values that it read.
    Declined,
    Unknown,
}

/// A transaction in a test history. Each transaction is issued by a different client.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Transaction {
    pub(crate) operations: Vec<Operation>,
    pub(crate) end: TransactionOutcome,
    /// The invocation and return times.
    pub(crate) from: u64,
    pub(crate) to: u64,
}

/// Parses a list of transactions separated by `|`. A transaction is written like `r x [1 2], append x 3`. An optional
/// prefix such as `1..2` gives its start and end times. By default, all transactions are concurrent. An optional suffix
/// of `refused`, `declined` or `unknown` gives its outcome.
pub(crate) fn parse(text: &str) -> Vec<Transaction> {
    text.split('|').map(transaction).collect()
}

fn transaction(text: &str) -> Transaction {
    let mut found = Transaction {
        operations: Vec::new(),
        end: TransactionOutcome::Committed,
        from: 0,
        to: 1_000,
    };
    let mut words = text.split([' ', ',', '\n']).filter(|word| !word.is_empty());
    let list = |word: Option<&str>| word.and_then(|word| word.chars().next()).expect("a list");
    while let Some(word) = words.next() {
        match word {
            "r" => {
                let list = list(words.next());
                let mut seen = Vec::new();
                for word in words.by_ref() {
                    let number = word.trim_matches(['[', ']']);
                    seen.extend((!number.is_empty()).then(|| self::number(number)));
                    if word.ends_with(']') {
                        break;
                    }
                }
                found.operations.push(Operation::Read(list, seen));
            }
            "append" => {
                let list = list(words.next());
                found
                    .operations
                    .push(Operation::Append(list, number(words.next().expect("a value"))));
            }
            "refused" => found.end = TransactionOutcome::Refused,
            "declined" => found.end = TransactionOutcome::Declined,
            "unknown" => found.end = TransactionOutcome::Unknown,
            _ => {
                let (from, to) = word.split_once("..").expect("an interval");
                (found.from, found.to) = (number(from), number(to));
            }
        }
    }
    found
}

fn number(text: &str) -> u64 {
    text.parse().unwrap_or_else(|_| panic!("not a number: {text}"))
}

/// The operations that a client asks to execute. In a request, the result stored in an `Operation::Read` is ignored.
pub(crate) type Request = Vec<Operation>;

/// A reply: the lists that were read, or `None` if the transaction was declined.
pub(crate) type Reply = Option<Vec<Vec<u64>>>;

pub(crate) fn history(transactions: &[Transaction]) -> History<Request, Reply> {
    let mut events = Vec::new();
    for (client, transaction) in (0..).map(ClientId).zip(transactions) {
        // Sort invocations before returns that have the same time. A transaction that starts exactly when another ends
        // then counts as concurrent with it.
        events.push((transaction.from, false, client));
        events.push((transaction.to, true, client));
    }
    events.sort();
    let mut history = History::default();
    for (time, is_end, client) in events {
        let Transaction { operations, end, .. } = &transactions[client.index()];
        let time = Time::from_nanos(time * 1_000_000);
        if !is_end {
            history.invoke(RequestId { client, number: 1 }, operations.clone(), time);
            continue;
        }
        let seen = operations.iter().filter_map(|operation| match operation {
            Operation::Read(_, seen) => Some(seen.clone()),
            Operation::Append(..) => None,
        });
        let outcome = match end {
            TransactionOutcome::Committed => Outcome::Ok(Some(seen.collect())),
            TransactionOutcome::Declined => Outcome::Ok(None),
            TransactionOutcome::Refused => Outcome::Refused,
            TransactionOutcome::Unknown => Outcome::Unknown,
        };
        history.complete(client, outcome, time);
    }
    history
}

pub(crate) fn reading(
    _: RequestId,
    request: &Request,
    reply: Option<&Reply>,
) -> Option<GenericOperation> {
    let mut seen = reply.and_then(Option::as_ref).into_iter().flatten();
    let name = |list: &char| Value::Name(list.to_string());
    let values = |seen: &Vec<u64>| Value::List(seen.iter().copied().map(Value::Number).collect());
    let access = |operation: &Operation| match operation {
        Operation::Read(list, _) => {
            Access::Read { object: name(list), found: seen.next().map(values) }
        }
        Operation::Append(list, value) => {
            Access::Append { object: name(list), value: Value::Number(*value) }
        }
    };
    Some(GenericOperation {
        function: "transaction",
        object: None,
        given: Value::Nil,
        found: None,
        declined: reply.is_some_and(Option::is_none),
        accesses: Some(request.iter().map(access).collect()),
    })
}

/// Formats the transaction in the notation that [`parse`] accepts.
impl fmt::Display for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.from, self.to)?;
        for operation in &self.operations {
            match operation {
                Operation::Read(list, seen) => {
                    let seen: Vec<String> = seen.iter().map(u64::to_string).collect();
                    write!(f, " r {list} [{}]", seen.join(" "))?;
                }
                Operation::Append(list, value) => write!(f, " append {list} {value}")?,
            }
        }
        match self.end {
            TransactionOutcome::Committed => Ok(()),
            end => write!(f, " {}", format!("{end:?}").to_lowercase()),
        }
    }
}

pub(crate) fn written(transactions: &[Transaction]) -> String {
    transactions.iter().map(Transaction::to_string).collect::<Vec<_>>().join(" | ")
}
