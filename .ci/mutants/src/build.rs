//! Copies the workspace, instruments the protocols in the copy, and builds it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::rewrite::{Files, Mutant, rewrite};

/// The files and folders that are needed to build the workspace.
const PARTS: [&str; 6] =
    ["Cargo.toml", "Cargo.lock", "protocols", "runner", "scenarios", "sim-core"];

/// Lists the files under `path` recursively and in sorted order, skipping `target` folders.
pub fn files_below(path: &Path) -> Result<Vec<PathBuf>, String> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let mut files = Vec::new();
    for entry in fs::read_dir(path).map_err(at(path))? {
        let entry = entry.map_err(at(path))?;
        if entry.file_name() != "target" {
            files.extend(files_below(&entry.path())?);
        }
    }
    files.sort();
    Ok(files)
}

/// Returns a function that prefixes an error with the path.
pub fn at<E: std::fmt::Display>(path: &Path) -> impl Fn(E) -> String {
    move |error| format!("{}: {error}", path.display())
}

/// Copies the workspace from the current directory to `to`, instrumenting each protocol. Returns all mutants.
pub fn copy(to: &Path) -> Result<Vec<Mutant>, String> {
    let protocols = Path::new("protocols/crates");
    let (mut mutants, mut rewritten) = (Vec::new(), Vec::new());
    for entry in fs::read_dir(protocols).map_err(at(protocols))? {
        let entry = entry.map_err(at(protocols))?;
        let folder = entry.path().join("src");
        let mut files = Files::new();
        for path in files_below(&folder)? {
            let name = path
                .strip_prefix(&folder)
                .expect("the file is inside the folder")
                .display()
                .to_string();
            files.insert(name, fs::read_to_string(&path).map_err(at(&path))?);
        }
        mutants.extend(rewrite(&entry.file_name().to_string_lossy(), &mut files)?);
        for (name, text) in files {
            write(&to.join(&folder).join(name), text.as_bytes())?;
        }
        rewritten.push(folder);
    }
    for part in PARTS {
        for path in files_below(Path::new(part))? {
            if !rewritten.iter().any(|folder| path.starts_with(folder)) {
                write(&to.join(&path), &fs::read(&path).map_err(at(&path))?)?;
            }
        }
    }
    Ok(mutants)
}

/// Writes a file only if its contents have changed, so that Cargo does not rebuild it needlessly.
fn write(path: &Path, bytes: &[u8]) -> Result<(), String> {
    if fs::read(path).is_ok_and(|old| old == bytes) {
        return Ok(());
    }
    fs::create_dir_all(path.parent().expect("a file in the copy has a parent folder"))
        .map_err(at(path))?;
    fs::write(path, bytes).map_err(at(path))
}

/// Builds `sim` in the copied workspace, and returns the path of the executable.
pub fn build(copy: &Path) -> Result<PathBuf, String> {
    let status = Command::new("cargo")
        .args(["build", "--release", "--bin", "sim", "--target-dir", "target"])
        .args(["--no-default-features", "--features", "all-protocols"])
        // A lower optimisation level halves the build time of the protocols.
        .args(["--config", "profile.release.opt-level=1"])
        .args(["--config", "profile.release.package.sim-core.opt-level=3"])
        .env("RUSTFLAGS", "--cap-lints allow")
        .current_dir(copy)
        .status()
        .map_err(|error| format!("cargo: {error}"))?;
    if !status.success() {
        return Err(format!("the rewritten protocols in {} do not build", copy.display()));
    }
    Ok(copy.join("target/release/sim"))
}
