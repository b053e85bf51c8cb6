//! Tests the search on ordered links.

use sim_core::internal::explore::LinkOrder;

use super::*;

type Model = ExplorationModel<Node, SingleReplyClient<Node>>;

fn search_in(order: LinkOrder, model: Model) -> SearchResult {
    let exploration = Exploration::of(model).with_link_order(order);
    let go_on = |_: &_| ControlFlow::Continue(());
    exploration
        .run(&SearchLimits::default(), &SingleThreadedPool, go_on)
        .expect("the model is explorable")
}

/// Whether a process can receive exactly `sequence` when n0 sends 1, 2 and 3. If so, the run must replay.
fn can_receive(order: LinkOrder, budget: &StateSpaceBounds, sequence: &[u32]) -> bool {
    let make = || Model { budget: budget.clone(), ..asking(Behaviour::Write, 2, &[0, 0, 0]) };
    let invariant = || Box::new(ForbiddenSequenceInvariant(sequence.to_vec())) as _;
    let mut model = make();
    model.invariants.push(("forbidden", invariant()));
    let StopReason::Violated(example) = search_in(order, model).ending else { return false };
    assert_replays(make(), &example, invariant);
    true
}

#[test]
fn each_link_order_allows_exactly_its_sequences() {
    let none = StateSpaceBounds::default();
    let copy = StateSpaceBounds { copies: 1, ..none.clone() };
    let crash = StateSpaceBounds { crashes: 1, ..none.clone() };
    for (budget, sequence, expected) in [
        (&none, &[1, 2, 3][..], [true, true, true]),
        (&none, &[1, 3], [false, true, true]),
        (&none, &[2, 1], [false, false, true]),
        (&copy, &[1, 1, 2], [true, true, true]),
        (&copy, &[1, 2, 1], [false, false, true]),
        (&crash, &[3], [true, true, true]),
        (&crash, &[1, 3], [false, true, true]),
    ] {
        let orders = [LinkOrder::Fifo, LinkOrder::LossyFifo, LinkOrder::Any];
        assert_eq!(orders.map(|it| can_receive(it, budget, sequence)), expected, "{sequence:?}");
    }
}

#[test]
fn symmetry_reduction_loses_no_state_of_ordered_links() {
    let budget = StateSpaceBounds { crashes: 1, copies: 1, timers: vec![("RetryTimer".into(), 1)] };
    let make = || Model { budget: budget.clone(), ..asking(Behaviour::Write, 3, &[0, 0]) };
    for order in [LinkOrder::Fifo, LinkOrder::LossyFifo] {
        let reduced = search_in(order, Model { alike: |_, _, _| true, ..make() });
        assert_eq!(reduced.stand_for, search_in(order, make()).states);
        assert!(reduced.states < reduced.stand_for);
    }
}
