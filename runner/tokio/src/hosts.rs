//! Builds simulations in which each host's program is given as a closure. The API mirrors that of the `turmoil` crate,
//! so porting a `turmoil` test mostly means changing imports.
//!
//! ```
//! use std::time::Duration;
//!
//! use sim_tokio as tokio; // in a crate of your own `[patch.crates-io]` does this
//! use sim_tokio::hosts::Builder;
//! use tokio::io::{AsyncReadExt, AsyncWriteExt};
//! use tokio::net::{TcpListener, TcpStream};
//!
//! for seed in 0..10 {
//!     let mut sim = Builder::new().rng_seed(seed).build();
//!     sim.host("server", || async {
//!         let listener = TcpListener::bind("0.0.0.0:80").await?;
//!         loop {
//!             let (mut stream, _) = listener.accept().await?;
//!             stream.write_all(b"hello").await?;
//!         }
//!     });
//!     sim.client("client", async {
//!         let mut text = String::new();
//!         TcpStream::connect("server:80").await?.read_to_string(&mut text).await?;
//!         assert_eq!(text, "hello");
//!         Ok(())
//!     });
//!     sim.partition("client", "server", Duration::ZERO..Duration::from_secs(2));
//!     sim.run().unwrap();
//! }
//! ```

use std::cell::RefCell;
use std::fmt;
use std::future::Future;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::rc::Rc;
use std::time::Duration;

use sim_core::chance::{DelayDistribution, Probability};
use sim_core::files::FileOperation;
use sim_core::internal::fault::{Fault, FaultKind};
use sim_core::internal::plan::{Endpoint, Plan};
use sim_core::internal::process::host::HostEnvironment;
use sim_core::internal::report::collect_warnings;
use sim_core::internal::{Simulation, SimulationSetup};
use sim_core::process::{Node, Process, Program};
use sim_core::protocol::{Cluster, Never, StorageFormat};
use sim_core::{MachineId, Time};

use crate::net::Packet;

/// The result returned by a host or client.
pub type Result<T = (), E = Box<dyn std::error::Error>> = std::result::Result<T, E>;

/// The settings of a [`Sim`].
#[derive(Clone, Debug)]
pub struct Builder {
    seed: u64,
    length: Duration,
    latency: Range<Duration>,
    loss: Probability,
    fsync: Range<Duration>,
}

impl Default for Builder {
    fn default() -> Self {
        Self::new()
    }
}

impl Builder {
    /// Creates the default settings: ten simulated seconds, seed 0, up to 100 ms of network latency, and 1 to 5 ms per
    /// fsync.
    #[must_use]
    pub const fn new() -> Self {
        Self {
            seed: 0,
            length: Duration::from_secs(10),
            latency: Duration::ZERO..Duration::from_millis(100),
            loss: Probability::NEVER,
            fsync: Duration::from_millis(1)..Duration::from_millis(5),
        }
    }

    /// Sets the seed from which all randomness is derived.
    pub const fn rng_seed(&mut self, seed: u64) -> &mut Self {
        self.seed = seed;
        self
    }

    /// Sets the simulated time within which all clients must finish.
    pub const fn simulation_duration(&mut self, length: Duration) -> &mut Self {
        self.length = length;
        self
    }

    /// Sets the minimum packet latency.
    pub const fn min_message_latency(&mut self, latency: Duration) -> &mut Self {
        self.latency.start = latency;
        self
    }

    /// Sets the maximum packet latency.
    pub const fn max_message_latency(&mut self, latency: Duration) -> &mut Self {
        self.latency.end = latency;
        self
    }

    /// Sets the fraction of packets that are lost, from 0 to 1. TCP retransmits lost packets.
    ///
    /// # Panics
    /// Panics if the fraction is not between 0 and 1.
    pub fn fail_rate(&mut self, share: f64) -> &mut Self {
        assert!(
            (0.0..=1.0).contains(&share),
            "the fail rate must be between 0 and 1, but is {share}"
        );
        self.loss = Probability::from_ppm((share * 1e6) as u32).expect("the rate is at most 1");
        self
    }

