//! Rewrites a protocol's crate for mutation testing. All mutations of its state machine are compiled in, and each can
//! be switched on at run time.
//!
//! The state machine consists of the protocol's handlers and every function that they may call. Calls are matched to
//! functions by name alone, without type information.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use syn::{Block, ImplItem, Item, Signature, Stmt};

use crate::changes::MutationFinder;
use crate::correct::{self, Constants};

/// The modules that are not mutated, because they do not implement the behaviour of a correct node.
#[rustfmt::skip]
const EXCLUDED: &[&str] = &[
    // Modules that check properties.
    "checks", "causes", "consistency", "history", "spec", "subject",
    // Modules that measure or format results.
    "figures", "predictions", "quantities", "statistics", "printed", "traced",
    // Modules that implement deliberate bugs and attackers.
    "flaw", "as_written", "forge", "scheduler", "double_spend", "secret", "selfish",
    // Modules that contain clients and tests.
    "client", "examples", "testing",
];

/// One mutant of a protocol.
#[derive(Clone, Debug)]
pub struct Mutant {
    pub protocol: String,
    /// The number that selects this mutant at run time. It changes when the source is edited.
    pub number: usize,
    pub file: String,
    pub line: usize,
    /// The name of the mutated function and a description of the mutation. It contains no line number, so it stays the
    /// same when the code moves.
    pub change: String,
}

impl Mutant {
    /// Returns a name for the mutant that does not change when unrelated code is edited. The name is used to sample
    /// mutants, and to list the mutants that are known to go undetected.
    pub fn name(&self) -> String {
        format!("{}/{} {}", self.protocol, self.file, self.change)
    }

    /// Returns the value of the environment variable `MUTANT` that enables this mutant.
    pub fn switch(&self) -> String {
        format!("{}:{}", self.protocol, self.number)
    }
}

/// The source files of a crate, keyed by relative path.
pub type Files = BTreeMap<String, String>;

struct ParsedFunction<'a> {
    file: &'a str,
    signature: &'a Signature,
    body: &'a Block,
    is_handler: bool,
}

/// Instruments a protocol's files, preserving line numbers, and returns its mutants.
pub fn rewrite(protocol: &str, files: &mut Files) -> Result<Vec<Mutant>, String> {
    let sources = files.clone();
    let mut parsed = Vec::new();
    for (file, source) in sources.iter().filter(|(file, _)| is_node_code(file)) {
        let syntax = syn::parse_file(source)
            .map_err(|error| format!("{protocol}/{file}:{}: {error}", error.span().start().line))?;
        parsed.push((file.as_str(), syntax));
    }
    let functions: Vec<ParsedFunction<'_>> =
        parsed.iter().flat_map(|(file, syntax)| functions(file, syntax)).collect();
    let constants = constants(&functions);
    let changes: Vec<MutationFinder<'_>> = functions
        .iter()
        .map(|it| MutationFinder::of(it.body, &sources[it.file], &constants))
        .collect();

    let mut mutants: Vec<Mutant> = Vec::new();
    let mut edits: BTreeMap<&str, Vec<(Range<usize>, String)>> = BTreeMap::new();
    let mut repeats: BTreeMap<(&str, String), usize> = BTreeMap::new();
    let reachable = reachable(&functions, &changes);
    let no_longer_const = no_longer_const(&functions, &changes, &reachable);
    for (index, (ParsedFunction { file, signature, .. }, found)) in
        functions.iter().zip(&changes).enumerate()
    {
        let edits = edits.entry(file).or_default();
        if let Some(word) =
            signature.constness.as_ref().filter(|_| no_longer_const.contains(&index))
        {
            edits.push((word.span.byte_range(), String::new()));
        }
        if !reachable.contains(&index) {
            continue;
        }
        edits.extend(found.edits.iter().map(|edit| {
            (edit.bytes.clone(), edit.text.replace('#', &(mutants.len() + edit.change).to_string()))
        }));
        for change in &found.changes {
            let description = format!("{}: {}", signature.ident, change.description);
            let nth =
                repeats.entry((file, description.clone())).and_modify(|nth| *nth += 1).or_insert(1);
            mutants.push(Mutant {
                protocol: protocol.to_owned(),
                number: mutants.len(),
                file: (*file).to_owned(),
                line: change.line,
                change: if *nth == 1 { description } else { format!("{description} ({nth})") },
            });
        }
    }
    for (file, edits) in edits {
        files.insert(file.to_owned(), edited(&sources[file], &edits));
    }
    files.insert("mutant.rs".to_owned(), include_str!("switch.rs").to_owned());
    let root = files.get_mut("lib.rs").ok_or_else(|| format!("{protocol} has no lib.rs"))?;
    let count = mutants.len();
    root.push_str(&format!(
        "mod mutant;\nconst MUTATED: &str = {protocol:?};\nconst MUTANTS: usize = {count};\n"
    ));
    Ok(mutants)
}

