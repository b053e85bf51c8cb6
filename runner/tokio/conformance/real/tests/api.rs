//! Compares the public API of the simulated tokio with the public API of the real tokio, using rustdoc's JSON output.
//!
//! Only names and implemented traits are compared. Signatures are tested by compiling the crates in `ecosystem`.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// Traits that are left out of the comparison, either because no service is expected to rely on them or because they
/// are unavailable in stable Rust.
const IGNORED_TRAITS: [&str; 6] =
    ["Drop", "Freeze", "RefUnwindSafe", "StructuralPartialEq", "UnsafeUnpin", "UnwindSafe"];

/// The JSON that rustdoc generates for a crate.
struct RustdocJson(Value);

impl RustdocJson {
    /// Runs rustdoc on the crate `name`, with the features that the package in `folder` enables for it.
    fn of(folder: &str, name: &str, arguments: &[&str]) -> Self {
        let target = Path::new(env!("CARGO_TARGET_TMPDIR")).join("api");
        let file = target.join(format!("doc/{name}.json"));
        // Delete any old output. This test runs rustdoc on tokio twice with different features, and Cargo could
        // otherwise treat the first run's output as up to date.
        let _ = fs::remove_file(&file);
        let status = Command::new("rustup")
            .args([
                "run",
                "nightly",
                "cargo",
                "doc",
                "--quiet",
                "--no-deps",
                "--lib",
                "--target-dir",
            ])
            .arg(&target)
            .args(arguments)
            .env("RUSTDOCFLAGS", "-Z unstable-options --output-format json")
            .current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder))
            .status();
        assert!(status.expect("rustup is installed").success(), "cannot document {name}");
        let json = fs::read(file).expect("rustdoc wrote its output");
        Self(serde_json::from_slice(&json).expect("rustdoc's output is valid JSON"))
    }

    fn item(&self, id: &Value) -> &Value {
        &self.0["index"][id.to_string()]
    }

    /// Returns the paths of all public items in this crate. Re-exports from the real tokio are resolved using `real`,
    /// which lists that crate's public paths.
    fn paths(&self, real: &BTreeSet<String>) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        self.walk(self.item(&self.0["root"]), "tokio", real, &mut paths);
        paths
    }

    fn walk(
        &self,
        item: &Value,
        path: &str,
        real: &BTreeSet<String>,
        paths: &mut BTreeSet<String>,
    ) {
        paths.insert(path.into());
        let Some(inner) = item["inner"].as_object().and_then(|it| it.values().next()) else {
            return;
        };
        let members = [&inner["items"], &inner["variants"], &inner["kind"]["plain"]["fields"]];
        let mut members: Vec<&Value> = members.into_iter().flat_map(list).collect();
        for block in list(&inner["impls"]).iter().map(|id| &self.item(id)["inner"]["impl"]) {
            if block["trait"].is_null() {
                members.extend(list(&block["items"]));
            } else if block["blanket_impl"].is_null() && block["is_negative"] == false {
                let name = type_name(&block["trait"]);
                if !IGNORED_TRAITS.contains(&&*name) {
                    paths.insert(format!("{path}::<{name}>"));
                }
            }
        }
        let members: Vec<&Value> = members.into_iter().map(|id| self.item(id)).collect();
        let names: Vec<&str> = members.iter().filter_map(|member| name_of(member)).collect();
        for member in members {
            let import = &member["inner"]["use"];
            let path = name_of(member).map_or(path.into(), |name| format!("{path}::{name}"));
            let target = if import.is_null() { member } else { self.item(&import["id"]) };
            self.walk(target, &path, real, paths);
            let (true, Some(source)) = (target.is_null(), import["source"].as_str()) else {
                continue;
            };
            for rest in real.iter().filter_map(|it| it.strip_prefix(source)?.strip_prefix("::")) {
                let is_shadowed =
                    import["is_glob"] == true && names.iter().any(|name| is_within(rest, name));
                paths.extend((!is_shadowed).then(|| format!("{path}::{rest}")));
            }
        }
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns the name under which an item is exported, or `None` for a glob import.
fn name_of(item: &Value) -> Option<&str> {
    let import = &item["inner"]["use"];
    import["name"].as_str().filter(|_| import["is_glob"] == false).or(item["name"].as_str())
}

/// Formats a type as its unqualified name followed by its first type argument, if any, such as `From<File>`.
fn type_name(path: &Value) -> String {
    let name =
        path["path"].as_str().and_then(|it| it.rsplit("::").next()).expect("rustdoc's format");
    match &path["args"]["angle_bracketed"]["args"][0]["type"]["resolved_path"] {
        Value::Null => name.into(),
        argument => format!("{name}<{}>", type_name(argument)),
    }
}

fn is_within(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent).is_some_and(|rest| rest.is_empty() || rest.starts_with("::"))
}

#[test]
fn each_item_of_tokio_exists_or_is_listed_with_a_reason() {
    let none = BTreeSet::new();
    let everything = ["--features=api", "-p", env!("CARGO_PKG_NAME"), "-p", "tokio"];
    let wanted = RustdocJson::of(".", "tokio", &everything).paths(&none);
    let both = ["-p", "sim-tokio", "-p", "tokio@1.55.1"];
    let reexported = RustdocJson::of("../..", "tokio", &both).paths(&none);
    let ours = RustdocJson::of("../..", "sim_tokio", &both).paths(&reexported);
    assert!(
        wanted.contains("tokio::sync::mpsc::Sender::send_timeout"),
        "has rustdoc's format changed?"
    );
    assert!(!reexported.contains("tokio::spawn"), "the wrong build of tokio was documented");

    let missing: Vec<&String> = wanted.difference(&ours).collect();
    println!("{} of {} items are missing", missing.len(), wanted.len());
    let mut listed = Vec::new();
    for group in include_str!("../../../missing.txt").split("\n\n") {
        assert!(group.starts_with("# "), "these items need a reason:\n{group}");
        listed.extend(group.lines().filter(|line| !line.starts_with('#')));
    }
    let is_listed = |path: &str| listed.iter().any(|entry| is_within(path, entry));
    let unlisted: Vec<_> = missing.iter().filter(|path| !is_listed(path)).collect();
    assert!(unlisted.is_empty(), "add these to sim-tokio or to missing.txt: {unlisted:#?}");
    listed.retain(|entry| !missing.iter().any(|path| is_within(path, entry)));
    assert!(listed.is_empty(), "remove these from missing.txt: {listed:#?}");
}
