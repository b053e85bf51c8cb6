//! The global list of built-in scenarios, kept for backward compatibility with programs that call [`ship`].

use std::sync::OnceLock;

use crate::BuiltInScenarios;

static SHIPPED: OnceLock<BuiltInScenarios> = OnceLock::new();

/// Makes these scenarios available by name throughout the process. They replace the built-in scenarios of every
/// catalogue. Only the first call has an effect.
pub fn ship(scenarios: &'static [(&'static str, &'static str)]) {
    SHIPPED.get_or_init(|| BuiltInScenarios::new(scenarios));
}

/// Returns the scenarios that were passed to [`ship`], or `fallback` if `ship` was never called.
pub fn shipped_or(fallback: BuiltInScenarios) -> BuiltInScenarios {
    SHIPPED.get().copied().unwrap_or(fallback)
}
