//! Recognises the language runtimes that implement their own locks, whatever the name of their file.

use object::{Object as _, ObjectSection as _, ReadRef};

use super::Elf;
use super::go::{self, GoFunctions};

/// The runtime that a file contains.
pub(crate) enum EmbeddedRuntime {
    Go(GoFunctions),
    /// A Go program whose table of functions has an unknown format.
    UnknownGo,
    Python,
}

impl EmbeddedRuntime {
    pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Option<Self> {
        let elf = Elf::parse(file).ok()?;
        if go::is_go(&elf) {
            return Some(GoFunctions::find(&elf).map_or(Self::UnknownGo, Self::Go));
        }
        // This is the name of a type that is built into CPython.
        let constants = elf.section_by_name(".rodata")?.data().ok()?;
        memchr::memmem::find(constants, b"_thread.RLock\0").map(|_| Self::Python)
    }
}
