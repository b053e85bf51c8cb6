//! Tests that only Byzantine nodes can alter messages, and that the engine does no real I/O (rules 9 and 10 in the
//! crate docs).

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::client::NoClient;
use sim_core::internal::adversary::Adversary;
use sim_core::internal::plan::{LinkSettings, Plan};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Effect, Never, Signed};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol};

use crate::common::{EventLog, machines, ms, plan, with_fault};

/// Each node broadcasts signed numbers, and forwards the ones it receives from n1.
#[derive(Debug)]
struct Broadcaster {
    sent: u64,
    received: Vec<(NodeId, Signed<u64>)>,
}

impl Protocol for Broadcaster {
    type Config = ();
    type Message = Signed<u64>;
    type Timer = ();
    type Request = Never;
    type Reply = Never;
    type Record = Never;

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self { sent: 0, received: Vec::new() }
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), ms(1));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.sent += 1;
        cx.broadcast(cx.sign(u64::from(cx.me().0) * 1_000 + self.sent));
        cx.set_timer((), ms(1));
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Signed<u64>) {
        self.received.push((from, message));
        if from == NodeId(1) && message.by() == NodeId(1) {
            cx.broadcast(message);
        }
    }
}

fn run_broadcasters(plan: &Plan, forges: bool) -> (Simulation<Broadcaster>, EventLog) {
    let cluster = Cluster::new(vec![(); 4]);
    let mut simulation =
        Simulation::<_, NoClient>::new(SimulationSetup::new(1, plan.clone(), cluster));
    let log = EventLog::default();
    simulation.follow(Box::new(log.clone()));
    if forges {
        simulation.corrupt(MachineId(1), Box::new(Forger));
    }
    simulation.run();
    assert_eq!(simulation.violation(), None);
    (simulation, log)
}

fn unreliable_plan() -> Plan {
    let mut plan = plan(4, Duration::ZERO, 200);
    plan.network.link = LinkSettings {
        latency: DelayDistribution::Uniform { from: ms(1), to: ms(20) },
        loss: Probability::from_percent(10),
        duplicate: Probability::from_percent(20),
        reorder: Probability::from_percent(20),
    };
    let clog =
        sim_core::internal::fault::FaultKind::Clog { from: machines(&[1]), to: machines(&[0, 2]) };
    with_fault(plan, 50, 100, clog)
}

#[test]
fn rule_9_the_network_alters_nothing() {
    let (run, log) = run_broadcasters(&unreliable_plan(), false);
    let sent: BTreeSet<String> = (0..4)
        .flat_map(|machine| log.starting(&format!("s{machine}: -> * ")))
        .map(|line| line.replace(": -> * ", " sends "))
        .collect();
    let mut received = 0;
    for machine in 0..4 {
        for (from, message) in &run.process(MachineId(machine)).unwrap().received {
            assert!(sent.contains(&format!("s{} sends {message:?}", from.0)), "{from} {message:?}");
            received += 1;
        }
    }
    let counted = run.counters();
    assert_eq!(received, counted.delivered);
    assert!(counted.duplicated > 100 && counted.lost > 100 && counted.held > 10, "{counted:?}");
}

#[test]
fn rule_9_a_scheduler_delays_messages_and_does_nothing_else() {
    let mut plan = plan(4, ms(1), 100);
    plan.network.scheduler = Some(("everything_late", ms(30)));
    let mut setup =
        SimulationSetup::<Broadcaster, NoClient>::new(1, plan, Cluster::new(vec![(); 4]));
    setup.schedulers.push(("everything_late", |_| true));
    let mut run = Simulation::new(setup);
    run.run();
    let received = &run.process(MachineId(2)).unwrap().received;
    let of_n0 = received.iter().filter(|(_, message)| message.by() == NodeId(0));
    // n0 sends every millisecond. Each message takes 1 ms, plus the scheduler's 30 ms delay.
    let numbers: Vec<u64> = of_n0.map(|(_, message)| **message).collect();
    assert_eq!(numbers, (1..=69).collect::<Vec<u64>>());
    assert_eq!(run.counters().lost, 0);
}

/// An adversary that replaces every outgoing message with a signed number, in an attempt to impersonate n3.
struct Forger;

impl Adversary<Broadcaster> for Forger {
    fn rewrite(&mut self, cx: &mut Context<Broadcaster>) {
        let forged = cx.sign(3_666);
        for effect in cx.effects_mut() {
            if let Effect::Send { message, .. } = effect {
                *message = forged;
            }
        }
    }
}

#[test]
fn rule_9_only_a_byzantine_node_changes_messages_and_only_its_own() {
    let (run, _) = run_broadcasters(&plan(4, ms(1), 50), true);
    let received = &run.process(MachineId(0)).unwrap().received;
    let (forged, others): (Vec<_>, Vec<_>) =
        received.iter().partition(|(_, message)| **message == 3_666);
    assert!(forged.len() > 40 && others.len() > 40);
    let by_n1 = |(from, message): &&(NodeId, Signed<u64>)| {
        // n2 and n3 forward the forged message unchanged, with the signature of n1.
        *from == NodeId(1) || message.by() == NodeId(1)
    };
    assert!(forged.iter().all(by_n1));
    let unchanged = |(from, message): &(NodeId, Signed<u64>)| {
        message.by() == *from && **message / 1_000 == u64::from(from.0)
    };
    assert!(others.into_iter().all(unchanged), "other messages are as they were signed");
}

#[test]
fn rule_9_a_signature_names_the_node_whose_context_made_it() {
    let (run, _) = run_broadcasters(&plan(4, ms(1), 50), true);
    for machine in 0..4 {
        for (_, message) in &run.process(MachineId(machine)).unwrap().received {
            let forged = **message == 3_666;
            let by =
                if forged { NodeId(1) } else { NodeId(u32::try_from(**message / 1_000).unwrap()) };
            assert_eq!(message.by(), by, "no node signs as another, not even a Byzantine one");
        }
    }
}

#[test]
fn rule_10_the_engine_uses_no_file_thread_or_clock() {
    let forbidden =
        ["std::fs", "std::thread", "std::time", "std::env", "std::net", "std::io", "println!"];
    let mut files = 0;
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut folders = vec![root.join("src"), root.join("checkers/src")];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                folders.push(path);
                continue;
            }
            files += 1;
            let text = fs::read_to_string(&path).unwrap();
            // The orphan rule keeps these conversions beside `Time`. Only protocols call them.
            let allowed = if path.ends_with("values/std_time.rs") { "std::time" } else { "" };
            let found = forbidden.iter().find(|word| **word != allowed && text.contains(**word));
            assert_eq!(found, None, "{}", path.display());
        }
    }
    assert!(files > 20);
}

#[test]
fn rule_10_the_engine_has_few_dependencies() {
    let manifest = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    let text = fs::read_to_string(manifest).unwrap();
    let dependencies = text.split("[dependencies]").nth(1).unwrap().split('[').next().unwrap();
    let names: Vec<&str> = dependencies
        .lines()
        .filter_map(|line| line.split(['.', ' ']).next())
        .filter(|name| !name.is_empty())
        .collect();
    // `erased-serde` and `serde` are optional, and only used to read configs. The last two are parts of this crate
    // that are compiled separately.
    let expected =
        ["erased-serde", "libm", "rand_chacha", "rand_core", "serde", "sim-checkers", "sim-derive"];
    assert_eq!(names, expected);
}
