//! Two stories for each protocol, at seed 0: what a reader sees of a run. That a change alters a run at all, in any
//! scenario, shows in its recorded fingerprints.
//!
//! `BLESS=1 cargo test --workspace --test scenarios stories` writes them anew, and the diff is the review. The first
//! line of a file is the command that prints the rest. A new, empty file gets the story of the scenario of its name.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use crate::{files_below, root};

/// A longer story is not readable.
const LONGEST: usize = 300;

/// Every file with this ending below a folder, by its relative path without the ending.
fn files(folder: &Path, ending: &str) -> BTreeSet<String> {
    let name = |path: PathBuf| {
        let below = path.strip_prefix(folder).expect("it lies below").with_extension("");
        below.to_string_lossy().replace('\\', "/")
    };
    files_below(folder, ending).into_iter().map(name).collect()
}

fn tell(name: &str) -> String {
    let arguments = format!("replay scenarios/{name}.yaml --seed 0 --plot");
    let told = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(arguments.split(' '))
        .env("NO_COLOR", "1")
        .current_dir(root())
        .output()
        .expect("the tool runs");
    let errors = String::from_utf8_lossy(&told.stderr);
    assert_eq!(told.status.code(), Some(0), "{name}: {errors}");
    assert_eq!(errors, "", "{name}");
    format!("$ sim {arguments}\n\n{}", String::from_utf8(told.stdout).expect("text"))
}

/// The stories of these scenarios, told by all processors at once.
fn tell_all(names: &BTreeSet<String>) -> Vec<(&String, String)> {
    let processors = thread::available_parallelism().map_or(1, usize::from);
    let names: Vec<&String> = names.iter().collect();
    let told = |first| names.iter().skip(first).step_by(processors).map(|&name| (name, tell(name)));
    thread::scope(|scope| {
        let threads: Vec<_> = (0..processors)
            .map(|first| scope.spawn(move || told(first).collect::<Vec<_>>()))
            .collect();
        threads.into_iter().flat_map(|it| it.join().expect("each story is told")).collect()
    })
}

#[test]
fn stories_are_those_that_were_committed() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stories");
    let bless = std::env::var_os("BLESS").is_some();
    let scenarios = files(&folder, "txt");
    let protocols = fs::read_dir(root().join("protocols/crates")).expect("protocols");
    for protocol in protocols.map(|entry| entry.expect("a protocol").file_name()) {
        let protocol = protocol.to_string_lossy().into_owned();
        let has_scenarios = root().join("scenarios").join(&protocol).is_dir();
        let told =
            scenarios.iter().filter(|name| name.starts_with(&format!("{protocol}/"))).count();
        assert!(!has_scenarios || (1..=2).contains(&told), "{protocol} has {told} stories");
    }
    let mut different = Vec::new();
    for (name, told) in tell_all(&scenarios) {
        let path = folder.join(format!("{name}.txt"));
        let lines = told.lines().count();
        assert!(lines <= LONGEST, "{name}: {lines} lines are no plot");
        if bless {
            fs::write(&path, &told).expect("it can be written");
        }
        let golden = fs::read_to_string(&path).unwrap_or_default().replace("\r\n", "\n");
        if golden != told {
            let at = golden.lines().zip(told.lines()).take_while(|(was, is)| was == is).count();
            let line = |text: &str| text.lines().nth(at).unwrap_or("(the end)").to_owned();
            let (was, is) = (line(&golden), line(&told));
            different.push(format!("{name}, line {}:\n  was {was}\n  is  {is}", at + 1));
        }
    }
    let how = "BLESS=1 cargo test --workspace --test scenarios stories writes them anew";
    assert!(different.is_empty(), "{}\n{how}", different.join("\n"));
}
