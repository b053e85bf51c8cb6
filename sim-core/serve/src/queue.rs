//! A queue between the futures of one thread, bounded by the size of its items.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;

use tokio::sync::Notify;

/// The number of bytes from which a queue counts as full.
const CAPACITY: usize = 8 << 20;
/// What an item counts in addition to its size, so that the number of empty ones is bounded too.
const OVERHEAD: usize = 256;

/// A queue that has room for an item of any size until it is full.
pub(crate) struct Queue<T> {
    items: RefCell<VecDeque<(T, usize)>>,
    used: Cell<usize>,
    pushed: Notify,
    freed: Notify,
}

impl<T> Queue<T> {
    pub(crate) fn new() -> Self {
        let (pushed, freed) = (Notify::new(), Notify::new());
        Self { items: RefCell::default(), used: Cell::new(0), pushed, freed }
    }

    pub(crate) fn has_room(&self) -> bool {
        self.used.get() < CAPACITY
    }

    /// Waits until the caller may push one item. All waiters get their turn together, so that none starves.
    pub(crate) async fn room(&self) {
        if !self.has_room() {
            self.freed.notified().await;
        }
    }

    /// Adds an item, whether or not there is room.
    pub(crate) fn push(&self, item: T, size: usize) {
        self.items.borrow_mut().push_back((item, size + OVERHEAD));
        self.used.set(self.used.get() + size + OVERHEAD);
        self.pushed.notify_one();
    }

    pub(crate) async fn filled(&self) {
        while self.items.borrow().is_empty() {
            self.pushed.notified().await;
        }
    }

    pub(crate) fn pop(&self) -> Option<T> {
        self.pop_if(|_| true)
    }

    pub(crate) fn pop_if(&self, is_wanted: impl FnOnce(&T) -> bool) -> Option<T> {
        let mut items = self.items.borrow_mut();
        items.front().filter(|(item, _)| is_wanted(item))?;
        let (item, size) = items.pop_front()?;
        let was_full = !self.has_room();
        self.used.set(self.used.get() - size);
        if was_full && self.has_room() {
            self.freed.notify_waiters();
        }
        Some(item)
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;

    use futures_util::FutureExt;

    use super::*;

    #[test]
    fn a_full_queue_holds_its_writers_back_until_it_is_read() {
        let queue = Queue::new();
        let mut pushed = 0;
        while queue.has_room() {
            queue.push(pushed, 0);
            pushed += 1;
        }
        assert_eq!(pushed, CAPACITY / OVERHEAD);
        let (mut first, mut second) = (pin!(queue.room()), pin!(queue.room()));
        assert!((&mut first).now_or_never().is_none() && (&mut second).now_or_never().is_none());
        assert_eq!(queue.pop(), Some(0));
        assert!(first.now_or_never().is_some());
        queue.push(pushed, 0);
        assert!(second.now_or_never().is_some(), "the first writer cannot take every turn");
    }
}
