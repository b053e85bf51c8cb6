//! Checks the history for causal consistency and the four session guarantees, using [the engine's
//! checker](sim_core::internal::check::consistency).
//!
//! That checker supports only single-valued registers. A read that returns several concurrent values is therefore
//! treated as if it had returned only the newest value. This is sound because every write has a later timestamp than
//! its dependencies.

use sim_core::history::Outcome;
use sim_core::internal::check::consistency::{
    Access, CommitStatus, ConsistencyModel, Finding, RequiredOrder, TransactionHistory, Verdict,
};
use sim_core::report::{Evidence, PropertyResult, ReasonKind};
use sim_protocol_parts::client::ReadWriteRequest;
use sim_protocol_parts::prelude::*;

use super::{OperationResult, Request};

/// Returns a history checker for the given consistency level.
pub(super) fn checker_for(
    level: ConsistencyModel,
) -> Box<dyn HistoryChecker<Request, OperationResult>> {
    Box::new(ConsistencyChecker(level))
}

/// Checks a history against one consistency level.
struct ConsistencyChecker(ConsistencyModel);

impl HistoryChecker<Request, OperationResult> for ConsistencyChecker {
    fn check(
        &mut self,
        history: &History<Request, OperationResult>,
        _: CheckLimits<'_>,
    ) -> PropertyResult {
        let operations = history.operations();
        // Index the operations by client and request number. Request numbers increase, so each insertion is a cheap
        // append.
        let mut indices: SortedMap<ClientId, SortedMap<u32, u32>> = SortedMap::new();
        for (operation, index) in operations.iter().zip(0..) {
            indices.entry(operation.id.client).or_default().insert(operation.id.number, index);
        }
        let mut transactions = TransactionHistory::default();
        for (operation, index) in operations.iter().zip(0..) {
            let command = operation.request.command;
            let (fate, result) = match &operation.outcome {
                Outcome::Ok(result) => (CommitStatus::Committed, Some(result)),
                Outcome::Refused => (CommitStatus::Undone, None),
                Outcome::Unknown => (CommitStatus::Unknown, None),
            };
            let access = command.key().map(|key| match command.is_read() {
                // Use the operation's index as the written value, so that every write and deletion has a unique value.
                false => Access::Write { object: key.0, value: index },
                true => {
                    let newest = result.and_then(|result| result.newest);
                    let value =
                        newest.and_then(|id| indices.get(&id.client)?.get(&id.number).copied());
                    Access::Read { object: key.0, value }
                }
            });
            let returned = operation.ended.map_or(u64::MAX, |ended| ended.order);
            let (session, open) = (operation.id.client.0, operation.invoked.order..returned);
            transactions.add(session, fate, open, access.as_slice());
        }
        // Pass a search budget of zero. The checker can verify these consistency levels directly, without searching
        // through possible orderings of the operations.
        match transactions.check_keeping(self.0, RequiredOrder::Sessions, 0) {
            Verdict::Holds => PropertyResult::Held,
            Verdict::Violated(finding) => explain(history, &finding).into(),
            Verdict::Exhausted => {
                PropertyResult::not_checked(ReasonKind::CheckerBudget, "the history is too long")
            }
            Verdict::Unknown(why) => PropertyResult::not_checked(ReasonKind::Precondition, why),
        }
    }
}

/// Describes an anomaly and the operations that demonstrate it.
fn explain(history: &History<Request, OperationResult>, finding: &Finding) -> Evidence {
    let mut operations = finding.among.iter().map(|&index| {
        let operation = &history.operations()[index as usize];
        let (id, command) = (operation.id, operation.request.command);
        format!("{id} {command:?}: {}", operation.outcome)
    });
    let text = format!("{}: {}", finding.anomaly, operations.join("; "));
    let requests = finding.among.iter().map(|&index| history.operations()[index as usize].id);
    Evidence::anomaly(finding.anomaly.to_string(), text).with_requests(requests)
}

#[cfg(test)]
mod tests {
    use sim_core::check::Invariant as _;
    use sim_core::internal::rng::RngKey;
    use sim_core::protocol::{Destination, Effect};
    use sim_core::{ClientId, Context, NodeId, Protocol as _, Time};

    use super::super::testing::{node, parsed};
    use super::super::{CausalMemoryNode, CausalPast, CausalVisibility, Flaw, Message};
    use super::*;
    use sim_protocol_parts::client::Session as _;
    use sim_protocol_parts::testing::step;

