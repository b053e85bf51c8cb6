//! Tests that the manual's tables agree with the list of protocols, the stored measurements and the theoretical
//! formulas.

use sim_runner::Catalogue;

use crate::{read, root};

#[test]
fn each_protocol_has_a_row() {
    let index = read("docs/reference/protocols.md");
    for name in Catalogue::standard().entries().map(|entry| entry.metadata.name) {
        assert!(index.contains(&format!("\n| [`{name}`](")), "{name} has no row");
    }
}

#[test]
fn each_topic_of_the_worked_examples_has_a_row() {
    let index = read("docs/course/worked-examples.md");
    let topics = sim_scenarios::WORKED_EXAMPLES.lines().filter_map(|line| line.strip_prefix("# "));
    for topic in topics.filter(|topic| !topic.starts_with("Common mistakes")) {
        assert!(index.contains(&format!("\n| {topic} |")), "{topic} has no row");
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
        let of_sigmas = names
            .iter()
            .position(|name| name.ends_with(" sigmas"))
            .expect("the table has a column of deviations");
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
    let page = read("docs/course/choosing-a-protocol.md");
    let path = reference.join("choosing_a_protocol/matrix.csv");
    let mut table = csv::Reader::from_path(&path).expect("a table");
    let cells: Vec<_> = table.records().map(|cell| cell.expect("a row")).collect();
    let figure = |system: &str, faults: &str, column| {
        let found = cells.iter().find(|cell| cell[0] == *system && cell[1] == *faults);
        &found.unwrap_or_else(|| panic!("no run of {system}, {faults}"))[column]
    };
    let mut compared = 0;
    for row in page.lines().filter(|line| line.starts_with("| ") && line.contains(".yaml)")) {
        let row: Vec<&str> = row.split(" | ").collect();
        let system = row[2].trim_matches('`');
        assert_eq!(row[3], figure(system, "none", 2), "messages of {system}");
        assert_eq!(row[4], figure(system, "none", 3), "latency of {system}");
        let replies = row[5].split(" of ").next().unwrap_or_default();
        assert_eq!(replies, figure(system, "partition", 5), "replies of {system}");
        compared += 1;
    }
    assert_eq!(compared, 16, "every requirement has a row");
}

#[test]
fn the_two_predictions_of_double_spending_match_the_manual() {
    use sim_protocols::nakamoto::predictions::{
        AttackModel, double_spend, double_spend_by_poisson,
    };
    let page = read("docs/course/experiments.md");
    for (percent, blocks) in [(10, 1), (10, 6), (10, 10), (30, 1), (30, 6), (30, 10)] {
        let q = f64::from(percent) / 100.0;
        let predictions =
            [double_spend(q, blocks, AttackModel::CLASSIC), double_spend_by_poisson(q, blocks)];
        let [exactly, by_poisson] = predictions.map(|chance| format!("{:.4} %", chance * 100.0));
        let row = format!("| {percent} % | {blocks} | {exactly} | {by_poisson} |");
        assert!(page.contains(&row), "{row}");
    }
}
