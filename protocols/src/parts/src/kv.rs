//! A key-value store. It is both the state machine that the built-in consensus protocols replicate and the model
//! against which their histories are checked.
//!
//! Reads are commands too. Each protocol decides whether they may bypass the log.

mod values;
mod word_table;

use sim_core::check::linearizable::{Model, RegisterAccess};

use crate::machine::StateMachine;
use crate::prelude::*;

/// Creates a linearizability checker for a model such as [`Kv`].
pub use sim_core::check::linearizable::judge as linearizable;
use sim_core::history::{Access, GenericOperation, Value};

use crate::client::ReadWriteRequest;
use crate::operations::below;
use crate::words::split_words;

pub use self::values::StoredValue;

/// A key in the store. The first three keys are displayed as `x`, `y` and `z`, and the rest as `k3`, `k4` and so on.
/// A key that was [parsed](parse_key) from another word is displayed as that word.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct Key(pub u32);

/// An operation on the store.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub enum Command {
    /// Stores a value.
    #[debug("put {key:?} {}", StoredValue::of(*value))]
    Put {
        /// The key to write.
        key: Key,
        /// The new value.
        value: u64,
    },
    /// Reads a value.
    #[debug("get {key:?}")]
    Get {
        /// The key to read.
        key: Key,
    },
    /// Deletes a value, if there is one.
    #[debug("delete {key:?}")]
    Delete {
        /// The key to delete.
        key: Key,
    },
    /// Stores a value if the key currently has the expected value.
    #[debug("cas {key:?} {} {}", StoredValue::of(*expected), StoredValue::of(*value))]
    CompareAndSet {
        /// The key to update.
        key: Key,
        /// The value that the key must have.
        expected: u64,
        /// The value that replaces it.
        value: u64,
    },
}

/// The result of a command.
#[derive(Clone, Copy, PartialEq, Eq, Hash, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub enum Output {
    /// The command was executed.
    #[debug("done")]
    Done,
    /// The value that was read.
    #[debug("{}", StoredValue::of(*_0))]
    Value(u64),
    /// The key has no value.
    #[debug("absent")]
    Absent,
    /// A compare-and-set failed because the key was absent or had a different value.
    #[debug("differs")]
    Differs,
}

/// The store: one value per key.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub struct Kv {
    values: BTreeMap<Key, u64>,
}

impl fmt::Debug for Kv {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries = self.iter().map(|(key, value)| (key, StoredValue::of(value)));
        f.debug_map().entries(entries).finish()
    }
}

/// Parsers and random generators for the store's operations.
pub const OPERATIONS: OperationTable<Command, Command, Output> = OperationTable {
    names: &["put", "get", "delete", "cas"],
    draw,
    parse: |text, _| parse_command(text),
    parse_reply: parse_output,
    reading: |_, command, output| Some(reading(command, output)),
    ..OperationTable::NONE
};

/// Returns the first `COUNT` of the [`OPERATIONS`], for a store that lacks the others. An error only suggests those.
#[must_use]
pub const fn first_operations<const COUNT: usize>() -> OperationTable<Command, Command, Output> {
    OperationTable {
        names: OPERATIONS.names.split_at(COUNT).0,
        parse: |text, _| parse_or_suggest(text, &EXAMPLES[..COUNT]),
        ..OPERATIONS
    }
}

/// An example of each of the [`OPERATIONS`].
const EXAMPLES: [&str; 4] = ["`put x 1`", "`get x`", "`delete x`", "`cas x 1 2`"];

/// Declares the `linearizable` property with a checker such as [`Kv::linearizable`].
#[must_use]
pub const fn linearizability<S: Subject>(
    checker: fn() -> subject::HistoryCheckerOf<S>,
) -> Property<S> {
    let about = "every operation appears to take effect at a single instant between its request and \
     its reply";
    Property::of_the_history("linearizable", about, checker)
}

