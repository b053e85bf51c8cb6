//! The catalogue of protocols.

use std::path::Path;

use serde_json::Value;
use sim_core::engine::{self, Engine, Facts, Runnable, Tense, Tracer};
use sim_core::subject::{Flaw, Point};
use sim_histories::{Model, Specification};

use crate::run::prepared::Prepared;
use crate::run::runs::Runs;
use sim_scenario::{BuiltIn, Parsed, ScenarioErrors, Source};

/// The protocols that can be run by name, and models of your own for `sim check`.
pub struct Catalogue {
    entries: Vec<Listed>,
    models: Vec<Model>,
    scenarios: BuiltIn,
}

impl Catalogue {
    /// A catalogue without protocols.
    #[must_use]
    pub const fn empty() -> Self {
        Self { entries: Vec::new(), models: Vec::new(), scenarios: BuiltIn::NONE }
    }

    /// Adds a protocol, and builds the engine for it in the crate that calls this.
    #[must_use]
    pub fn with<S: Runnable>(self) -> Self {
        self.with_engine(engine::of::<S>())
    }

    /// Adds a protocol whose engine another crate has built.
    #[must_use]
    pub fn with_engine(mut self, engine: Box<dyn Engine>) -> Self {
        self.entries.push(Listed { facts: engine.facts(), engine });
        self
    }

    /// Adds objects of your own, by which `sim check` can judge histories.
    #[must_use]
    pub fn with_model<S: Specification>(mut self) -> Self {
        self.models.push(Model::specified::<S>());
        self
    }

    /// Sets the scenarios that can be run by name without a file.
    #[must_use]
    #[doc(hidden)]
    pub fn with_scenarios(self, scenarios: BuiltIn) -> Self {
        Self { scenarios, ..self }
    }

    /// The scenarios that can be run by name without a file.
    #[doc(hidden)]
    pub fn scenarios(&self) -> BuiltIn {
        sim_scenario::released::shipped_or(self.scenarios)
    }

    /// Reads a scenario from a file, or else takes the built-in scenario of that name.
    #[doc(hidden)]
    pub fn read(&self, path: impl AsRef<Path>) -> Result<Source, ScenarioErrors> {
        Source::find(path, self.scenarios())
    }

    /// The models that were added.
    #[doc(hidden)]
    pub fn models(&self) -> &[Model] {
        &self.models
    }

    /// Every protocol, in the order in which it was added.
    pub fn entries(&self) -> impl Iterator<Item = &dyn Entry> {
        self.entries.iter().map(|entry| entry as &dyn Entry)
    }

    /// The protocol of a scenario.
    #[doc(hidden)]
    pub fn entry_of(&self, scenario: &dyn Prepared) -> Option<&dyn Entry> {
        self.entries().find(|entry| entry.name() == scenario.protocol())
    }

    /// The flaw that a scenario switches on, given its text.
    #[doc(hidden)]
    pub fn flaw_of(&self, scenario: &dyn Prepared, text: &str) -> Option<&'static Flaw> {
        let tree = sim_scenario::tree_of(text);
        let named = tree.get("config")?.get("flaw")?.text()?;
        self.entry_of(scenario)?.flaws().iter().find(|flaw| flaw.name == named)
    }

    /// The JSON schema of scenarios of these protocols.
    #[doc(hidden)]
    pub fn json_schema(&self) -> Value {
        let protocols = self.entries().map(|entry| [entry.name(), entry.promise()]);
        let protocols: Vec<[&str; 2]> = protocols.collect();
        sim_scenario::json_schema::of_scenarios(&protocols, self.entries().map(Entry::json_schema))
    }

    /// Reads a scenario, and prepares it to run.
    ///
    /// # Errors
    /// All errors in the scenario, each with its position.
    pub fn prepare(&self, source: &Source) -> Result<Box<dyn Prepared>, ScenarioErrors> {
        let parsed = Parsed::new(source)?;
        let known: Vec<&str> = self.entries.iter().map(|entry| entry.facts.name).collect();
        let protocol = parsed.protocol(&known, self.scenarios())?;
        let entry = self.entries.iter().find(|entry| entry.facts.name == protocol);
        entry.expect("the scenario names a known protocol").compile(&parsed)
    }
}

