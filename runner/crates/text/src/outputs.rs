//! Decides whether a command may write to a path.
//!
//! A slip such as `sim check --html *.edn` names a valuable file as the output. An existing file is therefore only
//! replaced if it is not an input, and already has the format that is about to be written.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use anyhow::{Context as _, bail};

use crate::{files, paths};

/// The format of an output file.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FileKind {
    /// An HTML report or timeline.
    Html,
    /// A JUnit report.
    Junit,
    /// The JSON report of a sweep or a matrix.
    JsonReport,
    /// A report as it is printed in a terminal.
    TextReport,
    /// A Markdown document, which other tools may also append to.
    Markdown,
    /// A failing run that a sweep saved.
    SavedFailure,
    /// A scenario from `sim shrink` or `sim explore`, whose header comment has the command that replays it.
    ShrunkScenario,
    /// Any scenario.
    Scenario,
    /// A history in EDN.
    Edn,
    /// A history or event log with one JSON object per line.
    JsonLines,
    /// A Mermaid sequence diagram.
    Mermaid,
    /// A trace in Chrome's JSON format.
    ChromeTrace,
    /// A log with vector clocks for ShiViz.
    Shiviz,
}

/// How many bytes of a file are read to recognise its format.
const HEAD_SIZE: u64 = 1 << 18;

/// The start of a line that all our HTML files contain, including those of earlier releases. It tells them apart from a
/// user's own pages.
const OFFLINE_POLICY: &str = "<meta http-equiv=\"Content-Security-Policy\" \
    content=\"default-src 'none'; style-src 'unsafe-inline'";

impl FileKind {
    /// Returns whether the file at `path` has this format, judging by its beginning.
    pub fn matches(self, path: &Path) -> io::Result<bool> {
        let mut head = Vec::new();
        File::open(path)?.take(HEAD_SIZE).read_to_end(&mut head)?;
        let head = String::from_utf8_lossy(&head);
        let head = head.trim_start_matches('\u{feff}').trim_start();
        let has_line = |start: &str| head.lines().any(|line| line.starts_with(start));
        let has_key = |key: &str| head.starts_with('{') && has_line(&format!("  \"{key}\":"));
        let has_format = match self {
            Self::Html => head.starts_with("<!doctype html>") && has_line(OFFLINE_POLICY),
            Self::Junit => head.starts_with('<') && head.contains("<testsuite"),
            Self::JsonReport => has_key("schema") && (has_key("verdict") || has_key("cells")),
            Self::SavedFailure => has_key("schema") && has_key("violation"),
            Self::TextReport => {
                let verdicts = ["PASSED", "FAILED", "UNMET", "INCONCLUSIVE", "INTERRUPTED"];
                !head.starts_with(['<', '#']) && verdicts.into_iter().any(has_line)
            }
            // Any text is valid Markdown, so the name has to decide. GitHub's job summary has no extension.
            Self::Markdown => match path.extension().and_then(|extension| extension.to_str()) {
                Some("md" | "markdown") => true,
                None | Some("txt") => !head.starts_with('{') && !head.starts_with("#!"),
                Some(_) => has_line("<details><summary>"),
            },
            Self::Scenario => has_line("protocol:") && !has_line("```"),
            Self::ShrunkScenario => {
                // A user's own program writes its name in place of `sim`.
                let has_header = head.starts_with("# ")
                    && (has_line("# Shrunk ") || has_line("# Found by an exhaustive search "));
                (has_line("#   sim replay ") || has_header) && !has_line("```")
            }
            Self::Edn => head.trim_start_matches(['[', ' ', '\n']).starts_with("{:"),
            Self::JsonLines => head.starts_with("{\""),
            Self::Mermaid => head.starts_with("sequenceDiagram"),
            Self::ChromeTrace => head.starts_with('{') && head.contains("\"traceEvents\""),
            Self::Shiviz => head.starts_with("(?<host>"),
        };
        Ok(has_format && !head.contains('\0'))
    }

    const fn description(self) -> &'static str {
        match self {
            Self::Html => "a page that sim wrote",
            Self::Junit => "a JUnit report",
            Self::JsonReport => "a JSON report",
            Self::TextReport => "a text report",
            Self::Markdown => "a Markdown file",
            Self::SavedFailure => "a saved failure",
            Self::Scenario => "a scenario",
            Self::ShrunkScenario => "a shrunk scenario",
            Self::Edn => "an EDN history",
            Self::JsonLines => "a JSON Lines file",
            Self::Mermaid => "a Mermaid diagram",
            Self::ChromeTrace => "a Chrome trace",
            Self::Shiviz => "a ShiViz log",
        }
    }
}

/// Checks that a file of this kind can be written at `path` without destroying anything but an earlier output.
pub fn check(path: &Path, kind: FileKind, inputs: &[&Path]) -> anyhow::Result<()> {
    files::ensure_file_writable(path)?;
    if !has_contents(path) {
        return Ok(());
    }
    let shown = paths::shown(path);
    if inputs.iter().any(|input| is_same_file(input, path)) {
        bail!("{shown} is the input file: choose a different output file");
    }
    if !kind.matches(path).with_context(|| format!("cannot read {shown} before replacing it"))? {
        let kind = kind.description();
        bail!("{shown} exists and is not {kind}: name another output, or delete it");
    }
    Ok(())
}

/// Returns whether writing to `path` would replace any data.
pub fn has_contents(path: &Path) -> bool {
    !files::is_device(path) && path.metadata().is_ok_and(|file| file.len() > 0)
}

/// Returns whether two paths lead to the same file, which need not exist yet.
pub fn is_same_file(one: &Path, other: &Path) -> bool {
    let resolved = |path: &Path| {
        let path = path.canonicalize().unwrap_or_else(|_| paths::absolute(path));
        let below =
            |folder: &Path| Some(folder.canonicalize().ok()?.join(path.strip_prefix(folder).ok()?));
        path.ancestors().find_map(below).unwrap_or(path)
    };
    // Standard output and standard error may lead to the same terminal, but neither replaces the other.
    if files::is_device(one) && files::is_device(other) {
        one == other
    } else {
        resolved(one) == resolved(other)
    }
}
