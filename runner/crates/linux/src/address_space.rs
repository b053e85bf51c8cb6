//! Tracks a guest's memory mappings. We choose the addresses ourselves, so that they depend neither on the host's
//! kernel nor on address space randomisation.

use std::collections::BTreeMap;
use std::ops::Range;

use sim_os::InodeId;

use crate::holes::ProtectedHoles;
use crate::rewriting::{CodeMapping, TrapTable};
use crate::thread::Tid;
use crate::tracee::{GUEST_END, HIGH_ADDRESSES};

const MIB: u64 = 1 << 20;

/// The address range of the main thread's stack. The unmapped gaps around it catch overflows.
pub(crate) const STACK: Range<u64> = GUEST_END - 9 * MIB..GUEST_END - MIB;

/// The address of the vDSO, which is placed in the gap above the stack.
pub(crate) const VDSO: u64 = GUEST_END - MIB / 2;

/// The address range available for new mappings. They are allocated from the top down.
const MAPPINGS: Range<u64> = 0x1_0000..STACK.start - MIB;

/// The load address of a position-independent executable.
pub(crate) const PROGRAM_BASE: u64 = 0x1555_5555_4000;

/// The object that backs a range of memory.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum MemoryBacking {
    /// The private memory of one process.
    Private(Tid),
    /// A shared anonymous mapping, identified by the number that it was assigned when it was created.
    Anonymous(u64),
    /// A System V shared memory segment.
    Segment(i32),
    File(InodeId),
    /// A private mapping of a file. Each page follows the file until the process writes to it.
    CopyOnWrite(InodeId),
}

impl MemoryBacking {
    /// Whether other processes that map the object see a write to it.
    pub(crate) const fn is_shared(self) -> bool {
        !matches!(self, Self::Private(_) | Self::CopyOnWrite(_))
    }
}

/// Identifies a byte of memory independently of the address at which each process maps it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct MemoryLocation {
    pub(crate) backing: MemoryBacking,
    pub(crate) offset: u64,
}

/// A mapped address range whose memory can be shared with other processes.
#[derive(Clone)]
pub(crate) struct SharedMapping {
    pub(crate) addresses: Range<u64>,
    pub(crate) first: MemoryLocation,
}

impl SharedMapping {
    pub(crate) const fn location_of(&self, address: u64) -> MemoryLocation {
        MemoryLocation {
            offset: self.first.offset + (address - self.addresses.start),
            ..self.first
        }
    }
}

#[derive(Clone, Default)]
pub(crate) struct AddressSpace {
    pub(crate) shared: Vec<SharedMapping>,
    /// Maps the start address of each mapped range to its end. Adjacent ranges are merged.
    mapped: BTreeMap<u64, u64>,
    pub(crate) traps: TrapTable,
    /// Only set while the disk is full.
    pub(crate) holes: Option<ProtectedHoles>,
    /// The heap that `brk` manages.
    pub(crate) heap: Range<u64>,
    /// The keys and values that the program got at its start. A debugger needs them to find its code.
    pub(crate) auxiliary_vector: Vec<u64>,
}

impl AddressSpace {
    /// Returns the value of a key, such as `AT_ENTRY`, in the auxiliary vector.
    pub(crate) fn auxiliary_value(&self, key: u64) -> Option<u64> {
        self.auxiliary_vector.chunks(2).find(|it| it[0] == key).map(|it| it[1])
    }

    /// Returns the code of the executable, as opposed to that of its libraries.
    pub(crate) fn program_code(&self) -> Option<&CodeMapping> {
        self.traps.mapping_at(self.auxiliary_value(libc::AT_ENTRY)?)
    }

    /// Returns whether the given range is unmapped and available for a new mapping.
    pub(crate) fn is_free(&self, start: u64, length: u64) -> bool {
        let end = start.saturating_add(length);
        let below = self.mapped.range(..end).next_back();
        [MAPPINGS, HIGH_ADDRESSES].iter().any(|area| area.start <= start && end <= area.end)
            && below.is_none_or(|(_, end)| *end <= start)
    }

    /// Returns the highest address at which `length` bytes are free.
    pub(crate) fn find(&self, length: u64) -> Option<u64> {
        self.find_below(MAPPINGS.end, length)
    }

    /// Returns the highest address at which `length` bytes are free and end at or below `top`.
    pub(crate) fn find_below(&self, mut top: u64, length: u64) -> Option<u64> {
        for (start, end) in self.mapped.range(..top).rev() {
            if top.saturating_sub(*end) >= length {
                break;
            }
            top = *start;
        }
        top.checked_sub(length).filter(|start| *start >= MAPPINGS.start)
    }

    /// Returns the number of mapped bytes.
    pub(crate) fn size(&self) -> u64 {
        self.mapped.iter().map(|(start, end)| end - start).sum()
    }

    /// Whether more than one thread may be able to see some of this memory.
    pub(crate) fn is_shared(&self) -> bool {
        self.traps.pauses.has_threads || self.shared.iter().any(|it| it.first.backing.is_shared())
    }

    /// Iterates over the shared mappings that overlap the given range.
    pub(crate) fn shared_within(
        &self,
        start: u64,
        length: u64,
    ) -> impl Iterator<Item = &SharedMapping> {
        let end = start.saturating_add(length);
        self.shared.iter().filter(move |it| it.addresses.start < end && start < it.addresses.end)
    }

    pub(crate) fn insert_shared(&mut self, start: u64, length: u64, first: MemoryLocation) {
        self.insert(start, length);
        self.shared.push(SharedMapping { addresses: start..start + length, first });
    }

    pub(crate) fn insert(&mut self, mut start: u64, length: u64) {
        self.remove(start, length);
        let end = self.mapped.remove(&(start + length)).unwrap_or(start + length);
        if let Some((below, _)) = self.mapped.range(..start).next_back().filter(|it| *it.1 == start)
        {
            start = *below;
        }
        self.mapped.insert(start, end);
    }

    pub(crate) fn remove(&mut self, start: u64, length: u64) {
        let end = start + length;
        self.traps.remove(&(start..end));
        for old in std::mem::take(&mut self.shared) {
            let Range { start: from, end: to } = old.addresses;
            let parts =
                [from..to.min(start), from.max(end)..to].into_iter().filter(|it| !it.is_empty());
            self.shared.extend(parts.map(|addresses| SharedMapping {
                first: old.location_of(addresses.start),
                addresses,
            }));
        }
        while let Some((&from, &to)) =
            self.mapped.range(..end).next_back().filter(|it| *it.1 > start)
        {
            self.mapped.remove(&from);
            if to > end {
                self.mapped.insert(end, to);
            }
            if from < start {
                self.mapped.insert(from, start);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ranges_are_merged_and_split_and_holes_are_reused() {
        let mut space = AddressSpace::default();
        for _ in 0..3 {
            space.insert(space.find(MIB).unwrap(), MIB);
        }
        let lowest = MAPPINGS.end - 3 * MIB;
        assert_eq!(space.mapped, BTreeMap::from([(lowest, MAPPINGS.end)]));
        space.remove(lowest + MIB, MIB);
        assert!(space.is_free(lowest + MIB, MIB) && !space.is_free(lowest + MIB, MIB + 1));
        assert_eq!(space.find(MIB), Some(lowest + MIB));
        assert_eq!(space.find(2 * MIB), Some(lowest - 2 * MIB));
        assert_eq!(space.find(GUEST_END), None);
    }
}
