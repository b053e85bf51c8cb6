//! Tests each kind of Byzantine behaviour, using a cluster whose nodes broadcast consecutive numbers.

use crate::common::*;
use sim_core::check::Invariant;
use sim_core::internal::Simulation;
use sim_core::internal::adversary::{ByzantineAttack, ByzantineBehaviour};
use sim_core::internal::fault::{FaultCategory, FaultKind};
use sim_core::internal::plan::Plan;
use sim_core::{Context, MachineId, NodeId};

/// A handler that persists a record and broadcasts a number every 10 ms. The number combines the node's ID with a
/// counter: for example, 1003 is n1's third message. The handler also stores every number that it receives.
fn counts(me: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
    match input {
        Input::Start => cx.set_timer(1, ms(10)),
        Input::Timer(_) => {
            let count =
                me.found.len() as u64 + me.memory.iter().filter(|&&it| it == 0).count() as u64;
            me.memory.push(0);
            cx.persist(1);
            cx.broadcast(u64::from(me.me.0) * 1_000 + count + 1);
            cx.set_timer(1, ms(10));
        }
        Input::Message(from, message) => me.memory.push(u64::from(from.0) * 1_000_000 + message),
        Input::Request(..) | Input::Disk(_) => {}
    }
}

fn corrupt(how: ByzantineBehaviour, towards: Option<&[u32]>) -> FaultKind {
    let towards = towards.map(|nodes| nodes.iter().map(|&node| NodeId(node)).collect());
    FaultKind::Byzantine { machines: vec![MachineId(1)], attack: ByzantineAttack { how, towards } }
}

/// Returns an environment in which n1 is Byzantine from 25 ms to 65 ms.
fn byzantine_plan(how: ByzantineBehaviour, towards: Option<&[u32]>) -> Plan {
    with_fault(plan(3, ms(1), 100), 25, 65, corrupt(how, towards))
}

/// Returns the numbers that the given node received from n1, in order of arrival.
fn received(run: &TestSimulation, machine: u32) -> Vec<u64> {
    let memory = &run.process(MachineId(machine)).unwrap().memory;
    memory.iter().filter(|&&it| it / 1_000_000 == 1).map(|&it| it % 1_000_000).collect()
}

fn sent() -> Vec<u64> {
    (1_001..1_010).collect()
}

#[test]
fn a_mute_node_sends_nothing_to_its_targets_for_the_duration_of_the_fault() {
    let (run, log) =
        simulate(test_setup(1, &byzantine_plan(ByzantineBehaviour::Mute, None), counts));
    let left = [1_001, 1_002, 1_007, 1_008, 1_009];
    assert_eq!((received(&run, 0), received(&run, 2)), (left.to_vec(), left.to_vec()));
    assert_eq!(run.counters().faults[FaultCategory::Byzantine as usize], 1);
    assert!(log.has(
        "s1! forges [write 1, flush, timer 1 in 10ms] instead of \
                       [write 1, flush, -> * 1003, timer 1 in 10ms]"
    ));
    let (run, _) =
        simulate(test_setup(1, &byzantine_plan(ByzantineBehaviour::Mute, Some(&[2])), counts));
    assert_eq!((received(&run, 0), received(&run, 2)), (sent(), left.to_vec()));
}

#[test]
fn a_late_node_delays_its_messages_and_drops_none() {
    let (run, log) = simulate(test_setup(
        1,
        &byzantine_plan(ByzantineBehaviour::Late(ms(7)), Some(&[0])),
        counts,
    ));
    assert_eq!((received(&run, 0), received(&run, 2)), (sent(), sent()));
    assert_eq!(log.when("s0 <- s1 1003"), [38_000]);
    assert_eq!(log.when("s2 <- s1 1003"), [31_000]);
    assert_eq!(log.when("s0 <- s1 1007"), [71_000]);
}

#[test]
fn healing_the_network_does_not_end_byzantine_behaviour() {
    let healed =
        with_permanent(byzantine_plan(ByzantineBehaviour::Late(ms(7)), None), 27, FaultKind::Heal);
    let log = log_of(1, &healed, counts);
    assert_eq!(log.when("s0 <- s1 1003"), [38_000]);
}

#[test]
fn a_replaying_node_repeats_only_messages_that_it_has_sent() {
    let (run, _) =
        simulate(test_setup(1, &byzantine_plan(ByzantineBehaviour::Replay, None), counts));
    let received = received(&run, 0);
    assert!(received.len() > sent().len(), "{received:?}");
    for (place, message) in received.iter().enumerate() {
        let first = received.iter().position(|other| other == message).unwrap();
        assert!(sent().contains(message) && first <= place);
    }
    assert!(sent().iter().all(|message| received.contains(message)), "nothing is missing");
}

#[test]
fn an_equivocating_node_sends_an_older_message_to_some_nodes() {
    let (run, _) =
        simulate(test_setup(3, &byzantine_plan(ByzantineBehaviour::Equivocate, None), counts));
    let (one, other) = (received(&run, 0), received(&run, 2));
    assert_ne!(one, other);
    assert_eq!((one.len(), other.len()), (9, 9), "each node receives one message at a time");
    assert!(one.iter().chain(&other).all(|message| sent().contains(message)));
}

