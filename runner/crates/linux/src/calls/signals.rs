//! Simulates signals from the guest's processes, from timers and from CPU faults. No signal is delivered to the real
//! process. Instead, we build the handler's stack frame ourselves, as the kernel would.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use libc::{SIGKILL, SIGSEGV, SIGSTOP};

use crate::abi::{CStructBuilder, field, int};
use crate::guest::Guest;
use crate::termination::{SyscallError, SyscallResult, Termination, fail, unsupported};
use crate::thread::{Thread, Tid, WaitCondition};
use crate::tracee::{Registers, Tracee};

/// Returns a signal's bit in a signal set.
const fn bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

/// Returns the lowest-numbered signal in `set`, which is the first to be delivered.
pub(super) const fn first(set: u64) -> Option<i32> {
    if set == 0 { None } else { Some(set.trailing_zeros().cast_signed() + 1) }
}

pub(super) const UNBLOCKABLE: u64 = bit(SIGKILL) | bit(SIGSTOP);
const IGNORED_BY_DEFAULT: u64 =
    bit(libc::SIGCHLD) | bit(libc::SIGCONT) | bit(libc::SIGURG) | bit(libc::SIGWINCH);
const STOPPING: u64 = bit(SIGSTOP) | bit(libc::SIGTSTP) | bit(libc::SIGTTIN) | bit(libc::SIGTTOU);
pub(super) const FIRST_REAL_TIME: i32 = 32;
/// The signals that a process causes itself: faults, and the first two real-time signals, which glibc reserves (see nptl(7)).
const INTERNAL: u64 = bit(SIGSEGV)
    | bit(libc::SIGBUS)
    | bit(libc::SIGFPE)
    | bit(libc::SIGILL)
    | bit(libc::SIGABRT)
    | bit(libc::SIGPIPE)
    | bit(FIRST_REAL_TIME)
    | bit(FIRST_REAL_TIME + 1);
const REQUESTS_TO_TERMINATE: u64 = bit(libc::SIGINT) | bit(libc::SIGTERM) | bit(libc::SIGQUIT);

const DEFAULT: u64 = 0;
const IGNORE: u64 = 1;

/// Offsets into the kernel's `rt_sigframe`. The frame holds a return address, a `ucontext` (which contains the
/// registers and the signal mask) and a `siginfo`. It is followed by the legacy floating-point area.
const CONTEXT: usize = 8;
const REGISTERS: usize = CONTEXT + 40;
const MASK: usize = CONTEXT + 296;
const INFO: usize = MASK + 8;
const INFO_SIZE: usize = 128;
const FLOATING_POINT: usize = INFO + INFO_SIZE;
const FRAME_SIZE: usize = FLOATING_POINT + 512;

/// The bytes below the stack pointer that a function may use.
const RED_ZONE: u64 = 128;
const DIRECTION_FLAG: u64 = 0x400;

/// Returns the registers in `sigcontext` order.
pub(crate) const fn saved(it: &mut Registers) -> [&mut u64; 18] {
    let Registers {
        r8,
        r9,
        r10,
        r11,
        r12,
        r13,
        r14,
        r15,
        rdi,
        rsi,
        rbp,
        rbx,
        rdx,
        rax,
        rcx,
        rsp,
        rip,
        eflags,
        ..
    } = it;
    [r8, r9, r10, r11, r12, r13, r14, r15, rdi, rsi, rbp, rbx, rdx, rax, rcx, rsp, rip, eflags]
}

/// The kernel's `sigaction`.
#[derive(Clone, Copy, Default)]
struct SignalAction {
    handler: u64,
    flags: u64,
    restorer: u64,
    mask: u64,
}

impl SignalAction {
    const fn has(self, flag: i32) -> bool {
        int(self.flags) & flag != 0
    }
}

