//! Finds text in the memory of a process, whichever runtime has put it there.

use std::io;
use std::ops::Range;

use crate::abi::PAGE;
use crate::address_space::STACK;
use crate::process::Process;
use crate::termination::{SyscallError, Termination};
use crate::tracee::Tracee;

/// A copy of the private memory of a process, which stays the same while the process continues.
pub(super) struct MemoryCopy {
    /// A fork that never runs, so the host only copies the pages that the process changes.
    tracee: Tracee,
    /// The arguments and the environment, which no buffer contains.
    arguments: Range<u64>,
}

impl MemoryCopy {
    pub(super) fn of(process: &Process) -> Result<Self, Termination> {
        // The loader puts the strings between these random bytes and the end of the stack.
        let memory = process.memory.borrow();
        let random = memory.auxiliary_vector.chunks(2).find(|it| it[0] == libc::AT_RANDOM);
        let arguments = random.map_or(STACK.end, |it| it[1])..STACK.end;
        Ok(Self { tracee: process.tracee.fork()?, arguments })
    }

    /// Whether the process had itself stored `bytes` at `address`. A constant in its executable does not count.
    pub(super) fn had_stored(&self, address: u64, bytes: &[u8]) -> io::Result<bool> {
        let is_same = self.tracee.read(address, bytes.len()).is_ok_and(|it| it == bytes);
        Ok(is_same && self.changed_ranges()?.iter().any(|it| it.contains(&address)))
    }

    /// Returns the first text that `is_wanted` accepts. A text includes its newline, if it has one.
    pub(super) fn find(&self, is_wanted: &dyn Fn(&str) -> bool) -> io::Result<Option<String>> {
        for range in self.changed_ranges()? {
            let bytes = self.tracee.read(range.start, (range.end - range.start) as usize);
            let bytes = bytes.map_err(|_: SyscallError| io::Error::other("it cannot be read"))?;
            // A buffer that fills whole pages may directly follow another, whose text would hide the start of a line.
            let page_starts = bytes.chunks(PAGE as usize).filter(|page| page[0] != 0);
            let page_starts = page_starts.filter_map(|page| texts(page).next());
            if let Some(text) = texts(&bytes).chain(page_starts).find(|it| is_wanted(it)) {
                return Ok(Some(text.into()));
            }
        }
        Ok(None)
    }

    fn changed_ranges(&self) -> io::Result<Vec<Range<u64>>> {
        let mut ranges = Vec::new();
        for mapping in self.tracee.mappings()? {
            if mapping.is_readable
                && mapping.is_writable
                && !mapping.is_shared
                && !mapping.is_huge()
            {
                ranges.extend(self.tracee.touched_pages(&mapping)?);
            }
        }
        for range in ranges.iter_mut().filter(|it| self.arguments.contains(&(it.end - 1))) {
            range.end = self.arguments.start.max(range.start);
        }
        Ok(ranges)
    }
}

/// Splits bytes after each newline, and at everything that a line of a log would not contain.
fn texts(bytes: &[u8]) -> impl Iterator<Item = &str> {
    let is_binary = |byte: &u8| byte.is_ascii_control() && !b"\t\n\r\x1b".contains(byte);
    let pieces = bytes.split(is_binary).filter(|it| !it.is_empty()).flat_map(<[u8]>::utf8_chunks);
    pieces.flat_map(|it| it.valid().split_inclusive('\n'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_found_between_other_data() {
        let bytes = b"\0\x01one\ntwo\xff\xfe\x1b[1mgr\xc3\xbcn\r\n\0\0";
        assert_eq!(Vec::from_iter(texts(bytes)), ["one\n", "two", "\x1b[1mgrün\r\n"]);
    }
}
