//! The simulation: one run, from its first event to its last.
//!
//! A [`Simulation`] owns the clock, the event queue, the network, the nodes and the clients, and calls the protocol's
//! handlers. It can be restarted to reuse its buffers for many runs (rule 12 in the crate docs). It uses no threads or
//! real clocks, and is independent of any particular protocol (rule 10 in the crate docs).

mod clients;
mod corrupt;
mod deadlines;
mod disks;
mod faults;
mod lifecycle;
mod messages;
mod postpone;
mod properties;
mod reseed;
mod setup;
mod state;
mod step;
mod swap;
mod traps;
mod unplanned;

use std::mem::{swap, take};
use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::check::{Violation, builtin};
use crate::contract::client::{Answer, Client, NoClient, Scripted};
use crate::contract::context::{Context, Effect};
use crate::contract::protocol::{Cluster, Protocol, Tag};
use crate::environment::adversary::Forge;
use crate::environment::network::Link;
use crate::environment::world::{Traffic, World};
use crate::observe::history::History;
use crate::observe::trace::{Trace, TraceEvent};
use crate::run::counters::Counters;
use crate::run::node::{Input, Node, Status};
use crate::run::queue::{ArrivalNumber, Queue};
use crate::run::scheduler::DelayPredicate;
use crate::run::timers::{Deadline, TimerEntryAction};
use crate::values::hash::content;
use crate::values::id::{ClientId, NodeId, RequestId, Seat};
use crate::values::time::{Duration, Time};

use clients::ClientState;
use properties::Properties;
use state::{InitialEvent, RunState};

pub use reseed::Reseed;
pub use setup::{Setup, Workload};

/// One run of a protocol and its clients.
///
/// ```
/// use sim_core::world::World;
/// use sim_core::{Cluster, Duration, Seat, Setup, Simulation, Time};
/// # use sim_core::example::Highest;
///
/// let world = World::calm(3, Time::ZERO + Duration::from_secs(1));
/// let cluster = Cluster::new(vec![Duration::from_millis(10); 3]);
/// let mut run: Simulation<Highest> = Simulation::new(Setup::new(1, world, cluster));
/// run.run();
/// assert_eq!(run.violation(), None);
/// assert_eq!(run.now(), Time::ZERO + Duration::from_secs(1));
/// assert_eq!(run.counters().timers, 300);
/// assert_eq!(run.process(Seat(2)).map(|node| node.seen), Some(0), "there was no request");
/// ```
pub struct Simulation<P: Protocol, C: Client<P> = NoClient> {
    /// Everything that does not depend on the types of the protocol.
    state: RunState,
    cluster: Cluster<P::Config>,
    upgrades: Vec<P::Config>,
    queue: Queue<Event<P>>,
    nodes: Vec<Node<P>>,
    clients: Vec<ClientState<P, C>>,
    workload: Option<std::rc::Rc<Workload<C::Task>>>,
    script: Vec<Scripted<C::Task, C::Told>>,
    history: History<C::Asked, C::Told>,
    /// The context that handlers run in. Each step takes it out, so that the recorded effects can be applied without
    /// copying them. It stays `None` if a step panics (rule 12 in the crate docs).
    cx: Option<Box<Context<P>>>,
    /// Unused effect buffers, kept to avoid allocations.
    spare: Vec<Vec<Effect<P>>>,
    /// The messages that link faults are holding back, oldest first.
    held: Vec<(Link, Event<P>)>,
    properties: Properties<P>,
    trace: Option<Box<dyn Trace<P, C>>>,
    forgeries: Vec<(&'static str, Forge<P>)>,
    /// The adversarial scheduler and the delay that it imposes, if one is configured.
    scheduler: Option<(DelayPredicate<P>, Duration)>,
    /// The kind of input that caused the current step. Only recorded if a `Decider` or a fault trigger needs it.
    cause: Option<unplanned::InputKind<P::Timer>>,
}

// An explicit tag is cheaper to read than one stored in the niche of a message.
#[repr(u8)]
enum Event<P: Protocol> {
    Message { from: Seat, to: Seat, hash: u64, message: P::Message },
    // A message that the scheduler or a busy receiver may still delay on arrival.
    Scheduled { from: Seat, to: Seat, hash: u64, message: P::Message },
    Timer { seat: Seat, slot: u32 },
    Durable { seat: Seat, incarnation: u32, upto: u64 },
    Synced { seat: Seat, incarnation: u32, upto: u64, tag: Tag },
    Request { from: ClientId, to: Seat, id: RequestId, hash: u64, request: P::Request },
    // A request that has reached the front of its node's processing queue.
    Turn { from: ClientId, to: Seat, id: RequestId, request: P::Request },
    Answer { from: Seat, id: RequestId, hash: u64, answer: Answer<P::Reply> },
    ClientTimer { client: ClientId },
    Arrival { client: ClientId },
    Scripted { line: u32 },
    FaultBegins { fault: u32 },
    FaultEnds { fault: u32 },
    TrapSet { trap: u32 },
    Start { seat: Seat },
    CrashOver { seat: Seat, crash: u32 },
    Reseed { seed: u64 },
}

/// The kinds of events in the fingerprint. Recorded runs depend on these numbers.
#[derive(Clone, Copy)]
enum FingerprintTag {
    Message = 1,
    Timer = 2,
    Durable = 3,
    Synced = 4,
    Request = 5,
    Answer = 6,
    ClientTimer = 7,
    Arrival = 8,
    Scripted = 9,
    FaultBegins = 10,
    FaultEnds = 11,
    Start = 12,
    Crash = 13,
    CrashOver = 14,
    PutOff = 15,
    TrapSet = 16,
    Turn = 17,
}

impl<P: Protocol, C: Client<P>> Simulation<P, C> {
    /// Creates a simulation that is ready to process its first event.
    ///
    /// # Panics
    ///
    /// If the number of configs in the cluster differs from the number of nodes in `setup.world`.
    #[must_use]
    pub fn new(mut setup: Setup<P, C>) -> Self {
        let reseeds = take(&mut setup.reseeds);
        let mut simulation = Self::without_buffers(setup);
        simulation.prepare(&reseeds);
        simulation
    }

