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

pub(super) struct Mailbox<T> {
    inside: RefCell<Inside<T>>,
}

struct Inside<T> {
    items: VecDeque<T>,
    /// The ID and waker of each waiter, oldest first.
    waiting: VecDeque<(u64, Waker)>,
    numbered: u64,
    /// Whether the mailbox is closed, so that no more items will arrive.
    closed: bool,
}

impl<T> Mailbox<T> {
    pub(super) fn new() -> Rc<Self> {
        let (items, waiting) = (VecDeque::new(), VecDeque::new());
        Rc::new(Self {
            inside: RefCell::new(Inside { items, waiting, numbered: 0, closed: false }),
        })
    }

    pub(super) fn put(&self, item: T) {
        let mut inside = self.inside.borrow_mut();
        inside.items.push_back(item);
        let next = inside.next_in_line();
        drop(inside);
        next.into_iter().for_each(Waker::wake);
    }

    pub(super) fn close(&self) {
        self.inside.borrow_mut().closed = true;
        let waiting = std::mem::take(&mut self.inside.borrow_mut().waiting);
        waiting.into_iter().for_each(|(_, waker)| waker.wake());
    }

    /// Waits for the next item. Returns `None` once the mailbox is closed and empty.
    pub(super) fn take(self: &Rc<Self>) -> Taking<T> {
        Taking { mailbox: Rc::clone(self), number: None }
    }
}

impl<T> Inside<T> {
    /// Dequeues the oldest waiter if an item is available. The caller must release the borrow before waking it.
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
        self.numbered += 1;
        self.waiting.push_back((self.numbered, waker.clone()));
        self.numbered
    }
}

/// The future returned by [`Mailbox::take`].
pub(super) struct Taking<T> {
    mailbox: Rc<Mailbox<T>>,
    /// The waiter's ID, assigned when it first has to wait.
    number: Option<u64>,
}

impl<T> Future for Taking<T> {
    type Output = Option<T>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<T>> {
        let Self { mailbox, number } = self.get_mut();
        let mut inside = mailbox.inside.borrow_mut();
        let item = inside.items.pop_front();
        if item.is_none() && !inside.closed {
            *number = Some(inside.wait(*number, cx.waker()));
            return Poll::Pending;
        }
        if let Some(number) = number.take() {
            inside.leave(number);
        }
        let next = inside.next_in_line();
        drop(inside);
        next.into_iter().for_each(Waker::wake);
        Poll::Ready(item)
    }
}

impl<T> Drop for Taking<T> {
    fn drop(&mut self) {
        let Some(number) = self.number else { return };
        let mut inside = self.mailbox.inside.borrow_mut();
        let was_woken = inside.leave(number);
        let next = if was_woken { inside.next_in_line() } else { None };
        drop(inside);
        next.into_iter().for_each(Waker::wake);
    }
}
