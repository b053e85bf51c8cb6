//! The list-append workload and its checker, for protocols with multi-key transactions.
//!
//! Each transaction appends its own ID, such as `c1#7`. A read therefore shows which transactions wrote the list and in
//! what order, which is enough to infer all dependencies between transactions ([`ListAppendChecker`]).

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use sim_core::chance::KeyedRng;
use sim_core::check::HistoryChecker;
use sim_core::history::{Access, GenericOperation, Value};
use sim_core::internal::check::consistency::{ConsistencyModel, ListAppendChecker, RequiredOrder};
use sim_core::subject::{ArgumentLimits, OperationTable};
use sim_core::{ClientId, RequestId};

use crate::kv::{self, Key, parse_key};
use crate::operations::below;

/// An atomic transaction.
#[derive(Clone, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct Transaction {
    /// The keys to read and then append to.
    pub appends: Vec<Key>,
    /// The keys that are only read.
    pub reads: Vec<Key>,
    /// Whether to lock the keys in `reads` against concurrent writes.
    pub locks: bool,
}

/// The value of a key, which lists the IDs of the transactions that have appended to it, in order.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct List(pub Arc<[RequestId]>);

/// The keys that a transaction read, each paired with the list that the read returned.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, serde::Deserialize))]
pub struct ReadResults(pub Vec<(Key, List)>);

/// Parsers and random generators for transactions.
pub const OPERATIONS: OperationTable<Transaction, Transaction, ReadResults> = OperationTable {
    names: &["read", "append", "append_locking"],
    draw,
    parse: |text, _| parse(text),
    parse_reply,
    reading: |id, transaction, found| Some(reading(id, transaction, found)),
    ..OperationTable::NONE
};

/// Like [`OPERATIONS`], but each client moves on to fresh keys after every 1,000 requests, so the protocol must accept any
/// key.
///
/// Every transaction returns whole lists. Unless keys are retired, the history is therefore quadratic in the length of a run.
pub const OPERATIONS_ON_FRESH_KEYS: OperationTable<Transaction, Transaction, ReadResults> =
    OperationTable { draw: draw_on_fresh_keys, ..OPERATIONS };

/// Like [`OPERATIONS_ON_FRESH_KEYS`], for a protocol whose results are sorted by key. A script can expect them in any
/// order, because its author cannot know how words are ordered as keys.
pub const OPERATIONS_WITH_SORTED_RESULTS: OperationTable<Transaction, Transaction, ReadResults> =
    OperationTable {
        parse_reply: |text| {
            let mut results = parse_reply(text)?;
            results.0.sort_by_key(|(key, _)| *key);
            Ok(results)
        },
        ..OPERATIONS_ON_FRESH_KEYS
    };

const REQUESTS_PER_KEY_SET: u32 = 1_000;

/// Creates a checker for an isolation level. `required_order` adds a constraint on the order of transactions, such as
/// real-time order.
#[must_use]
pub fn consistent(
    level: ConsistencyModel,
    required_order: RequiredOrder,
) -> Box<dyn HistoryChecker<Transaction, ReadResults>> {
    Box::new(ListAppendChecker::new(level, required_order, OPERATIONS.reading))
}

impl Transaction {
    /// Iterates over all keys that the transaction reads, including those it appends to.
    pub fn read(&self) -> impl Iterator<Item = Key> {
        self.appends.iter().chain(&self.reads).copied()
    }
}

impl List {
    /// Returns a copy of the list with `id` appended.
    #[must_use]
    pub fn with(&self, id: RequestId) -> Self {
        Self(self.0.iter().copied().chain([id]).collect())
    }
}

/// Generates a transaction over two randomly chosen keys. If the same key is chosen twice, the transaction uses only
/// that key.
fn draw(operation: usize, scope: ArgumentLimits, _: RequestId, draw: &mut KeyedRng) -> Transaction {
    let mut key = || Key(below(scope.keys, draw));
    let (one, other) = (key(), key());
    let (mut appends, mut reads) = (vec![one], vec![other]);
    reads.retain(|other| *other != one);
    match OPERATIONS.names[operation] {
        "read" => reads.append(&mut appends),
        "append" if draw.below(2) == 0 => appends.append(&mut reads),
        _ => {}
    }
    Transaction { appends, reads, locks: OPERATIONS.names[operation] == "append_locking" }
}

fn draw_on_fresh_keys(
    operation: usize,
    scope: ArgumentLimits,
    id: RequestId,
    rng: &mut KeyedRng,
) -> Transaction {
    let retired = (id.number.saturating_sub(1) / REQUESTS_PER_KEY_SET).wrapping_mul(scope.keys);
    let mut transaction = draw(operation, scope, id, rng);
    for key in transaction.appends.iter_mut().chain(&mut transaction.reads) {
        key.0 = key.0.wrapping_add(retired);
    }
    transaction
}

/// Parses a transaction as it is written in a scenario's script, such as `append x reading y`.
fn parse(text: &str) -> Result<Transaction, String> {
    const HELP: &str = "write `read x,y`, `append x`, `append x,y`, `append x reading y` or \
                        `append x locking y`";
    let words: Vec<&str> = text.split_whitespace().collect();
    let keys = |text: &str| text.split(',').map(parse_key).collect::<Result<Vec<Key>, _>>();
    let (appends, reads, locks) = match *words.as_slice() {
        ["read", reads] => (Vec::new(), keys(reads)?, false),
        ["append", appends] => (keys(appends)?, Vec::new(), false),
        ["append", appends, "reading", reads] => (keys(appends)?, keys(reads)?, false),
        ["append", appends, "locking", reads] => (keys(appends)?, keys(reads)?, true),
        _ => return Err(HELP.into()),
    };
    let all: BTreeSet<&Key> = appends.iter().chain(&reads).collect();
    if all.len() < appends.len() + reads.len() {
        return Err(
            "a key is listed twice: a transaction already reads the keys that it appends to".into(),
        );
    }
    Ok(Transaction { appends, reads, locks })
}

