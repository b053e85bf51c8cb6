//! Tests the changes that `sim play` and the debugger make to a run.

use sim_core::internal::rng::RngKey;
use sim_core::{Duration, Time};
use sim_run::editable::{Adjustment, EditableRun, EditedScenario, RefusedChange};
use sim_run::seed::options::RunOptions;
use sim_run::trace::run_trace::{EventId, RunTrace, TraceCaptureOptions};
use sim_runner::Catalogue;
use sim_scenario::{AddedScenarioEntry, ScenarioSource};

use crate::sandbox::Sandbox;

/// An open loop adds clients while there is no leader, and a script has one at C.
const RAFT: &str = "\
protocol: raft
nodes: [A, B, C]
network: { latency: 1ms..10ms }
clients: { count: 2, rate: 40/s, timeout: 500ms }
script: [{ at: 600ms, through: C, do: put k 1, expect: ok }]
run: { for: 2s }
expect: { always: all, eventually: { reply: 1s } }
";

fn edit(source: &ScenarioSource, seed: u64, test: impl FnOnce(&EditableRun<'_>)) {
    let catalogue = Catalogue::standard();
    let scenario = catalogue.prepare(source).unwrap_or_else(|errors| panic!("{errors}"));
    test(&EditableRun::new(&catalogue, (source, &scenario), seed).expect("the run can be edited"));
}

fn built_in(name: &str) -> ScenarioSource {
    let found = sim_scenarios::FILES.iter().find(|(known, _)| *known == name);
    ScenarioSource::new(name, found.expect("the scenario is built in").1)
}

fn entry(to: &'static str, entry: &str) -> AddedScenarioEntry {
    AddedScenarioEntry { to, entry: entry.into() }
}

fn trace(edited: &EditedScenario, seed: u64) -> RunTrace {
    edited.scenario.run(seed, RunOptions::capturing(TraceCaptureOptions::without_states())).captured
}

/// Describes the events before `time`, with the messages that they send.
fn events_before(run: &RunTrace, time: Time) -> Vec<String> {
    let events = (0..run.events.len()).map(EventId).take_while(|id| run.event(*id).time < time);
    let events =
        events.map(|id| format!("{:?} {} {}", run.event(id).time, run.whose(id), run.headline(id)));
    let sent = run.messages.iter().take_while(|message| run.event(message.sent).time < time);
    events
        .chain(sent.map(|it| format!("{:?} {:?} {} {:?}", it.sent, it.to, it.text, it.latency)))
        .collect()
}

/// Draws a change of any kind that the page offers, at the time of a message between nodes.
fn random_change(run: &RunTrace, request: &str, key: RngKey) -> AddedScenarioEntry {
    let mut draw = key.draw();
    let mut below =
        |count: usize| usize::try_from(draw.below(count as u64)).expect("it is below a `usize`");
    let is_early = |time: Time| Time::ZERO < time && time < run.outcome.ended;
    let mut sent = Vec::from_iter(&run.messages);
    sent.retain(|it| it.request.is_none() && !it.is_copy && is_early(run.event(it.sent).time));
    let index = below(sent.len());
    let message = sent[index];
    let (from, to, kind) = (run.name(message.from), run.name(message.to), message.kind);
    let at = run.event(message.sent).time.since(Time::ZERO);
    let lasting = format!("at: {at}, until: {}", at + Duration::from_millis(300));
    let link = (message.from, message.to, kind);
    let alike = run.messages.iter().filter(|it| (it.from, it.to, it.kind) == link && !it.is_copy);
    let nth = alike.take_while(|it| !std::ptr::eq(*it, message)).count() + 1;
    let decision = format!("message: {from} -> {to} {kind}#{nth}, at: {at}");
    match below(10) {
        0 => entry("faults", &format!("crash: {from}, {lasting}")),
        1 => entry("faults", &format!("pause: {from}, {lasting}")),
        2 => entry("faults", &format!("clock_stops: {from}, {lasting}")),
        3 => entry("faults", &format!("cut: {from} -> {to}, {lasting}")),
        4 => entry("faults", &format!("crash: {from}, at: {at}")),
        5 => entry("schedule", &format!("{decision}, drop: true")),
        6 => entry("schedule", &format!("{decision}, delay: 1s")),
        _ => entry("script", &format!("through: {to}, do: {request}, at: {at}")),
    }
}

#[test]
fn random_changes_leave_the_earlier_events_alone_and_are_saved_as_they_ran() {
    let scenario = |protocol: &str, nodes: u32, pace: &str| {
        format!(
            "protocol: {protocol}\nnodes: {nodes}\nnetwork: {{ latency: 1ms..40ms, loss: 2% }}\n\
             clients: {{ count: 2, {pace}, timeout: 500ms }}\nrun: {{ for: 1500ms }}\n\
             expect: {{ always: [no_panic] }}\n"
        )
    };
    for (text, request) in [
        (RAFT.to_owned(), "put x 7"),
        (scenario("multi_paxos", 3, "think: 10ms..50ms"), "put x 7"),
        (scenario("dynamo", 4, "rate: 40/s"), "put x 7"),
        (scenario("pbft", 4, "rate: 20/s"), "put x 7"),
        (scenario("gossip", 4, "think: 10ms..50ms"), "put x 7"),
    ] {
        for seed in 0..2 {
            edit(&ScenarioSource::new("x.yaml", &text), seed, |editable| {
                let mut edited = editable.with(&[]).unwrap();
                let mut before = trace(&edited, seed);
                for number in 0..6 {
                    let key = RngKey::new(seed).about(text.len() as u64).about(number);
                    let change = random_change(&before, request, key);
                    let context = format!("{change} in seed {seed} of\n{}", edited.source.text);
                    edited = editable
                        .add(&edited, &change)
                        .unwrap_or_else(|why| panic!("{why}: {context}"));
                    let after = trace(&edited, seed);
                    let [old, new] =
                        [&before, &after].map(|run| events_before(run, change.start()));
                    assert!(old == new, "{context}");
                    before = after;
                }
                editable.standalone(&edited, "").unwrap_or_else(|wrong| panic!("{wrong:#}"));
            });
        }
    }
}

#[test]
fn a_late_client_sends_the_requests_of_its_node_and_no_others() {
    let sandbox = Sandbox::new();
    let lines = "{ at: 1s, through: A, do: put k 5, late_client: true }, { at: 1s, through: A, do: get k, late_client: true }";
    let text =
        RAFT.replace("rate: 40/s", "think: 10ms").replace("ok }]", &format!("ok }}, {lines}]"));
    edit(&ScenarioSource::new("x.yaml", &text), 0, |editable| {
        let run = trace(&editable.with(&[]).unwrap(), 0);
        let late = run.operations.iter().filter(|it| run.outcome.is_late_client(it.id.client));
        let late = late.map(|it| format!("{} {}", it.id, it.request));
        assert_eq!(Vec::from_iter(late), ["c4#1 put k 5", "c4#2 get k"]);
    });
    sandbox.write("x.yaml", &text);
    let output = sandbox.sim(&["run", "x.yaml", "--seeds=2"]).assert_code(0).words();
    assert!(output.contains("A: get k -> 5"), "{output}");
    sandbox.write("x.yaml", &text.replace("get k,", "get k, expect: ok,"));
    let output = sandbox.sim(&["run", "x.yaml"]).assert_code(2).err;
    assert!(output.contains("cannot specify both `late_client` and `expect`"), "{output}");
}

#[test]
fn a_change_that_would_alter_earlier_events_is_refused() {
    let ties = RAFT.replace("1ms..10ms", "1ms") + "ties: seeded\n";
    edit(&ScenarioSource::new("x.yaml", ties), 0, |editable| {
        let add = |to, text| editable.add(&editable.with(&[]).unwrap(), &entry(to, text)).err();
        let refusal = add("faults", "crash: A, at: 1900ms, until: 1950ms");
        assert!(matches!(refusal, Some(RefusedChange::AltersEarlierEvents(_))), "{refusal:?}");
        let refusal = add("script", "through: A, do: get x, at: 2001ms");
        assert!(matches!(refusal, Some(RefusedChange::InEnding(_))), "{refusal:?}");
        assert!(add("script", "through: A, do: get x, at: 1900ms").is_none());
        for nonsense in
            ["crash: A, at: 500y", "crash: A, at: 18446744073709551615ns", "crash: [", "at: 1s"]
        {
            assert!(
                matches!(add("faults", nonsense), Some(RefusedChange::Invalid(_))),
                "{nonsense}"
            );
        }
    });
}

#[test]
fn an_expected_reply_is_only_dropped_if_a_change_comes_before_it() {
    let without_expect = RAFT.replace("expect: { always: all, eventually: { reply: 1s } }\n", "");
    let only_script = RAFT.replace("always: all, eventually: { reply: 1s }", "always: [script]");
    for text in [RAFT, &without_expect, &only_script] {
        edit(&ScenarioSource::new("x.yaml", text), 0, |editable| {
            let crash = |at| {
                editable.with(&[entry("faults", &format!("crash: C, at: {at}, until: 1500ms"))])
            };
            assert_eq!(crash("500ms").unwrap().adjustments, [Adjustment::Replies(1)]);
            assert_eq!(crash("1200ms").unwrap().adjustments, []);
        });
    }
}

/// Runs with `faults` added. Returns the violated property, and each dropped liveness property with the faults to blame.
fn result(editable: &EditableRun<'_>, faults: &[&str]) -> (Option<&'static str>, Vec<String>) {
    let changes = Vec::from_iter(faults.iter().map(|fault| entry("faults", fault)));
    let edited = editable.with(&changes).unwrap_or_else(|errors| panic!("{errors}"));
    let dropped = edited.adjustments.iter().filter_map(|adjustment| match adjustment {
        Adjustment::Liveness { properties, faults, .. } => {
            let faults = Vec::from_iter(faults.iter().map(AddedScenarioEntry::subject));
            Some(format!("{} for {}", properties.join(" "), faults.join(" ")))
        }
        _ => None,
    });
    (edited.scenario.worker().run(0).violated().map(|(property, _)| property), dropped.collect())
}

#[test]
fn correct_raft_recovers_from_any_fault_that_ends_however_late_it_comes() {
    let scenarios = [
        ("raft/playground", ["A", "B", "C,D,E"], 12_000),
        ("partition", ["A", "B", "C"], 20_000),
        ("raft/leader_dies", ["node1", "node2", "node3,node4,node5"], 9_000),
    ];
    for (name, [one, other, rest], end) in scenarios {
        let faults = [
            format!("crash: {one}"),
            format!("pause: {other}"),
            format!("clock_stops: {one}"),
            format!("cut: {other} -> {one}"),
            format!("partition: '{one},{other} | {rest}'"),
        ];
        edit(&built_in(name), 0, |editable| {
            for at in [0, 2_001, 4_500, end - 1] {
                for fault in &faults {
                    let entry = format!("{fault}, at: {at}ms, until: {}ms", at + 2_000);
                    assert_eq!(result(editable, &[&entry]), (None, Vec::new()), "{name}: {entry}");
                }
            }
        });
    }
}

#[test]
fn only_the_property_that_a_permanent_fault_blocks_is_dropped() {
    edit(&built_in("raft/playground"), 0, |editable| {
        let faults = [
            "crash: B, at: 1s, until: 2s",
            "pause: A, at: 3s",
            "crash: C, at: 4s",
            "restart: C, at: 5s",
        ];
        assert_eq!(result(editable, &faults), (None, vec!["same_log for pause: A".into()]));
        let dropped = "reply stable_leader same_log for partition: A,B | C,D | E";
        let split = "partition: 'A,B | C,D | E', at: 3s";
        assert_eq!(result(editable, &[split]), (None, vec![dropped.into()]));
    });
}

#[test]
fn no_fault_is_blamed_for_a_safety_violation() {
    edit(&built_in("raft/flaws/no_read_index"), 0, |editable| {
        assert_eq!(
            result(editable, &["cut: C -> B, at: 250ms"]),
            (Some("linearizable"), Vec::new())
        );
    });
}

#[test]
fn a_part_that_begins_after_the_end_of_the_run_is_refused() {
    let sandbox = Sandbox::new();
    sandbox.write("x.yaml", RAFT);
    for output in [&[][..], &["--html", "x.html"]] {
        let replay =
            |from| sandbox.sim(&[&["replay", "x.yaml", "--from", from][..], output].concat());
        let output = replay("1min").assert_code(2).err;
        assert!(output.contains("is after the end of the run: seed 0 ends at 2"), "{output}");
        assert!(!sandbox.at("x.html").exists());
        replay("2001ms").assert_code(0);
    }
}
