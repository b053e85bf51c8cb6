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

#[cfg(test)]
mod tests {
    use super::*;

    /// The layout of `Arc` is private, so this checks the cast with each compiler, also for a wide pointer.
    #[test]
    fn a_cast_arc_has_the_same_address_and_counts() {
        #[repr(align(128))]
        struct Aligned;
        macro_rules! check {
            ($lock:ty, $value:expr) => {
                let original: Arc<$lock> = Arc::new($value);
                let real = Arc::clone(&original).into_real();
                let cast = Arc::clone(<$lock>::from_real_arc(&real));
                assert!(ptr::eq(Arc::as_ptr(&cast), Arc::as_ptr(&original)));
                assert_eq!((Arc::strong_count(&original), Arc::weak_count(&cast)), (3, 0));
                drop((real, cast));
                assert_eq!(Arc::strong_count(&original), 1);
            };
        }
        check!(Mutex<[u8]>, Mutex::new([1, 2, 3]));
        check!(RwLock<Aligned>, RwLock::new(Aligned));
        check!(Semaphore, Semaphore::new(1));
    }
}