/// The signal handlers and pending signals of a process.
#[derive(Default)]
pub(crate) struct ProcessSignals {
    actions: BTreeMap<i32, SignalAction>,
    pending: u64,
    /// The `siginfo` of each pending signal.
    infos: BTreeMap<i32, CStructBuilder>,
    /// All processes of a machine share this flag; see `take_sent_flag`.
    was_sent: Rc<Cell<bool>>,
    /// Whether this is process 1 of a container, which only receives the signals that it handles; see pid_namespaces(7).
    pub(crate) is_init: bool,
    /// Whether it has been sent one of the signals that ask a process to terminate.
    pub(crate) was_asked_to_stop: bool,
}

impl ProcessSignals {
    fn action(&self, signal: i32) -> SignalAction {
        self.actions.get(&signal).copied().unwrap_or_default()
    }

    /// Whether the process handles a signal that reports an event, as opposed to a fault or a request to terminate.
    pub(crate) fn awaits_notification(&self) -> bool {
        self.handles_any_except(INTERNAL | REQUESTS_TO_TERMINATE)
    }

    /// Whether the process handles a signal that another process may send.
    pub(crate) fn handles_external_signal(&self) -> bool {
        self.handles_any_except(INTERNAL)
    }

    fn handles_any_except(&self, set: u64) -> bool {
        self.actions.iter().any(|(signal, action)| {
            !matches!(action.handler, DEFAULT | IGNORE) && bit(*signal) & set == 0
        })
    }

    /// Returns the signals in `set` that the process ignores.
    fn ignored(&self, mut set: u64) -> u64 {
        let mut ignored = 0;
        while let Some(signal) = first(set) {
            set &= !bit(signal);
            ignored |= match self.action(signal).handler {
                IGNORE => bit(signal),
                // `abort` would end the process in another way.
                DEFAULT if self.is_init && ![SIGKILL, libc::SIGABRT].contains(&signal) => {
                    bit(signal)
                }
                DEFAULT => bit(signal) & IGNORED_BY_DEFAULT,
                _ => 0,
            };
        }
        ignored
    }

    /// Marks a signal as pending for the process. Does nothing if the signal is already pending, because standard
    /// signals are not queued.
    pub(crate) fn send(&mut self, signal: i32, info: CStructBuilder) {
        self.was_asked_to_stop |= bit(signal) & REQUESTS_TO_TERMINATE != 0;
        if self.pending & bit(signal) == 0 {
            self.pending |= bit(signal);
            self.infos.insert(signal, info);
            self.was_sent.set(true);
        }
    }

    /// Returns whether any process of the machine has been sent a signal since the last call.
    pub(crate) fn take_sent_flag(&self) -> bool {
        self.was_sent.take()
    }

    /// Returns the signal state for a forked child, which inherits the handlers but no pending signals.
    pub(crate) fn fork(&self) -> Self {
        Self { actions: self.actions.clone(), was_sent: self.was_sent.clone(), ..Self::default() }
    }

    /// Returns whether exited children remain as zombies until they are reaped; see the notes in wait(2).
    pub(crate) fn keeps_zombies(&self) -> bool {
        let action = self.action(libc::SIGCHLD);
        action.handler != IGNORE && !action.has(libc::SA_NOCLDWAIT)
    }

    /// Returns whether `SIGKILL` is pending.
    pub(crate) const fn is_killed(&self) -> bool {
        self.pending & bit(SIGKILL) != 0
    }

    /// Resets handlers for `execve`. Ignored signals stay ignored.
    pub(crate) fn exec(&mut self) {
        self.actions.retain(|_, action| action.handler == IGNORE);
    }
}

/// The signal mask, pending signals and alternate stack of a thread.
#[derive(Default)]
pub(crate) struct ThreadSignals {
    pub(crate) mask: u64,
    pending: u64,
    /// The signal mask to restore after a system call that temporarily replaces it, such as `ppoll`.
    mask_after_call: Option<u64>,
    /// The start and size of the alternate signal stack.
    stack: Option<(u64, u64)>,
    /// The floating-point and vector registers saved on entry to each running handler, keyed by the address of its
    /// stack frame. They are not stored in the frame because their size depends on the host.
    interrupted: BTreeMap<u64, Vec<u8>>,
}

