//! Wraps position-independent machine code in a shared object that `dlopen` accepts. See elf(5).
//!
//! The first page holds all tables, and the code follows it. Addresses equal offsets in the file.

use std::ops::Range;

use object::elf;

use crate::abi::{CStructBuilder, PAGE};

// The offsets of the parts of the file.
const SEGMENTS: u64 = 0x40;
const SECTIONS: u64 = 0x140;
const DYNAMIC: u64 = 0x240;
const HASH: u64 = 0x300;
const SYMBOLS: u64 = 0x400;
const NAMES: u64 = 0x800;
const CODE: u64 = PAGE;

const SYMBOL_SIZE: u64 = 24;

const CODE_SECTION: u16 = 1;
const NAMES_SECTION: u16 = 2;

/// Builds a library called `name`, which exports ranges of `code` as functions and imports nothing.
pub(super) fn build(name: &str, code: &[u8], functions: &[(&str, Range<usize>)]) -> Vec<u8> {
    let mut names = vec![0];
    let mut add_name = |name: &str| {
        let offset = names.len() as u32;
        names.extend(name.bytes().chain([0]));
        offset
    };
    let [soname, text, dynstr, dynsym] = [name, ".text", ".dynstr", ".dynsym"].map(&mut add_name);

    // The tables of symbols and of sections both start with a null entry.
    let mut symbols = CStructBuilder::default().pad_to(SYMBOL_SIZE as usize);
    let global_function = elf::SymbolInfo::new(elf::STB_GLOBAL, elf::STT_FUNC);
    for (name, range) in functions {
        symbols = symbols.u32(add_name(name)).bytes(&[global_function.0, 0]);
        symbols = symbols.u16(CODE_SECTION).words([CODE + range.start as u64, range.len() as u64]);
    }
    // A loader ignores sections, but the search for places at which to pause needs them.
    let mut sections = CStructBuilder::default().pad_to(64);
    for (name, kind, flags, start, size) in [
        (text, elf::SHT_PROGBITS, elf::SHF_ALLOC | elf::SHF_EXECINSTR, CODE, code.len()),
        (dynstr, elf::SHT_STRTAB, elf::SHF_ALLOC, NAMES, names.len()),
        (dynsym, elf::SHT_DYNSYM, elf::SHF_ALLOC, SYMBOLS, symbols.0.len()),
    ] {
        let (link, first_global, entry_size) =
            if kind == elf::SHT_DYNSYM { (NAMES_SECTION, 1, SYMBOL_SIZE) } else { (0, 0, 0) };
        sections = sections.u32(name).u32(kind.0).words([flags.0, start, start, size as u64]);
        sections = sections.u32(link.into()).u32(first_global).words([8, entry_size]);
    }
    let dynamic = [
        (elf::DT_SONAME, soname.into()),
        (elf::DT_HASH, HASH),
        (elf::DT_STRTAB, NAMES),
        (elf::DT_STRSZ, names.len() as u64),
        (elf::DT_SYMTAB, SYMBOLS),
        (elf::DT_SYMENT, SYMBOL_SIZE),
        (elf::DT_NULL, 0),
    ];
    let dynamic = CStructBuilder::default()
        .words(dynamic.into_iter().flat_map(|(tag, value)| [tag.0.cast_unsigned(), value]));

    let mut file = header();
    for (offset, part) in [
        (SEGMENTS, segments(code.len() as u64, dynamic.0.len() as u64).0),
        (SECTIONS, sections.0),
        (DYNAMIC, dynamic.0),
        (HASH, hash_table(functions.len() as u32).0),
        (SYMBOLS, symbols.0),
        (NAMES, names),
        (CODE, code.into()),
    ] {
        assert!(file.0.len() as u64 <= offset, "the part before {offset:#x} is too long");
        file = file.pad_to(offset as usize).bytes(&part);
    }
    file.0
}

fn header() -> CStructBuilder {
    let header = CStructBuilder::default().bytes(b"\x7fELF\x02\x01\x01").pad_to(16);
    let header = header.u16(elf::ET_DYN.0).u16(elf::EM_X86_64.0);
    let header = header.u32(1).words([0, SEGMENTS, SECTIONS]).u32(0);
    // The size of this header is followed by the size and number of the segments' headers, and of the sections'.
    header.u16(64).u16(56).u16(4).u16(64).u16(4).u16(NAMES_SECTION)
}

fn segments(code_size: u64, dynamic_size: u64) -> CStructBuilder {
    let mut table = CStructBuilder::default();
    for (kind, access, start, size, alignment) in [
        // The tables are writable, because glibc relocates the dynamic section in place.
        (elf::PT_LOAD, elf::PF_W, 0, CODE, PAGE),
        (elf::PT_LOAD, elf::PF_X, CODE, code_size, PAGE),
        (elf::PT_DYNAMIC, elf::PF_W, DYNAMIC, dynamic_size, 8),
        // Without this entry, the library would ask for an executable stack.
        (elf::PT_GNU_STACK, elf::PF_W, 0, 0, 16),
    ] {
        table = table
            .u32(kind.0)
            .u32((elf::PF_R | access).0)
            .words([start, start, start, size, size, alignment]);
    }
    table
}

/// Builds a table with one bucket, whose chain leads from the last symbol down to the null symbol.
fn hash_table(functions: u32) -> CStructBuilder {
    let table = CStructBuilder::default().u32(1).u32(functions + 1).u32(functions).u32(0);
    (0..functions).fold(table, CStructBuilder::u32)
}
