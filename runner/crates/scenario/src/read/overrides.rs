//! Implements `--set path=value` by editing the source text. The result is an ordinary scenario, so error messages show
//! the overridden line.

use sim_yaml::{Node, Value};

use crate::error::ScenarioDiagnostic;
use crate::model::preset::{ALL, EXTENDS};
use crate::model::table::EACH;
use crate::read::splice::{self, follow, plain, quoted};
use crate::read::yaml;

/// The reason why an override could not be applied.
pub(crate) enum OverrideError {
    /// The override is invalid.
    Override(ScenarioDiagnostic),
    /// The scenario itself cannot be read.
    Scenario(ScenarioDiagnostic),
}

/// Applies an override of the form `path=value` to a scenario's text, replacing or adding that value.
pub(crate) fn apply(text: &str, given: &str) -> Result<String, OverrideError> {
    let refuse = |what: &str, help: &str| {
        Err(OverrideError::Override(ScenarioDiagnostic::new(what).help(help)))
    };
    let form = "write path=value, as in --set network.loss=2%";
    let Some((path, value)) = given.split_once('=') else {
        return refuse("missing `=` in this override", form);
    };
    let (path, value) = (path.trim(), value.trim());
    let keys: Vec<&str> = path.split('.').map(str::trim).collect();
    if keys.iter().any(|key| key.is_empty()) {
        return refuse("missing key in this override", form);
    }
    if value.is_empty() {
        return refuse("missing value in this override", form);
    }
    if value.contains(['\n', '\r']) {
        return refuse("the value must be on a single line", "write lists and maps in brackets");
    }
    let wanted = match yaml::parse(value) {
        Ok(node) => node,
        Err(_) if !value.starts_with(['[', '{', '\'', '"']) => match yaml::parse(&quoted(value)) {
            Ok(node) => node,
            Err(_) => return refuse("the value is not valid YAML", "put it in quotes"),
        },
        Err(_) => {
            let help = "close its brackets and quotes: [1, 2], { a: 1 }, 'x'";
            return refuse("the value is not valid YAML", help);
        }
    };
    let Some(written) = in_brackets(value, &wanted) else {
        let help = "write lists and maps in brackets: [1, 2], { a: 1 }";
        return refuse("the value cannot use YAML block style", help);
    };
    let tree = yaml::parse(text).map_err(OverrideError::Scenario)?;
    if let ["swarm", _, ..] = keys[..]
        && tree.get("swarm").and_then(Node::text) == Some(ALL)
    {
        return apply(&apply(text, &format!("swarm={{ {EXTENDS}: {ALL} }}"))?, given);
    }
    if keys == ["faults", EACH] && tree.get("faults").is_some_and(|it| it.entries().is_empty()) {
        return apply(text, &format!("faults={{ {EACH}: {written} }}"));
    }
    let splice = splice::set(text, &tree, &keys, &written).map_err(OverrideError::Override)?;
    let changed = splice.applied_to(text);
    // Parse the edited text to check that the value was really set, because YAML comments, anchors and block scalars
    // can interfere with the edit.
    let there = yaml::parse(&changed).ok();
    let there = there.as_ref().and_then(|tree| follow(tree, &keys));
    match there {
        Some(node) if node.says_the_same_as(&wanted) => Ok(changed),
        _ => refuse("the value cannot be set at this path", "edit the file instead"),
    }
}

