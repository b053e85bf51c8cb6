//! The IDs, retries and outcomes of requests.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::join_all;
use sim_core::NodeId;
use sim_serve::Outcome;

use crate::script::Action::{self, *};
use crate::{Machines, ask, ask_within, eventually, start, state};

const BRIEFLY: Duration = Duration::from_millis(50);

fn on(node: u32, action: Action) -> Action {
    On(node, Box::new(action))
}

#[tokio::test]
async fn a_request_keeps_its_id_after_a_redirect() {
    let machines = Machines::new(3);
    let nodes = [0, 1, 2].map(|node| machines.start(node));
    let actions = [on(0, Redirect(Some(2))), on(1, Redirect(Some(2))), on(2, Reply)];
    for node in &nodes {
        assert_eq!(ask(node, &actions).await, Outcome::Ok(NodeId(2)));
    }
    let answered = state(&nodes[2]).await.requests;
    assert_eq!(Vec::from_iter(answered.iter().map(ToString::to_string)), ["c1#1", "c2#1", "c3#1"]);
    assert_eq!(state(&nodes[0]).await.requests[0], answered[0]);
}

#[tokio::test]
async fn a_request_keeps_its_id_when_a_node_is_silent() {
    let machines = Machines::new(2);
    let nodes = [0, 1].map(|node| start(machines.settings(node).retry_after(BRIEFLY)));
    assert_eq!(ask(&nodes[0], &[on(1, Reply)]).await, Outcome::Ok(NodeId(1)));
    let seen = [state(&nodes[0]).await.requests, state(&nodes[1]).await.requests].concat();
    assert!(seen.len() >= 2 && seen.iter().all(|id| *id == seen[0]), "{seen:?}");
}

#[tokio::test]
async fn a_request_is_only_refused_if_no_attempt_is_unanswered() {
    let machines = Machines::new(2);
    let nodes = [0, 1].map(|node| start(machines.settings(node).retry_after(BRIEFLY / 5)));
    assert_eq!(ask_within(&nodes[0], Duration::ZERO, &[Reply]).await, Outcome::Refused);
    assert_eq!(state(&nodes[0]).await.requests, []);
    // The first node is silent, so the redirects of the second prove nothing.
    eventually(async || {
        let before = state(&nodes[0]).await.requests.len();
        let outcome = ask_within(&nodes[0], BRIEFLY, &[on(1, Redirect(None))]).await;
        let was_sent = state(&nodes[0]).await.requests.len() > before;
        assert_eq!(outcome, if was_sent { Outcome::Unknown } else { Outcome::Refused });
        !state(&nodes[1]).await.requests.is_empty()
    })
    .await;
    // The nodes redirect to each other. The outcome is only unknown if the deadline finds an attempt on its way.
    let in_circles = [on(0, Redirect(Some(1))), on(1, Redirect(Some(0)))];
    eventually(async || {
        let before = state(&nodes[1]).await.requests.len();
        ask_within(&nodes[0], BRIEFLY, &in_circles).await == Outcome::Refused
            && state(&nodes[1]).await.requests.len() > before
    })
    .await;
}

#[tokio::test]
async fn the_pool_is_bounded_and_each_client_has_one_request() {
    let machines = Machines::new(1);
    let node = machines.start(0);
    let unanswered = join_all((0..300).map(|_| ask(&node, &[])));
    let checks = async {
        eventually(async || state(&node).await.requests.len() >= 256).await;
        assert_eq!(ask_within(&node, BRIEFLY, &[Reply]).await, Outcome::Refused);
        let ids = state(&node).await.requests;
        assert_eq!(ids.len(), 256);
        assert!(BTreeSet::from_iter(ids.iter().map(|id| id.client.0)).into_iter().eq(0..256));
    };
    tokio::select! { () = checks => {}, outcomes = unanswered => panic!("{outcomes:?}") }
    assert_eq!(ask(&node, &[Reply]).await, Outcome::Ok(NodeId(0)), "dropping frees the clients");
}
