//! Checks that only the simulator depends on the real tokio.
//!
//! This check is needed because, once the real tokio is in `Cargo.lock`, Cargo prefers it to the patched version
//! whenever a dependency is added or updated.

use toml::de::{DeTable, DeValue};

/// The version of the simulated tokio.
const SIMULATED: &str = "1.999.0";

/// Checks the text of a `Cargo.lock`. The error names the command that repairs it.
pub(crate) fn check(lock: &str) -> Result<(), String> {
    let lock = DeTable::parse(lock).map_err(|error| format!("Cargo.lock is invalid: {error}"))?;
    let lock = DeValue::Table(lock.into_inner());
    let crates: Vec<String> = list(&lock, "package").filter_map(on_real_tokio).collect();
    let is_patched = list(&lock, "package").any(|it| identity(it) == Some(("tokio", SIMULATED)));
    if crates.is_empty() || !is_patched {
        return Ok(());
    }
    Err(format!(
        "These crates use the real tokio instead of the simulated one: {}\n\
         To fix this, run:\n\n    cargo update {}\n\n\
         If that does not help, a crate pins tokio with `=` or `~`: relax its requirement.",
        crates.join(", "),
        crates.join(" ")
    ))
}

/// Returns `NAME@VERSION` for a lock file entry that wrongly depends on the real tokio, and `None` for any other entry.
fn on_real_tokio(package: &DeValue<'_>) -> Option<String> {
    let (name, version) = identity(package)?;
    // A dependency is written as `NAME VERSION` if the file has several versions of it.
    let mut versions =
        list(package, "dependencies").filter_map(|it| it.as_str()?.strip_prefix("tokio "));
    let is_real = |version: &str| version.starts_with("1.") && !version.starts_with(SIMULATED);
    (name != "sim-tokio" && versions.any(is_real)).then(|| format!("{name}@{version}"))
}

/// Returns the name and the version of a lock file entry.
pub(crate) fn identity<'a>(package: &'a DeValue<'_>) -> Option<(&'a str, &'a str)> {
    let text = |key| package.get(key)?.get_ref().as_str();
    text("name").zip(text("version"))
}

fn list<'a>(table: &'a DeValue<'a>, key: &str) -> impl Iterator<Item = &'a DeValue<'a>> + use<'a> {
    let items = table.get(key).and_then(|it| it.get_ref().as_array());
    items.into_iter().flatten().map(|it| it.get_ref())
}