impl ThreadSignals {
    /// Returns the signal state for a new thread or process. A child process also inherits the saved registers, because
    /// it may have been forked inside a signal handler and return from it.
    pub(crate) fn inherited(&self, is_new_process: bool) -> Self {
        let new = Self { mask: self.mask, ..Self::default() };
        if is_new_process {
            Self { stack: self.stack, interrupted: self.interrupted.clone(), ..new }
        } else {
            new
        }
    }

    pub(crate) fn is_in_handler(&self) -> bool {
        !self.interrupted.is_empty()
    }

    fn is_on_stack(&self, pointer: u64) -> bool {
        self.stack.is_some_and(|(start, size)| pointer > start && pointer - start <= size)
    }

    /// Returns the `stack_t` for the alternate signal stack.
    fn describe_stack(&self, pointer: u64) -> [u64; 3] {
        match self.stack {
            Some((start, size)) => [start, self.is_on_stack(pointer).into(), size],
            None => [0, libc::SS_DISABLE as u64, 0],
        }
    }
}

/// Sending and delivering signals.
impl Guest {
    /// Makes a signal pending for a thread, which must exist.
    pub(super) fn signal_thread(&mut self, tid: Tid, signal: i32) -> SyscallResult<()> {
        let pending = &mut self.threads.get_mut(&tid).expect("the thread exists").signals.pending;
        check_not_queued(*pending, signal)?;
        *pending |= bit(signal);
        Ok(())
    }

    /// Sends a signal from the current process to `pid`, which must exist.
    pub(super) fn signal_process(&mut self, pid: Tid, signal: i32) -> SyscallResult<()> {
        let info = signal_info(signal, libc::SI_USER)
            .u32(self.process.pid)
            .u32(self.process.credentials.users.real);
        let signals = &mut self.find_process_mut(pid).expect("the process exists").signals;
        check_not_queued(signals.pending, signal)?;
        signals.send(signal, info);
        Ok(())
    }

    pub(crate) fn signal_from_kernel(&mut self, pid: Tid, signal: i32) {
        if let Some(process) = self.find_process_mut(pid) {
            process.signals.send(signal, signal_info(signal, libc::SI_KERNEL));
        }
    }

    fn shared_signals(&self, thread: &Thread) -> &ProcessSignals {
        &self.find_process(thread.pid).expect("the process of a thread is alive").signals
    }

    /// Returns the set of signals that are pending for a thread or its process. The set is empty if the thread has
    /// exited.
    pub(crate) fn pending_signals(&self, tid: Tid) -> u64 {
        self.threads.get(&tid).map_or(0, |it| it.signals.pending | self.shared_signals(it).pending)
    }

    /// Returns the signals that the current thread must handle before it continues.
    pub(crate) fn due_signals(&self) -> u64 {
        self.due_signals_of(self.current, self.thread())
    }

    pub(crate) fn due_signals_of(&self, tid: Tid, thread: &Thread) -> u64 {
        let of_process = self.shared_signals(thread);
        let mut shared = of_process.pending;
        // As on Linux, a signal sent to the whole process goes to the main thread unless that thread blocks it.
        if shared != 0 && tid != thread.pid {
            shared &= self.threads.get(&thread.pid).map_or(u64::MAX, |first| first.signals.mask);
        }
        let due = (thread.signals.pending | shared) & !thread.signals.mask;
        due & !of_process.ignored(due)
    }

    /// Returns whether the handler of the next deliverable signal has `SA_RESTART`, or `None` if there is no such
    /// signal.
    pub(crate) fn interrupting_handler_restarts(&self) -> Option<bool> {
        let signal = first(self.due_signals())?;
        Some(self.process.signals.action(signal).has(libc::SA_RESTART))
    }

