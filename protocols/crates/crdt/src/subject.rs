//! Declares the operations, properties and fault model that `crdt` scenarios can use.

use sim_core::history::{Access, GenericOperation, Value};
use sim_protocol_parts::client::StickyClient;
use sim_protocol_parts::early::DurabilityChecker;
use sim_protocol_parts::kv::{parse_key, value_of};
use sim_protocol_parts::operations::below;
use sim_protocol_parts::prelude::*;
use sim_protocol_parts::replies::ReplyConsistency;

use super::checks::counter_bounds_checker;
use super::flaw::Flaw;
use super::quantities::{QUANTITIES, THEORETICAL_VALUES};
use super::wire::{Command, Message, Reply, Timer};
use super::{
    AddWinsSemantics, AtMostOnceUpdates, Config, CounterCorrectness, DataType, LastWriteWins,
    LocalWriteVisibility, Replica, ReplicaConvergence, StrongEventualConsistency, UniqueUpdateIds,
    UpdateDurability,
};

/// Makes the replicated counter, set and register available to scenarios as `protocol: crdt`.
#[derive(Clone, Copy, Debug)]
pub struct CrdtSubject;

impl Subject for CrdtSubject {
    type Protocol = Replica;
    type Client = StickyClient<Command>;

    const NAME: &'static str = "crdt";
    const RENAMES: subject::Renames = crate::renames::RENAMES;
    const GUARANTEE: &'static str = "counters, a set and a register that each node updates \
         independently, and whose replicas converge";
    const MESSAGES: &'static [&'static str] = Message::NAMES;
    const TIMERS: &'static [&'static str] = Timer::NAMES;
    const OPERATIONS: OperationsOf<Self> = OPERATIONS;
    const USAGE: subject::Usage = crate::usage::USAGE;
    const POINTS: &'static [CoveragePoint] = POINTS;
    const PROPERTIES: &'static [Property<Self>] = PROPERTIES;
    const QUANTITIES: &'static [MetricDefinition<Self>] = QUANTITIES;
    const THEORETICAL_VALUES: &'static [TheoreticalValue<Self>] = THEORETICAL_VALUES;
    const FAULT_MODEL: FaultModel = FaultModel::CRASH_RECOVERY
        .with(&[FaultClass::ClockJumps])
        .needs(RequiredNodes::AtLeast(1))
        .cluster_sizes(&[2, 3, 4, 5, 7])
        .varies(&[("spread", &["state", "delta"]), ("anti_entropy", &["20ms", "200ms"])]);
    const FLAWS: &'static [subject::Flaw] = Flaw::TABLE;
    const EXPLORE: Option<ExploreOf<Self>> = Some(Exploration::of);

    fn quorum(_: &Cluster<Config>) -> usize {
        1
    }

    fn fault_model_for(cluster: &Cluster<Config>) -> FaultModel {
        cluster.configs().iter().fold(Self::FAULT_MODEL, |model, config| {
            model.settles_within(30, config.anti_entropy.longest()).does_not_support(
                match config.data_type {
                    None => model.unsupported,
                    Some(DataType::GCounter) => {
                        &["decrement", "add", "remove", "members", "write", "read"]
                    }
                    Some(DataType::PnCounter) => &["add", "remove", "members", "write", "read"],
                    Some(DataType::OrSet) => &["increment", "decrement", "count", "write", "read"],
                    Some(DataType::LwwRegister) => {
                        &["increment", "decrement", "count", "add", "remove", "members"]
                    }
                },
            )
        })
    }

    /// Updates of the set count only as changes, because a removal need not affect an addition at another replica.
    fn data_accesses(_: RequestId, command: &Command, reply: Option<&Reply>) -> Vec<DataAccess> {
        let operation = reading(command, reply);
        let function = match command {
            Command::Count | Command::Members => "read",
            _ => operation.function,
        };
        DataAccess::all_of(GenericOperation { function, ..operation })
    }

    fn read_request(object: &Value) -> Option<subject::TaskOf<Self>> {
        let mut reads = [Command::Count, Command::Members, Command::Read].into_iter();
        reads.find(|read| reading(read, None).object.as_ref() == Some(object))
    }

    fn highlight(node: &Self::Protocol, highlights: &mut dyn subject::StateSummaryWriter) {
        crate::highlight::highlight(node, highlights);
    }
}

