//! The tracee: a real host process, controlled through `ptrace`, that executes the guest program's machine code.
//!
//! A tracee starts as a copy of our own executable, stopped before its first instruction. We unmap everything except
//! one page of code, which we use to inject system calls. Only the thread that created a tracee can control it, so the
//! type is not `Send`.

mod clock_page;
mod code;
mod host;
mod mappings;
mod pinning;
mod raw;
mod recording;
mod registers;
mod snapshots;
mod spin;
mod watchdog;

use std::cell::{Cell, RefCell};
use std::io::{IoSlice, IoSliceMut};
use std::marker::PhantomData;
use std::ops::Range;
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::rc::Rc;

use bytemuck::Pod;
use nix::errno::Errno;
use nix::sys::ptrace::{self, Options};
use nix::sys::signal::{Signal, kill};
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::Pid;
use sim_text::host::HostFailure;
use syscalls::Sysno;

use self::clock_page::ClockPage;
pub(crate) use self::host::failed_call;
pub(crate) use self::mappings::Mapping;
use self::pinning::PinnedCore;
use self::recording::{Request, Start, fatal};
use self::watchdog::Watchdog;
use crate::abi::{CStructBuilder, GuestPtr, PAGE, SECOND, field};
use crate::termination::{SyscallError, SyscallResult, Termination, fail, unsupported};
use crate::thread::Tid;

pub(crate) type Registers = libc::user_regs_struct;

/// The end of the guest's usual addresses. The page at this address holds the code that injects system calls, and the
/// next page holds their arguments. The host kernel places its own mappings at higher addresses.
pub(crate) const GUEST_END: u64 = 0x4000_0000_0000;
const SCRATCH: u64 = GUEST_END + PAGE;
const USER_END: u64 = 0x7fff_ffff_f000;

/// Further addresses, which a guest only gets if it names them, as tcmalloc and AddressSanitizer do. They end below the
/// area in which the host kernel may have placed a vDSO that cannot be unmapped.
pub(crate) const HIGH_ADDRESSES: Range<u64> = SCRATCH + PAGE..0x6f00_0000_0000;

/// The machine code for `syscall; int3`, which executes an injected system call and then stops the process.
const GADGET: [u8; 3] = [0x0f, 0x05, 0xcc];

/// The machine code that opens, maps and closes a file, so that three calls need only one stop. The address and length of
/// the mapping are in `rbx` and `rbp`. It leaves the results of `open` and `mmap` in `r8` and `rbx`.
#[rustfmt::skip]
const MAPPING_GADGET: &[u8] = &[
    0x0f, 0x05,                   // syscall
    0x49, 0x89, 0xc0,             // mov  r8, rax
    0x48, 0x89, 0xdf,             // mov  rdi, rbx
    0x48, 0x89, 0xee,             // mov  rsi, rbp
    0xb8, 0x09, 0x00, 0x00, 0x00, // mov  eax, SYS_mmap
    0x0f, 0x05,                   // syscall
    0x48, 0x89, 0xc3,             // mov  rbx, rax
    0x4c, 0x89, 0xc7,             // mov  rdi, r8
    0xb8, 0x03, 0x00, 0x00, 0x00, // mov  eax, SYS_close
    0x0f, 0x05,                   // syscall
    0xcc,                         // int3
];

const ARCH_SET_CPUID: u64 = 0x1012;

/// The resume flag (RF) in `eflags`, which the processor sets on a fault to suppress breakpoints. It is not part of the
/// program's state.
const RESUME_FLAG: u64 = 0x1_0000;

/// Why the guest's code has stopped.
#[derive(Clone, PartialEq)]
pub(crate) enum StopReason {
    /// The guest is making a system call. It has been intercepted, so the host kernel will not execute it.
    Call,
    /// The thread is in a loop that only another thread or a signal can end.
    Spin,
    /// The thread has exceeded the watchdog's limit, which the text describes. Where it has stopped depends on the host.
    Overdue(String),
    /// An instruction has faulted.
    Fault { signal: i32, code: i32, address: u64 },
}

