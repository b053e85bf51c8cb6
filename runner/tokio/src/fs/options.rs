//! Options for opening files.

use std::io;
use std::path::Path;

use sim_os::OpenFlags;

use super::File;
use super::disk::OpenFile;

/// Options that control how a file is opened.
#[derive(Clone, Default, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "as in the standard library")]
pub struct OpenOptions {
    read: bool,
    write: bool,
    append: bool,
    truncate: bool,
    create: bool,
    create_new: bool,
    synchronous: bool,
}

impl OpenOptions {
    /// Creates a set of options that are all disabled.
    #[must_use]
    pub const fn new() -> Self {
        Self {
            read: false,
            write: false,
            append: false,
            truncate: false,
            create: false,
            create_new: false,
            synchronous: false,
        }
    }

    /// Opens the file.
    ///
    /// # Errors
    ///
    /// Returns `NotFound` if a required file or directory is missing, and `AlreadyExists` if `create_new` is set and
    /// the file exists. Returns `IsADirectory` if a directory is opened for writing, and `InvalidInput` if the path is
    /// not UTF-8 or the options contradict each other.
    #[expect(clippy::unused_async, reason = "as in tokio")]
    pub async fn open(&self, path: impl AsRef<Path>) -> io::Result<File> {
        let creates = self.create || self.create_new;
        let is_wrong = match (self.write, self.append) {
            (true, false) => false,
            (false, false) => self.truncate || creates || !self.read,
            (_, true) => self.truncate && !self.create_new,
        };
        if is_wrong {
            return Err(io::ErrorKind::InvalidInput.into());
        }
        let Self { read, write, append, synchronous, .. } = *self;
        let options = sim_os::OpenOptions {
            flags: OpenFlags {
                read,
                write: write || append,
                append,
                nonblocking: false,
                synchronous,
            },
            create: creates.then_some(0o644),
            exclusive: self.create_new,
            truncate: self.truncate,
            ..sim_os::OpenOptions::default()
        };
        OpenFile::new(path.as_ref(), options).map(File::new)
    }

    /// Has no effect, because file permissions are not simulated.
    #[cfg(unix)]
    pub const fn mode(&mut self, _: u32) -> &mut Self {
        self
    }

    /// Sets additional flags for `open`. With `O_SYNC` or `O_DSYNC`, a write is durable once it has been flushed. Other
    /// flags have no effect.
    #[cfg(unix)]
    pub const fn custom_flags(&mut self, flags: i32) -> &mut Self {
        self.synchronous = flags & (libc::O_SYNC | libc::O_DSYNC) != 0;
        self
    }
}

macro_rules! options {
    ($($name:ident),+) => {
        impl OpenOptions {
            $(
                #[doc = concat!("The option `", stringify!($name), "` of the standard library.")]
                pub const fn $name(&mut self, on: bool) -> &mut Self {
                    self.$name = on;
                    self
                }
            )+
        }
    };
}
options!(read, write, append, truncate, create, create_new);
