//! Reads and changes the code of a tracee, and executes single instructions.

use std::fs::File;
use std::os::unix::fs::FileExt as _;

use iced_x86::{Decoder, DecoderOptions, Instruction};
use nix::sys::ptrace;

use super::recording::{Request, fatal};
use super::watchdog::Watchdog;
use super::{RESUME_FLAG, Registers, Tracee};
use crate::abi::PAGE;
use crate::termination::Termination;

const LONGEST_INSTRUCTION: u64 = 15;

impl Tracee {
    pub(crate) fn instruction_at(&self, address: u64) -> Option<Instruction> {
        // The next page may not be mapped.
        let lengths = [LONGEST_INSTRUCTION, LONGEST_INSTRUCTION.min(PAGE - address % PAGE)];
        let code = lengths.iter().find_map(|length| self.read(address, *length as usize).ok())?;
        Some(Decoder::new(64, &code, DecoderOptions::NONE).decode())
    }

    /// Changes a byte of a private mapping, even if it is read-only, and returns the previous value.
    pub(crate) fn patch_code(&self, address: u64, byte: u8) -> Result<u8, Termination> {
        if self.is_starting() {
            return Ok(self.patch_all(&[address], byte)?[0]);
        }
        let aligned = (address & !7) as ptrace::AddressType;
        let mut word =
            ptrace::read(self.pid()?, aligned).map_err(|error| self.lost(error))?.to_le_bytes();
        let previous = std::mem::replace(&mut word[address as usize % 8], byte);
        ptrace::write(self.pid()?, aligned, i64::from_le_bytes(word))
            .map_err(|error| self.lost(error))?;
        Ok(previous)
    }

    /// Does the same as [`patch_code`](Self::patch_code) for many ascending addresses, a page at a time.
    pub(crate) fn patch_all(&self, addresses: &[u64], byte: u8) -> Result<Vec<u8>, Termination> {
        if self.is_starting() {
            let request = Request::Patch { addresses: addresses.into(), byte };
            return Ok(self.exchange(request).map_err(fatal)?.bytes);
        }
        let memory = File::options().write(true).open(format!("/proc/{}/mem", self.pid()?)).ok();
        let patch_page = |page: &[u64]| {
            let position = |address: u64| (address - page[0]) as usize;
            let mut code = self.read(page[0], position(page[page.len() - 1]) + 1).ok()?;
            let previous: Vec<u8> =
                page.iter().map(|it| std::mem::replace(&mut code[position(*it)], byte)).collect();
            memory.as_ref()?.write_all_at(&code, page[0]).ok().map(|()| previous)
        };
        let mut previous = Vec::new();
        for page in addresses.chunk_by(|a, b| a / PAGE == b / PAGE) {
            // A host can refuse writes to read-only pages through /proc; see `proc_mem.force_override`.
            let patch_each = || page.iter().map(|it| self.patch_code(*it, byte)).collect();
            previous.extend(patch_page(page).map_or_else(patch_each, Ok)?);
        }
        Ok(previous)
    }

    /// Executes the instruction at which the process has just stopped, and updates `registers`. Returns `false` if the
    /// instruction could not complete.
    pub(crate) fn execute_one(&self, registers: &mut Registers) -> Result<bool, Termination> {
        let is_done = self.single_step()?;
        *registers = ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?;
        registers.eflags &= !RESUME_FLAG;
        self.known_registers.set(Some(*registers));
        Ok(is_done)
    }

    /// Executes up to `limit` instructions one at a time, and returns their addresses. It stops before a system call, a
    /// fault and anything else that [cannot be stepped](Self::single_step), so [`run`](Self::run) then has its usual result.
    pub(crate) fn trace(
        &self,
        registers: &mut Registers,
        limit: u64,
    ) -> Result<Vec<u64>, Termination> {
        // As in `run`, the host must not restart a call.
        registers.orig_rax = u64::MAX;
        self.load_registers(registers)?;
        let mut addresses = Vec::new();
        for _ in 0..limit {
            let address = registers.rip;
            if !self.execute_one(registers)? {
                break;
            }
            // Single-stepping is slow, so its time must not count towards the program's limit on processor time.
            self.watchdog.borrow().iter().for_each(Watchdog::feed);
            addresses.push(address);
        }
        Ok(addresses)
    }
}
