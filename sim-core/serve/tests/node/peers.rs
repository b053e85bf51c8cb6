//! Peers that restart, stop reading, belong to another cluster or send garbage.

use std::net::TcpListener;

use sim_core::NodeId;
use sim_serve::Outcome;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

use crate::script::Action::*;
use crate::{FOREVER, Machines, ask, eventually, start, state};

const PING: u8 = 0xF5;

/// Takes the place of a node, and returns the next connection to it with its first packet.
async fn accept(listener: &TcpListener) -> std::io::Result<(TcpStream, Vec<u8>)> {
    listener.set_nonblocking(true)?;
    let (mut stream, _) =
        tokio::net::TcpListener::from_std(listener.try_clone()?)?.accept().await?;
    let length = stream.read_u32().await?;
    let mut packet = vec![0; length as usize];
    stream.read_exact(&mut packet).await?;
    Ok((stream, [&length.to_be_bytes()[..], &packet].concat()))
}

/// Sends bytes to a node, waits until it disconnects, and returns its response.
async fn disconnects(listener: &TcpListener, bytes: &[u8]) -> std::io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect(listener.local_addr()?).await?;
    stream.write_all(bytes).await?;
    let mut response = Vec::new();
    // A reset counts too.
    _ = timeout(FOREVER, stream.read_to_end(&mut response)).await?;
    Ok(response)
}

fn packet(contents: &[u8]) -> Vec<u8> {
    let length = contents.len() as u32 + 4;
    [&length.to_be_bytes(), contents, &crc32fast::hash(contents).to_le_bytes()].concat()
}

#[tokio::test]
async fn a_peer_that_restarts_is_connected_again() {
    let machines = Machines::new(2);
    let (first, mut second) = (machines.start(0), machines.start(1));
    for _ in 0..3 {
        eventually(async || {
            ask(&first, &[Send(1, vec![]), Reply]).await;
            state(&second).await.messages > 0
        })
        .await;
        drop(second);
        second = machines.restart(1);
    }
}

#[tokio::test]
async fn a_peer_that_does_not_read_does_not_block_the_node() {
    let machines = Machines::new(2);
    let node = machines.start(0);
    let (mut stream, _) = accept(&machines.listeners[1]).await.unwrap();
    for _ in 0..40 {
        _ = stream.write_u8(PING).await;
        assert_eq!(ask(&node, &[SendPadding(1, 1 << 20), Reply]).await, Outcome::Ok(NodeId(0)));
    }
    // Without further pings, the node gives up on the connection, and drops what it had queued.
    let (_, hello) = accept(&machines.listeners[1]).await.unwrap();
    assert!(hello.windows(4).any(|name| name == b"test"));
    let received = tokio::io::copy(&mut stream, &mut tokio::io::sink()).await.unwrap_or(0);
    assert!(received < 40 << 20, "{received}");
}

#[tokio::test]
async fn a_peer_of_another_cluster_or_version_is_disconnected() {
    for (cluster, version) in [("other", 0), ("test", 1)] {
        let machines = Machines::new(2);
        let stranger = start(machines.settings_in(cluster, 1).version(version));
        let (_, hello) = accept(&machines.listeners[0]).await.unwrap();
        drop(stranger);
        let node = machines.start(0);
        let message = [hello, packet(&[1, 0])].concat();
        assert_eq!(disconnects(&machines.listeners[0], &message).await.unwrap(), []);
        assert_eq!(state(&node).await.messages, 0);
    }
}

#[tokio::test]
async fn a_peer_that_sends_garbage_is_disconnected() {
    let machines = Machines::new(2);
    let peer = machines.start(1);
    let (_, hello) = accept(&machines.listeners[0]).await.unwrap();
    drop(peer);
    let node = machines.start(0);
    let empty_message = packet(&[1, 0]);
    let mut altered = empty_message.clone();
    *altered.last_mut().unwrap() ^= 1;
    let garbage = [
        b"GET / HTTP/1.1\r\n\r\n".to_vec(),
        vec![0; 4],
        altered,
        packet(&[99]),
        packet(&[1, 1, 99]),
        packet(&[1, 0, 0]),
        // A request from a client of the receiver, a reply without a body, and a redirect to a tenth node.
        packet(&[2, 0, 1, 0]),
        packet(&[3, 0, 1]),
        packet(&[4, 0, 1, 1, 9]),
        hello.clone(),
    ];
    for (earlier, garbage) in garbage.iter().enumerate() {
        let bytes = [&hello[..], &empty_message, garbage, &empty_message].concat();
        disconnects(&machines.listeners[0], &bytes).await.unwrap();
        assert_eq!(state(&node).await.messages, earlier + 1, "{garbage:?}");
    }
    for instead_of_hello in &garbage[..garbage.len() - 1] {
        assert_eq!(disconnects(&machines.listeners[0], instead_of_hello).await.unwrap(), []);
    }
    assert_eq!(ask(&node, &[Reply]).await, Outcome::Ok(NodeId(0)));
}
