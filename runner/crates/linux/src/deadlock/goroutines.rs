//! Finds the goroutines that wait for a `sync.Mutex` or a `sync.RWMutex`. No thread waits on their behalf.
//!
//! The layout is that of the struct `g` in Go's `runtime/runtime2.go`.

use std::io;

use crate::code::EmbeddedRuntime;
use crate::process::Process;
use crate::thread::Thread;
use crate::tracee::{Mapping, Registers, Tracee};

/// What reports call each goroutine. `allowed_lock_waits` can match it, like the name of a thread.
pub(super) const LABEL: &str = "a goroutine";

/// The offset of `sched.g`, which points to the struct itself.
const SELF_POINTER: u64 = 72;

/// The function in which a goroutine waits for a semaphore. Every program has it, because the runtime itself needs it.
const ACQUIRE: &str = "runtime.semacquire1";

/// The ends of the names of its callers that wait for a `WaitGroup` or for a file descriptor.
const IDLE_CALLERS: [&str; 2] = [".runtime_Semacquire", ".runtime_SemacquireWaitGroup"];

/// The number of frames that are examined.
const FRAMES: usize = 24;

/// The number of bytes of a stack that include the frames of the lock's own functions.
const LOCK_FRAMES_SIZE: u64 = 512;

/// The number of bytes that are searched at once.
const CHUNK: u64 = 1 << 18;

/// A goroutine that waits for a lock.
pub(super) struct WaitingGoroutine {
    pub(super) address: u64,
    /// The address of the semaphore within the lock.
    pub(super) semaphore: u64,
    stack: Stack,
}

/// The stack of a goroutine that is not running.
struct Stack {
    stack_pointer: u64,
    /// The return addresses, innermost first.
    callers: Vec<u64>,
    /// The word after each of them, where a function keeps its first argument.
    arguments: Vec<u64>,
    /// For a mutex, these bytes include the time at which the wait began.
    lock_frames: Vec<u8>,
}

impl Stack {
    fn read(tracee: &Tracee, address: u64) -> Option<Self> {
        // The field `sched.ret` has been removed, so the frame pointer is in one of two places.
        let [low, high, _, _, _, _, _, stack_pointer, _, _, _, _, newer, older] =
            tracee.read_words(address).ok()?;
        let used = (low..high).contains(&stack_pointer).then_some(stack_pointer..high)?;
        let mut frame = [newer, older].into_iter().find(|it| used.contains(it))?;
        let (mut callers, mut arguments) = (Vec::new(), Vec::new());
        while used.contains(&frame) && callers.len() < FRAMES {
            let [outer, caller, argument] = tracee.read_words(frame).ok()?;
            arguments.push(argument);
            callers.push(caller);
            frame = outer;
        }
        let size = LOCK_FRAMES_SIZE.min(high - stack_pointer);
        let lock_frames = tracee.read(stack_pointer, size as usize).ok()?;
        Some(Self { stack_pointer, callers, arguments, lock_frames })
    }
}

impl WaitingGoroutine {
    pub(super) fn still_waits(&self, tracee: &Tracee) -> bool {
        Stack::read(tracee, self.address).is_some_and(|now| {
            // The garbage collector can move a stack, which changes the pointers in it.
            let has_moved = now.stack_pointer != self.stack.stack_pointer;
            now.callers == self.stack.callers
                && (has_moved || now.lock_frames == self.stack.lock_frames)
        })
    }
}

/// Returns each goroutine that waits for a lock, with the names of its functions. There are none unless the program is in Go.
pub(super) fn waiting_for_locks<'a>(
    process: &Process,
    mut threads: impl Iterator<Item = &'a Thread>,
) -> io::Result<Vec<(WaitingGoroutine, Vec<String>)>> {
    let (tracee, table) = (&*process.tracee, &process.memory.borrow().traps);
    if !table.runtimes().any(|it| matches!(it, EmbeddedRuntime::Go(all) if all.contains(ACQUIRE))) {
        if threads.any(|it| runs_goroutine(tracee, it)) {
            return Err(io::Error::other(format!(
                "the Go program `{}` has no table of functions in a known format; build it without obfuscation or \
                 compression, or set `config.allowed_lock_waits: [goroutine]` to skip this check",
                process.executable
            )));
        }
        return Ok(Vec::new());
    }
    let name = |address: &u64| {
        let code = table.mapping_at(*address)?;
        let EmbeddedRuntime::Go(functions) = code.file.runtime()? else { return None };
        functions.name_at(code.offset_of(*address))
    };
    let found = self_pointers(tracee)?.into_iter().filter_map(|address| {
        let stack = Stack::read(tracee, address)?;
        let names = Vec::from_iter(stack.callers.iter().map_while(name));
        let lock = 1 + names.windows(2).position(|it| it[0] == ACQUIRE && may_take_lock(it[1]))?;
        let goroutine = WaitingGoroutine { address, semaphore: stack.arguments[lock], stack };
        Some((goroutine, names[lock + 1..].iter().map(ToString::to_string).collect()))
    });
    Ok(found.collect())
}

/// An unknown caller of [`ACQUIRE`] counts as a lock, so that renaming it cannot hide a deadlock.
fn may_take_lock(caller: &str) -> bool {
    !caller.starts_with("runtime.") && !IDLE_CALLERS.iter().any(|it| caller.ends_with(it))
}

/// Recognises Go even if its file is compressed. The current `g` is in a thread-local variable and, since Go 1.17, in `r14`.
fn runs_goroutine(tracee: &Tracee, thread: &Thread) -> bool {
    let Registers { r14, rsp, fs_base, .. } = thread.registers;
    let [local] = tracee.read_words(fs_base.wrapping_sub(8)).unwrap_or_default();
    [local, r14].into_iter().any(|address| {
        tracee.read_words(address).is_ok_and(|[low, high]| (low..high).contains(&rsp))
            && tracee.read_words(address + SELF_POINTER).is_ok_and(|[it]| it == address)
    })
}

/// Returns the addresses at which a `g` may begin. A stripped program has no symbol for the runtime's list of them.
fn self_pointers(tracee: &Tracee) -> io::Result<Vec<u64>> {
    let is_heap = |it: &&Mapping| it.is_readable && it.is_writable && !it.has_file && !it.is_huge();
    let mut found = Vec::new();
    for mapping in tracee.mappings()?.iter().filter(is_heap) {
        for pages in tracee.touched_pages(mapping)? {
            for start in pages.clone().step_by(CHUNK as usize) {
                let bytes = tracee.read(start, CHUNK.min(pages.end - start) as usize);
                let bytes = bytes.map_err(|_| io::Error::other("the heap cannot be read"))?;
                let words = bytes.as_chunks().0.iter().map(|it| u64::from_le_bytes(*it));
                let pairs = (start - SELF_POINTER..).step_by(8).zip(words);
                found.extend(pairs.filter(|(address, word)| address == word).map(|it| it.0));
            }
        }
    }
    Ok(found)
}