    /// Starts another run, reusing the buffers of the previous one. Any attached trace is removed.
    ///
    /// ```
    /// use sim_core::Simulation;
    /// # use sim_core::example::asking;
    ///
    /// # let setup = asking(&[7]);
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// let first = run.fingerprint();
    /// # let setup = asking(&[7]);
    /// run.restart(setup);
    /// run.run();
    /// assert_eq!(run.fingerprint(), first, "the same build, world and seed (rule 11)");
    /// ```
    ///
    /// # Panics
    ///
    /// If the number of configs in the cluster differs from the number of nodes in `setup.world`, or if the network
    /// settings name an unknown scheduler.
    pub fn restart(&mut self, mut setup: Setup<P, C>) {
        let reseeds = take(&mut setup.reseeds);
        let mut next = Self::without_buffers(setup);
        next.reuse_buffers(self);
        *self = next;
        self.prepare(&reseeds);
    }

    /// Creates a simulation that has no nodes, clients or events yet.
    #[inline(never)]
    fn without_buffers(setup: Setup<P, C>) -> Self {
        let scheduler = postpone::scheduler_of(&setup.world, &setup.schedulers);
        Self {
            state: RunState::new(
                setup.seed,
                setup.world,
                setup.cluster.size(),
                setup.reply_within,
                setup.decider,
            ),
            cluster: setup.cluster,
            upgrades: setup.upgrades,
            queue: Queue::new(),
            nodes: Vec::new(),
            clients: Vec::new(),
            workload: setup.workload,
            script: setup.script,
            history: History::default(),
            cx: None,
            spare: Vec::new(),
            held: Vec::new(),
            properties: Properties::new(setup.invariants, setup.goals),
            trace: None,
            forgeries: setup.forgeries,
            scheduler,
            cause: None,
        }
    }

    /// Takes over the buffers of an earlier run, unless it panicked (rule 12 in the crate docs).
    /// [`prepare`](Self::prepare) empties them.
    fn reuse_buffers(&mut self, last: &mut Self) {
        if last.state.poisoned {
            return;
        }
        self.state.reuse_buffers(&mut last.state);
        swap(&mut self.queue, &mut last.queue);
        swap(&mut self.nodes, &mut last.nodes);
        swap(&mut self.clients, &mut last.clients);
        swap(&mut self.history, &mut last.history);
        swap(&mut self.cx, &mut last.cx);
        swap(&mut self.spare, &mut last.spare);
        swap(&mut self.held, &mut last.held);
    }

