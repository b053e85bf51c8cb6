//! Tests for file-based disks: crash recovery, disk faults and exhaustive search.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use sim_core::chance::Probability;
use sim_core::check::{Invariant, Step};
use sim_core::client::NoClient;
use sim_core::explore::Exploration;
use sim_core::files::{FileOperation, RecoveredFiles, SECTOR};
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::explore::{
    ExplorationModel, SearchLimits, SingleThreadedPool, StateSpaceBounds, StopReason,
};
use sim_core::internal::fault::{DiskFault, Fault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never, RecoveredRecords, StorageFormat, SyncOutcome, Tag};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, Time};

/// A test protocol that writes two sectors of a file when it first starts, and then syncs the paths listed in its
/// configuration.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct TwoSectorWriter {
    syncs: &'static [&'static str],
    found: RecoveredFiles,
    told: Vec<SyncOutcome>,
}

impl Protocol for TwoSectorWriter {
    type Config = &'static [&'static str];
    type Message = Never;
    type Timer = Never;
    type Request = Never;
    type Reply = Never;
    type Record = FileOperation;

    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    fn new(me: NodeId, cluster: &Cluster<Self::Config>) -> Self {
        Self { syncs: cluster.config(me), found: RecoveredFiles::default(), told: Vec::new() }
    }

    fn restore(&mut self, found: RecoveredRecords<FileOperation>) {
        self.found = found.into();
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        if self.found == RecoveredFiles::default() {
            for at in [0, SECTOR] {
                cx.write(FileOperation::Write { file: "a".into(), at, bytes: vec![7; 2] });
            }
            for what in self.syncs {
                cx.write(match *what {
                    "directory" => FileOperation::SyncDirectory,
                    file => FileOperation::Sync { file: file.into() },
                });
            }
            cx.sync(Tag(1));
        }
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }

    fn on_disk(&mut self, _: &mut Context<Self>, done: SyncOutcome) {
        self.told.push(done);
    }
}

const EVERYTHING: &[&str] = &["a", "directory"];

fn ms(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// Returns the file's contents after a crash at `at` milliseconds. A sync takes 5 ms.
fn found(seed: u64, syncs: &'static [&'static str], at: u64, faults: &[Fault]) -> Option<Vec<u8>> {
    let mut plan = Plan::calm(1, ms(100));
    plan.disk.fsync = Duration::from_millis(5).into();
    plan.disk.lose_unsynced = Probability::from_percent(50);
    plan.disk.torn_write = Probability::from_percent(20);
    let kind = FaultKind::Crash { machines: vec![MachineId(0)], mid_step: false };
    plan.faults = faults.to_vec();
    plan.faults.push(Fault::new(ms(at), Some(ms(at + 1)), kind));
    let setup =
        SimulationSetup::<TwoSectorWriter, NoClient>::new(seed, plan, Cluster::new(vec![syncs]));
    let mut run = Simulation::new(setup);
    run.run();
    assert_eq!(run.violation(), None);
    run.process(MachineId(0)).unwrap().found.read("a").map(<[u8]>::to_vec)
}

fn all_found(syncs: &'static [&'static str], at: u64, faults: &[Fault]) -> BTreeSet<Option<usize>> {
    let sum = |bytes: Vec<u8>| bytes.into_iter().map(usize::from).sum();
    (0..300).map(|seed| found(seed, syncs, at, faults).map(sum)).collect()
}

#[test]
fn a_crash_keeps_any_part_of_the_unsynced_writes() {
    // The bytes in a sector sum to 14 if the write survived, 7 if it was torn and 0 if it was lost. The whole file may
    // also be missing.
    let any = [None, Some(0), Some(7), Some(14), Some(21), Some(28)].into();
    assert_eq!(all_found(EVERYTHING, 4, &[]), any, "the sync is not over");
    assert_eq!(all_found(&[], 50, &[]), any, "neither the file nor the directory was synced");
    assert_eq!(all_found(EVERYTHING, 50, &[]), [Some(28)].into());
    assert_eq!(all_found(&["a"], 50, &[]), [None, Some(28)].into());
}

