//! Defines a protocol that makes random choices, and enumerates every possible outcome of those choices. The
//! state-space explorer does the same for each handler call.

use std::collections::BTreeMap;

use sim_core::chance::Probability;
use sim_core::{Context, NodeId, Protocol};

use crate::common::*;

/// Flips a biased coin up to three times. If it lands heads within two flips, sends to two random peers. Otherwise
/// picks a colour.
fn flips(me: &mut TestNode, cx: &mut Context<TestNode>, _: Input) {
    let throws = (1..=3).find(|_| cx.chance(Probability::from_percent(30))).unwrap_or(4);
    me.memory.push(throws);
    if throws < 3 {
        let told = cx.sample(2);
        cx.multicast(told, throws);
    } else {
        let colour = cx.choose(3);
        cx.reached(["red", "green", "blue"][usize::try_from(colour).unwrap()]);
    }
}

/// Calls `handler` once for every possible combination of its random choices, and returns the effects of each call.
fn enumerate(mut handler: impl FnMut(&mut Context<TestNode>)) -> Vec<Vec<String>> {
    let mut outcomes = Vec::new();
    let mut picks: Vec<u64> = Vec::new();
    loop {
        let mut cx = Context::bare(NodeId(0), 4);
        cx.script(picks.clone());
        handler(&mut cx);
        outcomes.push(cx.effects().iter().map(|effect| format!("{effect:?}")).collect());
        // Advance the last choice that has an untried outcome, and reset the choices after it.
        let made = cx.choices();
        let Some(last) = made.iter().rposition(|choice| choice.picked + 1 < choice.of) else {
            return outcomes;
        };
        picks = made[..last].iter().map(|choice| choice.picked).collect();
        picks.push(made[last].picked + 1);
    }
}

#[test]
fn every_outcome_of_a_handler_is_enumerated_once() {
    let cluster = sim_core::protocol::Cluster::new(vec![flips as Handler; 4]);
    let outcomes = enumerate(|cx| TestNode::new(NodeId(0), &cluster).on_start(cx));
    let mut count: BTreeMap<String, u32> = BTreeMap::new();
    outcomes.iter().for_each(|effects| *count.entry(effects.join(", ")).or_default() += 1);
    // If the first heads comes on flip one or flip two, the node samples two of its three peers, which Floyd's
    // algorithm can do in 2 · 3 ways. If it comes on flip three or not at all, the node picks one of three colours.
    assert_eq!(outcomes.len(), 2 * 6 + 2 * 3);
    let expected = [
        ("-> {n1, n2} 1", 2),
        ("-> {n1, n2} 2", 2),
        ("-> {n1, n3} 1", 2),
        ("-> {n1, n3} 2", 2),
        ("-> {n2, n3} 1", 2),
        ("-> {n2, n3} 2", 2),
        ("reached blue", 2),
        ("reached green", 2),
        ("reached red", 2),
    ];
    assert_eq!(count, expected.map(|(outcome, count)| (outcome.to_owned(), count)).into());
}

#[test]
fn each_sample_is_equally_likely_among_all_ways_to_choose() {
    let outcomes = enumerate(|cx| {
        let told = cx.sample(2);
        cx.multicast(told, 0);
    });
    let mut count: BTreeMap<Vec<String>, u32> = BTreeMap::new();
    outcomes.into_iter().for_each(|outcome| *count.entry(outcome).or_default() += 1);
    assert_eq!(count.into_values().collect::<Vec<_>>(), [2, 2, 2], "of three sets");
}
