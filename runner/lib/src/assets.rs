//! The files that `sim new` and `sim learn` write.

use std::collections::BTreeMap;

/// The path of a file within a generated crate, and its text.
pub(crate) type File = (&'static str, &'static str);

/// The texts of files by path. Paths use `/` on every platform.
pub(crate) type Files = BTreeMap<String, String>;

/// The files that are compiled into a program for `sim new` and `sim learn`.
///
/// The program passes them in as a value, so that editing one does not recompile this library. A command whose files
/// are missing reports an error.
#[derive(Clone, Copy, Default, Debug)]
pub struct Assets {
    pub(crate) starter: Option<(&'static [File], File)>,
    pub(crate) service_starter: Option<&'static [File]>,
    /// The exercises, and the support library of each language.
    pub(crate) course: Option<[fn() -> Files; 2]>,
}

impl Assets {
    /// Sets the crate that `sim new` writes, and the file that replaces its counterpart with `--async`.
    #[must_use]
    pub fn with_starter(self, files: &'static [File], in_async: File) -> Self {
        Self { starter: Some((files, in_async)), ..self }
    }

    /// Sets the crate that `sim new --tokio` writes.
    #[must_use]
    pub fn with_service_starter(self, files: &'static [File]) -> Self {
        Self { service_starter: Some(files), ..self }
    }

    /// Sets the exercises of `sim learn`, with one folder per exercise, and the support libraries, with one folder per
    /// language.
    #[must_use]
    pub fn with_course(self, exercises: fn() -> Files, libraries: fn() -> Files) -> Self {
        Self { course: Some([exercises, libraries]), ..self }
    }
}
