//! Formats the output of `sim explain` in 80 columns. Only the headings and the violation are styled.

pub mod brief;
mod faults;
mod layout;
mod left_out;
mod lost_data;
mod pauses;
mod stall;
mod steps;

use anstyle::Style;
use sim_core::subject::Flaw;
use sim_core::{Duration, Time};
use sim_run::trace::run_trace::RunTrace;
use sim_search::explain::{
    AnalysisStage, CausalChain, Counterfactual, Divergence, EventSummary, Explanation,
    FailureRateCurve, StepText,
};
use sim_text::durations::rough;
use sim_text::words::WIDTH;

use self::layout::{Detail, hanging, wrapped};
use crate::chain_title::chain_title;
use crate::terminal::{BAD, DOUBTFUL};

const HEADING: Style = Style::new().bold();

/// Information about the scenario and the command line that is printed along with an explanation.
pub struct ExplanationContext<'a> {
    /// The scenario's file or name, as the user typed it.
    pub path: &'a str,
    /// The seed of the original run, if the explanation is for a minimised version of that run.
    pub shrunk_from: Option<u64>,
    /// The description of the violated property.
    pub promise: Option<&'a str>,
    /// The deliberate bug that the scenario switches on, if any.
    pub flaw: Option<&'a Flaw>,
    /// The shell command that replays the run.
    pub replay: &'a str,
    /// The path of the HTML timeline, if one was requested.
    pub drawn: Option<&'a str>,
    /// Whether the user interrupted the search.
    pub is_interrupted: bool,
}

impl ExplanationContext<'_> {
    /// A title that identifies the run.
    fn title(&self, explanation: &Explanation) -> String {
        match self.shrunk_from {
            Some(seed) => format!("{}, seed {seed}, after shrinking", self.path),
            None => format!("{}, seed {}", self.path, explanation.seed),
        }
    }

    /// Returns a sentence that tells the user why the analysis is incomplete: it was either interrupted or ran out of
    /// time.
    const fn incomplete_reason(&self) -> &'static str {
        match self.is_interrupted {
            true => "The search was interrupted before it finished.",
            false => "The search ran out of time; use --budget to allow more.",
        }
    }
}

/// The text of an explanation whose analysis may still be running.
pub struct ExplanationText {
    /// The text to print if the analysis goes no further.
    pub lines: Vec<String>,
    /// The number of lines at the beginning that no later stage will change, and that can therefore be printed already.
    pub ready: usize,
}

/// Formats the full explanation, as printed by `sim explain --all`.
pub fn text(explanation: &Explanation, about: &ExplanationContext<'_>) -> ExplanationText {
    let mut lines = opening(explanation, about);
    if let Some(paused) = &explanation.pauses {
        lines.extend(heading("Where threads were paused"));
        lines.extend(pauses::lines(paused, Detail::Full));
    }
    lines.extend(
        explanation.stall.iter().flat_map(|it| stall::end_of_run(it, Detail::Full).concat()),
    );
    let mut ready = lines.len();
    if let Some(data) = &explanation.lost_data {
        lines.extend(heading("What the disks lost"));
        lines.extend(lost_data::complete(data));
    }
    lines.extend(explanation.stall.iter().flat_map(|it| stall::repetitions(it, Detail::Full)));
    if explanation.has(AnalysisStage::Steps) {
        ready = lines.len();
    }
    if !explanation.steps.is_empty() {
        lines.extend(heading("The most relevant steps"));
        lines.extend(steps::all(explanation));
    }
    lines.extend(causal_history(explanation, about));
    lines.extend(prevention_section(explanation, about));
    if explanation.has(AnalysisStage::Comparisons) && explanation.has(AnalysisStage::Counterfactual)
    {
        ready = lines.len();
    }
    lines.extend(decisive_step_section(explanation, about));
    lines.push(String::new());
    lines.extend(left_out::lines(explanation));
    lines.extend(["To replay the run:".to_owned(), format!("  {}", about.replay)]);
    lines.extend(about.drawn.map(|drawn| format!("  {drawn}")));
    if about.is_interrupted {
        let paragraph = "the results above are incomplete";
        lines.extend([String::new(), format!("{DOUBTFUL}INTERRUPTED{DOUBTFUL:#}: {paragraph}")]);
    }
    ExplanationText { lines, ready: if explanation.is_time_final { ready } else { 0 } }
}

fn heading(text: &str) -> Vec<String> {
    vec![String::new(), format!("{HEADING}{text}{HEADING:#}")]
}

