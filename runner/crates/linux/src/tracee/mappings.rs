//! Asks the host which memory a tracee has. See `maps` and `pagemap` in proc(5).

use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;

use super::{GUEST_END, HIGH_ADDRESSES, Tracee};
use crate::abi::PAGE;

/// The size of the largest mapping whose page table is read.
const LARGEST_MAPPING: u64 = 64 << 30;

/// A range of a guest's memory with uniform permissions and origin.
pub(crate) struct Mapping {
    pub(crate) addresses: Range<u64>,
    pub(crate) is_readable: bool,
    pub(crate) is_writable: bool,
    pub(crate) is_executable: bool,
    pub(crate) is_shared: bool,
    /// Whether the pages come from a file, which may have no name.
    pub(crate) has_file: bool,
    /// The path of that file on the host.
    pub(crate) file: Option<PathBuf>,
    /// The position of the first byte in that file.
    pub(crate) offset: u64,
}

impl Mapping {
    fn parse(line: &str) -> Option<Self> {
        let number = |text| u64::from_str_radix(text, 16).ok();
        let mut fields = line.splitn(6, ' ');
        let ((start, end), flags) = (fields.next()?.split_once('-')?, fields.next()?);
        let [is_readable, is_writable, is_executable, is_shared] =
            ['r', 'w', 'x', 's'].map(|flag| flags.contains(flag));
        let (addresses, offset) = (number(start)?..number(end)?, number(fields.next()?)?);
        let name = fields.nth(2).map(str::trim_start).filter(|name| name.starts_with('/'));
        let file = name.filter(|name| !name.ends_with(" (deleted)")).map(PathBuf::from);
        Some(Self {
            addresses,
            is_readable,
            is_writable,
            is_executable,
            is_shared,
            has_file: name.is_some(),
            file,
            offset,
        })
    }

    pub(crate) const fn size(&self) -> u64 {
        self.addresses.end - self.addresses.start
    }

    /// Whether the mapping is too large to be searched for the pages in use, like the shadow memory of a sanitizer.
    pub(crate) const fn is_huge(&self) -> bool {
        self.size() > LARGEST_MAPPING
    }
}

impl Tracee {
    /// Returns the guest's mappings in the order of their addresses.
    pub(crate) fn mappings(&self) -> io::Result<Vec<Mapping>> {
        let is_of_guest = |Mapping { addresses, .. }: &Mapping| {
            addresses.start < GUEST_END || HIGH_ADDRESSES.contains(&(addresses.end - 1))
        };
        let text = fs::read_to_string(self.proc_file("maps")?)?;
        Ok(text.lines().filter_map(Mapping::parse).filter(is_of_guest).collect())
    }

    /// Returns the parts of a mapping that the process may have changed.
    pub(crate) fn touched_pages(&self, mapping: &Mapping) -> io::Result<Vec<Range<u64>>> {
        const PRESENT_OR_SWAPPED: u64 = 3 << 62;
        const FILE_OR_SHARED: u64 = 1 << 61;
        if mapping.is_huge() {
            return Err(io::Error::other("the mapping is too large"));
        }
        let is_touched = |entry: &u64| {
            entry & PRESENT_OR_SWAPPED != 0 && (mapping.is_shared || entry & FILE_OR_SHARED == 0)
        };
        let mut end = mapping.addresses.start;
        let mut entries = vec![0_u64; (mapping.size() / PAGE) as usize];
        File::open(self.proc_file("pagemap")?)?
            .read_exact_at(bytemuck::cast_slice_mut(&mut entries), end / PAGE * 8)?;
        let ranges = entries.chunk_by(|a, b| is_touched(a) == is_touched(b)).filter_map(|pages| {
            let start = end;
            end += pages.len() as u64 * PAGE;
            is_touched(&pages[0]).then_some(start..end)
        });
        Ok(ranges.collect())
    }

    /// Whether the process has not been reaped, so that its ID still refers to it.
    pub(crate) fn is_alive(&self) -> bool {
        self.watchdog.borrow().is_some()
    }

    fn proc_file(&self, name: &str) -> io::Result<String> {
        let path =
            self.pid().ok().filter(|_| self.is_alive()).map(|pid| format!("/proc/{pid}/{name}"));
        path.ok_or_else(|| io::Error::other("the process has ended"))
    }
}
