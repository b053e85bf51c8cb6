//! A protocol that fits no workload: a stack on one leader, with its own operations, model and invariant.
//! `docs/guides/own-protocol.md` quotes this file.

use sim_core::check::linearizable::{Model, judge};
use sim_runner::prelude::*;

const LEADER: NodeId = NodeId(0);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Request {
    Push(u64),
    Pop,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Reply {
    Done,
    Popped(Option<u64>),
}

/// Generates the requests of random clients, and parses those of scripts.
const OPERATIONS: OperationTable<Request, Request, Reply> = OperationTable {
    names: &["push", "pop"],
    draw: |kind, _, _, draw| if kind == 0 { Request::Push(draw.below(100)) } else { Request::Pop },
    parse: |text, _| match text.split_once(' ') {
        Some(("push", value)) => {
            value.parse().map(Request::Push).map_err(|_| "write `push 7`".into())
        }
        None if text == "pop" => Ok(Request::Pop),
        _ => Err("write `push 7` or `pop`".into()),
    },
    ..OperationTable::NONE
};

/// Describes what each request does when it runs alone.
struct Stack;

impl Model for Stack {
    type Operation = Request;
    type Result = Reply;
    type Key = ();
    type State = Vec<u64>;

    fn key(_: &Request) {}

    fn initial((): &()) -> Vec<u64> {
        Vec::new()
    }

    fn apply(stack: &Vec<u64>, request: &Request) -> (Vec<u64>, Reply) {
        let mut stack = stack.clone();
        let reply = match *request {
            Request::Push(value) => {
                stack.push(value);
                Reply::Done
            }
            Request::Pop => Reply::Popped(stack.pop()),
        };
        (stack, reply)
    }
}

const FAULT_MODEL: FaultModel =
    FaultModel::CRASH_RECOVERY.without(&[FaultClass::StoppedClocks]).cluster_sizes(&[3, 4, 5]);

/// The first paragraph describes the protocol in `sim list`.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Subject)]
#[subject(invariants = [OneLeader], roles = Role, points = Point)]
#[subject(operations = OPERATIONS, fault_model = FAULT_MODEL)]
#[subject(properties = [Property::of_the_history("linearizable", "behaves like one stack", judge::<Stack>)])]
struct Node {
    role: Role,
    term: u64,
    stack: Vec<u64>,
    /// The reply to each executed request, because a request may arrive more than once.
    replies: BTreeMap<RequestId, Reply>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Roles)]
enum Role {
    Follower,
    Leader,
}

#[derive(Points)]
enum Point {
    /// A node became the leader.
    Elected,
}

impl Protocol for Node {
    type Config = ();
    type Message = Never;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = (RequestId, Request);

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { role: Role::Follower, term: 1, stack: Vec::new(), replies: BTreeMap::new() }
    }

    fn restore(&mut self, disk: RecoveredRecords<Self::Record>) {
        for (id, request) in disk.records() {
            self.execute(id, request);
        }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if cx.me() == LEADER {
            self.role = Role::Leader;
            cx.reached(Point::Elected.name());
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if self.role == Role::Follower {
            return cx.redirect(id, Some(LEADER));
        }
        if !self.replies.contains_key(&id) {
            self.execute(id, request);
            cx.persist((id, request));
        }
        cx.reply(id, self.replies[&id]);
    }

    fn role(&self) -> &'static str {
        self.role.name()
    }
}

impl Node {
    fn execute(&mut self, id: RequestId, request: Request) {
        let (stack, reply) = Stack::apply(&self.stack, &request);
        self.stack = stack;
        self.replies.insert(id, reply);
    }
}

/// `one_leader`: no term has two leaders.
#[derive(Clone, Default, Hash, Described)]
struct OneLeader(BTreeMap<u64, NodeId>);

impl Invariant<Node> for OneLeader {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        // There is no state if the node crashed during the step.
        let Some(node) = step.state.filter(|node| node.role != Role::Follower) else {
            return Ok(());
        };
        match *self.0.entry(node.term).or_insert(step.node) {
            leader if leader == step.node => Ok(()),
            leader => Err(format!("{leader} and {} both lead term {}", step.node, node.term)),
        }
    }
}

#[test]
fn the_stack_survives_a_crash_of_its_leader() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("stack.yaml");
    let scenario = "
protocol: node
nodes: 3
network: { latency: 1ms..10ms }
clients: { count: 2, think: 50ms..200ms }
script: [{ at: 100ms, through: A, do: push 7, expect: ok }]
faults: [{ crash: leader, at: 1s, until: 1100ms }]
run: { for: 3s, seeds: 5 }
expect: { always: [one_leader, linearizable, state_is_restored], sometimes: [elected] }
";
    std::fs::write(&path, scenario).expect("a new file");
    sim_runner::assert_passes(&sim_runner::Catalogue::empty().with::<Node>(), path, &[]);
}
