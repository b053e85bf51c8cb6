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
fn an_override_that_adds_a_name_to_a_free_form_map_is_reported() {
    let sandbox = Sandbox::new();
    for (protocol, given, expected) in [
        (
            "maelstrom",
            "config.env.SYNK=no",
            Some("`SYNK` to `config.env`\n  help: did you mean `SYNC`?"),
        ),
        ("linux", "config.env.SYNK=no", Some("did you mean `SYNC`?")),
        ("linux", "config={ env: { SYNK: no } }", Some("did you mean `SYNC`?")),
        ("linux", "nodes.0.config.env.SYNK=no", Some("did you mean `SYNC`?")),
        ("linux", "swarm.config.env=[{ SYNK: no }]", Some("did you mean `SYNC`?")),
        ("linux", "config.files.motd=hello", Some("`motd` to `config.files`\n  help: check")),
        ("linux", "groups.lfet=[A]", Some("did you mean `left`?")),
        ("linux", "config.env.SYNC=no", None),
        ("linux", "nodes.0.config.env.SYNC=no", None),
        ("linux", "config.vars.FIXED=1", None),
        ("linux", "config.strace=true", None),
        ("linux", "config.actions.backup.timeout=1s", None),
    ] {
        // The warning does not depend on the rest of the scenario, so this one needs no program.
        let text = "nodes: [{ name: A }]\ngroups: { left: [A] }\n\
                    config: { env: { SYNC: yes }, actions: { backup: {} } }";
        sandbox.write("a.yaml", &format!("protocol: {protocol}\n{text}"));
        let printed = sandbox.sim(&["run", "a.yaml", "--set", given]).err;
        assert_eq!(printed.contains("adds the new name"), expected.is_some(), "{given}: {printed}");
        assert!(printed.contains(expected.unwrap_or_default()), "{given}: {printed}");
    }
    let run = ["run", "scenarios/small/agree.yaml", "--seeds=1", "--set=groups.left=[A]"];
    assert!(sandbox.sim(&run).assert_code(0).err.contains("adds the new name `left`"));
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
