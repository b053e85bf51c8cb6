//! Installs a cluster of servers by running it once without faults. All later runs start from the resulting disks.
//!
//! Each node runs its set-up script and starts its server. When all servers are ready, the clients get
//! a `setup` request one after another. Then the servers are shut down. The result depends only on the
//! configs and the host's files, so it is the same for every seed, thread and shard.
//!
//! A compose project is only installed with `config.reuse_first_start`. Its services then start in the order of their dependencies,
//! and stop in the reverse order.

mod cache;
mod monitor;

use std::collections::BTreeSet;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng as _;
use serde_json::json;
use sim_core::protocol::Cluster;
use sim_core::{ClientId, Duration, NodeId, RequestId, Time};
use sim_linux::Executable;
use sim_os::{Disk, PauseMode, SharedVolume, Snapshot};
use sim_probe::assertions::RunAssertions;
use sim_probe::machine::{MachineReport, RunLink};
use sim_probe::{Observation, Probe, endless};
use sim_text::inputs;

use self::monitor::InstallationMonitor;
pub(super) use self::monitor::cpu_limit;
use super::host::{Host, HostInput, HostOutput, ServerPhase};
use super::ideal_network::IdealNetwork;
use super::start_order::{StartOrder, StopOrder, start_limit};
use super::{ConfigError, LaunchPlan};
use crate::common::log::clipped;
use crate::common::pause_list::PauseList;
use crate::linux::{Config, READY};
use crate::workloads::message::Request;

/// The simulated time within which the servers must be ready, unless they are a project.
const READY_LIMIT: Duration = Duration::from_secs(50);
/// The simulated time that is reserved for shutting them down.
const STOP_LIMIT: Duration = Duration::from_secs(10);
/// The same for a project, unless the grace periods of its services add up to more.
const PROJECT_STOP_LIMIT: Duration = Duration::from_secs(60);

fn stop_limit(plan: &LaunchPlan) -> Duration {
    let grace = RETRY + plan.cluster.stop_time;
    if plan.cluster.reuses_first_start { PROJECT_STOP_LIMIT.max(grace) } else { STOP_LIMIT }
}

/// Returns the total simulated time allowed for the installation of a node's cluster.
pub(super) fn time_limit(plan: &LaunchPlan) -> Duration {
    let ready =
        if plan.cluster.reuses_first_start { start_limit(plan) + READY_LIMIT } else { READY_LIMIT };
    ready + stop_limit(plan)
}

/// How long to wait before retrying a failed `setup` request.
const RETRY: Duration = Duration::from_millis(500);

/// The name of the log in which the installer reports its own progress.
const STAGES: &str = "sim";

/// The advice for an error that has none of its own, such as a failed start-up.
const USUAL_ADVICE: &str = "check that the system works outside `sim`";

/// Maelstrom's error code for an unsupported request.
const NOT_SUPPORTED: u64 = 10;

/// The maximum cluster size. There is a limit because each node needs several host processes, and several runs may
/// execute at once.
const MAX_NODES: usize = 32;

/// Holds each node's resolved configuration, and the contents of its disk after the servers have been installed. The
/// disk contents are computed on first use.
pub(super) struct ClusterInstallation {
    configs: Vec<Config>,
    plans: Vec<Arc<LaunchPlan>>,
    installed: OnceLock<Result<InstalledDisks, ConfigError>>,
    /// The same cluster without the settings that only apply to runs, if it has any. Its disks are used instead.
    base: Option<Arc<Self>>,
}

/// The contents of each node's disk after installation.
#[derive(Default)]
struct InstalledDisks {
    disks: Vec<Snapshot>,
    volumes: Vec<SharedVolume>,
    /// The host files that were read during the installation.
    inputs: BTreeSet<PathBuf>,
    assertions: RunAssertions,
    /// Describes a line that may be forbidden, which keeps every run from passing.
    ambiguous_line: Option<String>,
}