fn is_node_code(file: &str) -> bool {
    file.strip_suffix(".rs")
        .is_some_and(|path| !path.split('/').any(|part| EXCLUDED.contains(&part)))
}

/// Collects a file's free functions and methods. A trait method is included only if it is a protocol handler, so
/// implementations of traits such as `Debug` and `Hash` are skipped.
fn functions<'a>(file: &'a str, syntax: &'a syn::File) -> Vec<ParsedFunction<'a>> {
    let mut found = Vec::new();
    for item in &syntax.items {
        match item {
            Item::Fn(free) => {
                found.push(ParsedFunction {
                    file,
                    signature: &free.sig,
                    body: &free.block,
                    is_handler: false,
                });
            }
            Item::Impl(block) => {
                let of = block.trait_.as_ref().and_then(|(_, path, _)| path.segments.last());
                for item in &block.items {
                    let ImplItem::Fn(method) = item else { continue };
                    let name = method.sig.ident.to_string();
                    let is_handler = match of.map(|of| of.ident.to_string()).as_deref() {
                        None => false,
                        Some("StateMachine" | "EffectAdapter") => true,
                        Some("Protocol")
                            if name.starts_with("on_") || name == "new" || name == "restore" =>
                        {
                            true
                        }
                        Some(_) => continue,
                    };
                    found.push(ParsedFunction {
                        file,
                        signature: &method.sig,
                        body: &method.block,
                        is_handler,
                    });
                }
            }
            _ => {}
        }
    }
    found
}

/// Finds the functions that do nothing but test whether a flaw is enabled. In a correct node, their results are
/// constant.
fn constants(functions: &[ParsedFunction<'_>]) -> Constants {
    let constant = |function: &ParsedFunction<'_>| {
        let [Stmt::Expr(only, None)] = &function.body.stmts[..] else { return None };
        let value = correct::constant(only, &Constants::new())?;
        Some((format!("{}()", function.signature.ident), value))
    };
    functions.iter().filter_map(constant).collect()
}

/// Returns the indices in `functions` of the protocol's handlers and of every function that they may call, directly or
/// indirectly.
fn reachable(functions: &[ParsedFunction<'_>], changes: &[MutationFinder<'_>]) -> BTreeSet<usize> {
    let names: Vec<String> = functions.iter().map(|it| it.signature.ident.to_string()).collect();
    let mut open: Vec<usize> =
        (0..functions.len()).filter(|&it| functions[it].is_handler).collect();
    let mut reachable = BTreeSet::new();
    while let Some(caller) = open.pop() {
        if reachable.insert(caller) {
            open.extend(
                (0..names.len()).filter(|&it| changes[caller].mentions.contains(&names[it])),
            );
        }
    }
    reachable
}