    /// Empties the buffers, creates the nodes and clients, and queues the first events.
    #[inline(never)]
    fn prepare(&mut self, reseeds: &[Reseed]) {
        self.queue.clear(self.state.world.seeded_ties.then_some(self.state.keys.ties));
        let cx = self.cx.get_or_insert_with(|| Box::new(Context::new(NodeId(0), 0)));
        cx.resize(self.state.world.nodes);
        cx.disarm_all();
        cx.choices_mut().decided_by(None, Seat(0));
        self.held.clear();
        self.history.clear();
        for (name, within, goal) in &self.properties.goals {
            self.state.deadlines.watch(name, *within, goal.must_last());
        }
        self.arm_traps();
        self.reset_machines();
        self.plan_reseeds(reseeds);
        self.queue_initial_events();
    }

    /// Sets the capacity limits of links and nodes. Call this before the first event, because it does not affect
    /// messages that are already in flight.
    pub fn limit(&mut self, traffic: Traffic) {
        self.state.network.limit(traffic);
    }

    /// Makes a request that arrives at a busy client wait until the client is free, and measures its latency from then.
    /// The first release behaved this way, so this is needed to replay the runs that it recorded.
    pub const fn begin_when_free(&mut self) {
        self.state.begins_when_free = true;
    }

    /// Replaces one reply in this run with a different reply that was given earlier to the same kind of request. The
    /// node still counts as correct, so some property should report a violation. If none does, replies of that kind are
    /// not being checked.
    ///
    /// ```
    /// use sim_core::Simulation;
    /// # use sim_core::example::asking;
    ///
    /// # let setup = asking(&[7]);
    /// let mut run = Simulation::new(setup);
    /// run.swap_a_reply();
    /// run.run();
    /// assert_eq!(run.swapped(), None, "there was no other reply");
    /// ```
    pub fn swap_a_reply(&mut self) {
        self.state.swap_a_reply();
        self.update_hooks();
    }

    /// If [`swap_a_reply`](Self::swap_a_reply) has replaced a reply, returns the kind of request that it answered.
    #[must_use]
    pub fn swapped(&self) -> Option<&str> {
        self.state.swap.as_ref()?.done()
    }

    /// Attaches a [`Trace`] that observes the rest of the run, replacing any previous one.
    pub fn follow(&mut self, trace: Box<dyn Trace<P, C>>) {
        self.trace = Some(trace);
        self.update_hooks();
    }

    /// Runs to the end, or to the first violation. A panic in a handler is a violation too.
    ///
    /// ```
    /// use sim_core::check::builtin;
    /// use sim_core::Simulation;
    /// # let mut setup = sim_core::example::asking(&[]);
    ///
    /// setup.workload = Some(std::rc::Rc::new(|_, _| panic!("the workload has a bug")));
    /// setup.world.clients.count = 1;
    /// let mut run = Simulation::new(setup);
    /// run.run();
    /// assert_eq!(run.violation().map(|violation| violation.property), Some(builtin::NO_PANIC));
    /// ```
    pub fn run(&mut self) {
        while self.run_some(u64::MAX) {}
    }

    /// Processes at most `events` events, and returns whether the run is unfinished. This lets a caller report the
    /// progress of a long run, or abandon it.
    ///
    /// ```
    /// # use sim_core::{Simulation, example::asking};
    /// # let mut run = Simulation::new(asking(&[7]));
    /// let mut parts = 1;
    /// while run.run_some(3) {
    ///     parts += 1;
    /// }
    /// assert_eq!(parts, run.counters().events / 3 + 1);
    /// # let mut whole = Simulation::new(asking(&[7]));
    /// # whole.run();
    /// assert_eq!(run.fingerprint(), whole.fingerprint());
    /// ```
    pub fn run_some(&mut self, events: u64) -> bool {
        let part = || {
            for _ in 0..events {
                if !self.next_event() {
                    self.finish();
                    return false;
                }
            }
            true
        };
        catch_unwind(AssertUnwindSafe(part)).unwrap_or_else(|panic| {
            let message = self.state.panicked(&*panic);
            self.violate(builtin::NO_PANIC, self.state.running, message);
            false
        })
    }

    /// The time of the last event, or the end of the run once it has been reached.
    #[must_use]
    pub const fn now(&self) -> Time {
        self.state.now
    }

    /// The first violation, if there is one. It ends the run.
    #[must_use]
    pub const fn violation(&self) -> Option<&Violation> {
        self.state.violation.as_ref()
    }

