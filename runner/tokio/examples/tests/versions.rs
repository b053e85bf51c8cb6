//! Tests that a generated simulation crate uses the same dependency versions as the service under test, and that it
//! uses the simulated tokio instead of the real one.

use std::fs;
use std::process::Command;

const LOCK: &str = include_str!("../../Cargo.lock");

/// Runs `sim new --tokio` for the package `shop` of a new workspace.
fn generated() -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    let at = |path| folder.path().join(path);
    fs::create_dir_all(at("shop/src")).unwrap();
    for (path, text) in [
        ("Cargo.toml", "workspace.members = ['shop']\npatch.crates-io.slab.path = 'vendor/slab'"),
        ("Cargo.lock", LOCK),
        ("shop/Cargo.toml", "package.name = 'shop'"),
        ("shop/src/lib.rs", ""),
    ] {
        fs::write(at(path), text).unwrap();
    }
    let mut new = Command::new(env!("CARGO_BIN_EXE_starter"));
    new.args(["new", "--tokio", "--path", concat!(env!("CARGO_MANIFEST_DIR"), "/../../..")]);
    let output = new.current_dir(at("shop")).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    folder
}

#[test]
fn the_lock_file_and_the_patches_of_the_workspace_are_copied() {
    let folder = generated();
    let at = |path| folder.path().join(path);
    let manifest = fs::read_to_string(at("shop/simulation/Cargo.toml")).unwrap();
    assert!(manifest.contains("slab = { path = \"../../vendor/slab\" }"), "{manifest}");
    let lock = fs::read_to_string(at("shop/simulation/Cargo.lock")).unwrap();
    assert!(lock.contains("name = \"axum\"") && !lock.contains("name = \"tokio\""));
}

#[test]
fn a_crate_on_the_real_tokio_stops_the_build() {
    let folder = generated();
    let folder = folder.path().join("shop/simulation");
    // The script becomes a package of its own, because the starter's other dependencies take long to build.
    let manifest = fs::read_to_string(folder.join("Cargo.toml")).unwrap();
    let (_, rest) = manifest.split_once("[build-dependencies]").unwrap();
    let (dependencies, _) = rest.split_once("\n\n").unwrap();
    let package = "workspace = {}\npackage = { name = 'script', edition = '2024', build = false, autobins = false }\n\
                   bin = [{ name = 'script', path = 'build.rs' }]";
    fs::write(folder.join("Cargo.toml"), format!("{package}\n[dependencies]{dependencies}"))
        .unwrap();
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--quiet", "--offline", "--target-dir=target"]);
    assert!(cargo.current_dir(&folder).status().unwrap().success());
    let check = |lock: &str| {
        fs::write(folder.join("Cargo.lock"), lock).unwrap();
        Command::new(folder.join("target/debug/script")).current_dir(&folder).output().unwrap()
    };
    assert!(check(LOCK).status.success());
    let output = check(&LOCK.replace("\"tokio 1.999.0\"", "\"tokio 1.55.1\""));
    let text = String::from_utf8_lossy(&output.stderr);
    assert!(!output.status.success() && text.contains("cargo update axum@0.8"), "{text}");
}
