//! Tests the length and the order of a sweep's terminal report.

use super::sandbox::{CommandOutput, Sandbox, fastest_sim};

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
fn a_grid_shows_its_throughput_and_its_expected_violations() {
    let sandbox = Sandbox::new();
    let grid =
        "run scenarios/small/agree.yaml --seeds 1 --set matrix.nodes=[3] --set measure=[latency]";
    let words = sim(&sandbox, grid, 0).words();
    assert!(words.contains("p99 replies/s"), "{words}");

    let words = sim(&sandbox, "run ben_or/bivalent_initial_state --seeds 20", 0).words();
    let failed =
        |cell: &str| words.split_once(cell)?.1.split_once(" of 20 runs")?.0.parse::<u32>().ok();
    let runs = failed("value 0 script ").zip(failed("value 1 script "));
    assert_eq!(runs.map(|(one, zero)| one + zero), Some(20), "{words}");
    assert!(words.contains("former names: `both_outcomes` for this scenario"), "{words}");
}
