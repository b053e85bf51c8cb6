//! Recovers the structure of a violation's message, which summaries and shard files store only as text.

use sim_core::internal::check::durability::RestoreAudit;

use super::named_operations::operations_in;

/// What a line contributes to a message. The most important kinds come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
#[non_exhaustive]
pub enum LineRole {
    /// The first line.
    Headline,
    /// An operation that the reasoning refers to, or the innermost source line of a stack.
    Evidence,
    /// An explanatory sentence.
    Reasoning,
    /// Any other operation, stack frame or log line.
    Context,
}

/// Returns the role of each line.
#[must_use]
pub fn roles(message: &[String]) -> Vec<LineRole> {
    let is_sentence = |line: &&String| !line.starts_with(' ');
    let sentences: Vec<&str> =
        message.iter().skip(1).filter(is_sentence).map(String::as_str).collect();
    let named = operations_in(&sentences.join("\n"));
    let is_innermost_frame = |index: usize| {
        let mut inner = message[..index].iter().rev().take_while(|line| !is_sentence(line));
        ends_with_source_line(&message[index]) && !inner.any(|line| ends_with_source_line(line))
    };
    let role = |index: usize| match &message[index] {
        _ if index == 0 => LineRole::Headline,
        _ if is_innermost_frame(index) => LineRole::Evidence,
        line if is_sentence(&line) => LineRole::Reasoning,
        line if !operations_in(line).is_disjoint(&named) => LineRole::Evidence,
        _ => LineRole::Context,
    };
    (0..message.len()).map(role).collect()
}

/// Divides a message into its description and its advice, which may be empty. The user copies the advice into a scenario,
/// so a view must not shorten it.
#[must_use]
pub fn split_advice(message: &str) -> (&str, &str) {
    message.split_at(message.rfind(RestoreAudit::ADVICE).unwrap_or(message.len()))
}

/// Whether a line ends like `handle at node.c:12`.
fn ends_with_source_line(line: &str) -> bool {
    let position = line.rsplit_once(" at ").and_then(|(_, position)| position.rsplit_once(':'));
    position.is_some_and(|(_, number)| number.parse::<u32>().is_ok())
}
