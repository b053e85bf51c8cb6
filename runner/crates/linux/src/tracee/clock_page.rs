//! A page that a worker shares with all its tracees, so that setting their clock takes no system call.
//!
//! One page is enough, because a worker runs one tracee at a time, and writes the time before each turn.

#![expect(unsafe_code, reason = "memory that another process shares has no safe interface")]

use std::cell::OnceCell;
use std::fs::File;
use std::io;
use std::os::fd::AsRawFd as _;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::atomic::{AtomicU64, Ordering};

use sim_text::host::HostFailure;

use crate::abi::PAGE;
use crate::calls::memory::READ_WRITE;
use crate::shared_memory::{memory_file, no_shared_memory};

type Words = [AtomicU64; PAGE as usize / 8];

thread_local! {
    static CURRENT: OnceCell<Rc<ClockPage>> = const { OnceCell::new() };
}

pub(crate) struct ClockPage {
    file: File,
    words: *mut Words,
}

impl ClockPage {
    pub(super) fn of_this_thread() -> Result<Rc<Self>, HostFailure> {
        CURRENT.with(|current| match current.get() {
            Some(page) => Ok(page.clone()),
            None => Self::new().map(|page| current.get_or_init(|| Rc::new(page)).clone()),
        })
    }

    fn new() -> Result<Self, HostFailure> {
        let file = memory_file("sim-clock")?;
        file.set_len(PAGE).map_err(no_shared_memory)?;
        let (anywhere, size) = (std::ptr::null_mut(), size_of::<Words>());
        // SAFETY: The kernel chooses an unused address, so no existing memory is affected.
        let address = unsafe {
            libc::mmap(anywhere, size, READ_WRITE, libc::MAP_SHARED, file.as_raw_fd(), 0)
        };
        if address == libc::MAP_FAILED {
            return Err(no_shared_memory(io::Error::last_os_error()));
        }
        Ok(Self { file, words: address.cast() })
    }

    /// Returns the path through which a tracee can open the page.
    pub(crate) fn path(&self) -> PathBuf {
        format!("/proc/{}/fd/{}", std::process::id(), self.file.as_raw_fd()).into()
    }

    /// Overwrites the first words of the page. Resuming a tracee is a system call, which makes them visible to it.
    pub(crate) fn write(&self, values: &[u64]) {
        self.words()
            .iter()
            .zip(values)
            .for_each(|(word, value)| word.store(*value, Ordering::Relaxed));
    }

    /// Returns the first words of the page.
    pub(super) fn read<const N: usize>(&self) -> [u64; N] {
        std::array::from_fn(|index| self.words()[index].load(Ordering::Relaxed))
    }

    const fn words(&self) -> &Words {
        // SAFETY: The page is aligned, and stays mapped until `self` is dropped. Its file never shrinks, and whatever a
        // tracee writes to it is a valid value.
        unsafe { &*self.words }
    }
}

impl Drop for ClockPage {
    fn drop(&mut self) {
        // SAFETY: `new` mapped this page, and no reference to it outlives `self`.
        unsafe { libc::munmap(self.words.cast(), size_of::<Words>()) };
    }
}
