//! Parses what programs report about themselves: failed assertions and coverage points.

use serde::Deserialize;
use serde_json::Value;

use crate::log::clipped;

#[derive(PartialEq, Eq, Debug, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(super) enum Report {
    Reached {
        point: String,
    },
    /// `name` identifies the assertion, so that shrinking does not replace it with another.
    Violation {
        name: String,
        text: Option<String>,
    },
    /// Some run of the sweep should reach this point.
    #[serde(skip)]
    Expected {
        point: String,
    },
}

/// A line of `ANTITHESIS_SDK_LOCAL_OUTPUT`. Other lines hold versions, events and guidance for Antithesis's search.
#[derive(Deserialize)]
struct SdkLine {
    antithesis_assert: Option<SdkAssertion>,
}

#[derive(Deserialize)]
struct SdkAssertion {
    assert_type: AssertionKind,
    message: String,
    condition: bool,
    /// Whether the assertion was evaluated. Otherwise the line only declares it.
    hit: bool,
    must_hit: bool,
    #[serde(default)]
    details: Value,
    #[serde(default)]
    location: Value,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum AssertionKind {
    Always,
    Sometimes,
    Reachability,
}

impl Report {
    /// Parses a line that one of Antithesis's SDKs wrote.
    pub(super) fn from_sdk(line: &str) -> serde_json::Result<Option<Self>> {
        Ok(serde_json::from_str::<SdkLine>(line)?.antithesis_assert.and_then(SdkAssertion::report))
    }
}

impl SdkAssertion {
    fn report(self) -> Option<Report> {
        let point = self.message.clone();
        Some(match self.assert_type {
            _ if !self.hit => return self.must_hit.then_some(Report::Expected { point }),
            AssertionKind::Always if !self.condition => self.violation(),
            AssertionKind::Reachability if !self.must_hit => self.violation(),
            AssertionKind::Sometimes if !self.condition => Report::Expected { point },
            _ => Report::Reached { point },
        })
    }

    fn violation(self) -> Report {
        let Self { message, details, location, .. } = self;
        let has_details = !details.is_null() && details.as_object().is_none_or(|it| !it.is_empty());
        let parts = [
            has_details.then(|| clipped(&details.to_string())),
            location["file"].as_str().map(|file| format!("at {file}:{}", location["begin_line"])),
        ];
        let text =
            parts.into_iter().flatten().reduce(|details, place| format!("{details} {place}"));
        Report::Violation { name: message, text }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn each_kind_of_sdk_assertion_has_its_meaning() {
        let reached = Some(Report::Reached { point: "m".into() });
        let expected = Some(Report::Expected { point: "m".into() });
        let violation = Some(Report::Violation { name: "m".into(), text: None });
        for (kind, must_hit, hit, condition, meaning) in [
            ("always", true, true, true, &reached),
            ("always", true, true, false, &violation),
            ("always", false, true, false, &violation),
            ("always", true, false, false, &expected),
            ("always", false, false, false, &None),
            ("sometimes", true, true, true, &reached),
            ("sometimes", true, true, false, &expected),
            ("reachability", true, true, true, &reached),
            ("reachability", false, true, false, &violation),
            ("reachability", false, false, false, &None),
        ] {
            let line = json!({ "antithesis_assert": {
                "assert_type": kind, "must_hit": must_hit, "hit": hit, "condition": condition, "message": "m",
            } });
            assert_eq!(&Report::from_sdk(&line.to_string()).unwrap(), meaning, "{line}");
        }
        assert_eq!(Report::from_sdk(r#"{"antithesis_setup":{}}"#).unwrap(), None);
        assert!(Report::from_sdk(r#"{"antithesis_assert":{"hit":true}}"#).is_err());
    }
}
