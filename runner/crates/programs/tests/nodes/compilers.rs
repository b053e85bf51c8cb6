//! Builds the programs that the tests run.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

/// Compiles a file of this folder with a command such as `cc -static`, and returns the path of the program.
pub(crate) fn compile(command: &str, source: &str) -> String {
    let name = format!("{source}-{command}").replace(|it: char| !it.is_alphanumeric(), "-");
    let program = format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"));
    let mut words = command.split(' ');
    let status = Command::new(words.next().expect("the command has a word"))
        .args(words)
        .args(["-o", &program, &format!("{}/tests/nodes/{source}", env!("CARGO_MANIFEST_DIR"))])
        .status();
    assert!(status.expect("the compiler is installed").success());
    program
}
