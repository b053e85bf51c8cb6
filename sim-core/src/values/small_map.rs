//! A map for a few entries, stored as a sorted vector.

/// An ordered map for small collections off the hot path.
///
/// This type exists to reduce code size. `BTreeMap` generates about ten kilobytes of code for each combination of key
/// and value types, whereas this map generates a small fraction of that. The trade-off is that insertion takes linear
/// time unless keys are inserted in ascending order.
#[derive(Clone, Debug)]
pub(crate) struct SmallMap<K, V>(Vec<(K, V)>);

impl<K, V> Default for SmallMap<K, V> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<K: Ord, V> SmallMap<K, V> {
    pub(crate) fn get(&self, key: &K) -> Option<&V> {
        let index = self.search(key).ok()?;
        Some(&self.0[index].1)
    }

    pub(crate) fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let index = self.search(key).ok()?;
        Some(&mut self.0[index].1)
    }

    /// Sets the value of a key, replacing any earlier value.
    pub(crate) fn insert(&mut self, key: K, value: V) {
        match self.search(&key) {
            Ok(index) => self.0[index].1 = value,
            Err(index) => self.0.insert(index, (key, value)),
        }
    }

    /// Returns a mutable reference to the value for `key`, first inserting the default value if the key is missing.
    pub(crate) fn get_or_default(&mut self, key: K) -> &mut V
    where
        V: Default,
    {
        let index = self.search(&key).unwrap_or_else(|index| {
            self.0.insert(index, (key, V::default()));
            index
        });
        &mut self.0[index].1
    }

    fn search(&self, key: &K) -> Result<usize, usize> {
        self.0.binary_search_by(|(other, _)| other.cmp(key))
    }
}

#[cfg(test)]
mod tests {
    use super::SmallMap;

    #[test]
    fn keys_are_found_whatever_the_order_of_insertion() {
        let mut map = SmallMap::default();
        for (key, value) in [(5, 50), (1, 10), (3, 0), (3, 30)] {
            map.insert(key, value);
        }
        *map.get_or_default(2) += 20;
        *map.get_or_default(5) += 1;
        let found = [1, 2, 3, 4, 5].map(|key| map.get(&key).copied());
        assert_eq!(found, [Some(10), Some(20), Some(30), None, Some(51)]);
    }
}
