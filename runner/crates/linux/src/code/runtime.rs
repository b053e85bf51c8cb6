//! Recognises the runtimes of Go and CPython, whatever the name of their file.

use std::collections::BTreeMap;

use object::{Object as _, ObjectSection as _, ObjectSymbol as _, ReadRef};

use super::Elf;
use super::go::{self, GoFunctions};

/// The runtime that a file contains.
pub(crate) enum EmbeddedRuntime {
    Go(GoFunctions),
    Python {
        /// Whether `open` only calls `isatty` for a character device, as it does since Python 3.14.
        checks_file_type: bool,
        /// The size of the header of each object, if the file shows it.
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
        contains(b"_thread.RLock\0").then(|| Self::Python {
            checks_file_type: contains(b"_isatty_open_only\0"),
            header_size: size_of_none(&elf).or_else(|| header_of_type(&elf)),
        })
    }
}

/// `None` consists of nothing but a header.
fn size_of_none<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Option<u64> {
    let mut symbols = elf.dynamic_symbols().chain(elf.symbols());
    Some(symbols.find(|it| it.is_definition() && it.name() == Ok("_Py_NoneStruct"))?.size())
}

/// Measures the header of the object `type` without symbols. That object is its own type, so the last word of its header points
/// to the first. A length and a pointer to its name follow.
fn header_of_type<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Option<u64> {
    const WORD: u64 = 8;
    const LONGEST_HEADER: u64 = 8 * WORD;
    const NAME: &[u8] = b"type\0";
    let (data, constants) = (elf.section_by_name(".data")?, elf.section_by_name(".rodata")?);
    let values = data.data().ok()?.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it));
    let mut words =
        BTreeMap::from_iter((data.address()..u64::MAX).step_by(WORD as usize).zip(values));
    // In a position-independent file, only the relocation of a pointer need contain its value.
    let relocations = elf.dynamic_relocations().into_iter().flatten();
    words.extend(relocations.map(|(address, it)| (address, it.addend() as u64)));
    words.iter().find_map(|(address, target)| {
        let size = address.checked_sub(*target).filter(|it| *it < LONGEST_HEADER)? + WORD;
        let name = *words.get(&address.checked_add(2 * WORD)?)?;
        (constants.data_range(name, NAME.len() as u64).ok()?? == NAME).then_some(size)
    })
}
