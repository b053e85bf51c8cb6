//! Helpers for registering a protocol in the catalogue.

use sim_core::subject::CoveragePoint;

/// Declares a coverage point or a fault-injection site (see `Context::buggify`), with a one-line description.
pub const fn point(name: &'static str, about: &'static str) -> CoveragePoint {
    CoveragePoint { name, about }
}

/// Defines an `engine()` function that returns the simulation engine for the given `Subject` type. Instantiating the
/// generic engine in each protocol's own crate lets those crates compile in parallel. The function is omitted from unit
/// test builds. Also embeds the crate's `README.md` as `README`.
#[macro_export]
macro_rules! engine {
    ($subject:ty) => {
        /// The protocol's description, assumptions, limits and references, in Markdown. `sim list` prints it.
        pub const README: &str = include_str!("../README.md");

        /// Returns the simulation engine for this protocol.
        #[cfg(not(test))]
        #[must_use]
        pub fn engine() -> Box<dyn ::sim_core::internal::engine::Engine> {
            ::sim_core::internal::engine::of::<$subject>()
        }
    };
}
