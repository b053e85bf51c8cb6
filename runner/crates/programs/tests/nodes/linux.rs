//! Tests nodes that run Linux programs.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use sim_runner_lib::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::summary::SweepSummary;

#[test]
#[ignore = "needs ptrace"]
fn a_call_that_is_not_simulated_makes_the_sweep_inconclusive() {
    let folder = tempfile::tempdir().expect("the directory is accessible");
    let script = folder.path().join("queue");
    std::fs::write(&script, "#!/bin/sh\nipcmk -Q\n").expect("the file can be created");
    let text = format!(
        "protocol: maelstrom\nnodes: [n0]\nconfig: {{ program: '{}' }}\n\
         run: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: [no_runaway] }}",
        script.display()
    );
    let catalogue = Catalogue::empty().with_engine(sim_programs::engine());
    let prepared =
        catalogue.prepare(&ScenarioSource::new("test.yaml", text)).expect("the scenario is valid");
    let mut summary = SweepSummary::of(&prepared, prepared.seeds(), 1);
    summary.add(&prepared.worker().run(0));
    let verdict = crate::described_verdict(&summary);
    assert!(verdict.starts_with("inconclusive"), "{verdict}");
    assert!(verdict.contains("`msgget`, which is not simulated"), "{verdict}");
}

#[test]
#[ignore = "needs ptrace"]
fn a_runtime_for_a_linux_program_is_reported() {
    let text = "protocol: maelstrom\nnodes: [n0]\nconfig: { program: /usr/bin/env, runtime: interpreter }\n\
                run: { for: 1s }\nexpect: { always: [no_panic] }";
    let catalogue = Catalogue::empty().with_engine(sim_programs::engine());
    let prepared =
        catalogue.prepare(&ScenarioSource::new("test.yaml", text)).expect("the scenario is valid");
    let warnings = SweepSummary::of(&prepared, 0..1, 1).warnings().join("\n");
    assert!(warnings.contains("`runtime` has no effect"), "{warnings}");
}
