//! Reads the arguments, environment variables and files that are embedded in a WebAssembly module's custom sections.
//! Embedding them allows an interpreter, its library and a script to be packaged as a single program, identified by a
//! single hash.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use sim_os::{Errno, ImageEntry, ReadOnlyImage};

/// The embedded files, indexed by path without a leading slash.
#[derive(Default)]
pub(crate) struct EmbeddedFiles(BTreeMap<String, Box<[u8]>>);

impl EmbeddedFiles {
    /// Iterates over the paths of all files under `directory`. The paths are relative to that directory.
    fn below(&self, directory: &str) -> impl Iterator<Item = &str> {
        let prefix = if directory.is_empty() { String::new() } else { format!("{directory}/") };
        let paths = self.0.range::<str, _>((Bound::Included(prefix.as_str()), Bound::Unbounded));
        paths.map_while(move |(path, _)| path.strip_prefix(&prefix))
    }
}

/// Exposes the embedded files as a read-only image. The directories are still writable, so a program can create new
/// files alongside the embedded files.
impl ReadOnlyImage for EmbeddedFiles {
    fn entry(&self, path: &str) -> Option<ImageEntry> {
        let Some(bytes) = self.0.get(path) else {
            return self.below(path).next().map(|_| ImageEntry::Directory { is_writable: true });
        };
        Some(ImageEntry::File { length: bytes.len() as u64, modified: 0, is_executable: false })
    }

    fn list(&self, path: &str) -> Vec<String> {
        let mut names: Vec<&str> = self.below(path).filter_map(|it| it.split('/').next()).collect();
        names.dedup();
        names.into_iter().map(String::from).collect()
    }

    fn read(&self, path: &str, offset: u64, length: usize) -> sim_os::Result<Vec<u8>> {
        let range = || self.0.get(path)?.get(usize::try_from(offset).ok()?..)?.get(..length);
        Ok(range().ok_or(Errno::Io)?.to_vec())
    }
}

/// The contents of the sections `sim:arg`, `sim:env` and `sim:file:PATH`.
#[derive(Default)]
pub(crate) struct WasmCustomSections {
    /// The embedded command-line arguments. They are placed before any arguments from the node's config.
    pub(crate) arguments: Vec<String>,
    /// The embedded environment variables, each in the form `NAME=value`.
    pub(crate) environment: Vec<String>,
    pub(crate) files: Arc<EmbeddedFiles>,
}

impl WasmCustomSections {
    /// Parses a module's custom sections, given as `(name, contents)` pairs.
    pub(crate) fn of<'a>(
        sections: impl Iterator<Item = (&'a str, &'a [u8])>,
    ) -> Result<Self, String> {
        let (mut packed, mut files) = (Self::default(), BTreeMap::new());
        for (name, data) in sections {
            let Some(kind) = name.strip_prefix("sim:") else { continue };
            let text = || String::from_utf8_lossy(data).into_owned();
            let is_path = |path: &str| path.split('/').all(|it| !matches!(it, "" | "." | ".."));
            match (kind, kind.strip_prefix("file:")) {
                ("arg", _) => packed.arguments.push(text()),
                ("env", _) if data.contains(&b'=') => packed.environment.push(text()),
                (_, Some(path)) if is_path(path) => drop(files.insert(path.into(), data.into())),
                _ => {
                    return Err(format!(
                        "has an invalid section `{name}`; use `sim:arg`, `sim:env` containing \
                         `NAME=value`, or `sim:file:lib/os.py` with a relative path"
                    ));
                }
            }
        }
        Ok(Self { files: Arc::new(EmbeddedFiles(files)), ..packed })
    }
}
