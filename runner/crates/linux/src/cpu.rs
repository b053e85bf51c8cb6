//! Emulates CPU instructions that would reveal details of the host, such as `cpuid` and `rdtsc`. Guest processes are
//! set up so that these instructions fault, which lets us intercept them.

use iced_x86::{Mnemonic, Register};

use crate::abi::field;
use crate::guest::Guest;
use crate::scheduler::CALL_TIME;
use crate::tracee::Registers;

/// The number of processors that a guest sees.
pub(crate) const PROCESSORS: u32 = 2;

/// The feature bits that `cpuid` leaf 1 returns in `edx`. They are also passed to programs as `AT_HWCAP`.
pub(crate) const BASIC_FEATURES: u32 = 0x078b_fbff;

/// Returns the result of `cpuid` as `[eax, ebx, ecx, edx]`.
///
/// The simulated processor is an Intel Westmere, which supports x86-64-v2 and AES but not `rdrand`. We do not advertise
/// AVX. If we did, programs would size their `xsave` areas using our emulated `cpuid`, but the real processor would
/// decide how much to write to them. See the Intel SDM, volume 2A, "CPUID".
fn cpuid(leaf: u32, subleaf: u32) -> [u32; 4] {
    let text = |bytes: &[u8], index: usize| field(bytes, 4 * index, 4) as u32;
    // Builds the `cpuid` description of an 8-way set-associative cache with 64-byte lines.
    let cache =
        |kind: u32, level: u32, sets: u32| [0x100 | level << 5 | kind, 7 << 22 | 63, sets - 1, 0];
    match (leaf, subleaf) {
        (0, _) => [4, text(b"Genu", 0), text(b"ntel", 0), text(b"ineI", 0)],
        // The feature bits in `ecx` advertise SSE3, PCLMULQDQ, SSSE3, CMPXCHG16B, SSE4.1, SSE4.2, POPCNT and AES.
        (1, _) => [0x0002_06c2, 0x0001_0800, 0x0298_2203, BASIC_FEATURES],
        // The cache descriptor 0xff tells the program to query leaf 4 for the cache parameters.
        (2, _) => [0x0000_ff01, 0, 0, 0],
        (4, 0) => cache(1, 1, 64),
        (4, 1) => cache(2, 1, 64),
        (4, 2) => cache(3, 2, 512),
        (4, 3) => cache(3, 3, 16_384),
        (0x8000_0000, _) => [0x8000_0008, 0, 0, 0],
        // The extended features: LAHF in `ecx`, and SYSCALL, NX, RDTSCP and long mode in `edx`.
        (0x8000_0001, _) => [0, 0, 1, 0x2810_0800],
        (0x8000_0002, _) => std::array::from_fn(|index| text(b"Simulated x86-64", index)),
        (0x8000_0008, _) => [48 << 8 | 40, 0, 0, 0],
        _ => [0; 4],
    }
}

fn execute_cpuid(it: &mut Registers) {
    [it.rax, it.rbx, it.rcx, it.rdx] = cpuid(it.rax as u32, it.rcx as u32).map(u64::from);
}

/// Writes to a general register of 16, 32 or 64 bits.
#[rustfmt::skip]
fn set_register(registers: &mut Registers, register: Register, value: u64) {
    let Registers { rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15, .. } = registers;
    let all = [rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15];
    // The decoder numbers the registers of each width in this order.
    let index = register as usize - Register::AX as usize;
    *all[index % 16] = match index / 16 {
        0 => *all[index] & !0xffff | value & 0xffff,
        1 => value & 0xffff_ffff,
        _ => value,
    };
}

/// How much simulated time an emulated instruction takes.
pub(crate) enum InstructionCost {
    Free,
    /// It counts as a system call, so that a loop that waits for the time stamp counter ends.
    OneCall,
}

impl Guest {
    /// Emulates the current thread's faulting instruction, whether it was [rewritten](crate::rewriting) or the processor
    /// has trapped it. Returns `None` if the fault has another cause.
    pub(crate) fn emulate_instruction(&mut self) -> Option<InstructionCost> {
        use Mnemonic::{Cpuid, Rdpid, Rdrand, Rdseed, Rdtsc, Rdtscp};
        const CARRY_FLAG: u64 = 1;
        const ARITHMETIC_FLAGS: u64 = 0x8d5;
        let mut registers = self.thread().registers;
        let rewritten = self.process.memory.borrow().traps.emulated.get(&registers.rip).copied();
        let instruction = rewritten.or_else(|| self.tracee.instruction_at(registers.rip))?;
        let (mnemonic, target) = (instruction.mnemonic(), instruction.op0_register());
        match mnemonic {
            Cpuid => execute_cpuid(&mut registers),
            Rdpid => set_register(&mut registers, target, 0),
            Rdrand | Rdseed => {
                set_register(&mut registers, target, self.scheduler.random_word());
                registers.eflags = registers.eflags & !ARITHMETIC_FLAGS | CARRY_FLAG;
            }
            Rdtsc | Rdtscp => {
                // The counter has one tick for each nanosecond, and is read when the instruction ends.
                let ticks = self.clock.monotonic() + CALL_TIME;
                (registers.rax, registers.rdx) = (ticks & 0xffff_ffff, ticks >> 32);
                if mnemonic == Rdtscp {
                    registers.rcx = 0;
                }
            }
            _ => return None,
        }
        registers.rip += instruction.len() as u64;
        self.thread_mut().registers = registers;
        Some(match mnemonic {
            Rdtsc | Rdtscp => InstructionCost::OneCall,
            _ => InstructionCost::Free,
        })
    }
}
