//! Conformance programs for locks and channels.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{
    mpsc, Mutex, MutexGuard, OwnedMutexGuard, OwnedRwLockReadGuard, RwLock, Semaphore,
};
use tokio::time::Instant;

use crate::OutputLog;

pub(crate) async fn sends_with_a_timeout(notes: OutputLog) {
    let (start, (sender, mut receiver)) = (Instant::now(), mpsc::channel(1));
    for value in 1..=3 {
        if value == 3 {
            receiver.close();
        }
        let sent = sender.send_timeout(value, Duration::from_millis(20)).await;
        notes.add(format!("{sent:?} after {:?}", start.elapsed()));
    }
    notes.add(format!("{:?} {:?}", receiver.recv().await, receiver.recv().await));
}

pub(crate) async fn guards_know_their_locks(notes: OutputLog) {
    let mutex: Arc<Mutex<[u8]>> = Arc::new(Mutex::new([1, 2]));
    let guard = Arc::clone(&mutex).lock_owned().await;
    notes.add(format!("{guard:?} {mutex:?} {}", Arc::strong_count(&mutex)));
    notes.add(Arc::ptr_eq(OwnedMutexGuard::mutex(&guard), &mutex));
    drop(guard);
    notes.add(MutexGuard::mutex(&mutex.lock().await).try_lock().is_err());

    let guard = Arc::new(RwLock::new(7)).write_owned().await.downgrade();
    let lock = OwnedRwLockReadGuard::rwlock(&guard);
    notes.add(format!("{:?} {}", lock.try_read(), lock.try_write().is_err()));

    let mut permit =
        Arc::new(Semaphore::new(5)).acquire_many_owned(3).await.expect("the semaphore is open");
    drop(permit.split(1));
    notes.add(permit.semaphore().available_permits());
}
