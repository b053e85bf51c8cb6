//! Formats results as JUnit XML.
//!
//! JUnit has no official schema. The output conforms to the two in common use: [Apache Ant's], which requires every
//! element and attribute written here, and [Jenkins's], which requires fewer.
//!
//! [Apache Ant's]: https://github.com/windyroad/JUnit-Schema/blob/master/JUnit.xsd
//! [Jenkins's]: https://github.com/jenkinsci/xunit-plugin/tree/master/src/main/resources/org/jenkinsci/plugins/xunit/types/model/xsd

use anstream::adapter::strip_str;
use sim_core::Duration;
use sim_search::verdict::lines::{ListLength, remark_entries};
use sim_search::verdict::{Verdict, VerdictKind};
use sim_text::paths;

use super::no_effect::NoEffect;
use super::scenario_report::ScenarioReport;
use super::suite::SuiteReport;

pub(super) fn text(suite: &SuiteReport<'_>) -> String {
    let all = Vec::from_iter(suite.reports.iter().flat_map(cases));
    let words = || all.iter().filter_map(|case| Some(case.result?.0.kind()));
    let cases: String = all.iter().map(TestCase::xml).collect();
    let remarks = remark_entries(suite.verdict().remarks(), ListLength::Bounded);
    let facts = suite
        .reports
        .iter()
        .flat_map(|report| report.facts.iter().map(move |line| format!("{}: {line}", report.name)));
    let remarks = escaped(&remarks.into_iter().chain(facts).collect::<Vec<_>>().join("\n"));
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
         <testsuites>\n\
         <testsuite name=\"sim\" package=\"sim\" id=\"0\" timestamp=\"{date}\" hostname=\"localhost\" \
         tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\" time=\"{time}\">\n\
         <properties/>\n\
         {cases}\
         <system-out>{remarks}</system-out>\n\
         <system-err/>\n\
         </testsuite>\n\
         </testsuites>\n",
        date = suite.date,
        tests = all.len(),
        failures = words().filter(|word| element(*word) == Some("failure")).count(),
        errors = words().filter(|word| element(*word) == Some("error")).count(),
        time = seconds(suite.elapsed),
    )
}

/// Returns the name of the XML element that reports a verdict. An inconclusive result is reported as an `error` rather
/// than a `failure`, because no assertion failed.
const fn element(word: VerdictKind) -> Option<&'static str> {
    match word {
        VerdictKind::Passed => None,
        VerdictKind::Failed | VerdictKind::Unmet => Some("failure"),
        VerdictKind::Inconclusive | VerdictKind::Interrupted => Some("error"),
    }
}

/// A scenario, or a row of its table.
struct TestCase<'a> {
    scenario: &'a str,
    name: String,
    elapsed: Duration,
    /// The verdict and the report, unless it has not run.
    result: Option<(&'a Verdict, &'a str)>,
    no_effect: Option<NoEffect>,
}

/// Returns the case of a scenario, and one for each row of its table. A table keeps its own case, because it may not pass
/// although all of its rows do.
fn cases(report: &ScenarioReport) -> Vec<TestCase<'_>> {
    let case = |name, elapsed, result| TestCase {
        scenario: &report.name,
        name,
        elapsed,
        result,
        no_effect: None,
    };
    let path = paths::shown(report.path.as_ref());
    let mut cases = vec![case(path, report.elapsed, Some((&report.verdict, &*report.brief)))];
    if let Some(table) = &report.table {
        cases.extend(table.rows.iter().map(|row| {
            let text = row.text.as_deref().unwrap_or_default();
            let case = case(row.label.clone(), row.elapsed, Some((&row.verdict, text)));
            TestCase { no_effect: row.no_effect, ..case }
        }));
        cases.extend(table.not_run.iter().map(|label| case(label.clone(), Duration::ZERO, None)));
    }
    cases
}

impl TestCase<'_> {
    fn xml(&self) -> String {
        // JUnit viewers treat everything before the last dot as the package.
        let class = escaped(&self.scenario.replace('/', "."));
        let (name, time) = (escaped(&self.name), seconds(self.elapsed));
        let result = self
            .result
            .map_or_else(|| "<skipped/>".into(), |(verdict, text)| problem(verdict, text));
        let output = self.no_effect.map_or_else(String::new, |reason| {
            format!(
                "<system-out>{}: {}</system-out>",
                NoEffect::LABEL,
                reason.describe("this node")
            )
        });
        format!(
            "<testcase classname=\"{class}\" name=\"{name}\" time=\"{time}\">{result}{output}</testcase>\n"
        )
    }
}

/// Returns the element that reports a verdict. A pass has none.
fn problem(verdict: &Verdict, text: &str) -> String {
    let Some(element) = element(verdict.kind()) else { return String::new() };
    let (kind, message) = (verdict.kind().name(), escaped(&verdict.headline()));
    let text = escaped(&strip_str(text).to_string());
    format!("<{element} type=\"{kind}\" message=\"{message}\">{text}</{element}>")
}

fn seconds(length: Duration) -> String {
    let millis = length.as_nanos() / 1_000_000;
    format!("{}.{:03}", millis / 1_000, millis % 1_000)
}

/// Escapes text for an element or attribute, replacing characters that XML 1.0 does not allow.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for c in text.chars() {
        match c {
            '&' => escaped.push_str("&amp;"),
            '<' => escaped.push_str("&lt;"),
            '>' => escaped.push_str("&gt;"),
            '"' => escaped.push_str("&quot;"),
            '\n' | '\t' => escaped.push(c),
            '\u{fffe}' | '\u{ffff}' => escaped.push('\u{fffd}'),
            c if c.is_control() => escaped.push('\u{fffd}'),
            c => escaped.push(c),
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_escaped_and_times_have_milliseconds() {
        assert_eq!(escaped("a<b> & \"c\"\u{1b}\n"), "a&lt;b&gt; &amp; &quot;c&quot;\u{fffd}\n");
        assert_eq!(seconds(Duration::from_millis(61_007)), "61.007");
    }
}
