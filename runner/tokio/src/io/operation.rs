//! The future of a read or a write that knows its caller.
//!
//! It cannot wrap one of tokio's futures, whose types have no public names. Nor can the methods return `impl Future`,
//! which would not be `Send` in code that is generic over `AsyncWriteExt`.

use std::future::Future;
use std::panic::Location;
use std::pin::{Pin, pin};
use std::task::{Context, Poll};
use std::{fmt, io};

use crate::caller::{Caller, has_read, on_behalf_of};

/// Continues an operation on a stream, given what the operation has to remember.
type Advance<Stream, State, T> =
    fn(&mut Stream, &mut State, &mut Context<'_>) -> Poll<io::Result<T>>;

/// A read or a write.
#[must_use = "futures do nothing unless you `.await` or poll them"]
pub struct Operation<'a, Stream: ?Sized, State, T> {
    stream: &'a mut Stream,
    state: State,
    advance: Advance<Stream, State, T>,
    caller: Caller,
    is_read: bool,
}

impl<'a, Stream: ?Sized, State, T> Operation<'a, Stream, State, T> {
    #[track_caller]
    pub(super) fn write(
        stream: &'a mut Stream,
        state: State,
        advance: Advance<Stream, State, T>,
    ) -> Self {
        Self { stream, state, advance, caller: Location::caller(), is_read: false }
    }

    #[track_caller]
    pub(super) fn read(
        stream: &'a mut Stream,
        state: State,
        advance: Advance<Stream, State, T>,
    ) -> Self {
        Self { stream, state, advance, caller: Location::caller(), is_read: true }
    }
}

impl<Stream: ?Sized, State: Unpin, T> Future for Operation<'_, Stream, State, T> {
    type Output = io::Result<T>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<T>> {
        let Self { stream, state, advance, caller, is_read } = self.get_mut();
        let result = on_behalf_of(caller, || advance(stream, state, cx));
        if *is_read && result.is_ready() {
            has_read(caller);
        }
        result
    }
}

impl<Stream: ?Sized, State, T> fmt::Debug for Operation<'_, Stream, State, T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Operation").field("caller", self.caller).finish_non_exhaustive()
    }
}

/// Polls one of tokio's futures and drops it. That loses nothing if the future keeps all its progress in its arguments.
pub(super) fn poll_once<F: Future>(future: F, cx: &mut Context<'_>) -> Poll<F::Output> {
    pin!(future).poll(cx)
}

/// Repeats `transfer` until `done` has reached `length`. It receives the progress so far, and returns how many bytes it has
/// moved. If that is none, the result is the error `stalled`.
pub(super) fn transfer_all(
    (done, length): (&mut usize, usize),
    stalled: fn() -> io::Error,
    mut transfer: impl FnMut(usize) -> Poll<io::Result<usize>>,
) -> Poll<io::Result<()>> {
    while *done < length {
        match std::task::ready!(transfer(*done)) {
            Ok(0) => return Poll::Ready(Err(stalled())),
            Ok(count) => *done += count,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Poll::Ready(Err(error)),
        }
    }
    Poll::Ready(Ok(()))
}
