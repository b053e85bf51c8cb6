//! Looks up the requests that show a violation, which tell the shrinker what to keep.

use std::collections::BTreeSet;

use sim_core::internal::engine::Simulator;
use sim_core::{RequestId, Time};

use crate::choices::explicit::GeneratedOperation;

/// A request that shows a violation.
#[non_exhaustive]
#[derive(Clone, Debug)]
pub struct Offender {
    /// The request, as a line of a script.
    pub request: GeneratedOperation,
    /// When its client got the result or gave up.
    pub ended: Option<Time>,
}

/// Returns the operations of the history that have one of these IDs.
pub(crate) fn look_up(simulation: &dyn Simulator, ids: &[RequestId]) -> Vec<Offender> {
    let (ids, mut offenders) = (BTreeSet::from_iter(ids), Vec::new());
    simulation.operations(&mut |operation| {
        if ids.contains(&operation.id) {
            let request = GeneratedOperation {
                at: operation.arrived,
                by: operation.id.client.to_string(),
                what: format!("{:?}", operation.request),
            };
            offenders.push(Offender { request, ended: operation.ended.map(|it| it.time) });
        }
    });
    offenders
}
