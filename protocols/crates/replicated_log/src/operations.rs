//! The operations of producers and consumers.

use sim_core::subject::NodeByName;
use sim_protocol_parts::kv::value_of;
use sim_protocol_parts::prelude::*;

/// A client's request.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Request {
    /// Appends a record with this value.
    Produce(u64),
    /// Reads the record at the given offset. If the offset is `None`, reads the latest record that is visible to
    /// consumers.
    Consume(Option<u64>),
}

/// The reply to a client.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
pub enum Reply {
    /// The offset of the new record.
    #[debug("offset {_0}")]
    Offset(u64),
    /// The record that was read.
    #[debug("{value} at {offset}")]
    Record {
        /// The record's value.
        value: u64,
        /// The record's offset.
        offset: u64,
    },
    /// There is no such record yet.
    #[debug("nothing")]
    Nothing,
}

/// Parsers and random generators for the log's operations.
pub(super) const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["produce", "consume"],
    draw,
    parse,
    parse_reply,
    ..OperationTable::NONE
};

/// Generates a request of the given kind. Every `Produce` request gets a unique value.
fn draw(operation: usize, _: ArgumentLimits, id: RequestId, _: &mut KeyedRng) -> Request {
    match operation {
        0 => Request::Produce(value_of(id)),
        _ => Request::Consume(None),
    }
}

fn parse(text: &str, _: NodeByName<'_>) -> Result<Request, String> {
    let number = |text: &str| text.parse().map_err(|_| format!("`{text}` is not a whole number"));
    match *text.split_whitespace().collect::<Vec<_>>().as_slice() {
        ["produce", value] => Ok(Request::Produce(number(value)?)),
        ["consume"] => Ok(Request::Consume(None)),
        ["consume", offset] => Ok(Request::Consume(Some(number(offset)?))),
        _ => Err("write `produce 7`, `consume`, or `consume 3` for the record at offset 3".into()),
    }
}

fn parse_reply(text: &str) -> Result<Reply, String> {
    let reply = match *text.split_whitespace().collect::<Vec<_>>().as_slice() {
        ["nothing"] => Some(Reply::Nothing),
        ["offset", offset] => offset.parse().ok().map(Reply::Offset),
        [value, "at", offset] => {
            let numbers = value.parse().ok().zip(offset.parse().ok());
            numbers.map(|(value, offset)| Reply::Record { value, offset })
        }
        _ => None,
    };
    reply.ok_or_else(|| "write `offset 3`, `7 at 3` or `nothing`".into())
}

/// Formats the request as it is written in a scenario's script, such as `produce 7`.
impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Produce(value) => write!(f, "produce {value}"),
            Self::Consume(None) => f.write_str("consume"),
            Self::Consume(Some(offset)) => write!(f, "consume {offset}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn requests_and_replies_print_as_they_are_parsed() {
        for text in ["produce 7", "consume", "consume 3"] {
            assert_eq!(parse(text, &|_| None).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        for text in ["offset 3", "7 at 3", "nothing"] {
            assert_eq!(parse_reply(text).map(|value| format!("{value:?}")), Ok(text.into()));
        }
        for text in ["produce", "produce x", "consume -1", ""] {
            assert!(parse(text, &|_| None).is_err(), "{text}");
        }
        for text in ["3", "offset x", "7 at", ""] {
            assert!(parse_reply(text).is_err(), "{text}");
        }
    }
}
