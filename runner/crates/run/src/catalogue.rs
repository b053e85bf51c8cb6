//! The catalogue of protocols.

use std::path::Path;
use std::sync::Arc;

use serde_json::Value;
use sim_core::RunnableSubject;
use sim_core::internal::engine::{self, Engine, PropertyKind, ProtocolMetadata};
use sim_core::subject::{Flaw, Renames};
use sim_histories::{Model, Specification};
use sim_scenario::{BuiltInScenarios, ParsedScenario, ScenarioErrors, ScenarioSource, migrate};

use crate::scenario::{RunnableScenario, startup};

/// The protocols that can be run by name, and any custom models for `sim check`.
pub struct Catalogue {
    entries: Vec<RegisteredProtocol>,
    models: Vec<Model>,
    scenarios: BuiltInScenarios,
    readmes: &'static [(&'static str, &'static str)],
}

impl Catalogue {
    /// Creates a catalogue that contains no protocols.
    #[must_use]
    pub const fn empty() -> Self {
        Self {
            entries: Vec::new(),
            models: Vec::new(),
            scenarios: BuiltInScenarios::NONE,
            readmes: &[],
        }
    }

    /// Adds a protocol. The generic simulation engine is instantiated for this protocol, and compiled as part of the
    /// calling crate.
    #[must_use]
    pub fn with<S: RunnableSubject>(self) -> Self {
        self.with_engine(engine::of::<S>())
    }

    /// Adds a protocol whose engine was instantiated in another crate.
    #[doc(hidden)]
    #[must_use]
    pub fn with_engine(mut self, engine: Box<dyn Engine>) -> Self {
        self.entries.push(RegisteredProtocol {
            metadata: engine.metadata(),
            engine: engine.into(),
            seeds_hash_maps: false,
            completion: None,
        });
        self
    }

    /// Lets the protocol that was added last add keys to each of its scenarios, such as the nodes of a compose file.
    #[doc(hidden)]
    #[must_use]
    pub fn with_completion(mut self, complete: fn(&mut sim_yaml::Node)) -> Self {
        self.entries.last_mut().expect("a protocol has been added").completion = Some(complete);
        self
    }

    /// Lets the seed decide the order of every `HashMap`, and the random bytes from the operating system, in the
    /// protocols that have been added so far. Each of their runs then starts a thread. This works on macOS and on Linux
    /// with glibc, and needs the feature `seed-hash-maps`.
    #[cfg(feature = "seed-hash-maps")]
    #[must_use]
    pub fn seed_hash_maps(mut self) -> Self {
        self.entries.iter_mut().for_each(|entry| entry.seeds_hash_maps = true);
        self
    }

    /// Adds a custom model against which `sim check` can check histories.
    #[must_use]
    pub fn with_model<S: Specification>(mut self) -> Self {
        self.models.push(Model::specified::<S>());
        self
    }

    /// Sets the scenarios that can be run by name without a file.
    #[doc(hidden)]
    #[must_use]
    pub fn with_scenarios(self, scenarios: BuiltInScenarios) -> Self {
        Self { scenarios, ..self }
    }

    /// Sets the READMEs that `sim list` prints, as pairs of a protocol's name and Markdown.
    #[doc(hidden)]
    #[must_use]
    pub fn with_readmes(self, readmes: &'static [(&'static str, &'static str)]) -> Self {
        Self { readmes, ..self }
    }

    /// The scenarios that can be run by name without a file.
    #[doc(hidden)]
    pub fn scenarios(&self) -> BuiltInScenarios {
        self.scenarios
    }

    /// Reads a scenario from the file at `path`. If there is no such file, looks for a built-in scenario with that
    /// name.
    #[doc(hidden)]
    pub fn read(&self, path: impl AsRef<Path>) -> Result<ScenarioSource, ScenarioErrors> {
        Ok(self.migrated(ScenarioSource::find(path, self.scenarios())?)?.located())
    }

    /// Brings a scenario that a user has stored into the current form.
    ///
    /// # Errors
    /// Fails if the code of the scenario's protocol still has one of its former names.
    #[doc(hidden)]
    pub fn migrated(&self, source: ScenarioSource) -> Result<ScenarioSource, ScenarioErrors> {
        if let Some(entry) = self.protocol_of(&source) {
            migrate::check_renames(&entry.metadata, &mut *entry.engine.values())?;
        }
        let text = migrate::scenario(&source.text, &|protocol| self.renames(protocol));
        Ok(ScenarioSource { text, ..source })
    }

    /// Returns a protocol's former names, for the migration.
    #[doc(hidden)]
    pub fn renames(&self, protocol: &str) -> Renames {
        let entry = self.entries.iter().find(|entry| entry.metadata.name == protocol);
        entry.map_or(Renames::NONE, |entry| entry.metadata.renames)
    }

