//! `sim replay --export`: independent parsers read each format, and an independent checker judges the exported history.

use std::collections::BTreeMap;

use clojure_reader::edn::{self, Edn};
use serde_json::Value;
use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History};
use todc_utils::specifications::Specification;

use super::place::Place;

/// Clients read from leaders that were cut off. With the flaw `no_read_index` seed 3 is not linearizable.
const STALE: &str = include_str!("../../../scenarios/raft/stale_leader_reads.yaml");
const FLAW: [&str; 2] = ["--set", "config.flaw=no_read_index"];
const REPLAY: [&str; 4] = ["replay", "stale.yaml", "--seed", "3"];

fn place() -> Place {
    let place = Place::new();
    place.write("stale.yaml", STALE);
    place
}

/// The run in an export format.
fn exported(place: &Place, notation: &str, more: &[&str], code: i32) -> String {
    place.sim(&[&REPLAY[..], &["--export", notation], more].concat()).ends_with(code).out
}

/// A register as Knossos has it (`knossos.model`): a read of nil is one whose result is unknown.
struct Register;

/// An operation as it returned; as it was invoked, if its outcome is unknown.
#[derive(Clone, PartialEq, Eq, Debug)]
enum Operation {
    Read(Edn<'static>),
    Write(Edn<'static>),
    Cas { expected: Edn<'static>, value: Edn<'static>, may_fail: bool },
}

impl Specification for Register {
    type State = Edn<'static>;
    type Operation = Operation;

    fn init() -> Self::State {
        Edn::Nil
    }

    fn apply(operation: &Operation, state: &Self::State) -> (bool, Self::State) {
        match operation {
            Operation::Read(value) => (*value == Edn::Nil || value == state, state.clone()),
            Operation::Write(value) => (true, value.clone()),
            Operation::Cas { expected, value, .. } if expected == state => (true, value.clone()),
            Operation::Cas { may_fail, .. } => (*may_fail, state.clone()),
        }
    }
}

/// The lines of a history, each checked against the grammar.
fn maps(text: &str) -> Vec<BTreeMap<Edn<'static>, Edn<'static>>> {
    let read = |line: &str| match edn::read(line).map(|(form, rest)| (form.into_owned(), rest)) {
        Ok((Edn::Map(ref map), "")) => map.clone(),
        other => panic!("{line} is no map: {other:?}"),
    };
    text.lines().map(read).collect()
}

fn field(map: &BTreeMap<Edn<'static>, Edn<'static>>, key: &str) -> Edn<'static> {
    map.get(&Edn::key(key.to_owned())).cloned().unwrap_or_else(|| panic!("{map:?} has no {key}"))
}

fn word(map: &BTreeMap<Edn<'static>, Edn<'static>>, key: &str) -> String {
    match &field(map, key) {
        Edn::Key(word) => word.clone().into_owned(),
        other => panic!("{other:?} is no keyword"),
    }
}

fn items(value: &Edn<'static>) -> Vec<Edn<'static>> {
    match value {
        Edn::Vector(items) => items.clone(),
        other => panic!("{other:?} is no vector"),
    }
}

/// The objects whose operations an independent checker cannot linearize.
fn not_linearizable(text: &str) -> Vec<String> {
    let mut objects: BTreeMap<String, Vec<(usize, Action<Operation>)>> = BTreeMap::new();
    let mut open: BTreeMap<usize, (String, Operation)> = BTreeMap::new();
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
            "read" => Operation::Read(value.clone()),
            "write" => Operation::Write(value.clone()),
            "cas" => match &items(value)[..] {
                [expected, value] => {
                    Operation::Cas { expected: expected.clone(), value: value.clone(), may_fail }
                }
                other => panic!("{other:?}"),
            },
            other => panic!("{other} is no function of a register"),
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
                open.remove(&process).expect("it was invoked");
                actions.push((process, Action::Response(operation(false))));
            }
            // It had no effect, so its call is removed.
            "fail" => {
                open.remove(&process).expect("it was invoked");
                let call = actions.iter().rposition(|(of, _)| *of == process);
                actions.remove(call.expect("it was invoked"));
            }
            // It may take effect at any later time.
            "info" => {}
            other => panic!("{other} is no type"),
        }
    }
    for (process, (object, operation)) in open {
        let actions = objects.entry(object).or_default();
        match operation {
            Operation::Read(_) => {
                let call = actions.iter().rposition(|(of, _)| *of == process);
                actions.remove(call.expect("it was invoked"));
            }
            _ => actions.push((process, Action::Response(operation))),
        }
    }
    let broken = objects.into_iter().filter(|(_, actions)| {
        !WGLChecker::<Register>::is_linearizable(History::from_actions(actions.clone()))
    });
    broken.map(|(object, _)| object).collect()
}

