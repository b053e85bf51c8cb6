//! Passes a task's output to its `JoinHandle`.

#![expect(unsafe_code, reason = "erasing the type hides that it is `Send`")]

use std::any::Any;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::{Arc, Mutex, PoisonError};

pub(super) type Slot<T> = Mutex<Option<T>>;

/// The receiving side of a [`Slot`]. It can only take values out of the slot, which allows it to be covariant in `T`,
/// as tokio's `JoinHandle` is.
pub(super) struct SlotReader<T> {
    slot: Arc<dyn Any>,
    take: fn(&dyn Any) -> Option<T>,
}

impl<T> SlotReader<T> {
    pub(super) fn new(slot: Arc<Slot<T>>) -> Self
    where
        T: 'static,
    {
        let take = |slot: &dyn Any| {
            let slot: &Slot<T> = slot.downcast_ref().expect("the slot was created with this type");
            slot.lock().unwrap_or_else(PoisonError::into_inner).take()
        };
        Self { slot, take }
    }

    pub(super) fn take(&self) -> Option<T> {
        (self.take)(&*self.slot)
    }
}

// SAFETY: the slot is an `Arc<Mutex<Option<T>>>`, which is `Send` and `Sync` if `T` is `Send`.
unsafe impl<T: Send> Send for SlotReader<T> {}
// SAFETY: the slot is an `Arc<Mutex<Option<T>>>`, which is `Sync` if `T` is `Send`.
unsafe impl<T: Send> Sync for SlotReader<T> {}
impl<T> UnwindSafe for SlotReader<T> {}
impl<T> RefUnwindSafe for SlotReader<T> {}