/// Returns the indices of the `const fn`s that contain a mutation or call a function that does. Their `const` qualifier
/// has to be removed, because mutations are enabled at run time.
fn no_longer_const(
    functions: &[ParsedFunction<'_>],
    changes: &[MutationFinder<'_>],
    reachable: &BTreeSet<usize>,
) -> BTreeSet<usize> {
    let constant =
        || (0..functions.len()).filter(|&it| functions[it].signature.constness.is_some());
    let mut open: Vec<usize> = constant()
        .filter(|it| reachable.contains(it) && !changes[*it].changes.is_empty())
        .collect();
    let mut no_longer_const = BTreeSet::new();
    while let Some(callee) = open.pop() {
        if no_longer_const.insert(callee) {
            let name = functions[callee].signature.ident.to_string();
            open.extend(constant().filter(|&it| changes[it].mentions.contains(&name)));
        }
    }
    no_longer_const
}

fn edited(source: &str, edits: &[(Range<usize>, String)]) -> String {
    let (mut text, mut done) = (String::new(), 0);
    for (bytes, new) in edits {
        text.push_str(&source[done..bytes.start]);
        text.push_str(new);
        done = bytes.end;
    }
    text + &source[done..]
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    const SOURCE: &str = r#"
#[derive(PartialEq, Clone, Copy)]
enum Flaw { Early }
struct Node { flaw: Option<Flaw>, sum: u32 }
trait Protocol { fn on_message(&mut self, a: u32, b: u32); }
impl Protocol for Node {
    fn on_message(&mut self, a: u32, b: u32) {
        let early = self.has(Flaw::Early);
        if early { self.sum += only_with_a_flaw(a); }
        if a > 100 { self.reached("large"); }
        match self.flaw {
            Some(Flaw::Early) if a == b => self.sum = a + 1,
            _ => {}
        }
        if (a < b && a != 0) || early { self.sum += next(a.max(b)); }
    }
}
impl Node {
    fn has(&self, flaw: Flaw) -> bool { self.flaw == Some(flaw) }
    fn reached(&self, _: &str) {}
}
const fn next(a: u32) -> u32 { a + 1 }
fn only_with_a_flaw(a: u32) -> u32 { a - 1 }
fn main() {
    for (a, b) in [(0, 3), (2, 2), (2, 5), (5, 2)] {
        let mut node = Node { flaw: None, sum: 0 };
        node.on_message(a, b);
        print!("{}", node.sum);
    }
}
"#;

    #[test]
    fn each_switch_makes_its_change_and_flaws_and_points_have_none() {
        let mut files = Files::from([("lib.rs".to_owned(), SOURCE.to_owned())]);
        let mutants = rewrite("toy", &mut files).unwrap();
        let folder = std::env::temp_dir().join(format!("sim-mutants-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        files.iter().for_each(|(name, text)| std::fs::write(folder.join(name), text).unwrap());
        let flags = ["--edition=2024", "--cap-lints=allow", "lib.rs", "-o", "toy"];
        assert!(Command::new("rustc").args(flags).current_dir(&folder).status().unwrap().success());
        let sums = |switch: &str| {
            let output = Command::new(folder.join("toy")).env("MUTANT", switch).output().unwrap();
            String::from_utf8(output.stdout).unwrap()
        };
        assert_eq!(sums(""), "0060");
        let lines: Vec<String> = mutants
            .iter()
            .map(|it| format!("{} {} {}", sums(&it.switch()), it.line, it.change))
            .collect();
        assert_eq!(
            lines,
            [
                "4306 15 on_message: `(a < b && a != 0) || early` negated",
                "4366 15 on_message: `a < b && a != 0` with || for &&",
                "0360 15 on_message: `a < b` with <= for <",
                "4000 15 on_message: `a != 0` negated",
                "0000 15 on_message: `self.sum += next(a.max(b))` left out",
                "0030 15 on_message: `a.max(b)` with min for max",
                "0050 22 next: `a + 1` with 0 for 1",
            ]
        );
        std::fs::remove_dir_all(folder).unwrap();
    }
}
