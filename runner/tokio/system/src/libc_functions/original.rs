//! Access to the original `libc` functions that this crate overrides.

use std::ffi::{CStr, c_void};
use std::ptr;
use std::sync::atomic::{AtomicPtr, Ordering};

/// A `libc` function whose address is looked up on first use.
pub(super) struct LazyLibcFunction {
    name: &'static CStr,
    address: AtomicPtr<c_void>,
}

impl LazyLibcFunction {
    pub(super) const fn named(name: &'static CStr) -> Self {
        Self { name, address: AtomicPtr::new(ptr::null_mut()) }
    }

    /// Returns the function's address. Concurrent lookups are harmless, because they produce the same value.
    pub(super) fn address(&self) -> *mut c_void {
        let mut address = self.address.load(Ordering::Relaxed);
        if address.is_null() {
            // SAFETY: the name is NUL-terminated, as dlsym(3) requires. `RTLD_NEXT` skips our override and finds the
            // definition in `libc`.
            address = unsafe { libc::dlsym(libc::RTLD_NEXT, self.name.as_ptr()) };
            if address.is_null() {
                // Abort, because there is no way to continue without the original `libc` function.
                std::process::abort();
            }
            self.address.store(address, Ordering::Relaxed);
        }
        address
    }
}

/// Calls the original `libc` function with the given name and signature.
macro_rules! original {
    ($name:ident($($argument:ident: $type:ty),*) -> $returns:ty) => {{
        static ORIGINAL: $crate::libc_functions::original::LazyLibcFunction =
            $crate::libc_functions::original::LazyLibcFunction::named(
                // Build the C string by hand, because stable Rust has no macro that turns an identifier into a C
                // string.
                match ::std::ffi::CStr::from_bytes_with_nul(concat!(stringify!($name), "\0").as_bytes()) {
                    Ok(name) => name,
                    Err(_) => panic!("the function name is not a valid C string"),
                },
            );
        type Function = unsafe extern "C" fn($($type),*) -> $returns;
        // SAFETY: the address is that of the `libc` function called `$name`, and the signature matches that function's
        // manual page.
        let function = unsafe { ::std::mem::transmute::<*mut ::std::ffi::c_void, Function>(ORIGINAL.address()) };
        // SAFETY: we forward the arguments that the caller passed to our override of the same function.
        unsafe { function($($argument),*) }
    }};
}
pub(super) use original;
