//! Copies a service's lock file and `[patch]` sections, so that its simulation crate uses the same dependency versions.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use anyhow::Context as _;
use sim_text::paths::shown;
use toml::de::{DeTable, DeValue};

use crate::lock_file::identity;

/// The template line after which the service's crates.io patches are inserted.
const HEADER: &str = "[patch.crates-io]\n";

/// The `[patch]` sections of a workspace.
#[derive(Default)]
pub(super) struct CargoPatches {
    /// The text of each `[patch.SOURCE]` section, keyed by its source, such as `crates-io`.
    sections: BTreeMap<String, String>,
    /// Whether the workspace patches tokio. That patch is not copied, because the simulated tokio replaces it.
    pub(super) has_tokio: bool,
}

impl CargoPatches {
    /// Reads the patches from a workspace manifest. `root` is the path of that workspace, relative to the simulation
    /// crate.
    pub(super) fn read(manifest: &str, root: &Path) -> anyhow::Result<Self> {
        let document = DeTable::parse(manifest)?;
        let mut patches = Self::default();
        let sources = document.get_ref().get("patch").map(|table| table.get_ref());
        for (source, crates) in sources.into_iter().flat_map(entries) {
            for (name, patch) in entries(crates) {
                let package = patch.get("package").and_then(|value| value.get_ref().as_str());
                if source == "crates-io" && package.unwrap_or(name) == "tokio" {
                    patches.has_tokio = true;
                    continue;
                }
                let value = inline(patch, root)
                    .with_context(|| format!("the patch of {name} is invalid"))?;
                writeln!(patches.sections.entry(source.into()).or_default(), "{name} = {value}")?;
            }
        }
        Ok(patches)
    }

    /// Adds these patches to the manifest of the simulation crate.
    pub(super) fn add_to(&self, mut manifest: String) -> String {
        for (source, lines) in &self.sections {
            manifest = match source.as_str() {
                "crates-io" => manifest.replacen(HEADER, &format!("{HEADER}{lines}"), 1),
                _ => format!("{manifest}\n[patch.{}]\n{lines}", string(source)),
            };
        }
        manifest
    }
}

fn entries<'a>(table: &'a DeValue<'a>) -> impl Iterator<Item = (&'a str, &'a DeValue<'a>)> {
    table.as_table().into_iter().flatten().map(|(key, value)| (&**key.get_ref(), value.get_ref()))
}

/// Formats a dependency as an inline TOML value, prefixing any path with `root`.
fn inline(value: &DeValue<'_>, root: &Path) -> Option<String> {
    Some(match value {
        DeValue::String(text) => string(text),
        DeValue::Boolean(flag) => flag.to_string(),
        DeValue::Array(items) => {
            let items = items.iter().map(|item| inline(item.get_ref(), root));
            format!("[{}]", items.collect::<Option<Vec<_>>>()?.join(", "))
        }
        DeValue::Table(_) => {
            let keys = entries(value).map(|(key, value)| match key {
                "path" => Some(format!("path = {}", string(&shown(&root.join(value.as_str()?))))),
                _ => Some(format!("{key} = {}", inline(value, root)?)),
            });
            format!("{{ {} }}", keys.collect::<Option<Vec<_>>>()?.join(", "))
        }
        _ => return None,
    })
}

/// Quotes a string for TOML, which accepts JSON string syntax.
fn string(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// Removes tokio 1.x from a lock file, because Cargo would otherwise keep the locked version instead of using the
/// simulated tokio. Cargo repairs the dangling references on the next build.
pub(super) fn without_tokio(lock: &str) -> anyhow::Result<String> {
    let document = DeTable::parse(lock)?;
    let packages = document.get_ref().get("package").and_then(|it| it.get_ref().as_array());
    let (mut kept, mut from) = (String::new(), 0);
    for package in packages.into_iter().flatten() {
        if matches!(identity(package.get_ref()), Some(("tokio", it)) if it.starts_with("1.")) {
            // The span of a table is only its header.
            let values = package.get_ref().as_table().into_iter().flatten();
            let end = values.map(|(_, it)| it.span().end).fold(package.span().end, usize::max);
            kept += &lock[from..package.span().start];
            from = lock.len() - lock[end..].trim_start().len();
        }
    }
    Ok(kept + &lock[from..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patches_in_any_notation_are_copied_except_that_of_tokio() {
        let manifest = "patch.crates-io.a.path = 'vendor/a'
            patch.crates-io.fork = { package = 'tokio', path = 'fork' }
            [patch.'file:///b'.b]
            git = 'file:///c'
            features = ['x']";
        let patches = CargoPatches::read(manifest, Path::new("../..")).unwrap();
        assert!(patches.has_tokio);
        assert_eq!(
            patches.add_to(HEADER.into()).replace('"', "'"),
            "[patch.crates-io]\na = { path = '../../vendor/a' }\n\n\
             [patch.'file:///b']\nb = { features = ['x'], git = 'file:///c' }\n"
        );
    }

    #[test]
    fn only_tokio_1_is_unlocked() {
        let entry =
            |name, version| format!("[[package]]\nname = \"{name}\"\nversion = \"{version}\"\n\n");
        let [old, new, other] =
            [entry("tokio", "0.2.0"), entry("tokio", "1.40.0"), entry("tokio-x", "1.0.0")];
        assert_eq!(without_tokio(&format!("{old}{new}{other}")).unwrap(), old + &other);
        let (uses, unused) = ("dependencies = [\r\n 'mio',\r\n]\r\n", "[[patch.unused]]\n");
        assert_eq!(without_tokio(&format!("{new}{uses}{unused}")).unwrap(), unused);
        assert!(without_tokio("<<<<<<< HEAD").is_err());
    }
}
