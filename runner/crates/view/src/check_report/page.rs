//! The HTML report for a checked history, with a timeline of the offending operations and any dependency cycle. It
//! needs no network access or scripts.

use sim_histories::{FormattedOperation, Verdict, ViolationExplanation};

use super::CheckedHistory;
use super::wording::{capitalised, title, weaker};
use crate::document::escaped;
use sim_text::words::many;

/// Renders the complete HTML document.
pub fn page(checked: &CheckedHistory) -> String {
    let CheckedHistory { file, history, model, verdict, .. } = checked;
    let (class, word, evidence) = match verdict {
        Verdict::Holds => ("holds", checked.claim(true), String::new()),
        Verdict::Exhausted | Verdict::Unknown(_) => {
            let why = format!("<p>{}</p>", escaped(&capitalised(&checked.why)));
            ("unknown", checked.undecided(), why)
        }
        Verdict::Violated(found) => {
            let place = history.counted_by();
            let mut page = evidence(found, place);
            for sentence in weaker(checked) {
                page.push_str(&format!("<p>{sentence}</p>"));
            }
            for (heading, names) in checked.promises.lists() {
                page.push_str(&format!("<p>{heading}: {}</p>", names.join(", ")));
            }
            let others = checked.anomalies.iter().filter(|other| *other != found);
            others.for_each(|other| page.push_str(&evidence(other, place)));
            ("violated", checked.claim(false), page)
        }
    };
    let word = escaped(&capitalised(&word));
    let assumptions = checked.assumptions.iter().map(|text| format!("Assumption: {}", text.text));
    let remarks = checked.requirement().into_iter().chain(assumptions);
    let remarks: String = remarks.map(|text| format!("<p>{}</p>\n", escaped(&text))).collect();
    let about = format!(
        "{} · {} · {}",
        model.name(),
        many(history.operations() as u64, "operation"),
        many(history.processes() as u64, "client")
    );
    let (file, about) = (escaped(file), escaped(&about));
    format!(
        "<!doctype html>
<html lang=\"en\">
<head>
<meta charset=\"utf-8\">
<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">
<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">
<title>{file}: {class}</title>
<style>
{STYLE}</style>
</head>
<body>
<header><h1><span class=\"badge {class}\">{class}</span> {word}</h1><p>{file} · {about}</p></header>
{remarks}{evidence}
</body>
</html>
"
    )
}

const STYLE: &str = include_str!("page.css");

/// Renders the evidence for a violation. Each operation is labelled with its line number in the history file, to match
/// the text that explains the violation.
fn evidence(found: &ViolationExplanation, place: &str) -> String {
    let ViolationExplanation { anomaly, object, operations, because, stuck, cycle } = found;
    let on = object.as_ref().map(|object| format!(" on key <code>{}</code>", escaped(object)));
    let mut page = format!("<h2>{}{}</h2>\n", escaped(title(anomaly)), on.unwrap_or_default());
    page.push_str(&bars(operations, *stuck));
    if !cycle.is_empty() {
        page.push_str("<h3>The cycle</h3>\n<ol class=\"cycle\">\n");
        for (edge, why) in cycle.iter().zip(because) {
            let Some(from) = operations.get(edge.from) else { continue };
            page.push_str(&format!(
                "<li><div class=\"card\">{}<code>{}</code></div>\
                 <p class=\"edge\"><b>{}</b> {}</p></li>\n",
                number(from),
                escaped(&from.words),
                edge.kind,
                escaped(why)
            ));
        }
        if let Some(first) = cycle.first().and_then(|edge| operations.get(edge.from)) {
            page.push_str(&format!("<li class=\"back\">back to {}</li>\n", number(first)));
        }
        page.push_str("</ol>\n");
    }
    for why in because.iter().skip(cycle.len()) {
        page.push_str(&format!("<p>{}</p>\n", escaped(&capitalised(why))));
    }
    page.push_str("<h3>The operations</h3>\n<div class=\"wide\"><table>\n");
    page.push_str(&format!(
        "<tr><th>{place}</th><th>returned</th><th>client</th><th>operation</th></tr>\n"
    ));
    for (place, operation) in operations.iter().enumerate() {
        let FormattedOperation { process, returned, words, .. } = operation;
        let returned = returned.map_or_else(|| "never".to_owned(), |line| line.to_string());
        let [process, words] = [process, words].map(|text| escaped(text));
        let class = if *stuck == Some(place) { " class=\"stuck\"" } else { "" };
        page.push_str(&format!(
            "<tr{class}><td>{}</td><td>{returned}</td><td>{process}</td><td><code>{words}</code></td></tr>\n",
            number(operation)
        ));
    }
    page.push_str("</table></div>\n");
    page
}

fn number(operation: &FormattedOperation) -> String {
    format!("<i>{}</i>", operation.line)
}

/// Renders a timeline with one row per client, in which each operation is a bar from its invocation to its return.
fn bars(operations: &[FormattedOperation], stuck: Option<usize>) -> String {
    let ends = |it: &FormattedOperation| [Some(it.open.0), it.open.1];
    let mut moments: Vec<u64> = operations.iter().flat_map(ends).flatten().collect();
    moments.sort_unstable();
    let all = moments.len().max(1);
    let column = |moment: u64| moments.partition_point(|other| *other < moment);
    let mut clients: Vec<&str> =
        operations.iter().map(|operation| operation.process.as_str()).collect();
    clients.sort_by_key(|client| (client.len(), *client));
    clients.dedup();
    // Make the timeline's rows wide enough that every bar has room for its label.
    let digits =
        operations.iter().map(|operation| operation.line.to_string().len()).max().unwrap_or(1);
    let width = all * (24 + 8 * digits);
    let mut lanes = String::from("<div class=\"wide\"><div class=\"lanes\">\n");
    for client in clients {
        let lane = format!("<div class=\"lane\" style=\"min-width:{width}px\">");
        lanes.push_str(&format!("<b>{}</b>{lane}", escaped(client)));
        let own = || operations.iter().enumerate().filter(|(_, it)| it.process == client);
        for (place, it) in own() {
            let from = column(it.open.0);
            // If an operation's outcome is unknown, extend its bar to the start of the same client's next operation.
            let next = own().map(|(_, next)| next.open.0).filter(|next| *next > it.open.0).min();
            let (to, open) = match it.open.1 {
                Some(end) => (column(end), ""),
                None => (next.map_or(all, column), " open"),
            };
            let stuck = if stuck == Some(place) { " stuck" } else { "" };
            let percent = |columns: usize| {
                let hundredths = 10_000 * columns / all;
                format!("{}.{:02}%", hundredths / 100, hundredths % 100)
            };
            lanes.push_str(&format!(
                "<span class=\"bar{open}{stuck}\" style=\"left:{};width:{}\" title=\"{}\">{} {}</span>",
                percent(from),
                percent(to.saturating_sub(from).max(1)),
                escaped(&it.words),
                number(it),
                escaped(&it.words)
            ));
        }
        lanes.push_str("</div>\n");
    }
    lanes + "</div></div>\n"
}
