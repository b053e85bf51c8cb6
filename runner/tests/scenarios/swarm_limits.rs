//! Tests `swarm: all` at the limits of a fault model: slow environments, small clusters and recovering nodes.

use sim_core::internal::fault::FaultCategory;
use sim_runner::Catalogue;
use sim_scenario::ScenarioSource;
use sim_search::verdict::VerdictKind;
use sim_search::verdict::summary::SweepSummary;

use crate::fingerprints::run;
use crate::swarm_all::{count, error, source, sweep, written};

mod diskless {
    use sim_core::subject::{FaultModel, Roles};
    use sim_workloads::prelude::*;

    const MODEL: FaultModel =
        FaultModel::CRASH_RECOVERY.cluster_sizes(&[3, 4]).counts_as_down(&["recovering"]);

    /// A node that needs half a second after each start to recover.
    #[derive(Debug, Default, Subject)]
    #[subject(name = "diskless", invariants = [MajorityIsReady], messages = Message)]
    #[subject(roles = Role, fault_model = MODEL)]
    pub(super) struct Diskless {
        is_ready: bool,
    }

    #[derive(Clone, Hash, Debug, Named)]
    pub(super) enum Message {
        Ready,
    }

    #[derive(Clone, Copy, Roles)]
    enum Role {
        Ready,
        Recovering,
    }

    impl Protocol for Diskless {
        type Config = ();
        type Message = Message;
        type Timer = ();
        type Request = Never;
        type Reply = Never;
        type Record = Never;

        fn new(_: NodeId, _: &Cluster<()>) -> Self {
            Self::default()
        }

        fn on_start(&mut self, cx: &mut Context<Self>) {
            cx.set_timer((), Duration::from_millis(500));
        }

        fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
            self.is_ready = true;
            cx.broadcast(Message::Ready);
            self.on_start(cx);
        }

        fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, _: Message) {}

        fn role(&self) -> &'static str {
            if self.is_ready { Role::Ready.name() } else { Role::Recovering.name() }
        }
    }

    /// `majority_is_ready`: only a minority of the nodes is recovering from a restart.
    #[derive(Clone, Default, Hash, Described)]
    struct MajorityIsReady {
        /// Whether each node that has ever been ready still is.
        nodes: BTreeMap<NodeId, bool>,
    }

    impl Invariant<Diskless> for MajorityIsReady {
        fn observe(&mut self, step: &Step<'_, Diskless>) -> Result<(), String> {
            let is_ready = step.state.is_some_and(|node| node.is_ready);
            if is_ready || self.nodes.contains_key(&step.node) {
                self.nodes.insert(step.node, is_ready);
            }
            match self.nodes.values().filter(|is_ready| !**is_ready).count() {
                0 | 1 => Ok(()),
                lost => Err(format!("{lost} nodes are recovering")),
            }
        }
    }
}

#[test]
fn a_recovering_node_counts_as_down() {
    let catalogue = Catalogue::empty().with::<diskless::Diskless>();
    let prepare =
        |source: &ScenarioSource| catalogue.prepare(source).unwrap_or_else(|it| panic!("{it}"));
    let sweep =
        |source: &ScenarioSource, seeds| -> SweepSummary { run(&prepare(source), seeds, 1, true) };
    let crashes = |summary: SweepSummary| {
        assert!(!summary.has_failed(), "{:?}", summary.failures);
        let count = |category: FaultCategory| summary.totals.faults[category as usize];
        count(FaultCategory::Crash) + count(FaultCategory::Kill)
    };
    let limited = source("diskless", &[]);
    assert!(crashes(sweep(&limited, 0..200)) > 200);
    for weaker in ["down.at_most=any", "down.roles=[]"] {
        assert!(sweep(&source("diskless", &[weaker]), 0..200).has_failed(), "{weaker}");
    }
    for seed in 0..10 {
        let alone = ScenarioSource::new(
            "one.yaml",
            prepare(&limited).as_scenario(&limited.text, seed, None),
        );
        assert_eq!(
            crashes(sweep(&alone, seed..seed + 1)),
            crashes(sweep(&limited, seed..seed + 1))
        );
    }
    assert!(error(&source("raft", &["down.roles=leeder"])).contains("`leader`"));
}

#[test]
fn liveness_is_checked_only_if_a_round_trip_beats_the_timeouts() {
    for slow in ["network.latency=200ms..400ms", "disk.fsync=300ms"] {
        let summary = sweep(&source("raft", &[slow]), 1);
        assert!(!summary.has_failed(), "{slow}");
        assert!(summary.warnings().concat().contains("a round trip can take"), "{slow}");
        let patient = source("raft", &[slow, "config.election_timeout=2s..4s"]);
        assert_eq!(count(&written(&patient, 1), "stable_leader"), 1, "{slow}");
    }
}

