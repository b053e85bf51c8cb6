//! The *start-up* of a run with a compose project or test commands: the servers start in order, `first_` runs, and the
//! smoke tests pass twice.
//!
//! Its length is not known in advance, and no fault may occur in it. It therefore happens outside the engine, within the
//! engine's time 0. Unlike an installation, it depends on the seed, and its processes continue into the run.

use std::cell::{RefCell, RefMut};
use std::net::Ipv4Addr;
use std::rc::{Rc, Weak};
use std::sync::{Arc, Mutex, PoisonError};

use sim_core::internal::check::fail_assertion;
use sim_core::{Duration, NodeId, Time};
use sim_linux::host_cpu_time;
use sim_probe::machine::{FinalCheck, Idleness};
use sim_probe::test_load::MachineTraits;
use sim_text::inputs;

use super::host::{Host, HostInput, HostOutput, SharedHost};
use super::ideal_network::IdealNetwork;
use super::installation::cpu_limit;
use super::plan::dependencies::DependencyGraph;
use super::start_order::{StartOrder, start_limit};
use super::test_run::TestRun;
use super::test_schedule::TestSchedule;
use super::{ConfigError, LaunchPlan};

/// The time that the final check gets beyond the limits of its commands, in which the machines notice each other's progress.
const FINAL_CHECK_MARGIN: Duration = Duration::from_secs(10);

/// How long a smoke test may fail in the start-up. A service often listens before it works.
const SMOKE_LIMIT: Duration = Duration::from_secs(60);
const LONGEST_SMOKE_PHASE: Duration = Duration::from_secs(30 * 86_400);

/// The machines of a run that are waiting for its start-up.
#[derive(Default)]
pub(super) struct BootedMachines(RefCell<Vec<BootedMachine>>);

struct BootedMachine {
    node: NodeId,
    host: Weak<SharedHost>,
    /// Its wall clock at the engine's time 0.
    wall: Time,
}

/// Registers a machine that has booted. If it is the last one, this runs the start-up of them all.
pub(super) fn join(
    waiting: &BootedMachines,
    host: &Rc<SharedHost>,
    wall: Time,
    plans: &[Arc<LaunchPlan>],
    schedule: impl FnOnce() -> Result<TestSchedule, ConfigError>,
) -> Result<(), ConfigError> {
    let (node, mut booted) = (host.borrow().plan.node(), waiting.0.take());
    // A machine that has crashed at time 0 cannot take part.
    if booted.iter().any(|it| it.node == node || it.host.strong_count() == 0) {
        booted.clear();
    }
    booted.push(BootedMachine { node, host: Rc::downgrade(host), wall });
    if booted.len() < plans.len() {
        waiting.0.replace(booted);
        return Ok(());
    }
    booted.sort_by_key(|it| it.node);
    let hosts: Vec<_> = booted.iter().filter_map(|it| it.host.upgrade()).collect();
    let startup = Startup {
        hosts: hosts.iter().map(|host| host.borrow_mut()).collect(),
        walls: booted.iter().map(|it| it.wall).collect(),
        plans,
        order: StartOrder::new(plans.len()),
        network: IdealNetwork::default(),
        deferred: Vec::new(),
        cpu_deadline: host_cpu_time().saturating_add(cpu_limit(plans)),
    };
    startup.run(schedule()?)
}

struct Startup<'a> {
    plans: &'a [Arc<LaunchPlan>],
    hosts: Vec<RefMut<'a, Host>>,
    walls: Vec<Time>,
    order: StartOrder,
    network: IdealNetwork,
    /// The outputs that each node passes on to the engine in its first step.
    deferred: Vec<(usize, HostOutput)>,
    cpu_deadline: Duration,
}

