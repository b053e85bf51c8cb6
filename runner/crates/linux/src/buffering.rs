//! Finds the places at which a runtime chooses to buffer its output, so that it can be made to flush each line.

use sim_os::{FileHandle, FileKind};

use crate::abi::int;
use crate::address_space::PROGRAM_BASE;
use crate::guest::Guest;
use crate::tracee::{Mapping, Registers};

/// The executable ends below this address, and libraries are mapped above it.
const FIRST_LIBRARY: u64 = PROGRAM_BASE + (1 << 32);

impl Guest {
    /// Whether the C library is choosing how to buffer a standard output that is a pipe, as in `program | tee log`. Its wrapper
    /// of the call has no stack frame, so a return address in the same library shows that the program itself has not asked.
    pub(crate) fn is_buffering_pipe(&self, descriptor: u64, handle: FileHandle) -> bool {
        let Registers { rip, rsp, .. } = self.thread().registers;
        int(descriptor) == libc::STDOUT_FILENO
            && self.machine.metadata(handle).kind == FileKind::Pipe
            && self.tracee.read_words(rsp).is_ok_and(|[caller]| {
                let has_both =
                    |it: &Mapping| it.addresses.contains(&rip) && it.addresses.contains(&caller);
                caller >= FIRST_LIBRARY
                    && self.tracee.mappings().is_ok_and(|all| all.iter().any(has_both))
            })
    }

    /// Adds the option `-u` for a Python that writes to the log, but would not see `PYTHONUNBUFFERED`.
    pub(crate) fn unbuffer_python(&self, arguments: &mut Vec<String>, environment: &[String]) {
        let Some((program, options)) = arguments.split_first() else { return };
        let version = program.rsplit('/').next().and_then(|name| name.strip_prefix("python"));
        let is_python =
            version.is_some_and(|it| it.chars().all(|c| c.is_ascii_digit() || c == '.'));
        if !self.options.is_line_buffered || !is_python {
            return;
        }
        let mut options = options.iter().take_while(|it| it.starts_with('-'));
        let sees_variable = environment.iter().any(|it| it.starts_with("PYTHONUNBUFFERED="))
            && !options.any(|it| it.contains(['E', 'I']));
        if !sees_variable
            && self.process.descriptors.get(1).is_ok_and(|it| self.machine.is_console(it))
        {
            arguments.insert(1, "-u".into());
        }
    }
}
