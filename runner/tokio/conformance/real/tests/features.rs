//! Compares the features of the stand-in for tokio with those in tokio's manifest. `BLESS=1` copies them.

use std::process::Command;
use std::{env, fs};

use serde_json::Value;

const STAND_IN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../patch/tokio/Cargo.toml");

/// Returns a line of TOML for each feature. Cargo's list includes the optional dependencies that act as features.
fn features_of_tokio() -> String {
    let mut cargo = Command::new(env!("CARGO"));
    let output = cargo.args(["metadata", "--format-version=1"]).output().expect("Cargo starts");
    assert!(output.status.success(), "{output:?}");
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("the metadata is JSON");
    let packages = metadata["packages"].as_array().expect("Cargo's format");
    let tokio = packages.iter().find(|it| it["name"] == "tokio").expect("tokio is a dependency");
    let names = tokio["features"].as_object().expect("Cargo's format").keys();
    names.flat_map(|name| [name.as_str(), " = []\n"]).collect()
}

#[test]
fn the_stand_in_has_the_features_of_tokio() {
    let manifest = fs::read_to_string(STAND_IN).expect("the manifest can be read");
    let (head, rest) = manifest.split_once("[features]\n").expect("it has features");
    let (_, tail) = rest.split_once("\n\n").expect("another table follows");
    let expected = format!("{head}[features]\n{}\n{tail}", features_of_tokio());
    if env::var_os("BLESS").is_some() {
        return fs::write(STAND_IN, expected).expect("the manifest can be written");
    }
    assert_eq!(manifest, expected, "tokio's features have changed; run this test with BLESS=1");
}
