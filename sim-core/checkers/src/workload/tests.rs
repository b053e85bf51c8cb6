//! Compares the checkers with brute-force definitions, and tests each kind of anomaly.

use std::collections::BTreeSet;
use std::ops::Range;

use super::*;
use crate::consistency::CommitStatus;
use sim_core::chance::KeyedRng;
use sim_core::internal::rng::RngKey;

/// The result of [`names`] for a report that has no violations and no notes.
const NONE: [Vec<&str>; 2] = [Vec::new(), Vec::new()];

/// Returns two lists of distinct anomaly names: one for the report's violations, and one for its notes.
fn names(report: &Report) -> [Vec<&'static str>; 2] {
    [&report.violations, &report.notes].map(|found| {
        let names: BTreeSet<&str> = found.iter().map(|finding| finding.anomaly.name()).collect();
        names.into_iter().collect()
    })
}

/// The number of random histories per test. Set `ROUNDS` at build time to override it.
fn rounds() -> u32 {
    option_env!("ROUNDS").map_or(5_000, |rounds| rounds.parse().expect("a number"))
}

fn small(draw: &mut KeyedRng, bound: u64) -> u32 {
    u32::try_from(draw.below(bound)).expect("the value is below a small bound")
}

fn status(draw: &mut KeyedRng) -> CommitStatus {
    [
        CommitStatus::Committed,
        CommitStatus::Committed,
        CommitStatus::Committed,
        CommitStatus::Unknown,
        CommitStatus::Undone,
    ][small(draw, 5) as usize]
}

#[test]
fn elements_are_lost_if_no_later_read_finds_them() {
    let mut draw = RngKey::new(1).draw();
    let mut counts = [0; 3];
    for _ in 0..rounds() {
        let mut set = GrowOnlySetChecker::default();
        let mut adds = Vec::new();
        let mut reads = Vec::new();
        for moment in (0..20).step_by(2) {
            let open = moment..moment + 1 + 2 * draw.below(3);
            if draw.below(2) == 0 {
                let (element, status) = (small(&mut draw, 4), status(&mut draw));
                adds.push((element, status, open.end));
                set.add(status, open, element);
            } else {
                let found: Vec<u32> = (0..4).filter(|_| draw.below(3) > 0).collect();
                set.read(open.clone(), &found, false);
                reads.push((open, found));
            }
        }
        let lost: BTreeSet<u32> = (0..4)
            .filter(|element| {
                let added = adds.iter().filter(|add| add.0 == *element);
                let acknowledged =
                    added.clone().filter(|add| add.1 == CommitStatus::Committed).map(|add| add.2);
                let finds = |(open, found): &&(Range<u64>, Vec<u32>)| {
                    found.contains(element).then_some(open.end)
                };
                let seen = reads.iter().filter_map(|read| finds(&read));
                let is_attempted = added.count() > 0;
                let since = acknowledged.chain(seen).min().filter(|_| is_attempted);
                let last = reads.iter().rfind(|_| true);
                matches!((since, last), (Some(since), Some((open, found)))
                    if open.start > since && !found.contains(element))
            })
            .collect();
        let report = set.report();
        let found: BTreeSet<u32> = report
            .violations
            .iter()
            .filter_map(|finding| match finding.anomaly {
                Anomaly::Lost { value } => Some(value),
                _ => None,
            })
            .collect();
        assert_eq!(found, lost, "{adds:?} {reads:?}");
        counts[lost.len().min(2)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 300), "{counts:?}");
}

#[test]
fn each_set_anomaly_is_reported() {
    let set = |reads: &[(u64, &[u32], bool)]| {
        let mut set = GrowOnlySetChecker::default();
        set.add(CommitStatus::Committed, 0..1, 1);
        set.add(CommitStatus::Unknown, 0..1, 2);
        for &(moment, found, is_final) in reads {
            set.read(moment..moment + 1, found, is_final);
        }
        set.report()
    };
    assert_eq!(names(&set(&[(2, &[1], false), (4, &[2, 1], false)])), NONE);
    assert_eq!(
        names(&set(&[(2, &[1, 2], false), (4, &[1], false)])),
        [vec!["lost element"], vec![]]
    );
    assert_eq!(names(&set(&[(2, &[], false), (4, &[1], false)])), [vec![], vec!["stale read"]]);
    assert_eq!(names(&set(&[(2, &[1, 7], false)])), [vec!["unexpected element"], vec![]]);
    assert_eq!(names(&set(&[(2, &[1, 1], false)])), [vec![], vec!["duplicate"]]);
    // There are two end-of-test reads. The later read contains the element, but the earlier read does not.
    let last = set(&[(2, &[], true), (4, &[1], true)]);
    assert_eq!(names(&last), [vec!["element missing at the end"], vec!["stale read"]]);
    assert_eq!(set(&[]).untested, Some("the set was never read"));
    let early = set(&[(0, &[], false)]);
    assert_eq!(
        (names(&early), early.untested.is_some()),
        ([vec![], vec!["element that was never read"]], true)
    );
}