    /// Sets the fsync latency. A latency of zero hides races in which a request arrives while another is waiting for
    /// the disk.
    pub const fn fsync(&mut self, latency: Range<Duration>) -> &mut Self {
        self.fsync = latency;
        self
    }

    /// Creates a simulation with no hosts yet.
    #[must_use]
    pub fn build(&self) -> Sim {
        Sim {
            settings: self.clone(),
            hosts: Vec::new(),
            faults: Vec::new(),
            progress: Rc::default(),
            fingerprint: 0,
        }
    }
}

type HostFuture = Pin<Box<dyn Future<Output = Result>>>;

/// A simulation of a set of hosts.
pub struct Sim {
    settings: Builder,
    hosts: Vec<(String, HostFutureFactory)>,
    faults: Vec<(Range<Duration>, PlannedFault)>,
    progress: Rc<RefCell<ClientProgress>>,
    fingerprint: u64,
}

/// A fault to inject during the run. It refers to hosts by name, because a fault may be scheduled before its hosts have
/// been added.
enum PlannedFault {
    Crash(String),
    Partition(String, String),
}

/// Tracks which clients are still running, and the first error that any host returned.
#[derive(Default)]
struct ClientProgress {
    /// The clients that have not finished.
    running: Vec<String>,
    error: Option<Box<dyn std::error::Error>>,
}

impl Sim {
    /// Adds a host that runs until all clients have finished. `software` is called again after each restart.
    pub fn host<F, S>(&mut self, name: &str, software: S)
    where
        F: Future<Output = Result> + 'static,
        S: Fn() -> F + 'static,
    {
        self.hosts
            .push((name.to_owned(), HostFutureFactory(Rc::new(move || Box::pin(software())))));
    }

