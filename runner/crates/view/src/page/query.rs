//! The URL of an interactive timeline. It encodes the seed and every change that the user has made to the run, so the
//! browser's Back button undoes the last change.

use sim_scenario::{AddedScenarioEntry, LISTS};

/// The parsed query string.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct PageQuery {
    /// A seed that overrides the one from the command line.
    pub(crate) seed: Option<u64>,
    /// The user's changes, oldest first.
    pub(crate) changes: Vec<AddedScenarioEntry>,
    /// Whether the user has just made the last change, which must then leave the run before it as it was.
    pub(crate) has_new_change: bool,
    /// The file to which the run was just saved.
    pub(crate) saved: Option<String>,
}

impl PageQuery {
    /// Parses a query string such as `faults=crash%3A+A&seed=12`. Unknown keys are ignored.
    pub fn read(query: &str) -> Self {
        let mut address = Self::default();
        for (key, value) in form_urlencoded::parse(query.as_bytes()) {
            match key.as_ref() {
                "seed" => address.seed = value.parse().ok(),
                "new" => address.has_new_change = true,
                "saved" => address.saved = Some(value.into_owned()),
                key => {
                    let list = LISTS.into_iter().find(|list| *list == key);
                    let added = list.map(|to| AddedScenarioEntry { to, entry: value.into_owned() });
                    address.changes.extend(added);
                }
            }
        }
        address
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_names_the_seed_and_the_changes_in_their_order() {
        let read = PageQuery::read("seed=7&faults=crash%3A+A&other=1&schedule=x%26y&new");
        let added = |to, entry: &str| AddedScenarioEntry { to, entry: entry.into() };
        let changes = vec![added("faults", "crash: A"), added("schedule", "x&y")];
        assert_eq!(read, PageQuery { seed: Some(7), changes, has_new_change: true, saved: None });
    }
}
