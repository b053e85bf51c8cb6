//! Protocol-specific validation of a cluster's configuration. See [`Subject::review`](super::Subject::review).

use std::fmt::Display;

use crate::contract::protocol::Cluster;
use crate::values::id::NodeId;
use crate::values::time::Duration;

/// Collects a protocol's warnings and errors about a cluster's configuration. The runner shows each one at the relevant
/// line of the scenario, and repeats the warnings in the verdict. `swarm: all` leaves out the cluster sizes that have
/// an error.
///
/// A diagnostic about a config key is only shown if the scenario sets that key. A protocol therefore does not need to
/// distinguish default values from values that the user supplied.
///
/// ```
/// use sim_core::protocol::Cluster;
/// use sim_core::subject::ConfigDiagnostics;
///
/// struct Config {
///     replicas: usize,
/// }
///
/// let cluster = Cluster::new(vec![Config { replicas: 5 }, Config { replicas: 5 }]);
/// let mut review = ConfigDiagnostics::new(&cluster);
/// let reason = "each replica needs a node of its own";
/// review.at_most("replicas", |config| config.replicas, cluster.len(), reason);
/// assert_eq!(review.remarks().len(), 2, "one for each node");
/// ```
#[derive(Debug)]
pub struct ConfigDiagnostics<'a, C> {
    cluster: &'a Cluster<C>,
    remarks: Vec<ConfigDiagnostic>,
}

/// A warning or error about a node's configuration, produced by a [`ConfigDiagnostics`].
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConfigDiagnostic {
    /// The node whose config has the problem.
    pub node: NodeId,
    /// The kind of problem.
    pub finding: ConfigDiagnosticKind,
    /// An explanation of the problem. It should start with a lower-case letter and have no trailing full stop.
    pub reason: String,
}

/// The kinds of [`ConfigDiagnostic`].
#[non_exhaustive]
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ConfigDiagnosticKind {
    /// The node would use a different value from the configured one. The scenario is rejected.
    Replaced {
        /// The key under `config`.
        key: &'static str,
        /// The effective value, in scenario syntax.
        used: String,
    },
    /// The setting has no effect on the node.
    Ignored {
        /// The key under `config`.
        key: &'static str,
    },
    /// The setting has different values on different nodes, but the protocol assumes that it is the same everywhere.
    Differs {
        /// The key under `config`.
        key: &'static str,
    },
    /// The node is not assigned to a region, although other nodes are.
    NoRegion,
    /// The cluster is too small for the protocol to work. The scenario is rejected.
    TooFewNodes {
        /// The minimum number of nodes.
        least: u32,
    },
    /// The cluster is too large for the protocol. The scenario is rejected.
    TooManyNodes {
        /// The maximum number of nodes.
        most: u32,
    },
    /// The node cannot start with this setting. The scenario is rejected.
    Unusable {
        /// The key under `config`.
        key: &'static str,
        /// A suggested fix.
        fix: String,
    },
    /// The setting is fixed once the node has started for the first time. The scenario is rejected if an upgrade
    /// changes it.
    SetOnce {
        /// The key under `config`.
        key: &'static str,
        /// A hash of the setting's value, used to detect whether an upgrade changes it.
        hash: u64,
    },
    /// The setting probably does not do what its author intended. The scenario still runs, with a warning.
    Suspicious {
        /// The key under `config`.
        key: &'static str,
        /// A suggested fix.
        fix: String,
    },
    /// Lists the variables that the node's templates use. The runner reports any variable that no node uses.
    UsedVariables {
        /// The key under `config` that maps variables to their values.
        key: &'static str,
        /// The names of the variables.
        names: Vec<String>,
    },
    /// Lists what the node recognises by patterns in a log. A sweep reports the patterns that had no effect.
    LogPatterns {
        /// The roles that have a pattern.
        roles: Vec<&'static str>,
        /// The coverage points that have a pattern.
        points: Vec<&'static str>,
    },
    /// The node runs a program directly on the host's processor. A sweep names the program, and repeats some runs to
    /// check that they are deterministic.
    NativeProgram {
        /// The path of the program on the host.
        path: String,
    },
    /// The node is a Linux machine with these kinds of programs.
    #[doc(hidden)]
    Machine(MachinePrograms),
    /// The node is a service, which gets this long to shut down unless an action has its own `grace`.
    #[doc(hidden)]
    StopGracePeriod(Duration),
}

/// The kinds of programs on one or several Linux machines.
///
/// ```
/// use sim_core::internal::subject::MachinePrograms;
///
/// let (mut first, mut second) = (MachinePrograms::default(), MachinePrograms::default());
/// (first.has_command, second.has_client) = (true, true);
/// assert!(first.with(second).has_command && first.with(second).has_client);
/// ```
#[non_exhaustive]
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct MachinePrograms {
    /// Whether there is a server, or another program that starts with its machine.
    pub has_command: bool,
    /// Whether a program passes requests on to the servers.
    pub has_client: bool,
    /// Whether there is a workload whose files are checked after a crash.
    pub has_crash_test: bool,
    /// Whether a program must log a line to show that it has finished or is making progress.
    pub awaits_line: bool,
    /// Whether there are test commands that the seed schedules.
    pub has_scheduled_tests: bool,
    /// Whether a test must exit before its run can pass, which only the ending can wait for.
    pub has_awaited_test: bool,
}

