//! The error numbers of WASI preview 1, as far as a simulated program meets them
//! (<https://github.com/WebAssembly/WASI/blob/main/legacy/preview1/docs.md#errno>).

/// An error number. Zero is success.
pub(crate) type Errno = u16;

pub(crate) const OK: Errno = 0;
pub(crate) const AGAIN: Errno = 6;
pub(crate) const BADF: Errno = 8;
pub(crate) const EXIST: Errno = 20;
pub(crate) const INVAL: Errno = 28;
pub(crate) const IO: Errno = 29;
pub(crate) const ISDIR: Errno = 31;
pub(crate) const NAMETOOLONG: Errno = 37;
pub(crate) const NOENT: Errno = 44;
pub(crate) const NOTDIR: Errno = 54;
pub(crate) const NOTEMPTY: Errno = 55;
pub(crate) const NOTSUP: Errno = 58;
pub(crate) const ROFS: Errno = 69;
pub(crate) const SPIPE: Errno = 70;
