//! Merges two values as Compose does for override files, `extends` and `include`.
//!
//! Keys that the simulation ignores follow the general rule, even where Compose has a special one.

use std::collections::BTreeMap;

use crate::context::Context;
use crate::item::Item;
use crate::{Diagnostic, environment, mounts};

/// Merges the values that two files have at `path`. See `MergeYaml` in compose-go's `override/merge.go`.
pub(crate) fn merge(
    cx: &mut Context,
    path: &[&str],
    earlier: &Item,
    later: &Item,
) -> Result<Item, Diagnostic> {
    let in_service = if let ["services", _, keys @ ..] = path { keys } else { &[] };
    let items = match in_service {
        ["command" | "entrypoint"] => return Ok(later.clone()),
        _ if later.is_null() => return Ok(earlier.clone()),
        _ if earlier.is_null() => return Ok(later.clone()),
        ["healthcheck", "test"] => return Ok(later.clone()),
        ["depends_on" | "networks"] => {
            return merge_maps(cx, path, &as_map(earlier)?, &as_map(later)?);
        }
        ["environment"] => [assignments(cx, earlier)?, assignments(cx, later)?].concat(),
        ["extra_hosts"] => {
            let (earlier, mut later) = (assignments(cx, earlier)?, assignments(cx, later)?);
            later.retain(|host| earlier.iter().all(|it| it.text() != host.text()));
            [earlier, later].concat()
        }
        ["env_file" | "tmpfs"] => [earlier.items()?, later.items()?].concat(),
        _ if earlier.is_map() && later.is_map() => return merge_maps(cx, path, earlier, later),
        _ => match (earlier.items(), later.items()) {
            (Ok(first), Ok(last)) if earlier.is_list() || later.is_list() => [first, last].concat(),
            _ => return Ok(later.clone()),
        },
    };
    cx.charge(size_of_val(&items[..]), &later.at)?;
    Ok(earlier.with_items(items))
}

fn merge_maps(
    cx: &mut Context,
    path: &[&str],
    earlier: &Item,
    later: &Item,
) -> Result<Item, Diagnostic> {
    let mut entries = earlier.entries()?.to_vec();
    let indices: BTreeMap<_, _> = entries.iter().map(|it| it.key.clone()).zip(0_usize..).collect();
    for entry in later.entries()? {
        match indices.get(&entry.key) {
            Some(&index) => {
                let path = [path, &[&entry.key]].concat();
                entries[index] = merge(cx, &path, &entries[index], entry)?;
            }
            None => entries.push(entry.clone()),
        }
    }
    cx.charge(size_of_val(&entries[..]), &later.at)?;
    Ok(earlier.with_entries(entries))
}

/// Converts a service's `depends_on` or `networks` to the long syntax.
fn as_map(names: &Item) -> Result<Item, Diagnostic> {
    if names.is_map() || names.is_null() {
        return Ok(names.clone());
    }
    let mut entries = without_repetitions(&names.named()?, |it| Some(it.key.clone()));
    // The short syntax states the defaults, so it replaces the settings of an earlier file.
    if &*names.key == "depends_on" {
        for entry in &mut entries {
            let defaults = [("condition", "service_started"), ("required", "true")];
            let defaults = defaults.map(|(key, text)| Item::scalar(key, text, &entry.at));
            *entry = entry.with_entries(defaults.into());
        }
    }
    Ok(names.with_entries(entries))
}

/// Returns the items of a list, or the entries of a map as `NAME=value`.
fn assignments(cx: &mut Context, item: &Item) -> Result<Vec<Item>, Diagnostic> {
    if !item.is_map() {
        return Ok(item.items()?.to_vec());
    }
    let mut items = Vec::new();
    for entry in item.entries()? {
        if entry.is_null() {
            items.push(Item::scalar(&item.key, &entry.key, &entry.at));
        }
        for value in entry.items()? {
            let text = format!("{}={}", entry.key, environment::value(value)?);
            cx.charge(text.len(), &entry.at)?;
            items.push(Item::scalar(&item.key, &text, &entry.at));
        }
    }
    Ok(items)
}

/// Gives the services the form in which the next file finds them. See `Canonical` in compose-go's `transform/canonical.go`, and
/// `EnforceUnicity` in its `override/uncity.go`. A list in which a repetition has no effect is left as it is.
pub(crate) fn normalise(root: &Item) -> Result<Item, Diagnostic> {
    let normalise_key = |item: &Item| match &*item.key {
        "depends_on" | "networks" => as_map(item),
        _ if !item.is_list() => Ok(item.clone()),
        "volumes" | "configs" | "secrets" => {
            Ok(item.with_items(without_repetitions(item.items()?, mounts::target)))
        }
        "env_file" => Ok(item.with_items(without_repetitions(item.items()?, |file| {
            let path = file.get("path").unwrap_or(file).text().ok()?;
            Some((file.at.resolve("."), path.to_owned()))
        }))),
        _ => Ok(item.clone()),
    };
    root.map_services(|service| service.map_entries(normalise_key))
}

/// Of the items with the same identity, keeps the last one, in the place of the first.
fn without_repetitions<K: Ord>(items: &[Item], identity: impl Fn(&Item) -> Option<K>) -> Vec<Item> {
    let (mut unique, mut indices) = (Vec::new(), BTreeMap::new());
    for item in items {
        let next = unique.len();
        let index = identity(item).map_or(next, |key| *indices.entry(key).or_insert(next));
        match unique.get_mut(index) {
            Some(earlier) => *earlier = item.clone(),
            None => unique.push(item.clone()),
        }
    }
    unique
}
