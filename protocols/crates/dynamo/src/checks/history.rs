//! Properties of the history: the guarantees to clients.

use sim_core::history::{Operation, Outcome};
use sim_protocol_parts::kv::Command;
use sim_protocol_parts::prelude::*;

use crate::{Ask, Level, Request, Siblings, Told};

/// `up_to_date`: a read at `quorum` or `all` covers every operation at these levels that had ended before it began: it shows
/// their values, and none that they replaced. So the copies that clients see only grow, in the order of time.
#[derive(Clone, Copy, Default, Debug)]
pub struct UpToDate;

/// The key of an operation that at least a quorum took part in, with its result.
fn at_quorum(operation: &Operation<Request, Told>) -> Option<(Key, &Told)> {
    match (&operation.asked.ask, &operation.outcome) {
        (Ask::Command { command, level }, Outcome::Ok(told)) if *level >= Level::Quorum => {
            Some((command.key(), told))
        }
        _ => None,
    }
}

impl Judge<Request, Told> for UpToDate {
    fn judge(&mut self, history: &History<Request, Told>) -> Judgement {
        let mut ended: Vec<_> =
            history.operations().iter().filter(|it| at_quorum(it).is_some()).collect();
        ended.sort_by_key(|operation| operation.ended);
        let mut ended = ended.into_iter().peekable();
        let mut known: BTreeMap<Key, Siblings> = BTreeMap::new();
        for operation in history.operations() {
            while let Some(earlier) = ended.next_if(|it| it.ended < Some(operation.invoked)) {
                if let Some((key, told)) = at_quorum(earlier) {
                    known.entry(key).or_default().merge(&told.copy);
                }
            }
            let read = at_quorum(operation).filter(|(_, told)| told.is_read);
            let Some((key, told)) = read else { continue };
            let Some(known) = known.get(&key) else { continue };
            let mut both = told.copy.clone();
            both.merge(known);
            if both != told.copy {
                let id = operation.id;
                return Judgement::Violated(format!(
                    "{id} read `{:?}` from key {key:?}, although an earlier quorum operation had \
                     already observed `{known:?}`",
                    told.copy
                ));
            }
        }
        Judgement::Holds
    }
}

/// `refused_has_no_effect`: the value of a refused write is never read.
#[derive(Clone, Copy, Default, Debug)]
pub struct RefusedHasNoEffect;

impl Judge<Request, Told> for RefusedHasNoEffect {
    fn judge(&mut self, history: &History<Request, Told>) -> Judgement {
        let (mut refused, mut written) = (BTreeMap::new(), BTreeSet::new());
        for operation in history.operations() {
            let Ask::Command { command: Command::Put { key, value }, .. } = operation.asked.ask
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
            return Judgement::Holds;
        }
        for operation in history.operations() {
            let (Ask::Command { command: Command::Get { key }, .. }, Outcome::Ok(told)) =
                (operation.asked.ask, &operation.outcome)
            else {
                continue;
            };
            for value in told.copy.values().values() {
                if let Some(write) = refused.get(&(key, *value)) {
                    let id = operation.id;
                    return Judgement::Violated(format!(
                        "{id} read {key:?} = {value}, although the request that wrote \
                         this value ({write}) was refused"
                    ));
                }
            }
        }
        Judgement::Holds
    }
}
