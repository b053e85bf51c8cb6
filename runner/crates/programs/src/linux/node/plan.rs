//! Resolves a node's config by rendering its templates, locating its programs and compiling its regular expressions.

mod actions;
mod cluster;
mod container;
pub(super) mod dependencies;
mod networks;
mod patterns;
mod programs;
mod project;
mod service;
mod stop_signal;
mod test_commands;
mod test_folder;
mod volumes;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::sync::Arc;

use minijinja::value::merge_maps;
use minijinja::{Value, context};
use regex_lite::Regex;
use sim_core::files::FileOperation;
use sim_core::report::{Evidence, ReasonKind};
use sim_core::subject::Subject as _;
use sim_core::{Duration, NodeId};
use sim_linux::{Command, GuestOptions, HostFileSystemView};
use sim_probe::test_kind::TestKind;
use sim_text::intern::intern;
use sim_text::start_folders::StartFolders;

use self::actions::Action;
pub(super) use self::actions::Work;
use self::cluster::{ClusterLayout, ClusterMetadata};
pub(super) use self::container::open_image;
use self::networks::Peers;
use self::patterns::SlashedPattern;
pub(super) use self::programs::{directories_of, installation_advice};
pub(crate) use self::project::review_project;
pub(in crate::linux) use self::service::stop_grace_period;
pub(super) use self::service::{HealthCheck, ServicePlan};
pub(super) use self::test_commands::{TEMPLATES, TESTER, TestCommand};
use super::ConfigError;
use super::templates::Templates;
use crate::common::fsync::FsyncSemantics;
use crate::linux::config::{ControlRuns, StopSignal};
use crate::linux::{Config, RealServerSubject};

/// The variables that are available in every template.
const VARIABLES: [&str; 4] = ["name", "index", "address", "nodes"];

/// The device to which Antithesis's SDKs write. A file would lose assertions in a power cut.
pub(super) const SDK_OUTPUT: &str = "/dev/sim/assertions";
/// The number of that device.
pub(super) const SDK_CHANNEL: u8 = 0;
/// The device to which the scripts of actions write.
pub(super) const ACTION_LOG: &str = "/dev/sim/actions";
/// The input of a crash test's check.
pub(super) const PRINTED_FILE: &str = "/dev/sim/printed";

/// Links a test's files into its working directory. In a container, they cannot be copied on write.
const LINK_FILES: &str = r#"for file in /app/*; do [ ! -e "$file" ] || [ -e "/data/${file#/app/}" ] || ln -s "$file" /data; done"#;

/// How long a test command may take by default. Only a late final command is a violation, so its limit is generous.
const TEST_TIMEOUT: Duration = Duration::from_secs(60);
const FINAL_TEST_TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Debug)]
pub(super) struct CrashTest {
    pub(super) workload: Command,
    pub(super) check: Command,
    /// The config's `done`, if the node has no server to which it would apply.
    pub(super) done: Option<Regex>,
}

