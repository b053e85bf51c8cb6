//! Exports a history as transactions for Elle (<https://github.com/jepsen-io/elle>). It uses the
//! [`jepsen`](super::jepsen) format, with a list of accesses as each value. Transactions with `[:w x 1]` are for Elle's
//! `rw-register` model, and those with `[:append x 1]` for `list-append`.
//!
//! Registers do not reveal the order of their writes, so Elle needs a hint to infer it: `:linearizable-keys? true` uses
//! real time, and `:sequential-keys? true` uses each client's order (see `elle.rw-register/check`). Without either,
//! stale reads go undetected.

use sim_core::history::Access;
use sim_run::seed::history::Operation;

use super::edn::EdnValue;
use super::histories::quoted;
use super::jepsen::{HistoryWriter, JepsenOperation};

/// Formats the history for Elle. Every operation must have a structured representation in its `reading` field.
///
/// # Errors
///
/// Returns an error naming the first operation that cannot be expressed as reads and writes. Such operations cannot
/// simply be skipped, because that could change Elle's verdict.
pub(super) fn text(history: &[Operation]) -> Result<String, String> {
    let is_other =
        |it: &&Operation| it.reading.as_ref().is_some_and(|reading| reading.accesses.is_none());
    if let Some(operation) = history.iter().find(is_other) {
        return Err(format!(
            "Elle supports reads, writes and appends of single values, but not {}. Restrict the \
             clients to those with clients.mix, if the protocol has them, or use --export history",
            quoted(operation)
        ));
    }
    let mut lines = HistoryWriter::default();
    lines.extend(history, to_jepsen);
    Ok(lines.text)
}

/// Converts an operation into a transaction.
pub(super) fn to_jepsen(operation: &Operation) -> JepsenOperation {
    let reading = operation.reading.as_ref();
    let accesses = reading.and_then(|reading| reading.accesses.as_deref()).unwrap_or_default();
    let transaction =
        |access: fn(&Access) -> EdnValue| EdnValue::Vector(accesses.iter().map(access).collect());
    let invoked = transaction(|access| written(access, false));
    JepsenOperation::new("txn", None, invoked, transaction(|access| written(access, true)))
}

/// Formats an access such as `[:r :x 7]`. A read has no value until it returns.
fn written(access: &Access, has_returned: bool) -> EdnValue {
    let (function, object, value) = match access {
        Access::Read { object, found } => {
            ("r", object, EdnValue::or_nil(found.as_ref().filter(|_| has_returned)))
        }
        Access::Write { object, value } => ("w", object, EdnValue::from(value)),
        Access::Append { object, value } => ("append", object, EdnValue::from(value)),
    };
    EdnValue::Vector(vec![EdnValue::keyword(function), EdnValue::from(object), value])
}
