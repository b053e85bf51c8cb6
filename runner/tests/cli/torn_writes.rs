//! Tests that a kill can divide a buffered write, and that nothing else notices the two parts.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use super::sandbox::Sandbox;

const SCENARIO: &str = "
protocol: linux
nodes: [n0]
config: { workload: ./program, check: ./program check, env: { FLAGS: 0 }, points: { writing: ~ } }
disk: { fsync: 1ms }
faults: [{ kill: it, when: { reached: writing, nth: 3 }, lasting: 10ms }]
run: { for: 1s, seeds: 0..8 }
expect: { always: [assertions] }
";

#[test]
#[ignore = "needs ptrace and cc"]
fn a_kill_leaves_a_prefix_of_whole_pages_under_ptrace() {
    let sandbox = Sandbox::new();
    sandbox.write("block.c", include_str!("rewrites_block.c"));
    sandbox.shell("cc block.c -o program").assert_code(0);
    let run = |scenario: &str, options: &[&str]| {
        sandbox.write("a.yaml", scenario);
        sandbox.sim(&[&["run", "a.yaml"], options].concat())
    };
    for seed in 0..8 {
        let report = run(SCENARIO, &[&format!("--seed={seed}")]).assert_code(1).words();
        assert!(report.contains("it has a prefix of whole pages"), "{report}");
        assert!(report.contains("was killed in the middle of a write"), "{report}");
    }
    let after_write = SCENARIO.replace("reached: writing", "reached: printed");
    run(&after_write, &[]).assert_code(0);

    // `O_DSYNC` covers both parts.
    let power_cut = after_write.replace("kill:", "crash:");
    run(&power_cut, &[]).assert_code(1);
    run(&power_cut, &["--set=config.env.FLAGS=4096"]).assert_code(0);
}
