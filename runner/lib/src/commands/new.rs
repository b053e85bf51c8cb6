//! `sim new`: writes a crate with a protocol, its scenarios and its tests.

mod service;

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::Path;

use anyhow::{Context as _, bail};

use crate::assets::Assets;
use crate::commands::args::New;
use sim_text::files;
use sim_text::paths::{absolute, shown};
use sim_view::invocation::quoted;
use sim_view::terminal::{Color, Out};

pub(super) fn new(assets: &Assets, args: &New, color: Color) -> anyhow::Result<u8> {
    if args.is_service {
        return service::new(assets, args, color);
    }
    let folder = &args.folder;
    let name = crate_name(folder)?;
    check_vacant(folder)?;
    let checkout = args.path.as_deref().map(checkout).transpose()?;
    let (files, in_async) =
        assets.starter.context("this build does not include the starter crates")?;
    for &file in files {
        let (path, text) = if args.is_async && file.0 == in_async.0 { in_async } else { file };
        let text = match path {
            "Cargo.toml" => with_sources(&text.replacen(EXAMPLE, &name, 1), checkout.as_deref()),
            "README.md" => text.replacen(EXAMPLE, &name, 1),
            _ => text.to_owned(),
        };
        files::place_text(&folder.join(path), &text)?;
    }
    let mut out = Out::new(color);
    writeln!(
        out,
        "Created {name} with a protocol, properties, flaws, scenarios and tests. Try \
         it:\n"
    )?;
    writeln!(out, "  cd {}", quoted(&shown(folder)))?;
    writeln!(out, "  cargo run -- run lossy")?;
    writeln!(out, "  cargo test")?;
    writeln!(out, "\nIts README.md lists more commands and explains each file.")?;
    out.flush()?;
    Ok(0)
}

/// The name of the example, which the crate replaces by its own.
const EXAMPLE: &str = "payments";

/// The name of the crate: that of its folder.
fn crate_name(folder: &Path) -> anyhow::Result<String> {
    let path = absolute(folder);
    let name = path.file_name().map(|name| name.to_string_lossy().into_owned());
    let name = name.unwrap_or_default();
    let is_letter = |letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter);
    if !name.starts_with(|first: char| first.is_ascii_alphabetic()) || !name.chars().all(is_letter)
    {
        bail!(
            "the folder name `{name}` is not a valid crate name: it must start with a letter and \
             contain only letters, digits, `-` and `_`"
        );
    }
    Ok(name)
}

/// The absolute path of a checkout.
fn checkout(path: &Path) -> anyhow::Result<String> {
    if !path.join("sim-core/Cargo.toml").is_file() {
        bail!("{} is not a checkout of sim: it has no sim-core/Cargo.toml", path.display());
    }
    Ok(shown(&absolute(path)))
}

/// Checks that a folder is empty, or does not exist.
fn check_vacant(folder: &Path) -> anyhow::Result<()> {
    match fs::read_dir(folder).map(|mut entries| entries.next().is_none()) {
        Ok(true) => Ok(()),
        Ok(false) => bail!("{} is not empty: name a new folder", folder.display()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error).with_context(|| format!("cannot write to {}", folder.display())),
    }
}

/// The folder of each crate in a checkout.
const CRATES: [(&str, &str); 6] = [
    ("sim-core", "sim-core"),
    ("sim-protocol-parts", "protocols/src/parts"),
    ("sim-runner", "runner"),
    ("sim-runner-lib", "runner/lib"),
    ("sim-tokio", "runner/tokio"),
    ("tokio", "runner/tokio/patch/tokio"),
];

/// A manifest, whose crates of `sim` come from a checkout, or from the public repository as it says.
fn with_sources(manifest: &str, checkout: Option<&str>) -> String {
    let Some(checkout) = checkout else { return manifest.to_owned() };
    let repository = format!("git = \"{}\"", env!("CARGO_PKG_REPOSITORY"));
    let line = |line: &str| {
        let name = match line.split_once("package = \"") {
            Some((_, renamed)) => renamed.split('"').next(),
            None => line.split(' ').next(),
        };
        match CRATES.iter().find(|(known, _)| Some(*known) == name) {
            // A string of JSON is one of TOML.
            Some((_, folder)) => {
                let path = serde_json::Value::from(format!("{checkout}/{folder}"));
                line.replacen(&repository, &format!("path = {path}"), 1) + "\n"
            }
            None => line.to_owned() + "\n",
        }
    };
    manifest.lines().map(line).collect()
}
