//! Formats where threads were paused, and what the other threads did meanwhile.

use sim_core::Duration;
use sim_search::explain::lost_data::RerunResult;
use sim_search::explain::pauses::{PausedThread, Pauses, ThreadCall, ThreadLines};
use sim_text::durations::rough;
use sim_text::words::{WIDTH, many};

use super::layout::{Detail, hanging, limited, more, wrapped};
use super::{INDENT, time};

/// The rows that the short explanation has for the source lines during all pauses.
const ROWS_OF_SOURCE_LINES: usize = 32;

/// With more pauses than this, the short explanation has no room for both source lines and system calls.
const MAX_PAUSES_WITH_CALLS: usize = 2;

/// The lines that the short explanation has for the calls during all pauses, and for those after them.
const LINES_MEANWHILE: usize = 24;
const LINES_AFTERWARDS: usize = 8;

/// Whether the pauses tell more about the violation than the steps of the nodes do.
pub(super) fn are_decisive(pauses: &Pauses) -> bool {
    !pauses.described.is_empty() && pauses.without_pauses != RerunResult::Fails
}

pub(super) fn lines(pauses: &Pauses, detail: Detail) -> Vec<String> {
    let mut lines = Vec::new();
    if matches!(detail, Detail::Full) || are_decisive(pauses) {
        for pause in &pauses.described {
            lines.extend(describe(pause, pauses.described.len(), detail));
            lines.push(String::new());
        }
    }
    let result = match pauses.without_pauses {
        RerunResult::Holds => "the property holds",
        RerunResult::Fails => "it fails too",
        RerunResult::Other => "it ends before the property is checked",
    };
    let count = many(pauses.count as u64, "pause");
    let idle = match pauses.idle {
        0 => String::new(),
        idle => format!(", including {idle} during which no other thread ran"),
    };
    let mut summary =
        format!("The run has {count} between system calls{idle}. Without pauses, {result}.");
    if pauses.earlier > 0 && !lines.is_empty() {
        summary += " Only the last are shown; another failing seed may need fewer.";
    }
    [lines, wrapped(&summary, WIDTH)].concat()
}

/// Formats one of `count` pauses, which share the room.
fn describe(pause: &PausedThread, count: usize, detail: Detail) -> Vec<String> {
    let share = |lines: usize| detail.limit((lines / count).max(3));
    let PausedThread { node, thread, name, site, .. } = pause;
    let (at, length) = (time(pause.at_ns), rough(Duration::from_nanos(pause.length_ns)));
    let title =
        format!("At {at}, thread {thread} ({name}) on {node} pauses for {length} at {site}:");
    let mut lines = wrapped(&title, WIDTH);
    lines.extend(pause.stack.iter().flat_map(|frame| hanging(INDENT, frame)));
    if let Some(origin) = &pause.started_by {
        lines.extend(hanging(INDENT, &format!("(the thread was started by {origin})")));
    }
    let has_lines = pause.lines_meanwhile.iter().any(|it| !it.lines.is_empty());
    if has_lines {
        lines.extend(source_lines(&pause.lines_meanwhile, share(ROWS_OF_SOURCE_LINES)));
    }
    if has_lines && detail == Detail::Brief && count > MAX_PAUSES_WITH_CALLS {
        return lines;
    }
    // Next to the program's lines, the calls with which a runtime starts and parks its threads are only noise.
    let is_shown = |call: &&ThreadCall| {
        !has_lines || detail == Detail::Full || call.caller.is_some() || call.file.is_some()
    };
    let shown = |calls: &[ThreadCall]| Vec::from_iter(calls.iter().filter(is_shown).cloned());
    let mut meanwhile = Vec::new();
    for same in shown(&pause.meanwhile).chunk_by(|a, b| a.thread == b.thread) {
        meanwhile.push(match has_lines {
            true => format!("Thread {} makes these system calls:", same[0].thread),
            false => format!("Meanwhile, thread {} runs:", same[0].thread),
        });
        meanwhile.extend(calls(same));
    }
    if meanwhile.is_empty() && !has_lines {
        meanwhile.push(format!("Meanwhile, other threads on {node} run, but make no system call."));
    }
    if pause.omitted_calls > 0 {
        meanwhile.push(format!("{INDENT}{}", more(pause.omitted_calls, "call")));
    }
    lines.extend(limited(meanwhile, share(LINES_MEANWHILE)));
    let afterwards = shown(&pause.afterwards);
    if !afterwards.is_empty() {
        lines.push(format!("Then thread {thread} continues:"));
        lines.extend(limited(calls(&afterwards), share(LINES_AFTERWARDS)));
    }
    lines
}

/// Formats the lines that each thread passed, in about `most` rows. The threads share these, so that none hides another.
fn source_lines(threads: &[ThreadLines], most: usize) -> Vec<String> {
    let threads =
        Vec::from_iter(threads.iter().filter(|it| !it.lines.is_empty() || !it.is_complete));
    let mut rows = Vec::new();
    for ThreadLines { thread, lines, is_complete, .. } in &threads {
        let functions = lines.chunk_by(|a, b| (&a.function, &a.file) == (&b.function, &b.file));
        let passed = functions.flat_map(|same| {
            let numbers = Vec::from_iter(same.iter().map(|it| it.line.to_string())).join(", ");
            hanging(INDENT, &format!("{} at {}:{numbers}", same[0].function, same[0].file))
        });
        rows.push(format!("Meanwhile, thread {thread} passes these lines:"));
        rows.extend(limited(passed.collect(), (most / threads.len()).max(3)));
        if !is_complete {
            rows.push(format!("{INDENT}… (it ran for too long to trace the rest)"));
        }
    }
    rows
}

/// Formats one thread's calls, with a row for each function that makes some.
fn calls(calls: &[ThreadCall]) -> Vec<String> {
    let rows = calls.chunk_by(|a, b| a.caller == b.caller).flat_map(|same| {
        let texts: Vec<String> = same.chunk_by(is_continued_by).map(call_text).collect();
        let caller = same[0].caller.as_ref().map(|it| format!("{it}: ")).unwrap_or_default();
        hanging(INDENT, &(caller + &texts.join(", ")))
    });
    rows.collect()
}

/// Whether `next` repeats a call, on the following bytes if it has any.
fn is_continued_by(call: &ThreadCall, next: &ThreadCall) -> bool {
    (&call.name, &call.file, call.blocks, call.was_blocked)
        == (&next.name, &next.file, next.blocks, next.was_blocked)
        && call.bytes.as_ref().map(|it| it.end) == next.bytes.as_ref().map(|it| it.start)
}

/// Formats a call and its repetitions.
fn call_text(same: &[ThreadCall]) -> String {
    let (first, last) = (&same[0], &same[same.len() - 1]);
    let mut text = match (first.blocks, first.was_blocked) {
        (true, _) => format!("waits in {}", first.name),
        (_, true) => format!("returns from {}", first.name),
        _ => first.name.clone(),
    };
    if let Some(name) = first.file.as_ref().and_then(|path| path.rsplit('/').next()) {
        text = format!("{text} {name}");
    }
    match (&first.bytes, &last.bytes, same.len()) {
        (Some(first), Some(last), _) => format!("{text} bytes {}..{}", first.start, last.end),
        (_, _, 1) => text,
        (_, _, count) => format!("{text} ({count} times)"),
    }
}
