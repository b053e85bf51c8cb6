//! The table of system calls.
//!
//! Each call, and each option of a call, is in one of four classes:
//!
//! | class | for | result |
//! |---|---|---|
//! | implemented | | as on Linux 6.1 |
//! | hint | what only affects performance, and never what affects durability | success |
//! | declined | what a mainstream system may lack or forbid | that system's error, and a [notice](crate::Notice) |
//! | unsupported | everything else | the guest ends, and the run is inconclusive |
//!
//! This file lists the implemented calls, and `unimplemented` classifies all others.

pub(crate) mod aio;
mod clock_steps;
pub(crate) mod credentials;
pub(crate) mod descriptors;
mod divided_writes;
pub(crate) mod event_files;
mod futex;
mod interfaces;
mod io;
pub(crate) mod io_signals;
mod locks;
pub(crate) mod memory;
mod messages;
mod paths;
mod polling;
mod processes;
mod robust;
pub(crate) mod segments;
pub(crate) mod semaphores;
mod sendfile;
pub(crate) mod settings;
pub(crate) mod signals;
mod sockets;
mod status;
pub(crate) mod system;
mod threads;
pub(crate) mod time;
pub(crate) mod timers;
mod unimplemented;
mod xattrs;

use libc::{
    AT_EMPTY_PATH, AT_FDCWD, AT_REMOVEDIR, AT_SYMLINK_NOFOLLOW, O_CREAT, O_TRUNC, O_WRONLY,
};
use nix::errno::Errno;
use sim_os::{FileHandle, FileSystem, SyncScope};
use syscalls::Sysno;

use self::credentials::IdKind::{Group, User};
use self::io::IoBuffers;
use self::status::FileTimes;
use self::xattrs::XattrTarget;
use crate::abi::{GuestPtr, MICROSECOND, MILLISECOND, int};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, Termination, fail, unsupported};

