//! A helper for declaring flaws: deliberate misuses of a library that a scenario can switch on.

use sim_core::subject::Flaw;

/// Declares a flaw. `breaks` lists the properties that the flaw violates, starting with the most frequently violated.
/// `scenario` names a scenario that exposes the flaw.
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
    Flaw { name, about, breaks, or_breaks, trigger, scenario, swarm: None, is_embedded: false }
}
