//! Tracks how the nodes use their configs, so that settings without an effect can be reported.

use std::collections::{BTreeMap, BTreeSet};

use sim_core::subject::{ConfigDiagnostic, ConfigDiagnosticKind};
use sim_core::{Duration, NodeId};
use sim_text::suggest;
use sim_yaml::Node;

use crate::error::ScenarioDiagnostic;
use crate::model::node_kind::NodeKind;
use crate::model::tree::configs;

/// What the nodes of a scenario take from their configs, in all runs and including upgrades.
#[derive(Clone, Default, Debug)]
pub struct ConfigUsage {
    /// What the nodes are.
    pub kind: NodeKind,
    /// The programs that run directly on the host's processor.
    pub native_programs: BTreeSet<String>,
    /// The roles that have a log pattern.
    pub role_patterns: BTreeSet<&'static str>,
    /// The coverage points that have a log pattern.
    pub point_patterns: BTreeSet<&'static str>,
    /// The nodes that run `config.test`, which checks nothing if it is killed.
    pub(crate) test_nodes: BTreeSet<NodeId>,
    /// How long each service of a compose file gets to shut down, unless an action has its own `grace`.
    pub(crate) grace_periods: BTreeMap<NodeId, Duration>,
    /// For each config key that holds variables, the variables that each node uses.
    variables: BTreeMap<&'static str, BTreeSet<(NodeId, String)>>,
}

impl ConfigUsage {
    pub(crate) fn add(&mut self, remark: &ConfigDiagnostic) {
        match &remark.finding {
            ConfigDiagnosticKind::NativeProgram { path } => {
                self.native_programs.insert(path.clone());
            }
            ConfigDiagnosticKind::Machine(programs) => {
                self.kind = NodeKind::Linux(self.kind.programs().with(*programs));
                let has_plain_test = programs.has_awaited_test && !programs.has_scheduled_tests;
                self.test_nodes.extend(has_plain_test.then_some(remark.node));
            }
            ConfigDiagnosticKind::StopGracePeriod(period) => {
                let longest = self.grace_periods.entry(remark.node).or_default();
                *longest = (*longest).max(*period);
            }
            ConfigDiagnosticKind::LogPatterns { roles, points } => {
                self.role_patterns.extend(roles);
                self.point_patterns.extend(points);
            }
            ConfigDiagnosticKind::UsedVariables { key, names } => {
                let used = names.iter().map(|name| (remark.node, name.clone()));
                self.variables.entry(key).or_default().extend(used);
            }
            _ => {}
        }
    }

    /// Returns a warning for each variable in the scenario that no template uses.
    ///
    /// # Errors
    /// Fails if an override sets such a variable, because the user would take the result for a test of that setting.
    pub(crate) fn check_variables(
        &self,
        tree: &Node,
        overrides: &[String],
    ) -> Result<Vec<ScenarioDiagnostic>, ScenarioDiagnostic> {
        let mut warnings = Vec::new();
        for (key, used) in &self.variables {
            for (owner, config) in configs(tree) {
                let used = used.iter().filter(|(node, _)| owner.is_none_or(|owner| owner == *node));
                let used: BTreeSet<&str> = used.map(|(_, name)| name.as_str()).collect();
                // Under `swarm.config`, the value is a list of alternatives.
                let maps = config
                    .get(key)
                    .into_iter()
                    .flat_map(|value| [value].into_iter().chain(value.items()));
                for (written, _) in maps.flat_map(Node::entries) {
                    let Some(name) = written.text().filter(|name| !used.contains(name)) else {
                        continue;
                    };
                    let what = format!("no template uses the variable `{name}`");
                    let help = match suggest::closest(name, used.iter().copied()) {
                        Some(similar) => format!("did you mean `{similar}`?"),
                        None => {
                            format!("remove it, or write {{{{ {name} }}}} where its value belongs")
                        }
                    };
                    let diagnostic =
                        |what| ScenarioDiagnostic::at(written.span.clone(), what).help(help);
                    if overrides.iter().any(|given| sets(given, key, name)) {
                        return Err(diagnostic(what));
                    }
                    warnings.push(diagnostic(format!("warning: {what}")));
                }
            }
        }
        Ok(warnings)
    }
}

/// Whether an override sets the variable `name` under `key`, either in its path or inside its value.
fn sets(given: &str, key: &str, name: &str) -> bool {
    let (path, value) = given.split_once('=').unwrap_or((given, ""));
    let in_value = value.split(['{', ',']).filter_map(|entry| Some(entry.split_once(':')?.0));
    let keys = path.split('.').chain(in_value).map(|key| key.trim_matches([' ', '"', '\'']));
    keys.skip_while(|other| *other != key).skip(1).any(|other| other == name)
}
