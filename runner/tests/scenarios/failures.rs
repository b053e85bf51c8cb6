//! Checks that failures saved by earlier builds still replay.
//!
//! Changes to random number generation or to fingerprints must not affect these files. If a change to a protocol
//! invalidates them, regenerate them with `BLESS=failures cargo test --workspace --test scenarios failures` and explain
//! why in the commit message. The files in format version 1 come from the last build that wrote that format, and are
//! never regenerated.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Once;

use serde_json::Value;

/// For each saved failure: the flaw, the scenario that finds it, the violated property, and the kinds of decisions that
/// the run must contain.
const SAVED: [(&str, &str, &str, &[&str]); 6] = [
    ("vote_not_durable", "raft/lost_vote", "one_vote_per_term", &["crash_points", "syncs"]),
    ("acknowledged_before_committed", "raft/leader_crashes", "acknowledged_is_committed", &[]),
    ("stale_vote_reply", "raft/slow_votes", "one_leader_per_term", &["client_streams"]),
    ("half_counts_as_majority", "raft/even_cluster", "one_leader_per_term", &["timers"]),
    ("no_up_to_date_check", "raft/swarm", "leader_completeness", &["crash_points", "client_gaps"]),
    ("half_counts_as_majority", "raft/schedule", "one_leader_per_term", &[]),
];

fn tests() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests")
}

fn sim(arguments: &[&str]) -> (i32, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_sim"));
    command.args(arguments).current_dir(tests()).env_remove("CARGO").env("NO_COLOR", "1");
    let output = command.output().expect("the process starts");
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    // Remove line breaks before the output is compared, because a line may wrap between any two words.
    let combined = format!("{}{}", text(&output.stdout), text(&output.stderr));
    let words: Vec<&str> = combined.split_whitespace().collect();
    (output.status.code().expect("sim is not killed by a signal"), words.join(" "))
}

fn replay(file: &Path) -> (i32, String) {
    sim(&["replay", file.to_str().expect("the path is UTF-8")])
}

fn read(file: &Path) -> Value {
    let text = fs::read_to_string(file).unwrap_or_else(|error| panic!("{file:?}: {error}"));
    serde_json::from_str(&text).expect("valid JSON")
}

/// Returns the saved failures in a folder, sorted by name.
fn files(folder: &str) -> Vec<PathBuf> {
    static BLESSED: Once = Once::new();
    BLESSED.call_once(|| {
        // `BLESS=1` does not regenerate these files, because their purpose is to test compatibility with old builds.
        if std::env::var_os("BLESS").is_some_and(|wanted| wanted == "failures") {
            bless();
        }
    });
    let entries = fs::read_dir(tests().join(folder)).expect("the folder is accessible");
    let paths = entries.map(|entry| entry.expect("the folder can be listed").path());
    let mut files: Vec<PathBuf> =
        paths.filter(|path| path.extension().is_some_and(|ending| ending == "json")).collect();
    files.sort();
    files
}

/// Returns the path of one saved failure, in which a Raft candidate counts votes from an earlier term.
fn one_file() -> PathBuf {
    let name = "raft_slow_votes-stale_vote_reply.json";
    files("failures")
        .into_iter()
        .find(|file| file.ends_with(name))
        .expect("the saved failure is accessible")
}

/// Writes a modified copy of a saved failure to a temporary folder.
fn modified(file: &Path, change: impl FnOnce(&mut Value)) -> (tempfile::TempDir, PathBuf) {
    let mut value = read(file);
    change(&mut value);
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("doctored.json");
    fs::write(&path, value.to_string()).expect("the file is accessible");
    (folder, path)
}

/// Returns the events recorded in a saved failure. Each has the form `since:label`: the time since the previous event,
/// and an index into the table of labels.
fn events(value: &Value) -> Vec<String> {
    let lines = value["recording"]["trail"]["events"].as_array().expect("the value is an array");
    let words =
        lines.iter().flat_map(|line| line.as_str().expect("the value is a string").split(' '));
    words.map(String::from).collect()
}

fn bless() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let out = folder.path().to_str().expect("the path is UTF-8");
    for (flaw, scenario, property, needs) in SAVED {
        let inside = tests().join(format!("failures/{}.yaml", scenario.replace('/', "_")));
        let path = match inside.exists() {
            true => inside,
            false => tests().join(format!("../../scenarios/{scenario}.yaml")),
        };
        let (path, set) =
            (path.to_str().expect("the path is UTF-8"), format!("config.flaw={flaw}"));
        let _ = sim(&[
            "run",
            path,
            "--set",
            &set,
            "--seeds",
            "200",
            "--out",
            out,
            "--max-failures=200",
        ]);
        let name = path_name(path);
        let kept = fs::read_dir(folder.path().join(&name).join("failures"))
            .expect("the sweep saved failures");
        let kept = kept.map(|entry| entry.expect("the folder can be listed").path());
        let is_wanted = |file: &PathBuf| {
            let value = read(file);
            let has = |lane: &&str| !value["recording"]["decisions"][*lane].is_null();
            value["property"] == property && needs.iter().all(has)
        };
        let mut kept: Vec<PathBuf> = kept.filter(|file| file.is_file()).filter(is_wanted).collect();
        kept.sort_by_key(|file| {
            let events = read(file)["violation"]["event"].as_u64().expect("the value is a number");
            // Prefer the shortest run that has at least 100 events. That is long enough to give a replay a chance to
            // diverge.
            (events < 100, events.abs_diff(100), file.clone())
        });
        let shortest = kept.first().unwrap_or_else(|| panic!("{scenario}: no such failure"));
        let to = format!("failures/{}-{flaw}.json", name.replace('/', "_"));
        fs::copy(shortest, tests().join(to)).expect("the saved failure is accessible");
    }
}

