//! The syncs of one process that its tasks wait for.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use crate::contract::protocol::{DiskDone, Tag};

/// The disk refused a sync. Records that were written and not yet durable are perhaps lost, and a second sync does not
/// bring them back.
///
/// ```
/// use sim_core::process::{DiskFailed, Node, Program};
///
/// /// Whether a record became durable.
/// async fn save<A: Program<Record = u64>>(node: &Node<A>, record: u64) -> bool {
///     node.write(record);
///     match node.sync().await {
///         Ok(()) => true,
///         Err(DiskFailed) => false,
///     }
/// }
/// ```
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct DiskFailed;

impl std::fmt::Display for DiskFailed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the disk failed to sync")
    }
}

impl std::error::Error for DiskFailed {}

#[derive(Default)]
pub(super) struct Syncs {
    /// Those that a task may still ask about, by their tags.
    open: BTreeMap<u64, State>,
    numbered: u64,
}

enum State {
    /// It goes on, and perhaps a task waits.
    Runs(Option<Waker>),
    Over(Result<(), DiskFailed>),
}

impl Syncs {
    /// The disk is done with one of them.
    pub(super) fn end(syncs: &RefCell<Self>, done: DiskDone) {
        let (Tag(number), result) = match done {
            DiskDone::Synced(tag) => (tag, Ok(())),
            DiskDone::Failed(tag) => (tag, Err(DiskFailed)),
        };
        let before = syncs
            .borrow_mut()
            .open
            .get_mut(&number)
            .map(|state| std::mem::replace(state, State::Over(result)));
        if let Some(State::Runs(Some(waker))) = before {
            waker.wake();
        }
    }
}

/// A sync that a task can wait for.
pub(super) struct Syncing {
    syncs: Rc<RefCell<Syncs>>,
    number: u64,
}

impl Syncing {
    pub(super) fn new(syncs: &Rc<RefCell<Syncs>>) -> Self {
        let mut inside = syncs.borrow_mut();
        inside.numbered += 1;
        let number = inside.numbered;
        inside.open.insert(number, State::Runs(None));
        Self { syncs: Rc::clone(syncs), number }
    }

    pub(super) const fn tag(&self) -> Tag {
        Tag(self.number)
    }
}

impl Future for Syncing {
    type Output = Result<(), DiskFailed>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<(), DiskFailed>> {
        match self.syncs.borrow_mut().open.get_mut(&self.number) {
            Some(State::Over(result)) => Poll::Ready(*result),
            Some(State::Runs(waker)) => {
                *waker = Some(cx.waker().clone());
                Poll::Pending
            }
            None => unreachable!("it stays until this future is dropped"),
        }
    }
}

impl Drop for Syncing {
    fn drop(&mut self) {
        self.syncs.borrow_mut().open.remove(&self.number);
    }
}
