//! Parses histories from a compact notation.

use super::*;

/// Parses a history with one operation per line, such as `1..4 c2 cas x 1 2 yes`. A line gives the start and end time
/// in milliseconds, the client, the request and the outcome. The outcome is `ok`, a value, `nil`, `yes`, `no`,
/// `refused` or `?`. A `?` means that the outcome is unknown, in which case the end time may be omitted.
pub(crate) fn history(text: &str) -> History<Request, Reply> {
    let mut events = Vec::new();
    let lines = text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>());
    for words in lines.filter(|words| !words.is_empty()) {
        let (from, to) = words[0].split_once("..").expect("an interval");
        let client = ClientId(number(&words[1][1..]) as u32 - 1);
        let key = words[3].chars().next().expect("a key");
        let (asked, reply) = match (words[2], &words[4..]) {
            ("put", [value, reply]) => (Request::Put(key, number(value)), reply),
            ("get", [reply]) => (Request::Get(key), reply),
            ("delete", [reply]) => (Request::Delete(key), reply),
            ("cas", [old, new, reply]) => (Request::Cas(key, number(old), number(new)), reply),
            _ => panic!("not an operation: {words:?}"),
        };
        let outcome = match *reply {
            "ok" => Outcome::Ok(Reply::Done),
            "yes" => Outcome::Ok(Reply::Swapped(true)),
            "no" => Outcome::Ok(Reply::Swapped(false)),
            "nil" => Outcome::Ok(Reply::Value(None)),
            "refused" => Outcome::Refused,
            "?" => Outcome::Unknown,
            value => Outcome::Ok(Reply::Value(Some(number(value)))),
        };
        events.push((number(from), client, Event::Invoke(asked)));
        if !to.is_empty() {
            events.push((number(to), client, Event::Complete(outcome)));
        }
    }
    events.sort_by_key(|event| event.0);
    record(events)
}

pub(crate) enum Event {
    Invoke(Request),
    Complete(Outcome<Reply>),
}

pub(crate) fn record(
    events: impl IntoIterator<Item = (u64, ClientId, Event)>,
) -> History<Request, Reply> {
    let mut history = History::default();
    let mut numbers = BTreeMap::new();
    for (millis, client, event) in events {
        let time = Time::from_nanos(millis * 1_000_000);
        match event {
            Event::Invoke(asked) => {
                let number = numbers.entry(client).or_insert(0);
                *number += 1;
                history.invoke(RequestId { client, number: *number }, asked, time);
            }
            Event::Complete(outcome) => {
                history.complete(client, outcome, time);
            }
        }
    }
    history
}

pub(crate) fn number(text: &str) -> u64 {
    text.parse().unwrap_or_else(|_| panic!("not a number: {text}"))
}

pub(crate) const BUDGET: u64 = 100_000;

pub(crate) fn check<M: Model>(history: &History<M::Operation, M::Result>) -> Verdict {
    Checker::<M>::new(BUDGET).check(history)
}

pub(crate) fn good(text: &str) {
    let history = history(text);
    assert!(linearizable::<RegisterModel>(&history), "the reference disagrees with the test");
    assert_eq!(check::<RegisterModel>(&history), Verdict::Linearizable);
    assert_eq!(check::<RegisterModelWithoutHints>(&history), Verdict::Linearizable);
}

/// Asserts that a history is not linearizable. `expected` lists the IDs of the conflicting operations.
pub(crate) fn bad(text: &str, expected: &str) -> Counterexample {
    let history = history(text);
    assert!(!linearizable::<RegisterModel>(&history), "the reference disagrees with the test");
    let Verdict::Violated(found) = check::<RegisterModel>(&history) else {
        panic!("the checker missed the violation");
    };
    let ids: Vec<_> = found.window.iter().map(|entry| entry.id.to_string()).collect();
    assert_eq!(ids.join(" "), expected, "\n{found}");
    assert!(found.to_string().lines().all(|line| line.chars().count() <= 80), "\n{found}");
    found
}
