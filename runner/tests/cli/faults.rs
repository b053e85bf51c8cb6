//! Tests that every command supports the `isolate` fault. That fault is defined solely by an entry in the table of
//! fault kinds, so these tests show that adding a new kind of fault takes nothing more than a table entry.

use super::sandbox::Sandbox;

/// Creates a sandbox with a scenario that sends one request to node A. The request gets no reply while A is isolated.
fn sandbox(nodes: &str, fault: &str) -> Sandbox {
    let sandbox = Sandbox::new();
    let text = format!(
        "protocol: raft\nnodes: [{nodes}]\nnetwork: {{ latency: 1ms }}\n\
         script: [{{ at: 2s, through: A, do: put x 1 }}]\nfaults: [{{ {fault} }}]\n\
         run: {{ for: 5s, seeds: 0..1 }}\nexpect: {{ always: [one_leader_per_term] }}\n"
    );
    sandbox.write("x.yaml", &text);
    sandbox
}

fn trace(sandbox: &Sandbox, file: &str) -> String {
    sandbox.sim(&["replay", file, "--seed", "0", "--all"]).assert_code(0).out
}

#[test]
fn isolate_is_the_partition_of_each_node_from_all_others() {
    let trigger = "when: { role: leader, times: 1 }, lasting: 1s";
    for (nodes, sides, time) in [
        ("A", "A | B,C,D", "at: 1s, until: 3s"),
        ("'A,C'", "A | C | B,D", "at: 1s"),
        ("leader", "leader | rest", "at: 1s, until: 3s"),
        ("it", "it | rest", trigger),
        ("another", "another | it,rest", trigger),
        ("B", "B | A,C,D", trigger),
    ] {
        let told =
            |fault: &str| trace(&sandbox("A, B, C, D", &format!("{fault}, {time}")), "x.yaml");
        let isolated = told(&format!("isolate: {nodes}"));
        assert!(isolated.contains("partition "), "{isolated}");
        assert_eq!(isolated, told(&format!("partition: '{sides}'")));
    }
}

#[test]
fn isolate_is_written_in_the_scenario_of_a_run() {
    let sandbox = sandbox("A, B, C", "isolate: it, when: { role: leader, times: 1 }, lasting: 1s");
    let before = trace(&sandbox, "x.yaml");
    let text =
        sandbox.sim(&["replay", "x.yaml", "--seed", "0", "--as-scenario"]).assert_code(0).out;
    assert!(text.contains("isolate: it"), "{text}");
    sandbox.write("x.yaml", &text);
    assert_eq!(trace(&sandbox, "x.yaml"), before);
}

#[test]
#[ignore = "needs a release build: `.ci/run slow`"]
fn isolate_is_shrunk_to_the_node_that_matters() {
    let sandbox = sandbox("A, B, C, D, E", "isolate: 'A,E', at: 1s, until: 4500ms");
    sandbox.write("x.yaml", &sandbox.read("x.yaml").replace("put x 1", "put x 1, expect: ok"));
    // Give the shrinker a passing variant of the scenario to compare against. Otherwise it would not remove any nodes,
    // because the script expects a particular reply.
    let control = "--control-set=faults=[]";
    let _ =
        sandbox.sim(&["shrink", "x.yaml", "--seed=0", control, "--out=small.yaml"]).assert_code(0);
    let text = sandbox.read("small.yaml");
    assert!(text.contains("isolate: A") && !text.contains("isolate: A,"), "{text}");
    assert!(text.contains("nodes: [A, B"), "{text}");
    assert!(!text.contains("D, E]"), "{text}");
}

#[test]
fn isolate_is_rejected_if_the_other_nodes_are_unknown() {
    let drawn = ["--set", "swarm={ enable_chance: 50%, node_count: [3, 5] }"];
    for (nodes, fault, more, error) in [
        (
            "A, B, C",
            "isolate: rest, when: { role: leader }",
            &[][..],
            "`rest` cannot be used with `isolate`",
        ),
        ("A, B, C", "isolate: 'leader,B', at: 1s", &[], "cannot combine node names with a role"),
        ("A, B, C", "isolate: A, at: 1s", &drawn, "when `node_count` randomises the cluster size"),
        ("A", "isolate: A, at: 1s", &[], "the cluster contains no other nodes"),
    ] {
        let output = sandbox(nodes, fault).sim(&[&["run", "x.yaml"], more].concat()).assert_code(2);
        let words = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(error), "{}", output.err);
    }
}
