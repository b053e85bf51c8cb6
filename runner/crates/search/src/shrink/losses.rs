//! Replaces a schedule's individual message drops with an equivalent partition or cut link. A single fault is easier to
//! understand than a list of drops, and it keeps working if the protocol's messages change.

use sim_core::internal::decide::PacketHeader;
use sim_core::internal::plan::Endpoint;
use sim_core::internal::schedule::{ScheduledDecision, ScheduledDelivery};
use sim_core::{Duration, Time};
use sim_run::choices::variation::RunVariation;
use sim_scenario::schedule_entry::as_node;

use super::draft::CandidateScenario;
use super::search::Shrinker;

/// A fault is only introduced if it replaces at least this many message drops.
const MIN_LOSSES: usize = 3;
/// The largest cluster for which all possible partitions are tried.
const MAX_NODES: usize = 7;

/// A node-to-node message that is dropped by an entry in the scenario's schedule.
struct LostMessage {
    /// The index of the schedule entry that drops the message.
    entry: usize,
    from: String,
    to: String,
    at: Time,
}

/// Tries to replace scheduled message drops with a single partition or cut link, and returns whether it succeeded.
pub(super) fn replace_by_fault(search: &mut Shrinker<'_>) -> bool {
    let best = search.best.clone();
    let (losses, nodes) = (losses(search, &best), best.nodes());
    let mut candidates = Vec::new();
    // Enumerate the ways to split the nodes into two groups, using a bit mask for the first group. The last node is
    // always in the second group, so that no split is tried twice.
    let sides = if nodes.len() <= MAX_NODES { 1_usize << nodes.len().saturating_sub(1) } else { 0 };
    for side in 1..sides {
        let is_inside = |name: &str| {
            nodes.iter().position(|node| node == name).is_some_and(|place| side >> place & 1 == 1)
        };
        let (inside, outside): (Vec<&str>, Vec<&str>) =
            nodes.iter().map(String::as_str).partition(|node| is_inside(node));
        let fault = ("partition", format!("{} | {}", inside.join(","), outside.join(",")));
        let crosses = |loss: &LostMessage| is_inside(&loss.from) != is_inside(&loss.to);
        candidates.extend(replaced(&best, &losses, fault, crosses));
    }
    for (from, to) in nodes.iter().flat_map(|from| nodes.iter().map(move |to| (from, to))) {
        let fault = ("cut", format!("{from} -> {to}"));
        candidates
            .extend(replaced(&best, &losses, fault, |loss| loss.from == *from && loss.to == *to));
    }
    candidates.sort_by_key(|draft| draft.list("schedule").len());
    search.first_of(search.seeds, &candidates).is_some()
}

/// Returns the messages that the schedule drops, in chronological order.
fn losses(search: &Shrinker<'_>, draft: &CandidateScenario) -> Vec<LostMessage> {
    let schedule = draft.list("schedule");
    if schedule.iter().filter(|entry| entry.get("drop").is_some()).count() < MIN_LOSSES {
        return Vec::new();
    }
    let Some(scenario) = search.oracle.load(draft) else { return Vec::new() };
    let nodes = draft.nodes();
    let name = |place: Endpoint| match place {
        Endpoint::Machine(machine) => nodes.get(machine.index()).cloned(),
        Endpoint::Client(_) => None,
    };
    let decisions = scenario.decisions(draft.seed, &RunVariation::default());
    let losses = decisions.iter().filter_map(|decision| {
        let ScheduledDecision::Message {
            sent: PacketHeader { from, to, .. },
            delivery: ScheduledDelivery::Lost,
            ..
        } = decision.chosen
        else {
            return None;
        };
        let (key, message) = scenario.entry(&decision.chosen).into_iter().next()?;
        let entry = schedule.iter().position(|entry| {
            entry.get(key).and_then(|value| value.text()).is_some_and(|value| value == message)
        })?;
        Some(LostMessage { entry, from: name(from)?, to: name(to)?, at: decision.time })
    });
    losses.collect()
}

/// Returns a copy of the scenario with `fault` added, and without the scheduled message drops that the fault makes
/// redundant. Returns `None` if the fault would replace too few drops.
fn replaced(
    draft: &CandidateScenario,
    losses: &[LostMessage],
    fault: (&'static str, String),
    is_caused: impl Fn(&LostMessage) -> bool,
) -> Option<CandidateScenario> {
    let caused: Vec<&LostMessage> = losses.iter().filter(|loss| is_caused(loss)).collect();
    let (first, last) = (caused.first()?, caused.get(MIN_LOSSES - 1..)?.last()?);
    let time = |at: Time| at.since(Time::ZERO).to_string();
    let until = last.at.saturating_add(Duration::from_micros(1));
    let mut faults = draft.list("faults").to_vec();
    faults.push(as_node(&[fault, ("at", time(first.at)), ("until", time(until))]));
    let entries = draft.list("schedule").iter().enumerate();
    let kept = entries.filter(|(entry, _)| caused.iter().all(|loss| loss.entry != *entry));
    let schedule = kept.map(|(_, entry)| entry.clone()).collect();
    Some(draft.with_list("faults", faults).with_list("schedule", schedule))
}

#[cfg(test)]
mod tests {
    use super::super::testing::with_search;
    use super::*;

    /// A scenario in which both halves of the cluster elect a leader, because vote requests between them are dropped.
    const HALVES: &str = "\
protocol: raft
nodes: [A, B, C, D]
config: { flaw: half_counts_as_majority, election_timeout: 300ms }
network: { latency: 10ms }
schedule:
  - { choice: A Election#1, is: 100ms }
  - { choice: C Election#1, is: 105ms }
  - { message: A -> C RequestVote#1, drop: true }
  - { message: A -> D RequestVote#1, drop: true }
  - { message: C -> A RequestVote#1, drop: true }
  - { message: C -> B RequestVote#1, drop: true }
run: { for: 200ms, seeds: 0..1 }
expect: { always: [one_leader_per_term] }
";

    #[test]
    fn messages_that_are_lost_between_two_sides_become_a_partition() {
        let text = with_search(HALVES, |search| {
            assert!(replace_by_fault(search));
            search.best.text()
        });
        assert!(text.contains("partition: A,B | C,D") && !text.contains("drop"), "{text}");
    }
}
