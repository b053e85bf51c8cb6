//! Finds a node's test commands, in its config and in the test templates of its container.

use regex_lite::Regex;
use sim_core::{Duration, NodeId};
use sim_linux::Command;
use sim_os::LayerKind;
use sim_probe::test_kind::TestKind;

use super::container::Container;
use super::test_folder::TestLine;
use super::{ConfigError, LaunchPlan, LaunchPlanBuilder};
use crate::linux::Config;
use crate::linux::config::TestConfig;

const KEY: &str = "tests";
const PLAIN_KEY: &str = "test";

/// By Antithesis's convention, each directory in this one is a *template*: a set of commands that can run together.
pub(crate) const TEMPLATES: &str = "/opt/antithesis/test/v1";

/// The prefix of the files in a template that are not commands.
const HELPER: &str = "helper";

/// The host name of the node that a project gets for the commands that name no service.
pub(crate) const TESTER: &str = "sim-tests";

#[derive(Debug)]
pub(crate) struct TestCommand {
    /// A name that is unique in the cluster, such as `main/finally_count on db`.
    pub(crate) name: String,
    /// That name without the host, and also without the template.
    pub(crate) short_names: [String; 2],
    /// The template, unless the scenario lists the command. It then belongs to every template.
    pub(crate) template: Option<String>,
    pub(crate) kind: TestKind,
    pub(crate) node: NodeId,
    pub(crate) command: Command,
    /// The config's `done`, if this is a plain test and nothing else on its node could log that line.
    pub(crate) done: Option<Regex>,
}

impl TestCommand {
    /// The key of the config to which an error about this command points.
    pub(crate) fn key(&self) -> &'static str {
        if self.kind == TestKind::Plain { PLAIN_KEY } else { KEY }
    }
}

/// A test that a node's config lists.
pub(super) struct ListedTest<'a> {
    key: &'static str,
    name: &'a str,
    /// The command line as it is written.
    text: &'a str,
    line: Result<TestLine, ConfigError>,
}

impl ListedTest<'_> {
    pub(super) fn line(&self) -> Result<&TestLine, ConfigError> {
        self.line.as_ref().map_err(Clone::clone)
    }

    /// Adds the name of the test to an error, unless its key identifies it.
    pub(super) fn in_test(&self, error: ConfigError) -> ConfigError {
        if self.name == PLAIN_KEY {
            return error;
        }
        ConfigError { what: format!("in `{}`, {}", self.name, error.what), ..error }
    }
}

impl LaunchPlan {
    pub(in crate::linux::node) fn has_smoke_test(&self) -> bool {
        self.tests.iter().any(|test| test.kind == TestKind::Smoke)
    }

    /// Whether the node has no program that belongs to the system under test.
    pub(in crate::linux::node) fn only_tests(&self) -> bool {
        match &self.service {
            Some(service) => service.is_assumed_driver,
            None => self.server.is_none(),
        }
    }
}

impl<'a> LaunchPlanBuilder<'a> {
    pub(super) fn check_test_settings(&self) -> Result<(), ConfigError> {
        let config = self.config;
        let allowed = Duration::from_millis(1)..=Duration::from_secs(86_400);
        for (key, time) in [
            ("test_interval", config.test_interval),
            ("test_timeout", config.test_timeout),
            ("start_delay", config.start_delay),
        ] {
            if time.is_some_and(|time| !allowed.contains(&time)) {
                return Err(self.error(
                    key,
                    format!("`{key}` must be between 1ms and a day"),
                    "write a time such as `2s`",
                ));
            }
        }
        let has_disk_files = config.service.is_none()
            && config.files.keys().any(|it| !it.starts_with('/') || it.starts_with("/data/"));
        if config.compose.is_some() && (config.setup.is_some() || has_disk_files) {
            let key = if has_disk_files { "files" } else { "setup" };
            let what = format!("`{key}` has no effect in a compose project");
            return Err(self.error(key, what, "use a `first_` command under `config.tests`"));
        }
        Ok(())
    }

