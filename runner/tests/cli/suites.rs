//! Tests `sim run` with several scenarios: folders, budgets, salts, and output formats for CI.

use super::sandbox::{RING, Sandbox, files};

/// Creates a folder with two scenarios. One passes, and the other violates the `one_holder` property, which is listed
/// on line 9 of its file.
fn suite() -> Sandbox {
    let sandbox = Sandbox::new();
    let config = "config: { flaw: keeps_a_copy }\nnetwork:";
    let expect = "expect:\n  always:\n    - one_holder\n";
    let (plan, _) = RING.split_once("expect:").expect("the scenario has `expect`");
    let broken = plan.replace("network:", config) + expect;
    sandbox.write("scenarios/small/agree.yaml", &broken);
    sandbox
}

#[test]
fn a_folder_gets_a_line_for_each_scenario_and_a_verdict() {
    let sandbox = suite();
    let output = sandbox.ring(&["run", "scenarios"]).assert_code(1);
    let rest = output.out.strip_prefix("Running 2 scenarios\n").expect(&output.out);
    let lines: Vec<&str> = rest.lines().collect();
    assert!(
        lines[0].starts_with("PASSED        scenarios/ring.yaml: 20 seeds in "),
        "{}",
        output.out
    );
    assert!(lines[1].starts_with("FAILED        scenarios/small/agree.yaml: 20 seeds in "));
    assert!(output.replay_line().ends_with("replay scenarios/small/agree.yaml --seed 0"));
    assert!(output.out.contains("\n2 scenarios, 40 seeds in "), "{}", output.out);
    assert!(output.out.contains("\nslowest     scenarios/"), "{}", output.out);
    assert_eq!(output.last_line(), "FAILED: 1 of 2 scenarios failed");
    assert_eq!(sandbox.json("results/ring/summary.json")["verdict"], "passed");
    assert_eq!(sandbox.json("results/small/agree/summary.json")["verdict"], "failed");

    let twice = ["run", "scenarios/ring.yaml", "./scenarios/ring.yaml"];
    sandbox.ring(&twice).assert_code(0);
    sandbox.write("more/scenarios/ring.yaml", RING);
    let same = ["run", "scenarios/ring.yaml", "more/scenarios/ring.yaml"];
    let same = sandbox.ring(&same).assert_code(2);
    assert!(same.err.contains("would both write their results to ring"), "{}", same.err);
    sandbox.write("scenarios/small/agree.yaml", RING);
    let held = sandbox.ring(&["run", "scenarios", "--quiet"]).assert_code(0);
    assert_eq!(held.out, "PASSED: all expectations met in 2 scenarios\n");
}

#[test]
fn the_line_of_a_lesson_says_that_it_was_violated() {
    let both = ["run", "raft/flaws/vote_not_durable", "raft/figure_8", "--seeds", "1"];
    let output = Sandbox::new().sim(&both).assert_code(0).words();
    assert!(output.contains("vote_not_durable: violated as expected, seed 0 in "), "{output}");
    assert!(output.contains("figure_8: seed 0 in "), "{output}");
}

#[test]
fn fail_fast_skips_the_remaining_scenarios() {
    let sandbox = suite();
    let first = ["run", "scenarios/small", "scenarios/ring.yaml", "--fail-fast", "--quiet"];
    let output = sandbox.ring(&first).assert_code(1);
    assert_eq!(output.last_line(), "FAILED: 1 of 2 scenarios failed");
    assert!(!sandbox.at("results/ring").exists(), "it did not run");
}

#[test]
fn nothing_runs_unless_every_scenario_can() {
    let sandbox = suite();
    sandbox.write("scenarios/small/agree.yaml", "protocol: token_ring\nnodse: 3\n");
    let output = sandbox.ring(&["run", "scenarios"]).assert_code(2);
    assert!(output.err.contains("agree.yaml:2:1: "), "{}", output.err);
    assert!(
        output.err.ends_with("1 of 2 scenarios are invalid, so none were run\n"),
        "{}",
        output.err
    );
    assert_eq!(output.out, "");
    std::fs::create_dir(sandbox.at("empty")).expect("the folder is accessible");
    assert!(
        sandbox
            .ring(&["run", "empty"])
            .assert_code(2)
            .err
            .contains("no scenarios (YAML files) in empty")
    );
    assert!(!sandbox.at("results").exists());
}

