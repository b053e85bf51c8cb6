//! `sim explain`: explains a failing seed, in words and as data.

use serde_json::Value;

use super::place::Place;

/// Two of four are a majority with the flaw `half_quorum_of_even`: each half elects a leader.
const EVEN: &str = include_str!("../../../scenarios/raft/even_cluster.yaml");
/// Clients read from leaders that were cut off.
const STALE: &str = include_str!("../../../scenarios/raft/stale_leader_reads.yaml");
/// A short run, with the first of its partitions and a stale read.
const SHORT: [&str; 10] = [
    "--set",
    "config.flaw=no_read_index",
    "--set",
    "run.for=2500ms",
    "--set",
    "faults=[{ partition: 'A | B,C', at: 1s, until: 2s }]",
    "--set",
    "expect={ always: [linearizable] }",
    "--seed",
    "46",
];

fn place() -> Place {
    let place = Place::new();
    place.write("even.yaml", EVEN);
    place.write("stale.yaml", STALE);
    place
}

/// So long that the time does not run out, even on a slow machine.
const ENOUGH_TIME: &str = "--budget=1h";
const OF_EVEN: [&str; 8] = [
    "explain",
    "--no-shrink",
    "even.yaml",
    "--set",
    "config.flaw=half_quorum_of_even",
    "--seed",
    "0",
    ENOUGH_TIME,
];

fn of_stale() -> Vec<&'static str> {
    [&["explain", "stale.yaml", "--no-shrink", ENOUGH_TIME], &SHORT[..]].concat()
}

fn explained(place: &Place, arguments: &[&str]) -> Value {
    let said = place.sim(&[arguments, &["--format", "json"]].concat()).ends_with(0);
    serde_json::from_str(&said.out).unwrap_or_else(|error| panic!("{error}: {}", said.out))
}

#[test]
fn an_explanation_has_its_three_parts_in_80_columns() {
    let place = place();
    let said = place.sim(&[&OF_EVEN[..], &["--all"]].concat()).ends_with(0);
    for part in [
        "VIOLATED: one_leader_per_term",
        "How it happened",
        "  Causal history of B:",
        "  Causal history of D:",
        "global  partition A,B | C,D",
        "A change that prevents it",
        "The decisive step",
        " <- decisive",
    ] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    let wide = said.out.lines().filter(|line| !line.contains(" replay "));
    assert!(wide.clone().all(|line| line.chars().count() <= 80), "{}", said.out);
    assert!(!said.out.contains('\u{1b}'), "no colours in a pipe");
}

