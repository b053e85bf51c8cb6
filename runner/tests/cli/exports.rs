//! Tests `sim replay --export`. Third-party parsers read each format, and a third-party checker verifies the exported
//! history.

use std::collections::BTreeMap;

use clojure_reader::edn::{self, Edn};
use serde_json::Value;
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History};
use todc_utils::specifications::Specification;

use super::sandbox::{RAFT, Sandbox};

/// A scenario in which clients read from leaders that are cut off by a partition. With the `no_read_index` bug enabled,
/// seed 3 produces a history that is not linearizable.
const STALE: &str = include_str!("../../../scenarios/raft/stale_leader_reads.yaml");
const FLAW: [&str; 2] = ["--set", "config.flaw=no_read_index"];
const REPLAY: [&str; 4] = ["replay", "stale.yaml", "--seed", "3"];

fn sandbox() -> Sandbox {
    let sandbox = Sandbox::new();
    sandbox.write("stale.yaml", STALE);
    sandbox
}

/// Exports the run in the given format.
fn exported(sandbox: &Sandbox, notation: &str, more: &[&str], code: i32) -> String {
    sandbox.sim(&[&REPLAY[..], &["--export", notation], more].concat()).assert_code(code).out
}

/// The register model of Jepsen's checker Knossos (`knossos.model`). It treats a read of nil as having an unknown
/// result.
struct RegisterModel;

