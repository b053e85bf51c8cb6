//! Finds the instructions at which a program's own code can be overtaken, as opposed to that of its language's runtime.
//!
//! These sites only guide the search for races and the choice of frames to show. No verdict depends on them.

use std::collections::BTreeSet;

use iced_x86::{Instruction, Mnemonic, OpKind, Register};
use object::{Object as _, ObjectSection as _, ObjectSymbol as _, ReadRef, SymbolKind};

use super::Elf;
use super::functions::{Function, functions, main_function, symbol_offset};
use super::pause_sites::{SiteKind, classify};
use crate::debug::demangled;

/// How the functions of the standard libraries and test harnesses of C, C++, Rust and Go begin.
const RUNTIME_PREFIXES: [&str; 17] = [
    "__libc_",
    "_start",
    "std::",
    "__gnu_cxx::",
    "core::",
    "alloc::",
    "hashbrown::",
    "test::",
    "__rust",
    "runtime.",
    "runtime/",
    "internal/",
    "reflect.",
    "sync.",
    "sync/",
    "syscall.",
    "testing.",
];

/// Whether a demangled name belongs to a language's runtime.
pub(crate) fn is_runtime_function(name: &str) -> bool {
    let name = name.trim_start_matches('<');
    RUNTIME_PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// Returns the positions of the program's accesses to shared memory, and of its calls of other code, in ascending order.
///
/// A pause before such a call stands for one inside it, for example before a mutex is locked. Unlike a trap in the library, it
/// tells the callers apart.
pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Vec<u64> {
    let Ok(elf) = Elf::parse(file) else { return Vec::new() };
    let runtime = runtime_functions(&elf);
    let stubs = [".plt", ".plt.got", ".plt.sec"].map(|name| {
        let range = elf.section_by_name(name).and_then(|it| it.file_range());
        range.map_or(0..0, |(start, size)| start..start.saturating_add(size))
    });
    let mut own = functions(&elf, |_| true);
    own.retain(|it| {
        !runtime.contains(&it.offset) && !stubs.iter().any(|stub| stub.contains(&it.offset))
    });
    let starts: BTreeSet<u64> = own.iter().map(|it| it.offset).collect();
    let mut sites: Vec<u64> = own.iter().flat_map(|it| sites_in(&it.decode(), &starts)).collect();
    // Returning from `main` calls `exit`, which ends the other threads.
    let main = main_function(&elf).and_then(|main| own.iter().find(|it| it.offset == main));
    let instructions = main.map(Function::decode).unwrap_or_default();
    sites.extend(
        instructions.iter().filter(|it| it.mnemonic() == Mnemonic::Ret).map(Instruction::ip),
    );
    sites.sort_unstable();
    sites.dedup();
    sites
}

fn runtime_functions<'a, R: ReadRef<'a>>(elf: &Elf<'a, R>) -> BTreeSet<u64> {
    let symbols = elf.symbols().filter(|it| {
        it.kind() == SymbolKind::Text
            && it.name().is_ok_and(|name| is_runtime_function(&demangled(name)))
    });
    symbols.filter_map(|symbol| symbol_offset(elf, &symbol)).collect()
}

fn sites_in(function: &[Instruction], own_functions: &BTreeSet<u64>) -> Vec<u64> {
    // Unoptimised code keeps every local variable in its frame, and those accesses would outnumber all others.
    let has_frame_pointer = function.iter().any(|it| {
        (it.mnemonic(), it.op0_register(), it.op1_register())
            == (Mnemonic::Mov, Register::RBP, Register::RSP)
    });
    let is_site = |(index, it): &(usize, &Instruction)| match classify(function, *index) {
        Some(SiteKind::Access) => !(has_frame_pointer && it.memory_base() == Register::RBP),
        Some(kind) => !kind.suggests_waiting(),
        None => {
            let stays_inside = it.op0_kind() == OpKind::NearBranch64
                && own_functions.contains(&it.near_branch_target());
            it.mnemonic() == Mnemonic::Call && !stays_inside
        }
    };
    function.iter().enumerate().filter(is_site).map(|(_, it)| it.ip()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn local_variables_and_calls_of_own_functions_are_not_sites() {
        let code = [
            &[0x48, 0x89, 0xe5][..],         // 0: mov rbp, rsp
            &[0x8b, 0x45, 0xfc],             // 3: mov eax, [rbp - 4]
            &[0x8b, 0x07],                   // 6: mov eax, [rdi]
            &[0xe8, 0xf3, 0xff, 0xff, 0xff], // 8: call 0
            &[0xe8, 0x00, 0x01, 0x00, 0x00], // 13: call 274
            &[0xff, 0xd0],                   // 18: call rax
        ]
        .concat();
        let sites = |offset: u64| {
            let function = Function { offset, code: &code[offset as usize..] };
            sites_in(&function.decode(), &BTreeSet::from([0]))
        };
        assert_eq!(sites(0), [6, 13, 18]);
        // Without a frame pointer, that register can point anywhere.
        assert_eq!(sites(3), [3, 6, 13, 18]);
    }
}
