//! Tracks the disk syncs that a process's tasks are waiting for.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::contract::protocol::{SyncOutcome, Tag};

/// The error returned when a sync fails. Records that were not yet durable may have been lost, and retrying the sync
/// does not recover them.
///
/// ```
/// use sim_core::process::{SyncError, Node, Program};
///
/// /// Returns whether the record became durable.
/// async fn save<A: Program<Record = u64>>(node: &Node<A>, record: u64) -> bool {
///     node.write(record);
///     match node.sync().await {
///         Ok(()) => true,
///         Err(SyncError) => false,
///     }
/// }
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SyncError;

impl std::fmt::Display for SyncError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the disk failed to sync")
    }
}

impl std::error::Error for SyncError {}

/// The disk syncs that a process's tasks are awaiting.
#[derive(Default)]
pub(super) struct PendingSyncs {
    /// The state of each sync whose future is still alive, keyed by tag.
    open: BTreeMap<u64, SyncState>,
    last_id: u64,
    /// Whether a task has received an error since this was last reset.
    pub(super) has_returned_error: bool,
}

enum SyncState {
    /// The sync is in progress. Holds the waker of the waiting task, if any.
    InProgress(Option<Waker>),
    Done(Result<(), SyncError>),
}

impl PendingSyncs {
    /// Records the result of a sync and wakes the task that is waiting for it.
    pub(super) fn end(syncs: &RefCell<Self>, done: SyncOutcome) {
        let (Tag(number), result) = match done {
            SyncOutcome::Synced(tag) => (tag, Ok(())),
            SyncOutcome::Failed(tag) => (tag, Err(SyncError)),
        };
        let before = syncs
            .borrow_mut()
            .open
            .get_mut(&number)
            .map(|state| std::mem::replace(state, SyncState::Done(result)));
        if let Some(SyncState::InProgress(Some(waker))) = before {
            waker.wake();
        }
    }
}

/// A future that resolves to the result of a sync.
pub(super) struct SyncFuture {
    syncs: Rc<RefCell<PendingSyncs>>,
    number: u64,
}

impl SyncFuture {
    pub(super) fn new(syncs: &Rc<RefCell<PendingSyncs>>) -> Self {
        let mut inner = syncs.borrow_mut();
        inner.last_id += 1;
        let number = inner.last_id;
        inner.open.insert(number, SyncState::InProgress(None));
        Self { syncs: Rc::clone(syncs), number }
    }

    pub(super) const fn tag(&self) -> Tag {
        Tag(self.number)
    }
}

impl Future for SyncFuture {
    type Output = Result<(), SyncError>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<(), SyncError>> {
        let mut syncs = self.syncs.borrow_mut();
        match syncs.open.get_mut(&self.number).expect("the entry lives as long as this future") {
            &mut SyncState::Done(result) => {
                syncs.has_returned_error |= result.is_err();
                Poll::Ready(result)
            }
            SyncState::InProgress(waker) => {
                *waker = Some(cx.waker().clone());
                Poll::Pending
            }
        }
    }
}

impl Drop for SyncFuture {
    fn drop(&mut self) {
        self.syncs.borrow_mut().open.remove(&self.number);
    }
}
