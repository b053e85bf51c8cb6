//! Resolves what concerns all nodes together: the compose project, the names and addresses, and what drives the test.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{Ipv4Addr, SocketAddrV4};
use std::path::PathBuf;

use sim_compose::{Project, Service};
use sim_core::{Duration, NodeId};
use sim_linux::GuestOptions;
use sim_probe::test_kind::TestKind;
use sim_text::secrets;
use sim_text::words::listed;

use super::volumes::InitialVolumes;
use super::{ConfigError, LaunchPlan, project};
use crate::linux::Config;

/// What a node's supervisor needs to know about the others.
#[derive(Clone, Default, Debug)]
pub(crate) struct ClusterMetadata {
    pub(crate) has_client: bool,
    pub(crate) has_test_commands: bool,
    /// Whether any of those commands is not a plain test.
    pub(crate) has_scheduled_tests: bool,
    /// Whether any node has `forbid`, `done` or `progress`.
    pub(crate) checks_logs: bool,
    /// Whether the nodes come from a compose file.
    pub(crate) is_project: bool,
    /// Whether the project's first start is an installation.
    pub(crate) reuses_first_start: bool,
    /// Whether a service has a `start_delay`.
    pub(crate) has_slow_start: bool,
    /// The number of the project's volumes, whether or not they are shared.
    pub(crate) volumes: usize,
    /// How long the services may take to stop one after another.
    pub(crate) stop_time: Duration,
    /// The sum of the intervals of all health checks.
    pub(crate) health_intervals: Duration,
    /// Whether the start-up lasts until a program has reported `setup_complete`.
    pub(crate) awaits_setup_complete: bool,
    /// The files and the environment variables from which the project was read.
    pub(crate) inputs: Vec<PathBuf>,
    /// Whether there is such a variable.
    pub(crate) has_secrets: bool,
}

impl ClusterMetadata {
    /// Whether each run begins with a [start-up](crate::linux::node::startup) without faults.
    pub(crate) const fn has_startup(&self) -> bool {
        self.is_project || self.has_test_commands
    }

    /// Whether the programs are servers under load, and not tests.
    pub(crate) const fn has_workload(&self) -> bool {
        self.has_client || self.is_project || self.has_scheduled_tests
    }

    /// Whether something outside the servers shows that they work.
    pub(crate) const fn is_driven(&self) -> bool {
        self.has_client || self.has_startup()
    }
}

/// The configs of all nodes, and what follows from them.
pub(super) struct ClusterLayout<'a> {
    pub(super) configs: &'a [Config],
    pub(super) project: Option<Project>,
    /// The names of the variables that the project takes from the environment.
    inherited: Vec<String>,
    pub(super) volumes: InitialVolumes,
    /// The options that are the same on all machines.
    pub(super) network: GuestOptions,
}