    /// Creates a violation with the timestamp of the end of the run, for checks of the whole history.
    ///
    /// ```
    /// use sim_core::check::linearizable::{Checker, Verdict};
    /// # use sim_core::{Duration, Simulation, Time, example::{MaxRegister, asking}};
    /// # let mut run = Simulation::new(asking(&[7, 3]));
    /// # run.run();
    ///
    /// let verdict = Checker::<MaxRegister>::new(1_000).check(run.history());
    /// let Verdict::Violated(found) = verdict else { panic!("n1 has not received 7 yet") };
    /// let violation = run.violation_at_end("linearizable", found.to_string());
    /// assert_eq!(violation.time, Time::ZERO + Duration::from_millis(100));
    /// ```
    #[must_use]
    pub const fn violation_at_end(&self, property: &'static str, message: String) -> Violation {
        Violation {
            property,
            time: self.state.now,
            event: self.state.counters.events,
            seat: None,
            message,
        }
    }

    /// The operations of the clients, with their results.
    #[must_use]
    pub const fn history(&self) -> &History<C::Asked, C::Told> {
        &self.history
    }

    /// When the request for an operation arrived. This is earlier than its invocation if the client was busy.
    ///
    /// # Panics
    /// If the history has no such operation.
    #[must_use]
    pub fn arrived(&self, operation: usize) -> Time {
        let arrived = self.state.arrived_early(operation);
        arrived.unwrap_or_else(|| self.history.operations()[operation].invoked.time)
    }

    /// The arrival times of the requests that are still queued at busy clients.
    pub fn waiting(&self) -> impl Iterator<Item = Time> + '_ {
        self.clients.iter().flat_map(ClientState::waiting)
    }

    /// Counters of events, messages and faults.
    #[must_use]
    pub const fn counters(&self) -> &Counters {
        &self.state.counters
    }

    /// When each coverage point was first reached, in the same order as [`reached`](field@Counters::reached).
    #[must_use]
    pub fn first_reached(&self) -> &[Time] {
        &self.state.firsts
    }

    /// The hash over all events so far (rule 11 in the crate docs).
    #[must_use]
    pub const fn fingerprint(&self) -> u64 {
        self.state.fingerprint.value()
    }

    /// Returns the process on a machine, or `None` if no process is running there.
    ///
    /// ```
    /// # use sim_core::{Seat, Simulation, example::asking};
    /// # let mut run = Simulation::new(asking(&[7]));
    /// assert!(run.process(Seat(2)).is_none(), "nothing has happened yet");
    /// run.run();
    /// assert_eq!(run.process(Seat(2)).map(|node| node.seen), Some(7));
    /// ```
    ///
    /// # Panics
    ///
    /// If there is no such machine.
    #[must_use]
    pub fn process(&self, seat: Seat) -> Option<&P> {
        self.nodes[seat.index()].process.as_ref()
    }

    /// Iterates over the processes that are running or paused, ordered by machine.
    pub fn processes(&self) -> impl Iterator<Item = &P> {
        self.nodes[..self.state.world.seats() as usize]
            .iter()
            .filter_map(|node| node.process.as_ref())
    }

    /// Returns the status of a machine, such as up, paused or down.
    ///
    /// # Panics
    ///
    /// If there is no such machine.
    #[must_use]
    pub fn status(&self, seat: Seat) -> Status {
        self.nodes[seat.index()].status
    }

    /// The environment of this run.
    #[must_use]
    pub const fn world(&self) -> &World {
        &self.state.world
    }

    #[cold]
    fn arm_traps(&mut self) {
        self.state.arm_traps();
        self.update_hooks();
    }

    /// Recomputes the flags that let steps and messages skip the hooks that nothing uses.
    fn update_hooks(&mut self) {
        let Self { state, properties, .. } = self;
        let (traced, decided) = (self.trace.is_some(), state.decider.is_some());
        let checked = !properties.invariants.is_empty() || !properties.goals.is_empty();
        state.intercepted =
            decided || state.armed.watch_steps || state.adversaries > 0 || state.swap.is_some();
        state.inputs_observed =
            traced || state.intercepted || !properties.input_observers.is_empty();
        state.observed = traced || checked || state.armed.watch_roles;
        state.network.set_inspected(
            traced || decided || state.armed.watch_messages || self.scheduler.is_some(),
        );
    }

    fn reset_machines(&mut self) {
        let seats = self.state.world.seats();
        self.nodes.truncate(seats as usize);
        for seat in (0..seats).map(Seat) {
            let identity = self.state.world.identity(seat);
            let clock = self.state.clock(seat);
            match self.nodes.get_mut(seat.index()) {
                Some(node) => node.reset(identity, clock),
                None => self.nodes.push(Node::new(identity, clock)),
            }
        }
        self.create_clients();
    }

