//! Detects a build without overflow checks.

use std::hint::black_box;
use std::panic::catch_unwind;

use sim_run::process::panics;
use sim_view::terminal::{ColorMode, DOUBTFUL, print_error};

/// Prints a warning if this program was built without overflow checks. The simulator needs them to guarantee that an
/// integer overflow fails the run, even in a release build.
///
/// A library cannot enable overflow checks itself, because Cargo reads that setting from the root manifest. Stable Rust
/// also has no `cfg` option for detecting them, so this function deliberately overflows an integer and checks whether
/// that panics.
pub(crate) fn warn_without_overflow_checks(color: ColorMode) {
    // Skip the check with `panic = "abort"`, where the deliberate overflow would kill the process.
    if cfg!(panic = "unwind") && !overflow_panics() {
        let warning = format!(
            "{DOUBTFUL}warning:{DOUBTFUL:#} this program was built without overflow checks, so an integer\n\
             overflow in a protocol wraps around instead of failing the run. Add\n\
             `overflow-checks = true` to `[profile.release]` in the root Cargo.toml, or set\n\
             CARGO_PROFILE_RELEASE_OVERFLOW_CHECKS=true, and build it again."
        );
        print_error(color, &warning);
    }
}

fn overflow_panics() -> bool {
    panics::quietly(|| catch_unwind(|| black_box(black_box(u8::MAX) + 1))).0.is_err()
}

#[cfg(test)]
mod tests {
    #[test]
    fn this_workspace_has_overflow_checks() {
        assert!(super::overflow_panics());
    }
}
