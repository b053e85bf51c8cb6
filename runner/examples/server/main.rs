//! A starting point for your own protocol: one server executes every request, and the other nodes forward requests to
//! it. The protocol is correct, but it cannot serve requests while the server is down or unreachable.

use std::process::ExitCode;

use sim_runner::Catalogue;
use sim_runner::prelude::*;
use sim_runner::workloads::register::{self, Reply, Request, StateMachine};

const SERVER: NodeId = NodeId(0);

/// One server executes every request.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Subject)]
#[subject(name = "server", workload = register, guarantees = [linearizable])]
#[subject(messages = Message, points = CoveragePoint, explore)]
#[subject(fault_model = FaultModel::CRASH_RECOVERY.with(&[FaultClass::ClockJumps]))]
struct Node {
    /// `sim` checks that a restart would restore each `#[durable]` field, whenever the node sends something.
    #[durable]
    state: StateMachine,
    /// The reply to each executed request, for deduplication. Client retries and duplicated messages can deliver a
    /// request more than once.
    #[durable]
    replies: BTreeMap<RequestId, Reply>,
}

#[derive(Clone, Hash, Debug, Named)]
enum Message {
    Forward(RequestId, Request),
    Executed(RequestId, Reply),
}

/// Interesting situations that the tests should exercise. `sim run` reports any situation that never occurred.
#[derive(Points)]
enum CoveragePoint {
    /// The server received a request that it had already executed.
    Duplicate,
}

impl Protocol for Node {
    type Config = ();
    type Message = Message;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = (RequestId, Request);

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { state: StateMachine::default(), replies: BTreeMap::new() }
    }

    /// Rebuilds the node's state after a crash, by replaying the requests stored on its disk.
    fn restore(&mut self, disk: RecoveredRecords<Self::Record>) {
        for (id, request) in disk.records() {
            self.replies.insert(id, self.state.apply(id, &request));
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        if cx.me() == SERVER {
            let reply = self.execute(cx, id, request);
            cx.reply(id, reply);
        } else {
            cx.send(SERVER, Message::Forward(id, request));
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Forward(id, request) => {
                let reply = self.execute(cx, id, request);
                cx.send(from, Message::Executed(id, reply));
            }
            Message::Executed(id, reply) => cx.reply(id, reply),
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        message.kind()
    }
}

impl Node {
    fn execute(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) -> Reply {
        if self.replies.contains_key(&id) {
            cx.reached(CoveragePoint::Duplicate.name());
        } else {
            self.replies.insert(id, self.state.apply(id, &request));
            // `persist` delays all later effects, such as sending the reply, until the record is durable.
            cx.persist((id, request));
        }
        self.replies[&id].to_owned()
    }
}

fn main() -> ExitCode {
    sim_runner::main(Catalogue::empty().with::<Node>())
}

#[test]
fn the_guarantees_hold_under_random_faults() {
    Test::of::<Node>().file("swarm").seeds(100).run();
}
