//! Helpers for the statistics that nodes collect, so that they can be aggregated over many runs.

use std::ops::{Deref, DerefMut};

use crate::prelude::*;

/// Converts a duration to seconds.
#[must_use]
#[expect(clippy::float_arithmetic, reason = "theoretical predictions are real numbers")]
pub fn seconds(length: Duration) -> f64 {
    length.as_nanos() as f64 / 1e9
}

/// Statistics kept by a node. They never affect its behaviour, so they are ignored by `Eq` and `Hash`.
#[derive(Clone, Copy, Default, CustomDebug)]
#[debug("{_0:?}")]
pub struct UnhashedMetrics<T>(pub T);

impl<T> PartialEq for UnhashedMetrics<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for UnhashedMetrics<T> {}

impl<T> Hash for UnhashedMetrics<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> Deref for UnhashedMetrics<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T> DerefMut for UnhashedMetrics<T> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

#[cfg(test)]
mod tests {
    use sim_core::internal::hash::content;

    use super::*;

    #[test]
    fn nodes_that_differ_in_measurements_alone_are_equal() {
        let (one, mut other) = (UnhashedMetrics(1), UnhashedMetrics(1));
        *other += 1;
        assert_eq!((one, content(&one)), (other, content(&other)));
        assert_eq!(format!("{other:?}"), "2");
    }
}
