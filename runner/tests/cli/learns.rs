//! Tests `sim learn`. The tests that build solutions need `rustup target add wasm32-wasip1`, so they are ignored by
//! default and run by `.ci/run learn`.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;

use serde_json::{Value, json};

use super::sandbox::{CommandOutput, Sandbox, fastest_sim};

fn shipped(path: &str) -> String {
    let exercises = Path::new(env!("CARGO_MANIFEST_DIR")).join("learn/exercises");
    fs::read_to_string(exercises.join(path)).expect("a file of an exercise")
}

/// Runs `sim` with a `PATH` that contains no compilers.
fn without_tools(sandbox: &Sandbox, arguments: &[&str]) -> CommandOutput {
    CommandOutput::run(
        sandbox.command(&fastest_sim(), arguments).env("PATH", sandbox.at("scenarios")),
    )
}

/// Creates a course with one exercise, `mine`. It is a copy of the built-in exercise `same-id`, with `old` replaced by
/// `new` in its manifest.
fn own_course(sandbox: &Sandbox, old: &str, new: &str) {
    for file in ["README.md", "reference.rs", "scenarios/1-no-crash.yaml", "scenarios/2-crash.yaml"]
    {
        sandbox.write(&format!("course/mine/{file}"), &shipped(&format!("same-id/{file}")));
    }
    let facts = shipped("same-id/exercise.yaml");
    assert!(facts.contains(old), "{old}");
    sandbox.write("course/mine/exercise.yaml", &facts.replacen(old, new, 1));
}

#[test]
fn each_exercise_has_a_skeleton_in_each_language_without_the_answer() {
    let sandbox = Sandbox::new();
    let listed = sandbox.sim(&["learn"]).assert_code(0);
    let rows = listed.out.lines().take_while(|line| !line.is_empty());
    let names: Vec<&str> = rows.filter_map(|row| row.split(' ').next()).collect();
    assert!(
        names.starts_with(&["lock", "counter"]) && names.ends_with(&["paxos", "raft"]),
        "{names:?}"
    );
    assert!(listed.last_line().ends_with(" learn lock"), "{listed:#?}");
    for name in names {
        for (language, ending, tool) in
            [("rust", "rs", "cargo"), ("go", "go", "go"), ("python", "py", "python")]
        {
            let output = without_tools(&sandbox, &["learn", name, "--in", language]).assert_code(2);
            assert!(output.err.contains(&format!("cannot start `{tool}")), "{output:#?}");
            let skeleton = sandbox.read(&format!("{name}/solution.{ending}"));
            assert_ne!(skeleton, shipped(&format!("{name}/reference.{ending}")));
            assert!(!skeleton.contains("SOLUTION"), "{skeleton}");
        }
        assert!(!sandbox.at(&format!("{name}/exercise.yaml")).exists(), "it names the mistakes");
    }
    assert!(sandbox.sim(&["learn"]).words().contains("A lock with leases 0 of 8"));
}

#[test]
fn no_file_of_a_learner_is_replaced() {
    let sandbox = Sandbox::new();
    sandbox.write("paxos/notes.txt", "mine");
    let output = without_tools(&sandbox, &["learn", "paxos"]).assert_code(2);
    assert!(output.err.contains("nothing was written"), "{output:#?}");
    assert_eq!(fs::read_dir(sandbox.at("paxos")).unwrap().count(), 1);

    sandbox.write("lock/solution.go", "package main");
    sandbox.write("lock/node.go", "// changed");
    let output = without_tools(&sandbox, &["learn", "lock/"]).assert_code(2);
    assert!(output.err.contains("cannot start `go`; the solution needs Go"), "{output:#?}");
    assert_eq!(
        [sandbox.read("lock/solution.go"), sandbox.read("lock/node.go")],
        ["package main", "// changed"]
    );
    assert!(sandbox.at("lock/README.md").is_file());
}

