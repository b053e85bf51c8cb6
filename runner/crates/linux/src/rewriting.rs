//! Replaces instructions with traps when code is mapped, and keeps the table in which a fault is looked up.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use iced_x86::{Instruction, Mnemonic};
use sim_os::InodeId;

use crate::code::{CPython, CodeFile};
use crate::guest::Guest;
use crate::pauses::PauseTraps;
use crate::termination::{SyscallResult, Termination};

/// The instruction `hlt`, which is one byte long and faults outside the kernel.
pub(crate) const HALT: u8 = 0xf4;

/// A private, executable mapping of a file.
#[derive(Clone)]
pub(crate) struct CodeMapping {
    pub(crate) file: Arc<CodeFile>,
    pub(crate) name: Arc<str>,
    pub(crate) addresses: Range<u64>,
    /// The position of the first byte in the file.
    offset: u64,
    /// Whether the program may have changed the code, so that the file no longer describes it.
    pub(crate) was_writable: bool,
    pub(crate) has_pause_traps: bool,
}

impl CodeMapping {
    /// Returns the address of a position in the file, if this mapping contains it.
    pub(crate) fn address_of(&self, offset: u64) -> Option<u64> {
        let address = self.addresses.start + offset.checked_sub(self.offset)?;
        self.addresses.contains(&address).then_some(address)
    }

    pub(crate) const fn offset_of(&self, address: u64) -> u64 {
        self.offset + (address - self.addresses.start)
    }

    /// Whether the file's first byte would be at this address. In a library, positions in the file and in memory agree.
    pub(crate) fn is_of_file_at(&self, base: u64) -> bool {
        self.addresses.start.checked_sub(self.offset) == Some(base)
    }

    pub(crate) const fn overlaps(&self, range: &Range<u64>) -> bool {
        self.addresses.start < range.end && range.start < self.addresses.end
    }
}

/// The code of an address space, and the traps in it.
#[derive(Clone, Default)]
pub(crate) struct TrapTable {
    pub(crate) code: Vec<CodeMapping>,
    /// The instructions that the simulator executes itself, by their addresses.
    pub(crate) emulated: BTreeMap<u64, Instruction>,
    pub(crate) pauses: PauseTraps,
}

impl TrapTable {
    pub(crate) fn mapping_at(&self, address: u64) -> Option<&CodeMapping> {
        self.code.iter().find(|it| it.addresses.contains(&address))
    }

    /// Whether the code at `address` comes from a file, and the program cannot change it.
    pub(crate) fn may_have_trap(&self, address: u64) -> bool {
        self.mapping_at(address).is_some_and(|it| !it.was_writable)
    }

    /// Returns the name of the file from which the code at `address` was mapped, and its position in that file.
    pub(crate) fn locate(&self, address: u64) -> Option<(&str, u64)> {
        self.mapping_at(address).map(|it| (&*it.name, it.offset_of(address)))
    }

    pub(crate) fn cpython(&self) -> Option<CPython> {
        self.code.iter().find_map(|it| it.file.cpython())
    }

    /// Forgets code that is no longer mapped.
    pub(crate) fn remove(&mut self, range: &Range<u64>) {
        if !self.code.iter().any(|it| it.overlaps(range)) {
            return;
        }
        for old in std::mem::take(&mut self.code) {
            let Range { start, end } = old.addresses;
            let parts = [start..end.min(range.start), start.max(range.end)..end];
            self.code.extend(parts.into_iter().filter(|it| !it.is_empty()).map(|addresses| {
                CodeMapping { offset: old.offset_of(addresses.start), addresses, ..old.clone() }
            }));
        }
        self.emulated.retain(|address, _| !range.contains(address));
        self.pauses.forget(range);
    }
}

impl Guest {
    /// Records a new private mapping of a file if it is executable, and rewrites the instructions that depend on the host.
    pub(crate) fn register_code(
        &mut self,
        addresses: Range<u64>,
        protection: i32,
        ino: InodeId,
        offset: u64,
    ) -> SyscallResult<()> {
        if protection & libc::PROT_EXEC == 0 {
            return Ok(());
        }
        let Some(file) = self.code_file(ino)? else { return Ok(()) };
        let path = self.machine.fs().path_of(ino).unwrap_or_default();
        let mapping = CodeMapping {
            file,
            name: path.rsplit('/').next().unwrap_or_default().into(),
            addresses,
            offset,
            was_writable: protection & libc::PROT_WRITE != 0,
            has_pause_traps: false,
        };
        let traps = &mut self.process.memory.borrow_mut().traps;
        for site in &mapping.file.host_instructions {
            let is_trapped =
                self.tracee.traps_cpuid && site.instruction.mnemonic() == Mnemonic::Cpuid;
            if !is_trapped
                && let Some(opcode) = mapping.address_of(site.instruction.ip() + site.prefixes)
            {
                self.tracee.patch_code(opcode, HALT)?;
                traps.emulated.insert(opcode - site.prefixes, site.instruction);
            }
        }
        traps.code.push(mapping);
        Ok(())
    }

    fn code_file(&mut self, ino: InodeId) -> SyscallResult<Option<Arc<CodeFile>>> {
        let fs = self.machine.fs();
        if let Some(path) = fs.image_path(ino).and_then(|path| self.image.use_file(path)) {
            return Ok(CodeFile::on_host(&path));
        }
        if fs.read(ino, 0, 4)? != b"\x7fELF" {
            return Ok(None);
        }
        let length = fs.metadata(ino).length as usize;
        Ok(Some(CodeFile::with_contents(&fs.read(ino, 0, length)?)))
    }

    /// Fails if the current thread has faulted at what may be a copy of a trap, because that is not the program's fault.
    pub(crate) fn reject_copied_trap(&self) -> Result<(), Termination> {
        let (traps, address) = (&self.process.memory.borrow().traps, self.thread().registers.rip);
        if traps.locate(address).is_none()
            && self.tracee.instruction_at(address).is_some_and(|it| it.mnemonic() == Mnemonic::Hlt)
        {
            let fix = if self.job_has_pauses() { "; set `config.pauses` to false" } else { "" };
            return Err(Termination::Unsupported(format!(
                "it appears to have copied or moved code in which `sim` had set a trap{fix}"
            )));
        }
        Ok(())
    }
}
