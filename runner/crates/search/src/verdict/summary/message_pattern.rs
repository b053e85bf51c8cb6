//! Reduces a violation's message to the words that it shares with other occurrences of the same failure. Only reports
//! use the result, to group runs. No verdict depends on it.

use std::collections::BTreeSet;

/// Returns the first line of `message`, with one `_` for each name, number or list of them.
pub(super) fn pattern(message: &str, nodes: &BTreeSet<String>) -> String {
    let line = message.lines().next().unwrap_or_default();
    let words = line.split(|letter: char| !letter.is_alphanumeric() && !"_-".contains(letter));
    let mut pattern = Vec::new();
    for word in words.filter(|word| !word.is_empty()) {
        // The keys of random workloads are single letters, or have a number.
        let varies =
            nodes.contains(word) || word.len() == 1 || word.contains(|it: char| it.is_numeric());
        match (varies, &pattern[..]) {
            (true, [.., "_"]) => {}
            (true, [.., "_", "and"]) => pattern.truncate(pattern.len() - 1),
            (true, _) => pattern.push("_"),
            // A noun after a number may be singular or plural.
            (false, [.., "_"]) => pattern.push(word.strip_suffix('s').unwrap_or(word)),
            (false, _) => pattern.push(word),
        }
    }
    pattern.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_names_and_numbers_may_differ() {
        let nodes = ["pool", "shop", "A", "B"].map(String::from).into();
        let same = |one, other| pattern(one, &nodes) == pattern(other, &nodes);
        assert!(same("pool lost 1 write of x at 1.5s", "A lost 12 writes of k7 at 30ms\ndetails"));
        assert!(same("A and B lead term 3", "A, shop and pool lead term 14"));
        assert!(!same("c1#1 get x: expected 1, got absent", "c1#1 get x: expected 1, got 2"));
        assert!(!same("A voted twice", "A forgot its vote"));
    }
}
