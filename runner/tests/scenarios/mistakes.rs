//! Tests the scenario loader on malformed files, valid scenarios, and variations in encoding and spelling.
//!
//! Each YAML file in `bad/` is accompanied by a file with the expected error message. Run with `BLESS=1` to regenerate
//! those files. More invalid scenarios are tested in the `transcripts` module.

use std::fs;
use std::path::Path;

use sim_core::chance::DelayDistribution;
use sim_core::internal::fault::FaultKind;
use sim_core::internal::plan::{Endpoint, LinkSettings};
use sim_core::{Duration, MachineId, NodeId, Time};
use sim_scenario::{ScenarioErrors, ScenarioSource, protocol_of};

use crate::compiled::{Compiled, compiled};
use crate::register::{RegisterFlaw, StubRegisterSubject};
use crate::scenarios_in;

#[test]
fn every_wrong_file_is_explained() {
    let bless = std::env::var_os("BLESS").is_some();
    let mut different = Vec::new();
    let files = scenarios_in(Path::new("tests/bad"));
    assert!(files.len() >= 10, "{} files", files.len());
    for path in files {
        let diagnostics = match read(&path) {
            Ok(_) => {
                different.push(format!("{} is accepted\n", path.display()));
                continue;
            }
            // Normalise the path separators, so that the expected errors also match on Windows.
            Err(errors) => format!("{errors}\n").replace('\\', "/"),
        };
        for line in diagnostics.lines() {
            assert!(line.chars().count() <= 80, "{}: too wide: {line}", path.display());
        }
        let beside = path.with_extension("txt");
        if bless {
            fs::write(&beside, &diagnostics).expect("the file is writable");
        }
        if fs::read_to_string(&beside).unwrap_or_default() != diagnostics {
            different.push(format!("{}:\n{diagnostics}", path.display()));
        }
    }
    assert!(different.is_empty(), "not as expected:\n{}", different.join("\n"));
}

#[test]
fn good_scenarios_are_accepted() {
    for path in scenarios_in(Path::new("tests/good")) {
        if let Err(errors) = read(&path) {
            panic!("{errors}");
        }
    }
}

#[test]
fn overrides_change_what_is_loaded() {
    let source = ScenarioSource::read("tests/good/everything.yaml").expect("the scenario is valid");
    let overrides = ["network.loss=7%", "run.for=30s", "config.flaw=forgets"].map(str::to_owned);
    let source = source.with_overrides(&overrides).expect("the overrides are valid");
    let scenario =
        compiled::<StubRegisterSubject>(&source).unwrap_or_else(|errors| panic!("{errors}"));
    assert_eq!(scenario.plan.settings.plan.network.link.loss.ppm(), 70_000);
    assert_eq!(scenario.plan.settings.plan.end, Time::ZERO + Duration::from_secs(30));
    assert_eq!(scenario.config_of(NodeId(0)).flaw, Some(RegisterFlaw::Forgets));
}

#[test]
fn a_node_config_overrides_individual_cluster_settings() {
    let source = ScenarioSource::read("tests/good/everything.yaml").expect("the scenario is valid");
    let scenario =
        compiled::<StubRegisterSubject>(&source).unwrap_or_else(|errors| panic!("{errors}"));
    let ms = Duration::from_millis;
    let own = scenario.config_of(NodeId(3));
    assert_eq!((own.heartbeat, own.timeout), (ms(10), DelayDistribution::Fixed(ms(200))));
    assert_eq!(scenario.config_of(NodeId(0)).heartbeat, ms(50));
    assert_eq!(
        scenario.plan.configs.cluster(9).len(),
        9,
        "a swarm may draw more nodes than are named"
    );
}

#[test]
fn keys_that_an_upgrade_does_not_set_keep_their_value() {
    let source = ScenarioSource::read("tests/good/everything.yaml").expect("the scenario is valid");
    let scenario =
        compiled::<StubRegisterSubject>(&source).unwrap_or_else(|errors| panic!("{errors}"));
    let ms = Duration::from_millis;
    let upgrades = scenario.plan.configs.upgrades().iter().map(|id| scenario.values.config_of(*id));
    let upgrades: Vec<_> = upgrades.map(|config| (config.heartbeat, config.timeout)).collect();
    let usual = scenario.config_of(NodeId(0)).timeout;
    let second = DelayDistribution::Fixed(ms(100));
    assert_eq!(upgrades, [(ms(20), usual), (ms(20), usual), (ms(20), second)]);
}

/// Loads a scenario with four nodes and three regions, using the given network settings and faults.
fn distant(network: &str, faults: &str) -> Compiled<StubRegisterSubject> {
    let text = format!(
        "{{ protocol: register, network: {{ latency: 1ms, {network} }}, faults: [{faults}], nodes: [\
         {{ name: A, region: us }}, {{ name: B, region: eu }}, {{ name: C, region: asia }}, D], \
         run: {{ for: 9s, seeds: 0..1 }}, expect: {{ always: [linearizable] }} }}"
    );
    compiled(&ScenarioSource::new("x.yaml", text)).unwrap_or_else(|errors| panic!("{errors}"))
}