/// Wraps and indents a paragraph.
fn paragraph(text: &str) -> Vec<String> {
    let lines = wrapped(text, WIDTH - INDENT.len());
    lines.into_iter().map(|line| format!("{INDENT}{line}")).collect()
}

const INDENT: &str = "  ";

fn opening(explanation: &Explanation, about: &ExplanationContext<'_>) -> Vec<String> {
    let Explanation { property, message, .. } = explanation;
    let mut lines = vec![about.title(explanation), String::new()];
    lines.push(format!("{BAD}VIOLATED: {property}{BAD:#}"));
    lines.extend(
        about
            .promise
            .map(|promise| paragraph(&format!("The property requires that {promise}.")))
            .unwrap_or_default(),
    );
    if let Some(Flaw { name, about: what, .. }) = about.flaw {
        lines.extend(paragraph(&format!("The flaw {name} is enabled: {what}.")));
    }
    let (seen, broken) = (explanation.seen_ns, explanation.broken_ns);
    let at = match seen == broken {
        true => format!("At {}:", time(broken)),
        false => format!("At {}, detected after the run ended:", time(broken)),
    };
    lines.extend(paragraph(&at));
    let message = with_short_durations(message);
    lines.extend(message.lines().flat_map(|line| hanging(&INDENT.repeat(2), line)));
    lines
}

/// Rounds the exact durations in `text` to three significant digits: `1433480215ns` becomes `1.43s`.
fn with_short_durations(text: &str) -> String {
    const SHORT: usize = "9999ns".len();
    let short = |piece: &str| {
        let word = piece.trim_end_matches(|letter: char| !letter.is_alphanumeric());
        let is_exact = word.len() > SHORT && (word.ends_with("ns") || word.ends_with("us"));
        match word.parse::<Duration>() {
            Ok(duration) if is_exact => piece.replacen(word, &rough(duration), 1),
            _ => piece.to_owned(),
        }
    };
    text.split_inclusive(|letter: char| !letter.is_alphanumeric() && letter != '_')
        .map(short)
        .collect()
}

fn time(nanos: u64) -> Time {
    Time::from_nanos(nanos)
}

fn causal_history(explanation: &Explanation, about: &ExplanationContext<'_>) -> Vec<String> {
    let mut lines = heading("How it happened");
    if !explanation.has(AnalysisStage::Steps) {
        lines.extend(paragraph(about.incomplete_reason()));
    }
    for CausalChain { target, links, .. } in &explanation.chains {
        lines.extend(paragraph(&format!("{}:", chain_title(target))));
        lines.extend(links.iter().flat_map(link));
    }
    if let Some(difference) = &explanation.first_difference {
        lines.extend(paragraph("The first step that differs when the bug is switched off:"));
        lines.extend(link(difference));
    }
    if !explanation.faults.is_empty() {
        lines.extend(paragraph("Faults active at the time:"));
        lines.extend(explanation.faults.iter().flat_map(link));
    }
    lines
}

/// Formats one event of a causal chain, such as `159.175ms  B  timer Election fires`, followed by the message's latency
/// and the node's new role.
fn link(link: &EventSummary) -> Vec<String> {
    let who = RunTrace::place_label(&link.who);
    let head = format!("{:>13}  {who:<7} ", link.time().to_string());
    let mut lines = beside(&head, &link.what);
    let mut detail = Vec::new();
    if let Some(travelled) = link.travelled_ns.filter(|nanos| *nanos > 0) {
        detail.push(format!("in flight for {}", rough(Duration::from_nanos(travelled))));
    }
    if let Some(role) = link.becomes {
        detail.push(format!("becomes {role}"));
    }
    if !detail.is_empty() {
        lines.push(format!("{:23}{}", "", detail.join(", ")));
    }
    let undelivered = link.undelivered.iter();
    lines.extend(undelivered.flat_map(|message| beside(&" ".repeat(23), message)));
    lines
}

/// Formats a step to the right of `head`.
fn beside(head: &str, step: &StepText) -> Vec<String> {
    hanging(head, &with_short_durations(&step.prose))
}

