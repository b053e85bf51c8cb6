//! Parses YAML. Only this file uses the YAML library, which makes the library easy to replace.
//!
//! The library only builds a tree with source positions, which the caller interprets. All of its errors are therefore
//! syntax errors, which `explain` rewords for users.

use std::fmt;
use std::ops::Range;
use std::panic::resume_unwind;
use std::thread;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::options::{AliasLimits, NonFiniteFloatPolicy};
use serde_saphyr::{Location, Spanned};

use crate::correction;
use crate::tree::{Node, Value};

/// A YAML syntax error.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Mistake {
    /// The byte range of the error in the source.
    pub span: Range<usize>,
    /// The error message.
    pub error: String,
    /// A suggested fix.
    pub help: String,
    /// The edits that fix the error. Empty if it cannot be fixed automatically.
    pub correction: Vec<Edit>,
}

/// A byte range and its replacement text.
pub type Edit = (Range<usize>, String);

impl Mistake {
    fn new(span: Range<usize>, error: impl Into<String>, help: impl Into<String>) -> Self {
        Self { span, error: error.into(), help: help.into(), correction: Vec::new() }
    }

    fn correct(self, correction: Vec<Edit>) -> Self {
        Self { correction, ..self }
    }
}

/// Parses one document. The parser is recursive, so it runs on a thread with a large stack.
///
/// # Errors
/// If the text is not YAML, or larger or nested more deeply than a scenario may be.
pub fn read(text: &str) -> Result<Node, Mistake> {
    thread::scope(|scope| {
        let reader = thread::Builder::new().stack_size(STACK);
        match reader.spawn_scoped(scope, || tree(text)) {
            Ok(reader) => reader.join().unwrap_or_else(|panic| resume_unwind(panic)),
            Err(_) => tree(text),
        }
    })
}

fn tree(text: &str) -> Result<Node, Mistake> {
    let options = serde_saphyr::options! {
        strict_booleans: true,
        with_snippet: false,
        reject_unsupported_tags: true,
        // Treat `.inf` and `.nan` as strings.
        non_finite_float_policy: NonFiniteFloatPolicy::AsString,
        budget: serde_saphyr::budget! { max_nodes: MOST_NODES, max_depth: DEEPEST },
        alias_limits: alias_limits(),
    };
    let raw = serde_saphyr::from_str_with_options::<Spanned<Raw>>(text, options)
        .map_err(|error| explain(text, &error))?;
    place(text, raw)
}

fn alias_limits() -> AliasLimits {
    serde_saphyr::alias_limits! { max_total_replayed_events: MOST_NODES }
}

/// A parsed value, before the source text of its plain scalars is attached.
enum Raw {
    Null,
    Plain,
    Text(String),
    List(Vec<Spanned<Self>>),
    Map(Vec<(Spanned<Self>, Spanned<Self>)>),
}

fn place(text: &str, raw: Spanned<Raw>) -> Result<Node, Mistake> {
    let span = bytes(text, &raw.referenced);
    let written = text.get(bytes(text, &raw.defined)).unwrap_or_default();
    let value = match raw.value {
        Raw::Null => Value::Null,
        Raw::Plain => Value::Scalar { text: written.into(), quoted: false },
        Raw::Text(text) => {
            let quoted = written != text;
            Value::Scalar { text, quoted }
        }
        Raw::List(items) => {
            Value::List(items.into_iter().map(|item| place(text, item)).collect::<Result<_, _>>()?)
        }
        Raw::Map(entries) => {
            let mut placed = Vec::with_capacity(entries.len());
            for (key, value) in entries {
                let key = place(text, key)?;
                if key.text().is_none() {
                    let help = "a key must be a plain word, as in `key: value`";
                    return Err(Mistake::new(key.span, "invalid key", help));
                }
                placed.push((key, place(text, value)?));
            }
            Value::Map(placed)
        }
    };
    Ok(Node { value, span, borrowed: raw.referenced != raw.defined })
}

