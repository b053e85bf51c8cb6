//! The simulated version of `tokio::fs::File`.

use std::io;
use std::path::Path;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::SystemTime;

use sim_os::{FileKind, FileSystem, SeekOrigin, SyncScope};
use tokio::io::{AsyncRead, AsyncSeek, AsyncWrite, ReadBuf, SeekFrom};

use super::disk::{OpenFile, nanos};
use super::metadata::convert;
use super::{Metadata, OpenOptions, set_permissions};
use crate::caller::located;
use crate::error::io_error;
use crate::kernel::ResourceHandle;

/// An open file on the node's simulated disk.
#[derive(Debug)]
pub struct File {
    open: OpenFile,
    /// If the file was opened with `O_SYNC`, the unfinished sync that the last write started. As in tokio, the next
    /// write or flush waits for this sync to complete.
    syncing: Option<PendingSync>,
}

impl File {
    pub(super) const fn new(open: OpenFile) -> Self {
        Self { open, syncing: None }
    }

    /// Opens a file for reading. A directory can also be opened, in order to sync it.
    ///
    /// # Errors
    /// Returns `NotFound` if the path does not exist.
    pub async fn open(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().read(true).open(path).await
    }

    /// Opens a file for writing, creating or truncating it.
    ///
    /// # Errors
    /// Returns `NotFound` if the parent directory does not exist.
    pub async fn create(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().write(true).create(true).truncate(true).open(path).await
    }

    /// Creates a new file for reading and writing.
    ///
    /// # Errors
    /// Returns `AlreadyExists` if the path exists, or `NotFound` if its parent directory does not.
    pub async fn create_new(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().read(true).write(true).create_new(true).open(path).await
    }

    /// Returns a blank set of [`OpenOptions`].
    #[must_use]
    pub const fn options() -> OpenOptions {
        OpenOptions::new()
    }

    fn start_sync(&self, scope: SyncScope) -> io::Result<PendingSync> {
        let sync = |fs: &mut FileSystem, ino| {
            if fs.metadata(ino).kind != FileKind::Directory {
                return fs.sync_part(ino, scope);
            }
            fs.sync_directories();
            Ok(())
        };
        self.open.inode(sync).map_err(io_error)?;
        // The sync future is not `Send`, so store it in the simulated kernel and return a handle to it.
        Ok(self.open.owner.with(|kernel, _| {
            let done = kernel.machine.sync();
            PendingSync(ResourceHandle::new(kernel, kernel.syncs.borrow_mut().insert(done)))
        }))
    }

    /// Makes the file's contents durable. If the file is a directory, makes the names of all files on the disk durable.
    ///
    /// # Errors
    ///
    /// Returns an error if the disk fails. Earlier writes may then be lost, even if the sync is retried and succeeds.
    #[track_caller]
    pub fn sync_all(&self) -> impl Future<Output = io::Result<()>> {
        located(async move { self.start_sync(SyncScope::ALL)?.await })
    }

    /// Makes the file's contents durable. Unlike [`sync_all`](Self::sync_all), it need not cover other metadata.
    ///
    /// # Errors
    /// See [`sync_all`](Self::sync_all).
    #[track_caller]
    pub fn sync_data(&self) -> impl Future<Output = io::Result<()>> {
        located(async move { self.start_sync(SyncScope::DATA)?.await })
    }

    /// Truncates the file, or extends it with zeros.
    ///
    /// # Errors
    /// Returns `InvalidInput` if the file is not open for writing, or `FileTooLarge` if the length exceeds 16 TiB.
    #[track_caller]
    pub fn set_len(&self, length: u64) -> impl Future<Output = io::Result<()>> {
        located(async move { self.open.call(|machine, file| machine.truncate(file, length)) })
    }

