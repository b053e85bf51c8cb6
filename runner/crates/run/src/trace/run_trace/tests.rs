//! Checks that a trace is consistent with its run's counters.

use std::path::{Path, PathBuf};

use sim_scenario::ScenarioSource;

use super::*;
use crate::catalogue::Catalogue;
use crate::scenario::RunnableScenario;
use crate::seed::options::RunOptions;
use crate::trace::run_trace::TraceCaptureOptions;

fn source(scenario: &str) -> ScenarioSource {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios").join(scenario);
    ScenarioSource::read(&path).expect("the file exists")
}

/// Compiles a scenario without its ending, which the counters do not cover.
fn prepared(source: &ScenarioSource) -> RunnableScenario {
    Catalogue::from_iter(sim_protocols::engines())
        .prepare(&source.without_ending())
        .unwrap_or_else(|wrong| panic!("{wrong}"))
}

/// Returns a short scenario that randomly injects every kind of fault.
fn short_swarm() -> RunnableScenario {
    let source = source("../runner/tests/every_fault.yaml");
    let short = ["run.chaos=3s", "run.calm=1s", "expect.eventually=~"].map(String::from);
    prepared(&source.with_overrides(&short).expect("the override is valid"))
}

fn trace(scenario: &str, seed: u64) -> RunTrace {
    prepared(&source(scenario))
        .run(seed, RunOptions::capturing(TraceCaptureOptions::default()))
        .captured
}

/// Returns traces that together cover message loss, duplicates, held messages, slow disks, mid-step crashes and pauses.
fn faulty_runs() -> Vec<RunTrace> {
    let flaws = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../scenarios/raft/flaws");
    let files = std::fs::read_dir(flaws).expect("the folder exists");
    let mut files: Vec<PathBuf> = files.map(|file| file.expect("a file").path()).collect();
    files.sort();
    let flaws = files.iter().map(|file| trace(file.to_str().expect("a name"), 0));
    let swarm = short_swarm();
    let slow_disk = trace("raft/slow_disk.yaml", 0);
    flaws
        .chain([
            swarm.run(1, RunOptions::capturing(TraceCaptureOptions::default())).captured,
            swarm.run(7, RunOptions::capturing(TraceCaptureOptions::default())).captured,
            slow_disk,
        ])
        .collect()
}

#[test]
fn causes_precede_their_effects() {
    for trace in faulty_runs() {
        for (id, event) in (0..).map(EventId).zip(&trace.events) {
            assert!(trace.causes(id).all(|cause| cause < id));
            assert!(trace.causes(id).all(|cause| trace.event(cause).time <= event.time));
            let before = event.before.map(|before| trace.event(before));
            assert!(before.is_none_or(|before| before.place == event.place));
        }
    }
}

#[test]
fn delivery_statuses_match_the_counters() {
    let (mut copies, mut down, mut forgotten, mut cut) = (0, 0, 0, 0);
    for trace in faulty_runs() {
        let between_nodes = || trace.messages.iter().filter(|message| message.request.is_none());
        let count = |is: &dyn Fn(&Message) -> bool| {
            u64::try_from(between_nodes().filter(|message| is(message)).count())
                .expect("the count fits")
        };
        let counters = &trace.outcome.counters;
        assert_eq!(count(&|message| !message.is_copy), counters.sent);
        assert_eq!(count(&|message| message.is_copy), counters.duplicated);
        assert_eq!(
            count(&|message| message.end == DeliveryStatus::Lost && message.request.is_none()),
            {
                let clients = trace.messages.iter().filter(|message| message.request.is_some());
                counters.lost
                    - clients.filter(|message| message.end == DeliveryStatus::Lost).count() as u64
            }
        );
        // The engine's counter treats a message as delivered as soon as it is queued at a busy process. Messages that
        // were still queued, or were lost because that process crashed, must therefore be counted here too.
        let received = count(&|message| matches!(message.end, DeliveryStatus::Received(_)));
        let lost_waiting = count(&|message| matches!(message.end, DeliveryStatus::Forgotten(_)));
        let waits = |message: &Message| {
            let due = message.latency.map(|latency| trace.event(message.sent).time + latency);
            message.end == DeliveryStatus::UnderWay
                && due.is_some_and(|due| due <= trace.outcome.ended)
        };
        let waiting = count(&waits);
        assert!(received + lost_waiting <= counters.delivered);
        assert!(counters.delivered <= received + lost_waiting + waiting);
        let all = |is: &dyn Fn(&DeliveryStatus) -> bool| {
            trace.messages.iter().filter(|message| is(&message.end)).count() as u64
        };
        assert_eq!(all(&|end| matches!(end, DeliveryStatus::Down(_))), counters.to_the_down);
        assert_eq!(all(&|end| matches!(end, DeliveryStatus::Cut(_))), counters.cut);
        copies += counters.duplicated;
        down += counters.to_the_down;
        cut += counters.cut;
        forgotten += lost_waiting;
    }
    assert!(
        copies > 0 && down > 0 && cut > 0 && forgotten > 0,
        "{copies} {down} {cut} {forgotten}"
    );
}

#[test]
fn messages_arrive_at_their_receivers_after_their_latency() {
    for trace in faulty_runs() {
        for message in &trace.messages {
            let DeliveryStatus::Received(received) = message.end else { continue };
            let (sent, received) = (trace.event(message.sent), trace.event(received));
            assert_eq!((sent.place, received.place), (Some(message.from), Some(message.to)));
            let latency = message.latency.expect("the message was sent");
            assert!(received.time >= sent.time + latency);
        }
    }
}

