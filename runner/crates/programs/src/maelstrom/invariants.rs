//! Checks properties of a program's internal state. A program publishes its state by sending it to the special node
//! `sim`, and the properties are checked each time it does so.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use serde_json::Value;
use sim_core::check::{Invariant, LivenessChecker, Step};
use sim_core::internal::report::stop_run;
use sim_core::protocol::{Cluster, Effect};
use sim_core::report::{Reason, ReasonKind};
use sim_core::{NodeId, Time};

use crate::maelstrom::config::Config;
use crate::maelstrom::node::Node;
use crate::maelstrom::published::{LEADER, PUBLISHED, PublishedState};

/// Returns the node's name and state if the node published its state in this step.
fn published<'a>(step: &Step<'a, Node>) -> Option<(&'a str, &'a PublishedState)> {
    let is_publication =
        |effect: &Effect<Node>| matches!(effect, Effect::Reached { point } if *point == PUBLISHED);
    let node = step.state.filter(|_| step.effects.iter().any(is_publication))?;
    Some((node.name(), node.state()?))
}

/// The names of the state fields that one property checks.
#[derive(Clone, Hash)]
struct CheckedFields {
    property: &'static str,
    names: Vec<String>,
}

impl CheckedFields {
    /// Collects the fields listed in any node's config.
    fn of(
        cluster: &Cluster<Config>,
        property: &'static str,
        named: fn(&Config) -> &Vec<String>,
    ) -> Self {
        let configs = (0..cluster.size()).map(|node| cluster.config(NodeId(node)));
        let mut names: Vec<String> = configs.flat_map(named).cloned().collect();
        names.sort();
        names.dedup();
        Self { property, names }
    }

    /// Fails if no fields are listed, because the property would then hold trivially.
    fn require_non_empty(&self) -> Result<(), String> {
        if !self.names.is_empty() {
            return Ok(());
        }
        let property = self.property;
        Err(format!(
            "the scenario names no field for `{property}` to check; write `config: {{ state: {{ \
             {property}: [FIELD] }} }}`"
        ))
    }

    /// Ends the run as inconclusive if no fields are listed. The loader only rejects this if `expect` names the property.
    fn stop_if_empty(&self) {
        if let Err(why) = self.require_non_empty() {
            stop_run(Reason::new(ReasonKind::Precondition, why));
        }
    }

    /// Returns the path and value of each checked field. Lists and objects are expanded into their entries, and `null`
    /// values are skipped.
    fn entries<'a>(
        &self,
        node: &str,
        state: &'a PublishedState,
    ) -> Result<Vec<(String, &'a Value)>, String> {
        let mut entries = Vec::new();
        for name in &self.names {
            match state.field(name).map_err(|why| format!("{node} published {why}"))? {
                Value::Array(list) => {
                    entries
                        .extend((0_u64..).zip(list).map(|(at, it)| (format!("{name}[{at}]"), it)));
                }
                Value::Object(map) => {
                    entries.extend(map.iter().map(|(key, it)| (format!("{name}[{key}]"), it)));
                }
                value => entries.push((name.clone(), value)),
            }
        }
        entries.retain(|(_, value)| !value.is_null());
        Ok(entries)
    }
}

/// Checks that published numbers never decrease on a node, even across a crash.
#[derive(Clone, Hash)]
pub(crate) struct MonotonicityInvariant {
    fields: CheckedFields,
    highest: BTreeMap<(NodeId, String), i128>,
}

impl MonotonicityInvariant {
    pub(crate) const NAME: &str = "never_falls";

    pub(crate) fn new(cluster: &Cluster<Config>) -> Self {
        let fields = CheckedFields::of(cluster, Self::NAME, |config| &config.state.never_falls);
        Self { fields, highest: BTreeMap::new() }
    }
}

