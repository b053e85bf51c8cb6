//! Tests for async programs: determinism, crashes, cancellation, timers and error reports.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;

use crate::common::{
    EventLog, at, crash, crash_mid_step, disk_fault, ms, plan, us, with_fault, with_permanent,
};
use futures_util::future::{join, join_all};
use futures_util::{FutureExt, join, select, select_biased};
use sim_core::chance::Probability;
use sim_core::client::SingleReplyClient;
use sim_core::internal::check::builtin;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::fault::DiskFault;
use sim_core::internal::plan::Plan;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::process::{Either, Node, Process, Program, SyncError, channel, race};
use sim_core::protocol::Cluster;
use sim_core::{MachineId, NodeId};

type BoxedFuture = Pin<Box<dyn Future<Output = ()>>>;

/// A program whose behaviour is defined by a closure that each test supplies.
struct TestProgram;

/// The function that one node runs as its program.
#[derive(Clone, Copy)]
struct ProgramFn(fn(Node<TestProgram>) -> BoxedFuture);

impl fmt::Debug for ProgramFn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ProgramFn")
    }
}

impl Program for TestProgram {
    type Config = ProgramFn;
    type Message = u64;
    type Request = u64;
    type Reply = u64;
    type Record = u64;
    type State = Vec<u64>;

    fn run(node: Node<Self>) -> impl Future<Output = ()> + 'static {
        node.config().0(node)
    }
}

type Run = Simulation<Process<TestProgram>, SingleReplyClient<Process<TestProgram>>>;

fn setup(
    seed: u64,
    plan: Plan,
    act: fn(Node<TestProgram>) -> BoxedFuture,
) -> SimulationSetup<Process<TestProgram>, SingleReplyClient<Process<TestProgram>>> {
    let cluster = Cluster::new(vec![ProgramFn(act); plan.nodes as usize]);
    SimulationSetup::new(seed, plan, cluster)
}

fn finished(
    setup: SimulationSetup<Process<TestProgram>, SingleReplyClient<Process<TestProgram>>>,
) -> (Run, EventLog) {
    let mut run = Simulation::new(setup);
    let log = EventLog::default();
    run.follow(Box::new(log.clone()));
    run.run();
    (run, log)
}

/// Runs a program and asserts that there is no violation.
fn play(seed: u64, plan: Plan, act: fn(Node<TestProgram>) -> BoxedFuture) -> (Run, EventLog) {
    let (run, log) = finished(setup(seed, plan, act));
    assert_eq!(run.violation(), None, "{log:?}");
    (run, log)
}

fn state(run: &Run, machine: u32) -> Vec<u64> {
    run.process(MachineId(machine)).expect("the node is up").state().clone()
}

/// Exercises most of the `Node` API.
fn everything(node: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async move {
        node.publish(node.recover().records().collect());
        let (sender, receiver) = channel();
        let beats = node.clone();
        node.spawn(async move {
            for beat in 0.. {
                beats.sleep(ms(5)..=ms(20)).await;
                let some = beats.sample(2);
                beats.multicast(some, beat);
                if beats.chance(Probability::from_percent(30)) {
                    sender.send(beat);
                }
            }
        });
        let writer = node.clone();
        node.spawn(async move {
            while let Some(beat) = receiver.receive().await {
                writer.persist(beat).await;
                writer.update(|records| records.push(beat));
                writer.reached("stored");
            }
        });
        loop {
            match race(node.timeout(ms(30), node.receive()), node.request()).await {
                Either::Left(Some((from, number))) if number % 3 == 0 => {
                    node.send(from, number + 1)
                }
                Either::Left(Some(_)) => {}
                Either::Left(None) => node.broadcast(node.choose(100)),
                Either::Right((id, number)) if node.me() == NodeId(0) => {
                    let (synced, ()) = join!(node.sync(), node.sleep(ms(1)));
                    assert_eq!(synced, Ok(()));
                    node.reply(id, number);
                }
                Either::Right((id, _)) => node.redirect(id, Some(NodeId(0))),
            }
        }
    })
}

