//! Conformance programs for TCP over the loopback interface.

use std::io::ErrorKind;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest};
use tokio::net::{lookup_host, TcpListener, TcpSocket, TcpStream};
use tokio::time::sleep;

use crate::OutputLog;

/// Opens a connection, and returns its client and server ends.
async fn connected() -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    let client = TcpStream::connect(listener.local_addr().expect("the socket is bound"));
    let (client, server) = tokio::join!(client, listener.accept());
    (client.expect("the server is listening"), server.expect("the server is listening").0)
}

/// Waits long enough for all packets to be delivered.
async fn wait_for_delivery() {
    sleep(Duration::from_millis(50)).await;
}

fn kind<T: std::fmt::Debug>(result: std::io::Result<T>) -> String {
    match result {
        Ok(value) => format!("{value:?}"),
        Err(error) => format!("{:?}", error.kind()),
    }
}

pub(crate) async fn addresses(notes: OutputLog) {
    let (client, server) = connected().await;
    notes.add(
        client.peer_addr().expect("the handle is open")
            == server.local_addr().expect("the handle is open"),
    );
    notes.add(server.peer_addr().expect("the handle is open").ip());
    let listener = TcpListener::bind("0.0.0.0:0").await.expect("a port is free");
    let port = listener.local_addr().expect("the socket is bound").port();
    notes.add(listener.local_addr().expect("the socket is bound").ip());
    notes.add(kind(TcpListener::bind(("127.0.0.1", port)).await.map(drop)));
    drop(listener);
    notes.add(kind(TcpStream::connect(("127.0.0.1", port)).await.map(drop)));
    let mut found = lookup_host("localhost:80").await.expect("localhost resolves");
    notes.add(found.all(|address| address.ip().is_loopback() && address.port() == 80));
}

/// After a half-close, the peer reads all earlier data and then EOF, and can still write.
pub(crate) async fn ends(notes: OutputLog) {
    let (mut client, mut server) = connected().await;
    client.write_all(b"hello").await.expect("the handle is open");
    client.shutdown().await.expect("the handle is open");
    notes.add(kind(client.write(b"more").await));
    let mut text = String::new();
    server.read_to_string(&mut text).await.expect("the stream ends cleanly");
    server.write_all(text.to_uppercase().as_bytes()).await.expect("the handle is open");
    drop(server);
    text.clear();
    client.read_to_string(&mut text).await.expect("the stream ends cleanly");
    notes.add(text);
}

pub(crate) async fn errors_of_broken_connections(notes: OutputLog) {
    // The peer has closed its socket. The first write provokes a reset, so the second write fails.
    let (mut client, server) = connected().await;
    drop(server);
    wait_for_delivery().await;
    notes.add(kind(client.write(b"one").await));
    wait_for_delivery().await;
    notes.add(kind(client.write(b"two").await));
    notes.add(kind(client.write(b"three").await));
    notes.add(kind(client.read(&mut [0; 9]).await));

    // The peer closes its socket with unread data, which sends a reset immediately.
    let (mut client, server) = connected().await;
    client.write_all(b"unread").await.expect("the handle is open");
    wait_for_delivery().await;
    drop(server);
    wait_for_delivery().await;
    notes.add(kind(client.read(&mut [0; 9]).await));
    notes.add(kind(client.read(&mut [0; 9]).await));
    notes.add(kind(client.write(b"one").await));

    // The peer again closes its socket with unread data, but this time the first operation after the reset is a write.
    let (mut client, server) = connected().await;
    client.write_all(b"unread").await.expect("the handle is open");
    wait_for_delivery().await;
    drop(server);
    wait_for_delivery().await;
    notes.add(kind(client.write(b"one").await));
    notes.add(kind(client.write(b"two").await));
    notes.add(kind(client.read(&mut [0; 9]).await));
}

pub(crate) async fn listeners_that_go(notes: OutputLog) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    let at = listener.local_addr().expect("the socket is bound");
    let mut client = TcpStream::connect(at).await.expect("connecting does not wait for `accept`");
    drop(listener);
    wait_for_delivery().await;
    notes.add(kind(client.read(&mut [0; 9]).await));
    let socket = TcpSocket::new_v4().expect("a socket can be created");
    socket.set_reuseaddr(true).expect("the socket is not bound yet");
    socket.bind(at).expect("the port is free again");
    notes.add(
        socket.listen(8).expect("the socket is bound").local_addr().expect("the socket is bound")
            == at,
    );
}

pub(crate) async fn readiness(notes: OutputLog) {
    let (client, mut server) = connected().await;
    let ready = client.ready(Interest::WRITABLE).await.expect("the handle is open");
    notes.add(format!("{} {}", ready.is_writable(), ready.is_readable()));
    server.write_all(b"x").await.expect("the handle is open");
    drop(server);
    wait_for_delivery().await;
    let ready = client.ready(Interest::READABLE).await.expect("the handle is open");
    notes.add(format!("{} {}", ready.is_readable(), ready.is_read_closed()));
}

pub(crate) async fn reads_without_waiting(notes: OutputLog) {
    let (mut client, server) = connected().await;
    let mut bytes = [0; 9];
    notes.add(
        server.try_read(&mut bytes).expect_err("no data has been sent").kind()
            == ErrorKind::WouldBlock,
    );
    client.write_all(b"hello").await.expect("the handle is open");
    server.readable().await.expect("the handle is open");
    notes.add(kind(server.peek(&mut bytes).await));
    let (mut reads, _writes) = server.into_split();
    let mut text = Vec::new();
    while text.len() < 5 {
        reads.readable().await.expect("the handle is open");
        // Ignore `WouldBlock`, because `readable` may return spuriously.
        let _ = reads.try_read_buf(&mut text);
    }
    notes.add(String::from_utf8_lossy(&text));
    drop(client);
    notes.add(kind(reads.read(&mut bytes).await));
}
