//! A YAML tree with its variables substituted, whose accessors check the type of each value.

use std::rc::Rc;

use sim_yaml::{Node, Value};

use crate::Diagnostic;
use crate::context::Context;
use crate::diagnostic::suggest;
use crate::interpolation::interpolate;
use crate::source::Position;

/// A value and its key. The items of a list have the key of that list.
#[derive(Clone)]
pub(crate) struct Item {
    pub(crate) key: Rc<str>,
    /// The position of the key in a map, or of the item in a list.
    pub(crate) at: Position,
    content: Content,
}

#[derive(Clone)]
enum Content {
    Null,
    Scalar { text: Rc<str>, is_plain: bool },
    List(Rc<[Item]>),
    Map(Rc<[Item]>),
}

impl Item {
    pub(crate) fn new(
        cx: &mut Context,
        key: Rc<str>,
        node: &Node,
        at: Position,
    ) -> Result<Self, Diagnostic> {
        let content = match &node.value {
            Value::Null => Content::Null,
            Value::Scalar { text, quoted } => {
                if text.contains('\0') || key.contains('\0') {
                    return Err(at.diagnostic("this entry contains a NUL character", "remove it"));
                }
                Content::Scalar {
                    text: interpolate(cx, text, &at.at(node.span.start), &[])?.into(),
                    is_plain: !quoted && !text.contains('$'),
                }
            }
            Value::List(nodes) => {
                let items = nodes
                    .iter()
                    .map(|node| Self::new(cx, key.clone(), node, at.at(node.span.start)));
                Content::List(items.collect::<Result<_, _>>()?)
            }
            Value::Map(entries) => {
                let items = entries.iter().map(|(key, node)| {
                    Self::new(
                        cx,
                        key.text().unwrap_or_default().into(),
                        node,
                        at.at(key.span.start),
                    )
                });
                Content::Map(items.collect::<Result<_, _>>()?)
            }
        };
        Ok(Self { key, at, content })
    }

    /// Creates a string that no file contains in this form.
    pub(crate) fn scalar(key: &str, text: &str, at: &Position) -> Self {
        let content = Content::Scalar { text: text.into(), is_plain: false };
        Self { key: key.into(), at: at.clone(), content }
    }

    /// Returns a list with the same key and position.
    pub(crate) fn with_items(&self, items: Vec<Self>) -> Self {
        Self { content: Content::List(items.into()), ..self.clone() }
    }

    /// Returns a map with the same key and position.
    pub(crate) fn with_entries(&self, entries: Vec<Self>) -> Self {
        Self { content: Content::Map(entries.into()), ..self.clone() }
    }

    /// Returns this map without a key.
    pub(crate) fn without(&self, key: &str) -> Self {
        let Content::Map(entries) = &self.content else { return self.clone() };
        self.with_entries(entries.iter().filter(|it| *it.key != *key).cloned().collect())
    }

    /// Replaces each entry of this map.
    pub(crate) fn map_entries(
        &self,
        replace: impl FnMut(&Self) -> Result<Self, Diagnostic>,
    ) -> Result<Self, Diagnostic> {
        Ok(self.with_entries(self.entries()?.iter().map(replace).collect::<Result<_, _>>()?))
    }

    /// Replaces each service of this document.
    pub(crate) fn map_services(
        &self,
        mut replace: impl FnMut(&Self) -> Result<Self, Diagnostic>,
    ) -> Result<Self, Diagnostic> {
        self.map_entries(|section| match &*section.key {
            "services" => section.map_entries(&mut replace),
            _ => Ok(section.clone()),
        })
    }

    pub(crate) fn is_null(&self) -> bool {
        matches!(self.content, Content::Null)
    }

    pub(crate) fn is_list(&self) -> bool {
        matches!(self.content, Content::List(_))
    }

    pub(crate) fn is_map(&self) -> bool {
        matches!(self.content, Content::Map(_))
    }