#[test]
fn a_kill_keeps_the_unsynced_writes_until_a_crash() {
    let kill = |until| {
        Fault::new(ms(2), Some(ms(until)), FaultKind::Kill { machines: vec![MachineId(0)] })
    };
    // Schedule the machine crash after the end of the run, so that the process is killed but the machine stays up.
    assert_eq!(all_found(&[], 200, &[kill(3)]), [Some(28)].into());
    let any = all_found(&[], 50, &[]);
    assert_eq!(all_found(EVERYTHING, 50, &[kill(3)]), any, "the sync never ended");
    assert_eq!(
        all_found(EVERYTHING, 50, &[kill(60)]),
        any,
        "the machine crashes before the restart"
    );
}

#[test]
fn a_failing_disk_may_keep_some_of_the_writes() {
    let kind = FaultKind::Disk { machines: vec![MachineId(0)], disk_fault: DiskFault::Fails };
    let refuses = Fault::new(ms(1), Some(ms(10)), kind);
    let some = [None, Some(0), Some(14), Some(28)].into();
    assert_eq!(all_found(EVERYTHING, 50, &[refuses]), some, "but none of them torn");
}

#[test]
fn a_full_disk_accepts_no_write_and_bit_rot_changes_a_sector() {
    let disk = |at, until, disk_fault| {
        let kind = FaultKind::Disk { machines: vec![MachineId(0)], disk_fault };
        Fault::new(ms(at), until, kind)
    };
    assert_eq!(all_found(EVERYTHING, 50, &[disk(1, Some(ms(60)), DiskFault::Full)]), [None].into());
    let rots = disk(20, None, DiskFault::Rots { place: Probability::ALWAYS });
    let rotten = usize::from(!7_u8) * 2 + 14;
    assert_eq!(all_found(EVERYTHING, 50, &[rots]), [Some(rotten)].into());
}

/// An invariant that is violated if the write to the second sector survives a crash but the write to the first does
/// not.
#[derive(Clone, Hash)]
struct SectorOrderInvariant;

impl Invariant<TwoSectorWriter> for SectorOrderInvariant {
    fn observe(&mut self, step: &Step<'_, TwoSectorWriter>) -> Result<(), String> {
        let found = step.state.and_then(|state| state.found.read("a"));
        match found {
            Some([0, .., 7]) => Err("the second sector alone".into()),
            _ => Ok(()),
        }
    }
}

fn searched(syncs: &'static [&'static str]) -> StopReason {
    let mut model = ExplorationModel::<TwoSectorWriter, NoClient>::new(Cluster::new(vec![syncs]));
    model.budget = StateSpaceBounds { crashes: 1, ..StateSpaceBounds::default() };
    model.invariants.push(("in_order", Box::new(SectorOrderInvariant)));
    let go_on = |_: &_| ControlFlow::Continue(());
    Exploration::of(model).run(&SearchLimits::default(), &SingleThreadedPool, go_on).unwrap().ending
}

#[test]
fn an_exploration_tries_every_disk_content_after_a_crash() {
    let StopReason::Violated(example) = searched(EVERYTHING) else {
        panic!("a crash during the sync violates the order")
    };
    assert_eq!(example.message, "the second sector alone");

    let mut plan = Plan::calm(1, example.end);
    plan.network.link.latency = Duration::from_millis(1).into();
    plan.faults = example.crashes;
    let schedule = sim_core::internal::schedule::DecisionSchedule::new(&example.decisions);
    let mut setup =
        SimulationSetup::<TwoSectorWriter, NoClient>::new(1, plan, Cluster::new(vec![EVERYTHING]));
    setup.decider = Some(std::rc::Rc::new(std::cell::RefCell::new(schedule)));
    setup.invariants.push(("in_order", Box::new(SectorOrderInvariant)));
    setup.script = Vec::<ScriptedTask<_, _>>::new();
    let mut run = Simulation::new(setup);
    run.run();
    assert_eq!(run.violation().map(|violation| violation.property), Some("in_order"));
}