const OPERATIONS: OperationsOf<CrdtSubject> = OperationTable {
    names: &["increment", "decrement", "count", "add", "remove", "members", "write", "read"],
    draw,
    parse: |text, _| command(text),
    parse_reply,
    reading: |_, command, reply| Some(reading(command, reply)),
    ..OperationTable::NONE
};

/// Generates a random operation of the given kind. Amounts are small, and each register write has a unique value.
fn draw(operation: usize, scope: ArgumentLimits, id: RequestId, draw: &mut KeyedRng) -> Command {
    match OPERATIONS.names[operation] {
        "increment" => Command::Increment(1 + below(9, draw)),
        "decrement" => Command::Decrement(1 + below(9, draw)),
        "count" => Command::Count,
        "add" => Command::Add(Key(below(scope.keys, draw))),
        "remove" => Command::Remove(Key(below(scope.keys, draw))),
        "members" => Command::Members,
        "write" => Command::Write(value_of(id).cast_signed()),
        _ => Command::Read,
    }
}

/// Parses an operation in a scenario's client script.
fn command(text: &str) -> Result<Command, String> {
    const HELP: &str = "write `increment 5`, `decrement 2`, `count`, `add x`, `remove x`, `members`, `write 7` or `read`";
    let amount = |text: &str| {
        let most = u32::MAX;
        text.parse().map_err(|_| format!("`{text}` is not an amount from 0 to {most}: {HELP}"))
    };
    let words: Vec<&str> = text.split_whitespace().collect();
    match *words.as_slice() {
        ["increment", by] => Ok(Command::Increment(amount(by)?)),
        ["decrement", by] => Ok(Command::Decrement(amount(by)?)),
        ["count"] => Ok(Command::Count),
        ["add", element] => Ok(Command::Add(parse_key(element)?)),
        ["remove", element] => Ok(Command::Remove(parse_key(element)?)),
        ["members"] => Ok(Command::Members),
        ["write", value] => {
            let value = value.parse().map_err(|_| format!("`{value}` is not a number: {HELP}"))?;
            Ok(Command::Write(value))
        }
        ["read"] => Ok(Command::Read),
        _ => Err(HELP.into()),
    }
}

/// Parses an expected reply in a scenario's client script.
fn parse_reply(text: &str) -> Result<Reply, String> {
    const HELP: &str = "write `done`, `nothing`, a number such as `11`, or elements such as `x y`";
    match (text.trim(), text.trim().parse()) {
        ("done", _) => Ok(Reply::Done),
        ("nothing", _) => Ok(Reply::Nothing),
        ("", _) => Err(HELP.into()),
        (_, Ok(value)) => Ok(Reply::Number(value)),
        (elements, Err(_)) => {
            let elements: Result<BTreeSet<Key>, _> =
                elements.split_whitespace().map(parse_key).collect();
            Ok(Reply::Members(elements.map_err(|_| HELP)?.into_iter().collect()))
        }
    }
}

