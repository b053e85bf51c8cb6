//! Tests that no command destroys a file, or leaves an old report that looks like its own result.

use std::collections::BTreeSet;

use super::sandbox::{CommandOutput, RAFT, Sandbox, files};

/// A sweep in which every seed fails.
const FAILING: &str = "run raft/lost_vote --set config.flaw=vote_not_durable -j1";
const RESULTS: &str = "results/raft/lost_vote";

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", &RAFT.replace("0..10", "0..2"));
    sandbox
}

#[track_caller]
fn sim(sandbox: &Sandbox, line: &str, code: i32) -> CommandOutput {
    sandbox.sim(&line.split(' ').collect::<Vec<_>>()).assert_code(code)
}

/// Returns the contents of all saved failures.
fn saved(sandbox: &Sandbox) -> BTreeSet<String> {
    let all = files(&sandbox.at("results")).into_iter();
    all.map(|(_, text)| text).filter(|text| text.contains("\"recording\"")).collect()
}

#[test]
fn an_output_never_replaces_an_input() {
    let sandbox = sandbox();
    let before = files(&sandbox.at(""));
    for command in [
        "check a.yaml --html ",
        "replay a.yaml --html ",
        "replay a.yaml --export history=",
        "explain a.yaml --seed 0 --html ",
        "shrink a.yaml --seed 0 --out ",
        "explore a.yaml --out ",
        "run a.yaml --format json=",
        "run a.yaml --format human=",
        "run a.yaml --format markdown=",
        "merge a.yaml --format junit=",
    ] {
        let error = sim(&sandbox, &format!("{command}scenarios/../a.yaml"), 2).err;
        assert!(error.contains("a.yaml is the input file"), "{command}: {error}");
    }
    assert!(files(&sandbox.at("")) == before);
}

#[test]
fn every_format_replaces_its_own_earlier_output() {
    let sandbox = sandbox();
    for (command, option, formats) in [
        ("run", "format", "human json junit github markdown html"),
        ("replay", "export", "jepsen elle history mermaid perfetto shiviz events trace"),
    ] {
        let options: String =
            formats.split(' ').map(|name| format!(" --{option}={name}=new/{name}.out")).collect();
        for seed in 0..2 {
            sim(&sandbox, &format!("{command} a.yaml --seed {seed}{options}"), 0);
        }
        assert!(
            !files(&sandbox.at(""))
                .iter()
                .any(|(name, _)| name.extension() == Some("bak".as_ref()))
        );
    }
}

#[test]
fn an_error_leaves_no_passing_report() {
    let sandbox = sandbox();
    let formats = "--format json=r.json --format junit=r.xml --format html=r.html";
    sim(&sandbox, "run a.yaml --shard 1/2 --out part", 0);
    for (command, code, has_summary) in [
        ("run a.yaml --set nodse=3", 2, false),
        ("run a.yaml absent.yaml", 2, false),
        ("merge part", 3, false),
        ("run absent.yaml", 2, true),
        ("run a.yaml --format human=a.yaml", 2, true),
    ] {
        sim(&sandbox, &format!("run a.yaml {formats}"), 0);
        sim(&sandbox, &format!("{command} {formats}"), code);
        assert_eq!(sandbox.json("r.json")["exit_code"], code, "{command}");
        assert!(sandbox.read("r.xml").contains("errors=\"1\""), "{command}");
        assert!(sandbox.read("r.html").contains(": inconclusive</title>"), "{command}");
        assert_eq!(sandbox.at("results/a/summary.json").exists(), has_summary, "{command}");
    }
    sim(&sandbox, "replay a.yaml --export jepsen=a.edn", 0);
    sim(&sandbox, "check a.edn --html r.html", 0);
    sim(&sandbox, "check absent.edn --html r.html", 2);
    assert!(sandbox.read("r.html").contains("absent.edn: inconclusive</title>"));
}

#[test]
fn an_incomplete_merge_names_the_violations_so_far() {
    let sandbox = sandbox();
    sim(&sandbox, &format!("{FAILING} --seeds 2 --shard 2/2"), 0);
    let output = sim(&sandbox, "merge results", 3);
    assert!(output.out.contains("violate one_vote_per_term in 1 run"), "{}", output.out);
    assert!(output.replay_line().contains("--seed 1 "), "{}", output.out);
}

