//! In-memory storage for the contents of a sparse file.

use std::collections::BTreeMap;
use std::hash::{Hash, Hasher};
use std::ops::Range;
use std::sync::Arc;

use super::{FileOperation, put};

/// The unit in which space is allocated, as on ext4.
const PAGE: usize = 4_096;

/// The contents of a sparse file. A range that was never written reads as zeros, and takes no memory.
///
/// ```
/// use sim_core::internal::files::SparseFileContents;
///
/// let mut contents = SparseFileContents::default();
/// contents.write(1 << 30, b"end");
/// assert_eq!(contents.read((1 << 30) - 1, 10), b"\0end");
/// assert_eq!((contents.len(), contents.allocated()), ((1 << 30) + 3, 3));
/// ```
#[derive(Clone, Default, Debug)]
pub struct SparseFileContents {
    /// The allocated pages, keyed by page number. Each is stored only up to its last written byte. A clone shares
    /// the pages that neither side has changed.
    pages: BTreeMap<usize, Arc<Vec<u8>>>,
    length: usize,
}

impl SparseFileContents {
    /// The length in bytes, including holes.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.length
    }

    /// Whether the length is 0.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.length == 0
    }

    /// Returns the number of allocated bytes. This is the file's length, excluding any pages that were never written.
    #[must_use]
    pub fn allocated(&self) -> usize {
        let last = self.pages.keys().next_back();
        last.map_or(0, |&last| (self.pages.len() - 1) * PAGE + self.length_of(last))
    }

    /// Returns the offsets of the allocated pages of 4,096 bytes that overlap `range`.
    pub fn allocated_pages(&self, range: Range<usize>) -> impl Iterator<Item = usize> {
        let pages =
            if range.is_empty() { 0..0 } else { range.start / PAGE..range.end.div_ceil(PAGE) };
        self.pages.range(pages).map(|(number, _)| number * PAGE)
    }

    /// Reads up to `most` bytes, starting at offset `at`.
    #[must_use]
    pub fn read(&self, at: usize, most: usize) -> Vec<u8> {
        let mut bytes = vec![0; most.min(self.length.saturating_sub(at))];
        let end = at + bytes.len();
        for (number, page) in self.pages.range(at / PAGE..end.div_ceil(PAGE)) {
            let start = number * PAGE;
            let (from, to) = (at.max(start), end.min(start + page.len()));
            if from < to {
                bytes[from - at..to - at].copy_from_slice(&page[from - start..to - start]);
            }
        }
        bytes
    }

    /// Writes `bytes` at offset `at`, extending the file if necessary. The file is extended to `at` even if `bytes` is
    /// empty.
    pub fn write(&mut self, mut at: usize, mut bytes: &[u8]) {
        self.length = self.length.max(at + bytes.len());
        while !bytes.is_empty() {
            let (now, rest) = bytes.split_at(bytes.len().min(PAGE - at % PAGE));
            put(Arc::make_mut(self.pages.entry(at / PAGE).or_default()), at % PAGE, now);
            (at, bytes) = (at + now.len(), rest);
        }
    }

    /// Truncates the file, or extends it with a hole.
    pub fn set_len(&mut self, length: usize) {
        self.pages.split_off(&length.div_ceil(PAGE));
        if let Some(page) = self.pages.get_mut(&(length / PAGE)) {
            Arc::make_mut(page).truncate(length % PAGE);
        }
        self.length = length;
    }

    /// Returns the offset of each page within this file that may differ from that of `other`. It is quick if one is a clone
    /// of the other.
    ///
    /// ```
    /// # use sim_core::internal::files::SparseFileContents;
    /// let mut old = SparseFileContents::default();
    /// old.write(0, &[1; 5 * 4_096]);
    /// let mut new = old.clone();
    /// new.set_len(4_100);
    /// new.set_len(3 * 4_096);
    /// assert_eq!(Vec::from_iter(new.differing_pages(&old)), [4_096, 8_192]);
    /// ```
    pub fn differing_pages<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = usize> + 'a {
        let changed = self.pages.iter().filter(|(at, page)| other.pages.get(at) != Some(page));
        let holes = other.pages.range(..self.length.div_ceil(PAGE));
        let holes = holes.filter(|(at, _)| !self.pages.contains_key(at));
        changed.chain(holes).map(|(number, _)| number * PAGE)
    }

    /// Returns file operations that recreate this file under `name`, with one write for each contiguous range of pages.
    #[must_use]
    pub fn calls(&self, name: &str) -> Vec<FileOperation> {
        let mut runs = vec![(0, Vec::new())];
        for (&number, page) in &self.pages {
            if runs.last().is_some_and(|(at, bytes)| at + bytes.len() < number * PAGE) {
                runs.push((number * PAGE, Vec::new()));
            }
            let (at, bytes) = runs.last_mut().expect("there is a first run");
            bytes.extend(&page[..]);
            bytes.resize(number * PAGE + self.length_of(number) - *at, 0);
        }
        let ends_with_hole = runs.last().is_some_and(|(at, bytes)| at + bytes.len() < self.length);
        let hole = ends_with_hole
            .then(|| FileOperation::Truncate { file: name.into(), length: self.length });
        let write = |(at, bytes)| FileOperation::Write { file: name.into(), at, bytes };
        runs.into_iter().map(write).chain(hole).collect()
    }

    /// Returns how many bytes of the page lie within the file.
    fn length_of(&self, page: usize) -> usize {
        PAGE.min(self.length - page * PAGE)
    }
}

