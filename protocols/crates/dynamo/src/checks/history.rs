//! Checks of the guarantees that clients can observe in the request history.

use sim_core::history::{Operation, Outcome};
use sim_core::report::{Evidence, PropertyResult};
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use crate::{ClientOperation, ConsistencyLevel, OperationResult, Request, Siblings};

/// `no_stale_quorum_reads`: a read at `quorum` or `all` reflects every operation at those levels that completed before
/// the read began. The read returns their values, unless they were overwritten, and none of the values that they
/// replaced. The set of writes that clients observe therefore only grows over time.
#[derive(Clone, Copy, Default, Debug)]
pub struct NoStaleQuorumReads;

/// Returns the key and result of `operation` if it succeeded at level `quorum` or `all`.
fn at_quorum(operation: &Operation<Request, OperationResult>) -> Option<(Key, &OperationResult)> {
    match (&operation.request.ask, &operation.outcome) {
        (ClientOperation::Command { command, level }, Outcome::Ok(result))
            if *level >= ConsistencyLevel::Quorum =>
        {
            Some((command.key(), result))
        }
        _ => None,
    }
}

impl HistoryChecker<Request, OperationResult> for NoStaleQuorumReads {
    fn check(
        &mut self,
        history: &History<Request, OperationResult>,
        _: CheckLimits<'_>,
    ) -> PropertyResult {
        let mut ended: Vec<_> = history
            .operations()
            .iter()
            .filter(|operation| at_quorum(operation).is_some())
            .collect();
        ended.sort_by_key(|operation| operation.ended);
        let mut ended = ended.into_iter().peekable();
        let mut known: BTreeMap<Key, Siblings> = BTreeMap::new();
        for operation in history.operations() {
            while let Some(earlier) =
                ended.next_if(|earlier| earlier.ended < Some(operation.invoked))
            {
                if let Some((key, result)) = at_quorum(earlier) {
                    known.entry(key).or_default().merge(&result.copy);
                }
            }
            let read = at_quorum(operation).filter(|(_, result)| result.is_read);
            let Some((key, result)) = read else { continue };
            let Some(known) = known.get(&key) else { continue };
            if result.copy.subsumes(known) {
                continue;
            }
            let mut both = result.copy.clone();
            both.merge(known);
            if both != result.copy {
                let id = operation.id;
                return Evidence::wrong_reply(id, format!(
                    "{id} read `{:?}` from key {key:?}, although an earlier quorum operation had \
                     already observed `{known:?}`",
                    result.copy
                )).into();
            }
        }
        PropertyResult::Held
    }
}

/// `refused_has_no_effect`: the value of a refused write is never read.
#[derive(Clone, Copy, Default, Debug)]
pub struct NoReadsOfRejectedWrites;

impl HistoryChecker<Request, OperationResult> for NoReadsOfRejectedWrites {
    fn check(
        &mut self,
        history: &History<Request, OperationResult>,
        _: CheckLimits<'_>,
    ) -> PropertyResult {
        let (mut refused, mut written) = (BTreeMap::new(), BTreeSet::new());
        for operation in history.operations() {
            let ClientOperation::Command { command: Command::Put { key, value }, .. } =
                operation.request.ask
            else {
                continue;
            };
            match operation.outcome {
                Outcome::Refused => drop(refused.insert((key, value), operation.id)),
                _ => drop(written.insert((key, value))),
            }
        }
        refused.retain(|write, _| !written.contains(write));
        if refused.is_empty() {
            return PropertyResult::Held;
        }
        for operation in history.operations() {
            let (
                ClientOperation::Command { command: Command::Get { key }, .. },
                Outcome::Ok(result),
            ) = (operation.request.ask, &operation.outcome)
            else {
                continue;
            };
            for value in result.copy.values().values() {
                if let Some(write) = refused.get(&(key, *value)) {
                    let (id, value) = (operation.id, StoredValue::of(*value));
                    return Evidence::wrong_reply(
                        id,
                        format!(
                            "{id} read {key:?} = {value}, although the request that wrote \
                         this value ({write}) was refused"
                        ),
                    )
                    .with_requests([*write])
                    .into();
                }
            }
        }
        PropertyResult::Held
    }
}
