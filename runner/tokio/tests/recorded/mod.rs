//! Fingerprints that every build must give. `fingerprints.txt` of a package has a line for each program.

use std::collections::BTreeMap;
use std::fs;
use std::sync::{Mutex, PoisonError};

use sim_core::hash::content;

/// The tests of a package run side by side, and each records its own line.
static FILE: Mutex<()> = Mutex::new(());

/// Compares the fingerprints of a program's runs with the recorded ones. A change that is meant to alter runs records
/// them anew with `BLESS=1`, and its commit message says why.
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
