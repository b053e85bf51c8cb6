//! A primary-backup register and its test environment.

pub(super) use std::cell::RefCell;
pub(super) use std::rc::Rc;

pub(super) use sim_core::chance::{DelayDistribution, Probability};
pub(super) use sim_core::check::{Invariant, Step};
pub(super) use sim_core::client::SingleReplyClient;
use sim_core::internal::check::Violation;
pub(super) use sim_core::internal::client::ScriptedTask;
pub(super) use sim_core::internal::events::{Event, Observer, ObserverAdapter};
pub(super) use sim_core::internal::fault::{DiskFault, Fault, FaultKind};
pub(super) use sim_core::internal::plan::{Endpoint, LinkSettings, Plan};
pub(super) use sim_core::internal::{Simulation, SimulationSetup};
pub(super) use sim_core::protocol::{Cluster, MessageKindId, RecoveredRecords};
use sim_core::report::{Evidence, FailureKind};
pub(super) use sim_core::{Context, Duration, MachineId, NodeId, Protocol, RequestId, Time};

use super::super::{TextTrace, build_header};
pub(super) use sim_run::process::log_capture::capture;
use sim_run::report::{DetectionPoint, RunReport};
pub(super) use sim_run::trace::descriptions::headline;
use sim_run::trace::named_environment::EnvironmentWithNames;
use sim_run::trace::run_trace::TraceRecorder;
pub(super) use sim_run::trace::text_trace_options::{StateFilter, TextTraceOptions};
use sim_run::trace::trace_buffer::TextCapture;
pub(super) use sim_text::names::NodeNames;

#[derive(Debug)]
pub(super) struct PrimaryBackupRegister {
    me: NodeId,
    value: u64,
    copies: usize,
    asked: Option<RequestId>,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) enum Message {
    Copy { value: u64 },
    Copied { value: u64 },
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) enum Timer {
    Again,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(super) enum Request {
    Put(u64),
    Get,
}

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub(super) struct Value(u64);

const PRIMARY: NodeId = NodeId(0);

impl Protocol for PrimaryBackupRegister {
    type Config = ();
    type Message = Message;
    type Timer = Timer;
    type Request = Request;
    type Reply = u64;
    type Record = Value;

    fn new(me: NodeId, _: &Cluster<()>) -> Self {
        Self { me, value: 0, copies: 0, asked: None }
    }

    fn restore(&mut self, found: RecoveredRecords<Value>) {
        tracing::warn!("was down");
        self.value = found.records().last().map_or(0, |Value(value)| value);
    }

    fn on_message(&mut self, cx: &mut Context<Self>, from: NodeId, message: Message) {
        match message {
            Message::Copy { value } => {
                self.value = value;
                cx.persist(Value(value));
                cx.send(from, Message::Copied { value });
            }
            Message::Copied { value } => {
                self.copies += 1;
                if self.copies == 1
                    && let Some(id) = self.asked.take()
                {
                    tracing::info!(node = %self.me, value, "a majority has it");
                    cx.reached("copied");
                    cx.cancel_timer(Timer::Again);
                    cx.reply(id, value);
                }
            }
        }
    }

    fn on_timer(&mut self, cx: &mut Context<Self>, _: Timer) {
        cx.broadcast(Message::Copy { value: self.value });
        cx.set_timer(Timer::Again, Duration::from_millis(30));
    }

    fn on_request(&mut self, cx: &mut Context<Self>, id: RequestId, request: Request) {
        match request {
            _ if self.me != PRIMARY => cx.redirect(id, Some(PRIMARY)),
            Request::Get => cx.reply(id, self.value),
            Request::Put(value) => {
                (self.value, self.copies, self.asked) = (value, 0, Some(id));
                cx.persist(Value(value));
                cx.broadcast(Message::Copy { value });
                cx.set_timer(Timer::Again, Duration::from_millis(30));
            }
        }
    }

    fn kind(message: &Message) -> MessageKindId {
        MessageKindId(u8::from(matches!(message, Message::Copied { .. })))
    }

    fn role(&self) -> &'static str {
        match (self.me, self.asked) {
            (PRIMARY, Some(_)) => "busy",
            (PRIMARY, None) => "primary",
            _ => "backup",
        }
    }
}

/// An invariant that is violated when a node stores the value 13, which lets a test cause a violation on demand.
pub(super) struct ForbiddenValueInvariant;

impl Invariant<PrimaryBackupRegister> for ForbiddenValueInvariant {
    fn observe(&mut self, step: &Step<'_, PrimaryBackupRegister>) -> Result<(), String> {
        match step.state {
            Some(PrimaryBackupRegister { value: 13, .. }) => Err(format!(
                "{} stores 13, which no node may store, and which no client that knows the rules of \
                 this register would ever have asked it to store.",
                step.node
            )),
            _ => Ok(()),
        }
    }
}

pub(super) type RegisterClient = SingleReplyClient<PrimaryBackupRegister>;

pub(super) fn ms(millis: u64) -> Time {
    Time::ZERO + Duration::from_millis(millis)
}

