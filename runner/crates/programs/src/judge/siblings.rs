//! The promises of a store that keeps concurrent values side by side, as siblings (DeCandia et al. 2007, §4.4). A put
//! supersedes the values that its client last read of the key, and those that these had superseded.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use sim_core::check::Judgement;
use sim_core::history::Outcome;
use sim_core::id::ClientId;

use super::finals::{self, FaultsEnded, IsFinal};
use super::{Done, judgement, result, shown};
use crate::ask::Ask;

/// The puts of a history by their keys and values, each with the values that its client had read.
struct Puts<'a>(BTreeMap<(u32, u64), (&'a Done, Vec<u64>)>);

/// The key and the values of a get that was answered.
fn read(done: &Done) -> Option<(u32, Vec<u64>)> {
    let Ask::Get(key, _) = done.asked else { return None };
    Some((key, result(done)?.as_array()?.iter().filter_map(Value::as_u64).collect()))
}

/// Checks a rule that depends on which gets are final.
fn in_the_end(
    history: &[Done],
    faults_ended: FaultsEnded,
    rule: fn(&[Done], IsFinal<'_>) -> Result<(), String>,
) -> Judgement {
    let is_about = |done: &&Done| matches!(done.asked, Ask::Get(..) | Ask::Put(..));
    let operations: Vec<&Done> = history.iter().filter(is_about).collect();
    finals::check(&operations, faults_ended, "get 0 finally", |is_final| {
        judgement(rule(history, is_final))
    })
}

impl<'a> Puts<'a> {
    fn of(history: &'a [Done]) -> Self {
        let (mut puts, mut last_read) = (BTreeMap::new(), BTreeMap::new());
        for done in history.iter().filter(|done| !matches!(done.outcome, Outcome::Refused)) {
            if let Some((key, values)) = read(done) {
                last_read.insert((done.id.client, key), values);
            } else if let Ask::Put(key, value) = done.asked {
                let seen = last_read.get(&(done.id.client, key)).cloned().unwrap_or_default();
                puts.insert((key, value), (done, seen));
            }
        }
        Self(puts)
    }

    fn put(&self, key: u32, value: u64) -> Option<&'a Done> {
        self.0.get(&(key, value)).map(|(put, _)| *put)
    }

    /// The values that these supersede, as far back as the puts that began at `since`.
    fn superseded(&self, key: u32, values: &[u64], since: u64) -> BTreeSet<u64> {
        let (mut found, mut open) = (BTreeSet::new(), values.to_vec());
        while let Some(value) = open.pop() {
            let put = self.0.get(&(key, value)).filter(|(put, _)| put.invoked.order >= since);
            open.extend(put.into_iter().flat_map(|(_, seen)| seen).filter(|it| found.insert(**it)));
        }
        found
    }
}

/// A get returns each acknowledged put of its own client, and a final get those of all clients, unless it returns a
/// value that supersedes the put.
pub(super) fn no_lost_write(history: &[Done], faults_ended: FaultsEnded) -> Judgement {
    if history.iter().any(|done| finals::is_declared(&done.asked)) {
        in_the_end(history, faults_ended, returns_puts)
    } else {
        judgement(returns_puts(history, &|_| false))
    }
}

fn returns_puts(history: &[Done], is_final: IsFinal<'_>) -> Result<(), String> {
    let puts = Puts::of(history);
    // The acknowledged puts of each key; and of each client, those that no get of it has covered yet.
    let mut all: BTreeMap<u32, Vec<(&Done, u64)>> = BTreeMap::new();
    let mut own: BTreeMap<(ClientId, u32), Vec<(&Done, u64)>> = BTreeMap::new();
    for done in history {
        if let (Ask::Put(key, value), Some(_)) = (&done.asked, result(done)) {
            all.entry(*key).or_default().push((done, *value));
            own.entry((done.id.client, *key)).or_default().push((done, *value));
        }
        let Some((key, values)) = read(done) else { continue };
        let own = own.remove(&(done.id.client, key)).unwrap_or_default();
        let due = all.get(&key).filter(|_| is_final(done)).unwrap_or(&own);
        let Some((oldest, _)) = due.first() else { continue };
        let superseded = puts.superseded(key, &values, oldest.invoked.order);
        let is_lost = |value: &u64| !values.contains(value) && !superseded.contains(value);
        if let Some((put, value)) = due.iter().find(|(_, value)| is_lost(value)) {
            return Err(format!(
                "lost write: {} returns neither {value} nor a value that supersedes it{}",
                done.id,
                shown([*put, done])
            ));
        }
    }
    Ok(())
}

