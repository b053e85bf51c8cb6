//! Tests that existing files are backed up, and that scenarios keep out of each other's results.

use std::fs;

use super::sandbox::{CommandOutput, RAFT, STAMPS, Sandbox, files};

/// With this option, every seed of `raft/lost_vote` fails.
const FLAW: &str = "--set config.flaw=vote_not_durable";
const FAILURE: &str = "failures/one_vote_per_term-0.json";

/// Creates the passing scenarios `a.yaml` and `two/x.yaml`, and the failing `one/x.yaml`.
fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    for file in ["a.yaml", "two/x.yaml"] {
        sandbox.write(file, &RAFT.replace("0..10", "0..2"));
    }
    sandbox.write("one/x.yaml", &sim(&sandbox, &format!("show raft/lost_vote {FLAW}"), 0).out);
    sandbox
}

#[track_caller]
fn sim(sandbox: &Sandbox, line: &str, code: i32) -> CommandOutput {
    sandbox.sim(&line.split(' ').collect::<Vec<_>>()).assert_code(code)
}

/// Returns the contents of all backups, in the order of their paths.
fn backups(sandbox: &Sandbox) -> Vec<String> {
    let all = files(&sandbox.at("")).into_iter();
    all.filter(|(name, _)| name.extension() == Some("bak".as_ref())).map(|(_, text)| text).collect()
}

#[test]
fn foreign_and_edited_files_are_backed_up_and_reruns_are_not() {
    for (command, file) in [
        ("replay a.yaml --seed 0 --export jepsen=out", "out"),
        ("replay a.yaml --seed 0 --html out", "out"),
        ("shrink one/x.yaml --seed 0 --runs 5 --out out.yaml", "out.yaml"),
        ("run a.yaml --format junit=out", "out"),
        ("run a.yaml", "results/a/summary.json"),
        ("run grid.yaml --seeds 2", "results/grid/matrix.csv"),
        ("man pages", "pages/sim.1"),
    ] {
        let sandbox = sandbox();
        sandbox.write("grid.yaml", &format!("{RAFT}matrix: {{ about: [a] }}"));
        sandbox.write(file, "mine");
        let note = sim(&sandbox, command, 0).err;
        assert!(note.contains(&format!("{file} was renamed to {file}.1.bak")), "{command}: {note}");
        assert!(!sim(&sandbox, command, 0).err.contains(".bak"), "{command}");
        let edited = sandbox.read(file) + "# edited\n";
        sandbox.write(file, &edited);
        sim(&sandbox, command, 0);
        assert_eq!(backups(&sandbox), ["mine", edited.as_str()], "{command}");
    }
}

#[test]
fn an_output_of_another_origin_is_backed_up_once() {
    let shrink = "shrink one/x.yaml --seed 0 --runs 5 --out out.yaml";
    let export = "replay a.yaml --seed 0 --export";
    for commands in [
        [shrink.to_owned(), format!("{shrink} --set about=other")],
        [format!("{export} jepsen=out"), format!("{export} history=out")],
    ] {
        let sandbox = sandbox();
        for command in commands.iter().cycle().take(4) {
            sim(&sandbox, command, 0);
        }
        assert_eq!(backups(&sandbox).len(), 2, "{commands:?}");
    }
}

#[test]
fn an_error_backs_up_the_reports_that_it_withdraws() {
    let sandbox = sandbox();
    sim(&sandbox, "run a.yaml", 0);
    let edited = sandbox.read("results/a/summary.json") + "\n";
    sandbox.write("results/a/summary.json", &edited);
    sandbox.write("out", "mine");
    sim(&sandbox, "run a.yaml --set nodse=3 --format json=out", 2);
    assert_eq!(backups(&sandbox), ["mine", edited.as_str()]);
}

#[test]
#[cfg(unix)]
fn links_and_streams_are_written_through() {
    let sandbox = sandbox();
    let export = "\"$SIM\" replay a.yaml --seed 0 --export jepsen";
    sandbox.write("one/old", "mine");
    for target in ["one/old", "one/new"] {
        sandbox.shell(&format!("ln -sf {target} link && {export}=link")).assert_code(0);
        assert!(sandbox.at("link").is_symlink() && sandbox.read(target).contains(":invoke"));
    }
    assert!(sandbox.shell(&format!("{export}=/dev/stdout | cat")).out.contains(":invoke"));
    sandbox.write("log", "first\n");
    sandbox.shell(&format!("ln -sf /dev/stdout link && {export}=link >> log")).assert_code(0);
    assert!(sandbox.read("log").starts_with("first\n") && sandbox.read("log").contains(":invoke"));
    // Reading through this link would block if the tests' own output is a pipe.
    fs::remove_file(sandbox.at("link")).expect("the link exists");
    assert_eq!(backups(&sandbox), ["mine"]);
    assert!(!sandbox.at(STAMPS).exists());
}

