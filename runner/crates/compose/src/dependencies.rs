//! The start order, from `depends_on`, `links` and `volumes_from`.

use std::collections::{BTreeMap, BTreeSet};

use crate::context::Context;
use crate::definition::Definition;
use crate::item::Item;
use crate::source::Position;
use crate::{Diagnostic, Service, keys};

/// The state that a dependency must reach before a service starts.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Condition {
    /// It has started.
    Started,
    /// Its health check has passed.
    Healthy,
    /// It has exited with code 0.
    Completed,
}

struct Dependency {
    condition: Condition,
    is_required: bool,
    at: Position,
}

/// Sets dependencies and the aliases of links. Returns the indices of the services in an order in which they can start.
pub(crate) fn resolve(
    cx: &mut Context,
    root: &Item,
    definitions: &[Definition],
    services: &mut [Service],
) -> Result<Vec<usize>, Diagnostic> {
    let indices: BTreeMap<_, _> =
        definitions.iter().map(|definition| definition.name.as_str()).zip(0_usize..).collect();
    let mut edges = vec![Vec::new(); services.len()];
    for (index, definition) in definitions.iter().enumerate() {
        for (name, Dependency { condition, is_required, at }) in read(cx, definition)? {
            if let Some(&target) = indices.get(name.as_str()) {
                if !is_required {
                    cx.ignore(&at, "`depends_on.required`");
                }
                services[index].dependencies.push((name, condition));
                edges[index].push((target, at));
            } else if !is_required {
                // `docker compose config` drops a disabled service, but keeps optional dependencies on it.
                let what = format!("the optional dependency `{name}` does not run");
                cx.warn(&at, what, "if it should, check its name and its profile");
            } else {
                root.declaration("services", &name, &at)?;
                let what =
                    format!("`{}` depends on `{name}`, which is not enabled", definition.name);
                return Err(
                    at.diagnostic(what, "add its profile to the variable `COMPOSE_PROFILES`")
                );
            }
        }
        for link in definition.items("links")? {
            let text = link.text()?;
            let (name, alias) = text.split_once(':').unwrap_or((text, text));
            if let Some(&target) = indices.get(name) {
                services[target].add_alias(alias);
                services[index].links.push((alias.into(), name.into()));
            }
        }
    }
    start_order(&edges, services)
}

fn read(
    cx: &mut Context,
    definition: &Definition,
) -> Result<BTreeMap<String, Dependency>, Diagnostic> {
    let mut dependencies = BTreeMap::new();
    for item in definition.items("links")?.iter().chain(definition.items("volumes_from")?) {
        let name = item.text()?.split(':').next().unwrap_or_default();
        let dependency =
            Dependency { condition: Condition::Started, is_required: true, at: item.at.clone() };
        dependencies.insert(name.into(), dependency);
    }
    for entry in definition.named("depends_on")? {
        keys::DEPENDENCY.check(cx, &entry)?;
        let condition = entry.get("condition").map_or(Ok(Condition::Started), condition)?;
        let is_required = entry.get("required").map_or(Ok(true), Item::boolean)?;
        dependencies
            .insert(entry.key.to_string(), Dependency { condition, is_required, at: entry.at });
    }
    Ok(dependencies)
}

fn condition(item: &Item) -> Result<Condition, Diagnostic> {
    match item.text()? {
        "service_started" => Ok(Condition::Started),
        "service_healthy" => Ok(Condition::Healthy),
        "service_completed_successfully" => Ok(Condition::Completed),
        _ => Err(item
            .expected("`service_started`, `service_healthy` or `service_completed_successfully`")),
    }
}

/// Searches depth first, without recursion, because a chain can be as long as the file.
fn start_order(
    edges: &[Vec<(usize, Position)>],
    services: &[Service],
) -> Result<Vec<usize>, Diagnostic> {
    let mut order = Vec::new();
    let mut done = BTreeSet::new();
    for first in 0..edges.len() {
        let mut path = vec![first];
        while let Some(&current) = path.last() {
            let Some((next, at)) = edges[current].iter().find(|(next, _)| !done.contains(next))
            else {
                if done.insert(current) {
                    order.push(current);
                }
                path.pop();
                continue;
            };
            if let Some(start) = path.iter().position(|index| index == next) {
                let names: Vec<_> = path[start..]
                    .iter()
                    .chain([next])
                    .map(|&index| services[index].name.as_str())
                    .collect();
                let what = format!("the dependencies form a cycle: {}", names.join(" -> "));
                return Err(at.diagnostic(what, "remove one of them"));
            }
            path.push(*next);
        }
    }
    Ok(order)
}