#[test]
fn a_run_of_one_seed_is_the_same_twice() {
    let staged = |seed| {
        let mut plan = plan(3, ms(2), 500);
        plan.network.link.loss = Probability::from_percent(5);
        plan.disk.fsync = (ms(0)..=ms(10)).into();
        plan.disk.lose_unsynced = Probability::from_percent(50);
        plan.clocks.drift_ppm = (0, 10_000);
        let plan = with_fault(plan, 100, 150, crash_mid_step(1));
        let mut setup = setup(seed, with_fault(plan, 200, 210, crash(0)), everything);
        for turn in 0..20 {
            let (at, through) = (at(turn * 20), NodeId(turn as u32 % 3));
            setup.script.push(ScriptedTask { at, through, task: turn, expect: None });
        }
        setup
    };
    let mut prints = std::collections::BTreeSet::new();
    for seed in 0..30 {
        let (first, second) = (finished(staged(seed)).0, finished(staged(seed)).0);
        assert_eq!(first.violation(), None, "seed {seed}");
        assert_eq!(first.fingerprint(), second.fingerprint(), "seed {seed}");
        assert_eq!(first.history(), second.history(), "seed {seed}");
        prints.insert(first.fingerprint());
    }
    assert_eq!(prints.len(), 30);
}

thread_local! {
    /// The number of live `SendOnDrop`s.
    static ALIVE: Cell<i64> = const { Cell::new(0) };
}

/// A value that tests hold across `.await` points. When it is dropped, it tries to send a message and spawn a task.
struct SendOnDrop(Node<TestProgram>);

impl SendOnDrop {
    fn new(node: &Node<TestProgram>) -> Self {
        ALIVE.set(ALIVE.get() + 1);
        Self(node.clone())
    }
}

impl Drop for SendOnDrop {
    fn drop(&mut self) {
        ALIVE.set(ALIVE.get() - 1);
        let now = self.0.now().as_nanos();
        self.0.broadcast(now);
        drop(self.0.spawn(std::future::pending::<()>()));
    }
}

/// Writes 1, 2, 3, …, and publishes each number once it is durable.
fn durable_log(node: Node<TestProgram>) -> BoxedFuture {
    Box::pin(async move {
        let _guard = SendOnDrop::new(&node);
        let found: Vec<u64> = node.recover().records().collect();
        let next = found.last().map_or(1, |last| last + 1);
        node.publish(found);
        let beside = node.clone();
        node.spawn(async move {
            let _guard = SendOnDrop::new(&beside);
            beside.receive().await;
        });
        for number in next.. {
            node.sleep(us(300)).await;
            node.write(number);
            node.sync().await.expect("the disk is healthy");
            node.update(|durable| durable.push(number));
        }
    })
}

#[test]
fn a_crash_at_any_await_drops_the_program_and_keeps_only_what_was_durable() {
    let mut in_a_sync = 0;
    for micros in 0..200 {
        let mut plan = plan(2, ms(1), 40);
        plan.disk.fsync = us(700).into();
        plan.disk.lose_unsynced = Probability::ALWAYS;
        let mut plan = with_fault(plan, 5, 20, crash(0));
        plan.faults[0].at = at(5) + us(micros * 17);
        let mut run: Run = Simulation::new(setup(micros, plan, durable_log));
        while run.process(MachineId(0)).is_none() {
            assert!(run.next_event());
        }
        let mut durable = Vec::new();
        while let Some(process) = run.process(MachineId(0)) {
            durable.clone_from(&process.state());
            assert!(run.next_event());
        }
        // Count the runs in which the crash interrupted a sync. The two nodes write in lockstep, so each durable record
        // accounts for two syncs, and any extra sync must have been interrupted.
        in_a_sync += u64::from(run.counters().syncs > durable.len() as u64 * 2);
        assert_eq!(ALIVE.get(), 2, "the tasks of the other node");
        while run.process(MachineId(0)).is_none() {
            assert!(run.next_event());
        }
        let found = state(&run, 0);
        assert_eq!(found, durable, "after a crash in microsecond {}", micros * 17);
        run.run();
        assert_eq!(run.violation(), None);
        assert_eq!(run.counters().sent, 0, "a destructor in a crash sends nothing");
        assert!(state(&run, 0).len() > found.len() + 10, "it goes on from there");
        drop(run);
        assert_eq!(ALIVE.get(), 0);
    }
    assert!((50..190).contains(&in_a_sync), "{in_a_sync} of 200 crashes fell into a sync");
}

