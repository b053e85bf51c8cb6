//! A serde deserializer for YAML trees that tracks source positions.
//!
//! Unlike most deserializers, this deserializer does not stop at the first error. If an error occurs inside a
//! [`Spanned`] value, it records the error and continues with the next value. It also records and skips unknown keys,
//! so a single pass finds every error in a file.

mod read_error;
mod wrappers;

use std::cell::{Cell, RefCell};
use std::fmt;

use serde::de::value::StrDeserializer;
use serde::de::{
    self, Deserialize, DeserializeSeed, EnumAccess, Expected, IntoDeserializer, MapAccess,
    SeqAccess, Unexpected, VariantAccess, Visitor,
};
use sim_yaml::{Node, Value};

use self::read_error::ReadError;
pub(crate) use self::wrappers::{MapEntries, ONE_OR_MORE, OneOrMore, SPANNED, Spanned};
use crate::error::ScenarioDiagnostic;
use crate::error::suggestion::{did_you_mean, write};
use crate::read::common_mistakes;
use crate::read::written_text::WrittenText;
use sim_text::suggest;

/// Deserializes a value, adding all errors to `problems`. Returns `None` if no value can be built.
pub(crate) fn read<'de, T: Deserialize<'de>>(
    text: &WrittenText<'_>,
    node: &'de Node,
    problems: &mut Vec<ScenarioDiagnostic>,
) -> Option<T> {
    read_as(text, node, ParentMap::Scenario, problems, |reader| T::deserialize(reader))
}

/// Deserializes the value of `key` by calling a type-erased function. This is used for protocol-specific types, which
/// are not known to this crate.
pub(crate) fn read_part<T>(
    text: &WrittenText<'_>,
    node: &Node,
    key: &str,
    problems: &mut Vec<ScenarioDiagnostic>,
    read: impl FnOnce(&mut dyn erased_serde::Deserializer<'_>) -> Result<T, erased_serde::Error>,
) -> Option<T> {
    read_as(text, node, ParentMap::Key(key), problems, |reader| {
        read(&mut <dyn erased_serde::Deserializer<'_>>::erase(reader))
            .map_err(|error| reader.located(de::Error::custom(error)))
    })
}

fn read_as<'de, T>(
    text: &WrittenText<'_>,
    node: &'de Node,
    owner: ParentMap<'de>,
    problems: &mut Vec<ScenarioDiagnostic>,
    read: impl FnOnce(NodeDeserializer<'de, '_>) -> Result<T, ReadError>,
) -> Option<T> {
    let sink =
        ErrorSink { problems: RefCell::new(std::mem::take(problems)), last: Cell::default() };
    let read = read(NodeDeserializer { text, node, owner, sink: &sink, is_cut: false });
    *problems = sink.problems.into_inner();
    read.map_err(|error| problems.push(*error.0)).ok()
}

/// The errors found so far.
struct ErrorSink {
    problems: RefCell<Vec<ScenarioDiagnostic>>,
    /// The most recent error that had a source position. An error that passes through `erased_serde` is reduced to a
    /// string, so this copy is kept in order to restore its position afterwards.
    last: Cell<Option<Box<ScenarioDiagnostic>>>,
}

/// The deserializer for one node of the tree.
#[derive(Clone, Copy)]
struct NodeDeserializer<'de, 's> {
    text: &'s WrittenText<'s>,
    node: &'de Node,
    owner: ParentMap<'de>,
    sink: &'s ErrorSink,
    /// Whether YAML ended this value early at an unquoted comma, as in `{ crash: A,B }`. If so, an error has already
    /// been recorded.
    is_cut: bool,
}

/// Describes the map whose keys are being read, so that error messages can refer to it.
#[derive(Clone, Copy)]
enum ParentMap<'de> {
    Scenario,
    Key(&'de str),
    EntryOf(&'de str),
}

impl fmt::Display for ParentMap<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario => f.write_str("the scenario"),
            Self::Key(key) => write!(f, "`{key}`"),
            Self::EntryOf(key) => write!(f, "an entry of `{key}`"),
        }
    }
}

