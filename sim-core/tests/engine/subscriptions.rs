//! Tests which steps a checker with a subscription observes.

use std::cell::RefCell;
use std::rc::Rc;

use sim_core::check::{Aspect, Invariant, Step, Subscription};
use sim_core::client::SingleReplyClient;
use sim_core::internal::client::ScriptedTask;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::internal::trace::{TraceEvent, TraceObserver};
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::protocol::{Cluster, Never};
use sim_core::{Context, Duration, MachineId, NodeId, Protocol, RequestId, Time};

/// Counts ticks of 10 ns. It writes a record on the third, and halts on the fifth.
#[derive(Debug)]
struct Ticker(u64);

impl Protocol for Ticker {
    type Config = ();
    type Message = Never;
    type Timer = ();
    type Request = ();
    type Reply = ();
    type Record = ();

    const ASPECTS: &'static [Aspect<Self>] =
        &[Aspect::new("constant", |_| 0), Aspect::new("half", |node| node.0 / 2)];

    fn new(_: NodeId, _: &Cluster<()>) -> Self {
        Self(0)
    }

    fn on_start(&mut self, cx: &mut Context<Self>) {
        cx.set_timer((), Duration::from_nanos(10));
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, (): ()) {
        self.0 += 1;
        self.on_start(cx);
        match self.0 {
            3 => cx.write(()),
            5 => cx.halt(),
            _ => {}
        }
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, (): ()) {
        cx.reply(id, ());
    }

    fn on_message(&mut self, _: &mut Context<Self>, _: NodeId, message: Never) {
        match message {}
    }
}

/// Records the times of the steps and requests that it observes.
struct Recorder(Subscription, Rc<RefCell<Vec<u64>>>);

impl Invariant<Ticker> for Recorder {
    fn subscription(&self) -> Subscription {
        self.0
    }

    fn observe(&mut self, step: &Step<'_, Ticker>) -> Result<(), String> {
        self.1.borrow_mut().push(step.time.as_nanos());
        Ok(())
    }

    fn requested(&mut self, time: Time, _: NodeId, _: RequestId, (): &()) {
        self.1.borrow_mut().push(time.as_nanos());
    }
}

struct SilentTrace;

impl TraceObserver<Ticker, SingleReplyClient<Ticker>> for SilentTrace {
    fn happened(&mut self, _: Time, _: &TraceEvent<'_, Ticker, SingleReplyClient<Ticker>>) {}
}

/// Returns what the last of `checkers` observes in a run with a request at 15 ns and a restart at 60 ns.
fn observed(subscription: Subscription, checkers: usize, traced: bool) -> Vec<u64> {
    let mut plan = Plan::calm(1, Time::from_nanos(75));
    let kind = FaultKind::Restart { machines: vec![MachineId(0)] };
    plan.faults.push(Fault::new(Time::from_nanos(60), None, kind));
    let mut setup = SimulationSetup::new(1, plan, Cluster::new(vec![()]));
    setup.script.push(ScriptedTask {
        at: Time::from_nanos(15),
        through: NodeId(0),
        task: (),
        expect: None,
    });
    let mut times = Rc::default();
    for _ in 0..checkers {
        times = Rc::default();
        setup.invariants.push(("recorder", Box::new(Recorder(subscription, Rc::clone(&times)))));
    }
    let mut run = Simulation::<Ticker, SingleReplyClient<Ticker>>::new(setup);
    if traced {
        run.follow(Box::new(SilentTrace));
    }
    run.run();
    RefCell::take(&times)
}

#[test]
fn a_checker_observes_its_changes_and_every_first_or_interrupted_step() {
    let observed = |subscription| observed(subscription, 32, false);
    assert_eq!(observed(Subscription::to(&["constant"])), [0, 50, 60]);
    assert_eq!(observed(Subscription::to(&["constant", "half"])), [0, 20, 40, 50, 60]);
    assert_eq!(observed(Subscription::WRITES), [0, 30, 50, 60]);
    assert_eq!(observed(Subscription::REPLIES), [0, 15, 50, 60]);
    assert_eq!(observed(Subscription::REPLIES.and_requests()), [0, 15, 15, 50, 60]);
}

#[test]
fn a_subscription_that_cannot_be_used_hides_nothing() {
    let all = [0, 10, 15, 15, 20, 30, 40, 50, 60, 70];
    assert_eq!(observed(Subscription::EVERYTHING, 1, false), all);
    assert_eq!(observed(Subscription::to(&["half", "unknown"]).and_requests(), 1, false), all);
    assert_eq!(observed(Subscription::WRITES, 33, false), all, "too many checkers");
    assert_eq!(observed(Subscription::WRITES, 1, true), all, "a traced run");
}
