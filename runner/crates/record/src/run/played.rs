//! A run that a user changes while it is open: each change is an entry of its scenario, and the run begins anew.

use crate::chronicle::Chronicle;
use crate::run::catalogue::Catalogue;
use crate::run::prepared::Prepared;
use sim_scenario::{Added, ScenarioErrors, Source};

/// A run that can be changed.
pub struct Playable<'a> {
    catalogue: &'a Catalogue,
    /// The scenario, with the world that the seed drew written out.
    written: Source,
    /// The seed of the run.
    pub seed: u64,
}

/// The run after some changes.
pub struct Played {
    /// The scenario's text, with the changes applied.
    pub source: Source,
    /// The changed scenario, ready to run.
    pub scenario: Box<dyn Prepared>,
    /// Whether the scenario had goals that cannot be judged after these changes: no quorum remains.
    pub has_lost_goals: bool,
}

impl<'a> Playable<'a> {
    /// Makes one run of a scenario ready to be changed.
    pub fn new(
        catalogue: &'a Catalogue,
        (source, scenario): (&Source, &dyn Prepared),
        seed: u64,
    ) -> Self {
        let text = scenario.as_scenario(&source.text, seed, None);
        Self { catalogue, written: Source { text, ..source.clone() }, seed }
    }

    /// The run with these changes.
    ///
    /// # Errors
    /// If they cannot be made.
    pub fn with(&self, changes: &[Added]) -> Result<Played, ScenarioErrors> {
        let source = match changes {
            [] => self.written.clone(),
            changes => self.written.with_added(changes)?,
        };
        let refused = match self.catalogue.prepare(&source) {
            Ok(scenario) => return Ok(Played { source, scenario, has_lost_goals: false }),
            Err(refused) => refused,
        };
        let source = source.without_goals();
        match self.catalogue.prepare(&source) {
            Ok(scenario) => Ok(Played { source, scenario, has_lost_goals: true }),
            Err(_) => Err(refused),
        }
    }
}

impl Played {
    /// Runs it and records all events with their causes.
    pub fn chronicle(&self, seed: u64) -> Chronicle {
        self.scenario.chronicle(seed, None)
    }
}