#[test]
fn saved_failures_are_only_deleted_on_request() {
    let sandbox = sandbox();
    // The same seeds fail in three different scenarios. Repeating the last one adds nothing.
    for (about, count) in [("a", 2), ("b", 4), ("c", 6), ("c", 6)] {
        sim(&sandbox, &format!("{FAILING} --seeds 2 --set about={about}"), 1);
        assert_eq!(saved(&sandbox).len(), count);
        assert_eq!(files(&sandbox.at(&format!("{RESULTS}/failures"))).len(), 2);
    }
    let before = saved(&sandbox);
    let output = sim(&sandbox, "run raft/lost_vote --seeds 1", 0).out;
    assert!(output.contains("earlier-failures/ (6 files"), "{output}");
    assert!(saved(&sandbox) == before);
    let error =
        sim(&sandbox, &format!("replay {RESULTS}/failures/one_vote_per_term-0.json"), 2).err;
    assert!(error.contains("earlier-failures"), "{error}");
    sim(&sandbox, &format!("replay {RESULTS}/earlier-failures/one_vote_per_term-0.json"), 1);

    let notes = format!("{RESULTS}/earlier-failures/notes-1.json");
    sandbox.write(&notes, "{}");
    // Each sweep only prunes the failures of its own settings.
    for (about, count) in [("a", 4), ("b", 2), ("c", 0)] {
        sim(&sandbox, &format!("{FAILING} --seed 7 --set about={about} --prune"), 1);
        let earlier = saved(&sandbox).intersection(&before).count();
        assert_eq!(earlier, count, "{about}");
    }
    assert_eq!(sandbox.read(&notes), "{}");
}

#[test]
fn simultaneous_sweeps_keep_each_others_failures() {
    let sandbox = &sandbox();
    std::thread::scope(|threads| {
        for sweep in 0..4 {
            threads.spawn(move || {
                sim(sandbox, &format!("{FAILING} --seeds 5 --set about=s{sweep}"), 1)
            });
        }
    });
    assert_eq!(saved(sandbox).len(), 20);
    let summary = sandbox.json(&format!("{RESULTS}/summary.json"));
    for seed in 0..5 {
        let failure = sandbox.json(&format!("{RESULTS}/failures/one_vote_per_term-{seed}.json"));
        assert_eq!(failure["scenario"], summary["scenario"]);
    }
}

#[test]
fn a_matrix_has_a_verdict_and_leaves_no_outdated_cells_or_charts() {
    let sandbox = sandbox();
    for rest in ["matrix: { about: [a, b] }\nmeasure: [latency]", "matrix: { about: [+2s skew] }"] {
        sandbox.write("grid.yaml", &format!("{RAFT}{rest}"));
        sim(&sandbox, "run grid.yaml --seeds 2", 0);
    }
    assert_eq!(files(&sandbox.at("results")).len(), 3, "two tables and one summary");
    let report = sandbox.json("results/grid/matrix.json");
    assert!(report["verdict"] == "passed" && report["exit_code"] == 0, "{report}");
    assert!(sandbox.read("results/grid/matrix.csv").contains("\n'+2s skew,"));
}

#[test]
fn a_withdrawn_matrix_leaves_no_pass_and_is_still_cleared_up() {
    let sandbox = sandbox();
    sandbox.write("grid.yaml", &format!("{RAFT}matrix: {{ about: [a, b] }}\nmeasure: [latency]"));
    sim(&sandbox, "run grid.yaml --seeds 2", 0);
    sim(&sandbox, "run grid.yaml --set nodse=3", 2);
    let left = files(&sandbox.at("results"));
    assert!(left.iter().all(|(name, _)| name.extension() == Some("svg".as_ref())), "{left:?}");
    sandbox.write("grid.yaml", &format!("{RAFT}matrix: {{ about: [c] }}"));
    sim(&sandbox, "run grid.yaml --seeds 2", 0);
    assert_eq!(files(&sandbox.at("results")).len(), 3, "two tables and one summary");
}

#[test]
fn a_description_is_not_a_workflow_command() {
    for about in ["::error::x", "a##[error]x"] {
        let output =
            sim(&sandbox(), &format!("run a.yaml --format github --set about='{about}'"), 0).out;
        let is_command = |line: &str| line.trim().starts_with("::") || line.contains("##[");
        assert!(output.contains("error") && !output.lines().any(is_command), "{output}");
    }
}

#[test]
fn a_rejected_command_line_leaves_no_passing_report() {
    let sandbox = sandbox();
    let formats = "--format junit=r.xml --format=json=r.json";
    sim(&sandbox, &format!("run a.yaml {formats}"), 0);
    let before = files(&sandbox.at(""));
    sim(&sandbox, &format!("run a.yaml {formats} --help"), 0);
    sim(&sandbox, "run a.yaml --seeds abc --format json=a.yaml --format junit=new.xml", 2);
    assert!(files(&sandbox.at("")) == before);
    sim(&sandbox, &format!("run a.yaml --seeds abc {formats}"), 2);
    for report in ["r.xml", "r.json"] {
        assert!(sandbox.read(report).contains("the command line was rejected"), "{report}");
    }
}
