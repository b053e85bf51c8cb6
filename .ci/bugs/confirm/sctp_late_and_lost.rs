//! Shows that sctp-proto closes an association when a delayed INIT arrives, and cannot close streams after a lost packet.
//!
//! Save this file in `tests/` of a new crate, and run `cargo add sctp-proto@=0.11.0` and `cargo test`. Two tests fail because
//! of these bugs, and the control without a loss passes. The addresses are only labels, so no socket is opened.

use sctp_proto::*;
use std::{
    net::SocketAddr,
    sync::Arc,
    time::{Duration, Instant},
};

fn out(association: &mut Association, now: Instant) -> Vec<Vec<u8>> {
    std::iter::from_fn(|| association.poll_transmit(now))
        .flat_map(|it| match it.payload {
            Payload::RawEncode(packets) => packets,
            _ => unreachable!(),
        })
        .map(|packet| packet.to_vec())
        .collect()
}

#[test]
fn a_delayed_init_is_harmless() {
    let peer: SocketAddr = "127.0.0.1:5000".parse().unwrap();
    let mut now = Instant::now();
    let mut client_end = Endpoint::new(Arc::default(), None);
    let mut server_end = Endpoint::new(Arc::default(), Some(Arc::new(ServerConfig::new())));
    let (_, mut client) = client_end.connect(now, ClientConfig::new(), peer).unwrap();
    let delayed = out(&mut client, now).remove(0);
    now += Duration::from_secs(3);
    client.handle_timeout(now);
    let repeated = out(&mut client, now).remove(0);
    let Some((_, DatagramEvent::NewAssociation(mut server))) =
        server_end.handle(now, peer, None, None, repeated.into())
    else {
        panic!()
    };
    let deliver = |end: &mut Endpoint, to: &mut Association, packets: Vec<Vec<u8>>| {
        for packet in packets {
            if let Some((_, DatagramEvent::AssociationEvent(event))) =
                end.handle(now, peer, None, None, packet.into())
            {
                to.handle_event(event);
            }
        }
    };
    for _ in 0..2 {
        deliver(&mut client_end, &mut client, out(&mut server, now));
        deliver(&mut server_end, &mut server, out(&mut client, now));
    }
    assert!(
        matches!(server.poll(), Some(Event::Connected))
            && matches!(client.poll(), Some(Event::Connected))
    );
    deliver(&mut server_end, &mut server, vec![delayed]);
    assert!(
        !server.is_closed(),
        "{:?}, and sends {} packets",
        server.poll(),
        out(&mut server, now).len()
    );
}

/// An endpoint, its association, and the results of its resets.
struct Peer(Endpoint, Association, Vec<String>);

fn deliver(from: &mut Peer, to: &mut Peer, now: Instant) -> usize {
    let packets = out(&mut from.1, now);
    for packet in &packets {
        let peer = "127.0.0.1:5000".parse().unwrap();
        if let Some((_, DatagramEvent::AssociationEvent(event))) =
            to.0.handle(now, peer, None, None, packet.clone().into())
        {
            to.1.handle_event(event);
        }
        while let Some(event) = to.1.poll() {
            match event {
                Event::Stream(StreamEvent::Readable { id }) => {
                    while let Ok(Some(_)) = to.1.stream(id).and_then(|mut it| it.read()) {}
                }
                Event::Stream(
                    it @ (StreamEvent::ResetComplete { .. } | StreamEvent::ResetFailed { .. }),
                ) => to.2.push(format!("{it:?}")),
                _ => {}
            }
        }
    }
    packets.len()
}

fn run(a: &mut Peer, b: &mut Peer, now: &mut Instant, seconds: u32) {
    while deliver(a, b, *now) + deliver(b, a, *now) > 0 {}
    for _ in 0..seconds {
        *now += Duration::from_secs(1);
        a.1.handle_timeout(*now);
        b.1.handle_timeout(*now);
        while deliver(a, b, *now) + deliver(b, a, *now) > 0 {}
    }
}

fn close_three_streams(loses_one_packet: bool) {
    let peer: SocketAddr = "127.0.0.1:5000".parse().unwrap();
    let mut now = Instant::now();
    let mut end = Endpoint::new(Arc::default(), None);
    let (_, client) = end.connect(now, ClientConfig::new(), peer).unwrap();
    let mut a = Peer(end, client, vec![]);
    let mut end = Endpoint::new(Arc::default(), Some(Arc::new(ServerConfig::new())));
    let Some((_, DatagramEvent::NewAssociation(server))) =
        end.handle(now, peer, None, None, out(&mut a.1, now).remove(0).into())
    else {
        panic!()
    };
    let mut b = Peer(end, server, vec![]);
    run(&mut a, &mut b, &mut now, 1);
    for id in 1..=3 {
        a.1.open_stream(id, PayloadProtocolIdentifier::Binary).unwrap().write(b"x").unwrap();
    }
    run(&mut a, &mut b, &mut now, 5);
    b.1.open_stream(0, PayloadProtocolIdentifier::Binary).unwrap().write(b"y").unwrap();
    if loses_one_packet {
        assert_eq!(out(&mut b.1, now).len(), 1);
    }
    for (id, seconds) in [(1, 0), (2, 600), (3, 600)] {
        a.1.stream(id).unwrap().close().unwrap();
        run(&mut a, &mut b, &mut now, seconds);
    }
    let all = [1, 2, 3].map(|id| format!("ResetComplete {{ id: {id} }}")).to_vec();
    assert_eq!((&a.2, &b.2), (&all, &all));
}

#[test]
fn streams_close_without_loss() {
    close_three_streams(false);
}

#[test]
fn streams_close_after_one_lost_packet() {
    close_three_streams(true);
}