/// Everything that is needed to start a node.
#[derive(Debug)]
pub(super) struct LaunchPlan {
    pub(super) image: HostFileSystemView,
    pub(super) machine: GuestOptions,
    pub(super) peers: Peers,
    /// The files that are on the disk before the set-up script runs.
    pub(super) files: Vec<FileOperation>,
    pub(super) setup: Option<Command>,
    /// The package to recommend if the set-up script lacks a program.
    pub(super) package: Option<String>,
    pub(super) prepare: Option<Command>,
    pub(super) installation_cpu_limit: Option<Duration>,
    pub(super) server: Option<Command>,
    pub(super) client: Option<Command>,
    pub(super) crash_test: Option<CrashTest>,
    pub(super) actions: BTreeMap<&'static str, Action>,
    /// Whether programs can write to [`SDK_OUTPUT`].
    pub(super) has_sdk: bool,
    /// Whether the scenario has chosen to discard the assertions of SDKs.
    pub(super) ignores_sdk: bool,
    /// Whether a run in which no SDK reports anything has checked nothing.
    pub(super) needs_sdk: bool,
    pub(super) cluster: ClusterMetadata,
    /// The image of the node's container, as the scenario names it.
    pub(super) image_name: Option<String>,
    pub(super) service: Option<ServicePlan>,
    /// The number of the signal that asks the server to shut down.
    pub(super) stop_signal: i32,
    /// How far `config.start_date` is from the default.
    pub(super) date_offset: Duration,
    pub(super) tests: Vec<Arc<TestCommand>>,
    /// Whether the working directory has a copy, made on write, of the folder of the node's tests.
    pub(super) copies_project: bool,
    pub(super) folders: StartFolders,
    pub(super) test_interval: Option<Duration>,
    pub(super) test_timeout: Duration,
    pub(super) final_test_timeout: Duration,
    /// What the verdict must mention, because it is not simulated as written.
    pub(super) warnings: Vec<String>,
    pub(super) done: Option<Regex>,
    pub(super) progress: Option<Regex>,
    pub(super) control_runs: Option<ControlRuns>,
    pub(super) optional_assertions: Vec<Regex>,
    pub(super) known_failures: Vec<Regex>,
    pub(super) forbidden: Vec<Regex>,
    pub(super) slashed_forbidden: Vec<SlashedPattern>,
    pub(super) ready: Option<Regex>,
    pub(super) roles: Vec<(&'static str, Regex)>,
    pub(super) points: Vec<(&'static str, Regex)>,
    pub(super) points_without_pattern: Vec<&'static str>,
    /// The entries of `vars` that the node's templates mention.
    pub(super) used_variables: Vec<String>,
}

impl LaunchPlan {
    /// Builds the plan for one node, apart from the facts about its cluster.
    fn new(node: NodeId, layout: &ClusterLayout<'_>) -> Result<Self, ConfigError> {
        let mut planner = LaunchPlanBuilder::new(node, layout)?;
        let config = planner.config;
        planner.check_test_settings()?;
        let mut done =
            config.done.as_deref().map(|it| planner.awaited_line("done", it)).transpose()?;
        let ready = config.ready.as_deref().map(|it| planner.pattern("ready", it)).transpose()?;
        let roles = planner.patterns("roles", &config.roles, RealServerSubject::ROLES)?;
        let points = planner.points()?;
        let list = |key, patterns: &[String]| -> Result<Vec<Regex>, ConfigError> {
            patterns.iter().map(|it| planner.pattern(key, it)).collect()
        };
        let forbidden = list("forbid", &config.forbid)?;
        let optional_assertions = list("optional_assertions", &config.optional_assertions)?;
        let (fixed, mut files) = planner.files()?;
        let mut machine = planner.machine(fixed);
        let container = planner.container(&machine)?;
        let inside = container.as_ref();
        let listed_tests = planner.listed_tests(inside.is_some())?;
        planner.test_folder = planner.test_folder(&listed_tests, inside.is_some())?;
        let server = match (inside, config.command.as_deref()) {
            (Some(container), command) => Some(planner.main_program(container, command)?),
            (None, command) => {
                command.map(|it| planner.server("command", it, &config.path)).transpose()?
            }
        };
        let progress = planner.progress(server.is_some())?;
        let (client, mut crash_test) = (planner.client()?, planner.crash_test()?);
        if let Some(test) = crash_test.as_mut().filter(|_| server.is_none()) {
            test.done = done.take();
        }
        let mut tests = planner.test_commands(&listed_tests, inside)?;
        if let Some(test) = tests.iter_mut().find(|it| it.kind == TestKind::Plain)
            && server.is_none()
        {
            test.done = done.take();
        }
        let tools = crash_test.iter().flat_map(|test| [&test.workload, &test.check]);
        let tools: Vec<_> = tools.chain(tests.iter().map(|test| &test.command)).collect();
        let Some(main) = server.iter().chain(&client).chain(tools.first().copied()).next() else {
            let fix = "give it a `command`, a `client` or a `test`, or the name of a service";
            return Err(planner.error("command", "this node runs nothing", fix));
        };
        let script = |text| Command {
            executable: main.executable.shell(),
            arguments: vec![text],
            is_server: true,
            ..main.clone()
        };
        let render = |key, text: &Option<String>| {
            text.as_ref().map(|it| planner.render(key, it)).transpose()
        };
        let mut setup = render("setup", &config.setup)?;
        let copies_project = planner.test_folder.is_some() && inside.is_none();
        let has_plain_test = tests.iter().any(|it| it.kind == TestKind::Plain);
        if has_plain_test && inside.is_some() && !config.image.is_empty() {
            setup = Some(format!("{}\n{LINK_FILES}", setup.unwrap_or_default()));
        }
        let (setup, prepare) = (setup.map(script), render("prepare", &config.prepare)?.map(script));
        let host_shell = inside
            .filter(|_| !config.actions.is_empty())
            .map(|_| planner.server("actions", "/bin/sh", &config.path))
            .transpose()?;
        let actions = planner.actions(host_shell.as_ref().unwrap_or(main), inside)?;
        let upgrades = actions.values().filter_map(|action| action.upgrade.as_ref());
        let commands = client.iter().chain(tools).chain(&server).chain(upgrades).chain(&host_shell);
        let of_host: Vec<_> = commands.filter(|it| !it.executable.is_in_container()).collect();
        let mut image = match &planner.test_folder {
            _ if of_host.is_empty() => HostFileSystemView::default(),
            Some(folder) => planner.project_image(folder, &listed_tests, &of_host)?,
            None => planner.image(&of_host)?,
        };
        let service = planner.service(inside)?;
        let mut stop_signal = StopSignal::Term.number();
        let (mut warnings, mut image_name) = (Vec::new(), None);
        if let Some(mut container) = container {
            if !of_host.is_empty() {
                container.admit_host_programs();
            }
            stop_signal = planner.stop_signal(&mut container);
            // The container's root has these files already.
            files.clear();
            machine.is_main_init = layout.service(node).is_none_or(|it| !it.has_init);
            image = image.in_container(container.root);
            (warnings, image_name) = (container.warnings, Some(container.name));
        }
        let host = &machine.hosts[node.index()];
        warnings.extend(
            config
                .assumed_driver
                .then(|| format!("{host} gets no random faults, because it only drives the test")),
        );
        let mut used_variables = planner.templates.used_variables();
        used_variables.extend(layout.project.iter().flat_map(|it| &it.used_variables).cloned());
        Ok(Self {
            image,
            machine,
            peers: layout.peers_of(node),
            files,
            setup,
            prepare,
            installation_cpu_limit: config.installation_cpu_limit,
            server,
            client,
            crash_test,
            actions,
            has_sdk: config.listens_to_sdks(),
            ignores_sdk: config.antithesis == Some(false),
            needs_sdk: config.has_sdk(),
            cluster: ClusterMetadata::default(),
            image_name,
            service,
            stop_signal,
            package: config.package.clone(),
            date_offset: config.start_date.0,
            tests: tests.into_iter().map(Arc::new).collect(),
            copies_project,
            folders: config.folders.clone(),
            test_interval: config.test_interval,
            test_timeout: config.test_timeout.unwrap_or(TEST_TIMEOUT),
            final_test_timeout: config.test_timeout.unwrap_or(FINAL_TEST_TIMEOUT),
            warnings,
            done,
            progress,
            control_runs: config.control_runs,
            optional_assertions,
            known_failures: planner.known_failures()?,
            slashed_forbidden: forbidden.iter().filter_map(SlashedPattern::of).collect(),
            forbidden,
            ready,
            roles,
            points,
            points_without_pattern: config
                .points
                .iter()
                .filter(|(_, pattern)| pattern.is_none())
                .map(|(name, _)| intern(name))
                .collect(),
            used_variables,
        })
    }

    /// Returns the server that runs once the given action has upgraded it.
    pub(super) fn server_after(&self, upgrade: Option<&str>) -> Option<&Command> {
        upgrade.and_then(|name| self.actions.get(name)?.upgrade.as_ref()).or(self.server.as_ref())
    }

    pub(super) fn host(&self) -> &str {
        &self.machine.hosts[self.machine.node as usize]
    }

    pub(super) fn address(&self) -> Ipv4Addr {
        self.machine.address_of(self.machine.node)
    }

    pub(super) fn stop_grace_period(&self) -> Option<Duration> {
        Some(self.service.as_ref()?.stop_grace_period)
    }

    pub(super) fn error(&self, key: &'static str, what: String, fix: &str) -> ConfigError {
        ConfigError::new(self.node(), key, what, fix)
    }

    pub(super) fn failed_startup(&self, why: &str) -> ConfigError {
        self.error("compose", format!("the start-up failed: {why}"), "")
            .with_kind(ReasonKind::Undecided)
    }

    /// Returns the error for a service that does not come up. A slow start is a fault, which it has to survive.
    pub(super) fn failed_service(&self, why: &str) -> ConfigError {
        let violation = self.cluster.has_slow_start.then(|| {
            let text = format!("the project did not survive a slow start: {why}");
            Box::new(Evidence::anomaly("slow start", text))
        });
        ConfigError { violation, ..self.failed_startup(why) }
    }

    pub(super) const fn node(&self) -> NodeId {
        NodeId(self.machine.node)
    }

    pub(super) fn allows_control_runs(&self) -> bool {
        self.control_runs != Some(ControlRuns::None)
    }

    /// Whether the config names a line that the server must log for a run to pass.
    pub(super) const fn awaits_line(&self) -> bool {
        self.done.is_some() || self.progress.is_some()
    }

    /// Whether the node's own programs can show a violation without any request.
    pub(super) const fn checks_itself(&self) -> bool {
        self.has_sdk
            || self.crash_test.is_some()
            || self.awaits_line()
            || !self.forbidden.is_empty()
    }
}

impl ConfigError {
    /// Creates an error from a message of the form `problem; fix`.
    fn from_message(node: NodeId, key: &'static str, text: &str) -> Self {
        let (what, fix) = text.rsplit_once("; ").unwrap_or((text, "check the path"));
        Self::new(node, key, what, fix)
    }
}

/// Builds a [`LaunchPlan`] from one node's config.
struct LaunchPlanBuilder<'a> {
    node: NodeId,
    config: &'a Config,
    layout: &'a ClusterLayout<'a>,
    templates: Templates<'a>,
    /// The folder that `/app` shows, if the node has tests.
    test_folder: Option<PathBuf>,
}

impl<'a> LaunchPlanBuilder<'a> {
    fn new(node: NodeId, layout: &'a ClusterLayout<'a>) -> Result<Self, ConfigError> {
        let (config, hosts) = (&layout.configs[node.index()], &layout.network.hosts);
        let address = |index| layout.network.address_of(index).to_string();
        let describe = |(index, name)| context! { name, index, address => address(index) };
        let nodes: Vec<Value> = (0..).zip(hosts).map(describe).collect();
        let own = nodes[node.index()].clone();
        let templates = Templates::new(merge_maps([context! { nodes }, own]), &config.vars);
        let planner = Self { node, config, layout, templates, test_folder: None };

        if let Some(taken) = VARIABLES.iter().find(|name| config.vars.contains_key(**name)) {
            return Err(planner.error(
                "vars",
                format!("`{taken}` is a built-in variable"),
                "choose another name",
            ));
        }
        let operations = config.operations.iter().map(|name| ("operations", name));
        let mut names = operations.chain(config.actions.keys().map(|name| ("actions", name)));
        if let Some((key, name)) = names.find(|(_, name)| !name.is_valid()) {
            let what = format!("`{}` is reserved, or is not a valid name", name.0);
            return Err(planner.error(key, what, "choose another word of letters, digits and `_`"));
        }
        let host = &hosts[node.index()];
        let is_name = |name: &str| {
            !name.is_empty()
                && name.chars().all(|it| it.is_ascii_alphanumeric() || "-._".contains(it))
        };
        if let Some(host) = config.aliases.iter().chain([host]).find(|it| !is_name(it)) {
            return Err(planner.error(
                "host",
                format!("{host:?} is not a host name"),
                "use letters, digits, `-`, `_` and `.`",
            ));
        }
        if hosts[..node.index()].contains(host) {
            return Err(planner.error(
                "host",
                format!("two nodes have the host name {host}"),
                "give each node its own",
            ));
        }
        Ok(planner)
    }

