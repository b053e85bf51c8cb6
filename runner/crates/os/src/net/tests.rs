//! Tests the events and timers of the network stack. Socket behaviour is compared with the real kernel separately, in
//! the conformance tests of `sim-tokio`.

use sim_core::Duration;
use sim_core::internal::fault::ConnectionBreak;

use super::*;

/// Delivers all pending packets between two nodes. Returns each node's events, except for the events that send a
/// packet.
fn exchange(nodes: &mut [NetworkStack; 2]) -> [Vec<String>; 2] {
    let mut seen = [Vec::new(), Vec::new()];
    while let Some((from, event)) = (0..2).find_map(|node| Some((node, nodes[node].next_event()?)))
    {
        match event {
            NetworkEvent::Send(to, packet) => {
                nodes[to.index()].on_packet(NodeId(from as u32), packet)
            }
            other => seen[from].push(format!("{other:?}").split('(').take(2).collect()),
        }
    }
    seen
}

fn pair() -> [NetworkStack; 2] {
    [0, 1].map(|node| NetworkStack::new(NodeId(node), 2, &["a", "b"], node.into()))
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

/// Connects the second node to the first, and returns both ends of the connection.
fn connect(nodes: &mut [NetworkStack; 2]) -> [StreamId; 2] {
    let server = ([10, 0, 0, 1], 80).into();
    let listener = nodes[0].listen(server, 1).unwrap();
    let client = nodes[1].connect(0, nodes[1].route(server).unwrap()).unwrap();
    exchange(nodes);
    [nodes[0].accept(listener).unwrap(), client]
}

/// Advances a node's clock to its next timer and fires that timer. Returns the new time in milliseconds.
fn fire(node: &mut NetworkStack) -> Option<u64> {
    let now = node.timer()?;
    node.set_time(now);
    node.on_timer(now);
    Some(now.as_nanos() / 1_000_000)
}

#[test]
fn fast_recovery_resends_all_lost_segments_after_one_timeout() {
    for (mut nodes, expected) in [(pair(), 1), (pair().map(NetworkStack::with_fast_recovery), 10)] {
        let [server, client] = connect(&mut nodes);
        (0..10).for_each(|_| assert_eq!(nodes[1].write(client, b"x"), Ok(1)));
        while nodes[1].next_event().is_some() {}
        assert_eq!(fire(&mut nodes[1]), Some(200));
        exchange(&mut nodes);
        // Let the server send its delayed acknowledgement.
        nodes[0].plan_timer();
        fire(&mut nodes[0]);
        exchange(&mut nodes);
        assert_eq!(nodes[0].connection(server).unread(), expected);
    }
}

const KEEPALIVE: TcpTimeouts = TcpTimeouts {
    keepalive: Some(KeepaliveSettings {
        idle: Duration::from_secs(10),
        interval: Duration::from_secs(2),
        probes: 3,
    }),
    user: None,
};

#[test]
fn keepalive_probes_spare_a_live_peer_and_notice_a_restart() {
    let mut nodes = pair();
    let [_, client] = connect(&mut nodes);
    nodes[1].set_timeouts(client, KEEPALIVE);
    let wait = |nodes: &mut [NetworkStack; 2]| {
        for _ in 0..20 {
            fire(&mut nodes[1]);
            exchange(nodes);
        }
        nodes[1].take_error(client)
    };
    assert_eq!(wait(&mut nodes), None);
    [nodes[0], _] = pair();
    assert_eq!(wait(&mut nodes), Some(Errno::ConnReset));
}

#[test]
fn a_connection_to_a_silent_peer_ends_at_its_timeout() {
    let impatient = TcpTimeouts { user: Some(Duration::from_secs(2)), ..KEEPALIVE };
    let patient = TcpTimeouts { user: Some(Duration::from_secs(21)), ..KEEPALIVE };
    // A user timeout replaces the number of probes, but at least one is sent.
    for (timeouts, bytes, end) in [
        (KEEPALIVE, "", 16_000),
        (impatient, "x", 2_000),
        (impatient, "", 12_000),
        (patient, "", 22_000),
    ] {
        let mut nodes = pair();
        let [_, client] = connect(&mut nodes);
        nodes[1].set_timeouts(client, timeouts);
        nodes[1].write(client, bytes.as_bytes()).unwrap();
        assert_eq!(std::iter::from_fn(|| fire(&mut nodes[1])).last(), Some(end));
        assert_eq!(nodes[1].take_error(client), Some(Errno::TimedOut));
    }
}

#[test]
fn a_break_resets_both_ends_and_spares_new_and_local_connections() {
    for target in 0..2 {
        let mut nodes = pair();
        let ends = connect(&mut nodes);
        let own = SocketAddr::new(address(NodeId(target as u32)), 81);
        nodes[target].listen(own, 1).unwrap();
        let local = nodes[target].connect(0, nodes[target].route(own).unwrap()).unwrap();
        while nodes[target].deliver_local_packet() {}
        let opening =
            nodes[1].connect(0, nodes[1].route(([10, 0, 0, 1], 80).into()).unwrap()).unwrap();

        nodes[target].break_connections(ConnectionBreak::Reset);
        exchange(&mut nodes);
        for (node, end) in nodes.iter_mut().zip(ends) {
            assert_eq!(node.read(end, 1, |_| {}), Err(Errno::ConnReset.into()));
        }
        assert!(nodes[target].connection(local).is_established());
        assert!(nodes[1].connection(opening).is_established());
    }
}

#[test]
fn each_end_of_a_silenced_connection_can_only_time_out() {
    for (target, first) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
        let mut nodes = pair();
        let ends = connect(&mut nodes);
        nodes[target].break_connections(ConnectionBreak::Silent);
        assert!(exchange(&mut nodes).iter().all(Vec::is_empty));
        // The second end gets no reset either, although its peer has forgotten the connection by then.
        for end in [first, 1 - first] {
            assert_eq!(nodes[end].read(ends[end], 1, |_| {}), Err(Errno::Again.into()));
            assert_eq!(nodes[end].write(ends[end], b"x"), Ok(1));
            while fire(&mut nodes[end]).is_some() {
                exchange(&mut nodes);
            }
            assert_eq!(nodes[end].take_error(ends[end]), Some(Errno::TimedOut));
            nodes[end].close(ends[end]);
        }
        let server = nodes[1].route(([10, 0, 0, 1], 80).into()).unwrap();
        let again = nodes[1].connect(0, server).unwrap();
        exchange(&mut nodes);
        assert!(nodes[1].connection(again).is_established());
    }
}

/// Drops the packets of a node as if their address had no machine, until a stream fails. Returns the time in milliseconds.
fn fail_without_peer(node: &mut NetworkStack, stream: StreamId) -> u64 {
    let mut now = 0;
    while !node.connection(stream).has_error() {
        while let Some(event) = node.next_event() {
            if let NetworkEvent::Send(to, packet) = event {
                node.on_missing_peer(to, &packet);
            }
        }
        now = fire(node).unwrap();
    }
    assert_eq!(node.take_error(stream), Some(Errno::HostUnreach));
    now
}

#[test]
fn a_missing_peer_ends_a_handshake_soon_and_a_connection_at_its_timeout() {
    let [mut node, _] = pair();
    let stream = node.connect(0, node.route(([10, 0, 0, 2], 80).into()).unwrap()).unwrap();
    assert_eq!(fail_without_peer(&mut node, stream), 3_000);

    let mut nodes = pair();
    let [_, client] = connect(&mut nodes);
    nodes[1].write(client, b"x").unwrap();
    assert!(fail_without_peer(&mut nodes[1], client) > 900_000);
}
