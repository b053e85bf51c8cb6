//! The interface that front ends rely on. The behaviour of the sockets is compared with the real
//! kernel by the conformance tests of `sim-tokio`.

use super::*;

/// Delivers all packets between two nodes, and returns the other events of each.
fn exchange(nodes: &mut [Network; 2]) -> [Vec<String>; 2] {
    let mut seen = [Vec::new(), Vec::new()];
    while let Some((from, event)) = (0..2).find_map(|node| Some((node, nodes[node].next_event()?)))
    {
        match event {
            Event::Send(to, packet) => nodes[to.index()].on_packet(NodeId(from as u32), packet),
            other => seen[from].push(format!("{other:?}").split('(').take(2).collect()),
        }
    }
    seen
}

fn pair() -> [Network; 2] {
    [0, 1].map(|node| Network::new(NodeId(node), 2, &["a", "b"], node.into()))
}

#[test]
fn an_event_announces_each_operation_that_no_longer_waits() {
    let mut nodes = pair();
    let server = SocketAddr::new(nodes[1].lookup("a").unwrap(), 80);
    let listener = nodes[0].listen(server, 1).unwrap();
    let client = nodes[1].connect(0, nodes[1].route(server).unwrap()).unwrap();
    assert_eq!(nodes[0].accept(listener), Err(Errno::Again.into()));
    assert_eq!(nodes[1].write(client, b"hello"), Err(Errno::Again.into()));
    let [at_server, at_client] = exchange(&mut nodes);
    assert!(at_server.contains(&"ReadableListener".into()), "{at_server:?}");
    assert!(at_client.contains(&"WritableStream".into()), "{at_client:?}");

    let accepted = nodes[0].accept(listener).unwrap();
    assert_eq!(nodes[0].peer_address(accepted), nodes[1].local_address(client));
    assert_eq!(nodes[0].read(accepted, 1, |_| {}), Err(Errno::Again.into()));
    assert_eq!(nodes[1].write(client, b"hello"), Ok(5));
    nodes[1].close(client);
    let [at_server, at_client] = exchange(&mut nodes);
    assert_eq!(at_server, ["ReadableStream"; 2], "for the bytes, and for the end");
    assert_eq!(at_client.last().unwrap(), "GoneStream");
    let mut bytes: Vec<u8> = Vec::new();
    (0..6).for_each(|_| nodes[0].read(accepted, 1, |piece| bytes.extend(piece)).unwrap());
    assert_eq!(bytes, b"hello");
}

#[test]
fn a_connection_without_an_answer_times_out_as_on_linux() {
    let [mut node, _] = pair();
    let stream = node.connect(0, node.route(([10, 0, 0, 2], 80).into()).unwrap()).unwrap();
    let mut now = Time::ZERO;
    while let Some(due) = node.timer() {
        now = due;
        node.set_time(now);
        node.on_timer(now);
    }
    assert_eq!((node.take_error(stream), now.as_nanos()), (Some(Errno::TimedOut), 127_000_000_000));
}
