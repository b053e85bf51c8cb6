//! Finds the fields of a state whose text has changed, so that only they have to be parsed.
//!
//! The new text is compared with the old one, field by field. That needs the layout of the standard library's builders,
//! in which each field begins a line and is indented by one more level than its parent. A value with another layout, or
//! with other fields than before, is parsed as a whole.

use sim_core::internal::debug_tree::DebugTree;

use super::{Content, Field};
use crate::trace::state::SPLIT_ABOVE;

const LEVEL: usize = 4;
/// A line break, and the indentation of the deepest fields that are compared.
const LINE_BREAK: &str = "\n                                                ";
const CLOSING: [char; 3] = ['}', ')', ']'];

/// How the source of a field has changed, with its new source.
pub(super) enum Edit<'a> {
    Unchanged(&'a str),
    /// The field is still split into the same fields, and these are their edits.
    Inside(&'a str, Vec<Self>),
    Parsed(DebugTree<'a>),
}

impl<'a> Edit<'a> {
    /// Compares a new state with the one that `root` was split from. Returns `None` if it must be parsed as a whole.
    pub(super) fn of_state(root: &Field, old: &str, new: &'a str) -> Option<Self> {
        if root.source != (0..old.len()) {
            return None;
        }
        let edit = Self::inside(root, old, Place { state: new, start: 0, indentation: 0 })?;
        (edit.source().len() == new.len()).then_some(edit)
    }

    /// Compares the fields of `field`, whose source was `old`, with the text at `place`.
    fn inside(field: &Field, old: &str, place: Place<'a>) -> Option<Self> {
        let Content::Fields(fields) = &field.content else { return None };
        let indentation = place.indentation + LEVEL;
        let line_break = LINE_BREAK.get(..=indentation)?;
        let mut edits = Vec::with_capacity(fields.len());
        let (mut old_end, mut end) = (0, place.start);
        for child in fields {
            let before = &old[old_end..child.source.start];
            if !before.ends_with(line_break) || !place.state[end..].starts_with(before) {
                return None;
            }
            let place = Place { start: end + before.len(), indentation, ..place };
            let old = &old[child.source.clone()];
            let edit = match place.rest().starts_with(old) {
                true => Self::Unchanged(&place.rest()[..old.len()]),
                // The parser only recognises the key of an entry within its map.
                false if field.is_map => Self::inside(child, old, place)?,
                false => Self::inside(child, old, place).or_else(|| Self::parsed(child, place))?,
            };
            (old_end, end) = (child.source.end, place.start + edit.source().len());
            edits.push(edit);
        }
        let closing = &old[old_end..];
        let is_closed = !closing.is_empty() && place.state[end..].starts_with(closing);
        (is_closed && (field.path.is_empty() || is_long(fields, &edits)))
            .then(|| Self::Inside(&place.state[place.start..end + closing.len()], edits))
    }

    /// Parses the value at `place`, if it has the name of `field`.
    fn parsed(field: &Field, place: Place<'a>) -> Option<Self> {
        let (rest, line_break) = (place.rest(), &LINE_BREAK[..=place.indentation]);
        // A value continues on the lines that are indented further, and on those that close its brackets.
        let continues =
            |line: &str| line.starts_with(CLOSING) || line.starts_with(char::is_whitespace);
        let mut breaks = rest.match_indices('\n').map(|(at, _)| at);
        let length =
            breaks.find(|at| !rest[*at..].strip_prefix(line_break).is_some_and(continues))?;
        let value =
            DebugTree::parse(&place.state[place.start - place.indentation..place.start + length]);
        let is_one_value = !continues(rest) && value.source.len() == length;
        (is_one_value && *value.name == *field.name).then_some(Self::Parsed(value))
    }

    const fn source(&self) -> &'a str {
        match self {
            Self::Unchanged(source) | Self::Inside(source, _) => source,
            Self::Parsed(value) => value.source,
        }
    }
}

/// The beginning of a value in the new state.
#[derive(Clone, Copy)]
struct Place<'a> {
    state: &'a str,
    start: usize,
    indentation: usize,
}

impl<'a> Place<'a> {
    fn rest(self) -> &'a str {
        &self.state[self.start..]
    }
}

/// Returns whether the value is certainly still too long to show on one line. That line would contain the names and
/// values of all these fields.
fn is_long(fields: &[Field], edits: &[Edit<'_>]) -> bool {
    let mut length = 0;
    fields.iter().zip(edits).any(|(field, edit)| {
        let value = match (edit, &field.content) {
            (Edit::Parsed(value), _) if value.children.is_empty() && value.tail.is_empty() => {
                value.head
            }
            (Edit::Parsed(_), _) => "",
            (_, Content::Value(value)) => value,
            (_, Content::Fields(_)) => return true,
        };
        let colon = if field.name.is_empty() { "" } else { ": " };
        length += field.name.chars().count() + colon.len() + value.chars().count();
        length > SPLIT_ABOVE
    })
}
