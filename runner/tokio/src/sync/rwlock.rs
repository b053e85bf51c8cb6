//! Wraps tokio's `RwLock` and its owned guards, so that a task can be randomly delayed before it takes the lock.

#![allow(missing_docs, reason = "tokio documents the methods")]

use std::sync::Arc;

use tokio::sync::{self as real, RwLockReadGuard, RwLockWriteGuard, TryLockError};

use crate::escape::block_on;
use crate::task::delay;

/// See [`tokio::sync::RwLock`].
#[derive(Default)]
#[repr(transparent)]
pub struct RwLock<T: ?Sized>(real::RwLock<T>);
transparent!([T: ?Sized] RwLock<T> => T: Debug);

impl<T> From<T> for RwLock<T> {
    fn from(value: T) -> Self {
        Self::new(value)
    }
}

impl<T> RwLock<T> {
    pub fn new(value: T) -> Self {
        Self(real::RwLock::new(value))
    }

    pub const fn const_new(value: T) -> Self {
        Self(real::RwLock::const_new(value))
    }

    pub fn with_max_readers(value: T, max_reads: u32) -> Self {
        Self(real::RwLock::with_max_readers(value, max_reads))
    }

    pub const fn const_with_max_readers(value: T, max_reads: u32) -> Self {
        Self(real::RwLock::const_with_max_readers(value, max_reads))
    }

    pub fn into_inner(self) -> T {
        self.0.into_inner()
    }
}

impl<T: ?Sized> RwLock<T> {
    forward! { fn get_mut(&mut self) -> &mut T; }

    pub async fn read(&self) -> RwLockReadGuard<'_, T> {
        delay::before("RwLock::read").await;
        self.0.read().await
    }

    pub fn try_read(&self) -> Result<RwLockReadGuard<'_, T>, TryLockError> {
        self.0.try_read()
    }

    pub fn blocking_read(&self) -> RwLockReadGuard<'_, T> {
        block_on("blocking_read", self.read())
    }

    pub async fn read_owned(self: Arc<Self>) -> OwnedRwLockReadGuard<T> {
        delay::before("RwLock::read_owned").await;
        OwnedRwLockReadGuard(self.into_real().read_owned().await)
    }

    pub fn blocking_read_owned(self: Arc<Self>) -> OwnedRwLockReadGuard<T> {
        block_on("blocking_read_owned", self.read_owned())
    }

    pub fn try_read_owned(self: Arc<Self>) -> Result<OwnedRwLockReadGuard<T>, TryLockError> {
        self.into_real().try_read_owned().map(OwnedRwLockReadGuard)
    }

    pub async fn write(&self) -> RwLockWriteGuard<'_, T> {
        delay::before("RwLock::write").await;
        self.0.write().await
    }

    pub fn try_write(&self) -> Result<RwLockWriteGuard<'_, T>, TryLockError> {
        self.0.try_write()
    }

    pub fn blocking_write(&self) -> RwLockWriteGuard<'_, T> {
        block_on("blocking_write", self.write())
    }

    pub async fn write_owned(self: Arc<Self>) -> OwnedRwLockWriteGuard<T> {
        delay::before("RwLock::write_owned").await;
        OwnedRwLockWriteGuard(self.into_real().write_owned().await)
    }

    pub fn blocking_write_owned(self: Arc<Self>) -> OwnedRwLockWriteGuard<T> {
        block_on("blocking_write_owned", self.write_owned())
    }

    pub fn try_write_owned(self: Arc<Self>) -> Result<OwnedRwLockWriteGuard<T>, TryLockError> {
        self.into_real().try_write_owned().map(OwnedRwLockWriteGuard)
    }
}

/// See [`tokio::sync::OwnedRwLockReadGuard`].
pub struct OwnedRwLockReadGuard<T: ?Sized, U: ?Sized = T>(real::OwnedRwLockReadGuard<T, U>);
transparent!([T: ?Sized, U: ?Sized] OwnedRwLockReadGuard<T, U> => U: Debug, Display, Deref);

impl<T: ?Sized, U: ?Sized> OwnedRwLockReadGuard<T, U> {
    pub fn map<F, V: ?Sized>(this: Self, f: F) -> OwnedRwLockReadGuard<T, V>
    where
        F: FnOnce(&U) -> &V,
    {
        OwnedRwLockReadGuard(real::OwnedRwLockReadGuard::map(this.0, f))
    }

