//! Tests that a stored scenario may have former names, and that every output has the current ones.

use serde_json::json;
use sim_core::subject::{NameKind, Rename, Renames};
use sim_runner::TestErrorKind;
use sim_runner::prelude::*;

use super::sandbox::Sandbox;

/// Runs a command whose arguments contain no spaces, and returns its output.
fn sim(sandbox: &Sandbox, command: &str, code: i32) -> String {
    sandbox.sim(&command.split(' ').collect::<Vec<_>>()).assert_code(code).out
}

#[test]
fn every_output_has_the_current_names() {
    let sandbox = Sandbox::new();
    let current =
        sim(&sandbox, "show saga/order_fulfilment --set config.flaw=compensates_in_parallel", 0);
    let former = current
        .replace("compensates_in_parallel", "undoes_all_at_once")
        .replace("compensation_started", "went_back")
        .replace("reverse_compensation_order", "last_first");
    sandbox.write("old.yaml", &former);
    assert_eq!(sim(&sandbox, "show old.yaml", 0), current);

    let sweep = sim(&sandbox, "run old.yaml --seed 0 --format junit=report.xml", 1);
    let summary = sandbox.json("results/old/summary.json");
    assert_eq!(summary["schema"], 2);
    assert_eq!(summary["failures"][0]["property"], "reverse_compensation_order");
    assert_eq!(
        summary["exercised"]["points"]["compensation_started"],
        json!({ "times": 1, "seeds": 1 })
    );

    let saved = "results/old/failures/reverse_compensation_order-0.json";
    sim(&sandbox, &format!("shrink {saved} --out small.yaml"), 0);
    let trace = sim(&sandbox, &format!("replay {saved} --all"), 1);
    let files =
        ["small.yaml", "report.xml", "results/old/summary.json", saved].map(|it| sandbox.read(it));
    for text in files.into_iter().chain([sweep, trace]) {
        assert!(text.contains("reverse_compensation_order"), "{text}");
        assert!(!text.contains("last_first") && !text.contains("went_back"), "{text}");
    }
}

#[test]
fn an_override_replaces_a_setting_that_the_file_has_under_its_former_name() {
    let sandbox = Sandbox::new();
    sandbox.write("mine.yaml", "protocol: retries\nconfig: { base: 1s }\n");
    let shown = sim(&sandbox, "show mine.yaml --set config.base_delay=50ms", 0);
    assert_eq!(shown, "protocol: retries\nconfig: { base_delay: 50ms }\n");
    for (set, help) in [
        ("config.base=50ms", "write config.base_delay=50ms"),
        ("swarm.version=2", "has no versions"),
    ] {
        let refused = sandbox.sim(&["show", "mine.yaml", "--set", set]).assert_code(2);
        assert!(refused.err.contains(help), "{}", refused.err);
    }
}

#[derive(Debug)]
struct Unrenamed;

impl Protocol for Unrenamed {
    type Config = ();
    type Message = ();
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self
    }
    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.reached("came_back");
    }
    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, (): ()) {}
}

impl Subject for Unrenamed {
    type Protocol = Self;
    type Client = sim_core::client::NoClient;

    const NAME: &'static str = "unrenamed";
    const GUARANTEE: &'static str = "nothing";
    const PROPERTIES: &'static [Property<Self>] = &[];
    const POINTS: &'static [sim_core::subject::CoveragePoint] =
        &[sim_core::subject::CoveragePoint { name: "came_back", about: "a node started" }];
    const RENAMES: Renames = Renames::new(&[Rename::point("came_back", "restarted")]);
}

#[test]
fn a_former_name_in_the_code_is_named() {
    let error = Test::of::<Unrenamed>().try_run().expect_err("the protocol is refused");
    assert_eq!(error.kind(), TestErrorKind::InvalidInput);
    assert!(error.to_string().contains("rename `came_back` to `restarted`"), "{error}");
}

#[test]
fn no_built_in_protocol_uses_a_former_name() {
    for engine in sim_protocols::engines() {
        let metadata = engine.metadata();
        sim_scenario::migrate::check_renames(&metadata, &mut *engine.values())
            .unwrap_or_else(|it| panic!("{it}"));
        // Quantities can be written in some of the same places as coverage points.
        for rename in metadata.renames.entries().filter(|it| it.kind == NameKind::Point) {
            assert!(metadata.quantities.iter().all(|it| it.name != rename.former), "{rename:?}");
        }
    }
}