#[test]
fn another_checker_finds_in_a_jepsen_history_what_ours_finds() {
    let place = place();
    let correct = exported(&place, "jepsen", &[], 0);
    assert!(correct.lines().count() > 1_000, "{correct}");
    assert_eq!(not_linearizable(&correct), [""; 0]);
    let flawed = exported(&place, "jepsen", &FLAW, 1);
    assert_eq!(not_linearizable(&flawed), [r#"Key("y")"#], "as our own checker says");
}

#[test]
fn operations_without_effect_fail_and_unknown_outcomes_end_their_process() {
    let place = place();
    // These clients time out before the partition ends.
    let hasty = STALE.replace("timeout: 1s, keys: 2", "timeout: 100ms, keys: 20");
    place.write("stale.yaml", &hasty.replace("reply: 2s, ", ""));
    let mix = ["--set", "clients.mix={ put: 1, get: 1, cas: 2 }"];
    let text = exported(&place, "jepsen", &mix, 0);
    assert!(text.contains(":type :fail, :f :cas"), "{text}");
    assert!(text.contains(":type :ok, :f :cas, :key :x, :value ["), "{text}");
    assert!(text.contains(":type :info"), "a client gave up");
    assert!(text.contains(":process 5, "), "and continued as a sixth process");
    assert_eq!(not_linearizable(&text), [""; 0]);
}

/// Knossos has no deletion, and accepts a read of nil at any time. So a deleted value is exported as `:absent`.
#[test]
fn knossos_would_see_that_a_value_is_gone() {
    let place = place();
    let mix = ["--set", "clients.mix={ put: 2, get: 2, delete: 1 }"];
    let text = exported(&place, "jepsen", &mix, 0);
    assert!(text.contains(":f :write, :key :x, :value :absent"), "{text}");
    assert!(!text.contains("delete"), "{text}");
    assert_eq!(not_linearizable(&text), [""; 0]);
    let text = exported(&place, "jepsen", &["--set", "clients.mix={ put: 1, get: 1 }"], 0);
    let mut lines: Vec<String> = text.lines().map(String::from).collect();
    let is_read = |line: &String| line.contains(":type :ok, :f :read, :key :x, ");
    let last = lines.iter_mut().rfind(|line| is_read(line)).expect("x was read");
    let value = last.find(":value ").expect("it has a value");
    last.replace_range(value.., ":value :absent}");
    assert_eq!(not_linearizable(&lines.join("\n")), [r#"Key("x")"#]);
}

#[test]
fn an_operation_without_an_end_is_of_unknown_outcome() {
    let place = place();
    let cut = ["--set", "run.for=11100ms", "--set", "expect={ always: [linearizable] }"];
    for notation in ["jepsen", "elle"] {
        let text = exported(&place, notation, &cut, 0);
        let mut open = BTreeMap::new();
        for map in maps(&text) {
            let (process, kind) = (field(&map, "process"), word(&map, "type"));
            if kind == "invoke" {
                assert_eq!(open.insert(process, ()), None, "{map:?}");
            } else {
                assert_eq!(open.remove(&process), Some(()), "{map:?}");
            }
        }
        assert_eq!(open.len(), 0, "each has an end");
        let last = maps(&text).pop().expect("it has lines");
        assert_eq!(word(&last, "type"), "info", "an operation was pending: {last:?}");
    }
}

#[test]
fn a_history_that_a_checker_cannot_judge_is_rejected() {
    let place = Place::new();
    let refused = |scenario: &str, notation: &str| {
        let said = place.sim(&["replay", scenario, "--seed", "0", "--export", notation]);
        let said = said.ends_with(2);
        assert_eq!(said.out, "");
        said.err.split_whitespace().collect::<Vec<_>>().join(" ")
    };
    let said = refused("paxos/duel", "elle");
    assert!(said.contains("cannot export this run as elle: there is no model"), "{said}");
    assert!(said.contains("such as `propose "), "{said}");
    place.write("silent.yaml", "protocol: raft\nnodes: 3\nrun: { for: 1s, seeds: 0..1 }\nexpect: { always: [log_matching] }\n");
    for notation in ["jepsen", "elle"] {
        let said = refused("silent.yaml", notation);
        assert!(said.contains("no client sent a request in this run"), "{said}");
    }
}

/// A slice in a lane of a trace: a step, or a mark.
struct Slice {
    begins: u64,
    ends: u64,
    step: Option<u64>,
}

/// Perfetto's importer, as far as it decides what is drawn: `SliceTracker::MaybeCloseStack` closes slices and rejects
/// one that reaches beyond the one around it, and `FlowTracker` attaches an arrow to the last open slice. Returns for
/// each message the steps at which its arrow begins and ends.
#[expect(clippy::float_arithmetic, reason = "Perfetto reads microseconds as it does")]
fn arrows(trace: &Value) -> BTreeMap<u64, Vec<Option<u64>>> {
    let nanos = |event: &Value, key: &str| (event[key].as_f64().unwrap_or(0.0) * 1_000.0) as u64;
    let mut events: Vec<&Value> = trace["traceEvents"].as_array().expect("a list").iter().collect();
    events.sort_by_key(|event| nanos(event, "ts"));
    let mut lanes: BTreeMap<(u64, u64), Vec<Slice>> = BTreeMap::new();
    let mut arrows: BTreeMap<u64, Vec<Option<u64>>> = BTreeMap::new();
    for event in events {
        let number = |key: &str| event[key].as_u64().unwrap_or(u64::MAX);
        let lane = lanes.entry((number("pid"), number("tid"))).or_default();
        let (from, length) = (nanos(event, "ts"), nanos(event, "dur"));
        match event["ph"].as_str().expect("a phase") {
            "i" if event["s"] != "t" => {}
            "X" | "i" => {
                while let Some(&Slice { begins, ends, .. }) = lane.last()
                    && (ends < from || ends == from && (begins < ends || length > 0))
                {
                    lane.pop();
                }
                let fits = lane.iter().all(|around| from + length <= around.ends);
                assert!(fits, "it would be dropped: {event}");
                let step = event["args"]["event"].as_u64();
                lane.push(Slice { begins: from, ends: from + length, step });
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
    let place = Place::new();
    for scenario in ["raft/slow_disk", "raft/leader_crashes"] {
        let replay = ["replay", scenario, "--seed", "0"];
        let files = ["--export", "perfetto=trace.json", "--export", "events=events.jsonl"];
        let _ = place.sim(&[&replay[..], &files].concat()).ends_with(0);
        let (mut expected, mut in_vain) = (BTreeMap::<u64, Vec<Option<u64>>>::new(), 0);
        let events = place.read("events.jsonl");
        let lines = events.lines().map(|line| serde_json::from_str(line).expect("JSON"));
        let lines: Vec<Value> = lines.collect();
        for message in lines.iter().filter(|line| line["type"] == "message") {
            if message["end"] == "received" {
                let id = message["id"].as_u64().expect("a number");
                expected.entry(id).or_default().push(message["sent"].as_u64());
            } else {
                in_vain += 1;
            }
        }
        for event in lines.iter().filter(|line| line["message"].is_u64()) {
            let id = event["message"].as_u64().expect("a number");
            expected.entry(id).or_default().push(event["id"].as_u64());
        }
        assert!(expected.len() > 100 && in_vain > 0, "{} {in_vain}", expected.len());
        assert_eq!(arrows(&place.json("trace.json")), expected);
    }
}

#[test]
fn times_that_many_readers_would_round_are_texts() {
    let place = Place::new();
    place.write(
        "late.yaml",
        "protocol: bracha\nnodes: 4\nnetwork: { latency: 5ms }\n\
         script: [{ at: 3000h, through: A, do: broadcast 10 }]\n\
         run: { for: 3001h, seeds: 0..1 }\nexpect: { always: [no_panic] }\n",
    );
    let lines = |notation: &str| {
        let said = place.sim(&["replay", "late.yaml", "--seed", "0", "--export", notation]);
        let said = said.ends_with(0).out;
        let lines = said.lines().map(|line| serde_json::from_str(line).expect("JSON"));
        lines.collect::<Vec<Value>>()
    };
    let asked = &lines("history")[0];
    assert_eq!(asked["invoked_ns"], "10800000000000000", "{asked}");
    let events = lines("events");
    assert_eq!(events[0]["time_ns"], 0, "others stay numbers");
    assert!(events.iter().any(|event| event["time_ns"] == "10800000005000000"));
}

#[test]
fn transactions_are_accesses_of_elles() {
    let place = place();
    let text = exported(&place, "elle", &[], 0);
    let mut reads = 0;
    for map in maps(&text) {
        assert_eq!(word(&map, "f"), "txn", "{map:?}");
        for access in items(&field(&map, "value")) {
            match &items(&access)[..] {
                [Edn::Key(function), Edn::Key(_), value] if function == "r" => {
                    reads += usize::from(*value != Edn::Nil);
                }
                [Edn::Key(function), Edn::Key(_), Edn::Int(_)] if function == "w" => {}
                other => panic!("{other:?} is no access"),
            }
        }
    }
    assert!(reads > 100, "{reads}");
    let deletes = ["--export", "elle", "--set", "clients.mix={ delete: 1, get: 1 }"];
    let said = place.sim(&[&REPLAY[..], &deletes].concat()).ends_with(2);
    let error = said.err.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(error.contains("but not `delete "), "{error}");
    assert_eq!(said.out, "");
}

#[test]
fn a_history_in_lines_has_the_operations_of_the_story() {
    let place = place();
    let text = exported(&place, "history", &[], 0);
    let lines = text.lines().map(|line| serde_json::from_str(line).expect("JSON"));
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
fn exports_go_into_files_beside_the_story_or_alone_to_standard_output() {
    let place = place();
    let files = ["--export", "jepsen=a/h.edn", "--export", "history=h.jsonl"];
    let said = place.sim(&[&REPLAY[..], &files, &FLAW].concat()).ends_with(1);
    assert!(said.out.contains("VIOLATED: linearizable"), "{}", said.out);
    assert_eq!(place.read("a/h.edn"), exported(&place, "jepsen", &FLAW, 1));
    let mixed = ["--export", "history=h.jsonl", "--export", "elle"];
    let said = place.sim(&[&REPLAY[..], &mixed, &FLAW].concat()).ends_with(1);
    assert!(said.out.starts_with("{:index 0"), "{}", said.out);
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
        let said = place.sim(&[&REPLAY[..], wrong].concat()).ends_with(2);
        assert!(said.err.contains(why), "{}", said.err);
    }
}

#[test]
fn a_kept_run_is_exported_as_it_was() {
    let place = place();
    let run = ["run", "stale.yaml", "--seeds", "3..4", "--quiet"];
    let _ = place.sim(&[&run[..], &FLAW].concat()).ends_with(1);
    let kept = "results/stale/failures/linearizable-3.json";
    let said = place.sim(&["replay", kept, "--export", "jepsen"]).ends_with(1);
    assert_eq!(said.out, exported(&place, "jepsen", &FLAW, 1));
}
