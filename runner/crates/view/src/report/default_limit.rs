//! Says that a missed time limit was only a default, and how to allow more time.

use sim_core::Duration;
use sim_scenario::rules::{DefaultLimit, LimitSetting};
use sim_text::words::{WIDTH, wrapped};

/// Returns one sentence and the declaration to paste. The failing run must have passed with the settings of `limit`.
#[must_use]
pub fn advice(limit: &DefaultLimit) -> Vec<String> {
    let property = limit.property;
    let code = limit.settings.iter().map(|setting| match *setting {
        LimitSetting::Settling(time) => format!("  .settles_within(1, {})", in_rust(time)),
        LimitSetting::Recovery(time) => format!("  .recovers_within({})", in_rust(time)),
        LimitSetting::Timeout(time) => format!("  .answers_within({})", in_rust(time)),
        LimitSetting::Expectation(time) => {
            format!("  expect: {{ eventually: {{ {property}: {time} }} }}")
        }
    });
    let place = match limit.settings[..] {
        [LimitSetting::Expectation(_)] => "the scenario",
        _ => {
            "the `fault_model` in `#[subject(…)]`, which is `FaultModel::CRASH_RECOVERY` unless you set it"
        }
    };
    let sentence = format!(
        "{property} missed a default limit of {}, but this seed passes with more time. If correct code may be that slow, add this to {place}:",
        limit.length
    );
    wrapped(&sentence, WIDTH).into_iter().chain(code).collect()
}

/// Writes a duration as Rust code, rounded up to milliseconds.
fn in_rust(time: Duration) -> String {
    match time.as_nanos().div_ceil(1_000_000) {
        millis if millis.is_multiple_of(1_000) => {
            format!("Duration::from_secs({})", millis / 1_000)
        }
        millis => format!("Duration::from_millis({millis})"),
    }
}
