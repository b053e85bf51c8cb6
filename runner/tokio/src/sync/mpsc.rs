//! Channels with many senders and one receiver.

#![allow(missing_docs, reason = "tokio documents the methods")]

use std::task::{Context, Poll};
use std::time::Duration;

use tokio::sync::mpsc as real;
#[doc(no_inline)]
pub use tokio::sync::mpsc::{Permit, PermitIterator, UnboundedSender, WeakUnboundedSender, error};

use self::error::{SendError, SendTimeoutError, TryRecvError, TrySendError};

use crate::escape::block_on;
use crate::task::delay;

/// See [`tokio::sync::mpsc::channel`].
#[track_caller]
pub fn channel<T>(buffer: usize) -> (Sender<T>, Receiver<T>) {
    let (sender, receiver) = real::channel(buffer);
    (Sender(sender), Receiver(receiver))
}

/// See [`tokio::sync::mpsc::unbounded_channel`].
pub fn unbounded_channel<T>() -> (UnboundedSender<T>, UnboundedReceiver<T>) {
    let (sender, receiver) = real::unbounded_channel();
    (sender, UnboundedReceiver(receiver))
}

/// See [`tokio::sync::mpsc::Sender`].
pub struct Sender<T>(real::Sender<T>);
transparent!([T] Sender<T> => (): Clone, Debug);

impl<T> Sender<T> {
    forward! {
        fn try_send(&self, message: T) -> Result<(), TrySendError<T>>;
        fn try_reserve(&self) -> Result<Permit<'_, T>, TrySendError<()>>;
        fn try_reserve_many(&self, n: usize) -> Result<PermitIterator<'_, T>, TrySendError<()>>;
        fn is_closed(&self) -> bool;
        fn capacity(&self) -> usize;
        fn max_capacity(&self) -> usize;
        fn strong_count(&self) -> usize;
        fn weak_count(&self) -> usize;
    }

    pub async fn send(&self, value: T) -> Result<(), SendError<T>> {
        delay::before("Sender::send").await;
        self.0.send(value).await
    }

    pub async fn send_timeout(
        &self,
        value: T,
        timeout: Duration,
    ) -> Result<(), SendTimeoutError<T>> {
        let Ok(reserved) = crate::time::timeout(timeout, self.reserve()).await else {
            return Err(SendTimeoutError::Timeout(value));
        };
        let Ok(permit) = reserved else { return Err(SendTimeoutError::Closed(value)) };
        permit.send(value);
        Ok(())
    }

    pub fn blocking_send(&self, value: T) -> Result<(), SendError<T>> {
        block_on("blocking_send", self.send(value))
    }

    pub async fn reserve(&self) -> Result<Permit<'_, T>, SendError<()>> {
        delay::before("Sender::reserve").await;
        self.0.reserve().await
    }

    pub async fn reserve_many(&self, n: usize) -> Result<PermitIterator<'_, T>, SendError<()>> {
        delay::before("Sender::reserve_many").await;
        self.0.reserve_many(n).await
    }

    pub async fn reserve_owned(self) -> Result<OwnedPermit<T>, SendError<()>> {
        delay::before("Sender::reserve_owned").await;
        self.0.reserve_owned().await.map(OwnedPermit)
    }

    pub fn try_reserve_owned(self) -> Result<OwnedPermit<T>, TrySendError<Self>> {
        self.0.try_reserve_owned().map(OwnedPermit).map_err(|error| match error {
            TrySendError::Full(sender) => TrySendError::Full(Self(sender)),
            TrySendError::Closed(sender) => TrySendError::Closed(Self(sender)),
        })
    }

    pub async fn closed(&self) {
        self.0.closed().await;
    }

    pub fn same_channel(&self, other: &Self) -> bool {
        self.0.same_channel(&other.0)
    }

    pub fn downgrade(&self) -> WeakSender<T> {
        WeakSender(self.0.downgrade())
    }
}

/// See [`tokio::sync::mpsc::WeakSender`].
pub struct WeakSender<T>(real::WeakSender<T>);
transparent!([T] WeakSender<T> => (): Clone, Debug);

impl<T> WeakSender<T> {
    forward! {
        fn strong_count(&self) -> usize;
        fn weak_count(&self) -> usize;
    }

    pub fn upgrade(&self) -> Option<Sender<T>> {
        self.0.upgrade().map(Sender)
    }
}

/// See [`tokio::sync::mpsc::OwnedPermit`].
pub struct OwnedPermit<T>(real::OwnedPermit<T>);
transparent!([T] OwnedPermit<T> => (): Debug);

impl<T> OwnedPermit<T> {
    pub fn send(self, value: T) -> Sender<T> {
        Sender(self.0.send(value))
    }

    pub fn release(self) -> Sender<T> {
        Sender(self.0.release())
    }

    pub fn same_channel(&self, other: &Self) -> bool {
        self.0.same_channel(&other.0)
    }

    pub fn same_channel_as_sender(&self, sender: &Sender<T>) -> bool {
        self.0.same_channel_as_sender(&sender.0)
    }
}

macro_rules! receivers {
    ($($name:ident),+) => {$(
        #[doc = concat!("See [`tokio::sync::mpsc::", stringify!($name), "`].")]
        pub struct $name<T>(real::$name<T>);
        transparent!([T] $name<T> => (): Debug);

        impl<T> $name<T> {
            forward! {
                fn try_recv(&mut self) -> Result<T, TryRecvError>;
                fn poll_recv(&mut self, cx: &mut Context<'_>) -> Poll<Option<T>>;
                fn poll_recv_many(&mut self, cx: &mut Context<'_>, buffer: &mut Vec<T>, limit: usize) -> Poll<usize>;
                fn close(&mut self);
                fn is_closed(&self) -> bool;
                fn is_empty(&self) -> bool;
                fn len(&self) -> usize;
                fn sender_strong_count(&self) -> usize;
                fn sender_weak_count(&self) -> usize;
            }

            pub async fn recv(&mut self) -> Option<T> {
                // Add a random delay only if a message is already waiting. If the channel is empty, the task blocks
                // anyway, and the scheduler can delay it when it wakes up.
                if !self.is_empty() {
                    delay::before("Receiver::recv").await;
                }
                self.0.recv().await
            }

            pub async fn recv_many(&mut self, buffer: &mut Vec<T>, limit: usize) -> usize {
                if !self.is_empty() {
                    delay::before("Receiver::recv_many").await;
                }
                self.0.recv_many(buffer, limit).await
            }

            pub fn blocking_recv(&mut self) -> Option<T> {
                block_on("blocking_recv", self.recv())
            }

            pub fn blocking_recv_many(&mut self, buffer: &mut Vec<T>, limit: usize) -> usize {
                block_on("blocking_recv_many", self.recv_many(buffer, limit))
            }
        }
    )+};
}
receivers!(Receiver, UnboundedReceiver);

impl<T> Receiver<T> {
    forward! {
        fn capacity(&self) -> usize;
        fn max_capacity(&self) -> usize;
    }
}
