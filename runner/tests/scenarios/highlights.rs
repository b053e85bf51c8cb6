//! Requires every built-in protocol to choose what the HTML view shows. Otherwise the view guesses from the printed
//! state, and often omits the field that explains the protocol.

use std::collections::BTreeMap;

use sim_core::internal::plan::Endpoint;
use sim_core::{Duration, Time};
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{TraceCaptureOptions, TraceDetail};
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;

use crate::{entries, root};

/// Records the start of a protocol's swarm, and returns whether every process that has a state highlighted some of it.
fn every_process_has_highlights(protocol: &str, detail: TraceDetail) -> bool {
    let path = root().join("scenarios").join(protocol).join("swarm.yaml");
    let source = ScenarioSource::read(&path).expect("every protocol has a swarm");
    let scenario =
        Catalogue::standard().prepare(&source).unwrap_or_else(|errors| panic!("{errors}"));
    let mut options = TraceCaptureOptions::default();
    options.detail = detail;
    options.until = Time::ZERO + Duration::from_millis(300);
    let trace = scenario.run(0, RunOptions::capturing(options.clone())).captured;
    let mut highlighted = BTreeMap::new();
    for event in &trace.events {
        let Some(Endpoint::Machine(place)) = event.place else { continue };
        for change in &event.changed {
            *highlighted.entry(place).or_insert(false) |= change.path.starts_with('@');
        }
    }
    !highlighted.is_empty() && highlighted.into_values().all(|is_highlighted| is_highlighted)
}

#[test]
fn every_protocol_chooses_what_to_show() {
    for folder in entries(&root().join("protocols/crates")) {
        let protocol = folder.file_name().expect("a folder has a name").to_string_lossy();
        assert!(
            every_process_has_highlights(&protocol, TraceDetail::Highlights),
            "a node of {protocol} shows nothing: implement `Subject::highlight` for each of its roles"
        );
    }
}

#[test]
fn the_printed_state_does_not_count_as_a_highlight() {
    assert!(!every_process_has_highlights("paxos", TraceDetail::States));
}
