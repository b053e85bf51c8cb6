//! GitHub Actions annotations, which attach an error to a line of a file, for example in a pull request.
//!
//! The syntax is described in [Workflow commands for GitHub Actions], and the escaping in [the toolkit]. GitHub shows
//! at most ten errors per step.
//!
//! [Workflow commands for GitHub Actions]: https://docs.github.com/en/actions/reference/workflow-commands-for-github-actions
//! [the toolkit]: https://github.com/actions/toolkit/blob/main/packages/core/src/command.ts

use std::path::{Path, PathBuf};

use anstream::adapter::strip_str;

use super::scenario_report::{ScenarioReport, UnmetExpectation};
use sim_text::paths;

pub(super) fn annotations(report: &ScenarioReport) -> String {
    let path = Path::new(&report.path);
    // Omit the file location for a built-in scenario, which does not exist on disk.
    let file = path.is_file().then(|| in_the_repository(path));
    let annotation = |broken: &UnmetExpectation| {
        let place =
            file.as_ref().map(|file| format!("file={},line={},", property(file), broken.line));
        let (place, title) = (place.unwrap_or_default(), property(&broken.title));
        format!("::error {place}title={title}::{}\n", data(&broken.text))
    };
    report.broken.iter().map(annotation).collect()
}

/// Breaks up anything in a report, such as a quoted log line, that GitHub would run as a workflow command. A command
/// starts with `::` after any indentation, or in the older syntax with `##[` anywhere in a line.
pub(super) fn plain(text: &str) -> String {
    let line = |line: &str| {
        let visible = strip_str(line).to_string();
        let is_command = visible.trim_start().starts_with("::") || visible.contains("##[");
        if is_command {
            visible.replacen("::", ": :", 1).replace("##[", "## [")
        } else {
            line.into()
        }
    };
    text.split_inclusive(['\n', '\r']).map(line).collect()
}

/// Makes `path` relative to the repository root, or to the working directory when not running on GitHub.
fn in_the_repository(path: &Path) -> String {
    let root = std::env::var_os("GITHUB_WORKSPACE").map(PathBuf::from);
    let root = root.or_else(|| std::env::current_dir().ok()).unwrap_or_default();
    let path = paths::absolute(path);
    paths::shown(path.strip_prefix(paths::absolute(&root)).unwrap_or(&path))
}

/// Escapes an annotation's message.
fn data(text: &str) -> String {
    text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A")
}

/// Escapes the value of an annotation's property, such as its title.
fn property(text: &str) -> String {
    data(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn special_characters_are_escaped() {
        assert_eq!(data("100 %: a,\nb"), "100 %25: a,%0Ab");
        assert_eq!(property("100 %: a,\nb"), "100 %25%3A a%2C%0Ab");
    }
}
