//! Recognises a thread of CPython that waits for a `threading.Lock` or a `threading.RLock`.
//!
//! The thread's C stack contains pointers to the lock and to a `PyThreadState`. They are found by validating each word.

use std::collections::BTreeSet;
use std::io;

use crate::abi::PAGE;
use crate::code::EmbeddedRuntime;
use crate::process::Process;
use crate::python_objects::{
    HEADER_EXTENSIONS, Object, field, is_known_header, text, tuple_contains,
};
use crate::thread::Thread;
use crate::tracee::{Registers, Tracee};
use crate::unflushed::Reader;

/// The number of words of the C stack that are searched.
const STACK_WORDS: usize = 192;

/// The offset in a lock object of the pointer to its semaphore or, in recent versions, of its `PyMutex`.
const LOCK: u64 = 16;

/// The names of the types of locks.
const PLAIN_LOCK: &str = "_thread.lock";
const LOCK_TYPES: [&str; 2] = [PLAIN_LOCK, "_thread.RLock"];

/// The value of a `PyMutex` that is locked and has waiters. Each of them has a semaphore on its own stack.
const HAS_PARKED_THREADS: u8 = 3;

/// The functions of `threading` that use a lock to wait for a notification, or for the end of a thread. Each comes with a private
/// name that it uses, which tells it from a function of the program.
const IDLE_FUNCTIONS: [(&str, &str); 3] = [
    ("wait", "_acquire_restore"),
    ("_wait_for_tstate_lock", "_tstate_lock"),
    ("_shutdown", "_shutdown_locks"),
];

/// The number of frames that are examined.
const FRAMES: usize = 24;

/// The offsets of some fields, according to the headers of a version.
struct Layout {
    /// `thread_id` in `PyThreadState`.
    thread_id: u64,
    /// The pointers that lead from there to the innermost frame.
    frame: &'static [u64],
    /// The pointers from a frame to that of its caller, and to its code object.
    caller: u64,
    code: u64,
    /// The fields of the code object with the function's name, and with the names that it uses.
    co_name: u64,
    co_names: u64,
    /// The characters of a string that is not ASCII.
    unicode_contents: u64,
}

const PYTHON_3_6: Layout = Layout {
    thread_id: 152,
    frame: &[24],
    caller: 24,
    code: 32,
    co_name: 104,
    co_names: 56,
    unicode_contents: 72,
};
const PYTHON_3_7: Layout = Layout { thread_id: 176, ..PYTHON_3_6 };
const PYTHON_3_8: Layout = Layout { co_name: 112, co_names: 64, ..PYTHON_3_7 };
const PYTHON_3_11: Layout = Layout {
    thread_id: 152,
    frame: &[56, 8],
    caller: 48,
    co_name: 120,
    co_names: 32,
    ..PYTHON_3_8
};
const PYTHON_3_12: Layout = Layout {
    thread_id: 136,
    frame: &[56, 0],
    caller: 8,
    code: 0,
    unicode_contents: 56,
    ..PYTHON_3_11
};
const PYTHON_3_13: Layout = Layout { thread_id: 152, frame: &[72], ..PYTHON_3_12 };

/// Each layout also applies to the versions up to the next one. Python 3.14 is the latest that has been checked.
const LAYOUTS: [Layout; 6] =
    [PYTHON_3_13, PYTHON_3_12, PYTHON_3_11, PYTHON_3_8, PYTHON_3_7, PYTHON_3_6];

/// A function on a thread's Python stack.
struct Function {
    name: String,
    /// The tuple of the attributes and global variables that it uses.
    used_names: u64,
}

impl Function {
    fn is_idle(&self, read: Reader<'_>) -> bool {
        IDLE_FUNCTIONS
            .iter()
            .any(|(name, used)| self.name == *name && tuple_contains(self.used_names, used, read))
    }
}

