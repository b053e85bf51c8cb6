//! Tells the failures of the host from those of a guest. See [`sim_text::host`].

use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Once;

use nix::errno::Errno;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use nix::sys::uio::{process_vm_readv, process_vm_writev};
use nix::unistd::Pid;
use sim_text::host::HostFailure;
use syscalls::Sysno;

use super::{Tracee, control_error};
use crate::termination::Termination;

/// Raises this process's soft limits as far as it may. All guests count against them, and inherit them, whereas a program
/// that runs natively has its own.
pub(super) fn raise_soft_limits() {
    use Resource::{RLIMIT_AS, RLIMIT_DATA, RLIMIT_NOFILE, RLIMIT_NPROC};
    static RAISED: Once = Once::new();
    RAISED.call_once(|| {
        for resource in [RLIMIT_AS, RLIMIT_DATA, RLIMIT_NOFILE, RLIMIT_NPROC] {
            // A limit that stays too low is reported when it is reached.
            let _ = getrlimit(resource).and_then(|(_, hard)| setrlimit(resource, hard, hard));
        }
    });
}

/// Describes why a traced process could not be started.
pub(super) fn cannot_trace(error: impl Into<io::Error>) -> HostFailure {
    let error = error.into();
    match error.raw_os_error().map(Errno::from_raw) {
        Some(Errno::EAGAIN | Errno::EMFILE | Errno::ENFILE | Errno::ENOMEM) => {
            HostFailure::of("start a process", error)
        }
        _ => no_ptrace(&error.to_string()),
    }
}

pub(super) fn no_ptrace(error: &str) -> HostFailure {
    HostFailure::new(
        format!("this system does not allow `ptrace` ({error})"),
        "use a real x86-64 kernel, not an amd64 container on ARM; set `kernel.yama.ptrace_scope` to 0 or 1; allow the call \
         in seccomp profiles; and do not run `sim` under `strace -f`",
    )
}

/// Describes the failure of a system call that a seccomp profile may deny.
pub(crate) fn failed_call(call: Sysno, error: impl Into<io::Error>) -> HostFailure {
    let error = error.into();
    let remedy = match call {
        // See `DefaultProfile` in Moby's `profiles/seccomp/default_linux.go`.
        Sysno::process_vm_readv | Sysno::process_vm_writev => {
            "allow that call in seccomp profiles; Docker before version 23 needs `--cap-add SYS_PTRACE`"
        }
        _ => "allow that call in seccomp profiles",
    };
    match error.raw_os_error().map(Errno::from_raw) {
        Some(Errno::EPERM | Errno::EACCES | Errno::ENOSYS) => {
            HostFailure::new(format!("this system does not allow `{call}` ({error})"), remedy)
        }
        _ => HostFailure::of(format_args!("call `{call}`"), error),
    }
}

/// Checks that the calls that access a guest's memory are allowed, by letting them transfer nothing.
pub(super) fn check_memory_access() -> Result<(), HostFailure> {
    process_vm_readv(Pid::this(), &mut [], &[])
        .map_err(|error| failed_call(Sysno::process_vm_readv, error))?;
    process_vm_writev(Pid::this(), &[], &[])
        .map_err(|error| failed_call(Sysno::process_vm_writev, error))?;
    Ok(())
}

pub(super) fn killed_from_outside() -> HostFailure {
    HostFailure::new(
        "a program's process was killed from outside the simulation",
        "if the machine or its container ran out of memory (see `dmesg`), give it more, or use fewer --jobs",
    )
}

pub(super) fn noexec(path: &Path) -> HostFailure {
    HostFailure::new(
        format!("{} is on a file system that is mounted `noexec`", path.display()),
        "move the program; for a container, set SIM_CACHE_DIR to a folder on another file system",
    )
}

impl Tracee {
    /// Explains why a request to the process failed. A process that was killed while stopped has yet to be reaped.
    pub(super) fn lost(&self, error: Errno) -> Termination {
        let end = (error == Errno::ESRCH && self.is_alive()).then(|| self.wait().err());
        end.flatten().unwrap_or_else(|| control_error(error))
    }

    /// Ends the process if an injected call has failed for lack of the host's resources. The simulated kernel chooses
    /// every address itself, so a lack of memory is never the guest's fault.
    pub(super) fn exit_if_exhausted(&self, call: Sysno, arguments: [u64; 3], error: Errno) {
        let [start, length, new_length] = arguments;
        let reserve =
            |bytes: u64| format!("give a program {} MiB more memory", bytes.div_ceil(1 << 20));
        let action = match (call, error) {
            (Sysno::clone, _) => "start a process".into(),
            (Sysno::mmap, Errno::ENOMEM) => reserve(length),
            (Sysno::mremap, Errno::ENOMEM) => reserve(new_length.saturating_sub(length)),
            // This call has the same error for a range that is not mapped.
            (Sysno::mprotect, Errno::ENOMEM) if self.is_mapped(start..start + length) => {
                reserve(length)
            }
            _ => return,
        };
        HostFailure::of(action, error).exit()
    }

    fn is_mapped(&self, range: Range<u64>) -> bool {
        let ranges = self.mappings().into_iter().flatten().map(|mapping| mapping.addresses);
        ranges.fold(range.start, |end, next| if next.contains(&end) { next.end } else { end })
            >= range.end
    }
}
