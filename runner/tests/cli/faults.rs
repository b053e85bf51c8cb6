//! A kind of fault that is only a row of the table: every command knows it.

use super::place::Place;

/// A request through A, which is not answered while A is cut off.
fn place(nodes: &str, fault: &str) -> Place {
    let place = Place::new();
    let text = format!(
        "protocol: raft\nnodes: [{nodes}]\nnetwork: {{ latency: 1ms }}\n\
         script: [{{ at: 2s, through: A, do: put x 1 }}]\nfaults: [{{ {fault} }}]\n\
         run: {{ for: 5s, seeds: 0..1 }}\nexpect: {{ always: [one_leader_per_term] }}\n"
    );
    place.write("x.yaml", &text);
    place
}

fn story(place: &Place, file: &str) -> String {
    place.sim(&["replay", file, "--seed", "0", "--all"]).ends_with(0).out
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
        let told = |fault: &str| story(&place("A, B, C, D", &format!("{fault}, {time}")), "x.yaml");
        let isolated = told(&format!("isolate: {nodes}"));
        assert!(isolated.contains("partition "), "{isolated}");
        assert_eq!(isolated, told(&format!("partition: '{sides}'")));
    }
}

#[test]
fn isolate_is_written_in_the_scenario_of_a_run() {
    let place = place("A, B, C", "isolate: it, when: { role: leader, times: 1 }, lasting: 1s");
    let before = story(&place, "x.yaml");
    let text = place.sim(&["replay", "x.yaml", "--seed", "0", "--as-scenario"]).ends_with(0).out;
    assert!(text.contains("isolate: it"), "{text}");
    place.write("x.yaml", &text);
    assert_eq!(story(&place, "x.yaml"), before);
}

#[test]
fn isolate_is_shrunk_to_the_node_that_matters() {
    let place = place("A, B, C, D, E", "isolate: 'A,E', at: 1s, until: 4500ms");
    place.write("x.yaml", &place.read("x.yaml").replace("put x 1", "put x 1, expect: ok"));
    // Without a control, a scenario that expects a result keeps all its nodes.
    let control = "--control-set=faults=[]";
    let _ = place.sim(&["shrink", "x.yaml", "--seed=0", control, "--out=small.yaml"]).ends_with(0);
    let text = place.read("small.yaml");
    assert!(text.contains("isolate: A") && !text.contains("isolate: A,"), "{text}");
    assert!(text.contains("nodes: [A, B"), "{text}");
    assert!(!text.contains("D, E]"), "{text}");
}

#[test]
fn isolate_refuses_nodes_whose_others_it_cannot_tell() {
    let drawn = ["--set", "swarm={ keep_each: 50%, node_count: [3, 5] }"];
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
        let said = place(nodes, fault).sim(&[&["run", "x.yaml"], more].concat()).ends_with(2);
        let words = said.err.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(words.contains(error), "{}", said.err);
    }
}
