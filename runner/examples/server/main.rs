//! A starting point for your own protocol: one server executes every request, and the other nodes
//! forward requests to it. It is correct, but it is unavailable whenever the server is.

use std::process::ExitCode;

use sim_runner::Catalogue;
use sim_workloads::prelude::*;
use sim_workloads::register::{self, Reply, Request, State};

const SERVER: NodeId = NodeId(0);

/// One server executes every request.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Subject)]
#[subject(name = "server", workload = register, guarantees = [linearizable])]
#[subject(messages = Message, points = Point, explore)]
struct Node {
    state: State,
    /// Clients retry and the network duplicates, so a request may arrive more than once.
    replies: BTreeMap<RequestId, Reply>,
}

#[derive(Clone, Hash, Debug, Named)]
enum Message {
    Forward(RequestId, Request),
    Executed(RequestId, Reply),
}

/// Coverage points. A sweep reports those that no run reached.
#[derive(Points)]
enum Point {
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
        Self { state: State::default(), replies: BTreeMap::new() }
    }

    /// A crash discards the node. After the restart, this gets the records on its disk.
    fn restore(&mut self, disk: Recovered<Self::Record>) {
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

    fn kind(message: &Message) -> Kind {
        message.kind()
    }
}

impl Node {
    fn execute(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) -> Reply {
        if self.replies.contains_key(&id) {
            cx.reached(Point::Duplicate.name());
        } else {
            self.replies.insert(id, self.state.apply(id, &request));
            // All later effects, such as the reply, wait until the record is durable.
            cx.persist((id, request));
        }
        self.replies[&id].to_owned()
    }
}

fn catalogue() -> Catalogue {
    Catalogue::empty().with::<Node>()
}

fn main() -> ExitCode {
    sim_runner::main(catalogue())
}

#[test]
fn the_guarantees_hold_under_random_faults() {
    sim_runner::assert_passes(&catalogue(), "swarm", &["run.seeds=0..100"]);
}
