//! Tests that the documentation's commands, quotations, tables, links and examples are up to date.

mod byzantine;
#[cfg(unix)]
mod commands;
mod counter;
mod examples;
mod gossip;
mod links;
mod plots;
mod quotations;
mod shell;
mod snippets;
mod stack;
mod tables;
#[cfg(unix)]
mod tutorial;
mod usage;

use std::fs;
use std::path::{Path, PathBuf};

/// This page has a test of its own, which compiles its code and runs its commands.
const TUTORIAL: &str = "docs/tutorial.md";

/// The root of the repository.
fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Reads a file, given its path relative to the repository root.
fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Reads a source file as the manual shows it, which is without the limit on seeds that keeps its test quick.
fn read_example(path: &str) -> String {
    read(path).replace(".seeds(CI_SEEDS)", "")
}

/// The path and text of the README, of the reports on bugs, and of each page of the manual and of a protocol.
fn pages() -> Vec<(String, String)> {
    let others = ["README.md", "results/new-bugs.md", "results/published-bugs.md"];
    let others = others.map(|path| root().join(path));
    let folders = ["docs", "protocols/crates"].map(|folder| files(&root().join(folder), &["md"]));
    let paths = folders.into_iter().flatten().chain(others);
    let page = |path: PathBuf| {
        let name =
            path.strip_prefix(root()).expect("the file is in the repository").display().to_string();
        (name.replace('\\', "/"), fs::read_to_string(&path).expect("a page can be read"))
    };
    paths.map(page).collect()
}

/// Returns the language and content of each fenced code block in `page`.
fn blocks(page: &str) -> Vec<(String, String)> {
    let mut blocks: Vec<(String, String)> = Vec::new();
    let mut is_inside = false;
    for line in page.lines() {
        if let Some(language) = line.strip_prefix("```") {
            is_inside = !is_inside;
            blocks.extend(is_inside.then(|| (language.to_owned(), String::new())));
        } else if let Some((_, content)) = blocks.last_mut().filter(|_| is_inside) {
            *content += &format!("{line}\n");
        }
    }
    blocks
}

/// Recursively lists the files that have one of these extensions, in sorted order. Hidden and generated folders are
/// skipped.
fn files(folder: &Path, endings: &[&str]) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).expect("the folder exists");
    let mut entries: Vec<PathBuf> =
        entries.map(|entry| entry.expect("the folder can be listed").path()).collect();
    entries.sort();
    let mut files = Vec::new();
    for path in entries {
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        if path.is_dir() {
            if !name.starts_with('.') && !["target", "corpus", "failures"].contains(&name) {
                files.extend(self::files(&path, endings));
            }
        } else if path
            .extension()
            .is_some_and(|ending| endings.iter().any(|known| ending == *known))
        {
            files.push(path);
        }
    }
    files
}
