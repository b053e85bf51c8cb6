//! Parses and stores a scenario's protocol-specific values.

use erased_serde::Deserializer;
use serde::de::DeserializeOwned;

use super::drawn::{RequestGeneratorArgs, distinct_requests};
use super::inputs::{ConfigId, ResultId};
use super::simulator::{Simulator, TypedSimulator};
use crate::check::builtin;
use crate::contract::client::{Expectation, ScriptedTask};
use crate::contract::protocol::{Cluster, Protocol};
use crate::environment::plan::Plan;
use crate::explore::Exploration;
use crate::explore::budget::StateSpaceBounds;
use crate::explore::model::ExplorationModel;
use crate::subject::extension::Declarations;
use crate::subject::{
    ArgumentLimits, CheckerFactory, ConfigDiagnostic, ConfigDiagnostics, ConfigOf, FaultModel,
    NodeByName, ResultOf, Subject, TaskOf,
};
use crate::values::id::{NodeId, TaskId};
use crate::values::rng::RngKey;

/// Parses and stores a scenario's protocol-specific values (configs, tasks and results), so that type-erased code can
/// refer to them by ID.
///
/// ```
/// use sim_core::internal::engine;
/// # use sim_core::internal::example::MaxGossipSubject;
///
/// let mut values = engine::of::<MaxGossipSubject>().values();
/// assert!(values.task("offer 7", &|_| None).is_ok());
/// assert_eq!(values.task("offer it", &|_| None).unwrap_err(), "write `offer 7`");
/// ```
pub trait ValueStore {
    /// Whether the protocol runs a service: see [`Protocol::IS_SERVICE`].
    fn is_service(&self) -> bool {
        false
    }
    /// Returns what the stored configs declare, or `None` if the protocol has no [`Subject::EXTENSION`].
    fn declarations(&self) -> Option<&Declarations> {
        None
    }

