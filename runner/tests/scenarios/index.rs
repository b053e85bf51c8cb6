//! Tests that every command in `docs/course/worked-examples.md` runs as written. The `controls` module checks that each of
//! them can also fail.

use std::fs;

#[expect(clippy::disallowed_types, reason = "the test uses the stable API")]
use sim_runner::summary::SweepVerdict;

use crate::fingerprints::{prepare, run};
use crate::root;

/// Extracts the arguments of each `sim` command in the page's tables.
pub(super) fn commands(page: &str) -> Vec<Vec<&str>> {
    let rows = page.lines().filter(|line| line.starts_with("| "));
    let commands = rows.filter_map(|row| row.rsplit("`sim ").next()?.strip_suffix("` |"));
    commands.map(|command| command.split(' ').collect()).collect()
}

/// This test only checks for violations. Checking coverage points and measured values takes more seeds, so that is left
/// to the release build.
#[test]
fn every_command_of_the_index_gives_its_answer() {
    let page = fs::read_to_string(root().join("docs/course/worked-examples.md"))
        .expect("the page is readable");
    let explored = root().join("runner/tests/explored.txt");
    let explored = fs::read_to_string(explored).expect("the results of the searches");

    let commands = commands(&page);
    assert!(commands.len() > 100, "only {} commands", commands.len());
    for command in commands {
        let command_line = command.join(" ");
        let (verb, name) = (command[0], command[1]);
        let path = &root().join(format!("scenarios/{name}.yaml"));
        let overrides: Vec<&str> =
            command.windows(2).filter(|pair| pair[0] == "--set").map(|pair| pair[1]).collect();
        if verb == "explore" {
            let searched = [&[name][..], &overrides[..]].concat().join(" ") + "\n";
            assert!(explored.contains(&searched), "`{command_line}` is not among the searches");
            continue;
        }
        assert_eq!(verb, "run", "`{command_line}`");
        // Choose seeds that the fingerprint test does not already run.
        let summary = run(&*prepare(path, &overrides), 2..4, 1, false);
        assert_ne!(
            summary.verdict(),
            SweepVerdict::Failed,
            "`{command_line}`: {:?}",
            summary.failures
        );
    }
}
