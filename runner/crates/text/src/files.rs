//! Atomic file writes. The contents go to a temporary file that is then renamed, so the destination is either complete
//! or unchanged, even if the process is killed. Commands write through [`outputs`](crate::outputs).

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::Context as _;
use tempfile::NamedTempFile;

use super::paths;

/// Checks that a file can be written at `path`, without creating it.
pub fn ensure_file_writable(path: &Path) -> anyhow::Result<()> {
    if path.is_dir() {
        anyhow::bail!("{} is a folder: name a file in it", path.display());
    }
    if is_device(path) {
        return Ok(());
    }
    check_writable(path.parent().unwrap_or_else(|| Path::new(".")), "")
}

/// Checks that files can be written to the output folder, which need not exist yet.
pub fn ensure_folder_writable(folder: &Path) -> anyhow::Result<()> {
    check_writable(folder, "; choose another with --out DIR")
}

fn check_writable(folder: &Path, hint: &str) -> anyhow::Result<()> {
    let exists = |at: &&Path| fs::symlink_metadata(at).is_ok();
    let there = folder.ancestors().find(exists).unwrap_or_else(|| Path::new("."));
    let wrong = || format!("cannot write results to {}", folder.display());
    if !there.is_dir() {
        let why = anyhow::anyhow!("{} is not a folder{hint}", there.display());
        return Err(why.context(wrong()));
    }
    // Test by writing to an anonymous temporary file, so that nothing is left behind even if the process is killed.
    let try_it = || tempfile::tempfile_in(there)?.write_all(b"\n");
    try_it().with_context(|| format!("{}: cannot create a file in {}", wrong(), there.display()))
}

/// Writes a temporary file with the contents that `write` produces, and calls `place` to rename it to its destination.
/// A device is written directly.
pub(crate) fn write_atomically(
    path: &Path,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    place: impl FnOnce(NamedTempFile, &Path) -> io::Result<()>,
) -> io::Result<()> {
    if is_device(path) {
        let mut file = BufWriter::new(File::options().append(true).open(path)?);
        write(&mut file)?;
        return file.flush();
    }
    // If the path is a symbolic link, replace its target rather than the link.
    let path = link_target(path);
    let folder = paths::folder_of(&path);
    fs::create_dir_all(folder)?;
    remove_abandoned(folder)?;
    let mut file = temporary(folder)?;
    let unfinished = file.path().to_owned();
    being_written(|files| files.insert(unfinished.clone()));
    let fill = || {
        let mut buffer = BufWriter::new(&mut file);
        write(&mut buffer)?;
        buffer.flush()
    };
    let written = fill().and_then(|()| place(file, &path));
    being_written(|files| files.remove(&unfinished));
    written
}

/// Follows symbolic links to the file that `path` names, which need not exist.
pub(crate) fn link_target(path: &Path) -> PathBuf {
    link_chain(path).last().unwrap_or_else(|| path.into())
}

fn link_chain(path: &Path) -> impl Iterator<Item = PathBuf> {
    /// Links can form a cycle. Linux follows this many.
    const MAX_LINKS: usize = 40;
    std::iter::successors(Some(path.to_owned()), |link| {
        Some(link.parent()?.join(fs::read_link(link).ok()?))
    })
    .take(MAX_LINKS + 1)
}

/// Whether the path is a special file, such as `/dev/stdout` or a pipe.
pub(crate) fn is_device(path: &Path) -> bool {
    // If the shell has redirected a stream, its name leads to a regular file, which must not be replaced.
    let streams = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];
    link_chain(path).any(|path| streams.iter().any(|stream| path.starts_with(stream)))
        || fs::metadata(path).is_ok_and(|there| !there.is_file() && !there.is_dir())
}

/// Creates a folder if necessary, and takes an advisory lock on it until the returned file is closed.
pub fn lock_folder(folder: &Path) -> io::Result<File> {
    fs::create_dir_all(folder)?;
    if let Ok(handle) = File::open(folder)
        && handle.lock().is_ok()
    {
        return Ok(handle);
    }
    // Windows and NFS can only lock regular files.
    let file =
        File::options().write(true).create(true).truncate(false).open(folder.join(".lock"))?;
    // Some file systems have no locks at all, which is no reason to discard the results of a sweep.
    let _ = file.lock();
    Ok(file)
}

