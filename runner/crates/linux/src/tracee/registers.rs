//! Loads a thread's registers into a tracee, with the cheapest request that has the right effect.

use std::mem::offset_of;

use nix::sys::ptrace;

use super::raw::{self, LEGACY_STATE};
use super::{Registers, Tracee};
use crate::termination::Termination;

/// The bits of the x87 and SSE registers in `XSTATE_BV`, the first field after the legacy area. See the Intel SDM,
/// volume 1, section 13.4.
const LEGACY_COMPONENTS: u8 = 0b11;

impl Tracee {
    /// Sets the general registers. After most system calls, only the result in `rax` is new. After most traps, nothing is.
    pub(super) fn load_registers(&self, registers: &Registers) -> Result<(), Termination> {
        let Registers { rax, orig_rax, .. } = *registers;
        // A process that keeps its `orig_rax` is still in a call, which the host would restart for `ERESTARTSYS` and its
        // relatives.
        let looks_like_restart = (-516..=-512).contains(&rax.cast_signed());
        match self.known_registers.take() {
            Some(loaded) if loaded == *registers => Ok(()),
            Some(loaded)
                if !looks_like_restart && *registers == (Registers { rax, orig_rax, ..loaded }) =>
            {
                let offset = offset_of!(Registers, rax) as ptrace::AddressType;
                ptrace::write_user(self.pid()?, offset, rax.cast_signed())
            }
            _ => ptrace::setregs(self.pid()?, *registers),
        }
        .map_err(|error| self.lost(error))
    }

    /// Replaces the floating-point and vector registers, and returns their previous values.
    ///
    /// Setting all of them is slow, because the host maps and unmaps a buffer for it. The simulated processor has no AVX,
    /// so threads usually differ only in the legacy area, which has a request of its own.
    pub(crate) fn swap_extended_state(&self, new: &[u8]) -> Result<Vec<u8>, Termination> {
        let old = self.extended_state()?;
        match (old.split_first_chunk::<LEGACY_STATE>(), new.split_first_chunk()) {
            _ if old == new => {}
            (Some((_, [old_used, old_rest @ ..])), Some((legacy, [used, rest @ ..])))
                if (old_used ^ used) & !LEGACY_COMPONENTS == 0 && old_rest == rest =>
            {
                raw::set_legacy_state(self.pid()?, legacy).map_err(|error| self.lost(error))?;
            }
            _ => self.set_extended_state(new)?,
        }
        Ok(old)
    }
}
