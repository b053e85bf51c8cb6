//! Detects two common mistakes in scenario files: putting a key in the wrong section, and using the name that another
//! tool has for a setting.

use std::ops::Range;
use std::sync::OnceLock;

use sim_core::Duration;
use sim_yaml::Node;

use crate::error::suggestion::{SuggestedFix, cut, replace, set, set_at, write};
use crate::read::schema::ScenarioDocument;
use crate::read::shape::{InferredSchema, shape_of};

/// If an unknown key matches a common mistake, returns an error message that explains the mistake, and a suggested fix.
pub(super) fn misplaced(
    text: &str,
    (map, key): (&Node, &str),
    above: &[String],
    span: &Range<usize>,
) -> Option<(String, SuggestedFix)> {
    let (_, value) = map.entry(key).filter(|(entry, _)| entry.span == *span)?;
    let above: Vec<&str> = above.iter().map(String::as_str).collect();
    match above[..] {
        [] if key == "flaw" => {
            let name = value.text().unwrap_or("NAME");
            Some((
                "a flaw must be set under `config`".into(),
                set_at(["config", "flaw"], name).and(cut()),
            ))
        }
        ["network", "links"] => {
            let rest = text.get(span.start..)?.split_once(':')?.0;
            let is_cut = rest[key.len()..].starts_with(',') && rest.contains("->");
            let quoted = replace(span.start..span.start + rest.len(), &format!("\"{rest}\""));
            is_cut.then(|| ("an unquoted key inside `{ }` cannot contain a comma".into(), quoted))
        }
        ["faults", _] => of_a_fault(map, key, value),
        ["faults", _, "when"] if key == "receiver" => {
            let node = value.text().unwrap_or("B");
            let link = format!("`link: SENDER -> {node}` affects all messages between two nodes");
            let help = format!(
                "use `crash: receiver` to crash the node that receives the message; {link}"
            );
            Some((String::from("unknown key `receiver` in `when`"), help.into()))
        }
        _ => {
            let names =
                NAMES.iter().find(|(section, theirs, _)| above == *section && *theirs == key);
            if let Some((.., ours)) = names {
                return Some((format!("unknown key `{key}`"), called(ours)));
            }
            elsewhere(&above, key, text.get(value.span.clone()).filter(|_| value.text().is_some()))
        }
    }
}

/// Common wrong names for keys, as `(section, wrong name, correct name)`.
const NAMES: [(&[&str], &str, &str); 6] = [
    (&["run"], "duration", "for"),
    (&["run"], "length", "for"),
    (&["run"], "time", "for"),
    (&[], "servers", "nodes"),
    (&[], "cluster", "nodes"),
    (&[], "invariants", "expect"),
];

/// Common wrong names for the keys in a fault definition, as `(wrong name, correct name)`.
const FAULTS: [(&str, &str); 4] =
    [("stop", "crash"), ("split", "partition"), ("begin", "at"), ("end", "until")];

fn called(name: &str) -> SuggestedFix {
    write(name).in_words(format!("use `{name}` instead"))
}

fn of_a_fault(fault: &Node, key: &str, value: &Node) -> Option<(String, SuggestedFix)> {
    let what = format!("unknown key `{key}` in a fault");
    if let Some((_, here)) = FAULTS.iter().find(|(theirs, _)| *theirs == key) {
        return Some((what, called(here)));
    }
    if !["for", "duration", "length"].contains(&key) {
        return None;
    }
    if fault.get("when").is_some() {
        return Some((what, called("lasting")));
    }
    let time = |node: &Node| node.text()?.parse::<Duration>().ok();
    let end = time(fault.get("at")?)?.as_nanos().checked_add(time(value)?.as_nanos())?;
    let until = set("until", Duration::from_nanos(end).to_string());
    let words = format!("{until}, which is the time at which the fault ends");
    Some((what, until.and(cut()).in_words(words)))
}

/// Recognises a key that belongs in a different section.
fn elsewhere(here: &[&str], key: &str, written: Option<&str>) -> Option<(String, SuggestedFix)> {
    static SHAPE: OnceLock<InferredSchema> = OnceLock::new();
    let document = SHAPE.get_or_init(shape_of::<ScenarioDocument>);
    let has = |shape: &InferredSchema| shape.keys.iter().any(|(known, _)| *known == key);
    let is_known = match here {
        [] => has(document),
        [section] => {
            let section = document.keys.iter().find(|(name, _)| name == section);
            section.is_none_or(|(_, shape)| has(shape) || shape.keys.is_empty())
        }
        _ => true,
    };
    let mut sections = document.keys.iter().filter(|(_, shape)| has(shape)).map(|(name, _)| *name);
    let (section, None) = (sections.next()?, sections.next()) else { return None };
    if is_known {
        return None;
    }
    let what = format!("`{key}` must be set under `{section}`");
    let Some(written) = written else { return Some((what, "move it there".into())) };
    let there = set_at([section, key], written);
    let words = there.to_string();
    Some((what, there.and(cut()).in_words(words)))
}