impl MachinePrograms {
    /// Returns the programs of both.
    #[must_use]
    pub const fn with(self, other: Self) -> Self {
        Self {
            has_command: self.has_command || other.has_command,
            has_client: self.has_client || other.has_client,
            has_crash_test: self.has_crash_test || other.has_crash_test,
            awaits_line: self.awaits_line || other.awaits_line,
            has_scheduled_tests: self.has_scheduled_tests || other.has_scheduled_tests,
            has_awaited_test: self.has_awaited_test || other.has_awaited_test,
        }
    }
}

impl<'a, C> ConfigDiagnostics<'a, C> {
    /// Creates an empty collection of diagnostics for `cluster`.
    #[must_use]
    pub const fn new(cluster: &'a Cluster<C>) -> Self {
        Self { cluster, remarks: Vec::new() }
    }

    /// Returns the cluster whose configuration is being validated.
    #[must_use]
    pub const fn cluster(&self) -> &'a Cluster<C> {
        self.cluster
    }

    /// Adds a diagnostic about one node's configuration.
    pub fn remark(&mut self, node: NodeId, finding: ConfigDiagnosticKind, reason: &str) {
        self.remarks.push(ConfigDiagnostic { node, finding, reason: reason.into() });
    }

    /// Rejects a value of `key` that a node would replace with another. `values` returns the configured value and the
    /// value actually used, in that order.
    pub fn replaced<V: PartialEq + Display>(
        &mut self,
        key: &'static str,
        values: impl Fn(&C) -> (V, V),
        reason: &str,
    ) {
        self.each(reason, &|config| {
            let (written, used) = values(config);
            (written != used)
                .then(|| ConfigDiagnosticKind::Replaced { key, used: used.to_string() })
        });
    }

    /// Rejects a value of `key` above `most`. A count that means "up to", such as a fanout, needs no such limit.
    pub fn at_most<V: Copy + Ord + Display>(
        &mut self,
        key: &'static str,
        value: impl Fn(&C) -> V,
        most: V,
        reason: &str,
    ) {
        self.replaced(key, |config| (value(config), value(config).min(most)), reason);
    }

    /// Rejects a value of `key` below `least`.
    pub fn at_least<V: Copy + Ord + Display>(
        &mut self,
        key: &'static str,
        value: impl Fn(&C) -> V,
        least: V,
        reason: &str,
    ) {
        self.replaced(key, |config| (value(config), value(config).max(least)), reason);
    }

    /// Rejects a value of `key` that differs from the first node's. Use this for settings that the protocol reads only
    /// from the first node.
    pub fn first_node_decides<V: PartialEq + Display>(
        &mut self,
        key: &'static str,
        value: impl Fn(&C) -> V,
    ) {
        let first = self.cluster.config(NodeId(0));
        let reason = "the first node's value applies to the whole cluster";
        self.replaced(key, |config| (value(config), value(first)), reason);
    }

    /// Adds a warning that the setting `key` has no effect, for each node whose config satisfies `is_ignored`.
    pub fn ignored(&mut self, key: &'static str, is_ignored: impl Fn(&C) -> bool, reason: &str) {
        self.each(reason, &|config| {
            is_ignored(config).then_some(ConfigDiagnosticKind::Ignored { key })
        });
    }

    /// Adds a warning if the setting `key` does not have the same value on all nodes.
    pub fn shared<V: PartialEq>(&mut self, key: &'static str, value: impl Fn(&C) -> V) {
        let first = value(self.cluster.config(NodeId(0)));
        if (1..self.cluster.size()).any(|node| value(self.cluster.config(NodeId(node))) != first) {
            let reason = "the protocol's guarantees assume that all nodes use the same value";
            self.each(reason, &|_| Some(ConfigDiagnosticKind::Differs { key }));
        }
    }

    /// Rejects a cluster with fewer than `least` nodes, because it lacks a role and so cannot make progress.
    pub fn stalls_below(&mut self, least: u32, reason: &str) {
        if self.cluster.size() < least {
            self.remark(NodeId(0), ConfigDiagnosticKind::TooFewNodes { least }, reason);
        }
    }

    /// Rejects a cluster with more than `most` nodes.
    pub fn supports_nodes(&mut self, most: u32, reason: &str) {
        if self.cluster.size() > most {
            self.remark(NodeId(0), ConfigDiagnosticKind::TooManyNodes { most }, reason);
        }
    }

    /// Returns the collected diagnostics in the order in which they were added.
    #[must_use]
    pub fn remarks(self) -> Vec<ConfigDiagnostic> {
        self.remarks
    }

    fn each(&mut self, reason: &str, find: &dyn Fn(&C) -> Option<ConfigDiagnosticKind>) {
        for node in (0..self.cluster.size()).map(NodeId) {
            if let Some(finding) = find(self.cluster.config(node)) {
                self.remark(node, finding, reason);
            }
        }
    }
}