    /// Delivers the current thread's pending, unblocked signals by making the thread enter their handlers.
    pub(crate) fn deliver_signals(&mut self) -> Result<(), Termination> {
        let unblocked = self.pending_signals(self.current) & !self.thread().signals.mask;
        self.discard_signals(self.process.signals.ignored(unblocked), Some(self.current));
        while let Some(signal) = first(self.due_signals()) {
            let info = self.take_signal(signal);
            self.enter_handler(signal, info)?;
        }
        // If another thread consumed the signal that interrupted this call, no handler ran, so the original mask must
        // be restored here.
        self.restore_mask_unless_interrupted();
        Ok(())
    }

    /// Delivers the signal for a CPU fault in the current thread. Such a signal cannot be blocked or ignored.
    pub(crate) fn deliver_fault(
        &mut self,
        signal: i32,
        code: i32,
        address: u64,
    ) -> Result<(), Termination> {
        if self.thread().signals.mask & bit(signal) != 0 {
            return Err(killed(signal));
        }
        self.enter_handler(signal, signal_info(signal, code).u64(address))
    }

    /// Removes a pending signal, and returns its `siginfo`.
    pub(super) fn take_signal(&mut self, signal: i32) -> CStructBuilder {
        let own = &mut self.thread_mut().signals.pending;
        if *own & bit(signal) != 0 {
            *own &= !bit(signal);
            return signal_info(signal, libc::SI_TKILL)
                .u32(self.process.pid)
                .u32(self.process.credentials.users.real);
        }
        self.process.signals.pending &= !bit(signal);
        self.process.signals.infos.remove(&signal).expect("a pending signal has a description")
    }

    /// Discards the signals in `set` that are pending for the current process. Also discards them for the thread given
    /// by `only`, or for every thread of the process if `only` is `None`.
    fn discard_signals(&mut self, set: u64, only: Option<Tid>) {
        if set == 0 {
            return;
        }
        self.process.signals.pending &= !set;
        self.process.signals.infos.retain(|signal, _| set & bit(*signal) == 0);
        let threads = self.threads.select_mut(|tid, thread| {
            thread.pid == self.process.pid && only.is_none_or(|only| only == tid)
        });
        threads.for_each(|thread| thread.signals.pending &= !set);
    }

    fn enter_handler(&mut self, signal: i32, info: CStructBuilder) -> Result<(), Termination> {
        let action = self.process.signals.action(signal);
        if action.handler <= IGNORE {
            return Err(killed(signal));
        }
        if action.has(libc::SA_RESETHAND) {
            self.process.signals.actions.remove(&signal);
        }
        let extended = self.tracee.extended_state()?;
        let thread = self.threads.get_mut(&self.current).expect("the current thread exists");
        let (registers, signals) = (&mut thread.registers, &mut thread.signals);
        let top = match signals.stack {
            Some((start, size))
                if action.has(libc::SA_ONSTACK) && !signals.is_on_stack(registers.rsp) =>
            {
                start.wrapping_add(size)
            }
            _ => registers.rsp.wrapping_sub(RED_ZONE),
        };
        // The ABI requires the stack to be 16-byte aligned just before the return address is pushed.
        let address = (top.wrapping_sub(FRAME_SIZE as u64) & !15).wrapping_sub(8);
        let frame = CStructBuilder::default().words([action.restorer, 0, 0]);
        let frame = frame.words(signals.describe_stack(registers.rsp));
        let frame = frame.words(saved(registers).map(|register| *register)).u64(registers.cs);
        let frame = frame.pad_to(REGISTERS + 184).u64(address.wrapping_add(FLOATING_POINT as u64));
        let frame = frame.pad_to(MASK).u64(signals.mask_after_call.take().unwrap_or(signals.mask));
        match self.tracee.write(address, &frame.bytes(&info.0).pad_to(FRAME_SIZE).0) {
            Ok(()) => {}
            Err(SyscallError::Termination(end)) => return Err(end),
            Err(_) => return Err(killed(SIGSEGV)),
        }
        signals.interrupted.insert(address, extended);
        let itself = if action.has(libc::SA_NODEFER) { 0 } else { bit(signal) };
        signals.mask |= (action.mask | itself) & !UNBLOCKABLE;
        (registers.rip, registers.rsp, registers.rax) = (action.handler, address, 0);
        registers.rdi = signal as u64;
        (registers.rsi, registers.rdx) = (address + INFO as u64, address + CONTEXT as u64);
        registers.eflags &= !DIRECTION_FLAG;
        Ok(())
    }