#[test]
fn comments_are_seen_with_those_before_them() {
    let mut draw = RngKey::new(2).draw();
    let mut counts = [0; 2];
    for _ in 0..rounds() {
        let mut comments = GrowOnlySetChecker::default();
        let mut adds = Vec::new();
        for element in 0..5 {
            let (moment, status) = (draw.below(20), status(&mut draw));
            let open = moment..moment + 1 + draw.below(6);
            comments.add(status, open.clone(), element);
            adds.push((status, open));
        }
        let found: Vec<u32> = (0..5).filter(|_| draw.below(4) > 0).collect();
        comments.read(0..30, &found, false);
        let is_missing = found.iter().any(|seen| {
            (0..5_u32).any(|other| {
                let (status, open) = &adds[other as usize];
                let is_before = open.end < adds[*seen as usize].1.start;
                *status == CommitStatus::Committed && is_before && !found.contains(&other)
            })
        });
        assert_eq!(comments.in_order().violations.is_empty(), !is_missing, "{adds:?} {found:?}");
        counts[usize::from(is_missing)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 500), "{counts:?}");
}

#[test]
fn a_queue_gives_back_what_was_put_in_before_it_was_drained() {
    let queue = |dequeued: &[u32], drained: Option<&[u32]>| {
        let mut queue = QueueChecker::default();
        queue.enqueue(CommitStatus::Committed, 0..1, 1);
        queue.enqueue(CommitStatus::Unknown, 0..1, 2);
        dequeued.iter().for_each(|element| queue.dequeue(*element));
        if let Some(drained) = drained {
            queue.drain(4..5, drained);
            queue.enqueue(CommitStatus::Committed, 4..6, 3);
        }
        queue
    };
    assert_eq!(names(&queue(&[], Some(&[1])).report()), NONE);
    assert_eq!(names(&queue(&[2], Some(&[1])).report()), NONE);
    assert_eq!(names(&queue(&[], Some(&[])).report()), [vec!["lost element"], vec![]]);
    assert_eq!(names(&queue(&[2], None).report()), [vec!["lost element"], vec![]]);
    assert_eq!(names(&queue(&[1], Some(&[1])).report()), [vec![], vec!["duplicate"]]);
    assert_eq!(names(&queue(&[1, 9], None).report()), [vec!["unexpected element"], vec![]]);
    let mut doubtful = queue(&[], Some(&[]));
    doubtful.drain_in_doubt();
    assert!(doubtful.report().untested.is_some(), "that drain may have taken it");
}

#[test]
fn counter_verdicts_match_brute_force() {
    let mut draw = RngKey::new(3).draw();
    let mut counts = [[0; 2]; 2];
    for _ in 0..rounds() {
        let mut counter = CounterChecker::default();
        let mut adds = Vec::new();
        for _ in 0..4 {
            let (moment, status) = (draw.below(10), status(&mut draw));
            let open = moment..moment + 1 + draw.below(6);
            let amount = i64::from(small(&mut draw, 7)) - 3;
            counter.add(status, open.clone(), amount);
            adds.push((status, open, amount));
        }
        let open = 8..12;
        let value = i64::from(small(&mut draw, 11)) - 5;
        counter.read(open.clone(), value, true);
        // Lists every value that the counter could have. Each value is the sum of all additions that definitely took
        // effect, plus some subset of the additions that may have.
        let sums = |certain: &dyn Fn(&Range<u64>) -> bool,
                    possible: &dyn Fn(&Range<u64>) -> bool| {
            let mut sums = vec![0];
            for (status, open, amount) in adds.iter().filter(|add| add.0 != CommitStatus::Undone) {
                if *status == CommitStatus::Committed && certain(open) {
                    sums.iter_mut().for_each(|sum| *sum += amount);
                } else if possible(open) {
                    let others: Vec<i64> = sums.iter().map(|sum| sum + amount).collect();
                    sums.extend(others);
                }
            }
            sums
        };
        let then = sums(&|it| it.end < open.start, &|it| it.start < open.end);
        let is_within = (then.iter().min()..=then.iter().max()).contains(&Some(&value));
        assert_eq!(counter.within_bounds().violations.is_empty(), is_within, "{adds:?} {value}");
        let is_sum = sums(&|_| true, &|_| true).contains(&value);
        assert_eq!(counter.in_the_end().violations.is_empty(), is_sum, "{adds:?} {value}");
        counts[0][usize::from(is_within)] += 1;
        counts[1][usize::from(is_sum)] += 1;
    }
    assert!(counts.iter().flatten().all(|count| *count > 500), "{counts:?}");
}