impl ClusterInstallation {
    /// Returns the `ClusterInstallation` for `cluster`. Installations are cached so that they can be reused by the
    /// hundreds of scenarios that `sim shrink` compiles.
    pub(super) fn of(cluster: &Cluster<Config>) -> Result<Arc<Self>, ConfigError> {
        if cluster.len() > MAX_NODES {
            let what = format!("a cluster of real servers can have at most {MAX_NODES} nodes");
            return Err(ConfigError::new(NodeId(0), "command", what, "list fewer under `nodes`"));
        }
        let nodes = (0..cluster.size()).map(NodeId);
        // Shrinking tries many lists of pauses and test commands, none of which applies to the installation.
        let config = |node| Config {
            pause_only: PauseList::default(),
            test_schedule: None,
            large_values: 0,
            full_blocks: Vec::new(),
            ..cluster.config(node).clone()
        };
        Self::of_configs(nodes.map(config).collect())
    }

    /// Returns the installation in which each node without an `address` has the one with which it began the run. Otherwise, an
    /// upgrade of one node's address would renumber the others. `first` is empty if the run has only just begun.
    pub(super) fn keeping_addresses(
        self: &Arc<Self>,
        first: &[Ipv4Addr],
    ) -> Result<Arc<Self>, ConfigError> {
        let addresses =
            || self.configs.iter().zip(first).map(|(it, old)| it.address.unwrap_or(*old));
        if addresses().zip(&self.plans).all(|(address, plan)| address == plan.address()) {
            return Ok(self.clone());
        }
        let configs = self.configs.iter().cloned().zip(addresses());
        Self::of_configs(
            configs.map(|(it, address)| Config { address: Some(address), ..it }).collect(),
        )
    }

    fn of_configs(configs: Vec<Config>) -> Result<Arc<Self>, ConfigError> {
        static KNOWN: Mutex<Vec<Arc<ClusterInstallation>>> = Mutex::new(Vec::new());
        let plain = Vec::from_iter(configs.iter().map(without_run_settings));
        let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(installation) = known.iter().find(|it| it.configs == configs) {
            return Ok(installation.clone());
        }
        // An error has to be about the settings as they were written.
        let installation = Self::new(configs.clone())?;
        let base = match known.iter().find(|it| it.configs == plain) {
            _ if plain == configs => None,
            Some(base) => Some(base.clone()),
            None => {
                let base = Arc::new(Self::new(plain)?);
                known.push(base.clone());
                Some(base)
            }
        };
        let installation = Arc::new(Self { base, ..installation });
        known.push(installation.clone());
        Ok(installation)
    }

    fn new(configs: Vec<Config>) -> Result<Self, ConfigError> {
        let plans = LaunchPlan::of_cluster(&configs)?.into_iter().map(Arc::new).collect();
        Ok(Self { configs, plans, installed: OnceLock::new(), base: None })
    }

    pub(super) fn plan(&self, node: NodeId) -> Arc<LaunchPlan> {
        self.plans[node.index()].clone()
    }

    pub(super) fn plans(&self) -> &[Arc<LaunchPlan>] {
        &self.plans
    }

    /// Checks that the cluster can be installed. A failed assertion is left for the runs to report.
    pub(super) fn check(&self) -> Result<(), ConfigError> {
        match self.installed() {
            Err(error) if error.violation.is_none() => Err(error),
            _ => Ok(()),
        }
    }

    /// Returns the disk contents that `node` has at the start of every run, and adds what the installation has found to its
    /// `report`.
    pub(super) fn disk(
        &self,
        node: NodeId,
        report: &mut MachineReport,
    ) -> Result<Snapshot, ConfigError> {
        let installed = self.installed()?;
        installed.inputs.iter().for_each(|file| inputs::note(file));
        report.assertions.add_installation(&installed.assertions);
        report.ambiguous_line.clone_from(&installed.ambiguous_line);
        Ok(installed.disks[node.index()].clone())
    }

