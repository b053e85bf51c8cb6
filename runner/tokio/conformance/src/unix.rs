//! Conformance programs for Unix sockets.

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;

use crate::OutputLog;

pub(crate) async fn pairs(notes: OutputLog) {
    let [(a, b), (c, d)] =
        [(); 2].map(|()| UnixStream::pair().expect("a socket pair can be created"));
    for (mut from, mut to, text) in [(a, b, "forwards"), (d, c, "backwards")] {
        from.write_all(text.as_bytes()).await.expect("the socket is connected");
        drop(from);
        let mut received = String::new();
        to.read_to_string(&mut received).await.expect("the stream ends cleanly");
        notes.add(received);
    }
}
