//! Finds out where a panic came from, and what it says.

use std::any::Any;

use crate::values::report::RunStop;

pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let stop = panic.downcast_ref::<RunStop>().map(RunStop::text);
    let text = stop.or_else(|| panic.downcast_ref::<String>().map(String::as_str));
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("(no panic message)")
}

/// Calls `work`, and sets `has_panicked` if it unwinds. This costs nothing if it returns.
#[inline(always)]
pub(crate) fn noting_panic<T>(has_panicked: &mut bool, work: impl FnOnce() -> T) -> T {
    struct SetOnDrop<'a>(&'a mut bool);
    impl Drop for SetOnDrop<'_> {
        fn drop(&mut self) {
            *self.0 = true;
        }
    }
    let guard = SetOnDrop(has_panicked);
    let result = work();
    std::mem::forget(guard);
    result
}
