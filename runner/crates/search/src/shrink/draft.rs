//! A scenario while it is being shrunk.

use std::collections::BTreeMap;

use sim_core::Duration;
use sim_yaml::{Node, Value, document, list, scalar};

use sim_scenario::{place, tree_of};

/// A scenario while it is being shrunk: the tree of its text, and a seed.
#[derive(Clone, Debug)]
pub(super) struct Draft {
    tree: Node,
    /// The seed to run.
    pub(super) seed: u64,
}

/// The key under which a line of the script notes the pause that it needs. It is not written to the scenario's text.
pub(super) const PAUSE: &str = "needs_pause";

/// The path to a value: keys, and indices of lists.
pub(super) type Path = Vec<Step>;

/// A step of a path.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Step {
    Key(String),
    Entry(usize),
}

impl Draft {
    /// The scenario of a text that was read before.
    pub(super) fn new(text: &str, seed: u64) -> Self {
        let mut tree = tree_of(text);
        each_node(&mut tree, &mut resolve_alias);
        Self { tree, seed }
    }

    /// The same with another seed.
    pub(super) fn with_seed(&self, seed: u64) -> Self {
        Self { seed, ..self.clone() }
    }

    /// The text, for the loader.
    pub(super) fn text(&self) -> String {
        let mut tree = self.tree.clone();
        let seeds = match self.seed.checked_add(1) {
            Some(next) => format!("{}..{next}", self.seed),
            None => format!("{}..{}", self.seed - 1, self.seed),
        };
        if let Some(run) = tree.get_mut("run") {
            run.set("seeds", Some(scalar(seeds)));
        }
        if let Some(Value::List(lines)) = tree.get_mut("script").map(|it| &mut it.value) {
            lines.iter_mut().for_each(|line| line.set(PAUSE, None));
        }
        document(tree.entries())
    }

    /// The value under a key of the scenario.
    pub(super) fn get(&self, key: &str) -> Option<&Node> {
        self.tree.get(key)
    }

