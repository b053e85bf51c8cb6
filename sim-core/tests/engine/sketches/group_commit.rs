//! Tests group commit, in which several requests share one fsync and are only answered once it completes. If the fsync
//! fails, all writes in the group are lost and a second fsync cannot recover them, so every request in the group is
//! refused.

use sim_core::client::SingleReplyClient;
use sim_core::history::Outcome;
use sim_core::internal::client::{Expectation, ScriptedTask};
use sim_core::internal::fault::DiskFault;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never, RecoveredRecords, SyncOutcome, Tag};
use sim_core::{Context, MachineId, NodeId, Protocol, RequestId};

use crate::common::*;

/// A node that saves entries in groups, with one fsync per group.
#[derive(Debug)]
struct Ledger {
    saved: Vec<u64>,
    /// The requests that are covered by the fsync in progress.
    syncing: Vec<(RequestId, u64)>,
    /// The requests that are waiting for the next fsync.
    gathering: Vec<(RequestId, u64)>,
    groups: u64,
}

impl Protocol for Ledger {
    type Config = ();
    type Message = Never;
    type Timer = Never;
    type Request = u64;
    type Reply = usize;
    type Record = u64;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { saved: Vec::new(), syncing: Vec::new(), gathering: Vec::new(), groups: 0 }
    }

    fn restore(&mut self, found: RecoveredRecords<u64>) {
        self.saved = found.records().collect();
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, amount: u64) {
        self.gathering.push((id, amount));
        self.commit(cx);
    }

    fn on_disk(&mut self, cx: &mut Context<Self>, done: SyncOutcome) {
        for (id, amount) in std::mem::take(&mut self.syncing) {
            match done {
                SyncOutcome::Synced(_) => {
                    self.saved.push(amount);
                    cx.reply(id, self.saved.len());
                }
                SyncOutcome::Failed(_) => cx.redirect(id, None),
            }
        }
        self.commit(cx);
    }
}

impl Ledger {
    fn commit(&mut self, cx: &mut Context<Self>) {
        if self.syncing.is_empty() && !self.gathering.is_empty() {
            self.syncing = std::mem::take(&mut self.gathering);
            self.syncing.iter().for_each(|&(_, amount)| cx.write(amount));
            self.groups += 1;
            cx.sync(Tag(self.groups));
        }
    }
}

fn request(
    millis: u64,
    through: u32,
    amount: u64,
    expect: Expectation<usize>,
) -> ScriptedTask<u64, usize> {
    ScriptedTask { at: at(millis), through: NodeId(through), task: amount, expect: Some(expect) }
}

fn ledger(
    mut plan: sim_core::internal::plan::Plan,
    script: Vec<ScriptedTask<u64, usize>>,
) -> (Simulation<Ledger, SingleReplyClient<Ledger>>, EventLog) {
    plan.disk.fsync = ms(10).into();
    let mut setup = SimulationSetup::new(1, plan, Cluster::new(vec![()]));
    setup.script = script;
    let mut run = Simulation::new(setup);
    let log = EventLog::default();
    run.follow(Box::new(log.clone()));
    run.run();
    assert_eq!(run.violation(), None, "{log:?}");
    (run, log)
}

#[test]
fn many_requests_share_one_fsync() {
    let mut plan = plan(1, us(10), 100);
    plan.clients.count = 20;
    plan.disk.fsync = ms(10).into();
    let mut setup =
        SimulationSetup::<Ledger, SingleReplyClient<Ledger>>::new(1, plan, Cluster::new(vec![()]));
    setup.workload = Some(std::rc::Rc::new(|id, _| u64::from(id.number)));
    let mut run = Simulation::new(setup);
    run.run();
    let told = |end: &Outcome<usize>| matches!(end, Outcome::Ok(_));
    let answered = run.history().operations().iter().filter(|one| told(&one.outcome)).count();
    assert!(answered > 70 && run.counters().syncs <= 10, "{answered} in {:?}", run.counters());
}

#[test]
fn writes_lost_by_a_failed_fsync_are_not_acknowledged() {
    let broken = disk_fault(0, DiskFault::Fails);
    let plan = with_fault(plan(1, us(10), 5_000), 25, 40, broken);
    let script = vec![
        request(5, 0, 100, Expectation::Reply(1)),
        // This request's fsync ends at 30 ms, while the disk is failing. The client retries until the disk works again.
        request(20, 0, 200, Expectation::Reply(2)),
    ];
    let (run, log) = ledger(with_fault(plan, 100, 110, crash(0)), script);
    assert!(log.has("s0 disk Failed(Tag(2))"), "{log:?}");
    assert_eq!(
        run.process(MachineId(0)).unwrap().saved,
        [100, 200],
        "the restarted process finds exactly these"
    );
}

#[test]
fn a_crash_before_the_fsync_is_done_loses_the_group_without_an_answer() {
    let plan = with_permanent(plan(1, us(10), 100), 8, crash(0));
    let (_, log) = ledger(plan, vec![request(5, 0, 100, Expectation::NotOk)]);
    assert!(!log.has("c1#1 ends 1"));
}
