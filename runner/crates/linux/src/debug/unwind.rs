//! Walks the stacks of threads with `framehop`, and names their frames with `addr2line`.

use std::cell::OnceCell;
use std::fs::File;

use addr2line::gimli::{Dwarf, EndianSlice, LittleEndian, SectionId};
use framehop::x86_64::{CacheX86_64, UnwindRegsX86_64, UnwinderX86_64};
use framehop::{ExplicitModuleSectionInfo, FrameAddress};
use object::elf::PF_X;
use object::read::elf::ElfFile64;
use object::{
    CompressionFormat, Object as _, ObjectSection as _, ObjectSegment as _, ObjectSymbol as _,
    ReadCache, SymbolKind,
};

use super::debug_info::{DebugInfoCache, SourceFrame, source_frames};
use super::frames::Frame;
use crate::abi::PAGE;
use crate::thread::Thread;
use crate::tracee::{Mapping, Registers, Tracee};

/// The depth at which a walk ends, as it must after a stack overflow.
pub(super) const MAX_FRAMES: usize = 200;

/// Returns the frames of each thread, innermost first, or nothing if the process no longer exists.
///
/// Compressed debug information is only read with a `cache`. The stack in a failure message does without, because inflating
/// would slow down a sweep.
pub(super) fn stacks(
    tracee: &Tracee,
    threads: &[&Thread],
    cache: Option<&DebugInfoCache>,
) -> Vec<Vec<Frame>> {
    let stacks = with_code(tracee, |code, modules, unwinder| {
        let frames_at =
            |address| match modules.iter().find(|it| it.mapping.addresses.contains(&address)) {
                Some(module) => module.frames_at(address.wrapping_sub(module.bias), cache),
                None => vec![Frame { module: None, address, function: None, source: None }],
            };
        let stack = |thread| walk(unwinder, tracee, thread, code).into_iter().flat_map(frames_at);
        threads.iter().map(|thread| stack(thread).collect()).collect()
    });
    stacks.unwrap_or_default()
}

/// Returns an address within the innermost frame that is outside the current module. A statically linked program has no such
/// frame, so its third is taken: that of the caller of a function with one helper, such as `isatty`.
pub(super) fn caller_of_library(tracee: &Tracee, thread: &Thread) -> Option<u64> {
    with_code(tracee, |code, _, unwinder| {
        let library = code.iter().find(|it| it.addresses.contains(&thread.registers.rip))?;
        let addresses = walk(unwinder, tracee, thread, code);
        let outside = addresses.iter().find(|it| !library.addresses.contains(it));
        outside.or_else(|| addresses.get(2)).copied()
    })?
}

