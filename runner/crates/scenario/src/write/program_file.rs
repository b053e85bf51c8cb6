//! Pins the executable in `config.program` to a hash of its contents.

use std::path::Path;

use sim_core::internal::hash::content;

use crate::read::splice::{self, follow, quoted};
use crate::read::{paths, yaml};

const KEYS: [&str; 2] = ["config", "program"];

/// Appends the program's hash to its path in the scenario, so that a replay can detect whether it has changed. A
/// scenario without a program is returned unchanged.
pub fn pinned(text: &str) -> String {
    let pinned = || {
        let tree = yaml::parse(text).ok()?;
        let file = follow(&tree, &KEYS)?.text()?;
        let found = paths::of_tree(&tree).resolve(file, Path::is_file).ok()?;
        let hash = content(&std::fs::read(found).ok()?);
        let named = quoted(&format!("{file}#{hash:016x}"));
        Some(splice::set(text, &tree, &KEYS, &named).ok()?.applied_to(text))
    };
    pinned().unwrap_or_else(|| text.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_program_is_named_with_its_hash() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("node.wasm");
        std::fs::write(&file, "it").expect("the file is writable");
        let text = format!("config: {{ program: '{}', args: [] }}\n", file.display());
        let hash = content(&b"it".to_vec());
        let named = format!("config: {{ program: '{}#{hash:016x}', args: [] }}\n", file.display());
        assert_eq!(pinned(&text), named);
        assert_eq!(pinned(&named), named, "the hash is only added once");
        assert_eq!(pinned("config: { flaw: x }\n"), "config: { flaw: x }\n");
    }
}
