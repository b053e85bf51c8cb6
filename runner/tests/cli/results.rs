//! Tests the result files that a sweep writes, and the errors that it reports when they cannot be written.

use std::fs;
use std::path::Path;

use super::sandbox::{CommandOutput, SIM, Sandbox, files};

#[test]
fn files_do_not_depend_on_the_number_of_threads() {
    let sandbox = Sandbox::new();
    for (jobs, out) in [("1", "one"), ("2", "two"), ("7", "seven")] {
        for scenario in ["scenarios/ring.yaml", "scenarios/small/agree.yaml"] {
            let arguments = ["run", scenario, "--jobs", jobs, "--out", out, "--seeds", "3..40"];
            let _ = sandbox.ring(&arguments).assert_code(0);
        }
        let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
        let _ =
            sandbox.ring(&[&flaw[..], &["--jobs", jobs, "--out", &format!("{out}/bad")]].concat());
    }
    let one = files(&sandbox.at("one"));
    assert_eq!(one.len(), 8, "three summaries and five failures");
    for other in ["two", "seven"] {
        let other = files(&sandbox.at(other));
        assert!(one == other, "the same names, and the same bytes");
    }
}

#[test]
fn the_failures_folder_holds_those_of_the_latest_sweep() {
    let sandbox = Sandbox::new();
    let names = || -> Vec<String> {
        let folder = sandbox.at("results/ring/failures");
        files(&folder).iter().map(|(name, _)| name.display().to_string()).collect()
    };
    let flaw = ["run", "scenarios/ring.yaml", "--set", "config.flaw=keeps_a_copy"];
    let _ = sandbox.ring(&[&flaw[..], &["--max-failures", "2"]].concat()).assert_code(1);
    assert_eq!(names(), ["one_holder-0.json", "one_holder-1.json"]);
    let _ = sandbox.ring(&[&flaw[..], &["--seeds", "50..60", "--max-failures", "1"]].concat());
    assert_eq!(names(), ["one_holder-50.json"]);

    let kept = sandbox.json("results/ring/failures/one_holder-50.json");
    assert_eq!(kept["violation"]["seed"], "50");
    assert_eq!(kept["violation"]["node"], "B");
    let line = "own_protocol replay scenarios/ring.yaml --seed 50 --set config.flaw=keeps_a_copy";
    assert_eq!(kept["replay"], line);
    // The saved failure is self-contained: its embedded scenario reproduces the run.
    let lines = kept["text"].as_array().expect("the value is an array").iter();
    let lines: Vec<&str> =
        lines.map(|line| line.as_str().expect("the value is a string")).collect();
    sandbox.write("found.yaml", &lines.join("\n"));
    let again = ["run", "found.yaml", "--seeds", "50..51"];
    let _ = sandbox.ring(&again).assert_code(1);
    let again = sandbox.json("results/found/failures/one_holder-50.json");
    assert_eq!(again["violation"], kept["violation"]);

    let _ = sandbox.ring(&["run", "scenarios/ring.yaml"]).assert_code(0);
    assert!(!sandbox.at("results/ring/failures").exists(), "nothing fails any more");
}