impl Guest {
    /// Makes one attempt to execute the current thread's system call.
    pub(crate) fn dispatch(&mut self) -> SyscallResult {
        let registers = self.thread().registers;
        // The `syscall` instruction stores its return address in `rcx`. If `rcx` holds anything else, the program used
        // the 32-bit system call interface, which numbers the calls differently.
        if registers.rcx != registers.rip {
            return Err(Termination::Unsupported(
                "it uses the 32-bit system call interface".into(),
            )
            .into());
        }
        let Some(call) = self.call() else { return self.sdk_call() };
        let [a, b, c, d, e, f] = self.arguments();
        self.end_start_before(call, [a, b, c, d, e, f])?;
        self.identify_caller();
        let cwd = AT_FDCWD as u64;
        let millis = |timeout: u64| u64::try_from(int(timeout)).ok().map(|it| it * MILLISECOND);
        match call {
            Sysno::read => self.read(a, IoBuffers::One(b, c), None),
            Sysno::readv => self.read(a, IoBuffers::Many(b, c), None),
            Sysno::pread64 => self.read(a, IoBuffers::One(b, c), Some(d)),
            Sysno::preadv => self.read(a, IoBuffers::Many(b, c), Some(d)),
            Sysno::write => self.write(a, IoBuffers::One(b, c), None),
            Sysno::writev => self.write(a, IoBuffers::Many(b, c), None),
            Sysno::pwrite64 => self.write(a, IoBuffers::One(b, c), Some(d)),
            Sysno::pwritev => self.write(a, IoBuffers::Many(b, c), Some(d)),
            Sysno::preadv2 => {
                self.read_with(self.handle(a)?, IoBuffers::Many(b, c), io::flagged(d, int(f))?)
            }
            Sysno::pwritev2 => {
                self.write_with(self.handle(a)?, IoBuffers::Many(b, c), io::flagged(d, int(f))?)
            }
            Sysno::lseek => self.seek(a, b, c),
            Sysno::fsync => self.sync(self.opened(a)?, SyncScope::ALL),
            Sysno::fdatasync => self.sync(self.opened(a)?, SyncScope::DATA),
            Sysno::sync => self.sync_with(FileSystem::sync_all),
            Sysno::syncfs => self.opened(a).and_then(|_| self.sync_with(FileSystem::sync_all)),
            Sysno::ftruncate => self.truncate_descriptor(a, b),
            Sysno::fallocate => self.allocate(a, b, c, d),
            // Treat these calls as no-ops, since they are only performance hints. Despite its name, `sync_file_range`
            // does not guarantee durability.
            Sysno::fadvise64 | Sysno::readahead => self.handle(a).map(|_| 0),
            Sysno::sync_file_range => self.check_file_range(a, [b, c], d as u32),

            Sysno::close => self.close(a),
            Sysno::close_range => self.close_range(a as u32, b as u32, c as u32),
            Sysno::dup => self.duplicate(a, 0, false),
            Sysno::dup2 if int(a) == int(b) => self.handle(a).map(|_| u64::from(b as u32)),
            Sysno::dup2 => self.duplicate_to(a, b, 0),
            Sysno::dup3 => self.duplicate_to(a, b, int(c)),
            Sysno::fcntl => self.fcntl(a, int(b), c),
            Sysno::ioctl => self.ioctl(a, b, c),
            Sysno::flock => self.flock(a, int(b)),
            Sysno::pipe => self.pipe(a, 0),
            Sysno::pipe2 => self.pipe(a, int(b)),
            Sysno::eventfd => self.eventfd(a, 0),
            Sysno::eventfd2 => self.eventfd(a, int(b)),
            Sysno::signalfd => self.signalfd(a, b, 0),
            Sysno::signalfd4 => self.signalfd(a, b, int(d)),
            Sysno::timerfd_create => self.timerfd(int(a), int(b)),
            Sysno::timerfd_settime => self.set_timerfd(a, int(b), Some(c), d),
            Sysno::timerfd_gettime => self.set_timerfd(a, 0, None, b),

            Sysno::open => self.open(cwd, a, int(b), c),
            Sysno::creat => self.open(cwd, a, O_CREAT | O_WRONLY | O_TRUNC, b),
            Sysno::openat => self.open(a, b, int(c), d),
            Sysno::mkdir => self.make_directory(cwd, a, b),
            Sysno::mkdirat => self.make_directory(a, b, c),
            Sysno::mknod => self.make_node(cwd, a, b),
            Sysno::mknodat => self.make_node(a, b, c),
            Sysno::unlink => self.remove(cwd, a, 0),
            Sysno::rmdir => self.remove(cwd, a, AT_REMOVEDIR),
            Sysno::unlinkat => self.remove(a, b, int(c)),
            Sysno::rename => self.rename([cwd, a, cwd, b], 0),
            Sysno::renameat => self.rename([a, b, c, d], 0),
            Sysno::renameat2 => self.rename([a, b, c, d], e as u32),
            Sysno::link => self.link([cwd, a, cwd, b], 0),
            Sysno::linkat => self.link([a, b, c, d], int(e)),
            Sysno::symlink => self.symlink(a, cwd, b),
            Sysno::symlinkat => self.symlink(a, b, c),
            Sysno::truncate => self.truncate_path(a, b),
            Sysno::readlink => self.read_link(cwd, a, b, c),
            Sysno::readlinkat => self.read_link(a, b, c, d),
            Sysno::getcwd => self.current_directory(a, b),
            Sysno::chdir => self.lookup(cwd, a, 0).and_then(|ino| self.change_directory(ino)),
            Sysno::fchdir => self.change_directory(self.directory(a)?),
            Sysno::getdents64 => self.list_directory(a, b, c),

            Sysno::stat => self.stat(cwd, Some(a), b, 0),
            Sysno::lstat => self.stat(cwd, Some(a), b, AT_SYMLINK_NOFOLLOW),
            Sysno::fstat => self.stat(a, None, b, AT_EMPTY_PATH),
            Sysno::newfstatat => self.stat(a, Some(b), c, int(d)),
            Sysno::statfs => self.lookup_target(cwd, a, 0).and_then(|_| self.statfs(b)),
            Sysno::fstatfs => self.handle(a).and_then(|_| self.statfs(b)),
            Sysno::access => self.access(cwd, a, int(b)),
            Sysno::faccessat => self.access(a, b, int(c)),
            Sysno::chmod => self.lookup_target(cwd, a, 0).and_then(|it| self.chmod(it, b)),
            Sysno::fchmodat => self.lookup_target(a, b, 0).and_then(|it| self.chmod(it, c)),
            Sysno::fchmod => self.chmod(self.opened_target(a)?, b),
            Sysno::chown => self.lookup_target(cwd, a, 0).and_then(|it| self.chown(it, b, c)),
            Sysno::lchown => {
                self.lookup_target(cwd, a, AT_SYMLINK_NOFOLLOW).and_then(|it| self.chown(it, b, c))
            }
            Sysno::fchownat => self.lookup_target(a, b, int(e)).and_then(|it| self.chown(it, c, d)),
            Sysno::fchown => self.chown(self.target_of(self.handle(a)?), b, c),
            Sysno::utimensat => self.set_times(a, b, FileTimes::Nanos(c), int(d)),
            Sysno::futimesat => self.set_times(a, b, FileTimes::Micros(c), 0),
            Sysno::utimes => self.set_times(cwd, a, FileTimes::Micros(b), 0),
            Sysno::utime => self.set_times(cwd, a, FileTimes::Seconds(b), 0),
            Sysno::getxattr => self.get_xattr(XattrTarget::Path(a), [b, c, d]),
            Sysno::lgetxattr => self.get_xattr(XattrTarget::Link(a), [b, c, d]),
            Sysno::fgetxattr => self.get_xattr(XattrTarget::Descriptor(a), [b, c, d]),
            Sysno::setxattr => self.set_xattr(XattrTarget::Path(a), [b, c, d, e]),
            Sysno::lsetxattr => self.set_xattr(XattrTarget::Link(a), [b, c, d, e]),
            Sysno::fsetxattr => self.set_xattr(XattrTarget::Descriptor(a), [b, c, d, e]),
            Sysno::listxattr => self.list_xattrs(XattrTarget::Path(a), b, c),
            Sysno::llistxattr => self.list_xattrs(XattrTarget::Link(a), b, c),
            Sysno::flistxattr => self.list_xattrs(XattrTarget::Descriptor(a), b, c),
            Sysno::removexattr => self.remove_xattr(XattrTarget::Path(a), b),
            Sysno::lremovexattr => self.remove_xattr(XattrTarget::Link(a), b),
            Sysno::fremovexattr => self.remove_xattr(XattrTarget::Descriptor(a), b),
            Sysno::umask => Ok(std::mem::replace(&mut self.process.umask, a as u32 & 0o777).into()),

            Sysno::socket => self.socket(int(a), int(b), int(c)),
            Sysno::socketpair => self.socket_pair(int(a), int(b), d),
            Sysno::bind => self.bind(a, b, c),
            Sysno::listen => self.listen(a, b as u32),
            Sysno::accept => self.accept(a, [b, c], 0),
            Sysno::accept4 => self.accept(a, [b, c], int(d)),
            Sysno::connect => self.connect(a, b, c),
            Sysno::sendto => self.send(a, IoBuffers::One(b, c), int(d), [e, f]),
            Sysno::recvfrom => Ok(self.receive(a, IoBuffers::One(b, c), int(d), [e, f])?.length),
            Sysno::sendmsg => self.send_message(a, b.into(), int(c)),
            Sysno::sendmmsg => self.send_messages(a, b.into(), c as u32, int(d)),
            Sysno::recvmsg => self.receive_message(a, b.into(), int(c)),
            Sysno::recvmmsg => self.receive_messages(a, b.into(), c as u32, int(d)),
            Sysno::shutdown => self.shut_down(a, int(b)),
            Sysno::getsockname => self.socket_name(a, [b, c]),
            Sysno::getpeername => self.peer_name(a, [b, c]),
            Sysno::getsockopt => self.socket_option(a, [int(b), int(c)], [d, e]),
            Sysno::setsockopt => self.set_socket_option(a, [int(b), int(c)], d, e as u32),

            Sysno::sendfile => self.send_file([a, b], GuestPtr::from(c).non_null(), d),
            Sysno::io_setup => self.aio_setup(a as u32, b.into()),
            Sysno::io_destroy => self.aio_destroy(a),
            Sysno::io_submit => self.aio_submit(a, b.cast_signed(), c.into()),
            Sysno::io_getevents => self.aio_events(
                a,
                [b, c].map(u64::cast_signed),
                d.into(),
                self.tracee.read_time(e, 1)?,
            ),
            // Linux cannot cancel a request on a file either.
            Sysno::io_cancel => fail(libc::EINVAL),

            Sysno::poll => self.poll(a, b, millis(c)),
            Sysno::ppoll => self.with_timeout_and_mask(c, 1, d, |it, time| it.poll(a, b, time)),
            Sysno::select => self
                .with_timeout_and_mask(e, MICROSECOND, 0, |it, time| it.select(a, [b, c, d], time)),
            Sysno::pselect6 => {
                let [mask] = if f == 0 { [0] } else { self.tracee.read_words(f)? };
                self.with_timeout_and_mask(e, 1, mask, |it, time| it.select(a, [b, c, d], time))
            }
            Sysno::epoll_create if int(a) <= 0 => fail(libc::EINVAL),
            Sysno::epoll_create => self.epoll_create(0),
            Sysno::epoll_create1 => self.epoll_create(int(a)),
            Sysno::epoll_ctl => self.epoll_control(a, int(b), c, d),
            Sysno::epoll_wait => self.epoll_wait([a, b, c], millis(d), 0),
            Sysno::epoll_pwait => self.epoll_wait([a, b, c], millis(d), e),
            Sysno::epoll_pwait2 => self.epoll_wait([a, b, c], self.tracee.read_time(d, 1)?, e),

            Sysno::brk => self.brk(a),
            Sysno::mmap => self.mmap([a, b, c, d, e, f]),
            Sysno::munmap => self.munmap(a, b),
            Sysno::mremap => self.mremap(a, b, c, int(d), e),
            Sysno::mincore => self.resident_pages(a, b, c.into()),
            Sysno::memfd_create => self.memory_file(b as u32),
            Sysno::membarrier => system::memory_barrier(a as u32),
            Sysno::mprotect => self.mprotect(a, b, c),
            Sysno::msync => self.msync(a, b, c),
            Sysno::madvise => self.madvise(a, b, int(c)),
            Sysno::shmget => self.get_segment(int(a), b, int(c)),
            Sysno::shmat => self.attach_segment(int(a), b, int(c)),
            Sysno::shmdt => self.detach_segment(a),
            Sysno::shmctl => self.control_segment(int(a), int(b), c),
            Sysno::semget => self.get_semaphores(int(a), int(b), int(c)),
            Sysno::semop => self.operate_semaphores(int(a), b, c as u32, None),
            Sysno::semtimedop => {
                self.operate_semaphores(int(a), b, c as u32, self.tracee.read_time(d, 1)?)
            }
            Sysno::semctl => self.control_semaphores(int(a), int(b), int(c), d),

            Sysno::clone => self.clone_task([a, b, c, d, e]),
            Sysno::fork => self.clone_task([threads::FORK as u64, 0, 0, 0, 0]),
            Sysno::vfork => self.clone_task([threads::VFORK as u64, 0, 0, 0, 0]),
            Sysno::execve => self.execve(a, b, c),
            Sysno::exit => self.exit_thread(a as u8),
            Sysno::exit_group => Err(Termination::Exited(a as u8).into()),
            Sysno::wait4 => self.wait4(int(a), b, int(c), d),
            Sysno::waitid => self.waitid([a as u32, b as u32], c, int(d), e),
            Sysno::futex => self.futex([a, b, c, d, e, f]),
            Sysno::set_tid_address => self.set_exit_futex(a),
            Sysno::set_robust_list => self.set_robust_list(a.into(), b as usize),
            Sysno::arch_prctl => self.arch_prctl(a, b),
            Sysno::sched_yield => self.sched_yield(),
            Sysno::gettid => Ok(self.current.into()),

            Sysno::rt_sigaction => self.sigaction(int(a), b, c),
            Sysno::rt_sigprocmask => self.sigprocmask(int(a), b, c),
            Sysno::rt_sigpending => self.sigpending(a),
            Sysno::rt_sigsuspend => self.sigsuspend(a),
            Sysno::pause => self.sigsuspend(0),
            Sysno::rt_sigtimedwait => self.sigtimedwait(a, b, c),
            Sysno::rt_sigreturn => self.sigreturn(),
            Sysno::sigaltstack => self.sigaltstack(a, b),
            Sysno::kill => self.kill(int(a), int(b)),
            Sysno::tkill => self.kill_thread(None, a as u32, int(b)),
            Sysno::tgkill => self.kill_thread(Some(a as u32), b as u32, int(c)),

            Sysno::clock_gettime => self.clock_gettime(int(a), b),
            Sysno::clock_getres => self.clock_getres(int(a), b),
            Sysno::gettimeofday => self.gettimeofday(a, b),
            Sysno::time => self.time(a),
            Sysno::times => self.times(a),
            Sysno::getrusage => self.getrusage(b),
            Sysno::nanosleep => self.nanosleep(libc::CLOCK_MONOTONIC, 0, a, b),
            Sysno::clock_nanosleep => self.nanosleep(int(a), int(b), c, d),
            Sysno::alarm => Ok(self.alarm(a as u32)),
            Sysno::setitimer => self.interval_timer(int(a), b, c),
            Sysno::getitimer => self.interval_timer(int(a), 0, b),
            Sysno::timer_create => self.create_timer(int(a), b, c),
            Sysno::timer_settime => self.set_timer(int(a), int(b), c, d),
            Sysno::timer_gettime => self.get_timer(int(a), b),
            Sysno::timer_delete => self.delete_timer(int(a)),

            Sysno::getpid => Ok(self.process.pid.into()),
            Sysno::getppid => Ok(self.process.parent.into()),
            Sysno::getpgrp => Ok(self.process.group.into()),
            Sysno::getpgid => Ok(self.named_process(a)?.group.into()),
            Sysno::getsid => Ok(self.named_process(a)?.session.into()),
            Sysno::setpgid => self.set_group(a, int(b)),
            Sysno::setsid => self.start_session(),
            Sysno::getuid => Ok(self.ids(User).real.into()),
            Sysno::getgid => Ok(self.ids(Group).real.into()),
            // The IDs for file access always follow the effective ones.
            Sysno::geteuid | Sysno::setfsuid => Ok(self.ids(User).effective.into()),
            Sysno::getegid | Sysno::setfsgid => Ok(self.ids(Group).effective.into()),
            Sysno::getresuid => self.get_ids(User, [a, b, c]),
            Sysno::getresgid => self.get_ids(Group, [a, b, c]),
            Sysno::setuid => self.set_id(User, a),
            Sysno::setgid => self.set_id(Group, a),
            Sysno::setreuid => self.set_real_and_effective_id(User, a, b),
            Sysno::setregid => self.set_real_and_effective_id(Group, a, b),
            Sysno::setresuid => self.set_ids(User, [a, b, c]),
            Sysno::setresgid => self.set_ids(Group, [a, b, c]),
            Sysno::getgroups => self.get_groups(a as u32, b),
            Sysno::setgroups => self.set_groups(a as u32, b),
            // Addresses are never randomised.
            Sysno::personality if [-1, 0, libc::ADDR_NO_RANDOMIZE].contains(&int(a)) => {
                Ok(libc::ADDR_NO_RANDOMIZE as u64)
            }
            Sysno::sched_getscheduler => Ok(self.settings(int(a))?.policy as u64),
            Sysno::sched_setscheduler => self.set_policy(int(a), Some(int(b)), c.into()),
            Sysno::sched_getparam => {
                self.settings(int(a)).map(drop).and_then(|()| self.put_zeros(b, 4))
            }
            Sysno::sched_setparam => self.set_policy(int(a), None, b.into()),
            Sysno::sched_getattr => self.scheduling_attributes(int(a), b, c as u32, d as u32),
            Sysno::sched_setattr => self.set_scheduling_attributes(int(a), b, c as u32),
            Sysno::sched_get_priority_min => Ok(settings::priorities(int(a))?[0]),
            Sysno::sched_get_priority_max => Ok(settings::priorities(int(a))?[1]),
            Sysno::getpriority => self.priority(a as u32, int(b)),
            Sysno::setpriority => self.set_priority(a as u32, int(b), int(c)),
            Sysno::getcpu => self.put_zeros(a, 4).and_then(|_| self.put_zeros(b, 4)),
            Sysno::sched_getaffinity => self.affinity(int(a), b as u32, c.into()),
            Sysno::sched_setaffinity => self.set_affinity(int(a), b as u32, c.into()),
            Sysno::capget => self.capabilities(a, b),
            Sysno::capset => self.set_capabilities(b),
            Sysno::getrlimit => self.resource_limit(a as u32, 0, b),
            Sysno::setrlimit => self.resource_limit(a as u32, b, 0),
            Sysno::prlimit64 if ![0, self.process.pid].contains(&(a as u32)) => {
                unsupported("on another process")
            }
            Sysno::prlimit64 => self.resource_limit(b as u32, c, d),
            Sysno::prctl => self.prctl(int(a), b),
            Sysno::uname => self.uname(a),
            Sysno::sysinfo => self.sysinfo(a),
            Sysno::getrandom => self.getrandom(a, b),

            _ => unimplemented::answer(call).unwrap_or_else(|| unsupported("")),
        }
    }