#[test]
fn receive_is_cancel_safe() {
    let (run, _) = play(1, plan(2, ms(1), 300), |node| {
        Box::pin(async move {
            if node.me() == NodeId(0) {
                for number in 0..1_000 {
                    node.send(NodeId(1), number);
                    node.sleep(us(node.choose(400))).await;
                }
                return;
            }
            // Three tasks compete for incoming messages. Each task repeatedly starts to receive and then cancels the
            // call.
            let wanting = |patience: u64| {
                let node = node.clone();
                async move {
                    loop {
                        let mut receive = node.receive().fuse();
                        let mut sleep = node.sleep(us(patience)).fuse();
                        select_biased! {
                            () = sleep => drop(receive),
                            (_, number) = receive => node.update(|all| all.push(number)),
                        }
                    }
                }
            };
            node.spawn(wanting(70));
            join(wanting(110), wanting(190)).await;
        })
    });
    assert_eq!(state(&run, 1), (0..1_000).collect::<Vec<_>>());
}

#[test]
fn select_and_join_of_futures_wait_for_messages_and_sleeps() {
    let (run, _) = play(1, plan(2, ms(1), 50), |node| {
        Box::pin(async move {
            node.broadcast(7);
            let (mut receive, mut sleep) = (node.receive().fuse(), node.sleep(ms(10)).fuse());
            for _ in 0..2 {
                select! {
                    (_, number) = receive => node.update(|seen| seen.push(number)),
                    () = sleep => node.update(|seen| seen.push(10)),
                }
            }
            let (late, ()) = join!(node.timeout(ms(5), node.receive()), node.sleep(ms(20)));
            assert_eq!(late, None);
            node.update(|seen| seen.push(node.now().as_nanos() / 1_000_000));
        })
    });
    assert_eq!([state(&run, 0), state(&run, 1)], [[7, 10, 30], [7, 10, 30]]);
}

#[test]
fn sleeps_end_in_deadline_order_and_then_in_creation_order() {
    let (run, log) = play(1, plan(1, ms(1), 100), |node| {
        Box::pin(async move {
            for (number, millis) in (0..).zip([30, 10, 20, 10, 30, 0, 10]) {
                let own = node.clone();
                node.spawn(async move {
                    let never = own.timeout(ms(millis), std::future::pending::<()>()).await;
                    assert_eq!(never, None);
                    let passed = own.now().as_nanos() / 1_000_000;
                    own.update(|order| order.extend([passed, number]));
                });
            }
        })
    });
    assert_eq!(state(&run, 0), [0, 5, 10, 1, 10, 3, 10, 6, 20, 2, 30, 0, 30, 4]);
    assert_eq!(run.counters().timers, 4, "those that end together need one timer: {log:?}");
}

thread_local! {
    static POLLS: Cell<u64> = const { Cell::new(0) };
}

#[test]
fn ten_thousand_sleeping_tasks_are_one_timer_and_two_polls_each() {
    POLLS.set(0);
    let (run, log) = play(1, plan(1, ms(1), 100), |node| {
        Box::pin(async move {
            let sleepers = (0..10_000).map(|number| {
                let own = node.clone();
                node.spawn(async move {
                    let mut sleep = own.sleep(ms(1 + number % 50));
                    std::future::poll_fn(|cx| {
                        POLLS.set(POLLS.get() + 1);
                        sleep.poll_unpin(cx)
                    })
                    .await;
                    number
                })
            });
            let slept = join_all(sleepers).await;
            node.publish(vec![slept.into_iter().sum()]);
        })
    });
    assert_eq!(state(&run, 0), [9_999 * 10_000 / 2]);
    assert_eq!(POLLS.get(), 20_000);
    assert_eq!(run.counters().timers, 50);
    assert_eq!(log.starting("s0: timer Sleep").len(), 50);
}

#[test]
fn a_panic_in_a_task_is_a_violation_of_its_node() {
    let (run, _) = finished(setup(1, plan(3, ms(1), 100), |node| {
        Box::pin(async move {
            node.sleep(ms(10)).await;
            if node.me() == NodeId(2) {
                node.spawn(async { panic!("no such file") }).await;
            }
        })
    }));
    let violation = run.violation().expect("a task panicked");
    assert_eq!((violation.property, violation.machine), (builtin::NO_PANIC, Some(MachineId(2))));
    assert_eq!(violation.time, at(10));
    assert!(violation.message.contains("no such file"), "{}", violation.message);
}

#[test]
fn a_busy_looping_task_is_reported() {
    let (run, _) = finished(setup(1, plan(1, ms(1), 100), |node| {
        Box::pin(async move {
            let waker = std::future::poll_fn(|cx| std::task::Poll::Ready(cx.waker().clone())).await;
            node.sleep(ms(10)).await;
            loop {
                waker.wake_by_ref();
                let mut was_here = false;
                std::future::poll_fn(|_| match std::mem::replace(&mut was_here, true) {
                    true => std::task::Poll::Ready(()),
                    false => std::task::Poll::Pending,
                })
                .await;
            }
        })
    }));
    let violation = run.violation().expect("the task loops forever");
    assert_eq!(violation.machine, Some(MachineId(0)));
    assert!(
        violation.message.contains("a task is looping without waiting"),
        "{}",
        violation.message
    );
}

