//! Recognises CPython, whatever the name of its file, so that its lines can be flushed.

use object::{Object as _, ObjectSection as _, ReadRef};

use super::Elf;

/// The interpreter that a file contains.
#[derive(Clone, Copy)]
pub(crate) struct CPython {
    /// Whether `open` only calls `isatty` for a character device, as it does since Python 3.14.
    pub(crate) checks_file_type: bool,
}

impl CPython {
    pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Option<Self> {
        let constants = Elf::parse(file).ok()?.section_by_name(".rodata")?.data().ok()?;
        let contains = |name: &[u8]| memchr::memmem::find(constants, name).is_some();
        // These are the names of a type and of a method that are built into CPython.
        contains(b"_thread.RLock\0")
            .then(|| Self { checks_file_type: contains(b"_isatty_open_only\0") })
    }
}