impl Kv {
    /// Creates the [`linearizable`] checker for this store. This function is not generic, so the checker is compiled
    /// once instead of once per protocol.
    #[must_use]
    pub fn linearizable() -> Box<dyn HistoryChecker<Command, Output>> {
        linearizable::<Self>()
    }

    /// Iterates over the key-value pairs in key order.
    pub fn iter(&self) -> impl Iterator<Item = (Key, u64)> {
        self.values.iter().map(|(key, value)| (*key, *value))
    }
}

impl FromIterator<(Key, u64)> for Kv {
    fn from_iter<I: IntoIterator<Item = (Key, u64)>>(values: I) -> Self {
        Self { values: values.into_iter().collect() }
    }
}

impl StateMachine for Kv {
    type Command = Command;
    type Output = Output;

    fn apply(&mut self, command: &Command) -> Output {
        let key = command.key();
        let stored = self.values.get_mut(&key);
        let (after, output) = step(stored.as_deref().copied(), command);
        match (stored, after) {
            (Some(stored), Some(value)) => *stored = value,
            (Some(_), None) => drop(self.values.remove(&key)),
            (None, Some(value)) => drop(self.values.insert(key, value)),
            (None, None) => {}
        }
        output
    }

    fn read(&self, command: &Command) -> Option<Output> {
        let value = self.values.get(&command.key()).copied();
        matches!(command, Command::Get { .. }).then(|| step(value, command).1)
    }
}

/// Keys are independent, so histories are checked one key at a time.
impl Model for Kv {
    type Operation = Command;
    type Result = Output;
    type Key = Key;
    type State = Option<u64>;

    fn key(operation: &Command) -> Key {
        operation.key()
    }

    fn initial(_: &Key) -> Option<u64> {
        None
    }

    fn apply(state: &Option<u64>, operation: &Command) -> (Option<u64>, Output) {
        step(*state, operation)
    }

    fn format_state(state: &Option<u64>) -> String {
        format!("{:?}", state.map(StoredValue::of))
    }

    fn is_read(operation: &Command) -> bool {
        ReadWriteRequest::is_read(operation)
    }

    fn overwrites(operation: &Command) -> bool {
        matches!(operation, Command::Put { .. } | Command::Delete { .. })
    }

    fn register_access(
        command: &Command,
        output: Option<&Output>,
    ) -> Option<RegisterAccess<Option<u64>>> {
        Some(match (*command, output) {
            (Command::Get { .. }, Some(&Output::Value(value))) => RegisterAccess::Read(Some(value)),
            (Command::Get { .. }, Some(Output::Absent)) => RegisterAccess::Read(None),
            (Command::Put { value, .. }, None | Some(Output::Done)) => {
                RegisterAccess::Write(Some(value))
            }
            (Command::Delete { .. }, None | Some(Output::Done)) => RegisterAccess::Write(None),
            (Command::CompareAndSet { expected, value, .. }, None | Some(Output::Done)) => {
                RegisterAccess::Swap { expected: Some(expected), new: Some(value) }
            }
            (Command::CompareAndSet { expected, .. }, Some(Output::Differs)) => {
                RegisterAccess::Mismatch(Some(expected))
            }
            _ => return None,
        })
    }
}

/// Applies `command` to `value`, the current value of the command's key. Returns the key's new value and the command's
/// output. A value of `None` means that the key is absent.
const fn step(value: Option<u64>, command: &Command) -> (Option<u64>, Output) {
    match (*command, value) {
        (Command::Put { value, .. }, _) => (Some(value), Output::Done),
        (Command::Get { .. }, Some(value)) => (Some(value), Output::Value(value)),
        (Command::Get { .. }, None) => (None, Output::Absent),
        (Command::Delete { .. }, _) => (None, Output::Done),
        (Command::CompareAndSet { expected, value, .. }, Some(found)) if found == expected => {
            (Some(value), Output::Done)
        }
        (Command::CompareAndSet { .. }, found) => (found, Output::Differs),
    }
}