/// A real host process that is controlled through `ptrace`.
pub(crate) struct Tracee {
    /// Use [`Self::pid`] instead, because the real process lags behind while a start is skipped.
    host_pid: Cell<Pid>,
    start: RefCell<Option<Start>>,
    /// Enforces the CPU and memory limits. This is `None` once the process has been reaped, after which its PID may be
    /// reused.
    watchdog: RefCell<Option<Watchdog>>,
    /// The guest thread whose floating-point and vector registers are currently loaded in this process.
    pub(crate) loaded: Cell<Option<Tid>>,
    /// The registers of the process, if they have been read since it last ran.
    known_registers: Cell<Option<Registers>>,
    pub(crate) clock_page: Rc<ClockPage>,
    /// The initial registers of a new process. The instruction pointer points to the code that injects system calls.
    blank: Registers,
    blank_extended: Vec<u8>,
    /// Whether the processor makes `cpuid` fault.
    pub(crate) traps_cpuid: bool,
    /// The core on which this process and its thread in the simulator take turns.
    core: Option<Rc<PinnedCore>>,
    /// Whether the process only saves time, so that the host may kill it without harm.
    is_snapshot: bool,
    not_send: PhantomData<*const ()>,
}

/// Starting and running the traced process.
impl Tracee {
    /// Starts a process with an empty address space. It serves as a template, which is [forked](Self::fork) for each
    /// program.
    pub(crate) fn spawn() -> Self {
        Self::try_spawn().unwrap_or_else(|failure| failure.exit())
    }

    /// Like [`spawn`](Self::spawn), for finding out whether this host can run guests.
    pub(crate) fn try_spawn() -> Result<Self, HostFailure> {
        let refused = |end: Termination| host::no_ptrace(&end.to_string());
        host::raise_soft_limits();
        let core = PinnedCore::of_this_thread();
        let clock_page = ClockPage::of_this_thread()?;
        let pid = raw::spawn_traced().map_err(host::cannot_trace)?;
        let mut tracee =
            Self::adopt(pid, raw::zeroed_registers(), Vec::new(), clock_page).map_err(refused)?;
        tracee.core = core;
        let options = Options::PTRACE_O_EXITKILL | Options::PTRACE_O_TRACESYSGOOD;
        ptrace::setoptions(pid, options).map_err(host::cannot_trace)?;
        host::check_memory_access()?;
        tracee.prepare().map_err(fatal).map_err(refused)?;
        Ok(tracee)
    }

    /// Forks the traced process. The new process becomes a direct child of the simulator. It inherits the `ptrace`
    /// options, so it too is killed when the simulator exits.
    pub(crate) fn fork(&self) -> Result<Self, Termination> {
        let flags = libc::CLONE_PARENT | libc::CLONE_PTRACE | libc::SIGCHLD;
        let pid = self.inject(Sysno::clone, &[flags as u64]).map_err(fatal)?;
        let mut child = Self::adopt(
            Pid::from_raw(pid as i32),
            self.blank,
            self.blank_extended.clone(),
            self.clock_page.clone(),
        )?;
        child.traps_cpuid = self.traps_cpuid;
        child.core.clone_from(&self.core);
        let watchdog = Watchdog::start(child.pid()?)
            .unwrap_or_else(|error| HostFailure::of("start a thread", error).exit());
        child.watchdog.replace(Some(watchdog));
        Ok(child)
    }

    /// Takes ownership of a newly created traced process, and waits for its first stop.
    fn adopt(
        pid: Pid,
        blank: Registers,
        blank_extended: Vec<u8>,
        clock_page: Rc<ClockPage>,
    ) -> Result<Self, Termination> {
        let (watchdog, loaded) = (Some(Watchdog::idle()).into(), Cell::default());
        let tracee = Self {
            host_pid: pid.into(),
            start: RefCell::default(),
            watchdog,
            loaded,
            known_registers: Cell::default(),
            clock_page,
            blank,
            blank_extended,
            traps_cpuid: false,
            core: None,
            is_snapshot: false,
            not_send: PhantomData,
        };
        tracee.wait()?;
        Ok(tracee)
    }

