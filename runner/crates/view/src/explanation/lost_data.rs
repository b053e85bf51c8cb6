//! Formats what the disks of programs have lost, on one timeline with the requests that show the violation.

use std::cmp::Reverse;
use std::ops::Range;

use super::layout::wrapped;
use sim_core::Time;
use sim_search::explain::lost_data::{Loss, LostData, LostFile, OffendingRequest, RerunResult};
use sim_text::words::{WIDTH, clipped, grouped, many};

/// How many losses, files of a loss, writes and so on the short explanation lists.
const FEW: usize = 3;

/// An entry of the timeline.
struct Row<'a> {
    at_ns: u64,
    who: &'a str,
    /// One or more lines, which are wrapped separately.
    text: String,
}

/// Formats the losses that are closest to the violation, or returns `None` if the run also fails without any loss.
pub(super) fn brief(data: &LostData) -> Option<Vec<String>> {
    if data.without_losses == RerunResult::Fails {
        return None;
    }
    let first_request = data.requests.iter().map(|it| it.invoked_ns).min().unwrap_or(0);
    let relevance = |loss: &Loss| match loss.acknowledged().next() {
        Some(_) => 3,
        None if loss.at_ns < first_request => 0,
        None => 1 + u8::from(data.failed_node.as_ref() == Some(&loss.node)),
    };
    let best = data.losses.iter().map(relevance).max()?;
    let losses: Vec<&Loss> = data.losses.iter().filter(|it| relevance(it) == best).collect();
    Some(timeline(data, &losses[losses.len().saturating_sub(FEW)..], FEW))
}

/// Formats all losses.
pub(super) fn complete(data: &LostData) -> Vec<String> {
    timeline(data, &Vec::from_iter(&data.losses), usize::MAX)
}

fn timeline(data: &LostData, losses: &[&Loss], limit: usize) -> Vec<String> {
    let mut rows: Vec<Row<'_>> = data.requests.iter().map(request_row).collect();
    rows.extend(losses.iter().flat_map(|loss| write_rows(loss, limit.div_ceil(losses.len()))));
    rows.extend(data.requests.iter().filter_map(|request| reply_row(request, losses)));
    rows.extend(losses.iter().map(|loss| loss_row(loss, limit)));
    rows.sort_by_key(|row| row.at_ns);
    let at = rows.iter().map(|row| time(row.at_ns).len()).max().unwrap_or(0);
    let who = rows.iter().map(|row| row.who.chars().count()).max().unwrap_or(0);
    let (indent, mut lines) = (at + who + 2, Vec::new());
    for row in rows {
        let mut label = format!("{:>at$} {}", time(row.at_ns), row.who);
        for line in wrapped(&row.text, WIDTH.saturating_sub(indent)) {
            // A long path has no place to wrap, so it extends to the left.
            let indent = indent.min(WIDTH.saturating_sub(line.chars().count()));
            lines.push(format!("{:indent$}{line}", std::mem::take(&mut label)));
        }
    }
    let rerun = match data.without_losses {
        RerunResult::Holds => "If all unsynced changes survive, the property holds.",
        RerunResult::Fails => "This run also fails if all unsynced changes survive.",
        RerunResult::Other => {
            "If all unsynced changes survive, this run ends before the property is checked."
        }
    };
    let mut summary = format!("The disk follows the {} model. {rerun}", losses[0].model);
    if losses.len() < data.losses.len() {
        summary += &format!(" There were {} losses, which --all lists.", data.losses.len());
    }
    lines.push(String::new());
    lines.extend(wrapped(&summary, WIDTH));
    lines
}

fn request_row(request: &OffendingRequest) -> Row<'_> {
    Row {
        at_ns: request.invoked_ns,
        who: &request.id,
        text: format!("requests {}", request.operation),
    }
}

fn reply_row<'a>(request: &'a OffendingRequest, losses: &[&Loss]) -> Option<Row<'a>> {
    let (at_ns, reply) = request.reply.as_ref()?;
    let reply = clipped(reply, 2 * WIDTH);
    let is_early =
        |loss: &&Loss| loss.acknowledged().any(|at| request.acknowledges(at, loss.at_ns));
    let remark = if losses.iter().any(is_early) {
        ", but no sync of these changes has completed"
    } else {
        ""
    };
    Some(Row { at_ns: *at_ns, who: &request.id, text: format!("gets `{reply}`{remark}") })
}

