//! An open file.

use std::io;
use std::path::Path;
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use std::time::SystemTime;

use sim_os::{FileSystem, Seek};
use tokio::io::{AsyncRead, AsyncSeek, AsyncWrite, ReadBuf, SeekFrom};

use super::disk::{Open, nanos};
use super::metadata::convert;
use super::{Metadata, OpenOptions, set_permissions};
use crate::error::io_error;
use crate::kernel::Handle;

/// An open file.
#[derive(Debug)]
pub struct File {
    open: Open,
    /// The sync of the last write to a file with `O_SYNC`. As in tokio, the next write or flush waits for it.
    syncing: Option<Syncing>,
}

impl File {
    pub(super) const fn new(open: Open) -> Self {
        Self { open, syncing: None }
    }

    /// Opens a file to read it. A directory can be opened to sync it.
    ///
    /// # Errors
    /// `NotFound`.
    pub async fn open(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().read(true).open(path).await
    }

    /// Opens a file to write it, empty.
    ///
    /// # Errors
    /// `NotFound` if its directory does not exist.
    pub async fn create(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().write(true).create(true).truncate(true).open(path).await
    }

    /// Opens a new file to read and write it.
    ///
    /// # Errors
    /// `AlreadyExists`, or `NotFound` if its directory does not exist.
    pub async fn create_new(path: impl AsRef<Path>) -> io::Result<Self> {
        OpenOptions::new().read(true).write(true).create_new(true).open(path).await
    }

    /// The options for opening a file.
    #[must_use]
    pub const fn options() -> OpenOptions {
        OpenOptions::new()
    }

    fn start_sync(&self) -> io::Result<Syncing> {
        self.open.inode(FileSystem::sync).map_err(io_error)?;
        // The wait is boxed and not `Send`, so the kernel keeps it, as it keeps sleeps.
        Ok(self.open.owner.with(|kernel, _| {
            let done = kernel.machine.sync();
            Syncing(Handle::new(kernel, kernel.syncs.borrow_mut().insert(done)))
        }))
    }

    /// Makes the contents durable; those of a directory are the names of all files.
    ///
    /// # Errors
    /// If the disk refuses. Earlier writes may be lost, and a second call does not bring them back.
    pub async fn sync_all(&self) -> io::Result<()> {
        self.start_sync()?.await
    }

    /// As [`sync_all`](Self::sync_all).
    ///
    /// # Errors
    /// As [`sync_all`](Self::sync_all).
    pub async fn sync_data(&self) -> io::Result<()> {
        self.sync_all().await
    }

    /// Cuts the file, or extends it with zeros.
    ///
    /// # Errors
    /// `InvalidInput` if it is not open for writing, or `FileTooLarge` beyond 16 TiB.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn set_len(&self, length: u64) -> io::Result<()> {
        self.open.call(|machine, file| machine.truncate(file, length))
    }

    /// Kind and length of the file.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn metadata(&self) -> io::Result<Metadata> {
        convert(self.open.inode(|fs, ino| fs.metadata(ino)))
    }

    /// A second handle of the same open file: both read and write at one place.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn try_clone(&self) -> io::Result<Self> {
        Ok(Self::new(self.open.clone()))
    }

    /// Refuses: a file of the standard library is on the real disk.
    ///
    /// # Panics
    /// Always.
    #[must_use]
    pub fn from_std(file: std::fs::File) -> Self {
        drop(file);
        panic!(
            "a std::fs::File uses the real disk: open the file with tokio::fs::File::open instead"
        )
    }

    /// Refuses: a file of the standard library would be on the real disk.
    ///
    /// # Panics
    /// Always.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn into_std(self) -> std::fs::File {
        panic!("a std::fs::File would use the real disk: keep using tokio::fs::File instead")
    }

    /// Refuses, as [`into_std`](Self::into_std).
    ///
    /// # Errors
    /// Always.
    pub const fn try_into_std(self) -> Result<std::fs::File, Self> {
        Err(self)
    }

    /// Has no effect: there are no permissions.
    ///
    /// # Errors
    /// None.
    pub async fn set_permissions(&self, permissions: std::fs::Permissions) -> io::Result<()> {
        set_permissions("/", permissions).await
    }

    /// Sets the time of the last write.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn set_modified(&self, time: SystemTime) -> io::Result<()> {
        self.open.inode(|fs, ino| fs.set_modified(ino, Some(nanos(time)))).map_err(io_error)
    }

    /// Sets the time of the last write, if `times` has one.
    ///
    /// # Errors
    /// None.
    pub async fn set_times(&self, times: FileTimes) -> io::Result<()> {
        let Some(time) = times.modified else { return Ok(()) };
        self.set_modified(time).await
    }

    /// The largest read or write: any.
    #[must_use]
    pub const fn max_buf_size(&self) -> usize {
        usize::MAX
    }

    /// Has no effect.
    pub const fn set_max_buf_size(&mut self, _: usize) {}
}

impl From<std::fs::File> for File {
    fn from(file: std::fs::File) -> Self {
        Self::from_std(file)
    }
}

/// The times for [`File::set_times`].
#[derive(Clone, Default, Debug)]
pub struct FileTimes {
    modified: Option<SystemTime>,
}

impl FileTimes {
    /// Leaves all times as they are.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Has no effect: a simulated disk does not record reads.
    #[must_use]
    pub const fn set_accessed(self, _: SystemTime) -> Self {
        self
    }

    /// Sets the time of the last write.
    #[must_use]
    pub const fn set_modified(self, time: SystemTime) -> Self {
        Self { modified: Some(time) }
    }
}

#[derive(Debug)]
struct Syncing(Handle);

impl Future for Syncing {
    type Output = io::Result<()>;

    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let done =
            self.0.with(|kernel, slot| Pin::new(&mut kernel.syncs.borrow_mut()[slot]).poll(cx));
        done.map_err(io::Error::other)
    }
}

impl Drop for Syncing {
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
        let (length, flags) = self
            .open
            .call(|machine, file| Ok((machine.write(file, bytes)?, machine.flags(file))))?;
        if flags.synchronous {
            self.syncing = Some(self.start_sync()?);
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
            // An offset that does not fit becomes negative, which is invalid too.
            SeekFrom::Start(offset) => (Seek::Start, offset.cast_signed()),
            SeekFrom::Current(distance) => (Seek::Current, distance),
            SeekFrom::End(distance) => (Seek::End, distance),
        };
        self.open.call(|machine, file| machine.seek(file, from, distance)).map(drop)
    }

    fn poll_complete(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<u64>> {
        Poll::Ready(self.open.call(|machine, file| machine.seek(file, Seek::Current, 0)))
    }
}