    fn prepare(&mut self) -> SyscallResult<()> {
        let start = ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?;
        let Registers { rip, cs, ss, eflags, .. } = start;
        self.blank = Registers { rip, cs, ss, eflags, ..self.blank };
        self.blank_extended = raw::extended_state(self.pid()?, raw::LARGEST_STATE)
            .map_err(|error| self.lost(error))?;
        let gadget = field(&GADGET, 0, GADGET.len()).cast_signed();
        ptrace::write(self.pid()?, rip as ptrace::AddressType, gadget)
            .map_err(|error| self.lost(error))?;

        let flags = libc::MAP_PRIVATE | libc::MAP_ANONYMOUS | libc::MAP_FIXED_NOREPLACE;
        let (data, code) = (libc::PROT_READ | libc::PROT_WRITE, libc::PROT_READ | libc::PROT_EXEC);
        self.inject(Sysno::mmap, &[GUEST_END, 2 * PAGE, data as u64, flags as u64, u64::MAX])?;
        self.write(GUEST_END, &[&GADGET, MAPPING_GADGET].concat())?;
        self.inject(Sysno::mprotect, &[GUEST_END, PAGE, code as u64])?;
        self.blank.rip = GUEST_END;
        self.inject(Sysno::prctl, &[libc::PR_SET_TSC as u64, libc::PR_TSC_SIGSEGV as u64])?;
        self.traps_cpuid = self.inject(Sysno::arch_prctl, &[ARCH_SET_CPUID, 0]).is_ok();

        // These calls are best-effort, so ignore their errors. Unmapping the vDSO fails on some kernels, which is harmless
        // because the guest never learns its address. `close_range` fails before Linux 5.9.
        for (call, arguments) in [
            (Sysno::munmap, [SCRATCH + PAGE, USER_END - SCRATCH - PAGE]),
            (Sysno::close_range, [0, u32::MAX.into()]),
        ] {
            if let Err(SyscallError::Termination(end)) = self.inject(call, &arguments) {
                return Err(end.into());
            }
        }
        Ok(())
    }

    /// Empties the address space, and returns the registers that a program starts with.
    pub(crate) fn reset(&self) -> SyscallResult<Registers> {
        self.inject(Sysno::munmap, &[0, GUEST_END])?;
        self.inject(
            Sysno::munmap,
            &[HIGH_ADDRESSES.start, HIGH_ADDRESSES.end - HIGH_ADDRESSES.start],
        )?;
        self.set_extended_state(&self.blank_extended)?;
        Ok(self.blank)
    }

    /// Returns the initial registers for a thread that has not loaded a program yet.
    pub(crate) const fn blank_registers(&self) -> Registers {
        self.blank
    }

    /// Loads `registers` into the process, and runs the guest's code until it makes a system call or faults. Then
    /// stores the new register values back in `registers`. If the code spins, `choice` selects where it stops.
    pub(crate) fn run(
        &self,
        registers: &mut Registers,
        choice: u64,
    ) -> Result<StopReason, Termination> {
        if self.is_starting() {
            return self.run_recorded(registers, choice);
        }
        // Mark the thread as not being in a system call. Otherwise, the kernel could mistake the value in `rax` for an
        // error code that tells it to restart an interrupted call.
        registers.orig_rax = u64::MAX;
        self.load_registers(registers)?;
        let stop = loop {
            ptrace::sysemu(self.pid()?, None).map_err(|error| self.lost(error))?;
            let WaitStatus::Stopped(_, signal) = self.wait()? else { break StopReason::Call };
            if signal == watchdog::INTERRUPT {
                if let Some(why) = self.watchdog.borrow().as_ref().and_then(Watchdog::overdue) {
                    break StopReason::Overdue(why);
                }
                if self.stop_in_cycle(choice)? {
                    break StopReason::Spin;
                }
                continue;
            }
            let info = ptrace::getsiginfo(self.pid()?).map_err(|error| self.lost(error))?;
            // Only stop for faults caused by the guest's own instructions. Discard signals sent by other host
            // processes, because they are not part of the simulation.
            if info.si_code > 0 && FAULTS.contains(&signal) {
                let address = raw::fault_address(&info);
                break StopReason::Fault { signal: signal as i32, code: info.si_code, address };
            }
        };
        self.watchdog.borrow().iter().for_each(Watchdog::feed);
        *registers = ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?;
        registers.eflags &= !RESUME_FLAG;
        self.known_registers.set(Some(*registers));
        Ok(stop)
    }

    /// Makes the process perform a real system call.
    pub(crate) fn inject(&self, call: Sysno, arguments: &[u64]) -> SyscallResult {
        if let Some(request) = self.injection(call, arguments) {
            return Ok(self.exchange(request)?.value);
        }
        let [rdi, rsi, rdx, r10, r8, r9] =
            std::array::from_fn(|index| arguments.get(index).copied().unwrap_or(0));
        let (rax, orig_rax) = (call.id() as u64, u64::MAX);
        let registers = Registers { rax, orig_rax, rdi, rsi, rdx, r10, r8, r9, ..self.blank };
        let result = self.run_gadget(call, registers, GADGET.len())?.rax;
        self.decode(call, [rdi, rsi, rdx], result)
    }

