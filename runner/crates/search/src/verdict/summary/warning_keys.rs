//! The keys under which shard files store warnings. A key combines a warning's kind and its topic.

use sim_core::internal::report::{Warning, WarningKind};

/// The other kinds have no prefix, because merging treats them all alike.
const PREFIXES: [(WarningKind, &str); 3] = [
    (WarningKind::UnreachedPoint, "unreached:"),
    (WarningKind::AttemptedPoint, "attempted:"),
    (WarningKind::Unanimous, "unanimous:"),
];

pub(crate) fn encode(kind: WarningKind, topic: &str) -> String {
    let prefix = PREFIXES.iter().find(|(other, _)| *other == kind).map_or("", |(_, prefix)| prefix);
    format!("{prefix}{topic}")
}

pub(crate) fn decode(key: &str, text: &str) -> Warning {
    let prefixed =
        PREFIXES.iter().find_map(|(kind, prefix)| Some((*kind, key.strip_prefix(prefix)?)));
    let (kind, topic) = prefixed.unwrap_or((WarningKind::General, key));
    Warning::new(topic, text).with_kind(kind)
}

/// Converts a warning that has no key, and whose text has the form `TOPIC: DETAILS`.
pub(crate) fn warning_from_text(text: &str) -> Warning {
    Warning::new(text.split_once(": ").map_or(text, |(topic, _)| topic), text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_the_kind_and_the_topic() {
        for (key, kind) in [
            ("backup", WarningKind::General),
            ("unreached:backup", WarningKind::UnreachedPoint),
            ("attempted:backup", WarningKind::AttemptedPoint),
        ] {
            assert_eq!(decode(key, "text"), Warning::new("backup", "text").with_kind(kind));
            assert_eq!(encode(kind, "backup"), key);
        }
    }
}
