//! Tests that commands do not compute what they do not show.

use serde_json::{Value, json};

use super::sandbox::Sandbox;

/// Formats calls on one register that run one after another, each as its process, function and value.
fn history(calls: impl IntoIterator<Item = (u32, &'static str, u32)>) -> String {
    let lines = calls.into_iter().flat_map(|(process, function, value)| {
        ["invoke", "ok"].map(|kind| {
            format!("{{:process {process} :f :{function} :value {value} :type :{kind}}}\n")
        })
    });
    lines.collect()
}

/// Returns the report on the first of these files.
fn first_report(sandbox: &Sandbox, files: &[&str]) -> Value {
    let output = sandbox.sim(&[&["check", "--json"], files].concat()).assert_code(1);
    serde_json::from_str(output.out.lines().next().expect("there is a line"))
        .expect("the line is JSON")
}

#[test]
fn the_steps_for_weaker_models_do_not_grow_with_a_history() {
    let sandbox = Sandbox::new();
    // The stale read is only found after interleaving the first writes. The last ones merely make the history long.
    let racing = (0..24).map(|number| (number % 6, "write", 1 + number % 3));
    let stale = [(0, "read", 3), (0, "write", 7), (0, "write", 8), (0, "read", 7)];
    sandbox.write("stale.edn", &history(racing.chain(stale).chain([(9, "write", 9); 300])));
    sandbox.write("valid.edn", &history([(0, "write", 1), (1, "read", 1)]));
    let undecided = |others| {
        let files = [vec!["stale.edn"], vec!["valid.edn"; others]].concat();
        first_report(&sandbox, &files)["weaker_undecided"].take()
    };
    assert_eq!(undecided(0), json!(["sequential"]));
    assert_eq!(undecided(1_000), json!(["sequential", "causal"]));
}

#[test]
fn a_very_long_history_is_not_searched_for_weaker_models() {
    let sandbox = Sandbox::new();
    let stale = [(0, "write", 1), (0, "write", 2), (1, "read", 1)];
    let writes = (3..50_003).map(|value| (0, "write", value));
    sandbox.write("stale.edn", &history(stale.into_iter().chain(writes)));
    let report = first_report(&sandbox, &["stale.edn"]);
    assert_eq!(report["weaker_undecided"], json!(["sequential", "causal"]));
}

#[test]
fn only_an_explanation_that_shows_the_failure_rate_needs_time_for_it() {
    let sandbox = Sandbox::new();
    let explain = |more: &[&str]| {
        let run = ["explain", "raft/lost_vote", "--set", "config.flaw=vote_not_durable"];
        let limits = ["--seed", "0", "--no-shrink", "--budget", "1ms"];
        sandbox.sim(&[&run[..], &limits, more].concat()).words()
    };
    let (short, long) = (explain(&[]), explain(&["--all"]));
    assert!(short.contains("no time for") && !short.contains("failure rate"), "{short}");
    assert!(long.contains("and the failure rate over time."), "{long}");
}
