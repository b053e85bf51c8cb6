//! The scenarios that come with the program, by name. The program hands them over, so that a changed scenario does not
//! compile this library again.

use std::sync::OnceLock;

/// Names such as `raft/swarm`, each with the text of the scenario.
type Shipped = &'static [(&'static str, &'static str)];

static SHIPPED: OnceLock<Shipped> = OnceLock::new();

/// Makes these scenarios known by their names. Only the first call has an effect.
pub fn ship(scenarios: Shipped) {
    SHIPPED.get_or_init(|| scenarios);
}

/// The scenarios that come with the program.
pub(crate) fn all() -> Shipped {
    SHIPPED.get().copied().unwrap_or_default()
}

/// Whether there are scenarios of this protocol, which then comes with a full build of the program.
pub(crate) fn has_protocol(name: &str) -> bool {
    all().iter().any(|(scenario, _)| scenario.split_once('/').is_some_and(|(of, _)| of == name))
}