/// The name of the folder for a scenario's results.
fn path_name(path: &str) -> String {
    let stem = path.trim_end_matches(".yaml");
    match stem.rsplit_once("scenarios/") {
        Some((_, name)) => name.into(),
        None => stem.rsplit_once('/').map_or(stem, |(_, name)| name).into(),
    }
}

#[test]
fn every_saved_failure_still_fails() {
    let files = files("failures");
    assert_eq!(files.len(), SAVED.len());
    for file in files {
        let value = read(&file);
        let (code, output) = replay(&file);
        assert_eq!(code, 1, "{file:?}: {output}");
        let property = value["property"].as_str().expect("the value is a string");
        // The message is not compared, because a later build may reword it.
        let event = &value["violation"]["event"];
        for part in [format!("VIOLATED: {property}"), format!("(event {event} of the run).")] {
            assert!(output.contains(&part), "{file:?}: {part}: {output}");
        }
        assert!(fs::metadata(&file).expect("the file exists").len() < 100_000, "{file:?} is long");
    }
}

/// Changing the seed changes every random choice of the network, disks, timers and clients. The replay must still
/// follow the recorded choices.
#[test]
fn a_saved_failure_stays_the_same_run_with_other_draws() {
    for file in files("failures") {
        let (_folder, path) = modified(&file, |value| {
            value["violation"]["seed"] = "987654321".into();
            value["violation"]["fingerprint"] = "0123456789abcdef".into();
        });
        let (code, output) = replay(&path);
        assert_eq!(code, 1, "{file:?}: {output}");
        assert!(output.contains("that this build would have made differently"), "{output}");
        let property = read(&file)["property"].clone();
        assert!(output.contains(property.as_str().expect("the value is a string")), "{output}");
    }
}

#[test]
fn a_run_that_differs_from_the_saved_one_names_the_first_event() {
    for file in files("failures") {
        let events = events(&read(&file));
        let at = events.len() / 2;
        let (since, label) =
            events[at].split_once(':').expect("an event has the form `since:label`");
        // Replace the event in the middle of the recording.
        let (_folder, path) = modified(&file, |value| {
            let trail = &mut value["recording"]["trail"];
            let labels = trail["labels"].as_array_mut().expect("the value is an array");
            let place = labels.len();
            labels.push("Z never did this".into());
            let mut changed = events.clone();
            changed[at] = format!("{since}:{place}");
            trail["events"] = vec![Value::from(changed.join(" "))].into();
        });
        let (code, output) = replay(&path);
        assert_eq!(code, 1, "{file:?}: {output}");
        let value = read(&file);
        let label = label.parse::<usize>().expect("the value is a number");
        let now =
            value["recording"]["trail"]["labels"][label].as_str().expect("the value is a string");
        for part in [
            format!("The runs diverge at event {}. Saved: at ", at + 1),
            "Z never did this. Now: at ".to_owned(),
            now.to_owned(),
        ] {
            assert!(output.contains(&part), "{file:?}: {part}: {output}");
        }
    }
}

#[test]
fn a_changed_decision_leads_to_another_event() {
    let file = one_file();
    // Delay the first client's first request by one nanosecond.
    let (_folder, path) = modified(&file, |value| {
        let gaps = &mut value["recording"]["decisions"]["client_gaps"]["c1"];
        let text = gaps.as_str().expect("the value is a string").to_owned();
        let (first, rest) = text.split_once(' ').expect("c1 sends several requests");
        let first = first.parse::<u64>().expect("nanoseconds");
        *gaps = format!("{} {rest}", first + 1).into();
    });
    let value = read(&file);
    let labels = value["recording"]["trail"]["labels"].as_array().expect("the value is an array");
    let asks =
        labels.iter().position(|label| label.as_str().is_some_and(|it| it.starts_with("c1 asks")));
    let asks = format!(":{}", asks.expect("c1 sends a request"));
    let first =
        events(&value).iter().position(|event| event.ends_with(&asks)).expect("c1 sends a request");
    let (code, output) = replay(&path);
    assert_eq!(code, 1, "{output}");
    assert!(output.contains(&format!("The runs diverge at event {}.", first + 1)), "{output}");
}