fn prevention_section(explanation: &Explanation, about: &ExplanationContext<'_>) -> Vec<String> {
    let mut lines = heading("A change that prevents it");
    let Some(sibling) = &explanation.sibling else {
        let why = match explanation.has(AnalysisStage::Counterfactual) {
            true => "Changing any single random decision does not prevent it.",
            false => about.incomplete_reason(),
        };
        lines.extend(paragraph(why));
        return lines;
    };
    let Counterfactual { entry, was, is_threshold, breaks_ns, .. } = sibling;
    let how = match breaks_ns {
        None => String::from("The run passes if just this one random decision is changed:"),
        Some(at) => format!(
            "No change to a single random decision prevents all violations. This one \
             postpones the failure the longest, until {}:",
            time(*at)
        ),
    };
    lines.extend(paragraph(&how));
    for (number, (key, value)) in entry.iter().enumerate() {
        let dash = if number == 0 { "- " } else { "  " };
        lines.push(format!("{INDENT}{INDENT}{dash}{key}: {value}"));
    }
    let was = outcome(was);
    let enough = if *is_threshold { " A smaller change is not enough." } else { "" };
    lines.extend(paragraph(&format!(
        "The original choice, made at {}, was {was}.{enough}",
        time(sibling.at_ns)
    )));
    lines.extend(sibling.parting.as_ref().map(divergence).unwrap_or_default());
    lines
}

fn divergence(divergence: &Divergence) -> Vec<String> {
    let mut lines =
        paragraph("The first event that differs, in the original run and then in the changed one:");
    let over = || vec![format!("{INDENT}{INDENT}(the run has ended)")];
    lines.extend(divergence.here.as_ref().map_or_else(over, link));
    lines.extend(divergence.there.as_ref().map_or_else(over, link));
    lines
}

fn decisive_step_section(explanation: &Explanation, about: &ExplanationContext<'_>) -> Vec<String> {
    let mut lines = heading("The decisive step");
    let Some(futures) = &explanation.futures else {
        lines.extend(paragraph(about.incomplete_reason()));
        return lines;
    };
    let FailureRateCurve { of_each, until_ns, points, lost } = futures;
    lines.extend(paragraph(&format!(
        "From each point in time below, the run was continued {of_each} times with new random \
         values. The bars show how many of these runs violate the property by {}:",
        time(*until_ns)
    )));
    for (number, point) in points.iter().enumerate() {
        let percent = point.failing * 100 / of_each;
        let bar = usize::try_from(point.failing * BAR / of_each).unwrap_or_default();
        let here = lost.as_ref().is_some_and(|lost| lost.point == number);
        let mark = if here { "  <- decisive" } else { "" };
        lines.push(format!(
            "{:>13}  {percent:>3}% {}{mark}",
            time(point.at_ns).to_string(),
            "█".repeat(bar)
        ));
    }
    let Some(lost) = lost else {
        lines.extend(paragraph(match futures.all_fail() {
            true => "Random values make no difference: the scenario alone causes the violation.",
            false => "No single step was decisive.",
        }));
        return lines;
    };
    let since = lost.point.checked_sub(1).map(|before| points[before].at_ns).unwrap_or_default();
    let and = match lost.events.is_empty() && lost.decisions.is_empty() {
        true => "",
        false => " The events and random values in that interval:",
    };
    let until = time(points[lost.point].at_ns);
    lines.extend(paragraph(&format!(
        "The chance of failure rises most between {} and {until}.{and}",
        time(since)
    )));
    lines.extend(lost.events.iter().flat_map(link));
    for entry in &lost.decisions {
        let about = entry.first().map(|(_, about)| about.as_str()).unwrap_or_default();
        lines.extend(hanging(&" ".repeat(23), &format!("random: {about}: {}", outcome(entry))));
    }
    lines
}

/// Formats the outcome of a random decision as key-value pairs with rounded durations, such as `delay 1.03ms`. The key
/// `is` carries no information, so `is 175ms` is shortened to `175ms`.
fn outcome(entry: &[(&'static str, String)]) -> String {
    let words = entry.iter().skip(1).map(|(key, value)| {
        let value = value.parse::<Duration>().map_or_else(|_| value.clone(), rough);
        if *key == "is" { value } else { format!("{key} {value}") }
    });
    words.collect::<Vec<_>>().join(", ")
}

/// The width in characters of a bar that represents 100%.
const BAR: u64 = 40;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn exact_durations_are_shortened_and_other_words_stay() {
        let text = "timed out after 1433480215ns (Lease(65122815ns), 500ns, key_1234567ns, 150ms)";
        let short = "timed out after 1.43s (Lease(65.1ms), 500ns, key_1234567ns, 150ms)";
        assert_eq!(with_short_durations(text), short);
    }
}
