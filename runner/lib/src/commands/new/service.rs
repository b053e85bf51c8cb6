//! `sim new --tokio`: adds a `simulation/` crate to an existing service, with nodes, clients, scenarios and tests.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, bail};
use serde::Deserialize;
use sim_text::outputs;
use sim_text::paths::{absolute, shown};
use sim_view::invocation::quoted;
use sim_view::terminal::{BufferedStdout, ColorMode};

use super::versions::{CargoPatches, without_tokio};
use super::{DependencySource, ensure_empty};
use crate::args::{NewArgs, Workload};
use crate::assets::{Assets, File};

/// The starter's `build.rs`. A `Test` makes the same check, but a crate on the real tokio often fails to compile before that.
const BUILD_SCRIPT: &str = concat!(
    include_str!("../../lock_file.rs"),
    r#"
fn main() {
    println!("cargo::rerun-if-changed=Cargo.lock");
    let lock = std::fs::read_to_string("Cargo.lock").expect("Cargo has written the lock file");
    if let Err(error) = check(&lock) {
        eprintln!("{error}");
        std::process::exit(1);
    }
}
"#
);

/// The folder of the template that has a replacement of `src/client.rs` for each workload but `kv`.
const CLIENTS: &str = "clients/";

pub(super) fn new(assets: &Assets, args: &NewArgs, color: ColorMode) -> anyhow::Result<u8> {
    let service = args.folder.as_path();
    let (package, workspace) = CargoPackage::at(service)?;
    let folder = service.join("simulation");
    let folder = folder.strip_prefix(".").unwrap_or(&folder);
    ensure_empty(folder)?;
    let files = assets.service_starter.context("this build does not include the starter crates")?;
    let source = DependencySource::find(args, assets.origin)?;
    let read = |path: &Path| {
        fs::read_to_string(path).with_context(|| format!("cannot read {}", shown(path)))
    };
    let (manifest, lock) = (workspace.join("Cargo.toml"), workspace.join("Cargo.lock"));
    // Compute the relative path from `simulation/` to the workspace root. `simulation/` is at the same depth as the
    // service's `Cargo.toml`, so use one `..` for each component in that file's path within the workspace.
    let root = match Path::new(&package.manifest_path).strip_prefix(&workspace) {
        Ok(inside) => inside.components().map(|_| "..").collect(),
        Err(_) => workspace,
    };
    let patches = CargoPatches::read(&read(&manifest)?, &root)
        .with_context(|| format!("cannot copy the patches in {}", shown(&manifest)))?;
    if lock.exists() {
        let unlocked = without_tokio(&read(&lock)?).with_context(|| {
            format!("{} is invalid: repair it, or run `cargo generate-lockfile`", shown(&lock))
        })?;
        outputs::create(&folder.join("Cargo.lock"), &unlocked)?;
    }
    let mut texts = BTreeMap::from([("build.rs", BUILD_SCRIPT.to_owned())]);
    texts.extend(with_workload(files, args.workload.unwrap_or(Workload::Kv)));
    for (path, text) in texts {
        let text = match path {
            "Cargo.toml" => {
                let text =
                    text.replacen("service = { path", &format!("{} = {{ path", package.name), 1);
                patches.add_to(source.fill_in(&text))
            }
            "README.md" => text.replacen("a service", &package.name, 1),
            _ => text,
        };
        outputs::create(&folder.join(path), &text)?;
    }
    let mut out = BufferedStdout::new(color);
    let folder = shown(folder);
    writeln!(
        out,
        "Created {folder}, which simulates a placeholder for {}. Try it:\n",
        package.name
    )?;
    writeln!(out, "  cd {}", quoted(&folder))?;
    writeln!(out, "  cargo test")?;
    writeln!(out, "\nThen edit src/main.rs to start your service instead of the placeholder.")?;
    if !package.has_library() {
        writeln!(
            out,
            "Your service needs a library target for that: move the code in its src/main.rs into \
             a function in src/lib.rs."
        )?;
    }
    if !lock.exists() {
        writeln!(
            out,
            "Your service has no Cargo.lock, so the simulation uses the newest dependencies."
        )?;
    }
    if patches.has_tokio {
        writeln!(
            out,
            "Your patch of tokio was not copied, because the simulated tokio replaces it."
        )?;
    }
    out.flush()?;
    Ok(0)
}

/// Adapts the template, which is written for `kv`, to a workload.
fn with_workload(
    files: &[File],
    workload: Workload,
) -> impl Iterator<Item = (&'static str, String)> {
    let (module, guarantee) = workload.names();
    let client = files.iter().find(|(path, _)| *path == format!("{CLIENTS}{module}.rs"));
    let adapted = move |&(path, text): &File| {
        let text = match (path, client) {
            ("Cargo.toml", _) | (_, None) => return (path, text.to_owned()),
            ("src/client.rs", Some((_, client))) => return (path, (*client).to_owned()),
            ("README.md", _) => return (path, text.replace("`kv`", &format!("`{module}`"))),
            // Only `kv` needs a mix of its own.
            ("scenarios/faults.yaml", _) => {
                text.split_inclusive('\n').filter(|line| !line.contains("mix")).collect()
            }
            _ => text.replace("kv", module),
        };
        (path, text.replace("linearizable", guarantee))
    };
    files.iter().filter(|(path, _)| !path.starts_with(CLIENTS)).map(adapted)
}

/// A package, as `cargo metadata` describes it.
#[derive(Deserialize)]
struct CargoPackage {
    name: String,
    manifest_path: String,
    targets: Vec<CargoTarget>,
}

#[derive(Deserialize)]
struct CargoTarget {
    kind: Vec<String>,
}

impl CargoPackage {
    /// Runs `cargo metadata` to find the package in `folder` and the root of its workspace.
    fn at(folder: &Path) -> anyhow::Result<(Self, PathBuf)> {
        #[derive(Deserialize)]
        struct CargoMetadata {
            packages: Vec<CargoPackage>,
            workspace_root: PathBuf,
        }
        let manifest = absolute(&folder.join("Cargo.toml"));
        if !manifest.is_file() {
            bail!("{} has no Cargo.toml: name the folder of your service", shown(folder));
        }
        let mut cargo = Command::new("cargo");
        cargo
            .args(["metadata", "--no-deps", "--format-version=1", "--manifest-path"])
            .arg(&manifest);
        let output = cargo.output().context("cannot run cargo")?;
        if !output.status.success() {
            bail!(
                "cargo cannot read {}: {}",
                shown(&manifest),
                String::from_utf8_lossy(&output.stderr).trim()
            );
        }
        let metadata: CargoMetadata = serde_json::from_slice(&output.stdout)?;
        let mut packages = metadata.packages.into_iter();
        let package = packages.find(|package| Path::new(&package.manifest_path) == manifest);
        package.map(|package| (package, metadata.workspace_root)).with_context(|| {
            format!("{} is a workspace: name the folder of your service's package", shown(folder))
        })
    }

    fn has_library(&self) -> bool {
        self.targets.iter().any(|target| target.kind.iter().any(|kind| kind.ends_with("lib")))
    }
}
