//! A service's keys, together with those that it inherits through `extends` and those of override files.

use crate::context::Context;
use crate::item::{Item, parse_yaml};
use crate::source::{Decoding, Position, real_path};
use crate::{Diagnostic, keys};

pub(crate) struct Definition {
    pub(crate) name: String,
    pub(crate) at: Position,
    /// The most distant base comes first, and the entry of the last override file last.
    pub(crate) layers: Vec<Item>,
}

impl Definition {
    /// Combines the entries that all compose files have for a service. `service` is any one of them.
    pub(crate) fn new(
        cx: &mut Context,
        documents: &[Item],
        service: &Item,
    ) -> Result<Self, Diagnostic> {
        let name = service.key.to_string();
        if name.is_empty() || !name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
        {
            return Err(service.at.diagnostic(
                format!("invalid service name `{name}`"),
                "use only letters, digits, `.`, `_` and `-`",
            ));
        }
        let mut layers = Vec::new();
        for root in documents {
            if let Some(entry) = root.get("services").and_then(|it| it.entry(&name)) {
                layers.extend(with_bases(cx, root, entry)?);
            }
        }
        Ok(Self { name, at: service.at.clone(), layers })
    }

    /// Returns the value at `path` in each layer that has one.
    pub(crate) fn all(&self, path: &str) -> impl Iterator<Item = &Item> {
        self.layers.iter().filter_map(move |layer| layer.get(path))
    }

    /// Returns the value at `path` that overrides the others.
    pub(crate) fn get(&self, path: &str) -> Option<&Item> {
        self.all(path).last()
    }

    /// Concatenates the lists at `path`.
    pub(crate) fn items(&self, path: &str) -> Result<Vec<&Item>, Diagnostic> {
        let mut items = Vec::new();
        for list in self.all(path) {
            items.extend(list.items()?);
        }
        Ok(items)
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
            self.items("profiles")?.into_iter().map(Item::text).collect::<Result<_, _>>()?;
        Ok(profiles.is_empty()
            || selected
                .split(',')
                .map(str::trim)
                .any(|name| name == "*" || profiles.contains(&name)))
    }
}

/// Returns the services that an entry extends, followed by that entry.
fn with_bases(cx: &mut Context, root: &Item, service: &Item) -> Result<Vec<Item>, Diagnostic> {
    keys::SERVICE.check_spelling(service)?;
    let mut layers = vec![service.clone()];
    let mut document = root.clone();
    while let Some(extends) = layers[0].get("extends") {
        if layers.len() > MAX_LAYERS {
            let what = format!("`extends` has a cycle or more than {MAX_LAYERS} levels");
            return Err(extends.at.diagnostic(what, "move the common keys into one base service"));
        }
        let mut base = extends;
        if extends.is_map() {
            keys::EXTENDS.check(cx, extends)?;
            base = extends.require("service")?;
        }
        if let Some(file) = extends.get("file") {
            document = load(cx, file)?;
        }
        let base = document.declaration("services", base.text()?, &base.at)?;
        layers.insert(0, base.clone());
    }
    Ok(layers)
}

fn load(cx: &mut Context, file: &Item) -> Result<Item, Diagnostic> {
    let path = cx.host_path(file.text()?, &file.at)?;
    let real = real_path(&path);
    if let Some(document) = cx.documents.get(&real) {
        return Ok(document.clone());
    }
    let start = cx.open(&path, &file.at, Decoding::Strict)?;
    let document = Item::new(cx, "".into(), &parse_yaml(&start)?, start)?;
    cx.documents.insert(real, document.clone());
    Ok(document)
}

const MAX_LAYERS: usize = 32;
