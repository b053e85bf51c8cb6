//! Requests and replies for a cluster with dynamic membership.

use sim_core::check::linearizable::{Model, RegisterAccess};
use sim_core::client::ReplyKind;
use sim_core::history::GenericOperation;
use sim_core::subject::NodeByName;

use crate::kv::{self, Command, Kv, Output};
use crate::operations::{below, parse_node};
use crate::prelude::*;

/// A request from a client or an administrator.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub enum Request<C> {
    /// A command for the state machine.
    #[debug("{_0:?}")]
    Command(C),
    /// An administrative command.
    #[debug("{_0:?}")]
    Order(AdminCommand),
}

/// A command that changes the cluster's membership or leader.
#[derive(Clone, PartialEq, Eq, Hash, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub enum AdminCommand {
    /// Adds a node as a full (voting) member.
    #[debug("add {_0}")]
    Add(NodeId),
    /// Removes a member.
    #[debug("remove {_0}")]
    Remove(NodeId),
    /// Makes a node a learner, which is a non-voting member.
    #[debug("learn {_0}")]
    Learn(NodeId),
    /// Replaces the set of voting members.
    #[debug("members {_0:?}")]
    Members(NodeSet),
    /// Transfers the leadership to a node (Raft dissertation §3.10).
    #[debug("transfer {_0}")]
    Transfer(NodeId),
}

/// The cluster's reply to a [`Request`].
#[derive(Clone, CustomDebug)]
#[cfg_attr(feature = "serialize", derive(serde::Serialize, Deserialize))]
pub enum Reply<O> {
    /// The output of a command that was applied at its position in the log.
    #[debug("{_0:?}")]
    Applied(O),
    /// The output of a read that bypassed the log.
    #[debug("{_0:?}")]
    Read(O),
    /// The administrative command has completed.
    #[debug("done")]
    Done,
}

/// Two replies are equal if their outputs are equal, regardless of whether the command went through the log.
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
    /// Returns the state machine's output, or `None` if this is the reply to an administrative command.
    pub const fn output(&self) -> Option<&O> {
        match self {
            Self::Applied(output) | Self::Read(output) => Some(output),
            Self::Done => None,
        }
    }
}

/// The key-value operations, followed by the administrative ones.
pub const OPERATIONS: OperationTable<Request<Command>, Request<Command>, Reply<Output>> =
    OperationTable {
        names: &["put", "get", "delete", "cas", "transfer", "add", "remove", "learn", "members"],
        orders: 5,
        draw,
        parse,
        parse_reply: |text| kv::parse_output(text).map(Reply::Applied),
        reading: |_, request, reply| reading(request, reply),
    };

/// Lets `done` stand for the reply to an administrative command as well as to a write, because both are printed that way.
pub const REPLY_KINDS: &[ReplyKind<Reply<Output>>] =
    &[("done", |reply| matches!(reply.output(), None | Some(Output::Done)))];

fn draw(
    operation: usize,
    scope: ArgumentLimits,
    id: RequestId,
    draw: &mut KeyedRng,
) -> Request<Command> {
    if operation < OPERATIONS.usual() {
        return Request::Command(kv::draw(operation, scope, id, draw));
    }
    let node = below(scope.nodes, draw);
    let node = NodeId(node);
    Request::Order(match OPERATIONS.names[operation] {
        "transfer" => AdminCommand::Transfer(node),
        "add" => AdminCommand::Add(node),
        "remove" => AdminCommand::Remove(node),
        "learn" => AdminCommand::Learn(node),
        _ => {
            let others = (0..scope.nodes).filter(|_| draw.below(3) > 0).map(NodeId);
            AdminCommand::Members(others.chain([node]).collect())
        }
    })
}

