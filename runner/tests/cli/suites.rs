//! `sim run` for several scenarios: folders, budgets, salts, and the formats of CI.

use super::place::{Place, RING, files};

/// A folder with a scenario that holds, and one whose flaw breaks `one_holder` in line 9.
fn suite() -> Place {
    let place = Place::new();
    let config = "config: { flaw: keeps_a_copy }\nnetwork:";
    let expect = "expect:\n  always:\n    - one_holder\n";
    let (world, _) = RING.split_once("expect:").expect("it expects something");
    let broken = world.replace("network:", config) + expect;
    place.write("scenarios/small/agree.yaml", &broken);
    place
}

#[test]
fn a_folder_gets_a_line_for_each_scenario_and_a_verdict() {
    let place = suite();
    let said = place.ring(&["run", "scenarios"]).ends_with(1);
    let rest = said.out.strip_prefix("Running 2 scenarios\n").expect(&said.out);
    let lines: Vec<&str> = rest.lines().collect();
    assert!(
        lines[0].starts_with("PASSED        scenarios/ring.yaml: 20 seeds in "),
        "{}",
        said.out
    );
    assert!(lines[1].starts_with("FAILED        scenarios/small/agree.yaml: 20 seeds in "));
    assert!(said.replay_line().ends_with("replay scenarios/small/agree.yaml --seed 0"));
    assert!(said.out.contains("\n2 scenarios, 40 seeds in "), "{}", said.out);
    assert!(said.out.contains("\nslowest     scenarios/"), "{}", said.out);
    assert_eq!(said.last_line(), "FAILED: 1 of 2 scenarios failed");
    assert_eq!(place.json("results/ring/summary.json")["verdict"], "passed");
    assert_eq!(place.json("results/small/agree/summary.json")["verdict"], "failed");

    let twice = ["run", "scenarios/ring.yaml", "./scenarios/ring.yaml"];
    place.ring(&twice).ends_with(0);
    place.write("more/scenarios/ring.yaml", RING);
    let same = ["run", "scenarios/ring.yaml", "more/scenarios/ring.yaml"];
    let same = place.ring(&same).ends_with(2);
    assert!(same.err.contains("would both write their results to ring"), "{}", same.err);
    place.write("scenarios/small/agree.yaml", RING);
    let held = place.ring(&["run", "scenarios", "--quiet"]).ends_with(0);
    assert_eq!(held.out, "PASSED: all expectations met in 2 scenarios\n");
}

#[test]
fn the_line_of_a_lesson_says_that_it_was_violated() {
    let both = ["run", "raft/flaws/vote_not_durable", "raft/figure_8", "--seeds", "1"];
    let said = Place::new().sim(&both).ends_with(0).words();
    assert!(said.contains("vote_not_durable: violated as expected, seed 0 in "), "{said}");
    assert!(said.contains("figure_8: seed 0 in "), "{said}");
}

#[test]
fn the_first_failure_can_end_all() {
    let place = suite();
    let first = ["run", "scenarios/small", "scenarios/ring.yaml", "--fail-fast", "--quiet"];
    let said = place.ring(&first).ends_with(1);
    assert_eq!(said.last_line(), "FAILED: 1 of 2 scenarios failed");
    assert!(!place.at("results/ring").exists(), "it did not run");
}

#[test]
fn nothing_runs_unless_every_scenario_can() {
    let place = suite();
    place.write("scenarios/small/agree.yaml", "protocol: token_ring\nnodse: 3\n");
    let said = place.ring(&["run", "scenarios"]).ends_with(2);
    assert!(said.err.contains("agree.yaml:2:1: "), "{}", said.err);
    assert!(said.err.ends_with("1 of 2 scenarios are invalid, so none were run\n"), "{}", said.err);
    assert_eq!(said.out, "");
    std::fs::create_dir(place.at("empty")).expect("a folder");
    assert!(
        place
            .ring(&["run", "empty"])
            .ends_with(2)
            .err
            .contains("no scenarios (YAML files) in empty")
    );
    assert!(!place.at("results").exists());
}

