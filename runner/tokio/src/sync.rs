//! tokio's locks and channels.
//!
//! These types do not depend on the tokio runtime, so the simulator uses tokio's real implementations. Locks,
//! semaphores and `mpsc` channels are wrapped so that the simulator can randomly [delay](crate::task::set_delays) a
//! task even when there is no contention.

/// Defines methods that delegate to the wrapped value.
macro_rules! forward {
    () => {};
    (fn $name:ident(&self $(, $argument:ident: $type:ty)*) $(-> $returns:ty)?; $($rest:tt)*) => {
        pub fn $name(&self $(, $argument: $type)*) $(-> $returns)? {
            self.0.$name($($argument),*)
        }
        forward!($($rest)*);
    };
    (fn $name:ident(&mut self $(, $argument:ident: $type:ty)*) $(-> $returns:ty)?; $($rest:tt)*) => {
        pub fn $name(&mut self $(, $argument: $type)*) $(-> $returns)? {
            self.0.$name($($argument),*)
        }
        forward!($($rest)*);
    };
}

/// Implements traits by delegating to the wrapped value.
macro_rules! transparent {
    ($generics:tt $type:ty => $target:ty: $($name:ident),+) => {
        $(transparent!(@$name $generics $type, $target);)+
    };
    (@Deref [$($generics:tt)*] $type:ty, $target:ty) => {
        impl<$($generics)*> std::ops::Deref for $type {
            type Target = $target;
            fn deref(&self) -> &$target {
                &self.0
            }
        }
    };
    (@DerefMut [$($generics:tt)*] $type:ty, $target:ty) => {
        impl<$($generics)*> std::ops::DerefMut for $type {
            fn deref_mut(&mut self) -> &mut $target {
                &mut self.0
            }
        }
    };
    (@Clone [$($generics:tt)*] $type:ty, $target:ty) => {
        impl<$($generics)*> Clone for $type {
            fn clone(&self) -> Self {
                Self(self.0.clone())
            }
        }
    };
    (@$format:ident [$($generics:tt)*] $type:ty, $target:ty) => {
        impl<$($generics)*> std::fmt::$format for $type where $target: std::fmt::$format {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                std::fmt::$format::fmt(&self.0, f)
            }
        }
    };
}

mod cast;
pub mod mpsc;
mod mutex;
mod rwlock;
mod semaphore;

#[doc(no_inline)]
pub use tokio::sync::*;

pub use self::mutex::{Mutex, MutexGuard, OwnedMutexGuard};
pub use self::rwlock::{
    OwnedRwLockMappedWriteGuard, OwnedRwLockReadGuard, OwnedRwLockWriteGuard, RwLock,
};
pub use self::semaphore::{OwnedSemaphorePermit, Semaphore, SemaphorePermit};
