//! Enforces the order of layers that each of the large crates states in its `lib.rs`.

use std::fs;
use std::path::{Path, PathBuf};

/// The folders of the layered crates, from the root of the repository.
const CRATES: [&str; 5] = [
    "sim-core",
    "runner/crates/scenario",
    "runner/crates/run",
    "runner/crates/programs",
    "runner/lib",
];

/// The modules that may use any layer, because they only export items, or are an example for users or unit tests.
const EXEMPT: [&str; 4] = ["lib", "internal", "example", "tests"];

/// Reads the layers from the indented lines of a comment such as `a < b, c`, lowest first. Modules that a comma separates
/// share a layer, and may not import from each other.
fn layers(root: &str) -> Vec<Vec<&str>> {
    let comment = root.lines().skip_while(|line| !line.contains("The modules are layered"));
    let comment = comment.take_while(|line| line.starts_with("//"));
    let mut layers = vec![Vec::new()];
    for word in comment.filter_map(|line| line.strip_prefix("//     ")).flat_map(tokens) {
        match word {
            "<" => layers.push(Vec::new()),
            "," => {}
            module => layers.last_mut().expect("there is a lowest layer").push(module),
        }
    }
    layers
}

fn files_below(path: PathBuf) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(&path) else { return vec![path] };
    entries.flat_map(|entry| files_below(entry.expect("the folder is readable").path())).collect()
}

/// Splits code into words, `::` and single other characters.
fn tokens(mut code: &str) -> Vec<&str> {
    let mut tokens = Vec::new();
    while let Some(first) = code.chars().next() {
        let word = code.find(|it: char| !it.is_alphanumeric() && it != '_').unwrap_or(code.len());
        let length = if code.starts_with("::") { 2 } else { word.max(first.len_utf8()) };
        tokens.extend((!first.is_whitespace()).then_some(&code[..length]));
        code = &code[length..];
    }
    tokens
}

/// Returns the names that a module at `depth` takes from the root of its crate, which it can also call `alias`. Comments
/// and unit tests may refer to any layer, and are skipped.
fn names_from_root<'a>(source: &'a str, depth: usize, alias: &str) -> Vec<&'a str> {
    let code = source.split_once("#[cfg(test)]\nmod tests {").map_or(source, |(code, _)| code);
    let lines = code.lines().filter(|line| !line.trim_start().starts_with("//"));
    let tokens: Vec<&str> = lines.flat_map(tokens).collect();
    // For each open brace, whether it begins an inline module, which adds to the depth.
    let (mut names, mut braces) = (Vec::new(), Vec::new());
    for (at, token) in tokens.iter().enumerate() {
        let is_start = at == 0 || tokens[at - 1] != "::";
        match &tokens[at + 1..] {
            _ if *token == "{" => braces.push(matches!(tokens[..at], [.., "mod", _])),
            _ if *token == "}" => braces.truncate(braces.len().saturating_sub(1)),
            ["::", tree @ ..] if is_start && ["crate", alias].contains(token) => {
                collect_names(tree, 0, &mut names);
            }
            ["::", ..] if is_start && *token == "super" => {
                let inline = braces.iter().filter(|is_module| **is_module).count();
                collect_names(&tokens[at..], depth + inline, &mut names);
            }
            _ => {}
        }
    }
    names
}

/// Adds the first name of each path in `tree` that reaches the root, which is `depth` times `super` away.
fn collect_names<'a>(tree: &[&'a str], depth: usize, names: &mut Vec<&'a str>) {
    match tree {
        ["super", "::", rest @ ..] => collect_names(rest, depth.saturating_sub(1), names),
        ["{", ..] => {
            let mut open = 0;
            for (at, token) in tree.iter().enumerate() {
                open += i32::from(*token == "{") - i32::from(*token == "}");
                match (open, *token) {
                    (0, _) => break,
                    (1, "{" | ",") => collect_names(&tree[at + 1..], depth, names),
                    _ => {}
                }
            }
        }
        [name, ..] if depth == 0 && *name != "}" => names.push(name),
        _ => {}
    }
}

/// Describes each import of the crate in `folder` that its layers forbid.
fn forbidden_imports(folder: &str) -> Vec<String> {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(folder).join("src");
    let read = |file: &Path| fs::read_to_string(file).expect("the source is readable");
    let root = read(&src.join("lib.rs"));
    let layers = layers(&root);
    if layers.len() < 2 {
        return vec![format!("{folder}/src/lib.rs states no layers")];
    }
    let level = |name: &str| layers.iter().position(|layer| layer.contains(&name));
    let alias =
        root.lines().find_map(|it| it.strip_prefix("extern crate self as ")?.strip_suffix(';'));
    let mut forbidden = Vec::new();
    for file in files_below(src.clone()) {
        let path = file.strip_prefix(&src).expect("the file is below `src`");
        let module = path.with_extension("");
        let parts: Vec<&str> =
            module.iter().filter_map(|part| part.to_str()).filter(|part| *part != "mod").collect();
        if file.extension().is_none_or(|it| it != "rs")
            || EXEMPT.contains(&parts[0])
            || parts.contains(&"tests")
        {
            continue;
        }
        let shown = format!("{folder}/src/{}", path.display());
        let Some(own) = level(parts[0]) else {
            forbidden.push(format!("{shown} is in no layer"));
            continue;
        };
        for name in names_from_root(&read(&file), parts.len(), alias.unwrap_or("crate")) {
            if name != parts[0] && level(name).is_none_or(|used| used >= own) {
                forbidden.push(format!("{shown} uses `crate::{name}`, which is in no lower layer"));
            }
        }
    }
    forbidden
}

/// The re-exports at the root are refused too, because they hide an item's layer.
#[test]
fn no_layer_imports_from_a_higher_one() {
    let forbidden: Vec<String> = CRATES.into_iter().flat_map(forbidden_imports).collect();
    assert!(forbidden.is_empty(), "{}", forbidden.join("\n"));
}

#[test]
fn absolute_and_relative_paths_are_found() {
    let source = "/// [`crate::engine`]\nuse crate::observe::A;\nuse super::B;\n\
        pub(crate) use super::super::run::C;\nuse own::check::D;\nmod inner { use super::super::E; }";
    assert_eq!(names_from_root(source, 2, "own"), ["observe", "run", "check"]);
}

#[test]
fn paths_in_nested_groups_are_found() {
    let source = "use crate::{\n    a::{b, c::{D, E}},\n    F,\n    {g, *},\n};\n\
        use super::{H, super::{i::J, k}};";
    assert_eq!(names_from_root(source, 2, "own"), ["a", "F", "g", "*", "i", "k"]);
}

#[test]
fn a_list_of_layers_can_have_several_lines_and_shared_layers() {
    let root = "// The modules are layered:\n//\n//     a < b, c\n//     < d\nmod a;\n//     e";
    assert_eq!(layers(root), [vec!["a"], vec!["b", "c"], vec!["d"]]);
}
