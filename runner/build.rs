//! Records where the source of this build came from, so that the crates of `sim new` can depend on the same source.

use std::path::Path;
use std::{env, fs};

fn main() {
    // The exercises are a part of the program, also those that are added.
    println!("cargo::rerun-if-changed=learn/exercises");
    println!("cargo::rerun-if-changed=servers");

    let package = env::var_os("CARGO_MANIFEST_DIR").expect("Cargo sets it");
    let root = Path::new(&package).parent().expect("a package is in a folder");
    let source = match (variable("SIM_GIT_URL"), variable("SIM_REV")) {
        (Some(url), Some(revision)) => Some((url, revision)),
        _ => git_source(root),
    };
    if let Some((url, revision)) = source {
        println!("cargo::rustc-env=SIM_SOURCE_URL={}", without_credentials(&url));
        println!("cargo::rustc-env=SIM_SOURCE_REVISION={revision}");
    } else if root.join("sim-core/Cargo.toml").is_file() {
        println!("cargo::rustc-env=SIM_SOURCE_CHECKOUT={}", root.display());
    }
}

fn variable(name: &str) -> Option<String> {
    println!("cargo::rerun-if-env-changed={name}");
    env::var_os(name)?.into_string().ok().filter(|value| !value.is_empty())
}

/// The URL and revision of a checkout that Cargo made for a git dependency or for `cargo install --git`.
///
/// Cargo does not pass these to a build script. It fetches into `git/db/NAME`, where git records the URL in
/// `FETCH_HEAD`, and checks out into `git/checkouts/NAME/SHORT_REVISION`. If that layout changes, the folder is used
/// like any other checkout.
fn git_source(root: &Path) -> Option<(String, String)> {
    let (short, repository) = (root.file_name()?.to_str()?, root.parent()?);
    let git = repository.parent().filter(|folder| folder.ends_with("git/checkouts"))?.parent()?;
    let fetched = git.join("db").join(repository.file_name()?).join("FETCH_HEAD");
    let fetched = fs::read_to_string(fetched).ok()?;
    // Each line is `REVISION<tab>[not-for-merge]<tab>[branch 'NAME' of ]URL`.
    let description = fetched.lines().next()?.rsplit('\t').next()?;
    let url = description.split_once("' of ").map_or(description, |(_, url)| url);
    let url = if url.starts_with('/') { format!("file://{url}") } else { url.to_owned() };
    let mut revisions = fetched.lines().filter_map(|line| line.split('\t').next());
    let revision = revisions.find(|revision| revision.starts_with(short)).unwrap_or(short);
    url.contains("://").then(|| (url, revision.to_owned()))
}

/// An HTTP URL may contain an access token, which must not end up in a program or in its users' manifests.
fn without_credentials(url: &str) -> String {
    let Some((scheme @ ("http" | "https"), rest)) = url.split_once("://") else {
        return url.to_owned();
    };
    let authority = rest.split('/').next().unwrap_or(rest);
    format!("{scheme}://{}", &rest[authority.rfind('@').map_or(0, |at| at + 1)..])
}
