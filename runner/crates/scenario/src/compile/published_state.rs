//! Checks that `config.state`, which lists fields of a program's published state, matches the properties in `expect`.

use sim_yaml::Node;

use super::config::list;
use super::diagnostics::Diagnostics;
use crate::model::expect::ExpectedProperties;

/// The protocol whose nodes publish their state.
const PROTOCOL: &str = "maelstrom";

/// The properties that check the fields listed under their own name in `config.state`.
const WITH_FIELDS: [&str; 3] = ["never_falls", "agreement", "converged"];

/// Returns the coverage point that a run must reach for an invariant to have anything to check.
#[must_use]
pub fn required_point(protocol: &str, invariant: &str) -> Option<&'static str> {
    let reads_state = WITH_FIELDS.contains(&invariant) || invariant == "one_leader_per_term";
    (protocol == PROTOCOL && reads_state).then_some("published")
}

pub(super) fn check(
    diagnostics: &mut Diagnostics<'_>,
    protocol: &str,
    tree: &Node,
    expect: &ExpectedProperties,
) {
    // Fields that vary between runs are checked in each run.
    if protocol != PROTOCOL || tree.get("swarm").and_then(state_of).is_some() {
        return;
    }
    let states: Vec<&Node> =
        list(tree, "nodes").iter().chain([tree]).filter_map(state_of).collect();
    let mut is_used = false;
    for property in WITH_FIELDS {
        let is_checked = expect.checks(property) || expect.within(property).is_some();
        if states.iter().any(|state| state.get(property).is_some()) {
            is_used |= is_checked;
        } else if is_checked && let Some(name) = mention(tree, property) {
            let what = format!("the scenario names no field for `{property}` to check");
            let help = format!("list the published fields under `config.state.{property}`");
            diagnostics.error(&name.span, what, help);
        }
    }
    // Scenarios often share one `state` and each check a part of it, so only warn if no part is checked.
    if !is_used && let Some(state) = states.first() {
        let help = "list its properties under `expect`";
        diagnostics.warn(&state.span, "`state` has no effect", help);
    }
}

fn state_of(parent: &Node) -> Option<&Node> {
    parent.get("config")?.get("state")
}

/// Finds the place where `expect` names a property.
fn mention<'a>(tree: &'a Node, property: &str) -> Option<&'a Node> {
    tree.get("expect")?.entries().iter().find_map(|(_, section)| {
        let listed = section.items().iter().find(|item| item.text() == Some(property));
        listed.or_else(|| section.get(property))
    })
}
