//! Extracts the message from a panic payload.

use std::any::Any;

use crate::check::NodeFailure;

pub(crate) fn panic_message(panic: &(dyn Any + Send)) -> &str {
    let failure = panic.downcast_ref::<NodeFailure>().map(|failure| &failure.0);
    let text = failure.or_else(|| panic.downcast_ref::<String>()).map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("(no panic message)")
}