fn reading(command: &Command, reply: Option<&Reply>) -> GenericOperation {
    let number = |value: i64| match u64::try_from(value) {
        Ok(value) => Value::Number(value),
        Err(_) => Value::Name(value.to_string()),
    };
    let name = |element: &Key| Value::Name(format!("{element:?}"));
    let found = reply.and_then(|reply| match reply {
        Reply::Done => None,
        Reply::Number(value) => Some(number(*value)),
        Reply::Members(elements) => Some(Value::List(elements.iter().map(name).collect())),
        Reply::Nothing if *command == Command::Members => Some(Value::List(Vec::new())),
        Reply::Nothing => Some(Value::Nil),
    });
    let (function, object, given) = match command {
        Command::Increment(amount) => ("increment", "counter", Value::Number((*amount).into())),
        Command::Decrement(amount) => ("decrement", "counter", Value::Number((*amount).into())),
        Command::Count => ("count", "counter", Value::Nil),
        Command::Add(element) => ("add", "set", name(element)),
        Command::Remove(element) => ("remove", "set", name(element)),
        Command::Members => ("members", "set", Value::Nil),
        Command::Write(value) => ("write", "register", number(*value)),
        Command::Read => ("read", "register", Value::Nil),
    };
    let object = Value::Name(object.into());
    let access = match command {
        Command::Write(_) => Some(Access::Write { object: object.clone(), value: given.clone() }),
        Command::Read => Some(Access::Read { object: object.clone(), found: found.clone() }),
        _ => None,
    };
    let accesses = access.map(|access| vec![access]);
    GenericOperation { function, object: Some(object), given, found, declined: false, accesses }
}

const POINTS: &[CoveragePoint] = &[
    point("duplicate_request", "a client retried an update that had already been applied"),
    point(
        "unsupported_operation",
        "a client requested an operation that the data type does not support",
    ),
    point("duplicate_update", "a replica received a message with nothing new in it"),
    point(
        "full_state_sent",
        "a replica sent its full state because a crash or a buffer \
         overflow had discarded its deltas",
    ),
    point("added_again", "an element was added to a set that already contained it"),
    point(
        "addition_won",
        "an element survived a removal that had not observed its latest addition",
    ),
    point("timestamp_tie", "a replica compared two writes with the same timestamp"),
    point(
        "clock_behind",
        "a write on a node with a slow clock was assigned a timestamp ahead of that clock",
    ),
];

const PROPERTIES: &[Property<CrdtSubject>] = &[
    Property::invariant::<UpdateDurability>(),
    Property::invariant::<UniqueUpdateIds>(),
    Property::invariant::<AtMostOnceUpdates>(),
    Property::invariant::<CounterCorrectness>(),
    Property::invariant::<AddWinsSemantics>(),
    Property::invariant::<LastWriteWins>(),
    Property::invariant::<LocalWriteVisibility>(),
    Property::invariant::<StrongEventualConsistency>(),
    Property::always::<ReplyConsistency<Command>>(
        "reply_matches_state",
        "every reply matches the state of the replica",
    ),
    Property::of_the_history(
        "counter_within_bounds",
        "a counter never exceeds the sum of the increments requested so far, or falls below that \
         of the decrements",
        counter_bounds_checker,
    ),
    Property::liveness::<ReplicaConvergence>(),
    Property::invariant::<DurabilityChecker<Replica>>(),
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_and_replies_print_as_they_are_parsed() {
        for text in [
            "increment 5",
            "decrement 2",
            "count",
            "add x",
            "remove k3",
            "members",
            "write -7",
            "read",
        ] {
            assert_eq!(format!("{:?}", command(text).expect(text)), text);
        }
        for text in ["done", "nothing", "11", "-3", "x y"] {
            assert_eq!(format!("{:?}", parse_reply(text).expect(text)), text);
        }
        for text in ["increment -1", "increment 4294967296", "add", "write x", "count x", ""] {
            assert!(command(text).is_err(), "{text}");
        }
        assert!(parse_reply("").is_err() && parse_reply("x 1").is_err());
    }

    #[test]
    fn a_read_is_a_register_access() {
        let read = reading(&Command::Read, Some(&Reply::Nothing));
        assert_eq!((read.function, read.found), ("read", Some(Value::Nil)));
        assert_eq!(read.accesses.map(|accesses| accesses.len()), Some(1));
    }
}
