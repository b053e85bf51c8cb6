//! Helpers for [`Subject::highlight`], which runs after every step and so must not scan a node's whole state.
//!
//! Pass values or `format_args!` to the writer, rather than strings. Nodes and keys only have the names that the
//! scenario gave them while the writer is formatting them.

pub use sim_core::subject::StateSummaryWriter;

use crate::prelude::*;
use crate::ring::place;

/// The number of keys of a process that the HTML view displays.
pub const MAX_KEYS: usize = 64;

/// The number of ring tokens of a process that the HTML view displays.
const MAX_TOKENS: usize = 1_024;

/// The number of items of a list that fit into a field or a cell.
const MAX_ITEMS: usize = 6;

/// Adds the first entries to the table of keys by node.
pub fn show_keys(
    highlights: &mut dyn StateSummaryWriter,
    entries: impl IntoIterator<Item = (impl fmt::Debug, impl fmt::Debug)>,
) {
    for (key, value) in entries.into_iter().take(MAX_KEYS) {
        highlights.key(&format_args!("{key:?}"), &value);
    }
}

/// Displays a ring, and the first of the keys that the node stores. A ring with too many tokens is left out, because a
/// subset of them would assign arcs to the wrong owners.
pub fn show_ring<'a>(
    highlights: &mut dyn StateSummaryWriter,
    tokens: impl IntoIterator<Item = (u64, impl fmt::Display)>,
    keys: impl IntoIterator<Item = &'a Key>,
) {
    let tokens: Vec<_> = tokens.into_iter().take(MAX_TOKENS + 1).collect();
    if tokens.len() > MAX_TOKENS {
        return highlights.field("ring", &format_args!("too many virtual nodes to draw"));
    }
    for (position, owner) in &tokens {
        highlights.ring_token(*position, owner);
    }
    for key in keys.into_iter().take(MAX_KEYS) {
        highlights.ring_key(place(key), &format_args!("{key:?}"));
    }
}

/// Prints the first few items of a collection with commas between them, or `none` if it is empty.
pub struct ShortList<T>(Vec<T>);

impl<T> ShortList<T> {
    /// Reads only as many items as are needed to print the list.
    pub fn of(items: impl IntoIterator<Item = T>) -> Self {
        Self(items.into_iter().take(MAX_ITEMS + 1).collect())
    }
}

impl<T: fmt::Debug> fmt::Debug for ShortList<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() {
            return f.write_str("none");
        }
        let more = if self.0.len() > MAX_ITEMS { ", …" } else { "" };
        write!(f, "{:?}{more}", self.0.iter().take(MAX_ITEMS).format(", "))
    }
}

#[cfg(test)]
mod tests {
    use super::ShortList;

    #[test]
    fn a_long_list_is_cut_off_without_being_read() {
        assert_eq!(format!("{:?}", ShortList::of(0..0)), "none");
        assert_eq!(format!("{:?}", ShortList::of(1..=6)), "1, 2, 3, 4, 5, 6");
        assert_eq!(format!("{:?}", ShortList::of(1..)), "1, 2, 3, 4, 5, 6, …");
    }
}
