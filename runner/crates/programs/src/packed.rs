//! The arguments, variables and files that a program carries in custom sections of its file. So an interpreter, its library
//! and a script are one program, with one hash.

use std::collections::BTreeMap;
use std::sync::Arc;

/// Files by their paths below the root, without a slash in front.
pub(crate) type PackedFiles = Arc<BTreeMap<String, Box<[u8]>>>;

/// The contents of the sections `sim:arg`, `sim:env` and `sim:file:PATH`.
#[derive(Default)]
pub(crate) struct Packed {
    /// They stand before those of the config.
    pub(crate) arguments: Vec<String>,
    /// Each as `NAME=value`.
    pub(crate) environment: Vec<String>,
    pub(crate) files: PackedFiles,
}

impl Packed {
    /// Reads the custom sections of a program, each as its name and its contents.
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
        Ok(Self { files: Arc::new(files), ..packed })
    }
}