    fn queue_initial_events(&mut self) {
        self.state.queue_initial_events(&mut |at, planned| {
            let event = match planned {
                InitialEvent::FaultBegins(fault) => Event::FaultBegins { fault },
                InitialEvent::FaultEnds(fault) => Event::FaultEnds { fault },
                InitialEvent::Start(seat) => Event::Start { seat },
                InitialEvent::TrapSet(trap) => Event::TrapSet { trap },
            };
            self.queue.push_first(at, event);
        });
        self.plan_clients();
    }

    /// Processes the next event, and returns whether there was one.
    ///
    /// ```
    /// # use sim_core::{Duration, Seat, Simulation, Time, example::asking};
    /// # let mut run = Simulation::new(asking(&[7]));
    /// // Step through the run until `n2` has received 7.
    /// while run.process(Seat(2)).is_none_or(|node| node.seen < 7) {
    ///     assert!(run.next_event(), "the run is over");
    /// }
    /// assert_eq!(run.now(), Time::ZERO + Duration::from_millis(11));
    /// ```
    #[inline(always)]
    pub fn next_event(&mut self) -> bool {
        if self.state.violation.is_some() {
            return false;
        }
        let Some(popped) = self.queue.pop_until(self.state.world.end) else {
            return false;
        };
        let (time, arrival) = (popped.time, popped.arrival);
        if time != self.state.now {
            (self.state.now, self.state.at_this_instant) = (time, 0);
            if time >= self.state.armed.expires {
                self.arm_traps();
            }
        }
        // Most events are messages, so they are matched first.
        if let Event::Message { .. } = self.queue.peek(&popped) {
            let Event::Message { from, to, hash, message } = self.queue.take(popped) else {
                unreachable!("the event was a message when it was peeked at")
            };
            if self.count_event() {
                self.dispatch_message(from, to, hash, message);
                self.check_goals();
            }
        } else {
            let event = self.queue.take(popped);
            if self.handle_internal(&event, (time, arrival)) {
                return true;
            }
            if self.count_event() {
                self.dispatch(arrival, event);
                self.check_goals();
            }
        }
        if let Some(trace) = &mut self.trace {
            trace.event_over(
                self.state.counters.events,
                self.state.now,
                self.state.fingerprint.value(),
            );
        }
        true
    }

    /// Handles queue entries that are only bookkeeping, and returns `true` for those: a change of seed, or a timer that
    /// was cancelled or postponed. They are neither counted nor traced. A postponed timer is queued again.
    #[inline(always)]
    fn handle_internal(&mut self, event: &Event<P>, due: Deadline) -> bool {
        let action = match *event {
            Event::Timer { seat, slot } => {
                let action = self.nodes[seat.index()].timers.on_due(slot, due);
                if let TimerEntryAction::Later((deadline, arrival)) = action {
                    self.queue.push_as(deadline, arrival, || Event::Timer { seat, slot });
                }
                action
            }
            Event::ClientTimer { client } => self.on_client_timer_due(client, due),
            Event::Reseed { seed } => {
                self.reseed(seed);
                return true;
            }
            _ => return false,
        };

        !matches!(action, TimerEntryAction::Fires)
    }

