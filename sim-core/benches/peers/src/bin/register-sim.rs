//! Runs the replicated register benchmark on this project's simulator.

use std::process::ExitCode;

use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, Time};
use spec::Message;
use spec::register::{self, LENGTH, MAX_LATENCY, MIN_LATENCY, NODES, Outbox, PERIOD, Replica};

#[derive(Debug)]
struct Node {
    replica: Replica,
    outbox: Outbox,
}

impl Node {
    fn send_all(&mut self, cx: &mut Context<Self>) {
        self.outbox.drain(..).for_each(|(to, message)| cx.send(NodeId(to as u32), message));
    }
}

impl Protocol for Node {
    type Config = ();
    type Message = Message;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(me: NodeId, _: &Cluster<()>) -> Self {
        Self { replica: Replica::new(me.index()), outbox: Outbox::new() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), Duration::from_nanos(PERIOD));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, _: NodeId, message: Message) {
        self.replica.on_message(message, &mut self.outbox);
        self.send_all(cx);
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.replica.on_tick(&mut self.outbox);
        self.send_all(cx);
        cx.set_timer((), Duration::from_nanos(PERIOD));
    }
}

fn simulate(seed: u64) {
    let mut plan = Plan::calm(NODES as u32, Time::from_nanos(LENGTH));
    plan.network.link.latency =
        (Duration::from_nanos(MIN_LATENCY)..=Duration::from_nanos(MAX_LATENCY)).into();
    let endpoint = |node: usize| Endpoint::Machine(MachineId(node as u32));
    for outage in register::outages(seed) {
        let (at, until) = (Time::from_nanos(outage.from), Some(Time::from_nanos(outage.until)));
        let groups = vec![
            vec![endpoint(outage.isolated)],
            register::others(outage.isolated).map(endpoint).collect(),
        ];
        let crash =
            FaultKind::Crash { machines: vec![MachineId(outage.crashed as u32)], mid_step: false };
        plan.faults.extend(
            [crash, FaultKind::Partition { groups }].map(|kind| Fault::new(at, until, kind)),
        );
    }
    let mut simulation =
        Simulation::<Node>::new(SimulationSetup::new(seed, plan, Cluster::new(vec![(); NODES])));
    simulation.run();
    assert_eq!(simulation.violation(), None);
}

fn main() -> ExitCode {
    register::run(simulate)
}
