//! Tests that a run can be exported as a scenario that lists its faults and settings explicitly, and that the exported
//! scenario reproduces the run.

use sim_run::report::RunReport;
use sim_run::scenario::RunnableScenario;
use sim_run::seed::capture::History;
use sim_run::seed::options::RunOptions;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;

use crate::{files_below, root};

fn prepare(source: &ScenarioSource) -> RunnableScenario {
    let prepared = Catalogue::standard().prepare(source);
    prepared.unwrap_or_else(|errors| panic!("{errors}\n{}", source.text))
}

fn read(path: &str, overrides: &[&str]) -> ScenarioSource {
    let path = root().join(path);
    let overrides: Vec<String> = overrides.iter().map(ToString::to_string).collect();
    let source = ScenarioSource::read(path).and_then(|source| source.with_overrides(&overrides));
    source.unwrap_or_else(|errors| panic!("{errors}"))
}

/// Exports the run with the given seed as an explicit scenario, and checks that this scenario produces the same run.
/// Returns the exported scenario's text.
#[track_caller]
pub(super) fn check(source: &ScenarioSource, seed: u64) -> String {
    let scenario = prepare(source);
    let text = scenario.as_scenario(&source.text, seed, None);
    let explicit = ScenarioSource::new("explicit.yaml", text.clone());
    let same = prepare(&explicit);
    assert_eq!(same.seeds(), seed..seed + 1);
    let (one, other) = (scenario.worker().run(seed), same.worker().run(seed));
    assert_eq!(one.fingerprint, other.fingerprint, "seed {seed}\n{text}");
    assert_eq!(comparable(&one), comparable(&other), "seed {seed}\n{text}");
    // Exporting the exported scenario again must produce the same text.
    assert_eq!(same.as_scenario(&text, seed, None), text);
    text
}

/// Describes what an exported run must repeat. That excludes the measurements, because the exported scenario has no
/// `measure` section.
fn comparable(run: &RunReport) -> String {
    let results = (run.violation(), run.undecided(), Vec::from_iter(run.held()), &run.culprit);
    format!("{:?}", (results, run.ended, &run.counters, &run.operations, &run.taken))
}

#[test]
fn every_scenario_of_the_repository_can_be_written_seed_by_seed() {
    let mut count = 0;
    for path in files_below(&root().join("scenarios"), "yaml") {
        let source = ScenarioSource::read(&path).unwrap_or_else(|errors| panic!("{errors}"));
        if source.text.lines().any(|line| line == "protocol: raft") {
            (3..5).for_each(|seed| drop(check(&source, seed)));
            count += 1;
        }
    }
    assert!(count >= 7, "only {count} scenarios");
}

#[test]
fn every_draw_of_a_swarm_can_be_written() {
    // Enable every kind of fault, so that outages overlap, cluster sizes vary and clocks are skewed.
    let always = "swarm.enable_chance=100%";
    let source = read("scenarios/raft/swarm.yaml", &[always, "run.chaos=6s"]);
    let texts: Vec<String> = (0..25).map(|seed| check(&source, seed)).collect();
    for part in [
        "link: all",
        "partition: ",
        "cut: ",
        "crash: ",
        "pause: ",
        "mid_step: true",
        "skew: -",
        "drift: +",
        "allow_overlap: true",
        "name: G",
        "ppm",
    ] {
        assert!(texts.iter().any(|text| text.contains(part)), "no seed drew `{part}`");
    }
    assert!(texts.iter().all(|text| !text.contains("swarm:") && !text.contains("sometimes:")));
}

#[test]
fn faults_that_wait_for_the_nodes_to_start_can_be_written() {
    let source =
        ScenarioSource::new("slow.yaml", "protocol: raft\nswarm: { extends: all, startup: 2s }\n");
    let texts: String = (1..8).map(|seed| check(&source, seed)).collect();
    let (triggers, delayed) = (texts.matches("when:").count(), texts.matches("from: 2s").count());
    assert!(triggers > 0 && delayed == triggers, "{texts}");
}