#[test]
fn a_scenario_has_one_path_and_name_however_it_is_typed() {
    let sandbox = Sandbox::new();
    let folder = sandbox.folder.path().file_name().expect("a name").to_string_lossy().into_owned();
    let around = format!("../{folder}/scenarios/small/agree.yaml");
    let mut found = Vec::new();
    for typed in ["scenarios/small/agree.yaml", "./scenarios/small/agree.yaml", &around] {
        let _ = sandbox.sim(&["run", typed, "--seeds", "1", "--quiet"]).assert_code(0);
        found.push(sandbox.read("results/small/agree/summary.json"));
    }
    assert!(found[0].contains(r#""path": "scenarios/small/agree.yaml""#), "{}", found[0]);
    assert!(found.iter().all(|one| *one == found[0]), "{found:#?}");
    let arguments = ["run", "agree.yaml", "--seeds", "1", "--quiet"];
    let mut command = sandbox.command(Path::new(SIM), &arguments);
    let _ = CommandOutput::run(command.current_dir(sandbox.at("scenarios/small"))).assert_code(0);
    let inside = sandbox.json("scenarios/small/results/small/agree/summary.json");
    assert_eq!(inside["scenario"]["name"], "small/agree");
}

/// Asserts that `sim run` rejects the output folder `out` before running any seed, with an error that contains `why`.
#[track_caller]
fn assert_rejected(sandbox: &Sandbox, out: &str, why: &str) {
    let output = sandbox.sim(&["run", AGREE, "--out", out]).assert_code(2);
    assert!(output.err.starts_with("error: cannot write results to "), "{}", output.err);
    assert!(output.err.contains(why), "{}", output.err);
    assert_eq!(output.out, "", "nothing ran");
}

const AGREE: &str = "scenarios/small/agree.yaml";

#[test]
fn without_a_place_for_results_nothing_runs() {
    let sandbox = Sandbox::new();
    sandbox.write("taken", "this is a file, not a folder");
    assert_rejected(&sandbox, "taken", "taken is not a folder; choose another with --out DIR");
    assert_rejected(&sandbox, "taken/below", "taken is not a folder");
    assert_eq!(sandbox.read("taken"), "this is a file, not a folder");
    fs::create_dir(sandbox.at("half")).expect("the folder is accessible");
    sandbox.write("half/small", "a file where the scenario's folder would be");
    assert_rejected(&sandbox, "half", "half/small is not a folder");
}

#[test]
#[cfg(unix)]
fn an_unwritable_folder_is_detected_before_the_sweep() {
    use std::os::unix::fs::{PermissionsExt as _, symlink};
    let sandbox = Sandbox::new();
    symlink("nowhere", sandbox.at("broken")).expect("a link");
    assert_rejected(&sandbox, "broken", "broken is not a folder");
    // Not even root can create a folder in `/proc`.
    #[cfg(target_os = "linux")]
    assert_rejected(&sandbox, "/proc/results", "cannot create a file in /proc");
    let locked = sandbox.at("locked");
    fs::create_dir(&locked).expect("the folder is accessible");
    fs::set_permissions(&locked, fs::Permissions::from_mode(0o555))
        .expect("the permissions can be changed");
    // Permissions do not apply to root, so only expect an error if the folder really is unwritable.
    if fs::write(locked.join("x"), "").is_err() {
        assert_rejected(&sandbox, "locked", "cannot create a file in locked: Permission denied");
    } else {
        let _ = sandbox.sim(&["run", AGREE, "--out", "locked"]).assert_code(0);
    }
}

/// Uses a file size limit to simulate a disk that fills up while the results are being written.
#[test]
#[cfg(unix)]
fn a_full_disk_changes_the_exit_code_but_not_the_verdict() {
    let sandbox = Sandbox::new();
    let output = sandbox.shell(&format!("ulimit -f 1; exec \"$SIM\" run {AGREE}")).assert_code(2);
    assert_eq!(output.last_line(), "PASSED: all expectations met in 10 runs");
    let why = "error: cannot write results/small/agree/summary.json: ";
    assert!(output.err.starts_with(why), "{}", output.err);
    assert_eq!(output.err.lines().count(), 1, "{}", output.err);
    assert!(files(&sandbox.at("results")).is_empty(), "no partial file is left");

    let _ = sandbox.sim(&["run", AGREE]).assert_code(0);
    let again = format!("ulimit -f 1; exec \"$SIM\" run {AGREE} --seeds 3..9");
    let _ = sandbox.shell(&again).assert_code(2);
    assert!(files(&sandbox.at("results")).is_empty(), "the earlier pass is withdrawn");
}

#[test]
fn a_sweep_removes_unfinished_files_of_a_killed_one() {
    let sandbox = Sandbox::new();
    let folder = sandbox.at("results/ring/failures");
    fs::create_dir_all(&folder).expect("the folders can be created");
    for unfinished in ["results/ring/.sim-Abc123.tmp", "results/ring/failures/.sim-xyz.tmp"] {
        sandbox.write(unfinished, "{ \"schema\": 1, \"bui");
    }
    sandbox.write("results/ring/notes.txt", "mine");
    let _ = sandbox.ring(&["run", "scenarios/ring.yaml"]).assert_code(0);
    let left = files(&sandbox.at("results"));
    let left: Vec<&Path> = left.iter().map(|(path, _)| path.as_path()).collect();
    assert_eq!(left, [Path::new("ring/notes.txt"), Path::new("ring/summary.json")]);
}
