//! Reads one service's `volumes`, `tmpfs`, `configs` and `secrets`.

use std::path::{Path, PathBuf};

use crate::context::Context;
use crate::definition::Definition;
use crate::host_environment::how_to_set;
use crate::item::Item;
use crate::source::real_path;
use crate::volumes::{Claim, Storage};
use crate::{Diagnostic, VolumePart, keys, refusals};

/// A file or folder that is mounted in a container.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Mount {
    /// The absolute, normalised path in the container.
    pub target: String,
    /// Where its contents come from.
    pub source: MountSource,
    /// Whether the service is forbidden to write it.
    pub is_read_only: bool,
    /// The storage that it shows, if it is a volume or a bind mount.
    pub part: Option<VolumePart>,
}

/// The contents of a mount.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum MountSource {
    /// A named or anonymous volume.
    Volume,
    /// A path on the host, joined to the compose file's folder as it was given. It may be relative, and may not exist.
    Bind(PathBuf),
    /// The contents of a config or a secret that has no file.
    Text(String),
    /// A `tmpfs`.
    Memory,
}

pub(crate) fn read(
    cx: &mut Context,
    root: &Item,
    definition: &Definition,
) -> Result<Vec<Claim>, Diagnostic> {
    let mut reader = Reader { cx, root, service: &definition.name };
    let mut claims = Vec::new();
    for item in definition.items("volumes")? {
        let claim = if item.is_map() { reader.long(item) } else { reader.short(item).map(Some) };
        claims.extend(reader.cx.or_refuse(claim).flatten());
    }
    for item in definition.items("tmpfs")? {
        let text = item.text()?;
        let (target, options) = text.split_once(':').unwrap_or((text, ""));
        claims.push(claim(item, target, MountSource::Memory, reader.options(item, options))?);
    }
    for section in ["configs", "secrets"] {
        for item in definition.items(section)? {
            let claim = reader.config_or_secret(item);
            claims.extend(reader.cx.or_refuse(claim));
        }
    }
    Ok(claims)
}

/// Returns the path at which an item of `volumes`, `configs` or `secrets` is mounted, unless the item is invalid.
pub(crate) fn target(item: &Item) -> Option<String> {
    let target = match &*item.key {
        "volumes" if item.is_map() => item.get("target")?.text().ok()?.into(),
        "volumes" => split_short(item.text().ok()?).1.into(),
        _ => {
            let name = item.get("target").or_else(|| item.get("source")).unwrap_or(item);
            granted_path(item, name.text().ok()?)
        }
    };
    target.starts_with('/').then(|| normalise(&target))
}

/// Returns the absolute path for the target of an item of `configs` or `secrets`.
fn granted_path(item: &Item, target: &str) -> String {
    let is_relative_secret = &*item.key == "secrets" && !target.starts_with('/');
    format!("{}/{target}", if is_relative_secret { "/run/secrets" } else { "" })
}

/// Splits `[SOURCE:]TARGET[:OPTIONS]`.
fn split_short(text: &str) -> (Option<&str>, &str, &str) {
    let skipped = if has_drive(text) { 2 } else { 0 };
    let Some(colon) = text[skipped..].find(':').map(|index| index + skipped) else {
        return (None, text, "");
    };
    let rest = &text[colon + 1..];
    let (target, options) = rest.split_once(':').unwrap_or((rest, ""));
    (Some(&text[..colon]), target, options)
}

/// Whether the first colon follows a drive letter, as in `C:\data:/data`, and so is part of the source.
fn has_drive(text: &str) -> bool {
    matches!(text.as_bytes(), [letter, b':', b'/' | b'\\', ..] if letter.is_ascii_alphabetic())
        && text[2..].contains(":/")
}

struct Reader<'a> {
    cx: &'a mut Context,
    root: &'a Item,
    service: &'a str,
}

