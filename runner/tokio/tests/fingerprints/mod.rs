//! Prints the fingerprints of runs, so that `.ci/run` can compare a debug build with a release build.

/// Prints one line with the fingerprints of a program's runs. `program` must be unique in its workspace.
pub(crate) fn print_fingerprints(program: &str, runs: impl IntoIterator<Item = u64>) {
    let runs: Vec<u64> = runs.into_iter().collect();
    println!("fingerprints of {program}: {runs:016x?}");
}