/// Returns an environment with three nodes and fixed latencies, in which a run lasts 100 ms.
pub(super) fn plan() -> Plan {
    let mut plan = Plan::calm(3, ms(100));
    plan.network.link.latency = DelayDistribution::Fixed(Duration::from_millis(2));
    plan.disk.fsync = DelayDistribution::Fixed(Duration::from_millis(1));
    plan
}

pub(super) fn fault(at: u64, until: Option<u64>, kind: FaultKind) -> Fault {
    Fault::new(ms(at), until.map(ms), kind)
}

pub(super) fn machines(numbers: &[u32]) -> Vec<Endpoint> {
    numbers.iter().map(|&number| Endpoint::Machine(MachineId(number))).collect()
}

pub(super) fn scripted_request(at: u64, through: u32, task: Request) -> ScriptedTask<Request, u64> {
    ScriptedTask { at: ms(at), through: NodeId(through), task, expect: None }
}

/// Runs the script and returns the text trace.
pub(super) fn run(
    plan: Plan,
    script: Vec<ScriptedTask<Request, u64>>,
    options: TextTraceOptions,
) -> String {
    run_as(&NodeNames::letters(3), plan, script, options)
}

pub(super) fn run_as(
    names: &NodeNames,
    plan: Plan,
    script: Vec<ScriptedTask<Request, u64>>,
    options: TextTraceOptions,
) -> String {
    render(names, plan.clone(), &plan, script, options, None)
}

/// Runs the script and returns the text trace. If `complaint` is set, it is reported at the end of the trace as a
/// violation found by a history checker.
pub(super) fn render(
    names: &NodeNames,
    plan: Plan,
    base: &Plan,
    script: Vec<ScriptedTask<Request, u64>>,
    options: TextTraceOptions,
    complaint: Option<&str>,
) -> String {
    let _listening = capture(tracing::Level::TRACE);
    let scripted = plan.clients.count..u32::MAX;
    let environment = EnvironmentWithNames::drawn(names, plan.clone());
    let whole = TextCapture { options: &options, notable: None };
    let recorder = TraceRecorder::for_text_trace(environment, &[], &whole);
    let recorder = Rc::new(RefCell::new(recorder));
    let cluster = Cluster::new(vec![(); plan.nodes as usize]);
    let mut setup = SimulationSetup::<PrimaryBackupRegister, RegisterClient>::new(7, plan, cluster);
    setup.script = script;
    setup.invariants = vec![("no_thirteen", Box::new(ForbiddenValueInvariant))];
    let mut simulation = Simulation::new(setup);
    simulation.follow(Box::new(ObserverAdapter(Rc::clone(&recorder))));
    simulation.run();
    let at_end = complaint.map(|says| simulation.violation_at_end("linearizable", says.into()));
    let violation = simulation.violation().cloned().or(at_end);
    let mut report = RunReport {
        ended: simulation.now(),
        counters: simulation.counters().clone(),
        ..RunReport::example(&[], None)
    };
    if let Some(Violation { property, time, event, machine, message }) = violation {
        report.detected = DetectionPoint { time, event, machine };
        report.results.push((property, Evidence::new(FailureKind::WrongReply, message).into()));
    }
    let mut output = Vec::new();
    drop(simulation);
    let recorder = Rc::into_inner(recorder).expect("the simulation is gone").into_inner();
    let (trace_buffer, environment) = &recorder.into_lines();
    let (options, opening) = (&options, build_header(7, environment, base, ("", &[])));
    let text_trace = TextTrace {
        trace_buffer,
        environment,
        options,
        opening,
        messages: &[],
        expected_violations: &[],
        expected_points: std::collections::BTreeMap::new(),
        scripted,
        late_clients: std::collections::BTreeSet::new(),
        offending: complaint
            .map(sim_run::trace::named_operations::operations_in)
            .unwrap_or_default(),
    };
    text_trace
        .render(&text_trace.select(&report), &report, &mut output)
        .expect("writing to a vector cannot fail");
    String::from_utf8(output).expect("the trace is UTF-8")
}

/// Runs the script and returns one line per event.
pub(super) fn headlines(plan: Plan, script: Vec<ScriptedTask<Request, u64>>) -> Vec<String> {
    #[derive(Default)]
    struct EventLineCollector(Rc<RefCell<Vec<String>>>);

    impl Observer for EventLineCollector {
        fn happened(&mut self, _: Time, event: &Event<'_>) {
            self.0.borrow_mut().push(headline(event));
        }
    }

    let lines = EventLineCollector::default();
    let kept = Rc::clone(&lines.0);
    let cluster = Cluster::new(vec![(); plan.nodes as usize]);
    let mut setup = SimulationSetup::<PrimaryBackupRegister, RegisterClient>::new(7, plan, cluster);
    setup.script = script;
    let mut simulation = Simulation::new(setup);
    simulation.follow(Box::new(ObserverAdapter(lines)));
    simulation.run();
    kept.take()
}

/// Strips ANSI colour codes.
pub(super) fn without_colors(text: &str) -> String {
    let mut plain = String::new();
    for (place, piece) in text.split("\x1b[").enumerate() {
        let piece = match piece.split_once('m') {
            Some((_, rest)) if place > 0 => rest,
            _ => piece,
        };
        plain.push_str(piece);
    }
    plain
}
