//! The quantities that a sweep can measure.

use sim_core::history::Outcome;
use sim_protocol_parts::prelude::*;

use super::operations::Reply;
use super::{Broker, ReplicatedLogNode, ReplicatedLogSubject};

pub(super) const QUANTITIES: &[MetricDefinition<ReplicatedLogSubject>] = &[MetricDefinition {
    name: "lost",
    about: "the share of acknowledged records that are missing from the last leader's log at the \
     end of the run",
    gauge: MeasurementFn::Share(lost),
}];

fn lost(run: &RunOf<ReplicatedLogSubject>) -> (u64, u64) {
    let brokers = run.processes().filter_map(|process| match process {
        ReplicatedLogNode::Broker(broker) => Some(broker),
        _ => None,
    });
    let leaders = brokers.filter(|broker| broker.is_leader());
    let Some(leader) = leaders.max_by_key(|broker: &&Broker| broker.state().epoch) else {
        return (0, 0);
    };
    let operations = run.history().operations().iter();
    operations.fold((0, 0), |(lost, all), operation| match operation.outcome {
        Outcome::Ok(Reply::Offset(offset)) => {
            let record = leader.log().get(offset);
            let is_kept = record.is_some_and(|record| record.id == operation.id);
            (lost + u64::from(!is_kept), all + 1)
        }
        _ => (lost, all),
    })
}