#[test]
fn a_bank_neither_makes_nor_loses_money() {
    let bank = |reads: &[&[(u32, Option<i64>)]], allows_overdrafts: bool| {
        let mut bank = BankChecker::default();
        reads.iter().for_each(|read| bank.read(read));
        names(&bank.report(allows_overdrafts))[0].clone()
    };
    let (full, moved) = ([(1, Some(10)), (2, Some(0))], [(2, Some(12)), (1, Some(-2))]);
    assert_eq!(bank(&[&full, &full], false), [""; 0]);
    assert_eq!(bank(&[&full, &moved], false), ["negative balance"]);
    assert_eq!(bank(&[&full, &moved], true), [""; 0]);
    assert_eq!(bank(&[&full, &[(1, Some(9)), (2, Some(0))], &full], false), ["wrong total"]);
    assert_eq!(bank(&[&full, &[(1, Some(10))], &full], false), [""; 0], "2 is empty");
    assert_eq!(bank(&[&full, &[(3, Some(10))]], false), ["wrong accounts"]);
    assert_eq!(bank(&[&full, &[(1, Some(10)), (2, None)]], false), ["wrong accounts"]);
}

#[test]
fn a_long_fork_is_two_incomparable_reads() {
    let mut draw = RngKey::new(4).draw();
    let mut counts = [0; 2];
    for _ in 0..rounds() {
        let mut forks = LongForkChecker::default();
        let reads: Vec<u64> = (0..3).map(|_| draw.below(8)).collect();
        for read in &reads {
            let registers: Vec<(u32, Option<u32>)> =
                (0..3).map(|bit| (bit, (read >> bit & 1 == 1).then_some(1))).collect();
            forks.read(&registers);
        }
        let is_fork =
            reads.iter().any(|one| reads.iter().any(|other| one & !other > 0 && other & !one > 0));
        assert_eq!(!forks.report().violations.is_empty(), is_fork, "{reads:?}");
        counts[usize::from(is_fork)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 500), "{counts:?}");
}

/// Parses the messages of one partition, each written as `OFFSET:VALUE` or just `VALUE`.
fn messages(text: &str) -> Vec<Message> {
    let message = |word: &str| {
        let (offset, value) = word.split_once(':').unwrap_or(("", word));
        Message { key: 0, offset: offset.parse().ok(), value: value.parse().expect("a number") }
    };
    text.split_whitespace().map(message).collect()
}

/// Checks a history of operations that run one after another. Each operation is a tuple of (client, outcome, messages
/// sent, messages polled). The special outcomes `a` and `s` stand for assign and subscribe operations, whose last field
/// is a partition.
fn log(operations: &[(u32, char, &str, &str)]) -> [Vec<&'static str>; 2] {
    let mut log = KafkaLogChecker::default();
    for (moment, &(client, status, sent, polled)) in (0..).step_by(2).zip(operations) {
        let open = moment..moment + 1;
        let status = match status {
            '+' => CommitStatus::Committed,
            '-' => CommitStatus::Undone,
            '?' => CommitStatus::Unknown,
            _ => {
                log.assign(
                    client,
                    CommitStatus::Committed,
                    &[polled.parse().expect("a key")],
                    status == 's',
                );
                continue;
            }
        };
        log.add(client, status, open, &messages(sent), &messages(polled));
    }
    names(&log.report())
}

