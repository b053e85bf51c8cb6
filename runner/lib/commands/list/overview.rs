//! `sim list` alone: what there is, on one screen, each with the command that shows more.

use std::collections::BTreeSet;

use super::{FOLDER, HEADING, Lists};
use crate::commands::args::Topic;
use crate::text::paths::shown;
use crate::text::table::{Cell, aligned};
use crate::text::words::{WIDTH, in_rows};

pub(super) fn lines(lists: &Lists<'_>) -> Vec<String> {
    let protocols: Vec<String> = lists.entries().map(|entry| entry.name().into()).collect();
    let heading = |text: &str, command: &str| format!("{HEADING}{text}{HEADING:#}  {command}");
    let names =
        |names: &[String]| in_rows(names, WIDTH - 2).into_iter().map(|line| format!("  {line}"));
    let one = protocols.first().map_or("NAME", String::as_str);
    let mut lines = vec![heading(
        "Protocols",
        &format!("sim list protocols, or all about one: sim list {one}"),
    )];
    lines.extend(names(&protocols));
    lines.push(String::new());
    lines.push(heading(
        "Scenarios",
        &format!("sim run NAME, and those of a protocol: sim list scenarios {one}"),
    ));
    lines.extend(names(&scenarios(lists, &protocols)));
    lines.push(String::new());
    lines
        .push(heading("More names", &format!("of all protocols, or of one: sim list flaws {one}")));
    let others =
        Topic::ALL.into_iter().filter(|it| ![Topic::Protocols, Topic::Scenarios].contains(it));
    let rows: Vec<[Cell; 2]> = others
        .map(|topic| [format!("  sim list {}", topic.name()).into(), topic.about().into()])
        .collect();
    lines.extend(aligned(&rows));
    lines
}

/// The scenarios outside of folders, and the folders that are not a protocol's.
fn scenarios(lists: &Lists<'_>, protocols: &[String]) -> Vec<String> {
    let mut names = BTreeSet::new();
    for file in lists.scenarios().concat() {
        let name = shown(&file.strip_prefix(FOLDER).unwrap_or(&file).with_extension(""));
        match name.split_once('/') {
            None => names.insert(name),
            Some((folder, _)) if protocols.iter().any(|protocol| protocol == folder) => false,
            Some((folder, _)) => names.insert(format!("{folder}/")),
        };
    }
    names.into_iter().collect()
}