impl Layout {
    /// Returns the functions on a thread's Python stack, innermost first. Returns `None` unless `state` points
    /// to that thread's `PyThreadState`, and the interpreter has this layout.
    fn functions(&self, state: u64, thread: &Thread, read: Reader<'_>) -> Option<Vec<Function>> {
        field(state, self.thread_id, read).filter(|id| *id == thread.registers.fs_base)?;
        let innermost = self.frame.iter().try_fold(state, |it, offset| field(it, *offset, read));
        let frames = std::iter::successors(innermost, |it| field(*it, self.caller, read));
        let found = Vec::from_iter(frames.take(FRAMES).filter_map(|it| self.function(it, read)));
        (!found.is_empty()).then_some(found)
    }

    fn function(&self, frame: u64, read: Reader<'_>) -> Option<Function> {
        // Since 3.14, the lowest bits of the pointer are a tag.
        let code = Object::of_type("code", field(frame, self.code, read)? & !3, read)?;
        let name = text(code.field(self.co_name)?, self.unicode_contents, read)?;
        Some(Function { name, used_names: code.field(self.co_names)? })
    }
}

/// Fails if the process has a version of CPython whose locks would all be overlooked.
pub(super) fn require_known_objects(process: &Process) -> io::Result<()> {
    let traps = &process.memory.borrow().traps;
    // An extension module may be mistaken for CPython, but only the interpreter itself has a header size.
    let header_size = traps.runtimes().find_map(|runtime| match runtime {
        EmbeddedRuntime::Python { header_size, .. } => *header_size,
        EmbeddedRuntime::Go(_) => None,
    });
    if traps.has_cpython() && !header_size.is_some_and(is_known_header) {
        return Err(io::Error::other(format!(
            "the Python objects of `{}` have an unknown layout; use a standard or free-threaded build of CPython 3.6 to 3.14",
            process.executable
        )));
    }
    Ok(())
}

/// Given a thread that is in the call `futex`, returns its functions if it waits for a lock. In an unknown version, the list
/// is empty, and a thread that waits for a notification also counts.
pub(super) fn callers_of_lock(tracee: &Tracee, thread: &Thread) -> Option<Vec<String>> {
    let read: Reader<'_> = &|address, length| tracee.read(address, length).ok();
    let Registers { rdi: futex, rsp, rbx, rbp, r12, r13, r14, r15, .. } = thread.registers;
    let mut pointers = BTreeSet::from(tracee.read_words::<STACK_WORDS>(rsp).ok()?);
    pointers.extend([rbx, rbp, r12, r13, r14, r15]);
    pointers.retain(|it| it.is_multiple_of(8) && *it >= PAGE);
    let is_on_stack = futex.wrapping_sub(rsp) < 8 * STACK_WORDS as u64;
    let is_awaited = |lock: u64| lock == futex || is_on_stack && lock as u8 == HAS_PARKED_THREADS;
    let lock_type = pointers.iter().find_map(|it| type_of_lock(*it, is_awaited, read))?;
    let in_layout =
        |it: &Layout| pointers.iter().find_map(|state| it.functions(*state, thread, read));
    let functions = LAYOUTS.iter().find_map(in_layout).unwrap_or_default();
    // After its notification, `Condition.wait` takes its `RLock` again.
    let is_idle = lock_type == PLAIN_LOCK && functions.first().is_some_and(|it| it.is_idle(read));
    (!is_idle).then(|| functions.into_iter().map(|it| it.name).collect())
}

/// Returns the type of a lock whose field [`LOCK`] satisfies `is_awaited`, if `pointer` points to that lock or to that field.
fn type_of_lock(
    pointer: u64,
    is_awaited: impl Fn(u64) -> bool,
    read: Reader<'_>,
) -> Option<&'static str> {
    let offsets = HEADER_EXTENSIONS.map(|it| it + LOCK).into_iter();
    let mut candidates = offsets.flat_map(|it| [(pointer, it), (pointer.wrapping_sub(it), it)]);
    candidates.find_map(|(address, offset)| {
        let state = field(address, offset, read).filter(|it| is_awaited(*it))?;
        LOCK_TYPES.into_iter().find(|name| {
            Object::of_type(name, address, read).is_some_and(|it| it.field(LOCK) == Some(state))
        })
    })
}