    pub fn try_map<F, V: ?Sized>(this: Self, f: F) -> Result<OwnedRwLockReadGuard<T, V>, Self>
    where
        F: FnOnce(&U) -> Option<&V>,
    {
        real::OwnedRwLockReadGuard::try_map(this.0, f).map(OwnedRwLockReadGuard).map_err(Self)
    }

    pub fn rwlock(this: &Self) -> &Arc<RwLock<T>> {
        RwLock::from_real_arc(real::OwnedRwLockReadGuard::rwlock(&this.0))
    }
}

/// See [`tokio::sync::OwnedRwLockWriteGuard`].
pub struct OwnedRwLockWriteGuard<T: ?Sized>(real::OwnedRwLockWriteGuard<T>);
transparent!([T: ?Sized] OwnedRwLockWriteGuard<T> => T: Debug, Display, Deref, DerefMut);

impl<T: ?Sized> OwnedRwLockWriteGuard<T> {
    pub fn map<F, U: ?Sized>(this: Self, f: F) -> OwnedRwLockMappedWriteGuard<T, U>
    where
        F: FnOnce(&mut T) -> &mut U,
    {
        OwnedRwLockMappedWriteGuard(real::OwnedRwLockWriteGuard::map(this.0, f))
    }

    pub fn try_map<F, U: ?Sized>(
        this: Self,
        f: F,
    ) -> Result<OwnedRwLockMappedWriteGuard<T, U>, Self>
    where
        F: FnOnce(&mut T) -> Option<&mut U>,
    {
        real::OwnedRwLockWriteGuard::try_map(this.0, f)
            .map(OwnedRwLockMappedWriteGuard)
            .map_err(Self)
    }

    pub fn downgrade_map<F, U: ?Sized>(this: Self, f: F) -> OwnedRwLockReadGuard<T, U>
    where
        F: FnOnce(&T) -> &U,
    {
        OwnedRwLockReadGuard(real::OwnedRwLockWriteGuard::downgrade_map(this.0, f))
    }

    pub fn try_downgrade_map<F, U: ?Sized>(
        this: Self,
        f: F,
    ) -> Result<OwnedRwLockReadGuard<T, U>, Self>
    where
        F: FnOnce(&T) -> Option<&U>,
    {
        real::OwnedRwLockWriteGuard::try_downgrade_map(this.0, f)
            .map(OwnedRwLockReadGuard)
            .map_err(Self)
    }

    pub fn into_mapped(this: Self) -> OwnedRwLockMappedWriteGuard<T> {
        OwnedRwLockMappedWriteGuard(real::OwnedRwLockWriteGuard::into_mapped(this.0))
    }

    pub fn downgrade(self) -> OwnedRwLockReadGuard<T> {
        OwnedRwLockReadGuard(self.0.downgrade())
    }

    pub fn rwlock(this: &Self) -> &Arc<RwLock<T>> {
        RwLock::from_real_arc(real::OwnedRwLockWriteGuard::rwlock(&this.0))
    }
}

/// See [`tokio::sync::OwnedRwLockMappedWriteGuard`].
pub struct OwnedRwLockMappedWriteGuard<T: ?Sized, U: ?Sized = T>(
    real::OwnedRwLockMappedWriteGuard<T, U>,
);
transparent!([T: ?Sized, U: ?Sized] OwnedRwLockMappedWriteGuard<T, U> => U: Debug, Display, Deref, DerefMut);

impl<T: ?Sized, U: ?Sized> OwnedRwLockMappedWriteGuard<T, U> {
    pub fn map<F, V: ?Sized>(this: Self, f: F) -> OwnedRwLockMappedWriteGuard<T, V>
    where
        F: FnOnce(&mut U) -> &mut V,
    {
        OwnedRwLockMappedWriteGuard(real::OwnedRwLockMappedWriteGuard::map(this.0, f))
    }

    pub fn try_map<F, V: ?Sized>(
        this: Self,
        f: F,
    ) -> Result<OwnedRwLockMappedWriteGuard<T, V>, Self>
    where
        F: FnOnce(&mut U) -> Option<&mut V>,
    {
        real::OwnedRwLockMappedWriteGuard::try_map(this.0, f)
            .map(OwnedRwLockMappedWriteGuard)
            .map_err(Self)
    }

    pub fn rwlock(this: &Self) -> &Arc<RwLock<T>> {
        RwLock::from_real_arc(real::OwnedRwLockMappedWriteGuard::rwlock(&this.0))
    }
}
