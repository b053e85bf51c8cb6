//! Checks runs against recorded fingerprints. Each package has a `fingerprints.txt` with one line per program.

use std::collections::BTreeMap;
use std::fs;
use std::sync::{Mutex, PoisonError};

use sim_core::hash::content;

/// Serialises access to the file, because tests run in parallel.
static FILE: Mutex<()> = Mutex::new(());

/// Asserts that the fingerprints of a program's runs match those recorded in `fingerprints.txt`. If you change the runs
/// on purpose, update the file by running the tests with `BLESS=1`, and explain the change in the commit message.
pub(crate) fn assert_recorded(program: &str, runs: impl IntoIterator<Item = u64>) {
    let runs: Vec<u64> = runs.into_iter().collect();
    let now = format!("{:016x}", content(&runs));
    let _alone = FILE.lock().unwrap_or_else(PoisonError::into_inner);
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/fingerprints.txt");
    let text = fs::read_to_string(path).unwrap_or_default();
    let mut recorded: BTreeMap<&str, &str> =
        text.lines().filter_map(|line| line.rsplit_once(' ')).collect();
    #[expect(clippy::disallowed_methods, reason = "a test may be told to bless")]
    let bless = std::env::var("BLESS").is_ok();
    if bless {
        recorded.insert(program, &now);
        let lines = recorded.iter().map(|(program, runs)| format!("{program} {runs}\n"));
        fs::write(path, lines.collect::<String>()).expect("the golden file can be written");
    }
    let golden = recorded.get(program).copied();
    assert_eq!(
        golden,
        Some(&*now),
        "{program}: {runs:016x?}; run `BLESS=1 cargo test` to record the new fingerprints"
    );
}
