//! Adds to a scenario the nodes of its compose file, and the defaults that suit test commands and programs without
//! clients.
//!
//! Only missing keys are added, so completing a scenario twice changes nothing. Mistakes are left for the review, which
//! reports them with their positions.

use std::ops::Range;

use sim_compose::{Inspection, Service};
use sim_text::start_folders::StartFolders;
use sim_yaml::{Node, Value, list, map, scalar, with_span};

use super::plan::{TEMPLATES, TESTER, open_image};
use crate::linux::config::ComposeFiles;

/// The longest name that a scenario allows for a node.
const LONGEST_NAME: usize = 20;

const FROM_ENVIRONMENT: &str = "from_environment";
const SPARED: &str = "no_random_faults";

pub(crate) fn complete(tree: &mut Node) {
    let has_client = find(tree, "client").is_some();
    // Otherwise the preset would ask for the requests of its clients.
    if let Some(swarm) = tree.get("swarm").filter(|it| !has_client && uses_preset(it)) {
        let span = swarm.span.clone();
        fill(tree, &["clients"], removed(), &span);
    }
    let keys = ["compose", "tests", "test"];
    let Some(span) = keys.iter().find_map(|key| Some(find(tree, key)?.span.clone())) else {
        return;
    };
    let mut scenario = Scenario { tree, span };
    if let Some(config) =
        scenario.tree.get("config").filter(|it| it.get("compose").is_some()).cloned()
    {
        scenario.add_services(&config);
    } else if find(scenario.tree, "test").is_some() {
        scenario.fill(&["nodes"], list(vec![scalar("n0")]));
    }
    if scenario.tree.get("expect").is_none_or(|it| it.get("violated").is_none()) {
        scenario.fill(&["expect", "always"], list(vec![scalar("assertions"), scalar("stays_up")]));
    }
    scenario.fill(&["run", "seeds"], scalar("0..20"));
    if scenario.tree.get("swarm").is_none_or(|it| it.value == Value::Null) {
        scenario.fill(&["run", "for"], scalar("10s"));
    }
    scenario.adapt_swarm(has_client);
}

fn uses_preset(swarm: &Node) -> bool {
    swarm.text() == Some("all") || swarm.get("extends").is_some()
}

fn removed() -> Node {
    Node { value: Value::Null, ..scalar("") }
}

/// Returns the value of a key in the config of the cluster or of any node.
fn find<'a>(tree: &'a Node, key: &str) -> Option<&'a Node> {
    let sections = [tree].into_iter().chain(tree.get("nodes").into_iter().flat_map(Node::items));
    sections.filter_map(|it| it.get("config")?.get(key)).find(|it| it.value != Value::Null)
}

struct Scenario<'a> {
    tree: &'a mut Node,
    /// Where errors in added values are reported.
    span: Range<usize>,
}

