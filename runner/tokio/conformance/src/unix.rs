//! Unix sockets.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use crate::Notes;

pub(crate) async fn pairs(notes: Notes) {
    let [(a, b), (c, d)] = [(); 2].map(|()| UnixStream::pair().expect("there are sockets left"));
    for (mut from, mut to, text) in [(a, b, "forwards"), (d, c, "backwards")] {
        from.write_all(text.as_bytes()).await.expect("it is connected");
        drop(from);
        let mut received = String::new();
        to.read_to_string(&mut received).await.expect("it ends normally");
        notes.add(received);
    }
}