/// A message that a `clog` fault holds back must stay held when an unrelated fault ends.
#[test]
fn a_message_in_a_clog_outlasts_a_crash_of_its_receiver() {
    let scenario = "\
        { protocol: raft, nodes: [A, B], network: { latency: 1ms }, run: { for: 3s, seeds: 0..1 }, \
        faults: [{ clog: A -> B, at: 0s, until: 2s }, { cut: B -> A, at: 1s, until: 1200ms }, \
        { crash: B, at: 1500ms, until: 1600ms }], expect: { always: all } }";
    let trace = prepared(&ScenarioSource::new("clog.yaml", scenario))
        .run(0, RunOptions::capturing(TraceCaptureOptions::default()))
        .captured;
    assert!(trace.violation.is_none(), "{:?}", trace.outcome.violated());
    let first = trace.messages.iter().find(|message| trace.name(message.from) == "A");
    let DeliveryStatus::Received(at) = first.expect("a vote").end else { panic!("{first:?}") };
    assert_eq!(trace.event(at).time.as_nanos(), 2_000_000_000);
}

#[test]
fn timers_fire_because_they_were_set() {
    let mut fired = 0;
    for trace in faulty_runs() {
        for event in &trace.events {
            let EventKind::Timer(name) = &event.what else { continue };
            fired += 1;
            let Some(cause) = event.cause.or(event.before) else { panic!("{name} was never set") };
            let sets =
                |effect: &Effect| matches!(effect, Effect::SetTimer { timer, .. } if timer == name);
            assert!(trace.event(cause).effects.iter().any(sets), "{name}");
        }
    }
    assert!(fired > 100);
}

#[test]
fn the_changes_of_steps_add_up_to_the_state() {
    use std::collections::BTreeMap;
    let trace = trace("raft/flaws/no_read_index.yaml", 0);
    let mut state: BTreeMap<&str, &str> = BTreeMap::new();
    let of_a = trace.events.iter().filter(|event| event.place == Some(trace.places[0]));
    for part in of_a.flat_map(|event| &event.changed) {
        match &part.is {
            Some(is) => state.insert(&part.path, is),
            None => state.remove(&*part.path),
        };
    }
    assert_eq!((state["leader"], state["commit"]), ("A", "3"), "{state:?}");
    assert_eq!(state["role[0].nodes[1].matched"], "3", "{state:?}");
}

#[test]
fn a_stale_read_is_blamed_where_it_returned() {
    let trace = trace("raft/flaws/no_read_index.yaml", 0);
    let violation = trace.event(trace.violation.expect("the run violates a property"));
    assert!(matches!(&violation.what, EventKind::Violation { property: "linearizable", .. }));
    let blamed: Vec<String> = trace
        .operations
        .iter()
        .filter(|operation| operation.is_blamed)
        .map(|operation| operation.id.to_string())
        .collect();
    assert_eq!(blamed, ["c1#1", "c2#1"]);
    let read = trace
        .operations
        .iter()
        .max_by_key(|operation| operation.completed)
        .expect("there are two operations");
    assert_eq!((read.request.as_str(), read.reply.as_deref()), ("get z", Some("absent")));
    assert_eq!(violation.cause.or(violation.before), read.completed);
    assert!(trace.outcome.violated().is_some());
}

#[test]
fn the_chain_of_a_stale_read_begins_with_its_invocation() {
    let trace = trace("raft/flaws/no_read_index.yaml", 0);
    let chains = trace.chains();
    let names: Vec<&str> = chains.iter().map(|chain| chain.to.as_str()).collect();
    assert_eq!(names, ["c1#1", "c2#1"]);
    for (CausalEventChain { to, links }, (_, end)) in chains.iter().zip(trace.suspects()) {
        assert!(links.is_sorted() && links.last() == Some(&end), "{links:?}");
        let begin = &trace.event(links[0]).what;
        assert!(matches!(begin, EventKind::Invoked(id) if id.to_string() == *to), "{begin:?}");
    }
}

#[test]
fn recording_does_not_change_the_run() {
    for seed in 0..3 {
        let prepared = short_swarm();
        let run = prepared.worker().run(seed);
        let told = prepared.run(seed, RunOptions::capturing(TraceCaptureOptions::default())).report;
        assert_eq!((told.fingerprint, told.ended), (run.fingerprint, run.ended));
    }
}

#[test]
fn an_excerpt_matches_the_full_trace() {
    let swarm = short_swarm();
    let [from, until] = [1, 2].map(|seconds| Time::ZERO + Duration::from_secs(seconds));
    let excerpt = TraceCaptureOptions { from, until, ..TraceCaptureOptions::default() };
    for seed in [1, 7] {
        let told = |run: &RunTrace| -> Vec<String> {
            let ids = (0..run.events.len()).map(EventId);
            let within = ids.filter(|id| (from..=until).contains(&run.event(*id).time));
            within.map(|id| format!("{} {}", run.whose(id), run.headline(id))).collect()
        };
        let whole = swarm.run(seed, RunOptions::capturing(TraceCaptureOptions::default())).captured;
        let part = swarm.run(seed, RunOptions::capturing(excerpt.clone())).captured;
        assert!(part.events.len() * 2 < whole.events.len());
        assert_eq!(told(&part), told(&whole));
    }
    let short = TraceCaptureOptions { most_events: 100, ..TraceCaptureOptions::default() };
    assert!(swarm.try_run(7, RunOptions::capturing(short)).is_none(), "the run has more events");
}
