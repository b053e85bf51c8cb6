//! Implements `sim list WORD`, which searches the worked examples and the names and descriptions of the scenarios.

use sim_scenario::ScenarioSource;
use sim_text::paths::shown;
use sim_text::words::{WIDTH, wrapped};
use sim_view::listing::examples;

use super::{HEADING, ListFormatter, about, description, name_of};

/// Returns the matches under their headings, or nothing if there are none.
pub(super) fn lines(lists: &ListFormatter<'_>, phrase: &str) -> Vec<String> {
    let wanted = searchable(phrase);
    let matches = |text: &str| !wanted.is_empty() && searchable(text).contains(&wanted);
    let catalogue = lists.catalogue;
    let all = ListFormatter { of: None, ..*lists };

    let mut worked = all.worked_examples();
    worked.retain(|it| [it.topic, it.question, it.scenario()].into_iter().any(matches));
    let examples =
        worked.iter().flat_map(|example| examples::entry(example, lists.width)).collect();
    let mut scenarios = Vec::new();
    for file in all.scenarios().iter().flatten() {
        let name = name_of(file);
        if worked.iter().any(|example| example.scenario() == name) {
            continue;
        }
        // Compiling every scenario would be slow, so only those that contain the phrase are compiled.
        let source = ScenarioSource::find(file, catalogue.scenarios());
        let is_described = source.is_ok_and(|source| matches(&source.text))
            && description(catalogue, file).is_ok_and(|about| matches(&about));
        if is_described || matches(&name) {
            let text = format!("    {}", about(catalogue, file).0);
            scenarios.push(format!("  sim run {}", shown(file)));
            scenarios.extend(wrapped(&text, lists.width.clamp(40, WIDTH)));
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
