//! Tests which sections of an explanation are ready after each stage of its analysis.

use std::sync::atomic::AtomicBool;

use sim_core::Duration;
use sim_runner::Catalogue;
use sim_runner::internal::RunOptions;
use sim_scenario::ScenarioSource;
use sim_search::explain::{self, AnalysisStage, ExplainOptions, Explanation};
use sim_search::progress::Spinner;
use sim_view::explanation::{self, ExplanationContext, brief};

/// C is cut off for a little over 10,000 events, and takes no step in the last 2,000 of them.
const LONG_AND_STUCK: &str = "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
    config: { heartbeat: 1ms }\nfaults: [{ partition: 'A,B | C', at: 0s }, { pause: C, at: 1s }]\n\
    run: { for: 4s, seeds: 0..1 }\nexpect: { eventually: { same_log: 3s } }\n";

const ABOUT: ExplanationContext<'_> = ExplanationContext {
    path: "stuck.yaml",
    shrunk_from: None,
    promise: None,
    flaw: None,
    replay: "sim replay",
    drawn: None,
    is_interrupted: false,
};

/// Returns the explanation after each stage. The searches get no time.
fn stages(text: &str) -> Vec<Explanation> {
    let catalogue = Catalogue::standard();
    let scenario = catalogue.prepare(&ScenarioSource::new(ABOUT.path, text)).expect("it is valid");
    let outcome = scenario.run(0, RunOptions::default()).report;
    let options = ExplainOptions {
        scenario: &scenario,
        text,
        catalogue: &catalogue,
        control: None,
        seed: 0,
        property: outcome.violated().expect("the run fails").0,
        outcome,
        has_failure_rate: false,
        jobs: 1,
        time: Duration::ZERO,
        evidence_time: Duration::from_secs(3_600),
        stop: &AtomicBool::new(false),
        progress: &Spinner::new(true, ""),
    };
    let mut stages = Vec::new();
    explain::explain(&options, |explanation, _| stages.push(explanation.clone()));
    stages
}

#[test]
fn the_end_of_a_long_stuck_run_is_ready_before_the_run_is_recorded_and_never_changes() {
    let stages = stages(LONG_AND_STUCK);
    let (early, last) = (&stages[1], stages.last().expect("there are stages"));
    assert!(!early.has(AnalysisStage::Steps) && last.has(AnalysisStage::Steps));
    for format in [brief::text, explanation::text] {
        let text = format(early, &ABOUT);
        let ready = text.lines[..text.ready].join("\n");
        for part in ["C: candidate", "term = ", "The last step of each kind", "Heartbeat timer"] {
            assert!(ready.contains(part), "{part}: {ready}");
        }
        let rest = text.lines[text.ready..].join("\n");
        assert!(rest.contains("What repeats") && rest.contains("AppendEntries"), "{rest}");
        let whole = format(last, &ABOUT).lines;
        for text in stages.iter().map(|stage| format(stage, &ABOUT)) {
            assert_eq!(text.lines[..text.ready], whole[..text.ready]);
        }
    }
}

#[test]
fn a_stuck_run_has_final_states_even_if_there_is_no_time_for_the_others() {
    let stages = stages(&LONG_AND_STUCK.replace("heartbeat: 1ms", "heartbeat: 5ms"));
    let last = stages.last().expect("there are stages");
    assert!(!last.has(AnalysisStage::States) && !last.has_last_steps());
    let text = brief::text(last, &ABOUT).lines.join("\n");
    assert!(text.contains("C: candidate") && text.contains("term = "), "{text}");
}