impl Invariant<Node> for MonotonicityInvariant {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        self.fields.stop_if_empty();
        let Some((node, state)) = published(step) else { return Ok(()) };
        for (path, value) in self.fields.entries(node, state)? {
            let Some(now) = value.as_number().and_then(serde_json::Number::as_i128) else {
                return Err(format!(
                    "{node} published {value} as `{path}`, which must be a whole number"
                ));
            };
            match self.highest.insert((step.node, path.clone()), now) {
                Some(was) if now < was => {
                    return Err(format!("`{path}` on {node} decreased from {was} to {now}"));
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// Checks that once a node has published a value for a checked field, no node ever publishes a different value for it.
/// Each entry of a list or object is checked separately.
#[derive(Clone, Hash)]
pub(crate) struct AgreementInvariant {
    fields: CheckedFields,
    /// For each field path, the first value that was published and the node that published it.
    decided: BTreeMap<String, (Value, String)>,
}

impl AgreementInvariant {
    pub(crate) const NAME: &str = "agreement";

    pub(crate) fn new(cluster: &Cluster<Config>) -> Self {
        let fields = CheckedFields::of(cluster, Self::NAME, |config| &config.state.agreement);
        Self { fields, decided: BTreeMap::new() }
    }
}

impl Invariant<Node> for AgreementInvariant {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        self.fields.stop_if_empty();
        let Some((node, state)) = published(step) else { return Ok(()) };
        for (path, value) in self.fields.entries(node, state)? {
            match self.decided.entry(path) {
                Entry::Vacant(entry) => drop(entry.insert((value.clone(), node.into()))),
                Entry::Occupied(entry) if entry.get().0 == *value => {}
                Entry::Occupied(entry) => {
                    let (path, (was, first)) = (entry.key(), entry.get());
                    return Err(format!("`{path}` is {value} on {node}, but was {was} on {first}"));
                }
            }
        }
        Ok(())
    }
}

/// Checks that each term has at most one leader.
#[derive(Clone, Default, Hash)]
pub(crate) struct ElectionSafety(BTreeMap<String, String>);

impl Invariant<Node> for ElectionSafety {
    fn observe(&mut self, step: &Step<'_, Node>) -> Result<(), String> {
        let Some((node, state)) = published(step) else { return Ok(()) };
        let field = |name| state.field(name).map_err(|why| format!("{node} published {why}"));
        if field("role")? != LEADER {
            return Ok(());
        }
        let term = field("term")?;
        let first = self.0.entry(term.to_string()).or_insert_with(|| node.into());
        if first == node {
            return Ok(());
        }
        Err(format!("{first} and {node} were both leader in term {term}"))
    }
}

/// Checks that eventually exactly one running node is the leader, and that it remains the only leader until the run
/// ends.
#[derive(Default)]
pub(crate) struct StableLeader {
    /// The current leaders, each with its name and the time at which it became leader.
    leaders: BTreeMap<NodeId, (String, Time)>,
    /// The last time that a node stopped being leader.
    deposed: Time,
}

impl LivenessChecker<Node> for StableLeader {
    fn observe(&mut self, step: &Step<'_, Node>) {
        match published(step) {
            Some((name, state)) if state.role == LEADER => {
                self.leaders.entry(step.node).or_insert_with(|| (name.into(), step.time));
            }
            Some(_) => self.crashed(step.time, step.node),
            None => {}
        }
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        if self.leaders.remove(&node).is_some() {
            self.deposed = time;
        }
    }

    fn met_since(&self) -> Option<Time> {
        let (_, elected) = self.leaders.values().next().filter(|_| self.leaders.len() == 1)?;
        Some(self.deposed.max(*elected))
    }

    fn must_last(&self) -> bool {
        true
    }

    fn waiting_for(&self) -> String {
        let names: Vec<&str> = self.leaders.values().map(|(name, _)| name.as_str()).collect();
        match names[..] {
            [] => "no node is the leader".into(),
            [name] => {
                format!("{name} is the leader, but another leader stepped down at {}", self.deposed)
            }
            _ => format!("{} each claim to be the leader", names.join(" and ")),
        }
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some(match self.leaders.len() {
            0 => "no leader",
            1 => "too late",
            _ => "several leaders",
        })
    }
}

/// Checks that all running programs eventually publish the same values, and that they keep agreeing until the run ends.
pub(crate) struct ReplicaConvergence {
    fields: CheckedFields,
    /// The name of each running node, and the values of its checked fields as text. If the node has not published those
    /// fields, an error message takes the place of the values.
    nodes: BTreeMap<NodeId, (String, Result<String, String>)>,
    /// The number of nodes that have each distinct set of values.
    counts: BTreeMap<Result<String, String>, usize>,
    since: Option<Time>,
}

impl ReplicaConvergence {
    pub(crate) const NAME: &str = "converged";

    pub(crate) fn new(cluster: &Cluster<Config>) -> Self {
        let fields = CheckedFields::of(cluster, Self::NAME, |config| &config.state.converged);
        Self { fields, nodes: BTreeMap::new(), counts: BTreeMap::new(), since: None }
    }

    fn values(&self, state: &PublishedState) -> Result<String, String> {
        let value = |name: &String| Ok(format!("`{name}` {}", state.field(name)?));
        let values: Result<Vec<String>, String> = self.fields.names.iter().map(value).collect();
        values.map(|values| values.join(", "))
    }

    fn forget(&mut self, node: NodeId) {
        let Some((_, values)) = self.nodes.remove(&node) else { return };
        if let Entry::Occupied(mut count) = self.counts.entry(values) {
            *count.get_mut() -= 1;
            if *count.get() == 0 {
                count.remove();
            }
        }
    }

    fn update(&mut self, now: Time) {
        let are_equal = self.counts.len() == 1 && self.counts.keys().all(Result::is_ok);
        let is_met = are_equal && !self.fields.names.is_empty();
        self.since = is_met.then(|| self.since.unwrap_or(now));
    }
}

impl LivenessChecker<Node> for ReplicaConvergence {
    fn observe(&mut self, step: &Step<'_, Node>) {
        let Some(node) = step.state.filter(|node| !node.is_service()) else { return };
        let values = match published(step) {
            Some((_, state)) => self.values(state),
            None if self.nodes.contains_key(&step.node) => return,
            None => Err("no state".into()),
        };
        self.forget(step.node);
        *self.counts.entry(values.clone()).or_default() += 1;
        self.nodes.insert(step.node, (node.name().into(), values));
        self.update(step.time);
    }

    fn crashed(&mut self, time: Time, node: NodeId) {
        self.forget(node);
        self.update(time);
    }

    fn met_since(&self) -> Option<Time> {
        self.since
    }

    // The replicas must stay equal until the run ends. Being equal once is not enough, because they also start out
    // equal.
    fn must_last(&self) -> bool {
        true
    }

    fn is_undone_by_requests(&self) -> bool {
        true
    }

    fn unmet_precondition(&self) -> Option<String> {
        if let Err(why) = self.fields.require_non_empty() {
            return Some(why);
        }
        self.nodes.is_empty().then(|| "no program is running; restart the crashed nodes".into())
    }

    fn waiting_for(&self) -> String {
        let describe = |(node, values): &(String, Result<String, String>)| {
            let (Ok(text) | Err(text)) = values;
            format!("{node} published {text}")
        };
        let mut nodes = self.nodes.values();
        let Some(first) = nodes.next() else { return "no program is up".into() };
        let other = nodes.find(|(_, values)| *values != first.1);
        [first].into_iter().chain(other).map(describe).collect::<Vec<_>>().join("; ")
    }

    fn obstacle(&self) -> Option<&'static str> {
        Some("replicas differ")
    }
}