    /// Returns the file's metadata.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn metadata(&self) -> io::Result<Metadata> {
        convert(self.open.inode(|fs, ino| fs.metadata(ino)))
    }

    /// Creates a second handle to the same open file. Both handles share the same file offset.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn try_clone(&self) -> io::Result<Self> {
        Ok(Self::new(self.open.clone()))
    }

    /// Unsupported, because a `std::fs::File` is on the real disk.
    ///
    /// # Panics
    /// Always panics.
    #[must_use]
    pub fn from_std(file: std::fs::File) -> Self {
        drop(file);
        panic!(
            "a std::fs::File uses the real disk: open the file with tokio::fs::File::open instead"
        )
    }

    /// Unsupported, because a `std::fs::File` would be on the real disk.
    ///
    /// # Panics
    /// Always panics.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn into_std(self) -> std::fs::File {
        panic!("a std::fs::File would use the real disk: keep using tokio::fs::File instead")
    }

    /// Unsupported, like [`into_std`](Self::into_std).
    ///
    /// # Errors
    /// Always fails.
    pub const fn try_into_std(self) -> Result<std::fs::File, Self> {
        Err(self)
    }

    /// Has no effect, because file permissions are not simulated.
    ///
    /// # Errors
    /// Never fails.
    pub async fn set_permissions(&self, permissions: std::fs::Permissions) -> io::Result<()> {
        set_permissions("/", permissions).await
    }

    /// Sets the modification time.
    ///
    /// # Errors
    /// Never fails.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn set_modified(&self, time: SystemTime) -> io::Result<()> {
        self.open.inode(|fs, ino| fs.set_modified(ino, Some(nanos(time)))).map_err(io_error)
    }

    /// Sets the modification time, if `times` contains one.
    ///
    /// # Errors
    /// Never fails.
    pub async fn set_times(&self, times: FileTimes) -> io::Result<()> {
        let Some(time) = times.modified else { return Ok(()) };
        self.set_modified(time).await
    }

    /// Always returns `usize::MAX`, because there is no limit on the size of a single read or write.
    #[must_use]
    pub const fn max_buf_size(&self) -> usize {
        usize::MAX
    }

    /// Has no effect, because simulated files are not buffered.
    pub const fn set_max_buf_size(&mut self, _: usize) {}
}

impl From<std::fs::File> for File {
    fn from(file: std::fs::File) -> Self {
        Self::from_std(file)
    }
}

/// The timestamps to set with [`File::set_times`].
#[derive(Clone, Default, Debug)]
pub struct FileTimes {
    modified: Option<SystemTime>,
}

impl FileTimes {
    /// Creates a value that leaves all timestamps unchanged.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Has no effect, because access times are not simulated.
    #[must_use]
    pub const fn set_accessed(self, _: SystemTime) -> Self {
        self
    }

    /// Sets the modification time.
    #[must_use]
    pub const fn set_modified(self, time: SystemTime) -> Self {
        Self { modified: Some(time) }
    }
}

/// A future that completes when the simulated disk has finished a sync.
#[derive(Debug)]
struct PendingSync(ResourceHandle);

impl Future for PendingSync {
    type Output = io::Result<()>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let done =
            self.0.with(|kernel, slot| Pin::new(&mut kernel.syncs.borrow_mut()[slot]).poll(cx));
        done.map_err(io::Error::other)
    }
}

impl Drop for PendingSync {
    fn drop(&mut self) {
        self.0.release(|kernel, slot| drop(kernel.syncs.borrow_mut().try_remove(slot)));
    }
}

impl AsyncRead for File {
    fn poll_read(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        into: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let bytes = self.open.call(|machine, file| machine.read(file, into.remaining()))?;
        into.put_slice(&bytes);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for File {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        ready!(self.as_mut().poll_flush(cx))?;
        if !self.open.call(|machine, file| Ok(machine.claim_space(file, None, bytes.len())))? {
            return Poll::Ready(Err(io::ErrorKind::StorageFull.into()));
        }
        let (length, flags) = self
            .open
            .call(|machine, file| Ok((machine.write(file, bytes)?, machine.flags(file))))?;
        if flags.synchronous {
            let scope = self.open.call(|machine, file| Ok(machine.last_write(file)))?;
            self.syncing = Some(self.start_sync(scope)?);
        }
        Poll::Ready(Ok(length))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let Some(syncing) = &mut self.syncing else { return Poll::Ready(Ok(())) };
        let result = ready!(Pin::new(syncing).poll(cx));
        self.syncing = None;
        Poll::Ready(result)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll_flush(cx)
    }
}

impl AsyncSeek for File {
    fn start_seek(self: Pin<&mut Self>, to: SeekFrom) -> io::Result<()> {
        let (from, distance) = match to {
            // An offset above `i64::MAX` wraps to a negative number, which `seek` correctly rejects.
            SeekFrom::Start(offset) => (SeekOrigin::Start, offset.cast_signed()),
            SeekFrom::Current(distance) => (SeekOrigin::Current, distance),
            SeekFrom::End(distance) => (SeekOrigin::End, distance),
        };
        self.open.call(|machine, file| machine.seek(file, from, distance)).map(drop)
    }

    fn poll_complete(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<u64>> {
        Poll::Ready(self.open.call(|machine, file| machine.seek(file, SeekOrigin::Current, 0)))
    }
}
