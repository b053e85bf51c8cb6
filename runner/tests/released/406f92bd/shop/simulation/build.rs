//! Checks that only the simulator depends on the real tokio.
//!
//! This check is needed because, once the real tokio is in `Cargo.lock`, Cargo prefers it to the patched version
//! whenever a dependency is added or updated.

/// Checks the text of a `Cargo.lock`. The error names the command that repairs it.
pub(crate) fn check(lock: &str) -> Result<(), String> {
    let crates: Vec<String> = lock.split("[[package]]").filter_map(on_real_tokio).collect();
    if crates.is_empty() || !lock.contains("version = \"1.999.0\"") {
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
fn on_real_tokio(entry: &str) -> Option<String> {
    let value = |key| entry.lines().find_map(|line| line.strip_prefix(key)?.split('"').nth(1));
    let (name, version) = (value("name = ")?, value("version = ")?);
    let mut versions = entry.lines().filter_map(|line| line.trim().strip_prefix("\"tokio 1."));
    let is_wrong = name != "sim-tokio" && versions.any(|minor| !minor.starts_with("999."));
    is_wrong.then(|| format!("{name}@{version}"))
}

fn main() {
    println!("cargo::rerun-if-changed=Cargo.lock");
    let lock = std::fs::read_to_string("Cargo.lock").expect("Cargo has written the lock file");
    if let Err(error) = check(&lock) {
        eprintln!("{error}");
        std::process::exit(1);
    }
}