impl FromIterator<Box<dyn Engine>> for Catalogue {
    fn from_iter<I: IntoIterator<Item = Box<dyn Engine>>>(engines: I) -> Self {
        engines.into_iter().fold(Self::empty(), Self::with_engine)
    }
}

/// One protocol of the catalogue.
pub trait Entry: Send + Sync {
    /// Its name in scenarios.
    fn name(&self) -> &'static str;
    /// Its guarantee, in a line.
    fn promise(&self) -> &'static str;
    /// Its properties: name, `always` or `eventually`, and description.
    fn properties(&self) -> Vec<(&'static str, &'static str, &'static str)>;
    /// Its coverage points.
    fn points(&self) -> &'static [Point];
    /// Its quantities: name and description.
    fn quantities(&self) -> Vec<[&'static str; 2]>;
    /// Its sites of `buggify`, where it can do something that is allowed but unlikely.
    fn sites(&self) -> &'static [Point];
    /// The ways to forge its messages: name and description.
    fn forgeries(&self) -> Vec<[&'static str; 2]>;
    /// Its adversarial schedulers: name and description.
    fn schedulers(&self) -> Vec<[&'static str; 2]>;
    /// The flaws that its config can switch on.
    fn flaws(&self) -> &'static [Flaw];
    /// The kinds of requests whose replies no property can judge, each with the reason.
    fn unjudged(&self) -> &'static [Point] {
        &[]
    }
    /// The operations of its clients.
    fn operations(&self) -> &'static [&'static str];
    /// Judges the traces of other implementations, if it can.
    fn tracer(&self) -> Option<Box<dyn Tracer>> {
        None
    }
    /// The JSON schema of the parts of a scenario that differ between protocols: `config`, and names.
    fn json_schema(&self) -> Value {
        Value::Bool(true)
    }
    /// Reads a scenario, and prepares it to run.
    ///
    /// # Errors
    /// All errors in the scenario, each with its position.
    fn prepare(&self, source: &Source) -> Result<Box<dyn Prepared>, ScenarioErrors>;
}

/// A protocol, with its engine.
struct Listed {
    engine: Box<dyn Engine>,
    facts: Facts,
}

impl Listed {
    fn compile(&self, parsed: &Parsed<'_>) -> Result<Box<dyn Prepared>, ScenarioErrors> {
        let mut terms = self.engine.terms();
        let scenario = sim_scenario::compile(parsed, &self.facts, &mut *terms)?;
        Ok(Box::new(Runs::new(scenario, terms, self.facts.clone())))
    }
}

impl Entry for Listed {
    fn name(&self) -> &'static str {
        self.facts.name
    }

    fn promise(&self) -> &'static str {
        self.facts.promise
    }

    fn properties(&self) -> Vec<(&'static str, &'static str, &'static str)> {
        let tense = |tense| match tense {
            Tense::EachStep | Tense::History => "always",
            Tense::Eventually => "eventually",
        };
        self.facts.properties.iter().map(|it| (it.name, tense(it.tense), it.about)).collect()
    }

    fn points(&self) -> &'static [Point] {
        self.facts.points
    }

    fn quantities(&self) -> Vec<[&'static str; 2]> {
        self.facts.quantities.iter().map(|quantity| [quantity.name, quantity.about]).collect()
    }

    fn sites(&self) -> &'static [Point] {
        self.facts.sites
    }

    fn forgeries(&self) -> Vec<[&'static str; 2]> {
        self.facts.forgeries.clone()
    }

    fn schedulers(&self) -> Vec<[&'static str; 2]> {
        self.facts.schedulers.clone()
    }

    fn flaws(&self) -> &'static [Flaw] {
        self.facts.flaws
    }

    fn unjudged(&self) -> &'static [Point] {
        self.facts.unjudged
    }

    fn operations(&self) -> &'static [&'static str] {
        self.facts.operations
    }

    fn tracer(&self) -> Option<Box<dyn Tracer>> {
        Some(self.facts.tracer?())
    }

    fn json_schema(&self) -> Value {
        sim_scenario::json_schema::of_protocol(&self.facts, &mut *self.engine.terms())
    }

    fn prepare(&self, source: &Source) -> Result<Box<dyn Prepared>, ScenarioErrors> {
        self.compile(&Parsed::new(source)?)
    }
}