impl<'a> ClusterLayout<'a> {
    fn new(configs: &'a [Config]) -> Result<Self, ConfigError> {
        let (project, inherited) = project::read(configs)?.unzip();
        let mut layout = Self {
            configs,
            project,
            inherited: inherited.unwrap_or_default(),
            volumes: InitialVolumes::default(),
            network: GuestOptions::default(),
        };
        layout.check_services()?;
        layout.assign_addresses()?;
        layout.assign_names();
        layout.assign_container_names();
        layout.volumes = InitialVolumes::of(&layout)?;
        Ok(layout)
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = (NodeId, &'a Config)> + use<'a> {
        (0..).map(NodeId).zip(self.configs)
    }

    pub(super) fn services(&self) -> &[Service] {
        self.project.as_ref().map_or(&[], |project| &project.services)
    }

    pub(super) fn service(&self, node: NodeId) -> Option<&Service> {
        let name = self.configs[node.index()].service.as_ref()?;
        self.services().iter().find(|service| service.name == *name)
    }

    /// Finds the node of a service, or else the one with this host name.
    pub(super) fn node_called(&self, name: &str) -> Option<NodeId> {
        let by_service = self.configs.iter().position(|it| it.service.as_deref() == Some(name));
        let index =
            by_service.or_else(|| self.network.hosts.iter().position(|host| host == name))?;
        Some(NodeId(index as u32))
    }

    fn check_services(&self) -> Result<(), ConfigError> {
        let first = &self.configs[0];
        for (node, config) in self.nodes() {
            if config.compose != first.compose
                || config.compose.is_some()
                    && (&config.vars, &config.from_environment)
                        != (&first.vars, &first.from_environment)
            {
                let what = "`compose` and its `vars` must be the same on all nodes";
                return Err(ConfigError::new(
                    node,
                    "compose",
                    what,
                    "set them in the top-level `config`",
                ));
            }
            if config.reuse_first_start != first.reuse_first_start {
                let what = "`reuse_first_start` must be the same on all nodes";
                return Err(ConfigError::new(
                    node,
                    "reuse_first_start",
                    what,
                    "set it in the top-level `config`",
                ));
            }
            if let Some(name) = config.service.as_ref().filter(|_| self.service(node).is_none()) {
                let what = format!("no compose file has the service `{name}`");
                return Err(ConfigError::new(
                    node,
                    "service",
                    what,
                    "remove this node, or set `config.compose`",
                ));
            }
        }
        match self.services().iter().find(|service| self.node_called(&service.name).is_none()) {
            Some(Service { name, .. }) => {
                let fix =
                    "set `compose` in the top-level `config`, and remove `nodes` or make it a list";
                Err(ConfigError::new(
                    NodeId(0),
                    "compose",
                    format!("no node runs the service `{name}`"),
                    fix,
                ))
            }
            None => Ok(()),
        }
    }

    /// A node without a chosen address gets the next free one after the first that was chosen, so that it is likely to be
    /// in the same subnet.
    fn assign_addresses(&mut self) -> Result<(), ConfigError> {
        let chosen: Vec<Option<Ipv4Addr>> = self
            .nodes()
            .map(|(node, config)| config.address.or_else(|| self.service(node)?.address))
            .collect();
        let mut taken = BTreeSet::new();
        for (node, address) in (0..).map(NodeId).zip(&chosen) {
            if let Some(address) = address
                && (!matches!(address.octets()[0], 1..=126 | 128..=223) || !taken.insert(*address))
            {
                let what = format!("the address {address} is reserved, or belongs to another node");
                return Err(ConfigError::new(
                    node,
                    "address",
                    what,
                    "give each node its own, such as 10.20.0.5",
                ));
            }
        }
        if let Some(&first) = taken.first() {
            let mut free = (first..).filter(|address| !taken.contains(address));
            self.network.addresses =
                chosen.iter().filter_map(|it| it.or_else(|| free.next())).collect();
        }
        Ok(())
    }

    fn assign_names(&mut self) {
        for (node, config) in self.nodes() {
            let mut names: Vec<String> = config.host.iter().cloned().collect();
            match self.service(node) {
                Some(it) => {
                    let hostname =
                        it.hostname.iter().filter(|_| self.ambiguous_hostname(node).is_none());
                    names.extend(hostname.chain([&it.name]).chain(&it.aliases).cloned())
                }
                None if names.is_empty() => names.push(format!("n{}", node.0)),
                None => {}
            }
            let (host, address) = (names.remove(0), self.network.address_of(node.0));
            let aliases: BTreeSet<&String> =
                names.iter().chain(&config.aliases).filter(|it| **it != host).collect();
            self.network.aliases.extend(aliases.into_iter().map(|name| (name.clone(), address)));
            self.network.hosts.push(host);
        }
    }

    /// Returns a service's `hostname` if another service has that name too, so that it cannot identify the node.
    pub(super) fn ambiguous_hostname(&self, node: NodeId) -> Option<&String> {
        let service = self.service(node).filter(|_| self.configs[node.index()].host.is_none())?;
        let mut others = self.services().iter().filter(|it| it.name != service.name);
        service
            .hostname
            .as_ref()
            .filter(|name| others.any(|it| it.hostname.as_ref().unwrap_or(&it.name) == *name))
    }

    /// The name server of a container that is not a service also has the names that `/etc/hosts` lacks.
    fn assign_container_names(&mut self) {
        let mut further = BTreeSet::new();
        for (node, service) in
            self.nodes().filter_map(|(node, _)| Some((node, self.service(node)?)))
        {
            let address = self.network.address_of(node.0);
            let names = service.networks.iter().flat_map(|it| self.names_on(node, service, it));
            let names = names.filter(|name| *name != self.network.hosts[node.index()]);
            further.extend(names.map(|name| (name, address)));
        }
        further.retain(|record| !self.network.aliases.contains(record));
        self.network.further_names = further.into_iter().collect();
    }

    /// Returns the network as a node finds it when it boots. The `/etc/hosts` of a service has no other service, as in
    /// `buildHostsFile` of Moby's `daemon/libnetwork/sandbox_dns_unix.go`.
    pub(super) fn network_of(&self, node: NodeId) -> GuestOptions {
        let mut network = self.network.clone();
        if self.service(node).is_some() {
            for (other, _) in self.nodes().filter(|(other, _)| self.service(*other).is_some()) {
                network.aliases.retain(|(_, address)| *address != self.network.address_of(other.0));
                network.unlisted_hosts.extend((other != node).then_some(other.0));
            }
        }
        network
    }

    /// Returns where each published port leads.
    pub(super) fn published_ports(&self) -> BTreeMap<u16, SocketAddrV4> {
        let mut ports = BTreeMap::new();
        for (node, _) in self.nodes() {
            for (&published, &port) in
                self.service(node).into_iter().flat_map(|it| &it.published_ports)
            {
                ports
                    .entry(published)
                    .or_insert_with(|| SocketAddrV4::new(self.network.address_of(node.0), port));
            }
        }
        ports
    }
}

impl LaunchPlan {
    /// Builds the plans of all nodes.
    pub(in crate::linux::node) fn of_cluster(configs: &[Config]) -> Result<Vec<Self>, ConfigError> {
        let layout = ClusterLayout::new(configs)?;
        let may_check = |it: &Config| {
            let programs = [&it.client, &it.workload, &it.check];
            programs.iter().any(|it| it.is_some())
                || it.has_sdk()
                || it.checks_log()
                || it.has_tests()
        };
        if layout.project.is_none() && !configs.iter().any(may_check) {
            let fix = "if the program is a test, name it under `config.test` instead of `config.command`; for servers, set \
                       `config.client` to the program that passes requests on to them, list scripts under \
                       `config.tests`, or let them check themselves with `config.forbid` or `config.antithesis`";
            return Err(ConfigError::new(NodeId(0), "client", "no node has a client", fix));
        }
        let mut plans: Vec<Self> =
            layout.nodes().map(|(node, _)| Self::new(node, &layout)).collect::<Result<_, _>>()?;
        let tests = || plans.iter().flat_map(|plan| &plan.tests);
        let has_template = tests().any(|test| test.template.is_some());
        let files = layout.project.iter().flat_map(|it| &it.files).cloned();
        let cluster = ClusterMetadata {
            has_client: configs.iter().any(|it| it.client.is_some()),
            has_test_commands: tests().next().is_some(),
            has_scheduled_tests: tests().any(|test| test.kind != TestKind::Plain),
            checks_logs: configs.iter().any(Config::checks_log),
            is_project: layout.project.is_some(),
            reuses_first_start: layout.project.is_some() && configs[0].reuse_first_start,
            has_slow_start: plans
                .iter()
                .any(|it| it.service.iter().any(|it| it.start_delay.is_some())),
            volumes: layout.project.as_ref().map_or(0, |it| it.volumes.len()),
            stop_time: super::ServicePlan::total(plans.iter(), super::ServicePlan::stop_time),
            health_intervals: super::ServicePlan::total(
                plans.iter(),
                super::ServicePlan::health_interval,
            ),
            awaits_setup_complete: configs
                .iter()
                .find_map(|it| it.setup_complete)
                .unwrap_or(has_template),
            inputs: files.chain(layout.inherited.iter().map(|name| secrets::input(name))).collect(),
            has_secrets: !layout.inherited.is_empty(),
        };
        let has_check = cluster.has_client
            || cluster.has_test_commands
            || configs.iter().any(|it| it.has_sdk() || it.check.is_some());
        if cluster.is_project && !has_check {
            let fix = "list a script under `config.tests`, such as `smoke: ./smoke.sh`; or add a \
                       `client`; or set `config.antithesis: true` if the services have assertions";
            return Err(ConfigError::new(
                NodeId(0),
                "compose",
                "a compose file alone checks nothing",
                fix,
            ));
        }
        let warnings = layout.project.iter().flat_map(|it| &it.warnings);
        plans[0].warnings.extend(warnings.map(|it| format!("{}; {}", it.what, it.fix)));
        plans[0].warnings.extend(layout.project.as_ref().and_then(project::not_simulated));
        if cluster.has_secrets {
            let names = Vec::from_iter(layout.inherited.iter().map(|name| format!("`{name}`")));
            let text = format!("a replay needs the same {} in its environment", listed(&names));
            plans[0].warnings.push(text);
        }
        plans[0].warnings.extend(layout.volumes.warnings.iter().cloned());
        plans.iter_mut().for_each(|plan| plan.cluster = cluster.clone());
        Ok(plans)
    }
}
