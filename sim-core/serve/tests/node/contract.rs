//! Compares real nodes with the engine.

use std::cell::RefCell;
use std::io;
use std::rc::Rc;
use std::sync::Mutex;
use std::thread::{self, ThreadId};

use sim_core::client::SingleReplyClient;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::plan::Plan;
use sim_core::internal::trace::{TraceEvent, TraceObserver};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::Cluster;
use sim_core::{Duration, NodeId, Time};
use sim_serve::Outcome;

use crate::script::Action::{self, *};
use crate::script::Script;
use crate::{Machines, ask, state};

/// Requests for the first of two nodes. Each step follows from the previous one, or from inputs that gather during a
/// flush, so their order does not depend on how long anything takes.
fn requests() -> [Vec<Action>; 2] {
    let (at_once, never) = (Duration::ZERO, Duration::from_secs(3_600));
    let answer = vec![Write(5), Flush, Checkpoint(vec![6, 7]), Flush, Broadcast(vec![Reply])];
    [
        vec![
            Write(1),
            // This message and the timers are due during the flush, and have to wait for the effects after it.
            Send(0, vec![CancelTimer(13)]),
            SetTimer(10, never),
            SetTimer(11, at_once),
            SetTimer(12, at_once),
            SetTimer(13, at_once),
            SetTimer(14, at_once),
            SetTimer(10, at_once),
            SetTimer(11, never),
            Sync(1),
            Write(2),
            Flush,
            CancelTimer(14),
            Multicast(vec![1], answer),
        ],
        vec![Sync(2), Write(3), Sync(3), Flush, Send(1, vec![Send(0, vec![Flush, Reply])])],
    ]
}

/// The effects of each node, with an empty line for each input.
#[derive(Default)]
struct Steps([Vec<String>; 2]);

impl TraceObserver<Script, SingleReplyClient<Script>> for Steps {
    fn happened(&mut self, _: Time, what: &TraceEvent<'_, Script, SingleReplyClient<Script>>) {
        match what {
            TraceEvent::Input { machine, .. } => self.0[machine.index()].push(String::new()),
            TraceEvent::Effect { machine, effect } => {
                self.0[machine.index()].push(format!("{effect:?}"));
            }
            _ => {}
        }
    }
}

fn simulated_steps() -> [Vec<String>; 2] {
    let mut plan = Plan::calm(2, Time::ZERO + Duration::from_secs(2));
    plan.network.link.latency = Duration::ZERO.into();
    plan.disk.fsync = Duration::from_millis(2).into();
    let mut setup = SimulationSetup::new(1, plan, Cluster::new(vec![(); 2]));
    for (second, task) in (0..).zip(requests()) {
        let at = Time::ZERO + Duration::from_secs(second);
        setup.script.push(ScriptedTask { at, through: NodeId(0), task, expect: None });
    }
    let steps = Rc::new(RefCell::new(Steps::default()));
    let mut simulation = Simulation::<Script, SingleReplyClient<Script>>::new(setup);
    simulation.follow(Box::new(Rc::clone(&steps)));
    simulation.run();
    steps.take().0
}

/// The log of all tests, with the thread of each line.
static LOG: Mutex<Vec<(ThreadId, String)>> = Mutex::new(Vec::new());

struct LogWriter;

impl io::Write for LogWriter {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let entry = (thread::current().id(), String::from_utf8_lossy(line).trim().to_owned());
        LOG.lock().expect("no writer has panicked").push(entry);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn the_same_inputs_have_the_same_effects_in_the_same_order() {
    let log = tracing_subscriber::fmt().without_time().with_target(false).with_writer(|| LogWriter);
    log.with_max_level(tracing::Level::TRACE).init();
    let machines = Machines::new(2);
    let nodes = [machines.start(0), machines.start(1)];
    for request in requests() {
        assert_eq!(ask(&nodes[0], &request).await, Outcome::Ok(NodeId(0)));
    }
    for (node, simulated) in nodes.iter().zip(simulated_steps()) {
        let thread = node.inspect(|_| thread::current().id()).await.unwrap();
        let log = LOG.lock().unwrap().clone();
        let lines = log.iter().filter(|(writer, _)| *writer == thread);
        let real = lines.filter_map(|(_, line)| match line.split_once(' ') {
            Some(("TRACE", step)) => Some(step.strip_prefix("effect: ").unwrap_or_default()),
            _ => None,
        });
        assert_eq!(Vec::from_iter(real), simulated);
        assert!(simulated.len() > 8, "{simulated:?}");
    }
}

#[tokio::test]
async fn each_start_has_new_random_numbers_a_later_clock_and_no_injected_faults() {
    let machines = Machines::new(1);
    let node = machines.start(0);
    ask(&node, &[Reply]).await;
    let first = state(&node).await;
    drop(node);
    let second = state(&machines.restart(0)).await;
    let mut random = [first.random, second.random].concat();
    random.sort_unstable();
    random.dedup();
    assert_eq!(random.len(), 5);
    assert!(first.started < second.started);
    assert!(!first.was_buggified && !second.was_buggified);
}
