//! Writes the defaults out, so that the standalone scenario of a run repeats it even after they have changed.

use sim_yaml::{Node, Value, list, map, scalar};

use super::settings::overlay;
use crate::compile::section;
use crate::read::de::{MapEntries, OneOrMore, Spanned};
use crate::read::schema::{ClientsSpec, OptionalField, PercentOrWeight, ScenarioDocument};

/// Returns `tree` with the defaults in `document`, except for those that a standalone scenario takes from its run.
pub(super) fn with_defaults(mut tree: Node, document: &ScenarioDocument) -> Node {
    drop_nulls(&mut tree);
    for key in ["network", "clients", "down", "expect"] {
        tree.get_mut(key).map(drop_nulls);
    }
    let ScenarioDocument { network, clients, down, run, expect, .. } = document;
    let defaults = map_of([
        ("network", section(network).map(|it| map_of([("latency", text(&it.latency))]))),
        ("clients", section(clients).map(workload)),
        ("down", section(down).map(|it| map_of([("roles", words(&it.roles))]))),
        ("run", section(run).map(|it| map_of([("chaos", text(&it.chaos))]))),
        ("expect", section(expect).map(|_| map([]))),
    ]);
    overlay(&mut tree, &defaults);
    if let (Some(written), Some(expect)) = (tree.get_mut("expect"), section(expect)) {
        written.set("always", words(&expect.always));
        written.set("eventually", entries(&expect.eventually, ToString::to_string));
    }
    tree
}

fn workload(clients: &ClientsSpec) -> Node {
    let share = |share: &PercentOrWeight| match share {
        PercentOrWeight::Percent(percent) => percent.to_string(),
        PercentOrWeight::Weight(weight) => weight.to_string(),
    };
    map_of([
        ("count", text(&clients.count)),
        ("think", text(&clients.think)),
        ("timeout", text(&clients.timeout)),
        ("retry", text(&clients.retry)),
        ("mix", entries(&clients.mix, share)),
        ("until", text(&clients.until)),
    ])
}

fn drop_nulls(section: &mut Node) {
    if let Value::Map(entries) = &mut section.value {
        entries.retain(|(_, value)| value.value != Value::Null);
    }
}

/// Builds a YAML map, skipping the entries whose value is `None`.
fn map_of<const N: usize>(entries: [(&str, Option<Node>); N]) -> Node {
    map(entries.into_iter().filter_map(|(key, value)| Some((key, value?))))
}

fn text<T: ToString>(field: &OptionalField<T>) -> Option<Node> {
    section(field).map(|value| scalar(value.to_string()))
}

fn words(field: &OptionalField<OneOrMore<Spanned<String>>>) -> Option<Node> {
    Some(list(
        section(field)?.0.iter().filter_map(|word| word.value.as_ref()).map(scalar).collect(),
    ))
}

fn entries<T>(field: &OptionalField<MapEntries<T>>, text: impl Fn(&T) -> String) -> Option<Node> {
    Some(map(section(field)?.0.iter().filter_map(|(name, value)| {
        Some((name.value.as_deref()?, scalar(text(value.value.as_ref()?))))
    })))
}
