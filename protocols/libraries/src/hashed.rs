//! Hashing for types that do not implement `Hash`.

use std::fmt::{self, Debug, Write as _};
use std::hash::Hasher;

/// Hashes a value's `Debug` output.
pub(crate) fn hash_debug_output(value: &impl Debug, state: &mut impl Hasher) {
    /// Feeds formatted text to a hasher.
    struct HashWriter<'a, H>(&'a mut H);

    impl<H: Hasher> fmt::Write for HashWriter<'_, H> {
        fn write_str(&mut self, text: &str) -> fmt::Result {
            self.0.write(text.as_bytes());
            Ok(())
        }
    }

    write!(HashWriter(state), "{value:?}").expect("writing to a hasher cannot fail");
}
