//! Tests that the shipped scenarios, the starters and the manual need no migration.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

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

fn needs_migration(catalogue: &Catalogue, text: &str) -> bool {
    let migrated = catalogue.migrated(ScenarioSource::new("example.yaml", text));
    migrated.unwrap_or_else(|errors| panic!("{errors}")).text != text
}

#[test]
fn a_former_name_is_noticed() {
    let catalogue = Catalogue::standard();
    assert!(needs_migration(&catalogue, "protocol: raft\nconfig: { clock_bound: 1% }\n"));
    assert!(!needs_migration(&catalogue, "protocol: raft\nconfig: { max_clock_drift: 1% }\n"));
}

#[test]
fn scenarios_and_starters_need_no_migration() {
    let catalogue = Catalogue::standard();
    let files = SCENARIO_FOLDERS.into_iter().flat_map(|it| texts_below(it, "yaml"));
    let found = Vec::from_iter(
        files.filter(|(_, text)| needs_migration(&catalogue, text)).map(|(path, _)| path),
    );
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn the_manual_uses_current_names() {
    let catalogue = Catalogue::standard();
    let renames =
        sim_protocols::engines().into_iter().flat_map(|it| it.metadata().renames.entries());
    // Outside a scenario, a name that is a single word cannot be distinguished from ordinary English.
    let former: BTreeSet<&str> = renames
        .map(|it| it.former)
        .filter(|name| name.contains('_') && !HOMONYMS.contains(name))
        .collect();
    let mut found = Vec::new();
    let pages = [("docs", "md"), ("protocols/crates", "md"), ("scenarios", "txt")];
    for (path, text) in pages.into_iter().flat_map(|(folder, ending)| texts_below(folder, ending)) {
        let blocks = text.split("```").filter_map(|block| block.strip_prefix("yaml\n"));
        let blocks = blocks.filter(|block| needs_migration(&catalogue, block));
        // A path counts as one name, because a scenario may be called like something else was.
        let names = text.split(|it: char| !it.is_alphanumeric() && !"_/".contains(it));
        for name in names.filter(|name| former.contains(name)).chain(blocks) {
            found.push(format!("{}: {name}", path.display()));
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}
