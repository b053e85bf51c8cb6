//! Converts the results of the interfaces that report a failure as a `String`, such as `Invariant::check`.

use sim_core::report::{Evidence, FailureKind, PropertyResult, ReasonKind};

use crate::trace::named_operations::operations_blamed;

/// Converts the result with which a run stopped, if it is the text of an `Invariant`, a `LivenessChecker`, a panic or
/// `fail_node`.
pub(crate) fn of_stop(result: PropertyResult) -> PropertyResult {
    let PropertyResult::Violated(mut evidence) = result else { return result };
    match &mut evidence.kind {
        // A node that does not use `stop_run` ends its run as inconclusive with this prefix.
        FailureKind::NodeFailure if evidence.text.starts_with("sim cannot simulate ") => {
            PropertyResult::not_checked(ReasonKind::Unsupported, evidence.text)
        }
        FailureKind::Liveness { obstacle } => {
            obstacle.get_or_insert_with(|| wording(&evidence.text).into());
            with_named_requests(evidence)
        }
        FailureKind::Invariant | FailureKind::Panic => with_named_requests(evidence),
        _ => evidence.into(),
    }
}

fn with_named_requests(evidence: Evidence) -> PropertyResult {
    let blamed = operations_blamed(&evidence.text);
    evidence.with_requests(blamed).into()
}

/// Returns the stems of the first two long words in a liveness violation's message. Short words and word endings are
/// ignored, because they change with the number of nodes that the message lists.
fn wording(message: &str) -> String {
    const WORDS: usize = 2;
    const STEM: usize = 5;
    let missing = message.split_once(": ").map_or(message, |(_deadline, missing)| missing);
    let words =
        missing.split(' ').filter(|word| word.bytes().all(|byte| byte.is_ascii_lowercase()));
    words.filter_map(|word| word.get(..STEM)).take(WORDS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_result_that_is_just_a_text_is_searched() {
        let result =
            |kind| PropertyResult::from(Evidence::new(kind, "lost element: c3#17 added 1"));
        let typed = result(FailureKind::WrongReply);
        assert_eq!(of_stop(typed.clone()), typed);
        let converted = of_stop(result(FailureKind::Invariant));
        let PropertyResult::Violated(evidence) = converted else { panic!("{converted:?}") };
        assert_eq!(evidence.kind, FailureKind::Invariant);
        assert_eq!(evidence.requests[0].to_string(), "c3#17");
    }
}
