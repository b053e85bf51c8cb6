//! The methods of tokio's `AsyncReadExt`, with their caller's position.

use std::io;
use std::task::{Context, Poll, ready};

use bytes::BufMut;
use tokio::io::{AsyncRead, AsyncReadExt as Real, Chain, Take};

use super::operation::{Operation, poll_once, transfer_all};

macro_rules! numbers {
    ($($name:ident $number:ident $from_bytes:ident,)+) => {$(
        #[doc = concat!("Reads the bytes for [`", stringify!($number), "::", stringify!($from_bytes), "`].")]
        #[track_caller]
        fn $name(&mut self) -> Operation<'_, Self, ([u8; size_of::<$number>()], usize), $number>
        where
            Self: Unpin,
        {
            Operation::read(self, ([0; size_of::<$number>()], 0), |reader, (bytes, done), cx| {
                fill(reader, bytes, done, cx).map_ok(|()| $number::$from_bytes(*bytes))
            })
        }
    )+};
}

/// Adds the same methods to every [`AsyncRead`] as [tokio's trait](tokio::io::AsyncReadExt) does.
pub trait AsyncReadExt: AsyncRead {
    /// Continues with `next` at the end of this stream.
    fn chain<R: AsyncRead>(self, next: R) -> Chain<Self, R>
    where
        Self: Sized,
    {
        Real::chain(self, next)
    }

    /// Ends the stream after `limit` bytes.
    fn take(self, limit: u64) -> Take<Self>
    where
        Self: Sized,
    {
        Real::take(self, limit)
    }

    /// Reads some bytes, and returns their number.
    #[track_caller]
    fn read<'a>(&'a mut self, buf: &'a mut [u8]) -> Operation<'a, Self, &'a mut [u8], usize>
    where
        Self: Unpin,
    {
        Operation::read(self, buf, |reader, buf, cx| poll_once(Real::read(reader, buf), cx))
    }

    /// Appends some bytes to a buffer, and returns their number.
    #[track_caller]
    fn read_buf<'a, B: BufMut + ?Sized>(
        &'a mut self,
        buf: &'a mut B,
    ) -> Operation<'a, Self, &'a mut B, usize>
    where
        Self: Unpin,
    {
        Operation::read(self, buf, |reader, buf, cx| poll_once(Real::read_buf(reader, *buf), cx))
    }

    /// Fills the buffer, and returns its length.
    #[track_caller]
    fn read_exact<'a>(
        &'a mut self,
        buf: &'a mut [u8],
    ) -> Operation<'a, Self, (&'a mut [u8], usize), usize>
    where
        Self: Unpin,
    {
        Operation::read(self, (buf, 0), |reader, (buf, done), cx| {
            fill(reader, buf, done, cx).map_ok(|()| *done)
        })
    }

    numbers! {
        read_u8 u8 from_be_bytes,
        read_i8 i8 from_be_bytes,
        read_u16 u16 from_be_bytes, read_u16_le u16 from_le_bytes,
        read_i16 i16 from_be_bytes, read_i16_le i16 from_le_bytes,
        read_u32 u32 from_be_bytes, read_u32_le u32 from_le_bytes,
        read_i32 i32 from_be_bytes, read_i32_le i32 from_le_bytes,
        read_u64 u64 from_be_bytes, read_u64_le u64 from_le_bytes,
        read_i64 i64 from_be_bytes, read_i64_le i64 from_le_bytes,
        read_u128 u128 from_be_bytes, read_u128_le u128 from_le_bytes,
        read_i128 i128 from_be_bytes, read_i128_le i128 from_le_bytes,
        read_f32 f32 from_be_bytes, read_f32_le f32 from_le_bytes,
        read_f64 f64 from_be_bytes, read_f64_le f64 from_le_bytes,
    }

    /// Appends the rest of the stream to `buf`, and returns the number of bytes.
    #[track_caller]
    fn read_to_end<'a>(
        &'a mut self,
        buf: &'a mut Vec<u8>,
    ) -> Operation<'a, Self, (usize, &'a mut Vec<u8>), usize>
    where
        Self: Unpin,
    {
        Operation::read(self, (buf.len(), buf), |reader, (before, buf), cx| {
            poll_once(Real::read_to_end(reader, buf), cx).map_ok(|_| buf.len() - *before)
        })
    }

    /// Appends the rest of the stream to `dst`, and returns the number of bytes. After an error, `dst` is unchanged.
    #[track_caller]
    fn read_to_string<'a>(
        &'a mut self,
        dst: &'a mut String,
    ) -> Operation<'a, Self, (Vec<u8>, &'a mut String), usize>
    where
        Self: Unpin,
    {
        Operation::read(self, (Vec::new(), dst), |reader, (bytes, dst), cx| {
            ready!(poll_once(Real::read_to_end(reader, bytes), cx))?;
            // A slice is always ready. Reading from it gives tokio's own error for bytes that are not UTF-8.
            poll_once(Real::read_to_string(&mut &bytes[..], dst), cx)
        })
    }
}

impl<R: AsyncRead + ?Sized> AsyncReadExt for R {}

/// Reads the `bytes` after the first `done`.
fn fill<R: AsyncRead + Unpin + ?Sized>(
    reader: &mut R,
    bytes: &mut [u8],
    done: &mut usize,
    cx: &mut Context<'_>,
) -> Poll<io::Result<()>> {
    let progress = (done, bytes.len());
    let read = |from| poll_once(Real::read(reader, &mut bytes[from..]), cx);
    transfer_all(progress, || io::Error::new(io::ErrorKind::UnexpectedEof, "early eof"), read)
}
