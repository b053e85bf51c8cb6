//! Golden tests for the run summaries that `sim replay --plot` prints. At most two scenarios per protocol are covered
//! here, since the fingerprint test already detects changes to the runs themselves.
//!
//! To regenerate the golden files, run `BLESS=1 cargo test --workspace --test scenarios stories`. Each file has a
//! command on its first line, followed by that command's output. To cover another scenario, create an empty file named
//! after it and regenerate the files.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use crate::{files_below, root};

/// The maximum number of lines allowed in a summary. A longer summary is considered too long to read.
const LONGEST: usize = 300;

/// Returns the files with the given extension under a folder, as relative paths without the extension.
fn files(folder: &Path, ending: &str) -> BTreeSet<String> {
    let name = |path: PathBuf| {
        let below =
            path.strip_prefix(folder).expect("the file is inside the folder").with_extension("");
        below.to_string_lossy().replace('\\', "/")
    };
    files_below(folder, ending).into_iter().map(name).collect()
}

fn summarise(name: &str) -> String {
    let arguments = format!("replay scenarios/{name}.yaml --seed 0 --plot");
    let told = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(arguments.split(' '))
        .env("NO_COLOR", "1")
        .current_dir(root())
        .output()
        .expect("sim runs");
    let errors = String::from_utf8_lossy(&told.stderr);
    assert_eq!(told.status.code(), Some(0), "{name}: {errors}");
    assert_eq!(errors, "", "{name}");
    format!("$ sim {arguments}\n\n{}", String::from_utf8(told.stdout).expect("the output is UTF-8"))
}

/// Replays these scenarios in parallel, and returns their summaries.
fn summarise_all(names: &BTreeSet<String>) -> Vec<(&String, String)> {
    let processors = thread::available_parallelism().map_or(1, usize::from);
    let names: Vec<&String> = names.iter().collect();
    let told =
        |first| names.iter().skip(first).step_by(processors).map(|&name| (name, summarise(name)));
    thread::scope(|scope| {
        let threads: Vec<_> = (0..processors)
            .map(|first| scope.spawn(move || told(first).collect::<Vec<_>>()))
            .collect();
        threads.into_iter().flat_map(|it| it.join().expect("no replay thread panics")).collect()
    })
}

#[test]
fn summaries_match_the_golden_files() {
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
    for (name, told) in summarise_all(&scenarios) {
        let path = folder.join(format!("{name}.txt"));
        let lines = told.lines().count();
        assert!(lines <= LONGEST, "{name}: {lines} lines are too many for a summary");
        if bless {
            fs::write(&path, &told).expect("the golden file is writable");
        }
        let golden = fs::read_to_string(&path).unwrap_or_default().replace("\r\n", "\n");
        if golden != told {
            let at = golden.lines().zip(told.lines()).take_while(|(was, is)| was == is).count();
            let line = |text: &str| text.lines().nth(at).unwrap_or("(the end)").to_owned();
            let (was, is) = (line(&golden), line(&told));
            different.push(format!("{name}, line {}:\n  was {was}\n  is  {is}", at + 1));
        }
    }
    let how = "BLESS=1 cargo test --workspace --test scenarios stories regenerates them";
    assert!(different.is_empty(), "{}\n{how}", different.join("\n"));
}