#[test]
fn planned_and_drawn_faults_may_overlap() {
    let planned = "faults=[{ crash: A, at: 1s }, { restart: A, at: 2s }, { pause: B, at: 1s, until: 4s }, \
                   { partition: 'A | B,C', at: 3s, until: 4s }, \
                   { upgrade: C, at: 3s, until: 4s, config: { heartbeat: 25ms } }]";
    let all = ["swarm.enable_chance=100%", "run.chaos=6s", "swarm.node_count=[3]", planned];
    let source = read("scenarios/raft/swarm.yaml", &all);
    (0..10).for_each(|seed| drop(check(&source, seed)));
}

#[test]
fn the_scenario_of_a_passing_seed_passes_although_a_drawn_trigger_never_fires() {
    let swarm = ScenarioSource::new("swarm.yaml", "protocol: raft\nswarm: all\n");
    let standalone = ScenarioSource::new("alone.yaml", check(&swarm, 8));
    let verdict = |source: &ScenarioSource| {
        let scenario = prepare(source);
        let mut summary = SweepSummary::of(&scenario, 8..9, 1);
        summary.add(&scenario.worker().run(8));
        summary.verdict().kind()
    };
    assert_eq!([&swarm, &standalone].map(verdict), [VerdictKind::Passed; 2]);
    let as_written = standalone.with_overrides(&["rules=~".into()]).unwrap();
    assert_eq!(verdict(&as_written), VerdictKind::Inconclusive);
}

#[test]
fn a_run_with_twins_can_be_written_and_replayed() {
    let swarm = "swarm: { extends: all, faults: { byzantine: { how: [twins] } } }";
    let mut on_all_links = 0;
    // The generals' timers show the drift of a twin's clock.
    for (protocol, seed) in
        (0..20).flat_map(|seed| [("bracha", seed), ("byzantine_generals", seed)])
    {
        let source = ScenarioSource::new("twins.yaml", format!("protocol: {protocol}\n{swarm}\n"));
        let text = check(&source, seed);
        on_all_links += u32::from(text.contains("twins") && text.contains("link: all"));
        let scenario = prepare(&source);
        let (written, recording) =
            (scenario.as_scenario(&source.text, seed, None), scenario.record(seed));
        let replayed = prepare(&ScenarioSource::new("x.yaml", written)).retrace(seed, &recording);
        let replayed = replayed.expect("the recording is valid");
        assert_eq!((replayed.departure, replayed.changed), (None, 0), "seed {seed}");
    }
    assert!(on_all_links > 0);
}

#[test]
fn a_written_fault_on_all_links_covers_the_nodes_that_a_seed_draws() {
    let timed = "{ link: all, latency: 30ms, at: 1s, until: 2s }";
    let triggered = "{ link: all, loss: 30%, when: { role: leader }, lasting: 1s }";
    let faults = format!("faults=[{timed}, {triggered}]");
    let source =
        read("scenarios/raft/swarm.yaml", &["run.chaos=3s", "swarm.node_count=[2, 5]", &faults]);
    let texts: Vec<String> = (0..6).map(|seed| check(&source, seed)).collect();
    assert!(
        texts.iter().any(|it| it.contains("name: E"))
            && texts.iter().any(|it| !it.contains("name: C"))
    );
}

#[test]
fn what_a_seed_has_drawn_is_not_validated_like_a_written_scenario() {
    for swarm in [
        // A seed can leave no quorum, strike a node before it has started, or stop a scripted client.
        "protocol: bracha\nswarm: { extends: all, majority_remains: 100% }",
        "protocol: paxos\nswarm: all\nnodes: [A, B, C, { name: D, start: later }]\nfaults: [{ start: D, at: 4s }]",
        "protocol: primary_backup\nswarm: all\nclients: { count: 1 }\nscript: [{ at: 1s, by: c1, do: get x }]",
    ] {
        let source = ScenarioSource::new("swarm.yaml", swarm);
        let is_refused_as_written = |seed| {
            let standalone = ScenarioSource::new("alone.yaml", check(&source, seed));
            let as_written = standalone.with_overrides(&["rules=~".into()]).unwrap();
            Catalogue::standard().prepare(&as_written).is_err()
        };
        assert!((0..25).any(is_refused_as_written), "{swarm}");
    }
}