#[test]
fn scenarios_with_one_name_have_their_own_folders() {
    let (sandbox, elsewhere) = (sandbox(), sandbox());
    // Result files record both of the scenarios outside the working directory as `x.yaml`.
    for (out, home) in [("inside", &sandbox), ("outside", &elsewhere)] {
        let run = |file: &str| {
            let file = home.at(file);
            sandbox.sim(&["run", &file.to_string_lossy(), "--seeds=2", "--prune", "--out", out])
        };
        run("one/x.yaml").assert_code(1);
        let before = files(&sandbox.at(out).join("x"));
        for _ in 0..2 {
            assert!(run("two/x.yaml").assert_code(0).out.contains("x@2"));
        }
        assert!(files(&sandbox.at(out).join("x")) == before);
    }
}

#[test]
fn a_scenario_keeps_its_folder_under_another_path() {
    let sandbox = sandbox();
    for name in ["raft/lost_vote", "scenarios/raft/lost_vote.yaml", "raft/lost_vote.yaml"] {
        assert!(!sim(&sandbox, &format!("run {name} --seeds 1"), 0).out.contains("@2"), "{name}");
    }
    sim(&sandbox, "run one/x.yaml --seed 0", 1);
    fs::rename(sandbox.at("one"), sandbox.at("moved")).unwrap();
    sim(&sandbox, "run moved/x.yaml --seed 1 --prune", 1);
    assert!(sandbox.at(&format!("results/x/earlier-{FAILURE}")).exists());
}

#[test]
fn pruning_keeps_an_edited_failure() {
    let sandbox = sandbox();
    sim(&sandbox, "run one/x.yaml --seeds 2", 1);
    let file = format!("results/x/{FAILURE}");
    let edited = sandbox.read(&file) + "\n";
    sandbox.write(&file, &edited);
    assert!(sim(&sandbox, "run one/x.yaml --seed 7 --prune", 1).err.contains("kept 1 file"));
    let left = files(&sandbox.at("results/x/earlier-failures"));
    assert!(left.len() == 1 && left[0].1 == edited);
}

#[test]
fn a_folder_without_stamps_keeps_its_owner_and_can_be_pruned() {
    let sandbox = sandbox();
    sim(&sandbox, "run one/x.yaml --seed 0", 1);
    for folder in ["results/x", "results/x/failures"] {
        fs::remove_dir_all(sandbox.at(folder).join(STAMPS)).unwrap();
    }
    let summary = sandbox.read("results/x/summary.json");
    sim(&sandbox, "run two/x.yaml --prune", 0);
    assert!(sandbox.at("results/x").join(FAILURE).exists());
    sim(&sandbox, "run one/x.yaml --seed 1", 1);
    assert!(sandbox.at(&format!("results/x/earlier-{FAILURE}")).exists());
    sim(&sandbox, "run one/x.yaml --seed 1 --prune", 1);
    assert!(!sandbox.at("results/x/earlier-failures").exists());
    assert_eq!(backups(&sandbox), [summary]);
}

#[test]
fn simultaneous_shards_of_different_sweeps_stay_apart() {
    let sandbox = &sandbox();
    std::thread::scope(|threads| {
        for sweep in ["one/x.yaml", "two/x.yaml", "a.yaml", "a.yaml --set about=other"] {
            for shard in [1, 2] {
                let command = format!("run {sweep} --seeds 2 --shard {shard}/2");
                threads.spawn(move || sim(sandbox, &command, 0));
            }
        }
    });
    let mut codes = ["results/x", "results/x@2", "results/a/shards", "results/a/shards@2"]
        .map(|folder| sandbox.sim(&["merge", folder]).code);
    codes.sort();
    assert_eq!(codes, [0, 0, 0, 1].map(Some));
    assert!(sandbox.at("results/x@2/summary.json").exists());
}

#[test]
fn only_a_shard_of_the_same_runs_is_replaced() {
    let sandbox = sandbox();
    for (seeds, has_backup) in [("0..1", false), ("0..1", false), ("1..2", true)] {
        sim(&sandbox, &format!("run a.yaml --seeds {seeds} --shard 1/1"), 0);
        assert_eq!(sandbox.at("results/a/shards/1-of-1.shard.1.bak").exists(), has_backup);
    }
    sim(&sandbox, "merge results", 0);
}
