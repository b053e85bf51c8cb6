//! Tests that a key without a value never removes defaults.

use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::swarm_all::error;

fn raft(text: &str) -> ScenarioSource {
    ScenarioSource::new("a.yaml", format!("protocol: raft\n{text}\n"))
}

fn assert_valid(source: &ScenarioSource) {
    if let Err(errors) = Catalogue::standard().prepare(source) {
        panic!("{errors}");
    }
}

const FIXED: &str = "run: { for: 1s }\nexpect: { always: all }";

#[test]
fn an_empty_key_that_would_remove_defaults_is_an_error_except_in_a_saved_failure() {
    let node = format!("{FIXED}\nconfig: {{ noop: false }}\nnodes:\n- name: A\n  config:");
    let upgrade = format!(
        "{FIXED}\nnodes: [{{ name: A, config: {{ noop: false }} }}]\n\
         faults:\n- upgrade: A\n  at: 10ms\n  config:"
    );
    for (key, text) in [
        (
            "always",
            "swarm: all\nexpect:\n  always:\n  # - linearizable\n  eventually: { reply: 8s }",
        ),
        ("violated", "swarm: all\nexpect:\n  violated:\n  eventually: { reply: 8s }"),
        ("eventually", "swarm: all\nexpect:\n  eventually:"),
        ("reply", "swarm: all\nexpect:\n  eventually:\n    reply:"),
        ("script", "swarm: all\nscript:"),
        ("disk", "swarm: all\ndisk:"),
        ("config", "swarm: all\nconfig:"),
        ("config", "swarm:\n  extends: all\n  config:"),
        ("faults", "swarm:\n  extends: all\n  faults:"),
        ("triggered", "swarm:\n  extends: all\n  faults:\n    triggered:"),
        ("config", &node),
    ] {
        let error = error(&raft(text));
        assert!(error.contains(&format!("`{key}` has no value, which would remove")), "{error}");
        assert_valid(&crate::migrated_plan(&raft(text).text, 4));
    }
    assert!(error(&raft(&upgrade)).contains("`config` has no value, which would remove"));
}

#[test]
fn an_empty_key_that_removes_nothing_is_valid() {
    assert_valid(&raft("swarm: all\nfaults:\nexpect:\n  sometimes:"));
    assert_valid(&raft(&format!("{FIXED}\ndisk:\nconfig:\nnodes:\n- name: A\n  config:")));
    assert_valid(&ScenarioSource::new("a.yaml", "protocol: bracha\nswarm: all\nconfig:\n"));
}
