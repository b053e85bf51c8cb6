//! Parses YAML. Only this module uses the YAML library, which makes the library easy to replace.
//!
//! The library is only used to build a tree with source positions, and the caller interprets that tree. Any error from
//! the library is therefore a syntax error, which `explain` converts to a [`YamlErrorKind`].

mod error_kind;
mod errors;

use std::fmt;
use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::options::{AliasLimits, NonFiniteFloatPolicy};
use serde_saphyr::{Location, Spanned, Tagged};

pub use self::error_kind::YamlErrorKind;
use self::errors::explain;
use crate::tree::{Node, Value};

/// A YAML syntax error.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct YamlSyntaxError {
    /// The byte range of the error in the source.
    pub span: Range<usize>,
    /// What is wrong.
    pub kind: YamlErrorKind,
    /// The edits that fix the error. Empty if it cannot be fixed automatically.
    pub correction: Vec<TextEdit>,
}

/// A byte range and its replacement text.
pub type TextEdit = (Range<usize>, String);

/// A tag that the application defines, such as `!reset`, on a value of a list or a map.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Tag {
    /// The tag, with its exclamation mark.
    pub name: String,
    /// The index of each item or entry on the way from the root to the value.
    pub path: Vec<usize>,
    /// The [position](Node::span) of the value.
    pub span: Range<usize>,
}

/// Parses one document.
///
/// # Errors
///
/// Returns an error if the text is not valid YAML, has a [`Tag`], or exceeds the limits on size or nesting depth.
pub fn read(text: &str) -> Result<Node, YamlSyntaxError> {
    on_large_stack(text, false).map(|(node, _)| node)
}

/// Like [`read`], but accepts tags, and lists them in the order of the tree. The tag of a collection precedes those inside it.
///
/// # Errors
///
/// Returns an error if the text is not valid YAML, or if it exceeds the limits on size or nesting depth.
pub fn read_with_tags(text: &str) -> Result<(Node, Vec<Tag>), YamlSyntaxError> {
    on_large_stack(text, true)
}

/// The parser is recursive, so it runs on a thread with a large stack.
fn on_large_stack(text: &str, allows_tags: bool) -> Result<(Node, Vec<Tag>), YamlSyntaxError> {
    thread::scope(|scope| {
        let reader = thread::Builder::new().stack_size(STACK);
        match reader.spawn_scoped(scope, || tree(text, allows_tags)) {
            Ok(reader) => reader.join().unwrap_or_else(|panic| resume_unwind(panic)),
            Err(_) => tree(text, allows_tags),
        }
    })
}

fn tree(text: &str, allows_tags: bool) -> Result<(Node, Vec<Tag>), YamlSyntaxError> {
    let options = serde_saphyr::options! {
        strict_booleans: true,
        with_snippet: false,
        reject_unsupported_tags: !allows_tags,
        // Treat `.inf` and `.nan` as strings.
        non_finite_float_policy: NonFiniteFloatPolicy::AsString,
        // A compose file can refer to one anchor many times. The limit on nodes bounds that.
        budget: serde_saphyr::budget! { max_nodes: MAX_NODES, max_depth: MAX_DEPTH, enforce_alias_anchor_ratio: false },
        alias_limits: alias_limits(),
    };
    let raw = serde_saphyr::from_str_with_options::<Spanned<RawValue>>(text, options)
        .map_err(|error| explain(text, &error))?;
    let mut builder = TreeBuilder { text, path: Vec::new(), tags: Vec::new() };
    Ok((builder.node(raw)?, builder.tags))
}

fn alias_limits() -> AliasLimits {
    serde_saphyr::alias_limits! { max_total_replayed_events: MAX_NODES }
}

/// A value as returned by the YAML parser. `Plain` stands for a number or a boolean. It has no content, because its
/// text is copied from the source later.
enum RawValue {
    Null,
    Plain,
    Text(String),
    List(Vec<RawChild>),
    Map(Vec<(Spanned<Self>, RawChild)>),
}

type RawChild = Tagged<Spanned<RawValue>>;

/// Converts raw values to nodes, and collects their tags.
struct TreeBuilder<'a> {
    text: &'a str,
    path: Vec<usize>,
    tags: Vec<Tag>,
}

