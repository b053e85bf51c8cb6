//! Skips the start of a program if this worker has seen the same start before.
//!
//! A tracee is deterministic: its state, and its response to a request, follow from the requests that it has received.
//! The first start records these exchanges, and leaves a fork of the process as a snapshot. A later start answers from the
//! recording for as long as its requests are equal, and the real process stays empty. At the end of the recording, a fork
//! of the snapshot replaces it. After a difference, it instead executes the requests that it has skipped.
//!
//! A run cannot depend on whether there was a recording, for three reasons:
//!
//! 1. The simulated kernel handles every call either way, and cannot ask where a response came from.
//! 2. Requests are compared in full. They contain all that the program can consume: its registers, what is written to its
//!    memory, the page of the vDSO's clock, and the version of each mapped file.
//! 3. Any other access needs [`Tracee::pid`], which first brings the real process up to date and stops recording.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use nix::unistd::Pid;
use syscalls::Sysno;

use super::snapshots::Snapshot;
use super::{Registers, StopReason, Tracee, control_error};
use crate::termination::{SyscallError, SyscallResult, Termination};

/// A longer recording is abandoned. Importing Redis's library takes a few MiB.
const MAX_RECORDED_BYTES: usize = 64 << 20;

/// The device, inode, length and time of the last change of a host file.
type FileVersion = (u64, u64, u64, i64, i64);

/// The registers of a thread, and the words of the clock's page.
#[derive(Clone, PartialEq)]
pub(super) struct Context {
    registers: Registers,
    clock: [u64; 3],
}

/// Something that the simulator asks of a tracee.
#[derive(Clone, PartialEq)]
pub(super) enum Request {
    Run(Box<Context>),
    Read { address: u64, length: usize },
    Write { address: u64, bytes: Vec<u8> },
    Patch { addresses: Vec<u64>, byte: u8 },
    Inject { call: Sysno, arguments: Vec<u64> },
    Map { path: PathBuf, version: Option<FileVersion>, access: i32, arguments: [u64; 6] },
    SetExtendedState(Vec<u8>),
}

/// The result of a request. Each kind of request sets at most one field.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Response {
    pub(super) value: u64,
    pub(super) bytes: Vec<u8>,
    stop: Option<Box<(Context, Result<StopReason, Termination>)>>,
}

#[derive(Clone)]
pub(super) struct Exchange {
    request: Request,
    /// The response, or the error number.
    response: Result<Response, i32>,
}

impl Exchange {
    /// Estimates the memory that the exchange occupies.
    pub(super) fn size(&self) -> usize {
        let data = match &self.request {
            Request::Run(_) => 2 * size_of::<Context>(),
            Request::Read { length, .. } => *length,
            Request::Write { bytes, .. } | Request::SetExtendedState(bytes) => bytes.len(),
            Request::Patch { addresses, .. } => size_of_val(&addresses[..]),
            Request::Inject { .. } | Request::Map { .. } => 0,
        };
        size_of::<Self>() + data
    }

    /// Whether the response follows from the requests alone. Where a spinning thread stops depends on the seed, and
    /// whether a mapping or a long computation fails can depend on the host.
    fn is_repeatable(&self) -> bool {
        match &self.response {
            Ok(Response { stop: Some(stop), .. }) => {
                matches!(stop.1, Ok(StopReason::Call | StopReason::Fault { .. }))
            }
            Ok(_) => true,
            Err(errno) => *errno == libc::EFAULT,
        }
    }
}

/// The state of a tracee whose program is starting.
pub(super) enum Start {
    Recording {
        key: u64,
        exchanges: Vec<Exchange>,
        size: usize,
    },
    /// The real process has not executed the first `skipped` exchanges of the snapshot.
    Skipping {
        snapshot: Rc<Snapshot>,
        skipped: usize,
    },
}

impl Tracee {
    /// Begins to record or skip the start of a program, just before its memory is [reset](Self::reset). `key` only selects
    /// the recording to compare with, so a wrong key merely costs time.
    pub(crate) fn begin_start(&self, key: u64) {
        self.start.replace(Some(match Snapshot::find(key) {
            Some(snapshot) => Start::Skipping { snapshot, skipped: 0 },
            None => Start::Recording { key, exchanges: Vec::new(), size: 0 },
        }));
    }

    /// Like [`begin_start`](Self::begin_start), for a start that may never recur, and so is not recorded the first time.
    pub(crate) fn begin_start_if_repeated(&self, key: u64) {
        if Snapshot::is_repeated(key) {
            self.begin_start(key);
        }
    }

    /// Ends the start, and keeps a snapshot of it for later runs.
    pub(crate) fn complete_start(&self) -> Result<(), Termination> {
        match self.start.take() {
            Some(Start::Recording { key, exchanges, .. }) => Snapshot::keep(key, exchanges, self),
            Some(Start::Skipping { snapshot, skipped }) => self.catch_up(&snapshot, skipped)?,
            None => {}
        }
        Ok(())
    }

    /// Returns the ID of the real process, for an access that is not recorded.
    pub(super) fn pid(&self) -> Result<Pid, Termination> {
        if let Some(Start::Skipping { snapshot, skipped }) = self.start.take() {
            self.catch_up(&snapshot, skipped)?;
        }
        Ok(self.host_pid.get())
    }

    pub(crate) fn is_starting(&self) -> bool {
        self.start.borrow().is_some()
    }

    /// Answers a request from the recording, or else executes and records it.
    pub(super) fn exchange(&self, request: Request) -> SyscallResult<Response> {
        self.exchange_with_choice(request, 0)
    }

