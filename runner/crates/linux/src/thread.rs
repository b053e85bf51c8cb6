//! A thread of a guest. It exists only here, as a set of registers.

use sim_os::Ticket;

use crate::address_space::Place;
use crate::calls::signals::ThreadSignals;
use crate::scheduler::Idleness;
use crate::tracee::Registers;

/// The id of a thread. That of the first one is also the id of the process.
pub(crate) type Tid = u32;

pub(crate) struct Thread {
    /// The id of its process.
    pub(crate) pid: Tid,
    pub(crate) registers: Registers,
    /// The floating-point and vector registers, while another thread's are in the processor.
    pub(crate) extended: Vec<u8>,
    /// The progress of the system call that it is in.
    pub(crate) call: Call,
    /// It does not run before this time, as if the host had descheduled it.
    pub(crate) not_before: u64,
    pub(crate) idleness: Idleness,
    /// The futex that is cleared and woken when it exits, or 0.
    pub(crate) exit_futex: u64,
    pub(crate) name: String,
    pub(crate) signals: ThreadSignals,
}

impl Thread {
    pub(crate) fn new(pid: Tid, registers: Registers, name: String) -> Self {
        Self {
            pid,
            registers,
            extended: Vec::new(),
            call: Call::default(),
            not_before: 0,
            idleness: Idleness::default(),
            exit_futex: 0,
            name,
            signals: ThreadSignals::default(),
        }
    }
}

/// What a system call remembers between attempts. A call that has to wait is executed again from
/// the start whenever its wait may be over.
#[derive(Default)]
pub(crate) struct Call {
    /// `None` during the first attempt, and while the thread is not in a call.
    pub(crate) wait: Option<Wait>,
    /// The time at which it times out.
    pub(crate) deadline: Option<u64>,
    /// The bytes that it has written so far.
    pub(crate) written: u64,
    /// The sync that it has started.
    pub(crate) ticket: Option<Ticket>,
    /// The process that it has started.
    pub(crate) child: Option<Tid>,
    /// The paths that it was given, if calls are traced.
    pub(crate) paths: Vec<String>,
}

/// What a thread waits for, besides its deadline and signals.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Wait {
    /// Nothing else.
    Time,
    /// Any change of the machine after this [count](sim_os::Machine::changes).
    Change(u64),
    /// The same, but signals do not interrupt it.
    Disk(u64),
    /// One of these signals, although they are blocked.
    Signals(u64),
    /// A wake-up of a futex that matches `bits`. Waiters are woken in order of `arrival`.
    Futex { place: Place, bits: u32, arrival: u64 },
    /// The end of a child process.
    Child,
    /// The process that borrows its memory, to execute a program or to end. Signals do not interrupt it.
    Vfork(Tid),
    /// Its futex has been woken, or its child has done what it waited for.
    Woken,
}