impl ReadWriteRequest for Command {
    fn is_read(&self) -> bool {
        matches!(self, Self::Get { .. })
    }
}

impl Command {
    /// Returns the key that the command reads or writes.
    #[must_use]
    pub const fn key(&self) -> Key {
        match *self {
            Self::Put { key, .. }
            | Self::Get { key }
            | Self::Delete { key }
            | Self::CompareAndSet { key, .. } => key,
        }
    }
}

/// Generates a command for a random key. `operation` is an index into [`OPERATIONS`]. Each request writes a unique
/// value.
///
/// # Panics
///
/// Panics if `operation` is out of range.
#[must_use]
pub fn draw(
    operation: usize,
    scope: ArgumentLimits,
    id: RequestId,
    draw: &mut KeyedRng,
) -> Command {
    let key = Key(below(scope.keys, draw));
    match OPERATIONS.names[operation] {
        "put" => Command::Put { key, value: value_of(id) },
        "get" => Command::Get { key },
        "delete" => Command::Delete { key },
        // For a compare-and-set, expect the value of the client's previous request. The operation then succeeds if that
        // request wrote the same key and its value has not been overwritten.
        _ => {
            let last = RequestId { number: id.number.saturating_sub(1), ..id };
            Command::CompareAndSet { key, expected: value_of(last), value: value_of(id) }
        }
    }
}

/// Returns the value that a request writes. It is derived from the request ID, so it is unique. For example, request
/// `c3#17` writes `3000017`.
#[must_use]
pub fn value_of(id: RequestId) -> u64 {
    (u64::from(id.client.0) + 1) * 1_000_000 + u64::from(id.number)
}

/// Parses a command: `put x 1`, `get x`, `delete x` or `cas x 1 2`.
///
/// # Errors
/// Returns a message that describes the accepted syntax.
pub fn parse_command(text: &str) -> Result<Command, String> {
    parse_or_suggest(text, &EXAMPLES)
}

fn parse_or_suggest(text: &str, examples: &[&str]) -> Result<Command, String> {
    match *split_words(text) {
        ["put", key, value] => {
            Ok(Command::Put { key: parse_key(key)?, value: StoredValue::parse(value)? })
        }
        ["get", key] => Ok(Command::Get { key: parse_key(key)? }),
        ["delete", key] => Ok(Command::Delete { key: parse_key(key)? }),
        ["cas", key, expected, value] => Ok(Command::CompareAndSet {
            key: parse_key(key)?,
            expected: StoredValue::parse(expected)?,
            value: StoredValue::parse(value)?,
        }),
        ["put", _, _, _, ..] => {
            Err("write `put x 1`. A value with spaces needs quotes: `put x \"John Doe\"`".into())
        }
        _ => Err(match examples {
            [others @ .., last] if !others.is_empty() => {
                format!("write {} or {last}", others.join(", "))
            }
            only => format!("write {}", only.concat()),
        }),
    }
}

/// Parses an expected result: `done`, `absent`, `differs` or a value.
///
/// # Errors
/// Returns a message that describes the accepted syntax.
pub fn parse_output(text: &str) -> Result<Output, String> {
    match text.trim() {
        "done" => Ok(Output::Done),
        "absent" => Ok(Output::Absent),
        "differs" => Ok(Output::Differs),
        value => StoredValue::parse(value)
            .map(Output::Value)
            .map_err(|_| "write `done`, `absent`, `differs` or the value, such as `1`".into()),
    }
}

/// Parses a key, which is any word. Random workloads use `x`, `y`, `z`, `k3`, `k4` and so on.
///
/// # Errors
/// Returns a message that describes the accepted syntax.
pub fn parse_key(text: &str) -> Result<Key, String> {
    match numbered_key(text) {
        Some(key) => Ok(key),
        None if word_table::is_word(text) => word_table::number_of(text).map(Key),
        None => Err(format!(
            "`{text}` is not a key: write a word that starts with a letter, such as x, balance or user:7"
        )),
    }
}

