//! Says that a missed time limit was only a default, and how to allow more time.

use sim_core::Duration;
use sim_run::scenario::RunnableScenario;
use sim_scenario::rules::LimitSetting;
use sim_text::words::{WIDTH, wrapped};

/// Returns one sentence and the declaration to paste, if `property` has a default limit in this scenario.
#[must_use]
pub fn advice(scenario: &RunnableScenario, property: &str) -> Vec<String> {
    let mut limits = scenario.compiled().default_limits().iter();
    let Some(limit) = limits.find(|it| it.property == property) else {
        return Vec::new();
    };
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
        "{property} missed a default limit of {}, so if correct code may need longer, add this to {place}:",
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