    /// Simulates three nodes with one client each. Messages arrive in random order, and clients occasionally switch
    /// nodes. Returns the results of the invariant and of the history checker.
    fn check_run(seed: u64, flaw: Option<Flaw>) -> (Result<(), String>, PropertyResult) {
        let mut draw = RngKey::new(seed).draw();
        let mut below =
            |all: usize| usize::try_from(draw.below(all as u64)).expect("the number is small");
        let mut nodes = [0, 1, 2].map(|me| node(me, flaw));
        let mut clients: [CausalPast; 3] = Default::default();
        let mut asked = [None; 3];
        let mut in_flight: Vec<(NodeId, usize, Message)> = Vec::new();
        let (mut causes, mut invariant_result) = (CausalVisibility::default(), Ok(()));
        let mut history = History::<Request, OperationResult>::default();
        for number in 1..100 {
            let client = below(3);
            let is_free = asked[client].is_none();
            let (to, mut cx): (usize, Context<CausalMemoryNode>) = if is_free && below(4) > 0 {
                let to = if below(8) == 0 { below(3) } else { client };
                let key = ["x", "y"][below(2)];
                let command = match below(4) {
                    0 => parsed(&format!("put {key} {number}")),
                    _ => parsed(&format!("get {key}")),
                };
                let id = RequestId { client: ClientId(client as u32), number };
                let request = clients[client].ask(&command);
                history.invoke(id, request.clone(), Time::ZERO);
                asked[client] = Some(command);
                let mut cx = Context::bare(nodes[to].me, 3);
                nodes[to].on_request(&mut cx, id, request);
                (to, cx)
            } else if in_flight.is_empty() {
                continue;
            } else {
                let (from, to, message) = in_flight.swap_remove(below(in_flight.len()));
                let mut cx = Context::bare(nodes[to].me, 3);
                nodes[to].on_message(&mut cx, from, message);
                (to, cx)
            };
            let effects = cx.take_effects();
            let observed = causes.observe(&step(to as u32, &nodes[to], &effects));
            invariant_result = invariant_result.and(observed);
            for effect in effects {
                match effect {
                    Effect::Send { to: Destination::Others, message } => {
                        let others = (0..3).filter(|other| *other != to);
                        in_flight
                            .extend(others.map(|other| (nodes[to].me, other, message.clone())));
                    }
                    Effect::Send { to: Destination::One(other), message } => {
                        in_flight.push((nodes[to].me, other.index(), message));
                    }
                    Effect::Reply { request, reply } => {
                        let client = request.client.index();
                        let command =
                            asked[client].take().expect("the client has a request in progress");
                        let result = clients[client].hear(&command, reply);
                        history.complete(request.client, Outcome::Ok(result), Time::ZERO);
                    }
                    _ => {}
                }
            }
        }
        (
            invariant_result,
            checker_for(ConsistencyModel::Causal).check(&history, CheckLimits::default()),
        )
    }

    /// Returns three counts: the runs in which the invariant finds a violation, the runs in which the history checker
    /// does, and the runs in which both do.
    fn found(runs: u64, flaw: Option<Flaw>) -> [usize; 3] {
        let runs: Vec<_> = (0..runs).map(|seed| check_run(seed, flaw)).collect();
        let found = runs.iter().map(|(invariant_result, history)| {
            [invariant_result.is_err(), *history != PropertyResult::Held]
        });
        let count = |is: fn(&[bool; 2]) -> bool| found.clone().filter(is).count();
        [count(|run| run[0]), count(|run| run[1]), count(|run| run[0] && run[1])]
    }

    #[test]
    fn the_invariant_and_the_history_checker_complement_each_other() {
        assert_eq!(found(200, None), [0; 3]);
        let [_, noticed, both] = found(200, Some(Flaw::AppliesBeforeDependencies));
        assert!(noticed > 5 && both == noticed, "{noticed} runs, {both} of them found");
        // Only the invariant detects this flaw. It never shows up in the history, because a client that has seen a
        // write waits for that write's dependencies.
        let [found_by_invariant, noticed, _] = found(200, Some(Flaw::FifoOrderOnly));
        assert!(found_by_invariant > 5 && noticed == 0, "{found_by_invariant}, {noticed}");
        // The invariant misses this flaw, because it trusts the dependencies that a write declares.
        let [found_by_invariant, noticed, _] = found(400, Some(Flaw::NoCrossKeyDependencies));
        assert!(found_by_invariant == 0 && noticed > 0, "{found_by_invariant}, {noticed}");
    }
}