    /// Returns the shared volumes for one run.
    pub(super) fn volumes(&self) -> Result<Vec<SharedVolume>, ConfigError> {
        Ok(self.installed()?.volumes.iter().map(SharedVolume::copy).collect())
    }

    fn new_volumes(&self) -> Vec<SharedVolume> {
        (0..).take(self.plans[0].cluster.volumes).map(SharedVolume::new).collect()
    }

    fn installed(&self) -> Result<&InstalledDisks, ConfigError> {
        if let Some(base) = &self.base {
            return base.installed();
        }
        let installed = self.installed.get_or_init(|| {
            if self.plans[0].cluster.is_project && !self.plans[0].cluster.reuses_first_start {
                let disks = vec![Snapshot::default(); self.plans.len()];
                return Ok(InstalledDisks {
                    disks,
                    volumes: self.new_volumes(),
                    ..InstalledDisks::default()
                });
            }
            cache::load_or_install(&self.plans, || endless::repeat(|| self.install()))
        });
        installed.as_ref().map_err(ConfigError::clone)
    }

    fn install(&self) -> Result<InstalledDisks, ConfigError> {
        let (link, volumes) = (RunLink::default(), self.new_volumes());
        let install =
            || sim_probe::scope(|| ClusterInstaller::boot(&self.plans, &link, &volumes)?.run());
        let (disks, inputs) = inputs::collect(install);
        let MachineReport { assertions, ambiguous_line, .. } = std::mem::take(&mut *link.report());
        Ok(InstalledDisks { disks: disks?, volumes, inputs, assertions, ambiguous_line })
    }
}

/// Removes the settings in which a swarm and the rows of a table differ, so that they all share one installation.
fn without_run_settings(config: &Config) -> Config {
    let mut config = config.clone();
    (config.pauses, config.control_runs) = (PauseMode::Off, None);
    (config.test_interval, config.start_delay) = (None, None);
    // The other actions bring programs, which the set-up may rely on.
    config.actions.retain(|_, it| it.run.is_some() || it.damage.is_some() || it.upgrade.is_some());
    config
}

/// Runs a cluster's hosts with a network and disks that never fail.
struct ClusterInstaller {
    hosts: Vec<Host>,
    order: StartOrder,
    /// Set once the shutdown has begun.
    stop_order: Option<StopOrder>,
    network: IdealNetwork,
    /// The reply to the current `setup` request.
    reply: Option<Request>,
    /// One probe for each host, or none if no tool is listening.
    probes: Vec<Probe>,
    monitor: InstallationMonitor,
}

impl ClusterInstaller {
    /// All machines write to the same report, because only its findings are kept.
    fn boot(
        plans: &[Arc<LaunchPlan>],
        link: &RunLink,
        volumes: &[SharedVolume],
    ) -> Result<Self, ConfigError> {
        let names = plans.iter().map(|plan| plan.host());
        let probes = sim_probe::installation_listener()
            .map_or_else(Vec::new, |listener| Probe::for_machines(&listener, names));
        let boot = |(node, plan): (usize, &Arc<LaunchPlan>)| {
            if let Some(probe) = probes.get(node) {
                probe.enter(Time::ZERO);
            }
            let disk = Disk::with_files(None, plan.files.clone());
            let outside = (Arc::default(), link.clone());
            Host::boot(
                plan.clone(),
                (&disk, volumes),
                outside,
                ChaCha8Rng::seed_from_u64(node as u64),
            )
        };
        let mut hosts: Vec<Host> = (0..).zip(plans).map(boot).collect::<Result<_, _>>()?;
        let project = Rc::default();
        hosts.iter_mut().for_each(|host| host.join_project(&project, plans));
        Ok(Self {
            hosts,
            order: StartOrder::new(plans.len()),
            stop_order: None,
            network: IdealNetwork::default(),
            reply: None,
            probes,
            monitor: InstallationMonitor::start(plans),
        })
    }

