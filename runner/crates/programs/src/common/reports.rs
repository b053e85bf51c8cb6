//! Parses what programs report about themselves: failed assertions and coverage points.

use std::collections::BTreeMap;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use serde_json::value::RawValue;
use sim_probe::assertions::{AssertionKind, AssertionOutcome};

use crate::common::log::clipped;

#[derive(PartialEq, Eq, Debug, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case")]
pub(crate) enum Report {
    Reached {
        point: String,
    },
    /// `name` identifies the assertion, so that shrinking does not replace it with another.
    Violation {
        name: String,
        text: Option<String>,
    },
}

#[derive(Deserialize)]
pub(crate) struct SdkAssertion {
    assert_type: AssertType,
    pub(crate) message: String,
    #[serde(deserialize_with = "truth")]
    condition: bool,
    /// Whether the assertion was evaluated. Otherwise the line only declares it.
    hit: bool,
    must_hit: bool,
    /// This stays text, because a `Value` cannot hold the lone surrogates that Python writes.
    details: Option<Box<RawValue>>,
    #[serde(default)]
    location: Value,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum AssertType {
    Always,
    Sometimes,
    Reachability,
}

/// Python's SDK passes a condition on as it is, such as `None` from `row and row.is_valid`, a count or a list. Text is refused,
/// because a script that writes `"false"` does not mean true.
fn truth<'de, D: Deserializer<'de>>(deserializer: D) -> Result<bool, D::Error> {
    Ok(match Value::deserialize(deserializer)? {
        Value::Null => false,
        Value::Bool(condition) => condition,
        Value::Number(number) => number.as_f64() != Some(0.0),
        Value::Array(items) => !items.is_empty(),
        Value::Object(entries) => !entries.is_empty(),
        Value::String(_) => return Err(D::Error::custom("its condition is text, not a boolean")),
    })
}

/// Whether a record of an SDK is the signal `setup_complete`.
pub(crate) fn is_setup_complete(record: &str) -> bool {
    serde_json::from_str::<Value>(record)
        .is_ok_and(|it| it["antithesis_setup"]["status"] == "complete")
}

impl SdkAssertion {
    /// Parses a record that one of Antithesis's SDKs wrote. Returns `None` if it is not about an assertion.
    pub(crate) fn parse(record: &str) -> serde_json::Result<Option<Self>> {
        let fields: BTreeMap<String, &RawValue> = serde_json::from_str(record)?;
        // Other records hold versions, events and guidance, unless the key around an assertion is misspelt or missing.
        let is_assertion = |text: &&str| {
            serde_json::from_str::<BTreeMap<String, &RawValue>>(text)
                .is_ok_and(|it| it.contains_key("assert_type"))
        };
        let assertion = match fields.get("antithesis_assert") {
            Some(assertion) => Some(assertion.get()),
            None => fields.values().map(|it| it.get()).chain([record]).find(is_assertion),
        };
        assertion.map(serde_json::from_str).transpose()
    }

    pub(crate) const fn kind(&self) -> AssertionKind {
        match (&self.assert_type, self.must_hit) {
            (AssertType::Always, true) => AssertionKind::Always,
            (AssertType::Always, false) => AssertionKind::AlwaysOrUnreachable,
            (AssertType::Sometimes, _) => AssertionKind::Sometimes,
            (AssertType::Reachability, true) => AssertionKind::Reachable,
            (AssertType::Reachability, false) => AssertionKind::Unreachable,
        }
    }

    pub(crate) const fn outcome(&self) -> AssertionOutcome {
        match self.assert_type {
            _ if !self.hit => AssertionOutcome::Unreached,
            AssertType::Always if !self.condition => AssertionOutcome::Violated,
            AssertType::Reachability if !self.must_hit => AssertionOutcome::Violated,
            AssertType::Sometimes if !self.condition => AssertionOutcome::Unreached,
            _ => AssertionOutcome::Held,
        }
    }

    pub(crate) fn violation(self) -> Report {
        let Self { message, details, location, .. } = self;
        let details = details.map(|raw| match serde_json::from_str::<Value>(raw.get()) {
            Ok(value) => value.to_string(),
            Err(_) => raw.get().to_owned(),
        });
        let parts = [
            details.filter(|it| it != "{}").map(|it| clipped(&it)),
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
        use AssertionKind::{Always, AlwaysOrUnreachable, Reachable, Sometimes, Unreachable};
        use AssertionOutcome::{Held, Unreached, Violated};
        for (kind, must_hit, hit, condition, meaning) in [
            ("always", true, true, true, (Always, Held)),
            ("always", true, true, false, (Always, Violated)),
            ("always", false, true, false, (AlwaysOrUnreachable, Violated)),
            ("always", true, false, false, (Always, Unreached)),
            ("always", false, false, false, (AlwaysOrUnreachable, Unreached)),
            ("sometimes", true, true, true, (Sometimes, Held)),
            ("sometimes", true, true, false, (Sometimes, Unreached)),
            ("reachability", true, true, true, (Reachable, Held)),
            ("reachability", false, true, false, (Unreachable, Violated)),
            ("reachability", false, false, false, (Unreachable, Unreached)),
        ] {
            let line = json!({ "antithesis_assert": {
                "assert_type": kind, "must_hit": must_hit, "hit": hit, "condition": condition, "message": "m",
            } });
            let assertion = SdkAssertion::parse(&line.to_string()).unwrap().unwrap();
            assert_eq!((assertion.kind(), assertion.outcome()), meaning, "{line}");
        }
        assert!(SdkAssertion::parse(r#"{"antithesis_setup":{}}"#).unwrap().is_none());
        assert!(SdkAssertion::parse(r#"{"antithesis_assert":{"hit":true}}"#).is_err());
    }

    #[test]
    fn an_untidy_record_is_still_a_violation() {
        let record = r#"{"antithesis_assert":{"assert_type":"always","message":"m","must_hit":true,"hit":true,"condition":false}}"#;
        for (from, to) in [
            ("_assert", "_assertion"),
            ("false", "null"),
            ("false", "0"),
            ("false", "[]"),
            ("}}", r#","details":["\udcff"]}}"#),
        ] {
            let assertion = SdkAssertion::parse(&record.replace(from, to)).unwrap().unwrap();
            assert_eq!(assertion.outcome(), AssertionOutcome::Violated, "{to}");
        }
        let count = SdkAssertion::parse(&record.replace("false", "2")).unwrap().unwrap();
        assert_eq!(count.outcome(), AssertionOutcome::Held);
        assert!(SdkAssertion::parse(&record.replace("false", r#""false""#)).is_err());
        let bare = record.replace(r#"{"antithesis_assert":"#, "").replace("}}", "}");
        let assertion = SdkAssertion::parse(&bare).unwrap().unwrap();
        assert_eq!(assertion.outcome(), AssertionOutcome::Violated);
        assert!(SdkAssertion::parse(r#"{"assertion":{"assert_type":"always"}}"#).is_err());
    }
}
