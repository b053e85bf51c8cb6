//! The functions of the system behind those of this program.

use std::ffi::{CStr, c_void};
use std::ptr;
use std::sync::atomic::{AtomicPtr, Ordering};

/// A function of `libc`, looked up at its first call.
pub(super) struct Original {
    name: &'static CStr,
    address: AtomicPtr<c_void>,
}

impl Original {
    pub(super) const fn named(name: &'static CStr) -> Self {
        Self { name, address: AtomicPtr::new(ptr::null_mut()) }
    }

    /// Its address. Two threads that look it up at once find the same.
    pub(super) fn address(&self) -> *mut c_void {
        let mut address = self.address.load(Ordering::Relaxed);
        if address.is_null() {
            // SAFETY: dlsym(3) wants a string that ends with a zero byte. The next definition after that of the program
            // is that of the system.
            address = unsafe { libc::dlsym(libc::RTLD_NEXT, self.name.as_ptr()) };
            if address.is_null() {
                // There is no other clock or source of random bytes, so nothing could go on.
                std::process::abort();
            }
            self.address.store(address, Ordering::Relaxed);
        }
        address
    }
}

/// Calls the function of the system that has the name and the type of the one in which this stands.
macro_rules! original {
    ($name:ident($($argument:ident: $type:ty),*) -> $returns:ty) => {{
        static ORIGINAL: $crate::libc_functions::original::Original =
            $crate::libc_functions::original::Original::named(
                // The macro that makes names into C strings is not stable.
                match ::std::ffi::CStr::from_bytes_with_nul(concat!(stringify!($name), "\0").as_bytes()) {
                    Ok(name) => name,
                    Err(_) => panic!("the function name is not a valid C string"),
                },
            );
        type Function = unsafe extern "C" fn($($type),*) -> $returns;
        // SAFETY: the address is that of this function, whose type stands in its manual page.
        let function = unsafe { ::std::mem::transmute::<*mut ::std::ffi::c_void, Function>(ORIGINAL.address()) };
        // SAFETY: the arguments are those that the caller gave to this function.
        unsafe { function($($argument),*) }
    }};
}
pub(super) use original;
