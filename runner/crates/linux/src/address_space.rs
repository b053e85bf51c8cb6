//! Which addresses of a guest are mapped. We choose them ourselves, so that they depend neither on
//! the host's kernel nor on address space randomisation.

use std::collections::BTreeMap;
use std::ops::Range;

use crate::tracee::GUEST_END;

const MIB: u64 = 1 << 20;

/// The stack of the first thread. The gaps around it catch overflows.
pub(crate) const STACK: Range<u64> = GUEST_END - 9 * MIB..GUEST_END - MIB;

/// The vDSO is in the gap above the stack.
pub(crate) const VDSO: u64 = GUEST_END - MIB / 2;

/// New mappings are placed downwards from the end of this range.
const MAPPINGS: Range<u64> = 0x1_0000..STACK.start - MIB;

/// The address of an executable that is position-independent.
pub(crate) const PROGRAM_BASE: u64 = 0x1555_5555_4000;

#[derive(Default)]
pub(crate) struct AddressSpace {
    /// The end of each mapped range, by its start. Adjacent ranges are merged.
    mapped: BTreeMap<u64, u64>,
    /// The heap of `brk`.
    pub(crate) heap: Range<u64>,
}

impl AddressSpace {
    /// Whether a new mapping can be placed here.
    pub(crate) fn is_free(&self, start: u64, length: u64) -> bool {
        let end = start.saturating_add(length);
        let below = self.mapped.range(..end).next_back();
        MAPPINGS.start <= start && end <= MAPPINGS.end && below.is_none_or(|(_, end)| *end <= start)
    }

    /// The highest address at which this many bytes are free.
    pub(crate) fn find(&self, length: u64) -> Option<u64> {
        let mut top = MAPPINGS.end;
        for (start, end) in self.mapped.range(..top).rev() {
            if top.saturating_sub(*end) >= length {
                break;
            }
            top = *start;
        }
        top.checked_sub(length).filter(|start| *start >= MAPPINGS.start)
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