    fn arguments(&self) -> [u64; 6] {
        let it = &self.thread().registers;
        [it.rdi, it.rsi, it.rdx, it.r10, it.r8, it.r9]
    }

    /// Returns the current thread's system call, or `None` if its number is unknown.
    pub(crate) fn call(&self) -> Option<Sysno> {
        Sysno::new(self.thread().registers.orig_rax as usize)
    }

    /// Returns a phrase such as "`fcntl` with F_NOTIFY".
    pub(crate) fn describe_call(&self, option: &str) -> String {
        format!("`{}` {option}", self.call_name()).trim_end().into()
    }

    /// Returns the reason to end the guest because the current call is unsupported.
    pub(crate) fn not_simulated(&self, option: &str) -> Termination {
        let (call, program) = (self.describe_call(option), &self.process.executable);
        Termination::Unsupported(format!("it called {call}, which is not simulated (in {program})"))
    }

    /// Returns the name of the current thread's system call.
    pub(crate) fn call_name(&self) -> String {
        let number = self.thread().registers.orig_rax;
        Sysno::new(number as usize)
            .map_or_else(|| format!("syscall({number})"), |it| it.name().into())
    }

    /// Logs the current system call, showing any paths passed to it, its first three arguments and its result.
    pub(crate) fn trace_call(&self, reply: &SyscallResult) {
        let number = |value: u64| match value.cast_signed() {
            small @ -4_096..65_536 => small.to_string(),
            0xffff_f000..=0xffff_ffff => int(value).to_string(),
            _ => format!("{value:#x}"),
        };
        let call = &self.thread().call;
        let result = match reply {
            Ok(value) => format!("= {}", number(*value)),
            Err(SyscallError::Errno(errno)) => format!("= {:?}", Errno::from_raw(*errno)),
            Err(SyscallError::Declined(errno, _)) => {
                format!("= {:?} (declined)", Errno::from_raw(*errno))
            }
            Err(SyscallError::Wait(_)) if call.wait.is_some() => return,
            Err(SyscallError::Wait(_)) => "waits".into(),
            Err(SyscallError::Restart) => "is interrupted".into(),
            Err(SyscallError::ThreadExit | SyscallError::Termination(_)) => {
                "does not return".into()
            }
            Err(SyscallError::Unsupported(_) | SyscallError::UnsupportedFlags(_)) => {
                "is not simulated".into()
            }
        };
        let [a, b, c, ..] = self.arguments().map(number);
        let paths: String = call.paths.iter().map(|path| format!(" {path:?}")).collect();
        let (tid, name) = (self.current, self.call_name());
        let line = format!("[{tid}] {name}({a}, {b}, {c}){paths} {result}");
        self.probe.iter().for_each(|probe| probe.log("strace", &line));
        tracing::info!(target: "syscall", "{line}");
    }

    /// Looks up the open file for a descriptor argument.
    fn handle(&self, descriptor: u64) -> SyscallResult<FileHandle> {
        Ok(self.thread().call.files.get(&self.process.descriptors, descriptor as u32)?)
    }
}

/// Terminates the guest with an "unsupported" error if `flags` contains any bit that is not set in `known`.
fn check_flags(flags: i32, known: i32) -> SyscallResult<()> {
    match flags & !known {
        0 => Ok(()),
        others => Err(SyscallError::UnsupportedFlags(others)),
    }
}
