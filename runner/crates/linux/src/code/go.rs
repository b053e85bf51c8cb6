//! Reads the table of functions that Go's runtime needs, and that stripping therefore leaves in place.
//!
//! The formats are those of `debug/gosym/pclntab.go` and `runtime/symtab.go` in Go's sources.

use object::{Object as _, ObjectSection as _, ReadRef, RelocationFlags};

use super::Elf;
use crate::abi::field;

/// The sections that can contain the table. Before Go 1.26, an external linker merges it into the last one if the program is
/// position-independent.
const TABLE_SECTIONS: [&str; 3] = [".gopclntab", ".data.rel.ro.gopclntab", ".data.rel.ro"];

fn is_go<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> bool {
    let names = [".gopclntab", ".go.buildinfo", ".note.go.buildid"];
    names.iter().any(|name| elf.section_by_name(name).is_some())
}

/// Returns the address and size of each function, or `None` if the file has no table of a known format.
pub(super) fn boundaries<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Option<Vec<(u64, u64)>> {
    if !is_go(elf) {
        return None;
    }
    let (address, bytes) = TABLE_SECTIONS.iter().find_map(|name| relocated(elf, name))?;
    let code = relocated(elf, ".go.module").and_then(|(_, module)| start_of_code(&module, address));
    (0..bytes.len()).step_by(8).find_map(|start| parse(&bytes[start..], code))
}

/// Returns the address and contents of a section. Some linkers leave it to the loader to fill in its pointers.
fn relocated<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>, name: &str) -> Option<(u64, Vec<u8>)> {
    const RELATIVE: RelocationFlags =
        RelocationFlags::Elf { r_type: object::elf::R_X86_64_RELATIVE };
    let section = elf.section_by_name(name)?;
    let mut bytes = section.data().ok()?.to_vec();
    for (address, relocation) in elf.dynamic_relocations().into_iter().flatten() {
        if relocation.flags() == RELATIVE
            && let Some(rest) = bytes.get_mut(address.wrapping_sub(section.address()) as usize..)
            && let Some(pointer) = rest.first_chunk_mut()
        {
            *pointer = relocation.addend().to_le_bytes();
        }
    }
    Some((section.address(), bytes))
}

fn word(bytes: &[u8], index: usize) -> Option<u64> {
    bytes.chunks_exact(8).nth(index).map(|it| field(it, 0, 8))
}

/// Since Go 1.26, only `moduledata` has the address to which the entries are relative. Its fields `pcHeader` and `minpc`
/// confirm that it has the expected layout.
fn start_of_code(module: &[u8], table_address: u64) -> Option<u64> {
    let (header, first_function, text) = (word(module, 0)?, word(module, 20)?, word(module, 22)?);
    (header == table_address && first_function == text).then_some(text)
}

fn parse(table: &[u8], start_of_code: Option<u64>) -> Option<Vec<(u64, u64)>> {
    const GO_1_2: u8 = 0xfb;
    const GO_1_16: u8 = 0xfa;
    const GO_1_18: u8 = 0xf0;
    const GO_1_20: u8 = 0xf1;
    let [version, 0xff, 0xff, 0xff, 0, 0, 1, 8, ..] = *table else { return None };
    let (first_entry, width, base) = match version {
        GO_1_2 => (16, 8, 0),
        GO_1_16 => (word(table, 7)?, 8, 0),
        GO_1_18 | GO_1_20 => {
            (word(table, 8)?, 4, word(table, 3).filter(|it| *it != 0).or(start_of_code)?)
        }
        _ => return None,
    };
    // Each entry has a function's address and the offset of its record. The table ends with the last function's end address.
    let length = (word(table, 1)? as usize).checked_mul(2 * width)?.checked_add(width)?;
    let entries = table.get(first_entry as usize..)?.get(..length)?;
    let entry = |fields: &[u8]| {
        let [start, end] = [0, 2].map(|index| field(fields, index * width, width));
        Some((base.checked_add(start)?, end.checked_sub(start)?))
    };
    entries.windows(3 * width).step_by(2 * width).map(entry).collect()
}

#[cfg(test)]
mod tests {
    use super::parse;
    use crate::abi::CStructBuilder;

    fn table(version: u8, start_of_code: u64) -> Vec<u8> {
        let header = CStructBuilder::default().bytes(&[version, 0xff, 0xff, 0xff, 0, 0, 1, 8]);
        header.words([2, 0, start_of_code, 0, 0, 0, 0, 72]).words([0, 32]).u32(40).0
    }

    #[test]
    fn only_a_complete_table_of_a_known_format_is_used() {
        let expected = Some(vec![(1_000, 32), (1_032, 8)]);
        assert_eq!(parse(&table(0xf1, 1_000), None), expected);
        assert_eq!(parse(&table(0xf1, 0), Some(1_000)), expected);
        assert_eq!(parse(&table(0xf1, 0), None), None);
        assert_eq!(parse(&table(0xf2, 1_000), None), None);
        assert_eq!(parse(&table(0xf1, 1_000)[..90], None), None);
    }
}