/// Formats a value so that it is also valid inside a YAML flow collection (`[...]` or `{...}`). Returns `None` if the
/// value is a list or map in YAML's indented block style.
fn in_brackets(value: &str, node: &Node) -> Option<String> {
    match &node.value {
        Value::Null => Some("~".into()),
        Value::Scalar { text, quoted: false } if plain(text) => Some(text.clone()),
        Value::Scalar { quoted: false, .. } => Some(quoted(value)),
        Value::Scalar { text, .. } if plain(text) && text == value => Some(value.into()),
        // Some characters, such as line breaks, must be escaped.
        Value::Scalar { .. } => Some(sim_yaml::in_brackets(node)),
        Value::List(_) if value.starts_with('[') => Some(value.into()),
        Value::Map(_) if value.starts_with('{') => Some(value.into()),
        Value::List(_) | Value::Map(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(text: &str, given: &str) -> String {
        match apply(text, given) {
            Ok(text) => text,
            Err(OverrideError::Override(problem)) => format!("override: {problem:?}"),
            Err(OverrideError::Scenario(problem)) => format!("scenario: {problem:?}"),
        }
    }

    #[test]
    fn values_are_replaced_in_place() {
        assert_eq!(set("a: 1 # one\nb: 2\n", "a=3"), "a: 3 # one\nb: 2\n");
        assert_eq!(set("a: { b: 1, c: [x, y] }\n", "a.c=[z]"), "a: { b: 1, c: [z] }\n");
        assert_eq!(set("a: { b: 1 } # x\n", "a=5"), "a: 5 # x\n");
        assert_eq!(set("a:\n  b: 1\n  c: 2\nd: 3\n", "a={ c: 4 }"), "a: { c: 4 }\nd: 3\n");
        assert_eq!(set("a:\n- b\n- c\n", "a.1=d"), "a:\n- b\n- d\n");
        assert_eq!(set("a: >\n  folded\n  text\nb: 1\n", "a=new"), "a: new\nb: 1\n");
        assert_eq!(set("a: 'x' # y\n", "a=z"), "a: z # y\n");
        assert_eq!(set("a:\nb: 1\n", "a=z"), "a: z\nb: 1\n");
        assert_eq!(set("nodes: [A, B, # two\n  C]\n", "nodes=5"), "nodes: 5\n");
    }

    #[test]
    fn missing_keys_are_inserted() {
        assert_eq!(set("a: { b: 1 }\n", "a.c=2"), "a: { c: 2, b: 1 }\n");
        assert_eq!(set("a: {}\n", "a.c=2"), "a: { c: 2}\n");
        assert_eq!(set("a:\n  b: 1 # x\nd: 2\n", "a.c=2"), "a:\n  b: 1 # x\n  c: 2\nd: 2\n");
        assert_eq!(set("a: 1", "b.c.d=2%"), "a: 1\nb: { c: { d: 2% } }");
        assert_eq!(set("a:\nb: 1\n", "a.c=2"), "a: { c: 2 }\nb: 1\n");
        assert_eq!(
            set("f:\n  - crash: A\n    at: 1s\n  - heal: all\n", "f.0.until=2s"),
            "f:\n  - crash: A\n    at: 1s\n    until: 2s\n  - heal: all\n"
        );
    }

    #[test]
    fn special_characters_are_quoted() {
        assert_eq!(set("a: { b: x }\n", "a.b=A,B | C"), "a: { b: 'A,B | C' }\n");
        assert_eq!(set("a: { b: x }\n", "a.b=-500ms"), "a: { b: -500ms }\n");
        assert_eq!(set("a: 1\n", "b=it's so"), "a: 1\nb: 'it''s so'\n");
    }

    #[test]
    fn invalid_overrides_are_rejected() {
        for (text, given) in [
            ("a: 1\n", "a"),
            ("a: 1\n", "=1"),
            ("a: 1\n", "a="),
            ("a: 1\n", "a..b=1"),
            ("a: 1\n", "a.b=1"),
            ("a: [1]\n", "a.1=2"),
            ("a: [1]\n", "a.x=2"),
            ("a: [1]\n", "a=[1"),
            ("a: [1]\n", "a=- 1"),
            ("a: &x { c: 1 }\nb: *x\n", "b.c=2"),
            ("a: &x { c: 1 }\nb: *x\n", "a=2"),
            ("a: &x { c: 1 }\nb: { <<: *x }\n", "b.c=2"),
            ("a: 1\n", "a=x\ny"),
        ] {
            assert!(set(text, given).starts_with("override: "), "{text} {given}");
        }
        assert!(set("a: [", "a=1").starts_with("scenario: "));
    }
}
