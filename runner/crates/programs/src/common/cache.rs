//! The user's cache directory, which holds compiled modules, images and installations of servers.
//!
//! Each entry starts with a digest of its key and its contents. Any problem with the cache is treated as a cache miss, so
//! it cannot affect the outcome of a run.

use std::env::var_os;
use std::fs::{self, DirBuilder};
use std::io::{self, Write as _};
use std::path::PathBuf;

use sha2::{Digest as _, Sha256};

/// The limits for each kind of entry. Every rebuild of a program adds an entry, so the oldest ones are deleted.
const MAX_ENTRIES: usize = 16;
const MAX_BYTES: u64 = 1 << 30;

const DIGEST_BYTES: usize = 32;

/// The entries of one kind, whose file names end in the same suffix.
pub(crate) struct DiskCache {
    directory: PathBuf,
    suffix: &'static str,
}

/// Returns the cache directory, or `None` if `SIM_CACHE_DIR` is empty or the user has no home directory.
fn directory() -> Option<PathBuf> {
    if let Some(directory) = var_os("SIM_CACHE_DIR") {
        return (!directory.is_empty()).then(|| directory.into());
    }
    let absolute = |name| var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    let base = absolute(if cfg!(windows) { "LOCALAPPDATA" } else { "XDG_CACHE_HOME" });
    Some(base.or_else(|| Some(absolute("HOME")?.join(".cache")))?.join("sim"))
}

/// Returns the cache directory, unless there is none or other users can write to it.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) fn private_directory() -> Option<PathBuf> {
    Some(DiskCache::of_user("")?.directory)
}

impl DiskCache {
    pub(crate) fn of_user(suffix: &'static str) -> Option<Self> {
        Self::open(directory()?, suffix)
    }

    /// Opens or creates the cache in `directory`. Returns `None` if other users can write to the directory, because the
    /// cache holds machine code that we will execute.
    pub(crate) fn open(directory: PathBuf, suffix: &'static str) -> Option<Self> {
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(true).create(&directory).ok()?;
        #[cfg(unix)]
        if std::os::unix::fs::MetadataExt::mode(&directory.metadata().ok()?) & 0o022 != 0 {
            return None;
        }
        Some(Self { directory, suffix })
    }

    /// Returns exactly what was stored under `key`, or nothing.
    pub(crate) fn load(&self, key: &[u8]) -> Option<Vec<u8>> {
        let name = self.name(key);
        let mut entry = fs::read(self.directory.join(&name)).ok()?;
        let (expected, contents) = entry.split_first_chunk()?;
        if digest(&name, contents) != *expected {
            return None;
        }
        entry.drain(..DIGEST_BYTES);
        Some(entry)
    }

    /// Adds an entry if that is possible. Otherwise, it will simply be computed again next time.
    pub(crate) fn store(&self, key: &[u8], contents: &[u8]) {
        if let Some(room) = MAX_BYTES.checked_sub((DIGEST_BYTES + contents.len()) as u64) {
            let _ = self.evict(room).and_then(|()| self.write(&self.name(key), contents));
        }
    }

    /// Writes an entry atomically, because several commands may compute the same one at once.
    fn write(&self, name: &str, contents: &[u8]) -> io::Result<()> {
        // Give the temporary file the same suffix as a cache entry. If the process is killed and leaves the file
        // behind, normal eviction will eventually delete it.
        let mut file = tempfile::Builder::new().suffix(self.suffix).tempfile_in(&self.directory)?;
        file.write_all(&digest(name, contents))?;
        file.write_all(contents)?;
        file.persist(self.directory.join(name))?;
        Ok(())
    }

    /// Deletes the oldest entries, until another one is allowed and the rest have at most `room` bytes.
    fn evict(&self, room: u64) -> io::Result<()> {
        let mut entries: Vec<_> = fs::read_dir(&self.directory)?
            .flatten()
            .filter(|entry| entry.file_name().to_string_lossy().ends_with(self.suffix))
            .filter_map(|entry| {
                let metadata = entry.metadata().ok()?;
                Some((metadata.modified().ok()?, metadata.len(), entry.path()))
            })
            .collect();
        entries.sort();
        let mut total = 0_u64;
        for (count, (_, size, path)) in (1..).zip(entries.iter().rev()) {
            total = total.saturating_add(*size);
            if count >= MAX_ENTRIES || total > room {
                // Ignore errors, because another `sim` process may already have deleted the entry.
                let _ = fs::remove_file(path);
            }
        }
        Ok(())
    }

    fn name(&self, key: &[u8]) -> String {
        digest("", key).map(|byte| format!("{byte:02x}")).concat() + self.suffix
    }
}

fn digest(prefix: &str, bytes: &[u8]) -> [u8; DIGEST_BYTES] {
    Sha256::new().chain_update(prefix).chain_update(bytes).finalize().into()
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

    use super::*;

    fn empty_cache() -> (TempDir, DiskCache) {
        let parent = TempDir::new().unwrap();
        let cache = DiskCache::open(parent.path().join("cache"), ".test").unwrap();
        (parent, cache)
    }

    #[test]
    fn a_damaged_or_misplaced_entry_is_ignored_and_replaced() {
        let (_parent, cache) = empty_cache();
        let path = |key| cache.directory.join(cache.name(&[key]));
        cache.store(&[1], b"one");
        cache.store(&[2], b"two");
        let [intact, other] = [1, 2].map(|key| fs::read(path(key)).unwrap());
        let wrong_contents = [&intact[..DIGEST_BYTES], b"two"].concat();
        for entry in [&[][..], &intact[..intact.len() - 1], &wrong_contents, &other] {
            fs::write(path(1), entry).unwrap();
            assert_eq!(cache.load(&[1]), None);
            cache.store(&[1], b"one");
            assert_eq!(cache.load(&[1]).unwrap(), b"one");
        }
    }

    #[test]
    fn an_unwritable_cache_is_harmless() {
        let (_parent, cache) = empty_cache();
        fs::remove_dir(&cache.directory).unwrap();
        fs::write(&cache.directory, "not a directory").unwrap();
        cache.store(&[1], b"one");
        assert_eq!(cache.load(&[1]), None);
        assert!(DiskCache::open(cache.directory, cache.suffix).is_none());
    }

    #[cfg(unix)]
    #[test]
    fn a_directory_that_others_can_write_is_not_used() {
        let (_parent, cache) = empty_cache();
        fs::set_permissions(&cache.directory, std::os::unix::fs::PermissionsExt::from_mode(0o777))
            .unwrap();
        assert!(DiskCache::open(cache.directory, cache.suffix).is_none());
    }

    #[test]
    fn eviction_keeps_the_newest_entry_and_unrelated_files() {
        let (_parent, cache) = empty_cache();
        fs::write(cache.directory.join("notes"), "").unwrap();
        (0..20).for_each(|key| cache.store(&[key], b""));
        assert_eq!(fs::read_dir(&cache.directory).unwrap().count(), MAX_ENTRIES + 1);
        assert!(cache.directory.join("notes").exists());
        assert!(cache.load(&[19]).is_some());
    }

    #[cfg(unix)]
    #[test]
    fn eviction_limits_the_total_size() {
        for (size, is_kept) in [(MAX_BYTES / 2, true), (MAX_BYTES, false)] {
            let (_parent, cache) = empty_cache();
            let sparse = cache.directory.join("large.test");
            fs::File::create(&sparse).unwrap().set_len(size).unwrap();
            cache.store(&[1], b"one");
            assert_eq!(sparse.exists(), is_kept);
        }
    }
}
