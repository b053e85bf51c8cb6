//! A map keyed by edit ID. Each node numbers its edits consecutively, so the entries can be stored compactly in arrays.

use sim_protocol_parts::rows::grow_to;

use super::EditId;

const PAGE_SIZE: usize = 32;

type Page<T> = Box<[Option<T>; PAGE_SIZE]>;

/// A map that stores the entries for consecutive edit IDs together in fixed-size pages. A page is freed when it becomes
/// empty, so the map uses less memory as the text gets shorter.
#[derive(Clone, Hash, Debug)]
pub(super) struct EditMap<T> {
    /// Each node's pages. No vector ends with an empty element, so that equal maps have equal hashes.
    pages: Vec<Vec<Option<Page<T>>>>,
    len: usize,
}

impl<T> Default for EditMap<T> {
    fn default() -> Self {
        Self { pages: Vec::new(), len: 0 }
    }
}

/// Returns the indexes of the node, of its page that holds `id`, and of the entry within that page.
fn locate(id: EditId) -> (usize, usize, usize) {
    (id.by.index(), id.number as usize / PAGE_SIZE, id.number as usize % PAGE_SIZE)
}

impl<T: Copy> EditMap<T> {
    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, id: EditId) -> Option<&T> {
        let (node, page, index) = locate(id);
        self.pages.get(node)?.get(page)?.as_ref()?[index].as_ref()
    }

    /// Inserts `value` unless `id` is already present, and returns the stored value.
    pub(super) fn get_or_insert(&mut self, id: EditId, value: T) -> &T {
        let (node, page, index) = locate(id);
        let page = grow_to(grow_to(&mut self.pages, node), page);
        let page = page.get_or_insert_with(|| Box::new([None; PAGE_SIZE]));
        self.len += usize::from(page[index].is_none());
        page[index].get_or_insert(value)
    }

    pub(super) fn remove(&mut self, id: EditId) {
        let (node, number, index) = locate(id);
        let Some(pages) = self.pages.get_mut(node) else { return };
        let Some(Some(page)) = pages.get_mut(number) else { return };
        self.len -= usize::from(page[index].take().is_some());
        if page.iter().all(Option::is_none) {
            pages[number] = None;
            while pages.pop_if(|page| page.is_none()).is_some() {}
            while self.pages.pop_if(|pages| pages.is_empty()).is_some() {}
        }
    }
}

#[cfg(test)]
mod tests {
    use sim_protocol_parts::prelude::*;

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
