//! Finds a program that declines every `cas`. Such a store is linearizable, because a refused operation has no effect.
//!
//! This cannot be a part of the checker, whose history does not tell a declined condition from any other refusal.

use std::collections::BTreeMap;

use sim_core::client::ErrorReply;
use sim_core::history::{HistoryTimestamp, Outcome, Value};
use sim_core::internal::engine::Simulator;

/// The number of needless refusals that concurrent writes do not explain.
const NEEDLESS_REFUSALS: usize = 3;

enum Request {
    Write { key: u64, value: u64 },
    Cas { key: u64, expected: u64 },
}

/// Decodes an operation, whose argument a program's history has as the JSON that Maelstrom would record.
fn request(run: &dyn Simulator, index: usize) -> Option<Request> {
    let operation = run.reading(index)?;
    let Value::Name(argument) = &operation.given else { return None };
    match operation.function {
        "write" => {
            let (key, value) = serde_json::from_str(argument).ok()?;
            Some(Request::Write { key, value })
        }
        "cas" => {
            let (key, [expected, _]): (u64, [u64; 2]) = serde_json::from_str(argument).ok()?;
            Some(Request::Cas { key, expected })
        }
        _ => None,
    }
}

/// Whether `cas` never succeeded or stopped succeeding, although several of the declined ones expected the last value that
/// was written.
pub(crate) fn declines_every_cas(run: &dyn Simulator) -> bool {
    let mut spans: Vec<(HistoryTimestamp, Option<HistoryTimestamp>)> = Vec::new();
    let mut declined = Vec::new();
    let mut has_reply = Vec::new();
    run.operations(&mut |operation| {
        declined.extend((operation.error == Some(&ErrorReply::Declined)).then_some(spans.len()));
        has_reply.push(matches!(operation.outcome, Outcome::Ok(_)));
        spans.push((operation.invoked, operation.ended));
    });
    if declined.len() < NEEDLESS_REFUSALS {
        return false;
    }
    let (mut written, mut has_succeeded) = (BTreeMap::new(), false);
    let mut refusals = Vec::new();
    for (index, (invoked, ended)) in spans.iter().enumerate() {
        match request(run, index) {
            Some(Request::Write { key, value }) if has_reply[index] => {
                written.insert((key, *ended), value);
            }
            Some(Request::Cas { .. }) if has_reply[index] => {
                has_succeeded = true;
                written.clear();
                refusals.clear();
            }
            Some(Request::Cas { key, expected }) if declined.binary_search(&index).is_ok() => {
                let last = written.range((key, None)..(key, Some(*invoked))).next_back();
                refusals.extend(last.filter(|(_, value)| **value == expected).map(|_| index));
            }
            _ => {}
        }
    }
    if !has_succeeded {
        return refusals.len() >= NEEDLESS_REFUSALS;
    }
    // The program has shown that it can do it, so only refusals that no concurrent write explains count.
    let is_alone = |index: &&usize| {
        let neighbours = &spans[index.saturating_sub(1)..spans.len().min(**index + 2)];
        neighbours.windows(2).all(|pair| pair[0].1.is_some_and(|end| end <= pair[1].0))
    };
    refusals.iter().filter(is_alone).count() >= 2 * NEEDLESS_REFUSALS
}
