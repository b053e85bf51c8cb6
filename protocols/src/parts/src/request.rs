//! Requests to a cluster with changing members, and the replies.

use sim_core::check::linearizable::Model;
use sim_core::history::Reading;
use sim_core::subject::NodeByName;

use crate::kv::{self, Command, Kv, Output};
use crate::operations::{below, parse_node};
use crate::prelude::*;

/// A request of a client or an administrator.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Request<C> {
    /// A command for the state machine.
    #[debug("{_0:?}")]
    Command(C),
    /// A change of the cluster itself.
    #[debug("{_0:?}")]
    Order(Order),
}

/// An order of an administrator.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
pub enum Order {
    /// Makes a node a member, with a vote where members vote.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a member.
    #[debug("remove {_0}")]
    Remove(NodeId),
    /// Makes a node a member without a vote (a learner).
    #[debug("learn {_0}")]
    Learn(NodeId),
    /// Makes these nodes, and no others, the voting members.
    #[debug("members {_0:?}")]
    Members(NodeSet),
    /// Transfers the leadership to a node (Raft dissertation §3.10).
    #[debug("transfer {_0}")]
    Transfer(NodeId),
}

/// A reply.
#[derive(Clone, CustomDebug)]
pub enum Reply<O> {
    /// The output of a command that was applied at its position in the log.
    #[debug("{_0:?}")]
    Applied(O),
    /// The output of a read that bypassed the log.
    #[debug("{_0:?}")]
    Read(O),
    /// The order is carried out.
    #[debug("done")]
    Done,
}

/// Replies are equal if their outputs are: the way to the output is not compared.
impl<O: PartialEq> PartialEq for Reply<O> {
    fn eq(&self, other: &Self) -> bool {
        self.output() == other.output()
    }
}

impl<O: Eq> Eq for Reply<O> {}

impl<O: Hash> Hash for Reply<O> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.output().hash(state);
    }
}

impl<O> Reply<O> {
    /// The output of the state machine.
    pub const fn output(&self) -> Option<&O> {
        match self {
            Self::Applied(output) | Self::Read(output) => Some(output),
            Self::Done => None,
        }
    }
}

/// The operations: first those of the store, then those of an administrator.
pub const OPERATIONS: Operations<Request<Command>, Request<Command>, Reply<Output>> = Operations {
    names: &["put", "get", "delete", "cas", "transfer", "add", "remove", "learn", "members"],
    orders: 5,
    draw,
    parse,
    parse_told: |text| kv::parse_output(text).map(Reply::Applied),
    reading: |_, request, told| reading(request, told),
};

fn draw(operation: usize, scope: Scope, id: RequestId, draw: &mut Draw) -> Request<Command> {
    if operation < OPERATIONS.usual() {
        return Request::Command(kv::draw(operation, scope, id, draw));
    }
    let node = below(scope.nodes, draw);
    let node = NodeId(node);
    Request::Order(match OPERATIONS.names[operation] {
        "transfer" => Order::Transfer(node),
        "add" => Order::Add(node),
        "remove" => Order::Remove(node),
        "learn" => Order::Learn(node),
        _ => {
            let others = (0..scope.nodes).filter(|_| draw.below(3) > 0).map(NodeId);
            Order::Members(others.chain([node]).collect())
        }
    })
}

/// A request as a script writes it: a command of the store, or an order such as `add D`,
/// `remove A`, `learn D`, `members A,B,D` or `transfer B`.
fn parse(text: &str, node: NodeByName<'_>) -> Result<Request<Command>, String> {
    let one = |name: &str| parse_node(name, node);
    let words: Vec<&str> = text.split_whitespace().collect();
    let order = match *words.as_slice() {
        ["add", name] => Order::Add(one(name)?),
        ["remove", name] => Order::Remove(one(name)?),
        ["learn", name] => Order::Learn(one(name)?),
        ["members", names] => Order::Members(names.split(',').map(one).collect::<Result<_, _>>()?),
        ["transfer", to] => Order::Transfer(one(to)?),
        [verb, ..] if kv::OPERATIONS.names.contains(&verb) => {
            return kv::parse_command(text).map(Request::Command);
        }
        _ => {
            let store = "write `put x 1`, `get x`, `delete x`, `cas x 1 2`";
            let orders = "`add D`, `remove A`, `learn D`, `members A,B,D` or `transfer B`";
            return Err(format!("{store}, {orders}"));
        }
    };
    Ok(Request::Order(order))
}