fn bytes(text: &str, location: &Location) -> Range<usize> {
    let span = location.span();
    let known = span.byte_offset().zip(span.byte_len()).and_then(|(offset, length)| {
        let start = usize::try_from(offset).ok()?;
        let end = start.checked_add(usize::try_from(length).ok()?)?;
        text.get(start..end).map(|_| start..end)
    });
    known.unwrap_or_else(|| {
        // Syntax errors have only a line and a column, both counted from 1, in characters.
        let line = usize::try_from(location.line()).unwrap_or_default().saturating_sub(1);
        let column = usize::try_from(location.column()).unwrap_or_default().saturating_sub(1);
        let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
        let rest = &text[start..];
        let offset = rest.char_indices().nth(column).map_or(rest.len(), |(offset, _)| offset);
        let at = start + offset;
        at..text[at..].chars().next().map_or(at, |c| at + c.len_utf8())
    })
}

/// Rewords an error from the YAML library and adds a suggested fix.
fn explain(text: &str, error: &serde_saphyr::Error) -> Mistake {
    let error = error.without_snippet();
    let span = error.location().map_or(0..0, |location| bytes(text, &location));
    let message = error.to_string();
    let message = message.rfind(" at line ").map_or(message.as_str(), |end| &message[..end]);
    if let serde_saphyr::Error::DuplicateMappingKey { key, .. } = error {
        let key = key.as_deref().unwrap_or("this key");
        let help = "keys must be unique: remove this one or the earlier one";
        let correction = correction::without_block(text, &span);
        return Mistake::new(span, format!("`{key}` is set twice"), help).correct(correction);
    }
    if message.contains("illegal placement of ':'") {
        let help = match correction::open_brackets(&text[..span.start]).last() {
            Some((bracket, line)) => format!("close the `{bracket}` on line {line}"),
            None => "close the bracket that was opened earlier".into(),
        };
        let what = "unexpected key: an earlier bracket is still open";
        let correction = correction::with_closed_line(text, &span);
        return Mistake::new(span, what, help).correct(correction);
    }
    if message.contains("mapping values are not allowed") {
        let line = text[..span.start].rsplit('\n').next().unwrap_or_default();
        return if line.contains(": ") {
            let help = "put a value that contains `: ` in quotes";
            let correction = correction::with_quoted_value(text, &span);
            Mistake::new(span, "unexpected second `:` on this line", help).correct(correction)
        } else {
            let help = "keys of the same block must start in the same column; is this line, or the one \
                 above, indented too far?";
            let correction = correction::indented_as_above(text, &span);
            Mistake::new(span, "a key is not allowed here", help).correct(correction)
        };
    }
    if message.contains("unexpected character") && text[span.start..].starts_with(FENCE) {
        let help = "remove the lines with three backticks, which were probably copied from a Markdown \
             page";
        let correction = correction::without_lines(text, |line| line.starts_with(FENCE));
        return Mistake::new(span, "a Markdown code fence is not allowed in a scenario", help)
            .correct(correction);
    }
    let known = KNOWN.iter().find(|(part, ..)| message.contains(part));
    match known {
        Some((_, what, help, correct)) => {
            let correction = correct(text, &span);
            Mistake::new(span, *what, *help).correct(correction)
        }
        None => {
            let help = "a scenario consists of YAML keys and values, as in `protocol: raft`";
            Mistake::new(span, format!("this is not valid YAML: {message}"), help)
        }
    }
}

/// The delimiter of a Markdown code block.
const FENCE: &str = "```";