#[test]
fn folders_elsewhere_keep_their_results_apart() {
    let sandbox = Sandbox::new();
    for folder in ["mine/a", "mine/b"] {
        std::fs::create_dir_all(sandbox.at(folder)).expect("the folder is accessible");
        sandbox.write(&format!("{folder}/ring.yaml"), RING);
    }
    let _ = sandbox.ring(&["run", "mine", "--seeds", "20"]).assert_code(0);
    let written = files(&sandbox.at("results"));
    let names: Vec<String> = written.iter().map(|(name, _)| name.display().to_string()).collect();
    assert_eq!(names, ["a/ring/summary.json", "b/ring/summary.json"]);
}

#[test]
fn a_budget_ends_with_the_result_of_the_seeds_that_ran() {
    let sandbox = Sandbox::new();
    let summary = "results/ring/summary.json";
    let range = || {
        let seeds = &sandbox.json(summary)["seeds"];
        ["from", "until"].map(|end| seeds[end].as_str().expect("the value is a string").to_owned())
    };
    let timed = ["run", "scenarios/ring.yaml", "--salt", "a night", "--budget", "300ms"];
    let _ = sandbox.ring(&timed).assert_code(0);
    let (whole, [from, until]) = (sandbox.read(summary), range());
    assert!(from.len() > 6 && from.ends_with("000000") && until > from, "{from}..{until}");
    let again = ["run", "scenarios/ring.yaml", "--seeds", &format!("{from}..{until}")];
    let _ = sandbox.ring(&again).assert_code(0);
    assert_eq!(sandbox.read(summary), whole, "the same seeds, the same bytes");

    let salted = |salt: &str| {
        let _ = sandbox.ring(&["run", "scenarios/ring.yaml", "--salt", salt]).assert_code(0);
        range()
    };
    let one = salted("1");
    assert_eq!(salted("1"), one);
    assert_ne!(salted("2"), one);
    let both = ["run", "scenarios/ring.yaml", "--salt", "1", "--seeds", "0..9"];
    assert!(sandbox.ring(&both).assert_code(2).err.contains("--salt chooses the first seed"));
}

#[test]
fn ci_gets_its_formats_in_one_run() {
    let sandbox = suite();
    sandbox.write("page.md", "# Before\n");
    let formats = ["github", "junit=out/junit.xml", "markdown=page.md", "json=all.json"];
    let formats = formats.map(|format| ["--format", format]).concat();
    let mut arguments = vec!["run", "scenarios"];
    arguments.extend(formats);
    let output = sandbox.ring(&arguments).assert_code(1);
    let annotations: Vec<&str> = output.out.lines().filter(|line| line.starts_with("::")).collect();
    let [annotation] = annotations[..] else { panic!("one expectation is broken: {}", output.out) };
    let place_and_title = "::error file=scenarios/small/agree.yaml,line=9,title=one_holder was violated in 20 of 20 runs::";
    assert!(annotation.starts_with(place_and_title), "{annotation}");
    assert!(annotation.contains("%0AB and A both have the token%0A"), "{annotation}");
    assert!(annotation.ends_with("replay scenarios/small/agree.yaml --seed 0"), "{annotation}");

    let junit = sandbox.read("out/junit.xml");
    for part in [
        " tests=\"2\" failures=\"1\" errors=\"0\" ",
        "<testcase classname=\"ring\" name=\"scenarios/ring.yaml\" time=\"",
        "<failure type=\"failed\" message=\"one_holder was violated in 20 of 20 runs\">one_holder violated",
    ] {
        assert!(junit.contains(part), "{part}: {junit}");
    }
    let page = sandbox.read("page.md");
    assert!(page.starts_with("# Before\n### FAILED: 1 of 2 scenarios failed\n"), "{page}");
    assert!(page.contains("#### `scenarios/small/agree.yaml`\n\n```text\none_holder violated on"));
    assert!(page.contains("| passed | `scenarios/ring.yaml` | 20 seeds | "), "{page}");
    let json = sandbox.read("all.json");
    let sweeps = serde_json::Deserializer::from_str(&json).into_iter::<serde_json::Value>();
    let verdicts: Vec<_> =
        sweeps.map(|sweep| sweep.expect("the output is valid JSON")["verdict"].clone()).collect();
    assert_eq!(verdicts, ["passed", "failed"]);

    let twice = ["run", "scenarios", "--format", "json", "--format", "junit"];
    assert!(sandbox.ring(&twice).assert_code(2).err.contains("only one format can go to standard"));
}
