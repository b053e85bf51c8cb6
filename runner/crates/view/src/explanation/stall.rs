//! Formats the final states and the repeated messages of a cluster that has stopped making progress.

use std::collections::{BTreeMap, BTreeSet};

use super::layout::{Detail, fitted, hanging, listed, more, with_position};
use super::{INDENT, heading, steps, time, with_short_durations};
use sim_search::explain::{FinalState, RepeatedInput, RepetitionResult, Stall};

/// The limits of the short explanation: the lines for all states together, the lines of stacks for each node and for all,
/// the lines for the last steps, and the number of repeated inputs.
const MAX_STATE_LINES: usize = 6;
const MAX_STACK_LINES: usize = 10;
const MAX_ALL_STACK_LINES: usize = 20;
const MAX_STEP_LINES: usize = 8;
const MAX_REPEATED: usize = 3;

const BODY: &str = "    ";

/// Formats the sections that need no recording of the whole run: the final states, and the last steps if there are any.
pub(super) fn end_of_run(stall: &Stall, detail: Detail) -> [Vec<String>; 2] {
    let mut last_steps = steps::latest(&stall.last_steps, detail, MAX_STEP_LINES);
    if !last_steps.is_empty() {
        last_steps.splice(..0, heading("The last step of each kind"));
    }
    [final_states(&stall.nodes, detail), last_steps]
}

/// Formats a heading, which says so if its section is incomplete.
fn counted_heading(title: &str, shown: usize, all: usize) -> Vec<String> {
    if shown < all { heading(&format!("{title} ({shown} of {all})")) } else { heading(title) }
}

fn final_states(all: &[FinalState], detail: Detail) -> Vec<String> {
    let alike = |a: &FinalState, b: &FinalState| {
        (a.role, &a.fields, &a.stacks) == (b.role, &b.fields, &b.stacks)
    };
    let groups: Vec<_> = all.chunk_by(alike).take(detail.limit(MAX_STATE_LINES)).collect();
    let mut lines = counted_heading(
        "The final state of each node",
        groups.iter().map(|it| it.len()).sum(),
        all.len(),
    );
    let (mut room, mut stack_room) = (MAX_STATE_LINES, detail.limit(MAX_ALL_STACK_LINES));
    for (index, nodes) in groups.iter().enumerate() {
        let names = match nodes {
            [first, _, _, .., last] => format!("{} to {}", first.who, last.who),
            _ => nodes.iter().map(|node| &*node.who).collect::<Vec<_>>().join(", "),
        };
        let head = match nodes[0].role {
            "" | "node" => format!("{INDENT}{names}: "),
            role => format!("{INDENT}{names}: {role}; "),
        };
        let share = detail.limit((room / (groups.len() - index)).max(1));
        let mut state = listed(&head, BODY.len(), &nodes[0].fields, share);
        if state.is_empty() {
            state.push(head.trim_end_matches([':', ';', ' ']).into());
        }
        room = room.saturating_sub(state.len());
        lines.extend(state);
        let mut stacks = nodes[0].stacks.lines();
        for line in stacks.by_ref().take(detail.limit(MAX_STACK_LINES).min(stack_room)) {
            let line = hanging(BODY, line);
            stack_room = stack_room.saturating_sub(line.len());
            lines.extend(line);
        }
        let omitted = stacks.count();
        lines.extend((omitted > 0).then(|| format!("{BODY}{}", more(omitted, "line"))));
    }
    lines
}

pub(super) fn repetitions(stall: &Stall, detail: Detail) -> Vec<String> {
    let mut groups = grouped(&stall.repeated, detail);
    // Each kind of input gets one entry before any gets a second.
    let mut kinds = BTreeSet::new();
    let again: Vec<_> = groups.extract_if(.., |inputs| !kinds.insert(&inputs[0].kind)).collect();
    groups.extend(again);
    let most = detail.limit(MAX_REPEATED);
    let mut lines = counted_heading(
        &format!("What repeats after {}", time(stall.since_ns)),
        most,
        groups.len(),
    );
    if stall.repeated.iter().all(|input| input.from.is_none()) {
        lines.push(format!("{INDENT}No message to a node repeats."));
    }
    lines.extend(groups.iter().take(most).flat_map(|inputs| repeated(inputs, detail)));
    lines
}

/// Groups the inputs that differ only in their senders and receivers. The full explanation keeps them apart.
fn grouped(inputs: &[RepeatedInput], detail: Detail) -> Vec<Vec<&RepeatedInput>> {
    let (mut groups, mut indices) = (Vec::<Vec<_>>::new(), BTreeMap::new());
    for input in inputs {
        let sender = input.from.as_ref().map(|from| (detail == Detail::Full).then_some(from));
        let key = (
            sender,
            &input.what.notation,
            &input.result,
            input.handler.as_ref().map(|it| &it.line),
        );
        let index = *indices.entry(key).or_insert(groups.len());
        match groups.get_mut(index) {
            Some(group) => group.push(input),
            None => groups.push(vec![input]),
        }
    }
    groups
}

fn repeated(inputs: &[&RepeatedInput], detail: Detail) -> Vec<String> {
    let input = inputs[0];
    let senders: BTreeSet<&String> = inputs.iter().flat_map(|it| &it.from).collect();
    let receivers: BTreeSet<&String> = inputs.iter().flat_map(|it| &it.to).collect();
    let (from, to) = (joined(&senders, ""), joined(&receivers, ""));
    let what = with_short_durations(&input.what.prose);
    let title = match senders.len() {
        0 => format!("The {what} timer fires on {to}"),
        1 => format!("{from} sends to {to}: {what}"),
        _ if inputs.iter().all(|it| it.to == input.to) => format!("{from} send to {to}: {what}"),
        _ => format!("{from} each send to some of {to}: {what}"),
    };
    let result = match &input.result {
        RepetitionResult::Ignored => String::from("no visible change; sends nothing"),
        RepetitionResult::Undelivered(why) => format!("never delivered ({why})"),
        RepetitionResult::Handled { changes, sends } => {
            let changes = match changes {
                None => String::new(),
                Some(fields) if fields.is_empty() => String::from("no visible change; "),
                Some(fields) => format!("changes {}; ", joined(fields, "its state")),
            };
            format!("{changes}sends {}", joined(sends, "nothing"))
        }
    };
    let least = inputs.iter().map(|it| it.times).min().unwrap_or_default();
    let times = match inputs.len() * receivers.len() {
        1 => format!("{least} times"),
        _ => format!("{least}+ times each"),
    };
    let located = |text: &str| with_position(hanging(BODY, text), input.handler.as_ref());
    let title = fitted(&title, detail.limit(2), |text| hanging(INDENT, text));
    [title, fitted(&format!("{times}: {result}"), detail.limit(2), located)].concat()
}

fn joined(names: &BTreeSet<impl AsRef<str>>, if_empty: &str) -> String {
    let text = names.iter().map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    if text.is_empty() { if_empty.into() } else { text }
}
