//! Tests that settings which have no effect, or which cannot be simulated, are reported.

use super::sandbox::Sandbox;

#[test]
fn an_override_that_every_node_replaces_is_reported() {
    for (own, is_reported) in [("max_batch: 2", true), ("pipeline: 2", false)] {
        let sandbox = Sandbox::new();
        sandbox.write(
            "a.yaml",
            &format!(
                "protocol: raft\nnodes: [{{ name: A, config: {{ {own} }} }}]\n\
             run: {{ for: 1s, seeds: 0..1 }}\nexpect: {{ always: [one_leader_per_term] }}"
            ),
        );
        let output =
            sandbox.sim(&["run", "a.yaml", "--set=config.max_batch=3"]).assert_code(0).words();
        assert_eq!(output.contains("every node has its own value"), is_reported, "{output}");
    }
}

#[test]
fn a_link_fault_that_cannot_affect_a_message_is_reported() {
    for (fault, is_reported) in [
        ("cut: c2 -> c1", true),
        ("cut: c2 -> A", false),
        ("link: A -> B, loss: 0%", true),
        ("link: A -> B, loss: 1%", false),
    ] {
        let faults = format!("--set=faults=[{{ {fault}, at: 1s, until: 2s }}]");
        let run = ["run", "scenarios/small/agree.yaml", "--seeds=1", &faults];
        let output = Sandbox::new().sim(&run).assert_code(0).words();
        assert_eq!(output.contains("this fault has no effect"), is_reported, "{output}");
    }
}

#[test]
fn an_absurd_rate_is_refused() {
    let output =
        Sandbox::new().sim(&["run", "partition", "--set=clients.rate=100000000/s"]).assert_code(2);
    assert!(output.err.contains("exceeds `limits.events`"), "{}", output.err);
}

#[test]
#[cfg(target_os = "linux")]
fn a_cluster_that_does_not_fit_in_memory_is_inconclusive() {
    let run = "ulimit -v 1500000; exec \"$SIM\" run raft/swarm --set nodes=20000 --seeds 1 -j1";
    let output = Sandbox::new().shell(run).assert_code(3);
    assert!(output.err.contains("use fewer `nodes`"), "{}", output.err);
}