    /// Runs the `length` bytes of our own code at which `registers` point, and returns the registers after that.
    fn run_gadget(
        &self,
        call: Sysno,
        registers: Registers,
        length: usize,
    ) -> Result<Registers, Termination> {
        ptrace::setregs(self.pid()?, registers).map_err(|error| self.lost(error))?;
        loop {
            ptrace::cont(self.pid()?, None).map_err(|error| self.lost(error))?;
            let status = self.wait()?;
            let now = ptrace::getregs(self.pid()?).map_err(|error| self.lost(error))?;
            if now.rip == registers.rip + length as u64 {
                return Ok(now);
            }
            if matches!(status, WaitStatus::Stopped(_, signal) if FAULTS.contains(&signal)) {
                return Err(control_error(format!("{call} faulted")));
            }
        }
    }

    /// Decodes the result of a real system call.
    fn decode(&self, call: Sysno, arguments: [u64; 3], result: u64) -> SyscallResult {
        match result.cast_signed() {
            errno @ -4_095..0 => {
                self.exit_if_exhausted(call, arguments, Errno::from_raw(-errno as i32));
                fail(-errno as i32)
            }
            _ => Ok(result),
        }
    }

    /// Maps a host file into the process. The file is opened with the flags in `access`. `mmap` is then called with
    /// `arguments`, with the file descriptor argument set to the newly opened file.
    pub(crate) fn map_host_file(
        &self,
        path: &Path,
        access: i32,
        arguments: [u64; 6],
    ) -> SyscallResult {
        if let Some(request) = self.mapping(path, access, arguments) {
            return Ok(self.exchange(request)?.value);
        }
        self.write(SCRATCH, &[path.as_os_str().as_bytes(), b"\0"].concat())?;
        let [rbx, rbp, rdx, r10, _, r9] = arguments;
        let (rip, rax, orig_rax) =
            (GUEST_END + GADGET.len() as u64, Sysno::open.id() as u64, u64::MAX);
        let (rdi, rsi) = (SCRATCH, access as u64);
        let registers =
            Registers { rip, rax, orig_rax, rdi, rsi, rbx, rbp, rdx, r10, r9, ..self.blank };
        let after = self.run_gadget(Sysno::mmap, registers, MAPPING_GADGET.len())?;
        if let Err(SyscallError::Errno(errno)) = self.decode(Sysno::open, [rdi, rsi, rdx], after.r8)
        {
            HostFailure::of(format_args!("read {}", path.display()), Errno::from_raw(errno)).exit()
        }
        let result = self.decode(Sysno::mmap, [rbx, rbp, rdx], after.rbx);
        if matches!(result, Err(SyscallError::Errno(libc::EPERM)))
            && arguments[2] & libc::PROT_EXEC as u64 != 0
        {
            host::noexec(path).exit()
        }
        result
    }

    /// Reads the process's floating-point and vector registers.
    pub(crate) fn extended_state(&self) -> Result<Vec<u8>, Termination> {
        raw::extended_state(self.pid()?, self.blank_extended.len())
            .map_err(|error| self.lost(error))
    }

    pub(crate) fn set_extended_state(&self, state: &[u8]) -> Result<(), Termination> {
        if self.is_starting() {
            return self.exchange(Request::SetExtendedState(state.into())).map(drop).map_err(fatal);
        }
        raw::set_extended_state(self.pid()?, state).map_err(|error| self.lost(error))
    }

    /// Waits until the process stops.
    fn wait(&self) -> Result<WaitStatus, Termination> {
        self.known_registers.set(None);
        let status = loop {
            match waitpid(self.host_pid.get(), Some(WaitPidFlag::__WALL)) {
                Err(Errno::EINTR) => {}
                status => break status.map_err(control_error)?,
            }
        };
        if let WaitStatus::Exited(..) | WaitStatus::Signaled(..) = status {
            // A process without a watchdog is one that is being dropped.
            return Err(match self.watchdog.take().map(Watchdog::stop) {
                Some(Some(limit)) => Termination::Unsupported(limit),
                Some(None)
                    if !self.is_snapshot
                        && matches!(status, WaitStatus::Signaled(_, Signal::SIGKILL, _)) =>
                {
                    host::killed_from_outside().exit()
                }
                _ => control_error("it has ended"),
            });
        }
        Ok(status)
    }
}

const FAULTS: [Signal; 5] =
    [Signal::SIGSEGV, Signal::SIGBUS, Signal::SIGFPE, Signal::SIGILL, Signal::SIGTRAP];

fn control_error(error: impl std::fmt::Display) -> Termination {
    Termination::Unsupported(format!("its process could not be controlled: {error}"))
}

impl Drop for Tracee {
    fn drop(&mut self) {
        if let Some(watchdog) = self.watchdog.take() {
            watchdog.stop();
            // It is safe to kill by PID here. The process has not been reaped yet, so its PID cannot have been reused.
            let _ = kill(self.host_pid.get(), Signal::SIGKILL);
            while self.wait().is_ok() {}
        }
    }
}

