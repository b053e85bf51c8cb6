//! The protocols that can be run by name.

use std::ops::Deref;

use sim_core::engine::Engine;
use sim_runner_lib::scenario::{ScenarioErrors, Source};
use sim_runner_lib::{self as library, Specification};

#[doc(inline)]
pub use sim_runner_lib::catalogue::{
    Asked, Begun, CatalogueEntry, Cut, Entry, ExplicitChoices, GeneratedOperation, InterruptedStep,
    Notes, Prepared, PreparedScenario, ReplayResult, Retraced, Runnable, RunnableSubject, SpeltOut,
    StepStart, Worker, WorkerOptions,
};

/// The protocols that can be run by name, and any custom models for `sim check`.
///
/// ```no_run
/// use sim_runner::{Catalogue, assert_passes};
///
/// // In a crate with a protocol of its own: Catalogue::standard().with::<MyProtocol>()
/// assert_passes(&Catalogue::standard(), "scenarios/partition.yaml", &["run.seeds=0..100"]);
/// ```
pub struct Catalogue(pub(crate) library::Catalogue);

// This wrapper keeps the protocols out of `sim-runner-lib`, so that changing one does not recompile that library.
impl Catalogue {
    /// A catalogue without protocols.
    #[must_use]
    pub const fn empty() -> Self {
        Self(library::Catalogue::empty())
    }

    /// All built-in protocols. Without the `all-protocols` feature, only Raft and reliable broadcast are included.
    /// Running external programs requires the `programs` feature.
    #[must_use]
    pub fn standard() -> Self {
        let protocols = sim_protocols::engines().into_iter();
        #[cfg(feature = "programs")]
        let protocols = protocols.chain([sim_programs::engine(), sim_programs::server_engine()]);
        protocols.fold(Self::empty(), Self::with_engine)
    }

    /// Adds a protocol. The engine is instantiated for it in the calling crate.
    #[must_use]
    pub fn with<S: RunnableSubject>(self) -> Self {
        Self(self.0.with::<S>())
    }

    /// Adds a protocol whose engine was instantiated in another crate.
    #[must_use]
    pub fn with_engine(self, engine: Box<dyn Engine>) -> Self {
        Self(self.0.with_engine(engine))
    }

    /// Adds a custom model against which `sim check` can check histories.
    #[must_use]
    pub fn with_model<S: Specification>(self) -> Self {
        Self(self.0.with_model::<S>())
    }

    /// Every protocol, in the order in which it was added.
    pub fn entries(&self) -> impl Iterator<Item = &dyn CatalogueEntry> {
        self.0.entries()
    }

    /// Reads a scenario, and prepares it to run.
    ///
    /// # Errors
    /// All errors in the scenario, each with its position.
    pub fn prepare(&self, source: &Source) -> Result<Box<dyn PreparedScenario>, ScenarioErrors> {
        self.0.prepare(source)
    }
}

impl Deref for Catalogue {
    type Target = library::Catalogue;

    fn deref(&self) -> &library::Catalogue {
        &self.0
    }
}
