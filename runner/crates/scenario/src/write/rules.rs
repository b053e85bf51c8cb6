//! Writes the rules of a run, so that a rewritten scenario keeps them.

use sim_core::{Duration, NodeId, Time};
use sim_text::names::NodeNames;
use sim_yaml::{Node, list, map, scalar};

use crate::draw::CompiledScenario;
use crate::model::ending::{EndingRules, NeededNodes, Strictness, disabled_section};
use crate::model::node_kind::NodeKind;
use crate::model::rules::{EvidenceRules, RequiredFaults, RequiredWork, RunRules};

/// Writes rules for the nodes of one scenario.
///
/// Its patterns name every field, so a new rule does not compile until it is written. A field that is ignored follows from
/// keys that the text keeps.
#[derive(Clone)]
pub(crate) struct RulesWriter {
    names: NodeNames,
    kind: NodeKind,
    /// Only the default limit depends on this, but the user may delete the written one.
    startup: Option<Duration>,
}

impl RulesWriter {
    pub(crate) fn new(scenario: &CompiledScenario) -> Self {
        Self {
            names: scenario.settings.names.clone(),
            kind: scenario.kind(),
            startup: scenario.startup,
        }
    }

    /// Sets `run.ending` and `rules` in a scenario without a swarm, that has its `run` section. `is_drawn` says
    /// whether it stands for a seed of a swarm. Otherwise, all of its faults must occur.
    pub(crate) fn write(&self, tree: &mut Node, rules: &RunRules, is_drawn: bool) {
        let RunRules { evidence, ending, facts_from, faults } = rules;
        let EvidenceRules {
            work,
            needs_reply: _,
            needs_messages,
            needs_coverage,
            needs_variations: _,
            samples_control_runs,
        } = *evidence;
        let RequiredFaults {
            entries,
            kinds: _,
            triggers: _,
            script_lines,
            actions: _,
            are_optional: _,
        } = faults;

        let ending = ending.as_ref().map_or_else(disabled_section, |it| self.ending(it, work));
        tree.get_mut("run").expect("a scenario has `run`").set("ending", Some(ending));

        let lines = tree.get("script").map_or(0, |it| it.items().len());
        let number = |number: &usize| scalar(number.to_string());
        let stated = [
            ("required_faults", is_drawn.then(|| number(entries))),
            ("required_script_lines", (lines > *script_lines).then(|| number(script_lines))),
            ("needs_messages", unless_default(needs_messages, false)),
            ("needs_coverage", unless_default(needs_coverage, true)),
            ("sample_control_runs", unless_default(samples_control_runs, true)),
            ("facts_from", facts_from.map(|time| scalar(time.since(Time::ZERO).to_string()))),
        ];
        let stated =
            Vec::from_iter(stated.into_iter().filter_map(|(key, value)| Some((key, value?))));
        tree.set("rules", (!stated.is_empty()).then(|| map(stated)));
    }

    /// Returns a `run.ending` that keeps the ending the same when `swarm`, `expect` or the workload is rewritten.
    fn ending(&self, ending: &EndingRules, work: RequiredWork) -> Node {
        let EndingRules {
            lists_durable: _,
            lists_still_works: _,
            is_only_listed,
            strictness,
            allows_data_loss: _,
            generates_requests,
            awaits_programs,
            scripts_membership_change: _,
            limit,
            needs,
            served_by,
            ignore,
        } = ending;
        let names =
            |nodes: &[NodeId]| list(nodes.iter().map(|it| scalar(self.names.node(*it))).collect());
        let served_by = served_by
            .as_ref()
            .map(|entries| map(entries.iter().map(|(name, nodes)| (*name, names(nodes)))));
        let needs = needs.as_ref().map(|needs| match needs {
            NeededNodes::All => scalar("all"),
            NeededNodes::Majority => scalar("majority"),
            NeededNodes::AtLeast(count) => scalar(count.to_string()),
            NeededNodes::Nodes(nodes) => names(nodes),
        });
        let strict = match strictness {
            Strictness::Strict => Some(scalar("true")),
            Strictness::Usual => None,
            Strictness::Lenient => Some(scalar("false")),
        };
        // The mere presence of this section asks other programs for generated requests.
        let is_implied = *generates_requests || *awaits_programs || self.kind.programs().has_client;
        let entries = [
            ("limit", Some(scalar(limit.to_string()))),
            ("needs", needs),
            ("ignore", (!ignore.is_empty()).then(|| names(ignore))),
            ("served_by", served_by),
            ("startup", self.startup.map(|time| scalar(time.to_string()))),
            ("strict", strict),
            ("only_listed", unless_default(*is_only_listed, work == RequiredWork::Nothing)),
            ("generate_requests", (!is_implied).then(|| scalar("false"))),
        ];
        map(entries.into_iter().filter_map(|(key, value)| Some((key, value?))))
    }
}

fn unless_default(value: bool, default: bool) -> Option<Node> {
    (value != default).then(|| scalar(value.to_string()))
}

impl CompiledScenario {
    /// Returns the scenario's `run.ending` with its defaults written out, or `None` if its runs have no ending.
    pub fn ending_section(&self) -> Option<Node> {
        let ending = self.rules.ending.as_ref()?;
        Some(RulesWriter::new(self).ending(ending, self.rules.evidence.work))
    }
}
