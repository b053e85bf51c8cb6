//! Tests that a compose project gets no warning that needs no action.

use super::project;

/// Asks for two features that the simulated kernel declines, and does without them.
const PROBES: &str = "
#include <sys/inotify.h>
#include <sys/mman.h>
int main(void) {
    mmap(0, 2 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_HUGETLB, -1, 0);
    inotify_init();
}";

#[test]
#[ignore = "needs ptrace"]
fn the_keys_that_are_not_simulated_share_one_line_under_ptrace() {
    let report = |keys: &str| {
        let test = "--set=config.tests.finally_list={ on: db, run: ls }";
        let sandbox = project(&format!("command: sleep 999, labels: [a], {keys}"));
        sandbox.sim(&["run", "a.yaml", test]).assert_code(0).words()
    };
    let text = report("ulimits: { nofile: 9 },\n    tmpfs: '/a:size=1m'");
    let line =
        "not simulated in compose.yaml: `ulimits` (line 2), the mount option `size` (line 3)";
    assert!(text.contains(line), "{text}");
    assert!(!report("tmpfs: /a").contains("not simulated"));
}

#[test]
#[ignore = "needs ptrace and cc"]
fn doing_without_huge_pages_gets_no_warning_under_ptrace() {
    let sandbox = project("command: sleep 999");
    sandbox.write("probes.c", PROBES);
    sandbox.shell("cc probes.c -o probes").assert_code(0);
    let test = "--set=config.tests.finally_probe={ on: db, run: ./probes }";
    let text = sandbox.sim(&["run", "a.yaml", test]).assert_code(0).words();
    assert!(text.contains("declined `inotify_init") && !text.contains("MAP_HUGETLB"), "{text}");
}

#[test]
#[ignore = "needs ptrace and cc"]
fn a_command_of_the_host_that_probes_for_ipv6_can_fail_under_ptrace() {
    let sandbox = project("command: sleep 999");
    let source =
        "#include <sys/socket.h>\nint main(void) { socket(AF_INET6, SOCK_DGRAM, 0); return 7; }";
    sandbox.write("probe.c", source);
    sandbox.shell("cc probe.c -o probe").assert_code(0);
    let run = ["run", "a.yaml", "--set=config.tests.finally_probe=./probe"];
    let text = sandbox.sim(&run).assert_code(1).words();
    assert!(text.contains("exited with code 7") && !text.contains("AF_INET6"), "{text}");
}
