use sim_core::check::linearizable::{self, Model};
use sim_core::history::Outcome;
use sim_core::internal::rng::RngKey;
use sim_core::report::{FailureKind, PropertyResult};

use super::*;
use crate::testing::{request, sequential_history};

fn verdict(script: &str) -> String {
    match linearizable().check(&sequential_history(&OPERATIONS, script), CheckLimits::default()) {
        PropertyResult::Held => "held".into(),
        PropertyResult::Violated(evidence) => match evidence.kind {
            FailureKind::Anomaly(name) => name.to_string(),
            _ => "wrong reply".into(),
        },
        _ => "not checked".into(),
    }
}

#[test]
fn each_anomaly_has_its_name() {
    for (script, expected) in [
        ("append x 1 => ?; append x 2 => [2]; read y => []; read x => [2 1]", "held"),
        ("append x 1 => refused; append x 1 => [1]; append y 1 => [1]", "held"),
        ("append x 1 => [1]; read x => []", "stale read"),
        ("append x 1 => [1]; append x 2 => [2]", "lost write"),
        ("append x 1 => ?; append x 2 => [1 2]; read x => [2 1]", "incompatible order"),
        ("append x 1 => [1 1]", "duplicate write"),
        ("append x 1 => refused; read x => [1]", "aborted read"),
        ("read x => [1]; append x 1 => [1]", "garbage read"),
        ("append x 1 => []", "wrong reply"),
        ("append x 1 => [1]; append x 1 => [1 1]", "not checked"),
        ("append x 1 => [1]; append x 1 => [1 1]; read y => [1]", "garbage read"),
    ] {
        assert_eq!(verdict(script), expected, "{script}");
    }
}

#[test]
fn an_append_does_not_count_as_observing_itself() {
    for (script, observed) in [
        ("append x 1 => [1]; append y 2 => [2]", 0),
        ("append x 1 => [1]; append x 2 => [1 2]", 1),
        ("append x 1 => [1]; append x 2 => [1 2]; read x => [1 2]", 2),
    ] {
        let (mut checker, history) = (linearizable(), sequential_history(&OPERATIONS, script));
        assert_eq!(checker.check(&history, CheckLimits::default()), PropertyResult::Held);
        let counts =
            checker.verified(&history).map(|it| (it.acknowledged_writes, it.observed_writes));
        assert_eq!(counts, Some((2, observed)), "{script}");
    }
}

struct ListModel;

impl Model for ListModel {
    type Operation = Command;
    type Result = List;
    type Key = Key;
    type State = List;

    fn key(command: &Command) -> Key {
        command.key
    }

    fn initial(_: &Key) -> List {
        List::default()
    }

    fn apply(list: &List, command: &Command) -> (List, List) {
        let list = command.element.map_or_else(|| list.clone(), |element| list.with(element));
        (list.clone(), list)
    }
}

/// Lets three clients use a store that sometimes reverts to an old state, repeats a request, or wrongly refuses one.
fn random_history(rng: &mut KeyedRng) -> History<Command, List> {
    let (mut history, mut states) = (History::default(), vec![List::default()]);
    let mut replies = [None, None, None];
    for number in 1..=24 {
        let client = ClientId(below(3, rng));
        let Some(open) = history.open(client) else {
            let element = (rng.below(3) > 0).then_some(number.into());
            history.invoke(
                RequestId { client, number },
                Command { key: Key(0), element },
                Time::ZERO,
            );
            continue;
        };
        if let Some(reply) = replies[client.index()].take().filter(|_| rng.below(20) > 0) {
            let outcome = match rng.below(20) {
                0 => Outcome::Refused,
                1..5 => Outcome::Unknown,
                _ => Outcome::Ok(reply),
            };
            history.complete(client, outcome, Time::ZERO);
        } else {
            let age = if rng.below(4) == 0 { below(4, rng) as usize } else { 0 };
            let state = &states[states.len().saturating_sub(age + 1)];
            let (state, reply) = ListModel::apply(state, &open.request);
            states.extend(open.request.element.map(|_| state));
            replies[client.index()] = Some(reply);
        }
    }
    history
}

#[test]
fn the_checker_agrees_with_a_search_of_all_orders() {
    let mut held = 0;
    for seed in 0..1_000 {
        let history = random_history(&mut RngKey::new(1).about(seed).draw());
        let [quick, searched] =
            [linearizable(), linearizable::judge::<ListModel>()].map(|mut checker| {
                checker.check(&history, CheckLimits::default()) == PropertyResult::Held
            });
        assert_eq!(quick, searched, "{history:#?}");
        held += u32::from(quick);
    }
    assert!((200..800).contains(&held), "both verdicts must be common, but {held} held");
}

#[test]
fn lists_stay_short_in_a_long_run() {
    let (mut lists, mut rng) = (Lists::default(), RngKey::new(1).draw());
    let limits = ArgumentLimits { keys: 1, nodes: 1 };
    let appends = (1..=1_000).map(|number| draw(0, limits, request(number), &mut rng));
    assert_eq!(appends.map(|append| lists.apply(&append).elements().len()).max(), Some(64));
}
