//! Why an image cannot be used.

use std::fmt::{self, Display};
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

/// Why an image cannot be used, and what to do about it.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[non_exhaustive]
pub struct ImageError {
    /// What is wrong.
    pub what: String,
    /// What the user can do.
    pub fix: String,
    /// Whether no image has the name that was looked up.
    #[serde(default)]
    pub is_missing: bool,
}

impl ImageError {
    /// Creates an error from what is wrong, and what the user can do.
    pub fn new(what: impl Display, fix: impl Display) -> Self {
        Self { what: what.to_string(), fix: fix.to_string(), is_missing: false }
    }

    pub(crate) fn damaged(what: impl Display) -> Self {
        Self::new(what, "save the image again, with `docker save` or `skopeo copy`")
    }

    /// A parser's message can quote arbitrary bytes, which must not reach a terminal.
    pub(crate) fn malformed(error: io::Error) -> Self {
        let cause: String =
            error.to_string().chars().filter(|c| !c.is_control()).take(120).collect();
        Self::damaged(format!("the archive is truncated or damaged ({cause})"))
    }

    pub(crate) fn unreadable(path: &Path, error: io::Error) -> Self {
        Self::new(
            format!("cannot read `{}`: {error}", path.display()),
            "check the path and its permissions",
        )
    }

    pub(crate) fn unwritable(path: &Path, error: io::Error) -> Self {
        Self::new(
            format!("cannot write to `{}`: {error}", path.display()),
            "check that its disk has space, or set SIM_CACHE_DIR to a folder that this user can write to",
        )
    }
}

impl Display for ImageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.what, self.fix)
    }
}

impl std::error::Error for ImageError {}
