//! The files that `sim new` and `sim learn` write.

use std::collections::BTreeMap;
use std::path::PathBuf;

/// The path of a file within a generated crate, and its text.
pub(crate) type File = (&'static str, &'static str);

/// File contents, keyed by path. Paths use `/` on every platform.
pub(crate) type Files = BTreeMap<String, String>;

/// Takes the files of a compose project, and the paths by which a command is to name them. Returns the project's refusals, and the
/// command that saves its images.
pub(crate) type ComposeReview = fn(&[PathBuf], &[PathBuf]) -> (Vec<String>, Option<String>);

/// The templates and exercises that are embedded in the executable for use by `sim new` and `sim learn`.
///
/// The binary passes these files to the library at run time, so that the library need not be recompiled when one of
/// them changes. If the binary does not supply the files for a command, that command reports an error.
#[derive(Clone, Copy, Default, Debug)]
pub struct Assets {
    pub(crate) starter: Option<(&'static [File], File)>,
    pub(crate) service_starter: Option<&'static [File]>,
    pub(crate) workload_starter: Option<&'static [File]>,
    pub(crate) server_starters: Option<fn() -> Files>,
    pub(crate) compose_review: Option<ComposeReview>,
    pub(crate) origin: Option<BuildOrigin>,
    /// Two functions that return the files for `sim learn`. The first returns the exercises, and the second returns the
    /// support libraries for each programming language.
    pub(crate) course: Option<[fn() -> Files; 2]>,
}

/// The location of the source code that this binary was built from.
#[derive(Clone, Copy, Debug)]
pub(crate) enum BuildOrigin {
    Checkout(&'static str),
    Git { url: &'static str, revision: &'static str },
}

impl Assets {
    /// Records the path of the local source checkout from which this program was built.
    #[must_use]
    pub fn built_from_checkout(self, path: &'static str) -> Self {
        Self { origin: Some(BuildOrigin::Checkout(path)), ..self }
    }

    /// Sets the git repository and revision that the program was built from.
    #[must_use]
    pub fn built_from_git(self, url: &'static str, revision: &'static str) -> Self {
        Self { origin: Some(BuildOrigin::Git { url, revision }), ..self }
    }

    /// Sets the template files for the crate that `sim new --workload` generates.
    #[must_use]
    pub fn with_workload_starter(self, files: &'static [File]) -> Self {
        Self { workload_starter: Some(files), ..self }
    }

    /// Sets the template files for the crate that `sim new` generates. If the user passes `--async`, `in_async` is used
    /// in place of the file in `files` that has the same path.
    #[must_use]
    pub fn with_starter(self, files: &'static [File], in_async: File) -> Self {
        Self { starter: Some((files, in_async)), ..self }
    }

    /// Sets the template files for the crate that `sim new --tokio` generates.
    #[must_use]
    pub fn with_service_starter(self, files: &'static [File]) -> Self {
        Self { service_starter: Some(files), ..self }
    }

    /// Sets the files that `sim new --server` writes: one folder per server, and the files that all of them share.
    #[must_use]
    pub fn with_server_starters(self, files: fn() -> Files) -> Self {
        Self { server_starters: Some(files), ..self }
    }

    /// Sets the function with which `sim new --compose` reads a project.
    #[must_use]
    pub fn with_compose_review(self, review: ComposeReview) -> Self {
        Self { compose_review: Some(review), ..self }
    }

    /// Sets the files for `sim learn`. `exercises` returns one folder per exercise, and `libraries` returns one folder
    /// of support code per programming language.
    #[must_use]
    pub fn with_course(self, exercises: fn() -> Files, libraries: fn() -> Files) -> Self {
        Self { course: Some([exercises, libraries]), ..self }
    }
}
