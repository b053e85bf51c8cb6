//! Shows a probe which lines of its program a thread passes.
//!
//! The thread executes one instruction at a time. Traps at the lines would be faster, but the program could see them, and they
//! would share their bytes with the traps for pauses. Stepping changes no memory, so the run stays the same.

use std::collections::BTreeSet;
use std::rc::Rc;

use sim_probe::{Observation, SourceLine};

use super::debug_info::{DebugInfo, SourceFrame};
use super::frames::{self, Frame};
use crate::guest::Guest;
use crate::termination::Termination;
use crate::tracee::Mapping;

/// Mapped code whose file has debug information.
struct CodeWithLines {
    mapping: Mapping,
    debug_info: Rc<DebugInfo>,
}

impl CodeWithLines {
    /// Returns the program's own line at an address of the process, if this code contains one there.
    fn own_line(&self, address: u64) -> Option<SourceLine> {
        let Mapping { addresses, offset, file, .. } = &self.mapping;
        let offset = addresses.contains(&address).then(|| offset + (address - addresses.start))?;
        let address = self.debug_info.address_of(offset)?;
        let module = file.as_ref()?.file_name()?.to_string_lossy();
        let frame = |SourceFrame { function, source }| Frame {
            module: Some(module.to_string()),
            address,
            function,
            source,
        };
        frames::own_line(&Vec::from_iter(self.debug_info.frames_at(address).into_iter().map(frame)))
    }
}

impl Guest {
    /// Advances the current thread towards its next stop, for as long as the probe wants to know its lines.
    pub(crate) fn trace_lines(&mut self) -> Result<(), Termination> {
        let Some((limit, code)) = self.code_to_trace() else { return Ok(()) };
        let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
        let addresses = self.tracee.trace(&mut thread.registers, limit)?;
        self.report_lines(&code, &addresses);
        Ok(())
    }

    /// Reports an instruction that the current thread has executed under a trap, where tracing cannot see it.
    pub(crate) fn report_instruction(&self, address: u64) {
        if let Some((_, code)) = self.code_to_trace() {
            self.report_lines(&code, &[address]);
        }
    }

    /// Returns how many instructions of the current thread the probe wants, and the code in which they can have a line.
    /// Returns `None` if there is nothing to trace.
    fn code_to_trace(&self) -> Option<(u64, Vec<CodeWithLines>)> {
        let limit = self.probe.as_ref()?.instructions_to_trace(self.current);
        if limit == 0 {
            return None;
        }
        let mappings = self.tracee.mappings().ok()?.into_iter().filter(|it| it.is_executable);
        let code = Vec::from_iter(mappings.filter_map(|mapping| {
            Some(CodeWithLines { debug_info: self.debug_info.of(&mapping)?, mapping })
        }));
        (!code.is_empty()).then_some((limit, code))
    }

    fn report_lines(&self, code: &[CodeWithLines], addresses: &[u64]) {
        let Some(probe) = &self.probe else { return };
        // A lookup costs more than a step, so a loop's instructions are only looked up once.
        let mut seen = BTreeSet::new();
        let distinct = addresses.iter().filter(|it| seen.insert(**it));
        let own_line = |address: &u64| code.iter().find_map(|it| it.own_line(*address));
        let lines = &Vec::from_iter(distinct.filter_map(own_line));
        let instructions = addresses.len() as u64;
        probe.report(Observation::Passed { thread: self.current, instructions, lines });
    }
}
