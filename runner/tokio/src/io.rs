//! Re-exports tokio's I/O traits and utilities, and simulates the standard streams.

mod operation;
mod read_ext;
mod write_ext;

use std::io::Write as _;
use std::pin::Pin;
use std::task::{Context, Poll};

#[doc(no_inline)]
pub use tokio::io::*;

pub use self::read_ext::AsyncReadExt;
pub use self::write_ext::AsyncWriteExt;

/// A node's standard input, which is always at end of file.
#[derive(Debug)]
pub struct Stdin(());

/// Returns the node's standard input.
#[must_use]
pub const fn stdin() -> Stdin {
    Stdin(())
}

impl AsyncRead for Stdin {
    fn poll_read(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        _: &mut ReadBuf<'_>,
    ) -> Poll<Result<()>> {
        Poll::Ready(Ok(()))
    }
}

macro_rules! outputs {
    ($($type:ident $name:ident $about:literal),+) => {
        $(
            #[doc = concat!("The standard ", $about, " of a node, which goes into the trace.")]
            #[derive(Debug)]
            pub struct $type(());

            #[doc = concat!("The standard ", $about, " of a node.")]
            #[must_use]
            pub const fn $name() -> $type {
                $type(())
            }

            impl AsyncWrite for $type {
                fn poll_write(
                    self: Pin<&mut Self>,
                    _: &mut Context<'_>,
                    bytes: &[u8],
                ) -> Poll<std::io::Result<usize>> {
                    let is_taken = crate::kernel::try_with(|kernel| kernel.escape_monitor.takes_output(bytes)) == Some(true);
                    Poll::Ready(if is_taken { Ok(bytes.len()) } else { std::io::$name().write(bytes) })
                }

                fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<std::io::Result<()>> {
                    Poll::Ready(std::io::$name().flush())
                }

                fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<std::io::Result<()>> {
                    Poll::Ready(Ok(()))
                }
            }
        )+
    };
}
outputs!(Stdout stdout "output", Stderr stderr "error");
