//! Finds the instructions at which a thread may pause, and those at which it may be waiting for another thread.
//!
//! A trap never changes what its instruction does. A site that is classified wrongly therefore only costs time.

use iced_x86::{Instruction, Mnemonic, OpKind, Register};
use object::{Object as _, ObjectSymbol as _, ReadRef};

use super::Elf;
use super::functions::{functions, includes_own_code};

/// The maximum number of instructions in a [polling loop](SiteKind::PollingLoop).
const LONGEST_LOOP: usize = 24;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum SiteKind {
    /// An ordinary access to memory that other threads may use. A pause anywhere else in a basic block has the same
    /// effect as a pause before the next access.
    Access,
    /// An instruction that reads and writes memory atomically, or the one after it. Pauses there come just before a lock
    /// is taken, and just after it is released.
    Atomic,
    /// The backward jump of a short loop that keeps reading the same memory.
    PollingLoop,
    /// The instruction `pause`, or one at which a thread has been found spinning.
    SpinHint,
}

impl SiteKind {
    /// Whether the purpose of a trap here is to notice spinning, and not to pause a thread.
    pub(crate) const fn suggests_waiting(self) -> bool {
        matches!(self, Self::PollingLoop | Self::SpinHint)
    }
}

/// The sites of a file, in the order of their positions in it.
#[derive(Default)]
pub(crate) struct PauseSites {
    /// Whether the boundaries of the program's functions are known, and not just those of the C library's.
    pub(crate) has_functions: bool,
    /// Whether the file implements threads. The dynamic loader of musl does, because it is also the C library.
    pub(crate) implements_threads: bool,
    pub(crate) accesses: Vec<u64>,
    pub(crate) others: Vec<(u64, SiteKind)>,
}

impl PauseSites {
    /// Returns the kind of the site at a position in the file, if there is one.
    pub(super) fn kind_at(&self, offset: u64) -> Option<SiteKind> {
        let other = self.others.binary_search_by_key(&offset, |(offset, _)| *offset);
        let access = self.accesses.binary_search(&offset).map(|_| SiteKind::Access);
        access.or_else(|_| other.map(|index| self.others[index].1)).ok()
    }

    pub(super) fn find<'a>(file: impl ReadRef<'a>) -> Self {
        let mut sites = Self::default();
        let Ok(elf) = Elf::parse(file) else { return sites };
        let known = functions(&elf, |_| true);
        sites.has_functions = includes_own_code(&elf, &known);
        sites.implements_threads =
            elf.dynamic_symbols().any(|it| it.is_definition() && it.name() == Ok("pthread_create"));
        for function in known {
            let instructions = function.decode();
            for (index, instruction) in instructions.iter().enumerate() {
                match classify(&instructions, index) {
                    Some(SiteKind::Access) => sites.accesses.push(instruction.ip()),
                    Some(kind) => sites.others.push((instruction.ip(), kind)),
                    None => {}
                }
            }
        }
        sites.accesses.sort_unstable();
        sites.others.sort_unstable();
        sites
    }
}

pub(super) fn classify(function: &[Instruction], index: usize) -> Option<SiteKind> {
    let (instruction, earlier) = (&function[index], &function[..index]);
    if instruction.mnemonic() == Mnemonic::Pause {
        (!is_countdown(&function[index..])).then_some(SiteKind::SpinHint)
    } else if loop_body(instruction, earlier).is_some_and(polls) {
        Some(SiteKind::PollingLoop)
    } else if is_atomic(instruction) || earlier.last().is_some_and(is_atomic) {
        Some(SiteKind::Atomic)
    } else {
        may_access_shared_memory(instruction).then_some(SiteKind::Access)
    }
}

fn is_atomic(instruction: &Instruction) -> bool {
    (instruction.has_lock_prefix() || instruction.mnemonic() == Mnemonic::Xchg)
        && may_access_shared_memory(instruction)
}

/// Whether the code only repeats its first instruction a number of times, so that it ends without another thread.
fn is_countdown(code: &[Instruction]) -> bool {
    matches!(code, [first, count, jump, ..]
        if matches!(count.mnemonic(), Mnemonic::Dec | Mnemonic::Sub) && jump.near_branch_target() == first.ip())
}

/// Leaves out the thread's stack frame, its thread-local variables, and tables of code addresses.
fn may_access_shared_memory(instruction: &Instruction) -> bool {
    use Mnemonic::{Call, Jmp, Lea, Nop};
    instruction.op_kinds().any(|kind| kind == OpKind::Memory)
        && !matches!(instruction.mnemonic(), Lea | Nop | Call | Jmp)
        && instruction.memory_base() != Register::RSP
        && instruction.segment_prefix() != Register::FS
}

