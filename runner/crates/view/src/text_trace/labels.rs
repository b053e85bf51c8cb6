//! Abbreviates names to fit narrow columns while keeping them distinct.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

/// Maps names to their abbreviations.
#[derive(Default)]
pub(super) struct NameAbbreviations(BTreeMap<String, String>);

impl NameAbbreviations {
    /// Abbreviates the names to at most `room` characters, cutting the same part out of each name. If that would make
    /// two names identical, uses the shortest length at which they all remain distinct.
    pub(super) fn of(names: BTreeSet<String>, room: usize) -> Self {
        let longest = names.iter().map(|name| name.chars().count()).max().unwrap_or(0);
        for width in room.max(SHORTEST)..longest {
            for cut in [without_end, without_beginning, without_middle] {
                let labels: BTreeSet<String> = names.iter().map(|name| cut(name, width)).collect();
                if labels.len() == names.len() {
                    return Self(
                        names.into_iter().map(|name| (name.clone(), cut(&name, width))).collect(),
                    );
                }
            }
        }
        Self::default()
    }

    /// Returns the abbreviation for a name, or the name itself if there is none.
    pub(super) fn get<'a>(&'a self, name: &'a str) -> &'a str {
        self.0.get(name).map_or(name, String::as_str)
    }

    /// Abbreviates the list of node names that follows the arrow in an action such as `-> server1,server2`.
    pub(super) fn in_op<'a>(&self, op: &'a str) -> Cow<'a, str> {
        match op.rsplit_once(' ') {
            Some((sign, names)) if !self.0.is_empty() => {
                let names: Vec<&str> = names.split(',').map(|name| self.get(name)).collect();
                format!("{sign} {}", names.join(",")).into()
            }
            _ => op.into(),
        }
    }

    /// Formats an action to fit a column of the given width. If its list of receivers is too long, the list is replaced
    /// with the number of receivers. The list itself is then returned as the second value, to be shown in the details
    /// column.
    pub(super) fn in_column(&self, op: &str, width: usize) -> (String, Option<String>) {
        let whole = self.in_op(op);
        match op.rsplit_once(' ') {
            Some((sign, names)) if whole.chars().count() > width && names.contains(',') => {
                let count = names.split(',').count();
                (format!("{sign} {count} nodes"), Some(names.replace(',', ", ")))
            }
            _ => (whole.into_owned(), None),
        }
    }

    /// Returns the length of the longest abbreviation, or `None` if no names are abbreviated.
    pub(super) fn longest(&self) -> Option<usize> {
        self.0.values().map(|label| label.chars().count()).max()
    }
}

/// The minimum length of a useful abbreviation.
const SHORTEST: usize = 3;

fn without_end(name: &str, width: usize) -> String {
    cut(name, width - 1, 0, width)
}

fn without_beginning(name: &str, width: usize) -> String {
    cut(name, 0, width - 1, width)
}

fn without_middle(name: &str, width: usize) -> String {
    cut(name, (width - 1) / 2, width / 2, width)
}

/// If the name is longer than `width`, keeps only `first` leading and `last` trailing characters.
fn cut(name: &str, first: usize, last: usize, width: usize) -> String {
    let letters: Vec<char> = name.chars().collect();
    if letters.len() <= width {
        return name.to_owned();
    }
    let (first, last) = (&letters[..first], &letters[letters.len() - last..]);
    first.iter().chain(&['…']).chain(last).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_cut_where_they_are_alike() {
        let labels = |names: &[&str], room| {
            let set = names.iter().map(|name| (*name).to_owned()).collect();
            let labels = NameAbbreviations::of(set, room);
            names.iter().map(|name| labels.get(name).to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(labels(&["us-east-1a", "us-east-1b", "c1"], 6), ["…st-1a", "…st-1b", "c1"]);
        assert_eq!(labels(&["alpha-node", "beta-node"], 4), ["alp…", "bet…"]);
        assert_eq!(labels(&["a-node-1", "a-node-2", "b-node-1"], 3), ["a…1", "a…2", "b…1"]);
        assert_eq!(labels(&["x1yyyy", "x2yyyy", "xx1yyy"], 0), ["x1…", "x2…", "xx…"]);
        assert_eq!(labels(&["server1", "server2"], 7), ["server1", "server2"]);
        assert_eq!(labels(&["aaabaaa", "aaacaaa"], 3), ["aaab…", "aaac…"], "as long as it takes");
    }

    #[test]
    fn receiver_names_are_abbreviated() {
        let names = ["server1", "server2"].map(String::from);
        let labels = NameAbbreviations::of(names.into(), 4);
        assert_eq!(labels.in_op("-> server1,server2"), "-> …er1,…er2");
        assert_eq!(labels.in_op("x  server2"), "x  …er2");
        assert_eq!(labels.in_op("=> *"), "=> *");
        assert_eq!(labels.in_op("becomes"), "becomes");
    }

    #[test]
    fn receivers_without_room_in_their_column_are_named_in_the_text() {
        let labels = NameAbbreviations::default();
        let beside = |op, width| labels.in_column(op, width);
        assert_eq!(beside("-> A,B,C", 10), ("-> A,B,C".into(), None));
        let names = Some("server1, server2".to_owned());
        assert_eq!(beside("-> server1,server2", 10), ("-> 2 nodes".into(), names));
        assert_eq!(beside("-> us-east-1a", 10), ("-> us-east-1a".into(), None));
    }
}