    /// Installs the cluster, and shows its final state to the listener even if that fails.
    fn run(mut self) -> Result<Vec<Snapshot>, ConfigError> {
        let disks = self.install().map_err(|error| match error.fix.is_empty() {
            true => ConfigError { fix: USUAL_ADVICE.into(), ..error },
            false => error,
        });
        if !self.probes.is_empty() {
            for (host, probe) in self.hosts.iter_mut().zip(&self.probes) {
                let disk = host.disk();
                probe.report(Observation::End);
                probe.report(Observation::DroppedDisk(&|| disk.list()));
            }
            return disks;
        }
        let hint = "; `sim replay` with --installation shows the whole log";
        disks.map_err(|error| ConfigError { fix: error.fix + hint, ..error })
    }

    fn install(&mut self) -> Result<Vec<Snapshot>, ConfigError> {
        let nodes = 0..self.hosts.len();
        self.start_servers();
        if self.hosts[0].plan.cluster.is_project {
            self.hosts.iter_mut().for_each(|host| host.is_starting_up = true);
            self.run_until(Time::ZERO + start_limit(&self.hosts[0].plan), |it| {
                StartOrder::are_ready(&Vec::from_iter(&it.hosts))
            })?;
            let hosts = Vec::from_iter(&self.hosts);
            if !StartOrder::are_ready(&hosts) {
                return Err(hosts[0].plan.failed_startup(&self.order.obstacle(&hosts)));
            }
        }
        self.run_until(Time::ZERO + READY_LIMIT, |it| it.hosts.iter().all(Host::is_ready))?;
        if let Some(host) = self.hosts.iter_mut().find(|host| !host.is_ready()) {
            host.flush_log();
            return Err(host.with_stall(not_ready(host)));
        }
        let plan = self.hosts[0].plan.clone();
        let clients_end = Time::ZERO + (time_limit(&plan) - stop_limit(&plan));
        for node in nodes {
            if self.hosts[node].plan.client.is_some() {
                self.set_up_client(node, clients_end)?;
            }
        }
        // Give the replicas time to catch up, and then stop the servers. A server that ignores `SIGTERM` is killed when
        // the time limit expires.
        self.stop_order = Some(StopOrder::new(self.hosts.len()));
        self.stop_servers(RETRY);
        let end = self.network.now + stop_limit(&plan);
        self.run_until(end, |it| it.hosts.iter().all(|host| host.phase == ServerPhase::Stopped))?;
        for host in self.hosts.iter().filter(|host| host.phase != ServerPhase::Stopped) {
            host.report_log(STAGES, "the server has not stopped in time, and is killed");
        }
        Ok(self.hosts.iter_mut().map(Host::disk).collect())
    }

    /// Starts the servers whose dependencies are met.
    fn start_servers(&mut self) {
        for node in self.order.take_startable(&Vec::from_iter(&self.hosts)) {
            self.network.send(node, Duration::ZERO, HostInput::SetUp);
        }
    }

    fn has_stopped_service(&self) -> bool {
        let is_stopped =
            |it: &Host| matches!(it.phase, ServerPhase::Stopping | ServerPhase::Stopped);
        self.stop_order.is_some()
            && self.hosts.iter().any(|it| it.plan.service.is_some() && is_stopped(it))
    }

    /// Stops the servers on which no running one depends, if the shutdown has begun.
    fn stop_servers(&mut self, delay: Duration) {
        let nodes = self.stop_order.as_mut().map(|it| it.take_stoppable(&self.hosts));
        for node in nodes.unwrap_or_default() {
            self.network.send(node, delay, HostInput::Stop);
        }
    }