impl TreeBuilder<'_> {
    fn node(&mut self, raw: Spanned<RawValue>) -> Result<Node, YamlSyntaxError> {
        let span = bytes(self.text, &raw.referenced);
        let written = self.text.get(bytes(self.text, &raw.defined)).unwrap_or_default();
        let value = match raw.value {
            RawValue::Null => Value::Null,
            RawValue::Plain => Value::Scalar { text: written.into(), quoted: false },
            RawValue::Text(text) => {
                let quoted = written != text;
                Value::Scalar { text, quoted }
            }
            RawValue::List(items) => {
                let items = items.into_iter().enumerate();
                Value::List(
                    items.map(|(index, item)| self.child(index, item)).collect::<Result<_, _>>()?,
                )
            }
            RawValue::Map(entries) => {
                let mut placed = Vec::with_capacity(entries.len());
                for (key, value) in entries {
                    let key = self.node(key)?;
                    if key.text().is_none() {
                        let (span, kind) = (key.span, YamlErrorKind::InvalidKey);
                        return Err(YamlSyntaxError { span, kind, correction: Vec::new() });
                    }
                    placed.push((key, self.child(placed.len(), value)?));
                }
                Value::Map(placed)
            }
        };
        Ok(Node { value, span, borrowed: raw.referenced != raw.defined })
    }

    fn child(&mut self, index: usize, Tagged(raw, tag): RawChild) -> Result<Node, YamlSyntaxError> {
        self.path.push(index);
        // YAML's own tags are `!` and those that start with `tag:`.
        if let Some(name) = tag.filter(|name| name.starts_with('!') && name != "!") {
            let span = bytes(self.text, &raw.referenced);
            self.tags.push(Tag { name, path: self.path.clone(), span });
        }
        let node = self.node(raw);
        self.path.pop();
        node
    }
}

fn bytes(text: &str, location: &Location) -> Range<usize> {
    let span = location.span();
    let known = span.byte_offset().zip(span.byte_len()).and_then(|(offset, length)| {
        let start = usize::try_from(offset).ok()?;
        let end = start.checked_add(usize::try_from(length).ok()?)?;
        text.get(start..end).map(|_| start..end)
    });
    known.unwrap_or_else(|| {
        // A syntax error has no byte offset, so compute it from the line and column. Both are one-based, and the column
        // counts characters rather than bytes.
        let line = usize::try_from(location.line()).unwrap_or_default().saturating_sub(1);
        let column = usize::try_from(location.column()).unwrap_or_default().saturating_sub(1);
        let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
        let rest = &text[start..];
        let offset = rest.char_indices().nth(column).map_or(rest.len(), |(offset, _)| offset);
        let at = start + offset;
        at..text[at..].chars().next().map_or(at, |c| at + c.len_utf8())
    })
}

pub(crate) const MAX_NODES: usize = 20_000;
const MAX_DEPTH: usize = 64;
/// The parser's stack size. Unoptimised builds need about 40 KB per level of nesting.
const STACK: usize = 16 << 20;

impl<'de> Deserialize<'de> for RawValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(RawValueVisitor)
    }
}

struct RawValueVisitor;

