//! Conformance programs for UDP over the loopback interface.

use std::time::Duration;

use tokio::net::UdpSocket;
use tokio::time::{sleep, timeout};

use crate::OutputLog;

async fn open() -> UdpSocket {
    UdpSocket::bind("127.0.0.1:0").await.expect("a port is free")
}

pub(crate) async fn peers(notes: OutputLog) {
    let (one, two, three) = (open().await, open().await, open().await);
    let [first, second] = [&one, &two].map(|it| it.local_addr().expect("the socket is bound"));
    notes.add(format!("{:?}", one.peer_addr().expect_err("the socket is not connected").kind()));
    one.connect(second).await.expect("the address is reachable");
    two.connect(first).await.expect("the address is reachable");
    // A connected socket ignores datagrams from other senders.
    three.send_to(b"no", second).await.expect("the handle is open");
    one.send(b"hello").await.expect("the socket is connected");
    let mut bytes = [0; 3];
    notes.add(two.peek(&mut bytes).await.expect("the handle is open"));
    notes.add(two.recv_from(&mut bytes).await.expect("the handle is open") == (3, first));
    notes.add(two.try_recv(&mut bytes).is_err());
    // A socket can be reconnected to a different peer.
    two.connect(three.local_addr().expect("the socket is bound"))
        .await
        .expect("the address is reachable");
    two.send(b"").await.expect("the socket is connected");
    notes.add(three.recv_from(&mut bytes).await.expect("the handle is open") == (0, second));
}

pub(crate) async fn refusals(notes: OutputLog) {
    let closed = open().await.local_addr().expect("the socket is bound");
    let socket = open().await;
    let mut bytes = [0; 9];
    // Only a connected socket gets an error when the destination port is closed.
    socket.send_to(b"hello", closed).await.expect("the handle is open");
    let received = timeout(Duration::from_millis(50), socket.recv_from(&mut bytes)).await;
    notes.add(received.is_err());
    socket.connect(closed).await.expect("the address is reachable");
    socket.send(b"hello").await.expect("the socket is connected");
    notes.add(format!(
        "{:?}",
        socket.recv(&mut bytes).await.expect_err("the port is closed").kind()
    ));
    socket.send(b"hello").await.expect("the earlier error was cleared");
    sleep(Duration::from_millis(50)).await;
    notes.add(format!("{:?}", socket.send(b"hello").await.expect_err("the port is closed").kind()));
}