    /// Sends the `setup` request to a node's client program, and retries until it succeeds.
    fn set_up_client(&mut self, node: usize, end: Time) -> Result<(), ConfigError> {
        let (mut delay, mut last) = (Duration::ZERO, String::new());
        loop {
            let id = RequestId { client: ClientId(0), number: self.network.sent };
            self.network.send(
                node,
                delay,
                HostInput::Request(id, Request::new(&json!({ "type": "setup" }))),
            );
            self.run_until(end, |it| it.reply.is_some())?;
            let Some(reply) = self.reply.take() else {
                let limit = end.since(Time::ZERO);
                let what = format!("did not complete `init` and `setup` within {limit}{last}");
                let host = &self.hosts[node];
                return Err(host.with_stall(host.client_error(&what)));
            };
            let body = reply.value();
            if body["type"] == "setup_ok" || body["code"] == NOT_SUPPORTED {
                return Ok(());
            }
            (delay, last) = (RETRY, format!("; its last reply was {}", clipped(reply.body())));
        }
    }

    /// Runs the hosts until `is_done` returns `true`, or until nothing more is scheduled before the time `end`.
    fn run_until(&mut self, end: Time, is_done: fn(&Self) -> bool) -> Result<(), ConfigError> {
        while !is_done(self)
            && let Some((node, input)) =
                self.network.next(self.hosts.iter().map(Host::deadline), end)
        {
            if let Some(probe) = self.probes.get(node) {
                probe.enter(self.network.now);
            }
            match &input {
                HostInput::SetUp => self.hosts[node].report_log(STAGES, "the machine starts"),
                HostInput::Request(..) => {
                    self.hosts[node].report_log(STAGES, "the client is asked to set up")
                }
                HostInput::Stop => self.hosts[node].report_log(STAGES, "the machine shuts down"),
                _ => {}
            }
            for event in self.hosts[node].step(self.network.now, self.network.now, input)? {
                let Some(event) = self.network.carry(node, event) else { continue };
                match event {
                    HostOutput::Reply(_, reply) => {
                        self.hosts[node]
                            .report_log(STAGES, &format!("the client replies {}", reply.body()));
                        self.reply = Some(reply);
                    }
                    HostOutput::Reached(READY) => {
                        self.hosts[node].report_log(STAGES, "the server is ready")
                    }
                    HostOutput::AssertionFailed(evidence) => {
                        return Err(self.hosts[node].failed_installation(evidence));
                    }
                    // While it waits for its turn, a service can lose another that it uses without depending on it.
                    HostOutput::Exited(_) if self.has_stopped_service() => {
                        self.network.send(node, Duration::ZERO, HostInput::Stop);
                    }
                    HostOutput::Exited(report) => {
                        return Err(exited(&self.hosts[node].plan, report));
                    }
                    _ => {}
                }
            }
            self.start_servers();
            self.stop_servers(Duration::ZERO);
            self.monitor.after_step(node, &self.hosts, self.network.now)?;
        }
        Ok(())
    }
}

fn exited(plan: &LaunchPlan, report: String) -> ConfigError {
    if plan.cluster.is_project {
        return plan.failed_startup(&report);
    }
    let argument = plan.server.as_ref().and_then(|it| it.arguments.first());
    let is_script = |path: &&String| {
        Path::new(path).is_relative()
            && Executable::recognises(Path::new(path), &[])
            && plan.folders.folder_with(path, Path::is_file) != Ok(None)
    };
    let fix = match argument.filter(is_script) {
        Some(script) => {
            &format!("start the command with {script}, which is not on the simulated disk")
        }
        None => {
            "correct its command or its files; a server must stay in the foreground, and a program that \
             tests itself needs `config.done`"
        }
    };
    plan.error("command", report, fix)
}

fn not_ready(host: &Host) -> ConfigError {
    let (name, log) = (host.plan.host(), host.server_log());
    if host.phase == ServerPhase::SettingUp {
        let what = format!("the set-up script on {name} did not end within {READY_LIMIT}{log}");
        return host.plan.error("setup", what, "check what it waits for");
    }
    let what = format!("the server on {name} did not log this within {READY_LIMIT}{log}");
    host.plan.error(
        "ready",
        what,
        "write a pattern for a line that it prints to standard output or standard error",
    )
}