/// Passes the executable mappings of a process, their modules and an unwinder for them to `examine`.
fn with_code<T>(
    tracee: &Tracee,
    examine: impl FnOnce(&[Mapping], &[Module<'_>], &UnwinderX86_64<&[u8]>) -> T,
) -> Option<T> {
    let mut code = tracee.mappings().ok()?;
    code.retain(|mapping| mapping.is_executable);
    let open = |it: &Mapping| File::open(it.file.as_ref()?).ok().map(ReadCache::new);
    let files: Vec<_> = code.iter().map(open).collect();
    let modules: Vec<Module<'_>> =
        code.iter().zip(&files).filter_map(|(it, file)| Module::new(it, file.as_ref()?)).collect();
    let mut unwinder = UnwinderX86_64::new();
    modules.iter().for_each(|module| unwinder.add_module(module.unwind_tables()));
    Some(examine(&code, &modules, &unwinder))
}

/// Returns an address within the current instruction of each frame.
fn walk(
    unwinder: &UnwinderX86_64<&[u8]>,
    tracee: &Tracee,
    thread: &Thread,
    code: &[Mapping],
) -> Vec<u64> {
    let is_code = |address| code.iter().any(|it| it.addresses.contains(&address));
    let start = |Registers { rip, rsp, rbp, .. }| {
        (FrameAddress::from_instruction_pointer(rip), UnwindRegsX86_64::new(rip, rsp, rbp))
    };
    let mut read = |address| tracee.read_words(address).map(|[word]| word).map_err(drop);
    let (mut frame, mut registers) = start(thread.registers);
    let (mut cache, mut addresses) = (CacheX86_64::<_>::new(), Vec::new());
    while addresses.len() < MAX_FRAMES {
        addresses.push(frame.address_for_lookup());
        let caller = if is_code(frame.address()) {
            unwinder.unwind_frame(frame, &mut registers, &mut cache, &mut read).ok().flatten()
        } else {
            // A call through an invalid pointer has only pushed its return address.
            let address =
                read(registers.sp()).ok().inspect(|_| registers.set_sp(registers.sp() + 8));
            address.and_then(FrameAddress::from_return_address)
        };
        // Without tables, the unwinder follows frame pointers, which can lead anywhere.
        let Some(caller) = caller.filter(|it| is_code(it.address())) else { break };
        let interrupted = thread.interrupted_registers(tracee, caller.address(), registers.sp());
        (frame, registers) = interrupted.map_or((caller, registers), start);
    }
    addresses
}

/// The code of an executable or library in a process.
struct Module<'a> {
    mapping: &'a Mapping,
    elf: ElfFile64<'a, object::LittleEndian, &'a ReadCache<File>>,
    /// The difference between an address in the process and in the file's tables.
    bias: u64,
    debug_info: OnceCell<Option<addr2line::Context<EndianSlice<'a, LittleEndian>>>>,
}

impl<'a> Module<'a> {
    fn new(mapping: &'a Mapping, file: &'a ReadCache<File>) -> Option<Self> {
        let elf = ElfFile64::parse(file).ok()?;
        // Two segments can share a page of the file, so the offset alone does not identify one.
        let segment = elf.segments().find(|segment| {
            let (offset, size) = segment.file_range();
            segment.elf_program_header().p_flags.get(object::LittleEndian).contains(PF_X)
                && (offset / PAGE * PAGE..offset.saturating_add(size)).contains(&mapping.offset)
        })?;
        let in_tables = segment.address().wrapping_sub(segment.file_range().0);
        let bias = mapping.addresses.start.wrapping_sub(mapping.offset).wrapping_sub(in_tables);
        Some(Self { mapping, elf, bias, debug_info: OnceCell::new() })
    }

    /// Returns the contents of a section, unless it is compressed.
    fn section(&self, name: &str) -> Option<&'a [u8]> {
        let contents = self.elf.section_by_name(name)?.compressed_data().ok()?;
        (contents.format == CompressionFormat::None).then_some(contents.data)
    }

    fn unwind_tables(&self) -> framehop::Module<&'a [u8]> {
        let addresses = |name| {
            let section = self.elf.section_by_name(name)?;
            Some(section.address()..section.address().checked_add(section.size())?)
        };
        let sections = ExplicitModuleSectionInfo {
            text_svma: addresses(".text"),
            got_svma: addresses(".got"),
            eh_frame_svma: addresses(".eh_frame"),
            eh_frame: self.section(".eh_frame"),
            eh_frame_hdr_svma: addresses(".eh_frame_hdr"),
            eh_frame_hdr: self.section(".eh_frame_hdr"),
            debug_frame: self.section(".debug_frame"),
            ..ExplicitModuleSectionInfo::default()
        };
        framehop::Module::new(String::new(), self.mapping.addresses.clone(), self.bias, sections)
    }

    /// Returns the functions that were inlined at an address of the file, followed by the one that contains them.
    fn frames_at(&self, address: u64, cache: Option<&DebugInfoCache>) -> Vec<Frame> {
        let name = self.mapping.file.as_ref().and_then(|path| path.file_name());
        let frame = |SourceFrame { function, source }| Frame {
            module: name.map(|name| name.to_string_lossy().into()),
            address,
            function: function.or_else(|| self.symbol_at(address)),
            source,
        };
        let found = match cache {
            Some(cache) => cache.of(self.mapping).map(|it| it.frames_at(address)),
            None => self.uncompressed_debug_info().map(|it| source_frames(it, address)),
        };
        let found = found.filter(|it| !it.is_empty());
        found.unwrap_or_else(|| vec![SourceFrame::default()]).into_iter().map(frame).collect()
    }

    fn uncompressed_debug_info(
        &self,
    ) -> Option<&addr2line::Context<EndianSlice<'a, LittleEndian>>> {
        let debug_info = self.debug_info.get_or_init(|| {
            let contents = |id: SectionId| self.section(id.name()).unwrap_or_default();
            let dwarf = Dwarf::load(|id| Ok::<_, ()>(EndianSlice::new(contents(id), LittleEndian)));
            addr2line::Context::from_dwarf(dwarf.ok()?).ok()
        });
        debug_info.as_ref()
    }

    /// Returns the function that contains an address. In a stripped file, the nearest symbol would often be wrong.
    fn symbol_at(&self, address: u64) -> Option<String> {
        let symbols = self.elf.symbols().chain(self.elf.dynamic_symbols());
        let aliases = symbols.filter(|it| {
            it.kind() == SymbolKind::Text && address.wrapping_sub(it.address()) < it.size()
        });
        let name = aliases.filter_map(|it| it.name().ok()).min_by_key(|name| name.len())?;
        Some(demangled(name))
    }
}

/// Mangled symbols begin with an underscore. The demangler for C++ would take a name such as `w` for the type `wchar_t`.
pub(crate) fn demangled(name: &str) -> String {
    if name.starts_with('_') {
        addr2line::demangle_auto(name.into(), None).into()
    } else {
        name.into()
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_a_mangled_name_is_demangled() {
        assert_eq!(["w", "_start", "_Z1wv"].map(super::demangled), ["w", "_start", "w()"]);
    }
}
