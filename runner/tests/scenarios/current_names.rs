//! Tests that the shipped scenarios, the starters and the manual use no former names.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use sim_core::subject::Renames;
use sim_runner::Catalogue;
use sim_scenario::spelling::{KEYS, with_current_names};
use sim_scenario::{Matrix, ScenarioSource};

use crate::{files_below, root};

const SCENARIO_FOLDERS: [&str; 7] = [
    "scenarios",
    "protocols/libraries/scenarios",
    "runner/examples",
    "runner/learn/exercises",
    "runner/servers",
    "runner/tokio/examples/scenarios",
    "runner/tokio/published/scenarios",
];

/// Former names that are also the current names of something else.
const HOMONYMS: [&str; 2] = ["one_holder", "ready_at_once"];

fn texts_below(folder: &str, extension: &str) -> Vec<(PathBuf, String)> {
    let with_text = |path: PathBuf| {
        let text = fs::read_to_string(&path).expect("the file is readable");
        (path, text)
    };
    files_below(&root().join(folder), extension).into_iter().map(with_text).collect()
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_alphanumeric() && it != '_').filter(|word| !word.is_empty())
}

/// Returns the former names in a scenario and in the cells of its `matrix`. The name of an axis is exempt, because it is
/// a key in JSON and a column in CSV.
fn former_names<'t>(catalogue: &Catalogue, text: &'t str) -> Vec<&'t str> {
    let protocol = text.lines().find_map(|line| words(line.strip_prefix("protocol:")?).next());
    let matrix = Matrix::of(&ScenarioSource::new("example.yaml", text)).ok().flatten();
    let mut parts = BTreeSet::from([(protocol, text.to_owned())]);
    for cell in matrix.iter().flat_map(|it| &it.cells) {
        let own = cell.overrides.iter().find_map(|it| it.strip_prefix("protocol="));
        for (path, value) in cell.overrides.iter().filter_map(|it| it.split_once('=')) {
            let nest = |value: String, key: &str| format!("{{ {key}: {value} }}");
            parts.insert((own.or(protocol), path.rsplit('.').fold(value.to_owned(), nest)));
        }
    }
    let mut former = BTreeSet::new();
    for (protocol, text) in parts {
        let entry = catalogue.entries().find(|entry| Some(entry.name()) == protocol);
        let renames = if let Some(entry) = entry { entry.renames() } else { Renames::NONE };
        let translated = with_current_names(&text, renames);
        let changed = words(&text).zip(words(&translated)).filter(|(was, is)| was != is);
        former.extend(changed.map(|(was, _)| was.to_owned()));
    }
    let axes: Vec<&str> = matrix.iter().flat_map(|it| &it.axes).flat_map(|it| words(it)).collect();
    words(text).filter(|word| former.contains(*word) && !axes.contains(word)).collect()
}

#[test]
fn a_former_name_is_noticed() {
    let text = "protocol: raft\nconfig: { clock_bound: 1% }\nswarm: { keep_each: 50% }\n";
    assert_eq!(former_names(&Catalogue::standard(), text), ["clock_bound", "keep_each"]);
    let grid = "protocol: raft\nmatrix:\n  drift:\n    small: { config.clock_bound: 1% }\n";
    assert_eq!(former_names(&Catalogue::standard(), grid), ["clock_bound"]);
}

#[test]
fn scenarios_and_starters_use_current_names() {
    let catalogue = Catalogue::standard();
    let mut found = Vec::new();
    for (path, text) in SCENARIO_FOLDERS.into_iter().flat_map(|it| texts_below(it, "yaml")) {
        for name in former_names(&catalogue, &text) {
            found.push(format!("{}: {name}", path.display()));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn the_manual_uses_current_names() {
    let catalogue = Catalogue::standard();
    let renames = catalogue.entries().flat_map(|it| it.renames().entries()).chain(KEYS.entries());
    let scenarios = sim_scenarios::RENAMED.lines().filter_map(|line| line.split(' ').next());
    // Outside a scenario, a name that is a single word cannot be distinguished from ordinary English.
    let former: BTreeSet<&str> = (renames.map(|rename| rename.former).chain(scenarios))
        .filter(|name| name.contains(['_', '/']) && !HOMONYMS.contains(name))
        .collect();
    let mut found = Vec::new();
    for (path, text) in texts_below("docs", "md") {
        let blocks = text.split("```").filter_map(|block| block.strip_prefix("yaml\n"));
        let in_blocks = blocks.flat_map(|block| former_names(&catalogue, block));
        // A path counts as one name, because the paths of results keep former names.
        let names = text.split(|it: char| !it.is_alphanumeric() && !"_/".contains(it));
        for name in names.filter(|name| former.contains(name)).chain(in_blocks) {
            found.push(format!("{}: {name}", path.display()));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
