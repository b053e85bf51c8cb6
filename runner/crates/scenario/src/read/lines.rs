//! Finds the line numbers of a scenario's expectations.

use sim_yaml::Node;

use crate::read::yaml;

/// Returns the 1-based number of the line on which the property or coverage point `name` appears under `expect`. If it
/// is not there, returns the line of a top-level key with that name (such as `script`) or, failing that, the line of
/// `expect` itself.
pub fn line_of(text: &str, name: &str) -> usize {
    let Ok(tree) = yaml::parse(text) else { return 1 };
    let expect = tree.entry("expect");
    let named = expect.and_then(|(_, expect)| find(expect, name));
    let key = || tree.entry(name).or(expect).map(|(key, _)| key);
    let start = named.or_else(key).map_or(0, |node| node.span.start);
    1 + text[..start.min(text.len())].matches('\n').count()
}

/// Searches recursively for a key or value equal to `name`.
fn find<'t>(node: &'t Node, name: &str) -> Option<&'t Node> {
    let is_match = |node: &&Node| node.text() == Some(name);
    let below = || node.items().iter().find_map(|item| find(item, name));
    let entry =
        |(key, value): &'t (Node, Node)| Some(key).filter(is_match).or_else(|| find(value, name));
    Some(node).filter(is_match).or_else(below).or_else(|| node.entries().iter().find_map(entry))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_expectation_has_its_line() {
        let text = "\
protocol: raft
script:
  - { at: 1s, through: A, do: get x, expect: none }
expect:
  always: [one_vote_per_term, linearizable]
  eventually:
    reply: 2s
  sometimes:
    - leader_elected
";
        let names = ["linearizable", "reply", "leader_elected", "script", "no_panic"];
        assert_eq!(names.map(|name| line_of(text, name)), [5, 7, 9, 2, 4]);
        assert_eq!(line_of("a: [", "a"), 1);
    }
}