/// Returns the instructions that `jump` repeats, if it closes a short loop.
fn loop_body<'a>(jump: &Instruction, earlier: &'a [Instruction]) -> Option<&'a [Instruction]> {
    if jump.op0_kind() != OpKind::NearBranch64 || jump.mnemonic() == Mnemonic::Call {
        return None;
    }
    let recent = &earlier[earlier.len().saturating_sub(LONGEST_LOOP)..];
    let start = recent.binary_search_by_key(&jump.near_branch_target(), Instruction::ip).ok()?;
    Some(&recent[start..])
}

/// Whether a loop reads memory, and either contains `pause` or does nothing but test fixed addresses. A loop that tries to
/// take a lock may also count its attempts.
fn polls(body: &[Instruction]) -> bool {
    use Mnemonic::{Add, Bt, Bts, Call, Cmp, Cmpxchg, Inc, Pause, Ret, Test, Xchg};
    let contains = |mnemonic| body.iter().any(|it| it.mnemonic() == mnemonic);
    let is_changed = |register: Register| {
        let mut writers = body.iter().filter(|it| !matches!(it.mnemonic(), Cmp | Test | Bt));
        number(register).is_some()
            && writers.any(|it| number(it.op0_register()) == number(register))
    };
    let attempts =
        body.iter().filter(|it| is_atomic(it) && matches!(it.mnemonic(), Bts | Xchg | Cmpxchg));
    let takes_lock = attempts.count() == 1;
    let tests_fixed_address = |access: &Instruction| {
        let is_test = access.op0_kind() != OpKind::Memory
            || matches!(access.mnemonic(), Cmp | Test | Bt | Bts | Xchg | Cmpxchg)
            || takes_lock && matches!(access.mnemonic(), Add | Inc);
        is_test && !is_changed(access.memory_base()) && !is_changed(access.memory_index())
    };
    let mut accesses = body.iter().filter(|it| may_access_shared_memory(it)).peekable();
    accesses.peek().is_some()
        && (contains(Pause)
            || !contains(Call) && !contains(Ret) && accesses.all(tests_fixed_address))
}

/// Returns the number of a general register of 16, 32 or 64 bits, which is the same for each width.
fn number(register: Register) -> Option<usize> {
    let is_general = (Register::AX..=Register::R15).contains(&register);
    is_general.then(|| (register as usize - Register::AX as usize) % 16)
}

#[cfg(test)]
mod tests {
    use super::SiteKind::{Access, Atomic, PollingLoop, SpinHint};
    use super::*;
    use crate::code::functions::Function;

    fn kinds(code: &[u8]) -> Vec<SiteKind> {
        let all = Function { offset: 0, code }.decode();
        (0..all.len()).filter_map(|index| classify(&all, index)).collect()
    }

    #[test]
    fn accesses_outside_the_stack_and_both_sides_of_atomics_are_sites() {
        // mov eax, [rdi]; lock inc dword [rdi]; xchg [rdi], eax
        assert_eq!(kinds(&[0x8b, 0x07, 0xf0, 0xff, 0x07, 0x87, 0x07]), [Access, Atomic, Atomic]);
        // xchg [rdi], eax; nop; ret
        assert_eq!(kinds(&[0x87, 0x07, 0x90, 0xc3]), [Atomic, Atomic]);
        // mov eax, [rsp]; lea eax, [rdi]; xchg ecx, eax
        assert_eq!(kinds(&[0x8b, 0x04, 0x24, 0x8d, 0x07, 0x91]), []);
    }

    #[test]
    fn a_loop_polls_if_it_keeps_reading_one_address() {
        // again: cmp [rdi], eax; jne again
        assert_eq!(kinds(&[0x39, 0x07, 0x75, 0xfc]), [Access, PollingLoop]);
        // again: inc edi; cmp [rdi], eax; jne again
        assert_eq!(kinds(&[0xff, 0xc7, 0x39, 0x07, 0x75, 0xfa]), [Access]);
        // again: inc dword [rsi]; xchg [rdi], eax; test eax, eax; jne again
        assert_eq!(
            kinds(&[0xff, 0x06, 0x87, 0x07, 0x85, 0xc0, 0x75, 0xf8]),
            [Access, Atomic, Atomic, PollingLoop]
        );
        // again: inc dword [rsi]; jne again
        assert_eq!(kinds(&[0xff, 0x06, 0x75, 0xfc]), [Access]);
        // again: pause; dec eax; jne again
        assert_eq!(kinds(&[0xf3, 0x90, 0xff, 0xc8, 0x75, 0xfa]), []);
        // pause; ret
        assert_eq!(kinds(&[0xf3, 0x90, 0xc3]), [SpinHint]);
    }
}
