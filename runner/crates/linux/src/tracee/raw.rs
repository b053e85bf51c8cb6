//! The few operations on a process for which `nix` has no safe wrapper.

#![expect(unsafe_code, reason = "these are calls of the C library")]

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, Stdio};

use nix::errno::Errno;
use nix::sys::signal::Signal;
use nix::sys::{prctl, ptrace};
use nix::unistd::{Pid, getpid, getppid, setpgid};

use super::Registers;

/// The `ptrace` register set ID for the `XSAVE` state, as defined in `elf.h`.
const NT_X86_XSTATE: usize = 0x202;

/// An upper bound on the size of the `XSAVE` area. With AMX, it is 11,008 bytes.
pub(super) const LARGEST_STATE: usize = 1 << 14;

/// The size of the x87 and SSE registers at the start of the `XSAVE` area.
pub(super) const LEGACY_STATE: usize = size_of::<libc::user_fpregs_struct>();

/// Starts a new copy of our own executable as a child process traced by this thread. The child stops before its first
/// instruction. The caller is responsible for reaping it.
pub(super) fn spawn_traced() -> io::Result<Pid> {
    let parent = getpid();
    let mut command = Command::new("/proc/self/exe");
    command.arg0("sim-guest").env_clear();
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let prepare = move || {
        // Have the kernel kill the child if `sim` dies. This covers the period before `sim` has set
        // `PTRACE_O_EXITKILL`.
        prctl::set_pdeathsig(Signal::SIGKILL)?;
        if getppid() != parent {
            return Err(Errno::ESRCH.into());
        }
        // Move to a new process group, so that signals from the terminal, such as Ctrl-C, only reach `sim`.
        setpgid(Pid::from_raw(0), Pid::from_raw(0))?;
        Ok(ptrace::traceme()?)
    };
    // SAFETY: Between `fork` and `exec`, the closure only makes system calls. It neither allocates
    // nor takes a lock.
    unsafe { command.pre_exec(prepare) };
    Ok(Pid::from_raw(command.spawn()?.id().cast_signed()))
}

pub(super) const fn zeroed_registers() -> Registers {
    // SAFETY: The struct contains only integers, for which all zeros is a valid value.
    unsafe { std::mem::zeroed() }
}

/// Returns the faulting address.
pub(super) fn fault_address(info: &libc::siginfo_t) -> u64 {
    // SAFETY: The kernel initialises the whole union, and the pointer is only used as a number.
    unsafe { info.si_addr() as u64 }
}

pub(super) fn extended_state(pid: Pid, max_size: usize) -> nix::Result<Vec<u8>> {
    let mut state = vec![0_u8; max_size];
    let mut buffer = libc::iovec { iov_base: state.as_mut_ptr().cast(), iov_len: state.len() };
    // SAFETY: The kernel writes at most `iov_len` bytes to the vector, and then updates `iov_len`.
    Errno::result(unsafe {
        libc::ptrace(libc::PTRACE_GETREGSET, pid.as_raw(), NT_X86_XSTATE, &raw mut buffer)
    })?;
    state.truncate(buffer.iov_len);
    Ok(state)
}

pub(super) fn set_extended_state(pid: Pid, state: &[u8]) -> nix::Result<()> {
    let mut buffer =
        libc::iovec { iov_base: state.as_ptr().cast_mut().cast(), iov_len: state.len() };
    // SAFETY: The kernel reads at most `iov_len` bytes of the slice, and does not write to it.
    Errno::result(unsafe {
        libc::ptrace(libc::PTRACE_SETREGSET, pid.as_raw(), NT_X86_XSTATE, &raw mut buffer)
    })
    .map(drop)
}

pub(super) fn set_legacy_state(pid: Pid, state: &[u8; LEGACY_STATE]) -> nix::Result<()> {
    // SAFETY: The kernel reads one `user_fpregs_struct`, which has the size of the array.
    Errno::result(unsafe {
        libc::ptrace(libc::PTRACE_SETFPREGS, pid.as_raw(), 0_usize, state.as_ptr())
    })
    .map(drop)
}
