//! Reads the golden files that test invalid scenarios. For each scenario, they record the expected errors and the
//! result of applying each suggested fix.
//!
//! Each file in `bad/` covers one section of the scenario language. It begins with a base scenario, followed by test
//! cases. A case lists the sections that differ from the base scenario, and uses `(no SECTION)` to remove a section. It
//! then lists the expected errors and the sections that each fix changes, separated by lines of dashes. `BLESS=1`
//! regenerates everything after a case's first line of dashes.

use std::fs;
use std::path::{Path, PathBuf};

use crate::files_below;

/// A golden file with the test cases for one section of the scenario language.
pub(crate) struct GoldenFile {
    path: PathBuf,
    base: String,
    pub(crate) cases: Vec<ErrorCase>,
}

/// An invalid scenario and its expected diagnostics.
pub(crate) struct ErrorCase {
    /// The sections that differ from the base scenario.
    change: String,
    /// The full text of the invalid scenario.
    pub(crate) text: String,
    pub(crate) expected: Vec<String>,
}

/// Reads all golden files.
pub(crate) fn all() -> Vec<GoldenFile> {
    let files = files_below(Path::new("tests/bad"), "txt").into_iter();
    let files = files.filter(|path| !path.with_extension("yaml").exists());
    files.map(|path| GoldenFile::read(&path)).collect()
}

impl GoldenFile {
    fn read(path: &Path) -> Self {
        let text = fs::read_to_string(path).expect("a transcript");
        let mut cases = text.split(BEGINS);
        let base = cases.next().unwrap_or_default().to_owned();
        let case = |case: &str| {
            let mut parts = case.split(DASHES).map(str::to_owned);
            let change = parts.next().unwrap_or_default();
            ErrorCase { text: changed(&base, &change), change, expected: parts.collect() }
        };
        Self { path: path.into(), cases: cases.map(case).collect(), base }
    }

    /// Rewrites the file with the actual diagnostics of each case.
    pub(crate) fn bless(&self, diagnostics: &[Vec<String>]) {
        let mut text = self.base.clone();
        for (case, diagnostics) in self.cases.iter().zip(diagnostics) {
            text += &format!("{BEGINS}{}", case.change);
            text.extend(diagnostics.iter().map(|part| format!("{DASHES}{part}")));
        }
        fs::write(&self.path, text).expect("the file is writable");
    }
}

const BEGINS: &str = "====\n";
const DASHES: &str = "----\n";

/// Splits a scenario's text into its top-level YAML sections.
fn sections(text: &str) -> Vec<&str> {
    let mut sections = Vec::new();
    let mut start = 0;
    let mut end = 0;
    for line in text.split_inclusive('\n') {
        if end > start && line.starts_with(|first: char| !" \t-#\r\n".contains(first)) {
            sections.push(&text[start..end]);
            start = end;
        }
        end += line.len();
    }
    sections.extend((end > start).then(|| &text[start..end]));
    sections
}

fn key(section: &str) -> &str {
    section.split([':', '\n']).next().unwrap_or_default()
}

/// The prefix of a line in a test case that overrides values in the scenario, as `--set` does on the command line.
pub(crate) const SET: &str = "# set: ";

/// Applies a test case's changes to the base scenario. Sections that the base does not have are inserted after its
/// first section. A case that starts with `(alone)` replaces the base entirely.
fn changed(base: &str, change: &str) -> String {
    if let Some(alone) = change.strip_prefix("(alone)\n") {
        return alone.into();
    }
    if change.starts_with(SET) {
        return format!("{change}{base}");
    }
    let (old, new) = (sections(base), sections(change));
    let is_new = |section: &&str| {
        !section.starts_with('(') && old.iter().all(|old| key(old) != key(section))
    };
    let mut text = String::new();
    for (place, section) in old.iter().enumerate() {
        let is_gone = new.contains(&format!("(no {})\n", key(section)).as_str());
        let changed = new.iter().find(|new| key(new) == key(section));
        if !is_gone {
            text += changed.unwrap_or(section);
        }
        if place == 0 {
            text.extend(new.iter().filter(|section| is_new(section)).copied());
        }
    }
    text
}

/// Returns the sections of `to` that differ from `from`, and a `(no SECTION)` line for each section that was removed.
pub(crate) fn difference(from: &str, to: &str) -> String {
    let (old, new) = (sections(from), sections(to));
    let changed = new.iter().filter(|section| !old.contains(section)).copied();
    let gone = old.iter().filter(|section| new.iter().all(|new| key(new) != key(section)));
    let gone = gone.map(|section| format!("(no {})\n", key(section)));
    let text = changed.map(String::from).chain(gone).collect::<String>();
    if text.is_empty() || text.ends_with('\n') { text } else { text + "\n" }
}
