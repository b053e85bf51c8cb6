//! The folders of `runner/lib` form a stack: a file imports from its own folder and from those below it, never from
//! one above.
//!
//! The check reads paths as they are written: `crate::…` and `super::…`, in imports, re-exports and expressions. A
//! path through a re-export of `lib.rs` counts as one to the folder behind it. Test modules may use everything.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use super::files;

/// The folders, from the top down.
const FOLDERS: [&str; 7] = ["commands", "view", "search", "run", "record", "scenario", "text"];

#[test]
fn imports_point_down() {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("lib/src");
    let exports = Exports::of(&fs::read_to_string(source.join("lib.rs")).unwrap());
    let mut offenders = Vec::new();
    for folder in FOLDERS {
        let files = files(&source.join(folder), &["rs"]);
        assert!(!files.is_empty(), "{folder} has no files");
        for file in files {
            let name = file.strip_prefix(&source).unwrap().display().to_string().replace('\\', "/");
            offenders.extend(exports.offenders(&name, &fs::read_to_string(file).unwrap()));
        }
    }
    assert!(offenders.is_empty(), "these point up:\n{}", offenders.join("\n"));
    let others = fs::read_dir(&source).unwrap().map(|entry| entry.unwrap().file_name());
    let others = others.filter(|name| !FOLDERS.iter().any(|folder| name == folder));
    let others: BTreeSet<String> = others.map(|name| name.into_string().unwrap()).collect();
    assert_eq!(others, ["Cargo.toml", "lib.rs"].map(String::from).into(), "each file has a folder");
}

#[test]
fn an_import_that_points_up_is_named_with_its_line() {
    let exports = Exports::of(
        "pub use self::record::{chronicle, outcome};
         pub mod story { pub use crate::view::story::{Options, Part as Piece}; }",
    );
    let text = "//! Not `crate::view::page`.
        use crate::text::words::{self, many};
        use crate::{chronicle::Event, run::{panics, prepared::Prepared}};
        use crate::story::Piece;
        pub(crate) use super::super::search::sweep;
        pub(in crate::record) fn shown(run: &str) -> char {
            let _ = (super::outcome::CODE, \"crate::view::a\", r#\"crate::view::b\"#, '\"');
            crate::view::page::write(run)
        }
        mod inner {
            use super::super::outcome::Outcome;
        }
        #[cfg(test)]
        mod tests {
            use crate::commands::run;
        }";
    let expected = [
        "record/history.rs:3: crate::run::panics",
        "record/history.rs:3: crate::run::prepared::Prepared",
        "record/history.rs:4: crate::view::story::Part",
        "record/history.rs:5: crate::search::sweep",
        "record/history.rs:8: crate::view::page::write",
    ];
    assert_eq!(exports.offenders("record/history.rs", text), expected);
    assert_eq!(exports.offenders("commands/history.rs", text), [""; 0]);
    assert_eq!(exports.offenders("record/history/tests.rs", text), [""; 0]);
    let unknown = exports.offenders("text/mod.rs", "use crate::output::json;");
    assert_eq!(unknown, ["text/mod.rs:1: crate::output::json"], "it may be anywhere");
}

/// The path of a module or an item, from the root of the crate on.
type Names = Vec<String>;

/// The names that `lib.rs` re-exports, each with the path of the item.
struct Exports(BTreeMap<Names, Names>);

impl Exports {
    fn of(lib: &str) -> Self {
        let references = references(&[], lib).into_iter();
        Self(references.map(|reference| (reference.name, reference.path)).collect())
    }

    /// The references of a file that point up, each with its line.
    fn offenders(&self, file: &str, text: &str) -> Vec<String> {
        let module = file.trim_end_matches(".rs").trim_end_matches("/mod");
        let module: Names = module.split('/').map(String::from).collect();
        if module.iter().any(|name| name == "tests") {
            return Vec::new();
        }
        let here = FOLDERS.iter().position(|folder| *folder == module[0]);
        let mut offenders: Vec<String> = Vec::new();
        for Reference { line, path, .. } in references(&module, text) {
            let path = self.behind(path);
            let there =
                FOLDERS.iter().position(|folder| path.first().is_some_and(|it| it == folder));
            if there.is_none() || there < here {
                offenders.push(format!("{file}:{line}: crate::{}", path.join("::")));
            }
        }
        offenders
    }

    /// The path of the item itself, after all re-exports.
    fn behind(&self, mut path: Names) -> Names {
        while let Some((name, target)) =
            (1..=path.len()).find_map(|length| self.0.get_key_value(&path[..length]))
        {
            path = [target, &path[name.len()..]].concat();
        }
        path
    }
}

/// A path to another module, as a file contains it.
struct Reference {
    line: usize,
    /// From the root of the crate on.
    path: Names,
    /// Its local name, if it is an import.
    name: Names,
}

/// The paths of a text that begin with `crate`, `self` or `super`.
fn references(module: &[String], text: &str) -> Vec<Reference> {
    let tokens = tokens(text);
    let mut reader = Reader { tokens: &tokens, at: 0, module: module.to_vec(), found: Vec::new() };
    // Each inline module, with the number of braces that were open before it.
    let (mut inner, mut depth) = (Vec::new(), 0);
    while let Some((_, token)) = tokens.get(reader.at) {
        let next = |ahead: usize| tokens.get(reader.at + ahead).map_or("", |(_, token)| token);
        match token.as_str() {
            "{" => depth += 1,
            "}" => {
                depth -= 1;
                if inner.pop_if(|before| *before == depth).is_some() {
                    reader.module.pop();
                }
            }
            "mod" if next(2) == "{" => {
                let name = next(1).to_owned();
                if name == "tests" {
                    break;
                }
                inner.push(depth);
                reader.module.push(name);
            }
            "crate" | "self" | "super" if next(1) == "::" => {
                let within = reader.module.clone();
                reader.path(within);
                continue;
            }
            _ => {}
        }
        reader.at += 1;
    }
    reader.found
}

struct Reader<'a> {
    tokens: &'a [(usize, String)],
    at: usize,
    module: Names,
    found: Vec<Reference>,
}

