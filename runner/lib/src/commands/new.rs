//! Implements `sim new`, which generates a starter crate containing a protocol, scenarios and tests.

mod compose;
mod server;
mod service;
mod source;
mod versions;

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::Path;

use anyhow::{Context as _, bail};
use sim_text::outputs;
use sim_text::paths::{absolute, shown};
use sim_view::invocation::quoted;
use sim_view::terminal::{BufferedStdout, ColorMode};

use self::source::DependencySource;
use crate::args::{NewArgs, Workload};
use crate::assets::{Assets, File};

pub(crate) fn new(assets: &Assets, args: &NewArgs, color: ColorMode) -> anyhow::Result<u8> {
    if args.is_service {
        return service::new(assets, args, color);
    }
    let folder = &args.folder;
    if let Some(server) = &args.server {
        return server::new(assets, server, folder, color);
    }
    if !args.compose.is_empty() {
        return compose::new(assets, args, color);
    }
    let name = crate_name(folder)?;
    ensure_empty(folder)?;
    let (files, scenario) = match args.workload {
        Some(workload) => (with_workload(assets, workload, &name), "swarm --seeds 200"),
        None => (payments(assets, args.is_async, &name), "lossy"),
    };
    let files = files.context("this build does not include the starter crates")?;
    let source = DependencySource::find(args, assets.origin)?;
    for (path, text) in files {
        let text = match path {
            "Cargo.toml" => source.fill_in(&text.replacen(EXAMPLE, &name, 1)),
            _ => text,
        };
        outputs::create(&folder.join(path), &text)?;
    }
    let mut out = BufferedStdout::new(color);
    writeln!(out, "Created {name} with a protocol, scenarios and tests.")?;
    writeln!(out, "It depends on sim at {}. Try it:\n", source.location())?;
    writeln!(out, "  cd {}", quoted(&shown(folder)))?;
    writeln!(out, "  cargo run -- run {scenario}")?;
    writeln!(out, "  cargo test")?;
    writeln!(out, "\nIts README.md lists more commands.")?;
    out.flush()?;
    Ok(0)
}

/// The name of the example that is used as a template. It is replaced with the new crate's name in the generated files.
const EXAMPLE: &str = "payments";

/// The paths and contents of a crate's files.
type Files = Vec<(&'static str, String)>;

/// Returns the files of the default starter crate, which is based on the `payments` example.
fn payments(assets: &Assets, is_async: bool, name: &str) -> Option<Files> {
    let (files, in_async) = assets.starter?;
    let adapted =
        |&file: &File| match if is_async && file.0 == in_async.0 { in_async } else { file } {
            (path @ "README.md", text) => (path, text.replacen(EXAMPLE, name, 1)),
            (path @ "src/main.rs", text) if is_async => (path, text.replace("Bank", "BankProgram")),
            (path, text) => (path, text.to_owned()),
        };
    Some(files.iter().map(adapted).collect())
}

/// Returns the files of the starter crate for `--workload`. They come from the `server` example, with its register
/// workload replaced by the chosen one.
fn with_workload(assets: &Assets, workload: Workload, name: &str) -> Option<Files> {
    let (module, guarantee) = workload.names();
    // Substitute the crate name last. It may contain a word such as `register`, which the other substitutions would
    // then replace by mistake.
    let adapted = |&(path, text): &File| {
        let text = match path {
            "Cargo.toml" => text.to_owned(),
            _ => text.replace("register", module).replace("linearizable", guarantee),
        };
        let text = match path {
            "README.md" => text.replacen("server", name, 1),
            "src/main.rs" => text.replacen("\"server\"", &format!("\"{name}\""), 1),
            _ => text.replacen("protocol: server", &format!("protocol: {name}"), 1),
        };
        (path, text)
    };
    Some(assets.workload_starter?.iter().map(adapted).collect())
}

/// Derives the crate name from the folder name.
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

/// Checks that a folder is empty, or does not exist.
fn ensure_empty(folder: &Path) -> anyhow::Result<()> {
    match fs::read_dir(folder).map(|mut entries| entries.next().is_none()) {
        Ok(true) => Ok(()),
        Ok(false) => bail!("{} is not empty: name a new folder", folder.display()),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error).with_context(|| format!("cannot write to {}", folder.display())),
    }
}
