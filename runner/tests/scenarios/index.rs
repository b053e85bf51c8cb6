//! Tests that the commands of the worked examples and of the common mistakes run as written. The `controls` module
//! checks that each worked example can also fail.

use std::fs;

use sim_scenario::{BuiltInScenarios, WorkedExample};
use sim_search::verdict::VerdictKind;

use crate::fingerprints::{prepare, run};
use crate::root;

fn all() -> impl Iterator<Item = WorkedExample> {
    BuiltInScenarios::NONE.with_worked_examples(sim_scenarios::WORKED_EXAMPLES).worked_examples()
}

fn is_mistake(example: &WorkedExample) -> bool {
    example.topic.starts_with("Common mistakes")
}

pub(super) fn worked_examples() -> Vec<WorkedExample> {
    all().filter(|example| !is_mistake(example)).collect()
}

/// This test only checks for violations. Checking coverage points and measured values takes more seeds, so that is left
/// to the release build.
#[test]
fn every_command_of_the_index_gives_its_answer() {
    let explored = root().join("runner/tests/explored.txt");
    let explored = fs::read_to_string(explored).expect("the results of the searches");

    let examples = worked_examples();
    assert!(examples.len() > 100, "only {} commands", examples.len());
    for WorkedExample { arguments: command_line, .. } in examples {
        let command: Vec<&str> = command_line.split(' ').collect();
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

#[test]
fn no_line_of_the_worked_examples_is_skipped() {
    let lines = sim_scenarios::WORKED_EXAMPLES.lines();
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with("# "));
    let parsed = all()
        .flat_map(|it| [format!("sim {}", it.arguments), it.question.into(), it.answer.into()]);
    assert_eq!(parsed.collect::<Vec<String>>(), lines.collect::<Vec<_>>());
}

#[test]
fn every_common_mistake_is_shown_by_its_command() {
    let mistakes: Vec<WorkedExample> = all().filter(is_mistake).collect();
    assert!(mistakes.len() > 50, "only {} commands", mistakes.len());
    for mistake in mistakes {
        let command: Vec<&str> = mistake.arguments.split(' ').collect();
        let ["replay", name, "--seed", "0"] = command[..] else { panic!("{command:?}") };
        let summary =
            run(&prepare(&root().join(format!("scenarios/{name}.yaml")), &[]), 0..1, 1, false);
        assert_eq!(summary.broken_runs(), 1, "{name}");
    }
}
