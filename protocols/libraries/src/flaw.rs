//! A row of the table of an adapter's flaws.

use sim_core::subject::Flaw;

/// A flaw with the properties that it breaks, the first of them in most runs, and the scenario that provokes it.
pub(crate) const fn flaw(
    name: &'static str,
    about: &'static str,
    breaks: &'static [&'static str],
    trigger: &'static str,
    scenario: &'static str,
) -> Flaw {
    let [breaks, or_breaks @ ..] = breaks else {
        panic!("a flaw must violate at least one property")
    };
    Flaw { name, about, breaks, or_breaks, trigger, scenario, swarm: None }
}