thread_local! {
    static LEFT_BEHIND: RefCell<Option<Node<TestProgram>>> = const { RefCell::new(None) };
}

#[test]
fn a_node_that_acts_through_the_handle_of_another_is_reported() {
    let (run, _) = finished(setup(1, plan(2, ms(1), 100), |node| {
        Box::pin(async move {
            if node.me() == NodeId(0) {
                LEFT_BEHIND.set(Some(node));
            } else {
                LEFT_BEHIND.take().expect("n0 starts first").broadcast(7);
            }
        })
    }));
    let violation = run.violation().expect("n1 used the handle of n0");
    assert_eq!(violation.machine, Some(MachineId(1)));
    assert!(violation.message.contains("the handle of n0"), "{}", violation.message);
}

#[test]
fn a_task_can_be_awaited_cancelled_and_left_alone() {
    let (run, _) = play(1, plan(1, ms(1), 100), |node| {
        Box::pin(async move {
            let beat = |number: u64| {
                let node = node.clone();
                async move {
                    for _ in 0..4 {
                        node.sleep(ms(10)).await;
                        node.update(|beats| beats.push(number));
                    }
                    number
                }
            };
            let (awaited, cancelled) = (node.spawn(beat(1)), node.spawn(beat(2)));
            drop(node.spawn(beat(3)));
            node.sleep(ms(25)).await;
            cancelled.cancel();
            let result = awaited.await;
            node.update(|beats| beats.push(result + 6));
        })
    });
    assert_eq!(state(&run, 0), [1, 2, 3, 1, 2, 3, 1, 3, 1, 3, 7]);
}

#[test]
fn on_a_failing_disk_sync_returns_an_error_and_persist_crashes() {
    let plan = with_permanent(plan(2, ms(1), 50), 5, disk_fault(0, DiskFault::Fails));
    let (run, log) = play(1, with_permanent(plan, 5, disk_fault(1, DiskFault::Fails)), |node| {
        Box::pin(async move {
            node.persist(1).await;
            node.sleep(ms(10)).await;
            if node.me() == NodeId(0) {
                node.write(2);
                assert_eq!(node.sync().await, Err(SyncError));
                node.publish(vec![2]);
                return;
            }
            node.persist(2).await;
            node.broadcast(7);
        })
    });
    assert_eq!(state(&run, 0), [2]);
    assert!(run.process(MachineId(1)).is_none() && log.has("s1: halt"), "{log:?}");
    assert_eq!(run.counters().sent, 0);
}

#[test]
fn a_process_whose_persist_failed_restarts_when_its_disk_works_again() {
    let mut plan = plan(1, ms(1), 50);
    let at = |millis| sim_core::Time::ZERO + ms(millis);
    let kind = disk_fault(0, DiskFault::Fails);
    plan.faults.push(sim_core::internal::fault::Fault::new(at(5), Some(at(20)), kind));
    let (run, log) = play(1, plan, |node| {
        Box::pin(async move {
            node.sleep(ms(10)).await;
            node.persist(1).await;
            node.publish(vec![1]);
        })
    });
    assert!(log.has("s0: halt"), "{log:?}");
    assert_eq!(state(&run, 0), [1]);
}

#[test]
fn tasks_that_share_a_channel_across_nodes_are_reported() {
    thread_local! {
        static SHARED: Rc<RefCell<Option<sim_core::process::Sender<u64>>>> = Rc::default();
    }
    let (run, _) = finished(setup(1, plan(2, ms(1), 100), |node| {
        Box::pin(async move {
            if node.me() == NodeId(0) {
                let (sender, receiver) = channel();
                SHARED.with(|shared| shared.replace(Some(sender)));
                race(receiver.receive(), node.sleep(ms(20))).await;
            } else {
                node.sleep(ms(10)).await;
                let sender = SHARED.with(|shared| shared.take()).expect("n0 starts first");
                sender.send(7);
            }
        })
    }));
    let violation = run.violation().expect("the nodes bypass the network");
    assert!(violation.message.contains("must not share channels"), "{}", violation.message);
}
