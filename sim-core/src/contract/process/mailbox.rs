//! An async queue with multiple consumers.
//!
//! Each item goes to the task that has waited longest. Receiving is cancel safe: if a future is dropped after being
//! woken for an item, the next waiting task is woken instead.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

/// A single-threaded queue whose items tasks can await.
pub(super) struct Mailbox<T> {
    inner: RefCell<MailboxState<T>>,
}

struct MailboxState<T> {
    items: VecDeque<T>,
    /// The ID and waker of each waiter, oldest first.
    waiting: VecDeque<(u64, Waker)>,
    last_id: u64,
    /// Whether the mailbox is closed, so that no more items will arrive.
    closed: bool,
}

impl<T> Mailbox<T> {
    pub(super) fn new() -> Rc<Self> {
        let (items, waiting) = (VecDeque::new(), VecDeque::new());
        Rc::new(Self {
            inner: RefCell::new(MailboxState { items, waiting, last_id: 0, closed: false }),
        })
    }

    pub(super) fn put(&self, item: T) {
        let mut inner = self.inner.borrow_mut();
        inner.items.push_back(item);
        let next = inner.next_in_line();
        drop(inner);
        next.into_iter().for_each(Waker::wake);
    }

    pub(super) fn close(&self) {
        self.inner.borrow_mut().closed = true;
        let waiting = std::mem::take(&mut self.inner.borrow_mut().waiting);
        waiting.into_iter().for_each(|(_, waker)| waker.wake());
    }

    /// Waits for the next item. Returns `None` once the mailbox is closed and empty.
    pub(super) fn take(self: &Rc<Self>) -> ReceiveFuture<T> {
        ReceiveFuture { mailbox: Rc::clone(self), number: None }
    }
}

impl<T> MailboxState<T> {
    /// If an item is available, dequeues the oldest waiter and returns its waker. The caller must release its borrow of
    /// the mailbox before calling the waker.
    fn next_in_line(&mut self) -> Option<Waker> {
        if self.items.is_empty() {
            return None;
        }
        self.waiting.pop_front().map(|(_, waker)| waker)
    }

    /// Removes a waiter. Returns `true` if it had already been woken.
    fn leave(&mut self, number: u64) -> bool {
        let place = self.waiting.iter().position(|(waiting, _)| *waiting == number);
        if let Some(place) = place {
            self.waiting.remove(place);
        }
        place.is_none()
    }

    fn wait(&mut self, number: Option<u64>, waker: &Waker) -> u64 {
        let known = number
            .and_then(|number| self.waiting.iter_mut().find(|(waiting, _)| *waiting == number));
        if let Some((number, waiting)) = known {
            waiting.clone_from(waker);
            return *number;
        }
        self.last_id += 1;
        self.waiting.push_back((self.last_id, waker.clone()));
        self.last_id
    }
}

/// The future returned by [`Mailbox::take`].
pub(super) struct ReceiveFuture<T> {
    mailbox: Rc<Mailbox<T>>,
    /// This future's ID in the mailbox's queue of waiters, or `None` if it has not had to wait yet.
    number: Option<u64>,
}

impl<T> Future for ReceiveFuture<T> {
    type Output = Option<T>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<T>> {
        let Self { mailbox, number } = self.get_mut();
        let mut inner = mailbox.inner.borrow_mut();
        let item = inner.items.pop_front();
        if item.is_none() && !inner.closed {
            *number = Some(inner.wait(*number, cx.waker()));
            return Poll::Pending;
        }
        if let Some(number) = number.take() {
            inner.leave(number);
        }
        let next = inner.next_in_line();
        drop(inner);
        next.into_iter().for_each(Waker::wake);
        Poll::Ready(item)
    }
}

impl<T> Drop for ReceiveFuture<T> {
    fn drop(&mut self) {
        let Some(number) = self.number else { return };
        let mut inner = self.mailbox.inner.borrow_mut();
        let was_woken = inner.leave(number);
        let next = if was_woken { inner.next_in_line() } else { None };
        drop(inner);
        next.into_iter().for_each(Waker::wake);
    }
}
