//! Implements `sim list` without arguments, which prints a one-screen overview and suggests commands for more detail.

use std::collections::BTreeSet;

use sim_text::table::{Cell, aligned};
use sim_text::words::{WIDTH, in_rows};

use super::{HEADING, ListFormatter, name_of};
use crate::args::ListTopic;

pub(super) fn lines(lists: &ListFormatter<'_>) -> Vec<String> {
    let protocols: Vec<String> = lists.entries().map(|entry| entry.metadata.name.into()).collect();
    let scenarios = scenarios(lists, &protocols);
    // Use the first protocol's name as the example argument of the suggested commands.
    let one = protocols.first().map_or("NAME", String::as_str);
    let heading = |title, command| format!("{HEADING}{title}{HEADING:#}  {command} {one}");
    let mut lines = Vec::new();
    for (title, command, names) in [
        ("Protocols", "for details, run: sim list protocols, or sim list", &protocols),
        ("Scenarios", "run one with: sim run NAME; list more with: sim list scenarios", &scenarios),
    ] {
        lines.push(heading(title, command));
        lines.extend(in_rows(names, WIDTH - 2).iter().map(|line| format!("  {line}")));
        lines.push(String::new());
    }
    lines.push(heading("Other lists", "to filter by protocol, add its name: sim list flaws"));
    let others = ListTopic::ALL
        .into_iter()
        .filter(|other| ![ListTopic::Protocols, ListTopic::Scenarios].contains(other));
    let search = ["  sim list WORD", "worked examples and scenarios on a topic, such as merkle"];
    let rows: Vec<[Cell; 2]> = others
        .map(|topic| [format!("  sim list {}", topic.name()).into(), topic.about().into()])
        .chain([search.map(Cell::from)])
        .collect();
    lines.extend(aligned(&rows));
    lines
}

/// Returns the names of the top-level scenarios, and of any scenario folders that are not named after a protocol.
fn scenarios(lists: &ListFormatter<'_>, protocols: &[String]) -> Vec<String> {
    let mut names = BTreeSet::new();
    for file in lists.scenarios().concat() {
        let name = name_of(&file);
        match name.split_once('/') {
            None => names.insert(name),
            Some((folder, _)) if protocols.iter().any(|protocol| protocol == folder) => false,
            Some((folder, _)) => names.insert(format!("{folder}/")),
        };
    }
    names.into_iter().collect()
}
