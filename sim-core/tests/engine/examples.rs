//! Checks that every public type, trait and free function has a runnable documentation example.

use std::fs;
use std::path::{Path, PathBuf};

/// The prefixes of declarations that need an example. Aliases are exempt, and methods are covered by their type's
/// example.
const DECLARED: [&str; 5] = ["pub struct ", "pub enum ", "pub trait ", "pub fn ", "pub const fn "];

/// Yields each public declaration in a source file, together with whether it has an example.
///
/// This relies on two assumptions. First, an unindented `pub` item is always public API, which the `unreachable_pub`
/// lint ensures. Second, no blank line separates an item from its docs.
fn declarations(source: &str) -> impl Iterator<Item = (&str, bool)> {
    source.split("\n\n").filter_map(|paragraph| {
        let declares = |line: &&str| DECLARED.iter().any(|begins| line.starts_with(begins));
        let line = paragraph.lines().find(declares)?;
        Some((line, paragraph.contains("/// ```\n")))
    })
}

/// Recursively reads the source files in a folder, skipping the `example` module that the examples share.
fn read(folder: &Path, sources: &mut Vec<(PathBuf, String)>) {
    for entry in fs::read_dir(folder).expect("the sources of the crate can be read") {
        let path = entry.expect("an entry of the sources").path();
        if path.file_stem().is_some_and(|name| name == "example") {
            continue;
        }
        if path.is_dir() {
            read(&path, sources);
        } else {
            let text = fs::read_to_string(&path).expect("sources are text");
            sources.push((path, text.replace("\r\n", "\n")));
        }
    }
}

#[test]
fn every_public_type_trait_and_function_has_an_example() {
    let mut sources = Vec::new();
    for folder in ["src", "checkers/src"] {
        read(&Path::new(env!("CARGO_MANIFEST_DIR")).join(folder), &mut sources);
    }
    let (mut shown, mut bare) = (0, Vec::new());
    for (path, text) in &sources {
        for (line, has_example) in declarations(text) {
            if has_example {
                shown += 1;
            } else {
                bare.push(format!("{}: {line}", path.display()));
            }
        }
    }
    assert!(bare.is_empty(), "without an example:\n{}", bare.join("\n"));
    assert!(shown > 80, "only {shown} declarations were found: did the layout change?");
}

#[test]
fn declarations_without_an_example_are_found() {
    let source = "/// One.\n///\n/// ```\n/// one();\n/// ```\npub fn one() {\n\n    two();\n}\n\n\
                  /// Two.\n#[derive(Debug)]\npub struct Two;\n\npub(crate) struct Three;\n";
    let found: Vec<_> = declarations(source).collect();
    assert_eq!(found, [("pub fn one() {", true), ("pub struct Two;", false)]);
}