impl Scenario<'_> {
    fn fill(&mut self, path: &[&str], value: Node) {
        fill(self.tree, path, value, &self.span);
    }

    fn adapt_swarm(&mut self, has_client: bool) {
        let Some(swarm) = self.tree.get_mut("swarm") else { return };
        if swarm.text() == Some("all") {
            *swarm = with_span(map([("extends", swarm.clone())]), &swarm.span);
        }
        if swarm.get("extends").is_none() {
            return;
        }
        // The start-up is over at time 0, but the commands need a moment to write something.
        self.fill(&["swarm", "startup"], scalar("1s"));
        // Few servers claim to survive half a sector.
        self.fill(&["swarm", "disk", "torn_write"], removed());
        if !has_client {
            // The ending checks the recovery, and only takes as long as that does.
            self.fill(&["run", "calm"], scalar("2s"));
        }
    }

    fn add_services(&mut self, config: &Node) {
        let text = |key| config.get(key).and_then(Node::text);
        let entries = |key| config.get(key).into_iter().flat_map(Node::entries);
        let variables = entries("vars")
            .filter_map(|(name, value)| Some((name.text()?.into(), value.text()?.into())));
        let listed = config.get("compose").into_iter().flat_map(Node::items);
        let mut listed = listed.filter_map(|it| it.text().map(String::from));
        let files = match (text("compose"), listed.next()) {
            (None, Some(first)) => ComposeFiles::Listed(first, listed.collect()),
            (file, _) => ComposeFiles::Single(file.unwrap_or_default().into()),
        };
        let required = config.get(FROM_ENVIRONMENT).into_iter().flat_map(Node::items);
        let required = Vec::from_iter(required.filter_map(|it| it.text().map(String::from)));
        let inspection = files.inspect(&StartFolders::current(), &variables.collect(), &required);
        let Ok(Inspection { project: Some(project), inherited, .. }) = inspection else {
            return self.leave_to_review();
        };
        for name in inherited.keys().filter(|name| !required.contains(name)) {
            self.require_variable(name);
        }
        let plain_test = config.get("test").filter(|it| it.value != Value::Null);
        let tests = entries("tests").map(|(_, test)| test).chain(plain_test);
        let places: Vec<Option<&str>> = tests.map(|test| test.get("on")?.text()).collect();
        let only_drives = |service: &Service| {
            let is_needed = project
                .services
                .iter()
                .flat_map(|it| &it.dependencies)
                .any(|(name, _)| *name == service.name);
            !is_needed
                && !service.has_ports
                && (places.contains(&Some(&service.name)) || has_templates(service, text("images")))
        };
        let has_system = !project.services.iter().all(only_drives);
        let span = self.span.clone();
        self.fill(&["nodes"], list(Vec::new()));
        for (index, service) in project.services.iter().enumerate() {
            let Some(node) = self.node(&node_name(&service.name, index)) else { return };
            fill(node, &["config", "service"], scalar(&service.name), &span);
            if has_system && only_drives(service) && node.get(SPARED).is_none() {
                fill(node, &[SPARED], scalar("true"), &span);
                fill(node, &["config", "assumed_driver"], scalar("true"), &span);
            }
        }
        if places.contains(&None)
            && let Some(node) = self.node(TESTER)
        {
            fill(node, &[SPARED], scalar("true"), &span);
            fill(node, &["config", "host"], scalar(TESTER), &span);
        }
    }

    /// Keeps only what the review needs to refuse the project. Without its services, each mention of one would be an error too.
    fn leave_to_review(&mut self) {
        if let Value::Map(entries) = &mut self.tree.value {
            entries.retain(|(key, _)| {
                matches!(key.text(), Some("protocol" | "config" | "nodes" | "paths"))
            });
        }
        self.fill(&["nodes"], list(vec![scalar("n0")]));
    }

    /// Lists a variable of the environment, so that no scenario that is stored for a run can run without it.
    fn require_variable(&mut self, name: &str) {
        self.fill(&["config", FROM_ENVIRONMENT], list(Vec::new()));
        let names = self.tree.get_mut("config").and_then(|it| it.get_mut(FROM_ENVIRONMENT));
        if let Some(Node { value: Value::List(names), .. }) = names {
            names.push(with_span(scalar(name), &self.span));
        }
    }

    /// Returns the long form of a node's entry, which is appended if there is none.
    fn node(&mut self, name: &str) -> Option<&mut Node> {
        let Value::List(nodes) = &mut self.tree.get_mut("nodes")?.value else { return None };
        let index = nodes.iter().position(|it| it.get("name").unwrap_or(it).text() == Some(name));
        let index = index.unwrap_or_else(|| {
            nodes.push(with_span(scalar(name), &self.span));
            nodes.len() - 1
        });
        let node = &mut nodes[index];
        if node.text().is_some() {
            *node = with_span(map([("name", node.clone())]), &node.span);
        }
        Some(node)
    }
}

fn has_templates(service: &Service, folder: Option<&str>) -> bool {
    service.mounts.iter().any(|it| it.target.starts_with("/opt/antithesis/test"))
        || open_image(&service.image, folder, &StartFolders::current())
            .is_ok_and(|image| image.entries().contains_key(TEMPLATES))
}

/// A service keeps its name, unless that is too long for a node, has a dot, or is that of a client, such as `c1`.
fn node_name(service: &str, index: usize) -> String {
    let is_client = service.strip_prefix('c').is_some_and(|rest| rest.parse::<u64>().is_ok());
    if service.len() <= LONGEST_NAME && !service.contains('.') && !is_client {
        return service.into();
    }
    let suffix = format!("-{index}");
    service
        .replace('.', "_")
        .chars()
        .take(LONGEST_NAME - suffix.len())
        .chain(suffix.chars())
        .collect()
}

/// Sets the value at `path`, unless the scenario has one there, or has something other than a map on the way.
fn fill(node: &mut Node, path: &[&str], value: Node, span: &Range<usize>) {
    let Some((key, rest)) = path.split_first() else { return };
    if let Some(child) = node.get_mut(key) {
        fill(child, rest, value, span);
    } else if let Value::Map(entries) = &mut node.value {
        let nested = rest.iter().rev().fold(value, |value, key| map([(*key, value)]));
        entries.push((with_span(scalar(*key), span), with_span(nested, span)));
    }
}