    /// Adds a client: a host that must finish for the simulation to succeed.
    pub fn client<F: Future<Output = Result> + 'static>(&mut self, name: &str, software: F) {
        self.progress.borrow_mut().running.push(name.to_owned());
        let (progress, own) = (Rc::clone(&self.progress), name.to_owned());
        let software = RefCell::new(Some(async move {
            software.await?;
            progress.borrow_mut().running.retain(|name| *name != own);
            Ok(())
        }));
        // A future cannot be restarted, so a client that crashes never finishes.
        self.host(name, move || {
            let software = software.take();
            async { if let Some(software) = software { software.await } else { Ok(()) } }
        });
    }

    /// Drops all packets between two hosts during the given period.
    pub fn partition(&mut self, one: &str, other: &str, during: Range<Duration>) {
        self.faults.push((during, PlannedFault::Partition(one.to_owned(), other.to_owned())));
    }

    /// Crashes a host at the start of the period, and restarts it at the end. Unsynced writes are lost.
    pub fn crash(&mut self, host: &str, during: Range<Duration>) {
        self.faults.push((during, PlannedFault::Crash(host.to_owned())));
    }

    /// Runs until all clients have finished.
    ///
    /// # Errors
    /// Fails if a host returns an error, a client does not finish in time, or a host [bypasses the
    /// simulation](crate::escape).
    ///
    /// # Panics
    /// Panics if a host panics, or a fault names an unknown host.
    pub fn run(&mut self) -> Result {
        let nodes = u32::try_from(self.hosts.len())?;
        let mut plan = Plan::calm(nodes, at(self.settings.length));
        let link = &mut plan.network.link;
        link.latency = drawn_from(&self.settings.latency);
        link.loss = self.settings.loss;
        plan.disk.fsync = drawn_from(&self.settings.fsync);
        plan.faults =
            self.faults.iter().map(|(during, planned)| self.fault(during, planned)).collect();
        let names: Rc<[String]> = self.hosts.iter().map(|(name, _)| name.clone()).collect();
        let config = |(_, software): &(String, HostFutureFactory)| HostConfig {
            names: Rc::clone(&names),
            software: software.clone(),
            progress: Rc::clone(&self.progress),
        };
        let cluster = Cluster::new(self.hosts.iter().map(config).collect());
        let mut run = Simulation::new(SimulationSetup::new(self.settings.seed, plan, cluster));
        let mut result = Ok(Ok(()));
        let mut caveats = Vec::new();
        crate::system::run_on_new_thread(&mut || {
            let host =
                HostEnvironment { seed: Some(self.settings.seed), ..HostEnvironment::default() };
            host.run(&mut || {
                (result, caveats) =
                    collect_warnings(|| catch_unwind(AssertUnwindSafe(|| self.finish(&mut run))));
            });
        });
        self.fingerprint = run.fingerprint();
        if let Some(caveat) = caveats.iter().find(|caveat| caveat.can_hide_violation) {
            return Err(format!("sim cannot simulate this service, because {}", caveat.text).into());
        }
        caveats.iter().for_each(|caveat| eprintln!("warning: {}", caveat.text));
        result.unwrap_or_else(|panic| resume_unwind(panic))
    }

    /// Returns a hash of all events in the last [`run`](Self::run). For a given seed, it is the same in debug and
    /// release builds.
    #[must_use]
    pub const fn fingerprint(&self) -> u64 {
        self.fingerprint
    }

    fn finish(&self, run: &mut Simulation<Process<HostProgram>>) -> Result {
        loop {
            let mut progress = self.progress.borrow_mut();
            if let Some(error) = progress.error.take() {
                return Err(error);
            }
            if progress.running.is_empty() {
                return Ok(());
            }
            drop(progress);
            if !run.next_event() {
                break;
            }
        }
        Err(match run.violation() {
            Some(violation) => violation.message.clone().into(),
            None => {
                let (length, running) = (self.settings.length, &self.progress.borrow().running);
                format!("these clients did not finish within {length:?}: {running:?}").into()
            }
        })
    }

    fn fault(&self, during: &Range<Duration>, planned: &PlannedFault) -> Fault {
        let machine = |host: &String| {
            let place = self.hosts.iter().position(|(name, _)| name == host);
            MachineId(
                place.unwrap_or_else(|| panic!("a fault refers to the unknown host {host:?}"))
                    as u32,
            )
        };
        let kind = match planned {
            PlannedFault::Crash(host) => {
                FaultKind::Crash { machines: vec![machine(host)], mid_step: false }
            }
            PlannedFault::Partition(one, other) => {
                let groups = [one, other].map(|host| vec![Endpoint::Machine(machine(host))]).into();
                FaultKind::Partition { groups }
            }
        };
        Fault::new(at(during.start), Some(at(during.end)), kind)
    }
}

impl fmt::Debug for Sim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = self.hosts.iter().map(|(name, _)| name);
        f.debug_set().entries(names).finish()
    }
}

fn simulated(duration: Duration) -> sim_core::Duration {
    sim_core::Duration::from_nanos(u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX))
}

fn drawn_from(range: &Range<Duration>) -> DelayDistribution {
    DelayDistribution::Uniform { from: simulated(range.start), to: simulated(range.end) }
}

fn at(since: Duration) -> Time {
    Time::ZERO.saturating_add(simulated(since))
}

/// The program that every host runs.
struct HostProgram;

/// Creates a host's main future each time the host starts.
#[derive(Clone)]
struct HostFutureFactory(Rc<dyn Fn() -> HostFuture>);

#[derive(Clone)]
struct HostConfig {
    names: Rc<[String]>,
    software: HostFutureFactory,
    progress: Rc<RefCell<ClientProgress>>,
}

impl fmt::Debug for HostConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Config").finish_non_exhaustive()
    }
}

impl Program for HostProgram {
    type Config = HostConfig;
    type Message = Packet;
    type Request = Never;
    type Reply = Never;
    type Record = FileOperation;
    type State = ();
    const DISK: StorageFormat<FileOperation> = StorageFormat::FILES;

    async fn run(node: Node<Self>) {
        let config = node.config().clone();
        let names: Vec<&str> = config.names.iter().map(String::as_str).collect();
        let program = async { config.software.0().await };
        if let Err(error) = crate::run(node, &names, program).await {
            config.progress.borrow_mut().error.get_or_insert(error);
        }
    }
}
