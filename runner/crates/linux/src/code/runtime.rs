//! Recognises the runtimes of Go and CPython, whatever the name of their file.

use object::{Object as _, ObjectSection as _, ObjectSymbol as _, ReadRef};

use super::Elf;
use super::go::{self, GoFunctions};

/// The runtime that a file contains.
pub(crate) enum EmbeddedRuntime {
    Go(GoFunctions),
    Python {
        /// Whether `open` only calls `isatty` for a character device, as it does since Python 3.14.
        checks_file_type: bool,
        /// The size of the header of each object, if a symbol shows it.
        header_size: Option<u64>,
    },
}

impl EmbeddedRuntime {
    pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Option<Self> {
        let elf = Elf::parse(file).ok()?;
        if go::is_go(&elf) {
            return GoFunctions::find(&elf).map(Self::Go);
        }
        let constants = elf.section_by_name(".rodata")?.data().ok()?;
        let contains = |name: &[u8]| memchr::memmem::find(constants, name).is_some();
        // These are the names of a type and of a method that are built into CPython.
        contains(b"_thread.RLock\0").then(|| {
            // `None` consists of nothing but a header.
            let none = elf
                .dynamic_symbols()
                .chain(elf.symbols())
                .find(|it| it.is_definition() && it.name() == Ok("_Py_NoneStruct"));
            Self::Python {
                checks_file_type: contains(b"_isatty_open_only\0"),
                header_size: none.map(|it| it.size()),
            }
        })
    }
}
