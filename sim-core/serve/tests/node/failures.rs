//! What ends a node, and what keeps it from starting.

use std::fs;
use std::time::Instant;

use sim_core::internal::protocol::machine::MachineHooks;
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, NodeId, Protocol};
use sim_serve::{Error, Node, Outcome, Settings};

use crate::script::Action::{self, *};
use crate::script::{Padding, Script};
use crate::{FOREVER, Machines, ask, start, state};

/// Sends a request that ends the node before it replies, and returns the reason.
async fn end(node: &Node<Script>, actions: &[Action]) -> Error {
    assert_eq!(ask(node, &[actions, &[Reply]].concat()).await, Outcome::Unknown);
    let error = node.ended().await;
    assert!(node.request(&vec![Reply], Instant::now() + FOREVER).await.is_err());
    assert!(node.inspect(|_| ()).await.is_err());
    error
}

#[tokio::test]
async fn a_panic_discards_the_effects_of_its_step() {
    let machines = Machines::new(1);
    let node = machines.start(0);
    let error = end(&node, &[Write(1), Flush, Reply, Panic]).await;
    assert_eq!(error.to_string(), "the node panicked: the script says so");
    assert_eq!(state(&machines.restart(0)).await.restored, Some(vec![]));
}

#[tokio::test]
async fn a_halt_discards_the_later_effects() {
    let machines = Machines::new(1);
    let node = machines.start(0);
    assert!(matches!(end(&node, &[Write(1), Flush, Halt, Write(2), Flush]).await, Error::Halted));
    assert_eq!(state(&machines.restart(0)).await.restored, Some(vec![1]));
}

#[tokio::test]
async fn a_failed_write_ends_the_node() {
    let machines = Machines::new(1);
    let node = machines.start(0);
    fs::create_dir(machines.folder.path().join("0/log.new")).unwrap();
    assert!(matches!(end(&node, &[Checkpoint(vec![1]), Flush]).await, Error::Io { .. }));
}

#[tokio::test]
async fn an_oversized_value_names_the_limit() {
    let machines = Machines::new(1);
    let node = start(machines.settings(0).max_message_size(100));
    let request = vec![Ignore(Padding("x".repeat(98)))];
    let error = node.request(&request, Instant::now() + FOREVER).await.unwrap_err();
    let expected = "has 101 bytes, but `Settings::max_message_size` is 100";
    assert_eq!(error.to_string(), format!("a request {expected}"));
    assert_eq!(ask(&node, &[SendPadding(0, 97), Reply]).await, Outcome::Ok(NodeId(0)));
    let error = end(&node, &[SendPadding(0, 98)]).await;
    assert_eq!(error.to_string(), format!("a message {expected}"));
}

#[test]
fn wrong_settings_are_refused() {
    let folder = tempfile::tempdir().unwrap();
    for (me, addresses, expected) in [
        (0, &[][..], "the list has 0 nodes"),
        (1, &["127.0.0.1:0"], "the node's ID is 1"),
        (0, &["127.0.0.1"], "HOST:PORT"),
        (0, &["127.0.0.1:0", "127.0.0.1:0"], "two nodes have the address"),
        (0, &["0.0.0.0:0"], "allow_unauthenticated_peers"),
    ] {
        let nodes = addresses.iter().map(|address| (*address, ()));
        let settings = Settings::new("test", NodeId(me), nodes, folder.path());
        let started =
            Node::<Script>::create(&settings).and_then(|()| Node::<Script>::open(settings));
        let error = started.unwrap_err();
        assert!(matches!(&error, Error::Invalid(text) if text.contains(expected)), "{error}");
    }
}

#[test]
fn a_node_that_needs_a_simulated_machine_is_refused() {
    #[derive(Debug)]
    struct Program;

    impl Protocol for Program {
        type Config = ();
        type Message = Never;
        type Timer = Never;
        type Request = Never;
        type Reply = Never;
        type Record = Never;
        const MACHINE: Option<MachineHooks<Self>> = Some(MachineHooks::DEFAULT);

        fn new(_: NodeId, _: &Cluster<()>) -> Self {
            Self
        }

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
            match message {}
        }
    }

    let created = Node::<Program>::create(&Machines::new(1).settings(0));
    assert!(matches!(created, Err(Error::Invalid(text)) if text.contains("state machine")));
}
