//! Wraps tokio's `Mutex` and its guards, so that a task can be randomly delayed before it takes the lock.

#![allow(missing_docs, reason = "tokio documents the methods")]

use std::sync::Arc;

use tokio::sync::{self as real, MappedMutexGuard, OwnedMappedMutexGuard, TryLockError};

use crate::escape::block_on;
use crate::task::delay;

/// See [`tokio::sync::Mutex`].
#[derive(Default)]
#[repr(transparent)]
pub struct Mutex<T: ?Sized>(real::Mutex<T>);
transparent!([T: ?Sized] Mutex<T> => T: Debug);

impl<T> From<T> for Mutex<T> {
    fn from(value: T) -> Self {
        Self::new(value)
    }
}

impl<T> Mutex<T> {
    pub fn new(value: T) -> Self {
        Self(real::Mutex::new(value))
    }

    pub const fn const_new(value: T) -> Self {
        Self(real::Mutex::const_new(value))
    }

    pub fn into_inner(self) -> T {
        self.0.into_inner()
    }
}

impl<T: ?Sized> Mutex<T> {
    forward! { fn get_mut(&mut self) -> &mut T; }

    pub async fn lock(&self) -> MutexGuard<'_, T> {
        delay::before("Mutex::lock").await;
        MutexGuard(self.0.lock().await)
    }

    pub fn try_lock(&self) -> Result<MutexGuard<'_, T>, TryLockError> {
        self.0.try_lock().map(MutexGuard)
    }

    pub fn blocking_lock(&self) -> MutexGuard<'_, T> {
        block_on("blocking_lock", self.lock())
    }

    pub async fn lock_owned(self: Arc<Self>) -> OwnedMutexGuard<T> {
        delay::before("Mutex::lock_owned").await;
        OwnedMutexGuard(self.into_real().lock_owned().await)
    }

    pub fn try_lock_owned(self: Arc<Self>) -> Result<OwnedMutexGuard<T>, TryLockError> {
        self.into_real().try_lock_owned().map(OwnedMutexGuard)
    }

    pub fn blocking_lock_owned(self: Arc<Self>) -> OwnedMutexGuard<T> {
        block_on("blocking_lock_owned", self.lock_owned())
    }
}

/// See [`tokio::sync::MutexGuard`].
#[must_use = "the lock is released when the guard is dropped"]
pub struct MutexGuard<'a, T: ?Sized>(real::MutexGuard<'a, T>);
transparent!(['a, T: ?Sized] MutexGuard<'a, T> => T: Debug, Display, Deref, DerefMut);

impl<'a, T: ?Sized> MutexGuard<'a, T> {
    pub fn map<U: ?Sized, F>(this: Self, f: F) -> MappedMutexGuard<'a, U>
    where
        F: FnOnce(&mut T) -> &mut U,
    {
        real::MutexGuard::map(this.0, f)
    }

    pub fn try_map<U: ?Sized, F>(this: Self, f: F) -> Result<MappedMutexGuard<'a, U>, Self>
    where
        F: FnOnce(&mut T) -> Option<&mut U>,
    {
        real::MutexGuard::try_map(this.0, f).map_err(Self)
    }

    pub fn mutex(this: &Self) -> &'a Mutex<T> {
        Mutex::from_real(real::MutexGuard::mutex(&this.0))
    }
}

/// See [`tokio::sync::OwnedMutexGuard`].
pub struct OwnedMutexGuard<T: ?Sized>(real::OwnedMutexGuard<T>);
transparent!([T: ?Sized] OwnedMutexGuard<T> => T: Debug, Display, Deref, DerefMut);

impl<T: ?Sized> OwnedMutexGuard<T> {
    pub fn map<U: ?Sized, F>(this: Self, f: F) -> OwnedMappedMutexGuard<T, U>
    where
        F: FnOnce(&mut T) -> &mut U,
    {
        real::OwnedMutexGuard::map(this.0, f)
    }

    pub fn try_map<U: ?Sized, F>(this: Self, f: F) -> Result<OwnedMappedMutexGuard<T, U>, Self>
    where
        F: FnOnce(&mut T) -> Option<&mut U>,
    {
        real::OwnedMutexGuard::try_map(this.0, f).map_err(Self)
    }

    pub fn mutex(this: &Self) -> &Arc<Mutex<T>> {
        Mutex::from_real_arc(real::OwnedMutexGuard::mutex(&this.0))
    }
}
