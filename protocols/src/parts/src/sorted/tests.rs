//! Tests the sorted-vector collections against the standard library's B-trees by applying the same pseudo-random
//! operations to both.

use std::ops::Bound::{Excluded, Included, Unbounded};

use crate::prelude::*;

/// Asserts that `$operation` gives the same result on the sorted vectors (`$pair.0`) and on the B-trees (`$pair.1`).
macro_rules! assert_same {
    ($pair:ident, |$name:pat_param| $operation:expr) => {{
        let $name = &mut $pair.0;
        let sorted = format!("{:?}", $operation);
        let $name = &mut $pair.1;
        assert_eq!(sorted, format!("{:?}", $operation), "{}", stringify!($operation));
    }};
}

/// Generates three deterministic pseudo-random numbers in `0..16` for each test step: an operation and two arguments.
fn steps() -> impl Iterator<Item = [u8; 3]> {
    (0..2000_u32).map(|step| [0, 1, 2_u8].map(|draw| (content(&(step, draw)) % 16) as u8))
}

#[test]
fn a_sorted_map_behaves_like_a_btree_map() {
    let mut maps = <([SortedMap<u8, u8>; 2], [BTreeMap<u8, u8>; 2])>::default();
    for [operation, key, value] in steps() {
        match operation {
            0 => assert_same!(maps, |[a, _]| a.remove(&key)),
            1 => assert_same!(maps, |[a, _]| (a.pop_first(), a.pop_last())),
            2 => assert_same!(maps, |[a, _]| a.retain(|_, other| *other != value)),
            3 => assert_same!(maps, |[a, b]| *b = a.split_off(&key)),
            4 => assert_same!(maps, |[a, b]| a.append(b)),
            5 => assert_same!(maps, |[a, b]| *b = a.iter().map(|(&k, &v)| (v, k)).collect()),
            6 => assert_same!(maps, |[a, _]| a.range_mut(key..).for_each(|(_, v)| *v ^= 1)),
            7..10 => assert_same!(maps, |[a, _]| a.entry(key).and_modify(|v| *v ^= 2).or_default()),
            _ => assert_same!(maps, |[a, _]| a.insert(key, value)),
        }
        assert_same!(maps, |[a, b]| (content(a), a < b, a == b, a.get(&value), &a, b));
        let bounds = |key| [Included(key), Excluded(key), Unbounded];
        for range in bounds(key).into_iter().cartesian_product(bounds(key + value + 1)) {
            assert_same!(maps, |[a, _]| a.range(range).rev().collect_vec());
        }
    }
}

#[test]
fn a_sorted_set_behaves_like_a_btree_set() {
    let mut sets = <([SortedSet<u8>; 2], [BTreeSet<u8>; 2])>::default();
    for [operation, x, y] in steps() {
        match operation {
            0..3 => assert_same!(sets, |[a, _]| a.remove(&x)),
            3 => assert_same!(sets, |[a, _]| (a.pop_first(), a.pop_last())),
            4 => assert_same!(sets, |[a, b]| *b = a.split_off(&x)),
            5 => assert_same!(sets, |[a, b]| a.extend(b.range(x..))),
            6 => assert_same!(sets, |[_, b]| *b = [x, y, x].into()),
            _ => assert_same!(sets, |[a, _]| a.insert(x)),
        }
        assert_same!(sets, |[a, b]| (content(a), a < b, a.contains(&y), &a, b));
        assert_same!(sets, |[a, b]| (a.is_subset(b), a.is_superset(b), a.is_disjoint(b)));
        assert_same!(sets, |[a, b]| a.union(b).collect_vec());
        assert_same!(sets, |[a, b]| a.intersection(b).collect_vec());
        assert_same!(sets, |[a, b]| a.difference(b).collect_vec());
    }
}