    /// Replaces the thread's signal mask with the one at `address` until the current call returns. Does nothing if
    /// `address` is null.
    pub(super) fn replace_mask_during_call(&mut self, address: u64) -> SyscallResult<()> {
        if address != 0 && self.thread().call.wait.is_none() {
            let [mask] = self.tracee.read_words(address)?;
            let signals = &mut self.thread_mut().signals;
            signals.mask_after_call =
                Some(std::mem::replace(&mut signals.mask, mask & !UNBLOCKABLE));
        }
        Ok(())
    }

    /// Restores the signal mask after a system call that temporarily replaced it. If a signal interrupted the call, the
    /// mask is not restored until the handler has run.
    pub(crate) fn restore_mask_unless_interrupted(&mut self) {
        let was_interrupted = self.thread().registers.rax.cast_signed() == i64::from(-libc::EINTR);
        if !was_interrupted || self.due_signals() == 0 {
            let signals = &mut self.thread_mut().signals;
            signals.mask = signals.mask_after_call.take().unwrap_or(signals.mask);
        }
    }
}

impl Thread {
    /// If it is a signal handler that returns to `address` with this stack pointer, returns the registers of the code
    /// that it interrupted.
    pub(crate) fn interrupted_registers(
        &self,
        tracee: &Tracee,
        address: u64,
        stack_pointer: u64,
    ) -> Option<Registers> {
        /// `mov rax, SYS_rt_sigreturn; syscall`
        const RESTORER: [u8; 9] = [0x48, 0xc7, 0xc0, 0x0f, 0, 0, 0, 0x0f, 0x05];
        tracee.read(address, RESTORER.len()).ok().filter(|code| *code == RESTORER)?;
        let values: [u64; 18] =
            tracee.read_words(stack_pointer.wrapping_add(REGISTERS as u64 - 8)).ok()?;
        let mut registers = self.registers;
        saved(&mut registers).into_iter().zip(values).for_each(|(to, value)| *to = value);
        Some(registers)
    }
}

/// Builds the common header of a `siginfo`. The remaining fields depend on `code`, and are left for the caller to
/// append.
pub(crate) fn signal_info(signal: i32, code: i32) -> CStructBuilder {
    CStructBuilder::default().u32(signal.cast_unsigned()).u32(0).u32(code.cast_unsigned()).u32(0)
}

fn check_not_queued(pending: u64, signal: i32) -> SyscallResult<()> {
    if signal >= FIRST_REAL_TIME && pending & bit(signal) != 0 {
        return unsupported("to queue a real-time signal twice");
    }
    Ok(())
}

fn killed(signal: i32) -> Termination {
    match bit(signal) & STOPPING {
        0 => Termination::Killed(signal),
        _ => Termination::Unsupported(
            "a signal stopped one of its processes, which is not simulated".into(),
        ),
    }
}