/// Returns the lost changes that were made during the offending requests. Writes that quote a request are preferred.
fn write_rows(loss: &Loss, limit: usize) -> Vec<Row<'_>> {
    let row = |at_ns, text| Row { at_ns, who: &loss.node, text };
    let writes =
        loss.files.iter().flat_map(|file| file.before_reply.iter().map(move |it| (file, it)));
    let mut writes: Vec<_> = writes.collect();
    writes.sort_by_key(|(_, write)| Reverse(write.shared_words));
    let writes = writes.into_iter().map(|(file, write)| {
        let name = file.path.rsplit('/').next().unwrap_or_default();
        let mut text = format!("writes bytes {} of {name}", offsets(&write.range));
        if write.shared_words > 0 || write.text.split('·').any(|word| word.len() >= 6) {
            let characters: Vec<char> = write.text.chars().collect();
            text.extend(
                characters.chunks(56).map(|line| format!("\n  {}", String::from_iter(line))),
            );
        }
        row(write.at_ns, text)
    });
    let metadata = loss.metadata.iter().filter(|it| it.precedes_reply);
    let metadata = metadata.map(|it| row(it.at_ns, format!("makes the change `{}`", it.change)));
    writes.take(limit).chain(metadata.take(limit)).collect()
}

fn loss_row(loss: &Loss, limit: usize) -> Row<'_> {
    let mut text = String::from(match loss.is_power_cut {
        true => "loses power, and its disk loses:",
        false => "has a failed sync, and its disk loses:",
    });
    // Once a loss is tied to a request, unrelated changes would only distract from it.
    let shows_all = limit > FEW || loss.acknowledged().next().is_none();
    let mut files: Vec<_> =
        loss.files.iter().filter(|it| shows_all || !it.before_reply.is_empty()).collect();
    files.sort_by_key(|file| (file.before_reply.is_empty(), Reverse(file.written_ns[1])));
    files.truncate(limit);
    text.extend(files.iter().map(|file| describe_file(file, limit)));
    if let omitted @ 1.. = (loss.files.len() - files.len()) as u64 {
        text += &format!("\ndata in {}", many(omitted, "other file"));
    }
    let metadata = loss.metadata.iter().filter(|it| shows_all || it.precedes_reply);
    let metadata: Vec<_> = metadata.take(limit).collect();
    text.extend(metadata.iter().map(|it| format!("\n`{}` from {}", it.change, time(it.at_ns))));
    if let omitted @ 1.. = (loss.metadata.len() - metadata.len()) as u64 {
        text += &format!("\n{} to metadata", many(omitted, "other change"));
    }
    Row { at_ns: loss.at_ns, who: &loss.node, text }
}

fn describe_file(file: &LostFile, limit: usize) -> String {
    let size = many(file.ranges.iter().map(|range| range.len() as u64).sum(), "byte");
    let ranges: Vec<String> = file.ranges.iter().take(limit).map(offsets).collect();
    let more = match file.ranges.len() - ranges.len() {
        0 => String::new(),
        count => format!(" and {} more", grouped(count as u64)),
    };
    let written = match file.written_ns {
        [first, last] if first == last => format!("at {}", time(first)),
        [first, last] => format!("from {} to {}", time(first), time(last)),
    };
    let sync = match (file.unfinished_sync_ns, file.last_sync_ns) {
        (Some(began), _) => format!("a sync began at {}, but did not complete", time(began)),
        (None, Some(began)) if began > file.written_ns[0] => {
            format!("the sync at {} did not cover them", time(began))
        }
        (None, Some(began)) => format!("the last sync began earlier, at {}", time(began)),
        (None, None) => "no sync of this file has completed".into(),
    };
    format!("\n{}\n  {size} ({}{more}), written {written}; {sync}", file.path, ranges.join(", "))
}

fn offsets(range: &Range<usize>) -> String {
    format!("{}..{}", range.start, range.end)
}

fn time(nanos: u64) -> String {
    Time::from_nanos(nanos).to_string()
}
