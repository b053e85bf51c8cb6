//! Wraps tokio's `Semaphore` and its permits, so that a task can be randomly delayed before it acquires a permit.

#![allow(missing_docs, reason = "tokio documents the methods")]

use std::sync::Arc;

use tokio::sync::{self as real, AcquireError, TryAcquireError};

use crate::escape::block_on;
use crate::task::delay;

/// See [`tokio::sync::Semaphore`].
#[repr(transparent)]
pub struct Semaphore(real::Semaphore);
transparent!([] Semaphore => (): Debug);

impl Semaphore {
    pub const MAX_PERMITS: usize = real::Semaphore::MAX_PERMITS;

    #[track_caller]
    pub fn new(permits: usize) -> Self {
        Self(real::Semaphore::new(permits))
    }

    pub const fn const_new(permits: usize) -> Self {
        Self(real::Semaphore::const_new(permits))
    }

    forward! {
        fn available_permits(&self) -> usize;
        fn add_permits(&self, n: usize);
        fn forget_permits(&self, n: usize) -> usize;
        fn close(&self);
        fn is_closed(&self) -> bool;
    }

    pub async fn acquire(&self) -> Result<SemaphorePermit<'_>, AcquireError> {
        delay::before("Semaphore::acquire").await;
        self.0.acquire().await.map(SemaphorePermit)
    }

    pub fn try_acquire(&self) -> Result<SemaphorePermit<'_>, TryAcquireError> {
        self.0.try_acquire().map(SemaphorePermit)
    }

    pub fn blocking_acquire(&self) -> Result<SemaphorePermit<'_>, AcquireError> {
        block_on("blocking_acquire", self.acquire())
    }

    pub async fn acquire_many(&self, n: u32) -> Result<SemaphorePermit<'_>, AcquireError> {
        delay::before("Semaphore::acquire_many").await;
        self.0.acquire_many(n).await.map(SemaphorePermit)
    }

    pub fn try_acquire_many(&self, n: u32) -> Result<SemaphorePermit<'_>, TryAcquireError> {
        self.0.try_acquire_many(n).map(SemaphorePermit)
    }

    pub fn blocking_acquire_many(&self, n: u32) -> Result<SemaphorePermit<'_>, AcquireError> {
        block_on("blocking_acquire_many", self.acquire_many(n))
    }

    pub async fn acquire_owned(self: Arc<Self>) -> Result<OwnedSemaphorePermit, AcquireError> {
        delay::before("Semaphore::acquire_owned").await;
        self.into_real().acquire_owned().await.map(OwnedSemaphorePermit)
    }

    pub fn try_acquire_owned(self: Arc<Self>) -> Result<OwnedSemaphorePermit, TryAcquireError> {
        self.into_real().try_acquire_owned().map(OwnedSemaphorePermit)
    }

    pub fn blocking_acquire_owned(self: Arc<Self>) -> Result<OwnedSemaphorePermit, AcquireError> {
        block_on("blocking_acquire_owned", self.acquire_owned())
    }

    pub async fn acquire_many_owned(
        self: Arc<Self>,
        n: u32,
    ) -> Result<OwnedSemaphorePermit, AcquireError> {
        delay::before("Semaphore::acquire_many_owned").await;
        self.into_real().acquire_many_owned(n).await.map(OwnedSemaphorePermit)
    }

    pub fn try_acquire_many_owned(
        self: Arc<Self>,
        n: u32,
    ) -> Result<OwnedSemaphorePermit, TryAcquireError> {
        self.into_real().try_acquire_many_owned(n).map(OwnedSemaphorePermit)
    }

    pub fn blocking_acquire_many_owned(
        self: Arc<Self>,
        n: u32,
    ) -> Result<OwnedSemaphorePermit, AcquireError> {
        block_on("blocking_acquire_many_owned", self.acquire_many_owned(n))
    }
}

/// See [`tokio::sync::SemaphorePermit`].
#[must_use = "the permit is released when it is dropped"]
pub struct SemaphorePermit<'a>(real::SemaphorePermit<'a>);
transparent!([] SemaphorePermit<'_> => (): Debug);

impl SemaphorePermit<'_> {
    forward! { fn num_permits(&self) -> usize; }

    pub fn forget(self) {
        self.0.forget();
    }

    #[track_caller]
    pub fn merge(&mut self, other: Self) {
        self.0.merge(other.0);
    }

    pub fn split(&mut self, n: usize) -> Option<Self> {
        self.0.split(n).map(Self)
    }

    pub fn semaphore(&self) -> &Semaphore {
        Semaphore::from_real(self.0.semaphore())
    }
}

/// See [`tokio::sync::OwnedSemaphorePermit`].
#[must_use = "the permit is released when it is dropped"]
pub struct OwnedSemaphorePermit(real::OwnedSemaphorePermit);
transparent!([] OwnedSemaphorePermit => (): Debug);

impl OwnedSemaphorePermit {
    forward! { fn num_permits(&self) -> usize; }

    pub fn forget(self) {
        self.0.forget();
    }

    #[track_caller]
    pub fn merge(&mut self, other: Self) {
        self.0.merge(other.0);
    }

    pub fn split(&mut self, n: usize) -> Option<Self> {
        self.0.split(n).map(Self)
    }

    pub fn semaphore(&self) -> &Arc<Semaphore> {
        Semaphore::from_real_arc(self.0.semaphore())
    }
}
