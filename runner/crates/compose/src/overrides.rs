//! Finds the override files that Compose reads if its command line names no file.
//!
//! See `WithConfigFileEnv` and `WithDefaultConfigPath` in compose-go's `cli/options.go`.

use std::path::{Path, PathBuf};

use crate::Diagnostic;
use crate::context::Context;
use crate::source::{Position, real_path};

/// Returns the overrides of `file`, given the files that are [`listed`].
pub(crate) fn implied(file: &Path, listed: &[PathBuf]) -> Vec<PathBuf> {
    match listed.split_first() {
        Some((first, others)) if has_default_name(file) && real_path(first) == real_path(file) => {
            others.to_vec()
        }
        _ => Vec::from_iter(usual(file)),
    }
}

/// Returns the first override file with a default name that exists beside `file`, if that has a default name too.
pub(crate) fn usual(file: &Path) -> Option<PathBuf> {
    let extensions = ["yml", "yaml"];
    let names = STEMS.iter().flat_map(|stem| extensions.map(|it| format!("{stem}.override.{it}")));
    names.map(|name| file.with_file_name(name)).find(|it| has_default_name(file) && it.is_file())
}

fn has_default_name(file: &Path) -> bool {
    let mut names = STEMS.iter().flat_map(|stem| ["yaml", "yml"].map(|it| format!("{stem}.{it}")));
    names.any(|name| file.ends_with(name))
}

/// Returns the files in the variable `COMPOSE_FILE`.
pub(crate) fn listed(cx: &mut Context, start: &Position) -> Result<Vec<PathBuf>, Diagnostic> {
    let Some(files) = cx.variable("COMPOSE_FILE", start)?.filter(|it| !it.is_empty()) else {
        return Ok(Vec::new());
    };
    let separator = cx.variable("COMPOSE_PATH_SEPARATOR", start)?.filter(|it| !it.is_empty());
    let files = files.split(separator.as_deref().unwrap_or(":"));
    files.map(|file| cx.host_path(file, start)).collect()
}

/// Warns if `COMPOSE_FILE` lists other files than those that are being read.
pub(crate) fn check_listed(
    cx: &mut Context,
    start: &Position,
    file: &Path,
    overrides: &[PathBuf],
) -> Result<(), Diagnostic> {
    let listed = listed(cx, start)?;
    let used = [file].into_iter().chain(overrides.iter().map(PathBuf::as_path)).map(real_path);
    if !listed.is_empty() && !used.eq(listed.iter().map(|it| real_path(it))) {
        cx.warn(start, "`COMPOSE_FILE` is ignored", "list its files under `config.compose`");
    }
    Ok(())
}

const STEMS: [&str; 2] = ["compose", "docker-compose"];