    fn machine(&self, files: BTreeMap<String, String>) -> GuestOptions {
        let config = self.config;
        // A crash test looks for missing syncs, many of which ext4 would hide.
        let usual_model =
            if config.check.is_some() { FsyncSemantics::Ext4Strict } else { FsyncSemantics::Ext4 };
        let mut network = self.layout.network_of(self.node);
        network.aliases.extend(
            self.layout.service(self.node).into_iter().flat_map(|it| it.extra_hosts.clone()),
        );
        // Like the machine that runs Docker, a node outside the project reaches the published ports.
        if config.service.is_none() {
            network.forwarded_ports = self.layout.published_ports();
        }
        GuestOptions {
            own_name: self.layout.ambiguous_hostname(self.node).cloned(),
            pauses: config.pauses,
            node: self.node.0,
            files,
            sdk_channel: config.listens_to_sdks().then_some(SDK_CHANNEL),
            is_server: true,
            disk_model: config.fsync.unwrap_or(usual_model).model(),
            trace_calls: config.strace,
            is_line_buffered: config.needs_every_line(),
            ..network
        }
    }

    fn error(
        &self,
        key: &'static str,
        what: impl Into<String>,
        fix: impl Into<String>,
    ) -> ConfigError {
        ConfigError::new(self.node, key, what, fix)
    }