impl Reader<'_> {
    fn next(&mut self) -> &str {
        self.at += 1;
        self.tokens.get(self.at - 1).map_or("", |(_, token)| token)
    }

    fn peek(&self) -> &str {
        self.tokens.get(self.at).map_or("", |(_, token)| token)
    }

    /// Reads a path that goes on from this one, with everything in its braces.
    fn path(&mut self, mut path: Names) {
        let line = self.tokens.get(self.at).map_or(0, |(line, _)| *line);
        loop {
            match self.next() {
                "crate" => path.clear(),
                "super" => drop(path.pop()),
                "self" | "*" => {}
                "{" => {
                    while self.peek() != "}" {
                        self.path(path.clone());
                        if self.peek() == "," {
                            self.at += 1;
                        }
                    }
                    self.at += 1;
                    return;
                }
                name => path.push(name.to_owned()),
            }
            if self.peek() != "::" {
                break;
            }
            self.at += 1;
        }
        let mut name = path.last().cloned();
        if self.peek() == "as" {
            self.at += 1;
            name = Some(self.next().to_owned());
        }
        let name = self.module.iter().cloned().chain(name).collect();
        self.found.push(Reference { line, path, name });
    }
}

/// The words and signs of a text, each with its line, without comments and strings.
fn tokens(text: &str) -> Vec<(usize, String)> {
    let mut tokens = Vec::new();
    let (mut rest, mut line) = (text, 1);
    while let Some(first) = rest.chars().next() {
        let is_word = |letter: char| letter.is_alphanumeric() || letter == '_';
        let end = |of: &str| rest.find(of).map_or(rest.len(), |at| at + of.len());
        let quoted = |from: usize| {
            let mut escaped = false;
            let close = rest[from..].find(|letter| {
                let is_close = letter == first && !escaped;
                escaped = letter == '\\' && !escaped;
                is_close
            });
            close.map_or(rest.len(), |at| from + at + 1)
        };
        let length = match first {
            _ if rest.starts_with("//") => end("\n"),
            _ if rest.starts_with("/*") => end("*/"),
            _ if rest.starts_with("r#\"") => end("\"#"),
            '"' => quoted(1),
            // A lifetime has no second quote.
            '\'' if rest[1..].starts_with('\\') || rest.chars().nth(2) == Some('\'') => quoted(1),
            _ if rest.starts_with("::") => 2,
            _ if is_word(first) => rest.find(|letter| !is_word(letter)).unwrap_or(rest.len()),
            _ => first.len_utf8(),
        };
        let (token, behind) = rest.split_at(length);
        if is_word(first) && !token.starts_with("r#\"") || "{},:*".contains(first) {
            tokens.push((line, token.to_owned()));
        }
        line += token.matches('\n').count();
        rest = behind;
    }
    tokens
}
