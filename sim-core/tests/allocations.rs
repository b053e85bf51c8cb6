//! Tests that the engine does not allocate during a step once its buffers have reached their full size (rule 12 in the
//! crate docs). Only the protocol's own code may allocate.

#![expect(unsafe_code, reason = "implementing GlobalAlloc requires unsafe")]

use std::alloc::{GlobalAlloc, Layout, System};
use std::cell::Cell;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::client::SingleReplyClient;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::fault::{DiskFault, Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, LinkSettings, Plan, RequestPacing};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, SyncOutcome, Tag};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, RequestId, Time};

/// Counts the allocations of the current thread only, because tests run in parallel.
struct CountingAllocator;

thread_local! {
    static COUNT: Cell<u64> = const { Cell::new(0) };
    static BYTES: Cell<u64> = const { Cell::new(0) };
}

// SAFETY: every call is passed on to the system's allocator unchanged; counting touches only
// thread-locals that need no initialisation and no destructor, so it does not allocate.
unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        COUNT.set(COUNT.get() + 1);
        BYTES.set(BYTES.get() + layout.size() as u64);
        // SAFETY: the caller upholds the contract of `GlobalAlloc::alloc`.
        unsafe { System.alloc(layout) }
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        // SAFETY: as above; the pointer came from the system's allocator.
        unsafe { System.dealloc(pointer, layout) }
    }
}

#[global_allocator]
static COUNTING: CountingAllocator = CountingAllocator;

#[derive(Debug)]
struct Node {
    load: Workload,
    received: u64,
}

/// The workload of a node.
#[derive(Clone, Copy, Debug)]
enum Workload {
    /// Returns each message to its sender.
    PingPong,
    /// Broadcasts when its timer fires, makes random choices, and persists what it has received.
    Gossip,
    /// Replies to clients.
    Serving,
}

impl Protocol for Node {
    type Config = Workload;
    type Message = [u64; 4];
    type Timer = u8;
    type Request = u64;
    type Reply = u64;
    type Record = u64;