/// Parses one of the keys `x`, `y`, `z`, `k3`, `k4` and so on.
#[must_use]
pub fn numbered_key(text: &str) -> Option<Key> {
    let number = match text {
        "x" => Some(0),
        "y" => Some(1),
        "z" => Some(2),
        _ => text.strip_prefix('k').and_then(|number| number.parse().ok()).filter(|&k| k > 2),
    };
    number.map(Key)
}

/// Parses a value that must be a whole number. [`StoredValue::parse`] also accepts words.
///
/// # Errors
/// Returns a message that describes the accepted syntax.
pub fn parse_value(text: &str) -> Result<u64, String> {
    text.parse().map_err(|_| format!("`{text}` is not a value: write a whole number"))
}

/// Describes a command and its result, if known, as reads and writes of a register. No reads or writes are listed for a
/// deletion, because [`Access`] cannot represent it.
#[must_use]
pub fn reading(command: &Command, output: Option<&Output>) -> GenericOperation {
    let object = Value::Name(format!("{:?}", command.key()));
    let at = || object.clone();
    let found = match (command, output) {
        (Command::Get { .. }, Some(Output::Value(value))) => {
            Some(StoredValue::of(*value).generic())
        }
        (Command::Get { .. }, Some(Output::Absent)) => Some(Value::Nil),
        _ => None,
    };
    let (function, given, accesses) = match *command {
        Command::Put { value, .. } => {
            let value = StoredValue::of(value).generic();
            ("write", value.clone(), Some(vec![Access::Write { object: at(), value }]))
        }
        Command::Get { .. } => {
            let read = Access::Read { object: at(), found: found.clone() };
            ("read", Value::Nil, Some(vec![read]))
        }
        Command::Delete { .. } => ("delete", Value::Nil, None),
        Command::CompareAndSet { expected, value, .. } => {
            let [expected, value] = [expected, value].map(|it| StoredValue::of(it).generic());
            let was_there = matches!(output, Some(Output::Done));
            let read = Access::Read { object: at(), found: was_there.then(|| expected.clone()) };
            let write = Access::Write { object: at(), value: value.clone() };
            ("cas", Value::List(vec![expected, value]), Some(vec![read, write]))
        }
    };
    let declined = matches!(output, Some(Output::Differs));
    GenericOperation { function, object: Some(object), given, found, declined, accesses }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            0 => f.write_str("x"),
            1 => f.write_str("y"),
            2 => f.write_str("z"),
            number => match word_table::word_of(number) {
                Some(word) => f.write_str(&word),
                None => write!(f, "k{number}"),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_core::history::{History, Outcome};
    use sim_core::report::PropertyResult;
    use sim_core::{ClientId, Time};

    use super::*;
    use crate::testing::request;

    fn run(script: &[(&str, &str)]) {
        let mut kv = Kv::default();
        for (command, output) in script {
            let command = parse_command(command).expect("the command is valid");
            assert_eq!(
                format!("{:?}", StateMachine::apply(&mut kv, &command)),
                *output,
                "{command:?}"
            );
        }
    }

    #[test]
    fn a_store_executes_commands() {
        run(&[
            ("get x", "absent"),
            ("put x 1", "done"),
            ("get x", "1"),
            ("get y", "absent"),
            ("cas x 2 3", "differs"),
            ("cas x 1 3", "done"),
            ("get x", "3"),
            ("delete x", "done"),
            ("cas x 3 4", "differs"),
            ("get x", "absent"),
        ]);
    }

    #[test]
    fn only_get_is_read_only() {
        let mut kv = Kv::default();
        let command = |text| parse_command(text).expect("the command is valid");
        StateMachine::apply(&mut kv, &command("put x 1"));
        assert_eq!(kv.read(&command("get x")), Some(Output::Value(1)));
        assert_eq!(kv.read(&command("get y")), Some(Output::Absent));
        for text in ["put x 2", "delete x", "cas x 1 2"] {
            assert_eq!(kv.read(&command(text)), None, "{text}");
        }
    }

    #[test]
    fn commands_and_outputs_print_as_they_are_parsed() {
        for text in ["put x 1", "get k3", "delete z", "cas y 1 2", "cas theme dark light"] {
            assert_eq!(format!("{:?}", parse_command(text).expect(text)), text);
        }
        for text in ["done", "absent", "differs", "42", "Alice"] {
            assert_eq!(format!("{:?}", parse_output(text).expect(text)), text);
        }
    }

    #[test]
    fn parse_errors_name_the_accepted_forms() {
        for (text, hint) in [
            ("put x", "write `put x 1`"),
            ("put 7 1", "`7` is not a key"),
            ("put x 1.5", "`1.5` is not a value"),
        ] {
            let error = parse_command(text).expect_err(text);
            assert!(error.starts_with(hint), "{text}: {error}");
        }
        assert!(parse_output("may be").is_err());
    }

    #[test]
    fn a_command_is_read_as_accesses_to_a_register() {
        let reads = |command: &str, output: Option<&str>| {
            let command = parse_command(command).expect("the command is valid");
            let output = output.map(|output| parse_output(output).expect("the output is valid"));
            reading(&command, output.as_ref())
        };
        let x = || Value::Name("x".into());
        let number = Value::Number;
        let read = |found| vec![Access::Read { object: x(), found }];
        let write = |value| Access::Write { object: x(), value: number(value) };
        assert_eq!(reads("get x", None).accesses, Some(read(None)));
        assert_eq!(reads("get x", Some("7")).accesses, Some(read(Some(number(7)))));
        assert_eq!(reads("get x", Some("absent")).found, Some(Value::Nil));
        assert_eq!(reads("put x 1", None).accesses, Some(vec![write(1)]));
        let cas = reads("cas x 1 2", Some("done"));
        assert_eq!(cas.accesses, Some([read(Some(number(1))), vec![write(2)]].concat()));
        assert!(!cas.declined && reads("cas x 1 2", Some("differs")).declined);
        assert_eq!(reads("delete x", Some("done")).accesses, None);
    }

    #[test]
    fn each_request_writes_a_value_of_its_own() {
        let id = |client, number| RequestId { client: ClientId(client), number };
        let scope = ArgumentLimits { keys: 1, nodes: 3 };
        let mut chance = sim_core::internal::rng::RngKey::new(1).draw();
        let puts = [id(0, 1), id(0, 2), id(1, 1)].map(|id| draw(0, scope, id, &mut chance));
        assert_eq!(format!("{puts:?}"), "[put x 1000001, put x 1000002, put x 2000001]");
        let cas = draw(3, scope, id(0, 2), &mut chance);
        assert_eq!(format!("{cas:?}"), "cas x 1000001 1000002");
    }

    #[test]
    fn a_read_of_a_value_that_was_overwritten_before_it_began_is_not_linearizable() {
        let history = |read: Output| {
            let mut history = History::default();
            let script = [("put x 1", Output::Done), ("put x 2", Output::Done), ("get x", read)];
            for (number, (command, output)) in (1..).zip(script) {
                let id = request(number);
                let command = parse_command(command).expect("the command is valid");
                history.invoke(id, command, Time::ZERO);
                history.complete(id.client, Outcome::Ok(output), Time::ZERO);
            }
            history
        };
        let mut checker = linearizable::<Kv>();
        assert_eq!(
            checker.check(&history(Output::Value(2)), CheckLimits::default()),
            PropertyResult::Held
        );
        assert!(matches!(
            checker.check(&history(Output::Value(1)), CheckLimits::default()),
            PropertyResult::Violated(_)
        ));
    }
}
