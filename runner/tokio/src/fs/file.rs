//! An open file.

use std::io;
use std::path::Path;
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::SystemTime;

use sim_core::files::Call;
use tokio::io::{AsyncRead, AsyncSeek, AsyncWrite, ReadBuf, SeekFrom};

use super::disk::{Disk, Link};
use super::{Metadata, OpenOptions, set_permissions};
use crate::kernel::{Handle, with};

/// An open file.
#[derive(Debug)]
pub struct File {
    pub(super) handle: Handle,
    pub(super) options: OpenOptions,
}

impl File {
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

    fn disk<T>(&self, act: impl FnOnce(&mut Disk, usize) -> T) -> T {
        self.handle.with(|kernel, slot| act(&mut kernel.disk.borrow_mut(), slot))
    }

    /// Changes the file: by a call to the disk if it has a name, and in memory if it has none.
    fn change(&self, call: impl FnOnce(String) -> Call, otherwise: impl FnOnce(&mut Vec<u8>)) {
        match self.disk(|disk, slot| disk.open[slot].file.clone()) {
            Link::Name(file) => with(|kernel| kernel.call(call(file))),
            Link::Nameless(contents) => otherwise(&mut contents.borrow_mut()),
        }
    }

    /// Makes the contents durable; those of a directory are the names of all files.
    ///
    /// # Errors
    /// If the disk refuses. Earlier writes may be lost, and a second call does not bring them back.
    pub async fn sync_all(&self) -> io::Result<()> {
        let call = self.disk(|disk, slot| match &disk.open[slot].file {
            Link::Name(path) if disk.is_directory(path) => Some(Call::SyncDirectory),
            Link::Name(file) => Some(Call::Sync { file: file.clone() }),
            Link::Nameless(_) => None,
        });
        // The wait is boxed and not `Send`, so the kernel keeps it, as it keeps sleeps.
        let handle = with(|kernel| {
            call.into_iter().for_each(|call| kernel.machine.write(call));
            let done = kernel.machine.sync();
            Handle::new(kernel, kernel.syncs.borrow_mut().insert(done))
        });
        let waits = Syncing(handle);
        waits.await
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
    /// `PermissionDenied` if it is not open to write, `FileTooLarge` if it is too long for memory.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn set_len(&self, length: u64) -> io::Result<()> {
        self.options.check_write()?;
        let length = usize::try_from(length).map_err(|_| io::ErrorKind::FileTooLarge)?;
        self.change(|file| Call::Truncate { file, length }, |contents| contents.resize(length, 0));
        Ok(())
    }

    /// Kind and length of the file.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn metadata(&self) -> io::Result<Metadata> {
        Ok(self.handle.with(|kernel, slot| {
            let disk = kernel.disk.borrow();
            match &disk.open[slot].file {
                Link::Name(path) => Metadata::of(kernel, &disk, path),
                Link::Nameless(contents) => Metadata::of_nameless(kernel, contents.borrow().len()),
            }
        }))
    }

    /// A second handle of the same open file: both read and write at one place.
    ///
    /// # Errors
    /// None.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn try_clone(&self) -> io::Result<Self> {
        self.disk(|disk, slot| disk.open[slot].handles += 1);
        Ok(Self { handle: self.handle, options: self.options.clone() })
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
        self.disk(|disk, slot| {
            if let Link::Name(file) = disk.open[slot].file.clone() {
                disk.written.insert(file, time);
            }
        });
        Ok(())
    }

    /// The largest read or write: any.
    #[must_use]
    pub const fn max_buf_size(&self) -> usize {
        usize::MAX
    }

    /// Has no effect.
    pub const fn set_max_buf_size(&mut self, _: usize) {}
}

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
        self.options.check_read()?;
        self.disk(|disk, slot| {
            let at = disk.open[slot].at;
            let length = disk.look(slot, |bytes| {
                let rest = usize::try_from(at).ok().and_then(|at| bytes.get(at..));
                let rest = rest.unwrap_or_default();
                let rest = &rest[..rest.len().min(into.remaining())];
                into.put_slice(rest);
                rest.len() as u64
            });
            disk.open[slot].at += length;
        });
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for File {
    fn poll_write(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.options.check_write()?;
        let at = self.disk(|disk, slot| {
            if self.options.append {
                disk.open[slot].at = disk.look(slot, |contents| contents.len() as u64);
            }
            disk.open[slot].at
        });
        let at = usize::try_from(at).map_err(|_| io::ErrorKind::FileTooLarge)?;
        self.change(
            |file| Call::Write { file, at, bytes: bytes.into() },
            |contents| {
                let end = at + bytes.len();
                contents.resize(contents.len().max(end), 0);
                contents[at..end].copy_from_slice(bytes);
            },
        );
        self.disk(|disk, slot| disk.open[slot].at += bytes.len() as u64);
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

impl AsyncSeek for File {
    fn start_seek(self: Pin<&mut Self>, to: SeekFrom) -> io::Result<()> {
        self.disk(|disk, slot| {
            let at = match to {
                SeekFrom::Start(at) => Some(at),
                SeekFrom::Current(by) => disk.open[slot].at.checked_add_signed(by),
                SeekFrom::End(by) => {
                    disk.look(slot, |bytes| bytes.len() as u64).checked_add_signed(by)
                }
            };
            disk.open[slot].at = at.ok_or(io::ErrorKind::InvalidInput)?;
            Ok(())
        })
    }

    fn poll_complete(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<u64>> {
        Poll::Ready(Ok(self.disk(|disk, slot| disk.open[slot].at)))
    }
}

impl Drop for File {
    fn drop(&mut self) {
        self.handle.release(|kernel, slot| {
            let open = &mut kernel.disk.borrow_mut().open;
            open[slot].handles -= 1;
            if open[slot].handles == 0 {
                open.remove(slot);
            }
        });
    }
}