    fn exchange_with_choice(&self, request: Request, choice: u64) -> SyscallResult<Response> {
        // While the state is taken out, the methods of the tracee reach the real process.
        let (key, mut exchanges, size) = match self.start.take().expect("the program is starting") {
            Start::Recording { key, exchanges, size } => (key, exchanges, size),
            Start::Skipping { snapshot, skipped } => {
                let (earlier, later) = snapshot.exchanges.split_at(skipped);
                if let Some(next) = later.first().filter(|next| next.request == request) {
                    let response = next.response.clone();
                    self.start.replace(Some(Start::Skipping { snapshot, skipped: skipped + 1 }));
                    return response.map_err(SyscallError::Errno);
                }
                self.catch_up(&snapshot, skipped)?;
                (snapshot.key, earlier.to_vec(), earlier.iter().map(Exchange::size).sum())
            }
        };
        let response = self.execute(&request, choice)?;
        let exchange = Exchange { request, response: response.clone() };
        let size = size + exchange.size();
        if exchange.is_repeatable() && size <= MAX_RECORDED_BYTES {
            exchanges.push(exchange);
            self.start.replace(Some(Start::Recording { key, exchanges, size }));
        }
        response.map_err(SyscallError::Errno)
    }

    /// Implements [`run`](Self::run) during a start.
    pub(super) fn run_recorded(
        &self,
        registers: &mut Registers,
        choice: u64,
    ) -> Result<StopReason, Termination> {
        let before = Context { registers: *registers, clock: self.clock_page.read() };
        let response = self.exchange_with_choice(Request::Run(before.into()), choice);
        let (after, stop) = *response.map_err(fatal)?.stop.expect("a run ends with a stop");
        *registers = after.registers;
        self.clock_page.write(&after.clock);
        stop
    }

    /// Returns the request for an injected call, if a snapshot would get its own copy of all that the call changes.
    pub(super) fn injection(&self, call: Sysno, arguments: &[u64]) -> Option<Request> {
        let is_private = match call {
            Sysno::mmap => is_private(arguments),
            _ => matches!(call, Sysno::munmap | Sysno::mremap | Sysno::mprotect),
        };
        (self.is_starting() && is_private)
            .then(|| Request::Inject { call, arguments: arguments.into() })
    }

    /// Returns the request for mapping a file, unless its contents can change without another request.
    pub(super) fn mapping(&self, path: &Path, access: i32, arguments: [u64; 6]) -> Option<Request> {
        if !self.is_starting() {
            return None;
        }
        let mut version = None;
        if path != self.clock_page.path() {
            // The pages of a simulated file are in a host file that has no name.
            let it = path.metadata().ok().filter(|it| it.nlink() > 0 && is_private(&arguments))?;
            version = Some((it.dev(), it.ino(), it.len(), it.ctime(), it.ctime_nsec()));
        }
        Some(Request::Map { path: path.into(), version, access, arguments })
    }

    /// Gives the real process the state that it would have after the first `skipped` exchanges.
    fn catch_up(&self, snapshot: &Snapshot, skipped: usize) -> Result<(), Termination> {
        let exchanges = &snapshot.exchanges[..skipped];
        if skipped == snapshot.exchanges.len() && snapshot.restore(self) {
            // Forking has overwritten the registers.
            let last =
                exchanges.iter().rev().find_map(|it| it.response.as_ref().ok()?.stop.as_ref());
            return last.map_or(Ok(()), |stop| self.load_registers(&stop.0.registers));
        }
        let clock: [u64; 3] = self.clock_page.read();
        for Exchange { request, response } in exchanges {
            if self.execute(request, 0)? != *response {
                return Err(Termination::Unsupported(
                    "it is not deterministic: it started in two ways with the same inputs".into(),
                ));
            }
        }
        self.clock_page.write(&clock);
        Ok(())
    }

    /// Executes a request in the real process.
    fn execute(
        &self,
        request: &Request,
        choice: u64,
    ) -> Result<Result<Response, i32>, Termination> {
        let with_value = |value| Response { value, ..Response::default() };
        let with_bytes = |bytes| Response { bytes, ..Response::default() };
        let result = match request {
            Request::Run(before) => {
                let mut registers = before.registers;
                self.clock_page.write(&before.clock);
                let stop = self.run(&mut registers, choice);
                let after = Context { registers, clock: self.clock_page.read() };
                Ok(Response { stop: Some((after, stop).into()), ..Response::default() })
            }
            Request::Read { address, length } => self.read(*address, *length).map(with_bytes),
            Request::Write { address, bytes } => {
                self.write(*address, bytes).map(|()| Response::default())
            }
            Request::Patch { addresses, byte } => Ok(with_bytes(match addresses[..] {
                [address] => vec![self.patch_code(address, *byte)?],
                _ => self.patch_all(addresses, *byte)?,
            })),
            Request::Inject { call, arguments } => self.inject(*call, arguments).map(with_value),
            Request::Map { path, access, arguments, .. } => {
                self.map_host_file(path, *access, *arguments).map(with_value)
            }
            Request::SetExtendedState(state) => {
                self.set_extended_state(state)?;
                Ok(Response::default())
            }
        };
        match result {
            Err(SyscallError::Errno(errno)) => Ok(Err(errno)),
            result => result.map(Ok).map_err(fatal),
        }
    }
}

/// Whether these arguments of `mmap` ask for a private mapping.
const fn is_private(arguments: &[u64]) -> bool {
    arguments[3] as i32 & libc::MAP_TYPE == libc::MAP_PRIVATE
}

/// Converts the error of a request that cannot fail with an error number.
pub(super) fn fatal(error: SyscallError) -> Termination {
    error.into_termination(|error| control_error(error).to_string())
}
