//! Checks that the public API has runnable documentation examples.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The files of the public modules. Whatever they declare or re-export with `pub` is public.
const PUBLIC_MODULES: [&str; 8] = [
    "lib.rs",
    "check.rs",
    "check/linearizable.rs",
    "contract/files.rs",
    "contract/process.rs",
    "explore.rs",
    "observe/history.rs",
    "subject.rs",
];

/// Items that users only name or receive, or that the example of another item shows.
const EXEMPT: [&str; 8] = [
    "DurableStateCollector",
    "Explorable",
    "Exploration",
    "MachineId",
    "ReasonKind",
    "Receiver",
    "RunnableSubject",
    "Sender",
];

/// The declaration of a `pub` type, trait or free function.
#[derive(PartialEq, Debug)]
struct Declaration<'a> {
    name: &'a str,
    is_type: bool,
    has_example: bool,
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|word| !word.is_empty())
}

/// Yields the declarations in a source file, in which no blank line separates an item from its docs.
fn declarations(source: &str) -> impl Iterator<Item = Declaration<'_>> {
    source.split("\n\n").filter_map(|paragraph| {
        let line = paragraph.lines().find(|line| line.starts_with("pub "))?;
        let mut words = words(line).skip_while(|word| ["pub", "const", "async"].contains(word));
        let is_type = match words.next()? {
            "struct" | "enum" => true,
            "trait" | "fn" => false,
            _ => return None,
        };
        let has_example = paragraph.contains("/// ```\n");
        Some(Declaration { name: words.next()?, is_type, has_example })
    })
}

/// Yields the names that a module declares or re-exports.
fn exports(source: &str) -> impl Iterator<Item = &str> {
    let paths = source.split("pub use ").skip(1).filter_map(|rest| rest.split(';').next());
    paths.flat_map(words).chain(declarations(source).map(|it| it.name))
}

/// Returns whether `source` has an `impl` block with public methods for the type `name`.
fn has_methods(source: &str, name: &str) -> bool {
    source.split("\nimpl").skip(1).any(|rest| {
        let block = rest.split("\n}").next().unwrap();
        words(block.lines().next().unwrap()).any(|word| word == name)
            && ["pub fn ", "pub const fn "].iter().any(|method| block.contains(method))
    })
}

fn read(path: &Path) -> Vec<String> {
    if path.is_dir() {
        fs::read_dir(path).unwrap().flat_map(|entry| read(&entry.unwrap().path())).collect()
    } else {
        vec![fs::read_to_string(path).unwrap().replace("\r\n", "\n")]
    }
}

/// A type without methods is plain data, which the docs of its fields or variants describe.
#[test]
fn every_public_trait_function_and_type_with_methods_has_an_example() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let modules = PUBLIC_MODULES.map(|file| read(&src.join(file))).concat();
    let public: BTreeSet<&str> = modules.iter().flat_map(|source| exports(source)).collect();
    let sources = read(&src);
    let (mut required, mut shown) = (BTreeSet::new(), BTreeSet::from(EXEMPT));
    for source in &sources {
        for item in declarations(source).filter(|item| public.contains(item.name)) {
            if item.has_example {
                shown.insert(item.name);
            } else if !item.is_type || has_methods(source, item.name) {
                required.insert(item.name);
            }
        }
    }
    let bare: Vec<_> = required.difference(&shown).collect();
    assert!(bare.is_empty(), "without an example: {bare:?}");
    assert!(shown.len() > 50, "only {} examples were found: did the layout change?", shown.len());
}

#[test]
fn declarations_and_their_examples_are_found() {
    let source = "/// One.\n///\n/// ```\n/// one();\n/// ```\npub fn one() {\n\n    two();\n}\n\n\
                  /// Two.\n#[derive(Debug)]\npub struct Two;\n\nimpl Two {\n    pub fn new() {}\n}\n\n\
                  pub(crate) struct Three;\n\npub use four::{Five};\n";
    let found: Vec<_> = declarations(source).map(|it| (it.name, it.has_example)).collect();
    assert_eq!(found, [("one", true), ("Two", false)]);
    assert!(has_methods(source, "Two") && !has_methods(source, "Three"));
    assert!(exports(source).eq(["four", "Five", "one", "Two"]));
}
