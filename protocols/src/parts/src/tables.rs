//! The parts by which a protocol enters the catalogue.

use sim_core::subject::Point;

/// A coverage point, or a `buggify` site, with a description of one line.
pub const fn point(name: &'static str, about: &'static str) -> Point {
    Point { name, about }
}

/// Declares `engine()` for a subject. The engine is compiled where this stands, so the crates of the catalogue compile
/// theirs at the same time, and their unit tests none.
#[macro_export]
macro_rules! engine {
    ($subject:ty) => {
        /// The engine, built for this protocol.
        #[cfg(not(test))]
        #[must_use]
        pub fn engine() -> Box<dyn ::sim_core::engine::Engine> {
            ::sim_core::engine::of::<$subject>()
        }
    };
}
