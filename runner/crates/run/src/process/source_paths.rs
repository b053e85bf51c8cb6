//! Classifies and shortens the source locations that the compiler recorded.

use std::panic::Location;
use std::path::Path;

use crate::process::own_source::OwnSource;

/// A location in the source code.
pub type SourceLocation = &'static Location<'static>;

/// Formats a source location as a file name and line number, such as `election.rs:211`. If the file has a common name,
/// its folder is included too, as in `raft/mod.rs:80`.
pub fn short(line: SourceLocation) -> String {
    format!("{}:{}", short_path(line.file(), protocol_package(line)), line.line())
}

fn short_path(file: &str, protocol_package: Option<&str>) -> String {
    let parts: Vec<&str> = file.split(['/', '\\']).collect();
    let folders = match (&parts[..], protocol_package) {
        // Every crate has a `src/lib.rs`, so its folder is needed too. A protocol's is shown as it is in the repository.
        ([.., "src", "lib.rs"], Some(name)) => {
            return format!("{}/src/lib.rs", name.replace('-', "_"));
        }
        ([.., "src", "lib.rs"], None) => 2,
        ([.., "mod.rs" | "lib.rs" | "main.rs"], _) => 1,
        _ => 0,
    };
    parts[parts.len().saturating_sub(1 + folders)..].join("/")
}

/// Returns whether a source location is in the code under test. That is a member of the workspace, a dependency on a local
/// folder, or a built-in protocol. The simulator's engine and its runners for other code never count, wherever they are.
pub fn is_under_test(line: SourceLocation) -> bool {
    let is_local =
        || OwnSource::of(line.file()).is_none() && !is_downloaded(Path::new(line.file()));
    (Path::new(line.file()).is_relative() || protocol_package(line).is_some() || is_local())
        && !is_in_simulator(line)
}

/// Whether a file belongs to the standard library, or to one of the folders in which Cargo keeps what it has fetched.
fn is_downloaded(file: &Path) -> bool {
    let stores = ["registry/src", "git/checkouts", "rustlib/src", "/rustc"];
    file.ancestors().any(|folder| stores.iter().any(|store| folder.ends_with(store)))
}

fn protocol_package(line: SourceLocation) -> Option<&'static str> {
    OwnSource::of(line.file())?.protocol_package()
}

/// Returns whether a source location is in the simulator's engine or in its runner for external programs, whether these
/// come from a checkout or from packages.
pub fn is_in_simulator(line: SourceLocation) -> bool {
    OwnSource::of(line.file()).is_some_and(OwnSource::is_engine)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dependency_on_a_local_folder_is_not_downloaded() {
        assert!(!is_downloaded(Path::new("/home/shop/registry/lib.rs")));
        assert!(is_downloaded(Path::new("/home/.cargo/registry/src/index/hyper-1.0.0/src/lib.rs")));
        assert!(is_downloaded(Path::new("/rustc/59807616e/library/core/src/ops/function.rs")));
    }

    #[test]
    fn a_short_path_is_the_same_in_a_checkout_and_in_a_package() {
        for (folder, package) in
            [("protocols/crates/ben_or", None), ("/index/sim-ben-or-0.1.0", Some("ben-or"))]
        {
            let short = |file| short_path(&format!("{folder}/src/{file}"), package);
            assert_eq!(short("lib.rs"), "ben_or/src/lib.rs");
            assert_eq!(short("checks/mod.rs"), "checks/mod.rs");
            assert_eq!(short("checks/log.rs"), "log.rs");
        }
    }
}
