//! Runs a WASI program as a WebAssembly instance, using either the interpreter or the compiler.

#[cfg(feature = "compiler")]
pub(crate) mod compiler;
pub(crate) mod interpreter;

use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rand_chacha::ChaCha8Rng;
use serde::Deserialize;
use sim_core::{Duration, Time};
use sim_os::{BuiltinFsEntry, Disk, Effect, FileSystem, FileSystemSettings, Machine, SyncTicket};

use crate::common::log::LogExcerpt;
use crate::maelstrom::config::Config;
use crate::maelstrom::limits::WasmLimit;
use crate::maelstrom::program::WasiModule;
use crate::maelstrom::running::{RunningProgram, Termination};
use crate::maelstrom::wasi::WasiState;

/// The limits on instruction count and stack size. The interpreter and the compiler enforce them in different ways.
const MAX_INSTRUCTIONS: u64 = WasmLimit::Instructions.maximum();
const MAX_STACK: usize = WasmLimit::Stack.maximum() as usize;

/// The runtime that executes a program. Both runtimes produce the same run, except that they stop
/// an infinite loop or recursion at different instructions.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, Deserialize)]
#[serde(try_from = "String")]
#[non_exhaustive]
pub enum Runtime {
    /// Interprets the program, and so starts immediately.
    #[cfg_attr(not(feature = "compiler"), default)]
    Interpreter,
    /// Compiles the program to machine code, which takes a few seconds, and then runs it several
    /// times faster.
    #[cfg(feature = "compiler")]
    #[default]
    Compiler,
}

impl TryFrom<String> for Runtime {
    type Error = String;

    fn try_from(name: String) -> Result<Self, String> {
        match name.as_str() {
            "interpreter" => Ok(Self::Interpreter),
            #[cfg(feature = "compiler")]
            "compiler" => Ok(Self::Compiler),
            #[cfg(not(feature = "compiler"))]
            "compiler" => Err("this `sim` was built without the compiler; write `interpreter`, or install it with \
                               `--features compiler`"
                .into()),
            _ => Err(format!("there is no runtime `{name}`; write `interpreter` or `compiler`")),
        }
    }
}

/// A running WASI program.
pub(crate) struct WasiProcess {
    system: SharedWasiState,
    instance: Box<dyn Instance>,
}

/// A WebAssembly module that has been instantiated by either the interpreter or the compiler.
trait Instance {
    /// If the call on which the program is blocked has completed, resumes the program and runs it until it blocks
    /// again. This must not be called after the program has ended.
    fn resume(&mut self) -> Result<(), Termination>;
}

/// The WASI state, shared between the node and the runtime. The lock is never contended; it only exists because
/// Wasmtime requires `Send`.
#[derive(Clone)]
struct SharedWasiState(Arc<Mutex<WasiState>>);

impl SharedWasiState {
    fn lock(&self) -> MutexGuard<'_, WasiState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl WasiProcess {
    /// Loads a program on a machine with the given disk, without running it yet.
    pub(crate) fn start(
        program: &WasiModule,
        config: &Config,
        disk: &Disk,
        random: ChaCha8Rng,
    ) -> Result<Self, Termination> {
        // The trace of a WASI program only shows the changes of its files.
        let settings = FileSystemSettings {
            model: config.fsync.model(),
            stores_directories: false,
            is_limited: true,
        };
        let packed = &program.packed;
        let mut fs = FileSystem::new(packed.files.clone(), settings);
        fs.install("tmp", BuiltinFsEntry::Directory).and_then(|()| fs.mount_disk(disk)).map_err(
            |error| match error {
                sim_os::Error::Limit(limit) => Termination::from(limit),
                sim_os::Error::Errno(errno) => unreachable!("mounting cannot fail with {errno:?}"),
            },
        )?;
        let arguments =
            [std::slice::from_ref(&program.name), &packed.arguments, &config.args].concat();
        let mut environment = vec!["PWD=/".into(), "HOME=/".into()];
        environment.extend(config.environment().chain(packed.environment.iter().cloned()));
        let system =
            WasiState::new(&arguments, &environment, !program.polls, Machine::new(fs, random));
        let system = SharedWasiState(Arc::new(Mutex::new(system)));
        let instance = match config.runtime {
            Runtime::Interpreter => program.interpreted.instance(system.clone()),
            #[cfg(feature = "compiler")]
            Runtime::Compiler => program.compiled.instance(system.clone()),
        };
        Ok(Self { system, instance })
    }
}

impl RunningProgram for WasiProcess {
    fn set_clocks(&mut self, monotonic: Time, wall: Time, wall_deficit: Duration) {
        self.system.lock().set_clocks(monotonic, wall, wall_deficit);
    }

    fn push_input(&mut self, line: &str) {
        self.system.lock().push_input(line);
    }

    fn complete_sync(&mut self, ticket: SyncTicket, is_durable: bool) {
        self.system.lock().machine.complete_sync(ticket, is_durable);
    }

    fn run(&mut self) -> Option<Termination> {
        self.instance.resume().err()
    }

    fn take_effects(&mut self) -> Vec<Effect> {
        self.system.lock().take_effects()
    }

    fn deadline(&self) -> Option<Time> {
        self.system.lock().deadline()
    }

    fn log(&mut self) -> LogExcerpt {
        self.system.lock().log()
    }
}

/// A WebAssembly trap. Both runtimes convert their own traps to this type, so that they report the same message for the
/// same failure.
#[derive(Clone, Copy)]
enum Trap {
    Unreachable,
    Memory,
    Call,
    DivisionByZero,
    Overflow,
    Stack,
    Fuel,
}

impl From<Trap> for Termination {
    fn from(trap: Trap) -> Self {
        Self::Failed(match trap {
            Trap::Unreachable => "it aborted: it executed the instruction `unreachable`".into(),
            // A stack overflow can also cause this trap, because Rust and C keep part of their stack in linear memory,
            // where the runtime cannot distinguish it from other data.
            Trap::Memory => "it accessed an address outside its memory, because its stack \
                             overflowed or a pointer is invalid"
                .into(),
            Trap::Call => "it called through an invalid function pointer".into(),
            Trap::DivisionByZero => "it divided an integer by zero".into(),
            Trap::Overflow => {
                "the result of a division or conversion does not fit in an integer".into()
            }
            Trap::Stack => format!("its stack overflowed: {}", WasmLimit::Stack),
            Trap::Fuel => WasmLimit::Instructions.to_string(),
        })
    }
}

impl fmt::Debug for WasiProcess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("WasiProcess")
            .field("blocked_call", &self.system.lock().blocked_call())
            .finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
