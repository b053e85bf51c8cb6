//! Tests the length and the order of a sweep's terminal report.

use super::sandbox::{CommandOutput, RING, Sandbox, fastest_sim};

/// Runs a command whose arguments contain no spaces.
fn sim(sandbox: &Sandbox, command: &str, code: i32) -> CommandOutput {
    sandbox.sim(&command.split(' ').collect::<Vec<_>>()).assert_code(code)
}

/// Raft's swarm has more properties and coverage points than fit on a screen.
const SWARM: &str = "run raft/swarm --seeds 5 --set config.flaw=acknowledged_before_committed";

#[test]
fn a_failure_comes_first_and_fits_on_a_screen_with_every_unchecked_property() {
    let sandbox = Sandbox::new();
    let report = sim(&sandbox, SWARM, 1).out.replace(&*fastest_sim().to_string_lossy(), "sim");
    let rows: usize = report.lines().map(|line| line.chars().count().div_ceil(80).max(1)).sum();
    assert!(rows <= 30, "{report}");
    assert!(report.lines().take(4).any(|line| line.contains(" violated on ")), "{report}");
    assert!(report.contains("sim explain raft/swarm --seed "), "{report}");
    assert!(!report.contains(" injected: "), "{report}");

    let verbose = sim(&sandbox, &format!("{SWARM} --verbose"), 1).out;
    assert!(verbose.contains(" injected: "), "{verbose}");
    let table = verbose.lines().skip_while(|line| !line.starts_with("always"));
    let table = table.take_while(|line| !line.starts_with("sometimes"));
    let names: Vec<_> = table
        .filter_map(|line| line[12..].split(' ').next())
        .filter(|name| !name.is_empty())
        .collect();
    assert!(names.len() >= 20, "{verbose}");
    for name in names {
        assert!(report.contains(name), "{name}: {report}");
    }
}

#[test]
fn after_a_failure_one_line_says_what_held() {
    let sandbox = Sandbox::new();
    let command = "run raft/lost_vote --seeds 40 --set config.flaw=vote_not_durable";
    let report = sim(&sandbox, command, 1).out;
    let rest: Vec<_> = report.lines().skip_while(|line| !line.starts_with("held")).collect();
    assert!(rest[0].ends_with(" properties (see --verbose)"), "{report}");
    let next =
        rest[1..].iter().find(|line| !line.starts_with("requests") && !line.starts_with("longest"));
    assert!(next.is_some_and(|line| line.starts_with("results")), "{report}");
    let verbose = sim(&sandbox, &format!("{command} --verbose"), 1).out;
    for part in ["log_matching", "split_vote", "not varied", "never seen"] {
        assert!(verbose.contains(part), "{part}: {verbose}");
    }
}

#[test]
fn a_grid_shows_its_throughput_and_its_expected_violations() {
    let sandbox = Sandbox::new();
    let grid =
        "run scenarios/small/agree.yaml --seeds 1 --set matrix.nodes=[3] --set measure=[latency]";
    let words = sim(&sandbox, grid, 0).words();
    assert!(words.contains("p99 successes/s"), "{words}");

    let words = sim(&sandbox, "run ben_or/bivalent_initial_state --seeds 20", 0).words();
    let failed =
        |cell: &str| words.split_once(cell)?.1.split_once(" of 20 runs")?.0.parse::<u32>().ok();
    let runs = failed("value 0 script ").zip(failed("value 1 script "));
    assert_eq!(runs.map(|(one, zero)| one + zero), Some(20), "{words}");
    assert!(words.contains("results/ben_or/bivalent_initial_state"), "{words}");
}

#[test]
fn a_grid_describes_one_violation_in_full_and_gives_the_cause_of_each_other() {
    let sandbox = Sandbox::new();
    let grid = "run raft/lost_vote --seeds 10 --set config.flaw=vote_not_durable --set matrix={config.max_batch:\t[1,2,3]}";
    let report = sim(&sandbox, grid, 1).out;
    let count = |report: &str| {
        [" violated on ", " explain ", " shrink "].map(|it| report.matches(it).count())
    };
    assert_eq!(count(&report), [3, 3, 1], "{report}");
    assert_eq!(count(&sim(&sandbox, &format!("{grid} --verbose"), 1).out), [3, 3, 3]);
}

#[test]
fn a_pass_says_if_clients_give_up_before_a_reply_is_due() {
    let sandbox = Sandbox::new();
    sandbox.write("all.yaml", "protocol: raft\nswarm: all\n");
    let mentions_it =
        |command| sim(&sandbox, command, 0).words().contains("requests that a fault leaves stuck");
    assert!(mentions_it("run all.yaml --seeds 1"));
    assert!(!mentions_it(
        "run all.yaml --seeds 1 --set clients.timeout=30s --set expect.eventually.reply=20s"
    ));
}

#[test]
fn the_files_of_a_users_program_name_that_program() {
    let sandbox = Sandbox::new();
    sandbox.write("ring.yaml", RING);
    // The second time, the first result must be recognised as a file that may be replaced.
    for _ in 0..2 {
        sandbox
            .ring(&[
                "shrink",
                "ring.yaml",
                "--seed=0",
                "--set=config.flaw=keeps_a_copy",
                "--runs=20",
                "--out=small.yaml",
            ])
            .assert_code(0);
    }
    let text = sandbox.read("small.yaml");
    assert!(text.contains("#   own_protocol replay small.yaml"), "{text}");
}

#[test]
fn runs_without_a_panic_count_as_checked() {
    let sandbox = Sandbox::new();
    sandbox.write("ring.yaml", RING);
    // Only some of these short runs get as far as the panic.
    let output = sandbox
        .ring(&["run", "ring.yaml", "--set=config.flaw=counts_to_ten", "--for=400ms"])
        .assert_code(1);
    let verdict = output.last_line();
    assert!(verdict.ends_with(" of 20 runs") && !verdict.contains("20 of 20"), "{verdict}");
}
