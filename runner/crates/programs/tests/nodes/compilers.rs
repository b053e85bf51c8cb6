//! Builds the programs that the tests run.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

/// Compiles a file of this folder with a command such as `cc -static`, and returns the path of the program.
pub(crate) fn compile(command: &str, source: &str) -> String {
    let program = output_path(command, source);
    let mut words = command.split(' ');
    let status = Command::new(words.next().expect("the command has a word"))
        .args(words)
        .args(["-o", &program, &source_path(source)])
        .status();
    assert!(status.expect("the compiler is installed").success());
    program
}

fn source_path(source: &str) -> String {
    format!("{}/tests/nodes/{source}", env!("CARGO_MANIFEST_DIR"))
}

/// Tests run in parallel, so each variant of a program has its own path.
fn output_path(variant: &str, source: &str) -> String {
    let name = format!("{source}-{variant}").replace(|it: char| !it.is_alphanumeric(), "-");
    format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"))
}