/// Parses the expected result of a scripted transaction, such as `x [c1#1 c2#1], y []`.
fn parse_reply(text: &str) -> Result<ReadResults, String> {
    const HELP: &str = "write the appends to each key, such as `x [c1#1 c2#1], y []`";
    let id = |text: &str| {
        let (client, number) = text.strip_prefix('c')?.split_once('#')?;
        let client = ClientId(client.parse::<u32>().ok()?.checked_sub(1)?);
        Some(RequestId { client, number: number.parse().ok()? })
    };
    let list = |text: &str| {
        let (key, ids) = text.trim().split_once(' ')?;
        let ids = ids.trim().strip_prefix('[')?.strip_suffix(']')?;
        let ids = ids.split_whitespace().map(id).collect::<Option<_>>()?;
        Some((parse_key(key).ok()?, List(ids)))
    };
    text.split(',').map(list).collect::<Option<_>>().map(ReadResults).ok_or_else(|| HELP.into())
}

/// Describes a transaction as protocol-independent reads and appends.
fn reading(
    id: RequestId,
    transaction: &Transaction,
    found: Option<&ReadResults>,
) -> GenericOperation {
    let name = |key: Key| Value::Name(format!("{key:?}"));
    // Lists can be long, so store IDs as numbers rather than strings.
    let value = |id: &RequestId| Value::Number(kv::value_of(*id));
    let read = |key: Key| {
        let found = found.and_then(|found| found.0.iter().find(|(other, _)| *other == key));
        let found = found.map(|(_, list)| Value::List(list.0.iter().map(value).collect()));
        Access::Read { object: name(key), found }
    };
    let append = |key: &Key| Access::Append { object: name(*key), value: value(&id) };
    let accesses = transaction.read().map(read).chain(transaction.appends.iter().map(append));
    GenericOperation {
        function: "transaction",
        object: None,
        given: Value::Nil,
        found: None,
        declined: false,
        accesses: Some(accesses.collect()),
    }
}

/// Formats the transaction as it would be written in a scenario's script.
impl fmt::Debug for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names =
            |keys: &[Key]| keys.iter().map(|key| format!("{key:?}")).collect::<Vec<_>>().join(",");
        let (appends, reads) = (names(&self.appends), names(&self.reads));
        match (appends.is_empty(), reads.is_empty(), self.locks) {
            (true, ..) => write!(f, "read {reads}"),
            (_, true, _) => write!(f, "append {appends}"),
            (_, _, false) => write!(f, "append {appends} reading {reads}"),
            (_, _, true) => write!(f, "append {appends} locking {reads}"),
        }
    }
}

impl fmt::Debug for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ids: Vec<String> = self.0.iter().map(RequestId::to_string).collect();
        write!(f, "[{}]", ids.join(" "))
    }
}

/// Formats the results as they would be written in a scenario's script.
impl fmt::Debug for ReadResults {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lists: Vec<String> =
            self.0.iter().map(|(key, list)| format!("{key:?} {list:?}")).collect();
        f.write_str(&lists.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::rng::RngKey;

    use super::*;
    use crate::testing::request;

    #[test]
    fn transactions_print_as_they_are_parsed() {
        for text in ["read x,y", "append x", "append x,k3 reading y", "append x locking y"] {
            assert_eq!(format!("{:?}", parse(text).expect(text)), text);
        }
        let text = "x [c1#1 c2#7], y []";
        assert_eq!(format!("{:?}", parse_reply(text).expect(text)), text);
        assert!(parse("append x reading x").is_err() && parse("append x 7").is_err());
        for text in ["x", "x c1#1", "x [c0#1]", "x [7]"] {
            assert!(parse_reply(text).is_err(), "{text}");
        }
    }

    #[test]
    fn clients_move_on_to_fresh_keys() {
        let keys = |numbers: std::ops::RangeInclusive<u32>| {
            let (scope, mut rng) = (ArgumentLimits { keys: 2, nodes: 1 }, RngKey::new(1).draw());
            let drawn =
                numbers.map(|number| draw_on_fresh_keys(1, scope, request(number), &mut rng));
            drawn.flat_map(|it| [it.appends, it.reads].concat()).collect::<BTreeSet<_>>()
        };
        assert_eq!(keys(1..=1_000), [Key(0), Key(1)].into());
        assert_eq!(keys(1_001..=2_000), [Key(2), Key(3)].into());
    }

    #[test]
    fn a_transaction_reads_the_keys_that_it_appends_to() {
        let transaction = parse("append x reading y").expect("the transaction is valid");
        let found = parse_reply("x [c1#1], y []").expect("the lists are valid");
        let accesses = reading(request(7), &transaction, Some(&found))
            .accesses
            .expect("a transaction has accesses");
        let x = || Value::Name("x".into());
        let one = Some(Value::List(vec![Value::Number(1_000_001)]));
        assert_eq!(accesses[0], Access::Read { object: x(), found: one });
        assert_eq!(accesses[2], Access::Append { object: x(), value: Value::Number(1_000_007) });
        assert_eq!(accesses.len(), 3);
    }
}