    /// Whether there is such a key.
    pub(super) fn has(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    /// The same with another value under a key, or without the key.
    pub(super) fn with(&self, key: &str, value: Option<Node>) -> Self {
        let mut draft = self.clone();
        draft.tree.set(key, value);
        draft
    }

    /// The entries of a list.
    pub(super) fn list(&self, key: &str) -> &[Node] {
        self.get(key).map_or(&[], Node::items)
    }

    /// The same with another list; an empty list is removed.
    pub(super) fn with_list(&self, key: &str, items: Vec<Node>) -> Self {
        self.with(key, (!items.is_empty()).then(|| list(items)))
    }

    /// The value at a path.
    pub(super) fn at(&self, path: &[Step]) -> Option<&Node> {
        path.iter().try_fold(&self.tree, |node, step| match step {
            Step::Key(key) => node.get(key),
            Step::Entry(entry) => node.items().get(*entry),
        })
    }

    /// The text at a path.
    pub(super) fn text_at(&self, path: &[Step]) -> Option<&str> {
        self.at(path).and_then(Node::text)
    }

    /// The same with another value at a path, or without it. A map that becomes empty is removed too.
    pub(super) fn with_at(&self, path: &[Step], value: Option<Node>) -> Self {
        let mut draft = self.clone();
        put(&mut draft.tree, path, value);
        draft
    }

    /// The same with another scalar at a path.
    pub(super) fn with_text(&self, path: &[Step], text: impl Into<String>) -> Self {
        self.with_at(path, Some(scalar(text)))
    }

    /// Replaces the scalar at a path. Unlike [`with_text`](Self::with_text), it does not copy the scenario.
    pub(super) fn set_text(&mut self, path: &[Step], text: impl Into<String>) {
        put(&mut self.tree, path, Some(scalar(text)));
    }

    /// Every scalar below a key, with its path.
    pub(super) fn scalars(&self, key: &str) -> Vec<(Path, String)> {
        let mut found = Vec::new();
        self.walk(key, &mut |path, node| {
            found.extend(node.text().map(|text| (path.clone(), text.to_owned())));
            true
        });
        found
    }

    /// Visits the value under a key, and those below it. `visit` decides whether to go deeper.
    pub(super) fn walk(&self, key: &str, visit: &mut impl FnMut(&Path, &Node) -> bool) {
        if let Some(node) = self.get(key) {
            walk(node, &mut vec![Step::Key(key.into())], visit);
        }
    }

    /// The length of a run.
    pub(super) fn lasting(&self) -> Duration {
        length(self.at(&path(&["run", "for"]))).unwrap_or(Duration::ZERO)
    }

    /// The same with runs of this length.
    pub(super) fn lasting_for(&self, length: Duration) -> Self {
        self.with_text(&path(&["run", "for"]), length.to_string())
    }

    /// The same scenario without its flaw, if it has one.
    pub(super) fn without_flaw(&self) -> Option<Self> {
        self.flaw().map(|_| self.with_at(&path(&["config", "flaw"]), None))
    }

    /// The same scenario without faults and decisions.
    pub(super) fn without_faults(&self) -> Self {
        self.with("faults", None).with("schedule", None)
    }

    /// Whether the property is a goal of the scenario.
    pub(super) fn has_goal(&self, property: &str) -> bool {
        let goals = self.get("expect").and_then(|expect| expect.get("eventually"));
        goals.is_some_and(|goals| goals.get(property).is_some())
    }

    /// The flaw that the scenario switches on.
    pub(super) fn flaw(&self) -> Option<&str> {
        self.text_at(&path(&["config", "flaw"])).filter(|flaw| *flaw != "none")
    }

    /// The same in the usual form: keys in their usual order, and lists in order of time.
    pub(super) fn tidied(self) -> Self {
        let mut tidy = self;
        for list in ["script", "faults"] {
            let mut items = tidy.list(list).to_vec();
            items.sort_by_key(|item| length(item.get("at")));
            tidy = tidy.with_list(list, items);
        }
        let nodes = tidy.list("nodes").iter();
        let nodes = nodes.map(|node| match node.entries() {
            [(_, name)] => name.clone(),
            _ => node.clone(),
        });
        tidy = tidy.with_list("nodes", nodes.collect());
        if let Value::Map(entries) = &mut tidy.tree.value {
            entries.sort_by_key(|(key, _)| place(key));
        }
        tidy
    }

    /// The names of the nodes, in order.
    pub(super) fn nodes(&self) -> Vec<String> {
        let name = |node: &Node| {
            let name = node.text().or_else(|| node.get("name").and_then(Node::text));
            name.unwrap_or_default().to_owned()
        };
        self.list("nodes").iter().map(name).collect()
    }

    /// The same with nodes and clients renamed everywhere.
    pub(super) fn renamed(&self, names: &BTreeMap<String, String>) -> Self {
        fn words(text: &str, names: &BTreeMap<String, String>) -> String {
            let is_part = |c: char| c.is_alphanumeric() || c == '_' || c == '-';
            // `->` is not part of a name, though `-` may be.
            let text = text.replace("->", "\u{1}");
            let mut renamed = String::new();
            let mut rest = text.as_str();
            while let Some(first) = rest.chars().next() {
                let end = rest.find(|c| is_part(c) != is_part(first)).unwrap_or(rest.len());
                let (word, behind) = rest.split_at(end);
                renamed.push_str(names.get(word).map_or(word, String::as_str));
                rest = behind;
            }
            renamed.replace('\u{1}', "->")
        }
        let mut rename = |node: &mut Node| {
            if let Value::Scalar { text, .. } = &mut node.value
                && !is_generated(text)
            {
                *text = words(text, names);
            }
        };
        let mut draft = self.clone();
        for section in ["nodes", "groups", "faults", "script", "schedule"] {
            if let Some(node) = draft.tree.get_mut(section) {
                each_node(node, &mut rename);
            }
        }
        for (section, key) in [("expect", "core"), ("network", "links")] {
            if let Some(node) = draft.tree.get_mut(section).and_then(|it| it.get_mut(key)) {
                each_node(node, &mut rename);
            }
        }
        draft
    }
}

/// Whether a request is written as the arguments that generate it, so that its text cannot be changed.
pub(super) fn is_generated(request: &str) -> bool {
    request.contains(" [drawn ")
}

/// Changes a value, and all keys and values below it.
fn each_node(node: &mut Node, change: &mut impl FnMut(&mut Node)) {
    change(node);
    match &mut node.value {
        Value::List(items) => items.iter_mut().for_each(|item| each_node(item, change)),
        Value::Map(entries) => entries.iter_mut().for_each(|(key, value)| {
            each_node(key, change);
            each_node(value, change);
        }),
        Value::Null | Value::Scalar { .. } => {}
    }
}

/// Makes an alias a value of its own, so that a change at one place changes no other.
fn resolve_alias(node: &mut Node) {
    (node.borrowed, node.span) = (false, 0..0);
    if let Value::Scalar { text, quoted } = &mut node.value {
        // The writer restores the quotes that are needed.
        *quoted &= !is_a_word(text);
    }
}

/// The length or the time that a value gives.
pub(super) fn length(node: Option<&Node>) -> Option<Duration> {
    node?.text()?.parse().ok()
}

/// A path of keys.
pub(super) fn path(keys: &[&str]) -> Path {
    keys.iter().map(|key| Step::Key((*key).into())).collect()
}

/// The path to a key of a list's entry.
pub(super) fn entry(list: &str, number: usize, key: &str) -> Path {
    vec![Step::Key(list.into()), Step::Entry(number), Step::Key(key.into())]
}

/// Whether every YAML parser reads the unquoted text as text.
fn is_a_word(text: &str) -> bool {
    let others = ["true", "false", "null", "yes", "no", "on", "off", "y", "n"];
    text.starts_with(|c: char| c.is_alphabetic())
        && !others.contains(&text.to_ascii_lowercase().as_str())
}

fn walk(node: &Node, path: &mut Path, visit: &mut impl FnMut(&Path, &Node) -> bool) {
    if !visit(path, node) {
        return;
    }
    let mut below = |step: Step, node: &Node| {
        path.push(step);
        walk(node, path, visit);
        path.pop();
    };
    for (number, item) in node.items().iter().enumerate() {
        below(Step::Entry(number), item);
    }
    for (key, value) in node.entries() {
        below(Step::Key(key.text().unwrap_or_default().into()), value);
    }
}

fn put(node: &mut Node, path: &[Step], value: Option<Node>) {
    let [step, rest @ ..] = path else {
        if let Some(value) = value {
            *node = value;
        }
        return;
    };
    match (step, &mut node.value) {
        (Step::Key(key), Value::Map(_)) if rest.is_empty() => node.set(key, value),
        (Step::Key(key), Value::Map(_)) => {
            let Some(below) = node.get_mut(key) else { return };
            put(below, rest, value);
            if below.entries().is_empty() && matches!(below.value, Value::Map(_)) {
                node.set(key, None);
            }
        }
        (Step::Entry(entry), Value::List(items)) if *entry < items.len() => match value {
            None if rest.is_empty() => drop(items.remove(*entry)),
            value => put(&mut items[*entry], rest, value),
        },
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_map_goes_with_what_was_in_it() {
        let draft = Draft::new("a: { b: { c: 1 } }\nd: [{ e: 1, f: 2 }]\n", 0);
        assert!(!draft.with_at(&path(&["a", "b", "c"]), None).has("a"));
        let without = draft.with_at(&entry("d", 0, "e"), None);
        assert_eq!(without.text(), "a: { b: { c: 1 } }\nd:\n  - f: 2\n");
        assert_eq!(draft.with_at(&path(&["x", "y"]), None).text(), draft.text(), "there is none");
    }

    #[test]
    fn names_are_words_and_an_arrow_is_no_part_of_them() {
        let text = "nodes: [A, C]\nschedule:\n  - { message: A->C CAB#1, drop: true }\n";
        let names = [("A", "B"), ("C", "A"), ("c1", "c2")];
        let names = names.map(|(was, is)| (was.to_owned(), is.to_owned())).into();
        let renamed = Draft::new(text, 0).renamed(&names).text();
        assert!(renamed.starts_with("nodes: [B, A]\n"), "{renamed}");
        assert!(renamed.contains("message: B->A CAB#1"), "{renamed}");
    }

    #[test]
    fn quotes_stay_where_they_must() {
        let draft = Draft::new("a: 'B | C'\nb: 'true'\nc: '7'\nd: 'x: y'\n", 0);
        assert_eq!(draft.text(), "a: B | C\nb: 'true'\nc: '7'\nd: 'x: y'\n");
    }
}
