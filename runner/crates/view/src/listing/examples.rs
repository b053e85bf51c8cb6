//! The worked examples, as `sim list examples` and `sim list WORD` print them.

use sim_scenario::WorkedExample;
use sim_text::words::{WIDTH, wrapped};

/// Formats the examples under their topics.
#[must_use]
pub fn lines(examples: &[WorkedExample], width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    for topic in examples.chunk_by(|one, next| one.topic == next.topic) {
        lines.push(format!("{}:", topic[0].topic));
        lines.extend(topic.iter().flat_map(|example| entry(example, width)));
    }
    lines
}

/// Formats one example's command, with its question and answer below it.
#[must_use]
pub fn entry(example: &WorkedExample, width: usize) -> Vec<String> {
    let text = format!("    {}\n    Answer: {}", example.question, example.answer);
    [vec![format!("  sim {}", example.arguments)], wrapped(&text, width.clamp(40, WIDTH))].concat()
}
