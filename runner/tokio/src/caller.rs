//! Passes the position of the service's code to the engine, so that an explanation can show it.
//!
//! `#[track_caller]` has no effect on an `async fn`. A function therefore takes its caller's position when it creates its
//! future, and the future applies it during each poll.

use std::future::{Future, poll_fn};
use std::panic::Location;
use std::pin::pin;

use crate::kernel::try_with;

/// A position in the code of the service.
pub(crate) type Caller = &'static Location<'static>;

/// Calls `act`, and attributes the packets, writes and syncs that it causes to `caller`, unless an enclosing call has
/// already named its own.
pub(crate) fn on_behalf_of<T>(caller: Caller, act: impl FnOnce() -> T) -> T {
    let attribute_to = |caller| try_with(|kernel| kernel.machine.attribute_to(caller)).flatten();
    let outer = attribute_to(Some(caller));
    if outer.is_some() {
        attribute_to(outer);
    }
    let result = act();
    attribute_to(outer);
    result
}

/// Records that `caller` has read the input of the current step.
pub(crate) fn has_read(caller: Caller) {
    try_with(|kernel| kernel.machine.read_at(caller));
}

/// Attributes everything that `future` causes to the caller.
#[track_caller]
pub(crate) fn located<F: Future>(future: F) -> impl Future<Output = F::Output> {
    let caller = Location::caller();
    async move {
        let mut future = pin!(future);
        poll_fn(|cx| on_behalf_of(caller, || future.as_mut().poll(cx))).await
    }
}

/// Like [`located`], for a future that reads an input.
#[track_caller]
pub(crate) fn located_read<F: Future>(future: F) -> impl Future<Output = F::Output> {
    let (caller, future) = (Location::caller(), located(future));
    async move {
        let output = future.await;
        has_read(caller);
        output
    }
}
