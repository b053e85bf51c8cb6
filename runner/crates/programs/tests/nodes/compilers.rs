//! Builds the programs that the tests run.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::fs;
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

/// Like [`compile`], for a Rust program. `dependencies` has the lines of that table in its manifest. The compiler's `flags`
/// may be unstable.
pub(crate) fn compile_with_crates(dependencies: &str, flags: &str, source: &str) -> String {
    let folder = output_path(&format!("{dependencies}{flags}"), source);
    let manifest = format!(
        "package = {{ name = 'program', edition = '2024' }}\n\
         bin = [{{ name = 'program', path = {:?} }}]\n\
         [workspace]\n\
         [dependencies]\n{dependencies}",
        source_path(source)
    );
    fs::create_dir_all(&folder).expect("the directory is writable");
    fs::write(format!("{folder}/Cargo.toml"), manifest).expect("the directory is writable");
    let arguments = ["build", "--quiet", "--target-dir", "target"];
    let status = Command::new(env!("CARGO"))
        .args(arguments)
        .envs([("RUSTFLAGS", flags), ("RUSTC_BOOTSTRAP", "1")])
        .current_dir(&folder)
        .status();
    assert!(status.expect("Cargo is installed").success());
    format!("{folder}/target/debug/program")
}

fn source_path(source: &str) -> String {
    format!("{}/tests/nodes/{source}", env!("CARGO_MANIFEST_DIR"))
}

/// Tests run in parallel, so each variant of a program has its own path.
fn output_path(variant: &str, source: &str) -> String {
    let name = format!("{source}-{variant}").replace(|it: char| !it.is_alphanumeric(), "-");
    format!("{}/{name}", env!("CARGO_TARGET_TMPDIR"))
}