/// A substring of the library's message, followed by our message, help text and automatic fix.
type Known = (&'static str, &'static str, &'static str, fn(&str, &Range<usize>) -> Vec<Edit>);

const KNOWN: [Known; 16] = [
    (
        "multiline quoted scalar",
        "a quote opened on an earlier line is not closed",
        "close it on the line where it starts",
        correction::with_closed_quote,
    ),
    (
        "tabs disallowed",
        "tabs cannot be used for indentation",
        "indent with spaces",
        correction::without_tabs,
    ),
    (
        "unclosed bracket",
        "this bracket is never closed",
        "close it with `]` or `}`",
        correction::with_closed_brackets,
    ),
    (
        "unclosed quote",
        "this quote is never closed",
        "close it on the same line",
        correction::with_closed_quote,
    ),
    (
        "did not find expected '-'",
        "this line's indentation does not match the list above",
        "align the keys of a list entry with its first key, after the `-`; align anything after \
         the list with the list's own key",
        correction::in_the_entry_above,
    ),
    (
        "block sequence entries are not allowed",
        "a list entry is not allowed here",
        "each list entry must start with `- ` on a new line",
        correction::on_a_line_of_its_own,
    ),
    (
        "multiple YAML documents",
        "a second YAML document starts here",
        "a file can hold only one scenario: move this one to its own file, and run both with \
         `sim run FOLDER`",
        correction::without_second_document,
    ),
    (
        "unknown anchor",
        "this alias refers to an undefined anchor",
        "define the anchor earlier in the file with `&name`",
        by_hand,
    ),
    ("recursive references", "this alias refers to itself", "write the value out in full", by_hand),
    (
        "unexpected character",
        "a value cannot start with this character",
        "put the value in quotes",
        correction::with_quotes,
    ),
    (
        "unknown escape",
        "this string contains an unknown escape sequence",
        "in double quotes write \\\\ for a backslash, or use single quotes",
        correction::with_plain_backslash,
    ),
    (
        "budget breached",
        "the scenario is too large",
        "the limits are 20_000 values and 64 levels",
        by_hand,
    ),
    ("recursion limit", "the scenario is nested too deeply", "the limit is 64 levels", by_hand),
    (
        "alias replay limit",
        "the scenario is too large once its YAML aliases are expanded",
        "the limits are 20_000 values and 64 levels",
        by_hand,
    ),
    (
        "unsupported YAML",
        "this directive is not supported",
        "remove the line that starts with `%`",
        correction::without_directives,
    ),
    (
        "unsupported tag",
        "tags are not supported",
        "remove the word that starts with `!`, or put it in quotes",
        correction::without_tag,
    ),
];

/// Returns no edits, for errors that cannot be fixed automatically.
const fn by_hand(_: &str, _: &Range<usize>) -> Vec<Edit> {
    Vec::new()
}

const MOST_NODES: usize = 20_000;
const DEEPEST: usize = 64;
/// The parser's stack size. Unoptimised builds need about 40 KB per level of nesting.
const STACK: usize = 16 << 20;

impl<'de> Deserialize<'de> for Raw {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(RawVisitor)
    }
}

struct RawVisitor;

impl<'de> Visitor<'de> for RawVisitor {
    type Value = Raw;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("anything")
    }

    fn visit_bool<E>(self, _: bool) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_i64<E>(self, _: i64) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_i128<E>(self, _: i128) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_u64<E>(self, _: u64) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_u128<E>(self, _: u128) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_f64<E>(self, _: f64) -> Result<Raw, E> {
        Ok(Raw::Plain)
    }

    fn visit_str<E>(self, text: &str) -> Result<Raw, E> {
        Ok(Raw::Text(text.into()))
    }

    fn visit_unit<E>(self) -> Result<Raw, E> {
        Ok(Raw::Null)
    }

    fn visit_none<E>(self) -> Result<Raw, E> {
        Ok(Raw::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, deserializer: D) -> Result<Raw, D::Error> {
        deserializer.deserialize_any(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Raw, A::Error> {
        let mut list = Vec::new();
        while let Some(item) = items.next_element()? {
            list.push(item);
        }
        Ok(Raw::List(list))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut entries: A) -> Result<Raw, A::Error> {
        let mut map = Vec::new();
        while let Some(entry) = entries.next_entry()? {
            map.push(entry);
        }
        Ok(Raw::Map(map))
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn every_scalar_is_as_written_and_knows_its_place() {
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

    /// Another YAML parser, the official successor of `serde_yaml`, reads every scenario as the same values.
    #[test]
    fn every_scenario_means_the_same_to_another_reader() {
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
                    // `yaml_serde` accepts neither a byte order mark nor the line ends of old Macs.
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
