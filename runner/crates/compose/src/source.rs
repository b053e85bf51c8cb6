//! Text files, positions in them, and paths relative to them.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};
use std::rc::Rc;

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};

use crate::Diagnostic;

/// A byte offset in a file's decoded text.
#[derive(Clone)]
pub(crate) struct Position {
    pub(crate) file: Rc<Path>,
    /// The folder in which relative paths start.
    folder: Rc<Path>,
    /// The variables that an included file has in addition to those of the project.
    pub(crate) variables: Rc<BTreeMap<String, String>>,
    text: Rc<str>,
    offset: usize,
}

impl Position {
    pub(crate) fn start(file: &Path, text: &str) -> Self {
        let folder = file.parent().unwrap_or_else(|| Path::new("")).into();
        Self { file: file.into(), folder, variables: Rc::default(), text: text.into(), offset: 0 }
    }

    /// Makes relative paths start in another folder.
    pub(crate) fn relative_to(self, folder: &Path) -> Self {
        Self { folder: folder.into(), ..self }
    }

    pub(crate) fn at(&self, offset: usize) -> Self {
        Self { offset, ..self.clone() }
    }

    pub(crate) fn file_text(&self) -> &str {
        &self.text
    }

    /// Joins `path` to the folder of this file.
    pub(crate) fn resolve(&self, path: &str) -> PathBuf {
        let joined = self.folder.join(path);
        let path: PathBuf = joined.components().filter(|part| *part != Component::CurDir).collect();
        if path.as_os_str().is_empty() { ".".into() } else { path }
    }

    pub(crate) fn line(&self) -> usize {
        self.text.get(..self.offset).unwrap_or_default().matches('\n').count() + 1
    }

    pub(crate) fn diagnostic(&self, what: impl AsRef<str>, fix: impl Into<String>) -> Diagnostic {
        let before = self.text.get(..self.offset).unwrap_or_default();
        let column = before.chars().rev().take_while(|&c| c != '\n').count() + 1;
        let what = format!("{}:{}:{column}: {}", self.file.display(), self.line(), what.as_ref());
        Diagnostic { what, fix: fix.into() }
    }
}

/// What to do about bytes that are not UTF-8.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decoding {
    Strict,
    /// Replace them with [`INVALID`]. They do no harm in a comment.
    MarkInvalid,
}

/// No file may contain this character itself.
pub(crate) const INVALID: char = '\0';

/// Reads UTF-8 or UTF-16, removes a byte order mark, and normalises line endings.
pub(crate) fn read_text(path: &Path, decoding: Decoding) -> io::Result<String> {
    // Opening a named pipe could block forever.
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }
    let mut bytes = Vec::new();
    File::open(path)?.take(MAX_FILE_BYTES as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > MAX_FILE_BYTES {
        return Err(io::Error::other("it is larger than 1 MiB"));
    }
    let text = match bytes[..] {
        [0xff, 0xfe, ..] | [_, 0, ..] => decode_utf16(&bytes, UTF_16LE),
        [0xfe, 0xff, ..] | [0, ..] => decode_utf16(&bytes, UTF_16BE),
        _ if bytes.contains(&0) => None,
        _ if decoding == Decoding::MarkInvalid => Some(mark_invalid(&bytes)),
        _ => String::from_utf8(bytes).ok(),
    };
    let text = text.ok_or_else(|| io::Error::other("it is not text in UTF-8 or UTF-16"))?;
    Ok(text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n"))
}

/// Returns an absolute path without `..`, with symbolic links resolved as far as the path exists.
pub(crate) fn real_path(path: &Path) -> PathBuf {
    let mut real = PathBuf::new();
    for part in std::path::absolute(path).unwrap_or_else(|_| path.into()).components() {
        match part {
            Component::ParentDir => _ = real.pop(),
            Component::Normal(name) => {
                real.push(name);
                real = real.canonicalize().unwrap_or(real);
            }
            _ => real.push(part),
        }
    }
    real
}

fn mark_invalid(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        text += chunk.valid();
        text.extend(chunk.invalid().first().map(|_| INVALID));
    }
    text
}

fn decode_utf16(bytes: &[u8], encoding: &'static Encoding) -> Option<String> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes)?;
    (!text.contains(INVALID)).then(|| text.into_owned())
}

const MAX_FILE_BYTES: usize = 1 << 20;
