//! The global list of built-in scenarios, which released programs can set.

use std::sync::OnceLock;

use crate::BuiltIn;

static SHIPPED: OnceLock<BuiltIn> = OnceLock::new();

/// Makes these scenarios available by name in the whole process, in place of a catalogue's own. Only the first call
/// has an effect.
pub fn ship(scenarios: &'static [(&'static str, &'static str)]) {
    SHIPPED.get_or_init(|| BuiltIn::new(scenarios));
}

/// The scenarios that were passed to [`ship`], or `fallback` if it was never called.
pub fn shipped_or(fallback: BuiltIn) -> BuiltIn {
    SHIPPED.get().copied().unwrap_or(fallback)
}
