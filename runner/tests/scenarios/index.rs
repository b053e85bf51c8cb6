//! Tests that the commands of the worked examples and the common mistakes in `docs/course` run as written. The `controls`
//! module checks that each worked example can also fail.

use std::fs;

use sim_search::verdict::VerdictKind;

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
        let summary = run(&prepare(path, &overrides), 2..4, 1, false);
        assert_ne!(
            summary.verdict().kind(),
            VerdictKind::Failed,
            "`{command_line}`: {:?}",
            summary.failures
        );
    }
}

/// `sim list WORD` searches a copy of the questions, because a package cannot include files from outside its folder.
#[test]
fn the_built_in_questions_are_those_of_the_page() {
    let page = fs::read_to_string(root().join("docs/course/worked-examples.md"))
        .expect("the page is readable");
    let how = "BLESS=1 cargo test --workspace --test scenarios built_in_questions";
    let mut table = format!("# Generated from docs/course/worked-examples.md by\n# {how}\n");
    for row in page.lines() {
        let (Some(command), Some(question)) = (commands(row).pop(), row.split(" | ").next()) else {
            continue;
        };
        let question = question.trim_start_matches("| ").replace("**", "").replace("\\|", "|");
        table.extend([&command.join(" "), ": ", &question, "\n"]);
    }
    if std::env::var_os("BLESS").is_some() {
        fs::write(root().join("scenarios/worked_examples.txt"), table)
            .expect("the file is writable");
    } else {
        assert!(table == sim_scenarios::WORKED_EXAMPLES, "the questions are outdated: run {how}");
    }
}

#[test]
fn every_common_mistake_is_shown_by_its_command() {
    let page = fs::read_to_string(root().join("docs/course/common-mistakes.md"))
        .expect("the page is readable");
    let commands = commands(&page);
    assert!(commands.len() > 50, "only {} commands", commands.len());
    for command in commands {
        let ["replay", name, "--seed", "0"] = command[..] else { panic!("{command:?}") };
        let summary =
            run(&prepare(&root().join(format!("scenarios/{name}.yaml")), &[]), 0..1, 1, false);
        assert_eq!(summary.broken_runs(), 1, "{name}");
    }
}
