//! The unique ID workload.

use std::collections::BTreeMap;

use super::{Anomaly, Finding, Report};

/// Checks that an ID generator never returns the same ID twice, as Jepsen's `unique-ids` checker does.
///
/// ```
/// use sim_core::internal::check::workload::UniqueIdChecker;
///
/// let mut ids = UniqueIdChecker::default();
/// [7, 8].into_iter().for_each(|id| ids.add(id));
/// assert!(ids.report().violations.is_empty());
/// ```
#[derive(Debug, Default)]
pub struct UniqueIdChecker(Vec<u32>);

impl UniqueIdChecker {
    /// Adds an identifier that an operation returned.
    pub fn add(&mut self, id: u32) {
        self.0.push(id);
    }

    /// Checks that no identifier was returned twice.
    #[must_use]
    pub fn report(&self) -> Report {
        let mut first: BTreeMap<u32, u32> = BTreeMap::new();
        let mut twice: BTreeMap<u32, Finding> = BTreeMap::new();
        for (index, &value) in (0..).zip(&self.0) {
            let before = *first.entry(value).or_insert(index);
            if before != index {
                let finding = || Finding::new(Anomaly::Repeated { value }, [before, index]);
                twice.entry(value).or_insert_with(finding);
            }
        }
        let untested = self.0.is_empty().then_some("no identifier was generated");
        Report { violations: twice.into_values().collect(), notes: Vec::new(), untested }
    }
}
