//! Enforces the order of layers that `src/lib.rs` states.

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the layers, lowest first.
fn layers() -> Vec<&'static str> {
    let line = include_str!("../../src/lib.rs").lines().find(|line| line.contains("values < "));
    line.unwrap().trim_start_matches(['/', ' ']).split(" < ").collect()
}

fn files_below(path: PathBuf) -> Vec<PathBuf> {
    if !path.is_dir() {
        return vec![path];
    }
    fs::read_dir(path).unwrap().flat_map(|entry| files_below(entry.unwrap().path())).collect()
}

/// Returns the names that a module at `depth` takes from the root of the crate. A group or a glob gives an empty name.
/// Comments and unit tests may refer to any layer, and are skipped.
fn names_from_root(source: &str, depth: usize) -> Vec<&str> {
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let mut names = Vec::new();
    for line in code.lines().filter(|line| !line.trim_start().starts_with("//")) {
        for root in ["crate::", "sim_core::", &"super::".repeat(depth)] {
            for path in line.split(root).skip(1) {
                names.extend(path.split(|it: char| !it.is_alphanumeric() && it != '_').next());
            }
        }
    }
    names
}

/// The re-exports at the root are refused too, because they hide an item's layer.
#[test]
fn no_layer_imports_from_a_higher_one() {
    let (src, layers) = (Path::new(env!("CARGO_MANIFEST_DIR")).join("src"), layers());
    for file in files_below(src.clone()) {
        let module = file.strip_prefix(&src).unwrap().with_extension("");
        if file.extension().is_none_or(|it| it != "rs")
            || ["lib", "example"].iter().any(|it| module.starts_with(it))
        {
            continue;
        }
        let level = layers.iter().position(|layer| module.starts_with(layer));
        let allowed = &layers[..=level.unwrap_or_else(|| panic!("{file:?} is in no layer"))];
        let depth = module.iter().filter(|part| *part != "mod").count();
        for name in names_from_root(&fs::read_to_string(&file).unwrap(), depth) {
            assert!(
                allowed.contains(&name),
                "{file:?} uses `crate::{name}`, not one of {allowed:?}"
            );
        }
    }
}

#[test]
fn absolute_and_relative_paths_are_found() {
    let source =
        "/// [`crate::engine`]\nuse crate::observe::A;\nuse super::B;\nuse super::super::run::C;";
    assert_eq!(names_from_root(source, 2), ["observe", "run"]);
}