#[test]
fn the_preset_draws_no_timeout_that_a_written_round_trip_exceeds() {
    let slow = source("percolator", &["network.latency=20ms..40ms"]);
    let runs = written(&slow, 20);
    assert_eq!(count(&runs, "lock_ttl: 50ms"), 0);
    assert!(count(&runs, "lock_ttl: 1s") > 0 && count(&runs, "eventually:") > 0);
    assert!(!sweep(&slow, 17).has_failed());
    assert!(count(&written(&source("percolator", &[]), 20), "lock_ttl: 50ms") > 0);
}

#[test]
fn a_written_size_at_which_the_protocol_cannot_work_is_refused() {
    for (protocol, given, expected) in [
        ("cache", "nodes=1", "needs at least 2 nodes"),
        ("lock_manager", "swarm.node_count=[2, 5]", "needs at least 3 nodes"),
        ("kraft", "nodes=4", "needs at least 5 nodes"),
        ("replicated_log", "config.min_insync_replicas=20", "needs at least 21 nodes"),
        ("erasure_code", "swarm.node_count=[300]", "supports at most 256 nodes"),
        ("quorum_store", "config.write_quorum=9", "`write_quorum: 3` would be"),
    ] {
        let error = error(&source(protocol, &[given]));
        assert!(error.contains(expected), "{error}");
    }
}

#[test]
fn the_preset_leaves_out_and_names_only_the_sizes_that_would_be_refused() {
    for (protocol, given, sizes, named) in [
        ("quorum_store", "config.write_quorum=5", &[5, 6][..], Some("3 or 4")),
        ("erasure_code", "swarm.config.parity=[1, 2]", &[4, 6, 8], Some("3")),
        ("replicated_log", "config.min_insync_replicas=3", &[4, 6], Some("3")),
        // These are counts that mean "up to", and values that the preset draws itself.
        ("gossip", "config.fanout=5", &[2, 3, 4, 5, 8], None),
        ("swim", "config.indirect_probes=5", &[3, 5, 8, 20], None),
        ("erasure_code", "nodes=2", &[2, 3, 4, 6, 8], None),
        // A run that draws no value has the default, which the protocol adapts to the cluster.
        ("cache", "swarm={ extends: all, node_count: [3], config: { replicas: [1] } }", &[3], None),
    ] {
        let prepared = Catalogue::standard().prepare(&source(protocol, &[given]));
        let prepared = prepared.unwrap_or_else(|errors| panic!("{errors}"));
        assert_eq!(prepared.drawn_sizes().as_deref(), Some(sizes), "{given}");
        let mut pinned = prepared.compiled().pinned().iter();
        let left_out = pinned.find_map(|it| it.strip_prefix("nodes (never ")?.split(',').next());
        assert_eq!(left_out, named, "{given}");
    }
}

#[test]
fn the_scenario_of_a_seed_keeps_a_drawn_value_that_the_protocol_lowers() {
    let texts = written(&source("erasure_code", &["swarm.node_count=[3]"]), 20);
    let text = texts.iter().find(|text| text.contains("parity: 4")).expect("a seed draws it");
    assert!(Catalogue::standard().prepare(&ScenarioSource::new("seed.yaml", text)).is_ok());
}

#[test]
fn runs_outlast_slow_rounds() {
    let summary = sweep(&source("byzantine_generals", &["config.round=1s"]), 9);
    assert_eq!(summary.verdict().kind(), VerdictKind::Passed);
}

#[test]
fn faults_do_not_outgrow_an_assumption_of_the_protocol() {
    assert!(!sweep(&source("table_commits", &["disk.fsync=300ms"]), 33).has_failed());
}

#[test]
fn values_that_defeat_the_swarm_are_named() {
    let warnings = |given| sweep(&source("primary_backup", &[given]), 1).warnings().concat();
    for (given, named) in [
        ("script=[{ at: 1s, through: B, do: put x 1 }]", "`script`"),
        ("clients.from=11s", "`clients.from`"),
        ("clients.think=10s", "`clients.think`"),
        ("faults=[{ crash: A, at: 1s }]", "`until`"),
    ] {
        assert!(warnings(given).contains(named), "{given}");
    }
    assert_eq!(warnings("faults=[{ crash: A, at: 1s }, { restart: A, at: 2s }]"), "");
}

#[test]
fn a_short_sweep_has_requests_after_its_faults() {
    assert_eq!(sweep(&source("saga", &[]), 20).verdict().kind(), VerdictKind::Passed);
    assert_eq!(sweep(&source("lock_manager", &[]), 20).verdict().kind(), VerdictKind::Passed);
}
