//! Determines the path or Git URL to use for the `sim` dependencies of a newly generated crate.

use std::path::Path;

use anyhow::bail;
use sim_text::paths::{absolute, shown};

use crate::args::NewArgs;
use crate::assets::BuildOrigin;

/// Maps each crate name to its folder in the `sim` repository.
const CRATES: [(&str, &str); 3] = [
    ("sim-runner-lib", "runner/lib"),
    ("sim-tokio", "runner/tokio"),
    ("tokio", "runner/tokio/patch/tokio"),
];

const ADVICE: &str = "Pass --path CHECKOUT or --git URL to say where the source of sim is.";

/// The location of the `sim` source code.
#[derive(Debug)]
pub(super) enum DependencySource {
    /// The absolute path of a checkout.
    Checkout(String),
    Git {
        url: String,
        revision: Option<String>,
    },
}

impl DependencySource {
    /// Returns the location given by `--path` or `--git`, or else the location that this program was built from.
    pub(super) fn find(args: &NewArgs, origin: Option<BuildOrigin>) -> anyhow::Result<Self> {
        match (&args.path, &args.git) {
            (Some(path), _) if is_checkout(path) => Ok(Self::Checkout(shown(&absolute(path)))),
            (Some(path), _) => {
                bail!(
                    "{} is not a checkout of sim: it has no sim-core/Cargo.toml or runner/Cargo.toml",
                    path.display()
                )
            }
            (None, Some(url)) if !url.contains("://") => bail!(
                "Cargo cannot use `{url}` as a git URL: begin it with https://, ssh:// or file://"
            ),
            (None, Some(url)) if is_missing_local_repository(url) => {
                bail!("there is no git repository at {url}")
            }
            (None, Some(url)) => Ok(Self::Git { url: url.clone(), revision: args.rev.clone() }),
            (None, None) => Self::of_this_build(origin),
        }
    }

    fn of_this_build(origin: Option<BuildOrigin>) -> anyhow::Result<Self> {
        let gone = match origin {
            Some(BuildOrigin::Checkout(path)) if is_checkout(Path::new(path)) => {
                return Ok(Self::Checkout(shown(Path::new(path))));
            }
            Some(BuildOrigin::Git { url, revision }) if !is_missing_local_repository(url) => {
                return Ok(Self::Git { url: url.into(), revision: Some(revision.into()) });
            }
            Some(BuildOrigin::Checkout(location) | BuildOrigin::Git { url: location, .. }) => {
                location
            }
            None => bail!("this build of sim does not know where its source came from.\n{ADVICE}"),
        };
        bail!("sim was built from {gone}, which no longer has its source.\n{ADVICE}")
    }

    /// Fills in a `Cargo.toml` template, replacing the `git` key of each `sim` dependency so that it points to this
    /// location.
    pub(super) fn fill_in(&self, manifest: &str) -> String {
        let filled = |line: &str| {
            let name = match line.split_once("package = \"") {
                Some((_, renamed)) => renamed.split('"').next(),
                None => line.split(' ').next(),
            };
            let (_, folder) = CRATES.iter().find(|(known, _)| Some(*known) == name)?;
            let (before, rest) = line.split_once("git = \"")?;
            let (_, after) = rest.split_once('"')?;
            Some(format!("{before}{}{after}", self.keys(folder)))
        };
        manifest.lines().map(|line| filled(line).unwrap_or_else(|| line.into()) + "\n").collect()
    }

    /// Formats the `path` or `git` keys for a dependency in `Cargo.toml`. `folder` is the location of that crate within
    /// the `sim` repository.
    fn keys(&self, folder: &str) -> String {
        // Quote values as JSON strings, which are also valid TOML strings.
        let string = |text: &str| serde_json::Value::from(text);
        match self {
            Self::Checkout(path) => format!("path = {}", string(&format!("{path}/{folder}"))),
            Self::Git { url, revision: None } => format!("git = {}", string(url)),
            Self::Git { url, revision: Some(revision) } => {
                format!("git = {}, rev = {}", string(url), string(revision))
            }
        }
    }

    /// Returns the checkout's path or the repository's URL.
    pub(super) fn location(&self) -> &str {
        let (Self::Checkout(location) | Self::Git { url: location, .. }) = self;
        location
    }
}

fn is_checkout(path: &Path) -> bool {
    // A folder of unpacked packages has the first of these too.
    ["sim-core", "runner"].iter().all(|folder| path.join(folder).join("Cargo.toml").is_file())
}

/// Returns whether `url` is a `file://` URL of a folder that does not exist. Other problems with a URL are left for
/// Cargo to report.
fn is_missing_local_repository(url: &str) -> bool {
    let plain_path = url.strip_prefix("file://").filter(|path| cfg!(unix) && !path.contains('%'));
    // Also try the path with a `.git` suffix, which Git omits when it records a URL.
    plain_path.is_some_and(|path| {
        path.starts_with('/')
            && !Path::new(path).exists()
            && !Path::new(&format!("{path}.git")).exists()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_build_whose_source_is_gone_asks_for_one() {
        let folder = tempfile::tempdir().expect("a folder");
        let gone = &*format!("{}/gone", folder.path().display()).leak();
        let mut origins = vec![None, Some(BuildOrigin::Checkout(gone))];
        if cfg!(unix) {
            origins.push(Some(BuildOrigin::Git {
                url: format!("file://{gone}").leak(),
                revision: "1a",
            }));
        }
        for origin in origins {
            let error = DependencySource::of_this_build(origin).expect_err("no source").to_string();
            assert!(error.ends_with(ADVICE) && error.contains(gone) == origin.is_some(), "{error}");
        }
    }

    #[test]
    fn a_build_from_git_pins_its_revision() {
        let origin = BuildOrigin::Git { url: "https://example.com/sim", revision: "1a" };
        let source = DependencySource::of_this_build(Some(origin)).expect("a source");
        let manifest = "other = { git = \"x\" }\nsim-tokio = { git = \"SOURCE\", features = [] }\n";
        let filled = manifest.replace("\"SOURCE\"", "\"https://example.com/sim\", rev = \"1a\"");
        assert_eq!(source.fill_in(manifest), filled);
    }
}
