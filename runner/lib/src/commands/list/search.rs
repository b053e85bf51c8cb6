//! Implements `sim list WORD`, which searches the worked examples and the names and descriptions of the scenarios.

use std::path::Path;

use sim_text::paths::shown;
use sim_text::words::{WIDTH, wrapped};

use super::{FOLDER, HEADING, ListFormatter, about};

/// Returns the matches under their headings, or nothing if there are none.
pub(super) fn lines(lists: &ListFormatter<'_>, phrase: &str) -> Vec<String> {
    let wanted = searchable(phrase);
    let matches = |text: &str| !wanted.is_empty() && searchable(text).contains(&wanted);
    let catalogue = lists.catalogue;
    let files = ListFormatter { of: None, ..*lists }.scenarios().concat();
    let name = |file: &Path| shown(&file.strip_prefix(FOLDER).unwrap_or(file).with_extension(""));
    let names: Vec<String> = files.iter().map(|file| name(file)).collect();
    let entry = |command: String, text: &str| {
        let text = wrapped(text, lists.width.clamp(40, WIDTH) - 4);
        [format!("  {command}")].into_iter().chain(text.into_iter().map(|row| format!("    {row}")))
    };

    let (mut examples, mut listed) = (Vec::new(), Vec::new());
    for (arguments, question) in catalogue.scenarios().worked_examples() {
        let scenario = arguments.split(' ').nth(1).unwrap_or_default();
        if names.iter().any(|name| name == scenario) && (matches(question) || matches(scenario)) {
            examples.extend(entry(format!("sim {arguments}"), question));
            listed.push(scenario);
        }
    }
    let mut scenarios = Vec::new();
    for (file, name) in
        files.iter().zip(&names).filter(|(_, name)| !listed.contains(&name.as_str()))
    {
        // Compiling every scenario would be slow, so only those that contain the phrase are compiled.
        let is_described = catalogue.read(file).is_ok_and(|source| {
            matches(&source.text)
                && catalogue
                    .prepare(&source.without_warnings())
                    .is_ok_and(|it| matches(it.settings().about.as_str()))
        });
        if is_described || matches(name) {
            scenarios.extend(entry(format!("sim run {}", shown(file)), &about(catalogue, file).0));
        }
    }

    let mut lines = Vec::new();
    for (title, found) in [("Worked examples", examples), ("Scenarios", scenarios)] {
        if !found.is_empty() {
            lines.extend((!lines.is_empty()).then(String::new));
            lines.push(format!("{HEADING}{title}{HEADING:#}"));
            lines.extend(found);
        }
    }
    lines
}

/// Returns the words of `text` in lower case, each after a space. A phrase then matches from the start of a word,
/// whether its words are joined by spaces, hyphens or underscores.
fn searchable(text: &str) -> String {
    let words =
        text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    words.flat_map(|word| [" ", word]).collect::<String>().to_lowercase()
}
