//! The file of the program that nodes run, which a scenario names as `config.program`.

use sim_core::hash::content;

use super::splice::{self, follow, quoted};
use super::yaml;

const KEYS: [&str; 2] = ["config", "program"];

/// The text of a scenario with the hash of its program behind the name, by which a later replay knows whether it is still
/// the same. A scenario without a program is as it was.
pub fn pinned(text: &str) -> String {
    let pinned = || {
        let tree = yaml::parse(text).ok()?;
        let file = follow(&tree, &KEYS)?.text()?;
        let hash = content(&std::fs::read(file).ok()?);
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
        std::fs::write(&file, "it").expect("it can be written");
        let text = format!("config: {{ program: '{}', args: [] }}\n", file.display());
        let hash = content(&b"it".to_vec());
        let named = format!("config: {{ program: '{}#{hash:016x}', args: [] }}\n", file.display());
        assert_eq!(pinned(&text), named);
        assert_eq!(pinned(&named), named, "it has its hash");
        assert_eq!(pinned("config: { flaw: x }\n"), "config: { flaw: x }\n");
    }
}