/// Access to the guest's memory. As in the kernel, an invalid access fails with `EFAULT`.
impl Tracee {
    pub(crate) fn read(&self, address: u64, length: usize) -> SyscallResult<Vec<u8>> {
        if self.is_starting() {
            return Ok(self.exchange(Request::Read { address, length })?.bytes);
        }
        let mut bytes = vec![0; length];
        let remote = [RemoteIoVec { base: address as usize, len: length }];
        if length > 0 {
            let read = process_vm_readv(self.pid()?, &mut [IoSliceMut::new(&mut bytes)], &remote);
            self.complete(Sysno::process_vm_readv, read, length)?;
        }
        Ok(bytes)
    }

    pub(crate) fn write(&self, address: u64, bytes: &[u8]) -> SyscallResult<()> {
        if self.is_starting() {
            return self.exchange(Request::Write { address, bytes: bytes.into() }).map(drop);
        }
        let remote = [RemoteIoVec { base: address as usize, len: bytes.len() }];
        if bytes.is_empty() {
            return Ok(());
        }
        let written = process_vm_writev(self.pid()?, &[IoSlice::new(bytes)], &remote);
        self.complete(Sysno::process_vm_writev, written, bytes.len())
    }

    /// Writes a structure to `address` in the guest's memory, unless `address` is null. Returns `Ok(0)`, so that the
    /// caller can use it as the result of a successful system call.
    pub(crate) fn put(&self, address: u64, value: CStructBuilder) -> SyscallResult {
        if address != 0 {
            self.write(address, &value.0)?;
        }
        Ok(0)
    }

    pub(crate) fn load<T: Pod>(&self, from: GuestPtr<T>) -> SyscallResult<T> {
        Ok(bytemuck::pod_read_unaligned(&self.read(from.address, size_of::<T>())?))
    }

    /// Writes a value, and returns `Ok(0)` like [`put`](Self::put).
    pub(crate) fn store<T: Pod>(&self, to: GuestPtr<T>, value: T) -> SyscallResult {
        self.write(to.address, bytemuck::bytes_of(&value)).map(|()| 0)
    }

    pub(crate) fn read_u32(&self, address: u64) -> SyscallResult<u32> {
        Ok(field(&self.read(address, 4)?, 0, 4) as u32)
    }

    pub(crate) fn read_words<const N: usize>(&self, address: u64) -> SyscallResult<[u64; N]> {
        let bytes = self.read(address, 8 * N)?;
        Ok(std::array::from_fn(|index| field(&bytes, 8 * index, 8)))
    }

    /// Reads a `timespec` or `timeval` from the guest's memory, and converts it to nanoseconds. Returns `None` if
    /// `address` is null.
    pub(crate) fn read_time(&self, address: u64, unit: u64) -> SyscallResult<Option<u64>> {
        if address == 0 {
            return Ok(None);
        }
        let [seconds, fraction] = self.read_words(address)?;
        if seconds.cast_signed() < 0 || fraction >= SECOND / unit {
            return fail(libc::EINVAL);
        }
        Ok(Some(seconds.saturating_mul(SECOND).saturating_add(fraction * unit)))
    }

    /// Reads a C string.
    pub(crate) fn read_string(&self, mut address: u64) -> SyscallResult<String> {
        /// The maximum string length (`MAX_ARG_STRLEN` in Linux).
        const LONGEST: usize = 1 << 17;
        let mut bytes = Vec::new();
        while bytes.len() < LONGEST {
            // Read in chunks that never cross a page boundary, because the next page may not be mapped.
            let chunk = self.read(address, (PAGE - address % PAGE).min(256) as usize)?;
            if let Some(end) = chunk.iter().position(|byte| *byte == 0) {
                bytes.extend(&chunk[..end]);
                return String::from_utf8(bytes)
                    .or_else(|_| unsupported("with a name that is not UTF-8"));
            }
            address += chunk.len() as u64;
            bytes.extend(chunk);
        }
        fail(libc::ENAMETOOLONG)
    }

    fn complete(
        &self,
        call: Sysno,
        transferred: nix::Result<usize>,
        length: usize,
    ) -> SyscallResult<()> {
        match transferred {
            Ok(transferred) if transferred == length => Ok(()),
            Ok(_) | Err(Errno::EFAULT) => fail(libc::EFAULT),
            Err(Errno::ESRCH) => Err(self.lost(Errno::ESRCH).into()),
            Err(error) => failed_call(call, error).exit(),
        }
    }
}