#[test]
fn a_run_with_another_violation_is_not_the_same() {
    let file = one_file();
    let (_folder, path) = modified(&file, |value| {
        value["property"] = "log_matching".into();
    });
    let (code, output) = replay(&path);
    assert_eq!(code, 3, "{output}");
    assert!(output.contains("NOT REPRODUCED: the saved run violated log_matching"), "{output}");
    assert!(output.contains("whereas this run violates one_leader_per_term: "), "{output}");
    // Switch the bug off in the saved scenario. The replay must then diverge from the recording.
    let (_folder, path) = modified(&file, |value| {
        let plan = value["plan"].as_array_mut().expect("the value is an array");
        for line in plan.iter_mut() {
            let right = line
                .as_str()
                .expect("the value is a string")
                .replace("flaw: stale_vote_reply, ", "");
            *line = right.into();
        }
    });
    let (code, output) = replay(&path);
    assert_eq!(code, 3, "{output}");
    assert!(output.contains("The runs diverge at event "), "{output}");
    assert!(output.contains("doctored.json --seeds 0..100 --fail-fast"), "{output}");
}

#[test]
fn a_sweep_of_a_saved_failure_runs_its_plan() {
    let (file, out) = (one_file(), tempfile::tempdir().expect("a temporary folder"));
    let seed = read(&file)["violation"]["seed"].as_str().unwrap().to_owned();
    let run =
        ["run", file.to_str().unwrap(), "--out", out.path().to_str().unwrap(), "--seed", &seed];
    let (code, output) = sim(&run);
    assert_eq!(code, 1, "{output}");
    assert!(output.contains("one_leader_per_term was violated"), "{output}");
}

#[test]
fn an_override_changes_the_plan_and_gives_an_ordinary_verdict() {
    for file in files("failures") {
        // The seed of the second file no longer gives the recorded decisions.
        let (_folder, reseeded) =
            modified(&file, |value| value["violation"]["seed"] = "987654321".into());
        for file in [file, reseeded] {
            let with = |set| sim(&["replay", file.to_str().unwrap(), "--set", set]);
            let (code, output) = with("about=harmless");
            assert_eq!(code, 1, "{file:?}: {output}");
            let (code, output) = with("config.flaw=none");
            assert_eq!(code, 0, "{file:?}: {output}");
        }
    }
}

#[test]
fn an_override_that_cannot_change_a_plan_is_refused() {
    let file = one_file();
    for command in ["replay", "run", "shrink", "explain", "show"] {
        for set in ["swarm.faults.crash.every=1s", "clock.drift=0%", "run.chaos=1s"] {
            let (code, output) = sim(&[command, file.to_str().unwrap(), "--set", set]);
            assert_eq!(code, 2, "{output}");
            assert!(output.contains(&format!("--set {set} cannot change")), "{output}");
        }
    }
    let swarm = "released/406f92bd/failures/swarm_version_2.json";
    let (code, output) = sim(&["replay", swarm, "--set", "network.loss=100%"]);
    assert_eq!(code, 2, "{output}");
    assert!(output.contains(".loss` instead"), "{output}");
}

#[test]
fn a_damaged_file_is_refused_and_says_why() {
    let file = one_file();
    let (_folder, path) = modified(&file, |value| {
        value["recording"]["trail"]["events"] = vec![Value::from("5:99999")].into();
    });
    let (code, output) = replay(&path);
    assert_eq!(code, 2, "{output}");
    assert!(output.contains("its `trail` has an entry that is not an event"), "{output}");
    let (_folder, path) = modified(&file, |value| value["schema"] = 99.into());
    for command in ["replay", "run", "show"] {
        let (code, output) = sim(&[command, path.to_str().unwrap()]);
        assert_eq!(code, 2, "{output}");
        assert!(output.contains("it has schema 99, but this build reads only 1 to 9"), "{output}");
    }
}

/// These files have no decisions, so their replay depends on what this build draws from the seed.
#[test]
fn files_of_schema_1_violate_their_property_or_name_a_sweep() {
    let files = files("failures/schema_1");
    assert!(!files.is_empty());
    for file in files {
        let value = read(&file);
        assert_eq!(value["schema"], 1);
        let (code, output) = replay(&file);
        let expected = match code {
            1 => format!("VIOLATED: {}", value["property"].as_str().unwrap()),
            3 => "--seeds 0..100 --fail-fast".into(),
            code => panic!("{file:?} ends with {code}: {output}"),
        };
        assert!(output.contains(&expected), "{output}");
    }
}

#[test]
fn a_schedule_leads_to_a_violation_only_with_a_flaw() {
    let out = tempfile::tempdir().expect("a temporary folder");
    let out = out.path().to_str().expect("the path is UTF-8");
    let (code, output) = sim(&["run", "failures/raft_schedule.yaml", "-v", "--out", out]);
    assert_eq!(code, 0, "{output}");
    assert!(output.contains("message: A -> D RequestVote#1 applied in 20 runs"), "{output}");
}