/// The signal system calls.
impl Guest {
    pub(super) fn sigreturn(&mut self) -> SyscallResult {
        // The signal frame starts 8 bytes below the stack pointer, because the handler has popped its return address.
        let address = self.thread().registers.rsp.wrapping_sub(8);
        let frame = self.tracee.read(address, INFO).map_err(|_| killed(SIGSEGV))?;
        let thread = self.thread_mut();
        for (index, register) in saved(&mut thread.registers).into_iter().enumerate() {
            *register = field(&frame, REGISTERS + 8 * index, 8);
        }
        thread.signals.mask = field(&frame, MASK, 8) & !UNBLOCKABLE;
        let Some(extended) = thread.signals.interrupted.remove(&address) else {
            return unsupported("with a frame that it has moved or made up");
        };
        self.tracee.set_extended_state(&extended)?;
        Ok(self.thread().registers.rax)
    }

    pub(super) fn sigaction(&mut self, signal: i32, new: u64, old: u64) -> SyscallResult {
        if !(1..=64).contains(&signal) || (new != 0 && bit(signal) & UNBLOCKABLE != 0) {
            return fail(libc::EINVAL);
        }
        let SignalAction { handler, flags, restorer, mask } = self.process.signals.action(signal);
        if new != 0 {
            let [handler, flags, restorer, mask] = self.tracee.read_words(new)?;
            self.process
                .signals
                .actions
                .insert(signal, SignalAction { handler, flags, restorer, mask });
            self.discard_signals(self.process.signals.ignored(bit(signal)), None);
        }
        self.tracee.put(old, CStructBuilder::default().words([handler, flags, restorer, mask]))
    }

    pub(super) fn sigprocmask(&mut self, how: i32, new: u64, old: u64) -> SyscallResult {
        let before = self.thread().signals.mask;
        if new != 0 {
            let [set] = self.tracee.read_words(new)?;
            let mask = match how {
                libc::SIG_BLOCK => before | set,
                libc::SIG_UNBLOCK => before & !set,
                libc::SIG_SETMASK => set,
                _ => return fail(libc::EINVAL),
            };
            self.thread_mut().signals.mask = mask & !UNBLOCKABLE;
        }
        self.tracee.put(old, CStructBuilder::default().u64(before))
    }

    pub(super) fn sigpending(&self, to: u64) -> SyscallResult {
        let blocked = self.pending_signals(self.current) & self.thread().signals.mask;
        self.tracee.put(to, CStructBuilder::default().u64(blocked))
    }

    pub(super) fn sigsuspend(&mut self, mask: u64) -> SyscallResult {
        self.replace_mask_during_call(mask)?;
        self.sleep(WaitCondition::Time, None).map(|()| 0)
    }

    pub(super) fn sigtimedwait(&mut self, set: u64, info: u64, timeout: u64) -> SyscallResult {
        let [set] = self.tracee.read_words(set)?;
        let Some(signal) = first(self.pending_signals(self.current) & set & !UNBLOCKABLE) else {
            let timeout = self.tracee.read_time(timeout, 1)?;
            return self
                .sleep(WaitCondition::Signals(set & !UNBLOCKABLE), timeout)
                .and(fail(libc::EAGAIN));
        };
        let taken = self.take_signal(signal);
        self.tracee.put(info, taken.pad_to(INFO_SIZE))?;
        Ok(signal as u64)
    }

    pub(super) fn sigaltstack(&mut self, new: u64, old: u64) -> SyscallResult {
        let pointer = self.thread().registers.rsp;
        let before = self.thread().signals.describe_stack(pointer);
        if new != 0 {
            let [start, flags, size] = self.tracee.read_words(new)?;
            self.thread_mut().signals.stack = match int(flags) {
                _ if self.thread().signals.is_on_stack(pointer) => return fail(libc::EPERM),
                libc::SS_DISABLE => None,
                0 | libc::SS_ONSTACK if size < libc::MINSIGSTKSZ as u64 => {
                    return fail(libc::ENOMEM);
                }
                0 | libc::SS_ONSTACK => Some((start, size)),
                flags => return unsupported(format!("with the flags {flags:#x}")),
            };
        }
        self.tracee.put(old, CStructBuilder::default().words(before))
    }
}
