//! Tests that the start-up handshake and message forwarding work as in Maelstrom.

use serde_json::json;

use crate::{init_ok, scripted_program, sweep, to, violation};

const ONE_REQUEST: &str = "
network: { latency: 1ms }
clients: { count: 1 }
script: [{ at: 0s, by: c1, do: echo 7 }]
run: { for: 6s, seeds: 0..1 }
expect: { always: [well_formed] }";

#[test]
fn a_request_waits_for_the_replies_to_init_and_topology() {
    // The node replies to `init` only after a round trip to n1. The client's request arrives during that round trip.
    let topology_ok = to("c0", json!({ "type": "topology_ok", "in_reply_to": 2 }));
    let greeting = |node| to(node, json!({ "type": "hello" }));
    let late = [
        vec![greeting("n1")],
        vec![init_ok()],
        vec![topology_ok.clone()],
        vec![to("x", json!("$"))],
    ];
    let other = [vec![init_ok()], vec![topology_ok], vec![greeting("n0")]];
    let scenario = format!("config: {{ topology: line }}{ONE_REQUEST}");
    let message =
        violation(&sweep(&[scripted_program(&late), scripted_program(&other)], &scenario));
    let fourth = r#"{"body":{"src":"c1","dest":"n0","body":{"echo":7,"type":"echo","msg_id":1}},"#;
    assert!(message.contains(fourth), "{message}");
}

#[test]
fn a_missing_or_wrong_reply_to_init_is_named() {
    let silent = violation(&sweep(&[scripted_program(&[])], ONE_REQUEST));
    assert!(silent.contains("the program on n0 did not reply to `init` within 5s"), "{silent}");
    let error = to("c0", json!({ "type": "error", "in_reply_to": 1 }));
    let wrong = violation(&sweep(&[scripted_program(&[vec![error]])], ONE_REQUEST));
    assert!(wrong.contains("replied to `init` with a type other than `init_ok`"), "{wrong}");
}

#[test]
fn a_request_that_is_forwarded_as_it_is_comes_from_its_client() {
    let forward = json!({ "src": "c1", "dest": "n1", "body": { "type": "echo" } });
    let proxy = scripted_program(&[vec![init_ok()], vec![forward]]);
    let shows = scripted_program(&[vec![init_ok()], vec![to("x", json!("$"))]]);
    let message = violation(&sweep(&[proxy.clone(), shows], ONE_REQUEST));
    assert!(message.contains(r#"{"src":"c1","dest":"n1","body":{"type":"echo"}}"#), "{message}");

    let reply = to("c1", json!({ "type": "echo_ok", "echo": 7, "in_reply_to": 1 }));
    let summary = sweep(&[proxy, scripted_program(&[vec![init_ok()], vec![reply]])], ONE_REQUEST);
    assert_eq!((violation(&summary), summary.latencies.count()), (String::new(), 1));
}
