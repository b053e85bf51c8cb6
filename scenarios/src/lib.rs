//! The scenarios of this folder, as text in the binary.
//!
//! A package holds only the files of its own folder, so an installed tool has its scenarios from here.

#![forbid(unsafe_code)]

/// Every scenario: its name (`raft/swarm`) and its text, in the order of the names.
pub const ALL: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/all.rs"));

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_scenario_has_its_name_and_text() {
        let text = |name| ALL.iter().find(|(known, _)| *known == name).map(|(_, text)| *text);
        assert!(text("partition").is_some_and(|text| text.contains("protocol: raft")));
        assert!(text("raft/flaws/commits_old_terms").is_some());
        assert_eq!(text("raft"), None);
        assert!(ALL.is_sorted(), "in the order of the names");
    }
}
