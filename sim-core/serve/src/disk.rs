//! The disk as a process sees it (rule 3 of the engine's contract). Writes gather in memory, and everything that
//! gathers during one sync shares the next.

use std::cell::{Cell, RefCell};
use std::convert::Infallible;
use std::mem::take;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use sim_core::protocol::Tag;
use tokio::sync::Notify;

use crate::Error;
use crate::clock::Clock;
use crate::log::{Batch, Log, Marks};

/// How many bytes may wait for a sync before the process has to flush.
const MOST_UNSYNCED: usize = 16 << 20;
/// How many serial numbers one sync reserves. A restart skips at most this many.
const RESERVATION: u64 = 4096;

pub(crate) struct Disk {
    next: RefCell<NextSync>,
    wanted: Notify,
    /// The number of batches that have been passed to the log.
    started: Cell<u64>,
    /// The number of batches that are durable.
    durable: Arc<AtomicU64>,
    stored: Notify,
    /// The first serial number that is not reserved, once the next batch is durable.
    unused_serial: Cell<u64>,
    /// The same for the batches that are durable now.
    durable_unused_serial: Cell<u64>,
}

#[derive(Default)]
struct NextSync {
    /// `None` if nothing has been written.
    batch: Option<Batch>,
    tags: Vec<Tag>,
    is_wanted: bool,
}

impl Disk {
    pub(crate) fn new(unused_serial: u64, durable: Arc<AtomicU64>) -> Self {
        Self {
            next: RefCell::default(),
            wanted: Notify::new(),
            started: Cell::new(0),
            durable,
            stored: Notify::new(),
            unused_serial: Cell::new(unused_serial),
            durable_unused_serial: Cell::new(unused_serial),
        }
    }

    /// Lets `write` change the batch of the next sync.
    pub(crate) fn write<T>(&self, write: impl FnOnce(&mut Batch) -> T) -> T {
        write(self.next.borrow_mut().batch.get_or_insert_default())
    }

    /// Whether so much is waiting for a sync that the process must flush.
    pub(crate) fn is_backlogged(&self) -> bool {
        let NextSync { batch, tags, .. } = &*self.next.borrow();
        let records = batch.as_ref().map_or(0, |batch| batch.records.len());
        records + size_of_val(&tags[..]) > MOST_UNSYNCED
    }

    /// Has [`run`](Self::run) report `tag` once all earlier writes are durable.
    pub(crate) fn sync(&self, tag: Tag) {
        self.next.borrow_mut().tags.push(tag);
        self.want_sync();
    }

    /// Waits until all earlier writes are durable.
    pub(crate) async fn flush(&self) {
        let mut last = self.started.get();
        if self.next.borrow().batch.is_some() {
            last += 1;
            self.want_sync();
        }
        while self.durable.load(Ordering::Relaxed) < last {
            self.stored.notified().await;
        }
    }

    /// Waits until no later start of this node can use the serial number of a request again.
    pub(crate) async fn reserve(&self, serial: u64) {
        if serial >= self.unused_serial.get() {
            self.unused_serial.set(serial + RESERVATION);
            self.write(|_| ());
        }
        if serial >= self.durable_unused_serial.get() {
            self.flush().await;
        }
    }

    fn want_sync(&self) {
        self.next.borrow_mut().is_wanted = true;
        self.wanted.notify_one();
    }

    /// Stores one batch at a time, until that fails.
    pub(crate) async fn run(
        &self,
        mut log: Log,
        clock: Clock,
        on_synced: impl Fn(Tag),
    ) -> Result<Infallible, Error> {
        loop {
            while !self.next.borrow().is_wanted {
                self.wanted.notified().await;
            }
            let NextSync { batch, tags, .. } = take(&mut *self.next.borrow_mut());
            if let Some(mut batch) = batch {
                let (unused_serial, is_checkpoint) =
                    (self.unused_serial.get(), batch.is_checkpoint);
                batch.marks = Marks { unused_serial, clock: Some(clock.now()) };
                self.started.set(self.started.get() + 1);
                let stored = tokio::task::spawn_blocking(move || log.store(&batch)).await;
                log = stored.unwrap_or_else(|error| resume_unwind(error.into_panic()))?;
                if is_checkpoint {
                    tracing::info!("wrote a checkpoint");
                }
                self.durable_unused_serial.set(unused_serial);
                self.durable.store(self.started.get(), Ordering::Relaxed);
                self.stored.notify_waiters();
            }
            tags.into_iter().for_each(&on_synced);
        }
    }
}
