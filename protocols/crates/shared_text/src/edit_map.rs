//! A map keyed by edit ID. Each node numbers its edits consecutively, so the entries can be stored compactly in arrays.

use sim_protocol_parts::prelude::*;

use super::EditId;

const PAGE_SIZE: usize = 32;

/// A map that stores the entries for consecutive edit IDs together in fixed-size pages. A page is freed when it becomes
/// empty, so the map uses less memory as the text gets shorter.
#[derive(Clone, Hash, Debug)]
pub(super) struct EditMap<T> {
    pages: SortedMap<u64, Box<[Option<T>; PAGE_SIZE]>>,
    len: usize,
}

impl<T> Default for EditMap<T> {
    fn default() -> Self {
        Self { pages: SortedMap::new(), len: 0 }
    }
}

/// Returns the key of the page that holds `id`, and the index within that page.
fn locate(id: EditId) -> (u64, usize) {
    let page = u64::from(id.number) / PAGE_SIZE as u64;
    (page << 32 | u64::from(id.by.0), id.number as usize % PAGE_SIZE)
}

impl<T: Copy> EditMap<T> {
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, id: EditId) -> Option<&T> {
        let (page, index) = locate(id);
        self.pages.get(&page)?[index].as_ref()
    }

    /// Inserts `value` unless `id` is already present, and returns the stored value.
    pub(super) fn get_or_insert(&mut self, id: EditId, value: T) -> &T {
        let (page, index) = locate(id);
        let page = self.pages.entry(page).or_insert_with(|| Box::new([None; PAGE_SIZE]));
        self.len += usize::from(page[index].is_none());
        page[index].get_or_insert(value)
    }

    pub(super) fn remove(&mut self, id: EditId) {
        let (key, index) = locate(id);
        let Some(page) = self.pages.get_mut(&key) else { return };
        self.len -= usize::from(page[index].take().is_some());
        if page.iter().all(Option::is_none) {
            self.pages.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_value_is_kept_and_empty_pages_are_freed() {
        let ids = || {
            (0..100).cartesian_product(0..3).map(|(number, by)| EditId { number, by: NodeId(by) })
        };
        let mut map = EditMap::default();
        for id in ids() {
            assert_eq!(map.get(id), None);
            map.get_or_insert(id, id);
            assert_eq!(*map.get_or_insert(id, EditId::BEGINNING), id);
        }
        assert_eq!(map.len(), 300);
        for id in ids() {
            assert_eq!(map.get(id), Some(&id));
            map.remove(id);
            map.remove(id);
        }
        assert_eq!((map.len(), map.pages.len()), (0, 0));
    }
}
