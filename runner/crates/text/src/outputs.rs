//! Writes, moves and removes output files without losing any data.
//!
//! A file is only replaced or removed if [its stamp](crate::stamps) proves that `sim` wrote it, with the same origin,
//! and that it has not changed since. Any other file is first renamed to a numbered backup.
//!
//! An *origin* is a text that is equal for outputs that supersede each other, such as two HTML pages. It keeps a slip
//! such as `sim check --html *.edn` from destroying a history that `sim` exported.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, BufRead as _, BufReader, ErrorKind, Seek as _, Write};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, bail};
use tempfile::NamedTempFile;

use crate::stamps::{self, StampFolder};
use crate::{files, inputs, paths};

/// The origin of all HTML reports and timelines.
pub const HTML: &str = "html";

/// Writes `text` atomically, and reports any backup on standard error.
pub fn write(path: &Path, origin: &str, text: &str) -> anyhow::Result<()> {
    write_with(path, origin, |file| file.write_all(text.as_bytes()))
        .with_context(|| format!("cannot write {}", path.display()))
}

/// Like [`write()`], with the contents that `contents` produces.
pub fn write_with(
    path: &Path,
    origin: &str,
    contents: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> io::Result<()> {
    files::write_atomically(path, contents, |new, path| {
        let stamp = stamps::stamp(&inputs::hash_from(rewound(&new)?)?, origin);
        // An output must not fail just because its stamp cannot be stored.
        let Ok(folder) = StampFolder::lock(paths::folder_of(path)) else {
            return replace(new, path, None, Backup::print);
        };
        // Keep both stamps during the replacement, in case the process is killed.
        folder.set(path, Some(&(stamps::stamps_of(path).unwrap_or_default() + &stamp)));
        replace(new, path, Some(origin), Backup::print)?;
        folder.set(path, Some(&stamp));
        Ok(())
    })
}

/// Writes a file that belongs to the user from now on, such as a starter. It gets no stamp.
pub fn create(path: &Path, text: &str) -> anyhow::Result<()> {
    create_reporting(path, text, Backup::print)
}

/// Like [`create`], but leaves it to `report` to tell the user about a backup.
pub fn create_reporting(
    path: &Path,
    text: &str,
    report: impl FnOnce(Backup),
) -> anyhow::Result<()> {
    let contents = |file: &mut dyn Write| file.write_all(text.as_bytes());
    files::write_atomically(path, contents, |new, path| replace(new, path, None, report))
        .with_context(|| format!("cannot write {}", path.display()))
}

fn replace(
    new: NamedTempFile,
    path: &Path,
    origin: Option<&str>,
    report: impl FnOnce(Backup),
) -> io::Result<()> {
    let is_own = origin.is_some_and(|origin| stamps::is_unchanged(path, origin));
    if !is_own && has_contents(path) && !is_copy_of(path, rewound(&new)?) {
        report(Backup::make(path)?);
    }
    new.persist(path)?;
    Ok(())
}

/// Returns the handle of a temporary file for reading. Windows does not let a locked file be read through another one.
fn rewound(file: &NamedTempFile) -> io::Result<&File> {
    file.as_file().rewind().map(|()| file.as_file())
}

/// Removes an outdated output, if it exists. Any other file at that path is renamed to a backup.
pub fn remove(path: &Path, origin: &str) -> anyhow::Result<()> {
    if !has_contents(path) {
        return Ok(());
    }
    let path = files::link_target(path);
    let folder = StampFolder::lock(paths::folder_of(&path));
    let removed = match stamps::is_unchanged(&path, origin) {
        true => fs::remove_file(&path),
        false => Backup::make(&path).map(Backup::print),
    };
    // Another process may have removed it first.
    if path.exists() {
        removed.with_context(|| format!("cannot remove {}", path.display()))?;
    }
    if let Ok(folder) = folder {
        folder.set(&path, None);
    }
    Ok(())
}

/// Moves a file together with its stamp. A different file at `to` is renamed to a backup.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    if has_contents(to) && !have_same_contents(from, to) {
        Backup::make(to)?.print();
    }
    let stamp = stamps::stamps_of(from);
    fs::rename(from, to)?;
    for (file, stamp) in [(from, None), (to, stamp.as_deref())] {
        if let Ok(folder) = StampFolder::lock(paths::folder_of(file)) {
            folder.set(file, stamp);
        }
    }
    Ok(())
}

/// A file that was renamed to make room for an output.
pub struct Backup {
    from: PathBuf,
    to: PathBuf,
}

impl Backup {
    /// Renames a file to `NAME.N.bak`. The new extension keeps it from being run as a scenario or merged as a shard.
    fn make(file: &Path) -> io::Result<Self> {
        let mut number = 0_u64;
        loop {
            number += 1;
            let to = paths::with_suffix(file, &format!(".{number}.bak"));
            // Creating the file reserves its name, even where locks do not work.
            match File::create_new(&to).map(drop) {
                Ok(()) => fs::rename(file, &to).inspect_err(|_| drop(fs::remove_file(&to)))?,
                Err(error) if error.kind() != ErrorKind::AlreadyExists => return Err(error),
                Err(_) if !to.is_symlink() && have_same_contents(file, &to) => {
                    fs::remove_file(file)?
                }
                Err(_) => continue,
            }
            return Ok(Self { from: file.into(), to });
        }
    }

    fn print(self) {
        let _ = writeln!(io::stderr(), "note: {self}");
    }
}

impl fmt::Display for Backup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [from, to] = [&self.from, &self.to].map(|path| paths::visible(&paths::shown(path)));
        write!(f, "the existing {from} was renamed to {to}")
    }
}

/// Returns whether two regular files are readable and have the same bytes.
pub fn have_same_contents(one: &Path, other: &Path) -> bool {
    other.is_file() && File::open(other).is_ok_and(|other| is_copy_of(one, &other))
}

fn is_copy_of(one: &Path, other: &File) -> bool {
    let compare = || -> io::Result<bool> {
        let mut one = BufReader::new(File::open(one)?);
        let mut other = BufReader::new(other);
        loop {
            let (left, right) = (one.fill_buf()?, other.fill_buf()?);
            let length = left.len().min(right.len());
            if length == 0 || left[..length] != right[..length] {
                return Ok(left == right);
            }
            one.consume(length);
            other.consume(length);
        }
    };
    one.is_file() && compare().unwrap_or(false)
}

/// Checks that a file can be written at `path`, and that it is not one of the command's inputs.
pub fn check(path: &Path, inputs: &[&Path]) -> anyhow::Result<()> {
    files::ensure_file_writable(path)?;
    if has_contents(path) && inputs.iter().any(|input| is_same_file(input, path)) {
        bail!("{} is the input file: choose a different output file", paths::shown(path));
    }
    Ok(())
}

/// Returns whether writing to `path` would replace any data.
pub fn has_contents(path: &Path) -> bool {
    !files::is_device(path) && path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0)
}

/// Returns whether two paths lead to the same file, which need not exist yet.
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    let resolved = |path: &Path| {
        let path = path.canonicalize().unwrap_or_else(|_| paths::absolute(path));
        let below =
            |folder: &Path| Some(folder.canonicalize().ok()?.join(path.strip_prefix(folder).ok()?));
        path.ancestors().find_map(below).unwrap_or(path)
    };
    // Standard output and standard error may lead to the same terminal, but neither replaces the other.
    if files::is_device(one) && files::is_device(other) {
        one == other
    } else {
        resolved(one) == resolved(other)
    }
}
