//! Tells the user how a search treats the keys of a scenario that describe a simulated run.

use sim_core::internal::explore::LinkOrder;
use sim_scenario::ScenarioSource;
use sim_text::words::listed;

use crate::console::labelled;

/// Describes the links if they are ordered, and lists the written keys that have no effect on the search.
pub(super) fn describe(source: &ScenarioSource, order: LinkOrder) -> Vec<String> {
    let mut lines = match order {
        LinkOrder::Fifo => {
            labelled("links", "ordered; a message is only lost if its receiver is down")
        }
        LinkOrder::LossyFifo => labelled("links", "ordered; any message may be lost"),
        _ => Vec::new(),
    };
    let ignored = sim_scenario::ignored_by_search(source, order);
    if !ignored.is_empty() {
        let keys = listed(&ignored);
        lines.extend(labelled(
            "ignored",
            &format!("{keys} (a search has no times or probabilities)"),
        ));
    }
    lines
}
