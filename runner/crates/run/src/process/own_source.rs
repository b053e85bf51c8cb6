//! Recognises the simulator's own source files by their position relative to this one.

use std::path::Path;

/// A file of the engine, the runner's libraries or a built-in protocol.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum OwnSource<'a> {
    /// It has this path in a checkout of the repository.
    Checkout(&'a Path),
    /// It is in the package with this name, which lacks the prefix `sim-` and the version.
    Package(&'a str),
}

impl<'a> OwnSource<'a> {
    /// Classifies a path that the compiler recorded, which may end with a line number.
    pub(crate) fn of(file: &'a str) -> Option<Self> {
        Self::beside(Path::new(file!()), Path::new(file))
    }

    fn beside(this_file: &Path, file: &'a Path) -> Option<Self> {
        let this_crate = this_file.ancestors().find(|folder| folder.ends_with("src"))?.parent()?;
        let below = |levels| file.strip_prefix(this_crate.ancestors().nth(levels)?).ok();
        if this_crate.ends_with("runner/crates/run") {
            let (path, folders) =
                (below(3)?, ["sim-core", "protocols", "runner/crates", "runner/tokio/src"]);
            return folders.iter().any(|it| path.starts_with(it)).then_some(Self::Checkout(path));
        }
        // A registry unpacks packages side by side, and appends the version to their names.
        let name = below(1)?.iter().next()?.to_str()?.strip_prefix("sim-")?;
        Some(Self::Package(name.trim_end_matches(concat!("-", env!("CARGO_PKG_VERSION")))))
    }

    /// Whether the file is in the engine or in its runners for external programs and tokio services.
    pub(crate) fn is_engine(self) -> bool {
        match self {
            Self::Checkout(path) => ["sim-core", "runner/crates/programs", "runner/tokio/src"]
                .iter()
                .any(|it| path.starts_with(it)),
            Self::Package(name) => matches!(name, "core" | "programs" | "tokio"),
        }
    }

    /// For a file that records effects, returns the name of its package if that belongs to the built-in protocols.
    pub(crate) fn protocol_package(self) -> Option<&'a str> {
        let Self::Package(name) = self else { return None };
        let is_harness = self.is_engine() || name == "workloads" || name.starts_with("tokio");
        (!is_harness).then_some(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn our_sources_are_recognised_in_a_checkout() {
        assert!(OwnSource::of("sim-core/src/check.rs:7").unwrap().is_engine());
        assert_eq!(OwnSource::of("runner/examples/lock.rs:7"), None);
        let this_file = Path::new("/sim/runner/crates/run/src/run/file.rs");
        let of = |file: &'static str| OwnSource::beside(this_file, Path::new(file));
        assert!(!of("/sim/protocols/crates/raft/src/checks.rs:7").unwrap().is_engine());
        assert_eq!(of("protocols/src/checks.rs:7"), None);
        assert_eq!(of("sim-core/src/lib.rs"), None);
    }

    #[test]
    fn packaged_protocols_are_distinguished_from_other_dependencies() {
        let this_file = Path::new("/src/index/sim-run-0.1.0/src/file.rs");
        for (package, expected) in [
            (concat!("/src/index/sim-raft-", env!("CARGO_PKG_VERSION")), Some("raft")),
            ("/src/index/sim-raft", Some("raft")),
            ("/src/index/sim-core", None),
            ("/src/index/sim-tokio-0.1.0", None),
            ("/src/index/raft-0.7.0", None),
            ("/home/sim-shop", None),
        ] {
            let file = Path::new(package).join("src/checks/log.rs");
            let source = OwnSource::beside(this_file, &file);
            assert_eq!(source.and_then(OwnSource::protocol_package), expected, "{package}");
        }
    }
}
