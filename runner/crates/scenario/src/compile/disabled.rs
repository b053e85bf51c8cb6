//! Lists the checks that a scenario switches off, so that every report can name them.

use sim_core::internal::engine::{PropertyKind, ProtocolMetadata};
use sim_yaml::{Node, Value};

use super::diagnostics::{given, section};
use super::expect::listed_properties;
use crate::model::expect::ExpectedProperties;
use crate::model::rules::RunRules;
use crate::model::tree::at;
use crate::read::schema::ScenarioDocument;

/// Returns the settings of the `written` scenario that switch off a check, as the user would look for them.
pub(super) fn checks(written: &Node, document: &ScenarioDocument) -> Vec<String> {
    let ending = section(&document.run).and_then(|run| section(&run.ending));
    let rules = section(&document.rules);
    let is_optional = |key| at(written, &["expect", key]).and_then(Node::text) == Some("optional");
    let limits = at(written, &["expect", "eventually"]);
    let required_faults = rules.and_then(|it| given(&it.required_faults));
    let faults = section(&document.faults).map_or(0, Vec::len);
    let settings = [
        ("run.ending.enabled: false", ending.is_some_and(|it| given(&it.enabled) == Some(false))),
        ("run.ending.strict: false", ending.is_some_and(|it| given(&it.strict) == Some(false))),
        ("run.ending.ignore", ending.is_some_and(|it| it.ignore.is_some())),
        ("run.ending.only_listed", ending.is_some_and(|it| given(&it.only_listed) == Some(true))),
        ("rules.required_faults", required_faults.is_some_and(|required| required < faults)),
        ("rules.required_script_lines", rules.is_some_and(|it| it.required_script_lines.is_some())),
        (
            "rules.needs_coverage: false",
            rules.is_some_and(|it| given(&it.needs_coverage) == Some(false)),
        ),
        ("expect.evidence: optional", is_optional("evidence")),
        (
            "expect.may_lose",
            at(written, &["expect", "may_lose"]).is_some_and(|it| !it.items().is_empty()),
        ),
        ("expect.eventually: ~", limits.is_some_and(|it| it.value == Value::Null)),
    ];
    let settings = settings.into_iter().filter(|(_, is_set)| *is_set).map(|(name, _)| name);
    let excluded = listed_properties(document).filter_map(|entry| entry.strip_prefix("not "));
    let excluded = excluded.map(|name| format!("not {name}"));
    let removed = limits.into_iter().flat_map(Node::entries);
    let removed = removed.filter(|(_, limit)| limit.value == Value::Null);
    let removed = removed.filter_map(|(name, _)| Some(format!("{}: ~", name.text()?)));
    settings.map(String::from).chain(excluded).chain(removed).collect()
}

/// Names `durable` if the ending reads no data back, because a program need not implement reads unless they are checked.
pub(super) fn unread_data(
    rules: &RunRules,
    expect: &ExpectedProperties,
    metadata: &ProtocolMetadata,
) -> Option<String> {
    let ending = rules.ending.as_ref()?;
    let mut of_history = metadata.properties.iter().filter(|it| it.kind == PropertyKind::History);
    let is_decided = ending.lists_durable
        || ending.allows_data_loss
        || of_history.any(|it| expect.checks(it.name));
    (!is_decided).then(|| "durable (list it to read the data back)".into())
}
