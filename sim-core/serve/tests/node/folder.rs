//! What a folder keeps, and which folders a node refuses.

use std::fs;

use sim_core::NodeId;
use sim_serve::{Error, Node, Outcome, Settings};

use crate::script::Action::*;
use crate::script::Script;
use crate::{Machines, ask, state};

fn failure(settings: Settings<()>) -> Error {
    Node::<Script>::open(settings).expect_err("the folder is refused")
}

#[tokio::test]
async fn a_node_writes_after_a_restart() {
    let machines = Machines::new(1);
    let mut node = machines.start(0);
    assert_eq!(state(&node).await.restored, None, "the engine restores nothing at the first start");
    let mut ids = Vec::new();
    for (actions, expected) in [
        (vec![Reply], vec![]),
        (vec![Write(1), Write(2), Flush, Reply], vec![1, 2]),
        (vec![Write(3), Flush, Reply], vec![1, 2, 3]),
        (
            vec![Write(4), Checkpoint(vec![5]), Write(6), Flush, Write(7), Flush, Reply],
            vec![5, 6, 7],
        ),
        (vec![Checkpoint(vec![]), Flush, Reply], vec![]),
    ] {
        assert_eq!(ask(&node, &actions).await, Outcome::Ok(NodeId(0)));
        ids.extend(state(&node).await.requests);
        drop(node);
        node = machines.restart(0);
        assert_eq!(state(&node).await.restored, Some(expected));
    }
    assert!(ids.len() == 5 && ids.is_sorted_by(|one, next| one < next), "{ids:?}");
}

#[test]
fn opening_creates_nothing_and_creating_replaces_nothing() {
    let machines = Machines::new(1);
    assert!(matches!(failure(machines.settings(0)), Error::NotCreated(_)));
    assert_eq!(fs::read_dir(machines.folder.path()).unwrap().count(), 0);
    let node = machines.start(0);
    assert!(matches!(failure(machines.settings(0)), Error::Locked(_)));
    drop(node);
    assert!(matches!(Node::<Script>::create(&machines.settings(0)), Err(Error::AlreadyCreated(_))));
}

#[test]
fn the_folder_of_another_node_is_refused() {
    let machines = Machines::new(2);
    drop(machines.start(0));
    let folder = |node| machines.folder.path().join(node);
    let alone = Settings::new("test", NodeId(0), [("127.0.0.1:0", ())], folder("0"));
    let mismatch = |settings, expected| match failure(settings) {
        Error::Mismatch { difference, .. } => assert_eq!(difference, expected),
        other => panic!("{other}"),
    };
    let name = r#"the cluster name "test" instead of the cluster name "other""#;
    mismatch(machines.settings_in("other", 0), name);
    mismatch(alone, "the cluster size 2 instead of the cluster size 1");
    mismatch(machines.settings(0).version(2), "the version 0 instead of the version 2");
    fs::rename(folder("0"), folder("1")).unwrap();
    mismatch(machines.settings(1), "the node ID 0 instead of the node ID 1");
}

#[test]
fn a_damaged_log_stops_the_node_and_is_left_as_it_is() {
    let machines = Machines::new(1);
    drop(machines.start(0));
    let path = machines.folder.path().join("0/log");
    let mut log = fs::read(&path).unwrap();
    *log.last_mut().unwrap() ^= 1;
    fs::write(&path, &log).unwrap();
    assert!(matches!(failure(machines.settings(0)), Error::Damaged { .. }));
    assert_eq!(fs::read(&path).unwrap(), log);
}