impl<'de> Visitor<'de> for RawValueVisitor {
    type Value = RawValue;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("anything")
    }

    fn visit_bool<E>(self, _: bool) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_i64<E>(self, _: i64) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_i128<E>(self, _: i128) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_u64<E>(self, _: u64) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_u128<E>(self, _: u128) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_f64<E>(self, _: f64) -> Result<RawValue, E> {
        Ok(RawValue::Plain)
    }

    fn visit_str<E>(self, text: &str) -> Result<RawValue, E> {
        Ok(RawValue::Text(text.into()))
    }

    fn visit_unit<E>(self) -> Result<RawValue, E> {
        Ok(RawValue::Null)
    }

    fn visit_none<E>(self) -> Result<RawValue, E> {
        Ok(RawValue::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, deserializer: D) -> Result<RawValue, D::Error> {
        deserializer.deserialize_any(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<RawValue, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element()? {
            list.push(item);
        }
        Ok(RawValue::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<RawValue, A::Error> {
        let mut map = Vec::new();
        while let Some(entry) = entries.next_entry()? {
            map.push(entry);
        }
        Ok(RawValue::Map(map))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn scalars_keep_their_text_and_span() {
        let text = "\nä: [1_000, 'q'' r', 0x10, \"\\u00e4\"]\nb: >\n  two\n  lines\nc: ~\n";
        let tree = read(text).expect("YAML");
        let list = tree.get("ä").expect("a list");
        let Value::List(items) = &list.value else { panic!("a list: {list:?}") };
        let written: Vec<&str> = items.iter().map(|item| &text[item.span.clone()]).collect();
        assert_eq!(written, ["1_000", "'q'' r'", "0x10", "\"\\u00e4\""]);
        let texts: Vec<Option<&str>> = items.iter().map(Node::text).collect();
        assert_eq!(texts, [Some("1_000"), Some("q' r"), Some("0x10"), Some("ä")]);
        assert_eq!(tree.get("b").and_then(Node::text), Some("two lines\n"));
        assert_eq!(tree.get("c").map(|node| &node.value), Some(&Value::Null));
    }

    #[test]
    fn tags_are_listed_on_request_also_behind_aliases_and_merge_keys() {
        let text = "a: &a {b: !x [!y 1.0, !!str 2]}\nc: {<<: *a}\nd: !z null\ne: !z\n";
        let (tree, tags) = read_with_tags(text).expect("YAML");
        let tags = Vec::from_iter(tags.iter().map(|tag| format!("{} {:?}", tag.name, tag.path)));
        assert_eq!(
            tags,
            ["!x [0, 0]", "!y [0, 0, 0]", "!x [1, 0]", "!y [1, 0, 0]", "!z [2]", "!z [3]"]
        );
        let untagged = read("{a: {b: [1.0, 2]}, c: {b: [1.0, 2]}, d: ~, e: ~}").expect("YAML");
        assert!(tree.says_the_same_as(&untagged), "{tree:?}");
        assert_eq!(read(text).expect_err("a tag").kind, YamlErrorKind::Tag);
    }

    #[test]
    fn the_kind_of_an_error_does_not_depend_on_the_words_in_the_file() {
        let kind = |text| read(text).expect_err("an error").kind;
        let key = "unclosed quote at line 3";
        let twice = format!("{key}: 1\n{key}: 2");
        assert_eq!(kind(&twice), YamlErrorKind::DuplicateKey(Some(key.into())));
        assert_eq!(kind("a: 1\n---\nb: 2"), YamlErrorKind::SecondDocument);
        assert_eq!(kind("a: !unknown%20anchor 1"), YamlErrorKind::Tag);
    }

    #[test]
    fn bombs_are_refused() {
        let laughs: String = (1..9)
            .map(|level| {
                let below = level - 1;
                format!("a{level}: &a{level} [{}]\n", vec![format!("*a{below}"); 9].join(", "))
            })
            .collect();
        assert!(read(&format!("a0: &a0 ha\n{laughs}")).is_err());
        assert!(read(&"[".repeat(200_000)).is_err());
        assert!(read(&"- 1\n".repeat(30_000)).is_err());
    }

    /// Checks that `yaml_serde`, the successor of `serde_yaml`, parses every scenario to the same values as this crate.
    #[test]
    fn another_parser_agrees_on_every_scenario() {
        let here = Path::new(env!("CARGO_MANIFEST_DIR"));
        let mut folders = vec![here.join("../../../scenarios"), here.join("../../tests/good")];
        let mut compared = 0;
        while let Some(folder) = folders.pop() {
            let entries = std::fs::read_dir(folder).expect("the folder exists");
            for path in entries.map(|entry| entry.expect("an entry").path()) {
                if path.is_dir() {
                    folders.push(path);
                } else if path.extension().is_some_and(|ending| ending == "yaml") {
                    let text = std::fs::read_to_string(&path).expect("a text");
                    let ours = read(&text).expect("YAML");
                    // Remove any byte order mark and normalise line endings, because `yaml_serde` rejects both a BOM
                    // and a lone CR.
                    let plain = text.trim_start_matches('\u{feff}');
                    let plain = plain.replace("\r\n", "\n").replace('\r', "\n");
                    let theirs: yaml_serde::Value = yaml_serde::from_str(&plain).expect("YAML");
                    // `yaml_serde` does not apply merge keys by default.
                    let mut theirs = theirs;
                    theirs.apply_merge().expect("merged");
                    assert!(same(&ours, &theirs), "{}: {ours:?} {theirs:?}", path.display());
                    compared += 1;
                }
            }
        }
        assert!(compared >= 3, "{compared} scenarios");
    }

    fn same(ours: &Node, theirs: &yaml_serde::Value) -> bool {
        match (&ours.value, theirs) {
            (Value::Null, yaml_serde::Value::Null) => true,
            (Value::Scalar { text, .. }, yaml_serde::Value::String(other)) => text == other,
            (Value::Scalar { text, .. }, yaml_serde::Value::Bool(other)) => {
                *text == other.to_string()
            }
            (Value::Scalar { text, .. }, yaml_serde::Value::Number(other)) => {
                text.parse::<f64>().is_ok_and(|number| Some(number) == other.as_f64())
            }
            (Value::List(ours), yaml_serde::Value::Sequence(theirs)) => {
                ours.len() == theirs.len() && ours.iter().zip(theirs).all(|(a, b)| same(a, b))
            }
            (Value::Map(ours), yaml_serde::Value::Mapping(theirs)) => {
                ours.len() == theirs.len()
                    && ours.iter().all(|(key, value)| {
                        let key = key.text().unwrap_or_default();
                        theirs.iter().any(|(other, theirs)| {
                            let other = match other {
                                yaml_serde::Value::String(other) => other.clone(),
                                yaml_serde::Value::Number(other) => other.to_string(),
                                _ => String::new(),
                            };
                            other == key && same(value, theirs)
                        })
                    })
            }
            _ => false,
        }
    }
}
