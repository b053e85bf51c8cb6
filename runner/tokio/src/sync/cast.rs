//! Pointer casts between tokio's locks and their wrappers, for methods such as `lock_owned` and `MutexGuard::mutex`.

#![expect(unsafe_code, reason = "the standard library has no safe casts for transparent types")]

use std::ptr;
use std::sync::Arc;

use super::{Mutex, RwLock, Semaphore};

macro_rules! casts {
    ($($lock:ident $(<$value:ident>)?),+) => {$(
        impl $(<$value: ?Sized>)? $lock $(<$value>)? {
            pub(super) fn into_real(self: Arc<Self>) -> Arc<tokio::sync::$lock $(<$value>)?> {
                // SAFETY: the wrapper is `repr(transparent)`, and has no invariant or destructor of its own.
                unsafe { Arc::from_raw(Arc::into_raw(self) as *const tokio::sync::$lock $(<$value>)?) }
            }

            pub(super) fn from_real_arc(real: &Arc<tokio::sync::$lock $(<$value>)?>) -> &Arc<Self> {
                const { assert!(size_of::<Arc<Self>>() == size_of::<*const Self>()) };
                // SAFETY: the wrapper is `repr(transparent)`, and the assertion shows that an `Arc` is just a pointer,
                // so both `Arc` types have the same layout.
                unsafe { &*ptr::from_ref(real).cast() }
            }
        }
    )+};
}
casts!(Mutex<T>, RwLock<T>, Semaphore);

impl<T: ?Sized> Mutex<T> {
    pub(super) fn from_real(real: &tokio::sync::Mutex<T>) -> &Self {
        // SAFETY: the wrapper is `repr(transparent)`.
        unsafe { &*(ptr::from_ref(real) as *const Self) }
    }
}

impl Semaphore {
    pub(super) fn from_real(real: &tokio::sync::Semaphore) -> &Self {
        // SAFETY: the wrapper is `repr(transparent)`.
        unsafe { &*ptr::from_ref(real).cast() }
    }
}
