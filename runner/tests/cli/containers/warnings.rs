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
#[ignore = "needs ptrace and cc"]
fn doing_without_huge_pages_gets_no_warning_under_ptrace() {
    let sandbox = project("command: sleep 999");
    sandbox.write("probes.c", PROBES);
    sandbox.shell("cc probes.c -o probes").assert_code(0);
    let test = "--set=config.tests.finally_probe={ on: db, run: ./probes }";
    let text = sandbox.sim(&["run", "a.yaml", test]).assert_code(0).words();
    assert!(text.contains("declined `inotify_init") && !text.contains("MAP_HUGETLB"), "{text}");
}
