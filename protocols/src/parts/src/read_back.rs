//! Describes stores with [`Key`]s to the ending of a run, which reads back what they have acknowledged.

use sim_core::history::Value;
use sim_core::subject::{DataAccess, DataEffect};

use crate::kv::{Command, Key, StoredValue, parse_key};
use crate::transactions::Transaction;

/// Returns an access to `key`.
#[must_use]
pub fn access(key: Key, effect: DataEffect) -> DataAccess {
    DataAccess::new(Value::Name(format!("{key:?}")), effect)
}

/// Returns the key that the object of an access names, if any.
#[must_use]
pub fn key_of(object: &Value) -> Option<Key> {
    let Value::Name(name) = object else { return None };
    parse_key(name).ok()
}

/// Returns the command that reads a key, for `Subject::read_request`.
#[must_use]
pub fn get(object: &Value) -> Option<Command> {
    key_of(object).map(|key| Command::Get { key })
}

/// Returns the transaction that only reads a key, for `Subject::read_request`.
#[must_use]
pub fn transaction(object: &Value) -> Option<Transaction> {
    key_of(object).map(|key| Transaction { appends: Vec::new(), reads: vec![key], locks: false })
}

/// Returns the access of a command to a store that keeps concurrent values side by side. `found` is the result of a read.
///
/// Such a key is not a register: a write or a deletion replaces only the values that its client has seen. Only the
/// store's own checkers, which know the causal contexts, can therefore tell whether a write was lost.
#[must_use]
pub fn sibling_access(command: &Command, found: Option<&[u64]>) -> DataAccess {
    let list = |values: &[u64]| {
        Value::List(values.iter().map(|it| StoredValue::of(*it).generic()).collect())
    };
    match *command {
        Command::Get { key } => access(key, DataEffect::Reads(found.map(list))),
        _ => access(command.key(), DataEffect::Changes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv;

    #[test]
    fn the_key_of_a_write_can_be_read() {
        for key in [0, 2, 3, u32::MAX].map(Key) {
            let written = DataAccess::all_of(kv::reading(&Command::Put { key, value: 7 }, None));
            assert_eq!(written, [access(key, DataEffect::Sets(Value::Number(7)))]);
            assert_eq!(get(&written[0].object), Some(Command::Get { key }));
        }
        assert_eq!(get(&Value::Name("the log".into())), None);
    }

    #[test]
    fn a_deletion_need_not_remove_every_sibling() {
        let key = Key(0);
        assert_eq!(sibling_access(&Command::Delete { key }, None).effect, DataEffect::Changes);
        let both = Value::List(vec![Value::Number(1), Value::Number(2)]);
        let read = sibling_access(&Command::Get { key }, Some(&[1, 2]));
        assert_eq!(read.effect, DataEffect::Reads(Some(both)));
    }
}
