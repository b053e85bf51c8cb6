//! Embeds the built-in scenarios in the binary.
//!
//! This is a separate crate because a Cargo package can only include files from its own folder.

#![forbid(unsafe_code)]

/// The name (such as `raft/swarm`) and source of every scenario, sorted by name.
pub const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/files.rs"));

/// The worked examples. Each is a paragraph of three lines: its command, its question and its answer. A paragraph that
/// starts with `#` names the topic of those that follow.
pub const WORKED_EXAMPLES: &str = include_str!("../worked_examples.txt");

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_scenario_has_its_name_and_text() {
        let text = |name| FILES.iter().find(|(known, _)| *known == name).map(|(_, text)| *text);
        assert!(text("partition").is_some_and(|text| text.contains("protocol: raft")));
        assert!(text("raft/flaws/commits_old_terms").is_some());
        assert_eq!(text("raft"), None);
        assert!(FILES.is_sorted(), "in the order of the names");
    }
}
