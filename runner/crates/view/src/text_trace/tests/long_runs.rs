//! Tests that the summary of a long run is the same although most of its text is discarded.

use sim_run::catalogue::Catalogue;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::options::RunOptions;
use sim_run::trace::text_trace_options::TextTraceOptions;
use sim_run::trace::trace_buffer::{NotableEvents, TextCapture};
use sim_scenario::ScenarioSource;

use crate::text_trace::{try_to_write, write};

/// Prepares a run of about 30,000 events, with a stale read in the middle if `config` has that flaw.
fn raft(config: &str) -> RunnableScenario {
    let text = format!(
        "protocol: raft\nnodes: 3\nconfig: {{ {config} }}\nnetwork: {{ latency: 1ms..10ms }}\n\
         disk: {{ fsync: 2ms }}\nrun: {{ for: 36s }}\nexpect: {{ always: [linearizable] }}\n\
         clients: {{ count: 5, rate: 100/s, queue: true, timeout: 1s, keys: 2, \
         mix: {{ put: 50%, get: 50% }} }}\nfaults:\n\
         - {{ partition: 'A | B,C', at: 10s, until: 11s }}\n\
         - {{ partition: 'B | A,C', at: 12s, until: 13s }}\n\
         - {{ partition: 'C | A,B', at: 14s, until: 15s }}\n"
    );
    let catalogue = Catalogue::from_iter(sim_protocols::engines());
    let source = ScenarioSource::new("long.yaml", text);
    catalogue.prepare(&source).unwrap_or_else(|errors| panic!("{errors}"))
}

/// Runs the seed once, and returns its trace unless that needs text that was discarded.
fn from_one_run(
    scenario: &RunnableScenario,
    options: &TextTraceOptions,
    notable: Option<NotableEvents>,
) -> Option<String> {
    let mut out = Vec::new();
    let written = try_to_write(scenario, 0, None, TextCapture { options, notable }, &mut out);
    written.expect("in memory").ok().map(|_| String::from_utf8(out).expect("the trace is UTF-8"))
}

#[test]
fn a_passing_run_keeps_a_tenth_of_its_text_and_is_not_repeated() {
    let (scenario, options) = (raft("reads: read_index"), &TextTraceOptions::default());
    let notable = Some(NotableEvents::new(0..0, false));
    let capture = TextCapture { options, notable: notable.clone() };
    let (buffer, _) = scenario.run(0, RunOptions::capturing(capture)).captured;
    let kept = buffer.blocks.iter().filter(|block| block.text.is_some()).count();
    assert!(10 * kept < buffer.blocks.len(), "{kept} of {}", buffer.blocks.len());
    assert_eq!(from_one_run(&scenario, options, notable), from_one_run(&scenario, options, None));
}

#[test]
fn a_failure_in_the_discarded_text_is_shown_from_a_second_run() {
    let scenario = raft("reads: read_index, flaw: no_read_index");
    let options = &TextTraceOptions::default();
    assert_eq!(from_one_run(&scenario, options, Some(NotableEvents::new(0..0, false))), None);
    let mut out = Vec::new();
    let report = write(&scenario, 0, None, options, &mut out).expect("in memory");
    assert!(report.violation().is_some());
    assert_eq!(String::from_utf8(out).ok(), from_one_run(&scenario, options, None));
}