/// An operation with its result, or with only its arguments if the outcome is unknown.
#[derive(Clone, PartialEq, Eq, Debug)]
enum RegisterOperation {
    Read(Edn<'static>),
    Write(Edn<'static>),
    Cas { expected: Edn<'static>, value: Edn<'static>, may_fail: bool },
}

impl Specification for RegisterModel {
    type State = Edn<'static>;
    type Operation = RegisterOperation;

    fn init() -> Self::State {
        Edn::Nil
    }

    fn apply(operation: &RegisterOperation, state: &Self::State) -> (bool, Self::State) {
        match operation {
            RegisterOperation::Read(value) => (*value == Edn::Nil || value == state, state.clone()),
            RegisterOperation::Write(value) => (true, value.clone()),
            RegisterOperation::Cas { expected, value, .. } if expected == state => {
                (true, value.clone())
            }
            RegisterOperation::Cas { may_fail, .. } => (*may_fail, state.clone()),
        }
    }
}

/// Parses each line of a history as an EDN map.
fn maps(text: &str) -> Vec<BTreeMap<Edn<'static>, Edn<'static>>> {
    let read = |line: &str| match edn::read(line).map(|(form, rest)| (form.into_owned(), rest)) {
        Ok((Edn::Map(ref map), "")) => map.clone(),
        other => panic!("{line} is not a map: {other:?}"),
    };
    text.lines().map(read).collect()
}

fn field(map: &BTreeMap<Edn<'static>, Edn<'static>>, key: &str) -> Edn<'static> {
    map.get(&Edn::key(key.to_owned())).cloned().unwrap_or_else(|| panic!("{map:?} has no {key}"))
}

fn word(map: &BTreeMap<Edn<'static>, Edn<'static>>, key: &str) -> String {
    match &field(map, key) {
        Edn::Key(word) => word.clone().into_owned(),
        other => panic!("{other:?} is not a keyword"),
    }
}

fn items(value: &Edn<'static>) -> Vec<Edn<'static>> {
    match value {
        Edn::Vector(items) => items.clone(),
        other => panic!("{other:?} is not a vector"),
    }
}

/// Checks a Jepsen history with a third-party checker, and returns the keys whose operations are not linearizable.
fn not_linearizable(text: &str) -> Vec<String> {
    let mut objects: BTreeMap<String, Vec<(usize, Action<RegisterOperation>)>> = BTreeMap::new();
    let mut open: BTreeMap<usize, (String, RegisterOperation)> = BTreeMap::new();
    let mut last = (-1, 0);
    for map in maps(text) {
        let (Edn::Int(index), Edn::Int(time)) = (field(&map, "index"), field(&map, "time")) else {
            panic!("{map:?}");
        };
        assert!(index == last.0 + 1 && time >= last.1, "in order: {map:?}");
        last = (index, time);
        let Edn::Int(process) = field(&map, "process") else { panic!("{map:?}") };
        let process = usize::try_from(process).expect("processes are numbered");
        let (object, value) = (field(&map, "key"), &field(&map, "value"));
        let operation = |may_fail| match word(&map, "f").as_str() {
            "read" => RegisterOperation::Read(value.clone()),
            "write" => RegisterOperation::Write(value.clone()),
            "cas" => match &items(value)[..] {
                [expected, value] => RegisterOperation::Cas {
                    expected: expected.clone(),
                    value: value.clone(),
                    may_fail,
                },
                other => panic!("{other:?}"),
            },
            other => panic!("{other} is not a register operation"),
        };
        let object = format!("{object:?}");
        let actions = objects.entry(object.clone()).or_default();
        match word(&map, "type").as_str() {
            "invoke" => {
                let before = open.insert(process, (object, operation(true)));
                assert_eq!(before, None, "a process does one thing at a time: {map:?}");
                actions.push((process, Action::Call(operation(true))));
            }
            "ok" => {
                open.remove(&process).expect("a completion follows its invocation");
                actions.push((process, Action::Response(operation(false))));
            }
            // A failed operation had no effect, so remove its invocation.
            "fail" => {
                open.remove(&process).expect("a completion follows its invocation");
                let call = actions.iter().rposition(|(of, _)| *of == process);
                actions.remove(call.expect("a completion follows its invocation"));
            }
            // An operation with an unknown outcome may take effect at any later time.
            "info" => {}
            other => panic!("{other} is not an event type"),
        }
    }
    for (process, (object, operation)) in open {
        let actions = objects.entry(object).or_default();
        match operation {
            RegisterOperation::Read(_) => {
                let call = actions.iter().rposition(|(of, _)| *of == process);
                actions.remove(call.expect("a completion follows its invocation"));
            }
            _ => actions.push((process, Action::Response(operation))),
        }
    }
    let broken = objects.into_iter().filter(|(_, actions)| {
        !WGLChecker::<RegisterModel>::is_linearizable(History::from_actions(actions.clone()))
    });
    broken.map(|(object, _)| object).collect()
}

#[test]
fn another_checker_finds_in_a_jepsen_history_what_ours_finds() {
    let sandbox = sandbox();
    let correct = exported(&sandbox, "jepsen", &[], 0);
    assert!(correct.lines().count() > 1_000, "{correct}");
    assert_eq!(not_linearizable(&correct), [""; 0]);
    let flawed = exported(&sandbox, "jepsen", &FLAW, 1);
    assert_eq!(not_linearizable(&flawed), [r#"Key("y")"#], "as our own checker says");
}

#[test]
fn operations_without_effect_fail_and_unknown_outcomes_end_their_process() {
    let sandbox = sandbox();
    // Shorten the clients' timeout, so that their requests time out before the partition ends.
    let hasty = STALE.replace("timeout: 1s, keys: 2", "timeout: 100ms, keys: 20");
    sandbox.write("stale.yaml", &hasty.replace("reply: 2s, ", ""));
    let mix = ["--set", "clients.mix={ put: 1, get: 1, cas: 2 }"];
    let text = exported(&sandbox, "jepsen", &mix, 0);
    assert!(text.contains(":type :fail, :f :cas"), "{text}");
    assert!(text.contains(":type :ok, :f :cas, :key :x, :value ["), "{text}");
    assert!(text.contains(":type :info"), "a client gave up");
    assert!(text.contains(":process 5, "), "and continued as a sixth process");
    assert_eq!(not_linearizable(&text), [""; 0]);
}

/// Deleted values must be exported as `:absent` instead of nil. Jepsen's checker Knossos has no delete operation and
/// always accepts a read of nil, so it would miss a lost value.
#[test]
fn knossos_would_see_that_a_value_is_gone() {
    let sandbox = sandbox();
    let mix = ["--set", "clients.mix={ put: 2, get: 2, delete: 1 }"];
    let text = exported(&sandbox, "jepsen", &mix, 0);
    assert!(text.contains(":f :write, :key :x, :value :absent"), "{text}");
    assert!(!text.contains("delete"), "{text}");
    assert_eq!(not_linearizable(&text), [""; 0]);
    let text = exported(&sandbox, "jepsen", &["--set", "clients.mix={ put: 1, get: 1 }"], 0);
    let mut lines: Vec<String> = text.lines().map(String::from).collect();
    let is_read = |line: &String| line.contains(":type :ok, :f :read, :key :x, ");
    let last = lines.iter_mut().rfind(|line| is_read(line)).expect("x was read");
    let value = last.find(":value ").expect("a read has a value");
    last.replace_range(value.., ":value :absent}");
    assert_eq!(not_linearizable(&lines.join("\n")), [r#"Key("x")"#]);
}

#[test]
fn an_operation_without_an_end_is_of_unknown_outcome() {
    let sandbox = sandbox();
    // In an ending, the pending operations would complete.
    let cut = [
        "--set=run.for=11100ms",
        "--set=run.ending.enabled=false",
        "--set=expect={ always: [linearizable] }",
    ];
    for notation in ["jepsen", "elle"] {
        let text = exported(&sandbox, notation, &cut, 0);
        let mut open = BTreeMap::new();
        for map in maps(&text) {
            let (process, kind) = (field(&map, "process"), word(&map, "type"));
            if kind == "invoke" {
                assert_eq!(open.insert(process, ()), None, "{map:?}");
            } else {
                assert_eq!(open.remove(&process), Some(()), "{map:?}");
            }
        }
        assert_eq!(open.len(), 0, "every invocation has a completion");
        let last = maps(&text).pop().expect("the export is not empty");
        assert_eq!(word(&last, "type"), "info", "an operation was pending: {last:?}");
    }
}

#[test]
fn a_history_that_a_checker_cannot_handle_is_rejected() {
    let sandbox = Sandbox::new();
    let refused = |scenario: &str, notation: &str| {
        let output = sandbox.sim(&["replay", scenario, "--seed", "0", "--export", notation]);
        let output = output.assert_code(2);
        assert_eq!(output.out, "");
        output.err.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let output = refused("paxos/duelling_proposers", "elle");
    assert!(output.contains("cannot export this run as elle: there is no model"), "{output}");
    assert!(output.contains("such as `propose "), "{output}");
    sandbox.write("silent.yaml", "protocol: raft\nnodes: 3\nrun: { for: 1s, seeds: 0..1 }\nexpect: { always: [log_matching] }\n");
    for notation in ["jepsen", "elle"] {
        let output = refused("silent.yaml", notation);
        assert!(output.contains("no client sent a request in this run"), "{output}");
    }
}

/// A slice on a Perfetto track, which represents a step or an instant event.
struct PerfettoSlice {
    begins: u64,
    ends: u64,
    step: Option<u64>,
}

/// Returns the steps at which Perfetto would draw the start and end of each message's arrow.
///
/// This mimics two parts of Perfetto's importer. `SliceTracker::MaybeCloseStack` closes slices, and rejects any slice
/// that ends after its parent. `FlowTracker` attaches an arrow to the most recent slice that is still open.
#[expect(clippy::float_arithmetic, reason = "Perfetto reads microseconds as floats")]
fn arrows(trace: &Value) -> BTreeMap<u64, Vec<Option<u64>>> {
    let nanos = |event: &Value, key: &str| (event[key].as_f64().unwrap_or(0.0) * 1_000.0) as u64;
    let mut events: Vec<&Value> =
        trace["traceEvents"].as_array().expect("the value is an array").iter().collect();
    events.sort_by_key(|event| nanos(event, "ts"));
    let mut lanes: BTreeMap<(u64, u64), Vec<PerfettoSlice>> = BTreeMap::new();
    let mut arrows: BTreeMap<u64, Vec<Option<u64>>> = BTreeMap::new();
    for event in events {
        let number = |key: &str| event[key].as_u64().unwrap_or(u64::MAX);
        let lane = lanes.entry((number("pid"), number("tid"))).or_default();
        let (from, length) = (nanos(event, "ts"), nanos(event, "dur"));
        match event["ph"].as_str().expect("a phase") {
            "i" if event["s"] != "t" => {}
            "X" | "i" => {
                while let Some(&PerfettoSlice { begins, ends, .. }) = lane.last()
                    && (ends < from || ends == from && (begins < ends || length > 0))
                {
                    lane.pop();
                }
                let fits = lane.iter().all(|around| from + length <= around.ends);
                assert!(fits, "it would be dropped: {event}");
                let step = event["args"]["event"].as_u64();
                lane.push(PerfettoSlice { begins: from, ends: from + length, step });
            }
            "s" | "f" => {
                let step = lane.last().expect("a step is open").step;
                arrows.entry(number("id")).or_default().push(step);
            }
            _ => {}
        }
    }
    arrows
}

#[test]
fn perfetto_draws_each_arrow_from_step_to_step() {
    let sandbox = Sandbox::new();
    for scenario in ["raft/slow_disk", "raft/leader_crashes"] {
        let replay = ["replay", scenario, "--seed", "0"];
        let files = ["--export", "perfetto=trace.json", "--export", "events=events.jsonl"];
        let _ = sandbox.sim(&[&replay[..], &files].concat()).assert_code(0);
        let (mut expected, mut undelivered) = (BTreeMap::<u64, Vec<Option<u64>>>::new(), 0);
        let events = sandbox.read("events.jsonl");
        let lines = events.lines().map(|line| serde_json::from_str(line).expect("valid JSON"));
        let lines: Vec<Value> = lines.collect();
        for message in lines.iter().filter(|line| line["type"] == "message") {
            if message["end"] == "received" {
                let id = message["id"].as_u64().expect("the value is a number");
                expected.entry(id).or_default().push(message["sent"].as_u64());
            } else {
                undelivered += 1;
            }
        }
        for event in lines.iter().filter(|line| line["message"].is_u64()) {
            let id = event["message"].as_u64().expect("the value is a number");
            expected.entry(id).or_default().push(event["id"].as_u64());
        }
        assert!(expected.len() > 100 && undelivered > 0, "{} {undelivered}", expected.len());
        assert_eq!(arrows(&sandbox.json("trace.json")), expected);
    }
}

#[test]
fn times_too_large_for_a_float_are_strings() {
    let sandbox = Sandbox::new();
    sandbox.write(
        "late.yaml",
        "protocol: bracha\nnodes: 4\nnetwork: { latency: 5ms }\n\
         script: [{ at: 3000h, through: A, do: broadcast 10 }]\n\
         run: { for: 3001h, seeds: 0..1 }\nexpect: { always: [no_panic] }\n",
    );
    let lines = |notation: &str| {
        let output = sandbox.sim(&["replay", "late.yaml", "--seed", "0", "--export", notation]);
        let output = output.assert_code(0).out;
        let lines = output.lines().map(|line| serde_json::from_str(line).expect("valid JSON"));
        lines.collect::<Vec<Value>>()
    };
    let asked = &lines("history")[0];
    assert_eq!(asked["invoked_ns"], "10800000000000000", "{asked}");
    let events = lines("events");
    assert_eq!(events[0]["time_ns"], 0, "others stay numbers");
    assert!(events.iter().any(|event| event["time_ns"] == "10800000005000000"));
}

#[test]
fn transactions_use_the_format_of_elle() {
    let sandbox = sandbox();
    let text = exported(&sandbox, "elle", &[], 0);
    let mut reads = 0;
    for map in maps(&text) {
        assert_eq!(word(&map, "f"), "txn", "{map:?}");
        for access in items(&field(&map, "value")) {
            match &items(&access)[..] {
                [Edn::Key(function), Edn::Key(_), value] if function == "r" => {
                    reads += usize::from(*value != Edn::Nil);
                }
                [Edn::Key(function), Edn::Key(_), Edn::Int(_)] if function == "w" => {}
                other => panic!("{other:?} is not a read or a write"),
            }
        }
    }
    assert!(reads > 100, "{reads}");
    let deletes = ["--export", "elle", "--set", "clients.mix={ delete: 1, get: 1 }"];
    let output = sandbox.sim(&[&REPLAY[..], &deletes].concat()).assert_code(2);
    let error = output.err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(error.contains("but not `delete "), "{error}");
    assert_eq!(output.out, "");
}

#[test]
fn a_json_history_has_the_operations_of_the_run() {
    let sandbox = sandbox();
    let text = exported(&sandbox, "history", &[], 0);
    let lines = text.lines().map(|line| serde_json::from_str(line).expect("valid JSON"));
    let lines: Vec<Value> = lines.collect();
    let first = &lines[0];
    assert_eq!((&first["id"], &first["asked"]), (&"c1#1".into(), &"get x".into()));
    let reading = &first["reading"];
    assert_eq!((&reading["function"], &reading["object"]), (&"read".into(), &"x".into()));
    assert!(lines.iter().any(|line| line["reading"]["given"] == 4_000_001));
    let found = |line: &Value| line["reading"].get("found").map(|found| found.to_string());
    let told = |line: &Value| line["told"].as_str().map(|told| told.replace("absent", "null"));
    let mut reads = lines.iter().filter(|line| line["reading"]["function"] == "read");
    assert!(reads.all(|line| found(line) == told(line)));
}

#[test]
fn exports_go_to_files_or_replace_standard_output() {
    let sandbox = sandbox();
    let files = ["--export", "jepsen=a/h.edn", "--export", "history=h.jsonl"];
    let output = sandbox.sim(&[&REPLAY[..], &files, &FLAW].concat()).assert_code(1);
    assert!(output.out.contains("VIOLATED: linearizable"), "{}", output.out);
    assert_eq!(sandbox.read("a/h.edn"), exported(&sandbox, "jepsen", &FLAW, 1));
    let mixed = ["--export", "history=h.jsonl", "--export", "elle"];
    let output = sandbox.sim(&[&REPLAY[..], &mixed, &FLAW].concat()).assert_code(1);
    assert!(output.out.starts_with("{:index 0"), "{}", output.out);
    for (wrong, why) in [
        (&["--export", "jepsen", "--export", "elle"][..], "only one format can go to standard"),
        (
            &["--export", "jepsen=x", "--export", "elle=./x"],
            "two formats would be written to the same file",
        ),
        (&["--export", "edn"], "the formats are jepsen, elle"),
        (&["--export", "elle="], "the file name is missing: write elle=FILE"),
        (&["--export", "elle=scenarios"], "scenarios is a folder"),
        (&["--export", "elle", "--as-scenario"], "cannot be used with"),
    ] {
        let output = sandbox.sim(&[&REPLAY[..], wrong].concat()).assert_code(2);
        assert!(output.err.contains(why), "{}", output.err);
    }
}

#[test]
fn a_saved_run_is_exported_as_it_was() {
    let sandbox = sandbox();
    let run = ["run", "stale.yaml", "--seeds", "3..4", "--quiet"];
    let _ = sandbox.sim(&[&run[..], &FLAW].concat()).assert_code(1);
    let kept = "results/stale/failures/linearizable-3.json";
    let output = sandbox.sim(&["replay", kept, "--export", "jepsen"]).assert_code(1);
    assert_eq!(output.out, exported(&sandbox, "jepsen", &FLAW, 1));
}

#[test]
fn a_sequence_diagram_is_only_shortened_if_its_beginning_is_not_given() {
    let sandbox = Sandbox::new();
    sandbox.write("raft.yaml", RAFT);
    let replay = ["replay", "raft.yaml", "--seed=0", "--export=mermaid", "--until=2s"];
    let end = sandbox.sim(&replay).assert_code(0);
    assert!(end.out.contains("left out") && !end.out.contains("crash A"), "{}", end.out);
    assert!(end.err.contains("--from"), "{}", end.err);
    let whole = sandbox.sim(&[&replay[..], &["--from=900ms"]].concat()).assert_code(0);
    assert!(!whole.out.contains("left out") && whole.out.contains("crash A"), "{}", whole.out);
    assert_eq!(whole.err, "");
}
