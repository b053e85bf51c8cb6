//! The methods of tokio's `AsyncWriteExt`, with their caller's position.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll};

use bytes::Buf;
use tokio::io::{AsyncWrite, AsyncWriteExt as Real};

use super::operation::{Operation, poll_once, transfer_all};

macro_rules! numbers {
    ($($name:ident $number:ident $to_bytes:ident,)+) => {$(
        #[doc = concat!("Writes the bytes of [`", stringify!($number), "::", stringify!($to_bytes), "`].")]
        #[track_caller]
        fn $name(&mut self, n: $number) -> Operation<'_, Self, ([u8; size_of::<$number>()], usize), ()>
        where
            Self: Unpin,
        {
            Operation::write(self, (n.$to_bytes(), 0), |writer, (bytes, done), cx| drain(writer, bytes, done, cx))
        }
    )+};
}

/// Adds the same methods to every [`AsyncWrite`] as [tokio's trait](tokio::io::AsyncWriteExt) does.
pub trait AsyncWriteExt: AsyncWrite {
    /// Writes some bytes, and returns their number.
    #[track_caller]
    fn write<'a>(&'a mut self, src: &'a [u8]) -> Operation<'a, Self, &'a [u8], usize>
    where
        Self: Unpin,
    {
        Operation::write(self, src, |writer, src, cx| Pin::new(writer).poll_write(cx, src))
    }

    /// Writes some bytes from several buffers, and returns their number.
    #[track_caller]
    fn write_vectored<'a, 'b>(
        &'a mut self,
        bufs: &'a [IoSlice<'b>],
    ) -> Operation<'a, Self, &'a [IoSlice<'b>], usize>
    where
        Self: Unpin,
    {
        Operation::write(self, bufs, |writer, bufs, cx| {
            Pin::new(writer).poll_write_vectored(cx, bufs)
        })
    }

    /// Writes some bytes, advances the buffer, and returns their number.
    #[track_caller]
    fn write_buf<'a, B: Buf>(&'a mut self, src: &'a mut B) -> Operation<'a, Self, &'a mut B, usize>
    where
        Self: Sized + Unpin,
    {
        Operation::write(self, src, |writer, src, cx| poll_once(Real::write_buf(writer, *src), cx))
    }

    /// Writes until the buffer is empty.
    #[track_caller]
    fn write_all_buf<'a, B: Buf>(&'a mut self, src: &'a mut B) -> Operation<'a, Self, &'a mut B, ()>
    where
        Self: Sized + Unpin,
    {
        Operation::write(self, src, |writer, src, cx| {
            poll_once(Real::write_all_buf(writer, *src), cx)
        })
    }

    /// Writes all bytes.
    #[track_caller]
    fn write_all<'a>(&'a mut self, src: &'a [u8]) -> Operation<'a, Self, (&'a [u8], usize), ()>
    where
        Self: Unpin,
    {
        Operation::write(self, (src, 0), |writer, (bytes, done), cx| drain(writer, bytes, done, cx))
    }

    numbers! {
        write_u8 u8 to_be_bytes,
        write_i8 i8 to_be_bytes,
        write_u16 u16 to_be_bytes, write_u16_le u16 to_le_bytes,
        write_i16 i16 to_be_bytes, write_i16_le i16 to_le_bytes,
        write_u32 u32 to_be_bytes, write_u32_le u32 to_le_bytes,
        write_i32 i32 to_be_bytes, write_i32_le i32 to_le_bytes,
        write_u64 u64 to_be_bytes, write_u64_le u64 to_le_bytes,
        write_i64 i64 to_be_bytes, write_i64_le i64 to_le_bytes,
        write_u128 u128 to_be_bytes, write_u128_le u128 to_le_bytes,
        write_i128 i128 to_be_bytes, write_i128_le i128 to_le_bytes,
        write_f32 f32 to_be_bytes, write_f32_le f32 to_le_bytes,
        write_f64 f64 to_be_bytes, write_f64_le f64 to_le_bytes,
    }

    /// Passes on all buffered bytes.
    #[track_caller]
    fn flush(&mut self) -> Operation<'_, Self, (), ()>
    where
        Self: Unpin,
    {
        Operation::write(self, (), |writer, (), cx| Pin::new(writer).poll_flush(cx))
    }

    /// Flushes and closes the stream for writing.
    #[track_caller]
    fn shutdown(&mut self) -> Operation<'_, Self, (), ()>
    where
        Self: Unpin,
    {
        Operation::write(self, (), |writer, (), cx| Pin::new(writer).poll_shutdown(cx))
    }
}

impl<W: AsyncWrite + ?Sized> AsyncWriteExt for W {}

/// Writes the `bytes` after the first `done`.
fn drain<W: AsyncWrite + Unpin + ?Sized>(
    writer: &mut W,
    bytes: &[u8],
    done: &mut usize,
    cx: &mut Context<'_>,
) -> Poll<io::Result<()>> {
    let write = |from| Pin::new(&mut *writer).poll_write(cx, &bytes[from..]);
    transfer_all((done, bytes.len()), || io::ErrorKind::WriteZero.into(), write)
}
