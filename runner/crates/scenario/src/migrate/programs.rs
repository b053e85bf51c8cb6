//! Keeps the meaning of a scenario of programs that was written for an earlier revision of the kernel.

use sim_yaml::{Node, Value, in_brackets, list, scalar};

use super::document::{Document, Edit, Part};
use crate::model::ending::STAYS_UP;

/// The protocols that had the setting `kernel`.
pub(super) const PROTOCOLS: [&str; 2] = ["linux", "maelstrom"];

/// `stored` is the revision that the scenario ran on, unless it names another.
pub(super) fn migrate(document: &mut Document, stored: Option<u32>) {
    let Some(protocol) = document.protocol().filter(|it| PROTOCOLS.contains(it)) else { return };
    let is_linux = protocol == "linux";
    let is_first_regression = is_first_regression(document);
    let named = document.get(&["config", "kernel"]).and_then(|it| it.text()?.parse().ok());
    let revision = named.or(stored).or_else(|| is_first_regression.then_some(1));
    document.remove_version(|path| setting(path) == Some("kernel"));
    if revision == Some(1) {
        // `ext4` had the rules of `ext4-strict`, and was the default for Linux programs.
        if is_linux && !document.has(&["config", "fsync"]) {
            document.set("config.fsync=ext4-strict");
        }
        document.edit(|part| match part {
            Part::Value { path, text: "ext4" } if setting(path) == Some("fsync") => {
                Some(Edit::Replace("ext4-strict".into()))
            }
            _ => None,
        });
        if is_first_regression && document.has(&["config", "client"]) {
            restore_stays_up(document);
        }
    }
    if revision.is_some_and(|revision| revision <= 3) {
        // An entry could match any part of a message. One that begins with `^` still need not match up to the end.
        document.edit(|part| match part {
            Part::Value { path, text }
                if setting(path) == Some("known_failures") && !text.starts_with('^') =>
            {
                Some(Edit::Replace(format!("^(?s:.*)(?:{})", text.trim_end_matches('\n'))))
            }
            _ => None,
        });
    }
}

/// Returns the setting of a config that `path` leads to.
fn setting<'p>(path: &[&'p str]) -> Option<&'p str> {
    match path {
        ["config", key] | ["nodes" | "faults" | "swarm", "config", key] => Some(key),
        _ => None,
    }
}

/// Whether this regression was shrunk before regressions had a section of their own and kernels had revisions.
fn is_first_regression(document: &Document) -> bool {
    document.is_shrunk() && !document.has(&["regression"]) && !document.has(&["expect", "violated"])
}

/// The shrinker removed this property from such a regression, so a correction could crash the server unnoticed.
fn restore_stays_up(document: &mut Document) {
    let mut always = match document.get(&["expect", "always"]) {
        None => Vec::new(),
        Some(Node { value: Value::List(properties), .. }) => properties.clone(),
        Some(_) => return,
    };
    // The user may also have written `not stays_up`.
    if !always.iter().any(|it| it.text().is_some_and(|name| name.ends_with(STAYS_UP))) {
        always.push(scalar(STAYS_UP));
        document.set(&format!("expect.always={}", in_brackets(&list(always))));
    }
}