/// A reader first sees the nodes and operations that the verdict names, and the lines of code that caused it.
#[test]
fn it_begins_with_the_evidence_on_one_screen() {
    let place = place();
    let brief = place.sim(&OF_EVEN).ends_with(0).out;
    for part in ["B and D", "becomes leader", "election.rs:", "from C: Vote(term 1, granted)"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
    assert!(brief.lines().count() <= 20, "{brief}");
    let steps = &explained(&place, &of_stale())["evidence"];
    let said = steps.to_string();
    for operation in ["c1#21", "c4#26"] {
        assert!(said.contains(&format!("-> c{} {operation}", &operation[1..2])), "{said}");
    }
    assert!(said.contains("\"line\":\"protocols/crates/raft/src/"), "{said}");
}

/// No message says that a node forgot something, and a history is judged at no node.
#[test]
fn a_violated_history_is_explained_with_the_writes_that_a_crash_lost() {
    let said = Place::new().sim(&["explain", "hash_ring/flaws/answers_before_sync", ENOUGH_TIME]);
    let brief = said.ends_with(0).out;
    for part in ["disk: loses Entry(x = 1)", "restarts, finds nothing", "replies to c1#2: absent"] {
        assert!(brief.contains(part), "{part}: {brief}");
    }
}

#[test]
fn two_records_of_one_version_are_both_evidence() {
    let said = Place::new().sim(&["explain", "dynamo/flaws/counts_from_one", ENOUGH_TIME]);
    let brief = said.ends_with(0).out;
    assert_eq!(brief.matches("disk: Written(").count(), 2, "{brief}");
    assert!(brief.contains(" sets "), "the state after the violating step: {brief}");
}

/// A missed goal has no violating step, and a timer that stopped leaves no message.
#[test]
fn a_missed_goal_is_explained_by_the_timer_that_stopped() {
    for (scenario, timer) in [
        ("raft/flaws/ignores_members_between", "B fires its Election timer (never set again)"),
        ("saga/flaws/begins_unwritten", "Agency crash cancels timer Silence(c1#1)"),
    ] {
        let brief = Place::new().sim(&["explain", scenario, "--budget=1ms"]).ends_with(0).out;
        assert!(brief.contains(timer), "{timer}: {brief}");
        assert_eq!(brief.matches("(never set again)").count(), 1, "{brief}");
    }
}

/// States take far longer to record than events. A run of a thousand events is recorded before the time is looked at.
#[test]
fn states_are_not_recorded_beyond_the_budget() {
    let place = place();
    let changes = |budget: &str| {
        let flaw = "--set=config.flaw=acknowledged_before_committed";
        let explanation = explained(&place, &["explain", "late.yaml", flaw, budget]);
        let steps = explanation["evidence"].as_array().expect("a list");
        assert!(steps.iter().any(|step| step["line"].is_string()), "{explanation}");
        (steps.iter().any(|step| step["changes"].is_array()), explanation["is_complete"] == true)
    };
    place.write(
        "late.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         config: { heartbeat: 2ms }\nscript: [{ at: 800ms, through: A, do: put x 1 }]\n\
         run: { for: 1s, seeds: 0..1 }\nexpect: { always: [acknowledged_is_committed] }\n",
    );
    assert_eq!(changes("--budget=1ns"), (false, false));
    assert_eq!(changes(ENOUGH_TIME), (true, true));
}

#[test]
fn a_long_name_of_a_file_keeps_the_number_of_its_line() {
    let scenario = "consistent_hashing/flaws/answers_before_sync";
    let brief = Place::new().sim(&["explain", scenario, ENOUGH_TIME]).ends_with(0).out;
    let (_, after) = brief.split_once("_hashing/src/lib.rs:").unwrap_or_else(|| panic!("{brief}"));
    assert!(after.lines().next().is_some_and(|line| line.parse::<u32>().is_ok()), "{brief}");
}

#[test]
fn it_does_not_depend_on_the_number_of_threads() {
    let place = place();
    for arguments in [OF_EVEN.to_vec(), of_stale()] {
        let with =
            |jobs: &str| place.sim(&[&arguments[..], &["--jobs", jobs]].concat()).ends_with(0).out;
        assert_eq!(with("1"), with("3"));
    }
}

#[test]
fn each_chain_begins_with_a_timer() {
    let place = place();
    let explanation = explained(&place, &OF_EVEN);
    let chains = explanation["chains"].as_array().expect("a list");
    assert_eq!(chains.iter().map(|chain| &chain["to"]).collect::<Vec<_>>(), ["B", "D"]);
    for chain in chains {
        let links = chain["links"].as_array().expect("a list");
        assert_eq!(links[0]["what"], "timer Election fires");
        let times: Vec<u64> = links.iter().filter_map(|link| link["time_ns"].as_u64()).collect();
        assert!(times.is_sorted() && times.len() == links.len(), "{links:?}");
        assert!(links.iter().any(|link| link["becomes"] == "leader"), "{links:?}");
    }
}

#[test]
fn a_stale_read_is_explained_by_the_read_and_what_it_missed() {
    let place = place();
    let explanation = explained(&place, &of_stale());
    let names = explanation["chains"].as_array().expect("a list");
    let names: Vec<&Value> = names.iter().map(|chain| &chain["to"]).collect();
    assert_eq!(names, ["c1#21", "c4#26"]);
    let time = |key: &str| explanation[key].as_u64().expect("a time");
    assert_eq!((time("broken_ns"), time("seen_ns")), (1_339_980_331, 2_500_000_000));
    let futures = &explanation["futures"];
    let points = futures["points"].as_array().expect("a list");
    let failing: Vec<u64> = points.iter().filter_map(|point| point["failing"].as_u64()).collect();
    assert!(failing[0] < 20 && failing.last() == Some(&40), "{failing:?}");
    let lost = usize::try_from(futures["lost"]["point"].as_u64().expect("one")).expect("small");
    assert!(failing[lost] - failing[lost - 1] >= 10, "{failing:?}");
}

/// A timeout has no cause but time: the messages that did not arrive explain it.
#[test]
fn a_missing_answer_is_explained_by_what_did_not_arrive() {
    let place = place();
    place.write(
        "cut.yaml",
        "protocol: raft\nnodes: [n1, n2, n3]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 5s, through: n1, do: put x 1, expect: ok }]\n\
         faults: [{ partition: 'n1 | n2,n3', at: 3s, until: 10s }]\n\
         run: { for: 15s, seeds: 0..1 }\nexpect: { always: [linearizable] }\n",
    );
    let said = place.sim(&["explain", "cut.yaml", "--seed=0", "--no-shrink", "--all"]).ends_with(0);
    for part in [
        "c1      invokes c1#1 put x 1",
        "n1      receives request c1#1: put x 1",
        "sends to n2, n3: RequestVote(",
        " cut)",
        "global  partition n1 | n2,n3",
    ] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
}

/// The sibling is the same scenario with one more line.
#[test]
fn the_nearest_sibling_passes_when_its_decision_is_written_into_the_scenario() {
    let place = place();
    let sibling = &explained(&place, &of_stale())["sibling"];
    assert!(sibling["breaks_ns"].is_null(), "{sibling}");
    let entry = sibling["entry"].as_array().expect("a list").iter();
    let entry = entry.map(|pair| {
        let text = |place: usize| pair[place].as_str().expect("a text");
        format!("{}: {}", text(0), text(1))
    });
    let entry = entry.collect::<Vec<_>>().join("\n    ");
    place.write("sibling.yaml", &format!("{STALE}schedule:\n  - {entry}\n"));
    let said = place.sim(&[&["replay", "sibling.yaml"], &SHORT[..]].concat());
    assert!(said.ends_with(0).out.contains("passed: "), "{entry}");
}

#[test]
fn a_run_is_shrunk_first_and_the_last_line_replays_the_shrunk_run() {
    let place = place();
    let arguments = ["explain", "even.yaml", "--set=config.flaw=half_quorum_of_even", "--seed=0"];
    let arguments = [&arguments[..], &[ENOUGH_TIME]].concat();
    let said = place.sim(&arguments).ends_with(0);
    assert!(said.out.starts_with("even.yaml, seed 0, after shrinking\n"), "{}", said.out);
    assert_eq!(said.out.matches("^ this step differs").count(), 1, "{}", said.out);
    assert!(said.out.lines().count() <= 20, "{}", said.out);
    let violated = said.out.lines().nth(2).expect("the violation").trim();
    let replay: Vec<&str> = said.last_line().split(' ').skip_while(|it| *it != "replay").collect();
    assert!(place.sim(&replay).ends_with(1).out.contains(violated), "{violated}");

    let (original, shrunk) = (&arguments, &[&arguments[..], &["--shrink"]].concat());
    assert!(explained(&place, original)["shrunk_scenario"].is_null());
    assert_eq!(explained(&place, shrunk)["shrunk_scenario"], replay[1]);
    let blind = explained(&place, &[&arguments[..], &["--no-control"]].concat());
    assert!(blind["first_difference"].is_null(), "{blind}");
}

/// With fixed heartbeats and latencies, only the election timeouts can be different.
#[test]
fn a_changed_decision_has_a_value_that_the_scenario_can_draw() {
    let place = place();
    let ranges = ["--set=network.latency=5ms", "--set=config.election_timeout=150ms..300ms"];
    let mut changed = 0;
    for seed in ["--seed=0", "--seed=1", "--seed=2"] {
        let flawed = ["explain", "even.yaml", "--set=config.flaw=half_quorum_of_even", seed];
        let sibling =
            &explained(&place, &[&flawed[..], &ranges, &[ENOUGH_TIME]].concat())["sibling"];
        let Some(value) = sibling["entry"][1][1].as_str() else { continue };
        let millis =
            value.parse::<sim_core::Duration>().expect("a duration").as_nanos() / 1_000_000;
        let is_timeout = sibling["entry"][0][1].as_str().is_some_and(|it| it.contains("Election"));
        assert!(is_timeout && (150..=300).contains(&millis), "{sibling}");
        changed += 1;
    }
    assert!(changed > 0);
}

#[test]
fn a_missed_goal_is_explained_by_the_last_exchange_with_the_node_that_lags() {
    let place = Place::new();
    place.write(
        "lags.yaml",
        "protocol: raft\nnodes: [A, B, C]\nnetwork: { latency: 1ms }\n\
         script: [{ at: 2s, through: A, do: put x 1 }]\n\
         faults: [{ partition: 'A,B | C', at: 0s }]\n\
         run: { for: 6s, seeds: 0..1 }\nexpect: { eventually: { same_log: 1s } }\n",
    );
    let said = place.sim(&["explain", "lags.yaml", "--no-shrink", ENOUGH_TIME]).ends_with(0).out;
    for part in ["sends to C: AppendEntries", "knows of C: ", "matched = 0"] {
        assert!(said.contains(part), "{part}: {said}");
    }
}

/// `tests/browser` checks the page in a browser.
#[test]
fn it_can_be_part_of_a_page() {
    let place = place();
    let said = place.sim(&[&OF_EVEN[..], &["--html", "page.html"]].concat()).ends_with(0);
    assert!(said.out.contains("\n  page.html: "), "{}", said.out);
    let page = place.read("page.html");
    let explained = serde_json::to_string(&explained(&place, &OF_EVEN)["futures"]["points"]);
    assert!(page.contains(&format!("\"points\":{}", explained.expect("JSON"))));
}

#[test]
fn a_seed_that_passes_cannot_be_explained() {
    let place = place();
    let said = place.sim(&["explain", "even.yaml", "--seed", "0"]).ends_with(3);
    assert!(said.err.contains("does not fail, so there is nothing to explain"), "{}", said.err);
    let said = place.sim(&["explain", "even.yaml"]).ends_with(2);
    assert!(said.err.contains("no seed given"), "{}", said.err);
}

#[test]
fn a_kept_failure_is_explained_like_its_seed() {
    let place = place();
    let flaw = ["--set", "config.flaw=half_quorum_of_even", "--seeds", "0..1", "--quiet"];
    let _ = place.sim(&[&["run", "even.yaml"], &flaw[..]].concat()).ends_with(1);
    let kept = "results/even/failures/one_leader_per_term-0.json";
    let explanation = explained(&place, &["explain", kept]);
    assert_eq!(explanation["chains"], explained(&place, &OF_EVEN)["chains"]);
}