    /// Returns the declarations and parsers of the protocol with this name.
    #[doc(hidden)]
    pub fn usage_of(&self, protocol: &str) -> Option<crate::scenario::usage::ProtocolUsage<'_>> {
        let entry = self.entries.iter().find(|entry| entry.metadata.name == protocol)?;
        Some(crate::scenario::usage::ProtocolUsage {
            metadata: &entry.metadata,
            readme: self.readmes.iter().find(|(name, _)| *name == protocol).map(|(_, text)| *text),
            values: entry.engine.values(),
        })
    }

    fn protocol_of(&self, source: &ScenarioSource) -> Option<&RegisteredProtocol> {
        let known: Vec<&str> = self.entries().map(|entry| entry.metadata.name).collect();
        let protocol = sim_scenario::protocol_of(source, &known).ok()?;
        self.entries.iter().find(|entry| entry.metadata.name == protocol)
    }

    /// Applies overrides, and warns about names that may be misspelt.
    #[doc(hidden)]
    pub fn overridden(
        &self,
        source: ScenarioSource,
        overrides: &[String],
    ) -> Result<ScenarioSource, ScenarioErrors> {
        if overrides.is_empty() {
            return Ok(source);
        }
        let Some(entry) = self.protocol_of(&source) else {
            return source.with_typed_overrides(overrides);
        };
        let before = source.text.clone();
        let source = source.with_typed_overrides(overrides)?;
        // One of the overrides may have chosen another protocol.
        let metadata = &self.protocol_of(&source).unwrap_or(entry).metadata;
        overrides
            .iter()
            .try_for_each(|it| migrate::check_override(it, metadata.name, metadata.renames))?;
        sim_scenario::warn_of_added_names(&before, &source.text, &mut *entry.engine.values());
        Ok(source)
    }

    /// The custom models that were added with [`with_model`](Self::with_model).
    #[doc(hidden)]
    pub fn models(&self) -> &[Model] {
        &self.models
    }

    /// Iterates over the protocols in the order in which they were added.
    #[doc(hidden)]
    pub fn entries(&self) -> impl Iterator<Item = &RegisteredProtocol> {
        self.entries.iter()
    }

    /// Looks up the protocol that a scenario uses.
    #[doc(hidden)]
    pub fn entry_of(&self, scenario: &RunnableScenario) -> Option<&RegisteredProtocol> {
        self.entries().find(|entry| entry.metadata.name == scenario.metadata.name)
    }

    /// Returns the flaw that the scenario enables, if any. A flaw is a known bug that can be switched on. `text` is the
    /// scenario's source text.
    #[doc(hidden)]
    pub fn flaw_of(&self, scenario: &RunnableScenario, text: &str) -> Option<&'static Flaw> {
        let tree = sim_scenario::tree_of(text);
        let named = tree.get("config")?.get("flaw")?.text()?;
        self.entry_of(scenario)?.metadata.flaws.iter().find(|flaw| flaw.name == named)
    }

    /// Builds the JSON schema for scenario files that use any of the registered protocols.
    #[doc(hidden)]
    pub fn json_schema(&self) -> Value {
        let protocols = self.entries().map(|entry| [entry.metadata.name, entry.metadata.guarantee]);
        let protocols: Vec<[&str; 2]> = protocols.collect();
        sim_scenario::json_schema::of_scenarios(
            &protocols,
            self.entries().map(RegisteredProtocol::json_schema),
        )
    }

    /// Reads a scenario, and prepares it to run.
    ///
    /// # Errors
    ///
    /// Returns all errors in the scenario, each with its source position.
    pub fn prepare(&self, source: &ScenarioSource) -> Result<RunnableScenario, ScenarioErrors> {
        self.prepare_parsed(&ParsedScenario::new(source)?)
    }

    /// Like [`prepare`](Self::prepare), for a scenario that has been parsed.
    #[doc(hidden)]
    pub fn prepare_parsed(
        &self,
        parsed: &ParsedScenario<'_>,
    ) -> Result<RunnableScenario, ScenarioErrors> {
        let known: Vec<&str> = self.entries.iter().map(|entry| entry.metadata.name).collect();
        let protocol = parsed.protocol(&known, self.scenarios())?;
        let entry = self.entries.iter().find(|entry| entry.metadata.name == protocol);
        entry.expect("the scenario names a known protocol").compile(parsed)
    }
}

impl FromIterator<Box<dyn Engine>> for Catalogue {
    fn from_iter<I: IntoIterator<Item = Box<dyn Engine>>>(engines: I) -> Self {
        engines.into_iter().fold(Self::empty(), Self::with_engine)
    }
}

/// A protocol's simulation engine, together with its metadata.
#[derive(Clone)]
pub struct RegisteredProtocol {
    engine: Arc<dyn Engine>,
    /// What the protocol declares.
    pub metadata: ProtocolMetadata,
    seeds_hash_maps: bool,
    completion: Option<fn(&mut sim_yaml::Node)>,
}

impl RegisteredProtocol {
    /// The name, kind (`always` or `eventually`) and description of each property.
    pub fn properties(&self) -> Vec<(&'static str, &'static str, &'static str)> {
        let kind = |kind| match kind {
            PropertyKind::EachStep | PropertyKind::History => "always",
            PropertyKind::Eventually => "eventually",
        };
        self.metadata
            .properties
            .iter()
            .map(|property| (property.name, kind(property.kind), property.about))
            .collect()
    }

    /// The name and description of each measurable quantity.
    pub fn quantities(&self) -> Vec<[&'static str; 2]> {
        self.metadata.quantities.iter().map(|quantity| [quantity.name, quantity.about]).collect()
    }

    /// The JSON schema for the protocol-specific parts of a scenario, such as `config` and property names.
    pub fn json_schema(&self) -> Value {
        sim_scenario::json_schema::of_protocol(&self.metadata, &mut *self.engine.values())
    }

    pub(crate) fn compile(
        &self,
        parsed: &ParsedScenario<'_>,
    ) -> Result<RunnableScenario, ScenarioErrors> {
        let completed = self.completion.map(|complete| parsed.completed_by(complete));
        let parsed = completed.as_ref().unwrap_or(parsed);
        let mut values = self.engine.values();
        let scenario = sim_scenario::compile(parsed, &self.metadata, &mut *values)?;
        let mut runnable = RunnableScenario::new(scenario, values, self.metadata.clone());
        runnable.seeds_hash_maps = self.seeds_hash_maps;
        if let Some(patience) = runnable.scenario.startup_patience()
            && let Some(measured) = startup::measure(&runnable, patience)
        {
            runnable.scenario.allow_for_startup(measured);
        }
        Ok(runnable)
    }
}