#[test]
fn folders_elsewhere_keep_their_results_apart() {
    let place = Place::new();
    for folder in ["mine/a", "mine/b"] {
        std::fs::create_dir_all(place.at(folder)).expect("a folder");
        place.write(&format!("{folder}/ring.yaml"), RING);
    }
    let _ = place.ring(&["run", "mine", "--seeds", "20"]).ends_with(0);
    let written = files(&place.at("results"));
    let names: Vec<String> = written.iter().map(|(name, _)| name.display().to_string()).collect();
    assert_eq!(names, ["a/ring/summary.json", "b/ring/summary.json"]);
}

#[test]
fn a_budget_ends_with_the_result_of_the_seeds_that_ran() {
    let place = Place::new();
    let summary = "results/ring/summary.json";
    let range = || {
        let seeds = &place.json(summary)["seeds"];
        ["from", "until"].map(|end| seeds[end].as_str().expect("a text").to_owned())
    };
    let timed = ["run", "scenarios/ring.yaml", "--salt", "a night", "--budget", "300ms"];
    let _ = place.ring(&timed).ends_with(0);
    let (whole, [from, until]) = (place.read(summary), range());
    assert!(from.len() > 6 && from.ends_with("000000") && until > from, "{from}..{until}");
    let again = ["run", "scenarios/ring.yaml", "--seeds", &format!("{from}..{until}")];
    let _ = place.ring(&again).ends_with(0);
    assert_eq!(place.read(summary), whole, "the same seeds, the same bytes");

    let salted = |salt: &str| {
        let _ = place.ring(&["run", "scenarios/ring.yaml", "--salt", salt]).ends_with(0);
        range()
    };
    let one = salted("1");
    assert_eq!(salted("1"), one);
    assert_ne!(salted("2"), one);
    let both = ["run", "scenarios/ring.yaml", "--salt", "1", "--seeds", "0..9"];
    assert!(place.ring(&both).ends_with(2).err.contains("--salt chooses the first seed"));
}

#[test]
fn ci_gets_its_formats_in_one_run() {
    let place = suite();
    place.write("page.md", "# Before\n");
    let formats = ["github", "junit=out/junit.xml", "markdown=page.md", "json=all.json"];
    let formats = formats.map(|format| ["--format", format]).concat();
    let mut arguments = vec!["run", "scenarios"];
    arguments.extend(formats);
    let said = place.ring(&arguments).ends_with(1);
    let annotations: Vec<&str> = said.out.lines().filter(|line| line.starts_with("::")).collect();
    let [annotation] = annotations[..] else { panic!("one expectation is broken: {}", said.out) };
    let place_and_title = "::error file=scenarios/small/agree.yaml,line=9,title=one_holder was violated in 20 of 20 runs::";
    assert!(annotation.starts_with(place_and_title), "{annotation}");
    assert!(annotation.contains("%0AB and A both have the token%0A"), "{annotation}");
    assert!(annotation.ends_with("replay scenarios/small/agree.yaml --seed 0"), "{annotation}");

    let junit = place.read("out/junit.xml");
    for part in [
        " tests=\"2\" failures=\"1\" errors=\"0\" ",
        "<testcase classname=\"ring\" name=\"scenarios/ring.yaml\" time=\"",
        "<failure type=\"failed\" message=\"one_holder was violated in 20 of 20 runs\">one_holder violated",
    ] {
        assert!(junit.contains(part), "{part}: {junit}");
    }
    let page = place.read("page.md");
    assert!(page.starts_with("# Before\n### FAILED: 1 of 2 scenarios failed\n"), "{page}");
    assert!(page.contains("#### `scenarios/small/agree.yaml`\n\n```text\none_holder violated on"));
    assert!(page.contains("| passed | `scenarios/ring.yaml` | 20 seeds | "), "{page}");
    let json = place.read("all.json");
    let sweeps = serde_json::Deserializer::from_str(&json).into_iter::<serde_json::Value>();
    let verdicts: Vec<_> =
        sweeps.map(|sweep| sweep.expect("an object")["verdict"].clone()).collect();
    assert_eq!(verdicts, ["passed", "failed"]);

    let twice = ["run", "scenarios", "--format", "json", "--format", "junit"];
    assert!(place.ring(&twice).ends_with(2).err.contains("only one format can go to standard"));
}