/// Parses a key-value command, or an administrative command such as `add D`, `remove A`, `learn D`, `members A,B,D` or
/// `transfer B`.
fn parse(text: &str, node: NodeByName<'_>) -> Result<Request<Command>, String> {
    let one = |name: &str| parse_node(name, node);
    let words: Vec<&str> = text.split_whitespace().collect();
    let order = match *words.as_slice() {
        ["add", name] => AdminCommand::Add(one(name)?),
        ["remove", name] => AdminCommand::Remove(one(name)?),
        ["learn", name] => AdminCommand::Learn(one(name)?),
        ["members", _, ..] => {
            // The request is printed as `members {A, B}`, which must parse again.
            let list = words[1..].join(" ");
            let names = list.strip_prefix('{').and_then(|it| it.strip_suffix('}')).unwrap_or(&list);
            let members = names.split(',').map(str::trim).map(one);
            AdminCommand::Members(members.collect::<Result<_, _>>()?)
        }
        ["transfer", to] => AdminCommand::Transfer(one(to)?),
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

/// Describes a request as reads and writes. Administrative commands access no keys.
fn reading(request: &Request<Command>, reply: Option<&Reply<Output>>) -> Option<GenericOperation> {
    match request {
        Request::Command(command) => Some(kv::reading(command, reply.and_then(Reply::output))),
        Request::Order(_) => None,
    }
}

/// The sequential model of the store. Keys are checked independently, and administrative commands do not affect them.
#[derive(Debug)]
pub struct KvStoreModel;

/// The object that a request operates on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, CustomDebug)]
pub enum RequestTarget {
    /// A key of the store.
    #[debug("{_0:?}")]
    Key(Key),
    /// The cluster itself.
    #[debug("the cluster")]
    Cluster,
}

impl KvStoreModel {
    /// Creates the [`kv::linearizable`] checker for this store. This function is not generic, so the checker is
    /// compiled once instead of once per protocol.
    #[must_use]
    pub fn linearizable() -> Box<dyn HistoryChecker<Request<Command>, Reply<Output>>> {
        kv::linearizable::<Self>()
    }
}

impl Model for KvStoreModel {
    type Operation = Request<Command>;
    type Result = Reply<Output>;
    type Key = RequestTarget;
    type State = Option<u64>;

    fn key(request: &Self::Operation) -> RequestTarget {
        match request {
            Request::Command(command) => RequestTarget::Key(command.key()),
            Request::Order(_) => RequestTarget::Cluster,
        }
    }

    fn initial(_: &RequestTarget) -> Option<u64> {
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

    fn format_state(state: &Option<u64>) -> String {
        Kv::format_state(state)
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

    fn register_access(
        request: &Self::Operation,
        reply: Option<&Self::Result>,
    ) -> Option<RegisterAccess<Option<u64>>> {
        let Request::Command(command) = request else { return None };
        match reply {
            None => Kv::register_access(command, None),
            Some(reply) => Kv::register_access(command, Some(reply.output()?)),
        }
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
            ("members {A, C}", "members {n0, n2}"),
        ] {
            assert_eq!(parsed(order), Ok(means.into()));
        }
        assert_eq!(parsed("members A,E"), Err("unknown node `E`".into()));
        assert_eq!(parsed("transfer E"), Err("unknown node `E`".into()));
        assert!(parsed("put x").expect_err("half a command").starts_with("write `put x 1`"));
        assert!(parsed("resign").expect_err("the command is unknown").ends_with("or `transfer B`"));
    }

    #[test]
    fn a_read_is_a_register_access_whether_or_not_it_went_through_the_log() {
        let get = parse("get x", &node).expect("the request is valid");
        for reply in [Reply::Applied(Output::Value(1)), Reply::Read(Output::Value(1))] {
            let access = KvStoreModel::register_access(&get, Some(&reply));
            assert_eq!(access, Some(RegisterAccess::Read(Some(1))));
        }
    }

    #[test]
    fn replies_are_equal_if_their_outputs_are() {
        assert_eq!(Reply::Applied(Output::Value(1)), Reply::Read(Output::Value(1)));
        assert_ne!(Reply::Applied(Output::Value(1)), Reply::Read(Output::Value(2)));
        assert_ne!(
            Reply::Applied(Output::Done),
            Reply::Done,
            "a command output differs from `Done`"
        );
    }
}