    fn error_from_message(&self, key: &'static str, text: &str) -> ConfigError {
        ConfigError::from_message(self.node, key, text)
    }

    fn render(&self, key: &'static str, template: &str) -> Result<String, ConfigError> {
        let text = self.templates.render(key, template).map_err(|error| {
            let names: Vec<&str> =
                VARIABLES.into_iter().chain(self.config.vars.keys().map(String::as_str)).collect();
            let fix = format!("it is a Jinja template, whose variables are {}; put literal text between {{% raw %}} and {{% endraw %}}", names.join(", "));
            self.error(key, format!("this text cannot be filled in: {error}"), fix)
        })?;
        if text.contains('\0') {
            return Err(self.error(key, "this text contains a NUL character", "remove it"));
        }
        Ok(text)
    }

    /// Renders the configured files. Returns the contents of the read-only files, keyed by path, and the calls that
    /// create the writable files on the node's disk.
    fn files(&self) -> Result<(BTreeMap<String, String>, Vec<FileOperation>), ConfigError> {
        let (mut fixed, mut stored) = (BTreeMap::new(), Vec::new());
        for (path, template) in &self.config.files {
            let is_name = |name: &str| !["", ".", ".."].contains(&name) && !name.contains('\0');
            let is_folder =
                self.config.files.keys().any(|other| other.starts_with(&format!("{path}/")));
            if is_folder || !path.strip_prefix('/').unwrap_or(path).split('/').all(is_name) {
                let fix = "write a path such as `server.conf` or `/etc/server.conf`";
                return Err(self.error(
                    "files",
                    format!("{path:?} cannot be the path of a file"),
                    fix,
                ));
            }
            let text = self.render("files", template)?;
            match path.strip_prefix("/data/").unwrap_or(path) {
                absolute if absolute.starts_with('/') => drop(fixed.insert(absolute.into(), text)),
                relative => stored.push(FileOperation::Write {
                    file: format!("data/{relative}"),
                    at: 0,
                    bytes: text.into(),
                }),
            }
        }
        Ok((fixed, stored))
    }
}