#[test]
fn the_links_within_a_region_can_be_written() {
    let nodes = "[{ name: A, region: eu }, { name: B, region: eu }, { name: C, region: us }]";
    let network = "{ regions: { eu -> eu: 2ms, eu -> us: 20ms } }";
    let text = format!("protocol: raft\nswarm: all\nnodes: {nodes}\nnetwork: {network}\n");
    let source = ScenarioSource::new("regions.yaml", text);
    assert!((1..8).any(|seed| check(&source, seed).contains("A,B -> A,B")));
}

#[test]
fn a_written_byzantine_node_counts_towards_those_of_the_swarm() {
    let text = "protocol: bracha\nswarm: { extends: all, node_count: [4] }\nfaults: [{ byzantine: A, how: equivocate, at: 0s }]";
    let source = ScenarioSource::new("one_more.yaml", text);
    let scenario = prepare(&source);
    for seed in 0..60 {
        assert_eq!(scenario.as_scenario(text, seed, None).matches("byzantine:").count(), 1);
    }
    assert!(scenario.worker().run(48).has_passed());
}

#[test]
fn a_schedule_and_overrides_stay_in_place() {
    let schedule = "schedule=[{ message: A -> B AppendEntries#3, delay: 120ms }, \
                    { choice: A Election#2, is: 180ms }, \
                    { crash: B, when: { step: AppendEntries#9, after_effect: 1 }, lasting: 1s }]";
    let source = read("scenarios/partition.yaml", &[schedule, "network.loss=2%"]);
    let plain = read("scenarios/partition.yaml", &["network.loss=2%"]);
    let mut differs = 0;
    for seed in 0..5 {
        let text = check(&source, seed);
        assert!(text.contains("message: A -> B AppendEntries#3") && text.contains("loss: 2%"));
        let run = |source: &ScenarioSource| prepare(source).worker().run(seed);
        differs += u32::from(run(&source).fingerprint != run(&plain).fingerprint);
        assert!(run(&source).taken.iter().any(|taken| *taken));
    }
    assert_eq!(differs, 5, "a schedule changes something");
}

/// This test needs requests that cannot be parsed from their printed form. It therefore uses the stub register
/// protocol, which prints its generated requests as `""`.
#[test]
fn requests_that_cannot_be_parsed_are_written_as_lines_that_generate_them_again() {
    let catalogue = Catalogue::empty().with::<crate::register::StubRegisterSubject>();
    let prepare = |requests: &str| {
        let text = format!(
            "protocol: register\nnodes: [A]\n{requests}\nrun: {{ for: 1s, seeds: 0..1 }}\n\
             expect: {{ always: [linearizable] }}\n"
        );
        catalogue
            .prepare(&ScenarioSource::new("register.yaml", text))
            .map_err(|errors| errors.to_string())
    };
    let generated = prepare("clients: { count: 1, rate: 20/s }").unwrap();
    let requests = generated.spell_out(0).requests.expect("a script can express them");
    let script = |line: &str| format!("script: [{{ at: 0s, through: A, do: '{line}' }}]");
    let line = &requests[0].what;
    assert!(line.starts_with("\"\" [drawn "), "{line}");
    assert_eq!(
        prepare(&script(line)).unwrap().run(0, RunOptions::capturing(History)).captured.len(),
        1
    );
    let edited = prepare(&script(&format!("x{line}"))).err().expect("an edited line is rejected");
    assert!(edited.contains("the line was edited"), "{edited}");
}

#[test]
fn every_generated_request_of_a_built_in_protocol_parses_as_it_is_printed() {
    let protocols = sim_protocols::engines().into_iter().map(|engine| engine.metadata());
    for metadata in protocols.filter(|metadata| !metadata.operations.is_empty()) {
        let mix: Vec<String> =
            metadata.operations.iter().map(|name| format!("{name}: 1")).collect();
        let text = format!(
            "protocol: {}\nnodes: [A, B, C, D, E, F]\nclients: {{ count: 40, think: 1ms, mix: {{ {} }} }}\n\
             run: {{ for: 3ms, seeds: 0..1 }}\nexpect: {{ always: [no_panic] }}\n",
            metadata.name,
            mix.join(", ")
        );
        let requests = prepare(&ScenarioSource::new("requests.yaml", text)).spell_out(0).requests;
        for request in requests.expect("a script can express them") {
            assert!(!request.what.contains(" [drawn "), "{}: {}", metadata.name, request.what);
        }
    }
}
