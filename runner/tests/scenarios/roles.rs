//! Tests the initial roles of nodes, such as database or cache. By default, a protocol assigns roles by each node's
//! position in the node list, but a scenario can also assign them explicitly. Reports and error messages must mention
//! these roles.

use sim_run::scenario::RunnableScenario;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

fn prepare(protocol: &str, nodes: &str, more: &str) -> Result<RunnableScenario, String> {
    let text = format!(
        "protocol: {protocol}\nnodes: {nodes}\nnetwork: {{ latency: 1ms }}\nrun: {{ for: 3s }}\n\
         expect: {{ always: all }}\n{more}"
    );
    let prepared = Catalogue::standard().prepare(&ScenarioSource::new("x.yaml", &text));
    // Undo the line wrapping of the error messages.
    prepared.map_err(|errors| errors.to_string().split_whitespace().collect::<Vec<_>>().join(" "))
}

const CLIENTS: &str = "clients: { count: 1, rate: 5/s }\n";

fn roles(protocol: &str, nodes: &str) -> Result<Option<String>, String> {
    prepare(protocol, nodes, CLIENTS).map(|scenario| scenario.roles())
}

#[test]
fn initial_roles_are_reported_if_they_differ() {
    assert_eq!(roles("cache", "3"), Ok(Some("A as database; B and C as cache".into())));
    assert_eq!(roles("raft", "3"), Ok(None));
}

#[test]
fn only_a_node_outside_the_ring_is_reported_as_a_spare() {
    assert_eq!(roles("dynamo", "3"), Ok(None));
    let nodes = "[A, B, C, { name: D, config: { member: false } }]";
    assert_eq!(roles("dynamo", nodes), Ok(Some("A, B and C as member; D as spare".into())));
}

#[test]
fn a_node_gets_the_role_that_it_names() {
    let nodes = "[A, { name: B, role: manager }, C, { name: D, role: store }]";
    let expected = "B as manager; D as store; A and C as worker";
    assert_eq!(roles("lock_manager", nodes), Ok(Some(expected.into())));
}

#[test]
fn a_run_that_is_written_out_keeps_its_roles_and_its_fingerprint() {
    let text = "protocol: cache\nnodes: [A, B, { name: C, role: database }]\nnetwork: { latency: 1ms }\n\
                clock: { skew: 0ms..9ms }\nclients: { count: 1, rate: 5/s }\nrun: { for: 1s }\n\
                expect: { always: all }\n";
    let prepare = |text: &str| Catalogue::standard().prepare(&ScenarioSource::new("x.yaml", text));
    let scenario = prepare(text).expect("the scenario is valid");
    let written = prepare(&scenario.as_scenario(text, 7, None)).expect("the scenario is valid");
    assert_eq!(written.roles().as_deref(), Some("C as database; A and B as cache"));
    assert_eq!(written.worker().run(7).fingerprint, scenario.worker().run(7).fingerprint);
}

#[test]
fn a_role_that_a_node_cannot_start_in_is_refused() {
    let refused = |protocol, nodes| roles(protocol, nodes).expect_err("the scenario is invalid");
    let misspelt = refused("cache", "[A, { name: B, role: databse }]");
    assert!(misspelt.contains("did you mean `database`?"), "{misspelt}");
    let elected = refused("raft", "[A, B, { name: C, role: leader }]");
    assert!(elected.contains("`leader` is not an initial role in protocol `raft`"), "{elected}");
    let twice = refused("cache", "[{ name: A, role: database }, { name: B, role: database }]");
    assert!(twice.contains("too many nodes are assigned the initial role `database`"), "{twice}");
}

#[test]
fn a_missing_quorum_is_explained_by_the_roles() {
    let more = "faults: [{ crash: node2, at: 1s }]\n\
                script: [{ at: 2s, through: node3, do: acquire x, expect: ok }]\n";
    let error = prepare("lock_service", "[node1, node2, node3]", more)
        .err()
        .expect("the scenario lacks a quorum");
    assert!(error.contains("(node1 as store; node2 and node3 as follower)"), "{error}");
}
