//! Conflict resolution for concurrent writes.

use sim_protocol_parts::prelude::*;

use super::Siblings;

/// How a node combines concurrent writes into the values that it returns.
///
/// The result depends only on the set of writes, and reads do not modify that set. Nodes with the same writes therefore
/// return the same values, regardless of arrival order.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum ConflictResolution {
    /// Returns all values, leaving the conflict to the client.
    Siblings,
    /// Returns the sum of the values. If any is a word or a negative number, returns the values themselves instead.
    Sum,
    /// Returns the value with the latest timestamp. Clients never see the other values.
    LastWriter,
}

impl ConflictResolution {
    /// Resolves the conflict between the concurrent writes in `siblings`, and returns the resulting values in ascending
    /// order.
    #[must_use]
    pub fn values(self, siblings: &Siblings) -> Vec<u64> {
        let mut values: Vec<u64> = siblings.iter().filter_map(|write| write.value).collect();
        match self {
            Self::Siblings => values.sort_unstable(),
            Self::Sum if values.iter().any(|it| StoredValue::of(*it).is_word()) => {
                values.sort_unstable();
            }
            Self::Sum => {
                let sum = values.into_iter().reduce(u64::saturating_add);
                values = sum.into_iter().collect();
            }
            Self::LastWriter => {
                values = siblings.newest().and_then(|write| write.value).into_iter().collect();
            }
        }
        values
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::write;
    use super::*;

    #[test]
    fn resolution_does_not_depend_on_arrival_order() {
        let writes = [write(0, 1, Some(5)), write(1, 1, Some(3)), write(2, 1, None)];
        let (mut one, mut other) = (Siblings::default(), Siblings::default());
        writes.iter().for_each(|write| one.apply(write, None));
        writes.iter().rev().for_each(|write| other.apply(write, None));
        for (resolve, values) in [
            (ConflictResolution::Siblings, vec![3, 5]),
            (ConflictResolution::Sum, vec![8]),
            // The timestamps are equal, so the write from the node with the highest ID wins. That write deleted the
            // key.
            (ConflictResolution::LastWriter, vec![]),
        ] {
            assert_eq!(resolve.values(&one), values, "{resolve:?}");
            assert_eq!(resolve.values(&other), values, "{resolve:?}");
            assert!(resolve.values(&Siblings::default()).is_empty());
        }
        one.apply(&write(3, 1, Some(u64::MAX)), None);
        assert_eq!(ConflictResolution::Sum.values(&one), [u64::MAX]);
    }
}