/// A hole hashes the same as explicitly written zeros, so that an exhaustive search treats the two as the same state.
impl Hash for SparseFileContents {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        for (number, page) in &self.pages {
            if let Some(last) = page.iter().rposition(|byte| *byte != 0) {
                (true, number, &page[..=last]).hash(hasher);
            }
        }
        (false, self.length).hash(hasher);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::contract::files::RecoveredFiles;
    use crate::values::hash::content;
    use crate::values::rng::RngKey;

    #[test]
    fn a_sparse_file_behaves_as_a_dense_one() {
        for seed in 0..100 {
            let mut draw = RngKey::new(seed).draw();
            let mut offset = |pages| (draw.index(pages) * PAGE + draw.index(5)).saturating_sub(2);
            let (mut sparse, mut dense) = (SparseFileContents::default(), Vec::new());
            for step in 1..12_u8 {
                let (at, length) = (offset(9), offset(3));
                if step % 3 == 0 {
                    sparse.set_len(at);
                    dense.resize(at, 0);
                } else {
                    sparse.write(at, &vec![step; length]);
                    put(&mut dense, at, &vec![step; length]);
                }
                let (at, most) = (offset(9), offset(9));
                assert!(
                    sparse.read(at, most) == dense[at.min(dense.len())..dense.len().min(at + most)]
                );
            }
            let mut files = RecoveredFiles::default();
            sparse.calls("a").iter().for_each(|call| files.apply(call));
            assert!(files.read("a") == Some(&dense), "seed {seed}");
            let mut filled = SparseFileContents::default();
            filled.write(0, &dense);
            assert_eq!(content(&sparse), content(&filled), "seed {seed}");
            assert_eq!((filled.allocated(), filled.calls("a").len()), (dense.len(), 1));
        }
    }

    #[test]
    fn a_hole_is_not_stored() {
        let mut contents = SparseFileContents::default();
        contents.write(PAGE << 10, &[1]);
        contents.set_len(1 << 30);
        assert_eq!(contents.allocated(), PAGE);
        let calls: Vec<String> = contents.calls("a").iter().map(|it| format!("{it:?}")).collect();
        let expected =
            ["a at 0: 0 bytes", "a at 4194304: 4096 bytes", "truncate a to 1073741824 bytes"];
        assert_eq!(calls, expected);
    }
}