/// A request as reads and writes. An order accesses no key.
fn reading(request: &Request<Command>, told: Option<&Reply<Output>>) -> Option<Reading> {
    match request {
        Request::Command(command) => Some(kv::reading(command, told.and_then(Reply::output))),
        Request::Order(_) => None,
    }
}

/// The model of the store: histories are judged key by key, and orders change no key.
#[derive(Debug)]
pub struct Store;

/// The object that a request is about.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, CustomDebug)]
pub enum Subject {
    /// A key of the store.
    #[debug("{_0:?}")]
    Key(Key),
    /// The cluster itself.
    #[debug("the cluster")]
    Cluster,
}

impl Store {
    /// [`kv::linearizable`] for this store: compiled here, and not again in each protocol that uses
    /// it.
    #[must_use]
    pub fn linearizable() -> Box<dyn Judge<Request<Command>, Reply<Output>>> {
        kv::linearizable::<Self>()
    }
}

impl Model for Store {
    type Operation = Request<Command>;
    type Result = Reply<Output>;
    type Key = Subject;
    type State = Option<u64>;

    fn key(request: &Self::Operation) -> Subject {
        match request {
            Request::Command(command) => Subject::Key(command.key()),
            Request::Order(_) => Subject::Cluster,
        }
    }

    fn initial(_: &Subject) -> Option<u64> {
        None
    }

    fn apply(state: &Option<u64>, request: &Self::Operation) -> (Option<u64>, Self::Result) {
        match request {
            Request::Command(command) => {
                let (state, output) = <Kv as Model>::apply(state, command);
                (state, Reply::Applied(output))
            }
            Request::Order(_) => (*state, Reply::Done),
        }
    }

    fn is_read(request: &Self::Operation) -> bool {
        match request {
            Request::Command(command) => <Kv as Model>::is_read(command),
            Request::Order(_) => true,
        }
    }

    fn overwrites(request: &Self::Operation) -> bool {
        matches!(request, Request::Command(command) if <Kv as Model>::overwrites(command))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(name: &str) -> Option<NodeId> {
        ["A", "B", "C"].iter().position(|known| *known == name).map(|at| NodeId(at as u32))
    }

    #[test]
    fn requests_are_written_as_in_a_script() {
        let parsed = |text| parse(text, &node).map(|request| format!("{request:?}"));
        assert_eq!(parsed("put x 1"), Ok("put x 1".into()));
        for (order, means) in [
            ("transfer B", "transfer n1"),
            ("add C", "add n2"),
            ("remove A", "remove n0"),
            ("learn C", "learn n2"),
            ("members A,C", "members {n0, n2}"),
        ] {
            assert_eq!(parsed(order), Ok(means.into()));
        }
        assert_eq!(parsed("members A,E"), Err("unknown node `E`".into()));
        assert_eq!(parsed("transfer E"), Err("unknown node `E`".into()));
        assert!(parsed("put x").expect_err("half a command").starts_with("write `put x 1`"));
        assert!(parsed("resign").expect_err("no order").ends_with("or `transfer B`"));
    }

    #[test]
    fn replies_are_equal_if_their_outputs_are() {
        assert_eq!(Reply::Applied(Output::Value(1)), Reply::Read(Output::Value(1)));
        assert_ne!(Reply::Applied(Output::Value(1)), Reply::Read(Output::Value(2)));
        assert_ne!(Reply::Applied(Output::Done), Reply::Done, "a command is no order");
    }
}
