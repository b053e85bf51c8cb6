//! Finds `cpuid`, `rdrand`, `rdseed` and `rdpid`. Only some processors can trap the first, and none the others.

use iced_x86::{Instruction, Mnemonic};
use memchr::memmem::Finder;
use object::read::elf::ProgramHeader as _;
use object::{LittleEndian, ReadRef, elf};

use super::Elf;
use super::functions::{Function, functions};

/// The byte with which the opcodes of all these instructions begin.
const ESCAPE: u8 = 0x0f;

/// An instruction whose result depends on the host.
pub(crate) struct HostInstruction {
    /// Its address is its position in the file.
    pub(crate) instruction: Instruction,
    /// The number of bytes before the opcode.
    pub(crate) prefixes: u64,
}

pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Vec<HostInstruction> {
    let Some(elf) = Elf::parse(file).ok().filter(|it| !needs_avx(it)) else { return Vec::new() };
    // Decoding is slow, so first look for the opcodes.
    let opcodes = [Finder::new(&[ESCAPE, 0xa2]), Finder::new(&[ESCAPE, 0xc7])];
    let has_opcode = |code: &[u8]| opcodes.iter().any(|it| it.find(code).is_some());
    let functions = functions(&elf, has_opcode);
    functions.iter().filter(|it| has_opcode(it.code)).flat_map(find_in).collect()
}

fn find_in(function: &Function<'_>) -> Vec<HostInstruction> {
    use Mnemonic::{Cpuid, Rdpid, Rdrand, Rdseed};
    let depends_on_host =
        |it: &Instruction| matches!(it.mnemonic(), Cpuid | Rdrand | Rdseed | Rdpid);
    let describe = |instruction: Instruction| {
        let code = &function.code[(instruction.ip() - function.offset) as usize..];
        let prefixes = code.iter().take_while(|byte| **byte != ESCAPE).count() as u64;
        HostInstruction { instruction, prefixes }
    };
    function.decode().into_iter().filter(depends_on_host).map(describe).collect()
}

/// Whether a file is marked as needing x86-64-v3. Such a C library would refuse to run on the simulated processor.
fn needs_avx<'a, R: ReadRef<'a>>(file: &Elf<'a, R>) -> bool {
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
        let sites_in = |code: &[u8]| -> Vec<u64> {
            let found = find_in(&Function { offset: 0, code });
            found.iter().map(|it| it.instruction.ip() + it.prefixes).collect()
        };
        // mov eax, 0xa20f; cpuid; rdrand rax; ret
        let function = [0xb8, 0x0f, 0xa2, 0, 0, 0x0f, 0xa2, 0x48, 0x0f, 0xc7, 0xf0, 0xc3];
        assert_eq!(sites_in(&function), [5, 8]);
        assert!(sites_in(&function[..10]).is_empty(), "the last instruction is incomplete");
    }
}
