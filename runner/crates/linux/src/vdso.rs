//! A vDSO that provides `clock_gettime`, `gettimeofday` and `time`. Without it, clock reads would be about half of the
//! system calls of Python, Go and Redis.
//!
//! Before a thread runs, the simulator writes the current time to a page of the guest's memory. Each clock read then
//! advances the reported time by 20 ns. A system call advances simulated time by a larger, fixed amount. Before the
//! increments add up to that amount, each function falls back to making a system call. As a result, the clock always
//! increases, and a program that busy-waits on the clock still advances the simulation.

use syscalls::Sysno;

use crate::abi::{CStructBuilder, PAGE};
use crate::address_space::VDSO;
use crate::calls::memory::READ_WRITE;
use crate::guest::Guest;
use crate::scheduler::CALL_TIME;
use crate::termination::SyscallResult;

/// The address of the data page that follows the vDSO. The page holds three words: `CLOCK_REALTIME`, `CLOCK_MONOTONIC`,
/// and an offset that increases each time the guest reads the clock.
const DATA: u64 = VDSO + PAGE;

/// The offsets of the parts of the ELF file.
const DYNAMIC: u64 = 0x100;
const SYMBOLS: u64 = 0x200;
const HASH: u64 = 0x300;
const NAMES: u64 = 0x400;
const VERSIONS: u64 = 0x500;
const DEFINITIONS: u64 = 0x600;
const CODE: u64 = 0x800;

/// How far the code advances the clock for each read.
const READ_TIME: u64 = 20;

const _: () = assert!(CALL_TIME == 1_000 && CODE + 0x800 == PAGE, "the code contains these");

#[rustfmt::skip]
const CLOCK_GETTIME: &[u8] = &[
    0x83, 0xff, 0x01,                         //       cmp  edi, 1
    0x77, 0x35,                               //       ja   call
    0x48, 0x8d, 0x0d, 0xf4, 0x07, 0x00, 0x00, //       lea  rcx, [DATA]
    0x48, 0x8b, 0x41, 0x10,                   //       mov  rax, [rcx + 16]
    0x48, 0x83, 0xc0, 0x14,                   //       add  rax, 20
    0x48, 0x3d, 0xe8, 0x03, 0x00, 0x00,       //       cmp  rax, CALL_TIME
    0x73, 0x1e,                               //       jae  call
    0x48, 0x89, 0x41, 0x10,                   //       mov  [rcx + 16], rax
    0x89, 0xff,                               //       mov  edi, edi
    0x48, 0x03, 0x04, 0xf9,                   //       add  rax, [rcx + 8 * rdi]
    0x31, 0xd2,                               //       xor  edx, edx
    0xb9, 0x00, 0xca, 0x9a, 0x3b,             //       mov  ecx, 1000000000
    0x48, 0xf7, 0xf1,                         //       div  rcx
    0x48, 0x89, 0x06,                         //       mov  [rsi], rax
    0x48, 0x89, 0x56, 0x08,                   //       mov  [rsi + 8], rdx
    0x31, 0xc0,                               //       xor  eax, eax
    0xc3,                                     //       ret
    0xb8, 0xe4, 0x00, 0x00, 0x00,             // call: mov  eax, SYS_clock_gettime
    0x0f, 0x05,                               //       syscall
    0xc3,                                     //       ret
];

#[rustfmt::skip]
const GETTIMEOFDAY: &[u8] = &[
    0x48, 0x85, 0xf6,                         //       test rsi, rsi
    0x75, 0x42,                               //       jnz  call
    0x48, 0x85, 0xff,                         //       test rdi, rdi
    0x74, 0x3d,                               //       jz   call
    0x48, 0x8d, 0x0d, 0x6f, 0x07, 0x00, 0x00, //       lea  rcx, [DATA]
    0x48, 0x8b, 0x41, 0x10,                   //       mov  rax, [rcx + 16]
    0x48, 0x83, 0xc0, 0x14,                   //       add  rax, 20
    0x48, 0x3d, 0xe8, 0x03, 0x00, 0x00,       //       cmp  rax, CALL_TIME
    0x73, 0x26,                               //       jae  call
    0x48, 0x89, 0x41, 0x10,                   //       mov  [rcx + 16], rax
    0x48, 0x03, 0x01,                         //       add  rax, [rcx]
    0x31, 0xd2,                               //       xor  edx, edx
    0xb9, 0x00, 0xca, 0x9a, 0x3b,             //       mov  ecx, 1000000000
    0x48, 0xf7, 0xf1,                         //       div  rcx
    0x48, 0x89, 0x07,                         //       mov  [rdi], rax
    0x89, 0xd0,                               //       mov  eax, edx
    0x31, 0xd2,                               //       xor  edx, edx
    0xb9, 0xe8, 0x03, 0x00, 0x00,             //       mov  ecx, 1000
    0xf7, 0xf1,                               //       div  ecx
    0x48, 0x89, 0x47, 0x08,                   //       mov  [rdi + 8], rax
    0x31, 0xc0,                               //       xor  eax, eax
    0xc3,                                     //       ret
    0xb8, 0x60, 0x00, 0x00, 0x00,             // call: mov  eax, SYS_gettimeofday
    0x0f, 0x05,                               //       syscall
    0xc3,                                     //       ret
];

