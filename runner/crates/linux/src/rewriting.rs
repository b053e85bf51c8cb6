//! Makes `cpuid`, `rdrand`, `rdseed` and `rdpid` fault. Only some processors can trap the first, and none the others.
//!
//! When code is mapped from a host file, the first opcode byte of each such instruction is replaced with `hlt`. The same
//! bytes also occur inside other instructions and in data. They are therefore only replaced within a function that the
//! symbol or unwind tables delimit, and that decodes without an error up to its last byte.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use addr2line::gimli::{self, BaseAddresses, CieOrFde, EhFrame, UnwindSection as _};
use iced_x86::{Decoder, DecoderOptions, Instruction, Mnemonic};
use memchr::memmem;
use object::read::elf::{ElfFile64, ProgramHeader as _};
use object::{
    LittleEndian, Object as _, ObjectSection as _, ObjectSymbol as _, ReadCache, SectionKind,
    SymbolKind, elf,
};

use crate::termination::SyscallResult;
use crate::tracee::Tracee;

/// The byte with which the opcodes of all these instructions begin.
const ESCAPE: u8 = 0x0f;
const CPUID: [u8; 2] = [ESCAPE, 0xa2];
const HALT: u8 = 0xf4;

/// The maximum length of these instructions, with two prefixes.
const LONGEST: usize = 5;

type Elf<'a> = ElfFile64<'a, LittleEndian, &'a ReadCache<File>>;

impl Tracee {
    /// Rewrites the `length` bytes of code at `start`, which were mapped from `offset` in a host file.
    pub(crate) fn rewrite(
        &self,
        path: &Path,
        start: u64,
        length: u64,
        offset: u64,
    ) -> SyscallResult<()> {
        let sites = sites_of(path).unwrap_or_default();
        for site in sites.range(offset..offset.saturating_add(length)) {
            let address = start + (site - offset);
            if !(self.traps_cpuid && self.read(address, 2).is_ok_and(|code| code == CPUID)) {
                self.patch_code(address, HALT)?;
            }
        }
        Ok(())
    }

    /// Returns the original instruction at `address`, if it has been rewritten.
    pub(crate) fn rewritten_instruction(&self, address: u64) -> Option<Instruction> {
        let mut code = (2..=LONGEST).rev().find_map(|length| self.read(address, length).ok())?;
        let halt = decode(&code).next().filter(|it| it.mnemonic() == Mnemonic::Hlt)?;
        code[halt.len() - 1] = ESCAPE;
        decode(&code).next().filter(depends_on_host)
    }
}

fn decode(code: &[u8]) -> impl Iterator<Item = Instruction> {
    Decoder::new(64, code, DecoderOptions::NONE).into_iter()
}

fn depends_on_host(instruction: &Instruction) -> bool {
    use Mnemonic::{Cpuid, Rdpid, Rdrand, Rdseed};
    matches!(instruction.mnemonic(), Cpuid | Rdrand | Rdseed | Rdpid)
        && instruction.len() <= LONGEST
}

/// Returns the offsets of the bytes to replace in a file. Each version of a file is only searched once.
fn sites_of(path: &Path) -> Option<Arc<BTreeSet<u64>>> {
    type FileVersion = (u64, u64, i64, i64);
    static KNOWN: Mutex<BTreeMap<FileVersion, Arc<BTreeSet<u64>>>> = Mutex::new(BTreeMap::new());
    let file = File::open(path).ok()?;
    let version =
        file.metadata().map(|it| (it.dev(), it.ino(), it.ctime(), it.ctime_nsec())).ok()?;
    let search =
        || Elf::parse(&ReadCache::new(file)).map(|elf| find_sites(&elf)).unwrap_or_default();
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    Some(known.entry(version).or_insert_with(|| Arc::new(search())).clone())
}

fn find_sites(elf: &Elf<'_>) -> BTreeSet<u64> {
    let (mut sites, mut all_functions) = (BTreeSet::new(), None);
    if needs_avx(elf) {
        return sites;
    }
    for section in elf.sections().filter(|it| it.kind() == SectionKind::Text) {
        let (Ok(code), Some((offset, _))) = (section.data(), section.file_range()) else {
            continue;
        };
        // Decoding is slow, so first look for the opcodes.
        let opcodes = [CPUID, [ESCAPE, 0xc7]];
        let candidates: BTreeSet<usize> =
            opcodes.iter().flat_map(|it| memmem::find_iter(code, it)).collect();
        if candidates.is_empty() {
            continue;
        }
        for (address, size) in &*all_functions.get_or_insert_with(|| functions(elf)) {
            let start = address.wrapping_sub(section.address()) as usize;
            let bytes = start..start.saturating_add(*size as usize);
            if let Some(function) = code.get(bytes.clone())
                && candidates.range(bytes).next().is_some()
            {
                sites.extend(
                    sites_in(function).into_iter().map(|site| offset + (start + site) as u64),
                );
            }
        }
    }
    sites
}

/// Returns the positions of the bytes to replace in a function, or none if it does not decode cleanly.
fn sites_in(function: &[u8]) -> Vec<usize> {
    let mut sites = Vec::new();
    for instruction in decode(function) {
        if instruction.is_invalid() {
            return Vec::new();
        }
        if depends_on_host(&instruction) {
            sites.extend((instruction.ip() as usize..).find(|at| function[*at] == ESCAPE));
        }
    }
    sites
}

/// Returns the address and size of each function.
fn functions(elf: &Elf<'_>) -> Vec<(u64, u64)> {
    let symbols =
        elf.symbols().chain(elf.dynamic_symbols()).filter(|it| it.kind() == SymbolKind::Text);
    let mut functions: Vec<_> = symbols.map(|it| (it.address(), it.size())).collect();
    if let Some(section) = elf.section_by_name(".eh_frame") {
        let table = EhFrame::new(section.data().unwrap_or_default(), gimli::LittleEndian);
        let bases = BaseAddresses::default().set_eh_frame(section.address());
        let mut entries = table.entries(&bases);
        while let Ok(Some(entry)) = entries.next() {
            // The entry of a signal trampoline starts one byte before its first instruction.
            if let CieOrFde::Fde(entry) = entry
                && let Ok(function) = entry.parse(EhFrame::cie_from_offset)
                && !function.is_signal_trampoline()
            {
                functions.push((function.initial_address(), function.len()));
            }
        }
    }
    functions.sort_unstable();
    functions.dedup();
    functions
}

/// Whether a file is marked as needing x86-64-v3. Such a C library would refuse to run on the simulated processor.
fn needs_avx(file: &Elf<'_>) -> bool {
    let headers = file.elf_program_headers().iter();
    let notes = headers.filter_map(|it| it.notes(LittleEndian, file.data()).ok()?).flatten();
    let properties = notes.map_while(Result::ok).filter_map(|it| it.gnu_properties(LittleEndian));
    properties.flatten().map_while(Result::ok).any(|property| {
        property.pr_type() == elf::GNU_PROPERTY_X86_ISA_1_NEEDED
            && property.data_u32(LittleEndian).is_ok_and(|it| it >= elf::GNU_PROPERTY_X86_ISA_1_V3)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_instructions_of_a_valid_function_are_rewritten() {
        // mov eax, 0xa20f; cpuid; rdrand rax; ret
        let function = [0xb8, 0x0f, 0xa2, 0, 0, 0x0f, 0xa2, 0x48, 0x0f, 0xc7, 0xf0, 0xc3];
        assert_eq!(sites_in(&function), [5, 8]);
        assert!(sites_in(&function[..10]).is_empty(), "the last instruction is incomplete");
    }
}
