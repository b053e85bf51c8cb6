//! Tests what a Linux program keeps through a power cut, a kill and a full disk.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::process::Command;

use sim_runner_lib::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

#[test]
#[ignore = "needs ptrace and cc"]
fn a_count_lasts_as_long_as_the_place_where_it_is_kept() {
    let folder = tempfile::tempdir().expect("the directory is accessible");
    let program = folder.path().join("node");
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/nodes/durability.c");
    let compiled = Command::new("cc").args([source, "-o"]).arg(&program).status();
    assert!(compiled.expect("`cc` is installed").success());
    let catalogue = Catalogue::empty().with_engine(sim_programs::engine());
    for (mode, fault, expected) in [
        ("msync", "crash", ""),
        ("msync-other-page", "crash", "duplicate"),
        ("dsync-other-page", "crash", "duplicate"),
        ("msync-other-page", "kill", ""),
        ("rwf-dsync", "crash", ""),
        ("shm", "kill", ""),
        ("shm", "crash", "duplicate"),
        ("segment", "kill", ""),
        ("segment", "crash", "duplicate"),
        ("uptime", "kill", ""),
        ("uptime", "crash", "duplicate"),
        ("last-entry", "kill", "duplicate"),
        ("msync", "disk_full", ""),
        ("grows", "disk_full", "exited with code 28"),
        ("grows", "disk_fails", "exited with code 5"),
    ] {
        // Some modes take their count from a clock, so they rely on the pauses between the client's requests.
        let text = format!(
            "protocol: maelstrom\nnodes: [n0]\n\
             config: {{ program: '{}', workload: unique-ids, args: [{mode}] }}\n\
             clients: {{ count: 1, think: 11ms..20ms, timeout: 50ms, mix: {{ generate: 1 }} }}\n\
             faults: [{{ {fault}: n0, at: 400ms, until: 500ms }}]\n\
             run: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: [unique_ids], evidence: optional }}",
            program.display()
        );
        let prepared = catalogue
            .prepare(&ScenarioSource::new("test.yaml", text))
            .expect("the scenario is valid");
        let mut summary = SweepSummary::of(&prepared, prepared.seeds(), 1);
        summary.add(&prepared.worker().run(0));
        let found = crate::violation(&summary);
        assert!(
            found.contains(expected) && found.is_empty() == expected.is_empty(),
            "{mode}, {fault}: {found}"
        );
    }
}