/// Creates a temporary file that is deleted on drop unless it is persisted. The file stays locked while it is in use,
/// so that other processes can tell it apart from a file that a killed process left behind.
fn temporary(folder: &Path) -> io::Result<NamedTempFile> {
    let mut builder = tempfile::Builder::new();
    builder.prefix(TEMP_AFFIXES.0).suffix(TEMP_AFFIXES.1);
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt as _;
        // Use the normal file permissions, subject to the umask. By default, only its owner can read a temporary file.
        builder.permissions(fs::Permissions::from_mode(0o666));
    }
    loop {
        let file = builder.tempfile_in(folder)?;
        // It is safe to ignore a failure to lock. If the file system does not support locks, `remove_abandoned` cannot
        // lock the file either, so it will not delete it.
        let _ = file.as_file().lock();
        // Before the lock was taken, another process may have assumed that the file was abandoned and deleted it. If
        // so, try again with a new file.
        if file.path().exists() {
            return Ok(file);
        }
    }
}

/// The prefix and suffix of temporary file names.
const TEMP_AFFIXES: (&str, &str) = (".sim-", ".tmp");

/// Removes the incomplete files that killed processes left in a folder.
pub fn remove_abandoned(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name();
        let is_unfinished =
            |name: &str| name.starts_with(TEMP_AFFIXES.0) && name.ends_with(TEMP_AFFIXES.1);
        if !name.to_str().is_some_and(is_unfinished) {
            continue;
        }
        // Skip files that have already been removed or are still in use.
        if let Ok(file) = File::open(entry.path())
            && file.try_lock().is_ok()
        {
            let _ = fs::remove_file(entry.path());
        }
    }
    Ok(())
}

/// The temporary files that this process is writing.
static BEING_WRITTEN: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

fn being_written(change: impl FnOnce(&mut BTreeSet<PathBuf>) -> bool) {
    change(&mut BEING_WRITTEN.lock().unwrap_or_else(PoisonError::into_inner));
}

/// Removes the temporary files that this process is writing. Call this just before an abrupt exit.
pub fn remove_unfinished() {
    let files = BEING_WRITTEN.lock().unwrap_or_else(PoisonError::into_inner);
    files.iter().for_each(|file| drop(fs::remove_file(file)));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write_text(path: &Path, text: &str) -> io::Result<()> {
        write_atomically(
            path,
            |file| file.write_all(text.as_bytes()),
            |file, path| Ok(file.persist(path).map(drop)?),
        )
    }

    #[test]
    fn writes_replace_files_and_create_folders() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("a/b/c.json");
        write_text(&path, "a longer one\n").unwrap();
        write_text(&path, "short\n").unwrap();
        assert_eq!(fs::read_to_string(&path).unwrap(), "short\n");
        let files = fs::read_dir(path.parent().unwrap()).unwrap().count();
        assert_eq!(files, 1, "nothing is left beside it");
    }

    #[test]
    fn only_abandoned_temporary_files_are_removed() {
        let folder = tempfile::tempdir().unwrap();
        let abandoned = folder.path().join(".sim-Abc123.tmp");
        fs::write(&abandoned, "{ \"schema\": 1, \"bui").unwrap();
        let in_use = temporary(folder.path()).unwrap();
        write_text(&folder.path().join("a.json"), "{}\n").unwrap();
        assert!(!abandoned.exists() && in_use.path().exists());
    }

    #[test]
    #[cfg(unix)]
    fn symlinks_and_devices_are_not_replaced() {
        let folder = tempfile::tempdir().unwrap();
        let [file, link] = ["file", "link"].map(|name| folder.path().join(name));
        fs::write(&file, "old").unwrap();
        std::os::unix::fs::symlink(&file, &link).unwrap();
        write_text(&link, "new").unwrap();
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(&file).unwrap(), "new");
        write_text(Path::new("/dev/null"), "nothing").unwrap();
        assert!(is_device(Path::new("/dev/null")));
    }
}
