//! Generates the list of scenario files in this folder, which `lib.rs` then includes.

use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs, io};

fn main() -> io::Result<()> {
    let folder = PathBuf::from(env::var_os("CARGO_MANIFEST_DIR").expect("Cargo sets it"));
    let mut files = Vec::new();
    collect(&folder, &mut files)?;
    let mut named: Vec<_> = files.iter().map(|file| (name(&folder, file), file)).collect();
    named.sort();
    let mut all = String::from("&[\n");
    for (name, file) in named {
        writeln!(all, "({name:?}, include_str!({:?})),", file.display().to_string())
            .expect("writing to a string succeeds");
    }
    all.push(']');
    let out = PathBuf::from(env::var_os("OUT_DIR").expect("Cargo sets it"));
    fs::write(out.join("files.rs"), all)
}

fn collect(folder: &Path, files: &mut Vec<PathBuf>) -> io::Result<()> {
    println!("cargo::rerun-if-changed={}", folder.display());
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            collect(&path, files)?;
        } else if path.extension().is_some_and(|ending| ending == "yaml") {
            files.push(path);
        }
    }
    Ok(())
}

/// Returns the scenario name for a file, such as `raft/swarm` for `raft/swarm.yaml`. The name uses `/` as its separator
/// on every platform.
fn name(folder: &Path, file: &Path) -> String {
    let below = file.strip_prefix(folder).expect("the file is in the folder").with_extension("");
    let parts: Vec<String> = below.iter().map(|part| part.to_string_lossy().into_owned()).collect();
    parts.join("/")
}
