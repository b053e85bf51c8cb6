//! The arguments of `sim new`.

use std::path::PathBuf;

use clap::{Args, ValueEnum};

#[derive(Args, Debug)]
pub(crate) struct NewArgs {
    /// The folder to create. The crate is named after it. With --tokio, give the folder of your
    /// existing service instead
    #[arg(
        value_name = "DIR",
        required = false,
        required_unless_present = "is_service",
        default_value_if("is_service", "true", ".")
    )]
    pub(crate) folder: PathBuf,

    /// Generate nodes that use async/await instead of state machines
    #[arg(long = "async")]
    pub(crate) is_async: bool,

    /// Add a `simulation/` crate to an existing tokio service, so that you can test the service
    /// with injected faults
    #[arg(long = "tokio", conflicts_with = "is_async")]
    pub(crate) is_service: bool,

    /// Start from a one-file protocol whose clients and checkers are ready-made. With --tokio, choose
    /// the requests of your service instead of `kv`
    #[arg(long, value_name = "NAME", conflicts_with = "is_async")]
    pub(crate) workload: Option<Workload>,

    /// Instead of a crate, write a test of a real server (etcd, nats, postgres, redis or sql), of a
    /// web application (web), of a compose project (compose), or of the recovery from a power cut of
    /// one program (crash) or of an embedded store (stores), or the tests that find known bugs in
    /// libraries (libraries)
    #[arg(long, value_name = "NAME", conflicts_with_all = ["is_async", "is_service", "workload", "path", "git"])]
    pub(crate) server: Option<String>,

    /// Instead of a crate, write a scenario that tests the services of this compose file; repeat
    /// the option for override files
    #[arg(long, value_name = "FILE", conflicts_with_all = ["is_async", "is_service", "workload", "server", "path", "git"])]
    pub(crate) compose: Vec<PathBuf>,

    /// With --compose, run this smoke test through one fault at a time
    #[arg(long, value_name = "SCRIPT", requires = "compose")]
    pub(crate) test: Option<PathBuf>,

    /// Depend on this checkout of `sim` [default: the source that this program was built from]
    #[arg(long, value_name = "CHECKOUT")]
    pub(crate) path: Option<PathBuf>,

    /// Depend on `sim` in this git repository
    #[arg(long, value_name = "URL", conflicts_with = "path")]
    pub(crate) git: Option<String>,

    /// With --git, the commit to depend on
    #[arg(long, value_name = "REV", requires = "git", conflicts_with = "path")]
    pub(crate) rev: Option<String>,
}

/// The ready-made workloads that `--workload` accepts. Each corresponds to a module of the `sim-workloads` crate.
#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Workload {
    /// One value, with write and read
    Register,
    /// A key-value store, with put, get, delete and compare-and-set
    Kv,
    /// A counter, with add and read
    Counter,
    /// A set, with add and read
    Set,
    /// A log, with append and read
    Log,
    /// Transactions that read and append to several lists
    Transactions,
    /// Lists with append and read, which reveal more replication bugs than a key-value store
    Appends,
}

impl Workload {
    /// Returns the name of the workload's module, and its strongest guarantee.
    pub(crate) const fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Register => ("register", "linearizable"),
            Self::Kv => ("kv", "linearizable"),
            Self::Counter => ("counter", "fresh_reads"),
            Self::Set => ("set", "fresh_reads"),
            Self::Log => ("log", "linearizable"),
            Self::Transactions => ("transactions", "strict_serializable"),
            Self::Appends => ("appends", "linearizable"),
        }
    }
}