impl Reader<'_> {
    fn short(&mut self, item: &Item) -> Result<Claim, Diagnostic> {
        let text = item.text()?;
        let (Some(source), target, options) = split_short(text) else {
            return self.volume(item, "", text, false);
        };
        if source.is_empty() || options.contains(':') {
            return Err(
                item.expected("`SOURCE:TARGET` or `SOURCE:TARGET:ro`, and set any variables in it")
            );
        }
        let is_read_only = self.options(item, options);
        if has_drive(text) || source.starts_with(['.', '/', '~', '\\']) {
            claim(item, target, self.bind(item, source)?, is_read_only)
        } else {
            self.volume(item, source, target, is_read_only)
        }
    }

    fn long(&mut self, item: &Item) -> Result<Option<Claim>, Diagnostic> {
        keys::MOUNT.check(self.cx, item)?;
        for (key, keys) in keys::MOUNT_OPTIONS {
            if let Some(options) = item.get(key) {
                keys.check(self.cx, options)?;
            }
        }
        let source = item.get_text("source")?.unwrap_or_default();
        let target = item.require("target")?.text()?;
        let is_read_only = item.get("read_only").map_or(Ok(false), Item::boolean)?;
        let kind = item.require("type")?;
        match kind.text()? {
            "volume" => self.volume(item, source, target, is_read_only).map(Some),
            "bind" => claim(item, target, self.bind(item, source)?, is_read_only).map(Some),
            "tmpfs" => claim(item, target, MountSource::Memory, is_read_only).map(Some),
            name @ ("image" | "npipe" | "cluster") => {
                self.cx.ignore(&kind.at, format!("mounts of type `{name}`"));
                Ok(None)
            }
            _ => Err(kind.expected("`volume`, `bind` or `tmpfs`")),
        }
    }

    /// Returns whether the options make the mount read-only, and reports the others.
    fn options(&mut self, item: &Item, options: &str) -> bool {
        let mut is_read_only = false;
        for option in options.split(',').filter(|option| !option.is_empty()) {
            match option.split('=').next().unwrap_or_default() {
                "ro" | "rw" => is_read_only = option == "ro",
                "nocopy" => {}
                name => self.cx.ignore(&item.at, format!("the mount option `{name}`")),
            }
        }
        is_read_only
    }

    fn volume(
        &self,
        item: &Item,
        name: &str,
        target: &str,
        is_read_only: bool,
    ) -> Result<Claim, Diagnostic> {
        let name = if name.is_empty() {
            format!("{}:{target}", self.service)
        } else {
            let declaration = self.root.declaration("volumes", name, &item.at)?;
            declaration.get_text("name")?.unwrap_or(name).into()
        };
        let path = normalise(item.get_text("volume.subpath")?.unwrap_or_default()).into();
        let storage = Some(Storage { volume: Some(name), path });
        Ok(Claim { storage, ..claim(item, target, MountSource::Volume, is_read_only)? })
    }

    fn bind(&mut self, item: &Item, source: &str) -> Result<MountSource, Diagnostic> {
        if source.is_empty() {
            return Err(item.expected("the path of the file or folder to mount"));
        }
        let path = self.cx.host_path(source, &item.at)?;
        // This is the usual way to hide a file of the image.
        if Path::new(source) == Path::new("/dev/null") {
            return Ok(MountSource::Text(String::new()));
        }
        let checked = refusals::check_bind(Path::new(source), &item.at)
            .and_then(|()| refusals::check_bind(&real_path(&path), &item.at));
        Ok(match checked {
            Ok(()) => MountSource::Bind(path),
            Err(refusal) => {
                self.cx.refuse(refusal);
                MountSource::Memory
            }
        })
    }

    fn config_or_secret(&mut self, item: &Item) -> Result<Claim, Diagnostic> {
        let name = if item.is_map() {
            keys::GRANT.check(self.cx, item)?;
            item.require("source")?.text()?
        } else {
            item.text()?
        };
        let source = self.contents(self.root.declaration(&item.key, name, &item.at)?)?;
        claim(item, &granted_path(item, item.get_text("target")?.unwrap_or(name)), source, true)
    }

    fn contents(&mut self, declaration: &Item) -> Result<MountSource, Diagnostic> {
        let is_external =
            declaration.get("external").is_some_and(|item| item.boolean() != Ok(false));
        match (["file", "content", "environment"].map(|key| declaration.get(key)), is_external) {
            ([Some(file), None, None], false) => self.bind(file, file.text()?),
            ([None, Some(content), None], false) => {
                self.cx.charge(content.text()?.len(), &content.at)?;
                Ok(MountSource::Text(content.text()?.into()))
            }
            ([None, None, Some(variable)], false) => {
                let name = variable.text()?;
                self.cx.variable(name, &variable.at)?.map(MountSource::Text).ok_or_else(|| {
                    variable.at.diagnostic(
                        format!("the required variable `{name}` has no value"),
                        how_to_set(name),
                    )
                })
            }
            _ => Err(declaration.at.diagnostic(
                format!("`{}` needs exactly one source, and cannot be external", declaration.key),
                "set `file` or `environment`, or `content` for a config",
            )),
        }
    }
}

fn claim(
    item: &Item,
    target: &str,
    source: MountSource,
    is_read_only: bool,
) -> Result<Claim, Diagnostic> {
    let normalised = normalise(target);
    if !target.starts_with('/') || normalised == "/" {
        return Err(item.at.diagnostic(
            format!("cannot mount at `{target}`"),
            "use an absolute path other than `/`",
        ));
    }
    let storage = match &source {
        MountSource::Bind(path) => Some(Storage { volume: None, path: real_path(path) }),
        MountSource::Volume | MountSource::Text(_) | MountSource::Memory => None,
    };
    Ok(Claim {
        mount: Mount { target: normalised, source, is_read_only, part: None },
        storage,
        item: item.clone(),
    })
}

fn normalise(path: &str) -> String {
    let mut parts = Vec::new();
    for part in path.split('/') {
        match part {
            "" | "." => {}
            ".." => _ = parts.pop(),
            _ => parts.push(part),
        }
    }
    format!("/{}", parts.join("/"))
}
