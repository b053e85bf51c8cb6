//! Adds the names that a scenario's configs declare to those of its protocol.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use sim_core::internal::check::builtin::ASSERTIONS;
use sim_core::internal::engine::{PropertyKind, ProtocolMetadata, ValueStore};
use sim_core::subject::CoveragePoint;

use crate::draw::actions::Actions;
use crate::model::expect::ExpectedProperties;

/// Returns `metadata` with the operations and coverage points that the configs in `values` declare.
pub fn with_declared_names(
    mut metadata: ProtocolMetadata,
    values: &dyn ValueStore,
) -> ProtocolMetadata {
    type Tables = (&'static [&'static str], &'static [CoveragePoint]);
    // The metadata holds static slices. Sharing them keeps `sim shrink` from leaking a copy for each candidate.
    static KNOWN: Mutex<BTreeMap<[Vec<&str>; 2], Tables>> = Mutex::new(BTreeMap::new());

    let Some(declared) = values.declarations() else { return metadata };
    let operations = declared.all_operations(metadata.operations);
    let mut points = metadata.points.to_vec();
    for &name in declared.points.iter().chain(declared.actions.keys()) {
        if points.iter().all(|point| point.name != name) {
            points.push(CoveragePoint { name, about: "declared by the scenario" });
        }
    }
    let names = [operations.clone(), points.iter().map(|point| point.name).collect()];
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    (metadata.operations, metadata.points) =
        *known.entry(names).or_insert_with(|| (operations.leak(), points.leak()));
    metadata
}

/// Returns the protocol's properties that `always: all` leaves out in this scenario. They can still be listed by name.
pub(crate) fn opt_in_properties(
    metadata: &ProtocolMetadata,
    values: &dyn ValueStore,
) -> Vec<&'static str> {
    let mut names = metadata.opt_in_properties.to_vec();
    if values.declarations().is_some_and(|it| it.serves_workloads == Some(false)) {
        let of_history = metadata.properties.iter().filter(|it| it.kind == PropertyKind::History);
        names.extend(of_history.map(|it| it.name));
    }
    names
}

/// Adds the expectations without which a sweep could pass although its assertions or actions never ran.
pub(crate) fn require(expect: &mut ExpectedProperties, actions: &Actions, values: &dyn ValueStore) {
    if values.declarations().is_some_and(|it| it.has_assertions) && !expect.checks(ASSERTIONS) {
        expect.always.push(ASSERTIONS);
    }
    for action in &actions.random {
        if !expect.sometimes.contains(&action.name) {
            expect.sometimes.push(action.name);
        }
    }
}

/// Adds the functions under the subject's `sometimes`, unless an expected violation could end the runs before they hold.
pub(crate) fn require_points(expect: &mut ExpectedProperties, metadata: &ProtocolMetadata) {
    for point in &metadata.required_points {
        if expect.violated.is_empty() && !expect.sometimes.contains(point) {
            expect.sometimes.push(point);
        }
    }
}