    /// Whether this is a scalar without quotes or variables, which YAML may read as a number or a boolean.
    pub(crate) fn is_plain(&self) -> bool {
        matches!(self.content, Content::Scalar { is_plain: true, .. })
    }

    /// Returns the value of `key`, even if it is null.
    pub(crate) fn entry(&self, key: &str) -> Option<&Self> {
        let Content::Map(entries) = &self.content else { return None };
        entries.iter().find(|entry| *entry.key == *key)
    }

    /// Returns the value at a path such as `deploy.replicas`, unless it is null.
    pub(crate) fn get(&self, path: &str) -> Option<&Self> {
        path.split('.').try_fold(self, Self::entry).filter(|item| !item.is_null())
    }

    pub(crate) fn get_text(&self, path: &str) -> Result<Option<&str>, Diagnostic> {
        self.get(path).map(Self::text).transpose()
    }

    pub(crate) fn require(&self, key: &str) -> Result<&Self, Diagnostic> {
        self.get(key).ok_or_else(|| {
            self.at.diagnostic(format!("`{key}` is missing in `{}`", self.key), "add it")
        })
    }

    /// Returns the declaration of `name` in a section of this document.
    pub(crate) fn declaration(
        &self,
        section: &str,
        name: &str,
        at: &Position,
    ) -> Result<&Self, Diagnostic> {
        let entries = self.get(section).map_or(Ok(&[][..]), Self::entries)?;
        entries.iter().find(|entry| *entry.key == *name).ok_or_else(|| {
            let fix = suggest(name, entries.iter().map(|entry| &*entry.key), "declare it there");
            at.diagnostic(format!("`{name}` is not declared in the top-level `{section}`"), fix)
        })
    }

    pub(crate) fn entries(&self) -> Result<&[Self], Diagnostic> {
        match &self.content {
            Content::Null => Ok(&[]),
            Content::Map(entries) => Ok(entries),
            Content::Scalar { .. } | Content::List(_) => {
                Err(self.expected("a map of keys and values"))
            }
        }
    }

    /// Returns the items of a list. A scalar counts as a list of one item.
    pub(crate) fn items(&self) -> Result<&[Self], Diagnostic> {
        match &self.content {
            Content::Null => Ok(&[]),
            Content::Scalar { .. } => Ok(std::slice::from_ref(self)),
            Content::List(items) => Ok(items),
            Content::Map(_) => Err(self.expected("a list")),
        }
    }

    /// Reads a list of names, or a map from names to options.
    pub(crate) fn named(&self) -> Result<Vec<Self>, Diagnostic> {
        if self.is_map() {
            return Ok(self.entries()?.to_vec());
        }
        let entry = |item: &Self| {
            Ok(Self { key: item.text()?.into(), at: item.at.clone(), content: Content::Null })
        };
        self.items()?.iter().map(entry).collect()
    }

    pub(crate) fn text(&self) -> Result<&str, Diagnostic> {
        let Content::Scalar { text, .. } = &self.content else {
            return Err(self.expected("a string, in quotes if it contains `: `"));
        };
        Ok(text)
    }

    pub(crate) fn texts(&self) -> Result<Vec<String>, Diagnostic> {
        self.items()?.iter().map(|item| item.text().map(String::from)).collect()
    }

    pub(crate) fn boolean(&self) -> Result<bool, Diagnostic> {
        match self.text().unwrap_or_default().to_ascii_lowercase().as_str() {
            "true" | "yes" | "y" | "on" => Ok(true),
            "false" | "no" | "n" | "off" => Ok(false),
            _ => Err(self.expected("`true` or `false`")),
        }
    }

    pub(crate) fn number(&self) -> Result<u32, Diagnostic> {
        self.text().unwrap_or_default().parse().map_err(|_| self.expected("a whole number"))
    }

    pub(crate) fn expected(&self, form: &str) -> Diagnostic {
        self.at.diagnostic(format!("invalid value for `{}`", self.key), format!("write {form}"))
    }
}
