//! The boundaries of the functions in an ELF file.

use addr2line::gimli::{self, BaseAddresses, CieOrFde, EhFrame, UnwindSection as _};
use iced_x86::{Decoder, DecoderOptions, Instruction, Mnemonic, Register};
use object::{Object as _, ObjectSection as _, ObjectSymbol, ReadRef, SectionKind, SymbolKind};

use super::{Elf, go};

pub(super) struct Function<'a> {
    /// The position of the first byte in the file.
    pub(super) offset: u64,
    pub(super) code: &'a [u8],
}

impl Function<'_> {
    /// Returns the instructions, or none if any is invalid. Their addresses are positions in the file.
    pub(super) fn decode(&self) -> Vec<Instruction> {
        let all = Decoder::with_ip(64, self.code, self.offset, DecoderOptions::NONE).into_iter();
        all.map(|it| (!it.is_invalid()).then_some(it)).collect::<Option<_>>().unwrap_or_default()
    }
}

/// Returns the functions of those sections whose code `is_relevant` accepts.
pub(super) fn functions<'a, R: ReadRef<'a>>(
    elf: &Elf<'a, R>,
    is_relevant: impl Fn(&[u8]) -> bool,
) -> Vec<Function<'a>> {
    let (mut found, mut all) = (Vec::new(), None);
    for section in elf.sections().filter(|it| it.kind() == SectionKind::Text) {
        if let (Ok(code), Some((offset, _))) = (section.data(), section.file_range())
            && is_relevant(code)
        {
            let all = all.get_or_insert_with(|| boundaries(elf));
            found.extend(all.iter().filter_map(|(address, size)| {
                let start = address.checked_sub(section.address())?;
                let code = code.get(start as usize..)?.get(..*size as usize)?;
                Some(Function { offset: offset + start, code })
            }));
        }
    }
    found
}

/// Whether `known`, which is in ascending order, has the functions of the program itself. The C library brings unwind entries
/// of its own, so a program without any still has some functions.
pub(super) fn includes_own_code<'a, R: ReadRef<'a>>(
    elf: &Elf<'a, R>,
    known: &[Function<'_>],
) -> bool {
    match main_function(elf) {
        Some(main) => known.iter().any(|it| it.offset == main && !it.code.is_empty()),
        None if covers_text(elf, known) => true,
        // Go's table lists every Go function, so the gaps can only be C code that is linked in.
        None => !known.is_empty() && go::boundaries(elf).is_some(),
    }
}

/// Returns the position of `main` in the file, if the program has such a function.
pub(super) fn main_function<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Option<u64> {
    main_offset(elf).or_else(|| symbol_offset(elf, &elf.symbol_by_name("main")?))
}

/// Returns the position of a symbol in the file.
pub(super) fn symbol_offset<'a, R: ReadRef<'a>>(
    elf: &Elf<'a, R>,
    symbol: &impl ObjectSymbol<'a>,
) -> Option<u64> {
    let section = elf.section_by_index(symbol.section_index()?).ok()?;
    symbol.address().checked_sub(section.address())?.checked_add(section.file_range()?.0)
}

fn covers_text<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>, known: &[Function<'_>]) -> bool {
    /// This allows for the helpers in GCC's `crtbegin.o`, which take about 200 bytes and have no unwind entries.
    const LONGEST_GAP: u64 = 256;
    let Some((start, size)) = elf.section_by_name(".text").and_then(|it| it.file_range()) else {
        return false;
    };
    let mut covered = start;
    for function in known {
        if function.offset.saturating_sub(covered) <= LONGEST_GAP {
            covered = covered.max(function.offset + function.code.len() as u64);
        }
    }
    covered > start && size.saturating_sub(covered - start) <= LONGEST_GAP
}

/// Returns the position of `main` in the file, if the start-up code shows it. In glibc and musl, that code passes it as the first
/// argument to `__libc_start_main`.
fn main_offset<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Option<u64> {
    const START_UP_INSTRUCTIONS: usize = 24;
    let text = elf.section_by_name(".text")?;
    let in_text = |address: u64| address.checked_sub(text.address()).filter(|it| *it < text.size());
    let code = text.data().ok()?.get(in_text(elf.entry())? as usize..)?;
    let decoder = Decoder::with_ip(64, code, elf.entry(), DecoderOptions::NONE);
    let start_up = decoder.into_iter().take(START_UP_INSTRUCTIONS);
    let mut arguments =
        start_up.filter(|it| matches!(it.op0_register(), Register::RDI | Register::EDI));
    let main = arguments.find_map(|it| match it.mnemonic() {
        Mnemonic::Lea if it.is_ip_rel_memory_operand() => in_text(it.ip_rel_memory_address()),
        Mnemonic::Mov => in_text(it.try_immediate(1).ok()?),
        _ => None,
    })?;
    Some(text.file_range()?.0 + main)
}

/// Returns the address and size of each function.
fn boundaries<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> Vec<(u64, u64)> {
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
    if elf.symbol_table().is_none() {
        functions.extend(go::boundaries(elf).unwrap_or_default());
    }
    functions.sort_unstable();
    functions.dedup();
    functions
}
