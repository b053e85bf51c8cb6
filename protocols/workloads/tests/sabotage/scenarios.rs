//! The scenarios in which each variant runs. All of their faults are within the server's fault model.

use sim_core::internal::engine::ProtocolMetadata;

use self::Disruption::{BackupLost, LeaderRestart, MessageLoss, Mild, RandomBackupLost, Swarm};
use crate::common_steps;
use crate::expected::Checks::{self, Durable, Liveness, Safety, Weak};

/// What a scenario's faults do, as far as it matters to the sabotages.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disruption {
    /// None of the disruptions below.
    Mild,
    /// The leader restarts, either as scheduled or when the ending repairs its crash.
    LeaderRestart,
    /// A backup is down or unreachable until the end.
    BackupLost,
    /// The same, but the seed chooses the backup, which may be the sabotaged one.
    RandomBackupLost,
    MessageLoss,
    Swarm {
        has_backup: bool,
    },
}

pub(crate) struct Scenario {
    pub(crate) name: String,
    /// The YAML, without `protocol` and `config`.
    pub(crate) text: String,
    pub(crate) overrides: Vec<String>,
    pub(crate) disruption: Disruption,
}

const CLUSTER: &str = "\
nodes: [A, B, C]
network: { latency: 1ms..10ms }
disk: { fsync: 2ms }
clients: { count: 3, think: 200ms..300ms, timeout: 1s }
run: { for: 6s }
";

/// A name, the faults, an override or an empty string, and the checks to run these with.
type Schedule = (&'static str, &'static str, &'static str, Disruption, &'static [Checks]);

#[rustfmt::skip]
const SCHEDULES: &[Schedule] = &[
    ("no_faults", "", "", Mild, &[Safety, Weak]),
    ("restart", "{ crash: A, at: 2s, until: 2500ms }", "", LeaderRestart, &[Safety, Liveness, Durable]),
    ("idle_restart", "{ crash: A, at: 4s, until: 5s }", "clients.until=3s", LeaderRestart, &[Safety, Weak, Durable]),
    ("late_restart", "{ kill: A, at: 5900ms, until: 5990ms }", "", LeaderRestart, &[Safety]),
    ("loss", "", "network.loss=15%", MessageLoss, &[Safety]),

    ("role_restart", "{ crash: leader, at: 2s, until: 2500ms }", "", LeaderRestart, &[Liveness]),
    ("role_partition", "{ isolate: leader, at: 2s, until: 3s }", "", Mild, &[Safety]),
    ("role_lasting_leader", "{ crash: leader, at: 3s }", "", LeaderRestart, &[Safety]),
    ("role_lasting_backup", "{ crash: backup, at: 2s }", "", RandomBackupLost, &[Safety]),

    ("one_way_healed", "{ cut: 'A -> B,C', at: 2s, until: 3s }", "", Mild, &[Liveness]),
    ("one_way_to_backup", "{ cut: A -> B, at: 2s }", "", BackupLost, &[Safety]),
    ("one_way_to_leader", "{ cut: B -> A, at: 2s }", "", BackupLost, &[Liveness]),
    ("one_way_to_all", "{ cut: 'A -> B,C', at: 2s }", "", BackupLost, &[Safety]),

    ("lasting_crash", LASTING_CRASH, "", BackupLost, &[Safety, Liveness]),
    ("lasting_crash_wide_area", LASTING_CRASH, "network.latency=60ms..70ms", BackupLost, &[Safety]),
    ("lasting_partition", "{ partition: 'A,C | B', at: 2s }", "", BackupLost, &[Safety]),
    ("lasting_leader_pause", "{ pause: A, at: 3s }", "", Mild, &[Safety]),
];

const LASTING_CRASH: &str = "{ crash: B, at: 2s }";

/// None of these may change the verdict of [`LASTING_CRASH`].
const HARMLESS_FAULTS: [(&str, &str); 5] = [
    ("beside_clock_jump", "{ clock_jump: C, by: +1s, at: 1s }"),
    ("beside_slow_disk", "{ disk_slow: A, fsync: 3ms, at: 1s }"),
    ("beside_loss", "{ link: all, loss: 1%, at: 1s }"),
    ("beside_late_pause", "{ pause: C, at: 5800ms, until: 5900ms }"),
    ("beside_trigger", "{ pause: it, when: { step: request, nth: 1 }, lasting: 5ms }"),
];

/// Returns the scenarios with written faults, for a workload with these consistency models.
pub(crate) fn written([strongest, weakest]: [&str; 2]) -> Vec<Scenario> {
    let scenario = |name: &str, faults: &str, edit: &str, disruption, checks| {
        let expect = match checks {
            Safety => format!("always: [{strongest}]"),
            Liveness => format!("always: [{strongest}], eventually: {{ reply: 2s }}"),
            Weak => format!("always: [{weakest}]"),
            Durable => format!("always: [{weakest}, durable]"),
        };
        Scenario {
            name: format!("written {name} {checks:?}"),
            text: format!("{CLUSTER}faults: [{faults}]\nexpect: {{ {expect} }}\n"),
            overrides: Vec::from_iter((!edit.is_empty()).then(|| edit.to_owned())),
            disruption,
        }
    };
    let scheduled = SCHEDULES.iter().flat_map(|&(name, faults, edit, disruption, checks)| {
        checks.iter().map(move |&checks| scenario(name, faults, edit, disruption, checks))
    });
    let beside_harmless = HARMLESS_FAULTS.map(|(name, harmless)| {
        scenario(name, &format!("{LASTING_CRASH}, {harmless}"), "", BackupLost, Safety)
    });
    scheduled.chain(beside_harmless).collect()
}

/// Returns `swarm: all`, followed by each of its one-step edits.
pub(crate) fn swarms(metadata: &ProtocolMetadata) -> Vec<Scenario> {
    let swarm = |name: &str, overrides| Scenario {
        name: format!("swarm {name}"),
        text: "swarm: all\n".into(),
        overrides,
        disruption: Swarm { has_backup: name != "nodes=1" },
    };
    let edited = common_steps::of(metadata).into_iter().map(|step| {
        let mut overrides = common_steps::overrides(&step);
        // A read of a set or list returns all of it, so the cost of a run is quadratic in the load.
        if !step.starts_with("clients.think=") && !step.starts_with("clients.rate=") {
            overrides.push("clients.think=800ms".into());
        }
        swarm(&step, overrides)
    });
    [swarm("unedited", Vec::new())].into_iter().chain(edited).collect()
}
