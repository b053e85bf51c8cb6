//! The protocols that can be run by name.

use std::ops::Deref;

use sim_core::RunnableSubject;
use sim_core::internal::engine::Engine;
use sim_runner_lib::{self as library, Specification};

/// The protocols that can be run by name, and any custom models for `sim check`.
///
/// ```no_run
/// use sim_runner::{Catalogue, assert_passes};
///
/// // In a crate with a protocol of its own: Catalogue::standard().with::<MyProtocol>()
/// assert_passes(&Catalogue::standard(), "scenarios/partition.yaml", &["run.seeds=0..100"]);
/// ```
pub struct Catalogue(pub(crate) library::Catalogue);

// This wrapper exists so that `sim-runner-lib` does not depend on the protocols, and need not be recompiled when a
// protocol changes.
impl Catalogue {
    /// Creates an empty catalogue.
    #[must_use]
    pub const fn empty() -> Self {
        Self(library::Catalogue::empty())
    }

    /// Creates a catalogue of all the built-in protocols. Without the `all-protocols` feature, only Raft, reliable
    /// broadcast and Nakamoto consensus are included. Running external programs requires the `programs` feature.
    #[must_use]
    pub fn standard() -> Self {
        let catalogue = library::Catalogue::from_iter(sim_protocols::engines())
            .with_readmes(sim_protocols::READMES);
        #[cfg(feature = "programs")]
        let catalogue = catalogue
            .with_engine(sim_programs::engine())
            .with_engine(sim_programs::server_engine())
            .with_completion(sim_programs::complete_server_scenario);
        Self(catalogue)
    }

    /// Adds a protocol to the catalogue. The generic simulation engine is compiled for this protocol as part of the
    /// calling crate.
    #[must_use]
    pub fn with<S: RunnableSubject>(self) -> Self {
        Self(self.0.with::<S>())
    }

    /// Adds a protocol for which another crate has already compiled the generic simulation engine.
    #[must_use]
    pub fn with_engine(self, engine: Box<dyn Engine>) -> Self {
        Self(self.0.with_engine(engine))
    }

    /// Lets the seed decide the order of every `HashMap` in the protocols that have been added so far. See
    /// [`Test::seed_hash_maps`](crate::Test::seed_hash_maps).
    #[cfg(feature = "seed-hash-maps")]
    #[must_use]
    pub fn seed_hash_maps(self) -> Self {
        Self(self.0.seed_hash_maps())
    }

    /// Adds a custom model against which `sim check` can check histories.
    #[must_use]
    pub fn with_model<S: Specification>(self) -> Self {
        Self(self.0.with_model::<S>())
    }
}

impl Deref for Catalogue {
    type Target = library::Catalogue;

    fn deref(&self) -> &library::Catalogue {
        &self.0
    }
}