    /// Returns the tests that the config lists for this node.
    pub(super) fn listed_tests(
        &self,
        in_container: bool,
    ) -> Result<Vec<ListedTest<'a>>, ConfigError> {
        let listed = |key, name, test: &'a TestConfig| ListedTest {
            key,
            name,
            text: &test.run,
            line: self.test_line(key, &test.run, in_container),
        };
        let mut tests = Vec::new();
        if let Some(test) = &self.config.test
            && self.node_of((PLAIN_KEY, PLAIN_KEY), test, |it| it.test.as_ref())? == self.node
        {
            tests.push(listed(PLAIN_KEY, PLAIN_KEY, test));
        }
        for (name, test) in &self.config.tests {
            self.listed_kind(name)?;
            if self.node_of((KEY, name), test, |it| it.tests.get(name))? == self.node {
                tests.push(listed(KEY, name, test));
            }
        }
        Ok(tests)
    }

    fn listed_kind(&self, name: &str) -> Result<TestKind, ConfigError> {
        TestKind::of_listed(name).ok_or_else(|| {
            let error = self.unknown_kind(KEY, name);
            let fix = format!("call an ordinary test script `smoke`, or else {}", error.fix);
            ConfigError { fix, ..error }
        })
    }

    pub(super) fn test_commands(
        &self,
        listed: &[ListedTest<'_>],
        container: Option<&Container>,
    ) -> Result<Vec<TestCommand>, ConfigError> {
        let mut tests = Vec::new();
        for test @ &ListedTest { key, name, .. } in listed {
            let kind = if key == PLAIN_KEY { TestKind::Plain } else { self.listed_kind(name)? };
            let command =
                self.listed_command(test, container).map_err(|error| test.in_test(error))?;
            tests.push(self.test_command(None, name, kind, command));
        }
        if let Some(container) =
            container.filter(|_| self.config.service.is_some() || self.config.has_sdk())
        {
            self.refuse_misplaced_commands(container, TEMPLATES, 0)?;
            for template in
                container.root.list(TEMPLATES).iter().filter(|it| !it.starts_with(HELPER))
            {
                for name in container.root.list(&format!("{TEMPLATES}/{template}")) {
                    tests.extend(self.command_of_template(container, template, &name)?);
                }
            }
        }
        Ok(tests)
    }

    /// A command that is too high or too deep among the templates would never run.
    fn refuse_misplaced_commands(
        &self,
        container: &Container,
        folder: &str,
        depth: u32,
    ) -> Result<(), ConfigError> {
        for name in container.root.list(folder).iter().filter(|it| !it.starts_with(HELPER)) {
            let path = format!("{folder}/{name}");
            let Some(entry) = container.root.find(&path) else { continue };
            if entry.kind == LayerKind::Directory {
                if depth < 2 {
                    self.refuse_misplaced_commands(container, &path, depth + 1)?;
                }
            } else if depth != 1
                && entry.permissions & 0o111 != 0
                && self.kind_of(KEY, name).is_ok()
            {
                let fix = format!(
                    "move it to {TEMPLATES}/TEMPLATE, or into a folder whose name starts with {HELPER}"
                );
                return Err(self.error("compose", format!("{path} would never run"), fix));
            }
        }
        Ok(())
    }

    fn test_command(
        &self,
        template: Option<&str>,
        name: &str,
        kind: TestKind,
        command: Command,
    ) -> TestCommand {
        let prefix = template.map(|it| format!("{it}/")).unwrap_or_default();
        let short_names = [format!("{prefix}{name}"), name.into()];
        let name = format!("{prefix}{name} on {}", self.layout.network.hosts[self.node.index()]);
        let template = template.map(String::from);
        TestCommand { name, short_names, template, kind, node: self.node, command, done: None }
    }

    fn kind_of(&self, key: &'static str, name: &str) -> Result<TestKind, ConfigError> {
        TestKind::of(name).ok_or_else(|| self.unknown_kind(key, name))
    }

    fn unknown_kind(&self, key: &'static str, name: &str) -> ConfigError {
        let prefixes = TestKind::PREFIXES.map(|(prefix, _)| prefix).join(", ");
        let what = format!("the name `{name}` does not say when this test command runs");
        self.error(key, what, format!("start it with one of {prefixes}"))
    }

    /// All nodes inherit the top-level config, but only one runs each of its commands.
    fn node_of(
        &self,
        (key, name): (&'static str, &str),
        test: &TestConfig,
        find: impl Fn(&Config) -> Option<&TestConfig>,
    ) -> Result<NodeId, ConfigError> {
        let has_test = |node: &NodeId| find(&self.layout.configs[node.index()]) == Some(test);
        let Some(on) = &test.on else {
            let mut nodes =
                self.layout.node_called(TESTER).into_iter().chain((0..self.node.0).map(NodeId));
            return Ok(nodes.find(has_test).unwrap_or(self.node));
        };
        self.layout.node_called(on).filter(has_test).ok_or_else(|| {
            let fix = format!(
                "write one of {} in the top-level `config`",
                self.layout.network.hosts.join(", ")
            );
            self.error(key, format!("`{name}` cannot run on `{on}`"), fix)
        })
    }

    /// Even on a container's node, a relative path to a file of the host means that file.
    fn listed_command(
        &self,
        test: &ListedTest<'_>,
        container: Option<&Container>,
    ) -> Result<Command, ConfigError> {
        let (key, line) = (test.key, test.line()?);
        if let Some(syntax) = shell_syntax(test.text, &line.arguments) {
            let what =
                format!("no shell runs this command, so {syntax} would be passed on as it is");
            return Err(self.error(
                key,
                what,
                "write `sh -ec '...'` or a script, or use single quotes",
            ));
        }
        let words = [&line.program].into_iter().chain(&line.arguments).cloned();
        let inside =
            container.filter(|_| line.own_start.is_none()).and_then(|it| it.command(words));
        inside.map_or_else(|| self.test_of_host(key, line), Ok)
    }

    /// A command that is misspelt or not executable would silently check nothing, so both are errors.
    fn command_of_template(
        &self,
        container: &Container,
        template: &str,
        name: &str,
    ) -> Result<Option<TestCommand>, ConfigError> {
        let path = format!("{TEMPLATES}/{template}/{name}");
        let entry = container.root.find(&path);
        let is_executable = entry.is_some_and(|it| it.permissions & 0o111 != 0);
        match self.kind_of("compose", name) {
            _ if name.starts_with(HELPER)
                || entry.is_some_and(|it| it.kind == LayerKind::Directory) =>
            {
                Ok(None)
            }
            Ok(kind) if is_executable => Ok(container
                .command([path])
                .map(|it| self.test_command(Some(template), name, kind, it))),
            Ok(_) => Err(self.error(
                "compose",
                format!("{path} is not executable"),
                "apply `chmod +x` to it",
            )),
            Err(error) if is_executable => {
                Err(ConfigError { fix: format!("{} or {HELPER}", error.fix), ..error })
            }
            Err(_) => Ok(None),
        }
    }
}

/// Finds a second command or a variable, with which a check would pass without having checked anything.
fn shell_syntax(line: &str, arguments: &[String]) -> Option<String> {
    let line = line.trim();
    // After a backslash or within quotes, the text before a line break cannot be split.
    let ends_command = |(at, _)| shlex::split(&line[..at]).is_some_and(|words| !words.is_empty());
    if line.match_indices('\n').any(ends_command) {
        return Some("its second line".into());
    }
    let has_variable = |word: &&String| {
        word.split('$')
            .skip(1)
            .any(|it| it.starts_with(|c: char| c.is_alphabetic() || "_{(".contains(c)))
            && !word.contains(char::is_whitespace)
            && !line.contains(&format!("'{word}'"))
    };
    arguments.iter().find(has_variable).map(|word| format!("`{word}`"))
}
