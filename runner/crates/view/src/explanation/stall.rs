//! Formats the final states and the repeated messages of a cluster that has stopped making progress.

use std::collections::{BTreeMap, BTreeSet};

use super::layout::{Detail, hanging, listed, more, with_position};
use super::{INDENT, heading, time, with_short_durations};
use sim_search::explain::{FinalState, RepeatedInput, RepetitionResult, Stall};

/// The limits of the short explanation: the number of different states, the characters and the lines of stacks for
/// each, and the number of repeated inputs.
const MAX_STATES: usize = 9;
const MAX_FIELDS: usize = 240;
const MAX_STACK_LINES: usize = 10;
const MAX_REPEATED: usize = 8;

const BODY: &str = "    ";

pub(super) fn lines(stall: &Stall, detail: Detail) -> Vec<String> {
    let mut lines = heading("The final state of each node");
    let alike = |a: &FinalState, b: &FinalState| {
        (a.role, &a.fields, &a.stacks) == (b.role, &b.fields, &b.stacks)
    };
    let mut groups = stall.nodes.chunk_by(alike);
    for nodes in groups.by_ref().take(detail.limit(MAX_STATES)) {
        let names = nodes.iter().map(|node| &*node.who).collect::<Vec<_>>().join(", ");
        let title = match nodes[0].role {
            "" | "node" => names,
            role => format!("{names}: {role}"),
        };
        lines.extend(detail.limited(hanging(INDENT, &title)));
        lines.extend(listed(BODY, &nodes[0].fields, detail.limit(MAX_FIELDS), "field"));
        let mut stacks = nodes[0].stacks.lines();
        let shown = stacks.by_ref().take(detail.limit(MAX_STACK_LINES));
        lines.extend(shown.flat_map(|line| hanging(BODY, line)));
        lines.extend(omitted(stacks.count(), "line").map(|note| format!("{INDENT}{note}")));
    }
    lines.extend(omitted(groups.flatten().count(), "node"));

    lines.extend(heading(&format!("What repeats after {}", time(stall.since_ns))));
    if stall.repeated.iter().all(|input| input.from.is_none()) {
        lines.push(format!("{INDENT}No message to a node repeats."));
    }
    let mut groups = grouped(&stall.repeated, detail).into_iter();
    for inputs in groups.by_ref().take(detail.limit(MAX_REPEATED)) {
        lines.extend(repeated(&inputs, detail));
    }
    lines.extend(omitted(groups.count(), "input"));
    lines
}

/// Groups the inputs that differ only in their senders and receivers. The full explanation keeps them apart.
fn grouped(inputs: &[RepeatedInput], detail: Detail) -> Vec<Vec<&RepeatedInput>> {
    let (mut groups, mut indices) = (Vec::<Vec<_>>::new(), BTreeMap::new());
    for input in inputs {
        let sender = input.from.as_ref().map(|from| (detail == Detail::Full).then_some(from));
        let key = (sender, &input.what, &input.result, input.handler.as_ref().map(|it| &it.line));
        let index = *indices.entry(key).or_insert(groups.len());
        match groups.get_mut(index) {
            Some(group) => group.push(input),
            None => groups.push(vec![input]),
        }
    }
    groups
}

fn omitted(count: usize, noun: &str) -> Option<String> {
    (count > 0).then(|| format!("{INDENT}{}", more(count, noun)))
}

fn repeated(inputs: &[&RepeatedInput], detail: Detail) -> Vec<String> {
    let input = inputs[0];
    let senders: BTreeSet<&String> = inputs.iter().flat_map(|it| &it.from).collect();
    let receivers: BTreeSet<&String> = inputs.iter().flat_map(|it| &it.to).collect();
    let (from, to) = (joined(&senders, ""), joined(&receivers, ""));
    let what = with_short_durations(&input.what);
    let title = match senders.len() {
        0 => format!("The {what} timer fires on {to}"),
        1 => format!("{from} sends to {to}: {what}"),
        _ if inputs.iter().all(|it| it.to == input.to) => format!("{from} send to {to}: {what}"),
        _ => format!("{from} each send to some of {to}: {what}"),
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
    let least = inputs.iter().map(|it| it.times).min().unwrap_or_default();
    let times = match inputs.len() * receivers.len() {
        1 => format!("{least} times"),
        _ => format!("at least {least} times each"),
    };
    let result = detail.limited(hanging(BODY, &format!("{times}: {result}")));
    [detail.limited(hanging(INDENT, &title)), with_position(result, input.handler.as_ref())]
        .concat()
}

fn joined(names: &BTreeSet<impl AsRef<str>>, if_empty: &str) -> String {
    let text = names.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if text.is_empty() { if_empty.into() } else { text }
}