    /// Stores the default config and returns its ID.
    fn usual_config(&mut self) -> ConfigId;
    /// Deserializes and stores a config.
    ///
    /// # Errors
    ///
    /// Returns an error if the input is not a valid config.
    fn config(
        &mut self,
        written: &mut dyn Deserializer<'_>,
    ) -> Result<ConfigId, erased_serde::Error>;
    /// Looks up an [embedded flaw](crate::subject::Flaw::is_embedded) by name. The protocol's config type cannot
    /// represent it.
    fn mutant(&self, flaw: &str) -> Option<&'static str>;
    /// Enables an embedded flaw on all nodes that use `config`.
    fn mutate(&mut self, config: ConfigId, mutant: &'static str);
    /// Parses and stores a client task.
    ///
    /// # Errors
    ///
    /// Returns an error if `text` is not a valid task. The error message describes the expected syntax.
    fn task(&mut self, text: &str, node: NodeByName<'_>) -> Result<TaskId, String>;
    /// Returns up to one script line for each key, with different requests of the kind `operation`, which is an index
    /// into the protocol's operations. Requests that depend on their ID, such as writes of a unique value, are left out,
    /// so any client may send these lines any number of times.
    fn distinct_requests(&self, operation: usize, limits: ArgumentLimits) -> Vec<String> {
        let _ = (operation, limits);
        Vec::new()
    }
    /// Parses and stores the expected result of an operation.
    ///
    /// # Errors
    ///
    /// Returns an error if `text` is not a valid result. The error message describes the expected syntax.
    fn result(&mut self, text: &str) -> Result<ResultId, String>;
    /// Whether a stored result [reports a failure](Subject::is_failure).
    fn is_failure(&self, result: ResultId) -> bool {
        let _ = result;
        false
    }
    /// Returns a stored config, for printing.
    fn stored_config(&self, config: ConfigId) -> Option<&dyn std::fmt::Debug> {
        let _ = config;
        None
    }
    /// Parses a task and prints it in canonical form. Returns `None` if the text is invalid.
    fn reprint(&self, text: &str, node: NodeByName<'_>) -> Option<String>;
    /// Returns the protocol's warnings and errors about a cluster's configuration. See [`Subject::review`].
    fn review(&self, cluster: &Cluster<ConfigId>) -> Vec<ConfigDiagnostic> {
        let _ = cluster;
        Vec::new()
    }
    /// Returns the number of nodes that must be up and connected for the cluster to answer client requests. See
    /// [`Subject::quorum`].
    fn quorum(&self, cluster: &Cluster<ConfigId>) -> usize;
    /// Returns the result of [`Subject::fault_model_for`], or `None` if only the constant model is known.
    fn fault_model(&self, cluster: &Cluster<ConfigId>) -> Option<FaultModel> {
        let _ = cluster;
        None
    }
    /// Whether the time limit of a liveness property counts from the last request: see
    /// [`LivenessChecker::is_undone_by_requests`](crate::check::LivenessChecker::is_undone_by_requests).
    fn is_undone_by_requests(&self, property: &str, cluster: &Cluster<ConfigId>) -> bool {
        let _ = (property, cluster);
        false
    }
    /// Whether an invariant is [a condition on all running nodes](crate::check::Invariant::cluster_condition).
    fn is_cluster_invariant(&self, property: &str, cluster: &Cluster<ConfigId>) -> bool {
        let _ = (property, cluster);
        false
    }
    /// The number of Byzantine nodes that the protocol tolerates: see [`FaultModel::tolerated_byzantine`].
    fn tolerated_byzantine(&self, cluster: &Cluster<ConfigId>) -> usize;
    /// Returns the value that theory predicts for the coverage point or quantity named `of` in the given environment,
    /// together with a citation for that prediction.
    fn prediction(
        &self,
        of: &str,
        plan: &Plan,
        cluster: &Cluster<ConfigId>,
    ) -> Option<(f64, &'static str)>;
    /// Prepares an exhaustive search that checks the named properties, which can be invariants, history properties or
    /// [`script`](crate::check::builtin::SCRIPT). Returns `None` if the protocol cannot be searched exhaustively.
    fn exploration(
        &self,
        cluster: &Cluster<ConfigId>,
        script: &[ScriptedTask<TaskId, ResultId>],
        properties: &[&'static str],
        budget: &StateSpaceBounds,
    ) -> Option<Exploration>;
    /// Creates a simulator that uses this store to look up the config, task and result IDs in each `RunInputs`.
    fn simulator(&self) -> Box<dyn Simulator + '_>;
}

/// The implementation of [`ValueStore`] for the protocol `S`.
pub struct TypedValueStore<S: Subject> {
    configs: Vec<ConfigOf<S>>,
    /// The embedded flaws that are enabled, each with the config that it applies to.
    mutants: Vec<(ConfigId, &'static str)>,
    tasks: Vec<TaskOf<S>>,
    results: Vec<ResultOf<S>>,
    pub(super) declared: Declarations,
}

impl<S: Subject> Default for TypedValueStore<S> {
    fn default() -> Self {
        Self {
            configs: Vec::new(),
            mutants: Vec::new(),
            tasks: Vec::new(),
            results: Vec::new(),
            declared: Declarations::default(),
        }
    }
}

impl<S: Subject> std::fmt::Debug for TypedValueStore<S> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("TypedValueStore")
            .field("configs", &self.configs)
            .field("tasks", &self.tasks)
            .field("results", &self.results)
            .finish()
    }
}

impl<S: Subject> TypedValueStore<S> {
    /// Looks up a config by ID.
    ///
    /// # Panics
    ///
    /// If the ID is not in this store.
    #[must_use]
    pub fn config_of(&self, config: ConfigId) -> &ConfigOf<S> {
        &self.configs[config.0]
    }

    /// Looks up a task by ID.
    ///
    /// # Panics
    ///
    /// If the ID is not in this store.
    #[must_use]
    pub fn task_of(&self, task: TaskId) -> &TaskOf<S> {
        &self.tasks[task.0]
    }

    /// Converts a scripted request by replacing its task and result IDs with the values that they refer to.
    ///
    /// # Panics
    ///
    /// If an ID is not in this store.
    #[must_use]
    pub fn scripted(
        &self,
        line: &ScriptedTask<TaskId, ResultId>,
    ) -> ScriptedTask<TaskOf<S>, ResultOf<S>> {
        let expect = line.expect.map(|expected| self.expectation(expected));
        let task = self.task_of(line.task).clone();
        ScriptedTask { at: line.at, through: line.through, task, expect }
    }

    pub(super) fn expectation(&self, expected: Expectation<ResultId>) -> Expectation<ResultOf<S>> {
        expected.map(|result| self.results[result.0].clone())
    }

    /// Whether `reply` is of the [kind](Subject::REPLY_KINDS) with this name.
    pub(super) fn is_of_kind(reply: &ResultOf<S>, kind: &str) -> bool {
        S::REPLY_KINDS.iter().any(|(name, matches)| *name == kind && matches(reply))
    }

    fn parse(&self, text: &str, node: NodeByName<'_>) -> Result<TaskOf<S>, String> {
        match S::EXTENSION {
            Some(extension) => extension.parse(text, &self.declared),
            None => (S::OPERATIONS.parse)(text, node),
        }
    }

    pub(super) fn cluster(&self, cluster: &Cluster<ConfigId>) -> Cluster<ConfigOf<S>> {
        let configs = cluster.configs().iter().map(|config| self.config_of(*config).clone());
        let mut translated = Cluster::new(configs.collect()).with_regions(cluster.regions());
        for &(mutated, mutant) in &self.mutants {
            for (node, _) in (0..).zip(cluster.configs()).filter(|(_, config)| **config == mutated)
            {
                translated = translated.with_mutant(NodeId(node), mutant);
            }
        }
        translated
    }

    /// Translates the cluster of a run. Only such a cluster is known to be valid, as its fault model may assume.
    pub(super) fn cluster_to_run(&self, cluster: &Cluster<ConfigId>) -> Cluster<ConfigOf<S>> {
        let mut cluster = self.cluster(cluster);
        cluster.tolerated_byzantine =
            S::fault_model_for(&cluster).tolerated_byzantine(cluster.size());
        cluster
    }
}

impl<S: Subject> ValueStore for TypedValueStore<S>
where
    ConfigOf<S>: DeserializeOwned + Default,
{
    fn is_service(&self) -> bool {
        S::Protocol::IS_SERVICE
    }

    fn declarations(&self) -> Option<&Declarations> {
        S::EXTENSION.map(|_| &self.declared)
    }

    fn usual_config(&mut self) -> ConfigId {
        keep(&mut self.configs, ConfigOf::<S>::default(), ConfigId)
    }

    fn config(
        &mut self,
        written: &mut dyn Deserializer<'_>,
    ) -> Result<ConfigId, erased_serde::Error> {
        let config = erased_serde::deserialize(written)?;
        if let Some(extension) = S::EXTENSION {
            extension.declare(&config, &mut self.declared);
        }
        Ok(keep(&mut self.configs, config, ConfigId))
    }

    fn mutant(&self, flaw: &str) -> Option<&'static str> {
        S::FLAWS.iter().find(|it| it.is_embedded && it.name == flaw).map(|it| it.name)
    }

    fn mutate(&mut self, config: ConfigId, mutant: &'static str) {
        self.mutants.push((config, mutant));
    }

    fn task(&mut self, text: &str, node: NodeByName<'_>) -> Result<TaskId, String> {
        let task = RequestGeneratorArgs::repeat(text, &S::OPERATIONS)
            .unwrap_or_else(|| self.parse(text, node))?;
        Ok(keep(&mut self.tasks, task, TaskId))
    }

    fn distinct_requests(&self, operation: usize, limits: ArgumentLimits) -> Vec<String> {
        let print = |id, random: RngKey| {
            format!("{:?}", (S::OPERATIONS.draw)(operation, limits, id, &mut random.draw()))
        };
        distinct_requests(operation, limits, &print, &|text| self.reprint(text, &|_| None))
    }

    fn result(&mut self, text: &str) -> Result<ResultId, String> {
        let result = (S::OPERATIONS.parse_reply)(text)?;
        Ok(keep(&mut self.results, result, ResultId))
    }

    fn reprint(&self, text: &str, node: NodeByName<'_>) -> Option<String> {
        let task = self.parse(text, node).ok()?;
        Some(format!("{task:?}"))
    }

    fn review(&self, cluster: &Cluster<ConfigId>) -> Vec<ConfigDiagnostic> {
        let cluster = self.cluster(cluster);
        let mut review = ConfigDiagnostics::new(&cluster);
        S::review(&mut review);
        review.remarks()
    }

    fn quorum(&self, cluster: &Cluster<ConfigId>) -> usize {
        S::quorum(&self.cluster(cluster))
    }

    fn fault_model(&self, cluster: &Cluster<ConfigId>) -> Option<FaultModel> {
        Some(S::fault_model_for(&self.cluster(cluster)))
    }

    fn is_undone_by_requests(&self, property: &str, cluster: &Cluster<ConfigId>) -> bool {
        S::PROPERTIES.iter().filter(|it| it.name == property).any(|it| match it.check {
            CheckerFactory::Liveness(make) => make(&self.cluster(cluster)).is_undone_by_requests(),
            CheckerFactory::Invariant(_) | CheckerFactory::History(_) => false,
        })
    }

    fn is_cluster_invariant(&self, property: &str, cluster: &Cluster<ConfigId>) -> bool {
        S::PROPERTIES.iter().filter(|it| it.name == property).any(|it| match it.check {
            CheckerFactory::Invariant(make) => {
                make(&self.cluster(cluster)).cluster_condition().is_some()
            }
            CheckerFactory::Liveness(_) | CheckerFactory::History(_) => false,
        })
    }

    fn tolerated_byzantine(&self, cluster: &Cluster<ConfigId>) -> usize {
        S::fault_model_for(&self.cluster(cluster)).tolerated_byzantine(cluster.size()) as usize
    }

    fn prediction(
        &self,
        of: &str,
        plan: &Plan,
        cluster: &Cluster<ConfigId>,
    ) -> Option<(f64, &'static str)> {
        // If several predictions have this name, use only the last. Do not fall back to an earlier prediction if the
        // last does not apply to this run.
        let prediction = S::THEORETICAL_VALUES.iter().rfind(|prediction| prediction.of == of)?;
        Some(((prediction.says)(plan, &self.cluster(cluster))?, prediction.source))
    }

    fn exploration(
        &self,
        cluster: &Cluster<ConfigId>,
        script: &[ScriptedTask<TaskId, ResultId>],
        properties: &[&'static str],
        budget: &StateSpaceBounds,
    ) -> Option<Exploration> {
        let begin = S::EXPLORE?;
        let mut model = ExplorationModel::new(self.cluster_to_run(cluster));
        model.script = script.iter().map(|line| self.scripted(line)).collect();
        model.budget = budget.clone();
        model.alike = S::alike;
        model.is_failure = S::is_failure;
        model.is_of_kind = Self::is_of_kind;
        let mut checkers = Vec::new();
        for property in S::PROPERTIES.iter().filter(|it| properties.contains(&it.name)) {
            match property.check {
                CheckerFactory::Invariant(make) => {
                    model.invariants.push((property.name, make(&model.cluster)));
                }
                CheckerFactory::History(make) => checkers.push((property.name, make())),
                CheckerFactory::Liveness(_) => {}
            }
        }
        Some(begin(model).checking_clients(checkers, properties.contains(&builtin::SCRIPT)))
    }

    fn is_failure(&self, result: ResultId) -> bool {
        S::is_failure(&self.results[result.0])
    }

    fn stored_config(&self, config: ConfigId) -> Option<&dyn std::fmt::Debug> {
        Some(self.config_of(config))
    }

    fn simulator(&self) -> Box<dyn Simulator + '_> {
        Box::new(TypedSimulator::new(self))
    }
}

/// Stores a value and returns its ID.
fn keep<T, N>(kept: &mut Vec<T>, value: T, number: fn(usize) -> N) -> N {
    kept.push(value);
    number(kept.len() - 1)
}