impl<'de> NodeDeserializer<'de, '_> {
    /// Attaches this node's source position to `error`, unless the error already has a more precise position.
    fn located(self, mut error: ReadError) -> ReadError {
        if error.0.span.is_none() {
            match self.sink.last.take().filter(|last| last.text() == error.0.text()) {
                Some(last) => error.0 = last,
                None => error.0.span = Some(self.node.span.clone()),
            }
        }
        self.sink.last.set(Some(error.0.clone()));
        error
    }

    fn record(self, error: ReadError) {
        self.sink.problems.borrow_mut().push(*self.located(error).0);
        self.sink.last.set(None);
    }

    fn mismatch(self, wanted: &dyn Expected) -> ReadError {
        let found = match &self.node.value {
            Value::Null => Unexpected::Unit,
            Value::Scalar { text, .. } => Unexpected::Str(text),
            Value::List(_) => Unexpected::Seq,
            Value::Map(_) => Unexpected::Map,
        };
        self.located(de::Error::invalid_type(found, wanted))
    }

    fn number<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.node.text() {
            Some(text) if looks_like_a_number(text) => visit_plain(text, visitor),
            _ => return Err(self.mismatch(&visitor)),
        }
        .map_err(|error| self.located(error))
    }

    fn text<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match &self.node.value {
            Value::Scalar { text, .. } => {
                visitor.visit_borrowed_str(text).map_err(|error| self.located(error))
            }
            _ => Err(self.mismatch(&visitor)),
        }
    }

    fn list<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        let items = YamlSeqAccess { items: self.items(&visitor)?.iter(), parent: self };
        visitor.visit_seq(items).map_err(|error| self.located(error))
    }

    // `items` and `entries` hold the non-generic parts of `list` and `map`. This reduces code size, because `list` and
    // `map` are instantiated for every type in the schema.
    fn items(self, wanted: &dyn Expected) -> Result<&'de [Node], ReadError> {
        match &self.node.value {
            Value::List(items) => Ok(items),
            Value::Null => Ok(&[]),
            _ => Err(self.mismatch(wanted)),
        }
    }

    fn map<V: Visitor<'de>>(
        self,
        known: Option<&'static [&'static str]>,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        let entries = self.entries(known, &visitor)?.iter();
        let fields = YamlMapAccess { entries, value: None, known, parent: self };
        visitor.visit_map(fields).map_err(|error| self.located(error))
    }

    fn entries(
        self,
        known: Option<&'static [&'static str]>,
        wanted: &dyn Expected,
    ) -> Result<&'de [(Node, Node)], ReadError> {
        match &self.node.value {
            Value::Map(entries) => Ok(entries),
            Value::Null => Ok(&[]),
            _ => {
                let mut error = self.mismatch(wanted);
                if let Some(known) = known {
                    let keys = suggest::list(known.iter().copied(), "and");
                    let help = format!("expected a map with the keys {keys}");
                    error.0 = Box::new(error.0.help(help));
                }
                Err(error)
            }
        }
    }
}

/// Implements several `Deserializer` methods by forwarding each of them to the method `$read`.
macro_rules! read_by {
    ($read:ident: $($method:ident)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
            self.$read(visitor)
        })*
    };
}

