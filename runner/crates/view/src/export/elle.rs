//! A history as transactions for Elle (<https://github.com/jepsen-io/elle>): lines as [`jepsen`](super::jepsen) writes
//! them, whose values are lists of accesses. Transactions with `[:w x 1]` belong to its model `rw-register`, those with
//! `[:append x 1]` to `list-append`.
//!
//! Registers do not show the order of their writes. Elle infers it only if it is told what each key guarantees: with
//! `:linearizable-keys? true` from real time, with `:sequential-keys? true` from the order of each client
//! (`elle.rw-register/check`). With neither, a stale read passes.

use sim_core::history::Access;

use super::edn::Edn;
use super::histories::quoted;
use super::jepsen::{Lines, Words};
use sim_record::history::Operation;

/// The history in lines. Every operation must have a reading.
///
/// # Errors
/// The first operation that cannot be expressed as accesses: if it wrote, Elle would check another history without it.
pub(super) fn text(history: &[Operation]) -> Result<String, String> {
    let is_other = |it: &&Operation| it.reading.as_ref().is_some_and(|it| it.accesses.is_none());
    if let Some(operation) = history.iter().find(is_other) {
        return Err(format!(
            "Elle supports reads, writes and appends of single values, but not {}. Restrict the \
             clients to those with clients.mix, if the protocol has them, or use --export history",
            quoted(operation)
        ));
    }
    let mut lines = Lines::default();
    lines.extend(history, words);
    Ok(lines.text)
}

/// An operation as a transaction.
pub(super) fn words(operation: &Operation) -> Words {
    let reading = operation.reading.as_ref();
    let accesses = reading.and_then(|reading| reading.accesses.as_deref()).unwrap_or_default();
    let transaction =
        |access: fn(&Access) -> Edn| Edn::Vector(accesses.iter().map(access).collect());
    let invoked = transaction(|access| written(access, false));
    Words::new("txn", None, invoked, transaction(|access| written(access, true)))
}

/// `[:r :x 7]`. The value of a read is unknown until it returns.
fn written(access: &Access, is_told: bool) -> Edn {
    let (function, object, value) = match access {
        Access::Read { object, found } => {
            ("r", object, Edn::or_nil(found.as_ref().filter(|_| is_told)))
        }
        Access::Write { object, value } => ("w", object, Edn::from(value)),
        Access::Append { object, value } => ("append", object, Edn::from(value)),
    };
    Edn::Vector(vec![Edn::keyword(function), Edn::from(object), value])
}