#[test]
fn a_wrong_name_or_course_is_explained() {
    let sandbox = Sandbox::new();
    let error = |arguments: &[&str]| {
        let output = without_tools(&sandbox, &[&["learn"], arguments].concat()).assert_code(2);
        output.err.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    assert!(error(&["praxos"]).contains("did you mean `paxos`?"));
    assert!(error(&["--hint"]).contains("no exercise given"));
    assert!(error(&["--course", "scenarios"]).contains("scenarios contains no exercises"));
    for (old, new, expected) in [
        ("fails: [2-crash", "fails: [2-crush", "did you mean `2-crash`?"),
        ("breaks:", "brakes:", "exercise.yaml:"),
        ("begins_with: saves", "begins_with: safes", "`begins_with` must name one of the mistakes"),
        ("cx.save(&self.limit)", "cx.safe", "which appears in reference.rs 0 times"),
    ] {
        own_course(&sandbox, old, new);
        let error = error(&["mine", "--course", "course"]);
        assert!(error.contains(expected), "{error}");
    }
    own_course(&sandbox, "order", "order");
    assert!(error(&["mine", "--course", "course", "--in", "go"]).contains("choose rust"));
}

#[test]
fn a_folder_that_cannot_be_tested_is_still_graded() {
    let sandbox = Sandbox::new();
    sandbox.write("=1+1/notes.txt", "");
    sandbox.write("huge/solution.rs", &" ".repeat((1 << 20) + 1));
    let output =
        without_tools(&sandbox, &["learn", "lock", "--format", "csv", "--mark", "=1+1", "huge"]);
    let mut table = csv::Reader::from_reader(output.out.as_bytes());
    let rows: Vec<Vec<String>> = table.deserialize().map(Result::unwrap).collect();
    assert_eq!(rows[0][..5], ["./=1+1", "lock", "", "0", "8"], "{output:#?}");
    assert!(rows[1][6].ends_with("solution.rs is larger than one megabyte"), "{output:#?}");

    // A missing compiler is not the learner's fault, so no grade is given.
    sandbox.write("good/solution.rs", &shipped("lock/reference.rs"));
    let output = without_tools(&sandbox, &["learn", "lock", "--mark", "good"]).assert_code(2);
    assert_eq!(output.out, "");
}

#[test]
fn an_option_that_would_have_no_effect_is_refused() {
    let sandbox = Sandbox::new();
    for (arguments, expected) in [
        ("lock --once --format csv", "--format has no effect without --mark"),
        ("--verify --format csv", "--format has no effect without --mark"),
        ("lock --hint --salt exam", "--salt has no effect without --mark or --verify"),
        ("--verify --budget 1s", "--budget has no effect without --mark"),
        ("--seeds 2", "no effect on the list of exercises"),
        ("--jobs 2", "no effect on the list of exercises"),
    ] {
        let arguments: Vec<&str> = ["learn"].into_iter().chain(arguments.split(' ')).collect();
        let output = without_tools(&sandbox, &arguments).assert_code(2);
        assert!(output.err.contains(expected), "{output:#?}");
    }
    assert!(!sandbox.at("lock").exists());
}

#[test]
fn only_the_passes_of_the_present_solution_count() {
    let sandbox = Sandbox::new();
    // Use a progress file in the old format of release f659712, which did not store a hash of the solution.
    let mut progress = json!({
        "schema": 1, "exercise": "same-id", "program": "new", "failure": null, "hints": 0,
        "passed": { "1-no-crash": "old", "2-crash": "new" },
    });
    let listed = |progress: &Value| {
        sandbox.write("same-id/.sim-learn.json", &progress.to_string());
        sandbox.sim(&["learn"]).assert_code(0).words()
    };
    assert!(listed(&progress).contains("The duplicate ID 1 of 3"));
    sandbox.write("same-id/solution.rs", "changed since it was tested");
    progress["solution"] = json!(["rust", "0000000000000000"]);
    assert!(listed(&progress).contains("The duplicate ID edited"));
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_misbehaving_solution_does_not_affect_other_grades() {
    let sandbox = Sandbox::new();
    let reference = shipped("same-id/reference.rs");
    let starting_with =
        |code: &str| reference.replace("let limit =", &format!("{code} let limit ="));
    sandbox.write("right/solution.rs", &reference);
    sandbox
        .write("hoards/solution.rs", &starting_with("std::hint::black_box(vec![0_u8; 1 << 30]);"));
    let import =
        r#"#[link(wasm_import_module = "x")] unsafe extern "C" { fn y(); } unsafe { y() };"#;
    sandbox.write("imports/solution.rs", &starting_with(import));
    let line = ["learn", "same-id", "--seeds", "2", "--mark", "hoards", "imports", "right"];
    let output = sandbox.sim(&line).assert_code(0);
    let marks: Vec<Value> =
        output.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    assert!(text(&marks[0]["failed"]["message"]).contains("1,024 MiB of memory"), "{output:#?}");
    assert!(text(&marks[1]["error"]).contains("it imports x.y"), "{output:#?}");
    assert_eq!([&marks[2]["passed"], &marks[2]["seeds"]], [3, 2], "{output:#?}");
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_mark_says_that_its_seeds_or_time_were_limited() {
    let sandbox = Sandbox::new();
    own_course(&sandbox, "order", "order");
    let endless = shipped("same-id/scenarios/1-no-crash.yaml").replace("0..20", "0..1000000000");
    sandbox.write("course/mine/scenarios/1-no-crash.yaml", &endless);
    sandbox.write("mine/solution.rs", &shipped("same-id/reference.rs"));
    let learn =
        |more: &[&str]| sandbox.sim(&[&["learn", "mine", "--course", "course"], more].concat());

    let output = learn(&["--seeds", "2", "--format", "csv", "--mark", "mine"]).assert_code(0);
    assert!(output.out.ends_with("error,seeds\nmine,mine,rust,2,2,,,2\n"), "{output:#?}");
    let output = learn(&["--budget", "1ms", "--mark", "mine"]).assert_code(0);
    assert!(
        output.out.contains(r#""passed":0"#) && output.out.contains("raise --budget"),
        "{output:#?}"
    );

    let output = learn(&["--once", "--seeds", "2"]).assert_code(3);
    assert!(output.words().contains("--seeds left some out"), "{output:#?}");
    assert!(sandbox.sim(&["learn", "--course", "course"]).words().contains("0 of 2"));
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_correct_solution_is_not_failed_for_too_few_seeds() {
    let sandbox = Sandbox::new();
    sandbox.write("right/solution.rs", &shipped("raft/reference.rs"));
    // No read succeeds in the first seed of `4f-swarm`.
    let output = sandbox.sim(&["learn", "raft", "--seeds", "1", "--mark", "right"]).assert_code(0);
    assert!(output.out.contains(r#""failed":null,"error":null"#), "{output:#?}");
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_learner_is_led_from_a_failure_to_the_end() {
    let sandbox = Sandbox::new();
    let failed = sandbox.sim(&["learn", "same-id", "--once"]).assert_code(1);
    assert!(failed.words().contains("passed 1-no-crash 20 runs"), "{failed:#?}");
    assert!(failed.words().contains("violates unique_ids"), "{failed:#?}");
    assert!(sandbox.read("same-id/results/smallest.html").contains("<html"));
    assert!(!failed.out.contains("block"), "it gives the answer away: {failed:#?}");
    assert!(sandbox.sim(&["learn"]).words().contains("The duplicate ID 1 of 3"));

    for expected in [
        "Where does it resume counting",
        "crash",
        "n0 restarts, finds on disk",
        "the start of its new block",
    ] {
        let mut command = sandbox.command(&fastest_sim(), &["learn", "--hint"]);
        let hint = CommandOutput::run(command.current_dir(sandbox.at("same-id"))).assert_code(1);
        let (checked, given) = hint.out.split_once("Hint").unwrap();
        assert!(!checked.contains("passed"), "progress survives: {hint:#?}");
        let given = given.split_once('\n').unwrap().1.split_whitespace().collect::<Vec<_>>();
        assert!(given.join(" ").contains(expected), "{hint:#?}");
    }

    let mut command = sandbox.command(&fastest_sim(), &["learn", "same-id"]);
    let mut watcher = command.stdout(Stdio::piped()).spawn().unwrap();
    let mut saves = ["not Rust".into(), shipped("same-id/reference.rs")].into_iter();
    let mut verdicts = Vec::new();
    for line in BufReader::new(watcher.stdout.take().unwrap()).lines().map(Result::unwrap) {
        if line.starts_with("Checking same-id/solution.rs every time you save it") {
            match saves.next() {
                Some(text) => sandbox.write("same-id/solution.rs", &text),
                None => watcher.kill().unwrap(),
            }
        } else if ["passed", "FAILED", "DONE"].iter().any(|word| line.starts_with(word)) {
            verdicts.push(line.split_whitespace().take(2).collect::<Vec<_>>().join(" "));
        }
    }
    let expected = [
        "FAILED 2-crash",
        "FAILED same-id/solution.rs",
        "passed 2-crash",
        "passed 3-crash-in-a-step",
        "passed 1-no-crash",
        "DONE: same-id/solution.rs",
    ];
    assert_eq!(verdicts, expected, "the open scenarios first, and then all by one program");
    assert!(watcher.wait().unwrap().success());
    assert!(sandbox.sim(&["learn"]).words().contains("The duplicate ID done"));
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_mark_depends_on_the_solution_and_the_salt_alone() {
    let sandbox = Sandbox::new();
    without_tools(&sandbox, &["learn", "same-id"]).assert_code(2);
    sandbox.write("right/solution.rs", &shipped("same-id/reference.rs"));
    sandbox.write("right/node.rs", "compile_error!(\"only the solution counts\");");
    sandbox.write("broken/solution.rs", "not Rust");
    fs::remove_dir_all(sandbox.at("same-id/scenarios")).unwrap();
    let folders = ["right", "same-id", "broken", "same-id"];
    let output =
        sandbox.sim(&[&["learn", "same-id", "--salt", "exam", "--mark"], &folders[..]].concat());
    let marks: Vec<Value> =
        output.out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let passed: Vec<&Value> = marks.iter().map(|mark| &mark["passed"]).collect();
    assert_eq!(passed, [3, 1, 0, 1], "{output:#?}");
    assert_eq!(marks[1], marks[3]);
    assert_eq!(marks[1]["failed"]["scenario"], json!("2-crash"));
    assert!(marks[1]["failed"]["seed"].as_u64() > Some(1_000));
    assert_eq!(marks[2]["error"], json!("solution.rs does not build"));
}

#[test]
#[ignore = "needs Rust for WASI"]
fn a_mistake_that_no_scenario_rejects_fails_the_verification() {
    let sandbox = Sandbox::new();
    own_course(&sandbox, "cx.save(&self.next)", "cx.save(&(self.limit + 1))");
    let output = sandbox.sim(&["learn", "--verify", "--course", "course"]).assert_code(1);
    assert!(
        output.words().contains("passes WRONG: it should fail 2-crash by violating unique_ids"),
        "{output:#?}"
    );
}