impl<'de> de::Deserializer<'de> for NodeDeserializer<'de, '_> {
    type Error = ReadError;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match &self.node.value {
            Value::Null => visitor.visit_unit(),
            Value::Scalar { text, quoted: true } => visitor.visit_borrowed_str(text),
            Value::Scalar { text, .. } => visit_plain(text, visitor),
            Value::List(_) => return self.list(visitor),
            Value::Map(_) => return self.map(None, visitor),
        }
        .map_err(|error| self.located(error))
    }

    read_by!(number: deserialize_u8 deserialize_u16 deserialize_u32 deserialize_u64 deserialize_u128
        deserialize_i8 deserialize_i16 deserialize_i32 deserialize_i64 deserialize_i128
        deserialize_f32 deserialize_f64);
    read_by!(text: deserialize_char deserialize_str deserialize_string deserialize_bytes
        deserialize_byte_buf deserialize_identifier);

    fn deserialize_bool<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.node.boolean() {
            Some(value) => visitor.visit_bool(value),
            None => Err(self.mismatch(&visitor)),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        // Only an explicit `~` means `None`. An empty value is probably an oversight, so let the inner type reject it.
        if self.text.is_removal(self.node) {
            visitor.visit_none()
        } else {
            visitor.visit_some(self)
        }
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match &self.node.value {
            Value::Null => visitor.visit_unit(),
            // Accept an empty map as `()`, which is the config type of a protocol without settings.
            Value::Map(entries) if entries.is_empty() => visitor.visit_unit(),
            _ => Err(self.mismatch(&visitor)),
        }
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        match name {
            SPANNED => visitor.visit_map(SpannedAccess::new(self)),
            ONE_OR_MORE if !matches!(self.node.value, Value::List(_) | Value::Null) => {
                let items =
                    YamlSeqAccess { items: std::slice::from_ref(self.node).iter(), parent: self };
                visitor.visit_seq(items)
            }
            ONE_OR_MORE => self.list(visitor),
            _ => visitor.visit_newtype_struct(self),
        }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        self.list(visitor)
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.list(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.list(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        self.map(None, visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.map(Some(fields), visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        match &self.node.value {
            Value::Scalar { text, .. } => {
                let variant: StrDeserializer<'_, ReadError> = text.as_str().into_deserializer();
                visitor.visit_enum(variant)
            }
            Value::Map(entries) => match &entries[..] {
                [(variant, value)] => {
                    visitor.visit_enum(EnumVariantAccess { variant, value, parent: self })
                }
                _ => Err(self.mismatch(&visitor)),
            },
            _ => Err(self.mismatch(&visitor)),
        }
        .map_err(|error| self.located(error))
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        visitor.visit_unit()
    }
}

/// Gives serde access to the items of a YAML list.
struct YamlSeqAccess<'de, 's> {
    items: std::slice::Iter<'de, Node>,
    parent: NodeDeserializer<'de, 's>,
}

impl<'de> SeqAccess<'de> for YamlSeqAccess<'de, '_> {
    type Error = ReadError;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, ReadError> {
        let owner = match self.parent.owner {
            ParentMap::Key(key) => ParentMap::EntryOf(key),
            other => other,
        };
        let next = self.items.next();
        next.map(|node| seed.deserialize(NodeDeserializer { node, owner, ..self.parent }))
            .transpose()
    }
}

/// Gives serde access to the entries of a YAML map. Unknown keys are reported and skipped.
struct YamlMapAccess<'de, 's> {
    entries: std::slice::Iter<'de, (Node, Node)>,
    value: Option<NodeDeserializer<'de, 's>>,
    known: Option<&'static [&'static str]>,
    parent: NodeDeserializer<'de, 's>,
}

impl<'de, 's> YamlMapAccess<'de, 's> {
    /// Advances to the next known key, and saves its value for `next_value_seed`.
    fn next_known(&mut self) -> Option<NodeDeserializer<'de, 's>> {
        while let Some((key, value)) = self.entries.next() {
            let text = key.text().unwrap_or_default();
            if let Some(known) = self.known.filter(|known| !known.contains(&text)) {
                let what = format!("unknown key `{text}` in {}", self.parent.owner);
                let known = known.iter().copied();
                let help = did_you_mean(text, known, "The valid keys are");
                let problem = ScenarioDiagnostic::at(key.span.clone(), what).help(help);
                self.parent.sink.problems.borrow_mut().push(problem);
                continue;
            }
            let is_cut = self.is_cut_by_a_comma(text, value);
            let owner = ParentMap::Key(text);
            self.value = Some(NodeDeserializer { node: value, owner, is_cut, ..self.parent });
            return Some(NodeDeserializer { node: key, ..self.parent });
        }
        None
    }

    /// Detects an unquoted value that contains a comma, as in `{ crash: A,B }`. YAML parses the text after the comma as
    /// additional keys. If that has happened, this method records an error, skips those keys and returns `true`.
    fn is_cut_by_a_comma(&mut self, key: &str, value: &Node) -> bool {
        let Value::Scalar { text, quoted: false } = &value.value else { return false };
        if matches!(self.parent.owner, ParentMap::Scenario) {
            return false;
        }
        let is_digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
        let begins_with_digit = text.starts_with(|c: char| c.is_ascii_digit());
        let goes_on = |part: &str| match self.known {
            Some(known) => !known.contains(&part),
            // This map accepts any key, so guess whether the text after the comma continues the value. If the value is
            // a number, only more digits can continue it. Any other text is more likely to be a key whose value is
            // missing.
            None => !begins_with_digit || is_digits(part),
        };
        let (mut whole, mut end) = (text.clone(), value.span.end);
        while let [(next, nothing), ..] = self.entries.as_slice() {
            // A part that follows a line break is a key of its own.
            let Some(gap @ ("," | ", ")) = self.parent.text.as_str().get(end..next.span.start)
            else {
                break;
            };
            let is_a_key = !self.parent.text.leaves_empty(nothing);
            let Some(part) = next.text().filter(|part| !is_a_key && goes_on(part)) else {
                break;
            };
            whole.push_str(gap);
            whole.push_str(part);
            end = next.span.end;
            self.entries.next();
        }
        if end == value.span.end {
            return false;
        }
        let help = if let Some(number) = common_mistakes::of_commas(&whole) {
            number
        } else if ["always", "sometimes", "violated"].contains(&key)
            || is_digits(&whole.replace([',', ' '], ""))
        {
            write(format!("[{whole}]"))
        } else if whole.contains('"') {
            write(format!("'{}'", whole.replace('\'', "''")))
        } else {
            write(format!("\"{whole}\""))
        };
        let problem = ScenarioDiagnostic::at(
            value.span.start..end,
            "an unquoted value inside `{ }` cannot contain a comma",
        )
        .help(help);
        self.parent.sink.problems.borrow_mut().push(problem);
        true
    }
}

impl<'de> MapAccess<'de> for YamlMapAccess<'de, '_> {
    type Error = ReadError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, ReadError> {
        let Some(key) = self.next_known() else { return Ok(None) };
        seed.deserialize(key).map(Some).map_err(|error| key.located(error))
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, ReadError> {
        let value =
            self.value.take().ok_or_else(|| <ReadError as de::Error>::custom("no value"))?;
        seed.deserialize(value)
    }
}

/// Gives serde access to an enum variant that is written as `{ name: value }`.
struct EnumVariantAccess<'de, 's> {
    variant: &'de Node,
    value: &'de Node,
    parent: NodeDeserializer<'de, 's>,
}

impl<'de, 's> EnumAccess<'de> for EnumVariantAccess<'de, 's> {
    type Error = ReadError;
    type Variant = NodeDeserializer<'de, 's>;

    fn variant_seed<V: DeserializeSeed<'de>>(
        self,
        seed: V,
    ) -> Result<(V::Value, Self::Variant), ReadError> {
        let variant = seed.deserialize(NodeDeserializer { node: self.variant, ..self.parent })?;
        let owner = ParentMap::Key(self.variant.text().unwrap_or_default());
        Ok((variant, NodeDeserializer { node: self.value, owner, ..self.parent }))
    }
}

impl<'de> VariantAccess<'de> for NodeDeserializer<'de, '_> {
    type Error = ReadError;

    fn unit_variant(self) -> Result<(), ReadError> {
        <()>::deserialize(self)
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, ReadError> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, ReadError> {
        self.list(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.map(Some(fields), visitor)
    }
}

/// Yields the fields of a [`Spanned`]: the start and end of its span as keys, then the value. If the value is invalid,
/// the error is recorded here, and the caller discards it.
struct SpannedAccess<'de, 's> {
    reader: NodeDeserializer<'de, 's>,
    ends: std::array::IntoIter<usize, 2>,
}

impl<'de, 's> SpannedAccess<'de, 's> {
    fn new(reader: NodeDeserializer<'de, 's>) -> Self {
        Self { reader, ends: [reader.node.span.start, reader.node.span.end].into_iter() }
    }
}

impl<'de> MapAccess<'de> for SpannedAccess<'de, '_> {
    type Error = ReadError;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, ReadError> {
        self.ends.next().map(|end| seed.deserialize(end.into_deserializer())).transpose()
    }

    fn next_value_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<T::Value, ReadError> {
        if !self.reader.is_cut {
            match seed.deserialize(self.reader) {
                Ok(value) => return Ok(value),
                Err(error) => self.reader.record(error),
            }
        }
        Err(de::Error::custom("the value is invalid"))
    }
}

/// Passes an unquoted scalar to `visitor` as a boolean, number or string. Numbers may contain underscores: `1_000`.
fn visit_plain<'de, V: Visitor<'de>>(text: &'de str, visitor: V) -> Result<V::Value, ReadError> {
    match text {
        "true" => return visitor.visit_bool(true),
        "false" => return visitor.visit_bool(false),
        _ if !looks_like_a_number(text) => return visitor.visit_borrowed_str(text),
        _ => {}
    }
    let digits = text.replace('_', "");
    if let Ok(number) = digits.parse::<u64>() {
        visitor.visit_u64(number)
    } else if let Ok(number) = digits.parse::<i64>() {
        visitor.visit_i64(number)
    } else if let Ok(number) = digits.parse::<f64>() {
        visitor.visit_f64(number)
    } else {
        visitor.visit_borrowed_str(text)
    }
}

fn looks_like_a_number(text: &str) -> bool {
    let unsigned = text.trim_start_matches(['+', '-']);
    unsigned.starts_with(|c: char| c.is_ascii_digit())
        && unsigned.bytes().all(|byte| byte.is_ascii_digit() || b"._eE+-".contains(&byte))
}
