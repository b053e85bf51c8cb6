//! Helpers for the statistics that nodes collect, so that they can be aggregated over many runs.

use crate::prelude::*;

/// Converts a duration to seconds.
#[must_use]
#[expect(clippy::float_arithmetic, reason = "theoretical predictions are real numbers")]
pub fn seconds(length: Duration) -> f64 {
    length.as_nanos() as f64 / 1e9
}
