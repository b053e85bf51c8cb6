//! Writes out the defaults and meanings that have changed since a saved failure or a shard stored its scenario.

use sim_core::Duration;
use sim_core::internal::units::PartsPerMillion;
use sim_yaml::{Node, Value};

use super::document::{Document, Edit, Part};
use super::programs;
use crate::model::preset;
use crate::read::empty_keys;
use crate::read::written_text::WrittenText;

/// `schema` is that of the saved failures which the same release wrote.
pub(super) fn restore(document: &mut Document, schema: u64) {
    // A request waited for the previous one of its client.
    if schema < 3 {
        if document.has(&["clients", "count"]) {
            document.set("clients.queue=true");
        }
        resume_in_arrival_order(document);
    }
    // `echo` was the default and sent numbers, and a `read` of a missing key counted as refused.
    if schema < 4 && document.protocol() == Some("maelstrom") {
        let has = |key| document.has(&["clients", key]);
        if (has("rate") || has("think")) && !has("mix") {
            document.set("clients.mix={ echo: 1 }");
        }
        rename_operation(document, "echo", "echo_number");
        rename_operation(document, "read", "read_existing");
    }
    if schema < 5 {
        write_removals(document);
        let has_limit = document.get(&["down"]).is_some_and(|it| matches!(it.value, Value::Map(_)));
        if has_limit && document.protocol() == Some("linux") {
            document.set("down.actions=false");
        }
        if ["swarm", "clients", "script"].iter().any(|key| document.has(&[key])) {
            document.set("try_every_node=false");
        }
    }
    if schema < 6 {
        accept_any_reply(document);
    }
    if schema < 9 {
        keep_constant_retry(document);
        round_drifts(document);
    }
}

/// A drift was rounded up instead of being refused.
pub(super) fn round_drifts(document: &mut Document) {
    // The config of a program has no drift, and its text must stay as it is.
    let has_typed_config = !document.protocol().is_some_and(|it| programs::PROTOCOLS.contains(&it));
    document.edit(|part| match part {
        Part::Value { path: [.., "clock", "drift"], text } => rounded_drift(text),
        Part::Value { path: [.., "config", _], text } if has_typed_config => rounded_drift(text),
        _ => None,
    });
}

/// Rounds a drift, or the bounds of a range of drifts.
fn rounded_drift(written: &str) -> Option<Edit> {
    let rounded = |bound: &str| {
        let size = bound.trim_start_matches(['+', '-']);
        Some(format!(
            "{}{}",
            &bound[..bound.len() - size.len()],
            PartsPerMillion::rounded_up(size)?
        ))
    };
    let bounds = || written.split("..").map(str::trim);
    bounds().find_map(rounded)?;
    let bounds = Vec::from_iter(bounds().map(|it| rounded(it).unwrap_or_else(|| it.into())));
    Some(Edit::Replace(bounds.join("..")))
}

/// The default `retry` was 250 ms for any timeout. `swarm: all` chooses its own.
pub(super) fn keep_constant_retry(document: &mut Document) {
    let timeout = document.get(&["clients", "timeout"]).and_then(|it| it.text()?.parse().ok());
    let is_default_swarm = document.get(&[]).and_then(preset::requested).is_some();
    if timeout.is_some_and(|it: Duration| it < Duration::from_secs(1))
        && !is_default_swarm
        && !document.has(&["clients", "retry"])
    {
        document.set("clients.retry=250ms");
    }
}

/// Returns the revision of the kernel in the files of this schema that name none.
pub(super) const fn kernel(schema: u64) -> Option<u32> {
    match schema {
        ..=6 => Some(1),
        7 => Some(2),
        _ => None,
    }
}

/// Before the key `resume` existed, `ties: seeded` did not apply to the inputs that had waited for a paused node.
pub(super) fn resume_in_arrival_order(document: &mut Document) {
    if document.get(&["ties"]).and_then(Node::text) == Some("seeded") && !document.has(&["resume"])
    {
        document.set("resume=arrival");
    }
}

/// A run that has happened may have had values that are now refused, such as too large a quorum or too few nodes. They are
/// only accepted in a drawn scenario.
pub(super) fn accept_as_it_ran(document: &mut Document) {
    if !document.has(&["rules", "required_faults"]) {
        let faults = document.get(&["faults"]).map_or(0, |faults| faults.items().len());
        document.set(&format!("rules.required_faults={faults}"));
    }
}

fn rename_operation(document: &mut Document, from: &str, to: &str) {
    document.edit(|part| match part {
        Part::Key { above: ["clients", "mix"], words: [name], .. } => first_word(name, from, to),
        Part::Value { path: ["script", "do"], text } => first_word(text, from, to),
        _ => None,
    });
}

/// A key without a value removed its defaults.
fn write_removals(document: &mut Document) {
    let Some(tree) = document.get(&[]) else { return };
    for assignment in empty_keys::explicit_removals(&WrittenText::new(document.text(), tree), tree)
    {
        document.set(&assignment);
    }
}

/// In a script, `expect: ok` accepted a reply that reports a failure, and `null` meant no expectation.
fn accept_any_reply(document: &mut Document) {
    let Some(tree) = document.get(&[]) else { return };
    let mut text = document.text().to_owned();
    for span in empty_keys::null_expectations(document.text(), tree) {
        // The replacement has the same length, so the other positions stay valid.
        text.replace_range(span, "~   ");
    }
    *document = Document::new(text);
    document.edit(|part| match part {
        Part::Value { path: ["script", "expect"], text } => first_word(text, "ok", "answered"),
        _ => None,
    });
}

/// Replaces the first word of `text` if that is `from`.
fn first_word(text: &str, from: &str, to: &str) -> Option<Edit> {
    (text.split_whitespace().next() == Some(from))
        .then(|| Edit::Replace(text.replacen(from, to, 1)))
}