#[test]
fn the_forgeries_of_a_protocol_are_chosen_by_name() {
    let mut setup =
        test_setup(1, &byzantine_plan(ByzantineBehaviour::Forge("more"), Some(&[2])), counts);
    setup.forgeries = vec![("less", |_, it| Some(it - 1)), ("more", |_, it| Some(it + 500))];
    let (run, _) = simulate(setup);
    assert_eq!(received(&run, 0), sent());
    assert_eq!(received(&run, 2)[2..6], [1_503, 1_504, 1_505, 1_506]);
    // If several forgery functions are configured, an equivocating node uses the first.
    let mut setup =
        test_setup(1, &byzantine_plan(ByzantineBehaviour::Equivocate, Some(&[2])), counts);
    setup.forgeries = vec![("less", |_, it| Some(it - 1)), ("more", |_, it| Some(it + 500))];
    assert_eq!(received(&simulate(setup).0, 2)[2..6], [1_002, 1_003, 1_004, 1_005]);
}

#[test]
fn a_parroting_node_sends_the_messages_of_others_under_its_own_name() {
    let (run, _) =
        simulate(test_setup(1, &byzantine_plan(ByzantineBehaviour::Parrot, None), counts));
    let foreign: Vec<u64> = received(&run, 0).into_iter().filter(|it| it / 1_000 != 1).collect();
    assert!(!foreign.is_empty());
    assert!(foreign.iter().all(|&it| it < 1_000 || it / 1_000 == 2), "of n0 and n2: {foreign:?}");
}

#[test]
fn a_twin_starts_and_stops_and_both_processes_send_under_one_name() {
    let (run, log) =
        simulate(test_setup(1, &byzantine_plan(ByzantineBehaviour::Twins, None), counts));
    assert_eq!(run.plan().twins, [NodeId(1)]);
    assert_eq!(log.when("s3! starts"), [25_000]);
    assert_eq!(log.when("s3! crashes"), [65_000]);
    assert_eq!(log.when("s0 <- s3 1001"), [36_000]);
    let mut expected = sent();
    expected.extend([1_001, 1_002, 1_003]);
    let mut received = received(&run, 0);
    expected.sort_unstable();
    received.sort_unstable();
    assert_eq!(received, expected);
}

#[test]
fn a_node_with_amnesia_restarts_with_an_empty_disk() {
    let mut plan = byzantine_plan(ByzantineBehaviour::Amnesia, None);
    plan = with_fault(plan, 45, 46, crash(1));
    let (run, log) = simulate(test_setup(1, &plan, counts));
    assert_eq!(log.when("s1! restarts"), [25_000, 46_000]);
    assert_eq!(received(&run, 0)[..4], [1_001, 1_002, 1_001, 1_001], "twice from the beginning");
    // Once the fault has ended, the disk survives crashes again.
    let (run, _) = simulate(test_setup(1, &with_fault(plan, 85, 86, crash(1)), counts));
    assert_eq!(run.process(MachineId(1)).unwrap().found.len(), 3);
}

/// An invariant that records which nodes are reported as Byzantine. It fails if it is later asked to check a step taken
/// by one of these nodes.
#[derive(Default)]
struct NoByzantineSteps(Vec<NodeId>, std::rc::Rc<std::cell::RefCell<Vec<NodeId>>>);

impl Invariant<TestNode> for NoByzantineSteps {
    fn observe(&mut self, step: &sim_core::check::Step<'_, TestNode>) -> Result<(), String> {
        if self.0.contains(&step.node) {
            return Err(format!("a step of {} was checked", step.node));
        }
        Ok(())
    }

    fn corrupted(&mut self, node: NodeId) {
        self.0.push(node);
        self.1.borrow_mut().push(node);
    }
}

#[test]
fn steps_of_byzantine_nodes_are_not_checked_and_invariants_are_told_once() {
    let again = with_fault(
        byzantine_plan(ByzantineBehaviour::Twins, None),
        70,
        90,
        corrupt(ByzantineBehaviour::Mute, None),
    );
    let mut setup = test_setup(1, &again, counts);
    let told = std::rc::Rc::default();
    setup
        .invariants
        .push(("honesty", Box::new(NoByzantineSteps(Vec::new(), std::rc::Rc::clone(&told)))));
    let mut run = Simulation::new(setup);
    run.run();
    assert_eq!(run.violation(), None);
    assert_eq!(*told.borrow(), [NodeId(1)]);
}

#[test]
fn byzantine_behaviour_changes_no_draw_of_other_nodes_and_faults() {
    /// Broadcasts random numbers.
    fn draws(_: &mut TestNode, cx: &mut Context<TestNode>, input: Input) {
        if let Input::Start | Input::Timer(_) = input {
            let drawn = cx.choose(1_000_000);
            cx.broadcast(drawn);
            cx.set_timer(1, ms(1)..=ms(10));
        }
    }
    let base = plan(3, ms(1), 200);
    let replays = with_permanent(base.clone(), 20, corrupt(ByzantineBehaviour::Replay, None));
    let both = with_permanent(replays.clone(), 60, corrupt(ByzantineBehaviour::Mute, Some(&[2])));
    let (calm, one, two) =
        (log_of(7, &base, draws), log_of(7, &replays, draws), log_of(7, &both, draws));
    for machine in ["s0: ->", "s2: ->"] {
        assert_eq!(calm.timed(machine), one.timed(machine));
        assert_eq!(calm.timed(machine), two.timed(machine));
    }
    // The second fault only suppresses messages from n1 to n2, so n0 receives the same replayed messages in both runs.
    let to_n0 = |log: &EventLog| log.timed("s0 <- s1");
    assert_eq!(to_n0(&one), to_n0(&two));
    assert!(to_n0(&one).len() > to_n0(&calm).len());
}
