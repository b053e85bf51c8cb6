//! A protocol that is tested with a ready-made workload can be served as it is.

use std::fmt::Debug;
use std::time::Instant;

use serde::Serialize;
use serde::de::DeserializeOwned;
use sim_core::check::Unhashed;
use sim_serve::{Node, Outcome};
use sim_workloads::appends::{self, Key, Reply, Request, StateMachine};
use sim_workloads::prelude::*;
use sim_workloads::{counter, kv, log, register, set, transactions};

use crate::{FOREVER, Machines};

#[derive(Debug, Subject)]
#[subject(workload = appends, guarantees = [linearizable])]
struct Server(StateMachine);

impl Protocol for Server {
    type Config = ();
    type Message = Never;
    type Timer = Never;
    type Request = Request;
    type Reply = Reply;
    type Record = Unhashed<StateMachine>;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(StateMachine::default())
    }

    fn restore(&mut self, found: RecoveredRecords<Self::Record>) {
        self.0 = found.records().last().unwrap_or_default().0;
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        let reply = self.0.apply(id, &request);
        cx.persist(Unhashed(self.0.clone()));
        cx.reply(id, reply);
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}

#[tokio::test]
async fn the_lists_of_appends_survive_a_restart() {
    let machines = Machines::new(1);
    Node::<Server>::create(&machines.settings(0)).unwrap();
    for element in 1..=2 {
        let node = Node::<Server>::open(machines.settings(0)).unwrap();
        let outcome = node.request(&Request::append(Key(0), element), Instant::now() + FOREVER);
        assert_eq!(outcome.await.unwrap(), Outcome::Ok((1..=element).collect()));
    }
}

fn is_read_back<T: Serialize + DeserializeOwned + PartialEq + Debug>(value: T) {
    let bytes = postcard::to_allocvec(&value).expect("it can be encoded");
    assert_eq!(postcard::from_bytes(&bytes), Ok(value));
}

#[test]
fn the_values_of_the_other_workloads_are_read_back() {
    macro_rules! check {
        ($workload:ident: $request:expr) => {
            let (mut state, request) = ($workload::StateMachine::default(), $request);
            let reply = state.apply(RequestId { client: ClientId(0), number: 1 }, &request);
            is_read_back((request, reply, state));
        };
    }
    check!(register: register::Request::Write(7));
    check!(kv: kv::Request::Put { key: Key(0), value: 7 });
    check!(counter: counter::Request::Add(7));
    check!(set: set::Request::Add(7));
    check!(log: log::Request::Append(7));
    check!(transactions: transactions::Request { appends: vec![Key(0)], reads: vec![], locks: false });
}