/// A get returns only values that were put, each once, and none beside a value that supersedes it.
pub(super) fn no_stale_sibling(history: &[Done]) -> Result<(), String> {
    let puts = Puts::of(history);
    for (get, (key, values)) in history.iter().filter_map(|done| Some((done, read(done)?))) {
        let mut siblings = BTreeMap::new();
        for &value in &values {
            let wrong = match puts.put(key, value).map(|put| siblings.insert(value, put)) {
                None => "unknown value",
                Some(Some(_)) => "repeated value",
                Some(None) => continue,
            };
            return Err(format!("{wrong}: {} returns {value}{}", get.id, shown([get])));
        }
        let since = siblings.values().map(|put| put.invoked.order).min().unwrap_or_default();
        for (value, newer) in &siblings {
            let superseded = puts.superseded(key, &[*value], since);
            if let Some((stale, older)) = siblings.iter().find(|(it, _)| superseded.contains(it)) {
                return Err(format!(
                    "stale sibling: {} returns {stale} together with {value}, which supersedes \
                     it{}",
                    get.id,
                    shown([*older, *newer, get])
                ));
            }
        }
    }
    Ok(())
}

/// The final gets of a key return the same values.
pub(super) fn same_siblings(history: &[Done], faults_ended: FaultsEnded) -> Judgement {
    in_the_end(history, faults_ended, gets_agree)
}

fn gets_agree(history: &[Done], is_final: IsFinal<'_>) -> Result<(), String> {
    let mut first = BTreeMap::new();
    for get in history.iter().filter(|done| is_final(done)) {
        let Some((key, values)) = read(get) else { continue };
        let values = BTreeSet::from_iter(values);
        let (other, expected) = first.entry(key).or_insert_with(|| (get, values.clone()));
        if *expected != values {
            return Err(format!(
                "replicas differ: {} and {} return different values for key {key}{}",
                other.id,
                get.id,
                shown([*other, get])
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::tests::{NO_FAULTS, history, verdict};
    use super::*;

    fn outcome(judgement: Judgement) -> String {
        match judgement {
            Judgement::Holds => verdict(Ok(())),
            Judgement::Violated(why) => verdict(Err(why)),
            Judgement::Unknown(_) => "unknown".into(),
        }
    }

    /// 8 supersedes 7, and 9 supersedes 8; 5 is concurrent to all of them.
    fn after_four_puts(get: &str) -> Vec<Done> {
        history(&format!(
            "1 0 1 put 0 7 => null; 1 2 3 get 0 => [7]; 1 4 5 put 0 8 => null; 2 6 7 get 0 => [8]; \
             2 8 9 put 0 9 => null; 3 10 11 put 0 5 => null; {get}"
        ))
    }

    #[test]
    fn a_put_stays_until_a_client_that_read_it_puts_another() {
        let judged = |get| outcome(no_lost_write(&after_four_puts(get), NO_FAULTS));
        assert_eq!(judged("4 20 21 get 0 finally => [5,9]"), "holds");
        assert_eq!(judged("4 2000 2001 get 0 finally => [5]"), "lost write");
        assert_eq!(judged("4 20 21 get 0 finally => [5]"), "unknown", "it is too early");
        assert_eq!(judged("4 2000 2001 get 0 finally => [5,8]"), "lost write");
        assert_eq!(judged("4 20 21 get 0 => []"), "holds", "another replica may be behind");
        assert_eq!(judged("3 20 21 get 0 => [9]"), "lost write", "its own put");
    }

    #[test]
    fn siblings_are_concurrent() {
        let judged = |get| verdict(no_stale_sibling(&after_four_puts(get)));
        assert_eq!(judged("4 20 21 get 0 => [5,9]"), "holds");
        assert_eq!(judged("4 20 21 get 0 => [7,9]"), "stale sibling");
        assert_eq!(judged("4 20 21 get 0 => [9,9]"), "repeated value");
        assert_eq!(judged("4 20 21 get 1 => [9]"), "unknown value");
    }

    #[test]
    fn replicas_end_with_the_same_siblings_in_any_order() {
        let judged = |lines| outcome(same_siblings(&history(lines), NO_FAULTS));
        assert_eq!(judged("1 0 1 get 0 finally => [5,9]; 2 2 3 get 0 finally => [9,5]"), "holds");
        assert_eq!(
            judged("1 0 1 get 0 finally => [5,9]; 2 2 3 get 0 finally => [9]"),
            "replicas differ"
        );
        let early =
            "1 0 1 get 0 finally => []; 1 2 3 put 0 9 => null; 2 2000 2001 get 0 finally => [9]";
        assert_eq!(judged(early), "unknown");
    }
}