#[test]
fn latency_between_regions_is_symmetric_by_default() {
    let regions = "regions: { us -> eu: 45ms, eu -> asia: 120ms, asia -> eu: 130ms }";
    let latency = distant(regions, "").plan.settings.plan.network.regions.latency;
    let between = |from, to| latency.get(&(from, to)).copied();
    let ms = |length| Some(DelayDistribution::Fixed(Duration::from_millis(length)));
    assert_eq!([between(0, 1), between(1, 0)], [ms(45), ms(45)]);
    assert_eq!([between(1, 2), between(2, 1)], [ms(120), ms(130)]);
    assert_eq!([between(0, 2), between(2, 0)], [None, None], "these have the usual latency");
}

#[test]
fn a_link_that_becomes_lossy_keeps_its_latency() {
    let regions = "regions: { us -> eu: 45ms, us -> asia: 1ms, eu -> asia: 120ms }";
    let network =
        format!("{regions}, links: {{ A -> B: {{ loss: 1% }}, B -> D: {{ latency: 7ms }} }}");
    let faults = "{ link: all, at: 1s, loss: 5% }, { link: A -> B, at: 2s, latency: 3ms }";
    let plan = distant(&network, faults).plan.settings.plan;
    let [a, b, c, d] = [0, 1, 2, 3].map(|machine| Endpoint::Machine(MachineId(machine)));
    let ms = |length| DelayDistribution::Fixed(Duration::from_millis(length));
    assert_eq!(plan.network.overrides[&(a, b)].latency, ms(45));
    // Returns a link's settings `at` seconds into the run. If several faults change the link, the most recent fault
    // takes precedence.
    let during = |at: u64, ends: (Endpoint, Endpoint)| -> LinkSettings {
        let at = Time::ZERO + Duration::from_secs(at);
        let links = plan.faults.iter().rev().filter(|fault| fault.at <= at);
        let mut links = links.filter_map(|fault| match &fault.kind {
            FaultKind::Link { from, to, link } => {
                (from.contains(&ends.0) && to.contains(&ends.1)).then_some(*link)
            }
            _ => None,
        });
        links.next().expect("one changes all links")
    };
    for (ends, latency) in
        [((a, b), 45), ((b, a), 45), ((c, b), 120), ((a, c), 1), ((b, d), 7), ((d, b), 1)]
    {
        let link = during(1, ends);
        assert_eq!((link.latency, link.loss.ppm()), (ms(latency), 50_000), "{ends:?}");
    }
    assert_eq!(during(2, (a, b)).latency, ms(3));
}

#[test]
fn files_are_read_as_people_save_and_type_them() {
    let clean = fs::read_to_string("tests/good/everything.yaml").expect("the scenario is valid");
    let load = |path: &Path| {
        let source = ScenarioSource::read(path).unwrap_or_else(|errors| panic!("{errors}"));
        let scenario =
            compiled::<StubRegisterSubject>(&source).unwrap_or_else(|errors| panic!("{errors}"));
        let plan = &scenario.plan;
        format!("{:?}", (&plan.settings, &plan.configs, &plan.script, &plan.asks, &scenario.values))
    };
    let expected = load(Path::new("tests/good/everything.yaml"));
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().join("saved.yaml");
    let same = |name: &str, bytes: &[u8]| {
        fs::write(&path, bytes).expect("the file is writable");
        assert!(load(&path) == expected, "{name} is read as something else");
    };
    // Encode the file as a Windows shell does when output is redirected, as in `--as-scenario > saved.yaml`.
    let windows = format!("\u{feff}{}", clean.replace('\n', "\r\n"));
    let units = || windows.encode_utf16();
    same("UTF-16", &units().flat_map(u16::to_le_bytes).collect::<Vec<_>>());
    same("UTF-16 of the other order", &units().flat_map(u16::to_be_bytes).collect::<Vec<_>>());
    for word in ["True", "TRUE", "yes", "On"] {
        same(word, clean.replace("mid_step: true", &format!("mid_step: {word}")).as_bytes());
    }
    for (plain, typed) in [
        ("at: 9500ms", "at: 9500 ms"),
        ("latency: 100ms..200ms", "latency: 100 ms .. 200 ms"),
        ("loss: 0.5%", "loss: 0.5 %"),
        ("skew: -200ms", "skew: -200 ms"),
        ("fsync: 1ms..2ms", "fsync: 1000µs..2000μs"),
        ("heartbeat: 50ms", "heartbeat: 50\u{a0}ms"),
        // A non-breaking space, as in text copied from a web page.
        ("protocol: register", "protocol:\u{a0}register"),
    ] {
        assert!(clean.contains(plain), "{plain}");
        same(typed, clean.replace(plain, typed).as_bytes());
    }
}

fn read(path: &Path) -> Result<Compiled<StubRegisterSubject>, ScenarioErrors> {
    let source = ScenarioSource::read(path)?;
    protocol_of(&source, &["gossip", "raft", "register"])?;
    compiled(&source)
}
