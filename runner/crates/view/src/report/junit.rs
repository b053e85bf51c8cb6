//! Formats results as JUnit XML.
//!
//! JUnit has no official schema. The output conforms to the two in common use: [Apache Ant's], which requires every
//! element and attribute written here, and [Jenkins's], which requires fewer.
//!
//! [Apache Ant's]: https://github.com/windyroad/JUnit-Schema/blob/master/JUnit.xsd
//! [Jenkins's]: https://github.com/jenkinsci/xunit-plugin/tree/master/src/main/resources/org/jenkinsci/plugins/xunit/types/model/xsd

use anstream::adapter::strip_str;
use sim_core::Duration;
use sim_scenario::path_under;
use sim_text::paths;

use super::scenario_report::ScenarioReport;
use super::suite::SuiteReport;
use sim_record::verdict::VerdictKind;
use sim_record::verdict::lines::{ListLength, remark_entries};

pub(super) fn text(suite: &SuiteReport<'_>) -> String {
    let words = || suite.reports.iter().map(|report| report.verdict.kind());
    let cases: String = suite.reports.iter().map(case).collect();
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
        tests = suite.reports.len(),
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

fn case(report: &ScenarioReport) -> String {
    // JUnit viewers treat everything before the last dot as the package.
    let class = escaped(&report.name.replace('/', "."));
    // A renamed scenario keeps its test name, so that CI servers keep its history.
    let path = paths::shown(&path_under(report.path.as_ref(), &report.name));
    let (name, time) = (escaped(&path), seconds(report.elapsed));
    let word = report.verdict.kind();
    let result = element(word).map(|element| {
        let (kind, message) = (word.name(), escaped(&report.verdict.headline()));
        let text = escaped(&strip_str(&report.brief).to_string());
        format!("<{element} type=\"{kind}\" message=\"{message}\">{text}</{element}>")
    });
    let result = result.unwrap_or_default();
    format!("<testcase classname=\"{class}\" name=\"{name}\" time=\"{time}\">{result}</testcase>\n")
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
