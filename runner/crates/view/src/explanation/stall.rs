//! Formats the final states and the repeated messages of a cluster that has stopped making progress.

use std::collections::BTreeSet;

use super::layout::{Detail, hanging, listed, more, with_position};
use super::{INDENT, heading, time, with_short_durations};
use sim_search::explain::{FinalState, RepeatedInput, RepetitionResult, Stall};

/// The limits of the short explanation: the number of different states, the characters for each, and the number of
/// repeated inputs.
const MAX_STATES: usize = 9;
const MAX_FIELDS: usize = 240;
const MAX_REPEATED: usize = 8;

const BODY: &str = "    ";

pub(super) fn lines(stall: &Stall, detail: Detail) -> Vec<String> {
    let mut lines = heading("The final state of each node");
    let alike = |a: &FinalState, b: &FinalState| (a.role, &a.fields) == (b.role, &b.fields);
    let mut groups = stall.nodes.chunk_by(alike);
    for nodes in groups.by_ref().take(detail.limit(MAX_STATES)) {
        let names = nodes.iter().map(|node| &*node.who).collect::<Vec<_>>().join(", ");
        let title = match nodes[0].role {
            "" | "node" => names,
            role => format!("{names}: {role}"),
        };
        lines.extend(detail.limited(hanging(INDENT, &title)));
        lines.extend(listed(BODY, &nodes[0].fields, detail.limit(MAX_FIELDS), "field"));
    }
    lines.extend(omitted(groups.flatten().count(), "node"));

    lines.extend(heading(&format!("What repeats after {}", time(stall.since_ns))));
    if stall.repeated.iter().all(|input| input.from.is_none()) {
        lines.push(format!("{INDENT}No message to a node repeats."));
    }
    let mut inputs = stall.repeated.iter();
    for input in inputs.by_ref().take(detail.limit(MAX_REPEATED)) {
        lines.extend(repeated(input, detail));
    }
    lines.extend(omitted(inputs.count(), "input"));
    lines
}

fn omitted(count: usize, noun: &str) -> Option<String> {
    (count > 0).then(|| format!("{INDENT}{}", more(count, noun)))
}

fn repeated(input: &RepeatedInput, detail: Detail) -> Vec<String> {
    let (to, what) = (input.to.join(", "), with_short_durations(&input.what));
    let title = match &input.from {
        Some(from) => format!("{from} sends to {to}: {what}"),
        None => format!("The {what} timer fires on {to}"),
    };
    let result = match &input.result {
        RepetitionResult::Ignored => String::from("no visible change, and nothing is sent"),
        RepetitionResult::Undelivered(why) => format!("never delivered ({why})"),
        RepetitionResult::Handled { changes, sends } => {
            let changes = match changes {
                None => String::new(),
                Some(fields) if fields.is_empty() => String::from("no visible change, and "),
                Some(fields) => format!("changes state ({}), and ", joined(fields, "as a whole")),
            };
            format!("{changes}{} is sent", joined(sends, "nothing"))
        }
    };
    let times = match input.to.len() {
        1 => format!("{} times", input.times),
        _ => format!("at least {} times each", input.times),
    };
    let result = detail.limited(hanging(BODY, &format!("{times}: {result}")));
    [detail.limited(hanging(INDENT, &title)), with_position(result, input.handler.as_ref())]
        .concat()
}

fn joined(names: &BTreeSet<impl AsRef<str>>, if_empty: &str) -> String {
    let text = names.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if text.is_empty() { if_empty.into() } else { text }
}