#[test]
fn messages_arrive_once_and_in_their_order() {
    let sent = (0, '+', "0:10 1:11 2:12 5:13", "");
    let all = (1, '+', "", "0:10 1:11 2:12 5:13");
    let one = |name: &'static str| [vec![name], vec![]];
    assert_eq!(log(&[sent, all]), NONE);
    assert_eq!(log(&[sent, (1, '+', "", "0:10 1:11"), (1, '+', "", "2:12 5:13")]), NONE);
    // After a failed poll, the consumer reads the same messages again.
    assert_eq!(log(&[sent, (1, '-', "", "0:10 1:11"), all]), NONE);
    assert_eq!(log(&[sent, (1, '+', "", "0:10 1:11 2:12")]), one("unseen message"));
    assert_eq!(log(&[sent, all, (2, '+', "", "0:10 2:12")]), one("poll skip"));
    assert_eq!(log(&[sent, (1, '+', "", "1:11 2:12 5:13")]), one("lost message"));
    assert_eq!(log(&[sent, all, (1, '+', "", "1:11")]), one("non-monotonic poll"));
    assert_eq!(log(&[sent, all, (1, 'a', "", "7"), (1, '+', "", "1:11")]), NONE);
    assert_eq!(
        log(&[sent, all, (1, 'a', "", "0"), (1, '+', "", "1:11")]),
        one("non-monotonic poll")
    );
    let group = [(1, 's', "", "0"), sent, all, (1, '+', "", "1:11")];
    assert_eq!(log(&group), [vec![], vec!["non-monotonic poll"]]);
    assert!(log(&[sent, all, (2, '+', "", "8:10")])[0].contains(&"duplicated message"));
    assert_eq!(
        log(&[sent, all, (2, '?', "6:14 5:15", ""), (2, '+', "", "5:15 6:14")])[0],
        ["inconsistent offsets", "non-monotonic send"]
    );
    assert_eq!(log(&[(0, '-', "0:10", ""), (1, '+', "", "0:10")]), one("aborted read (G1a)"));
    assert_eq!(log(&[(0, '+', "0:10", "0:10")]), one("precommitted read"));
    assert_eq!(
        log(&[(1, '+', "", "0:10"), (0, '+', "0:10", "")]),
        one("circular information flow (G1c)")
    );
    assert_eq!(log(&[sent, (1, '+', "", "0:10 1:11 2:12 5:13 6:14")]), one("unexpected element"));
    // A send with an unknown outcome counts as committed once any of its messages is polled.
    let doubtful = (0, '?', "0:10 1:11", "");
    assert_eq!(log(&[doubtful, (2, '+', "2:12", ""), (1, '+', "", "2:12")]), NONE);
    let seen = [doubtful, (2, '+', "2:12", ""), (1, '+', "", "0:10 2:12")];
    assert_eq!(log(&seen)[0], ["lost message", "poll skip"]);
}

#[test]
fn a_log_that_works_has_no_anomalies() {
    let mut draw = RngKey::new(5).draw();
    for _ in 0..500 {
        let mut log = KafkaLogChecker::default();
        let mut partitions: [Vec<u32>; 2] = Default::default();
        let mut read = [[0; 2]; 3];
        for step in 0..60_u32 {
            let (client, moment) = (small(&mut draw, 3), 2 * u64::from(step));
            let key = small(&mut draw, 2);
            let partition = &mut partitions[key as usize];
            // In the last ten steps, nothing more is sent, and each poll reads up to the end of its partition.
            let (mut sent, mut polled) = (Vec::new(), Vec::new());
            if step < 50 && draw.below(2) == 0 {
                partition.push(step);
                let offset = Some(2 * partition.len() as u64);
                sent.push(Message { key, offset, value: step });
            } else {
                let next = &mut read[client as usize][key as usize];
                let until =
                    if step < 50 { partition.len().min(*next + 2) } else { partition.len() };
                let message = |index: usize| Message {
                    key,
                    offset: Some(2 * (index as u64 + 1)),
                    value: partition[index],
                };
                polled.extend((*next..until).map(message));
                *next = until;
            }
            log.add(client, CommitStatus::Committed, moment..moment + 1, &sent, &polled);
        }
        let left = log.report().violations;
        let is_unseen = |finding: &Finding| matches!(finding.anomaly, Anomaly::Unseen { .. });
        assert!(left.iter().all(is_unseen), "{left:?}");
    }
}