    // The handlers called from here are `#[inline(never)]`, to leave more registers for the delivery of messages.
    #[inline(always)]
    fn dispatch(&mut self, arrival: ArrivalNumber, event: Event<P>) {
        match event {
            Event::Message { .. } => unreachable!("`next_event` dispatches messages itself"),
            Event::Scheduled { from, to, hash, message } => {
                self.postpone_or_deliver(from, to, hash, message);
            }
            Event::Timer { seat, slot } => {
                self.absorb(FingerprintTag::Timer, seat.0, u64::from(slot));
                count(&mut self.state.counters.timers);
                let due = (self.state.now, arrival);
                self.input(seat, || Input::Timer { slot, due });
            }
            Event::Durable { seat, incarnation, upto } => {
                self.absorb(FingerprintTag::Durable, seat.0, upto);
                self.durable(seat, incarnation, upto);
            }
            Event::Synced { seat, incarnation, upto, tag } => {
                self.absorb(FingerprintTag::Synced, seat.0, tag.0);
                self.synced(seat, incarnation, upto, tag);
            }
            Event::Request { from, to, id, hash, request } => {
                self.absorb(FingerprintTag::Request, to.0, hash);
                self.deliver_request(from, to, id, hash, request);
            }
            Event::Turn { from, to, id, request } => {
                self.absorb(FingerprintTag::Turn, to.0, content(&id));
                self.take_request(from, to, id, request);
            }
            Event::Answer { from, id, hash, answer } => {
                self.absorb(FingerprintTag::Answer, id.client.0, hash);
                self.deliver_answer(from, id, hash, answer);
            }
            Event::ClientTimer { client } => {
                self.absorb(FingerprintTag::ClientTimer, client.0, 0);
                self.client_timer(client, (self.state.now, arrival));
            }
            Event::Arrival { client } => {
                self.absorb(FingerprintTag::Arrival, client.0, 0);
                self.task_arrives(client);
            }
            Event::Scripted { line } => {
                self.absorb(FingerprintTag::Scripted, line, 0);
                self.scripted(line);
            }
            Event::FaultBegins { fault } => {
                self.absorb(FingerprintTag::FaultBegins, fault, 0);
                self.begin_fault(fault);
            }
            Event::FaultEnds { fault } => {
                self.absorb(FingerprintTag::FaultEnds, fault, 0);
                self.end_fault(fault);
            }
            Event::TrapSet { trap } => {
                self.absorb(FingerprintTag::TrapSet, trap, 0);
                self.fire_for_current_role(trap as usize);
            }
            Event::Start { seat } => {
                self.absorb(FingerprintTag::Start, seat.0, 0);
                self.start(seat);
            }
            Event::CrashOver { seat, crash } => {
                self.absorb(FingerprintTag::CrashOver, seat.0, u64::from(crash));
                self.end_unplanned_crash(seat, crash);
            }
            Event::Reseed { .. } => unreachable!("handled as an internal entry"),
        }
    }

    /// Counts an event, and returns whether the run is still within its limits.
    #[inline(always)]
    fn count_event(&mut self) -> bool {
        count(&mut self.state.counters.events);
        // This can only wrap if the limit is `u32::MAX`. With any lower limit, the run stops as soon as it is exceeded.
        self.state.at_this_instant = self.state.at_this_instant.wrapping_add(1);
        let limits = &self.state.world.limits;
        let within = self.state.at_this_instant <= limits.events_at_one_instant
            && self.state.counters.events <= limits.events;
        if !within {
            self.exceed_limits();
        }
        within
    }

    #[cold]
    fn exceed_limits(&mut self) {
        let message = self.state.runaway();
        self.violate(builtin::NO_RUNAWAY, None, message);
    }

    /// Adds an event to the fingerprint (rule 11 in the crate docs).
    #[inline]
    fn absorb(&mut self, what: FingerprintTag, who: u32, content: u64) {
        // Multiplying by an odd constant spreads the tag and ID over all bits, so that a small `content` cannot cancel
        // them out in the XOR.
        let place = ((what as u64) << 32 | u64::from(who)).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        self.state.fingerprint.absorb_both(self.state.now.as_nanos(), place ^ content);
    }

    #[cold]
    fn violate(&mut self, property: &'static str, seat: Option<Seat>, message: String) {
        if self.state.violation.is_some() {
            return;
        }
        let event = self.state.counters.events;
        let violation = Violation { property, time: self.state.now, event, seat, message };
        if let Some(trace) = &mut self.trace {
            trace.happened(self.state.now, &TraceEvent::Violated { violation: &violation });
        }
        self.state.violation = Some(violation);
    }

    /// Passes an event to the attached trace. The event is only constructed if there is a trace.
    #[inline]
    fn emit<'a>(&mut self, what: impl FnOnce() -> TraceEvent<'a, P, C>)
    where
        P: 'a,
        C: 'a,
    {
        if self.trace.is_some() {
            self.emit_to_trace(what);
        }
    }

    #[cold]
    fn emit_to_trace<'a>(&mut self, what: impl FnOnce() -> TraceEvent<'a, P, C>)
    where
        P: 'a,
        C: 'a,
    {
        if let Some(trace) = &mut self.trace {
            trace.happened(self.state.now, &what());
        }
    }
}

/// Increments a counter without an overflow check, which would cost more than the increment. A run of 2⁶⁴ events would
/// take centuries.
const fn count(counter: &mut u64) {
    *counter = counter.wrapping_add(1);
}
