//! Checks the READMEs: their scenarios, the story, the tables and the commands.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use sim_runner::Catalogue;

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// The README of a folder; `.` is the project's.
fn page(folder: &str) -> String {
    fs::read_to_string(root().join(folder).join("README.md")).expect("a README")
}

/// The block of a language on a page that begins with these words.
fn block(page: &str, language: &str, begins: &str) -> String {
    let fence = format!("```{language}\n");
    let blocks = page.split(&fence).skip(1);
    let mut bodies = blocks.map(|rest| rest.split("```").next().unwrap_or_default());
    let found = bodies.find(|body| body.trim_start().starts_with(begins));
    found.unwrap_or_else(|| panic!("no ```{language} begins with {begins:?}")).to_owned()
}

#[test]
fn the_scenario_is_the_file() {
    let file = fs::read_to_string(root().join("scenarios/partition.yaml")).expect("it is there");
    assert_eq!(block(&page("scenarios"), "yaml", "about:"), file);
}

#[test]
fn the_short_scenario_passes() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("short.yaml");
    fs::write(&path, block(&page("scenarios"), "yaml", "protocol: raft")).expect("a file");
    let ran = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(["run", "short.yaml", "--seeds", "50"])
        .current_dir(folder.path())
        .output()
        .expect("the tool runs");
    let told = String::from_utf8(ran.stdout).expect("text");
    assert_eq!(ran.status.code(), Some(0), "{told}");
}

#[test]
fn the_smallest_scenario_is_the_file() {
    let file = root().join("scenarios/raft/flaws/vote_not_durable.yaml");
    let file = fs::read_to_string(file).expect("it is there");
    assert_eq!(block(&page("runner"), "yaml", "# one_vote_per_term"), file);
}

#[test]
fn the_story_is_that_of_the_replay() {
    let arguments = "replay scenarios/raft/even_cluster.yaml --seed 0 --color never \
        --set config.flaw=half_quorum_of_even --kind RequestVote --kind Vote --kind role";
    let told = Command::new(env!("CARGO_BIN_EXE_sim"))
        .args(arguments.split_whitespace())
        .current_dir(root())
        .output()
        .expect("the tool runs");
    assert_eq!(told.status.code(), Some(1), "a violation");
    let told = String::from_utf8(told.stdout).expect("text");
    let story = block(&page("runner"), "text", "time");
    assert!(story.lines().count() > 30, "the story is there");
    assert!(told.ends_with(&story), "the replay tells:\n{told}");
}

#[test]
fn each_protocol_has_a_row_and_a_section_in_the_catalogue() {
    let catalogue = page("protocols");
    for name in Catalogue::standard().entries().map(|entry| entry.name()) {
        assert!(catalogue.contains(&format!("\n| `{name}` |")), "{name} has no row");
        assert!(catalogue.contains(&format!("\n## {name}\n")), "{name} has no section");
    }
}

#[test]
fn the_protocol_of_ones_own_is_the_example() {
    let file = root().join("runner/examples/lock.rs");
    let file = fs::read_to_string(file).expect("it is there");
    let shown = block(&page("sim-core"), "rust", "fn on_start");
    assert!(shown.lines().count() > 25, "it is all there");
    let indented: Vec<String> =
        shown.lines().map(|line| format!("    {line}").trim_end().to_owned()).collect();
    assert!(file.contains(&indented.join("\n")), "{shown}");
}

#[test]
fn the_two_commands_are_those_that_are_checked() {
    let commands = block(&page("."), "console", "$ cargo run --no-default-features");
    assert!(commands.contains("--seeds 1000\n$ cargo test --workspace\n"), "{commands}");
    let checks = fs::read_to_string(root().join(".ci/run")).expect("the checks");
    assert!(checks.contains("cargo test --workspace"), "CI calls what the README says");
}

/// Runs in a folder without scenarios, so the built-in ones are used. Shrinking takes too long for a test.
#[test]
fn the_commands_print_the_lines_below_them() {
    let folder = tempfile::tempdir().expect("a folder");
    let shown = block(&page("."), "console", "$ sim run");
    let lines: Vec<&str> = shown.lines().collect();
    for pair in lines.chunks(2).filter(|pair| !pair[0].starts_with("$ sim shrink")) {
        let arguments = pair[0].strip_prefix("$ sim ").expect("a command");
        let ran = Command::new(env!("CARGO_BIN_EXE_sim"))
            .args(arguments.split_whitespace())
            .current_dir(folder.path())
            .output()
            .expect("the tool runs");
        let told = String::from_utf8(ran.stdout).expect("text");
        assert!(told.contains(pair[1]), "{arguments}:\n{told}");
    }
}

#[test]
fn large_sweeps_agree_with_what_was_proved() {
    let reference = root().join("results/reference");
    let mut compared = 0;
    for name in ["confirmations", "selfish_revenue", "slow_blocks"] {
        let path = reference.join("nakamoto").join(name).join("matrix.csv");
        let mut table = csv::Reader::from_path(&path).expect("a table");
        let names = table.headers().expect("names of columns").clone();
        let of_sigmas = names.iter().position(|name| name.ends_with(" sigmas")).expect("a law");
        for row in table.records() {
            let row = row.expect("a row");
            let Ok(sigmas) = row[of_sigmas].parse::<f64>() else { continue };
            assert!(sigmas.abs() < 4.0, "{name}: {row:?}");
            compared += 1;
        }
    }
    assert!(compared > 50, "only {compared} numbers have a law");
}

#[test]
fn the_figures_of_decisions_are_measured() {
    let reference = root().join("results/reference");
    let told = fs::read_to_string(reference.join("decisions.md")).expect("a page");
    let path = reference.join("decisions/matrix.csv");
    let mut table = csv::Reader::from_path(&path).expect("a table");
    let cells: Vec<_> = table.records().map(|cell| cell.expect("a row")).collect();
    let figure = |system: &str, faults: &str, column| {
        let found = cells.iter().find(|cell| cell[0] == *system && cell[1] == *faults);
        &found.unwrap_or_else(|| panic!("no run of {system}, {faults}"))[column]
    };
    let mut compared = 0;
    for row in told.lines().filter(|line| line.starts_with("| ") && line.contains(".yaml)")) {
        let row: Vec<&str> = row.split(" | ").collect();
        let system = row[2].trim_matches('`');
        assert_eq!(row[3], figure(system, "none", 2), "messages of {system}");
        assert_eq!(row[4], figure(system, "none", 3), "latency of {system}");
        let replies = row[5].split(" of ").next().unwrap_or_default();
        assert_eq!(replies, figure(system, "partition", 5), "replies of {system}");
        compared += 1;
    }
    assert_eq!(compared, 16, "needs");
}

#[test]
fn the_two_laws_of_double_spending_match_the_readme() {
    use sim_protocols::nakamoto::laws::{Race, double_spend, double_spend_by_poisson};
    let told = fs::read_to_string(root().join("results/reference/README.md")).expect("a README");
    for (percent, blocks) in [(10, 1), (10, 6), (10, 10), (30, 1), (30, 6), (30, 10)] {
        let q = f64::from(percent) / 100.0;
        let laws = [double_spend(q, blocks, Race::CLASSIC), double_spend_by_poisson(q, blocks)];
        let [exactly, by_poisson] = laws.map(|chance| format!("{:.4} %", chance * 100.0));
        let row = format!("| {percent} % | {blocks} | {exactly} | {by_poisson} |");
        assert!(told.contains(&row), "{row}");
    }
}