#[rustfmt::skip]
const TIME: &[u8] = &[
    0x48, 0x8d, 0x0d, 0xf9, 0x06, 0x00, 0x00, //       lea  rcx, [DATA]
    0x48, 0x8b, 0x41, 0x10,                   //       mov  rax, [rcx + 16]
    0x48, 0x83, 0xc0, 0x14,                   //       add  rax, 20
    0x48, 0x3d, 0xe8, 0x03, 0x00, 0x00,       //       cmp  rax, CALL_TIME
    0x73, 0x1a,                               //       jae  call
    0x48, 0x89, 0x41, 0x10,                   //       mov  [rcx + 16], rax
    0x48, 0x03, 0x01,                         //       add  rax, [rcx]
    0x31, 0xd2,                               //       xor  edx, edx
    0xb9, 0x00, 0xca, 0x9a, 0x3b,             //       mov  ecx, 1000000000
    0x48, 0xf7, 0xf1,                         //       div  rcx
    0x48, 0x85, 0xff,                         //       test rdi, rdi
    0x74, 0x03,                               //       jz   done
    0x48, 0x89, 0x07,                         //       mov  [rdi], rax
    0xc3,                                     // done: ret
    0xb8, 0xc9, 0x00, 0x00, 0x00,             // call: mov  eax, SYS_time
    0x0f, 0x05,                               //       syscall
    0xc3,                                     //       ret
];

/// The string table.
const STRINGS: &[u8] = b"\0__vdso_clock_gettime\0LINUX_2.6\0__vdso_gettimeofday\0__vdso_time\0";

struct Function {
    /// The offset of its name in `STRINGS`.
    name: u32,
    /// The offset of its code in the file. The code contains its distance from `DATA`.
    offset: u64,
    code: &'static [u8],
}

const FUNCTIONS: &[Function] = &[
    Function { name: 1, offset: CODE, code: CLOCK_GETTIME },
    Function { name: 32, offset: CODE + 0x80, code: GETTIMEOFDAY },
    Function { name: 52, offset: CODE + 0x100, code: TIME },
];

/// Builds a minimal shared object that exports [`FUNCTIONS`]. See elf(5) and vdso(7).
fn shared_object() -> CStructBuilder {
    let count = FUNCTIONS.len() as u32;
    let (version_name, version_hash, version_index) = (22, 0x03ae_75f6, 2);
    let (dt_versym, dt_verdef) = (0x6fff_fff0, 0x6fff_fffc);
    let (dt_hash, dt_strtab, dt_symtab, dt_strsz, dt_syment) = (4, 5, 6, 10, 11);
    let dynamic = [
        [dt_hash, HASH],
        [dt_strtab, NAMES],
        [dt_symtab, SYMBOLS],
        [dt_strsz, STRINGS.len() as u64],
        [dt_syment, 24],
        [dt_versym, VERSIONS],
        [dt_verdef, DEFINITIONS],
        [0, 0],
    ];
    let size = size_of_val(&dynamic) as u64;

    let header = CStructBuilder::default().bytes(b"\x7fELF\x02\x01\x01").pad_to(16);
    let header = header.u16(libc::ET_DYN).u16(libc::EM_X86_64).u32(1).words([0, 64, 0]).u32(0);
    let file = header.u16(64).u16(56).u16(2).pad_to(64);
    let file =
        file.u32(libc::PT_LOAD).u32(libc::PF_R | libc::PF_X).words([0, 0, 0, PAGE, PAGE, PAGE]);
    let file = file.u32(libc::PT_DYNAMIC).u32(libc::PF_R);
    let file = file.words([DYNAMIC, DYNAMIC, DYNAMIC, size, size, 8]);
    let file = file.pad_to(DYNAMIC as usize).words(dynamic.concat());
    // The symbol table has the mandatory null symbol, followed by our functions as global symbols in section 1.
    let file = FUNCTIONS.iter().fold(file.pad_to(SYMBOLS as usize + 24), |file, it| {
        file.u32(it.name).u16(0x12).u16(1).words([it.offset, it.code.len() as u64])
    });
    // The hash table has one bucket, whose chain leads from symbol 1 to the last one.
    let file = file.pad_to(HASH as usize).u32(1).u32(count + 1).u32(1).u32(0);
    let file = (2..=count).fold(file, CStructBuilder::u32);
    let file = file.pad_to(NAMES as usize).bytes(STRINGS);
    // Define one symbol version for the functions, because Go crashes if there is none.
    let file =
        (0..count).fold(file.pad_to(VERSIONS as usize).u16(0), |file, _| file.u16(version_index));
    let file = file.pad_to(DEFINITIONS as usize).u16(1).u16(0).u16(version_index).u16(1);
    let file = file.u32(version_hash).u32(20).u32(0).u32(version_name);
    FUNCTIONS.iter().fold(file, |file, it| file.pad_to(it.offset as usize).bytes(it.code))
}

impl Guest {
    pub(crate) fn map_vdso(&mut self) -> SyscallResult<()> {
        self.map_zeros(VDSO, 2 * PAGE, READ_WRITE)?;
        self.tracee.put(VDSO, shared_object())?;
        let data =
            [DATA, PAGE, READ_WRITE as u64, (libc::MAP_SHARED | libc::MAP_FIXED) as u64, 0, 0];
        self.tracee.map_host_file(&self.tracee.clock_page.path(), libc::O_RDWR, data).map_err(
            |abort| {
                abort.into_termination(|error| format!("the host cannot map its clock ({error})"))
            },
        )?;
        let protection = libc::PROT_READ | libc::PROT_EXEC;
        self.tracee.inject(Sysno::mprotect, &[VDSO, PAGE, protection as u64]).map(drop)
    }

    /// Writes the current time to the vDSO's data page.
    pub(crate) fn update_vdso(&self) {
        let offset = if self.is_clock_call_early() { READ_TIME } else { 0 };
        self.tracee.clock_page.write(&[self.clock.date(), self.clock.monotonic(), offset]);
    }
}