    fn new(me: NodeId, cluster: &Cluster<Workload>) -> Self {
        Self { load: *cluster.config(me), received: 0 }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        match self.load {
            Workload::PingPong if cx.me() == NodeId(0) => cx.send(NodeId(1), [0; 4]),
            Workload::Gossip => (0..3).for_each(|timer| cx.set_timer(timer, GAP)),
            Workload::PingPong | Workload::Serving => {}
        }
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: [u64; 4]) {
        self.received = self.received.max(message[0]);
        if let Workload::PingPong = self.load {
            cx.send(from, [message[0] + 1; 4]);
        } else {
            cx.set_timer(7, Duration::from_millis(50));
            cx.reached("heard");
            cx.persist(self.received);
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, timer: u8) {
        cx.set_timer(timer, GAP);
        cx.broadcast([1; 4]);
        if cx.chance(Probability::from_percent(10)) {
            let some = cx.sample(2);
            cx.multicast(some, [2; 4]);
        }
        cx.cancel_timer(7);
        if cx.buggify("hasty") {
            cx.set_timer(8, GAP);
        }
        cx.write(self.received);
        cx.sync(Tag(self.received));
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: u64) {
        if cx.chance(Probability::from_percent(1)) {
            cx.redirect(id, None);
        } else {
            cx.reply(id, request);
        }
    }

    fn on_disk(&mut self, _: &mut Context<Self>, done: SyncOutcome) {
        self.received += u64::from(matches!(done, SyncOutcome::Synced(_)));
    }
}

const GAP: DelayDistribution =
    DelayDistribution::Uniform { from: Duration::from_millis(2), to: Duration::from_millis(4) };

fn setup(nodes: u32, load: Workload) -> SimulationSetup<Node, SingleReplyClient<Node>> {
    let mut plan = Plan::calm(nodes, Time::ZERO + Duration::from_secs(2));
    plan.network.link = LinkSettings {
        latency: DelayDistribution::Uniform {
            from: Duration::from_micros(100),
            to: Duration::from_millis(1),
        },
        loss: Probability::NEVER,
        duplicate: Probability::from_percent(1),
        reorder: Probability::from_percent(1),
    };
    if let Workload::PingPong = load {
        // Disable duplication, because each duplicate would start another endless exchange of messages.
        plan.network.link.duplicate = Probability::NEVER;
    }
    plan.disk.fsync = Duration::from_micros(200).into();
    let mut setup = SimulationSetup::new(1, plan, Cluster::new(vec![load; nodes as usize]));
    if let Workload::Serving = load {
        setup.plan.clients.count = 3;
        setup.plan.clients.pace = RequestPacing::Closed { think: Duration::from_millis(1).into() };
        setup.workload = Some(std::rc::Rc::new(|_, draw| draw.below(10)));
    }
    setup
}

/// Returns a variety of faults, spread over five nodes, that last for the whole run.
fn lasting_faults() -> Vec<Fault> {
    let all: Vec<Endpoint> = (0..5).map(|machine| Endpoint::Machine(MachineId(machine))).collect();
    let of = |machine: u32| vec![MachineId(machine)];
    let link = LinkSettings {
        latency: DelayDistribution::Uniform {
            from: Duration::from_micros(100),
            to: Duration::from_millis(3),
        },
        loss: Probability::from_percent(5),
        duplicate: Probability::from_percent(5),
        reorder: Probability::from_percent(5),
    };
    let attack = |how| ByzantineAttack { how, towards: None };
    let slow = DiskFault::Slow { fsync: Duration::from_millis(1).into() };
    let kinds = [
        FaultKind::Link { from: all.clone(), to: all.clone(), link },
        FaultKind::Cut { from: all[..1].to_vec(), to: all[1..2].to_vec() },
        FaultKind::ClockStops { machines: of(0) },
        FaultKind::Disk { machines: of(1), disk_fault: slow },
        FaultKind::Buggify { site: "hasty" },
        FaultKind::Byzantine { machines: of(2), attack: attack(ByzantineBehaviour::Mute) },
        FaultKind::Byzantine {
            machines: of(3),
            attack: attack(ByzantineBehaviour::Late(Duration::from_millis(2))),
        },
        FaultKind::Byzantine { machines: of(4), attack: attack(ByzantineBehaviour::Parrot) },
    ];
    kinds.into_iter().map(|kind| Fault::new(Time::ZERO, None, kind)).collect()
}

/// Runs the same simulation twice, and returns the number of allocations and the number of events in the second run.
/// The first `warm_after` events of that run are not counted.
fn allocations_of_a_warm_run(nodes: u32, load: Workload, warm_after: u32) -> (u64, u64) {
    allocations_of_warm(|| setup(nodes, load), warm_after)
}

fn allocations_of_warm(
    setup: impl Fn() -> SimulationSetup<Node, SingleReplyClient<Node>>,
    warm_after: u32,
) -> (u64, u64) {
    let mut simulation = Simulation::new(setup());
    simulation.run();
    simulation.restart(setup());
    (0..warm_after).for_each(|_| assert!(simulation.next_event()));
    let (allocations, events) = (COUNT.get(), simulation.counters().events);
    while simulation.next_event() {}
    assert_eq!(simulation.violation(), None);
    (COUNT.get() - allocations, simulation.counters().events - events)
}

#[test]
fn rule_12_a_warm_ping_pong_does_not_allocate() {
    let (allocations, events) = allocations_of_a_warm_run(2, Workload::PingPong, 100);
    assert!(events > 2_000, "{events} events");
    assert_eq!(allocations, 0, "in {events} events");
}

#[test]
fn rule_12_warm_broadcasts_timers_choices_and_barriers_do_not_allocate() {
    let (allocations, events) = allocations_of_a_warm_run(5, Workload::Gossip, 1_000);
    assert!(events > 30_000, "{events} events");
    assert_eq!(allocations, 0, "in {events} events");
}

#[test]
fn rule_12_warm_clients_do_not_allocate() {
    // Recording the client history must not allocate either, because the history reuses its buffer from the previous
    // run.
    let (allocations, events) = allocations_of_a_warm_run(3, Workload::Serving, 1_000);
    assert!(events > 5_000, "{events} events");
    assert_eq!(allocations, 0, "in {events} events");
}

#[test]
fn rule_12_lasting_faults_do_not_allocate() {
    let faulty = || {
        let mut setup = setup(5, Workload::Gossip);
        setup.plan.faults = lasting_faults();
        setup
    };
    let (allocations, events) = allocations_of_warm(faulty, 5_000);
    assert!(events > 10_000, "{events} events");
    assert_eq!(allocations, 0, "in {events} events");
}

#[test]
fn a_thousand_nodes_need_no_matrix_of_links() {
    let before = BYTES.get();
    let simulation =
        Simulation::<Node, SingleReplyClient<Node>>::new(setup(1_000, Workload::PingPong));
    let bytes = BYTES.get() - before;
    // Memory use must grow linearly, at about half a kilobyte per node. Storing a matrix of all links would take a
    // million entries and exceed this limit.
    assert!(bytes < 4_000_000, "{bytes} bytes for 1,000 nodes");
    assert_eq!(simulation.counters().events, 0);
}
