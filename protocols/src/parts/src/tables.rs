//! Helpers for registering a protocol in the catalogue.

use sim_core::subject::Point;

/// Declares a coverage point or `buggify` site with a one-line description.
pub const fn point(name: &'static str, about: &'static str) -> Point {
    Point { name, about }
}

/// Defines `engine()` for a subject. The generic engine is instantiated in the calling crate, so protocol crates
/// compile in parallel. Unit test builds skip it.
#[macro_export]
macro_rules! engine {
    ($subject:ty) => {
        /// Returns the simulation engine for this protocol.
        #[cfg(not(test))]
        #[must_use]
        pub fn engine() -> Box<dyn ::sim_core::engine::Engine> {
            ::sim_core::engine::of::<$subject>()
        }
    };
}
