//! One compose file, and the keys at which its tags `!reset` and `!override` discard what earlier files have set.
//!
//! The rules are those of `ResetProcessor` in compose-go's `loader/reset.go`.

use std::collections::BTreeMap;
use std::rc::Rc;

use sim_yaml::{Node, Tag, Value, YamlErrorKind};

use crate::Diagnostic;
use crate::context::Context;
use crate::item::Item;
use crate::source::Position;

/// A file whose variables have yet to be substituted.
pub(crate) struct ParsedFile {
    pub(crate) root: Node,
    pub(crate) start: Position,
    tagged: TaggedKeys,
}

/// A file whose variables have been substituted. It lacks the values that have the tag `!reset`.
#[derive(Clone)]
pub(crate) struct Document {
    pub(crate) root: Item,
    pub(crate) tagged: Rc<TaggedKeys>,
}

/// The keys of a map that have a tag, or that lead to one.
#[derive(Default)]
pub(crate) struct TaggedKeys {
    has_tag: bool,
    below: BTreeMap<String, Self>,
}

impl ParsedFile {
    pub(crate) fn new(start: Position) -> Result<Self, Diagnostic> {
        let (mut root, tags) = sim_yaml::read_with_tags(start.file_text()).map_err(|error| {
            let own = match error.kind {
                YamlErrorKind::SecondDocument => {
                    "put each document in its own file, and list the files under `config.compose`"
                }
                _ => "check the file with `docker compose config`",
            };
            let fix = error.kind.help().unwrap_or_else(|| own.into());
            start.at(error.span.start).diagnostic(error.kind.message("compose file"), fix)
        })?;
        if !matches!(root.value, Value::Map(_) | Value::Null) {
            return Err(not_a_compose_file(&start));
        }
        let mut tagged = TaggedKeys::default();
        // In this order, the removal of a value does not move any that has yet to be visited.
        for Tag { name, path, span, .. } in tags.iter().rev() {
            if !matches!(name.as_str(), RESET | OVERRIDE) {
                let fix = format!("write `{RESET}` or `{OVERRIDE}`, or put the value in quotes");
                return Err(start.at(span.start).diagnostic(format!("unknown tag `{name}`"), fix));
            }
            apply_tag(&mut root, path, name == RESET, Some(&mut tagged));
        }
        Ok(Self { root, start, tagged })
    }

    pub(crate) fn substitute(self, cx: &mut Context) -> Result<Document, Diagnostic> {
        let root = Item::new(cx, "".into(), &self.root, self.start)?;
        Ok(Document { root, tagged: self.tagged.into() })
    }
}

/// Records the tag at `path`, and removes its value if `is_reset`. A tag inside a list has no effect on earlier files.
fn apply_tag(node: &mut Node, path: &[usize], is_reset: bool, tagged: Option<&mut TaggedKeys>) {
    let Some((&index, rest)) = path.split_first() else {
        return tagged.into_iter().for_each(|it| it.has_tag = true);
    };
    let is_removed = is_reset && rest.is_empty();
    match &mut node.value {
        Value::List(items) if is_removed => drop(items.remove(index)),
        Value::List(items) => apply_tag(&mut items[index], rest, is_reset, None),
        Value::Map(entries) => {
            let (key, value) = &mut entries[index];
            let key = key.text().unwrap_or_default().to_owned();
            apply_tag(value, rest, is_reset, tagged.map(|it| it.below.entry(key).or_default()));
            if is_removed {
                entries.remove(index);
            }
        }
        Value::Null | Value::Scalar { .. } => unreachable!("a path leads through collections"),
    }
}

impl TaggedKeys {
    /// Returns `earlier`, which is the value at `path` that this file overrides, without the keys that have a tag.
    pub(crate) fn discard(&self, path: &[&str], earlier: &Item) -> Item {
        let tagged = path.iter().try_fold(self, |tagged, key| tagged.below.get(*key));
        let (Some(tagged), Ok(entries @ [_, ..])) = (tagged, earlier.entries()) else {
            return earlier.clone();
        };
        let is_kept = |entry: &&Item| !tagged.below.get(&*entry.key).is_some_and(|it| it.has_tag);
        let kept = entries.iter().filter(is_kept).map(|it| tagged.discard(&[&it.key], it));
        earlier.with_entries(kept.collect())
    }
}

pub(crate) fn not_a_compose_file(start: &Position) -> Diagnostic {
    start.diagnostic("this is not a compose file", "start it with `services:`")
}

const RESET: &str = "!reset";
const OVERRIDE: &str = "!override";
