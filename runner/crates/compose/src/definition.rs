//! A service's keys, once all files have been merged.

use crate::Diagnostic;
use crate::item::Item;
use crate::source::Position;

pub(crate) struct Definition {
    pub(crate) name: String,
    pub(crate) at: Position,
    pub(crate) keys: Item,
}

impl Definition {
    pub(crate) fn new(service: &Item) -> Result<Self, Diagnostic> {
        let name = service.key.to_string();
        if name.is_empty() || !name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
        {
            return Err(service.at.diagnostic(
                format!("invalid service name `{name}`"),
                "use only letters, digits, `.`, `_` and `-`",
            ));
        }
        Ok(Self { name, at: service.at.clone(), keys: service.clone() })
    }

    /// Returns the value at `path`, unless it is null.
    pub(crate) fn get(&self, path: &str) -> Option<&Item> {
        self.keys.get(path)
    }

    /// Returns the list at `path`, which is empty if it is missing.
    pub(crate) fn items(&self, path: &str) -> Result<&[Item], Diagnostic> {
        self.get(path).map_or(Ok(&[]), Item::items)
    }

    /// Returns the [names](Item::named) at `path`.
    pub(crate) fn named(&self, path: &str) -> Result<Vec<Item>, Diagnostic> {
        self.get(path).map_or(Ok(Vec::new()), Item::named)
    }

    /// Returns the string at `path`, unless it is empty.
    pub(crate) fn text(&self, path: &str) -> Result<Option<String>, Diagnostic> {
        let text = self.get(path).map(Item::text).transpose()?;
        Ok(text.filter(|text| !text.is_empty()).map(String::from))
    }

    pub(crate) fn flag(&self, path: &str) -> Result<bool, Diagnostic> {
        self.get(path).map_or(Ok(false), Item::boolean)
    }

    /// Whether the service runs with this comma-separated list of profiles.
    pub(crate) fn is_enabled(&self, selected: &str) -> Result<bool, Diagnostic> {
        let profiles: Vec<_> =
            self.items("profiles")?.iter().map(Item::text).collect::<Result<_, _>>()?;
        Ok(profiles.is_empty()
            || selected
                .split(',')
                .map(str::trim)
                .any(|name| name == "*" || profiles.contains(&name)))
    }
}
