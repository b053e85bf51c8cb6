//! Decides which ending the candidates and the shrunk scenario have.
//!
//! A failure in the ending needs the same ending in every candidate, although the keys from which its defaults derive
//! are removed. Any other failure is shrunk without an ending, which would only slow down the candidates that pass.

use sim_core::internal::check::builtin;
use sim_run::report::RunReport;
use sim_scenario::ending::{disabled_section, is_not_durable};
use sim_yaml::{Node, list, scalar};

use super::control::ReferenceRunResult;
use super::draft::{CandidateScenario, path};
use super::requests::has_client_requests;
use super::search::Shrinker;
use super::{CONTROL_SEEDS, ShrinkOptions, server_ending};

/// Returns the original scenario with the ending that its candidates need.
pub(super) fn for_candidates(
    original: &CandidateScenario,
    options: &ShrinkOptions<'_>,
) -> CandidateScenario {
    if options.outcome.ending.has_failed {
        let scenario = original.prepare(options.catalogue);
        return original
            .with_ending(scenario.and_then(|scenario| scenario.compiled().ending_section()));
    }
    let disabled = original.with_ending(Some(disabled_section()));
    match has_client_requests(original) {
        // Scripted clients only have a mix for the sake of the ending.
        true => disabled.with_at(&path(&["clients", "mix"]), None),
        false => disabled,
    }
}

/// Returns the shrunk scenario with the ending that a regression test needs.
///
/// A search without an ending may leave a cluster that cannot work, so the ending stays disabled unless the corrected
/// code is known to pass it. Most shrunk scenarios have no ending anyway, and need no such key.
///
/// Linux programs [keep their ending](server_ending) in any case.
pub(super) fn for_regression(
    search: &Shrinker<'_>,
    draft: CandidateScenario,
    failure: &RunReport,
) -> CandidateScenario {
    let oracle = &search.oracle;
    if oracle.preconditions.keeps_ending {
        return draft;
    }
    if let Some(draft) = server_ending::restore(search, &draft) {
        return server_ending::extend(search, draft, failure);
    }
    let plain = draft.with_ending(None);
    let has_no_ending =
        oracle.load(&plain).is_some_and(|it| it.compiled().ending_section().is_none());
    let control_passes = || {
        let result = oracle.try_control(&plain, CONTROL_SEEDS, &search.deadline);
        matches!(result, ReferenceRunResult::Passed(1..))
    };
    match has_no_ending || (oracle.control.is_same_code() && control_passes()) {
        true => plain,
        false => draft.with_ending(Some(disabled_section())),
    }
}

/// Returns the shortest `expect.always` that detects a violation of `property` in the ending, without asking more of
/// the system than `expect` does.
pub(super) fn reduced_always(expect: &Node, property: &str) -> Node {
    let listed = [entries(expect, "always"), entries(expect, "violated")].concat();
    // A listed `durable` is stricter than an unlisted one, which relies on the other properties to check the history.
    if property == builtin::DURABLE && !listed.contains(&property) {
        let always = expect.get("always").or_else(|| expect.get("violated"));
        return always.cloned().unwrap_or_else(|| scalar("all"));
    }
    // Either entry decides whether the ending reads the data back.
    let is_about_data = |entry: &&str| *entry == builtin::DURABLE || is_not_durable(entry);
    let kept = listed.into_iter().find(is_about_data).filter(|_| property != builtin::DURABLE);
    list([property].into_iter().chain(kept).map(scalar).collect())
}

/// Rewrites an `expect` section to expect a violation of `property`, and of no other.
pub(super) fn expecting_violation(expect: &Node, property: &str) -> Node {
    let others = entries(expect, "always").into_iter().filter(|entry| *entry != property);
    let others: Vec<Node> = others.map(scalar).collect();
    let mut lesson = expect.clone();
    lesson.set("always", (!others.is_empty()).then(|| list(others)));
    lesson.set("schedule", None);
    lesson.set("violated", Some(list(vec![scalar(property)])));
    lesson
}

/// Returns the entries under `key`, whose value is a list or a single name.
pub(super) fn entries<'a>(expect: &'a Node, key: &str) -> Vec<&'a str> {
    let nodes = expect.get(key).into_iter().flat_map(|value| value.items().iter().chain([value]));
    nodes.filter_map(Node::text).collect()
}

#[cfg(test)]
mod tests {
    use sim_scenario::tree_of;
    use sim_yaml::in_brackets;

    use super::*;

    #[test]
    fn fewer_expectations_ask_no_more_of_the_data() {
        let reduced = |expect, property| in_brackets(&reduced_always(&tree_of(expect), property));
        assert_eq!(reduced("always: [all, durable]", "durable"), "[durable]");
        assert_eq!(reduced("always: [causal]", "durable"), "[causal]");
        assert_eq!(reduced("always: [all, not durable]", "causal"), "[causal, not durable]");
        assert_eq!(reduced("always: [all, durable]", "causal"), "[causal, durable]");
        assert_eq!(reduced("always: all", "still_works"), "[still_works]");
    }
}