impl Startup<'_> {
    fn run(mut self, schedule: TestSchedule) -> Result<(), ConfigError> {
        self.plans[0].cluster.inputs.iter().for_each(|file| inputs::note(file));
        let (first, tests) =
            (schedule.first.clone(), Arc::new(Mutex::new(TestRun::new(schedule, self.plans))));
        let shared = || tests.lock().unwrap_or_else(PoisonError::into_inner);
        self.hosts.iter_mut().for_each(|host| host.join_tests(&tests));
        self.start_servers();
        if !self.run_for(start_limit(&self.plans[0]), |it| StartOrder::are_ready(&it.hosts))? {
            return Err(self.plans[0].failed_service(&self.order.obstacle(&self.hosts)));
        }
        let smoke_interval = shared().smoke.interval();
        self.request_final_check(smoke_interval);
        // Entrypoints rarely sync what they install, because a real power cut does not come within seconds of that.
        (0..self.hosts.len()).try_for_each(|node| self.step(node, HostInput::SyncAll))?;
        if let Some(test) = first {
            let (node, limit) = (test.node.index(), self.plans[test.node.index()].test_timeout);
            self.hosts[node].report_test(&test, None);
            self.step(node, HostInput::Test(test.clone()))?;
            if !self.run_for(limit, |_| shared().is_idle())? {
                let what =
                    format!("{} did not end within {limit} (`config.test_timeout`)", test.name);
                return Err(self.plans[0].failed_startup(&what));
            }
        }
        shared().smoke.begin_startup(SMOKE_LIMIT);
        for plan in self.plans.iter().filter(|plan| plan.has_smoke_test()) {
            self.step(plan.node().index(), HostInput::Timer)?;
        }
        // The machines enforce the limits of their smoke tests long before this one.
        if !self.run_for(LONGEST_SMOKE_PHASE, |_| !shared().smoke.is_awaited())? {
            return Err(self.plans[0].failed_startup("the smoke tests did not end"));
        }
        shared().head_start = self.network.now.since(Time::ZERO);
        for (node, output) in self.deferred.into_iter().chain(self.network.into_unfinished()) {
            self.hosts[node].defer(output);
        }
        for host in &mut self.hosts {
            host.resume_tests(Time::ZERO);
        }
        Ok(())
    }

    /// Tells the run what its ending has to do. Call this when the servers have become ready.
    fn request_final_check(&self, smoke_interval: Option<Duration>) {
        let timeout =
            self.plans.iter().map(|plan| plan.final_test_timeout).max().unwrap_or_default();
        // The drivers get one timeout, and the final command another.
        let limit = timeout + timeout + FINAL_CHECK_MARGIN;
        let first_start = self.network.now.since(Time::ZERO);
        for host in &self.hosts {
            let mut report = host.link.report();
            report.final_check = Some(FinalCheck { limit, smoke_interval, first_start });
            report.idleness = host.plan.cluster.has_test_commands.then_some(Idleness::NoTestEnded);
            report.traits = self.traits_of(&host.plan);
            report.is_unused = host.plan.service.is_some() && host.plan.tests.is_empty();
        }
    }

    fn traits_of(&self, plan: &LaunchPlan) -> MachineTraits {
        let mut traits = MachineTraits::default();
        traits.has_smoke_test = plan.has_smoke_test();
        traits.has_drivers = plan.tests.iter().any(|test| test.kind.is_timed());
        traits.only_tests = plan.only_tests();
        if let Some(service) = &plan.service {
            traits.has_dependants = service.has_dependants;
            let graph = DependencyGraph(self.plans);
            traits.early_dependants = graph.early_dependants(plan.node());
            traits.skipped_dependencies = graph.skipped_dependencies(plan.node());
            let may_move = !service.has_fixed_address;
            let is_free = |address: &Ipv4Addr| self.plans.iter().all(|it| it.address() != *address);
            traits.spare_address = (plan.address()..).find(is_free).filter(|_| may_move);
        }
        traits
    }

    /// Starts the servers whose dependencies are met.
    fn start_servers(&mut self) {
        for node in self.order.take_startable(&self.hosts) {
            self.network.send(node, Duration::ZERO, HostInput::Start);
        }
    }

    /// Runs the machines until `is_done` holds, and returns whether that happened in time.
    fn run_for(
        &mut self,
        limit: Duration,
        is_done: impl Fn(&Self) -> bool,
    ) -> Result<bool, ConfigError> {
        let end = self.network.now + limit;
        while !is_done(self) {
            let deadlines = self.hosts.iter().map(|host| host.deadline());
            let Some((node, input)) = self.network.next(deadlines, end) else { return Ok(false) };
            self.step(node, input)?;
            self.start_servers();
            if host_cpu_time() > self.cpu_deadline {
                return Err(
                    self.plans[0].failed_startup("it exceeded `config.installation_cpu_limit`")
                );
            }
        }
        Ok(true)
    }

    fn step(&mut self, node: usize, input: HostInput) -> Result<(), ConfigError> {
        let (now, plan, host) = (self.network.now, &self.plans[node], &mut self.hosts[node]);
        for output in host.step(now, self.walls[node] + now.since(Time::ZERO), input)? {
            match self.network.carry(node, output) {
                None => {}
                Some(HostOutput::Write(operation)) => host.write_before_start(&operation),
                Some(HostOutput::ServerLog(line) | HostOutput::TestLog(line)) => {
                    tracing::info!(target: "start-up", "{}: {}", plan.host(), sim_text::secrets::masked(&line));
                }
                Some(HostOutput::AssertionFailed(evidence)) => fail_assertion(evidence),
                // Unless a start was slow, no fault has occurred, so the project cannot work at all.
                Some(HostOutput::Exited(report)) if plan.cluster.is_project => {
                    return Err(plan.failed_service(&report));
                }
                Some(output) => self.deferred.push((node, output)),
            }
        }
        Ok(())
    }
}
