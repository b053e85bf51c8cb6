//! Tests how the pauses of threads are switched on, shrunk and explained.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::{Sandbox, assert_in_order, files};

const RACE: &str = "
protocol: linux
nodes: [n0]
config: { command: ./program, ready: up, forbid: [lost], pauses: memory }
run: { for: 2s, seeds: 0..50 }
expect: { always: [assertions] }
";

const ATOMIC_INCREMENT: &str = "__sync_fetch_and_add(&counter, 1)";

fn sandbox(scenario: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("a.yaml", scenario);
    sandbox.write("race.c", include_str!("lost_update.c"));
    sandbox.shell("cc -g -O1 -pthread race.c -o program").assert_code(0);
    sandbox
}

/// Saves the first failure of the sweep as `failure.json`.
fn find_failure(sandbox: &Sandbox) {
    sandbox.sim(&["run", "a.yaml", "--fail-fast", "--jobs=1"]).assert_code(1);
    sandbox.write("failure.json", &files(&sandbox.at("results/a/failures"))[0].1);
}

/// Shrinks the first failure to `small.yaml`, and returns that file.
fn shrink(sandbox: &Sandbox) -> String {
    find_failure(sandbox);
    sandbox.sim(&["shrink", "failure.json", "--out=small.yaml", "--budget=10min"]).assert_code(0);
    sandbox.read("small.yaml")
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_lost_update_shrinks_to_one_pause_before_its_store_under_ptrace() {
    let sandbox = &sandbox(RACE);
    let small = shrink(sandbox);
    assert_eq!(small.matches("thread:").count(), 1, "{small}");
    let text =
        sandbox.sim(&["explain", "small.yaml", "--no-shrink", "--budget=1s"]).assert_code(0).out;
    let parts = [
        "pauses for",
        "increment at race.c:13",
        "Meanwhile, thread",
        "increment at race.c:11",
        "the property holds",
    ];
    assert_in_order(&text, &parts);

    let run = |scenario: String| {
        sandbox.write("b.yaml", &scenario);
        sandbox.sim(&["run", "b.yaml"])
    };
    let off = small.replace("pauses: atomics", "pauses: false");
    let off = run(off).assert_code(2).err;
    assert!(off.contains("no thread pauses unless"), "{off}");
    let moved = run(small.replace("program+0x", "program+0xfff")).assert_code(1).words();
    assert!(moved.contains("regression.only"), "{moved}");
    let error = run(small.replace("program+0x", "program")).assert_code(2).err;
    assert!(error.contains("is not an instruction"), "{error}");

    sandbox.shell("cc -O0 -pthread race.c -o program").assert_code(0);
    run(small.clone()).assert_code(1);
    let seed = small.split("--seed ").nth(1).and_then(|it| it.lines().next()).unwrap();
    for (command, option) in [
        ("run", "--set=regression.variations=0"),
        ("run", &format!("--seed={seed}")),
        ("replay", &format!("--seed={seed}")),
    ] {
        let report = sandbox.sim(&[command, "small.yaml", option]).assert_code(3).words();
        assert!(report.contains("cannot show that a race is gone"), "{report}");
    }
    sandbox
        .write("race.c", &sandbox.read("race.c").replace("counter = seen + 1", ATOMIC_INCREMENT));
    sandbox.shell("cc -O1 -pthread race.c -o program").assert_code(0);
    run(small.replace("variations: 200", "variations: 20")).assert_code(0);
    let single =
        sandbox.sim(&["run", "small.yaml", "--set=regression.only=3"]).assert_code(3).words();
    assert!(single.contains("cannot show that a race is gone"), "{single}");
    run(format!("{RACE}\nregression: {{ variations: 9, only: 3 }}\n")).assert_code(3);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_shrunk_race_does_not_pass_a_correction_that_hangs_under_ptrace() {
    let sandbox = &sandbox(RACE);
    sandbox.write("small.yaml", &shrink(sandbox).replace("variations: 200", "variations: 20"));
    let correct = sandbox.read("race.c").replace("counter = seen + 1", ATOMIC_INCREMENT);
    // The exact case passes the second correction, which hangs if its first random number is small.
    let (hang, draw) = ("for (;;) sleep(1);", "unsigned char byte; getentropy(&byte, 1);");
    for (correction, text) in [
        (format!("{hang} pause();"), "the program on n0 may have hung"),
        (format!("{draw} if (byte < 64) {hang} pause();"), "the variation `regression.only="),
    ] {
        sandbox.write("race.c", &correct.replace("pause();", &correction));
        sandbox.shell("cc -O1 -pthread race.c -o program").assert_code(0);
        let report = sandbox.sim(&["run", "small.yaml"]).assert_code(3).words();
        assert!(report.contains(text), "{report}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_shrunk_race_does_not_pass_a_correction_whose_child_crashes_under_ptrace() {
    let sandbox = &sandbox(&RACE.replace("[assertions]", "[assertions, stays_up]"));
    shrink(sandbox);
    sandbox.sim(&["shrink", "failure.json", "--out=lesson.yaml", "--lesson"]).assert_code(0);
    sandbox.sim(&["run", "lesson.yaml"]).assert_code(0);
    let correct = sandbox.read("race.c").replace("counter = seen + 1", ATOMIC_INCREMENT);
    sandbox
        .write("race.c", &correct.replace("pause();", "if (!fork()) __builtin_trap(); pause();"));
    sandbox.shell("cc -O1 -pthread race.c -o program").assert_code(0);
    let report = sandbox.sim(&["run", "small.yaml"]).assert_code(1).words();
    assert!(report.contains("stays_up was violated"), "{report}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_failure_that_needs_no_pause_keeps_none_under_ptrace() {
    let small = shrink(&sandbox(&RACE.replace("[lost]", "[done]")));
    let (exact, variations) = small.split_once("regression:").unwrap();
    assert!(!exact.contains("pause"), "{small}");
    assert!(variations.contains("variations: 200"), "{small}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_regression_without_a_pause_still_finds_a_narrower_race_under_ptrace() {
    let on_node = RACE.replace(", pauses: memory", "");
    let on_node = on_node.replace("[n0]", "[{ name: n0, config: { pauses: memory } }]");
    for scenario in [RACE, &on_node] {
        let sandbox = sandbox(scenario);
        let wide =
            include_str!("lost_update.c").replace("counter = seen", "usleep(1), counter = seen");
        sandbox.write("wide.c", &wide);
        sandbox.shell("cc -O1 -pthread wide.c -o program").assert_code(0);
        assert!(!shrink(&sandbox).contains("pause_only"));
        sandbox.shell("cc -O1 -pthread race.c -o program").assert_code(0);
        let report = sandbox.sim(&["run", "small.yaml", "--seed=0"]).assert_code(0).words();
        assert!(report.contains("--seed skips 200 variations"), "{report}");
        sandbox.sim(&["run", "small.yaml"]).assert_code(1);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn the_preset_switches_pauses_on_under_ptrace() {
    for (key, has_pauses) in [("", true), (", pauses: false", false)] {
        let scenario = RACE.replace("[lost], pauses: memory", &format!("[done]{key}"));
        let scenario = scenario.replace("for: 2s, ", "") + "clients: ~\n";
        let sandbox = &sandbox(&format!("{scenario}swarm: all"));
        // One seed in four has pauses.
        let plans = ["0", "1", "2", "3"].map(|seed| {
            sandbox.sim(&["replay", "a.yaml", "--as-scenario", "--seed", seed]).assert_code(0).out
        });
        let with_pauses = plans.iter().filter(|plan| plan.contains("pauses: true")).count();
        assert_eq!(with_pauses, usize::from(has_pauses), "{plans:#?}");
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_race_after_the_scheduled_end_is_found_and_shrunk_under_ptrace() {
    let sandbox = &sandbox(&RACE.replace("for: 2s", "for: 500ms"));
    let small = shrink(sandbox);
    assert_eq!(small.matches("thread:").count(), 1, "{small}");
    sandbox.sim(&["replay", "failure.json"]).assert_code(1);
    sandbox.sim(&["run", "small.yaml"]).assert_code(1);
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_race_that_keeps_a_program_from_finishing_shrinks_to_one_pause_under_ptrace() {
    let scenario = RACE.replace("forbid: [lost]", "done: ^done$");
    let small = shrink(&sandbox(&scenario.replace("[assertions]", "[still_works]")));
    assert_eq!(small.matches("thread:").count(), 1, "{small}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_race_in_a_short_program_shrinks_to_one_pause_under_ptrace() {
    for source in [include_str!("early_unlock.c"), include_str!("tight_loop.c")] {
        let sandbox = &sandbox(&RACE.replace("ready: up", "done: done"));
        sandbox.write("race.c", source);
        sandbox.shell("cc -g -pthread race.c -o program").assert_code(0);
        let small = shrink(sandbox);
        assert_eq!(small.matches("thread:").count(), 1, "{small}");
        let text = sandbox
            .sim(&["explain", "small.yaml", "--no-shrink", "--budget=1s"])
            .assert_code(0)
            .out;
        assert_in_order(&text, &["pauses for", "increment at race.c:", "Meanwhile"]);
    }
}

#[test]
#[ignore = "needs ptrace and cc"]
fn threads_that_spin_get_a_verdict_from_every_seed_under_ptrace() {
    let scenario = RACE.replace("ready: up", "done: done").replace("memory", "true");
    let sandbox = sandbox(&scenario);
    sandbox.write("race.c", include_str!("turns.c"));
    sandbox.shell("cc -O2 -pthread race.c -o program").assert_code(0);
    sandbox.sim(&["run", "a.yaml", "--seeds=12"]).assert_code(0);
}
